/** Any metric against the number of agents, or what is swept, topology by topology. */

import { axis, axisText, Chart, colour, hasOwnColour, intervals } from "./chart";
import type { Metric } from "./data";
import { checkbox, choice, h, section, table } from "./dom";
import { count, isShare, told } from "./notation";
import { caveat, csvOf, type Study } from "./study";

/** What is shown first, if there is a figure of it. */
const FIRST = ["task_latency_s_mean", "throughput_hz"];

/** What was chosen, which new results keep. */
export interface View {
  metric?: string;
  hidden: Set<string>;
  hasLogValues: boolean;
}

export function explore(study: Study, metrics: Metric[], view: View): HTMLElement {
  const known = metrics.filter((metric) => study.metrics.has(metric.name));
  const names = [view.metric, study.subject, ...FIRST];
  const first = names.map((name) => known.find((metric) => metric.name === name)).find(Boolean) ?? known[0];
  if (!first) return section("Results", h("p", {}, "No run has figures."));

  const { axis: along, places, isOverSizes } = study;
  const sizes = places.map(Number);
  const isWide = isOverSizes && places.length > 2 && Math.max(...sizes) / Math.min(...sizes) >= 20;
  const state = { metric: first, hasLogSizes: isWide };
  const meaning = h("p", { class: "quiet" });
  const numbers = h("details");
  const chart = new Chart(`${study.results.name}_figures`, 420, () => csv());
  const shown = () => study.series.filter((series) => !view.hidden.has(series));
  const figureOf = (series: string, place: string) => study.at(series, place)?.figures.get(state.metric.name);
  const toldAt = (series: string, place: string) => {
    const [cell, figure] = [study.at(series, place), figureOf(series, place)];
    return (figure ? told(figure.mean, figure.halfWidth, state.metric) : "–") + (cell ? caveat(cell) : "");
  };
  const placeName = (place: string) => (along === "agents" ? count(Number(place)) : place);

  const csv = () =>
    csvOf([
      ["topology", along, state.metric.name, "half_width"],
      ...shown().flatMap((series) =>
        places.map((place) => {
          const figure = figureOf(series, place);
          return [series, place, figure?.mean, figure?.halfWidth ?? undefined];
        }),
      ),
    ]);

  const draw = () => {
    const { metric, hasLogSizes } = state;
    const { hasLogValues, hidden } = view;
    const position = (place: string) => (isOverSizes ? Number(place) : places.indexOf(place));
    const factor = isShare(metric.name) ? 100 : 1;
    const unit = isShare(metric.name) ? "%" : metric.unit === "1" ? "" : metric.unit;
    const series = study.series.flatMap((name, place) => {
      if (hidden.has(name)) return [];
      const cells = study.of(name).flatMap((cell) => {
        const figure = cell.figures.get(metric.name);
        const isDrawn = figure && (!hasLogValues || figure.mean > 0);
        return figure && isDrawn ? [{ at: position(cell.place), isComplete: cell.status === "complete", ...figure }] : [];
      });
      const widths = cells.filter((cell) => cell.halfWidth).map((cell) => {
        const half = cell.halfWidth ?? 0;
        const low = Math.max(cell.mean - half, hasLogValues ? cell.mean / 100 : -Infinity);
        return [cell.at, low * factor, (cell.mean + half) * factor];
      });
      const line = {
        type: "line",
        name,
        color: colour(place),
        lineStyle: { type: hasOwnColour(place) ? "solid" : "dashed" },
        symbolSize: 7,
        data: cells.map((cell) => ({ value: [cell.at, cell.mean * factor], symbol: cell.isComplete ? "circle" : "emptyCircle" })),
      };
      return [line, intervals(name, colour(place), widths, false)];
    });
    const tip = (points: { seriesType: string; seriesName: string; color: string; value: number[] }[]) => {
      const lines = points.filter((point) => point.seriesType === "line");
      const at = lines[0]?.value[0] ?? 0;
      const place = (isOverSizes ? String(at) : places[at]) ?? "";
      return h(
        "div",
        {},
        h("strong", {}, `${along}: ${placeName(place)}`),
        ...lines.map((point) => {
          const mark = h("span", { class: "mark", style: `background:${point.color}` });
          return h("div", {}, mark, `${point.seriesName}: ${toldAt(point.seriesName, place)}`);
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
          ...(isOverSizes ? { min: hasLogSizes ? Math.min(...sizes) : 0, max: Math.max(...sizes) } : { data: places }),
        }),
        yAxis: axis({
          type: hasLogValues ? "log" : "value",
          name: unit === "" ? metric.words : `${metric.words} (${unit})`,
          nameTextStyle: { color: axisText(), align: "left" },
        }),
        series,
      },
      `${metric.words} against ${along}; the same numbers stand in the table below`,
    );
    const hasFigures = shown().some((series) => places.some((place) => figureOf(series, place)));
    meaning.textContent = metric.meaning + (hasFigures ? "" : " None of these topologies has a figure.");
    if (study.cells.some(caveat)) meaning.append(" Hollow points: work was left unfinished or piled up, so times are lower bounds.");
    const rows = places.map((place) => [placeName(place), ...shown().map((series) => toldAt(series, place))]);
    numbers.replaceChildren(h("summary", {}, "The same in numbers"), table(metric.words, [along, ...shown()], rows));
  };

  const topologies = h(
    "fieldset",
    { class: "topologies" },
    h("legend", {}, "Topologies"),
    ...study.series.map((series, place) => {
      const box = checkbox(series, !view.hidden.has(series), (isShown) => {
        isShown ? view.hidden.delete(series) : view.hidden.add(series);
        draw();
      });
      box.prepend(h("span", { class: "mark", style: `background:${colour(place)}` }));
      return box;
    }),
  );
  const controls = h(
    "div",
    { class: "controls" },
    choice("Show", known.map((metric) => [metric.name, metric.words]), first.name, (name) => {
      state.metric = known.find((metric) => metric.name === name) ?? first;
      view.metric = name;
      draw();
    }),
    isOverSizes && checkbox("Logarithmic agents", isWide, (is) => ((state.hasLogSizes = is), draw())),
    checkbox("Logarithmic values", view.hasLogValues, (is) => ((view.hasLogValues = is), draw())),
  );
  draw();
  return section(along === "agents" ? "Against the number of agents" : `Against ${along}`, controls, meaning, chart.element, topologies, numbers);
}
