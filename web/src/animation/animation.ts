/** Records a run for each picture that is in view, and plays all of them together. */

import type { Agreement } from "../agreement/agreement";
import { h, legend } from "../dom";
import { count } from "../notation";
import { Simulator, STOPPED } from "../simulator";
import type { Recording } from "./data";
import type { Picture } from "./picture";
import { Player } from "./player";
import { COLORS } from "./scene";

/** What to animate, in the fields of the simulator's request. */
export interface Subject {
  text: string;
  set: string[];
  agents: number;
  span_s: [fromS: number, untilS: number] | undefined;
}

/** The most agents that are animated. */
const ANIMATED_COUNT_MAX = 5000;

export class Animation {
  readonly element: HTMLElement;
  private readonly keys = h("div");
  private readonly player = new Player((progress) => this.draw(progress));
  private readonly simulator = new Simulator();
  private readonly inView = new Set<Element>();
  private readonly observer = new IntersectionObserver((entries) => this.onScrolled(entries), { rootMargin: "100px" });
  /** The subject that each picture shows. */
  private readonly shown = new WeakMap<Picture, string>();
  private pictures: Picture[] = [];
  private subject: Subject | undefined;
  /** The subject as JSON. */
  private key = "";
  private noun = "";
  private isBusy = false;

  /** `onDrawn` gets the progress, which runs from 0 to 1. */
  constructor(private readonly agreement: Agreement, private readonly onRecorded: () => void, private readonly onDrawn: (progress: number) => void) {
    this.element = h("section", { class: "animation", "aria-label": "The animation" }, this.keys, this.player.element);
    new ResizeObserver(() => this.player.redraw()).observe(this.element);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.player.redraw());
  }

  /** Each picture has one of the `designs`. `noun` is what a dot stands for. */
  setPictures(pictures: Picture[], designs: { color: string; isOld: boolean }[], noun: string): void {
    for (const { element } of this.pictures.filter((one) => !pictures.includes(one))) this.observer.unobserve(element);
    this.pictures = pictures;
    pictures.forEach(({ element }, index) => {
      this.observer.observe(element);
      element.classList.toggle("is-changed", designs[index]?.isOld);
    });
    this.keys.replaceChildren(keys(noun, designs.map(({ color }) => color)));
    this.noun = noun;
    this.player.redraw();
  }

  /** Without a subject, the pictures wait for one. */
  load(subject: Subject | undefined): void {
    const key = JSON.stringify(subject ?? null);
    if (key === this.key) return;
    this.subject = subject;
    this.key = key;
    for (const picture of this.pictures) picture.element.setAttribute("aria-busy", String(this.shown.get(picture) !== key));
    this.simulator.stop();
    void this.update();
  }

  /** The recording of a picture, unless it is of an earlier subject. */
  currentRecording(index: number): Recording | undefined {
    const picture = this.pictures[index];
    return picture && this.shown.get(picture) === this.key ? picture.recording : undefined;
  }

  /** Hides the animation, or shows it again. */
  setOn(isOn: boolean): void {
    this.element.hidden = !isOn;
    void this.update();
  }

  private onScrolled(entries: IntersectionObserverEntry[]): void {
    for (const { target, isIntersecting } of entries) {
      if (isIntersecting) this.inView.add(target);
      else this.inView.delete(target);
    }
    this.player.redraw();
    void this.update();
  }

  /** The timeline of a fault needs all designs, also those that are out of view. */
  private due(): Picture | undefined {
    return this.pictures.find((one) => this.shown.get(one) !== this.key && (this.subject?.span_s || this.inView.has(one.element)));
  }

  /** Simulates until the pictures show the latest subject. */
  private async update(): Promise<void> {
    const { subject, key } = this;
    const picture = this.due();
    if (this.isBusy || this.element.hidden || !subject || !picture) return;
    this.isBusy = true;
    const agents = Math.min(subject.agents, ANIMATED_COUNT_MAX);
    const answer = await this.simulator.ask({ ask: "replay", ...subject, agents, topology: this.pictures.indexOf(picture) });
    const isPermitted = await this.agreement.permits();
    this.isBusy = false;
    if (!isPermitted) return;
    if (key === this.key && answer.mistakes !== STOPPED) {
      const isFirst = !this.pictures.some((one) => this.shown.get(one) === key);
      picture.show(answer.mistakes ?? (answer as unknown as Recording), agents < subject.agents ? `, with only ${count(agents)} ${this.noun}` : "");
      picture.element.setAttribute("aria-busy", "false");
      this.shown.set(picture, key);
      if (picture.recording && (isFirst || subject.span_s)) this.player.start(picture.recording.seconds, subject.span_s !== undefined);
      this.player.redraw();
      this.onRecorded();
    }
    await this.update();
  }

  private draw(progress: number): void {
    for (const picture of this.pictures) if (this.inView.has(picture.element)) picture.draw(progress);
    this.onDrawn(progress);
  }
}

function keys(noun: string, colors: string[]): HTMLElement {
  const sectors = colors.map((color, index) => `${color} 0 ${(100 * (index + 1)) / colors.length}%`);
  const element = legend([
    [`conic-gradient(${sectors.join()})`, "working"],
    [`var(${COLORS.waiting})`, "waiting"],
    [`var(${COLORS.idle})`, "idle"],
    [`var(${COLORS.outcome})`, "shared answer"],
  ]);
  element.prepend(h("li", {}, `A dot is one of the ${noun}:`));
  return element;
}
