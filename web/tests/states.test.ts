/** For random states of the form, the downloaded file gives the page's answer with the command. */

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Locator, Page } from "playwright-core";
import type { Manifest } from "../src/data";
import { answered, design, enter, numberIn, opened } from "./browser";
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
  await enter(shown, /pause/, oneOf([0, 5, 30, 90]));
  await enter(shown, /quota/, oneOf(["", "", 600, 5000] as const));
  if (oneOf([true, false])) await shown.getByRole("button", { name: "Add a design" }).click();
  if (oneOf([true, false])) await design(shown, 1).getByRole("button", { name: "Remove" }).click();
  for (const card of await shown.locator(".design").all()) {
    for (const select of await card.locator("select").all()) await choose(select);
    await enter(card, /processes/, oneOf([1, 2, 4]));
    if (await card.getByLabel("Database cores").isEnabled()) await enter(card, "Database cores", oneOf([1, 2, 8]));
  }
}

const flat = (text: string) => text.replaceAll("`", "").replace(/\s+/g, " ").trim();

for (let seed = 1; seed <= STATE_COUNT; seed += 1) {
  test(`state ${seed} has the answer of the command`, async (context) => {
    const shown = await opened(address);
    await fillAtRandom(shown, seed);
    const tiles = await answered(shown);
    const lines = await shown.locator(".results .sentences > .answer").allTextContents();
    const pageS = numberIn(await shown.locator(".progress [role=status]").innerText());
    const [download] = await Promise.all([shown.waitForEvent("download"), shown.getByRole("button", { name: "Download" }).click()]);
    await download.saveAs(join(directory, download.suggestedFilename()));
    await shown.close();

    const text = read(download.suggestedFilename());
    assert.match(text, /# assumed/);
    const began = performance.now();
    const printed = ceiling(...(/: ceiling (.*)/.exec(text)?.[1]?.split(" ") ?? []), "--out", `state_${seed}`);
    context.diagnostic(`the page took ${pageS} s, and the command ${((performance.now() - began) / 1000).toFixed(1)} s`);
    const manifest = JSON.parse(read(`state_${seed}/manifest.json`)) as Manifest;
    assert.deepEqual(tiles, manifest.tiles?.rows.map((row) => row.tiles.map((tile) => tile.value)), text);
    const words = (all: string) => flat(all).split(" ").sort();
    assert.deepEqual(words(lines.join(" ")), words(printed.split("\n\n")[0] ?? ""), text);
  });
}
