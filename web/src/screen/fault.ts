/** The runs in which the model stalls or the hub dies. */

import type { Contents } from "../data";
import { ScenarioDocument } from "../form/document";
import { WITHOUT_CHECKS } from "../runner";
import type { State, Trial } from "../state";

const FAULTS: Record<string, string> = { stall: 'of = "provider", keeps_work = true', crash: 'of = "coordinator"' };

/** A run has at least this long a warm-up, and the same time again before its fault. */
const LEAD_S_MIN = 120;

/** After the start of a fault, a run lasts this multiple of the fault and the warm-up. */
const RECOVERY_FACTOR = 3;

/** A story lasts at least this multiple of its fault, and this many seconds more. */
const STORY_FACTOR = 1.25;
const STORY_MARGIN_S = 45;

export class Fault {
  readonly durationS: number;
  private readonly warmUpS: number;
  private readonly atS: number;
  private readonly endS: number;

  constructor(private readonly trial: Trial, private readonly contents: Contents) {
    this.durationS = trial.durationsS.at(trial.caseIndex ?? -1) ?? 0;
    this.warmUpS = Math.max(LEAD_S_MIN, Math.ceil(contents.warm_up_s ?? 0));
    this.atS = 2 * this.warmUpS;
    this.endS = this.atS + RECOVERY_FACTOR * (this.durationS + this.warmUpS);
  }

  /** Why the scenario cannot have this fault. */
  get obstacle(): string | undefined {
    if (this.trial.kind === "crash" && !this.contents.has_coordinator) return "No design has a hub that could die.";
    return this.contents.asks_for_count ? "A fault needs a load. Enter the number of users or agents first." : undefined;
  }

  /** A story is about one system, so a sweep gives way to the values that the scenario states. */
  textOf({ text }: State): string {
    const scenario = ScenarioDocument.of(text);
    scenario?.remove("sweep");
    return scenario?.text ?? text;
  }

  /** The overrides that give the scenario this fault, in place of its own. */
  overrides({ set }: State, agentCount: number): string[] {
    const { resolved, agents_as_needed } = this.contents;
    const checks = /^\[\[(require|expect|claim)\]\]$/m.test(resolved) ? WITHOUT_CHECKS : [];
    const model = this.trial.kind === "stall" && !/^\[+(provider|model|body)\b/m.test(resolved) ? ["provider={}"] : [];
    const agents = agents_as_needed ? [] : [`agents=[${agentCount}]`];
    const fault = `fault=[{ ${FAULTS[this.trial.kind]}, at = "${this.atS} s", duration = "${this.durationS} s" }]`;
    return [...set, ...checks, ...model, ...agents, `warm_up=${this.warmUpS} s`, `duration=${this.endS} s`, fault];
  }

  /** The seconds to show if the last design is normal again `normalAfterS` from the start of the fault. */
  spanS(normalAfterS = 0): [fromS: number, untilS: number] {
    const usualS = STORY_FACTOR * this.durationS + STORY_MARGIN_S;
    const lengthS = Math.min(this.endS - this.atS, normalAfterS > usualS ? STORY_FACTOR * normalAfterS : usualS);
    return [this.atS - Math.min(this.warmUpS, lengthS / 6), this.atS + lengthS];
  }
}
