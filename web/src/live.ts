/** The scenario editor, which runs and searches a scenario in the embedded simulator. */

import type { Agreement } from "./agreement/agreement";
import { withoutRanking } from "./answer";
import { type Contents, packedText, type Results } from "./data";
import { button, h, saveAs, section, sentence } from "./dom";
import { count, quoted } from "./notation";
import { type Parameter, parameterSlider } from "./parameters";
import { NO_FILES, Simulator, STOPPED } from "./simulator";
import { keepingInPlace, withAnswer } from "./slider";

/** The limits of the quick runs that follow a slider change. */
const QUICK = { agentsMax: 1000, sizeCount: 5, replicates: 2 };

const OUTDATED = "The simulator in this page is older than the command, which may accept this scenario.";

interface Simulated {
  results: Results;
  /** The command that reproduces them. */
  command: string;
  began: number;
}

export class Live {
  readonly element: HTMLElement;
  private readonly simulator = new Simulator();
  private readonly text = h("textarea", {
    id: "scenario-text",
    spellcheck: "false",
    rows: 18,
    input: () => {
      this.changes.clear();
      clearTimeout(this.typing);
      this.typing = window.setTimeout(() => void this.check(), 400);
    },
  });
  private readonly sliders = h("fieldset", { class: "sliders", hidden: true }, h("legend", {}, "Try other values"));
  private readonly answer = h("div");
  /** A copy of the status, in view of the sliders. */
  private readonly progress = h("p", { class: "quiet", "aria-hidden": "true" });
  /** The sliders with the answer. They stand apart from the editor, near the top of the page. */
  readonly tuning = h("div", {}, withAnswer(this.sliders, this.progress, this.answer));
  private readonly errors = h("pre", { role: "alert", class: "errors", hidden: true });
  private readonly status = h("p", { role: "status", class: "quiet" });
  private readonly stopButton = button("Stop", () => this.simulator.stop(), { hidden: true });
  private readonly changes = new Map<string, string>();
  private contents: Contents | undefined;
  private isOutdated = false;
  private typing = 0;
  private turn = 0;

  constructor(private readonly agreement: Agreement, private readonly show: (results: Results, command: string) => void) {
    const file = h("input", { type: "file", class: "file", "aria-label": "Open a scenario file", change: () => void this.open(file) });
    this.element = section(
      "Edit the scenario",
      h("p", {}, "The simulator runs in your browser and sends no data anywhere."),
      h("label", { for: "scenario-text" }, "Scenario"),
      this.text,
      this.errors,
      h(
        "div",
        { class: "controls" },
        button("Run", () => void this.request("run", []), { class: "first" }),
        button("Find the ceiling", () => void this.request("find", [])),
        this.stopButton,
        button("Copy link", () => void this.copyLink()),
        button("Save", () => void this.save()),
        file,
      ),
      this.status,
    );
  }

  async load(text: string): Promise<void> {
    this.text.value = text;
    this.changes.clear();
    await this.check();
  }

  get hasErrors(): boolean {
    return !this.errors.hidden;
  }

  setAnswer(sentences: string[]): void {
    this.answer.replaceChildren(...sentences.map((text) => h("p", {}, ...sentence(text))));
  }

  /** Runs the scenario at a few small agent counts, and narrows the ceilings between them, for a quick result. */
  async tryOut(): Promise<void> {
    const sizes = this.quickSizes();
    const quick = [`agents=[${sizes.join(", ")}]`, `replicates=${QUICK.replicates}`];
    const ran = await this.request("run", quick);
    const canNarrow = this.contents?.grows_with_agents && sizes.length > 1 && !/^\[+sweep/m.test(this.contents.resolved);
    if (ran && canNarrow && !ran.results.tables["ceilings.csv"]) {
      await this.request("find", [...quick, `ceiling.agents_max=${Math.max(...sizes)}`], ran);
    }
  }

  /** Validates the scenario, and shows its errors or its sliders. */
  private async check(): Promise<void> {
    const text = this.text.value;
    this.isOutdated = await this.agreement.isOutdated();
    const contents = await this.simulator.ask({ ask: "check", text });
    if (this.showErrors(contents.mistakes)) return;
    this.contents = contents as unknown as Contents;
    const question = { ask: "numbers", text };
    let found = await this.simulator.ask(question);
    // A run cancels this request, so retry it until the text changes.
    while (found.mistakes === STOPPED && text === this.text.value) found = await this.simulator.ask(question);
    if (text !== this.text.value) return;
    const sliders = ((found["numbers"] ?? []) as Parameter[]).flatMap((parameter) => {
      const made = parameterSlider(parameter, (assignment) => {
        if (assignment === undefined) this.changes.delete(parameter.path);
        else this.changes.set(parameter.path, assignment);
        void this.tryOut();
      });
      return made ? [made] : [];
    });
    this.sliders.replaceChildren(this.sliders.firstElementChild ?? "", ...sliders);
    this.sliders.hidden = sliders.length === 0;
  }

  private quickSizes(): number[] {
    const { agents = [100] } = this.contents ?? {};
    const small = agents.filter((size) => size <= QUICK.agentsMax);
    const step = Math.max(1, Math.ceil(small.length / QUICK.sizeCount));
    const sizes = small.filter((_, index) => (small.length - 1 - index) % step === 0);
    return sizes.length > 0 ? sizes : agents.slice(0, 1);
  }

  /** Simulates the scenario and shows the results. If there are `earlier` ones, only adds its tables to them. */
  private async request(ask: "run" | "find", overrides: string[], earlier?: Simulated): Promise<Simulated | undefined> {
    const set = [...this.changes.values(), ...overrides];
    this.setStatus(ask === "run" ? "running …" : "searching …");
    this.stopButton.hidden = false;
    const [turn, began] = [++this.turn, earlier?.began ?? performance.now()];
    const question = { ask, text: this.text.value, set };
    const answer = await (earlier ? this.simulator.ask(question) : this.simulator.askNow(question));
    if (turn !== this.turn) return undefined;
    this.stopButton.hidden = true;
    if (!answer.mistakes) {
      this.setStatus("comparing the simulator with the stored results …");
      const isPermitted = await this.agreement.permits();
      if (turn !== this.turn) return undefined;
      this.setStatus("");
      if (!isPermitted) return undefined;
    }
    const hasFailed = answer.mistakes !== undefined && !earlier;
    const outcome = hasFailed ? "failed: see the errors below" : `done in ${count((performance.now() - began) / 1000)} s`;
    this.setStatus(answer.mistakes === STOPPED ? "stopped" : outcome);
    if (answer.mistakes === STOPPED || (answer.mistakes && earlier) || this.showErrors(answer.mistakes)) return undefined;
    const computed = answer["results"] as Results;
    const own = this.isOutdated ? withoutRanking(computed) : computed;
    const results = earlier ? withSearch(earlier.results, own) : own;
    const line = `ceiling ${ask} ${this.contents?.name ?? "scenario"}.toml${set.map((change) => ` --set ${quoted(change)}`).join("")}`;
    const command = earlier ? `${earlier.command}; ${line}` : line;
    keepingInPlace(this.tuning.contains(document.activeElement) ? this.tuning : this.element, () => this.show(results, command));
    return { results, command, began };
  }

  private setStatus(text: string): void {
    this.status.textContent = this.progress.textContent = text;
  }

  private showErrors(message: string | undefined): boolean {
    this.errors.hidden = !message;
    const readsFile = message?.includes(NO_FILES);
    this.errors.textContent = readsFile ? "This scenario reads a file, which is not possible in the browser. Run it with `ceiling run`, or use the page of `ceiling plan`, which includes recorded requests." : (message ?? "");
    if (message && !readsFile && this.isOutdated) this.errors.append(`\n\n${OUTDATED}`);
    return message !== undefined;
  }

  private async open(file: HTMLInputElement): Promise<void> {
    const chosen = file.files?.[0];
    if (chosen) await this.load(await chosen.text());
  }

  /** The scenario's text, or its resolved form if sliders have changed it. */
  private async changed(): Promise<string> {
    const [text, set] = [this.text.value, [...this.changes.values()]];
    if (set.length === 0) return text;
    const contents = await this.simulator.askNow({ ask: "check", text, set });
    return (contents["resolved"] as string | undefined) ?? text;
  }

  private async save(): Promise<void> {
    saveAs(`${this.contents?.name ?? "scenario"}.toml`, await this.changed(), "text/plain");
  }

  private async copyLink(): Promise<void> {
    const address = `${location.href.split("#")[0]}#scenario=${await packedText(await this.changed())}`;
    history.replaceState(null, "", address);
    const isCopied = await navigator.clipboard?.writeText(address).then(() => true, () => false);
    this.status.textContent = isCopied ? "link copied" : "copy the link from the address bar: it now contains the scenario";
  }
}

/** Adds the tables and the verdicts of a search to the results of the runs before it. */
function withSearch(runs: Results, { tables, manifest: { search_lines = [] } }: Results): Results {
  return { ...runs, manifest: { ...runs.manifest, search_lines }, tables: { ...runs.tables, ...tables } };
}
