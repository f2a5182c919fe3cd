/** The form, which edits the text of a scenario in the user's words. */

import { namedColor } from "../chart";
import { button, h } from "../dom";
import { type State, TEXT_LENGTH_MAX } from "../state";
import { addDesign, designFields, designKeys, removeDesign } from "./designs";
import { ScenarioDocument } from "./document";
import { choiceControl, type ChoiceField, type Control, type Edit, NumberControl, type NumberField } from "./field";
import { keepingHorizon, WORKLOAD_FIELDS } from "./workload";

/** Further designs are only in the file. */
const DESIGN_COUNT_MAX = 10;

export class Form {
  readonly element: HTMLFieldSetElement;
  private readonly workload: Control[];
  private readonly cards: Control[] = [];
  private readonly designs = h("div");
  private readonly adder = button("Add a design", () => this.edit(addDesign));
  private text = "";

  constructor(private readonly onChange: (changes: Partial<State>) => void) {
    this.workload = WORKLOAD_FIELDS.map((field) => this.control(field));
    const rest = h("p", { class: "quiet" }, "A request is one task. The scenario file has further assumptions, such as tokens and prices.");
    const fields = h("div", { class: "workload" }, ...this.workload.map((control) => control.element));
    this.element = h("fieldset", { class: "form", "aria-label": "Your system" }, fields, this.designs, this.adder, rest);
  }

  show({ text }: State): void {
    const scenario = text.length <= TEXT_LENGTH_MAX ? ScenarioDocument.of(text) : undefined;
    this.text = text;
    this.element.disabled = !scenario;
    if (!scenario) return;
    const keys = designKeys(scenario).slice(0, DESIGN_COUNT_MAX);
    for (const card of this.cards.splice(keys.length)) card.element.remove();
    for (const design of keys.slice(this.cards.length)) {
      const card = this.card(design, this.cards.length);
      this.cards.push(card);
      this.designs.append(card.element);
    }
    this.adder.disabled = keys.length >= DESIGN_COUNT_MAX;
    for (const control of [...this.workload, ...this.cards]) control.show(scenario);
  }

  private readonly edit: Edit = (change) => {
    const scenario = ScenarioDocument.of(this.text);
    if (!scenario) return;
    keepingHorizon(scenario, () => change(scenario));
    this.onChange({ text: scenario.text });
  };

  private control(field: ChoiceField | NumberField): Control {
    return "options" in field ? choiceControl(field, this.edit) : new NumberControl(field, this.edit);
  }

  private card(design: string, index: number): Control {
    const controls = designFields(design).map((field) => this.control(field));
    const name = h("strong");
    const remover = button("Remove", () => {
      this.edit((scenario) => removeDesign(scenario, design));
      this.adder.focus();
    });
    const attributes = { class: "design", role: "group", "aria-label": `Design ${index + 1}` };
    const element = h("div", attributes, h("p", {}, name, remover), ...controls.map((control) => control.element));
    return {
      element,
      show(scenario) {
        name.textContent = scenario.string(`${design}.name`) ?? "";
        element.style.borderLeftColor = namedColor(scenario.string(`${design}.color`), index);
        remover.hidden = designKeys(scenario).length === 1;
        for (const control of controls) control.show(scenario);
      },
    };
  }
}
