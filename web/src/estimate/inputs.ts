/** Reads the inputs of an estimate from a scenario that only the form has changed. */

import example from "../../example.toml";
import { MEASURED } from "./measured";
import { quantity, type Values, valuesOf } from "./values";

/** The default limits of a framework's process. */
interface ProcessLimits {
  /** The pool from which each model call takes a unit, and the key that sizes it. */
  pool: string;
  key: string;
  unitCount(cores: number): number;
  callCountMax?: number;
}

const PROCESS_LIMITS: Record<string, ProcessLimits> = {
  temporal: { pool: "Temporal activities", key: "limits.steps", unitCount: () => 100 },
  crewai: { pool: "CrewAI threads", key: "limits.steps", unitCount: (cores) => Math.min(32, cores + 4), callCountMax: 25 },
  openai_agents: { pool: "openai_sdk connections", key: "limits.connections", unitCount: () => 1000, callCountMax: 10 },
};

export interface Inputs {
  callCount: number;
  callS: number;
  pauseS: number;
  /** The tokens of one call. */
  tokenCount: number;
  /** The CPU time of a call at the process and at the database. */
  cpuS: number[];
  /** Whether a reused answer skips that time. */
  skipsCpu: boolean;
  process: ProcessLimits | undefined;
  hasLatencyGoal: boolean;
  /** The size that a key sets, if the scenario has it. */
  size(key: string): number | undefined;
  coordination: "hub" | "independent";
  /** The curves of its reuse, if the design shares. */
  curves: number[][][] | undefined;
}

const CALL = "body[0].do[0].loop[0]";
const THINK = "workload.arrivals.closed.think";

/** The keys that the estimate reads, or that do not affect it. All others must have the values of the example. */
const FREE_KEYS = new RegExp(`^(${[
  "question|name|seed|replicates|duration|warm_up|agents\\[\\d+\\]|hosts\\.cores|ceiling\\.(precision|requirements\\[[01]\\])",
  "provider\\.(requests|tokens)_per_minute",
  "workload\\.(arrivals\\.closed\\.think(\\.exponential\\.mean)?|result\\.(preset|calls)|queries\\.preset|prices\\.\\w+)",
  "body\\[0\\]\\.do\\[0\\]\\.(count|loop\\[0\\]\\.(input|output|time\\.lognormal\\.mean))",
  "topology\\[.*",
].join("|")})$`);

/** The same for the keys of a design, with their values. */
const DESIGN_VALUES = /^(name=.*|color=.*|(coordination\.hub|database)\.cores=\d+|(coordination\.independent|learning\.shared_store)=\{\}|learning\.outcome_routing\.(route=topic|mode=pull))$/s;

export const UTILIZATION_REQUIREMENT = "peak utilization <= 80 %";
export const UTILIZATION_LEVEL = 0.8;

const fixedValues = (values: Values) => [...values].filter(([key]) => !FREE_KEYS.test(key)).map(String).sort().join("\n");
const EXAMPLE = fixedValues(valuesOf({ text: example, set: [] }) ?? new Map());

/** Returns nothing if the scenario has a value that the measured demands do not cover. */
export function inputsOf(values: Values, index: number): Inputs | undefined {
  const prefix = `topology[${index}].`;
  const design = [...values].filter(([key]) => key.startsWith(prefix)).map(([key, value]) => `${key.slice(prefix.length)}=${value}`);
  const amount = (key: string) => quantity(values.get(key))[0];
  const sharing = design.map((one) => /^learning\.(\w+)/.exec(one)?.[1]).filter((name) => name !== undefined);
  const inputs: Inputs = {
    callCount: amount("body[0].do[0].count"),
    callS: amount(`${CALL}.time.lognormal.mean`),
    pauseS: amount(values.has(THINK) ? THINK : `${THINK}.exponential.mean`),
    tokenCount: amount(`${CALL}.input`) + amount(`${CALL}.output`),
    cpuS: entry(MEASURED.callS, values.get("workload.result.preset")) ?? [],
    skipsCpu: !values.has("workload.result.calls"),
    process: entry(PROCESS_LIMITS, values.get("workload.result.preset")),
    hasLatencyGoal: values.has("ceiling.requirements[1]"),
    size: (key) => (values.has(key) ? amount(key) : undefined),
    coordination: values.has(`${prefix}coordination.independent`) ? "independent" : "hub",
    curves: entry(entry(MEASURED.curves, sharing[0]) ?? {}, values.get("workload.queries.preset")),
  };
  const isCovered = [
    fixedValues(values) === EXAMPLE,
    design.every((one) => DESIGN_VALUES.test(one)),
    (values.get("ceiling.requirements[0]") ?? UTILIZATION_REQUIREMENT) === UTILIZATION_REQUIREMENT,
    inputs.cpuS.length > 0 && inputs.callCount * inputs.callS > 0 && inputs.pauseS + inputs.tokenCount >= 0,
    inputs.callCount <= (inputs.process?.callCountMax ?? Infinity),
    inputs.skipsCpu || amount("workload.result.calls") === inputs.callCount,
    values.has(inputs.coordination === "hub" ? `${prefix}coordination.hub.cores` : "hosts.cores"),
    sharing.length === 0 || (inputs.curves && sharing.length === (sharing[0] === "outcome_routing" ? 2 : 1)),
  ];
  return isCovered.every(Boolean) ? inputs : undefined;
}

/** A user's name must not reach the prototype. */
function entry<Value>(table: Record<string, Value>, name = ""): Value | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined;
}
