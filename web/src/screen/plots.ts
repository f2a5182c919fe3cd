/** Two small charts side by side, with a line for each design. */

import { axis, axisText, Chart, styleOf } from "../chart";
import { h, legend } from "../dom";
import { count } from "../notation";
import { csvOf } from "../study";

export type Point = [x: number, y: number];

export interface PlotLine {
  name: string;
  color: string;
  points: Point[];
  look?: "dashed" | "faint" | undefined;
  mark?: Point | undefined;
}

export interface PlotSettings {
  title: string;
  /** It stands in place of the legend. */
  remark?: string;
  xName: string;
  xMax?: number;
  isLog?: boolean;
  /** A vertical line, with its label. */
  rule?: [x: number, label: string] | undefined;
  /** Shaded spans. */
  spans?: Point[];
}

/** The distances of the plot area from the edges of its chart, in pixels. */
const GRID = { left: 46, right: 18, top: 18, bottom: 34 };

export class Plot {
  private lines: PlotLine[] = [];
  private readonly chart: Chart;
  private readonly title = h("h2");
  private readonly keys = h("span");
  private readonly cursor = h("div", { class: "cursor", hidden: true });
  readonly element: HTMLElement;

  constructor(name: string) {
    this.chart = new Chart(name, 160, () => csvOf(this.lines.flatMap((line) => line.points.map((point) => [line.name, ...point]))));
    this.chart.element.append(this.cursor);
    this.element = h("div", { class: "plot" }, this.title, this.keys, this.chart.element);
  }

  draw(lines: PlotLine[], { title, remark = "", xName, xMax, isLog = false, rule, spans = [] }: PlotSettings): void {
    this.lines = lines;
    this.title.replaceChildren(title, " ", h("span", { class: "quiet" }, remark));
    this.keys.replaceChildren(remark === "" && lines.length > 1 ? legend(lines.map(({ color, name }) => [color, name])) : "");
    const axisLabel = { color: axisText(), fontSize: 11, hideOverlap: true, formatter: tick };
    const type = isLog ? "log" : "value";
    this.chart.draw(
      {
        animation: false,
        grid: { ...GRID, outerBoundsMode: "none" },
        xAxis: axis({ type, name: xName, nameLocation: "middle", nameGap: 20, max: xMax, axisLabel: { ...axisLabel, margin: 5 }, splitLine: { show: false } }),
        yAxis: axis({ type, axisLabel, splitNumber: 3 }),
        series: [marks(rule, spans), ...lines.flatMap((line, index) => series(line, index, isLog))],
      },
      `${title} against ${xName}`,
    );
  }

  /** Draws a vertical line at this fraction of the x axis. */
  point(fraction: number): void {
    this.cursor.hidden = false;
    this.cursor.style.left = `calc(${GRID.left}px + ${fraction} * (100% - ${GRID.left + GRID.right}px))`;
  }
}

/** Later lines are thinner and their marks smaller, so that lines which coincide both show. */
function series({ color, points, look, mark }: PlotLine, index: number, isLog: boolean): object[] {
  const opacity = look === "faint" ? 0.3 : 1;
  const lineStyle = { width: index === 0 ? 4 : 2.25, opacity, type: look === "dashed" ? [4, 3] : "solid" };
  const data = points.filter(([, y]) => (isLog ? y > 0 : y >= 0));
  const diamond = { type: "line", color, data: mark ? [mark] : [], symbol: "diamond", symbolSize: index === 0 ? 18 : 14, itemStyle: { opacity }, z: 5 };
  return [{ type: "line", color, data, lineStyle, symbol: "circle", showSymbol: data.length === 1 }, diamond];
}

/** The point of the rule has no value, and only makes the axis include it. */
function marks(rule: PlotSettings["rule"], spans: Point[]): object {
  const label = { formatter: () => rule?.[1] ?? "", color: axisText(), fontSize: 11, distance: 2 };
  return {
    type: "line",
    data: rule ? [[rule[0], null]] : [],
    markLine: { silent: true, symbol: "none", label, lineStyle: { color: styleOf("--quiet"), type: "solid" }, data: rule ? [{ xAxis: rule[0] }] : [] },
    markArea: {
      silent: true,
      itemStyle: { color: styleOf("--idle"), opacity: 0.5 },
      label: { color: axisText(), fontSize: 11, distance: 2 },
      data: spans.map(([from, to]) => [{ name: "down", xAxis: from }, { xAxis: to }]),
    },
  };
}

function tick(value: number): string {
  return value >= 10_000 ? `${count(value / 1000)}k` : count(value);
}
