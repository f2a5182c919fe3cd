/** What a fault does over time: the outcome for each design, and the timeline of completed and waiting requests. */

import type { Agreement } from "../agreement/agreement";
import { completionRates, failureRates, frameS, type Recording, waitingRequests } from "../animation/data";
import type { Contents, Results, Tiles } from "../data";
import { type Child, h } from "../dom";
import { count } from "../notation";
import { Runner, tooLarge } from "../runner";
import { Simulator, STOPPED } from "../simulator";
import { command, type State } from "../state";
import type { Design } from "./designs";
import type { Fault } from "./fault";
import { Plot, type PlotLine, type Point } from "./plots";
import { note, sentences } from "./sentences";

export class Story {
  private readonly completed = new Plot("completed");
  private readonly waiting = new Plot("waiting");
  readonly timeline = h("section", { class: "plots timeline", "aria-label": "Timeline of the fault", hidden: true }, this.completed.element, this.waiting.element);
  /** The progress or the errors, and then the assumptions. */
  readonly notes = h("div", { "aria-live": "polite" });
  private readonly runner = new Runner(new Simulator());
  private tiles: Tiles | undefined;
  private turn = 0;

  constructor(private readonly agreement: Agreement) {}

  stop(): void {
    this.turn += 1;
    this.tiles = undefined;
    this.runner.stop();
    this.notes.replaceChildren();
  }

  /** Simulates all replicates. Returns the time until the last design is normal again, unless the runs were canceled or have failed. */
  async run(state: State, contents: Contents, fault: Fault, agentCount: number): Promise<number | undefined> {
    this.stop();
    const turn = this.turn;
    const set = fault.overrides(state, agentCount);
    const line = command("run", set);
    const mistakes = fault.obstacle ?? tooLarge(contents, line);
    this.notes.append(h("span", { class: "working" }, "Simulating the recovery …"));
    const answer = mistakes ? { mistakes } : await this.runner.ask({ ask: "run", text: fault.textOf(state), set }, line);
    if (!(await this.agreement.permits()) || turn !== this.turn || answer.mistakes === STOPPED) return undefined;
    if (answer.mistakes) return void this.notes.replaceChildren(h("p", { class: "outcome printed" }, answer.mistakes));
    this.tiles = (answer["results"] as Results).manifest.tiles;
    const { rows = [], lines = [] } = this.tiles ?? {};
    const isHit = (name?: string) => name === undefined || rows.some((row) => row.topology === name && row.faults);
    const assumptions = new Set(lines.filter((one) => one.kind === "fault_assumption" && isHit(one.topology)).map((one) => one.text));
    const details = h("details", {}, h("summary", {}, "Details of the fault"), sentences(lines), h("code", {}, line), fault.textOf(state) !== state.text && ", after you remove the sweep");
    this.notes.replaceChildren(h("div", { class: "outcome" }, ...[...assumptions].map((text) => note({ text })), details));
    return Math.max(0, ...rows.flatMap((row) => row.loads?.[0]?.outage ?? []).map((outage) => outage.normal_after_s ?? Infinity));
  }

  /** What the fault does to one design. If the runs do not measure that, its verdict or an assumption gives the reason. */
  effect(name: string, recording: Recording | undefined): Child[] {
    const row = this.tiles?.rows.find((one) => one.topology === name);
    const outage = row?.loads?.[0]?.outage;
    const ofKinds = (...kinds: string[]) => (this.tiles?.lines ?? []).filter((line) => (line.topology ?? name) === name && kinds.includes(line.kind ?? ""));
    const reasons = outage ? [] : ofKinds("fault_assumption").concat(row?.is_supported ? [] : ofKinds("verdict", "rest_of_verdict").slice(-1));
    const peak = recording?.outages.length ? Math.max(...waitingRequests(recording)) : undefined;
    const item = (label: string, value: string, isBad = false) => h("p", { class: isBad ? "bad" : "" }, h("span", { class: "quiet" }, label), h("strong", {}, value));
    return [
      peak !== undefined && item("at the worst", `${count(peak)} ${peak === 1 ? "request waits" : "requests wait"}`),
      outage && item("from the start of the fault", row?.faults?.value ?? "", outage.normal_after_s === null),
      outage?.lost ? item("lost", outage.lost, true) : undefined,
      ...reasons.map(note),
    ];
  }

  /** Draws the recordings of the designs. */
  draw(all: [Design, Recording][]): void {
    const [, first] = all.find(([, recording]) => recording.outages.length > 0) ?? all[0] ?? [];
    if (!first) return;
    const timeS = (frame: number) => frame * frameS(first);
    const lines = (values: (recording: Recording) => number[]) =>
      all.map(([{ name, color }, recording]): PlotLine => ({ name, color, points: values(recording).map((value, frame) => [timeS(frame), value]) }));
    const spans = first.outages.slice(0, 1).map(({ frames }): Point => [timeS(frames.start), Math.min(first.seconds, timeS(frames.end))]);
    const settings = { xName: "seconds", xMax: first.seconds, spans };
    const failed = lines(failureRates).filter(({ points }) => points.some(([, hz]) => hz > 0)).map((line): PlotLine => ({ ...line, look: "dashed" }));
    this.completed.draw([...lines(completionRates), ...failed], { ...settings, title: "Completed requests/s", remark: failed.length > 0 ? "┄ failed" : "" });
    this.waiting.draw(lines(waitingRequests), { ...settings, title: "Waiting requests" });
  }

  /** `progress` runs from 0 to 1. */
  point(progress: number): void {
    for (const plot of [this.completed, this.waiting]) plot.point(progress);
  }
}
