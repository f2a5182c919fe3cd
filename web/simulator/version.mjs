// Prints the version of the committed simulator, which has computed the example.
import { readFileSync } from "node:fs";

const example = readFileSync(new URL("../../crates/report/src/page/assets/example.js", import.meta.url), "utf8");
console.log(/^\/\/ (.*)/.exec(example)[1]);
