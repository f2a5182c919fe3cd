/** The scenario editor, which runs and searches a scenario in the embedded simulator. */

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

/** The limits of the quick runs that follow a slider change. */
const QUICK = { agentsMax: 1000, sizeCount: 5, replicates: 2 };

/** The error that the simulator reports if a scenario reads a file. */
const NO_FILES = "operation not supported on this platform";

/** Sliders range from the value divided by this factor to the value multiplied by it. */
const RANGE_FACTOR = 10;

/** Splits a quantity such as `150 ms` into its number and its unit. */
function parseQuantity(text: string): [number, string] | undefined {
  const parts = /^\s*([\d.]+(?:e[+-]?\d+)?)\s*(.*)$/i.exec(text);
  return parts ? [Number(parts[1]), parts[2] ?? ""] : undefined;
}

/** A short label for a slider. The tooltip has the parameter's full path. */
function shortLabel({ label, topology }: Parameter): string {
  const short = label
    .replace(/^(workload|coordination|learning)\./, "")
    .replace(/\.(exponential|lognormal|gamma)\.(mean|median)$/, "")
    .replace(/\.(do|loop|one_of|parallel)\.(\d+)/g, (_, __, index: string) => ` #${Number(index) + 1}`)
    .replace(/[._]/g, " ");
  return topology === "" ? short : `${short} (${topology})`;
}

function slider(parameter: Parameter, onChange: (assignment: string | undefined) => void): HTMLElement | undefined {
  const parts = parseQuantity(parameter.text);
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
    const moved = value * RANGE_FACTOR ** (Number(input.value) / 100);
    const number = isWhole ? Math.max(1, Math.round(moved)) : Number(moved.toPrecision(3));
    return unit === "" ? String(number) : `${number} ${unit}`;
  };
  return h("label", { class: "slider", title: parameter.path }, h("span", {}, shortLabel(parameter)), input, output);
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
  private readonly sliders = h("fieldset", { class: "sliders", hidden: true }, h("legend", {}, "Most influential parameters"));
  private readonly errors = h("pre", { role: "alert", class: "errors", hidden: true });
  private readonly status = h("p", { role: "status", class: "quiet" });
  private readonly stopButton = button("Stop", () => this.simulator.stop(), { hidden: true });
  private readonly changes = new Map<string, string>();
  private contents: Contents | undefined;
  private typing = 0;
  private turn = 0;

  constructor(private readonly simulator: Simulator, private readonly show: (results: Results, command: string) => void) {
    const file = h("input", { type: "file", class: "file", "aria-label": "Open a scenario file", change: () => void this.open(file) });
    this.element = section(
      "Try it",
      h("p", {}, "The simulator runs in your browser and sends no data anywhere. Its results are identical to those of the command line."),
      this.sliders,
      h("label", { for: "scenario-text" }, "Scenario"),
      this.text,
      this.errors,
      h(
        "div",
        { class: "controls" },
        button("Run", () => void this.run([]), { class: "first" }),
        button("Find the ceiling", () => void this.find()),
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

  /** Runs the scenario at a few small agent counts, for a quick result. */
  async tryOut(): Promise<void> {
    await this.run(this.quickOverrides());
  }

  /** Validates the scenario, and shows its errors or its sliders. */
  private async check(): Promise<void> {
    const text = this.text.value;
    const contents = await this.simulator.ask({ ask: "check", text });
    if (this.showErrors(contents.mistakes)) return;
    this.contents = contents as unknown as Contents;
    const question = { ask: "numbers", text };
    let found = await this.simulator.ask(question);
    // A run cancels this request, so retry it until the text changes.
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

  private quickOverrides(): string[] {
    const { agents = [100] } = this.contents ?? {};
    const small = agents.filter((size) => size <= QUICK.agentsMax);
    const step = Math.max(1, Math.ceil(small.length / QUICK.sizeCount));
    const sizes = small.filter((_, index) => (small.length - 1 - index) % step === 0);
    return [`agents=[${(sizes.length > 0 ? sizes : agents.slice(0, 1)).join(", ")}]`, `replicates=${QUICK.replicates}`];
  }

  private async run(overrides: string[]): Promise<void> {
    await this.request("run", "running …", [...this.changes.values(), ...overrides]);
  }

  private async find(): Promise<void> {
    await this.request("find", "searching …", [...this.changes.values()]);
  }

  private async request(ask: "run" | "find", progress: string, set: string[]): Promise<void> {
    this.status.textContent = progress;
    this.stopButton.hidden = false;
    const [turn, began] = [++this.turn, performance.now()];
    const answer = await this.simulator.askNow({ ask, text: this.text.value, set });
    if (turn !== this.turn) return;
    this.stopButton.hidden = true;
    const seconds = (performance.now() - began) / 1000;
    if (answer.mistakes === STOPPED) {
      this.status.textContent = "stopped";
      return;
    }
    this.status.textContent = answer.mistakes ? "" : `done in ${count(seconds)} s`;
    if (this.showErrors(answer.mistakes)) return;
    const options = set.map((change) => ` --set ${quoted(change)}`).join("");
    this.show(answer["results"] as Results, `ceiling ${ask} ${this.contents?.name ?? "scenario"}.toml${options}`);
  }

  private showErrors(message: string | undefined): boolean {
    this.errors.hidden = !message;
    const readsFile = message?.includes(NO_FILES);
    this.errors.textContent = readsFile ? "This scenario reads a file, which is not possible in the browser. Run it with `ceiling run`, or use the page of `ceiling plan`, which includes recorded requests." : (message ?? "");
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
