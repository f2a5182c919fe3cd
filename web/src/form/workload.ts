/** The fields of the form that all designs share. */

import { designKeys, sharingOf } from "./designs";
import type { ScenarioDocument } from "./document";
import type { ChoiceField, NumberField, Reading, SwitchField } from "./field";
import { FRAMEWORKS, FRAMEWORKS_WITH_DATABASE, QUERIES } from "./presets";

const RESULT = "workload.result";
const PAID_CALLS = `${RESULT}.calls`;
const THINK = "workload.arrivals.closed.think";
export const LOOP = "body[0].do[0]";

const DATABASE = { cores: 4 };

/** The databases that a change of the framework has removed, by their keys. Arrow keys pass such frameworks on their way. */
const removedDatabases = new Map<string, unknown>();

const framework: ChoiceField = {
  label: "Framework",
  options: FRAMEWORKS,
  read: (scenario) => (scenario.has(`${RESULT}.cpu`) ? undefined : scenario.string(`${RESULT}.preset`)),
  write(scenario, preset) {
    scenario.set(`${RESULT}.preset`, preset);
    for (const name of ["cpu", "database_cpu"]) scenario.remove(`${RESULT}.${name}`);
    // A framework without a database has no cores to size for one.
    for (const key of designKeys(scenario).map((design) => `${design}.database`)) {
      if (scenario.has(key)) removedDatabases.set(key, scenario.get(key));
      if (!(preset in FRAMEWORKS_WITH_DATABASE)) scenario.remove(key);
      else if (!scenario.has(key)) scenario.set(key, removedDatabases.get(key) ?? DATABASE);
    }
  },
};

/** Whether a request is one loop around one model call. */
export function isLoop(scenario: ScenarioDocument): boolean {
  return ["body", "body[0].do", `${LOOP}.loop`].every((key) => scenario.names(key).length === 1) && scenario.has(`${LOOP}.loop[0].call`);
}

function isOneCall(scenario: ScenarioDocument): boolean {
  return !["body", "recording", "workload.workflow", "workload.kind"].some((key) => scenario.has(key));
}

function isClosed(scenario: ScenarioDocument): boolean {
  return scenario.names("workload.arrivals").every((name) => name === "closed") && !scenario.has("workload.backlog");
}

/** A constant duration, or the mean or the median of a distribution. */
function duration(scenario: ScenarioDocument, key: string, label: string): Reading {
  if (!scenario.has(key)) return { key: `${key}.exponential.mean`, placeholder: "default" };
  const [distribution] = scenario.names(key);
  const median = `${key}.${distribution}.median`;
  const own = [key, `${key}.${distribution}.mean`, median].find((one) => scenario.seconds(one) !== undefined);
  return own ? { key: own, value: scenario.seconds(own), label: own === median ? `${label} (median)` : label } : {};
}

const calls: NumberField = {
  label: "Model calls per request",
  bounds: [1, 1000],
  range: [1, 50],
  isWhole: true,
  read(scenario) {
    const value = isLoop(scenario) ? scenario.number(`${LOOP}.count`) : undefined;
    return value ? { key: `${LOOP}.count`, value } : { value: isOneCall(scenario) ? 1 : undefined };
  },
  write(scenario, key, value) {
    scenario.set(key, value);
    if (scenario.has(PAID_CALLS)) scenario.set(PAID_CALLS, value);
  },
};

const callTime: NumberField = {
  label: "Seconds per call",
  bounds: [0.05, 3600],
  range: [0.5, 60],
  isWhole: false,
  read(scenario) {
    if (isLoop(scenario)) return duration(scenario, `${LOOP}.loop[0].time`, this.label);
    return isOneCall(scenario) ? duration(scenario, "workload.task.solve", this.label) : {};
  },
  write: (scenario, key, value) => scenario.set(key, `${value} s`),
};

function agentCounts(scenario: ScenarioDocument): number[] {
  return [scenario.get("agents")].flat().filter((one) => typeof one === "number");
}

/** It is the largest count of the scenario. The smaller ones stay. */
const users: NumberField = {
  label: "Users",
  bounds: [1, 1_000_000],
  range: [10, 20_000],
  isWhole: true,
  read(scenario) {
    const counts = agentCounts(scenario);
    const hasUsers = isClosed(scenario) && scenario.names("workload.arrivals.closed").every((name) => name === "think");
    const label = (hasUsers ? this.label : "Agents") + (counts.length > 1 ? " (largest count)" : "");
    return { key: "agents", value: counts.length > 0 ? Math.max(...counts) : undefined, label };
  },
  write(scenario, key, value) {
    const counts = agentCounts(scenario);
    scenario.set(key, [...counts.filter((one) => one < Math.min(value, Math.max(...counts))), value]);
  },
};

const pause: NumberField = {
  label: "Pause between requests, s",
  bounds: [0, 86_400],
  range: [1, 600],
  isWhole: false,
  read(scenario) {
    return isClosed(scenario) ? duration(scenario, THINK, this.label) : {};
  },
  write(scenario, key, value) {
    // A distribution needs a positive mean.
    if (value === 0) scenario.set(THINK, "0 s");
    else scenario.set(scenario.seconds(THINK) === 0 ? `${THINK}.exponential.mean` : key, `${value} s`);
  },
};

const similarity: ChoiceField = {
  label: "Requests are as similar as",
  options: QUERIES,
  read: (scenario) => (scenario.names("workload.queries").length === 1 ? scenario.string("workload.queries.preset") : undefined),
  write(scenario, preset) {
    scenario.remove("workload.problems");
    if (scenario.names("workload.queries").join() !== "preset") scenario.remove("workload.queries");
    scenario.set("workload.queries.preset", preset);
  },
};

/** Only a request with a body has a number of calls to state. */
const skipping: SwitchField = {
  label: "Assume that a reused answer skips the framework's CPU time",
  isOn(scenario) {
    const shares = designKeys(scenario).some((design) => sharingOf(scenario, design) !== "none");
    return shares && calls.read(scenario).key && framework.read(scenario) ? !scenario.has(PAID_CALLS) : undefined;
  },
  write: (scenario, isOn) => (isOn ? scenario.remove(PAID_CALLS) : scenario.set(PAID_CALLS, calls.read(scenario).value)),
};

export const LOAD_FIELDS = [users, pause, calls, callTime, framework];
export const SHARING_FIELDS = [skipping, similarity];

/** Whether the form shows the load and the requests of `scenario`. Any other scenario gets sliders. */
export function fitsForm(scenario: ScenarioDocument): boolean {
  const isPlain = ["model", "sweep", "fault"].every((key) => !scenario.has(key)) && agentCounts(scenario).length > 0;
  return isPlain && [pause, callTime].every((field) => field.read(scenario).key);
}

/** The warm-up and the duration that cover several requests of each user, and two lifetimes of a shared answer. */
function horizon(scenario: ScenarioDocument): [key: string, seconds: number][] {
  const [count = NaN, callS = NaN, pauseS = NaN] = [calls, callTime, pause].map((field) => field.read(scenario).value);
  const warmUpS = 60 * Math.max(2, Math.ceil((3 * (count * callS + pauseS)) / 60));
  return [["warm_up", warmUpS], ["duration", 2.5 * warmUpS]];
}

/** Runs `change`, and fits the length of the runs to the new requests, unless the user has chosen another. */
export function keepingHorizon(scenario: ScenarioDocument, change: () => void): void {
  const isFitted = horizon(scenario).every(([key, seconds]) => scenario.seconds(key) === seconds);
  change();
  if (isFitted) for (const [key, seconds] of horizon(scenario)) scenario.set(key, `${seconds} s`);
}
