/**
 * Reads the answers of the releases up to 0.4.0, which stored only their text. That text no longer changes, so it is a
 * stored format. This is the only script that may search it.
 */

import type { Line, Manifest } from "./data";

/** The first clause of a verdict, which starts with the name of its topology. */
export function storedHeadline(text: string, topology: string): string {
  return text.slice(topology.length + 2).split(/\.\s|\.$| \(/)[0] ?? "";
}

/** The kind of a note, if the page treats it specially. */
function kindOf(text: string): Pick<Line, "kind"> {
  if (text.includes(" has no limit, and needs ")) return { kind: "unlimited" };
  const isRanking = / (times|about) as (many|fast) /.test(text) && !/^[^`]+: /.test(text);
  return isRanking ? { kind: "ranking_by_ceiling" } : {};
}

/** The lines of `ceiling run`. A verdict follows the name of its topology, and its notes are indented. */
export function storedLines({ answer, brief_answer }: Manifest): Line[] {
  const brief = brief_answer?.split("\n");
  return (answer?.split("\n") ?? []).map((text) => ({
    text,
    is_folded: brief !== undefined && !brief.includes(text),
    ...kindOf(text),
  }));
}

/** Gives each of the stored `lines` its topology, and each verdict its headline. */
export function withOwners(lines: Line[], topologies: string[]): Line[] {
  let topology: string | undefined;
  return lines.map((line) => {
    const isIndented = line.text !== line.text.trimStart();
    if (!isIndented) topology = topologies.find((name) => line.text.startsWith(`${name}: `));
    if (topology === undefined) return line;
    if (isIndented) return { ...line, topology };
    const headline = storedHeadline(line.text, topology);
    return { ...line, topology, headline, is_support: headline.startsWith("supports") };
  });
}
