/** Numbers as the program's tables write them: few digits, and a unit that fits. */

function plain(value: number, digits: number): string {
  const size = Math.abs(value);
  if (size === 0) return "0";
  if (size >= 10_000) return Math.round(value).toLocaleString("en-US");
  const before = size >= 1 ? Math.floor(Math.log10(size)) + 1 : 0;
  const decimals = size < 0.1 ? digits + 1 : Math.max(0, digits - before);
  return value.toFixed(Math.min(decimals, 6)).replace(/(\.\d*?)0+$/, "$1").replace(/\.$/, "");
}

function scaled(value: number, unit: string, isShare: boolean): [number, string] {
  const size = Math.abs(value);
  if (isShare) return [100, " %"];
  if (unit === "s" && size !== 0 && size < 1e-3) return [1e6, " µs"];
  if (unit === "s" && size !== 0 && size < 1) return [1e3, " ms"];
  if (unit === "1/s") return [1, " /s"];
  if (unit === "B" && size >= 1e6) return [1e-6, " MB"];
  if (unit === "B" && size >= 1e3) return [1e-3, " kB"];
  return [1, unit === "" || unit === "1" ? "" : ` ${unit}`];
}

/** Whether the figures of a metric are shares of one. */
export function isShare(metric: string): boolean {
  return metric.includes("_ratio") && !metric.startsWith("load_imbalance");
}

/** A figure with its unit, and half of the width of its interval. */
export function told(value: number, halfWidth: number | null, metric: { name: string; unit: string }): string {
  const [factor, unit] = scaled(value, metric.unit, isShare(metric.name));
  const half = halfWidth === null ? 0 : halfWidth * factor;
  const interval = Math.abs(half) > 1e-4 * Math.abs(value * factor) ? ` ± ${plain(half, 2)}` : "";
  return `${plain(value * factor, 3)}${interval}${unit}`;
}

export function count(value: number): string {
  return plain(value, 3);
}

/** A text as one word of a shell. */
export function quoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
