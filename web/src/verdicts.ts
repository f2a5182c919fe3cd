/** Lists the verdicts on a scenario's expectations and claims. */

import { h, section } from "./dom";
import { formatValue } from "./notation";
import type { Metric } from "./data";
import type { Row, Study } from "./study";

const MARKS: Record<string, [string, string]> = {
  holds: ["✓", "holds"],
  does_not_hold: ["✗", "does not hold"],
  undecided: ["?", "undecided"],
  no_data: ["–", "no data"],
};

function verdict(row: Row, metrics: Metric[], topologies: Set<string>): HTMLElement {
  const [mark, label] = MARKS[row["verdict"] ?? ""] ?? ["–", row["verdict"] || "not measured"];
  // Slopes have no unit, and neither do ratios of two topologies, which are written `one / other`.
  const plain = { name: "", unit: "" };
  const topology = row["topology"] ?? "";
  const isPlain = row["aggregation"] === "slope" || (topology.includes(" / ") && !topologies.has(topology));
  const metric = (!isPlain && metrics.find((one) => one.name === row["metric"])) || plain;
  const bounds = (row["bounds"] ?? "")
    .replaceAll("<=", "≤")
    .replaceAll(">=", "≥")
    .replace(/-?\d[\d.e+-]*/g, (number) => formatValue(Number(number), null, metric));
  const size = row["agents"] ? `agents: ${row["agents"]}` : "";
  const measured = row["value"] ? formatValue(Number(row["value"]), Number(row["half_width"]) || null, metric) : "no data";
  const detail = [topology, size, row["combination"]].filter(Boolean).join(", ");
  return h(
    "li",
    { class: `verdict ${row["verdict"] ?? ""}` },
    h("span", { class: "sign", role: "img", "aria-label": label }, mark),
    h(
      "div",
      {},
      h("p", {}, row["says"] ?? ""),
      h("p", { class: "quiet" }, `${detail ? `${detail}: ` : ""}measured ${measured}; must be ${bounds}`),
      row["source"] ? h("p", { class: "quiet" }, `— ${row["source"]}`) : undefined,
    ),
  );
}

export function verdicts(study: Study, metrics: Metric[]): HTMLElement | undefined {
  if (study.verdicts.length === 0) return undefined;
  const topologies = new Set(study.cells.map((cell) => cell.topology));
  const all = study.verdicts.map((row) => verdict(row, metrics, topologies));
  return section("Expectations and claims", h("ul", { class: "verdicts" }, ...all));
}
