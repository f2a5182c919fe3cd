/** A study: the tables of a scenario's results, cell by cell. */

import { csvFormatRows, csvParseRows } from "d3-dsv";
import type { Results } from "./data";
import { seriesOf, type Slice, Sweep } from "./sweep";

export interface Figure {
  mean: number;
  halfWidth: number | null;
}

export interface Cell {
  topology: string;
  /** The topology, with the values of what is swept beside what charts run over. */
  series: string;
  agents: number;
  /** Where it stands along what charts run over: the number of agents, or the value that is swept. */
  place: string;
  status: string;
  figures: Map<string, Figure>;
}

/** What stands behind a figure of runs that were not complete. */
export function caveat({ status }: Cell): string {
  return status === "complete" ? "" : ` (${status.replaceAll("_", " ")})`;
}

export type Row = Record<string, string>;

/** Spreadsheets would take some texts for formulas: the program writes a quote before them. */
function unescaped(text: string): string {
  return /^'[=+\-@\t\r']/.test(text) ? text.slice(1) : text;
}

export function rowsOf(csv: string | undefined): Row[] {
  // `csvParse` would compile code, which the page does not allow.
  const [header = [], ...rows] = csvParseRows(csv ?? "");
  return rows.map((row) => Object.fromEntries(header.map((name, column) => [name, unescaped(row[column] ?? "")])));
}

/** Rows as CSV, with texts that spreadsheets would take for formulas written as the program writes them. */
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
  /** What charts run over: agents, or a key that is swept. */
  readonly axis: string;

  constructor(readonly results: Results, slice: Slice) {
    this.ceilings = rowsOf(results.tables["ceilings.csv"]);
    this.verdicts = rowsOf(results.tables["verdicts.csv"]);
    this.sweep = new Sweep(rowsOf(results.tables["summary.csv"]), slice);
    this.axis = this.sweep.along;
    const cells = new Map<string, Cell>();
    for (const row of this.sweep.rows) {
      const { topology = "", agents, status = "", metric = "", mean, half_width: half } = row;
      const [series, place] = [seriesOf(row, this.sweep.spread), row[this.axis] ?? ""];
      const key = JSON.stringify([series, place]);
      const cell: Cell = cells.get(key) ?? { topology, series, agents: Number(agents), place, status, figures: new Map() };
      cells.set(key, cell);
      if (mean) cell.figures.set(metric, { mean: Number(mean), halfWidth: half ? Number(half) : null });
    }
    this.cells = [...cells.values()];
  }

  get series(): string[] {
    return [...new Set(this.cells.map((cell) => cell.series))];
  }

  get places(): string[] {
    return [...new Set(this.cells.map((cell) => cell.place))];
  }

  /** Whether charts have a numeric axis: with a single size, or over what is swept, they have one of names. */
  get isOverSizes(): boolean {
    return this.axis === "agents" && this.places.length > 1;
  }

  /** The metrics that any cell has a figure of. */
  get metrics(): Set<string> {
    return new Set(this.cells.flatMap((cell) => [...cell.figures.keys()]));
  }

  /** The metric that most expectations and claims are about, or else that of a backlog. */
  get subject(): string | undefined {
    const known = this.metrics;
    const named = [...this.verdicts.map((row) => row["metric"] ?? ""), "backlog_done_s_max"].filter((name) => known.has(name));
    const mentions = (name: string) => named.filter((other) => other === name).length;
    return [...named].sort((one, other) => mentions(other) - mentions(one))[0];
  }

  of(series: string): Cell[] {
    return this.cells.filter((cell) => cell.series === series);
  }

  at(series: string, place: string): Cell | undefined {
    return this.cells.find((cell) => cell.series === series && cell.place === place);
  }
}
