/** The answer lines that the command printed. */

import type { Line, Metric, Results } from "./data";
import { count, formatValue } from "./notation";
import { storedHeadline, storedLines, withOwners } from "./stored";
import { caveat, type Cell, type Row, type Study } from "./study";

/** The kinds of notes that rank the topologies. */
const RANKINGS = new Set(["ranking_by_ceiling", "ranking_by_latency"]);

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

/** The verdict of a search on one topology. Older results store no answer, so they get the ceiling without a verdict. */
function verdictOfSearch(study: Study, row: Row, ofRuns: Line[]): Line {
  const topology = row["topology"] ?? "";
  // If a search ends where the runs end, their answer also has the utilization at that load.
  const isWithinRuns = !row["ceiling"] && !row["breaks_at"] && row["searched"] === "agents"
    && Number(row["holds_at"]) === Math.max(...study.cells.map((cell) => cell.agents));
  const supported = ofRuns.find((line) => line.topology === topology && line.is_support);
  if (isWithinRuns && supported) return supported;
  const ceiling = row["ceiling"]
    ? `${count(Number(row["ceiling"]))} ${row["unit"] || row["searched"]}. Limited by "${row["broke_first"]}".`
    : `meets all requirements up to ${count(Number(row["holds_at"]))}.`;
  const { search_lines, search_notes } = study.results.manifest;
  const stored = search_lines?.find((line) => line.topology === topology);
  const text = (search_notes && stored?.text) || row["answer"] || `${topology}: ${ceiling}`;
  return { topology, text, headline: stored?.headline ?? storedHeadline(text, topology) };
}

/** The answers of `find`, or else of `run`. Older results store no answer, so they get metric values without a verdict. */
export function answers(study: Study, metrics: Metric[]): Line[] {
  const { manifest } = study.results;
  const ofRuns = manifest.tiles?.lines ?? manifest.answer_lines ?? withOwners(storedLines(manifest), study.cells.map((cell) => cell.topology));
  if (study.ceilings.length > 0) {
    // Only the runs state what the resources without a limit need.
    const needs = ofRuns.filter((line) => line.kind === "unlimited");
    const verdicts = study.ceilings.map((row) => verdictOfSearch(study, row, ofRuns));
    const notes = (manifest.search_notes ?? []).filter((line) => line.kind !== "unlimited" || needs.length === 0);
    const withNotes = (own: Line[], added: Line[]): Line[] => [
      ...own.flatMap((verdict) => [verdict, ...added.filter((line) => line.topology === verdict.topology)]),
      ...added.filter((line) => line.topology === undefined),
    ];
    if (!manifest.tiles?.rows.length) return [...withNotes(verdicts, notes), ...needs.map((line) => ({ ...line, is_folded: false }))];
    const isNew = (note: Line): boolean => !ofRuns.some((line) => line.kind === note.kind && line.topology === note.topology);
    return [...ofRuns, ...withNotes(verdicts.map((line) => ({ ...line, text: `By \`find\`, ${line.text}` })), notes.filter(isNew))];
  }
  if (ofRuns.length > 0) return ofRuns;
  const metric = metrics.find(({ name }) => name === (study.subject ?? "task_latency_s_mean"));
  const sentences = metric ? study.series.map((series) => endValues(study, series, metric)) : [];
  return sentences.filter((text) => text !== "").map((text) => ({ text }));
}

/** Whether a line is a note on one topology. */
export function isDetail(line: Line): boolean {
  return line.topology !== undefined && line.headline === undefined;
}

/** Removes the note that ranks the topologies. An older simulator may rank them without a caveat that the command now gives. */
export function withoutRanking(results: Results): Results {
  const { manifest } = results;
  if (!manifest.tiles) return results;
  const lines = manifest.tiles.lines.filter((line) => !RANKINGS.has(line.kind ?? ""));
  return { ...results, manifest: { ...manifest, tiles: { ...manifest.tiles, lines } } };
}
