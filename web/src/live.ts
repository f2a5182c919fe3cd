/** Holds the user's choices, and computes the answer again after each change. */

import { Address, type KeptAnswer } from "./address";
import type { Agreement } from "./agreement/agreement";
import { withoutRanking } from "./answer";
import type { Contents, Results } from "./data";
import type { Runs } from "./instance";
import { count } from "./notation";
import { refusal, Runner, tooLarge } from "./runner";
import { Simulator, STOPPED } from "./simulator";
import { command, type State, TEXT_LENGTH_MAX, type Trial } from "./state";

const OUTDATED = "The simulator in this page is older than the command, which may accept this scenario.";

/** The stages of an answer, as `crates/answer/src/basis/depth.rs` describes them. */
const DEPTHS = ["ceilings", "verdicts", "full"];

/** How the answer on the page relates to the user's choices. While it is `examining`, its ceilings are confirmed. */
export interface Progress {
  stage: "current" | "running" | "examining" | "stopped" | "failed";
  /** The time that the ceilings took, or the errors. */
  text?: string;
}

export interface Listener {
  /** The scenario has changed, and is not checked yet. */
  onState(state: State): void;
  /** The scenario is valid. */
  onChecked(state: State, contents: Contents): void;
  onProgress(progress: Progress): void;
  /** The running request has started this many runs. */
  onRuns(runCount: number): void;
  onResults(results: Results, state: State): void;
  /** Whether the user has opened the side analyses. */
  wantsDetails(): boolean;
}

export class Live {
  state: State = { text: "", set: [] };
  readonly address = new Address();
  private readonly runner: Runner;
  private contents: Contents | undefined;
  /** The last answer for the state, unless it is stored in the page. */
  private kept: KeptAnswer | undefined;
  private turn = 0;
  /** The stages of the answer that are done. */
  private doneCount = DEPTHS.length;
  private isRunning = false;

  /** `runs` are known without a simulation. */
  constructor(private readonly agreement: Agreement, private readonly listener: Listener, runs: Runs) {
    this.runner = new Runner(new Simulator(({ runCount }) => listener.onRuns(runCount), runs));
  }

  /** Takes the state of results that the page already shows: stored ones, or those that the history has `kept`. */
  async open(state: State, kept?: KeptAnswer): Promise<void> {
    const turn = this.begin(state, kept?.doneCount ?? DEPTHS.length);
    this.kept = kept;
    this.listener.onProgress({ stage: "current" });
    await this.check(turn);
    if (turn !== this.turn) return;
    this.isRunning = false;
    await this.resume();
  }

  /** Changes the scenario or its overrides, and computes what the command would. Back undoes it. */
  change(changes: Partial<State>): Promise<void> {
    const state: State = { ...this.state, subcommand: "run", ...changes };
    this.address.push(state);
    return this.follow(state);
  }

  /** Computes the answer for a state that the address already has. */
  async follow(state: State): Promise<void> {
    const turn = this.begin(state, 0);
    const began = performance.now();
    this.listener.onProgress({ stage: "running" });
    const mistakes = await this.check(turn);
    if (turn !== this.turn) return;
    await (mistakes ? this.fail(turn, mistakes) : this.answer(turn, began));
  }

  /** Computes the stages that the user now wants. */
  async resume(): Promise<void> {
    if (this.isRunning || this.doneCount === 0 || this.doneCount >= this.wantedCount()) return;
    this.listener.onProgress({ stage: "examining" });
    await this.answer(this.turn);
  }

  /** A trial leaves the answer as it is. */
  setTrial(trial: Trial | undefined): void {
    this.state = { ...this.state, trial };
    this.address.push(this.state);
    if (this.kept) this.address.keep(this.state, this.kept);
    if (this.contents) this.listener.onChecked(this.state, this.contents);
    else void this.follow(this.state);
  }

  stop(): void {
    this.runner.stop();
  }

  private begin(state: State, doneCount: number): number {
    this.state = state;
    this.contents = this.kept = undefined;
    this.doneCount = doneCount;
    this.isRunning = true;
    this.runner.stop();
    this.listener.onState(state);
    return ++this.turn;
  }

  private wantedCount(): number {
    return DEPTHS.length - Number(!this.listener.wantsDetails());
  }

  private get commandLine(): string {
    return command(this.state.subcommand ?? "run", this.state.set);
  }

  private async answer(turn: number, began?: number): Promise<void> {
    const { text, set, subcommand } = this.state;
    let took = "";
    this.isRunning = true;
    while (this.doneCount < this.wantedCount()) {
      const question = subcommand === "find" ? { ask: "find" } : { ask: "answer", depth: DEPTHS[this.doneCount] };
      const answer = await this.runner.ask({ ...question, text, set }, this.commandLine);
      if (answer.mistakes) return this.fail(turn, answer.mistakes);
      const [isPermitted, isOutdated] = await Promise.all([this.agreement.permits(), this.agreement.isOutdated()]);
      if (turn !== this.turn || !isPermitted) return;
      if (began !== undefined) took ||= `Simulated in ${count(Math.ceil((performance.now() - began) / 100) / 10)} s.`;
      this.doneCount = subcommand === "find" ? DEPTHS.length : this.doneCount + 1;
      const results = isOutdated ? withoutRanking(answer["results"] as Results) : (answer["results"] as Results);
      this.kept = { results, doneCount: this.doneCount };
      this.address.keep(this.state, this.kept);
      this.listener.onProgress({ stage: this.doneCount < this.wantedCount() ? "examining" : "current", text: took });
      this.listener.onResults(results, this.state);
      if (turn !== this.turn) return;
    }
    this.isRunning = false;
    this.listener.onProgress({ stage: "current", text: took });
  }

  private async fail(turn: number, mistakes: string): Promise<void> {
    const [isPermitted, isOutdated] = await Promise.all([this.agreement.permits(), this.agreement.isOutdated()]);
    if (turn !== this.turn || !isPermitted) return;
    this.isRunning = false;
    if (mistakes === STOPPED) this.listener.onProgress({ stage: "stopped" });
    else this.listener.onProgress({ stage: "failed", text: mistakes + (isOutdated ? `\n\n${OUTDATED}` : "") });
  }

  /** Returns why the scenario cannot run here. */
  private async check(turn: number): Promise<string | undefined> {
    const { state: { text, set }, commandLine } = this;
    if (text.length > TEXT_LENGTH_MAX) return refusal("This scenario is too long for a link and a form.", commandLine);
    const answer = await this.runner.ask({ ask: "check", text, set }, commandLine);
    if (answer.mistakes || turn !== this.turn) return answer.mistakes;
    const contents = (this.contents = answer as unknown as Contents);
    this.listener.onChecked(this.state, contents);
    return tooLarge(contents, commandLine);
  }
}
