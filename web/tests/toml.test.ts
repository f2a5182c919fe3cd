/** An edit of the form changes one value of a file, however that file is laid out. */

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isTable, parsed, type Table, withValue } from "../src/form/toml";

const EDITS: [string, unknown][] = [
  ["agents", [7]],
  ["provider.requests_per_minute", 60],
  ["workload.result.preset", "autogen"],
  ["workload.arrivals.closed.think", "0 s"],
  ["topology.0.coordination", { independent: {} }],
  ["topology.0.learning", { outcome_routing: { route: "topic", mode: "pull" } }],
  ["topology.0.database.cores", 3],
];

test("edits of all shipped scenarios change nothing else", () => {
  const files = readdirSync("../scenarios", { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".toml"));
  assert.ok(files.length > 50);
  for (const file of files) {
    let text = readFileSync(join("../scenarios", file), "utf8");
    if (!("topology" in parsed(text))) text = withValue(text, ["topology"], [{ name: "app", coordination: { hub: {} } }]);
    const expected = parsed(text);
    const designs = expected["topology"] as unknown[];
    text = withValue(withValue(text, ["topology", String(designs.length)], designs[0]), ["topology", "0"], undefined);
    designs.push(designs.shift());
    for (const [key, value] of EDITS) {
      const path = key.split(".");
      const parent = path.slice(0, -1).reduce((table, name) => (isTable(table[name]) ? table[name] : (table[name] = {})) as Table, expected);
      parent[path.at(-1) ?? ""] = value;
      text = withValue(text, path, value);
    }
    assert.deepEqual(parsed(text), expected, file);
  }
});

test("a key cannot reach the prototype of objects", () => {
  assert.throws(() => parsed("[__proto__]\nmistakes = 1"), /reserved/);
  assert.ok(!("mistakes" in {}));
});
