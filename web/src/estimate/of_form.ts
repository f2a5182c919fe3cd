/** Estimates a design of the form from the measured demands of its presets. */

import { percent } from "../bars";
import { count, formatValue } from "../notation";
import { barsAt, type Ceiling, ceilingOf, type Demands, type Estimate, type Limit, queueLength, SATURATED_RATIO, throughputAt } from "./demands";
import { type Inputs, inputsOf, UTILIZATION_LEVEL } from "./inputs";
import { MEASURED, reachHz, type Sharing, sharingAt } from "./measured";
import type { Values } from "./values";

/** A limit, with the terms of its sum. */
interface Term extends Limit {
  size: number;
  /** What a quota counts in a minute. It is unset for cores and pools. */
  unit: string | undefined;
  isPool?: boolean;
  /** The seconds, calls or tokens of a request. */
  demandAt(hz: number): number;
}

/** (1 + cv²) ÷ 2 for the duration of the example's model calls. */
const CALL_VARIABILITY = 0.625;

/** The cores of a shared store by default. */
const STORE_CORES = 8;

/** With more reuse, popular answers expire in waves. A wave queues, which delays its answers and so causes further misses. */
const REUSE_RATIO_MAX = 0.78;

/** With 0.06 s, the estimate was 7 % off a long run, and with 0.7 s it was 23 % off. */
const BLOCKING_S = 0.2;

/** Returns nothing if the measured demands do not cover the scenario, or if arithmetic does not hold. */
export function estimateOfForm(values: Values, index: number, agentCount: number): Estimate | undefined {
  const inputs = inputsOf(values, index);
  if (!inputs || blocksPeers(inputs)) return undefined;
  const solveS = inputs.callCount * inputs.callS;
  const sharing = (hz: number): Sharing => (inputs.curves ? sharingAt(inputs.curves, solveS, hz) : { reuseRatio: 0, hostS: 0, storeS: 0 });
  const limits = terms(inputs, `topology[${index}]`, sharing);
  const cpuS = (hz: number) => limits.reduce((sum, limit) => sum + (limit.unit || limit.isPool ? 0 : limit.demandAt(hz)), 0);
  const demands: Demands = { limits, cycleS: (hz) => inputs.pauseS + (1 - sharing(hz).reuseRatio) * solveS + cpuS(hz) };
  const ceiling = ceilingOf(demands);
  const bottleneck = limits.find((limit) => limit === ceiling?.bottleneck);
  if (ceiling && inputs.curves && ceiling.hz > reachHz(inputs.curves, solveS)) return undefined;
  const savedRatio = ceiling && (inputs.skipsCpu || bottleneck?.unit || bottleneck?.isPool) ? sharing(ceiling.hz).reuseRatio : 0;
  if (savedRatio > REUSE_RATIO_MAX) return undefined;
  return {
    bars: barsAt(demands, agentCount),
    ceiling,
    isUpperBound: inputs.hasLatencyGoal,
    why: ceiling && bottleneck && why(ceiling, bottleneck, savedRatio),
    at(own) {
      const hz = throughputAt(demands, own);
      // An overload delays the answers that could be shared, which the curves do not cover.
      const isKnown = !inputs.curves || limits.every((limit) => limit.ratioAt(hz) < SATURATED_RATIO);
      return { hz, latencyS: isKnown ? Math.max(own / hz, demands.cycleS(hz)) - inputs.pauseS : NaN };
    },
  };
}

/** Whether an agent without a hub works for so long on a result that the queries of its peers queue behind that. */
function blocksPeers({ coordination, curves, skipsCpu, callCount, cpuS: [processS = 0] }: Inputs): boolean {
  return coordination !== "hub" && curves !== undefined && (skipsCpu ? 1 : callCount) * processS > BLOCKING_S;
}

/** The limits, in the order of the simulator's answer. */
function terms(inputs: Inputs, design: string, sharing: (hz: number) => Sharing): Term[] {
  const { callCount, cpuS: [processS = 0, databaseS = 0], coordination } = inputs;
  const [hubS = 0, hostS = 0] = MEASURED.requestS[coordination] ?? [];
  const calls = (hz: number) => callCount * (1 - sharing(hz).reuseRatio);
  const paidCalls = (hz: number) => (inputs.skipsCpu ? calls(hz) : callCount);
  const cpu = (station: string, key: string, variability: number, demandAt: Term["demandAt"], size = inputs.size(key)): Term[] => {
    if (size === undefined) return [];
    const heldAt = (ratio: number) => queueLength(ratio, size, variability);
    return [{ name: `${station} CPU`, station, key, level: UTILIZATION_LEVEL, size, unit: undefined, demandAt, heldAt, ratioAt: (hz) => (hz * demandAt(hz)) / size }];
  };
  const quota = (counted: string, unit: string, each: number): Term[] => {
    const key = `provider.${counted}_per_minute`;
    const size = inputs.size(key);
    const demandAt = (hz: number) => each * calls(hz);
    if (size === undefined) return [];
    return [{ name: `provider (${counted})`, station: "provider", key, level: UTILIZATION_LEVEL, size, unit, demandAt, ratioAt: (hz) => (60 * hz * demandAt(hz)) / size }];
  };
  return [
    ...cpu("hub", `${design}.coordination.hub.cores`, 0.5, (hz) => hubS + processS * paidCalls(hz)),
    ...(inputs.size(`${design}.learning.shared_store`) === undefined ? [] : cpu("shared_store", `${design}.learning.shared_store.cores`, 0.5, (hz) => sharing(hz).storeS, STORE_CORES)),
    ...cpu("database", `${design}.database.cores`, 0.5, (hz) => databaseS * paidCalls(hz)),
    ...cpu("host", "hosts.cores", 0.5, (hz) => hostS + sharing(hz).hostS + (coordination === "hub" ? 0 : processS * paidCalls(hz))),
    ...pool(inputs, design, calls),
    ...quota("tokens", "tokens", inputs.tokenCount),
    ...quota("requests", "calls", 1),
  ];
}

/** The pool of the framework's processes. Each core of the hub, or else of the hosts, is one. */
function pool({ process, coordination, callS, size: sizeOf }: Inputs, design: string, calls: (hz: number) => number): Term[] {
  const cores = sizeOf(coordination === "hub" ? `${design}.coordination.hub.cores` : "hosts.cores");
  if (!process || cores === undefined) return [];
  const size = cores * process.unitCount(cores);
  const demandAt = (hz: number) => callS * calls(hz);
  const heldAt = (ratio: number) => queueLength(ratio, size, CALL_VARIABILITY);
  const { pool: name, key } = process;
  return [{ name, station: name, key, level: UTILIZATION_LEVEL, size, unit: undefined, isPool: true, demandAt, heldAt, ratioAt: (hz) => (hz * demandAt(hz)) / size }];
}

/** The sum, as the command writes it. */
function why({ agentCount, hz }: Ceiling, { name, size, unit, isPool, level, demandAt }: Term, reuseRatio: number): string {
  const seconds = (value: number) => formatValue(value, null, { name: "", unit: "s" });
  const demand = unit ? `${count(demandAt(hz))} ${unit}` : seconds(demandAt(hz));
  const supply = unit ? `${count(size)} /min` : `${count(size)} ${isPool ? "unit" : "core"}${size === 1 ? "" : "s"}`;
  const use = isPool ? `holds ${name} for ${demand}` : `takes ${demand} of ${name}`;
  const request = reuseRatio > 0 ? `After ${percent(reuseRatio)} reuse, a request` : "A request";
  const rate = `${request} ${unit ? `uses ${demand} of the provider` : use}: ${supply} × ${percent(level)} ÷ ${demand} = ${count(hz)} requests/s.`;
  return `${rate} Each user sends one every ${seconds(agentCount / hz)}: ${count(hz)} /s × ${seconds(agentCount / hz)} = ${count(agentCount)} users.`;
}
