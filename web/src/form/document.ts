/** A scenario file whose values can be read and changed. All else in its text stays, including the comments. */

import { isTable, parsed, type Table, withValue } from "./toml";

const SECONDS: Record<string, number> = { ms: 0.001, s: 1, min: 60, h: 3600 };

/** Splits a key such as `topology[0].database.cores`. */
function segments(key: string): string[] {
  return key.split(/[.[\]]+/).filter(Boolean);
}

export class ScenarioDocument {
  private constructor(public text: string, private root: Table) {}

  /** Returns nothing if `text` is not TOML. */
  static of(text: string): ScenarioDocument | undefined {
    try {
      return new ScenarioDocument(text, parsed(text));
    } catch {
      return undefined;
    }
  }

  get(key: string): unknown {
    return segments(key).reduce<unknown>((value, name) => (isTable(value) ? value[name] : undefined), this.root);
  }

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  /** The keys of a table, or the indices of a list. */
  names(key: string): string[] {
    const value = this.get(key);
    return isTable(value) ? Object.keys(value) : [];
  }

  number(key: string): number | undefined {
    const value = this.get(key);
    return typeof value === "number" ? value : undefined;
  }

  string(key: string): string | undefined {
    const value = this.get(key);
    return typeof value === "string" ? value : undefined;
  }

  seconds(key: string): number | undefined {
    const [, amount, unit = ""] = /^\s*([\d.]+)\s*(ms|s|min|h)\s*$/.exec(this.string(key) ?? "") ?? [];
    return amount === undefined ? undefined : Number((Number(amount) * (SECONDS[unit] ?? 1)).toPrecision(12));
  }

  /** Creates the tables that are missing on the way. */
  set(key: string, value: unknown): void {
    this.text = withValue(this.text, segments(key), value);
    this.root = parsed(this.text);
  }

  remove(key: string): void {
    if (this.has(key)) this.set(key, undefined);
  }
}
