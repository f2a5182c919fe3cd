/** A slider over a list of values, and the layout that keeps an answer in view next to sliders. */

import { h } from "./dom";

export interface SliderSettings<Value> {
  label: string;
  /** The tooltip, such as the key that the slider sets. */
  title?: string;
  values: Value[];
  value: Value;
  text: (value: Value) => string;
}

/** Round numbers at about equal ratios from `min` to `max`, and `value`, in ascending order and without repeats. */
export function steps(min: number, max: number, isWhole: boolean, value?: number): number[] {
  const rounded = (raw: number) => (isWhole && raw < 10 ? Math.max(1, Math.round(raw)) : Number(raw.toPrecision(2)));
  const grid = Array.from({ length: 81 }, (_, index) => rounded(min * (max / min) ** (index / 80)));
  return [...new Set(value === undefined ? grid : [...grid, value])].sort((one, other) => one - other);
}

/** `onMove` gets each value on the way, and `onChange` the last. */
export function slider<Value>(
  { label, title, values, value, text }: SliderSettings<Value>,
  onChange: (value: Value) => void,
  onMove: (value: Value) => void = () => {},
): HTMLElement {
  const chosen = () => values[Number(input.value)] as Value;
  const output = h("output");
  const show = () => {
    output.textContent = text(chosen());
    input.setAttribute("aria-valuetext", output.textContent);
  };
  const change = () => onChange(chosen());
  const move = () => {
    show();
    onMove(chosen());
  };
  const input = h("input", { type: "range", min: 0, max: values.length - 1, value: values.indexOf(value), "aria-label": label, input: move, change });
  show();
  return h("label", { class: "slider", title }, h("span", {}, label), input, output);
}

/** Puts the answer next to the sliders, or above them on a narrow screen. It stays in view while they scroll. */
export function withAnswer(sliders: HTMLElement, ...answer: HTMLElement[]): HTMLElement {
  const box = h("div", { class: "pinned", role: "group", "aria-label": "Answer", tabindex: "0" }, ...answer);
  return h("div", { class: "tuning" }, box, sliders);
}

/** Runs `change`, and scrolls so that `element` stays where it is on the screen, if it is in view. */
export function keepingInPlace(element: HTMLElement, change: () => void): void {
  const { top, bottom } = element.getBoundingClientRect();
  change();
  if (scrollY > 0 && top < innerHeight && bottom > 0) scrollBy(0, element.getBoundingClientRect().top - top);
}
