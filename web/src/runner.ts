/** Asks the simulator within the limits of a browser. A new request cancels the one before it. */

import type { Contents } from "./data";
import { count } from "./notation";
import { type Answer, NO_FILES, type Simulator } from "./simulator";

export const AGENT_COUNT_MAX = 20_000;
const MINUTES_MAX = 5;

/** The overrides for other agent counts than the scenario's, which its checks may name. */
export const WITHOUT_CHECKS = ["require=[]", "expect=[]", "claim=[]"];

export function refusal(cause: string, command: string): string {
  return `${cause} Download the scenario, and run: ${command}`;
}

/** The refusal of a scenario with too many agents. */
export function tooLarge({ agents }: Contents, command: string): string | undefined {
  const cause = `This load is too large for a browser, which simulates up to ${count(AGENT_COUNT_MAX)} users or agents.`;
  return agents.some((one) => one > AGENT_COUNT_MAX) ? refusal(cause, command) : undefined;
}

export class Runner {
  constructor(private readonly simulator: Simulator) {}

  /** `command` does the same outside the browser. */
  async ask(question: Record<string, unknown>, command: string): Promise<Answer> {
    let cause: string | undefined;
    const deadline = setTimeout(() => {
      cause = `This load is too large for a browser: it took more than ${MINUTES_MAX} minutes.`;
      this.stop();
    }, MINUTES_MAX * 60_000);
    const answer = await this.simulator.askNow(question);
    clearTimeout(deadline);
    if (answer.has_crashed) cause = "The simulator has failed, perhaps for lack of memory.";
    if (answer.mistakes?.includes(NO_FILES)) cause = "This scenario reads a file, which is not possible in the browser.";
    return cause ? { mistakes: refusal(cause, command) } : answer;
  }

  stop(): void {
    this.simulator.stop();
  }
}
