/** The answer: a sentence for each topology. */

import type { Metric } from "./data";
import { count, told } from "./notation";
import { caveat, type Cell, type Study } from "./study";

/** From here on a resource is too busy to be relied on: the usual limit of `ceiling find`. */
const BUSY_MAX = 0.8;

const BUSY = { name: "busiest_resource_ratio", unit: "1" };

const LOADS = ["busiest_resource_ratio", "hottest_station_ratio", "hub_cpu_ratio", "gate_busy_ratio"];

/** Whether the usual limit decides: a swarm that is not too busy may still miss a deadline or a limit of the scenario. */
function asksForLoad(study: Study): boolean {
  const scenario = study.results.manifest.resolved_scenario ?? "";
  if (study.axis !== "agents" || /^\[workload\.backlog\]$/m.test(scenario)) return false;
  if (/^limits = /m.test(scenario)) return /^limits = \["(busiest resource|hottest station) <= 80 %"\]$/m.test(scenario);
  const { subject } = study;
  const fillsUp = (cells: Cell[]) => cells.findIndex((cell) => busy(cell) > BUSY_MAX) > 0;
  return subject === undefined || LOADS.includes(subject) || study.series.some((series) => fillsUp(study.of(series)));
}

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

function busy(cell: Cell): number {
  const figure = cell.figures.get("busiest_resource_ratio") ?? cell.figures.get("hottest_station_ratio");
  return figure?.mean ?? (cell.status === "complete" ? 0 : Infinity);
}

function carried(name: string, cells: Cell[]): string {
  const holds = cells.map((cell) => busy(cell) <= BUSY_MAX && cell.status !== "unstable");
  const why = (cell: Cell) =>
    Number.isFinite(busy(cell)) ? `what is fullest is then ${told(busy(cell), null, BUSY)} busy` : "no such run has figures";
  const [first, last] = [cells[0], cells[cells.length - 1]];
  if (!first || !last) return "";
  if (holds.every(Boolean)) {
    const most = Math.max(...cells.map(busy));
    const reason = most === 0 ? "nothing is full" : `what is fullest is ${told(most, null, BUSY)} busy`;
    return `${name} can carry ${cells.length > 1 ? "all " : ""}${agents(last)}: ${reason}.`;
  }
  const end = holds.indexOf(false);
  const [below, beyond] = [cells[end - 1], cells[end]];
  if (below && beyond && holds.slice(end).every((held) => !held)) {
    return `${name} can carry ${agents(below)}, and not ${count(beyond.agents)}: ${why(beyond)}.`;
  }
  const enough = cells[holds.indexOf(true)];
  if (end === 0 && enough && holds.slice(holds.indexOf(true)).every(Boolean)) {
    return `With ${name}, ${agents(enough)} are enough.`;
  }
  return `${name} cannot carry ${agents(last)}: ${why(last)}.`;
}

/** The sentences of the command; of sweeps and older results, what the cells tell that are shown. */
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
  const { answer: printed, resolved_scenario: scenario = "" } = study.results.manifest;
  if (printed && !/^\[+sweep\b/m.test(scenario)) return printed.split("\n");
  const subject = study.subject ?? "task_latency_s_mean";
  const metric = asksForLoad(study) ? undefined : metrics.find(({ name }) => name === subject);
  const answer = (series: string) => (metric ? course(study, series, metric) : carried(series, study.of(series)));
  return study.series.map(answer).filter((sentence) => sentence !== "");
}
