/** Makes the two scripts that hold a simulator and its answer for the example. A `file:` address can load no other format. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { toBase85 } from "../src/base85";
import type { Results } from "../src/data";

export type Ask = (question: object) => Record<string, unknown>;

interface Exports {
  memory: WebAssembly.Memory;
  allocate(length: number): number;
  answer(question: number, length: number): number;
}

/** Loads a simulator, and returns a function that sends it a request. */
export async function loaded(code: Uint8Array<ArrayBuffer>): Promise<Ask> {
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

/** `preset` is the effort of xz, from `0` to `7e`. */
export function simulatorScript(code: Uint8Array, preset: string): string {
  const packed = execFileSync("xz", ["--check=crc32", "--threads=1", `--lzma2=preset=${preset},pb=0`], { input: code, maxBuffer: code.length });
  return `var CEILING_SIMULATOR = "${toBase85(packed)}";\n`;
}

/** The first line has the simulator's version, which a release checks. */
export function exampleScript(ask: Ask): string {
  const text = readFileSync("example.toml", "utf8");
  const answer = ask({ ask: "answer", text });
  if (answer["mistakes"]) throw new Error(String(answer["mistakes"]));
  const results = { ...(answer["results"] as Results), source: text };
  const data = { ...ask({ ask: "vocabulary", text }), results: [results], scenario: text, watches: false, plan: null };
  return `// ${results.manifest.version}\nvar CEILING_EXAMPLE = "${gzipSync(JSON.stringify(data), { level: 9 }).toString("base64")}";\n`;
}
