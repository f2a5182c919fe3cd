/** Browser tests of `index.html`, as a clone has it: from a `file:` address, offline, and with the committed simulator. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import { pageTemplates } from "../scripts/templates";
import { answered, assertIsOneScreen, blank, design, enter, numberIn, opened, queues, values, violations } from "./browser";
import { ceiling, directory, formPage, page, ROOT } from "./program";

const INDEX = `file://${join(ROOT, "index.html")}`;

const fileOf = (shown: Page) => shown.getByLabel("Scenario", { exact: true }).inputValue();

function assertIsNear(text: string | undefined, expected: number): void {
  assert.ok(Math.abs(numberIn(text) / expected - 1) < 0.08, `${text} is not ${expected}`);
}

async function withOneDesign(): Promise<Page> {
  const shown = await opened(INDEX);
  await design(shown, 2).getByRole("button", { name: "Remove" }).click();
  return shown;
}

test("the first answer needs no simulator, and the command writes the same page", async () => {
  ceiling("report", "--site", "site");
  const answers = [];
  for (const address of [INDEX, `file://${join(directory, "site/index.html")}`]) {
    const shown = await blank(address);
    await shown.addInitScript(() => (WebAssembly.compile = () => new Promise(() => {})));
    await shown.goto(address);
    answers.push(await answered(shown));
    assert.equal(await fileOf(shown), readFileSync("example.toml", "utf8"));
  }
  // Four calls cost one core 70.6 ms, and a user's cycle takes 32 s.
  assertIsNear(answers[0]?.[0]?.[0], (0.8 / 0.0706) * 32);
  assert.deepEqual(answers[0], answers[1]);
});

test("one screen has everything, at both widths without overflow, and no accessibility rule is violated", async () => {
  for (const settings of [{ width: 1366 }, { width: 390, colorScheme: "dark" as const }]) {
    const shown = await opened(INDEX, settings);
    if (settings.width > 1000) await assertIsOneScreen(shown);
    await queues(shown);
    assert.equal(await shown.getByRole("slider", { name: "Simulated time" }).inputValue(), "1000");
    assert.ok(await shown.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    assert.deepEqual(await violations(shown), []);
    await shown.getByRole("button", { name: "Play" }).click();
    await shown.getByRole("button", { name: "Pause" }).waitFor();
  }
});

test("a moving slider gives an estimate without the simulator, and only for the design that it changes", async () => {
  const shown = await blank(INDEX);
  await shown.addInitScript(() => (WebAssembly.compile = () => new Promise(() => {})));
  await shown.goto(INDEX);
  const [, before] = await answered(shown);
  await design(shown, 1).getByRole("slider", { name: "Hub processes" }).evaluate((slider: HTMLInputElement) => {
    slider.value = slider.max;
    slider.dispatchEvent(new Event("input"));
  });
  const [[users, bottleneck] = [], after] = await values(shown);
  assertIsNear(users, ((0.8 * 4) / 0.0588) * 32);
  assert.deepEqual([bottleneck, after], ["database CPU", before]);
  assert.deepEqual(await shown.locator(".badge").allTextContents(), ["estimate"]);
  assert.match(await shown.locator(".standing").first().innerText(), /^✓ supports 500 users/);
  assert.deepEqual(await shown.locator(".lifts span").allTextContents(), ["Database cores", "Hub processes"]);
  // A link has an answer as soon.
  await enter(design(shown, 1), "Hub processes", 32);
  await enter(shown, "Model calls per request", 8);
  await shown.waitForURL(({ hash }) => hash !== "" && gunzipSync(Buffer.from(hash.slice("#scenario=".length), "base64url")).includes("count = 8"));
  await shown.reload();
  await shown.locator(".badge").first().waitFor();
  assertIsNear((await values(shown))[0]?.[0], ((0.8 * 4) / 0.1176) * 44);
});

test("the simulation confirms an estimate, and Back and a reload need none", async () => {
  const shown = await opened(INDEX);
  const first = await answered(shown);
  await enter(design(shown, 1), "Hub processes", 8);
  const second = await answered(shown);
  assertIsNear(second[0]?.[0], ((0.8 * 4) / 0.0588) * 32);
  assert.deepEqual([second[1], await shown.locator(".badge").count()], [first[1], 0]);
  await enter(shown, "Users", 200);
  await answered(shown);
  await shown.addInitScript(() => (WebAssembly.compile = () => new Promise(() => {})));
  await shown.goBack();
  await shown.reload();
  assert.deepEqual(await answered(shown), second);
  await shown.goBack();
  await shown.waitForFunction(() => document.querySelector<HTMLInputElement>(".design input")?.value === "1");
  assert.deepEqual(await answered(shown), first);
});

test("under a latency goal, the old ceiling stays until the new one is confirmed", async () => {
  const shown = await withOneDesign();
  const [[before] = []] = await answered(shown);
  await shown.getByRole("slider", { name: /Latency goal/ }).evaluate((slider: HTMLInputElement) => {
    slider.value = "30";
    slider.dispatchEvent(new Event("input"));
  });
  assert.deepEqual([(await values(shown))[0]?.[0], await shown.locator(".badge").innerText()], [before, "old"]);
  // Four calls of 3 s take 17 s at the 95th percentile.
  await enter(shown, /Latency goal/, 10);
  assert.doesNotMatch((await answered(shown))[0]?.[0] ?? "", /^≈ \d{3}/);
});

test("routing lifts the ceiling of a hub only if a reused answer skips the CPU time", async () => {
  const shown = await opened(INDEX);
  const ceilings = async () => (await answered(shown)).map(([users]) => numberIn(users));
  const [alone = 0, skipping = 0] = await ceilings();
  await shown.getByRole("switch").uncheck();
  const [same = 0, paying = 0] = await ceilings();
  assert.ok(skipping > 1.1 * alone && Math.abs(same / alone - 1) < 0.05 && paying < same, `${alone}, ${skipping}, ${same}, ${paying}`);
});

test("under a quota, sharing lifts the ceiling and makes answers wrong, and the picture has the calls that wait", async () => {
  const shown = await opened(INDEX);
  await enter(shown, "Quota, calls/min", 2000);
  const [alone = [], sharing = []] = await answered(shown);
  assertIsNear(alone[0], ((0.8 * 2000) / 60 / 4) * 32);
  assert.ok(numberIn(sharing[0]) > numberIn(alone[0]) && numberIn(sharing[7]) > 0, String(sharing));
  assert.match(await shown.locator(".lifts").innerText(), /Quota, calls/);
  await queues(shown);
  // The quota lets 8.3 requests/s pass, which keeps 267 of the 500 users moving.
  const caption = await shown.locator(".queue").first().innerText();
  assertIsNear(/waiting for the provider \(mean (\d+)/.exec(caption)?.[1], 500 - (2000 / 60 / 4) * 32);
});

test("a fault plays until it is normal, and a link holds the whole state", async () => {
  const shown = await withOneDesign();
  await enter(shown, "Users", 150);
  const effect = async (one: Page) => {
    await one.locator(".effect").getByText("normal after").waitFor();
    await queues(one);
    return (await one.locator(".effect strong").allTextContents()).map(numberIn);
  };
  const queueAt = async (progress: number) => {
    await shown.getByRole("slider", { name: "Simulated time" }).fill(String(progress));
    return (await queues(shown))[0] ?? NaN;
  };
  await shown.getByRole("button", { name: "Stall the model" }).press("Enter");
  const [, stalledS = 0] = await effect(shown);
  assert.ok(stalledS >= 60 && stalledS < 120, String(stalledS));
  await shown.getByRole("button", { name: "Kill the hub" }).press("Enter");
  const [waitingCount, restartedS = 0] = await effect(shown);
  assert.ok(waitingCount === 150 && restartedS >= 300 && restartedS < 360, `${waitingCount}, ${restartedS}`);
  assert.ok((await queueAt(50)) < 10 && (await queueAt(600)) === 150 && (await queueAt(1000)) < 10);
  assert.equal(await shown.getByRole("img", { name: /against seconds/ }).count(), 2);
  await enter(shown, /standby/, 30);
  const withStandby = await effect(shown);
  assert.ok(Number(withStandby[1]) >= 30 && Number(withStandby[1]) < 90, String(withStandby));
  const linked = await opened(shown.url());
  assert.deepEqual(await effect(linked), withStandby);
  assert.equal(await fileOf(linked), await fileOf(shown));
});

test("each template opens with its answer and its sliders, and without a key or a tick for another load", async () => {
  const shown = await blank(INDEX);
  await shown.addInitScript(() => (WebAssembly.compile = () => new Promise(() => {})));
  await shown.goto(INDEX);
  const menu = shown.getByLabel("System", { exact: true });
  const files = pageTemplates(join(ROOT, "scenarios/templates"));
  for (const [index, file] of files.entries()) {
    await menu.selectOption(String(index + 1));
    assert.equal(await fileOf(shown), readFileSync(join(ROOT, "scenarios/templates", file), "utf8"));
    assert.ok((await shown.locator(".sliders input").count()) > 0 && (await shown.locator(".headline, .banner .answer").count()) > 0, file);
    assert.doesNotMatch(await shown.locator(".screen").innerText(), /[a-z\]]\.[a-z]|[a-z]_[a-z]|--set|see the file/, file);
    const [load] = await shown.locator(".load output").allTextContents();
    for (const tick of await shown.locator(".standing:not(:empty)").allTextContents()) assert.ok(!load || tick.includes(` ${load} `), `${file}: ${tick}`);
  }
});

test("a slider that returns to its start changes nothing, and a swept template plays a fault", async () => {
  const shown = await opened(INDEX);
  await shown.getByRole("slider", { name: "Users" }).evaluate((slider: HTMLInputElement) => {
    for (const value of [slider.max, slider.value]) {
      slider.value = value;
      slider.dispatchEvent(new Event("input"));
    }
  });
  assert.deepEqual([await shown.getByRole("spinbutton", { name: "Users" }).inputValue(), await shown.locator(".is-old").count()], ["500", 0]);
  await shown.getByLabel("System", { exact: true }).selectOption({ label: "Template: orchestrator dies" });
  await shown.getByRole("button", { name: "Kill the hub" }).click();
  await shown.locator(".effect").getByText(/normal (after|when)/).waitFor();
});

test("a design without a hub is added, and all are sized", async () => {
  const shown = await withOneDesign();
  await shown.getByRole("button", { name: "Add a design" }).click();
  await design(shown, 2).getByLabel("Coordination").selectOption("no hub");
  await shown.getByRole("button", { name: "Size all designs" }).click();
  await shown.locator(".working").getByText(/run \d/).waitFor();
  await shown.locator(".outcome").waitFor();
  // 15.6 requests/s keep 1.1 cores and 0.92 cores of the database busy, and 80 % are allowed.
  assert.match(await shown.locator(".outcome table").innerText(), /hub.*2 hub, 2 DB[^]*no hub.*2 DB, 2 host/);
  await shown.getByRole("button", { name: "Use these sizes" }).click();
  assert.deepEqual(await Promise.all((await shown.locator(".design input[type=number]").all()).map((box) => box.inputValue())), ["2", "2", "2", "2"]);
});

test("a pasted file fills the form, and keeps all that the form cannot show", async () => {
  // Today's starter needs today's simulator.
  const shown = await opened(page("own.html"));
  ceiling("init", "pasted.toml");
  const text = readFileSync(join(directory, "pasted.toml"), "utf8");
  await shown.getByLabel("Scenario", { exact: true }).fill(text);
  assert.equal(await shown.getByRole("spinbutton", { name: "Seconds per call (median)" }).inputValue(), "6.08");
  await enter(design(shown, 1), "Database cores", 7);
  assert.equal(await fileOf(shown), text.replace("database.cores = 2", "database.cores = 7"));
  await enter(shown, /Users/, 50);
  await shown.getByRole("button", { name: "Stall the model" }).click();
  await shown.locator(".effect").getByText("normal after").first().waitFor();
});

test("a file without agents and designs is about its rate, also with a fault", async () => {
  const text = `replicates = 2
workload.arrivals.poisson.rate = "1 /s"
body = [{ name = "agent", do = [{ call = "llm", time = "10 s" }] }]
model = [{ name = "llm", requests_per_minute = 500 }]`;
  const shown = await opened(formPage("service.html", text));
  assert.equal((await answered(shown))[0]?.[0], "1.00 requests/s");
  await shown.getByRole("button", { name: "Stall the model" }).click();
  await shown.locator(".effect").getByText("normal after").waitFor();
  assert.doesNotMatch(await shown.locator("body").innerText(), /\b1 agent/);
});

test("an overload that outlasts the runs has the cost of a request at a lighter load", async () => {
  const shown = await withOneDesign();
  const usual = Number((await answered(shown))[0]?.[6]);
  await enter(shown, "Users", 3000);
  const cost = Number((await answered(shown))[0]?.[6]);
  assert.ok(Math.abs(cost / usual - 1) < 0.05, `${cost} is not ${usual}`);
});

test("a load that is too large gets its command, and a damaged link says so", async () => {
  const shown = await opened(INDEX);
  await enter(shown, "Users", 1_000_000);
  await shown.waitForURL(/#scenario/);
  assert.match(await shown.getByRole("alert").innerText(), /too large for a browser.*ceiling run design\.toml$/);
  const damaged = await opened(shown.url().slice(0, -40));
  assert.match(await damaged.getByRole("alert").innerText(), /cut off or damaged/);
});

test("markup in a link is shown as text", async () => {
  const markup = "</script><img src=x onerror=alert(1)>";
  const text = `question = "${markup}"\nagents = [2]\nduration = "5 min"\ntopology = [{ name = "${markup}", coordination.hub = {} }]`;
  const shown = await opened(`${INDEX}#scenario=${gzipSync(text).toString("base64url")}&trial=crash`);
  await answered(shown);
  await shown.locator(".outcome").waitFor();
  assert.deepEqual(await shown.locator(".design strong, h1, .card h2").allTextContents(), [markup, markup, markup]);
  assert.equal(await shown.locator("img").count(), 0);
});
