/** The values of a state by their keys, to find out what a change affects. */

import { ScenarioDocument } from "../form/document";
import { isTable } from "../form/toml";
import { type State, TEXT_LENGTH_MAX } from "../state";

/** An empty table has the value `{}`. */
export type Values = Map<string, string>;

const UNITS: Record<string, [unit: string, factor: number]> = { us: ["s", 1e-6], µs: ["s", 1e-6], ms: ["s", 1e-3], min: ["s", 60], h: ["s", 3600] };

/** Returns nothing if the text is not TOML. */
export function valuesOf({ text, set }: Pick<State, "text" | "set">): Values | undefined {
  const scenario = text.length <= TEXT_LENGTH_MAX ? ScenarioDocument.of(text) : undefined;
  const overrides = set.map((change): [string, string] => [change.slice(0, change.indexOf("=")), change.slice(change.indexOf("=") + 1)]);
  return scenario && new Map([...leaves("", scenario.get("")), ...overrides]);
}

function leaves(key: string, value: unknown): [string, string][] {
  if (!isTable(value)) return [[key, String(value)]];
  const keyOf = (name: string) => (Array.isArray(value) ? `${key}[${name}]` : key ? `${key}.${name}` : name);
  const all = Object.entries(value).flatMap(([name, own]) => leaves(keyOf(name), own));
  return all.length > 0 ? all : [[key, "{}"]];
}

/** The names of the designs. */
export function designNames(values: Values): string[] {
  return [...values].filter(([key]) => /^topology\[\d+\]\.name$/.test(key)).map(([, name]) => name);
}

/** The keys that differ, apart from those of other designs than the one with this index. */
export function changedKeys(one: Values, other: Values, design: number): string[] {
  const isOwn = (key: string) => !key.startsWith("topology[") || key.startsWith(`topology[${design}]`);
  return [...new Set([...one.keys(), ...other.keys()])].filter((key) => isOwn(key) && one.get(key) !== other.get(key));
}

/** A number with its unit. A duration is in seconds. */
export function quantity(text = ""): [amount: number, unit: string] {
  const [, amount, written = ""] = /^\s*([\d.]+(?:e[+-]?\d+)?)\s*(.*?)\s*$/i.exec(text) ?? [];
  const [unit, factor] = Object.hasOwn(UNITS, written) ? (UNITS[written] ?? ["", 1]) : [written, 1];
  return [Number(amount) * factor, unit];
}
