/** Compares the page's estimates with long runs, at the estimated ceiling. */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import example from "../example.toml";
import { field } from "../scripts/assets";
import type { Bar, Manifest, Results } from "../src/data";
import { estimateOfAnswer } from "../src/estimate/of_answer";
import { estimateOfForm } from "../src/estimate/of_form";
import { valuesOf } from "../src/estimate/values";
import { ScenarioDocument } from "../src/form/document";
import { FRAMEWORKS, FRAMEWORKS_WITH_DATABASE, QUERIES, SHARING_TABLES } from "../src/form/presets";
import { ceiling, read, simulator, write } from "./program";

const SEED_COUNT = process.env["CEILING_TEST_FORM"] === "full" ? 40 : 1;

/** The noise of a utilization is then about 0.5 %. */
const REQUEST_COUNT = 40_000;

const ask = await simulator();

const values = (text: string, set: string[] = []) => valuesOf({ text, set })!;

function rows(text: string) {
  ceiling("run", write("estimated.toml", text), "--out", "estimated");
  return (JSON.parse(read("estimated/manifest.json")) as Manifest).tiles!.rows;
}

function randomScenario(seed: string, queries: string | undefined): ScenarioDocument {
  const bytes = [...createHash("sha512").update(seed).digest()];
  const oneOf = <Value>(all: Value[]) => all[bytes.pop()! % all.length]!;
  const scenario = ScenarioDocument.of(example)!;
  const framework = oneOf(Object.keys(FRAMEWORKS));
  const cores = oneOf([1, 1, 2, 4]);
  const callCount = oneOf([1, 2, 5, 12, 30]);
  const pauseS = oneOf([0, 5, 30, 90]);
  const sharing = oneOf(Object.keys(SHARING_TABLES));
  scenario.remove("topology[1]");
  scenario.set("workload.result.preset", framework);
  scenario.set("body[0].do[0].count", callCount);
  scenario.set("body[0].do[0].loop[0].time.lognormal.mean", `${oneOf([0.5, 2.5, 8])} s`);
  scenario.set("workload.arrivals.closed.think", pauseS ? { exponential: { mean: `${pauseS} s` } } : "0 s");
  if (oneOf([true, false])) scenario.set("topology[0].coordination.hub.cores", cores);
  else for (const [key, value] of [["topology[0].coordination", { independent: {} }], ["hosts.cores", cores]] as const) scenario.set(key, value);
  if (framework in FRAMEWORKS_WITH_DATABASE) scenario.set("topology[0].database.cores", oneOf([1, 2, 8]));
  else scenario.remove("topology[0].database");
  for (const [key, value] of oneOf([[], [], [["requests", 600]], [["tokens", 9e6]], [["requests", 5000], ["tokens", 2e7]]])) scenario.set(`provider.${key}_per_minute`, value);
  if (!queries) return scenario;
  scenario.set("workload.queries.preset", queries);
  scenario.set("topology[0].learning", { [sharing]: SHARING_TABLES[sharing] });
  if (oneOf([false, false, true])) scenario.set("workload.result.calls", callCount);
  return scenario;
}

/** The first state of this name that has an estimate, and whose ceiling a browser can simulate. */
function simulable(name: string, queries: string | undefined) {
  for (let attempt = 0; ; attempt += 1) {
    const scenario = randomScenario(`${name} ${attempt}`, queries);
    const found = estimateOfForm(values(scenario.text), 0, 1)?.ceiling;
    if (found && found.agentCount >= 5 && found.agentCount <= 20_000) return { scenario, found };
  }
}

for (const queries of [undefined, ...Object.keys(QUERIES)]) {
  for (let seed = 1; seed <= SEED_COUNT; seed += 1) {
    const name = `state ${seed} ${queries ? `that shares ${queries}` : "without sharing"}`;
    test(`the estimate for ${name} agrees with a long run`, (context) => {
      const { scenario, found } = simulable(name, queries);
      const agentCount = Math.round(found.agentCount);
      const cycleS = found.agentCount / found.hz;
      const warmUpS = Math.ceil(180 + 6 * cycleS);
      const durationS = warmUpS + Math.ceil(Math.max(120, cycleS, REQUEST_COUNT / found.hz));
      const { bars } = estimateOfForm(values(scenario.text), 0, agentCount)!;
      for (const [key, value] of Object.entries({ agents: [agentCount], replicates: 1, warm_up: `${warmUpS} s`, duration: `${durationS} s` })) scenario.set(key, value);
      const simulated = field<Results>(ask, { ask: "run", text: scenario.text }, "results").manifest.tiles!.rows[0]!.loads![0]!.bars;
      const error = (bar: Bar) => bar.ratio / simulated.find((one) => one.name === bar.name)!.ratio - 1;
      // With reuse, a utilization grows more slowly than the users, so its error moves the ceiling by more.
      const [own, lighter] = [bars, estimateOfForm(values(scenario.text), 0, 0.9 * agentCount)!.bars].map((all) => all.find((bar) => bar.name === found.bottleneck.name)!);
      const slope = Math.log(lighter!.ratio / own!.ratio) / Math.log(0.9);
      const errors = [...bars.filter(({ ratio }) => ratio > 0.05).map(error), (1 + error(own!)) ** (-1 / slope) - 1];
      const worst = errors.reduce((one, other) => (Math.abs(other) > Math.abs(one) ? other : one));
      context.diagnostic(`${agentCount} users, ${found.bottleneck.name}, slope ${slope.toFixed(2)}: ${(100 * worst).toFixed(1)} %`);
      assert.ok(Math.abs(worst) <= (queries ? 0.1 : 0.03), scenario.text);
      assert.ok(simulated.every(({ name, ratio }) => ratio < 0.05 || bars.some((bar) => bar.name === name) || name.startsWith("inbox")));
    });
  }
}

test("a scenario that the measured demands do not cover has no estimate", () => {
  assert.ok(estimateOfForm(values(example), 1, 500));
  for (const change of ["workload.result.history=200", "knowledge.time_to_live=1 h", "topology[1].database.count=2", "provider.concurrency=10", "workload.result.calls=9"]) {
    assert.equal(estimateOfForm(values(example, [change]), 1, 500), undefined, change);
  }
});

test("an answer moves with a size and a CPU time, but not with another value", () => {
  const text = `agents = [50]
replicates = 2
duration = "20 min"
workload = { task.solve = "10 s", arrivals.closed.think = "0 s", result = { cpu = "100 ms", database_cpu = "60 ms" } }
topology = [{ name = "hub", coordination.hub.cores = 1, database.cores = 1 }]`;
  const row = rows(text)[0]!;
  const answered = { row, atLoad: row.loads![0]!, values: values(text), resolved: values(text), written: new Map() };
  const estimate = (...set: string[]) => estimateOfAnswer(answered, values(text, set), 0);
  for (const [set, bottleneck, expected] of [
    [["topology[0].coordination.hub.cores=4"], "database CPU", (0.8 / 0.06) * 10.3],
    [["workload.result.cpu=0.08 s"], "hub CPU", (0.8 / 0.08) * 10.3],
  ] as const) {
    const found = estimate(...set)!.ceiling!;
    assert.equal(found.bottleneck.name, bottleneck);
    assert.ok(Math.abs(found.agentCount / expected - 1) < 0.03, `${found.agentCount} for ${set}`);
  }
  assert.equal(estimate("workload.task.solve=5 s"), undefined);
});
