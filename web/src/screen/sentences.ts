/** The sentences that the command prints: a few on the first screen, and all under "Details". */

import { isDetail } from "../answer";
import type { Line, Manifest, TileRow } from "../data";
import { h, sentence } from "../dom";
import { quoted } from "../notation";
import { labeledRow } from "../rows";

/** Code that is a table, an option, an assignment or a key of a scenario. The dot in a name such as `gpt-4.1` is before a digit. */
const KEY = /`(?:\[[^`]*\]|--[^`]*|[^`]* = [^`]*|[a-z_]+(?:\[\d+\])?\.[a-z_][^`]*)`/g;

/** A key in the name of a sweep's combination. */
const SWEPT_KEY = /[a-z_]+(?:\[\d+\])?(?:\.[a-z_]+(?:\[\d+\])?)+(?= = )/g;

/** The text without scenario keys. A sentence that names one is advice for the file, unless it is the first. */
export function plain(text: string): string {
  const [first = "", ...rest] = text.split(/(?<=\.) (?=[A-Z`])/);
  const inWords = (key: string) => key.replace(/[`[\]]|\d+(?=\])/g, "").replace(/(?<!\d)[._]/g, " ");
  return [first.replace(KEY, inWords), ...rest.filter((one) => one.search(KEY) < 0)].join(" ").replace(SWEPT_KEY, inWords).replaceAll("`", "");
}

/** Whether a note may change a verdict. In results whose `row` is of 0.5.0, every note of the short answer may. */
export function isDecisive(line: Line, row: TileRow | undefined): boolean {
  return row?.loads ? (line.is_decisive ?? false) : !line.is_folded;
}

/** A note that lists the `--set` overrides. */
export function overrides(manifest: Manifest): HTMLElement[] {
  const flags = manifest.overrides?.split("\n").map((assignment) => `--set ${quoted(assignment)}`);
  return flags ? [h("p", { class: "note" }, `These results use overrides: ${flags.join(" ")}`)] : [];
}

export function note({ text }: Pick<Line, "text">): HTMLElement {
  return h("p", { class: "caveat" }, plain(text));
}

/** The short answer, for results that have no verdict at a load. */
export function banner(lines: Line[]): HTMLElement {
  const isAdvice = (line: Line) => ["fix", "protection"].includes(line.kind ?? "");
  const shown = lines.filter((line) => !line.is_folded && !isAdvice(line));
  const paragraph = (line: Line) => (line.row?.[0] === "" && labeledRow(line, shown)) || h("p", { class: isDetail(line) ? "answer detail" : "answer" }, plain(line.text));
  return h("div", { class: "banner" }, ...shown.map(paragraph));
}

/** The notes that the command leaves to `--verbose` come last. */
export function sentences(lines: Line[]): HTMLElement {
  const shown = lines.filter((line) => !line.is_folded);
  const paragraph = (line: Line) => labeledRow(line, shown) ?? h("p", { class: isDetail(line) ? "answer detail" : "answer" }, ...sentence(line.text));
  const withOwner = (line: Line) => h("p", { class: "answer detail" }, line.topology && `${line.topology}: `, ...sentence(line.text));
  const firstShared = shown.find((line) => line.row && line.topology === undefined);
  const paragraphs = shown.flatMap((line) => [line === firstShared && h("p", { class: "answer" }, "All topologies:"), paragraph(line)]);
  const notes = lines.filter((line) => line.is_folded);
  return h("div", { class: "sentences" }, ...paragraphs, notes.length > 0 && h("div", {}, h("h3", {}, "More notes"), ...notes.map(withOwner)));
}
