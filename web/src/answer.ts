/** The answer: the lines that the command printed. The page has no verdicts of its own. */

import type { Metric } from "./data";
import { count, told } from "./notation";
import { caveat, type Cell, type Study } from "./study";

/** A metric at both ends of what charts run over. */
function course(study: Study, series: string, metric: Metric): string {
  const figures = study.of(series).flatMap((cell) => {
    const figure = cell.figures.get(metric.name);
    const place = study.axis === "agents" ? `with ${agents(cell)}` : `at ${study.axis} = ${cell.place}`;
    return figure ? [`${told(figure.mean, null, metric)} ${place}${caveat(cell)}`] : [];
  });
  const ends = new Set([figures[0], figures.at(-1)]);
  return figures.length === 0 ? "" : `${series}: ${metric.words} ${[...ends].join("; ")}.`;
}

function agents(cell: Cell): string {
  return cell.agents === 1 ? "1 agent" : `${count(cell.agents)} agents`;
}

/** The lines of `find`, or else of `run`. Older results have none, and get the values of a metric without a verdict. */
export function answers(study: Study, metrics: Metric[]): string[] {
  if (study.ceilings.length > 0) {
    return study.ceilings.map((row) => {
      if (row["answer"]) return row["answer"];
      const [value, name] = [Number(row["ceiling"]), row["topology"]];
      return row["ceiling"]
        ? `${name}: ${count(value)} ${row["unit"] || row["searched"]}; then ${row["broke_first"]} does not hold.`
        : `${name}: nothing breaks up to ${row["holds_at"]}.`;
    });
  }
  const { answer: printed } = study.results.manifest;
  if (printed) return printed.split("\n");
  const metric = metrics.find(({ name }) => name === (study.subject ?? "task_latency_s_mean"));
  return metric ? study.series.map((series) => course(study, series, metric)).filter((sentence) => sentence !== "") : [];
}
