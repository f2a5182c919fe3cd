/** The fields of one design, and the ways to add and remove one. `design` is its key, such as `topology[0]`. */

import type { ScenarioDocument } from "./document";
import type { ChoiceField, Field, NumberField } from "./field";
import { SHARING_TABLES } from "./presets";

const COORDINATIONS: Record<string, string> = { hub: "hub", independent: "no hub" };
const SHARINGS: Record<string, string> = { none: "no sharing", shared_store: "shared cache", outcome_routing: "outcome routing" };
const NAME_ENDS: Record<string, string> = { none: "", shared_store: " + cache", outcome_routing: " + routing" };

/** Agents without a hub do its work on these cores. A scenario has one such value. */
const HOST_CORES = "hosts.cores";

/** The design of a scenario that states none. */
const IMPLIED_DESIGN = { name: "app", coordination: { independent: {} }, assignment: "any_idle" };

export function designKeys(scenario: ScenarioDocument): string[] {
  return scenario.names("topology").map((index) => `topology[${index}]`);
}

function coordinationOf(scenario: ScenarioDocument, design: string): string {
  return scenario.names(`${design}.coordination`)[0] ?? "";
}

export function sharingOf(scenario: ScenarioDocument, design: string): string {
  return scenario.names(`${design}.learning`)[0] ?? "none";
}

function processesKey(scenario: ScenarioDocument, design: string): string | undefined {
  const coordination = coordinationOf(scenario, design);
  if (coordination === "hub") return `${design}.coordination.hub.cores`;
  const hasOneHost = (scenario.number("hosts.count") ?? 1) === 1 && !scenario.has("hosts.agents_each");
  return coordination === "independent" && hasOneHost ? HOST_CORES : undefined;
}

export function designFields(design: string): Field[] {
  const write: NumberField["write"] = (scenario, key, value) => scenario.set(key, value);
  const coordination: ChoiceField = {
    label: "Coordination",
    options: COORDINATIONS,
    read: (scenario) => coordinationOf(scenario, design),
    write: (scenario, value) => renaming(scenario, design, () => setCoordination(scenario, design, value)),
  };
  const sharing: ChoiceField = {
    label: "Sharing",
    options: SHARINGS,
    read: (scenario) => sharingOf(scenario, design),
    write: (scenario, value) => renaming(scenario, design, () => setSharing(scenario, design, value)),
  };
  const processes: NumberField = {
    label: "Hub processes",
    bounds: [1, 1024],
    range: [1, 64],
    isWhole: true,
    read(scenario) {
      const key = processesKey(scenario, design);
      return key ? { key, value: scenario.number(key), placeholder: "default", label: key === HOST_CORES ? "Agent processes" : this.label } : {};
    },
    write,
  };
  const database: NumberField = {
    label: "Database cores",
    bounds: [1, 1024],
    range: [1, 64],
    isWhole: true,
    read(scenario) {
      const key = `${design}.database.cores`;
      return scenario.has(`${design}.database`) ? { key, value: scenario.number(key) } : {};
    },
    write,
  };
  return [coordination, sharing, processes, database];
}

/** The design keeps its number of processes, unless the scenario already has hosts. */
function setCoordination(scenario: ScenarioDocument, design: string, coordination: string): void {
  const cores = scenario.number(processesKey(scenario, design) ?? "") ?? 1;
  droppingUnusedHosts(scenario, () => scenario.set(`${design}.coordination`, coordination === "hub" ? { hub: { cores } } : { independent: {} }));
  if (coordination !== "hub" && !scenario.has("hosts")) scenario.set(HOST_CORES, cores);
}

function setSharing(scenario: ScenarioDocument, design: string, sharing: string): void {
  if (sharing === "none") scenario.remove(`${design}.learning`);
  else scenario.set(`${design}.learning`, { [sharing]: SHARING_TABLES[sharing] });
}

/** Runs `change`. If that leaves only hubs, no field shows the hosts' cores any more, so they must not remain a limit. */
function droppingUnusedHosts(scenario: ScenarioDocument, change: () => void): void {
  const hasOnlyHubs = () => designKeys(scenario).every((design) => coordinationOf(scenario, design) === "hub");
  const hadOnlyHubs = hasOnlyHubs();
  change();
  if (!hadOnlyHubs && hasOnlyHubs() && scenario.names("hosts").join() === "cores") scenario.remove("hosts");
}

/** Adds a copy of the last design, so that the two differ only in what the user changes. */
export function addDesign(scenario: ScenarioDocument): void {
  if (!scenario.has("topology")) scenario.set("topology", [IMPLIED_DESIGN]);
  const keys = designKeys(scenario);
  const design = `topology[${keys.length}]`;
  scenario.set(design, scenario.get(keys.at(-1) ?? design) ?? { coordination: { hub: { cores: 1 } } });
  for (const name of ["color", "colour"]) scenario.remove(`${design}.${name}`);
  rename(scenario, design);
}

export function removeDesign(scenario: ScenarioDocument, design: string): void {
  droppingUnusedHosts(scenario, () => scenario.remove(design));
}

function usualName(scenario: ScenarioDocument, design: string): string {
  return (COORDINATIONS[coordinationOf(scenario, design)] ?? "design") + (NAME_ENDS[sharingOf(scenario, design)] ?? " + sharing");
}

function rename(scenario: ScenarioDocument, design: string): void {
  const taken = designKeys(scenario).filter((other) => other !== design).map((other) => scenario.string(`${other}.name`));
  const usual = usualName(scenario, design);
  let name = usual;
  for (let number = 2; taken.includes(name); number += 1) name = `${usual} (${number})`;
  scenario.set(`${design}.name`, name);
}

/** Runs `change`. The name follows it, unless the user has chosen one, or other tables may refer to it. */
function renaming(scenario: ScenarioDocument, design: string, change: () => void): void {
  const isUsual = scenario.string(`${design}.name`)?.replace(/ \(\d+\)$/, "") === usualName(scenario, design);
  change();
  if (isUsual && !["require", "expect", "claim", "measured", "sweep"].some((key) => scenario.has(key))) rename(scenario, design);
}
