/**
 * Decides whether the page may show numbers of its simulator, and tells the reader how that relates to the stored ones.
 *
 * The committed simulator may be that of the last release, and stored results may come from any version. A version number
 * therefore only words the note. The decision comes from repeating the stored results.
 */

import { h } from "../dom";
import { Simulator } from "../simulator";
import type { Asked, Finding } from "./evidence";
import { type Age, ageOf, isRelease, versionOf } from "./version";

/** What the simulator is compared with. */
export interface Subject {
  /** Such as "these results". */
  name: string;
  /** The version that computed it. */
  version: string;
  /** The sentences for the reader if the simulator is off. */
  remedy: string;
  check: (simulator: Asked) => Promise<Finding>;
}

const PREDICATES: Record<Finding, string> = {
  agrees: "gave the same numbers when it repeated some of the stored runs. For other settings, its numbers may differ from those of the command.",
  unrelated: "may give other numbers than the command, and may not know its newest scenario keys.",
  differs: "gives other numbers for the same scenario.",
  rejected: "does not accept the stored scenario.",
  unrepeatable: "cannot repeat the stored runs to compare its numbers.",
};

export class Agreement {
  readonly element = h("p", { class: "agreement", role: "status", hidden: true });
  private readonly findings = new WeakMap<Subject, Finding>();
  private readonly version: Promise<string | undefined>;
  private simulator = new Simulator();
  private subject: Subject | undefined;
  private isOn = Promise.resolve(true);

  /** `onDecided` gets whether the simulator is on, after each check. */
  constructor(private readonly commandVersion: string, private readonly onDecided: (isOn: boolean) => void) {
    this.version = versionOf(this.simulator);
  }

  /** Starts the comparison with `subject`, which replaces the earlier one. */
  compareWith(subject: Subject): void {
    if (subject === this.subject) return;
    this.subject = subject;
    this.element.removeAttribute("data-finding");
    const decided = this.decide(subject);
    // Within one release, the check continues in the background.
    this.isOn = this.isOneVersion(subject).then((isOne) => (isOne && isRelease(subject.version) && !this.findings.has(subject)) || decided);
  }

  /** Records that the simulator has contradicted the current subject. */
  contradict(): void {
    if (!this.subject) return;
    this.findings.set(this.subject, "differs");
    this.isOn = this.decide(this.subject);
  }

  /** Waits for the decision on the current subject, and returns whether numbers of the simulator may be shown. */
  async permits(): Promise<boolean> {
    const awaited = this.isOn;
    const isOn = await awaited;
    return awaited === this.isOn ? isOn : this.permits();
  }

  /** Whether the simulator is older than the command that wrote the page. */
  async isOutdated(): Promise<boolean> {
    const version = await this.version;
    return version !== undefined && ageOf(version, this.commandVersion) === "older";
  }

  private async isOneVersion(subject: Subject): Promise<boolean> {
    const version = await this.version;
    return version === subject.version && version === this.commandVersion;
  }

  private async decide(subject: Subject): Promise<boolean> {
    const isOneVersion = await this.isOneVersion(subject);
    const version = await this.version;
    if (subject !== this.subject) return false;
    this.simulator.stop();
    const simulator = (this.simulator = new Simulator());
    const checked = this.findings.get(subject) ?? (await subject.check(simulator));
    simulator.stop();
    // A check that was replaced has been cut short.
    if (simulator !== this.simulator || subject !== this.subject) return false;
    this.findings.set(subject, checked);
    const isOn = checked === "agrees" || checked === "unrelated" || (checked === "unrepeatable" && isOneVersion);
    this.isOn = Promise.resolve(isOn);
    this.showNote(subject, version === undefined ? "same" : ageOf(version, subject.version), checked, isOn);
    this.onDecided(isOn);
    return isOn;
  }

  private showNote({ name, remedy }: Subject, age: Age, finding: Finding, isOn: boolean): void {
    const opening = age === "same" ? "The simulator in this page" : `The simulator in this page is ${age} than ${name}. It`;
    this.element.textContent = `${opening} ${PREDICATES[finding]}${isOn ? "" : ` ${remedy}`}`;
    this.element.hidden = isOn && age === "same";
    this.element.classList.toggle("off", !isOn);
    this.element.setAttribute("data-finding", finding);
  }
}
