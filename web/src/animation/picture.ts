/** The picture of one design: its scene, and the length of its longest queue. */

import { h } from "../dom";
import { count } from "../notation";
import { frameAt, longestQueue, mean, type Recording } from "./data";
import { Scene } from "./scene";

export class Picture {
  private readonly canvas = h("canvas", { role: "img", "aria-label": "The agents, their messages and the queues" });
  private readonly caption = h("figcaption", { class: "queue" });
  readonly element = h("figure", { class: "picture", "aria-busy": "true" }, this.canvas, this.caption);
  recording: Recording | undefined;
  private scene: Scene | undefined;
  private queue: ReturnType<typeof longestQueue> | undefined;
  private remark = "";
  private color = "";
  private bottleneck: string | undefined;
  private overloaded: string[] = [];

  /** `bottleneck` is a station, and so are the `overloaded`, which exceed their requirement. */
  describe(color: string, bottleneck: string | undefined, overloaded: string[]): void {
    if (bottleneck !== this.bottleneck) this.queue = undefined;
    this.color = color;
    this.bottleneck = bottleneck;
    this.overloaded = overloaded;
  }

  /** Shows a recording with a `remark`, or the reason why there is none. */
  show(recording: Recording | string, remark: string): void {
    const isUsable = typeof recording !== "string";
    this.recording = isUsable ? recording : undefined;
    this.scene = isUsable && recording.agents.length > 0 ? new Scene(recording) : undefined;
    this.queue = undefined;
    this.remark = remark;
    if (this.scene) return;
    this.canvas.width = 0;
    this.caption.textContent = isUsable ? "This run has too many messages to draw." : `No picture: ${recording.split("\n")[0]}`;
  }

  draw(progress: number): void {
    if (!this.recording || !this.scene) return;
    const frame = frameAt(this.recording, progress);
    // A fault moves the queue from one service to another.
    const hasFault = this.recording.outages.length > 0;
    const { name, waiting } = hasFault ? longestQueue(this.recording, this.bottleneck, frame) : (this.queue ??= longestQueue(this.recording, this.bottleneck));
    const length = waiting[frame] ?? 0;
    const usual = hasFault ? "" : h("span", { class: "quiet" }, ` (mean ${count(Number(mean(waiting).toPrecision(2)))})`);
    this.scene.draw(this.canvas, progress, this.color, this.overloaded);
    this.caption.replaceChildren(h("strong", { class: length > 0 ? "bad" : "" }, count(length)), ` waiting for ${name}${this.remark}`, usual);
  }
}
