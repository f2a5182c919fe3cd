/** A bar chart of the number of agents that each topology supports, with confidence intervals. */

import { axis, axisText, Chart, colorOf, intervals, namesAxis } from "./chart";
import { section } from "./dom";
import { count, formatCeiling } from "./notation";
import type { Row, Study } from "./study";

const value = (row: Row) => Number(row["ceiling"] || row["holds_at"] || 0);
const isNeeded = (row: Row) => row["is_needed"] === "true";

/** Whether the results come from a `--knob` search, which reports a sufficient setting instead of a ceiling. */
export function isOfKnob(rows: Row[]): boolean {
  return rows.some((row) => row["searched"] !== "agents" && !row["ceiling"] && row["ending"] === "precise");
}

export function ceilings(study: Study): HTMLElement | undefined {
  const rows = study.ceilings;
  if (rows.length === 0 || isOfKnob(rows)) return undefined;
  const searched = rows[0]?.["searched"] ?? "agents";
  const unit = rows[0]?.["unit"] ?? "";
  const csv = () => study.results.tables["ceilings.csv"] ?? "";
  const chart = new Chart(`${study.results.name}_ceilings`, 70 + 44 * rows.length, csv);
  const values = rows.map(value).filter((one) => one > 0);
  const isWide = Math.max(...values) / Math.min(...values) > 20;
  const text = (row: Row) => {
    // As in the answer, round agents to the safe side if no decimals are shown.
    const round = isNeeded(row) ? Math.ceil : Math.floor;
    const shown = searched === "agents" && value(row) >= 100 ? round(value(row)) : value(row);
    if (row["ceiling"]) return formatCeiling(shown, Number(row["half_width"]));
    const mark = row["projected_from"] ? "\n(projected)" : "";
    return row["holds_at"] ? `≥ ${count(value(row))}${mark}` : "none";
  };
  const widths = rows.flatMap((row, index) => {
    const half = Number(row["half_width"]);
    return row["ceiling"] && half ? [[index, value(row) - half, value(row) + half]] : [];
  });
  chart.draw(
    {
      grid: { left: 12, right: 90, top: 8, bottom: 36, outerBoundsMode: "same", outerBoundsContain: "axisLabel" },
      xAxis: axis({
        type: isWide ? "log" : "value",
        min: isWide ? 1 : 0,
        name: unit === "" ? searched : `${searched} (${unit})`,
        nameLocation: "middle",
        nameGap: 24,
      }),
      yAxis: namesAxis(rows.map((row) => row["topology"] ?? "")),
      series: [
        {
          type: "bar",
          barMaxWidth: 26,
          data: rows.map((row, index) => ({
            value: value(row),
            itemStyle: { color: colorOf(study.results.manifest.resolved_scenario, row["topology"] ?? "", index), opacity: row["ceiling"] ? 1 : 0.45 },
            label: { show: true, position: "right", distance: 12, formatter: () => text(row), color: axisText(), opacity: 1 },
          })),
        },
        intervals("interval", axisText(), widths, true),
      ],
    },
    rows.map((row) => `${row["topology"]}: ${text(row)} ${searched}`).join("; "),
  );
  return section(rows.every(isNeeded) ? "Agents needed" : "Ceilings", chart.element);
}
