/** The form, which edits the text of a scenario in the user's words. */

import { namedColor } from "../chart";
import { button, h } from "../dom";
import { type OnChange, type State, TEXT_LENGTH_MAX } from "../state";
import { addDesign, designFields, designKeys, removeDesign } from "./designs";
import { ScenarioDocument } from "./document";
import { type Control, control, type Edit, type Field } from "./field";
import { LIMIT_FIELDS, PRICE_FIELDS } from "./limits";
import { keepingHorizon, LOAD_FIELDS, SHARING_FIELDS } from "./workload";

/** Further designs are only in the file. */
const DESIGN_COUNT_MAX = 10;

export class Form {
  readonly element: HTMLFieldSetElement;
  private readonly workload: Control[] = [];
  private readonly cards: Control[] = [];
  private readonly designs = h("div");
  private readonly adder = button("Add a design", () => this.edit(addDesign));
  private text = "";

  constructor(private readonly onChange: OnChange) {
    const load = this.group("Your load", LOAD_FIELDS);
    const further = [this.group("Reuse", SHARING_FIELDS), this.group("Limits", LIMIT_FIELDS), this.group("Tokens and prices", PRICE_FIELDS)];
    this.element = h("fieldset", { class: "form", "aria-label": "Your system" }, load, this.designs, this.adder, ...further);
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
    for (const one of [...this.workload, ...this.cards]) one.show(scenario);
  }

  private readonly edit: Edit = (change, isPreview = false) => {
    const scenario = ScenarioDocument.of(this.text);
    if (!scenario) return;
    keepingHorizon(scenario, () => change(scenario));
    this.onChange({ text: scenario.text }, isPreview || scenario.text === this.text);
  };

  private group(name: string, fields: Field[]): HTMLElement {
    const controls = fields.map((field) => control(field, this.edit));
    this.workload.push(...controls);
    return h("div", { class: "workload", role: "group", "aria-label": name }, ...controls.map(({ element }) => element));
  }

  private card(design: string, index: number): Control {
    const controls = designFields(design).map((field) => control(field, this.edit));
    const name = h("strong");
    const remover = button("Remove", () => {
      this.edit((scenario) => removeDesign(scenario, design));
      this.adder.focus();
    });
    const attributes = { class: "design", role: "group", "aria-label": `Design ${index + 1}` };
    const element = h("div", attributes, h("p", {}, name, remover), ...controls.map(({ element }) => element));
    return {
      element,
      show(scenario) {
        name.textContent = scenario.string(`${design}.name`) ?? "";
        element.style.setProperty("--own", namedColor(scenario.string(`${design}.color`), index));
        remover.hidden = designKeys(scenario).length === 1;
        for (const one of controls) one.show(scenario);
      },
    };
  }
}
