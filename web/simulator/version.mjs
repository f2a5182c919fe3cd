// Prints the version of the committed simulator, which writes it into the manifest of a run.
import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";

const path = new URL("../../crates/report/src/page/assets/simulator.wasm.gz", import.meta.url);
const { instance } = await WebAssembly.instantiate(gunzipSync(readFileSync(path)), {});
const { allocate, answer, memory } = instance.exports;

const text = `agents = [1]
duration = "1 s"
warm_up = "0 s"
topology = [{ name = "alone", coordination.independent = {} }]`;
const request = Buffer.from(JSON.stringify({ ask: "run", text }));
const pointer = allocate(request.length);
request.copy(Buffer.from(memory.buffer), pointer);
const start = answer(pointer, request.length);
const response = Buffer.from(memory.buffer, start);
console.log(JSON.parse(response.toString("utf8", 4, 4 + response.readUInt32LE())).results.manifest.version);
