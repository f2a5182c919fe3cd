/** The cards of the designs with their pictures, and below them the chart by load or the timeline of a fault. */

import type { Agreement } from "../agreement/agreement";
import { Animation } from "../animation/animation";
import type { Recording } from "../animation/data";
import type { Contents } from "../data";
import { h } from "../dom";
import type { State } from "../state";
import { Card } from "./card";
import { Curve } from "./curve";
import type { Design } from "./designs";
import { Fault } from "./fault";
import { Story } from "./story";

export class Stage {
  readonly curve: Curve;
  readonly story: Story;
  readonly element: HTMLElement;
  private readonly animation: Animation;
  private readonly cards: Card[] = [];
  private designs: Design[] = [];
  private hasStory = false;

  constructor(agreement: Agreement) {
    this.curve = new Curve(agreement);
    this.story = new Story(agreement);
    this.animation = new Animation(agreement, () => this.showStory(), (progress) => this.story.point(progress));
    this.element = h("div", { class: "stage", role: "group", "aria-label": "Answer" }, this.animation.element, this.curve.element, this.story.timeline);
  }

  /** See `Card.show`. */
  show(designs: Design[], noun: string, statesVerdict: boolean): void {
    this.designs = designs;
    for (const card of this.cards.splice(designs.length)) card.element.remove();
    while (this.cards.length < designs.length) {
      const card = new Card();
      // The charts follow the first row of cards.
      if (this.cards.length < 2) this.animation.element.before(card.element);
      else this.element.append(card.element);
      this.cards.push(card);
    }
    this.element.dataset["count"] = String(designs.length);
    designs.forEach((design, index) => this.cards[index]?.show(design, noun, statesVerdict));
    this.animation.setPictures(this.cards.map((card) => card.picture), designs, noun);
    this.curve.draw(designs);
  }

  /** Animates a valid scenario, with the fault of its trial if it has one. */
  async play(state: State, contents: Contents, agentCount: number): Promise<void> {
    const fault = state.trial && state.trial.kind !== "sizing" ? new Fault(state.trial, contents) : undefined;
    const set = fault && !fault.obstacle ? fault.overrides(state, agentCount) : undefined;
    const text = (set && fault?.textOf(state)) || state.text;
    const animate = (normalAfterS?: number) => this.animation.load({ text, set: set ?? state.set, agents: agentCount, span_s: set && fault?.spanS(normalAfterS) });
    this.story.stop();
    this.hasStory = set !== undefined;
    animate();
    this.showStory();
    const normalAfterS = fault && (await this.story.run(state, contents, fault, agentCount));
    if (normalAfterS === undefined) return;
    animate(normalAfterS);
    this.showStory();
  }

  /** Cancels the runs for an earlier scenario, and marks its pictures as old. */
  stop(): void {
    this.curve.stop();
    this.story.stop();
    this.animation.load(undefined);
    this.showStory();
  }

  setSimulatorOn(isOn: boolean): void {
    this.element.classList.toggle("still", !isOn);
    this.animation.setOn(isOn);
  }

  private showStory(): void {
    const recordings = this.designs.flatMap((design, index): [Design, Recording][] => {
      const recording = this.animation.currentRecording(index);
      return recording ? [[design, recording]] : [];
    });
    this.element.classList.toggle("has-story", this.hasStory);
    this.story.timeline.hidden = !this.hasStory && recordings.every(([, { outages }]) => outages.length === 0);
    this.story.timeline.setAttribute("aria-busy", String(this.hasStory && recordings.length === 0));
    this.cards.forEach(({ story }, index) => {
      story.hidden = !this.hasStory;
      const effect = this.story.effect(this.designs[index]?.name ?? "", this.animation.currentRecording(index));
      story.replaceChildren(...effect.filter((child) => child !== undefined && child !== false));
    });
    if (!this.story.timeline.hidden) this.story.draw(recordings);
  }
}
