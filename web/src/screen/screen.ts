/** The first screen: the controls, and the answer for each design. */

import type { Agreement } from "../agreement/agreement";
import type { Contents, Line, Results } from "../data";
import { button, h } from "../dom";
import { valuesOf } from "../estimate/values";
import type { Live, Progress } from "../live";
import type { State } from "../state";
import type { Study } from "../study";
import { bottlenecks, Confirmed, type Design, designsOf, largestCount } from "./designs";
import { header } from "./header";
import { LoadSlider } from "./load";
import { Panel } from "./panel";
import { banner, isDecisive, note, overrides, sentences } from "./sentences";
import { Sizing } from "./sizing";
import { Stage } from "./stage";
import { Status } from "./status";
import { Trials } from "./trials";

export interface ScreenSettings {
  hasForm: boolean;
  /** The results in the menu. */
  templates: Results[];
  manual: string | undefined;
  backButton: HTMLElement;
  showFile(): void;
  openTemplate(index: number): void;
}

/** The ceilings are simulated before the pictures, unless they take longer than this. */
const POSTPONED_MS_MAX = 4000;

export class Screen {
  readonly element: HTMLElement;
  private readonly title = h("h1", {}, "How many users does each design support?");
  private readonly choices = h("div", { class: "choices" });
  private readonly errors = h("pre", { role: "alert", class: "errors", tabindex: "0", hidden: true });
  /** The answer of results that have no verdict at a load. */
  private readonly banner = h("div", { class: "results" });
  /** The notes on all designs that may change a verdict. */
  private readonly notes = h("div", { class: "results notes" });
  private readonly sentences = h("div", { class: "results" });
  readonly details: HTMLDetailsElement;
  readonly status: Status;
  private readonly actions: HTMLElement;
  private readonly panel: Panel;
  private readonly load = new LoadSlider(() => this.onLoadChosen());
  private readonly stage: Stage;
  private readonly sizing: Sizing;
  private readonly trials: Trials;
  /** The state of the controls, also while a slider moves. */
  private state: State = { text: "", set: [] };
  private contents: Contents | undefined;
  private confirmed: Confirmed | undefined;
  private designs: Design[] = [];
  private agentCount = 1;
  /** The timer of the pictures, while they wait for the ceilings. */
  private postponed = 0;

  constructor(agreement: Agreement, private readonly live: Live, settings: ScreenSettings) {
    const change = (changes: Partial<State>, isPreview: boolean) => (isPreview ? this.preview(changes) : void live.change(changes));
    this.panel = new Panel(settings.hasForm, settings.templates, change, settings.openTemplate);
    this.stage = new Stage(agreement);
    this.sizing = new Sizing(agreement, live);
    this.trials = new Trials(live, this.sizing.element, this.stage.story.notes);
    this.status = new Status(live, settings.backButton);
    this.actions = h("div", { class: "actions" }, ...this.trials.buttons, button("Scenario file ↓", settings.showFile));
    this.details = h("details", { class: "more", toggle: () => void live.resume() }, h("summary", {}, "Details: the command's whole answer"), this.sentences);
    this.panel.element.lastElementChild?.before(this.load.element);
    const top = h("div", { class: "top" }, this.title, this.actions);
    const answers = h("div", { class: "answers" }, top, this.status.element, this.choices, agreement.element, this.errors, this.trials.element, this.banner, this.stage.element, this.notes, this.details);
    this.element = h("div", { class: "screen" }, header(settings.manual), this.panel.element, answers);
  }

  showState(state: State): void {
    this.state = state;
    this.contents = undefined;
    this.panel.show(state);
    this.trials.show(state.trial);
    this.sizing.stop();
    this.stage.story.stop();
    this.render();
  }

  showChecked(state: State, contents: Contents): void {
    // The form shows no overrides, so those of a link become part of the text.
    if (this.panel.showsForm && state.set.length > 0) {
      const written = { ...state, text: contents.resolved, set: [] };
      this.live.address.replace(written);
      return void this.live.follow(written);
    }
    this.state = state;
    this.contents = contents;
    this.trials.show(state.trial);
    if (!this.panel.showsForm) this.render();
    clearTimeout(this.postponed);
    this.postponed = this.status.progress.stage === "running" ? window.setTimeout(() => this.play(), POSTPONED_MS_MAX) : 0;
    if (!this.postponed) this.play();
  }

  showProgress(progress: Progress): void {
    this.element.dataset["stage"] = progress.stage;
    this.status.progress = progress;
    this.showError(progress.stage === "failed" ? (progress.text ?? "") : "");
    if (progress.stage === "running") this.stage.stop();
    this.status.show(this.designs);
    if (this.postponed && progress.stage !== "running") this.play();
  }

  showError(text: string): void {
    this.errors.textContent = text;
    this.errors.hidden = text === "";
  }

  /** Shows the results of `state`. `choices` select among them. */
  showResults(study: Study, lines: Line[], state: State, choices: HTMLElement[]): void {
    const { question, name } = study.results;
    if (state.text !== this.confirmed?.state.text) this.load.reset();
    const { rows } = (this.confirmed = new Confirmed(study, lines, state));
    document.title = this.title.textContent = question || name;
    const selects = () => [...this.choices.querySelectorAll("select")];
    const focused = selects().findIndex((select) => select === document.activeElement);
    this.choices.replaceChildren(...choices);
    selects()[focused]?.focus();
    this.banner.replaceChildren(rows.length > 0 ? "" : banner(lines));
    this.notes.replaceChildren(...lines.filter((line) => rows.length > 0 && line.topology === undefined && isDecisive(line, rows[0])).map(note));
    this.sentences.replaceChildren(...overrides(study.results.manifest), sentences(lines));
    this.stage.curve.show(study);
    if (this.status.progress.stage === "current") void this.stage.curve.extend(rows);
    const before = this.agentCount;
    this.render();
    if (this.agentCount !== before) this.play();
  }

  setSimulatorOn(isOn: boolean): void {
    this.panel.element.hidden = this.actions.hidden = !isOn;
    this.stage.setSimulatorOn(isOn);
    if (!isOn) this.trials.show(undefined);
  }

  private preview(changes: Partial<State>): void {
    this.state = { ...this.live.state, ...changes };
    this.render();
  }

  private onLoadChosen(): void {
    this.render();
    this.play();
  }

  private play(): void {
    const { contents, live: { state }, agentCount } = this;
    clearTimeout(this.postponed);
    this.postponed = 0;
    if (!contents) return;
    void this.stage.play(state, contents, agentCount);
    if (state.trial?.kind === "sizing") void this.sizing.run(state, contents, agentCount);
    else this.sizing.stop();
  }

  private render(): void {
    const { state, panel: { showsForm } } = this;
    // The simulator is off if the panel is hidden, so the stored results are the only ones.
    const shown = (this.panel.element.hidden && this.confirmed?.state) || state;
    const values = this.confirmed?.answers(shown) ? this.confirmed.values : valuesOf(shown);
    this.load.element.hidden = showsForm;
    if (!showsForm) this.load.show(this.confirmed, this.contents);
    this.agentCount = (showsForm && largestCount(values)) || this.load.agentCount;
    const designs = (this.designs = designsOf(shown, values, this.panel.sliders.written, this.confirmed, this.agentCount));
    const noun = this.confirmed?.study.results.manifest.tiles?.noun ?? (showsForm ? "users" : "agents");
    this.element.classList.toggle("is-old", !this.confirmed?.answers(shown));
    this.status.show(designs);
    this.stage.show(designs, noun, !showsForm);
    this.panel.markBottlenecks(bottlenecks(designs));
  }
}
