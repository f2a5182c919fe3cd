/** A stacked bar chart of the latency components of each topology, at one x value. */

import { axis, Chart, namesAxis } from "./chart";
import { choice, h, legend, section } from "./dom";
import { formatValue } from "./notation";
import { csvOf, type Study } from "./study";

const SECONDS = { name: "", unit: "s" };

/** The colors of the components, which differ from the topology colors. */
const COLORS = [
  "#A9CBE8", "#F2B441", "#B5264C", "#1F3A5F", "#8D99AE", "#6A4C93", "#4E9F86", "#D98F6C", "#C2B280", "#5B8C5A",
];

export function timeParts(study: Study, parts: [string, string][]): HTMLElement | undefined {
  const isNonzero = ([name]: [string, string]) => study.cells.some((cell) => (cell.estimates.get(name)?.mean ?? 0) > 0);
  const shown = parts.filter(isNonzero);
  if (shown.length === 0) return undefined;
  const xValues = study.xValues;
  let xValue = xValues[Math.floor((xValues.length - 1) / 2)] ?? "";
  const cellsAt = () => study.cells.filter((cell) => cell.xValue === xValue);
  const csv = () =>
    csvOf([
      ["topology", study.axis, ...shown.map(([name]) => name)],
      ...cellsAt().map((cell) => [cell.series, xValue, ...shown.map(([name]) => cell.estimates.get(name)?.mean)]),
    ]);
  const chart = new Chart(`${study.results.name}_time`, 80 + 44 * study.series.length, csv);
  const draw = () => {
    const cells = cellsAt();
    const mean = (name: string) => cells.map((cell) => cell.estimates.get(name)?.mean ?? 0);
    chart.draw(
      {
        grid: { left: 12, right: 24, top: 8, bottom: 36, outerBoundsMode: "same", outerBoundsContain: "axisLabel" },
        tooltip: {
          trigger: "axis",
          axisPointer: { type: "shadow" },
          confine: true,
          className: "tip",
          formatter: ((points: { seriesName: string; color: string; value: number; name: string }[]) =>
            h(
              "div",
              {},
              h("strong", {}, points[0]?.name ?? ""),
              ...points.filter((point) => point.value > 0).map((point) =>
                h(
                  "div",
                  {},
                  h("span", { class: "mark", style: `background:${point.color}` }),
                  `${point.seriesName}: ${formatValue(point.value, null, SECONDS)}`,
                ),
              ),
            )) as never,
        },
        xAxis: axis({ type: "value", name: "seconds per task", nameLocation: "middle", nameGap: 24 }),
        yAxis: namesAxis(cells.map((cell) => cell.series)),
        series: shown.map(([name, label], part) => ({
          type: "bar",
          stack: "time",
          barMaxWidth: 26,
          name: label,
          color: COLORS[part % COLORS.length],
          data: mean(name),
        })),
      },
      cells
        .map((cell) => {
          const largest = shown
            .map(([name, label]) => ({ label, mean: cell.estimates.get(name)?.mean ?? 0 }))
            .sort((one, other) => other.mean - one.mean)[0];
          return `${cell.series}: mostly ${largest?.label}, ${formatValue(largest?.mean ?? 0, null, SECONDS)}`;
        })
        .join("; "),
    );
  };
  draw();
  const keys = legend(shown.map(([, label], index) => [COLORS[index % COLORS.length] ?? "", label]));
  const options = xValues.map((one): [string, string] => [one, study.xLabel(one)]);
  const size = choice(study.xName, options, xValue, (chosen) => ((xValue = chosen), draw()));
  return section("Task latency breakdown", h("div", { class: "controls" }, size), chart.element, keys);
}
