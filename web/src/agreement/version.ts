/** The version of the embedded simulator, and its order relative to another. */

import type { Results } from "../data";
import type { Asked } from "./evidence";

export type Age = "older" | "newer" | "same";

const SMALLEST_SCENARIO = `agents = [1]
replicates = 1
duration = "1 s"
warm_up = "0 s"
topology = [{ name = "alone", coordination.independent = {} }]
`;

/** Every simulator writes its version into the manifest of a run. */
export async function versionOf(simulator: Asked): Promise<string | undefined> {
  const answer = await simulator.ask({ ask: "run", text: SMALLEST_SCENARIO });
  return (answer["results"] as Results | undefined)?.manifest.version;
}

/** Whether a version identifies its sources. `0.4.0-dev` stands for many commits. */
export function isRelease(version: string): boolean {
  return !version.includes("-");
}

export function ageOf(version: string, other: string): Age {
  const ranks = (one: string) => [...one.split(".", 3).map((part) => parseInt(part)), Number(isRelease(one))];
  const others = ranks(other);
  const difference = ranks(version).map((rank, index) => rank - (others[index] ?? 0)).find(Boolean);
  if (difference === undefined) return "same";
  return difference < 0 ? "older" : "newer";
}
