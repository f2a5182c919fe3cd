/** Holds the user's choices, and computes the answer again after each change. */

import type { Agreement } from "./agreement/agreement";
import { withoutRanking } from "./answer";
import type { Contents, Results } from "./data";
import { count } from "./notation";
import { refusal, Runner, tooLarge } from "./runner";
import { STOPPED } from "./simulator";
import { command, fragmentOf, type State, TEXT_LENGTH_MAX, type Trial } from "./state";

const OUTDATED = "The simulator in this page is older than the command, which may accept this scenario.";

/** How the answer on the page relates to the user's choices. */
export interface Progress {
  stage: "current" | "running" | "stopped" | "failed";
  /** The time that the answer took, or the errors. */
  text?: string;
}

export interface Listener {
  /** The scenario has changed, and is not checked yet. */
  onState(state: State): void;
  /** The scenario is valid. */
  onChecked(state: State, contents: Contents): void;
  onProgress(progress: Progress): void;
  onResults(results: Results): void;
}

export class Live {
  state: State = { text: "", set: [] };
  private readonly runner = new Runner();
  private contents: Contents | undefined;
  private turn = 0;

  constructor(private readonly agreement: Agreement, private readonly listener: Listener) {}

  /** Takes the scenario of the results that the page already shows. */
  async open(text: string): Promise<void> {
    const turn = this.begin({ text, set: [] });
    history.replaceState(null, "", location.href.split("#")[0]);
    this.listener.onProgress({ stage: "current" });
    await this.check(turn, command("run", []));
  }

  /** Changes the scenario or its overrides, and computes what the command would. */
  async change(changes: Partial<State>): Promise<void> {
    const turn = this.begin({ ...this.state, subcommand: "run", ...changes });
    const began = performance.now();
    const { text, set, subcommand = "run" } = this.state;
    const line = command(subcommand, set);
    this.listener.onProgress({ stage: "running" });
    void this.updateAddress();
    const mistakes = await this.check(turn, line);
    if (turn !== this.turn) return;
    const answer = mistakes ? { mistakes } : await this.runner.ask({ ask: subcommand === "run" ? "answer" : "find", text, set }, line);
    const [isPermitted, isOutdated] = await Promise.all([this.agreement.permits(), this.agreement.isOutdated()]);
    if (turn !== this.turn || !isPermitted) return;
    if (answer.mistakes === STOPPED) return this.listener.onProgress({ stage: "stopped" });
    if (answer.mistakes) return this.listener.onProgress({ stage: "failed", text: answer.mistakes + (isOutdated ? `\n\n${OUTDATED}` : "") });
    const { results } = answer as unknown as { results: Results };
    this.listener.onProgress({ stage: "current", text: `The answer took ${count(Math.ceil((performance.now() - began) / 100) / 10)} s.` });
    this.listener.onResults(isOutdated ? withoutRanking(results) : results);
  }

  /** A trial leaves the answer as it is. */
  setTrial(trial: Trial | undefined): void {
    this.state = { ...this.state, trial };
    void this.updateAddress();
    if (this.contents) this.listener.onChecked(this.state, this.contents);
    else void this.change({});
  }

  stop(): void {
    this.runner.stop();
  }

  /** Makes the page's address hold the state. */
  async updateAddress(): Promise<void> {
    const { state } = this;
    const fragment = await fragmentOf(state);
    if (state === this.state) history.replaceState(null, "", fragment);
  }

  private begin(state: State): number {
    this.state = state;
    this.contents = undefined;
    this.listener.onState(state);
    return ++this.turn;
  }

  /** Returns why the scenario cannot run here. */
  private async check(turn: number, line: string): Promise<string | undefined> {
    if (this.state.text.length > TEXT_LENGTH_MAX) return refusal("This scenario is too long for a link and a form.", line);
    const answer = await this.runner.ask({ ask: "check", text: this.state.text, set: this.state.set }, line);
    if (answer.mistakes || turn !== this.turn) return answer.mistakes;
    const contents = (this.contents = answer as unknown as Contents);
    this.listener.onChecked(this.state, contents);
    return tooLarge(contents, line);
  }
}
