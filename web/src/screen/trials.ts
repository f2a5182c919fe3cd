/** The questions beside the ceiling: what a stalled model or a dead hub does, and which sizes the load needs. */

import type { Agreement } from "../agreement/agreement";
import type { Contents, Results, Tiles } from "../data";
import { button, type Child, h, sentence, table } from "../dom";
import { ScenarioDocument } from "../form/document";
import type { Live } from "../live";
import { count } from "../notation";
import type { PlanView } from "../plan/data";
import { verdict } from "../plan/page";
import { Runner, tooLarge, WITHOUT_CHECKS } from "../runner";
import type { Answer } from "../simulator";
import { command, DURATION_S_MAX, DURATIONS_S, type State, type Trial } from "../state";
import { sentences, tileText } from "./tiles";

const KINDS: Record<Trial["kind"], { action: string; title: string; cases: string[]; fault: string }> = {
  stall: { action: "Stall the model", title: "The model stalls", cases: ["The stall lasts"], fault: 'of = "provider", keeps_work = true' },
  crash: { action: "Kill the hub", title: "The whole hub dies", cases: ["A standby takes over after", "Without one, it restarts after"], fault: 'of = "coordinator"' },
  sizing: { action: "Size all designs", title: "The least sizes for this load", cases: [], fault: "" },
};

/** A run has at least this long a warm-up, and the same time again before its fault. */
const LEAD_S_MIN = 120;

/** After the start of a fault, a run lasts this multiple of the longest fault and the warm-up. */
const RECOVERY_FACTOR = 3;

export class Trials {
  private readonly toggles = new Map<Trial["kind"], HTMLButtonElement>();
  readonly buttons: HTMLElement[];
  private readonly heading = h("div", { class: "controls" });
  private readonly outcome = h("div", { "aria-live": "polite" });
  readonly element = h("section", { class: "trial", "aria-label": "What if", hidden: true }, this.heading, this.outcome);
  private readonly runner = new Runner();
  private trial: Trial | undefined;
  private turn = 0;

  constructor(private readonly agreement: Agreement, private readonly live: Live) {
    for (const kind of ["stall", "crash", "sizing"] as const) {
      const toggle = () => live.setTrial(this.trial?.kind === kind ? undefined : { kind, durationsS: DURATIONS_S[kind] });
      this.toggles.set(kind, button(KINDS[kind].action, toggle, { "aria-pressed": "false" }));
    }
    this.buttons = [...this.toggles.values()];
    addEventListener("keydown", ({ key }) => key === "Escape" && this.close());
  }

  private close(): void {
    if (!this.trial) return;
    this.toggles.get(this.trial.kind)?.focus();
    this.live.setTrial(undefined);
  }

  /** Shows the question, and removes the answer for an earlier scenario. */
  reset(trial: Trial | undefined): void {
    this.turn += 1;
    this.runner.stop();
    const isNew = trial?.kind !== this.trial?.kind;
    this.trial = trial;
    this.element.hidden = !trial;
    this.outcome.replaceChildren();
    for (const [kind, toggle] of this.toggles) toggle.setAttribute("aria-pressed", String(kind === trial?.kind));
    if (!trial || !isNew) return;
    const { title, cases } = KINDS[trial.kind];
    this.heading.replaceChildren(h("h2", {}, title), ...cases.map((label, index) => this.durationBox(label, index)), button("Close", () => this.close()));
    this.element.scrollIntoView({ block: "nearest" });
  }

  async run(state: State, contents: Contents): Promise<void> {
    this.reset(state.trial);
    if (!state.trial) return;
    const turn = this.turn;
    this.outcome.append(h("p", { class: "working" }, state.trial.kind === "sizing" ? "Sizing your designs. With many users, this takes a minute …" : "Simulating …"));
    const parts = state.trial.kind === "sizing" ? await this.sized(state, contents) : await this.withFaults(state, state.trial, contents);
    if ((await this.agreement.permits()) && turn === this.turn) this.outcome.replaceChildren(h("div", { class: "outcome" }, ...parts));
  }

  private durationBox(label: string, index: number): HTMLElement {
    const change = () => {
      if (!this.trial) return;
      if (box.checkValidity()) this.live.setTrial({ ...this.trial, durationsS: this.trial.durationsS.with(index, box.valueAsNumber) });
      else box.value = String(this.trial.durationsS[index]);
    };
    const box = h("input", { type: "number", required: true, min: 1, max: DURATION_S_MAX, value: this.trial?.durationsS[index], change });
    return h("label", {}, `${label} `, box, " s");
  }

  private async ask(contents: Contents, question: Record<string, unknown>, line: string): Promise<Answer> {
    const mistakes = tooLarge(contents, line);
    return mistakes ? { mistakes } : this.runner.ask(question, line);
  }

  private async sized({ text, set }: State, contents: Contents): Promise<Child[]> {
    const hasUsers = contents.grows_with_agents && !contents.asks_for_count;
    const users = Math.max(...contents.agents);
    const line = command(hasUsers ? `plan --users ${users}` : "plan", set);
    const answer = await this.ask(contents, { ask: "plan", text, set, plan: { target: hasUsers ? { users } : "today", is_quick: false } }, line);
    if (answer.mistakes) return [errors(answer.mistakes)];
    const view = answer as unknown as PlanView;
    const paragraph = (one: string) => h("p", {}, ...sentence(one));
    const again = h("p", {}, h("code", {}, line));
    if (!view.designs) return [verdict(view), ...view.changes.sentences.map(paragraph), again];
    const { title, table: [header = [], ...rows], sentences: [recommendation = "", ...others] } = view.designs;
    return [h("p", {}, h("strong", {}, ...sentence(recommendation))), table(title, header, rows, false), ...others.map(paragraph), again, this.adopter(view)];
  }

  /** A button that writes the sizes into the scenario. A size that designs share gets its largest value. */
  private adopter({ plan }: PlanView): Child {
    const sizes = (plan.sizing?.designs ?? []).flatMap((design) => design.sizes).sort((one, other) => one.needed - other.needed);
    const scenario = ScenarioDocument.of(this.live.state.text);
    const canWrite = scenario && this.live.state.set.length === 0 && sizes.length > 0 && sizes.every(({ key }) => key.endsWith(".cores"));
    return canWrite && button("Use these sizes", () => {
      for (const { key, needed } of sizes) scenario.set(key, needed);
      void this.live.change({ text: scenario.text, trial: undefined });
    });
  }

  private async withFaults(state: State, trial: Trial, contents: Contents): Promise<Child[]> {
    if (trial.kind === "crash" && !contents.has_coordinator) return [h("p", {}, "No design has a hub that could die.")];
    if (contents.asks_for_count) return [h("p", {}, "A fault needs a load. Enter the number of users or agents first.")];
    const turn = this.turn;
    const cases: (Pick<Tiles, "rows" | "lines"> & { name: string; line: string })[] = [];
    for (const [index, set] of faultOverrides(state, contents).entries()) {
      const line = command("run", set);
      const answer = await this.ask(contents, { ask: "run", text: state.text, set }, line);
      if (answer.mistakes || turn !== this.turn) return [errors(answer.mistakes ?? "")];
      const { rows = [], lines = [] } = (answer["results"] as Results).manifest.tiles ?? {};
      cases.push({ name: `${KINDS[trial.kind].cases[index]} ${count(trial.durationsS[index] ?? 0)} s`, rows, lines, line });
    }
    const all = cases.flatMap(({ name, lines, line }) => [h("h3", {}, name), sentences(lines, true), h("code", {}, line)]);
    const load = cases[0]?.rows[0]?.load;
    if (!load) return all;
    const body = contents.topologies.map((name) => [name, ...cases.map((one) => effect(one, name))]);
    const isHit = (name?: string) => name === undefined || cases[0]?.rows.some((row) => row.topology === name && row.faults);
    const assumptions = cases.flatMap(({ lines }) => lines.filter((line) => line.kind === "fault_assumption" && isHit(line.topology)).map((line) => line.text));
    const { warmUpS, endS } = horizon(trial, contents);
    const method = `Times count from the start of the fault, which is the only one in these runs. Fractions are of ${count((endS - warmUpS) / 60)} min.`;
    return [
      table("The time until each design is normal again", [`With ${load}`, ...cases.map(({ name }) => name)], body, false),
      h("p", { class: "quiet" }, ...sentence([method, ...new Set(assumptions)].join(" "))),
      h("details", {}, h("summary", {}, "All notes, and the commands"), ...all),
    ];
  }
}

function errors(text: string): HTMLElement {
  return h("pre", { class: "errors", tabindex: "0" }, text);
}

/** What a fault does to one topology. If the runs do not measure that, its verdict or an assumption gives the reason. */
function effect({ rows, lines }: Pick<Tiles, "rows" | "lines">, topology: string): HTMLElement {
  const row = rows.find((one) => one.topology === topology);
  const ofKinds = (...kinds: string[]) => lines.filter((line) => (line.topology ?? topology) === topology && kinds.includes(line.kind ?? ""));
  const reasons = ofKinds("fault_assumption").concat(row?.is_supported ? [] : ofKinds("verdict", "rest_of_verdict").slice(-1));
  const notes = row?.faults ? [{ text: row.is_supported === false ? "This load is not supported." : "" }] : reasons;
  return h("div", { class: "effect" }, ...(row?.faults ? tileText(row.faults) : []), ...notes.map((line) => h("span", { class: "quiet" }, ...sentence(line.text))));
}

/** All cases of a trial have the same window, so that their fractions compare. */
function horizon({ durationsS }: Trial, { warm_up_s }: Contents): { warmUpS: number; endS: number } {
  const warmUpS = Math.max(LEAD_S_MIN, Math.ceil(warm_up_s ?? 0));
  return { warmUpS, endS: 2 * warmUpS + RECOVERY_FACTOR * (Math.max(...durationsS) + warmUpS) };
}

/** The overrides for each case of the state's trial. They replace the scenario's own faults. */
export function faultOverrides({ set, trial }: State, contents: Contents): string[][] {
  if (!trial) return [];
  const { warmUpS, endS } = horizon(trial, contents);
  const checks = /^\[\[(require|expect|claim)\]\]$/m.test(contents.resolved) ? WITHOUT_CHECKS : [];
  const lacksModel = trial.kind === "stall" && !/^\[+(provider|model|body)\b/m.test(contents.resolved);
  const agents = contents.agents_as_needed ? [] : [`agents=[${Math.max(...contents.agents)}]`];
  const common = [...set, ...checks, ...(lacksModel ? ["provider={}"] : []), ...agents, `warm_up=${warmUpS} s`, `duration=${endS} s`];
  return trial.durationsS.map((seconds) => [...common, `fault=[{ ${KINDS[trial.kind].fault}, at = "${2 * warmUpS} s", duration = "${seconds} s" }]`]);
}
