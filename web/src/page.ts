/** The entry point of the page, which has the first screen, the scenario file and the supporting charts. */

import { Agreement, type Subject } from "./agreement/agreement";
import { checkResults, contradicts } from "./agreement/evidence";
import { answers } from "./answer";
import { ceilings, isOfKnob } from "./ceilings";
import { disposeCharts } from "./chart";
import { cost } from "./cost";
import { type Contents, pageData, type PageData, type Results } from "./data";
import { button, choice, h, saveAs, section } from "./dom";
import { Editor } from "./editor";
import { explore, type View } from "./explore";
import { searchedLatency, timeline, utilization } from "./history";
import { type Listener, Live, type Progress } from "./live";
import { quoted, withRateUnit } from "./notation";
import { showPlan } from "./plan/page";
import { Screen } from "./screen/screen";
import { type State, stateOf } from "./state";
import { Study } from "./study";
import type { Slice } from "./sweep";
import { timeParts } from "./time";
import { verdicts } from "./verdicts";

/** The interval at which the page polls `ceiling watch`. */
const POLL_INTERVAL_MS = 500;

const DAMAGED_LINK = "The scenario in this link is cut off or damaged, so the page shows its own.";

const REMEDY = "The sliders, the editor and the animation are therefore off. Use the command to try other values.";

const address = (svg: string): string => `data:image/svg+xml,${encodeURIComponent(svg)}`;

/** The chart of a topology that does not recover from a stall. */
function recovery({ recovery_figure: svg }: Results): HTMLElement | undefined {
  const alt = "Successful tasks after a stall: just below and above the recovery ceiling, and with a cure";
  return svg ? h("img", { class: "figure", alt, src: address(svg) }) : undefined;
}

/** The overview chart, in its narrow form on a phone. It is embedded as an image, so the SVG cannot run scripts. */
function figure({ figure: svg, narrow_figure: narrow }: Results): HTMLElement | undefined {
  if (!svg) return undefined;
  const alt = "Completed work by number of agents, with the ceiling of each topology, and below it latency and CPU";
  const sources = narrow ? [h("source", { media: "(max-width: 44rem)", srcset: address(narrow) })] : [];
  return h("picture", {}, ...sources, h("img", { class: "figure", alt, src: address(svg) }));
}

/** The text for the editor: the user's own file, if the page has it. */
function textOf({ source, manifest }: Results): string {
  return source ?? manifest.resolved_scenario ?? "";
}

/** A note that lists the `--set` overrides. */
function overrides({ manifest }: Results): HTMLElement[] {
  const flags = manifest.overrides?.split("\n").map((assignment) => `--set ${quoted(assignment)}`);
  return flags ? [h("p", { class: "note" }, `These results use overrides: ${flags.join(" ")}`)] : [];
}

class Page implements Listener {
  private readonly agreement: Agreement;
  private readonly screen: Screen;
  private readonly editor: Editor;
  private readonly backButton: HTMLElement;
  private readonly shown = h("div", { class: "further" });
  private readonly live: Live;
  private readonly subjects = new WeakMap<Results, Subject>();
  private readonly view: View = { hidden: new Set(), hasLogValues: false };
  private slice: Slice = { held: new Map() };
  private scenario = "";
  /** The index of the stored results that were shown last. */
  private stored = 0;
  /** The latest results of the command, with which those of the simulator must agree. */
  private reference: Results | undefined;
  private showsReference = false;
  private turn = 0;

  constructor(private readonly data: PageData, root: HTMLElement) {
    this.agreement = new Agreement(data.version, (isOn) => this.switchSimulator(isOn));
    this.live = new Live(this.agreement, this);
    this.editor = new Editor(this.live);
    this.backButton = button(data.scenario ? "Reset" : "Back to the stored results", () => this.openStored(this.stored), { hidden: true });
    this.screen = new Screen(this.agreement, this.live, data.scenario !== "" && !data.watches, () => this.editor.focus(), this.backButton);
    root.classList.add("wide");
    root.append(this.screen.element, h("div", { class: "rest" }, this.editor.element, this.shown));
  }

  async begin(): Promise<void> {
    addEventListener("hashchange", () => location.reload());
    const linked = await stateOf(location.hash).catch(() => null);
    const [first] = this.data.results;
    this.compareWith(first);
    if (linked) {
      void this.live.change(linked);
    } else if (first) {
      this.openStored(0);
    } else if (this.data.watches) {
      this.load(this.data.scenario);
    } else {
      void this.live.change({ text: this.data.scenario });
    }
    if (linked === null) this.screen.showError(DAMAGED_LINK);
    if (this.data.watches) await this.watch();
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

  onResults(results: Results): void {
    if (this.reference && contradicts(results, this.reference)) this.agreement.contradict();
    else this.show(results, true);
  }

  private compareWith(results: Results | undefined): void {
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
    this.show(this.reference, false);
    this.agreement.element.scrollIntoView({ block: "center" });
  }

  private load(text: string): void {
    this.scenario = text;
    void this.live.open(text);
  }

  /** Shows results, which are stored in the file, simulated in the page, or sent by `ceiling watch`. */
  private show(results: Results, isLive: boolean): void {
    if (!isLive) this.compareWith(results);
    this.showsReference = !isLive;
    if (!isLive) this.backButton.hidden = true;
    const study = new Study(results, this.slice);
    const { parts } = this.data;
    const metrics = withRateUnit(this.data.metrics, results.manifest.rate_unit);
    const sweep = study.sweep.controls(() => this.show(results, isLive));
    const opening = [...this.choices(results, isLive), ...overrides(results), ...sweep];
    this.screen.showResults(study, answers(study, metrics), opening);
    const hasRuns = study.cells.length > 0;
    void this.showFurther([
      () => figure(results),
      () => recovery(results),
      () => verdicts(study, metrics),
      () => ceilings(study),
      () => (hasRuns ? explore(study, metrics, this.view) : searchedLatency(study)),
      () => (hasRuns ? timeParts(study, parts) : undefined),
      () => cost(study),
      () => utilization(study),
      () => timeline(study),
      () => (isLive || this.data.scenario ? undefined : this.origin(study)),
    ]);
  }

  /** Draws one part at a time, so that the controls respond meanwhile. */
  private async showFurther(parts: (() => HTMLElement | undefined)[]): Promise<void> {
    const turn = ++this.turn;
    const drawn: HTMLElement[] = [];
    this.shown.setAttribute("aria-busy", "true");
    for (const draw of parts) {
      await new Promise((resolve) => setTimeout(resolve));
      if (turn !== this.turn) return drawn.forEach(disposeCharts);
      drawn.push(...[draw() ?? []].flat());
    }
    disposeCharts(this.shown);
    this.shown.replaceChildren(...drawn);
    this.shown.setAttribute("aria-busy", "false");
  }

  private openStored(index: number): void {
    const chosen = this.data.results[index];
    if (!chosen) return;
    if (index !== this.stored) this.slice = { held: new Map() };
    this.stored = index;
    this.show(chosen, false);
    this.load(textOf(chosen));
  }

  /** A selector if there are several stored results. */
  private choices(results: Results, isLive: boolean): HTMLElement[] {
    const stored = this.data.results;
    if (isLive) return this.data.scenario && !this.data.watches ? [] : [h("p", { class: "note" }, "These results were simulated in your browser.")];
    if (stored.length < 2) return [];
    const names = stored.map((one, index): [string, string] => {
      const isSearch = one.tables["ceilings.csv"] !== undefined;
      return [String(index), isSearch ? `${one.name}: ceilings` : one.name];
    });
    return [choice("Results", names, String(stored.indexOf(results)), (index) => this.openStored(Number(index)))];
  }

  /** The inputs of the results, and the command that reproduces them. */
  private origin({ results, ceilings: found }: Study): HTMLElement {
    const { resolved_scenario: scenario = "", ...manifest } = results.manifest;
    const searched = found[0]?.["searched"] ?? "agents";
    const over = searched === "agents" ? "" : ` --over ${searched}`;
    const find = isOfKnob(found) ? ` --knob ${searched}=FROM..TO` : over;
    const file = `${results.name}.toml`;
    const argument = /^[\w.-]+$/.test(file) ? file : quoted(file);
    const commands = { "summary.csv": `run ${argument}`, "ceilings.csv": `find ${argument}${find}` };
    const known = Object.entries(commands).filter(([table]) => table in results.tables);
    const again = known.map(([, args]) => `ceiling ${args}`);
    return section(
      "Reproduce these results",
      h("p", {}, "Save the scenario, then run: ", ...again.flatMap((line) => [h("code", {}, line), " "])),
      button("Save the scenario", () => saveAs(file, scenario, "text/plain")),
      h("details", {}, h("summary", {}, "Scenario, with all defaults"), h("pre", { tabindex: "0" }, scenario)),
      h("details", {}, h("summary", {}, "Manifest"), h("pre", { tabindex: "0" }, JSON.stringify(manifest, null, 2))),
    );
  }

  /** Polls the server for new results until it stops responding. */
  private async watch(): Promise<void> {
    let version = -1;
    const note = h("p", { class: "note printed", role: "status" });
    this.screen.element.before(note);
    for (;;) {
      const answer = await fetch(`results?after=${version}`).catch(() => undefined);
      if (!answer?.ok) {
        note.textContent = "`ceiling watch` has stopped. These are its last results.";
        return;
      }
      const update = (await answer.json()) as { version: number; results?: Results; text?: string | null; status?: string };
      if (update.version !== version) {
        version = update.version;
        note.textContent = update.status ?? "";
        if (update.results) this.show(update.results, false);
        const text = update.text ?? this.scenario;
        if (update.results || text !== this.scenario) this.load(text);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }
  }
}

const root = document.getElementById("page");
const data = await pageData();
(document.querySelector("nav.files") ?? root)?.after(h("footer", {}, `Coordination Ceiling ${data.version}`));
if (root && data.plan) showPlan(root, data.plan, data.version);
else if (root) await new Page(data, root).begin();
