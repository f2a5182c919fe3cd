/** One side of the animation: a topology with its scene, and its queue over time. */

import type { TileRow } from "../data";
import { choice, h } from "../dom";
import { count } from "../notation";
import { frameAt, longestQueue, type Recording } from "./data";
import { Scene } from "./scene";

const SVG = "http://www.w3.org/2000/svg";

export class Side {
  readonly element: HTMLElement;
  bottleneck: TileRow["bottleneck"] | undefined;
  private readonly tag = h("p", { class: "tag" });
  private readonly canvas = h("canvas", { role: "img", "aria-label": "The agents, their messages and the queues" });
  private readonly area = document.createElementNS(SVG, "path");
  private readonly queue = h("p", { class: "queue" });
  private readonly completed = h("p", { class: "completed" });
  private shown: { recording: Recording; scene: Scene; name: string; waiting: number[]; queueMax: number } | undefined;

  constructor(label: string, names: string[], public topology: number, onChange: () => void) {
    const options = names.map((name, index): [string, string] => [String(index), name]);
    const chosen = choice(label, options, String(topology), (index) => {
      this.topology = Number(index);
      onChange();
    });
    const history = document.createElementNS(SVG, "svg");
    for (const [name, value] of Object.entries({ viewBox: "0 0 1 1", preserveAspectRatio: "none", "aria-hidden": "true" })) {
      history.setAttribute(name, value);
    }
    history.append(this.area);
    this.element = h("div", { class: "side" }, chosen, this.canvas, h("div", {}, this.tag, history, this.queue, this.completed));
  }

  /** Shows a recording, or the reason why there is none. `queueMax` is the scale of the queues. */
  show(recording: Recording | string, queueMax: number): void {
    if (typeof recording !== "string") {
      this.shown = { recording, scene: new Scene(recording, queueMax), queueMax, ...longestQueue(recording) };
      return;
    }
    this.shown = undefined;
    this.canvas.width = 0;
    this.area.removeAttribute("d");
    this.queue.textContent = `No animation: ${recording}.`;
    this.completed.textContent = "";
  }

  draw(progress: number): void {
    this.tag.textContent = this.bottleneck ? `bottleneck: ${this.bottleneck.name}` : "";
    if (!this.shown) return;
    const { recording, scene, name, waiting, queueMax } = this.shown;
    const frame = frameAt(recording, progress);
    scene.draw(this.canvas, progress, this.bottleneck?.station);
    const points = waiting.slice(0, frame + 1).map((length, index) => `L${index / (waiting.length - 1)} ${1 - length / queueMax}`);
    this.area.setAttribute("d", `M0 1${points.join("")}V1Z`);
    this.queue.replaceChildren(h("strong", {}, count(waiting[frame] ?? 0)), ` waiting for ${name}`);
    const inProgress = h("span", { class: "quiet" }, `${count(recording.in_progress[frame] ?? 0)} in progress`);
    this.completed.replaceChildren(h("strong", {}, count(recording.completed[frame] ?? 0)), " tasks done", inProgress);
  }
}
