/** Checks that the simulator, built from the current sources, and the CLI give identical results. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { csvParse } from "d3-dsv";
import { ceiling, read, ROOT, simulator, write } from "./program";

const ask = await simulator();

/** A random integer from `low` to `high`, which differs between test runs. */
function randomInteger(low: number, high: number): number {
  return low + Math.floor(Math.random() * (high - low + 1));
}

/** Runs both and compares their summaries and digests. Expectations are removed, because they need the scenario's own agent counts. */
function compare(file: string, set: string[]): void {
  const [text = ""] = readFileSync(join(ROOT, "scenarios", file), "utf8").split("[[expect]]");
  write("scenario.toml", text);
  ceiling("run", "scenario.toml", "--out", "native", "--fresh", ...set.flatMap((change) => ["--set", change]));
  const answer = ask({ ask: "run", text, set });
  assert.equal(answer["mistakes"], undefined, `${file} with ${set}`);
  const { tables } = answer["results"] as { tables: Record<string, string> };
  assert.equal(tables["summary.csv"], read("native/summary.csv"), `${file} with ${set}`);
  assert.deepEqual(answer["digests"], csvParse(read("native/runs.csv")).map((run) => run["digest"]), `${file} with ${set}`);
}

test("scenarios give the same results as in the CLI", () => {
  const files = ["hub_ceiling", "human_gate", "claims/hub_crash", "examples/shared_lock", "claims/race_on_a_booking", "claims/fan_out_and_join"];
  for (const file of files) {
    const size = randomInteger(20, 60);
    compare(`${file}.toml`, [`seed=${randomInteger(1, 1_000_000)}`, "replicates=2", `agents=[${size}]`]);
  }
});

test("slider overrides give the same results as in the CLI", () => {
  for (let turn = 0; turn < 3; turn += 1) {
    const result = `topology[0].coordination.hub.result.exponential.mean=${randomInteger(20, 900)} ms`;
    const cores = `topology[0].coordination.hub.cores=${randomInteger(1, 16)}`;
    compare("hub_ceiling.toml", [result, cores, "replicates=2", `agents=[${randomInteger(1, 400)}]`]);
  }
});

test("a search finds the same ceilings as in the CLI", () => {
  const text = readFileSync(join(ROOT, "scenarios/hub_ceiling.toml"), "utf8");
  const set = [`seed=${randomInteger(1, 1000)}`];
  write("searched.toml", text);
  ceiling("find", "searched.toml", "--out", "ceilings", "--fresh", "--set", set[0] ?? "");
  const { tables } = ask({ ask: "find", text, set })["results"] as { tables: Record<string, string> };
  assert.equal(tables["ceilings.csv"], read("ceilings/ceilings.csv"));
});

test("errors have the same locations as in the CLI", () => {
  const answer = ask({ ask: "check", text: "agents = [10]\nduration = \"10 parsecs\"\n[[topology]]\nname = \"hub\"\n" });
  assert.match(String(answer["mistakes"]), /scenario:2:12[^]*parsecs/);
});
