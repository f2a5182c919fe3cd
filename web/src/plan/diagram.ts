/** The components of the system as boxes, with an arrow for each flow of work. */

import { percent } from "../bars";
import { h, section } from "../dom";
import type { Component } from "./data";

const SVG = "http://www.w3.org/2000/svg";

function box({ name, detail, utilization, is_bottleneck }: Component): HTMLElement {
  return h(
    "div",
    { class: is_bottleneck ? "box bottleneck" : "box" },
    is_bottleneck && h("span", { class: "tag" }, "bottleneck"),
    h("strong", {}, name),
    detail !== "" && h("span", {}, detail),
    utilization !== null && h("span", {}, `${percent(utilization)} utilization`),
  );
}

/** The path of an arrow from the bottom of one box to the top of another. */
function arrow(from: HTMLElement, to: HTMLElement): string {
  const [x1, y1] = [from.offsetLeft + from.offsetWidth / 2, from.offsetTop + from.offsetHeight];
  const [x2, y2] = [to.offsetLeft + to.offsetWidth / 2, to.offsetTop];
  return `M${x1} ${y1}C${x1} ${y1 + 20} ${x2} ${y2 - 28} ${x2} ${y2}m-4 -7l4 7l4 -7`;
}

export function diagram(components: Component[]): HTMLElement {
  const boxes = components.map(box);
  const layers = [...new Set(components.map(({ layer }) => layer))].sort();
  const row = (layer: number) => h("div", { class: "layer" }, ...boxes.filter((_, index) => components[index]?.layer === layer));
  const [svg, path] = [document.createElementNS(SVG, "svg"), document.createElementNS(SVG, "path")];
  svg.setAttribute("aria-hidden", "true");
  svg.append(path);
  const whole = h("div", { class: "diagram" }, svg, ...layers.map(row));
  new ResizeObserver(() => {
    const arrows = components.flatMap(({ from }, index) =>
      from.map((source) => {
        const [one, other] = [boxes[source], boxes[index]];
        return one && other ? arrow(one, other) : "";
      }),
    );
    path.setAttribute("d", arrows.join(""));
  }).observe(whole);
  return section("The system at the target", whole);
}
