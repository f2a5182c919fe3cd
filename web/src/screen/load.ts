/** The slider that chooses which agent count the verdicts and the pictures are about. */

import type { Contents } from "../data";
import { h } from "../dom";
import { count } from "../notation";
import { slider } from "../slider";
import type { Confirmed } from "./designs";

/** The counts for results that have no verdict at a load, and only pictures. */
const AGENT_COUNTS = [10, 15, 20, 30, 50, 70, 100, 150, 200, 250, 300, 400, 500, 700, 1000, 1500, 2000, 3000];

/** The most agents with which such pictures open. */
const OPENING_COUNT_MAX = 1000;

export class LoadSlider {
  readonly element = h("div", { class: "load" });
  agentCount = 1;
  private counts: number[] = [];

  constructor(private readonly onChange: () => void) {}

  /** Offers the counts for which `confirmed` has verdicts. Without any, it offers those that the scenario can have. */
  show(confirmed: Confirmed | undefined, contents: Contents | undefined): void {
    const isOpen = !confirmed?.rows.length && contents;
    const [counts, opening] = isOpen ? countsOf(contents) : [confirmed?.agentCounts ?? [], confirmed?.tellingCount];
    if (opening === undefined || counts.join() === this.counts.join()) return;
    this.counts = counts;
    this.agentCount = opening;
    const label = `Number of ${confirmed?.study.results.manifest.tiles?.noun ?? "agents"}`;
    const choose = (value: number) => {
      this.agentCount = value;
      this.onChange();
    };
    this.element.replaceChildren(counts.length > 1 ? slider({ label, values: counts, value: opening, text: count }, () => {}, choose) : "");
  }

  /** Makes the next results choose their count anew. */
  reset(): void {
    this.counts = [];
  }
}

/** If the load grows with the agents, it opens with a count that is likely to be past the ceiling. Otherwise with the scenario's median. */
function countsOf({ agents, grows_with_agents, agents_min, agents_as_needed }: Contents): [counts: number[], opening: number] {
  const wanted = Math.min(OPENING_COUNT_MAX, grows_with_agents ? 3 * Math.max(...agents) : (agents[Math.floor(agents.length / 2)] ?? 1));
  const opening = grows_with_agents ? (AGENT_COUNTS.find((one) => one >= wanted) ?? wanted) : wanted;
  const others = [...AGENT_COUNTS.filter((one) => one >= agents_min), ...agents.filter((one) => one <= OPENING_COUNT_MAX)];
  return [[...new Set([...(agents_as_needed ? [] : others), opening])].sort((one, other) => one - other), opening];
}
