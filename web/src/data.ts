/** The types of the data embedded in the page, and functions to decode it. */

import type { Runs } from "./instance";
import type { Parameter } from "./parameters";
import type { PlanView } from "./plan/data";

export interface Metric {
  name: string;
  words: string;
  unit: string;
  meaning: string;
}

/** A verdict or a note of an answer. */
export interface Line {
  /** `verdict`, or the kind of a note. The lines of older results have none. */
  kind?: string;
  /** The topology that it is about, unless it is about all. */
  topology?: string;
  text: string;
  /** The label of its row, which is empty for a table, and the lines after that. */
  row?: [label: string, text: string];
  /** The first clause of a verdict. */
  headline?: string;
  /** Whether a verdict names a supported load. */
  is_support?: boolean;
  /** Whether it is a note that may change a verdict. Results up to 0.5.0 do not say that. */
  is_decisive?: boolean;
  /** Whether the command prints it only with `--verbose`. */
  is_folded?: boolean;
}

export interface Tile {
  label: string;
  value: string;
  remark: string;
}

export interface Resource {
  name: string;
  /** The name of its stations in an animation. */
  station: string;
  /** The key that sets its size. */
  key: string | null;
}

/** The utilization of a resource. */
export interface Bar extends Resource {
  ratio: number;
  /** The utilization that the requirements allow. */
  level: number;
  /** The keys that cause its CPU time, with their fractions. */
  cpu_keys?: [key: string, fraction: number][];
}

/** What a topology does with one agent count, as `crates/report/src/text/tiles/at_load.rs` describes it. */
export interface AtLoad {
  /** It is null if the agents come as needed. */
  agent_count: number | null;
  load: string;
  is_supported: boolean | null;
  bars: Bar[];
  measures: Tile[];
  outage?: { normal_after_s: number | null; lost: string | null };
}

/** The answer on one topology, as `crates/report/src/text/tiles.rs` describes it. */
export interface TileRow {
  topology: string;
  load: string;
  is_supported: boolean | null;
  tiles: Tile[];
  faults: Tile | null;
  ceiling: [agents: number, throughputHz: number] | null;
  bottleneck: Resource | null;
  /** Whether arithmetic can move the ceiling. */
  follows_demands?: boolean;
  /** Results up to 0.5.0 have none. */
  loads?: AtLoad[];
}

export interface Tiles {
  noun: string;
  rows: TileRow[];
  unsettled: [topology: string, agents: number][];
  lines: Line[];
}

export interface Manifest {
  version?: string;
  scenario?: string;
  seed?: number;
  trace?: unknown;
  resolved_scenario?: string;
  /** Set if the scenario omits `agents`, so that its tables have no count. */
  agents_as_needed?: boolean;
  /** The answer of `ceiling run`, with one line per topology. Older results have none. */
  answer?: string;
  /** The lines of `answer` that the command prints without `--verbose`. */
  brief_answer?: string;
  /** The verdicts and notes of `answer`. Results up to 0.4.0 have only its text. */
  answer_lines?: Line[];
  /** The verdicts of `ceiling find`. */
  search_lines?: Line[];
  /** The notes that follow them. Results up to 0.5.0 have them only in the text of each verdict. */
  search_notes?: Line[];
  /** The `--set` overrides, one per line. */
  overrides?: string;
  /** The unit of the rates in the answer, such as `/h`. Unset means per second. */
  rate_unit?: string;
  /** The ceilings that `ceiling run` searched for. */
  ceilings?: { topology: string; ceiling: number | null; half_width: number | null }[];
  /** Results up to 0.4.0 have none. */
  tiles?: Tiles;
  [key: string]: unknown;
}

/** The results of a scenario, with its CSV tables by file name. */
export interface Results {
  name: string;
  question: string;
  manifest: Manifest;
  tables: Record<string, string>;
  /** `ceiling.svg`, if the scenario ran at several agent counts. */
  figure?: string;
  /** The same for a narrow screen. */
  narrow_figure?: string;
  /** The chart of a topology that does not recover from a stall. */
  recovery_figure?: string;
  /** The scenario as its author wrote it. */
  source?: string;
  /** Its sliders, if they are known without the simulator. */
  parameters?: Parameter[];
}

/** The simulator's summary of a valid scenario. */
export interface Contents {
  name: string;
  agents: number[];
  /** Whether the scenario omits `agents`, and no request waits for one. */
  agents_as_needed?: boolean;
  /** Whether it omits `agents`, and their number is the question. */
  asks_for_count?: boolean;
  agents_min: number;
  grows_with_agents: boolean;
  topologies: string[];
  /** Whether any topology has a hub, a queue or a log. */
  has_coordinator: boolean;
  /** It is unset if each run detects its own. */
  warm_up_s: number | null;
  /** The scenario with all defaults, as TOML. */
  resolved: string;
}

export interface PageData {
  version: string;
  metrics: Metric[];
  /** The latency components in display order, as pairs of metric name and label. */
  parts: [string, string][];
  results: Results[];
  /** The scenario of a page with a form. It is empty on the page of a result. */
  scenario: string;
  /** The cached runs of that scenario, with keys and contents in Base64. Its results and those of the templates are this simulator's own. */
  runs?: [key: string, bytes: string][];
  /** Whether results come from `ceiling watch`. */
  watches: boolean;
  /** The plan of `ceiling plan`, which replaces the results. */
  plan: PlanView | null;
}

/** The data of a page that opens the example in its form. `example.js` defines it. */
declare const CEILING_EXAMPLE: string | undefined;

export async function pageData(): Promise<PageData> {
  const packed = typeof CEILING_EXAMPLE === "string" ? CEILING_EXAMPLE : (document.getElementById("data")?.textContent ?? "");
  return JSON.parse(await unpackedText(packed.trim())) as PageData;
}

export function runsOf({ runs = [] }: PageData): Runs {
  return new Map(runs.map(([key, bytes]) => [atob(key), bytesOf(bytes)]));
}

function bytesOf(base64: string): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

async function gunzipped(bytes: Uint8Array<ArrayBuffer>): Promise<ArrayBuffer> {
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

/** The agent count of a load. Agents that come as needed have one load, so any count identifies it. */
export function countOf(atLoad: AtLoad): number {
  return atLoad.agent_count ?? 1;
}
