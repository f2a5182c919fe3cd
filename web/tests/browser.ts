/** Test helpers that open pages in Chromium. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { after, afterEach } from "node:test";
import type { Locator, Page } from "playwright-core";
import { launched } from "../scripts/chromium";
import { ROOT } from "./program";

const axe = readFileSync(createRequire(join(ROOT, "web/")).resolve("axe-core/axe.min.js"), "utf8");
const browser = await launched();
after(() => browser.close());
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

interface Settings {
  width?: number;
  colorScheme?: "dark" | "light";
  reducedMotion?: "reduce" | "no-preference";
}

/** Opens a page, and waits for its controls and charts. */
export async function opened(address: string, settings: Settings = {}): Promise<Page> {
  const shown = await blank(address, settings);
  await shown.goto(address);
  await shown.locator("h1").waitFor();
  await shown.locator(".sliders:not([hidden]), .form").waitFor();
  await shown.locator('.further[aria-busy="true"]').waitFor({ state: "detached" });
  return shown;
}

/** A tab for the page at `address`. Any console error, dialog or request to another address fails the test. */
export async function blank(address: string, settings: Settings = {}): Promise<Page> {
  const { width = 1366, colorScheme = "light", reducedMotion = "reduce" } = settings;
  const context = await browser.newContext({ viewport: { width, height: 768 }, offline: address.startsWith("file:"), colorScheme, reducedMotion });
  const shown = await context.newPage();
  shown.setDefaultTimeout(300_000);
  const fail = (what: string) => assert.fail(`${address}: ${what}`);
  shown.on("console", (message) => message.type() === "error" && fail(message.text()));
  shown.on("pageerror", (error) => fail(error.message));
  shown.on("dialog", (dialog) => fail(dialog.message()));
  shown.on("request", (request) => /^(http|ws)/.test(request.url()) && !request.url().startsWith(address) && fail(request.url()));
  return shown;
}

/** Waits until the answer is that of the controls. Returns the ceiling, the bottleneck and then the measures of each design. */
export async function answered(shown: Page): Promise<string[][]> {
  await shown.locator('.screen:is([data-stage="current"], [data-stage="failed"])').waitFor();
  assert.equal(await shown.locator(".screen [role=alert]").textContent(), "");
  return values(shown);
}

/** The same values at once, whether they are confirmed or not. */
export function values(shown: Page): Promise<string[][]> {
  return shown.locator(".card").evaluateAll((cards) => cards.map((card) => [...card.querySelectorAll(".headline strong, .measures dd")].map((one) => one.textContent ?? "")));
}

/** Waits for the pictures that are in view, and returns the length of the queue in each. */
export async function queues(shown: Page): Promise<number[]> {
  for (const picture of (await shown.locator(".picture").all()).slice(0, 2)) {
    await picture.scrollIntoViewIfNeeded();
    await picture.and(shown.locator('[aria-busy="false"]')).waitFor();
  }
  return (await shown.locator(".queue strong").allTextContents()).map(numberIn);
}

/** Types a value into a number field of the form. */
export async function enter(within: Page | Locator, name: string | RegExp, value: number | ""): Promise<void> {
  const box = within.getByRole("spinbutton", { name, exact: true });
  await box.fill(String(value));
  await box.press("Tab");
}

export function design(shown: Page, number: number): Locator {
  return shown.getByRole("group", { name: `Design ${number}`, exact: true });
}

export function numberIn(text = ""): number {
  return Number(/\d[\d,.]*/.exec(text)?.[0].replaceAll(",", ""));
}

/** Asserts that the controls, the answer, the animation and the chart need no scrolling. */
export async function assertIsOneScreen(shown: Page): Promise<void> {
  await shown.locator(".queue strong").first().waitFor();
  for (const part of [".panel input", ".card", ".animation", ".curve"]) {
    const box = await shown.locator(part).first().boundingBox();
    assert.ok(box && box.y >= 0 && box.y + box.height <= 768 && box.x + box.width <= 1366, `${part}: ${JSON.stringify(box)}`);
  }
}

export async function violations(shown: Page): Promise<string[]> {
  await shown.evaluate(`${axe}; undefined`);
  return shown.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: { run(options: object): Promise<{ violations: { id: string; nodes: { html: string }[] }[] }> } };
    return (await axe.run({ preload: false })).violations.map((one) => `${one.id}: ${one.nodes.map((node) => node.html).join("; ")}`);
  });
}
