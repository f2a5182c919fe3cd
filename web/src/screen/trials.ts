/** The controls of the questions beside the ceiling: a stalled model, a dead hub, and the sizes that the load needs. */

import { button, h } from "../dom";
import type { Live } from "../live";
import { DURATION_S_MAX, DURATIONS_S, type Trial } from "../state";

const KINDS: Record<Trial["kind"], { action: string; title: string; cases: string[] }> = {
  stall: { action: "Stall the model", title: "The model stalls", cases: ["The stall lasts"] },
  crash: { action: "Kill the hub", title: "The hub dies", cases: ["A standby takes over after", "It restarts after"] },
  sizing: { action: "Size all designs", title: "The least sizes for this load", cases: [] },
};

export class Trials {
  private readonly toggles = new Map<Trial["kind"], HTMLButtonElement>();
  readonly buttons: HTMLElement[];
  private readonly heading = h("div", { class: "controls" });
  readonly element: HTMLElement;
  private cases: { choice: HTMLInputElement; box: HTMLInputElement }[] = [];
  private trial: Trial | undefined;

  /** The `outcomes` stand below the controls. */
  constructor(private readonly live: Live, ...outcomes: HTMLElement[]) {
    for (const kind of ["stall", "crash", "sizing"] as const) {
      const toggle = () => live.setTrial(this.trial?.kind === kind ? undefined : { kind, durationsS: DURATIONS_S[kind] });
      this.toggles.set(kind, button(KINDS[kind].action, toggle, { "aria-pressed": "false" }));
    }
    this.buttons = [...this.toggles.values()];
    this.element = h("section", { class: "trial", "aria-label": "What if", hidden: true }, this.heading, ...outcomes);
    addEventListener("keydown", ({ key }) => key === "Escape" && this.close());
  }

  show(trial: Trial | undefined): void {
    const isNew = trial?.kind !== this.trial?.kind;
    this.trial = trial;
    this.element.hidden = !trial;
    for (const [kind, toggle] of this.toggles) toggle.setAttribute("aria-pressed", String(kind === trial?.kind));
    if (!trial) return;
    if (isNew) this.build(trial);
    this.cases.forEach(({ choice, box }, index) => {
      choice.checked = index === (trial.caseIndex ?? this.cases.length - 1);
      box.value = String(trial.durationsS[index]);
    });
  }

  private close(): void {
    if (!this.trial) return;
    this.toggles.get(this.trial.kind)?.focus();
    this.live.setTrial(undefined);
  }

  private build({ kind }: Trial): void {
    const { title, cases } = KINDS[kind];
    this.cases = [];
    const controls = cases.map((label, index) => this.caseControl(label, index, cases.length > 1));
    this.heading.replaceChildren(h("h2", {}, title), ...controls, button("Close", () => this.close()));
    this.element.scrollIntoView({ block: "nearest" });
  }

  private caseControl(label: string, caseIndex: number, hasOthers: boolean): HTMLElement {
    const change = () => {
      if (!this.trial) return;
      if (box.checkValidity()) this.live.setTrial({ ...this.trial, caseIndex, durationsS: this.trial.durationsS.with(caseIndex, box.valueAsNumber) });
      else this.show(this.trial);
    };
    const choice = h("input", { type: "radio", name: "case", hidden: !hasOthers, change });
    const box = h("input", { type: "number", required: true, min: 1, max: DURATION_S_MAX, "aria-label": `${label}, in seconds`, change });
    this.cases.push({ choice, box });
    return h("span", {}, h("label", {}, choice, ` ${label} `), box, " s");
  }
}
