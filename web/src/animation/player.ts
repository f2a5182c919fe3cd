/** The clock of the animation, with its button and its time slider. */

import { button, h } from "../dom";
import { count } from "../notation";

/** The duration of the animation. */
const DURATION_MS = 12_000;

export class Player {
  readonly element: HTMLElement;
  private readonly toggle = button("Play", () => (this.request === undefined ? this.play() : this.pause()));
  private readonly scrubber = h("input", { type: "range", min: 0, max: 1000, value: 0, "aria-label": "Simulated time", input: () => this.scrub() });
  private readonly clock = h("span", { class: "quiet" });
  private progress = 0;
  private seconds = 0;
  /** The pending animation frame, while it plays. */
  private request: number | undefined;

  /** `onDraw` gets the progress, which runs from 0 to 1. */
  constructor(private readonly onDraw: (progress: number) => void) {
    this.element = h("div", { class: "player" }, this.toggle, this.scrubber, this.clock);
  }

  /** Plays `seconds` of simulated time from the start. If the user prefers reduced motion, shows only the end. */
  start(seconds: number): void {
    this.seconds = seconds;
    this.pause();
    this.seek(1);
    if (!matchMedia("(prefers-reduced-motion: reduce)").matches) this.play();
  }

  redraw(): void {
    this.onDraw(this.progress);
  }

  private play(): void {
    if (this.progress >= 1) this.seek(0);
    const began = performance.now() - this.progress * DURATION_MS;
    const step = () => {
      this.seek(Math.min(1, (performance.now() - began) / DURATION_MS));
      if (this.progress < 1) this.request = requestAnimationFrame(step);
      else this.pause();
    };
    this.toggle.textContent = "Pause";
    this.request = requestAnimationFrame(step);
  }

  private pause(): void {
    if (this.request !== undefined) cancelAnimationFrame(this.request);
    this.request = undefined;
    this.toggle.textContent = "Play";
  }

  private scrub(): void {
    this.pause();
    this.seek(Number(this.scrubber.value) / 1000);
  }

  private seek(progress: number): void {
    const now = progress * this.seconds;
    this.progress = progress;
    this.scrubber.value = String(1000 * progress);
    this.clock.textContent = `${this.seconds >= 20 ? count(Math.round(now)) : now.toFixed(2)} s simulated`;
    this.scrubber.setAttribute("aria-valuetext", this.clock.textContent);
    this.redraw();
  }
}
