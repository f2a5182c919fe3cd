/** Test helpers that run the CLI and the WebAssembly simulator. */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { PageData } from "../src/data";

/** The repository root. Tests run in `web`. */
export const ROOT = resolve("..");

export const directory = mkdtempSync(join(tmpdir(), "ceiling-page-"));

export const PROGRAM = process.env["CEILING"] ?? join(ROOT, "target/debug/ceiling");

/** The simulator that `web/simulator/build` has built from the current sources. The committed one may be older. */
const CODE = readFileSync(join(ROOT, "target/wasm/build/wasm32-unknown-unknown/debug/ceiling_page_simulator.wasm"));

export function ceiling(...args: string[]): void {
  execFileSync(PROGRAM, args, { cwd: directory, stdio: ["ignore", "ignore", "pipe"] });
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
  return withElement(html, "simulator", () => (encodedCode ??= base85(gzipSync(CODE, { level: 1 }))));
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
  const opening = `<script type="application/octet-stream" id="${id}">`;
  assert.ok(html.includes(opening), `the page has no ${id}`);
  const start = html.indexOf(opening) + opening.length;
  const end = html.indexOf("</script>", start);
  return html.slice(0, start) + replace(html.slice(start, end)) + html.slice(end);
}

/** Encodes as `base85` in `crates/report/src/page/html.rs` does. */
function base85(bytes: Buffer): string {
  const padding = (4 - (bytes.length % 4)) % 4;
  const padded = Buffer.concat([bytes, Buffer.alloc(padding)]);
  const text = Buffer.alloc((padded.length / 4) * 5);
  for (let group = 0; group < padded.length / 4; group += 1) {
    let value = padded.readUInt32BE(4 * group);
    for (let digit = 4; digit >= 0; digit -= 1) {
      text[5 * group + digit] = 35 + (value % 85);
      value = Math.floor(value / 85);
    }
  }
  return text.toString("latin1", 0, text.length - padding).replaceAll("<", "~");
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

/** Loads the simulator, and returns a function that sends it a request. */
export async function simulator(): Promise<(question: object) => Record<string, unknown>> {
  const { instance } = await WebAssembly.instantiate(CODE, {});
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
