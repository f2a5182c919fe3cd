/** Browser tests of pages whose simulator and results come from different versions. */

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import type { PageData, Results } from "../src/data";
import { blank, violations } from "./browser";
import { ceiling, directory, edited, failingPlan, formPage, page, PROGRAM, read, withData, withOwnSimulator, write } from "./program";

const SCENARIO = `name = "small"
agents = [5, 40]
replicates = 2
duration = "400 s"
warm_up = "100 s"
ceiling = { agents_max = 100, precision = "10 %" }
topology = [{ name = "hub", coordination.hub = { cores = 1, result = "300 ms" } }]
`;
const LATER = "99.0.0-dev";
const WAIT = { timeout: 120_000 };

ceiling("run", write("small.toml", SCENARIO), "--out", "runs");
ceiling("run", "small.toml", "--set", "agent.send=20ms", "--out", "other_runs");
ceiling("find", "small.toml", "--out", "search");
page("runs.html", "runs");
page("search.html", "search");

/** The address of a copy of a page, with changed data. */
function changed(name: string, change: (data: PageData) => void): string {
  return edited(write("changed.html", read(name)), (html) => withData(html, change));
}

/** A page of a later version, whose results are changed by `change`. */
function later(name: string, change: (results: Results) => void = () => {}): string {
  return changed(name, (data) => {
    data.version = LATER;
    for (const results of data.results) {
      results.manifest.version = LATER;
      change(results);
    }
  });
}

/** Gives the results the numbers of a model in which messages cost more. */
function withOtherRuns(results: Results): void {
  results.tables["summary.csv"] = read("other_runs/summary.csv");
}

/** Opens a page, and waits until it has compared its simulator with its results. */
async function decided(address: string, finding: string): Promise<Page> {
  const shown = await blank(address);
  await shown.goto(address);
  await shown.locator(".agreement[data-finding]").waitFor({ state: "attached", ...WAIT });
  assert.equal(await shown.locator(".agreement").getAttribute("data-finding"), finding);
  return shown;
}

async function assertIsOff(shown: Page, note: RegExp): Promise<void> {
  assert.match(await shown.locator(".agreement.off").innerText(), note);
  assert.equal(await shown.locator(".sliders:visible, textarea:visible, .animation:visible, canvas:visible").count(), 0);
  assert.doesNotMatch(await shown.locator("main").innerText(), /simulated in your browser/);
}

async function assertSliderWorks(shown: Page): Promise<void> {
  await shown.locator(".sliders input").first().press("PageUp", WAIT);
  await shown.getByText(/simulated in your browser/).waitFor(WAIT);
}

test("a simulator of the same version agrees with runs and searches, and needs no note", async () => {
  for (const name of ["runs.html", "search.html"]) {
    const shown = await decided(changed(name, () => {}), "agrees");
    assert.ok(await shown.locator(".agreement").isHidden());
  }
});

test("a new version number and a new metric alone leave the sliders on, with a note", async () => {
  const address = later("runs.html", ({ tables }) => (tables["summary.csv"] += "hub,5,complete,later_ratio,1,0.5,0.1,2\n"));
  const shown = await decided(address, "agrees");
  assert.match(await shown.locator(".agreement").innerText(), /is older than the stored results\. It gave the same numbers/);
  await assertSliderWorks(shown);
  assert.ok(await shown.locator(".agreement").isVisible());
});

test("other numbers switch the simulator off, whichever version is newer", async () => {
  const shown = await decided(later("runs.html", withOtherRuns), "differs");
  await assertIsOff(shown, /is older than the stored results\. It gives other numbers/);
  assert.deepEqual(await violations(shown), []);
  const earlier = later("runs.html", (results) => {
    withOtherRuns(results);
    results.manifest.version = "0.1.0";
  });
  await assertIsOff(await decided(earlier, "differs"), /is newer than the stored results/);
  const same = changed("runs.html", ({ results }) => results.forEach(withOtherRuns));
  await assertIsOff(await decided(same, "differs"), /in this page gives other numbers/);
});

test("a key that the simulator does not know switches it off", async () => {
  const address = later("runs.html", ({ manifest }) => (manifest.resolved_scenario = `later_key = 1\n${manifest.resolved_scenario}`));
  await assertIsOff(await decided(address, "rejected"), /does not accept the stored scenario/);
});

test("a search with another ceiling, or one that cannot be repeated, switches an older simulator off", async () => {
  const otherCeiling = later("search.html", ({ tables }) => {
    tables["ceilings.csv"] = read("search/ceilings.csv").replace("hub,agents,,", "hub,agents,,1");
    delete tables["evaluations.csv"];
  });
  await assertIsOff(await decided(otherCeiling, "differs"), /other numbers/);
  ceiling("find", "small.toml", "--agents", "40", "--knob", "topology.coordination.hub.cores=1..8", "--out", "knob");
  await assertSliderWorks(await decided(page("knob.html", "knob"), "unrepeatable"));
  await assertIsOff(await decided(later("knob.html"), "unrepeatable"), /cannot repeat/);
});

test("a search that contradicts the stored ceiling is discarded, although the runs agree", async () => {
  const address = later("runs.html", ({ manifest }) => (manifest.ceilings = [{ topology: "hub", ceiling: 90, half_width: 1 }]));
  const shown = await decided(address, "agrees");
  await shown.getByRole("button", { name: "Find the ceiling" }).click();
  await shown.locator(".agreement.off").waitFor(WAIT);
  await assertIsOff(shown, /other numbers/);
});

test("a linked scenario gives way to results that the simulator contradicts", async () => {
  const link = `#scenario=${gzipSync(SCENARIO).toString("base64url")}`;
  const shown = await decided(later("runs.html", withOtherRuns) + link, "differs");
  await assertIsOff(shown, /other numbers/);
  assert.match((await shown.locator(".sentences").textContent()) ?? "", /^hub: supports/);
});

test("each of several results has its own decision", async () => {
  const address = changed("runs.html", ({ results }) => {
    const other = structuredClone(results[0] as Results);
    withOtherRuns(other);
    results.unshift(other);
  });
  const shown = await decided(address, "differs");
  await shown.getByLabel("Results", { exact: true }).selectOption("1");
  await shown.locator(".queue strong").waitFor(WAIT);
  await assertSliderWorks(shown);
});

test("a page without results says that its simulator is older, also next to an error", async () => {
  formPage("alone.html", SCENARIO);
  const address = changed("alone.html", (data) => Object.assign(data, { version: LATER, scenario: `later_key = 1\n${SCENARIO}` }));
  const shown = await decided(address, "unrelated");
  assert.match(await shown.locator(".agreement").innerText(), /is older than the command that wrote it/);
  await shown.getByText("The scenario did not run").waitFor(WAIT);
  assert.match(await shown.getByRole("alert").innerText(), /later_key[^]*older than the command, which may accept/);
});

test("a plan keeps its sliders only if the simulator repeats it", async () => {
  failingPlan("plan", "small.toml", "--scale", "10");
  await assertSliderWorks(await decided(later("plan/plan.html"), "agrees"));
  const other = changed("plan/plan.html", (data) => {
    data.version = LATER;
    assert.ok(data.plan?.plan.capacity);
    data.plan.plan.capacity.value += 1;
  });
  await assertIsOff(await decided(other, "differs"), /is older than the stored plan\. It gives other numbers/);
});

test("`watch` decides again after each save", async (context) => {
  const server = spawn(PROGRAM, ["watch", write("watched.toml", SCENARIO)], { cwd: directory });
  context.after(() => server.kill());
  let printed = "";
  while (!printed.includes(" shows ")) printed += String((await once(server.stderr, "data"))[0]);
  const address = /http:\S+/.exec(printed)?.[0] ?? "";
  const shown = await blank(address);
  await shown.route(`${address}**`, async (route) => {
    const response = await route.fetch();
    const body = await response.text();
    // With this seed, the command seems to compute other numbers than the simulator.
    await route.fulfill({ response, body: route.request().url() === address ? withOwnSimulator(body) : body.replaceAll("seed = 77", "seed = 78") });
  });
  await shown.goto(address);
  const agrees = () => shown.locator('.agreement[data-finding="agrees"]').waitFor({ state: "attached", ...WAIT });
  await agrees();
  write("watched.toml", `seed = 77\n${SCENARIO}`);
  await shown.locator(".agreement.off").waitFor(WAIT);
  await assertIsOff(shown, /other numbers/);
  write("watched.toml", `seed = 2\n${SCENARIO}`);
  await agrees();
  await assertSliderWorks(shown);
  await shown.unrouteAll({ behavior: "ignoreErrors" });
  await shown.close();
});
