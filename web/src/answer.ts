/** The answer lines that the command printed. The page computes no verdicts of its own. */

import type { Metric, Results } from "./data";
import { count, formatValue } from "./notation";
import { caveat, type Cell, type Study } from "./study";

/** States a metric at the first and the last x value of a series. */
function endValues(study: Study, series: string, metric: Metric): string {
  const estimates = study.of(series).flatMap((cell) => {
    const estimate = cell.estimates.get(metric.name);
    const setting = study.axis === "agents" ? `with ${agents(cell)}` : `at ${study.axis} = ${cell.xValue}`;
    return estimate ? [`${formatValue(estimate.mean, null, metric)} ${setting}${caveat(cell)}`] : [];
  });
  const ends = new Set([estimates[0], estimates.at(-1)]);
  return estimates.length === 0 ? "" : `${series}: ${metric.words} is ${[...ends].join(", and ")}.`;
}

function agents(cell: Cell): string {
  return cell.agents === 1 ? "1 agent" : `${count(cell.agents)} agents`;
}

/** The answers of `find`, or else of `run`. Older results store no answer, so they get metric values without a verdict. */
export function answers(study: Study, metrics: Metric[]): string[] {
  const { answer: printed } = study.results.manifest;
  if (study.ceilings.length > 0) {
    const needs = printed?.split("\n").filter((line) => line.includes(" has no limit, and needs ")) ?? [];
    const ofCeilings = study.ceilings.map((row) => {
      // If a search ends where the runs end, their answer also has the utilization at that load.
      const isWithinRuns = !row["ceiling"] && !row["breaks_at"] && row["searched"] === "agents"
        && Number(row["holds_at"]) === Math.max(...study.cells.map((cell) => cell.agents));
      const ofRuns = printed?.split("\n").find((line) => line.startsWith(`${row["topology"]}: supports`));
      if (isWithinRuns && ofRuns) return ofRuns;
      if (row["answer"]) return row["answer"];
      const [value, name] = [Number(row["ceiling"]), row["topology"]];
      return row["ceiling"]
        ? `${name}: ${count(value)} ${row["unit"] || row["searched"]}. Limited by "${row["broke_first"]}".`
        : `${name}: meets all requirements up to ${count(Number(row["holds_at"]))}.`;
    });
    return [...ofCeilings, ...needs];
  }
  if (printed) return printed.split("\n");
  const metric = metrics.find(({ name }) => name === (study.subject ?? "task_latency_s_mean"));
  return metric ? study.series.map((series) => endValues(study, series, metric)).filter((sentence) => sentence !== "") : [];
}

/** Returns a test of whether `ceiling run` prints a line of the answer without `--verbose`. Other results show all lines. */
export function isInBrief(study: Study): (line: string) => boolean {
  const brief = study.ceilings.length > 0 ? undefined : study.results.manifest.brief_answer?.split("\n");
  return (line) => brief?.includes(line) ?? true;
}

/** Removes the line that ranks the topologies. An older simulator may rank them without a caveat that the command now gives. */
export function withoutRanking(results: Results): Results {
  const lines = results.manifest.answer?.split("\n");
  if (!lines) return results;
  const answer = lines.filter((line) => !/ (times|about) as (many|fast) /.test(line) || /^[^`]+: /.test(line)).join("\n");
  return { ...results, manifest: { ...results.manifest, answer } };
}

/** The first sentence of the answer for a topology, without its name. It is empty unless there is exactly one answer. */
export function briefAnswer(sentences: string[], topology: string): string {
  const own = sentences.filter((sentence) => sentence.startsWith(`${topology}: `));
  return own.length === 1 ? (own[0]?.slice(topology.length + 2).split(/\.\s|\.$| \(/)[0] ?? "") : "";
}
