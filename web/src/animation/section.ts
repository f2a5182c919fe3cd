/** Animates the start of a run for two topologies side by side, at a number of agents that the user chooses. */

import type { Agreement } from "../agreement/agreement";
import type { Contents, TileRow } from "../data";
import { h, legend } from "../dom";
import { count } from "../notation";
import { Simulator } from "../simulator";
import { slider } from "../slider";
import type { State } from "../state";
import { hasFailures, longestQueue, type Recording } from "./data";
import { Player } from "./player";
import { COLORS } from "./scene";
import { Side } from "./side";

const AGENT_COUNTS = [10, 15, 20, 30, 50, 70, 100, 150, 200, 250, 300, 400, 500, 700, 1000, 1500, 2000, 3000];

/** The most agents with which the animation opens. */
const OPENING_COUNT_MAX = 1000;

/** The most agents of the form that are animated. */
const FIXED_COUNT_MAX = 5000;

/** A hub, or else the first topology, and the one that differs most from it. */
function defaultPair({ has_hub, resolved }: Contents): number[] {
  const tables = resolved.split(/^\[\[topology\]\]$/m).slice(1);
  const routes = (index: number) => /^\[topology\.learning\.outcome_routing\]$/m.test(tables[index] ?? "");
  const left = Math.max(0, has_hub.indexOf(true));
  const contrast = (index: number) => 2 * Number(routes(index)) + Number(!has_hub[index]);
  const others = [...has_hub.keys()].filter((index) => index !== left).sort((one, other) => contrast(other) - contrast(one));
  return [left, ...others.slice(0, 1)];
}

/** If the load grows with the agents, a count that is likely to be past the ceiling. Otherwise the scenario's first. */
function openingCount({ agents, grows_with_agents }: Contents): number {
  const wanted = Math.min(OPENING_COUNT_MAX, grows_with_agents ? 3 * Math.max(...agents) : (agents[0] ?? 1));
  return grows_with_agents ? (AGENT_COUNTS.find((one) => one >= wanted) ?? wanted) : wanted;
}

export class Animation {
  readonly element: HTMLElement;
  private readonly simulator = new Simulator();
  private readonly stage = h("div", { class: "stage" });
  private readonly status = h("p", { class: "quiet", role: "status" });
  private readonly failures = h(
    "div",
    { class: "failures", hidden: "" },
    legend([[`var(${COLORS.down})`, "down"], [`var(${COLORS.reconnecting})`, "reconnecting"]]),
    h("p", { class: "quiet" }, "A single fault is moved to the start."),
  );
  private readonly player = new Player((progress) => this.sides.forEach((side) => side.draw(progress)));
  private sides: Side[] = [];
  private names: string[] = [];
  private scenario: State = { text: "", set: [] };
  /** The scenario for which the controls were made. */
  private checked: State | undefined;
  private rows: TileRow[] = [];
  /** The load of the form, which replaces the slider. */
  private fixedCount: number | undefined;
  private agentCount = 0;
  private isInView = false;
  private isStale = false;
  private isBusy = false;

  constructor(private readonly agreement: Agreement) {
    const keys = legend([
      [`var(${COLORS.working})`, "working agent"],
      [`var(${COLORS.idle})`, "idle or blocked"],
      [`var(${COLORS.waiting})`, "queued"],
      [`var(${COLORS.outcome})`, "shared outcome"],
      [`var(${COLORS.message})`, "message"],
    ]);
    this.element = h("section", { class: "animation", "aria-label": "The animation" }, this.stage, this.player.element, this.status, keys, this.failures);
    this.stage.title = "Each dot of the ring is an agent. This is the start of a run. Messages are slowed down, and sampled if there are many.";
    new IntersectionObserver((entries) => {
      this.isInView = entries.at(-1)?.isIntersecting ?? false;
      void this.update();
    }, { threshold: 0.3 }).observe(this.element);
    new ResizeObserver(() => this.player.redraw()).observe(this.stage);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.player.redraw());
  }

  /** Sets the scenario, which is simulated once the section is in view. */
  load(scenario: State, fixedCount: number | undefined): void {
    if (JSON.stringify(scenario) === JSON.stringify(this.scenario)) return;
    this.scenario = scenario;
    this.fixedCount = fixedCount;
    this.invalidate();
  }

  markBottlenecks(rows: TileRow[]): void {
    this.rows = rows;
    for (const side of this.sides) side.bottleneck = rows.find((row) => row.topology === this.names[side.topology])?.bottleneck ?? undefined;
    this.player.redraw();
  }

  /** Hides the section, or shows it again with a new run. */
  setOn(isOn: boolean): void {
    if (isOn && this.element.hidden) this.invalidate();
    this.element.hidden = !isOn;
  }

  private invalidate(): void {
    this.isStale = true;
    this.stage.setAttribute("aria-busy", "true");
    void this.update();
  }

  /** Simulates until the sides show the latest choices. A run is short, so it is not worth restarting the simulator. */
  private async update(): Promise<void> {
    if (this.isBusy || !this.isStale || !this.isInView) return;
    [this.isBusy, this.isStale] = [true, false];
    const error = await this.check();
    if (error === undefined) await this.record();
    this.isBusy = false;
    if (this.isStale) return this.update();
    const isCut = this.agentCount < (this.fixedCount ?? 0);
    this.status.textContent = error ?? (isCut ? `The animation is limited to ${count(this.agentCount)} agents, which is a lighter load than yours.` : "");
    this.element.classList.toggle("failed", error !== undefined);
    this.stage.setAttribute("aria-busy", "false");
  }

  /** Makes the controls, unless the scenario has the same topologies as before. Returns its errors. */
  private async check(): Promise<string | undefined> {
    const { scenario } = this;
    if (scenario === this.checked) return undefined;
    const answer = await this.simulator.ask({ ask: "check", ...scenario });
    if (answer.mistakes) return "This scenario has no animation.";
    const contents = answer as unknown as Contents;
    this.checked = scenario;
    if (JSON.stringify(contents.topologies) === JSON.stringify(this.names)) return undefined;
    [this.names, this.agentCount] = [contents.topologies, openingCount(contents)];
    const pair = defaultPair(contents);
    const labels = pair.length > 1 ? ["Left", "Right"] : ["Topology"];
    this.sides = pair.map((topology, index) => new Side(labels[index] ?? "", this.names, topology, () => this.invalidate()));
    const own = contents.agents.filter((one) => one <= OPENING_COUNT_MAX);
    const all = new Set([...AGENT_COUNTS.filter((one) => one >= contents.agents_min), ...own, this.agentCount]);
    const values = [...all].sort((one, other) => one - other);
    const agents = slider({ label: "Number of agents", values, value: this.agentCount, text: count }, (value) => {
      this.agentCount = value;
      this.invalidate();
    });
    this.stage.replaceChildren(this.fixedCount ? "" : agents, h("div", { class: "sides" }, ...this.sides.map((side) => side.element)));
    return undefined;
  }

  private async record(): Promise<void> {
    if (this.fixedCount) this.agentCount = Math.min(this.fixedCount, FIXED_COUNT_MAX);
    const recordings: (Recording | string)[] = [];
    for (const { topology } of this.sides) {
      const answer = await this.simulator.ask({ ask: "replay", ...this.scenario, topology, agents: this.agentCount });
      if (this.isStale) return;
      recordings.push(answer.mistakes ?? (answer as unknown as Recording));
    }
    if (!(await this.agreement.permits()) || this.isStale) return;
    const valid = recordings.filter((recording) => typeof recording !== "string");
    this.failures.hidden = !valid.some(hasFailures);
    const queueMax = Math.max(this.agentCount, ...valid.flatMap((recording) => longestQueue(recording).waiting));
    recordings.forEach((recording, index) => this.sides[index]?.show(recording, queueMax));
    this.markBottlenecks(this.rows);
    if (valid[0]) this.player.start(valid[0].seconds);
  }
}
