/** The cost of each model by kind of token, at one x value, as a stacked bar chart and a table. */

import { axis, Chart, namesAxis } from "./chart";
import { choice, h, legend, section, table } from "./dom";
import { formatValue } from "./notation";
import { cellKey, type Row, rowsOf, type Study } from "./study";
import { seriesOf } from "./sweep";

/** The kinds of token, with their colors in the charts of the CLI. */
const KINDS = [
  { name: "input", color: "#A9CBE8" },
  { name: "cache_write", color: "#F2B441" },
  { name: "cache_read", color: "#4E9F86" },
  { name: "output", color: "#1F3A5F" },
];

const MONEY = { name: "", unit: "currency" };

const label = (kind: { name: string }) => kind.name.replace("_", " ");
const hasTokens = (row: Row) => KINDS.some(({ name }) => Number(row[`${name}_tokens_per_request`]) > 0);

function money(row: Row, column: string): string {
  const half = row[`${column}_half_width`];
  return row[column] ? formatValue(Number(row[column]), half ? Number(half) : null, MONEY) : "unknown";
}

export function cost(study: Study): HTMLElement | undefined {
  const csv = study.results.tables["models.csv"];
  const cells = new Set(study.sweep.rows.map(cellKey));
  const all = rowsOf(csv).filter((row) => cells.has(cellKey(row)) && hasTokens(row));
  const kinds = KINDS.filter(({ name }) => all.some((row) => Number(row[`${name}_cost_per_request`]) > 0));
  if (kinds.length === 0) return undefined;
  const xValues = [...new Set(all.map((row) => row[study.axis] ?? ""))];
  const rowsAt = (xValue: string) => all.filter((row) => row[study.axis] === xValue);
  const name = (row: Row) => `${seriesOf(row, study.sweep.spread)}: ${row["model"]}`;
  const rowCount = Math.max(...xValues.map((xValue) => rowsAt(xValue).length));
  const chart = new Chart(`${study.results.name}_cost`, 80 + 44 * rowCount, () => csv ?? "");
  const numbers = h("div");
  // A backlog is paid for once.
  const totals = study.metrics.has("backlog_done_s_max") ? ["cost_per_request"] : ["cost_per_request", "cost_per_day"];
  const draw = (xValue: string) => {
    const rows = rowsAt(xValue);
    chart.draw(
      {
        grid: { left: 12, right: 24, top: 8, bottom: 36, outerBoundsMode: "same", outerBoundsContain: "axisLabel" },
        xAxis: axis({ type: "value", name: "cost per request", nameLocation: "middle", nameGap: 24 }),
        yAxis: namesAxis(rows.map((row) => name(row) + (row["cost_per_request"] ? "" : " (no prices)"))),
        series: kinds.map((kind) => ({
          type: "bar",
          stack: "cost",
          barMaxWidth: 26,
          name: label(kind),
          color: kind.color,
          data: rows.map((row) => Number(row[`${kind.name}_cost_per_request`])),
        })),
      },
      "Cost per request by model and kind of token; the table below has the same data",
    );
    const columns = [...totals, ...kinds.map((kind) => `${kind.name}_cost_per_request`)];
    const header = ["model", ...totals.map((total) => total.replaceAll("_", " ")), ...kinds.map(label)];
    const fields = rows.map((row) => [name(row), ...columns.map((column) => money(row, column))]);
    numbers.replaceChildren(table("Cost by model. The kinds of token add up to the cost per request.", header, fields));
  };
  const first = xValues.at(-1) ?? "";
  draw(first);
  const keys = legend(kinds.map((kind) => [kind.color, label(kind)]));
  const options = xValues.map((one): [string, string] => [one, study.xLabel(one)]);
  const size = choice(study.xName, options, first, draw);
  return section("Cost", h("div", { class: "controls" }, size), chart.element, keys, numbers);
}
