/** What a page is made of: the types of its data, and how they are unpacked. */

export interface Metric {
  name: string;
  words: string;
  unit: string;
  meaning: string;
}

export interface Manifest {
  version?: string;
  scenario?: string;
  seed?: number;
  trace?: unknown;
  resolved_scenario?: string;
  /** What `ceiling run` has printed first: a line for each topology. Older results have none. */
  answer?: string;
  /** The `--set` overrides, one on each line. */
  overrides?: string;
  [key: string]: unknown;
}

/** The results of a scenario: the files that `ceiling` leaves, by name. */
export interface Results {
  name: string;
  question: string;
  manifest: Manifest;
  tables: Record<string, string>;
  /** `ceiling.svg`, if several topologies ran at several sizes. */
  figure?: string;
}

export interface PageData {
  version: string;
  metrics: Metric[];
  /** The parts of a task's latency in their order, by the names of their metrics. */
  parts: [string, string][];
  results: Results[];
  /** The scenario that a page without results begins with. */
  scenario: string;
  /** Whether results come from `ceiling watch`. */
  watches: boolean;
}

export async function unpacked(id: string): Promise<ArrayBuffer> {
  const text = document.getElementById(id)?.textContent?.trim() ?? "";
  return gunzipped(bytesOf(text));
}

export function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0));
}

export async function gunzipped(bytes: Uint8Array<ArrayBuffer>): Promise<ArrayBuffer> {
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(stream).arrayBuffer();
}

/** A text as part of an address. */
export async function packedText(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream("gzip"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const letters = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return btoa(letters).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export async function unpackedText(packed: string): Promise<string> {
  const base64 = packed.replaceAll("-", "+").replaceAll("_", "/");
  return new TextDecoder().decode(await gunzipped(bytesOf(base64)));
}
