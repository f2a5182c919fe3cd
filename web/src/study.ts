/** Parses the CSV tables of a scenario's results into cells. */

import { csvFormatRows, csvParseRows } from "d3-dsv";
import type { Results } from "./data";
import { count } from "./notation";
import { seriesOf, type Slice, Sweep } from "./sweep";

export interface Estimate {
  mean: number;
  halfWidth: number | null;
}

export interface Cell {
  topology: string;
  /** The topology, with the values of any swept keys that get separate lines. */
  series: string;
  agents: number;
  /** The x value: the agent count or the swept value. */
  xValue: string;
  status: string;
  estimates: Map<string, Estimate>;
}

/** The status suffix for a value from runs that are not complete. */
export function caveat({ status }: Cell): string {
  return status === "complete" ? "" : ` (${status.replaceAll("_", " ")})`;
}

export type Row = Record<string, string>;

/** Removes the apostrophe that the CLI puts before fields that look like spreadsheet formulas. */
function unescaped(text: string): string {
  return /^'[=+\-@\t\r']/.test(text) ? text.slice(1) : text;
}

export function rowsOf(csv: string | undefined): Row[] {
  // `csvParse` compiles code, which the Content Security Policy forbids.
  const [header = [], ...rows] = csvParseRows(csv ?? "");
  return rows.map((row) => Object.fromEntries(header.map((name, column) => [name, unescaped(row[column] ?? "")])));
}

/** Identifies the cell of a row, by the columns up to `agents`. */
export function cellKey(row: Row): string {
  return JSON.stringify(Object.values(row).slice(0, Object.keys(row).indexOf("agents") + 1));
}

/** Formats rows as CSV, and escapes fields that look like spreadsheet formulas, as the CLI does. */
export function csvOf(rows: (string | number | undefined)[][]): string {
  const field = (value: string | number | undefined) =>
    typeof value === "string" && /^[=+\-@\t\r']/.test(value) ? `'${value}` : String(value ?? "");
  return `${csvFormatRows(rows.map((row) => row.map(field)))}\n`;
}

export class Study {
  readonly cells: Cell[];
  readonly ceilings: Row[];
  readonly verdicts: Row[];
  readonly sweep: Sweep;
  /** The x axis of the charts: `agents` or a swept key. */
  readonly axis: string;

  constructor(readonly results: Results, slice: Slice) {
    this.ceilings = rowsOf(results.tables["ceilings.csv"]);
    this.verdicts = rowsOf(results.tables["verdicts.csv"]);
    this.sweep = new Sweep(rowsOf(results.tables["summary.csv"]), slice);
    this.axis = this.sweep.along;
    const cells = new Map<string, Cell>();
    for (const row of this.sweep.rows) {
      const { topology = "", agents, status = "", metric = "", mean, half_width: half } = row;
      const [series, xValue] = [seriesOf(row, this.sweep.spread), row[this.axis] ?? ""];
      const key = JSON.stringify([series, xValue]);
      const cell: Cell = cells.get(key) ?? { topology, series, agents: Number(agents === "" ? 1 : agents), xValue, status, estimates: new Map() };
      cells.set(key, cell);
      if (mean) cell.estimates.set(metric, { mean: Number(mean), halfWidth: half ? Number(half) : null });
    }
    this.cells = [...cells.values()];
  }

  get series(): string[] {
    return [...new Set(this.cells.map((cell) => cell.series))];
  }

  get xValues(): string[] {
    return [...new Set(this.cells.map((cell) => cell.xValue))];
  }

  /** Whether the scenario has no agent count, because no request waits for an agent. */
  get hasAgentsAsNeeded(): boolean {
    return this.results.manifest.agents_as_needed ?? false;
  }

  /** The name of the x axis beside a control. */
  get xName(): string {
    return this.axis === "agents" ? "Agents" : this.axis;
  }

  xLabel(xValue: string): string {
    if (this.axis !== "agents") return xValue;
    return this.hasAgentsAsNeeded ? "as needed" : count(Number(xValue));
  }

  /** Whether the x axis is numeric. It is categorical for a single agent count and for a swept key. */
  get isOverSizes(): boolean {
    return this.axis === "agents" && this.xValues.length > 1;
  }

  /** The metrics that have a value in any cell. */
  get metrics(): Set<string> {
    return new Set(this.cells.flatMap((cell) => [...cell.estimates.keys()]));
  }

  /** The metric that most expectations and claims test, or else the time to finish the backlog. */
  get subject(): string | undefined {
    const known = this.metrics;
    const named = [...this.verdicts.map((row) => row["metric"] ?? ""), "backlog_done_s_max"].filter((name) => known.has(name));
    const mentions = (name: string) => named.filter((other) => other === name).length;
    return [...named].sort((one, other) => mentions(other) - mentions(one))[0];
  }

  of(series: string): Cell[] {
    return this.cells.filter((cell) => cell.series === series);
  }

  at(series: string, xValue: string): Cell | undefined {
    return this.cells.find((cell) => cell.series === series && cell.xValue === xValue);
  }
}
