/** Changes one value in a TOML text, and leaves all other lines as they are. */

import { type AST, getStaticTOMLValue, parseTOML } from "toml-eslint-parser";

export type Table = Record<string, unknown>;
type Path = string[];

/** A table with a header, or a key with its value outside all inline tables. */
interface Entry {
  path: Path;
  node: AST.TOMLTable | AST.TOMLKeyValue;
}

export function isTable(value: unknown): value is Table {
  return typeof value === "object" && value !== null;
}

/** Throws if `text` is not TOML, or has a key that would reach the prototype of an object. */
export function parsed(text: string): Table {
  const program = parseTOML(text);
  if (hasReservedKey(program)) throw new SyntaxError("a key is reserved");
  return getStaticTOMLValue(program);
}

/** The text with `value` at `path`, or without that key if `value` is undefined. */
export function withValue(text: string, path: Path, value: unknown): string {
  const all = entries(text);
  for (const { path: own, node } of all) {
    const isRemoved = value === undefined && own.length === path.length;
    if (node.type === "TOMLKeyValue" && startsWith(path, own) && !isRemoved) return withInline(text, node.value, path.slice(own.length), value);
  }
  const rest = without(text, all.filter((entry) => startsWith(entry.path, path)));
  return value === undefined ? rest : withNew(rest, path, value);
}

function hasReservedKey(node: unknown): boolean {
  if (!isTable(node)) return false;
  if (node["type"] === "TOMLKey") return keyOf(node as unknown as AST.TOMLKey).some((name) => name in {});
  return ["body", "key", "value", "elements"].flatMap((part) => node[part]).some(hasReservedKey);
}

function keyOf(key: AST.TOMLKey): Path {
  return getStaticTOMLValue(key);
}

function startsWith(path: Path, start: Path): boolean {
  return start.every((name, index) => name === path[index]);
}

function entries(text: string): Entry[] {
  const pair = (table: Path, node: AST.TOMLKeyValue): Entry => ({ path: [...table, ...keyOf(node.key)], node });
  return parseTOML(text).body[0].body.flatMap((node) => {
    if (node.type === "TOMLKeyValue") return [pair([], node)];
    const path = node.resolvedKey.map(String);
    return [{ path, node }, ...node.body.map((one) => pair(path, one))];
  });
}

function lineEnd(text: string, index: number): number {
  return `${text}\n`.indexOf("\n", index);
}

/** Removes the lines of the entries. A table takes its keys with it, and the comments and the empty line above it. */
function without(text: string, removed: Entry[]): string {
  const outermost = removed.filter(({ node }) => !removed.some((other) => other.node === node.parent));
  return outermost.reduceRight((rest, { node: { type, range: [start, end] } }) => {
    const lines = rest.slice(0, start).split("\n").slice(0, -1);
    while (type === "TOMLTable" && lines.at(-1)?.startsWith("#")) lines.pop();
    if (type === "TOMLTable" && lines.at(-1) === "") lines.pop();
    return [...lines, rest.slice(lineEnd(rest, end) + 1)].join("\n");
  }, text);
}

/** Adds a key to the nearest table that has a header, or adds a table to the end of a list. */
function withNew(text: string, path: Path, value: unknown): string {
  if (/^\d+$/.test(path.at(-1) ?? "") && isTable(value)) {
    const lines = Object.entries(value).map(([name, one]) => `${assignment([name], one)}\n`);
    return `${text.trimEnd()}\n\n[[${path.slice(0, -1).join(".")}]]\n${lines.join("")}`;
  }
  const all = entries(text);
  const [table] = all.filter((entry) => startsWith(path, entry.path)).sort((one, other) => other.path.length - one.path.length);
  const last = table ?? all.findLast(({ node }) => node.type === "TOMLKeyValue" && node.parent.type === "TOMLTopLevelTable");
  const line = assignment(path.slice(table?.path.length ?? 0), value);
  if (!last) return `${line}\n${text}`;
  const end = lineEnd(text, last.node.range[1]);
  return `${text.slice(0, end)}\n${line}${text.slice(end)}`;
}

/** Writes the innermost value on the way to `path` anew. */
function withInline(text: string, node: AST.TOMLContentNode, path: Path, value: unknown): string {
  const members = node.type === "TOMLInlineTable" ? node.body.map((pair) => ({ own: keyOf(pair.key), inner: pair.value })) : [];
  const elements = node.type === "TOMLArray" ? node.elements.map((inner, index) => ({ own: [String(index)], inner })) : [];
  const next = [...members, ...elements].find(({ own }) => startsWith(path, own) && (value !== undefined || own.length < path.length));
  if (next) return withInline(text, next.inner, path.slice(next.own.length), value);
  return text.slice(0, node.range[0]) + inline(changed(getStaticTOMLValue(node), path, value)) + text.slice(node.range[1]);
}

function changed(old: unknown, [name, ...rest]: Path, value: unknown): unknown {
  if (name === undefined) return value;
  const table = isTable(old) ? old : {};
  const all = Object.entries({ ...table, [name]: changed(table[name], rest, value) }).filter(([, one]) => one !== undefined);
  return Array.isArray(old) ? all.map(([, one]) => one) : Object.fromEntries(all);
}

/** A table with one key becomes a dotted key. */
function assignment(path: Path, value: unknown): string {
  const [only, ...others] = isTable(value) && !Array.isArray(value) ? Object.entries(value) : [];
  if (only && others.length === 0) return assignment([...path, only[0]], only[1]);
  return `${path.map((name) => (/^[\w-]+$/.test(name) ? name : JSON.stringify(name))).join(".")} = ${inline(value)}`;
}

function inline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  if (!isTable(value)) return JSON.stringify(value);
  const pairs = Object.entries(value).map(([name, one]) => assignment([name], one));
  return pairs.length > 0 ? `{ ${pairs.join(", ")} }` : "{}";
}
