/** A control of the form, which shows and changes a part of a scenario. */

import { h } from "../dom";
import { count } from "../notation";
import { steps } from "../slider";
import type { ScenarioDocument } from "./document";

/** Applies a change to the scenario. A preview only gets an estimate, while a slider moves. */
export type Edit = (change: (scenario: ScenarioDocument) => void, isPreview?: boolean) => void;

export interface Control {
  element: HTMLElement;
  show(scenario: ScenarioDocument): void;
}

export interface ChoiceField {
  label: string;
  /** The texts, by value. */
  options: Record<string, string>;
  read(scenario: ScenarioDocument): string | undefined;
  write(scenario: ScenarioDocument, value: string): void;
}

export interface SwitchField {
  label: string;
  /** It is unset if the switch does not apply. */
  isOn(scenario: ScenarioDocument): boolean | undefined;
  write(scenario: ScenarioDocument, isOn: boolean): void;
}

export type Field = ChoiceField | NumberField | SwitchField;

/** What a number control shows. It is hidden if the scenario has no `key` for it. */
export interface Reading {
  key?: string | undefined;
  value?: number | undefined;
  /** The text in place of a value. */
  placeholder?: string;
  /** It replaces the field's label. */
  label?: string;
}

export interface NumberField {
  label: string;
  /** The values that can be typed. */
  bounds: [min: number, max: number];
  /** The values of its slider, if it has one. */
  range?: [min: number, max: number];
  isWhole: boolean;
  read(scenario: ScenarioDocument): Reading;
  write(scenario: ScenarioDocument, key: string, value: number): void;
  /** Handles an empty value, which is also the upper end of the slider. */
  clear?(scenario: ScenarioDocument, key: string): void;
}

/** The option for a value that only the scenario file has. */
const OTHER = "as in your file";

export function control(field: Field, edit: Edit): Control {
  if ("options" in field) return choiceControl(field, edit);
  return "isOn" in field ? switchControl(field, edit) : new NumberControl(field, edit);
}

function switchControl(field: SwitchField, edit: Edit): Control {
  const input = h("input", { type: "checkbox", role: "switch", change: () => edit((scenario) => field.write(scenario, input.checked)) });
  const element = h("label", { class: "switch" }, input, h("span", {}, field.label));
  return {
    element,
    show(scenario) {
      const isOn = field.isOn(scenario);
      element.hidden = isOn === undefined;
      input.checked = isOn ?? false;
    },
  };
}

function choiceControl(field: ChoiceField, edit: Edit): Control {
  const other = h("option", { value: "", disabled: true }, OTHER);
  const options = Object.entries(field.options).map(([value, text]) => h("option", { value }, text));
  const select = h("select", { "aria-label": field.label, change: () => edit((scenario) => field.write(scenario, select.value)) }, ...options, other);
  return {
    element: h("label", { class: "field" }, h("span", {}, field.label), select),
    show(scenario) {
      const value = field.read(scenario) ?? "";
      other.hidden = Object.hasOwn(field.options, value);
      select.value = other.hidden ? value : "";
    },
  };
}

class NumberControl implements Control {
  readonly element: HTMLElement;
  private readonly label = h("span");
  private readonly box: HTMLInputElement;
  private readonly slider: HTMLInputElement;
  private values: number[] = [];
  private reading: Reading = {};

  constructor(private readonly field: NumberField, private readonly edit: Edit) {
    const { bounds: [min, max], range, isWhole } = field;
    const change = () => this.apply(false);
    const slide = () => {
      this.showValue(this.values[this.slider.valueAsNumber]);
      this.apply(true);
    };
    this.box = h("input", { type: "number", min, max, step: isWhole ? 1 : "any", required: !field.clear, change });
    this.slider = h("input", { type: "range", min: 0, input: slide, change });
    this.element = h("label", { class: "field" }, this.label, this.box, range && this.slider);
  }

  show(scenario: ScenarioDocument): void {
    this.reading = this.field.read(scenario);
    const { key, value, placeholder = "", label = this.field.label } = this.reading;
    this.label.textContent = label;
    this.box.placeholder = placeholder;
    this.element.dataset["key"] = key ?? "";
    this.element.hidden = key === undefined;
    for (const input of [this.box, this.slider]) input.setAttribute("aria-label", label);
    // The slider has the exact value, so that a move back to it is no change.
    this.values = this.field.range ? steps(...this.field.range, this.field.isWhole, value) : [];
    this.slider.max = String(this.values.length - (this.field.clear ? 0 : 1));
    this.slider.value = String(value === undefined ? this.values.length : this.values.indexOf(value));
    this.showValue(value);
  }

  private showValue(value: number | undefined): void {
    this.box.value = String(value ?? "");
    this.slider.setAttribute("aria-valuetext", value === undefined ? this.box.placeholder : count(value));
  }

  /** The box never keeps a value that the scenario does not have. */
  private apply(isPreview: boolean): void {
    const { field, box, reading: { key = "", value: before } } = this;
    if (box.validity.badInput || box.validity.valueMissing) return this.showValue(before);
    if (box.value === "") return this.edit((scenario) => field.clear?.(scenario, key), isPreview);
    const typed = field.isWhole ? Math.round(box.valueAsNumber) : box.valueAsNumber;
    const value = Math.min(field.bounds[1], Math.max(field.bounds[0], typed));
    if (value === before) this.showValue(before);
    this.edit((scenario) => value === before || field.write(scenario, key, value), isPreview);
  }
}
