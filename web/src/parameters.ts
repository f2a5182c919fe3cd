/** The sliders for the parameters of a scenario, with labels in plain words. */

import { count } from "./notation";
import { slider, steps } from "./slider";

/** A parameter, as `crates/report/src/page/sliders.rs` writes it. */
export interface Parameter {
  path: string;
  /** The path in the spelling of the manual. */
  key: string;
  /** The path, with the user's names in place of indices. */
  label: string;
  text: string;
  /** The topology that has the parameter. It is empty if all share it. */
  topology: string;
  /** The action of a body that has the parameter. */
  action: [kind: "call" | "tool" | "spawn", subject: string] | null;
}

/** Sliders range from the value divided by this factor to the value multiplied by it. */
const RANGE_FACTOR = 10;

/** The end of the path of a distribution's parameter. */
const DISTRIBUTION = /\.(?:constant|exponential|lognormal|gamma|normal|uniform|weibull|pareto|geometric|poisson|beta)\.(?!rate(?:_per_agent)?$)(\w+)$/;

/** The labels of paths. The first match applies. */
const LABELS: [RegExp, string][] = [
  [/^(workload\.)?result\.cpu$/, "CPU time per result"],
  [/^(workload\.)?result\.database_cpu$/, "database CPU time per result"],
  [/^workload\.task\.solve$/, "task duration"],
  [/^workload\.(?:workflow\.step|kind)\.(.+)\.solve$/, "duration of $1"],
  [/^workload\.arrivals\..*think$/, "think time"],
  [/^workload\.arrivals\..*rate_per_agent$/, "arrival rate per agent"],
  [/^workload\.arrivals\..*rate$/, "arrival rate"],
  [/^workload\.arrivals\.bursts\.count$/, "tasks per burst"],
  [/^workload\.arrivals\.bursts\.every$/, "time between bursts"],
  [/^workload\.arrivals\.\w+\.(.+)$/, "$1"],
  [/^hosts\.count$/, "hosts"],
  [/^hosts\.cores$/, "cores per host"],
  [/^hosts\.agents_each$/, "agents per host"],
  [/^provider\.concurrency$/, "calls at once"],
  [/^provider\.(\w+_per_minute)$/, "$1"],
  [/^model\.(.+)\.concurrency$/, "calls at once to $1"],
  [/^model\.(.+)\.cache\.lifetime$/, "cache lifetime of $1"],
  [/^body\.("[^"]*"|[^.]+)\..*\.mean$/, "rounds of the loop in $1 (mean)"],
  [/^body\.("[^"]*"|[^.]+)\..*\.max$/, "rounds of the loop in $1 (maximum)"],
  [/^workload\.workflow\.gate\.(.+)\.service$/, "time per task of $1"],
  [/^role\.(.+)\.count$/, "$1 agents"],
  [/^quota\.(.+)\.limit$/, "quota $1"],
  [/^admission\.max_in_progress$/, "requests in progress"],
  [/^admission\.max_sessions$/, "sessions at once"],
  [/^agent\.(send|handle)$/, "agent CPU time to $1 a message"],
  [/^transport\.latency$/, "network latency"],
  [/^knowledge\.threshold$/, "similarity needed for reuse"],
  [/^knowledge\.reuse$/, "duration of a reuse"],
  [/^knowledge\.time_to_live$/, "lifetime of an outcome"],
  [/^coordination\.sharded_hub\.(?:hub\.)?cores$/, "cores per shard"],
  [/^coordination\..*\.(result|heartbeat|instruction)$/, "hub CPU time per $1"],
  [/^coordination\..*\.submit$/, "hub CPU time per new task"],
  [/^(?:coordination|learning)\.(\w+)\.cores$/, "$1 cores"],
  [/^learning\..*\.(look_up|lookup|search)$/, "CPU time per search"],
  [/^(?:coordination|learning)\.\w+\.(.+)$/, "$1"],
  [/^(?:model|resource|role|body|workload\.workflow\.(?:step|gate)|workload\.kind)\.("[^"]*"|[^.]+)\.(?:.*\.)?(\w+)$/, "$2 of $1"],
  [/^(?:workload|knowledge)\.(.+)$/, "$1"],
];

const ACTION_KEYS: Record<string, string> = {
  time: "duration", input: "input tokens", output: "output tokens", result: "result tokens", count: "number", cpu: "CPU time",
};

/** Replaces the dots and underscores of a path with spaces. */
function words(path: string): string {
  return path.replace(/"([^"]*)"|(?<!\d)\.|_/g, (_, name?: string) => name ?? " ");
}

function ofAction(path: string, [kind, subject]: NonNullable<Parameter["action"]>): string {
  const [, body = "", key = ""] = /^body\.("[^"]*"|[^.]+)\..*?(\w+)$/.exec(path) ?? [];
  const what = { call: `a call to ${subject}`, tool: subject, spawn: `${subject} subagents` }[kind];
  return `${ACTION_KEYS[key] ?? words(key)} of ${what}${body ? ` in ${words(body)}` : ""}`;
}

function labelOf({ label, topology, action }: Parameter): string {
  const path = label.replace(DISTRIBUTION, "");
  const [pattern, template] = LABELS.find(([one]) => one.test(path)) ?? [path, path];
  const name = action ? ofAction(path, action) : words(path.replace(pattern, template));
  const remarks = [DISTRIBUTION.exec(label)?.[1], topology].filter((remark) => remark && !name.startsWith(`${remark} `));
  return remarks.length > 0 ? `${name} (${remarks.join(", ")})` : name;
}

/**
 * The slider starts at its override in `set`. `onChange` gets the new one, or nothing at the written value.
 * Returns nothing if the value is not a quantity.
 */
export function parameterSlider(parameter: Parameter, set: string[], onChange: (assignment: string | undefined, isPreview: boolean) => void): HTMLElement | undefined {
  const [, number, unit = ""] = /^\s*([\d.]+(?:e[+-]?\d+)?)\s*(.*)$/i.exec(parameter.text) ?? [];
  const value = Number(number);
  if (!(value > 0)) return undefined;
  const isWhole = (unit === "" || unit === "B") && Number.isInteger(value);
  const isFraction = (unit === "%" && value <= 100) || (unit === "" && value < 1 && !parameter.key.endsWith("cores"));
  const min = /^hosts\.(cores|count)$/.test(parameter.path) ? 1 : value / RANGE_FACTOR;
  const max = Math.min(value * RANGE_FACTOR, isFraction ? (unit === "%" ? 100 : 1) : Infinity);
  const values = steps(min, max, isWhole, value);
  const text = (one: number) => (one === value ? parameter.text : `${one} ${unit}`.trim());
  const assignment = (one: number) => `${parameter.path}=${text(one)}`;
  const start = values.find((one) => set.includes(assignment(one))) ?? value;
  const shown = (one: number) => (one >= 1000 ? `${count(one)} ${unit}`.trim() : text(one));
  const settings = { label: labelOf(parameter), title: parameter.key, values, value: start, text: shown };
  const report = (isPreview: boolean) => (one: number) => onChange(one === value ? undefined : assignment(one), isPreview);
  const element = slider(settings, report(false), report(true));
  element.dataset["key"] = parameter.key;
  return element;
}
