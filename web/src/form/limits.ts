/** The fields of the form for the latency goal, the provider's quotas, and the tokens and their prices. */

import { UTILIZATION_REQUIREMENT } from "../estimate/inputs";
import type { ScenarioDocument } from "./document";
import type { NumberField } from "./field";
import { isLoop, LOOP } from "./workload";

const REQUIREMENTS = "ceiling.requirements";
const GOAL = /^p95 latency <= ([\d.]+) s$/;

const write: NumberField["write"] = (scenario, key, value) => scenario.set(key, value);

function requirements(scenario: ScenarioDocument): string[] {
  return [scenario.get(REQUIREMENTS) ?? UTILIZATION_REQUIREMENT].flat().map(String);
}

const otherRequirements = (scenario: ScenarioDocument) => requirements(scenario).filter((one) => !GOAL.test(one));

const latencyGoal: NumberField = {
  label: "Latency goal (p95), s",
  bounds: [0.01, 86_400],
  range: [1, 600],
  isWhole: false,
  read(scenario) {
    const [stated] = requirements(scenario).flatMap((one) => GOAL.exec(one)?.[1] ?? []);
    return scenario.has("ceiling.limits") ? {} : { key: REQUIREMENTS, value: stated ? Number(stated) : undefined, placeholder: "none" };
  },
  write: (scenario, key, value) => scenario.set(key, [...otherRequirements(scenario), `p95 latency <= ${value} s`]),
  clear(scenario, key) {
    const others = otherRequirements(scenario);
    if (others.join() === UTILIZATION_REQUIREMENT) scenario.remove(key);
    else scenario.set(key, others);
  },
};

function quota(label: string, counted: string, range: [min: number, max: number]): NumberField {
  const key = `provider.${counted}_per_minute`;
  return {
    label,
    bounds: [1, 1e12],
    range,
    isWhole: true,
    read: (scenario) => ({ key, value: scenario.number(key), placeholder: "no limit" }),
    write,
    clear(scenario) {
      for (const one of [key, `provider.burst_${counted}`]) scenario.remove(one);
      if (scenario.names("provider").length === 0) scenario.remove("provider");
    },
  };
}

function tokens(label: string, name: string): NumberField {
  const key = `${LOOP}.loop[0].${name}`;
  const read = (scenario: ScenarioDocument) => (isLoop(scenario) && scenario.number(key) !== undefined ? { key, value: scenario.number(key) } : {});
  return { label, bounds: [1, 10_000_000], isWhole: true, read, write };
}

function price(label: string, name: string): NumberField {
  const key = `workload.prices.${name}_per_million`;
  return { label, bounds: [0, 1e6], isWhole: false, read: (scenario) => ({ key, value: scenario.number(key), placeholder: "none" }), write };
}

export const LIMIT_FIELDS = [
  latencyGoal,
  quota("Quota, calls/min", "requests", [100, 100_000]),
  quota("Quota, tokens/min", "tokens", [100_000, 100_000_000]),
];

export const PRICE_FIELDS = [
  tokens("Input tokens per call", "input"),
  tokens("Output tokens per call", "output"),
  price("Price per million in", "input"),
  price("Price per million out", "output"),
];
