/** The types of the data embedded in the page, and functions to decode it. */

import type { PlanView } from "./plan/data";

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
  /** The answer of `ceiling run`, with one line per topology. Older results have none. */
  answer?: string;
  /** The `--set` overrides, one per line. */
  overrides?: string;
  /** The unit of the rates in the answer, such as `/h`. Unset means per second. */
  rate_unit?: string;
  [key: string]: unknown;
}

/** The results of a scenario, with its CSV tables by file name. */
export interface Results {
  name: string;
  question: string;
  manifest: Manifest;
  tables: Record<string, string>;
  /** `ceiling.svg`, if several topologies ran at several agent counts. */
  figure?: string;
}

export interface PageData {
  version: string;
  metrics: Metric[];
  /** The latency components in display order, as pairs of metric name and label. */
  parts: [string, string][];
  results: Results[];
  /** The scenario that a page without results opens. */
  scenario: string;
  /** Whether results come from `ceiling watch`. */
  watches: boolean;
  /** The plan of `ceiling plan`, which replaces the results. */
  plan: PlanView | null;
}

export async function unpacked(id: string): Promise<ArrayBuffer> {
  const text = document.getElementById(id)?.textContent?.trim() ?? "";
  return gunzipped(bytesOf(text));
}

export function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

export async function gunzipped(bytes: Uint8Array<ArrayBuffer>): Promise<ArrayBuffer> {
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return new Response(stream).arrayBuffer();
}

/** Compresses and encodes text for use in a URL. */
export async function packedText(text: string): Promise<string> {
  const stream = new Blob([text]).stream().pipeThrough(new CompressionStream("gzip"));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
  return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

export async function unpackedText(packed: string): Promise<string> {
  const base64 = packed.replaceAll("-", "+").replaceAll("_", "/");
  return new TextDecoder().decode(await gunzipped(bytesOf(base64)));
}
