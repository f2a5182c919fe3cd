/** The simulator in the page: a scenario that can be changed, run and searched here. */

import { packedText, type Results } from "./data";
import { button, h, saveAs, section } from "./dom";
import { count, quoted } from "./notation";
import { type Simulator, STOPPED } from "./simulator";

interface Parameter {
  path: string;
  label: string;
  text: string;
  topology: string;
}

interface Contents {
  name: string;
  agents: number[];
  replicates: number;
}

/** While a slider moves, swarms up to this size are run, twice each. */
const QUICK = { agentsMax: 1000, sizeCount: 5, replicates: 2 };

/** What reading a file fails with in a browser. */
const NO_FILES = "operation not supported on this platform";

/** How far sliders reach: from a tenth to ten times a number. */
const REACH = 10;

/** Numbers as people write them, with their unit. */
function parted(text: string): [number, string] | undefined {
  const parts = /^\s*([\d.]+(?:e[+-]?\d+)?)\s*(.*)$/i.exec(text);
  return parts ? [Number(parts[1]), parts[2] ?? ""] : undefined;
}

/** A parameter in fewer words: the whole of its name is in the scenario. */
function wordsOf({ label, topology }: Parameter): string {
  const words = label
    .replace(/^(workload|coordination|learning)\./, "")
    .replace(/\.(exponential|lognormal|gamma)\.(mean|median)$/, "")
    .replace(/[._]/g, " ");
  return topology === "" ? words : `${words} (${topology})`;
}

function slider(parameter: Parameter, onChange: (assignment: string | undefined) => void): HTMLElement | undefined {
  const parts = parted(parameter.text);
  if (!parts || parts[0] === 0) return undefined;
  const [value, unit] = parts;
  const isWhole = unit === "" && Number.isInteger(value);
  const output = h("output", {}, parameter.text);
  const input = h("input", {
    type: "range",
    min: -100,
    max: 100,
    value: 0,
    "aria-valuetext": parameter.text,
    input: () => {
      output.textContent = text();
      input.setAttribute("aria-valuetext", text());
    },
    change: () => onChange(input.value === "0" ? undefined : `${parameter.path}=${text()}`),
  });
  const text = () => {
    if (input.value === "0") return parameter.text;
    const moved = value * REACH ** (Number(input.value) / 100);
    const number = isWhole ? Math.max(1, Math.round(moved)) : Number(moved.toPrecision(3));
    return unit === "" ? String(number) : `${number} ${unit}`;
  };
  return h("label", { class: "slider", title: parameter.path }, h("span", {}, wordsOf(parameter)), input, output);
}

export class Live {
  readonly element: HTMLElement;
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
  private readonly sliders = h("fieldset", { class: "sliders", hidden: true }, h("legend", {}, "The numbers that matter most here"));
  private readonly mistakes = h("pre", { role: "alert", class: "mistakes", hidden: true });
  private readonly status = h("p", { role: "status", class: "quiet" });
  private readonly stops = button("Stop", () => this.simulator.stop(), { hidden: true });
  private readonly changes = new Map<string, string>();
  private contents: Contents | undefined;
  private typing = 0;
  private turn = 0;

  constructor(private readonly simulator: Simulator, private readonly show: (results: Results, command: string) => void) {
    const file = h("input", { type: "file", class: "file", "aria-label": "Open a scenario file", change: () => void this.open(file) });
    this.element = section(
      "Try it",
      h("p", {}, "The simulator runs in this page: nothing is sent anywhere, and results are the same as those of the command."),
      this.sliders,
      h("label", { for: "scenario-text" }, "Scenario"),
      this.text,
      this.mistakes,
      h(
        "div",
        { class: "controls" },
        button("Run", () => void this.run([]), { class: "first" }),
        button("How many agents?", () => void this.find()),
        this.stops,
        button("Copy a link", () => void this.copyLink()),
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

  /** Runs small swarms of the scenario, so that there is something to see. */
  async tryOut(): Promise<void> {
    await this.run(this.quickly());
  }

  /** Says what is wrong with the scenario, or offers its numbers. */
  private async check(): Promise<void> {
    const text = this.text.value;
    const contents = await this.simulator.ask({ ask: "check", text });
    if (this.tell(contents.mistakes)) return;
    this.contents = contents as unknown as Contents;
    const question = { ask: "numbers", text };
    let found = await this.simulator.ask(question);
    // Runs come first.
    while (found.mistakes === STOPPED && text === this.text.value) found = await this.simulator.ask(question);
    if (text !== this.text.value) return;
    const sliders = ((found["numbers"] ?? []) as Parameter[]).flatMap((parameter) => {
      const made = slider(parameter, (assignment) => {
        if (assignment === undefined) this.changes.delete(parameter.path);
        else this.changes.set(parameter.path, assignment);
        void this.tryOut();
      });
      return made ? [made] : [];
    });
    this.sliders.replaceChildren(this.sliders.firstElementChild ?? "", ...sliders);
    this.sliders.hidden = sliders.length === 0;
  }

  private quickly(): string[] {
    const { agents = [100] } = this.contents ?? {};
    const small = agents.filter((size) => size <= QUICK.agentsMax);
    const step = Math.max(1, Math.ceil(small.length / QUICK.sizeCount));
    const sizes = small.filter((_, place) => (small.length - 1 - place) % step === 0);
    return [`agents=[${(sizes.length > 0 ? sizes : agents.slice(0, 1)).join(", ")}]`, `replicates=${QUICK.replicates}`];
  }

  private async run(further: string[]): Promise<void> {
    await this.asked("run", "running …", [...this.changes.values(), ...further]);
  }

  private async find(): Promise<void> {
    await this.asked("find", "searching …", [...this.changes.values()]);
  }

  private async asked(ask: "run" | "find", doing: string, set: string[]): Promise<void> {
    this.status.textContent = doing;
    this.stops.hidden = false;
    const [turn, began] = [++this.turn, performance.now()];
    const answer = await this.simulator.askNow({ ask, text: this.text.value, set });
    if (turn !== this.turn) return;
    this.stops.hidden = true;
    const seconds = (performance.now() - began) / 1000;
    if (answer.mistakes === STOPPED) {
      this.status.textContent = "stopped";
      return;
    }
    this.status.textContent = answer.mistakes ? "" : `done in ${count(seconds)} s`;
    if (this.tell(answer.mistakes)) return;
    const options = set.map((change) => ` --set ${quoted(change)}`).join("");
    this.show(answer["results"] as Results, `ceiling ${ask} ${this.contents?.name ?? "scenario"}.toml${options}`);
  }

  private tell(mistakes: string | undefined): boolean {
    this.mistakes.hidden = !mistakes;
    const readsFile = mistakes?.includes(NO_FILES);
    this.mistakes.textContent = readsFile ? "This scenario reads a file, which a page cannot: run it with `ceiling run`." : (mistakes ?? "");
    return mistakes !== undefined;
  }

  private async open(file: HTMLInputElement): Promise<void> {
    const chosen = file.files?.[0];
    if (chosen) await this.load(await chosen.text());
  }

  /** The scenario as it is written, or with all that sliders have changed. */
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
    this.status.textContent = isCopied ? "the link is copied" : "the address of this page now has the scenario: copy it";
  }
}
