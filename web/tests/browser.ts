/** Test helpers that open pages in Chromium. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { after, afterEach } from "node:test";
import { type Browser, chromium, type Page } from "playwright-core";
import { ROOT } from "./program";

const axe = readFileSync(createRequire(join(ROOT, "web/")).resolve("axe-core/axe.min.js"), "utf8");
const quiet = ["gpu", "quic", "background-networking", "component-update", "sync"].map((what) => `--disable-${what}`);
const browser: Browser = await chromium.launch({
  executablePath: process.env["CHROMIUM"] ?? "/usr/bin/chromium",
  args: ["--no-sandbox", "--no-first-run", ...quiet],
});
after(() => browser.close());
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())));

interface Settings {
  width?: number;
  colorScheme?: "dark" | "light";
  reducedMotion?: "reduce" | "no-preference";
}

/** Opens a page, and waits for its sliders. */
export async function opened(address: string, settings: Settings = {}): Promise<Page> {
  const shown = await blank(address, settings);
  await shown.goto(address);
  await shown.locator("h1").waitFor();
  await shown.locator(".sliders:not([hidden])").waitFor({ timeout: 120_000 });
  return shown;
}

/** A tab for the page at `address`. Any console error, dialog or request to another address fails the test. */
export async function blank(address: string, settings: Settings = {}): Promise<Page> {
  const { width = 1400, colorScheme = "light", reducedMotion = "reduce" } = settings;
  const context = await browser.newContext({ viewport: { width, height: 900 }, colorScheme, reducedMotion });
  const shown = await context.newPage();
  const fail = (what: string) => assert.fail(`${address}: ${what}`);
  shown.on("console", (message) => message.type() === "error" && fail(message.text()));
  shown.on("pageerror", (error) => fail(error.message));
  shown.on("dialog", (dialog) => fail(dialog.message()));
  shown.on("request", (request) => /^(http|ws)/.test(request.url()) && !request.url().startsWith(address) && fail(request.url()));
  return shown;
}

export async function violations(shown: Page): Promise<string[]> {
  await shown.evaluate(`${axe}; undefined`);
  return shown.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: { run(): Promise<{ violations: { id: string; nodes: { html: string }[] }[] }> } };
    return (await axe.run()).violations.map((one) => `${one.id}: ${one.nodes.map((node) => node.html).join("; ")}`);
  });
}
