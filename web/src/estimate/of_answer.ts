/** Estimates a design of any scenario from its last answer, if only sizes and CPU times have changed since. */

import { type AtLoad, type Bar, countOf, type TileRow } from "../data";
import { agentCountAt, barsAt, ceilingOf, type Demands, type Estimate, type Limit, queueLength, SATURATED_RATIO } from "./demands";
import { changedKeys, quantity, type Values } from "./values";

/** The last answer for a design. */
export interface Answered {
  row: TileRow;
  atLoad: AtLoad;
  values: Values;
  /** The values with all defaults. */
  resolved: Values;
  /** The values of the sliders without an override. A preset's CPU time is only here. */
  written: Values;
}

/** With fewer agents, the unknown variability of a service moves the ceiling by over 3 %. */
const AGENT_COUNT_MIN = 30;

/** It lies between that of a constant service and of an exponential one. */
const VARIABILITY = 0.75;

/** The keys with which the work of a task grows with the agents, and those of self-hosted models, which follow no division. */
const UNSTEADY_KEY = /\.(per_agent|per_waiting|tokens_per_agent|scan|replicas)$/;

/** Reuse changes with the throughput, so the ceiling of a design that shares is moved by at most this factor. */
const SHARING_FACTOR_MAX = 1.5;

/** Returns nothing if another value has changed. */
export function estimateOfAnswer(answered: Answered, values: Values, index: number): Estimate | undefined {
  const { row, atLoad, resolved, written } = answered;
  const factors = new Map(changedKeys(answered.values, values, index).map((key) => [key, factorOf(answered.values.get(key) ?? written.get(key) ?? resolved.get(key), values.get(key) ?? written.get(key))]));
  const isKnown = (key: string) => atLoad.bars.some((bar) => bar.key === key || bar.cpu_keys?.some(([own]) => own === key));
  if (![...factors].every(([key, factor]) => factor > 0 && isKnown(key))) return undefined;
  if ([...resolved].some(([key, value]) => UNSTEADY_KEY.test(key) && quantity(value)[0] > 0)) return undefined;
  const bars = atLoad.bars.map((bar) => ({ ...bar, ratio: bar.ratio * demandFactor(bar, factors) }));
  const bottleneck = atLoad.bars.find((bar) => bar.station === row.bottleneck?.station && bar.key === row.bottleneck.key);
  const isUnsaturated = [...bars, ...atLoad.bars].every((bar) => bar.ratio < SATURATED_RATIO);
  // Work holds agents and pools while it waits, so their utilization is no demand.
  const hasPlainDemands = atLoad.bars.every((bar) => bar.cpu_keys || /_per_\w+$/.test(bar.key ?? ""));
  const ofBars = isUnsaturated ? { bars } : undefined;
  if (!row.follows_demands || !row.ceiling || !bottleneck || !(hasPlainDemands || isUnsaturated)) return ofBars;
  const [agentCount, ceilingHz] = row.ceiling;
  const limitsOf = (all: Bar[], sizes: Values) =>
    all.map((bar): Limit => {
      const cores = quantity(sizes.get(bar.key ?? "") ?? resolved.get(bar.key ?? ""))[0];
      const heldAt = bar.cpu_keys && cores > 0 ? (ratio: number) => queueLength(ratio, cores, VARIABILITY) : undefined;
      return { ...bar, heldAt, ratioAt: (hz) => ((bar.ratio / bottleneck.ratio) * bottleneck.level * hz) / ceilingHz };
    });
  // The queues of the last answer are a part of its agents, and change with the sizes.
  const queuedCount = agentCountAt({ limits: limitsOf(atLoad.bars, answered.values), cycleS: () => agentCount / ceilingHz }, ceilingHz) - agentCount;
  const demands: Demands = { limits: limitsOf(bars, values), cycleS: () => (agentCount - queuedCount) / ceilingHz };
  const ceiling = ceilingOf(demands);
  if (!(Math.min(agentCount - queuedCount, ceiling?.agentCount ?? 0) >= AGENT_COUNT_MIN)) return ofBars;
  const shares = [...resolved.keys()].some((key) => key.startsWith(`topology[${index}].learning.`) && !key.includes(".learning.none"));
  const distance = Math.abs(Math.log((ceiling?.hz ?? NaN) / ceilingHz));
  if (shares && !(distance <= Math.log(SHARING_FACTOR_MAX))) return { bars: barsAt(demands, countOf(atLoad)) };
  return { bars: barsAt(demands, countOf(atLoad)), ceiling, why: "The demands of the last simulation, with the new sizes and CPU times." };
}

/** It is not a number if the values have other units. */
function factorOf(before: string | undefined, after: string | undefined): number {
  const [[from, fromUnit], [to, toUnit]] = [quantity(before), quantity(after)];
  return fromUnit === toUnit && from > 0 ? to / from : NaN;
}

function demandFactor({ key, cpu_keys = [] }: Bar, factors: Map<string, number>): number {
  const workFactor = cpu_keys.reduce((sum, [own, fraction]) => sum + fraction * ((factors.get(own) ?? 1) - 1), 1);
  return workFactor / (factors.get(key ?? "") ?? 1);
}
