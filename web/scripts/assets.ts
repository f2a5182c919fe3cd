/** Makes the two scripts that hold a simulator and its answers for the examples. A `file:` address can load no other format. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { toBase85 } from "../src/base85";
import type { PageData, Results } from "../src/data";
import { pageTemplates } from "./templates";
import { type Runs, started } from "../src/instance";

export type Ask = (question: object) => Record<string, unknown>;

const TEMPLATES = "../scenarios/templates";

/** Loads a simulator, and returns a function that sends it a request. It adds its runs to `runs`. */
export async function loaded(code: Uint8Array<ArrayBuffer>, runs: Runs = new Map(), onRun: () => void = () => {}): Promise<Ask> {
  const answer = await started(await WebAssembly.compile(code), { runs, onRun, onCached() {}, onStage() {} });
  return (question) => JSON.parse(answer(JSON.stringify(question)));
}

/** Throws the errors of the response. */
export function field<Value>(ask: Ask, question: object, name: string): Value {
  const answer = ask(question);
  if (answer["mistakes"]) throw new Error(String(answer["mistakes"]));
  return answer[name] as Value;
}

/** `preset` is the effort of xz, from `0` to `7e`. */
export function simulatorScript(code: Uint8Array, preset: string): string {
  const packed = execFileSync("xz", ["--check=crc32", "--threads=1", `--lzma2=preset=${preset},pb=0`], { input: code, maxBuffer: code.length });
  return `var CEILING_SIMULATOR = "${toBase85(packed)}";\n`;
}

/** The first line has the simulator's version, which a release checks. */
export async function exampleScript(code: Uint8Array<ArrayBuffer>): Promise<string> {
  const text = readFileSync("example.toml", "utf8");
  const cached: Runs = new Map();
  const ask = await loaded(code, cached);
  // The page's first change of one design then simulates only that design.
  ask({ ask: "answer", depth: "verdicts", text });
  const runs = [...cached].map(([key, bytes]): [string, string] => [btoa(key), Buffer.from(bytes).toString("base64")]);
  const example = answered(ask, text);
  const templates = pageTemplates(TEMPLATES).map((file): Results => {
    const own = readFileSync(`${TEMPLATES}/${file}`, "utf8");
    return { ...answered(ask, own), name: file.replace(".toml", ""), parameters: field(ask, { ask: "numbers", text: own }, "numbers") };
  });
  const data: Partial<PageData> = { ...ask({ ask: "vocabulary", text }), results: [example, ...templates], scenario: text, runs, watches: false, plan: null };
  return `// ${example.manifest.version}\nvar CEILING_EXAMPLE = "${gzipSync(JSON.stringify(data), { level: 9 }).toString("base64")}";\n`;
}

function answered(ask: Ask, text: string): Results {
  return { ...field<Results>(ask, { ask: "answer", text }, "results"), source: text };
}
