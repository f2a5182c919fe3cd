/** The program, and scenarios and pages made with it for tests. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gunzipSync } from "node:zlib";

/** The package: tests are run from `web`. */
export const ROOT = resolve("..");

export const folder = mkdtempSync(join(tmpdir(), "ceiling-page-"));

export function ceiling(...words: string[]): void {
  const program = process.env["CEILING"] ?? join(ROOT, "target/debug/ceiling");
  execFileSync(program, words, { cwd: folder, stdio: ["ignore", "ignore", "pipe"] });
}

/** Writes a page with results, or one without any. Returns its address. */
export function page(name: string, ...results: string[]): string {
  ceiling("report", ...results, "--out", name);
  return `file://${join(folder, name)}`;
}

export function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return name;
}

export function read(name: string): string {
  return readFileSync(join(folder, name), "utf8");
}

interface Exports {
  memory: WebAssembly.Memory;
  allocate(length: number): number;
  answer(question: number, length: number): number;
}

/** The simulator of the pages, asked as a page asks it. */
export async function simulator(): Promise<(question: object) => Record<string, unknown>> {
  const code = gunzipSync(readFileSync(join(ROOT, "crates/report/src/page/assets/simulator.wasm.gz")));
  const { instance } = await WebAssembly.instantiate(code, {});
  const exports = instance.exports as unknown as Exports;
  return (question) => {
    const bytes = new TextEncoder().encode(JSON.stringify(question));
    const place = exports.allocate(bytes.length);
    new Uint8Array(exports.memory.buffer, place, bytes.length).set(bytes);
    const answer = exports.answer(place, bytes.length) >>> 0;
    const length = new DataView(exports.memory.buffer).getUint32(answer, true);
    return JSON.parse(new TextDecoder().decode(new Uint8Array(exports.memory.buffer, answer + 4, length)));
  };
}
