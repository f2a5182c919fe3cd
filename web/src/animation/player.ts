/** The clock of the animation, with its button and its time slider. */

import { button, h } from "../dom";
import { count } from "../notation";

/** The duration of the animation, which then starts again. */
const DURATION_MS = 12_000;

/** The least time between two pictures. */
const FRAME_MS = 30;

export class Player {
  readonly element: HTMLElement;
  private readonly toggle = button("Play", () => this.setWanted(this.request === undefined));
  private readonly scrubber = h("input", { type: "range", min: 0, max: 1000, value: 0, "aria-label": "Simulated time", input: () => this.scrub() });
  private readonly clock = h("span", { class: "quiet" });
  private isWanted = !matchMedia("(prefers-reduced-motion: reduce)").matches;
  private progress = 0;
  private seconds = 0;
  /** The pending animation frame, while it plays. */
  private request: number | undefined;

  /** `onDraw` gets the progress, which runs from 0 to 1. */
  constructor(private readonly onDraw: (progress: number) => void) {
    this.element = h("div", { class: "player" }, this.toggle, this.scrubber, this.clock);
  }

  /** Plays `seconds` of simulated time from the start. If the user has paused or prefers reduced motion, shows the end, or the middle of a story. */
  start(seconds: number, isStory: boolean): void {
    this.seconds = seconds;
    this.pause();
    this.seek(this.isWanted ? 0 : isStory ? 0.5 : 1);
    if (this.isWanted) this.play();
  }

  redraw(): void {
    this.onDraw(this.progress);
  }

  private setWanted(isWanted: boolean): void {
    this.isWanted = isWanted;
    if (isWanted) this.play();
    else this.pause();
  }

  private play(): void {
    const began = performance.now() - this.progress * DURATION_MS;
    let drawnAt = 0;
    const step = () => {
      this.request = requestAnimationFrame(step);
      if (performance.now() - drawnAt < FRAME_MS) return;
      drawnAt = performance.now();
      this.seek(((drawnAt - began) / DURATION_MS) % 1);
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
    this.clock.textContent = `${this.seconds >= 20 ? count(Math.round(now)) : now.toFixed(2)} s`;
    this.scrubber.setAttribute("aria-valuetext", this.clock.textContent);
    this.redraw();
  }
}
