/** The controls of the first screen: the menu of the templates, and the form or the sliders of the chosen scenario. */

import type { Results } from "../data";
import { h } from "../dom";
import { ScenarioDocument } from "../form/document";
import { Form } from "../form/form";
import { fitsForm } from "../form/workload";
import { type OnChange, type State, TEXT_LENGTH_MAX } from "../state";
import { Sliders } from "./sliders";

export class Panel {
  readonly element: HTMLElement;
  /** Whether the form shows the scenario. */
  showsForm: boolean;
  private readonly form: Form | undefined;
  readonly sliders: Sliders;
  private readonly menu: HTMLSelectElement;
  private readonly own = h("option", { value: "", disabled: true }, "Your own file");
  private readonly controls = h("div");
  private bottlenecks = new Map<string, boolean>();

  /** The first of the `templates` is the form's example. `onChosen` gets the index of one. */
  constructor(hasForm: boolean, private readonly templates: Results[], onChange: OnChange, onChosen: (index: number) => void) {
    const known = new Map(templates.flatMap(({ source, parameters }) => (source && parameters ? [[source, parameters] as const] : [])));
    this.showsForm = hasForm;
    this.form = hasForm ? new Form(onChange) : undefined;
    this.sliders = new Sliders(known, onChange, () => this.markBottlenecks(this.bottlenecks));
    const options = templates.map(({ name }, index) => h("option", { value: index }, index === 0 ? "A service with users" : `Template: ${name.replaceAll("_", " ")}`));
    this.menu = h("select", { "aria-label": "System", change: () => onChosen(Number(this.menu.value)) }, ...options, this.own);
    this.element = h("div", { class: "panel" }, templates.length > 1 && h("label", { class: "menu" }, h("span", {}, "System"), this.menu), this.controls);
  }

  show(state: State): void {
    const index = this.templates.findIndex(({ source }) => source === state.text);
    const scenario = this.form && state.text.length <= TEXT_LENGTH_MAX ? ScenarioDocument.of(state.text) : undefined;
    if (scenario) this.showsForm = index <= 0 && fitsForm(scenario);
    const shown = (this.showsForm && this.form) || this.sliders;
    if (this.controls.firstChild !== shown.element) this.controls.replaceChildren(shown.element);
    shown.show(state);
    this.own.hidden = index >= 0 || this.showsForm;
    this.menu.value = this.own.hidden ? String(Math.max(0, index)) : "";
  }

  /** Marks the controls that size the `bottlenecks`. Each key has whether its resource is over its limit. */
  markBottlenecks(bottlenecks: Map<string, boolean>): void {
    this.bottlenecks = bottlenecks;
    for (const control of this.controls.querySelectorAll<HTMLElement>("[data-key]")) {
      const isOver = bottlenecks.get(control.dataset["key"] ?? "");
      control.classList.toggle("lifts", isOver !== undefined);
      control.classList.toggle("over", isOver === true);
    }
  }
}
