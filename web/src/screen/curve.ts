/** The ceiling chart: the completed work of each topology against its load. */

import type { Agreement } from "../agreement/agreement";
import { axis, axisText, Chart, colorOf, styleOf } from "../chart";
import type { Results, TileRow } from "../data";
import { h, legend } from "../dom";
import { count, rateFactor } from "../notation";
import { AGENT_COUNT_MAX, WITHOUT_CHECKS } from "../runner";
import { Simulator } from "../simulator";
import { type Cell, csvOf, Study } from "../study";

type Point = [agents: number, rate: number];

/** A ceiling at 80 % utilization saturates near this multiple. The chart ends at the second. */
const SATURATION_FACTOR = 1.25;
const END_FACTOR = 2;

/** The axes are logarithmic if the loads differ by more than this factor. */
const LOG_FACTOR_MIN = 15;

/** More ceilings than this get no run at their saturation, because each count runs with every topology. */
const SATURATION_COUNT_MAX = 4;

export class Curve {
  private lines: { name: string; color: string; points: Point[]; ceiling: Point | undefined }[] = [];
  private readonly chart = new Chart("ceiling", 262, () => csvOf([["topology", "agents", "throughput"], ...this.lines.flatMap(({ name, points }) => points.map((point) => [name, ...point]))]));
  private readonly title = h("h2");
  private readonly keys = h("div");
  readonly element = h("section", { class: "curve", "aria-label": "The ceiling chart", hidden: true }, this.title, this.chart.element, this.keys);
  private readonly simulator = new Simulator();
  private study: Study | undefined;

  constructor(private readonly agreement: Agreement) {}

  /** Results with one agent count have no line yet, so it simulates a few more. */
  async show(study: Study, rows: TileRow[]): Promise<void> {
    this.study = study;
    this.element.hidden = study.hasAgentsAsNeeded || !study.metrics.has("throughput_hz") || !(study.isOverSizes || rows.length > 0);
    if (this.element.hidden) return;
    const counts = study.isOverSizes ? [] : furtherCounts(study.cells[0]?.agents ?? 1, rows);
    this.draw(study, rows, settledCells(study), counts.length === 0);
    this.element.setAttribute("aria-busy", String(counts.length > 0));
    if (counts.length === 0) return;
    const set = [`agents=[${counts.join(", ")}]`, "replicates=1", ...WITHOUT_CHECKS];
    const answer = await this.simulator.askNow({ ask: "run", text: study.results.manifest.resolved_scenario, set });
    const isUsable = !answer.mistakes && (await this.agreement.permits());
    if (study !== this.study) return;
    if (isUsable) this.draw(study, rows, [study, new Study(answer["results"] as Results, { held: new Map() })].flatMap(settledCells), true);
    this.element.setAttribute("aria-busy", "false");
  }

  stop(): void {
    this.simulator.stop();
  }

  private draw(study: Study, rows: TileRow[], cells: Cell[], hasLines: boolean): void {
    const { resolved_scenario, rate_unit = "/s", tiles } = study.results.manifest;
    const noun = tiles?.noun ?? "agents";
    const scaled = ([agents, hz]: Point): Point => [agents, hz * rateFactor(`1${rate_unit}`)];
    this.lines = study.series.map((name, index) => {
      const ceiling = rows.find((row) => row.topology === name)?.ceiling ?? undefined;
      const ofCells = cells.filter((cell) => cell.series === name).map((cell): Point => [cell.agents, cell.estimates.get("throughput_hz")?.mean ?? NaN]);
      const points = [...ofCells, ...(ceiling ? [ceiling] : [])].map(scaled).sort(([one], [other]) => one - other);
      return { name, color: colorOf(resolved_scenario, name, index), points, ceiling: ceiling && scaled(ceiling) };
    });
    const loads = this.lines.flatMap(({ points }) => points.map(([agents]) => agents));
    const isLog = Math.max(...loads) / Math.min(...loads) > LOG_FACTOR_MIN * (study.isOverSizes ? 1 : 10);
    const load = study.isOverSizes ? undefined : study.cells[0]?.agents;
    const axisLabel = { color: axisText(), fontSize: 12, hideOverlap: true, formatter: count };
    const type = isLog ? "log" : "value";
    const title = `Completed tasks${rate_unit}${isLog ? ", log scales" : ""}`;
    this.title.replaceChildren(title, h("span", { class: "quiet" }, this.lines.some((line) => line.ceiling) && " ◆ marks a ceiling"));
    this.keys.replaceChildren(legend(this.lines.map(({ color, name }) => [color, name])));
    this.chart.draw(
      {
        animation: false,
        grid: { left: 4, right: 20, top: 22, bottom: 24, outerBoundsMode: "same", outerBoundsContain: "axisLabel" },
        xAxis: axis({ type, name: noun, nameLocation: "middle", nameGap: 24, axisLabel, splitLine: { show: false } }),
        yAxis: axis({ type, axisLabel, splitNumber: 4 }),
        series: [...this.series(hasLines, isLog), ...(load ? [loadMark(load, noun)] : [])],
      },
      `${title} against ${noun}`,
    );
  }

  /** Later lines have shorter dashes and smaller marks, so that lines which coincide both show. */
  private series(hasLines: boolean, isLog: boolean): object[] {
    return this.lines.flatMap(({ color, points, ceiling }, index) => {
      const lineStyle = { width: hasLines ? 2.5 : 0, type: ["solid", [9, 5], [3, 6]][index % 3] };
      const data = points.filter(([, rate]) => (isLog ? rate > 0 : rate >= 0));
      const mark = { type: "line", color, data: ceiling ? [ceiling] : [], symbol: "diamond", symbolSize: 19 - 4 * (index % 3), z: 5 };
      return [{ type: "line", color, data, lineStyle, symbol: "circle", showSymbol: !hasLines }, mark];
    });
  }
}

function settledCells({ cells, results }: Study): Cell[] {
  const unsettled = results.manifest.tiles?.unsettled ?? [];
  return cells.filter((cell) => !unsettled.some(([topology, agents]) => topology === cell.topology && agents === cell.agents));
}

/** Its point has no value, and only makes the axis include the load. */
function loadMark(load: number, noun: string): object {
  const label = { formatter: () => `${count(load)} ${noun}`, color: axisText() };
  return { type: "line", data: [[load, null]], markLine: { silent: true, symbol: "none", label, lineStyle: { color: styleOf("--quiet") }, data: [{ xAxis: load }] } };
}

/** A light load, the saturation of each ceiling, and loads beyond the lowest and the highest. */
function furtherCounts(load: number, rows: TileRow[]): number[] {
  const ceilings = rows.flatMap((row) => row.ceiling?.[0] ?? []);
  const saturated = ceilings.length <= SATURATION_COUNT_MAX ? ceilings.map((one) => SATURATION_FACTOR * one) : [];
  const all = [Math.min(load, ...ceilings) / 8, ...saturated, ...(ceilings.length > 0 ? [Math.min(...ceilings), Math.max(...ceilings)].map((one) => END_FACTOR * one) : [])];
  const whole = all.map((one) => Math.min(AGENT_COUNT_MAX, Math.ceil(one)));
  return [...new Set(whole)].filter((one) => one !== load).sort((one, other) => one - other);
}
