/** Test helpers that run the CLI and the WebAssembly simulator. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";

/** The repository root. Tests run in `web`. */
export const ROOT = resolve("..");

export const directory = mkdtempSync(join(tmpdir(), "ceiling-page-"));

export function ceiling(...args: string[]): void {
  const program = process.env["CEILING"] ?? join(ROOT, "target/debug/ceiling");
  execFileSync(program, args, { cwd: directory, stdio: ["ignore", "ignore", "pipe"] });
}

/** Writes the page of a plan whose verdict is not yes, and returns its URL. */
export function failingPlan(name: string, ...args: string[]): string {
  assert.throws(() => ceiling("plan", ...args, "--out", name), { status: 99 });
  return `file://${join(directory, name, "plan.html")}`;
}

/** Writes a page with the given results, if any, and returns its URL. */
export function page(name: string, ...results: string[]): string {
  ceiling("report", ...results, "--out", name);
  return `file://${join(directory, name)}`;
}

export function write(name: string, text: string): string {
  writeFileSync(join(directory, name), text);
  return name;
}

export function read(name: string): string {
  return readFileSync(join(directory, name), "utf8");
}

interface Exports {
  memory: WebAssembly.Memory;
  allocate(length: number): number;
  answer(question: number, length: number): number;
}

/** Loads the embedded simulator, and returns a function that sends it a request. */
export async function simulator(): Promise<(question: object) => Record<string, unknown>> {
  const code = gunzipSync(readFileSync(join(ROOT, "crates/report/src/page/assets/simulator.wasm.gz")));
  const { instance } = await WebAssembly.instantiate(code, {});
  const exports = instance.exports as unknown as Exports;
  return (question) => {
    const bytes = new TextEncoder().encode(JSON.stringify(question));
    const pointer = exports.allocate(bytes.length);
    new Uint8Array(exports.memory.buffer, pointer, bytes.length).set(bytes);
    const answer = exports.answer(pointer, bytes.length) >>> 0;
    const length = new DataView(exports.memory.buffer).getUint32(answer, true);
    return JSON.parse(new TextDecoder().decode(new Uint8Array(exports.memory.buffer, answer + 4, length)));
  };
}
