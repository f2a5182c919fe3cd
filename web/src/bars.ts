/** Utilizations as horizontal bars, on a scale from 0 to 100 %. */

import { h } from "./dom";

export interface BarGroup {
  name: string;
  bars: { label: string; ratio: number }[];
}

export function percent(ratio: number): string {
  return `${(100 * ratio).toLocaleString("en-US", { maximumFractionDigits: ratio < 0.1 ? 1 : 0 })} %`;
}

/** `level` is the highest allowed utilization, if there is one. */
export function utilizationBars(groups: BarGroup[], level: number | null): HTMLElement {
  const bar = ({ label, ratio }: BarGroup["bars"][number]) => {
    const fill = h("span", { class: ratio > (level ?? 1) ? "fill over" : "fill", style: `width:${100 * Math.min(ratio, 1)}%` });
    const mark = level !== null && h("span", { class: "level", style: `left:${100 * Math.min(level, 1)}%` });
    return h("div", { class: "bar" }, h("span", {}, label), h("span", { class: "track" }, fill, mark), h("span", {}, percent(ratio)));
  };
  const group = ({ name, bars }: BarGroup) => h("div", { class: "bars" }, h("h3", {}, name), ...bars.map(bar));
  const note = `A full bar is 100 % utilization.${level === null ? "" : ` The line marks the requirement of at most ${percent(level)}.`}`;
  return h("div", {}, ...groups.map(group), h("p", { class: "quiet" }, note));
}
