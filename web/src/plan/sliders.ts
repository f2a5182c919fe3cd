/** Sliders for the load and the limits, which repeat the plan in the embedded simulator. */

import { button, h, section } from "../dom";
import { count, quoted } from "../notation";
import { Simulator, STOPPED } from "../simulator";
import type { Plan, PlanView, Question } from "./data";

interface Slider {
  label: string;
  /** The current value, or `undefined` for a limit that is not set. */
  value: number | undefined;
  min: number;
  max: number;
  isWhole: boolean;
}

/** The values of a slider: round numbers at about equal ratios, and the current value. */
function steps({ value, min, max, isWhole }: Slider): (number | undefined)[] {
  const rounded = (raw: number) => (isWhole && raw < 10 ? Math.max(1, Math.round(raw)) : Number(raw.toPrecision(2)));
  const grid = Array.from({ length: 81 }, (_, index) => rounded(min * (max / min) ** (index / 80)));
  const sorted = [...new Set([...grid, ...(value === undefined ? [] : [value])])].sort((one, other) => one - other);
  return value === undefined ? [...sorted, undefined] : sorted;
}

function slider(settings: Slider, onChange: (value: number | undefined) => void): HTMLElement {
  const values = steps(settings);
  const chosen = () => values[Number(input.value)];
  const output = h("output");
  const show = () => {
    const value = chosen();
    output.textContent = value === undefined ? "not set" : count(value);
    input.setAttribute("aria-valuetext", output.textContent);
  };
  const change = () => onChange(chosen());
  const input = h("input", { type: "range", min: 0, max: values.length - 1, value: values.indexOf(settings.value), input: show, change });
  show();
  return h("label", { class: "slider" }, h("span", {}, settings.label), input, output);
}

/** A slider for each limit of the plan, and for each limit of the provider that is not set. */
function limitSliders({ limits, at_today: performance, today, target }: Plan): Slider[] {
  const scale = Math.max(1, target / today);
  const byKey = new Map(limits.flatMap(({ key, value, utilization_at_target: ratio }): [string, Slider][] =>
    key && value ? [[key, { label: key, value, min: value / 4, max: 4 * value * Math.max(1, ratio), isWhole: Number.isInteger(value) }]] : [],
  ));
  const needs = { concurrency: performance.calls_at_once, requests_per_minute: performance.calls_per_minute, tokens_per_minute: performance.tokens_per_minute };
  for (const [name, need] of Object.entries(needs)) {
    const label = `provider.${name}`;
    // The provider's limits do not apply to a model that has its own.
    if (!need || [...byKey.keys()].some((key) => key === label || key.startsWith("model."))) continue;
    byKey.set(label, { label, value: undefined, min: need / 2, max: 8 * need * scale, isWhole: true });
  }
  return [...byKey.values()];
}

export class Sliders {
  readonly element: HTMLElement;
  private readonly simulator = new Simulator();
  private readonly fields = h("fieldset", { class: "sliders" });
  private readonly status = h("p", { role: "status" });
  private readonly flags = h("p", { class: "quiet" });
  private readonly changes = new Map<string, number>();
  private target: number;
  private turn = 0;

  /** `show` gets each new plan, or nothing to return to the stored one. */
  constructor(private readonly plan: Plan, private readonly question: Question, private readonly show: (view?: PlanView) => void) {
    this.target = plan.target;
    const intro = "Move a slider, and the simulator repeats the plan in your browser, with fewer runs. Nothing is sent anywhere.";
    const reset = button("Back to the stored plan", () => this.reset());
    this.element = section("Try other loads and limits", h("p", {}, intro), this.fields, this.status, this.flags, h("div", { class: "controls" }, reset));
    this.fill();
  }

  private fill(): void {
    const { today, target, unit } = this.plan;
    const range = { min: Math.min(today, target) / 4, max: 4 * Math.max(today, target), isWhole: unit !== "requests/s" };
    const load = slider({ label: `target (${unit})`, value: target, ...range }, (value) => {
      this.target = value ?? target;
      void this.run();
    });
    const limits = limitSliders(this.plan).map((settings) =>
      slider(settings, (value) => {
        if (value === undefined || value === settings.value) this.changes.delete(settings.label);
        else this.changes.set(settings.label, value);
        void this.run();
      }),
    );
    this.fields.replaceChildren(h("legend", {}, "Load and limits"), load, ...limits);
  }

  private reset(): void {
    this.turn += 1;
    this.simulator.stop();
    this.changes.clear();
    this.target = this.plan.target;
    this.status.textContent = this.flags.textContent = "";
    this.fill();
    this.show();
  }

  private async run(): Promise<void> {
    const turn = ++this.turn;
    const kind = this.plan.unit === "requests/s" ? "rate" : "users";
    const set = [...this.changes].map(([key, value]) => `${key}=${value}`);
    this.status.textContent = "Simulating …";
    const plan = { ...this.question.plan, target: { [kind]: this.target } };
    const answer = await this.simulator.askNow({ ...this.question, set: [...this.question.set, ...set], plan });
    if (turn !== this.turn || answer.mistakes === STOPPED) return;
    const view = answer as unknown as PlanView;
    this.status.textContent = answer.mistakes ?? view.plan.answer;
    const flags = [`--${kind} ${this.target}`, ...set.map((change) => `--set ${quoted(change)}`)];
    this.flags.replaceChildren("For the full plan, repeat ", h("code", {}, "ceiling plan"), " with ", h("code", {}, flags.join(" ")));
    if (!answer.mistakes) this.show(view);
  }
}
