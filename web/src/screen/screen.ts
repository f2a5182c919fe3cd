/** The first screen: the controls, the answer, the animation and the ceiling chart. */

import type { Agreement } from "../agreement/agreement";
import { Animation } from "../animation/section";
import type { Contents, Line, TileRow } from "../data";
import { button, h } from "../dom";
import { Form } from "../form/form";
import type { Live, Progress } from "../live";
import type { State } from "../state";
import type { Study } from "../study";
import { Curve } from "./curve";
import { Sliders } from "./sliders";
import { sentences, tileRows } from "./tiles";
import { faultOverrides, Trials } from "./trials";

const STAGES: Record<Progress["stage"], string> = { current: "", running: "Searching …", stopped: "The search was stopped.", failed: "The scenario did not run." };

export class Screen {
  readonly element: HTMLElement;
  private readonly title = h("h1", {}, "How many agents can this architecture support?");
  private readonly choices = h("div", { class: "choices" });
  private readonly status = h("span", { role: "status" });
  /** On a phone, it keeps the ceilings in view of the controls. */
  private readonly brief = h("span", { class: "brief", "aria-hidden": "true" });
  private readonly errors = h("pre", { role: "alert", class: "errors", tabindex: "0", hidden: true });
  private readonly answer = h("div", { class: "results", role: "group", "aria-label": "Answer" });
  private readonly stopButton: HTMLElement;
  private readonly actions: HTMLElement;
  private readonly panel: HTMLElement;
  private readonly controls: Form | Sliders;
  private readonly animation: Animation;
  private readonly curve: Curve;
  private readonly trials: Trials;
  /** They are empty while the answer is old. */
  private rows: TileRow[] = [];

  constructor(agreement: Agreement, private readonly live: Live, private readonly hasForm: boolean, showFile: () => void, backButton: HTMLElement) {
    const change = (changes: Partial<State>) => void live.change(changes);
    this.controls = hasForm ? new Form(change) : new Sliders(change, () => this.markBottlenecks());
    this.animation = new Animation(agreement);
    this.curve = new Curve(agreement);
    this.trials = new Trials(agreement, live);
    this.stopButton = button("Stop", () => live.stop(), { hidden: true });
    this.actions = h("div", { class: "actions" }, ...this.trials.buttons, button("Scenario file ↓", showFile));
    this.panel = h("div", { class: "panel" }, this.controls.element);
    this.element = h(
      "div",
      { class: "screen" },
      h("header", {}, this.title, this.actions),
      this.panel,
      h("div", { class: "progress" }, this.status, this.stopButton, backButton, this.brief, this.choices),
      h("div", { class: "answers", tabindex: "0", role: "region", "aria-label": "Answers and notes" }, agreement.element, this.errors, this.trials.element, this.answer),
      h("div", { class: "pictures" }, this.animation.element, this.curve.element),
    );
  }

  showState(state: State): void {
    this.controls.show(state);
    this.trials.reset(state.trial);
    this.markBottlenecks();
  }

  /** The animation shows the first fault of a trial. */
  showChecked(state: State, contents: Contents): void {
    // The form shows no overrides, so those of a link become part of the text.
    if (this.hasForm && state.set.length > 0) return void this.live.change({ text: contents.resolved, set: [] });
    const canFail = state.trial?.kind !== "crash" || contents.has_coordinator;
    const set = (canFail && faultOverrides(state, contents)[0]) || state.set;
    this.animation.load({ text: state.text, set }, this.hasForm ? Math.max(...contents.agents) : undefined);
    void this.trials.run(state, contents);
  }

  showProgress({ stage, text = "" }: Progress): void {
    const isOld = stage !== "current";
    this.element.dataset["stage"] = stage;
    this.status.textContent = isOld ? (this.answer.hasChildNodes() ? "Old answer. " : "") + STAGES[stage] : text;
    this.stopButton.hidden = stage !== "running";
    this.showError(stage === "failed" ? text : "");
    if (isOld) {
      this.rows = [];
      this.curve.stop();
    }
    this.markBottlenecks();
  }

  showError(text: string): void {
    this.errors.textContent = text;
    this.errors.hidden = text === "";
    if (text) this.errors.parentElement?.scrollTo(0, 0);
  }

  /** `choices` select among the results. */
  showResults(study: Study, lines: Line[], choices: HTMLElement[]): void {
    const { question, name, manifest } = study.results;
    this.rows = manifest.tiles?.rows ?? [];
    document.title = this.title.textContent = question || name;
    const selects = () => [...this.choices.querySelectorAll("select")];
    const focused = selects().findIndex((select) => select === document.activeElement);
    this.choices.replaceChildren(...choices);
    selects()[focused]?.focus();
    this.answer.replaceChildren(...tileRows(this.rows, manifest), sentences(lines, this.rows.length > 0));
    this.brief.textContent = this.rows.map(({ topology, tiles }) => `${topology}: ${tiles[0]?.value}`).join(" · ");
    this.markBottlenecks();
    void this.curve.show(study, this.rows);
  }

  setSimulatorOn(isOn: boolean): void {
    this.panel.hidden = this.actions.hidden = !isOn;
    this.animation.setOn(isOn);
    if (!isOn) this.trials.reset(undefined);
  }

  private markBottlenecks(): void {
    const keys = this.rows.map((row) => row.bottleneck?.key);
    for (const control of this.controls.element.querySelectorAll<HTMLElement>("[data-key]")) {
      control.classList.toggle("lifts", keys.includes(control.dataset["key"] ?? ""));
    }
    this.animation.markBottlenecks(this.rows);
  }
}
