/** Simulates the demands and the curves of reuse from which the page estimates: `measure SIMULATOR.wasm OUT.json`. */

import { readFileSync, writeFileSync } from "node:fs";
import type { Results } from "../src/data";
import type { Measured, SharingPoint } from "../src/estimate/measured";
import { FRAMEWORKS, FRAMEWORKS_WITH_DATABASE, QUERIES, SHARING_TABLES } from "../src/form/presets";
import { ScenarioDocument } from "../src/form/document";
import { rowsOf } from "../src/study";
import { field, loaded } from "./assets";

const RATES_HZ = [0.1, 0.5, 2, 6, 18, 50, 150, 450];
const SOLVE_S = [0.5, 2, 6, 15, 40, 150];
const PAUSE_S = 20;
const LIFETIME_S = 60;

/** A curve ends where its runs would need more users than this. */
const USER_COUNT_MAX = 30_000;

/** The requests that a run measures, unless that takes longer than ten hours or less than three cycles of solving and expiry. */
const REQUEST_COUNT = 12_000;

/** No resource saturates with this many. */
const CORES = 64;

const [source = "", target = ""] = process.argv.slice(2);
const ask = await loaded(readFileSync(source));
const significant = (value: number) => Number(value.toPrecision(4));

/** Runs the example with `changes`, and returns its metrics and the CPU time of a request at each station. */
function simulated(changes: Record<string, unknown>): { metric(name: string): number; cpuS(station: string): number } {
  const scenario = ScenarioDocument.of(readFileSync("example.toml", "utf8"));
  for (const [key, value] of Object.entries({ replicates: 1, drain: "0 s", "hosts.cores": CORES, "topology[1]": undefined, "topology[0].database": undefined, ...changes })) {
    if (value === undefined) scenario?.remove(key);
    else scenario?.set(key, value);
  }
  const { manifest, tables } = field<Results>(ask, { ask: "run", text: scenario?.text }, "results");
  const summary = rowsOf(tables["summary.csv"]);
  const resolved = ScenarioDocument.of(manifest.resolved_scenario ?? "");
  const metric = (name: string) => Number(summary.find((row) => row["metric"] === name)?.["mean"]);
  const cpuS = (station: string) => {
    const bar = manifest.tiles?.rows[0]?.loads?.[0]?.bars.find((one) => one.station === station);
    return bar ? significant((bar.ratio * (resolved?.number(bar.key ?? "") ?? NaN)) / metric("throughput_hz")) : 0;
  };
  return { metric, cpuS };
}

const HUB = { hub: { cores: CORES } };
const withoutFramework = (coordination: object) => ({ "workload.result": { cpu: "0 s" }, "topology[0].coordination": coordination });

function requestS(coordination: object): number[] {
  return ["hub", "host"].map(simulated({ ...withoutFramework(coordination), duration: "1 h" }).cpuS);
}

/** Each request pays for one call. `hubS` is what the hub spends on a request without a framework. */
function callS(preset: string, hubS: number): number[] {
  const database = preset in FRAMEWORKS_WITH_DATABASE ? { cores: CORES } : undefined;
  const { cpuS } = simulated({ "workload.result.preset": preset, "workload.result.calls": 1, "topology[0].coordination": HUB, "topology[0].database": database, duration: "1 h" });
  return [significant(cpuS("hub") - hubS), cpuS("database")];
}

function sharingPoint(learning: object, preset: string, solveS: number, hz: number, hostS: number): SharingPoint {
  const warmUpS = 180 + 3 * solveS;
  const { metric, cpuS } = simulated({
    ...withoutFramework({ independent: {} }),
    "topology[0].learning": learning,
    "workload.queries.preset": preset,
    "body[0].do[0].loop[0].time.lognormal.mean": `${solveS / 4} s`,
    agents: [Math.ceil(hz * (PAUSE_S + solveS))],
    warm_up: `${warmUpS} s`,
    duration: `${warmUpS + Math.round(Math.min(36_000, Math.max(3 * (LIFETIME_S + solveS), REQUEST_COUNT / hz)))} s`,
  });
  // The page takes the logarithm of the reuse.
  const reuseRatio = Math.max(1e-4, metric("reuse_ratio"));
  return [metric("throughput_hz"), reuseRatio, cpuS("host") - hostS, cpuS("shared_store")].map(significant) as SharingPoint;
}

function byName<Value>(names: string[], value: (name: string) => Value): Record<string, Value> {
  return Object.fromEntries(names.map((name) => [name, value(name)]));
}

const hubS = requestS(HUB);
const independentS = requestS({ independent: {} });
const curve = (sharing: string, preset: string, solveS: number) =>
  RATES_HZ.filter((hz) => hz * (PAUSE_S + solveS) <= USER_COUNT_MAX)
    .map((hz) => sharingPoint({ [sharing]: SHARING_TABLES[sharing] }, preset, solveS, hz, independentS[1] ?? 0));
const measured: Measured = {
  callS: byName(Object.keys(FRAMEWORKS), (preset) => callS(preset, hubS[0] ?? 0)),
  requestS: { hub: hubS, independent: independentS },
  solveS: SOLVE_S,
  curves: byName(Object.keys(SHARING_TABLES), (sharing) => byName(Object.keys(QUERIES), (preset) => SOLVE_S.map((solveS) => curve(sharing, preset, solveS)))),
};
// Each innermost list stays on one line.
writeFileSync(target, `${JSON.stringify(measured, null, 1).replace(/\[[^[\]{]*\]/g, (list) => list.replace(/\s+/g, ""))}\n`);
