/** Browser tests of `index.html`, as a clone has it: from a `file:` address, offline, and with the committed simulator. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import { answered, assertIsOneScreen, blank, design, enter, numberIn, opened, violations } from "./browser";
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
    await shown.locator(".animation").scrollIntoViewIfNeeded();
    await shown.locator('.stage[aria-busy="false"]').waitFor();
    assert.equal(await shown.getByRole("slider", { name: "Simulated time" }).inputValue(), "1000");
    assert.ok(await shown.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    assert.deepEqual(await violations(shown), []);
    await shown.getByRole("button", { name: "Play" }).click();
    await shown.getByRole("button", { name: "Pause" }).waitFor();
  }
});

test("with eight processes, the old answer stays until the database and its control are marked", async () => {
  const shown = await withOneDesign();
  const before = await shown.locator(".results").textContent();
  await enter(shown, "Hub processes", 8);
  assert.match(await shown.locator(".progress").innerText(), /^Old answer/);
  assert.equal(await shown.locator(".results").textContent(), before);
  const [[users, bottleneck] = []] = await answered(shown);
  assertIsNear(users, ((0.8 * 4) / 0.0588) * 32);
  assert.equal(bottleneck, "database CPU");
  assert.deepEqual(await shown.locator(".lifts span").allTextContents(), ["Database cores"]);
  await shown.locator(".side").getByText("bottleneck: database CPU").waitFor();
});

test("under a quota, sharing lifts the ceiling and makes answers wrong", async () => {
  const shown = await opened(INDEX);
  await enter(shown, /quota/, 2000);
  const [alone = [], sharing = []] = await answered(shown);
  assertIsNear(alone[0], ((0.8 * 2000) / 60 / 4) * 32);
  assert.ok(numberIn(sharing[0]) > numberIn(alone[0]) && numberIn(sharing[5]) > 0, String(sharing));
  assert.match(await shown.locator(".lifts").innerText(), /quota/);
});

test("faults give the time until it is normal, and a link holds the whole state", async () => {
  const shown = await withOneDesign();
  await enter(shown, "Users", 150);
  const times = async (one: Page) => {
    await one.locator(".effect").first().waitFor();
    return (await one.locator(".effect strong").allTextContents()).map(numberIn);
  };
  await shown.getByRole("button", { name: "Stall the model" }).press("Enter");
  const [stalledS = 0] = await times(shown);
  assert.ok(stalledS >= 60 && stalledS < 120, String(stalledS));
  await shown.getByRole("button", { name: "Kill the hub" }).press("Enter");
  await enter(shown, /standby/, 30);
  const [withStandbyS = 0, withoutS = 0] = await times(shown);
  assert.ok(withStandbyS >= 30 && withStandbyS < 90 && withoutS >= 300 && withoutS < 360, `${withStandbyS}, ${withoutS}`);
  const linked = await opened(shown.url());
  assert.deepEqual(await times(linked), [withStandbyS, withoutS]);
  assert.equal(await fileOf(linked), await fileOf(shown));
});

test("a design without a hub is added, and all are sized", async () => {
  const shown = await withOneDesign();
  await shown.getByRole("button", { name: "Add a design" }).click();
  await design(shown, 2).getByLabel("Coordination").selectOption("no hub");
  await shown.getByRole("button", { name: "Size all designs" }).click();
  await shown.locator(".outcome").waitFor();
  // 15.6 requests/s keep 1.1 cores and 0.92 cores of the database busy, and 80 % are allowed.
  assert.match(await shown.locator(".outcome table").innerText(), /hub.*2 hub, 2 DB[^]*no hub.*2 DB, 2 host/);
  await shown.getByRole("button", { name: "Use these sizes" }).click();
  assert.deepEqual(await Promise.all((await shown.locator(".design input").all()).map((box) => box.inputValue())), ["2", "2", "2", "2"]);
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
  assert.match(await shown.locator(".outcome").innerText(), /normal after/);
});

test("a file without agents and designs is about its rate, also with a fault and a second design", async () => {
  const text = `replicates = 2
workload.arrivals.poisson.rate = "1 /s"
body = [{ name = "agent", do = [{ call = "llm", time = "10 s" }] }]
model = [{ name = "llm", requests_per_minute = 500 }]`;
  const shown = await opened(formPage("service.html", text));
  assert.equal((await answered(shown))[0]?.[0], "1.00 requests/s");
  await shown.getByRole("button", { name: "Stall the model" }).click();
  assert.match(await shown.locator(".outcome").innerText(), /normal after/);
  await shown.getByRole("button", { name: "Add a design" }).click();
  await design(shown, 2).waitFor();
  assert.deepEqual((await answered(shown)).map((row) => row[3]), ["10.0 s", "10.0 s"]);
  assert.doesNotMatch(await shown.locator("body").innerText(), /\b1 agent/);
});

test("an overload that outlasts the runs has no cost for a request", async () => {
  const shown = await withOneDesign();
  await enter(shown, "Users", 3000);
  assert.equal((await answered(shown))[0]?.[4], "unknown");
});

test("a load that is too large gets its command, and a damaged link says so", async () => {
  const shown = await opened(INDEX);
  await enter(shown, "Users", 1_000_000);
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
  assert.deepEqual(await shown.locator("h1, .tile-row h2, .design strong").allTextContents(), [markup, markup, markup]);
  assert.equal(await shown.locator("img").count(), 0);
});
