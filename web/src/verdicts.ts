/** Lists requirements: those that set a ceiling, and the verdicts on expectations and claims. */

import { type Child, h, section } from "./dom";
import { formatValue } from "./notation";
import type { Metric } from "./data";
import type { Row, Study } from "./study";

const MARKS: Record<string, [string, string]> = {
  holds: ["✓", "holds"],
  does_not_hold: ["✗", "does not hold"],
  undecided: ["?", "undecided"],
  reached: ["▲", "sets the ceiling"],
  no_data: ["–", "no data"],
};

/** One line of a list of requirements. `standing` is a key of `MARKS`. */
export function threshold(standing: string, name: string, ...details: (string | Child[] | undefined)[]): HTMLElement {
  const [mark, label] = MARKS[standing] ?? ["–", standing || "not measured"];
  const lines = details.map((detail) => detail && h("p", { class: "quiet" }, ...[detail].flat()));
  const sign = h("span", { class: "sign", role: "img", "aria-label": label }, mark);
  return h("li", { class: `verdict ${standing}` }, sign, h("div", {}, h("p", {}, name), ...lines));
}

/** The requirement that sets the ceiling of a topology. */
function reached(row: Row): HTMLElement[] {
  const { topology, broke_first: limit = "", ceiling, station } = row;
  const detail = `sets the ceiling of ${topology}${station ? `; bottleneck: ${station}` : ""}`;
  return ceiling ? [threshold("reached", limit.replace("busiest resource", "peak utilization"), detail)] : [];
}

function verdict(row: Row, metrics: Metric[], topologies: Set<string>): HTMLElement {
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
  const observed = `${detail ? `${detail}: ` : ""}measured ${measured}; must be ${bounds}`;
  return threshold(row["verdict"] ?? "", row["says"] ?? "", observed, row["cause"], row["source"] ? `— ${row["source"]}` : undefined);
}

/** Of a longer list, only the first that fail or set a ceiling are open, so that the charts stay near the top. */
const OPEN_COUNT_MAX = 6;

export function verdicts(study: Study, metrics: Metric[]): HTMLElement | undefined {
  const topologies = new Set(study.cells.map((cell) => cell.topology));
  const all = [...study.ceilings.flatMap(reached), ...study.verdicts.map((row) => verdict(row, metrics, topologies))];
  if (all.length === 0) return undefined;
  const list = (items: HTMLElement[]) => h("ul", { class: "verdicts" }, ...items);
  const isShown = (item: HTMLElement) => all.length <= OPEN_COUNT_MAX || item.matches(".does_not_hold, .reached");
  const shown = all.filter(isShown).slice(0, OPEN_COUNT_MAX);
  const others = all.filter((item) => !shown.includes(item));
  const holdCount = others.filter((item) => item.matches(".holds")).length;
  // Claims get no score, because several of them may test one statement.
  const score = study.verdicts.some((row) => row["kind"] === "claim") ? "" : `, of which ${holdCount} hold`;
  const summary = h("summary", {}, `${others.length} ${shown.length > 0 ? "more" : "in all"}${score}`);
  return section("Requirements", shown.length > 0 && list(shown), others.length > 0 && h("details", {}, summary, list(others)));
}
