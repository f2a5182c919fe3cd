/** Writes a simulator and the example into the page's assets: `pack SIMULATOR.wasm DIRECTORY`. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { exampleScript, loaded, simulatorScript } from "./assets";

const [source = "", directory = ""] = process.argv.slice(2);
const code = readFileSync(source);
writeFileSync(join(directory, "example.js"), exampleScript(await loaded(code)));
writeFileSync(join(directory, "simulator.js"), simulatorScript(code, "7e"));
