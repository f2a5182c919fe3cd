/** The labeled rows of an answer, such as Why and Fix. */

import type { Line } from "./data";
import { h, sentence } from "./dom";

/** Flags start a line, and end at three spaces. */
function withFlags(line: string): (Node | string)[] {
  const [flags = "", ...rest] = line.split("   ");
  return line.startsWith("--") ? [h("code", {}, flags), " ", ...sentence(rest.join(" "))] : sentence(line);
}

/** Returns `undefined` for a line without a row. Among the `shown` lines, successive rows of a topology share one label. */
export function labeledRow(line: Line, shown: Line[]): HTMLElement | undefined {
  if (!line.row) return undefined;
  const [label, text] = line.row;
  if (label === "") return h("pre", { class: "answer detail groups" }, text.trimEnd());
  const earlier = shown.slice(0, shown.indexOf(line)).filter((one) => one.row?.[0] && one.topology === line.topology);
  const isFirst = earlier.at(-1)?.row?.[0] !== label;
  const lines = text.replaceAll(" \\\n", " ").split("\n").flatMap((one) => [...withFlags(one), " "]);
  return h("p", { class: "answer detail labeled" }, h("b", {}, isFirst && label), " ", h("span", {}, ...lines));
}
