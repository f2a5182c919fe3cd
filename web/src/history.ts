/** The utilization and the timeline of runs, and the loads that a search has tried. */

import { utilizationBars } from "./bars";
import { colorOf } from "./chart";
import { choice, h, section } from "./dom";
import { type Line, lineChart } from "./lines";
import { cellKey, type Row, rowsOf, type Study } from "./study";
import { seriesOf } from "./sweep";

const UTILIZATIONS = [
  ["hub_cpu_ratio", "hub CPU"],
  ["provider_busy_ratio", "model calls"],
  ["provider_requests_ratio", "request quota"],
  ["provider_tokens_ratio", "token quota"],
  ["gate_busy_ratio", "human gate"],
  ["busiest_resource_ratio", "busiest resource"],
] as const;

const TIMELINES = [
  { name: "throughput_hz", words: "throughput", unit: "1/s" },
  { name: "in_progress_count", words: "tasks in progress", unit: "1" },
  { name: "hub_cpu_ratio", words: "hub CPU", unit: "1" },
  { name: "hub_queue_count", words: "hub queue", unit: "1" },
  { name: "agents_busy_ratio", words: "busy agents", unit: "1" },
];

/** A selector of the x value, which starts at the last. */
function xChoice(study: Study, xValues: string[], draw: (xValue: string) => void): HTMLElement {
  const options = xValues.map((one): [string, string] => [one, study.xLabel(one)]);
  draw(xValues.at(-1) ?? "");
  return choice(study.xName, options, xValues.at(-1) ?? "", draw);
}

function line(study: Study, name: string, index: number, rows: Row[], x: string, y: string): Line {
  const color = colorOf(study.results.manifest.resolved_scenario, name, index);
  return { name, color, points: rows.filter((row) => row[y]).map((row) => [Number(row[x]), Number(row[y])]) };
}

export function utilization(study: Study): HTMLElement | undefined {
  if (!study.cells.some((cell) => cell.estimates.get("busiest_resource_ratio")?.mean)) return undefined;
  const shown = h("div");
  const draw = (xValue: string) => {
    const groups = study.cells.filter((cell) => cell.xValue === xValue).map(({ series, estimates }) => {
      const all = UTILIZATIONS.map(([metric, label]) => ({ label, ratio: estimates.get(metric)?.mean ?? 0 }));
      // The busiest resource gets a bar only if it is none of the others.
      const isNew = (ratio: number, index: number) => index < all.length - 1 || all.slice(0, -1).every((one) => one.ratio < ratio - 0.01);
      return { name: series, bars: all.filter(({ ratio }, index) => ratio > 0 && isNew(ratio, index)) };
    });
    shown.replaceChildren(utilizationBars(groups.filter(({ bars }) => bars.length > 0), null));
  };
  return section("Utilization", h("div", { class: "controls" }, xChoice(study, study.xValues, draw)), shown);
}

export function timeline(study: Study): HTMLElement | undefined {
  const cells = new Set(study.sweep.rows.map(cellKey));
  const rows = rowsOf(study.results.tables["timeline.csv"]).filter((row) => cells.has(cellKey(row)));
  const metrics = TIMELINES.filter(({ name }) => rows.some((row) => row[`${name}_mean`]));
  let [metric, xValue] = [metrics[0], ""];
  if (!metric) return undefined;
  const shown = h("div");
  const draw = () => {
    if (!metric) return;
    const column = `${metric.name}_mean`;
    const of = (series: string) => rows.filter((row) => row[study.axis] === xValue && seriesOf(row, study.sweep.spread) === series);
    const lines = study.series.map((series, index) => line(study, series, index, of(series), "time_s", column));
    const names = { file: `${study.results.name}_timeline`, xName: "simulated time (s)", yName: metric.words };
    shown.replaceChildren(lineChart({ ...names, metric, lines: lines.filter(({ points }) => points.length > 0), isOverTime: true }));
  };
  const size = xChoice(study, [...new Set(rows.map((row) => row[study.axis] ?? ""))], (chosen) => ((xValue = chosen), draw()));
  const choose = (chosen: string) => ((metric = metrics.find(({ name }) => name === chosen)), draw());
  const quantity = choice("Quantity", metrics.map(({ name, words }) => [name, words]), metric.name, choose);
  return section("Timeline", h("div", { class: "controls" }, quantity, size), shown);
}

/** The latency at each value that a search has simulated, with the ceilings marked. */
export function searchedLatency(study: Study): HTMLElement | undefined {
  const rows = rowsOf(study.results.tables["evaluations.csv"]).filter((row) => row["status"] === "complete");
  const column = rows.some((row) => row["task_latency_s_p95"]) ? "task_latency_s_p95" : "task_latency_s_mean";
  const of = (ceiling: Row) => rows.filter((row) => row["topology"] === ceiling["topology"]);
  const lines = study.ceilings.map((row, index) => line(study, row["topology"] ?? "", index, of(row), "value", column));
  if (lines.every(({ points }) => points.length < 2)) return undefined;
  const marks = study.ceilings.flatMap((row, index) =>
    row["ceiling"] && study.ceilings.length <= 4 ? [{ name: `ceiling of ${row["topology"]}`, at: Number(row["ceiling"]), color: lines[index]?.color ?? "" }] : [],
  );
  const { searched = "agents", unit = "" } = study.ceilings[0] ?? {};
  const xName = unit === "" ? searched : unit === "users" ? unit : `${searched} (${unit})`;
  const names = { file: `${study.results.name}_search`, xName, yName: column.endsWith("p95") ? "p95 latency" : "mean latency" };
  return section("Latency during the search", lineChart({ ...names, metric: { name: column, unit: "s" }, lines, marks }));
}
