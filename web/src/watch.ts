/** Receives the results of `ceiling watch`. */

import type { Results } from "./data";

const POLL_INTERVAL_MS = 500;

export interface Update {
  version: number;
  results?: Results;
  /** The scenario file. */
  text?: string | null;
  status?: string;
}

/** Polls the server, and passes on each new update, until the server stops responding. */
export async function watch(onUpdate: (update: Update) => void): Promise<void> {
  let version = -1;
  for (;;) {
    const answer = await fetch(`results?after=${version}`).catch(() => undefined);
    if (!answer?.ok) return;
    const update = (await answer.json()) as Update;
    if (update.version !== version) onUpdate(update);
    version = update.version;
    await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
  }
}
