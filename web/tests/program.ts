/** Test helpers that run the CLI and the WebAssembly simulator. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { type Ask, loaded, simulatorScript } from "../scripts/assets";
import type { PageData } from "../src/data";

/** The repository root. Tests run in `web`. */
export const ROOT = resolve("..");

export const directory = mkdtempSync(join(tmpdir(), "ceiling-page-"));

export const PROGRAM = process.env["CEILING"] ?? join(ROOT, "target/debug/ceiling");

/** The simulator that `web/simulator/build` has built from the current sources. The committed one may be older. */
const CODE = readFileSync(process.env["CEILING_SIMULATOR"] ?? join(ROOT, "target/wasm/build/wasm32-unknown-unknown/debug/ceiling_page_simulator.wasm"));

export function ceiling(...args: string[]): string {
  return execFileSync(PROGRAM, args, { cwd: directory, stdio: ["ignore", "pipe", "pipe"], encoding: "utf8" });
}

/** Writes the page of a plan whose verdict is not yes, and returns its URL. */
export function failingPlan(name: string, ...args: string[]): string {
  assert.throws(() => ceiling("plan", ...args, "--out", name), { status: 99 });
  return edited(join(name, "plan.html"), withOwnSimulator);
}

/** Writes a page with the given results, if any, and returns its URL. */
export function page(name: string, ...results: string[]): string {
  ceiling("report", ...results, "--out", name);
  return edited(name, withOwnSimulator);
}

/** Rewrites a page, and returns its URL. */
export function edited(name: string, edit: (html: string) => string): string {
  return `file://${join(directory, write(name, edit(read(name))))}`;
}

let encodedCode: string | undefined;

/** Replaces the committed simulator of a page, so that the command need not be built again. */
export function withOwnSimulator(html: string): string {
  return withElement(html, "simulator", () => (encodedCode ??= simulatorScript(CODE, "0")));
}

/** Writes a page whose form opens `scenario` without stored results, and returns its URL. */
export function formPage(name: string, scenario: string): string {
  page(name);
  return edited(name, (html) => withData(withElement(html, "example", () => ""), (data) => (data.scenario = scenario)));
}

/** Changes the data of a page, as if another version had written it. */
export function withData(html: string, change: (data: PageData) => void): string {
  return withElement(html, "data", (packed) => {
    const data = JSON.parse(gunzipSync(Buffer.from(packed, "base64")).toString()) as PageData;
    change(data);
    return gzipSync(JSON.stringify(data)).toString("base64");
  });
}

function withElement(html: string, id: string, replace: (text: string) => string): string {
  const opening = ` id="${id}">`;
  assert.ok(html.includes(opening), `the page has no ${id}`);
  const start = html.indexOf(opening) + opening.length;
  const end = html.indexOf("</script>", start);
  return html.slice(0, start) + replace(html.slice(start, end)) + html.slice(end);
}

export function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return name;
}

export function read(name: string): string {
  return readFileSync(join(directory, name), "utf8");
}

export function simulator(): Promise<Ask> {
  return loaded(CODE);
}
