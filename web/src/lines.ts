/** A line chart with labeled vertical marks, such as today's load and the capacity. */

import { axis, axisText, Chart, styleOf } from "./chart";
import { h, legend } from "./dom";
import { count, formatValue } from "./notation";
import { csvOf } from "./study";

export interface Line {
  name: string;
  color: string;
  points: [x: number, y: number][];
}

export interface Mark {
  name: string;
  at: number;
  color: string;
}

export interface Lines {
  /** The name of saved files. */
  file: string;
  xName: string;
  yName: string;
  /** The metric and its unit, which decide how a y value is written. */
  metric: { name: string; unit: string };
  lines: Line[];
  marks?: Mark[];
  /** Limits on the y value. */
  levels?: Mark[];
  /** The x value from which there is no steady state. */
  overloadedFrom?: number | undefined;
  /** Whether x is a time, whose axis is linear and has no symbols. */
  isOverTime?: boolean;
}

/** An axis is logarithmic if its values differ by more than this factor. */
const LOG_FACTOR_MIN = 25;
const LABEL_HEIGHT = 15;

function range(values: number[]): [number, number] {
  return values.reduce<[number, number]>(([min, max], value) => [Math.min(min, value), Math.max(max, value)], [Infinity, 0]);
}

/** The marks and the levels. Each label has its own row, because marks are often close together. */
function markLine({ marks = [], levels = [] }: Lines, fraction: (x: number) => number): object {
  const vertical = marks.map(({ name, at, color }, row) => ({
    xAxis: at,
    lineStyle: { color },
    label: { formatter: () => name, color, align: fraction(at) > 0.6 ? "right" : "left", distance: 2 + LABEL_HEIGHT * row },
  }));
  const horizontal = levels.map(({ name, at, color }) => ({
    yAxis: at,
    lineStyle: { color, type: "dotted" },
    label: { formatter: () => name, color, position: "insideStartTop" },
  }));
  const style = { silent: true, symbol: "none", precision: 12, lineStyle: { type: "dashed", width: 1.5 } };
  return { ...style, label: { fontSize: 12 }, data: [...vertical, ...horizontal] };
}

export function lineChart(chart: Lines): HTMLElement {
  const { lines, marks = [], levels = [], metric, overloadedFrom, isOverTime = false } = chart;
  const points = lines.flatMap((line) => line.points);
  const [xMin, xMax] = range([...points.map(([x]) => x), ...marks.map(({ at }) => at)]);
  const [yMin, yMax] = range([...points.map(([, y]) => y), ...levels.map(({ at }) => at)]);
  const isLog = (min: number, max: number) => !isOverTime && min > 0 && max / min > LOG_FACTOR_MIN;
  const isLogY = isLog(yMin, isLog(xMin, xMax) ? 4 * yMax : yMax);
  const [isLogX, xEnd] = [isLog(xMin, xMax), isOverTime ? xMax : xMax * (isLog(xMin, xMax) ? 1.3 : 1.06)];
  const fraction = (x: number) => (isLogX ? Math.log(x / xMin) / Math.log(xEnd / xMin) : x / xEnd);
  const labels = (formatter: (value: number) => string) => ({ color: axisText(), fontSize: 12, hideOverlap: true, formatter });
  const yText = (value: number) => formatValue(value, null, metric);
  const rows = lines.flatMap((line) => line.points.map((point) => [line.name, ...point]));
  const top = 14 + LABEL_HEIGHT * marks.length;
  const drawn = new Chart(chart.file, 280 + top, () => csvOf([["series", chart.xName, chart.yName], ...rows]));
  const overload = { xAxis: overloadedFrom, name: fraction(overloadedFrom ?? xEnd) < 0.7 ? "overloaded" : "" };
  const markArea = {
    silent: true,
    itemStyle: { color: styleOf("--bad"), opacity: 0.1 },
    label: { position: "inside", color: styleOf("--bad"), opacity: 1 },
    data: overloadedFrom === undefined ? [] : [[overload, { xAxis: xEnd }]],
  };
  const series = lines.map(({ name, color, points: data }) => ({
    type: "line", name, color, data, showSymbol: !isOverTime, symbol: data.length === 1 ? "diamond" : "circle", symbolSize: data.length === 1 ? 14 : 6,
  }));
  const tip = ({ seriesName, value: [x = 0, y = 0] }: { seriesName: string; value: number[] }) =>
    h("div", {}, `${seriesName}: ${yText(y)} at ${count(x)}`);
  drawn.draw(
    {
      grid: { left: 30, right: 16, top, bottom: 44, outerBoundsMode: "same", outerBoundsContain: "axisLabel" },
      tooltip: { confine: true, className: "tip", formatter: tip as never },
      xAxis: axis({
        ...(isLogX ? { type: "log", min: xMin / 1.3 } : { type: "value", min: 0 }),
        max: xEnd,
        name: chart.xName + (isLogX ? " (log scale)" : ""),
        nameLocation: "middle",
        nameGap: 28,
        axisLabel: { ...labels(count), showMinLabel: !isLogX, showMaxLabel: false },
      }),
      yAxis: axis({
        ...(isLogY ? { type: "log" } : { type: "value", min: 0 }),
        name: chart.yName + (isLogY ? " (log scale)" : ""),
        nameLocation: "middle",
        axisLabel: labels(yText),
      }),
      // The marks belong to an invisible series, which also makes the axes include the levels.
      series: [...series, { type: "line", data: [[xMax, yMax]], symbol: "none", markLine: markLine(chart, fraction), markArea }],
    },
    `${chart.yName} against ${chart.xName}`,
  );
  return h("div", {}, drawn.element, legend(lines.map(({ color, name }) => [color, name])));
}
