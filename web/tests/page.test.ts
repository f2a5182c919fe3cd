/** Browser tests: the page opens from disk, draws its charts, and is accessible. */

import assert from "node:assert/strict";
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Page } from "playwright-core";
import { answered, assertIsOneScreen, numberIn, opened, queues, values, violations } from "./browser";
import { ceiling, directory, edited, failingPlan, page, read, ROOT, withOwnSimulator, write } from "./program";

const results = (name: string) => join(ROOT, "results", name);

/** The answer next to the sliders, which must be on the screen. */
async function answerInView(shown: Page, part = ".pinned"): Promise<string> {
  const answer = shown.locator(part).first();
  const box = await answer.boundingBox();
  assert.ok(box && box.y >= 0 && box.y + box.height <= (shown.viewportSize()?.height ?? 0), JSON.stringify(box));
  return answer.innerText();
}

/** The page of the headline scenario, from its cheapest runs. */
function headline(): string {
  const few = ["--agents", "10,100,1000", "--replicates", "2", "--set", "expect=[]", "--set", "claim=[]"];
  ceiling("run", join(ROOT, "scenarios/examples/one_process.toml"), ...few, "--out", "headline");
  return page("headline.html", "headline");
}

const address = page("hub.html", results("hub_ceiling"), results("hub_ceiling_ceilings"));

const SMALL = `agents = [10, 100]
replicates = 2
duration = "5 min"
workload.result.cpu = "200 ms"
topology = [{ name = "hub", coordination.hub.cores = 1 }]
`;
ceiling("run", write("small.toml", SMALL), "--out", "small");
const small = page("small.html", "small");

const recording = join(ROOT, "tests/data/recordings/langgraph_openinference_6users.jsonl.gz");
const prices = "workload.prices={input_per_million=0.15,output_per_million=0.6}";
const plan = failingPlan("plan", recording, "--scale", "3", "--replicates", "3", "--set", prices);

test("a plan leads with its verdict, and has all its parts", async () => {
  const shown = await opened(plan);
  assert.match((await shown.locator(".answer").first().textContent()) ?? "", /^No: the system does not support 18 users/);
  const titles = await shown.locator("h2").allTextContents();
  const evidence = ["Load", "Requirements at the target", "Checks of the forecast", "Latency against load", "Cost against load", "Limits, by headroom"];
  assert.deepEqual(titles.slice(0, 7), ["What to change", ...evidence]);
  assert.match(await shown.getByRole("region", { name: "What to change" }).innerText(), /The target needs \d+ requests, .* at once/);
  const checks = shown.getByRole("region", { name: "Checks of the forecast" });
  assert.equal(await checks.locator(".holds").count(), 4);
  assert.match(await checks.locator(".does_not_hold").innerText(), /reached.*handle only 4\..*To check: Run ceiling probe/s);
  assert.match(await shown.locator(".labeled", { hasText: /^Why/ }).innerText(), /4 slots × 80 % ÷/);
  // Only the result of a sum has a fraction of a user.
  assert.doesNotMatch(await shown.locator("main").innerText(), /(?<!= \d*)\d\.\d+ users/);
  assert.match((await shown.locator(".waterfall").first().textContent()) ?? "", /gpt-4o-mini/);
  assert.ok(titles.includes("Backtest"), String(titles));
  for (const chart of await shown.locator(".chart").all()) assert.match((await chart.textContent()) ?? "", /today: 6.*target: 18.*capacity: /);
  assert.match((await shown.locator(".bottleneck").textContent()) ?? "", /provider \(calls\)/);
  assert.equal(await shown.locator(".waterfall").count(), 2);
});

test("the sliders of a plan simulate the imported system", async () => {
  const shown = await opened(failingPlan("stated", recording, "--scale", "3", "--replicates", "3", "--no-other-limits"));
  await shown.getByRole("slider", { name: "provider.concurrency" }).focus();
  await shown.keyboard.press("End");
  await shown.locator(".banner.yes").waitFor({ timeout: 120_000 });
  assert.match(await answerInView(shown), /^Yes: /);
  await shown.getByText("you state that there is no other limit").waitFor();
  await shown.getByRole("button", { name: "Back to the stored plan" }).click();
  await shown.locator(".banner.no").waitFor();
});

test("all charts are drawn, and the answer comes first", async () => {
  const shown = await opened(address);
  assert.match((await answered(shown))[0]?.[0] ?? "", /^200 ± \d agents/);
  assert.match(await answerInView(shown, ".headline"), /^ceiling\s+200/);
  assert.equal(await shown.locator(".answer", { hasText: /^hub: supports 200/ }).count(), 1);
  const charts = shown.locator(".further .chart");
  assert.equal(await charts.count(), existsSync(join(results("hub_ceiling"), "timeline.csv")) ? 4 : 3);
  for (const chart of await charts.all()) {
    assert.ok((await chart.locator("svg path").count()) > 5, await chart.getAttribute("aria-label") ?? "");
  }
});

test("the overview chart follows the sliders, and overrides and the timeline are shown", async () => {
  const scenario = `agents = [10, 30]
duration = "200 s"
topology = [{ name = "hub", coordination.hub = {} }, { name = "peer", coordination.peer = {} }]
`;
  ceiling("run", write("changed.toml", scenario), "--set", "agent.send=1ms", "--out", "changed");
  const shown = await opened(page("changed.html", "changed"));
  const figure = shown.locator("img");
  assert.ok((await figure.evaluate((image: HTMLImageElement) => image.naturalWidth)) > 0);
  assert.ok(((await figure.boundingBox())?.y ?? 0) > ((await shown.locator(".sliders").boundingBox())?.y ?? Infinity));
  assert.match(await shown.getByLabel("Scenario", { exact: true }).inputValue(), /send = "1 ms"/);
  assert.match((await shown.locator(".more .note").textContent()) ?? "", /--set '?agent.send=1ms/);
  await shown.getByLabel("Quantity").selectOption("in_progress_count");
  assert.equal(await shown.getByRole("img", { name: /^tasks in progress against simulated time/ }).count(), 1);
});

test("the starter's page has one screen with sliders for its limits, and its editor has the user's file", async () => {
  ceiling("init", "mine.toml");
  ceiling("run", "mine.toml", "--out", "mine");
  for (const one of [edited("mine/report.html", withOwnSimulator), page("mine.html", "mine")]) {
    const shown = await opened(one);
    assert.equal(await shown.getByLabel("Scenario", { exact: true }).inputValue(), read("mine.toml"));
    await assertIsOneScreen(shown);
    assert.equal(await shown.getByRole("slider", { name: /^database cores/ }).count(), 2);
    assert.deepEqual(await shown.locator(".lifts span").allTextContents(), ["hub cores", "hub cores (hub with routing)"]);
  }
  const onPhone = (await opened(page("mine.html", "mine"), { width: 390 })).locator(".figure");
  const scale = await onPhone.evaluate((image: HTMLImageElement) => image.width / image.naturalWidth);
  assert.ok(scale > 0.75, `the chart is shown at ${scale} of its size`);
});

test("a topology can be hidden, and another metric can be selected", async () => {
  const shown = await opened(address);
  const chart = shown.locator(".further .chart").nth(1);
  const drawn = () => chart.locator('svg path[stroke="#9457E0"]').count();
  assert.ok((await drawn()) > 0);
  await shown.getByLabel("hub", { exact: true }).uncheck();
  await shown.waitForFunction(() => !document.querySelectorAll('.further .chart')[1]?.querySelector('path[stroke="#9457E0"]'));
  assert.ok((await shown.getByLabel("Metric", { exact: true }).locator("option").count()) <= 7);
  await shown.getByLabel("More metrics").check();
  await shown.getByLabel("Metric", { exact: true }).selectOption("hub_cpu_ratio");
  assert.match((await chart.getAttribute("aria-label")) ?? "", /^hub CPU against/);
});

test("a slider reruns the scenario, and the stored results can be restored", async () => {
  const shown = await opened(small);
  const stored = await answered(shown);
  await shown.locator(".sliders input").first().evaluate((slider: HTMLInputElement) => {
    slider.value = "3";
    slider.dispatchEvent(new Event("input"));
  });
  // The hub now has four cores.
  assert.deepEqual(await shown.locator(".badge").allTextContents(), ["estimate"]);
  assert.ok(Math.abs(numberIn((await values(shown))[0]?.[0]) / numberIn(stored[0]?.[0]) - 4) < 0.2);
  await shown.locator(".sliders input").first().focus();
  await shown.keyboard.press("PageUp");
  await shown.getByText("These results were simulated in your browser.").waitFor({ timeout: 120_000 });
  assert.match((await shown.locator(".command").textContent()) ?? "", /^ceiling run .* --set '/);
  const changed = await answered(shown);
  assert.notDeepEqual(changed, stored);
  assert.deepEqual(await answered(await opened(shown.url())), changed);
  await shown.getByRole("button", { name: "Back to the stored results" }).click();
  assert.deepEqual(await answered(shown), stored);
});

test("a sweep is drawn against any of its dimensions", async () => {
  const few = ["--agents", "10,20", "--replicates", "2", "--set", "expect=[]", "--set", "claim=[]"];
  ceiling("run", join(ROOT, "scenarios/examples/poisoned_outcomes.toml"), ...few, "--out", "sweep");
  const shown = await opened(page("sweep.html", "sweep"));
  const drawn = async () => (await shown.locator('.further[aria-busy="false"] .chart').first().getAttribute("aria-label")) ?? "";
  assert.match(await drawn(), /against knowledge.misleading.share/);
  await shown.getByLabel("knowledge.aggregate", { exact: true }).selectOption("reputation");
  await drawn();
  assert.equal(await shown.locator(".topologies input").count(), 2);
  await shown.getByLabel("X axis", { exact: true }).selectOption("agents");
  assert.match(await drawn(), /against agents/);
});

test("a backlog is judged by its deadline, not by agent utilization", async () => {
  ceiling("run", join(ROOT, "scenarios/questions/03_gone_by_nine.toml"), "--out", "backlog");
  const shown = await opened(page("backlog.html", "backlog"));
  assert.match((await shown.locator(".answer").first().textContent()) ?? "", /^workers: 90 agents are enough for a deadline of 1 h/);
});

test("the hub's queue is empty below the ceiling and grows above it, while the peers have none", async () => {
  const one = headline();
  ceiling("report", "headline", "--out", "as_written.html");
  assert.ok(statSync(join(directory, "as_written.html")).size < 4e6);
  const shown = await opened(one, { reducedMotion: "no-preference" });
  const card = (name: string) => shown.locator(".card", { has: shown.getByRole("heading", { name, exact: true }) });
  const meanQueue = async (name: string) => {
    await card(name).scrollIntoViewIfNeeded();
    await card(name).locator('.picture[aria-busy="false"]').waitFor();
    return numberIn(await card(name).locator(".queue .quiet").innerText());
  };
  const load = shown.getByRole("slider", { name: "Number of agents" });
  await load.press("End");
  assert.match(await card("central hub").locator(".standing").innerText(), /does not support 1,000 agents/);
  const [ofHub, ofPeers] = [await meanQueue("central hub"), await meanQueue("outcome routing")];
  assert.ok(ofHub > 600 && ofPeers < 10, `${ofHub}, ${ofPeers}`);
  await load.press("Home");
  assert.match(await card("central hub").locator(".standing").innerText(), /✓ supports 10 agents/);
  assert.ok((await meanQueue("central hub")) < 0.1);
});

test("on a phone, the ceiling stays in view and follows the work for each result", async () => {
  const shown = await opened(small, { width: 390 });
  const brief = shown.locator(".brief");
  const before = numberIn(await brief.innerText());
  await shown.getByRole("slider", { name: "CPU time per result" }).press("End");
  await answered(shown);
  await shown.locator(".curve").scrollIntoViewIfNeeded();
  assert.ok(numberIn(await brief.innerText()) < before / 5, await brief.innerText());
  assert.ok(((await brief.boundingBox())?.y ?? -1) >= 0);
});

test("nothing overflows, and no accessibility rule is violated", async () => {
  const brief = ["--replicates", "2", "--set", "expect=[]", "--set", "claim=[]"];
  ceiling("run", join(ROOT, "scenarios/examples/polling_rate.toml"), ...brief, "--out", "polling");
  ceiling("run", join(ROOT, "scenarios/every_topology.toml"), ...brief, "--agents", "10,30,100", "--out", "every");
  const pages = [plan, address, page("all.html", "every", "polling")];
  for (const one of pages) {
    for (const settings of [{ width: 390 }, { width: 1400, colorScheme: "dark" as const }]) {
      const shown = await opened(one, settings);
      if (one === address) await queues(shown);
      const overflow = await shown.evaluate(() => document.documentElement.scrollWidth - innerWidth);
      assert.ok(overflow <= 0, `${one} at ${settings.width}: ${overflow} pixels too wide`);
      assert.deepEqual(await violations(shown), [], `${one} at ${settings.width}`);
    }
  }
});

test("markup in a scenario is shown as text", async () => {
  const markup = "</script><img src=x onerror=alert(1)>\\\"'&amp;";
  const scenario = `name = "markup"
question = "${markup}"
agents = [2, 4]
replicates = 2
duration = "100 s"
warm_up = "10 s"
[[topology]]
name = "${markup}"
coordination.hub = {}
[[claim]]
says = "${markup}"
source = "${markup}"
metric = "throughput"
topology = "${markup}"
above = "1 /s"
`;
  ceiling("run", write("markup.toml", scenario), "--out", "markup");
  const shown = await opened(page("markup.html", "markup"));
  assert.equal(await shown.locator("img:not(.figure)").count(), 0);
  const heading = "</script><img src=x onerror=alert(1)>\"'&amp;";
  assert.equal(await shown.locator("h1").textContent(), heading);
  assert.equal(await shown.title(), heading);
});
