/** For random states of the form, the downloaded file gives the page's answer with the command. */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Locator, Page } from "playwright-core";
import type { Manifest } from "../src/data";
import { answered, design, enter, opened } from "./browser";
import { ceiling, directory, formPage, read } from "./program";

const STATE_COUNT = process.env["CEILING_TEST_FORM"] === "full" ? 30 : 2;

const address = formPage("form.html", readFileSync("example.toml", "utf8"));

async function fillAtRandom(shown: Page, seed: number): Promise<void> {
  const bytes = [...createHash("sha512").update(String(seed)).digest()];
  const oneOf = <Value>(values: Value[]) => values[(bytes.pop() ?? 0) % values.length] as Value;
  const choose = async (select: Locator) => select.selectOption({ label: oneOf(await select.locator("option:enabled").allTextContents()) });
  for (const select of await shown.locator(".workload select").all()) await choose(select);
  await enter(shown, "Model calls per request", oneOf([1, 2, 5, 12]));
  await enter(shown, "Seconds per call", oneOf([1, 2.5, 8]));
  await enter(shown, "Users", oneOf([1, 40, 150, 400, 1000]));
  await enter(shown, /Pause/, oneOf([0, 5, 30, 90]));
  await enter(shown, "Quota, calls/min", oneOf(["", "", 600, 5000] as const));
  await enter(shown, "Quota, tokens/min", oneOf(["", "", "", 4_000_000] as const));
  await enter(shown, /Latency goal/, oneOf(["", "", "", 30] as const));
  await enter(shown, "Price per million out", oneOf([5, 15]));
  if (oneOf([true, false])) await shown.getByRole("button", { name: "Add a design" }).click();
  if (oneOf([true, false])) await design(shown, 1).getByRole("button", { name: "Remove" }).click();
  for (const card of await shown.locator(".design").all()) {
    for (const select of await card.locator("select").all()) await choose(select);
    await enter(card, /processes/, oneOf([1, 2, 4]));
    if (await card.getByRole("spinbutton", { name: "Database cores" }).isVisible()) await enter(card, "Database cores", oneOf([1, 2, 8]));
  }
  if (oneOf([true, false]) && (await shown.getByRole("switch").isVisible())) await shown.getByRole("switch").uncheck();
}

const flat = (text: string) => text.replaceAll("`", "").replace(/\s+/g, " ").trim();

for (let seed = 1; seed <= STATE_COUNT; seed += 1) {
  test(`state ${seed} has the answer of the command`, async () => {
    const shown = await opened(address);
    await fillAtRandom(shown, seed);
    const tiles = await answered(shown);
    await shown.getByText("Details: ").click();
    await shown.locator('.screen[data-stage="examining"]').waitFor();
    assert.deepEqual(await answered(shown), tiles);
    const lines = await shown.locator(".results .sentences > .answer").allTextContents();
    const [download] = await Promise.all([shown.waitForEvent("download"), shown.getByRole("button", { name: "Download" }).click()]);
    await download.saveAs(join(directory, download.suggestedFilename()));
    await shown.close();

    const text = read(download.suggestedFilename());
    assert.match(text, /# assumed/);
    const printed = ceiling(...(/: ceiling (.*)/.exec(text)?.[1]?.split(" ") ?? []), "--out", `state_${seed}`);
    const manifest = JSON.parse(read(`state_${seed}/manifest.json`)) as Manifest;
    const ofCommand = manifest.tiles?.rows.map((row) => [...row.tiles.slice(0, 2), ...(row.loads?.[0]?.measures ?? [])].map((tile) => tile.value));
    assert.deepEqual(tiles.map((row) => row.map((value) => value.replace(/, [^,]* fail$/, ""))), ofCommand, text);
    const words = (all: string) => flat(all).split(" ").sort();
    assert.deepEqual(words(lines.join(" ")), words(printed.split("\n\n")[0] ?? ""), text);
  });
}
