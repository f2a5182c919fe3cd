/** The entry point of the page, which shows the answer, the supporting charts and the scenario editor. */

import { Agreement, type Subject } from "./agreement/agreement";
import { checkResults, contradicts } from "./agreement/evidence";
import { Animation } from "./animation/section";
import { answers, briefAnswer, isDetail } from "./answer";
import { ceilings, isOfKnob } from "./ceilings";
import { cost } from "./cost";
import { type Line, type PageData, type Results, unpacked, unpackedText } from "./data";
import { button, choice, h, saveAs, section, sentence } from "./dom";
import { explore, type View } from "./explore";
import { searchedLatency, timeline, utilization } from "./history";
import { Live } from "./live";
import { quoted, withRateUnit } from "./notation";
import { showPlan } from "./plan/page";
import { Study } from "./study";
import type { Slice } from "./sweep";
import { timeParts } from "./time";
import { verdicts } from "./verdicts";

/** The interval at which the page polls `ceiling watch`. */
const POLL_INTERVAL_MS = 500;

const PLAYGROUND_TITLE = "How many agents can this architecture support?";

const REMEDY = "The sliders, the editor and the animation are therefore off. Use the command to try other values.";

const address = (svg: string): string => `data:image/svg+xml,${encodeURIComponent(svg)}`;

/** The chart of a topology that does not recover from a stall. */
function recovery({ recovery_figure: svg }: Results): HTMLElement | undefined {
  const alt = "Successful tasks after a stall: just below and above the recovery ceiling, and with a cure";
  return svg ? h("img", { class: "figure", alt, src: address(svg) }) : undefined;
}

/** The overview chart, in its narrow form on a phone. It is embedded as an image, so the SVG cannot run scripts. */
function figure({ figure: svg, narrow_figure: narrow }: Results): HTMLElement[] {
  if (!svg) return [];
  const alt = "Completed work by number of agents, with the ceiling of each topology, and below it latency and CPU";
  const sources = narrow ? [h("source", { media: "(max-width: 44rem)", srcset: address(narrow) })] : [];
  return [h("picture", {}, ...sources, h("img", { class: "figure", alt, src: address(svg) }))];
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

class Page {
  private readonly agreement: Agreement;
  private readonly animation: Animation;
  private readonly head = h("header");
  private readonly watched = h("div", { hidden: true });
  private readonly shown = h("div");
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

  constructor(private readonly data: PageData, root: HTMLElement) {
    this.agreement = new Agreement(data.version, (isOn) => this.switchSimulator(isOn));
    this.animation = new Animation(this.agreement);
    this.live = new Live(this.agreement, (results, command) => this.showSimulated(results, command));
    this.watched.append(this.animation.element);
    root.append(this.head, this.agreement.element, this.watched, this.live.tuning, this.shown, this.live.element);
  }

  async begin(): Promise<void> {
    addEventListener("hashchange", () => location.reload());
    const packed = /^#scenario=([\w-]+)$/.exec(location.hash)?.[1];
    const linked = packed && (await unpackedText(packed).catch(() => undefined));
    const [first] = this.data.results;
    this.compareWith(first);
    if (linked) {
      await this.tryOut(linked, "Running the linked scenario …");
    } else if (first) {
      this.show(first, "", false);
      await this.load(textOf(first));
    } else if (this.data.watches) {
      this.title(PLAYGROUND_TITLE, [{ text: "Running an example …" }]);
      await this.load(this.data.scenario);
    } else {
      await this.tryOut(this.data.scenario, "Running an example …");
    }
    if (this.data.watches) await this.watch();
  }

  private async tryOut(text: string, status: string): Promise<void> {
    this.title(PLAYGROUND_TITLE, [{ text: status }]);
    await this.load(text);
    await this.live.tryOut();
    if (this.live.hasErrors && !this.shown.hasChildNodes()) this.title(PLAYGROUND_TITLE, [{ text: "The scenario did not run: see the errors below." }]);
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
    this.live.element.hidden = this.live.tuning.hidden = !isOn;
    this.animation.setOn(isOn);
    if (isOn || !this.reference || this.showsReference) return;
    this.show(this.reference, "", false);
    this.agreement.element.scrollIntoView({ block: "center" });
  }

  private showSimulated(results: Results, command: string): void {
    if (!this.reference || !contradicts(results, this.reference)) return this.show(results, command, true);
    this.showsReference = false;
    this.agreement.contradict();
  }

  private async load(text: string): Promise<void> {
    this.scenario = text;
    await this.live.load(text);
  }

  /** Shows the question and its answer. The notes that the command leaves to `--verbose` stay folded. */
  private title(question: string, lines: Line[], ...further: HTMLElement[]): void {
    document.title = question;
    const selects = () => [...this.head.querySelectorAll("select")];
    const focused = selects().findIndex((select) => select === document.activeElement);
    const paragraph = (line: Line) => h("p", { class: isDetail(line) ? "answer detail" : "answer" }, ...sentence(line.text));
    const notes = lines.filter((line) => line.is_folded);
    const folded = notes.length > 0 ? [h("details", {}, h("summary", {}, "More notes"), ...notes.map(paragraph))] : [];
    const banner = h("div", { class: "banner" }, ...lines.filter((line) => !line.is_folded).map(paragraph), ...folded);
    this.head.replaceChildren(h("h1", {}, question), ...further, banner);
    selects()[focused]?.focus();
  }

  /** Shows results, which are stored in the file, simulated in the page, or sent by `ceiling watch`. */
  private show(results: Results, command: string, isLive: boolean): void {
    if (!isLive) this.compareWith(results);
    this.showsReference = !isLive;
    const study = new Study(results, this.slice);
    const { parts } = this.data;
    const metrics = withRateUnit(this.data.metrics, results.manifest.rate_unit);
    const sweep = study.sweep.controls(() => this.show(results, command, isLive));
    const opening = [...this.choices(results, isLive), ...overrides(results), ...sweep];
    const lines = answers(study, metrics);
    this.title(results.question || results.name, lines, ...opening);
    this.live.setAnswer(lines.filter((line) => !line.is_folded).map((line) => line.text));
    this.animate(results, lines);
    const hasRuns = study.cells.length > 0;
    const found = [
      ...figure(results),
      recovery(results),
      verdicts(study, metrics),
      ceilings(study),
      hasRuns ? explore(study, metrics, this.view) : searchedLatency(study),
      hasRuns ? timeParts(study, parts) : undefined,
      cost(study),
      utilization(study),
      timeline(study),
      this.origin(study, command),
    ];
    this.shown.replaceChildren(...found.filter((part) => part !== undefined));
  }

  /** A selector if there are several stored results, or a button that returns to them after a live run. */
  private choices(results: Results, isLive: boolean): HTMLElement[] {
    const stored = this.data.results;
    const open = (index: number) => {
      const chosen = stored[index];
      if (!chosen) return;
      if (index !== this.stored) this.slice = { held: new Map() };
      this.stored = index;
      this.show(chosen, "", false);
      void this.load(textOf(chosen));
    };
    if (isLive) {
      const back = stored.length > 0 && !this.data.watches;
      const note = h("p", { class: "note" }, "These results were simulated in your browser. ");
      if (back) note.append(button("Back to the stored results", () => open(this.stored)));
      return [note];
    }
    if (stored.length < 2) return [];
    const names = stored.map((one, index): [string, string] => {
      const isSearch = one.tables["ceilings.csv"] !== undefined;
      return [String(index), isSearch ? `${one.name}: ceilings` : one.name];
    });
    return [choice("Results", names, String(stored.indexOf(results)), (index) => open(Number(index)))];
  }

  /** Shows the animation, unless the scenario reads a file. */
  private animate({ manifest }: Results, lines: Line[]): void {
    const text = manifest.resolved_scenario ?? "";
    this.watched.hidden = !text || Boolean(manifest.trace) || /^file = /m.test(text);
    if (!this.watched.hidden) this.animation.load(text, (topology) => briefAnswer(lines, topology));
  }

  /** The inputs of the results, and the command that reproduces them. */
  private origin({ results, ceilings: found }: Study, command: string): HTMLElement {
    const { resolved_scenario: scenario = "", ...manifest } = results.manifest;
    const searched = found[0]?.["searched"] ?? "agents";
    const over = searched === "agents" ? "" : ` --over ${searched}`;
    const find = isOfKnob(found) ? ` --knob ${searched}=FROM..TO` : over;
    const file = `${results.name}.toml`;
    const argument = /^[\w.-]+$/.test(file) ? file : quoted(file);
    const commands = { "summary.csv": `run ${argument}`, "ceilings.csv": `find ${argument}${find}` };
    const known = Object.entries(commands).filter(([table]) => table in results.tables);
    const again = command ? [command] : known.map(([, args]) => `ceiling ${args}`);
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
    this.head.before(note);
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
        if (update.results) this.show(update.results, "", false);
        if (typeof update.text === "string" && update.text !== this.scenario) void this.load(update.text);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }
  }
}

const packed = await unpacked("data");
const root = document.getElementById("page");
const data = JSON.parse(new TextDecoder().decode(packed)) as PageData;
root?.after(h("footer", {}, `Coordination Ceiling ${data.version}`));
if (root && data.plan) showPlan(root, data.plan, data.version);
else if (root) await new Page(data, root).begin();
