/** Selects a slice of a sweep: one dimension for the x axis, and values for the others. */

import { choice, h } from "./dom";
import type { Row } from "./study";

/** All values of a dimension are drawn together if that gives at most this many lines. */
const LINES_MAX = 6;

const ALL = "";

/** The user's selection. Entries that are unset or do not match the results get defaults. */
export interface Slice {
  along?: string;
  held: Map<string, string>;
}

function valuesOf(rows: Row[], key: string): string[] {
  return [...new Set(rows.map((row) => row[key] ?? ""))];
}

/** The swept keys, which are the columns before `topology`. */
function sweptKeys(rows: Row[]): string[] {
  const header = Object.keys(rows[0] ?? {});
  return header.slice(0, Math.max(0, header.indexOf("topology")));
}

/** The label of a row's series: its topology and its values of `keys`. */
export function seriesOf(row: Row, keys: string[]): string {
  const values = keys.map((key) => `${key.split(".").at(-1)} = ${row[key]}`).join(", ");
  return `${row["topology"]}${values && ` (${values})`}`;
}

export class Sweep {
  /** The dimension on the x axis. The default is the one with the most values. */
  readonly along: string;
  /** The rows that match the fixed values. */
  readonly rows: Row[];
  /** The keys that have a line for each of their values. */
  readonly spread: string[] = [];
  private readonly dimensions: string[];
  private readonly others: { key: string; values: string[]; value: string }[] = [];

  constructor(all: Row[], private readonly slice: Slice) {
    const width = (key: string) => valuesOf(all, key).length;
    this.dimensions = ["agents", ...sweptKeys(all)].filter((key) => width(key) > 1);
    const [widest = "agents"] = [...this.dimensions].sort((one, other) => width(other) - width(one));
    this.along = this.dimensions.find((key) => key === slice.along) ?? widest;
    this.rows = all;
    let lineCount = width("topology");
    for (const key of this.dimensions) {
      // Zipped axes vary together, so fixing one would leave a single point.
      const pairs = new Set(all.map((row) => JSON.stringify([row[this.along], row[key]])));
      if (pairs.size === width(this.along)) continue;
      const values = valuesOf(this.rows, key);
      const single = key === "agents" ? String(Math.max(...values.map(Number))) : (values[0] ?? ALL);
      const usual = key !== "agents" && lineCount * values.length <= LINES_MAX ? ALL : single;
      const value = [ALL, ...values].find((one) => one === slice.held.get(key)) ?? usual;
      this.others.push({ key, values, value });
      if (value === ALL) {
        this.spread.push(key);
        lineCount *= values.length;
      } else {
        this.rows = this.rows.filter((row) => row[key] === value);
      }
    }
  }

  /** Dropdowns that select the slice, if there is more than one dimension. */
  controls(onChange: () => void): HTMLElement[] {
    if (this.dimensions.length < 2) return [];
    const named = (values: string[]) => values.map((value): [string, string] => [value, value === ALL ? "all" : value]);
    const along = choice("X axis", named(this.dimensions), this.along, (key) => {
      this.slice.along = key;
      onChange();
    });
    const held = this.others.map(({ key, values, value }) =>
      choice(key, named([...values, ALL]), value, (chosen) => {
        this.slice.held.set(key, chosen);
        onChange();
      }),
    );
    return [h("div", { class: "sweep" }, along, ...held)];
  }
}
