/** Finds the least sizes that the load needs, as `ceiling plan` does. */

import type { Agreement } from "../agreement/agreement";
import type { Contents } from "../data";
import { button, type Child, h, sentence, table } from "../dom";
import { ScenarioDocument } from "../form/document";
import type { Live } from "../live";
import { count } from "../notation";
import type { PlanView } from "../plan/data";
import { verdict } from "../plan/page";
import { Runner, tooLarge } from "../runner";
import { type Activity, Simulator } from "../simulator";
import { command, type State } from "../state";

export class Sizing {
  readonly element = h("div", { "aria-live": "polite" });
  private readonly progress = h("span", { "aria-hidden": "true" });
  private readonly runner = new Runner(new Simulator((activity) => this.showProgress(activity)));
  private turn = 0;

  constructor(private readonly agreement: Agreement, private readonly live: Live) {}

  stop(): void {
    this.turn += 1;
    this.runner.stop();
    this.element.replaceChildren();
  }

  async run(state: State, contents: Contents, agentCount: number): Promise<void> {
    this.stop();
    const turn = this.turn;
    this.progress.textContent = "";
    this.element.append(h("p", { class: "working" }, h("progress", { "aria-label": "Sizing" }), " Sizing your designs ", this.progress));
    const parts = await this.sized(state, contents, agentCount);
    if ((await this.agreement.permits()) && turn === this.turn) this.element.replaceChildren(h("div", { class: "outcome" }, ...parts));
  }

  private showProgress({ stage, runCount }: Activity): void {
    this.progress.textContent = `· ${stage || "starting"} · run ${count(runCount)}`;
  }

  private async sized({ text, set }: State, contents: Contents, users: number): Promise<Child[]> {
    const hasUsers = contents.grows_with_agents && !contents.asks_for_count;
    const line = command(hasUsers ? `plan --users ${users}` : "plan", set);
    const mistakes = tooLarge(contents, line);
    const question = { ask: "plan", text, set, plan: { target: hasUsers ? { users } : "today", is_quick: false } };
    const answer = mistakes ? { mistakes } : await this.runner.ask(question, line);
    if (answer.mistakes) return [h("pre", { class: "errors", tabindex: "0" }, answer.mistakes)];
    const view = answer as unknown as PlanView;
    const paragraph = (one: string) => h("p", {}, ...sentence(one));
    const again = h("p", {}, h("code", {}, line));
    if (!view.designs) return [verdict(view), ...view.changes.sentences.map(paragraph), again];
    const { title, table: [header = [], ...rows], sentences: [recommendation = "", ...others] } = view.designs;
    return [h("p", {}, h("strong", {}, ...sentence(recommendation))), table(title, header, rows, false), ...others.map(paragraph), again, this.adopter(view)];
  }

  /** A button that writes the sizes into the scenario. A size that designs share gets its largest value. */
  private adopter({ plan }: PlanView): Child {
    const sizes = (plan.sizing?.designs ?? []).flatMap((design) => design.sizes).sort((one, other) => one.needed - other.needed);
    const scenario = ScenarioDocument.of(this.live.state.text);
    const canWrite = scenario && this.live.state.set.length === 0 && sizes.length > 0 && sizes.every(({ key }) => key.endsWith(".cores"));
    return canWrite && button("Use these sizes", () => {
      for (const { key, needed } of sizes) scenario.set(key, needed);
      void this.live.change({ text: scenario.text, trial: undefined });
    });
  }
}
