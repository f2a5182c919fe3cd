/** The data of a plan, as `crates/report/src/page/plan.rs` writes it. The page computes no verdicts of its own. */

import type { Line } from "../data";

export type Verdict = "yes" | "no" | "unknown";

export interface Interval {
  value: number;
  lower: number;
  upper: number;
}

export interface AtLoad {
  load: number;
  is_overloaded: boolean;
  p50_s: Interval | null;
  p95_s: Interval | null;
  calls_at_once: number | null;
  calls_per_minute: number | null;
  tokens_per_minute: number | null;
  cost_per_day: number | null;
}

/** Values in equal bins of a cycle. */
export interface Series {
  name: string;
  values: number[];
}

/** One cycle of the load, with each kind of work and each pool. */
export interface Day {
  cycle_s: number;
  is_after_change: boolean;
  rates_hz: Series[];
  machines: Series[];
  waits_s: Series[];
}

export interface Limit {
  name: string;
  key: string | null;
  value: number | null;
  utilization_today: number;
  utilization_at_target: number;
}

export interface Check {
  name: string;
  passes: boolean;
  finding: string;
  /** The step that would settle a failed check. */
  remedy: string | null;
}

export interface Plan {
  verdict: Verdict;
  answer: string;
  scenario: string;
  unit: "users" | "agents" | "requests/s" | "times";
  today: number;
  target: number;
  ceiling: Interval | null;
  capacity: Interval | null;
  thresholds: { limit: string; holds: Verdict; observed: string }[];
  /** Empty unless the scenario was imported from a recording. */
  checks: Check[];
  limits: Limit[];
  at_today: AtLoad;
  at_target: AtLoad;
  changes: { settings: string[]; at_target: AtLoad | null }[];
  curve: AtLoad[];
  /** Present if the plan rests on measurements instead of runs. */
  table?: MeasuredTable;
  /** Present if the scenario has several topologies. */
  sizing?: { designs: { topology: string; sizes: { key: string; needed: number }[]; curve: [load: number, cores: number][] }[] };
}

export interface MeasuredTable {
  /** The column that is forecast, such as `throughput_per_s`. */
  basis: string;
  rows: [load: number, value: number][];
  forecast: [load: number, low: number, estimate: number, high: number][];
}

/** A table, whose first row is the header, and the sentences below it. */
export interface Section {
  title: string;
  table: string[][];
  text_column_count: number;
  sentences: string[];
}

export interface Component {
  name: string;
  detail: string;
  layer: number;
  from: number[];
  utilization: number | null;
  is_bottleneck: boolean;
}

export interface Waterfall {
  title: string;
  latency_s: number;
  wait_s: number;
  rows: { name: string; start_s: number; wait_s: number; work_s: number }[];
}

export interface Question {
  set: string[];
  plan: Record<string, unknown>;
}

export interface PlanView {
  plan: Plan;
  /** The first sentence of the plan's answer, and the others. */
  heading: string;
  reason: string;
  /** The verdict and its rows. A simulator up to 0.5.0 has none. */
  lines?: Line[];
  /** Today's load, the target, the ceiling and the capacity. */
  loads: [name: string, value: string, remark: string][];
  utilization_max: number | null;
  /** The requirements on p50 and p95 latency. */
  latency_limits: [text: string, seconds: number][];
  diagram: Component[];
  waterfalls: Waterfall[];
  /** Whether the system has streams, or pools that vary or have a price. Only then does it have the next four. */
  is_product?: boolean;
  kinds?: Section | null;
  bill?: Section | null;
  /** The monthly bill before and after. */
  monthly?: [name: string, amount: string][];
  day?: Day | null;
  checks: Section;
  headroom: Section;
  comparison: Section;
  changes: Section;
  designs?: Section | null;
  sharing: Section;
  backtest: Section | null;
  assumptions: Section;
  /** The request that repeats the plan. It is missing if the page does not have the scenario's files. */
  question?: Question | null;
}
