/** Repeats stored results in the embedded simulator, to find out whether it still computes the same numbers. */

import type { Results } from "../data";
import type { PlanView, Question } from "../plan/data";
import { NO_FILES, type Simulator, STOPPED } from "../simulator";
import { cellKey, type Row, rowsOf } from "../study";

/**
 * - `agrees`: all numbers that were repeated are equal.
 * - `differs`: a number is not.
 * - `rejected`: the simulator does not accept the stored scenario.
 * - `unrepeatable`: the simulator runs the scenario, but has no request that gives the stored numbers.
 * - `unrelated`: the simulator cannot contradict anything, because there are no results or their scenario reads a file.
 */
export type Finding = "agrees" | "differs" | "rejected" | "unrepeatable" | "unrelated";

export type Asked = Pick<Simulator, "ask" | "stop">;

/** After the first agreement, larger runs are compared for this long. */
const FURTHER_MS = 2000;

/** The events for each topology in the first repetition of a search. */
const SEARCH_START_EVENTS = 200_000;

/** For each table, the columns that identify what was simulated, and those that must then be equal. */
const TABLES: Record<string, { key: (row: Row) => unknown[]; columns: (row: Row) => string[] }> = {
  "summary.csv": {
    key: (row) => [cellKey(row), row["metric"], row["replicates"]],
    columns: (row) => (row["mean"] ? ["mean", "half_width", "status"] : []),
  },
  "evaluations.csv": {
    key: (row) => [row["topology"], row["value"], row["replicates"], row["warm_up_s"], row["duration_s"]],
    columns: (row) => Object.keys(row).filter((column) => row[column]),
  },
  "ceilings.csv": {
    key: (row) => [row["topology"], row["searched"], row["unit"]],
    columns: () => ["ceiling", "half_width", "holds_at", "breaks_at", "capacity"],
  },
};

/** The parts of a plan that its sliders compute again. */
const PLAN_FIELDS = ["today", "target", "ceiling", "capacity", "limits", "at_today", "at_target", "curve"] as const;

interface Trial {
  ask: "run" | "find";
  set: string[];
  /** The tables that the overrides leave comparable. */
  tables: string[];
}

/** Repeats the cheapest part of `stored`, and then as much more as fits into a short time. */
export async function checkResults(simulator: Asked, stored: Results): Promise<Finding> {
  const text = stored.manifest.resolved_scenario ?? "";
  const { mistakes } = await simulator.ask({ ask: "check", text });
  if (stored.manifest.trace || mistakes?.includes(NO_FILES)) return "unrelated";
  if (mistakes) return "rejected";
  let finding: Finding = "unrepeatable";
  let deadline: ReturnType<typeof setTimeout> | undefined;
  for (const { ask, set, tables } of [...runTrials(stored), ...searchTrials(stored)]) {
    if (!tables.some((name) => name in stored.tables && isRepeatable(name, stored))) continue;
    const answer = await simulator.ask({ ask, text, set });
    if (answer.mistakes === STOPPED) break;
    if (answer.mistakes) continue;
    finding = compared(stored, answer["results"] as Results, tables) ?? finding;
    if (finding === "differs") break;
    if (finding === "agrees") deadline ??= setTimeout(() => simulator.stop(), FURTHER_MS);
  }
  clearTimeout(deadline);
  return finding;
}

/** The cells of each agent count, in ascending order. */
function runTrials({ tables }: Results): Trial[] {
  const replicates = new Map(rowsOf(tables["summary.csv"]).map((row) => [Number(row["agents"]), row["replicates"]]));
  const counts = [...replicates.keys()].sort((one, other) => one - other);
  return counts.map((count) => ({
    ask: "run",
    // Checks may name other agent counts.
    set: [`agents=[${count}]`, `replicates=${replicates.get(count)}`, "expect=[]", "claim=[]"],
    tables: ["summary.csv"],
  }));
}

/** The start of the search, and then all of it. The simulator takes neither `--over` nor `--knob`. */
function searchTrials(stored: Results): Trial[] {
  const rows = rowsOf(stored.tables["ceilings.csv"]);
  if (rows.length === 0 || rows.some((row) => row["searched"] !== "agents")) return [];
  const start: Trial = { ask: "find", set: [`ceiling.events_max=${SEARCH_START_EVENTS}`], tables: ["evaluations.csv"] };
  const whole: Trial = { ask: "find", set: [], tables: ["evaluations.csv", "ceilings.csv"] };
  return stored.tables["evaluations.csv"] ? [start, whole] : [whole];
}

/** Whether a table of `stored` depends only on its scenario, and not on options that the simulator lacks. */
function isRepeatable(name: string, { manifest, tables }: Results): boolean {
  // `run --precision` detects the warm-up before it adds replicates.
  if (name === "summary.csv") return !(manifest["precision"] && /^warm_up = "auto"$/m.test(manifest.resolved_scenario ?? ""));
  // `find --knob agents=…` looks like a search that found no ceiling.
  if (name === "ceilings.csv") return rowsOf(tables[name]).some((row) => row["ceiling"]);
  return true;
}

/** Whether `own`, which the simulator computed, has other numbers than `stored` for the same scenario. */
export function contradicts(own: Results, stored: Results): boolean {
  if (own.manifest.resolved_scenario !== stored.manifest.resolved_scenario) return false;
  return compared(stored, own, ["summary.csv", "ceilings.csv"]) === "differs" || missesCeiling(own, stored);
}

/**
 * `ceiling run` searches along another path than `find`. Their ceilings conflict only if the intervals are disjoint, and
 * within one version even that is chance.
 */
function missesCeiling(own: Results, { manifest }: Results): boolean {
  if (own.manifest.version === manifest.version) return false;
  return rowsOf(own.tables["ceilings.csv"]).some((row) => {
    const [stored, ...ofOtherCombinations] = (manifest.ceilings ?? []).filter(({ topology }) => topology === row["topology"]);
    if (!stored?.ceiling || !row["ceiling"] || ofOtherCombinations.length > 0) return false;
    const tolerance = Math.max(1, (stored.half_width ?? 0) + Number(row["half_width"]));
    return Math.abs(stored.ceiling - Number(row["ceiling"])) > tolerance;
  });
}

/** Compares the values that both have, because another version may have more metrics. Returns nothing if there are none. */
function compared(stored: Results, own: Results, tables: string[]): "agrees" | "differs" | undefined {
  const equalities = Object.entries(TABLES).flatMap(([name, { key, columns }]) => {
    if (!tables.includes(name) || !isRepeatable(name, stored)) return [];
    const storedRows = new Map(rowsOf(stored.tables[name]).map((row) => [JSON.stringify(key(row)), row]));
    return rowsOf(own.tables[name]).flatMap((row) => {
      const other = storedRows.get(JSON.stringify(key(row)));
      if (!other) return [];
      const shared = columns(row).filter((column) => column in row && column in other && columns(other).includes(column));
      return shared.map((column) => row[column] === other[column]);
    });
  });
  if (equalities.length === 0) return undefined;
  return equalities.every(Boolean) ? "agrees" : "differs";
}

/** Repeats the whole plan, because the quick plan of the sliders has no number in common with it. */
export async function checkPlan(simulator: Asked, { plan: stored }: PlanView, question: Question): Promise<Finding> {
  const answer = await simulator.ask({ ...question, plan: { ...question.plan, is_quick: false } });
  if (answer.mistakes) return "rejected";
  const { plan: own } = answer as unknown as PlanView;
  const isSame = own.verdict === stored.verdict && PLAN_FIELDS.every((field) => hasSameNumbers(own[field], stored[field]));
  return isSame ? "agrees" : "differs";
}

/** Ignores wording, and fields that only one version has. */
function hasSameNumbers(one: unknown, other: unknown): boolean {
  if (typeof one === "string" && typeof other === "string") return true;
  if (!one || !other || typeof one !== "object" || typeof other !== "object") return one === other;
  if (Array.isArray(one) && Array.isArray(other) && one.length !== other.length) return false;
  const others = new Map(Object.entries(other));
  return Object.entries(one).every(([name, value]) => !others.has(name) || hasSameNumbers(value, others.get(name)));
}
