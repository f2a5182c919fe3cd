/** Keeps each state in the browser's history, with its answer, so that Back and a reload need no simulation. */

import { buildId } from "./code";
import type { Results } from "./data";
import { fragmentOf, type State } from "./state";

/** An answer, and the number of its stages that are done. */
export interface KeptAnswer {
  results: Results;
  doneCount: number;
}

export class Address {
  /** A fragment takes a moment to compress, and the entries must stay in order. */
  private written: Promise<unknown> = Promise.resolve();
  private latest: State | undefined;

  /** Adds an entry for `state`, unless a later one follows at once. Without a state, the address has no fragment. */
  push(state: State | undefined): void {
    this.write(state, (fragment) => fragment !== location.hash && history.pushState(null, "", location.href.split("#")[0] + fragment));
  }

  /** Gives the current entry another state. */
  replace(state: State | undefined): void {
    this.write(state, (fragment) => history.replaceState(null, "", location.href.split("#")[0] + fragment));
  }

  /** Adds `answer` to the current entry, if that has `state`. */
  keep(state: State, answer: KeptAnswer): void {
    this.queue(async () => (await fragmentOf(state)) === location.hash && history.replaceState({ ...answer, build: buildId() }, ""));
  }

  /** The answer of the current entry, unless another simulator has computed it. */
  get kept(): KeptAnswer | undefined {
    const entry = history.state as (KeptAnswer & { build: number }) | null;
    return entry?.build === buildId() ? entry : undefined;
  }

  /** The address with `state`. */
  async link(state: State): Promise<string> {
    this.push(state);
    await this.written;
    return location.href;
  }

  private write(state: State | undefined, action: (fragment: string) => unknown): void {
    this.latest = state;
    this.queue(async () => {
      const fragment = state ? await fragmentOf(state) : "";
      if (state === this.latest) action(fragment);
    });
  }

  /** A browser limits the rate and the size of entries. One that it rejects only costs a simulation later. */
  private queue(step: () => Promise<unknown>): void {
    this.written = this.written.then(step).catch(() => undefined);
  }
}
