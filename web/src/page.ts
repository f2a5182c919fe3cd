/** The entry point of the page, which has the first screen, the scenario file and the supporting charts. */

import { Agreement, type Subject } from "./agreement/agreement";
import { checkResults, contradicts } from "./agreement/evidence";
import { answers } from "./answer";
import { type Contents, pageData, type PageData, type Results, runsOf } from "./data";
import { button, choice, h } from "./dom";
import { Editor } from "./editor";
import { Further } from "./further";
import { type Listener, Live, type Progress } from "./live";
import { withRateUnit } from "./notation";
import { showPlan } from "./plan/page";
import { Screen } from "./screen/screen";
import { type State, stateOf } from "./state";
import { Study } from "./study";
import type { Slice } from "./sweep";
import { watch } from "./watch";

const DAMAGED_LINK = "The scenario in this link is cut off or damaged, so the page shows its own.";

const REMEDY = "The sliders, the editor and the animation are therefore off. Use the command to try other values.";

/** The text for the editor: the user's own file, if the page has it. */
function textOf({ source, manifest }: Results): string {
  return source ?? manifest.resolved_scenario ?? "";
}

class Page implements Listener {
  private readonly agreement: Agreement;
  private readonly screen: Screen;
  private readonly editor: Editor;
  private readonly backButton: HTMLElement;
  private readonly further: Further;
  private readonly live: Live;
  private readonly subjects = new WeakMap<Results, Subject>();
  private slice: Slice = { held: new Map() };
  /** The index of the stored results that were shown last. */
  private stored = 0;
  /** The latest results of the command, with which those of the simulator must agree. */
  private reference: Results | undefined;
  private showsReference = false;
  private hasCompared = false;

  constructor(private readonly data: PageData, root: HTMLElement) {
    this.agreement = new Agreement(data.version, (isOn) => this.switchSimulator(isOn));
    this.live = new Live(this.agreement, this, runsOf(data));
    this.editor = new Editor(this.live);
    const hasForm = data.scenario !== "" && !data.watches;
    this.backButton = button(hasForm ? "Reset" : "Back to the stored results", () => this.choose(this.stored), { hidden: true });
    this.screen = new Screen(this.agreement, this.live, {
      hasForm,
      templates: hasForm ? data.results : [],
      manual: root.dataset["manual"],
      backButton: this.backButton,
      showFile: () => this.editor.focus(),
      openTemplate: (index) => this.choose(index),
    });
    this.further = new Further(data.parts, !hasForm);
    root.classList.add("wide");
    root.append(this.screen.element, h("div", { class: "rest" }, this.editor.element, this.further.element));
  }

  async begin(): Promise<void> {
    addEventListener("popstate", () => void this.followAddress());
    this.compareWith(this.data.results[0]);
    await this.followAddress();
    if (this.data.watches) await this.followWatch();
  }

  /** Shows the state in the address: after a link, a reload, or Back. */
  private async followAddress(): Promise<void> {
    const { hash } = location;
    const linked = await stateOf(hash).catch(() => null);
    if (hash !== location.hash) return;
    const { results: stored, scenario, watches } = this.data;
    const { kept } = this.live.address;
    const index = linked ? stored.findIndex((one) => textOf(one) === linked.text) : 0;
    if (linked && kept && !watches) {
      this.stored = Math.max(0, index);
      void this.live.open(linked, kept).then(async () => (await this.agreement.permits()) || this.switchSimulator(false));
      this.show(kept.results, linked, true);
    } else if (linked && (index < 0 || linked.set.length > 0 || linked.subcommand === "find")) {
      if (index >= 0 && linked.set.length > 0) this.openStored(index);
      void this.live.follow(linked);
    } else if (stored.length > 0) {
      this.openStored(linked || scenario ? index : this.stored, linked?.trial);
    } else {
      void (watches ? this.live.open({ text: scenario, set: [] }) : this.live.follow({ text: scenario, set: [] }));
    }
    if (linked === null) this.screen.showError(DAMAGED_LINK);
  }

  onState(state: State): void {
    this.screen.showState(state);
    this.editor.show(state);
  }

  onChecked(state: State, contents: Contents): void {
    this.screen.showChecked(state, contents);
  }

  onProgress(progress: Progress): void {
    this.screen.showProgress(progress);
    this.editor.errors.hidden = progress.stage !== "failed";
    this.editor.errors.textContent = progress.text ?? "";
    if (progress.stage === "current") return;
    this.showsReference = false;
    this.backButton.hidden = this.data.results.length === 0;
  }

  onRuns(runCount: number): void {
    this.screen.status.showRuns(runCount);
  }

  onResults(results: Results, state: State): void {
    if (this.reference && contradicts(results, this.reference)) this.agreement.contradict();
    else this.show(results, state, true);
  }

  wantsDetails(): boolean {
    return this.screen.details.open;
  }

  private compareWith(stored: Results | undefined): void {
    // The simulator has computed the results of the example itself.
    const results = this.data.runs ? undefined : stored;
    if (this.data.runs && this.hasCompared) return;
    this.hasCompared = true;
    this.reference = results;
    if (!results) {
      const name = "the command that wrote it";
      return this.agreement.compareWith({ name, version: this.data.version, remedy: REMEDY, check: async () => "unrelated" });
    }
    const subject = this.subjects.get(results) ?? {
      name: "the stored results",
      version: results.manifest.version ?? this.data.version,
      remedy: REMEDY,
      check: (simulator) => checkResults(simulator, results),
    };
    this.subjects.set(results, subject);
    this.agreement.compareWith(subject);
  }

  private switchSimulator(isOn: boolean): void {
    this.editor.element.hidden = !isOn;
    this.screen.setSimulatorOn(isOn);
    if (isOn || !this.reference || this.showsReference) return;
    this.live.stop();
    this.onProgress({ stage: "current" });
    this.show(this.reference, { text: textOf(this.reference), set: [] }, false);
    this.agreement.element.scrollIntoView({ block: "center" });
  }

  /** Shows the results of `state`, which are stored in the file, simulated in the page, or sent by `ceiling watch`. */
  private show(results: Results, state: State, isLive: boolean): void {
    if (!isLive) this.compareWith(results);
    this.showsReference = !isLive;
    this.backButton.hidden = !isLive || this.data.results.length === 0;
    const study = new Study(results, this.slice);
    const metrics = withRateUnit(this.data.metrics, results.manifest.rate_unit);
    const sweep = study.sweep.controls(() => this.show(results, state, isLive));
    const opening = [...this.choices(results, isLive), ...sweep];
    this.screen.showResults(study, answers(study, metrics), state, opening);
    this.further.show(study, metrics, !isLive && !this.data.scenario);
  }

  /** Opens stored results in a new entry of the history. */
  private choose(index: number): void {
    this.openStored(index);
    this.live.address.push(this.data.scenario && index > 0 ? this.live.state : undefined);
  }

  private openStored(index: number, trial?: State["trial"]): void {
    const chosen = this.data.results[index];
    if (!chosen) return;
    if (index !== this.stored) this.slice = { held: new Map() };
    this.stored = index;
    this.showStored(chosen, { text: textOf(chosen), set: [], trial });
  }

  private showStored(results: Results, state: State): void {
    void this.live.open(state);
    this.show(results, state, false);
  }

  /** A selector if there are several stored results. */
  private choices(results: Results, isLive: boolean): HTMLElement[] {
    const stored = this.data.results;
    if (this.data.scenario && !this.data.watches) return [];
    if (isLive) return [h("p", { class: "note" }, "These results were simulated in your browser.")];
    if (stored.length < 2) return [];
    const names = stored.map((one, index): [string, string] => {
      const isSearch = one.tables["ceilings.csv"] !== undefined;
      return [String(index), isSearch ? `${one.name}: ceilings` : one.name];
    });
    return [choice("Results", names, String(stored.indexOf(results)), (index) => this.choose(Number(index)))];
  }

  private async followWatch(): Promise<void> {
    let scenario = this.data.scenario;
    const note = h("p", { class: "note printed", role: "status" });
    this.screen.element.before(note);
    await watch(({ results, text, status }) => {
      const state = { text: text ?? scenario, set: [] };
      note.textContent = status ?? "";
      if (results || state.text !== scenario) this.live.address.replace(undefined);
      if (results) this.showStored(results, state);
      else if (state.text !== scenario) void this.live.open(state);
      scenario = state.text;
    });
    note.textContent = "`ceiling watch` has stopped. These are its last results.";
  }
}

const root = document.getElementById("page");
const data = await pageData();
(document.querySelector("nav.files") ?? root)?.after(h("footer", {}, `Coordination Ceiling ${data.version}`));
if (root && data.plan) showPlan(root, data.plan, data.version);
else if (root) await new Page(data, root).begin();
