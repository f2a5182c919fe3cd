/** The labeled rows of an answer, such as Why and Fix. */

import type { Line } from "./data";
import { h, sentence } from "./dom";

/** Flags start a line, and end at three spaces. */
function withFlags(line: string): (Node | string)[] {
  const [flags = "", ...rest] = line.split("   ");
  return line.startsWith("--") ? [h("code", {}, flags), " ", ...sentence(rest.join(" "))] : sentence(line);
}

/** Returns `undefined` for a line without a row. */
export function labeledRow({ row }: Line): HTMLElement | undefined {
  if (!row) return undefined;
  const [label, text] = row;
  if (label === "") return h("pre", { class: "answer detail groups" }, text.trimEnd());
  const lines = text.replaceAll(" \\\n", " ").split("\n").flatMap((line) => [...withFlags(line), " "]);
  return h("p", { class: "answer detail labeled" }, h("b", {}, label), " ", h("span", {}, ...lines));
}
