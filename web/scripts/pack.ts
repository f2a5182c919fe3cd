/** Writes a simulator and the example into the page's assets: `pack SIMULATOR.wasm DIRECTORY`. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exampleScript, simulatorScript } from "./assets";

const [source = "", directory = ""] = process.argv.slice(2);
const code = readFileSync(source);
writeFileSync(join(directory, "example.js"), await exampleScript(code));
writeFileSync(join(directory, "simulator.js"), simulatorScript(code, "7e"));
