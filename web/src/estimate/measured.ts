/** The demands and the curves of reuse that `web/scripts/measure.ts` has simulated for the form's presets. */

import data from "./measured.json";

/** What sharing does at one throughput: the reused fraction, and the CPU time of a request at the hosts and at the store. */
export type SharingPoint = [hz: number, reuseRatio: number, hostS: number, storeS: number];

export interface Measured {
  /** The CPU time of a model call at the process and at the database, by framework. */
  callS: Record<string, number[]>;
  /** The further CPU time of a request at the hub and at the hosts, by coordination. */
  requestS: Record<string, number[]>;
  /** The solving times for which reuse has a curve, in ascending order. A slow request publishes its answer late. */
  solveS: number[];
  /** These curves, by sharing strategy and by preset of queries. */
  curves: Record<string, Record<string, number[][][]>>;
}

export const MEASURED: Measured = data;

/** A curve is continued to this multiple of its last throughput. */
const REACH_FACTOR = 4;

/** The reuse and the CPU times of sharing. */
export interface Sharing {
  reuseRatio: number;
  hostS: number;
  storeS: number;
}

/** The fraction of the way between two neighbors of `values` on a log scale, and the index of the first. It is above 1 beyond the last. */
function position(values: number[], value: number): [index: number, fraction: number] {
  const index = Math.max(0, values.slice(0, -1).findLastIndex((one) => one <= value));
  const [from = 1, to = 1] = values.slice(index);
  return [index, Math.log(value / from) / Math.log(to / from)];
}

/** The odds of a reuse follow a power of the throughput between the points. Beyond the last, they rise half as fast, because stores fill up. */
function along(points: number[][], hz: number): number[] {
  const [index, fraction] = position(points.map(([own = 1]) => own), hz);
  const [from, to] = points.slice(index) as [SharingPoint, SharingPoint];
  const logOdds = ([, ratio]: SharingPoint) => Math.log(ratio / (1 - ratio));
  const within = Math.min(1, Math.max(0, fraction));
  return [logOdds(from) + Math.min(fraction, (1 + fraction) / 2) * (logOdds(to) - logOdds(from)), from[2] + within * (to[2] - from[2]), from[3] + within * (to[3] - from[3])];
}

/** The highest throughput for which the curves give a reuse. */
export function reachHz(curves: number[][][], solveS: number): number {
  const [index] = position(MEASURED.solveS, solveS);
  return REACH_FACTOR * Math.min(...curves.slice(index, index + 2).map((points) => points.at(-1)?.[0] ?? 0));
}

export function sharingAt(curves: number[][][], solveS: number, hz: number): Sharing {
  const [index, fraction] = position(MEASURED.solveS, solveS);
  const [fast = [], slow = []] = curves.slice(index, index + 2).map((points) => along(points, hz));
  const [logOdds = 0, hostS = 0, storeS = 0] = fast.map((value, column) => value + Math.min(1, Math.max(0, fraction)) * ((slow[column] ?? value) - value));
  return { reuseRatio: 1 / (1 + Math.exp(-logOdds)), hostS, storeS };
}
