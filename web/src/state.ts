/** All that the user has chosen, as a link and as a command. */

import { packedText, unpackedText } from "./data";
import { quoted } from "./notation";

/** A question beside the ceiling. */
export interface Trial {
  kind: "stall" | "crash" | "sizing";
  /** The duration of a fault in each of its cases. */
  durationsS: number[];
  /** The index of the case that plays. The default is the last. */
  caseIndex?: number | undefined;
}

export interface State {
  /** The scenario, as TOML. */
  text: string;
  /** The overrides of the sliders, in the syntax of `--set`. */
  set: string[];
  trial?: Trial | undefined;
  /** The default is `run`. */
  subcommand?: "run" | "find";
}

/** Receives a change by a control. A preview only gets an estimate, while a slider moves. */
export type OnChange = (changes: Partial<State>, isPreview: boolean) => void;

/** The name under which the scenario is downloaded. */
export const FILE = "design.toml";

/** The longest scenario that the page opens, in characters. */
export const TEXT_LENGTH_MAX = 200_000;

/** The assumed durations of the faults, until the user changes them. */
export const DURATIONS_S: Record<Trial["kind"], number[]> = { stall: [60], crash: [20, 300], sizing: [] };
export const DURATION_S_MAX = 3600;

/** `subcommand` may have options. */
export function command(subcommand: string, set: string[]): string {
  return `ceiling ${subcommand} ${FILE}${set.map((change) => ` --set ${quoted(change)}`).join("")}`;
}

export async function fragmentOf({ text, set, trial, subcommand }: State): Promise<string> {
  const fields = new URLSearchParams({ scenario: await packedText(text) });
  for (const change of set) fields.append("set", change);
  if (trial) fields.append("trial", [trial.kind, ...trial.durationsS].join("_"));
  if (trial?.caseIndex !== undefined) fields.append("case", String(trial.caseIndex));
  if (subcommand === "find") fields.append("ask", subcommand);
  return `#${fields}`;
}

/** Returns nothing for an address without a scenario, and throws if its scenario is damaged. */
export async function stateOf(fragment: string): Promise<State | undefined> {
  const fields = new URLSearchParams(fragment.slice(1));
  const packed = fields.get("scenario");
  if (packed === null) return undefined;
  const text = packed.length <= TEXT_LENGTH_MAX && (await unpackedText(packed));
  if (text === false || text.length > TEXT_LENGTH_MAX) throw new RangeError("the scenario is too long");
  const set = fields.getAll("set");
  // The page shows them in a command, and not every shell has the same quotes.
  if (!set.every((change) => /^[\p{L}\w.[\] -]+=[\p{L}\d.+ /-]+%?$/u.test(change))) throw new SyntaxError("no slider has this override");
  return { text, set, trial: trialOf(fields.get("trial") ?? "", fields.get("case")), subcommand: fields.get("ask") === "find" ? "find" : "run" };
}

function trialOf(text: string, chosen: string | null): Trial | undefined {
  const [kind, ...durations] = text.split("_");
  if (kind !== "stall" && kind !== "crash" && kind !== "sizing") return undefined;
  const durationsS = DURATIONS_S[kind].map((usualS, index) => {
    const statedS = Number(durations[index]);
    return statedS >= 1 && statedS <= DURATION_S_MAX ? statedS : usualS;
  });
  return { kind, durationsS, caseIndex: [...durationsS.keys()].find((index) => String(index) === chosen) };
}
