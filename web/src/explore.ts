/** An interactive chart of any metric against the agent count or a swept key, with a line per topology. */

import { axis, axisText, Chart, colorOf, hasOwnColor, intervals } from "./chart";
import type { Metric } from "./data";
import { checkbox, choice, h, section, table } from "./dom";
import { isFraction, rateFactor, formatValue } from "./notation";
import { caveat, csvOf, type Study } from "./study";

/** The metrics that the menu has until the user asks for more, in order of preference. */
const FIRST = ["task_latency_s_mean", "throughput_hz", "task_latency_s_p99", "busiest_resource_ratio", "cost_per_request", "wrong_by_reuse_ratio"];

/** The user's selections, which persist when new results arrive. */
export interface View {
  metric?: string;
  hidden: Set<string>;
  hasLogValues: boolean;
}

export function explore(study: Study, metrics: Metric[], view: View): HTMLElement {
  const known = metrics.filter((metric) => study.metrics.has(metric.name));
  const names = [view.metric, study.subject, ...FIRST];
  const first = names.map((name) => known.find((metric) => metric.name === name)).find(Boolean) ?? known[0];
  if (!first) return section("Results", h("p", {}, "No run produced results."));

  const { axis: along, xValues, isOverSizes } = study;
  const sizes = xValues.map(Number);
  const isWide = isOverSizes && xValues.length > 2 && Math.max(...sizes) / Math.min(...sizes) >= 20;
  const state = { metric: first, hasLogSizes: isWide };
  const meaning = h("p", { class: "quiet" });
  const numbers = h("details");
  const chart = new Chart(`${study.results.name}_figures`, 420, () => csv());
  const shown = () => study.series.filter((series) => !view.hidden.has(series));
  const estimateAt = (series: string, xValue: string) => study.at(series, xValue)?.estimates.get(state.metric.name);
  const formatAt = (series: string, xValue: string) => {
    const [cell, estimate] = [study.at(series, xValue), estimateAt(series, xValue)];
    return (estimate ? formatValue(estimate.mean, estimate.halfWidth, state.metric) : "–") + (cell ? caveat(cell) : "");
  };
  const xLabel = (xValue: string) => study.xLabel(xValue);

  const csv = () =>
    csvOf([
      ["topology", along, state.metric.name, "half_width"],
      ...shown().flatMap((series) =>
        xValues.map((xValue) => {
          const estimate = estimateAt(series, xValue);
          return [series, xValue, estimate?.mean, estimate?.halfWidth ?? undefined];
        }),
      ),
    ]);

  const draw = () => {
    const { metric, hasLogSizes } = state;
    const { hasLogValues, hidden } = view;
    const position = (xValue: string) => (isOverSizes ? Number(xValue) : xValues.indexOf(xValue));
    const factor = isFraction(metric.name) ? 100 : rateFactor(metric.unit);
    const unit = isFraction(metric.name) ? "%" : metric.unit === "1" ? "" : metric.unit;
    const series = study.series.flatMap((name, index) => {
      if (hidden.has(name)) return [];
      const cells = study.of(name).flatMap((cell) => {
        const estimate = cell.estimates.get(metric.name);
        const isDrawn = estimate && (!hasLogValues || estimate.mean > 0);
        return estimate && isDrawn ? [{ at: position(cell.xValue), isComplete: cell.status === "complete", ...estimate }] : [];
      });
      const widths = cells.filter((cell) => cell.halfWidth).map((cell) => {
        const half = cell.halfWidth ?? 0;
        const low = Math.max(cell.mean - half, hasLogValues ? cell.mean / 100 : -Infinity);
        return [cell.at, low * factor, (cell.mean + half) * factor];
      });
      const line = {
        type: "line",
        name,
        color: colorOf(study.results.manifest.resolved_scenario, name, index),
        lineStyle: { type: hasOwnColor(index) ? "solid" : "dashed" },
        symbolSize: 7,
        data: cells.map((cell) => ({ value: [cell.at, cell.mean * factor], symbol: cell.isComplete ? "circle" : "emptyCircle" })),
      };
      return [line, intervals(name, colorOf(study.results.manifest.resolved_scenario, name, index), widths, false)];
    });
    const tip = (points: { seriesType: string; seriesName: string; color: string; value: number[] }[]) => {
      const lines = points.filter((point) => point.seriesType === "line");
      const at = lines[0]?.value[0] ?? 0;
      const xValue = (isOverSizes ? String(at) : xValues[at]) ?? "";
      return h(
        "div",
        {},
        h("strong", {}, `${along}: ${xLabel(xValue)}`),
        ...lines.map((point) => {
          const mark = h("span", { class: "mark", style: `background:${point.color}` });
          return h("div", {}, mark, `${point.seriesName}: ${formatAt(point.seriesName, xValue)}`);
        }),
      );
    };
    chart.draw(
      {
        grid: { left: 12, right: 24, top: 40, bottom: 56, outerBoundsMode: "same", outerBoundsContain: "axisLabel" },
        tooltip: { trigger: "axis", formatter: tip as never, confine: true, className: "tip" },
        dataZoom: [{ type: "slider", height: 18, bottom: 6, brushSelect: false, showDetail: false }],
        xAxis: axis({
          type: isOverSizes ? (hasLogSizes ? "log" : "value") : "category",
          name: along,
          nameLocation: "middle",
          nameGap: 26,
          ...(isOverSizes ? { min: hasLogSizes ? Math.min(...sizes) : 0, max: Math.max(...sizes) } : { data: xValues, axisLabel: { color: axisText(), fontSize: 12, hideOverlap: true, formatter: xLabel } }),
        }),
        yAxis: axis({
          type: hasLogValues ? "log" : "value",
          name: unit === "" ? metric.words : `${metric.words} (${unit})`,
          nameTextStyle: { color: axisText(), align: "left" },
        }),
        series,
      },
      `${metric.words} against ${along}; the table below has the same data`,
    );
    const hasValues = shown().some((series) => xValues.some((xValue) => estimateAt(series, xValue)));
    meaning.textContent = metric.meaning + (hasValues ? "" : " None of the selected topologies has a value for this metric.");
    if (study.cells.some(caveat)) meaning.append(" Hollow points mark runs with unfinished work or growing queues, whose latencies are lower bounds.");
    const rows = xValues.map((xValue) => [xLabel(xValue), ...shown().map((series) => formatAt(series, xValue))]);
    numbers.replaceChildren(h("summary", {}, "Data table"), table(metric.words, [along, ...shown()], rows));
  };

  const topologies = h(
    "fieldset",
    { class: "topologies" },
    h("legend", {}, "Topologies"),
    ...study.series.map((series, index) => {
      const box = checkbox(series, !view.hidden.has(series), (isShown) => {
        isShown ? view.hidden.delete(series) : view.hidden.add(series);
        draw();
      });
      box.prepend(h("span", { class: "mark", style: `background:${colorOf(study.results.manifest.resolved_scenario, series, index)}` }));
      return box;
    }),
  );
  const menu = h("div");
  const fillMenu = (hasAll: boolean) => {
    const listed = known.filter((metric) => hasAll || metric === state.metric || names.includes(metric.name));
    const onChosen = (name: string) => {
      state.metric = known.find((metric) => metric.name === name) ?? first;
      view.metric = name;
      draw();
    };
    menu.replaceChildren(choice("Metric", listed.map((metric) => [metric.name, metric.words]), state.metric.name, onChosen));
  };
  fillMenu(false);
  const controls = h(
    "div",
    { class: "controls" },
    menu,
    checkbox("More metrics", false, fillMenu),
    isOverSizes && checkbox("Logarithmic x axis", isWide, (is) => ((state.hasLogSizes = is), draw())),
    checkbox("Logarithmic y axis", view.hasLogValues, (is) => ((view.hasLogValues = is), draw())),
  );
  draw();
  return section(along === "agents" ? "Results by number of agents" : `Results by ${along}`, controls, meaning, chart.element, topologies, numbers);
}
