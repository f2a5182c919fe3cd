/** What is known about each design after a change: its confirmed answer, an estimate, or an old answer. */

import { colorOf, namedColor } from "../chart";
import { type AtLoad, countOf, type Line, type TileRow } from "../data";
import type { Estimate } from "../estimate/demands";
import { estimateOfAnswer } from "../estimate/of_answer";
import { estimateOfForm } from "../estimate/of_form";
import { changedKeys, designNames, type Values, valuesOf } from "../estimate/values";
import type { State } from "../state";
import type { Study } from "../study";

export interface Design {
  name: string;
  color: string;
  /** The agent count that the screen is about. */
  agentCount: number;
  /** The last simulated answer. */
  row: TileRow | undefined;
  atLoad: AtLoad | undefined;
  lines: Line[];
  /** Whether the scenario has changed for this design since then. */
  isOld: boolean;
  /** It is known for the form's scenarios even if the answer is not old. */
  estimate: Estimate | undefined;
}

/** Results with the state that they answer. */
export class Confirmed {
  readonly rows: TileRow[];
  readonly values: Values | undefined;
  readonly resolved: Values | undefined;

  constructor(readonly study: Study, readonly lines: Line[], readonly state: State) {
    const { tiles, resolved_scenario: text = "" } = study.results.manifest;
    this.rows = tiles?.rows ?? [];
    this.values = valuesOf(state);
    this.resolved = valuesOf({ text, set: [] });
  }

  answers({ text, set }: State): boolean {
    return text === this.state.text && set.join("\n") === this.state.set.join("\n");
  }

  get names(): string[] {
    const ofScenario = designNames(this.resolved ?? new Map());
    return ofScenario.length > 0 ? ofScenario : [...new Set(this.study.cells.map((cell) => cell.topology))];
  }

  /** The agent counts for which the results have a verdict, in ascending order. */
  get agentCounts(): number[] {
    return loadsOf(this.rows[0]).map(countOf);
  }

  /** The count that shows most: the first that some design does not support if the load grows with it, and else the reported one. */
  get tellingCount(): number | undefined {
    const [first] = this.rows;
    const isNeed = first?.tiles[0]?.label === "needs";
    const failing = this.rows.flatMap(loadsOf).filter((one) => one.is_supported === false).map(countOf);
    if (isNeed) return loadsOf(first).filter((one) => one.load === first.load).map(countOf)[0];
    return failing.length > 0 ? Math.min(...failing) : this.agentCounts.at(-1);
  }
}

/** A row of 0.5.0 has no `loads`. Its tiles after the third describe one load. */
function loadsOf(row: TileRow | undefined): AtLoad[] {
  if (!row) return [];
  const { load, is_supported, tiles } = row;
  return row.loads ?? [{ agent_count: parseInt(load.replaceAll(",", "")), load, is_supported, bars: [], measures: tiles.slice(3) }];
}

/** The largest agent count of a scenario. */
export function largestCount(values: Values | undefined): number | undefined {
  const counts = [...(values ?? [])].filter(([key]) => /^agents(\[\d+\])?$/.test(key)).map(([, value]) => Number(value)).filter((one) => one > 0);
  return counts.length > 0 ? Math.max(...counts) : undefined;
}

/** The designs of `state`, which has these `values`. `written` has the values of the sliders that it does not override. */
export function designsOf(state: State, values: Values | undefined, written: Values, confirmed: Confirmed | undefined, agentCount: number): Design[] {
  const isAnswered = confirmed?.answers(state) ?? false;
  const stated = values && !isAnswered ? designNames(values) : [];
  const names = stated.length > 0 ? stated : (confirmed?.names ?? []);
  return names.map((name, index) => {
    const row = confirmed?.rows.find((one) => one.topology === name);
    const atLoad = loadsOf(row).find((one) => countOf(one) === agentCount) ?? loadsOf(row).at(-1);
    const isOld = !isAnswered && !(values && confirmed?.values && changedKeys(confirmed.values, values, index).length === 0);
    const answered = isOld && row && atLoad && confirmed?.values && confirmed.resolved && { row, atLoad, values: confirmed.values, resolved: confirmed.resolved, written };
    const estimate = values && (estimateOfForm(values, index, agentCount) ?? (answered ? estimateOfAnswer(answered, values, index) : undefined));
    const color = stated.length > 0 ? namedColor(values?.get(`topology[${index}].color`), index) : colorOf(confirmed?.study.results.manifest.resolved_scenario, name, index);
    return { name, color, agentCount, row, atLoad, lines: confirmed?.lines.filter((line) => line.topology === name) ?? [], isOld, estimate };
  });
}

/** The estimated ceiling that replaces an old one. A mere upper bound does not. */
export function estimatedCeiling({ isOld, estimate, row }: Design): Estimate["ceiling"] {
  return isOld && !(estimate?.isUpperBound && row) ? estimate?.ceiling : undefined;
}

/** The keys that size the bottlenecks, each with whether its resource is over its limit in any design. */
export function bottlenecks(designs: Design[]): Map<string, boolean> {
  const all = new Map<string, boolean>();
  for (const design of designs) {
    const key = (design.isOld ? estimatedCeiling(design)?.bottleneck : design.row?.bottleneck)?.key;
    const bars = (design.isOld ? design.estimate : design.atLoad)?.bars ?? [];
    if (key) all.set(key, all.get(key) || bars.some((bar) => bar.key === key && bar.ratio > bar.level));
  }
  return all;
}
