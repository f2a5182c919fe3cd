/** The chart by load: the throughput and the latency of each design. */

import type { Agreement } from "../agreement/agreement";
import type { Results, TileRow } from "../data";
import { h } from "../dom";
import { count, rateFactor } from "../notation";
import { AGENT_COUNT_MAX, WITHOUT_CHECKS } from "../runner";
import { Simulator } from "../simulator";
import { type Cell, Study } from "../study";
import { type Design, estimatedCeiling } from "./designs";
import { Plot, type PlotLine, type Point } from "./plots";

/** A ceiling at 80 % utilization saturates near this multiple. The chart ends at the second. */
const SATURATION_FACTOR = 1.25;
const END_FACTOR = 2;

/** The axes are logarithmic if the loads differ by more than this factor. */
const LOG_FACTOR_MIN = 15;

/** More ceilings than this get no run at their saturation, because each count runs with every topology. */
const SATURATION_COUNT_MAX = 4;

/** The points of an estimated line. */
const POINT_COUNT = 40;

export class Curve {
  private readonly throughput = new Plot("throughput");
  private readonly latency = new Plot("latency");
  readonly element = h("section", { class: "plots curve", "aria-label": "Throughput and latency by load", hidden: true }, this.throughput.element, this.latency.element);
  private readonly simulator = new Simulator();
  private study: Study | undefined;
  /** The cells at further counts, with the scenario that they are of. */
  private further: { scenario: string | undefined; cells: Cell[] } | undefined;
  private designs: Design[] = [];

  constructor(private readonly agreement: Agreement) {}

  show(study: Study): void {
    this.study = study;
    if (this.further?.scenario !== study.results.manifest.resolved_scenario || study.isOverSizes) this.further = undefined;
  }

  /** Results with one agent count have no line yet, so it simulates a few more. */
  async extend(rows: TileRow[]): Promise<void> {
    const { study } = this;
    if (!study || this.further) return;
    const scenario = study.results.manifest.resolved_scenario;
    const needsRuns = !study.isOverSizes && !study.hasAgentsAsNeeded && rows.length > 0;
    this.element.setAttribute("aria-busy", String(needsRuns));
    if (!needsRuns) return;
    const further = (this.further = { scenario, cells: [] as Cell[] });
    const set = [`agents=[${furtherCounts(study.cells[0]?.agents ?? 1, rows).join(", ")}]`, "replicates=1", ...WITHOUT_CHECKS];
    const answer = await this.simulator.askNow({ ask: "run", text: scenario, set });
    const isUsable = !answer.mistakes && (await this.agreement.permits());
    if (further !== this.further) return;
    if (isUsable) further.cells = settledCells(new Study(answer["results"] as Results, { held: new Map() }));
    this.element.setAttribute("aria-busy", "false");
    this.draw(this.designs);
  }

  /** Cancels the further runs, unless they are done. */
  stop(): void {
    if (this.further?.cells.length === 0) this.further = undefined;
    this.element.setAttribute("aria-busy", "false");
    this.simulator.stop();
  }

  draw(designs: Design[]): void {
    const { study } = this;
    const { rate_unit = "/s", tiles } = study?.results.manifest ?? {};
    const noun = tiles?.noun ?? "users";
    const load = designs[0]?.agentCount ?? 1;
    const isOverLoad = study && !study.hasAgentsAsNeeded && study.metrics.has("throughput_hz") && (study.isOverSizes || designs.some((one) => one.row));
    this.designs = designs;
    this.element.hidden = !isOverLoad && !designs.some((one) => one.estimate?.at);
    if (this.element.hidden) return;
    const ceilings = designs.flatMap((one) => estimatedCeiling(one)?.agentCount ?? one.row?.ceiling?.[0] ?? []);
    const range: Point = [Math.min(load, ...ceilings) / 8, Math.max(load * SATURATION_FACTOR, END_FACTOR * Math.max(0, ...ceilings))];
    const all = study?.sweep.spread.length ? this.ofSweep(study, designs) : designs.map((design) => this.lines(design, range));
    const loads = all.flatMap(([{ points }]) => points.map(([agents]) => agents));
    const isLog = Math.max(...loads) / Math.min(...loads) > LOG_FACTOR_MIN * (study?.isOverSizes ? 1 : 10);
    const scaled = ([agents, hz]: Point): Point => [agents, hz * rateFactor(`1${rate_unit}`)];
    const settings = { xName: noun + (isLog ? " (log scales)" : ""), isLog, rule: [load, count(load)] as [number, string] };
    const remarks = [all.some(([line]) => line.mark) && "◆ ceiling", all.some(([line]) => line.look === "dashed") && "┄ estimate"];
    const throughputs = all.map(([line]) => ({ ...line, points: line.points.map(scaled), mark: line.mark && scaled(line.mark) }));
    this.throughput.draw(throughputs, { ...settings, title: `Completed requests${rate_unit}`, remark: remarks.filter(Boolean).join("  ") });
    this.latency.draw(all.map(([, line]) => line), { ...settings, title: "Mean latency, s" });
  }

  /** A design has several lines if a swept key spreads it. */
  private ofSweep(study: Study, designs: Design[]): [PlotLine, PlotLine][] {
    return study.series.flatMap((series) => {
      const design = designs.find(({ name }) => name === study.of(series)[0]?.topology);
      return design ? [this.simulated(design, series)] : [];
    });
  }

  /** An estimate also stands in for runs that are not done yet. */
  private lines(design: Design, [from, to]: Point): [PlotLine, PlotLine] {
    const { name, color, isOld, estimate, row } = design;
    const hasRuns = this.study?.isOverSizes || (this.further?.cells.length ?? 0) > 0;
    const at = estimate?.at;
    if (!at || (hasRuns && !isOld)) return this.simulated(design, name);
    const counts = Array.from({ length: POINT_COUNT + 1 }, (_, index) => from * (to / from) ** (index / POINT_COUNT));
    const points = counts.map((agents) => ({ agents, ...at(agents) }));
    const ceiling = estimatedCeiling(design);
    const mark: Point | undefined = ceiling ? [ceiling.agentCount, ceiling.hz] : (!isOld && row?.ceiling) || undefined;
    return [
      { name, color, look: "dashed", mark, points: points.map(({ agents, hz }) => [agents, hz]) },
      { name, color, look: "dashed", points: points.map(({ agents, latencyS }) => [agents, latencyS]) },
    ];
  }

  private simulated({ color, isOld, row, lines }: Design, name: string): [PlotLine, PlotLine] {
    const cells = [...(this.study ? settledCells(this.study) : []), ...(this.further?.cells ?? [])].filter((cell) => cell.series === name);
    const line = (metric: string, mark?: Point): PlotLine => {
      const points = cells.map((cell): Point => [cell.agents, cell.estimates.get(metric)?.mean ?? NaN]).concat(mark ? [mark] : []);
      return { name, color, look: isOld ? "faint" : undefined, mark, points: points.sort(([one], [other]) => one - other) };
    };
    // Near a peak, the throughput at the ceiling is only a projection.
    const hasPeak = lines.some(({ kind }) => kind === "peak");
    return [line("throughput_hz", (!hasPeak && row?.ceiling) || undefined), line("task_latency_s_mean")];
  }
}

function settledCells({ cells, results }: Study): Cell[] {
  const unsettled = results.manifest.tiles?.unsettled ?? [];
  return cells.filter((cell) => !unsettled.some(([topology, agents]) => topology === cell.topology && agents === cell.agents));
}

/** A light load, the lowest ceiling, the saturation of each, and loads beyond the lowest and the highest. Without a ceiling, loads around the stated one. */
function furtherCounts(load: number, rows: TileRow[]): number[] {
  const ceilings = rows.flatMap((row) => row.ceiling?.[0] ?? []);
  const saturated = ceilings.length <= SATURATION_COUNT_MAX ? ceilings.map((one) => SATURATION_FACTOR * one) : [];
  const [lowest, highest] = [Math.min(...ceilings), Math.max(...ceilings)];
  const aroundLoad = [0.5, 0.75, SATURATION_FACTOR, END_FACTOR].map((factor) => factor * load);
  const all = ceilings.length > 0 ? [Math.min(load, lowest) / 8, ...saturated, lowest, END_FACTOR * lowest, END_FACTOR * highest] : aroundLoad;
  const whole = all.map((one) => Math.min(AGENT_COUNT_MAX, Math.ceil(one)));
  return [...new Set(whole)].filter((one) => one !== load).sort((one, other) => one - other);
}
