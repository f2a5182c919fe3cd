/** An ECharts chart with buttons to save it as SVG, PNG and CSV. */

import { BarChart, CustomChart, LineChart } from "echarts/charts";
import { AriaComponent, DataZoomComponent, GridComponent, MarkAreaComponent, MarkLineComponent, TooltipComponent } from "echarts/components";
import * as echarts from "echarts/core";
import type { EChartsCoreOption, EChartsType } from "echarts/core";
import { SVGRenderer } from "echarts/renderers";
import { button, h, saveAs } from "./dom";

echarts.use([
  AriaComponent, BarChart, CustomChart, DataZoomComponent, GridComponent, LineChart, MarkAreaComponent, MarkLineComponent,
  SVGRenderer, TooltipComponent,
]);

/** The colors that a scenario can name, in the order of the command's charts. The page keeps red, green and yellow for other meanings. */
const NAMED: Record<string, string> = {
  orange: "#9457E0", blue: "#1F7AD0", green: "#0B8496", pink: "#D060B0", yellow: "#9A7450",
  sky: "#63B8EC", wine: "#A85078", olive: "#70809A", violet: "#B08CF0", navy: "#5A50C0",
};
const COLORS = Object.values(NAMED);

/** The same colors in the command's charts. */
const OF_COMMAND = ["#D94A0B", "#1668B0", "#0E9B78", "#C966A8", "#E8A60C", "#63B8EC", "#7D1D3F", "#9BA53A", "#9A52F0"];

/** The channels of a color, as fractions of its brightest. */
function hueOf(hex: string): number[] {
  const channels = [1, 3, 5].map((start) => parseInt(hex.slice(start, start + 2), 16));
  return channels.map((channel) => channel / Math.max(...channels));
}

/** A chart of the command, with the page's color for each topology. Its labels have darker shades of its lines. */
export function recolored(svg: string): string {
  const isShade = (own: string, other: string) => hueOf(own).every((channel, index) => Math.abs(channel - (hueOf(other)[index] ?? NaN)) < 0.02);
  return svg.replace(/(?<=(?:fill|stroke)=")#[\dA-F]{6}/g, (own) => COLORS[OF_COMMAND.findIndex((other) => isShade(own, other))] ?? own);
}

export function color(index: number): string {
  return COLORS[index % COLORS.length] ?? "#1F7AD0";
}

/** The color of a line: the one that the resolved `scenario` names for `topology`, or else that of the line's index. */
export function colorOf(scenario: string | undefined, topology: string, index: number): string {
  const name = scenario?.split(`[[topology]]\nname = ${JSON.stringify(topology)}\ncolor = "`)[1]?.split('"')[0];
  return namedColor(name, index);
}

export function namedColor(name: string | undefined, index: number): string {
  return (name && Object.hasOwn(NAMED, name) && NAMED[name]) || color(index);
}

/** Whether `index` has a unique color. Colors repeat after the last one. */
export function hasOwnColor(index: number): boolean {
  return index < COLORS.length;
}

/** The value of a CSS variable in the page's light or dark theme. */
export function styleOf(name: string): string {
  return getComputedStyle(document.documentElement).getPropertyValue(name).trim();
}

export function axisText(): string {
  return styleOf("--text");
}

/** Axis options in the page's light or dark theme. */
export function axis(options: object): object {
  const text = { color: axisText(), fontSize: 12 };
  const line = { lineStyle: { color: styleOf("--line") } };
  return { axisLabel: { ...text, hideOverlap: true }, nameTextStyle: text, axisLine: line, splitLine: line, ...options };
}

/** The category axis of horizontal bars. Long names wrap, so that the bars fit on a narrow screen. */
export function namesAxis(data: string[]): object {
  const axisLabel = { color: axisText(), fontSize: 12, interval: 0, width: Math.min(280, innerWidth * 0.3), overflow: "break" };
  return axis({ type: "category", inverse: true, data, axisTick: { show: false }, axisLabel });
}

/** A series of error bars. Each item of `data` is [x, low, high]. */
export function intervals(name: string, of: string, data: number[][], isFlat: boolean): object {
  return {
    type: "custom",
    name,
    data,
    silent: true,
    z: 3,
    encode: isFlat ? { x: [1, 2], y: 0 } : { x: 0, y: [1, 2] },
    renderItem: (_: unknown, api: { value(index: number): number; coord(at: number[]): number[] }) => {
      const ends = [1, 2].map((end) =>
        api.coord(isFlat ? [api.value(end), api.value(0)] : [api.value(0), api.value(end)]),
      );
      const [[x1 = 0, y1 = 0] = [], [x2 = 0, y2 = 0] = []] = ends;
      const style = { stroke: of, lineWidth: 1.5 };
      const line = (shape: object) => ({ type: "line", shape, style });
      const caps = isFlat
        ? [line({ x1, y1: y1 - 4, x2: x1, y2: y1 + 4 }), line({ x1: x2, y1: y2 - 4, x2, y2: y2 + 4 })]
        : [line({ x1: x1 - 4, y1, x2: x1 + 4, y2: y1 }), line({ x1: x2 - 4, y1: y2, x2: x2 + 4, y2 })];
      return { type: "group", children: [line({ x1, y1, x2, y2 }), ...caps] };
    },
  };
}

/** Frees the charts in an element that leaves the page. */
export function disposeCharts(element: HTMLElement): void {
  for (const canvas of element.querySelectorAll<HTMLElement>(".chart")) echarts.dispose(canvas);
}

export class Chart {
  readonly element: HTMLElement;
  private readonly canvas = h("div", { class: "chart" });
  private readonly drawn: EChartsType;

  /** `csv` returns the data that the chart currently shows. */
  constructor(private readonly name: string, height: number, csv: () => string) {
    this.canvas.style.height = `${height}px`;
    const saves = h(
      "div",
      { class: "saves" },
      button("CSV", () => saveAs(`${name}.csv`, csv(), "text/csv"), { "aria-label": `Save ${name} as CSV` }),
      button("SVG", () => saveAs(`${name}.svg`, this.svg(), "image/svg+xml"), { "aria-label": `Save ${name} as SVG` }),
      button("PNG", () => void this.savePng(), { "aria-label": `Save ${name} as PNG` }),
    );
    this.element = h("figure", {}, this.canvas, saves);
    this.drawn = echarts.init(this.canvas, undefined, { renderer: "svg", width: 600, height });
    new ResizeObserver(() => {
      const width = this.canvas.clientWidth;
      if (width > 0) this.drawn.resize({ width, height: this.canvas.clientHeight });
    }).observe(this.canvas);
  }

  draw(option: EChartsCoreOption, description: string): void {
    this.canvas.setAttribute("role", "img");
    this.canvas.setAttribute("aria-label", description);
    const isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.drawn.setOption({ animation: !isStill, animationDuration: 250, ...option }, { notMerge: true });
  }

  private svg(): string {
    const drawn = this.canvas.querySelector("svg")?.cloneNode(true) as SVGSVGElement;
    drawn.setAttribute("xmlns", "http://www.w3.org/2000/svg");
    drawn.style.background = styleOf("--page");
    return new XMLSerializer().serializeToString(drawn);
  }

  private async savePng(): Promise<void> {
    const image = new Image();
    image.src = `data:image/svg+xml;charset=utf-8,${encodeURIComponent(this.svg())}`;
    await image.decode();
    const [width, height] = [this.canvas.clientWidth * 2, this.canvas.clientHeight * 2];
    const canvas = h("canvas", { width, height });
    canvas.getContext("2d")?.drawImage(image, 0, 0, width, height);
    canvas.toBlob((png) => png && saveAs(`${this.name}.png`, png, "image/png"));
  }
}
