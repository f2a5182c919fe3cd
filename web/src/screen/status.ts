/** The line that says how the answer relates to the controls. */

import { button, h } from "../dom";
import type { Live, Progress } from "../live";
import { count } from "../notation";
import { type Design, estimatedCeiling } from "./designs";

const STAGES: Record<Progress["stage"], string> = {
  current: "",
  running: "Simulating …",
  examining: "Checking …",
  stopped: "The simulation was stopped.",
  failed: "The scenario did not run.",
};

export class Status {
  progress: Progress = { stage: "current" };
  private readonly text = h("span", { role: "status" });
  private readonly runs = h("span", { "aria-hidden": "true" });
  /** On a phone, it keeps the ceilings in view of the controls. */
  private readonly brief = h("span", { class: "brief", "aria-hidden": "true" });
  private readonly stopButton: HTMLElement;
  private readonly resumeButton: HTMLElement;
  readonly element: HTMLElement;

  constructor(live: Live, backButton: HTMLElement) {
    this.stopButton = button("Stop", () => live.stop(), { hidden: true });
    this.resumeButton = button("Resume", () => void live.follow(live.state), { hidden: true });
    this.element = h("div", { class: "progress" }, this.text, this.runs, this.stopButton, this.resumeButton, backButton, this.brief);
  }

  show(designs: Design[]): void {
    const { stage, text = "" } = this.progress;
    const changed = designs.filter((design) => design.isOld);
    const kinds = [changed.some((design) => design.estimate) && "Estimate.", changed.some((design) => design.row && !estimatedCeiling(design)) && "Old answer."];
    const took = stage !== "failed" && changed.length === 0 && text;
    const status = [...kinds, took, STAGES[stage]].filter(Boolean).join(" ");
    // A screen reader repeats a status whenever it is written.
    if (this.text.textContent !== status) this.text.textContent = status;
    this.stopButton.hidden = stage !== "running" && stage !== "examining";
    this.resumeButton.hidden = stage !== "stopped";
    if (this.stopButton.hidden) this.runs.textContent = "";
    const ceiling = (design: Design) => {
      const estimated = estimatedCeiling(design);
      return estimated ? `≈ ${count(Math.floor(estimated.agentCount))}` : design.row?.tiles[0]?.value;
    };
    this.brief.textContent = designs.filter(ceiling).map((design) => `${design.name}: ${ceiling(design)}`).join(" · ");
  }

  showRuns(runCount: number): void {
    this.runs.textContent = `run ${count(runCount)}`;
  }
}
