/** The arithmetic of an estimate: from the demands of a request to utilizations, a throughput and a ceiling. */

import type { Bar, Resource } from "../data";

/** A resource that can limit the load. */
export interface Limit extends Resource {
  /** The utilization that the requirements allow. */
  level: number;
  /** Its utilization at this many requests per second. */
  ratioAt(hz: number): number;
  /** The requests that it holds at that utilization, if no other part of their cycle counts them. */
  heldAt?(ratio: number): number;
}

export interface Demands {
  limits: Limit[];
  /** The time from one request of a user to the next, without what the limits hold. */
  cycleS(hz: number): number;
}

export interface Ceiling {
  agentCount: number;
  hz: number;
  bottleneck: Limit;
}

/** What arithmetic says about a design, until the simulation confirms it. */
export interface Estimate {
  bars: Bar[];
  /** It is unset where arithmetic does not hold. */
  ceiling?: Ceiling;
  /** Whether a further requirement may lower that ceiling. */
  isUpperBound?: boolean;
  why?: string;
  /** The throughput and the mean latency with a number of users. An unknown latency is not a number. */
  at?(agentCount: number): { hz: number; latencyS: number };
}

/** From this utilization, a resource holds back a part of the demand. */
export const SATURATED_RATIO = 0.97;

/** The range in which a throughput is sought. */
const HZ_MIN = 1e-7;
const HZ_MAX = 1e7;

/** A queue of closed-loop users is shorter than an open one. This weight fits the machine-repairman model at 80 % utilization. */
const FINITE_WEIGHT = 4.5;

/** The throughput at which an increasing function reaches `target`. */
function reaches(rising: (hz: number) => number, target: number): number {
  let low = HZ_MIN;
  let high = HZ_MAX;
  for (let step = 0; step < 32; step += 1) {
    const middle = Math.sqrt(low * high);
    if (rising(middle) < target) low = middle;
    else high = middle;
  }
  return low;
}

/** The mean queue of a station with `cores`, by Sakasegawa's formula. `variability` is 0.5 for a constant service, and 1 for an exponential one. */
export function queueLength(ratio: number, cores: number, variability: number): number {
  return (variability * ratio ** Math.sqrt(2 * (cores + 1))) / (1 - ratio);
}

/** The users who send this many requests per second, by Little's law. */
export function agentCountAt({ limits, cycleS }: Demands, hz: number): number {
  if (limits.some((limit) => limit.ratioAt(hz) >= 1)) return Infinity;
  const moving = hz * cycleS(hz);
  const queued = limits.map((limit) => limit.heldAt?.(limit.ratioAt(hz)) ?? 0);
  return queued.reduce((sum, open) => sum + open / (1 + (FINITE_WEIGHT * open) / moving), moving);
}

export function throughputAt(demands: Demands, agentCount: number): number {
  return reaches((hz) => agentCountAt(demands, hz), agentCount);
}

export function barsAt(demands: Demands, agentCount: number): Bar[] {
  const hz = throughputAt(demands, agentCount);
  return demands.limits.map(({ name, station, key, level, ratioAt }) => ({ name, station, key, level, ratio: ratioAt(hz) }));
}

export function ceilingOf(demands: Demands): Ceiling | undefined {
  const all = demands.limits.map((bottleneck) => ({ bottleneck, hz: reaches(bottleneck.ratioAt, bottleneck.level) }));
  const [first] = all.sort((one, other) => one.hz - other.hz);
  return first && { ...first, agentCount: agentCountAt(demands, first.hz) };
}
