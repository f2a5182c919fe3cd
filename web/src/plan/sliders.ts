/** Sliders for the load and the limits, which repeat the plan in the embedded simulator. */

import { Agreement } from "../agreement/agreement";
import { checkPlan } from "../agreement/evidence";
import { button, h, section, sentence } from "../dom";
import { count, quoted } from "../notation";
import { Simulator, STOPPED } from "../simulator";
import { keepingInPlace, slider, steps, withAnswer } from "../slider";
import type { Plan, PlanView, Question } from "./data";

interface Range {
  label: string;
  /** The current value, or `undefined` for a limit that is not set. */
  value: number | undefined;
  min: number;
  max: number;
  isWhole: boolean;
}

function rangeSlider({ label, value, min, max, isWhole }: Range, title: string, onChange: (value: number | undefined) => void): HTMLElement {
  const values = [...steps(min, max, isWhole, value), ...(value === undefined ? [undefined] : [])];
  return slider({ label, title, values, value, text: (one) => (one === undefined ? "not set" : count(one)) }, onChange);
}

/** The range of each limit of the plan, and of each limit of the provider that is not set, by key. */
function limitRanges({ plan: { limits, at_today: performance, today, target } }: PlanView): Map<string, Range> {
  const byKey = new Map<string, Range>();
  limits.forEach(({ key, value, utilization_at_target: ratio }) => {
    if (!key || !value) return;
    byKey.set(key, { label: key, value, min: value / 4, max: 4 * value * Math.max(1, ratio), isWhole: Number.isInteger(value) });
  });
  // The provider's limits do not apply to a model that has its own.
  if ([...byKey.keys()].some((key) => key.startsWith("model."))) return byKey;
  const needs: [key: string, need: number | null][] = [
    ["provider.concurrency", performance.calls_at_once],
    ["provider.requests_per_minute", performance.calls_per_minute],
    ["provider.tokens_per_minute", performance.tokens_per_minute],
  ];
  for (const [key, need] of needs) {
    if (need && !byKey.has(key)) byKey.set(key, { label: key, value: undefined, min: need / 2, max: 8 * need * Math.max(1, target / today), isWhole: true });
  }
  return byKey;
}

export class Sliders {
  readonly element: HTMLElement;
  readonly agreement: Agreement;
  private readonly simulator = new Simulator();
  private readonly fields = h("fieldset", { class: "sliders" });
  private readonly status = h("p", { role: "status" });
  private readonly flags = h("p", { class: "quiet" });
  private readonly changes = new Map<string, number>();
  private readonly plan: Plan;
  private target: number;
  private turn = 0;

  /** `version` made the stored plan. `show` gets each new plan, or nothing to return to the stored one. */
  constructor(private readonly stored: PlanView, private readonly question: Question, version: string, private readonly show: (view?: PlanView) => void) {
    this.plan = stored.plan;
    this.target = this.plan.target;
    const intro = "Move a slider, and the simulator repeats the plan in your browser, with fewer runs. Nothing is sent anywhere.";
    const reset = button("Back to the stored plan", () => this.reset());
    this.element = section("Try other loads and limits", h("p", {}, intro), withAnswer(this.fields, this.status), this.flags, h("div", { class: "controls" }, reset));
    this.fill();
    this.agreement = new Agreement(version, (isOn) => isOn || this.switchOff());
    this.agreement.compareWith({
      name: "the stored plan",
      version,
      remedy: "The sliders are therefore off. Use the command to try other loads and limits.",
      check: (simulator) => checkPlan(simulator, stored, question),
    });
  }

  private switchOff(): void {
    const wasUsed = this.turn > 0;
    this.reset();
    this.element.hidden = true;
    if (wasUsed) this.agreement.element.scrollIntoView({ block: "center" });
  }

  private fill(): void {
    const { today, target, unit } = this.plan;
    const range = { min: Math.min(today, target) / 4, max: 4 * Math.max(today, target), isWhole: unit !== "requests/s" };
    const load = rangeSlider({ label: `target (${unit})`, value: target, ...range }, "the load to plan for", (value) => {
      this.target = value ?? target;
      void this.run();
    });
    const limits = [...limitRanges(this.stored)].map(([key, own]) =>
      rangeSlider(own, key, (value) => {
        if (value === undefined || value === own.value) this.changes.delete(key);
        else this.changes.set(key, value);
        void this.run();
      }),
    );
    this.fields.replaceChildren(h("legend", {}, "Load and limits"), load, ...limits);
    this.status.replaceChildren(...sentence(this.plan.answer));
  }

  private reset(): void {
    this.turn += 1;
    this.simulator.stop();
    this.changes.clear();
    this.target = this.plan.target;
    this.flags.textContent = "";
    this.fill();
    keepingInPlace(this.element, () => this.show());
  }

  private async run(): Promise<void> {
    const turn = ++this.turn;
    const kind = this.plan.unit === "requests/s" ? "rate" : "users";
    const set = [...this.changes].map(([key, value]) => `${key}=${value}`);
    this.status.textContent = "Simulating …";
    const plan = { ...this.question.plan, target: { [kind]: this.target } };
    const answer = await this.simulator.askNow({ ...this.question, set: [...this.question.set, ...set], plan });
    if (turn !== this.turn || answer.mistakes === STOPPED) return;
    this.status.textContent = "Comparing the simulator with the stored plan …";
    if (!(await this.agreement.permits()) || turn !== this.turn) return;
    const view = answer as unknown as PlanView;
    this.status.replaceChildren(...(answer.mistakes ? [answer.mistakes] : sentence(view.plan.answer)));
    const flags = [`--${kind} ${this.target}`, ...set.map((change) => `--set ${quoted(change)}`)];
    this.flags.replaceChildren("For the full plan, repeat ", h("code", {}, "ceiling plan"), " with ", h("code", {}, flags.join(" ")));
    if (!answer.mistakes) keepingInPlace(this.element, () => this.show(view));
  }
}
