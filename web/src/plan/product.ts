/** The first screen of a plan with streams or pools, and its chart of one day. */

import { axis, axisText, Chart, color } from "../chart";
import { type Child, h, legend, section, sentence, table } from "../dom";
import { count, formatValue } from "../notation";
import { csvOf } from "../study";
import type { Day, PlanView, Section, Series } from "./data";

const PANEL_HEIGHT = 150;
const DAY_S = 86_400;

interface Panel {
  title: string;
  series: (Series & { color: string })[];
  text: (value: number) => string;
}

function tableOf({ title, table: [header = [], ...rows] }: Section): HTMLElement {
  const cell = (text: string): Child => {
    const verdict = /^(yes|no|unknown)(?=:|$)/.exec(text)?.[0];
    return verdict ? h("span", { class: `kind ${verdict}` }, h("strong", {}, verdict), text.slice(verdict.length)) : text;
  };
  return h("div", { class: "product" }, table(`${title}: table`, header.map((name) => name || "item"), rows.map((row) => row.map(cell)), false));
}

/** The verdict for each kind of work, what to buy, and the monthly bill before and after. */
export function summary({ kinds, changes, monthly = [] }: PlanView): Child[] {
  const tile = (name: string, ...value: Child[]) => h("div", { class: "tile" }, h("dt", {}, name), h("dd", {}, ...value));
  const bills = monthly.map(([name, amount]) => tile(name, h("strong", {}, amount)));
  const change = tile("What to change", ...sentence(changes.sentences[0] ?? ""));
  return [h("dl", { class: "tiles summary" }, change, ...bills), kinds ? tableOf(kinds) : undefined];
}

export function bill({ bill: words }: PlanView): Child {
  return words ? section(words.title, tableOf(words), ...words.sentences.map((text) => h("p", { class: "quiet" }, text))) : undefined;
}

function panels({ rates_hz, machines, waits_s }: Day): Panel[] {
  const colored = (all: Series[], first: number) => all.map((series, index) => ({ ...series, color: color(first + index) }));
  const perMinute = rates_hz.map(({ name, values }) => ({ name, values: values.map((hz) => 60 * hz) }));
  const all = [
    { title: "requests that end per minute", series: colored(perMinute, 0), text: count },
    { title: "machines", series: colored(machines, rates_hz.length), text: count },
    { title: "mean wait for a slot", series: colored(waits_s, rates_hz.length), text: (time: number) => formatValue(time, null, { name: "", unit: "s" }) },
  ];
  return all.filter(({ series }) => series.length > 0);
}

/** The load, the machines and the waits over one cycle, in panels with a common time axis. */
export function dayChart(day: Day): HTMLElement {
  const all = panels(day);
  const [unitS, unit] = day.cycle_s > 2 * DAY_S ? [DAY_S, "d"] : day.cycle_s >= 7_200 ? [3_600, "h"] : [60, "min"];
  const end = day.cycle_s / unitS;
  const points = (values: number[]) => [...values, values.at(-1)].map((value, index) => [(index * end) / values.length, value]);
  const labels = (formatter: (value: number) => string) => ({ color: axisText(), fontSize: 12, hideOverlap: true, formatter });
  const rows = all.flatMap(({ title, series }) => series.flatMap(({ name, values }) => points(values).map(([time = 0, value = 0]) => [title, name, time, value])));
  const chart = new Chart("day", PANEL_HEIGHT * all.length + 10, () => csvOf([["panel", "series", `time_${unit}`, "value"], ...rows]));
  const time = { type: "value", min: 0, max: end, interval: end === 24 ? 4 : undefined, axisLabel: labels((value) => `${count(value)} ${unit}`) };
  const lines = all.flatMap(({ series, text }, index) =>
    series.map(({ name, values, color: stroke }) => ({
      name, type: "line", step: "end", showSymbol: false, color: stroke, xAxisIndex: index, yAxisIndex: index, data: points(values), tooltip: { valueFormatter: text },
    })),
  );
  const cycle = day.cycle_s === DAY_S ? "the day" : `a cycle of ${count(end)} ${unit}`;
  const title = `${all.length > 1 ? "Load, machines and waits" : "Load"} over ${cycle}, ${day.is_after_change ? "after the change" : "at the target"}`;
  const nameTextStyle = { color: axisText(), fontSize: 13, fontWeight: "bold", align: "left" };
  chart.draw(
    {
      grid: all.map((_, index) => ({ left: 64, right: 24, top: PANEL_HEIGHT * index + 32, height: PANEL_HEIGHT - 62, outerBoundsMode: "none" })),
      tooltip: { trigger: "axis", renderMode: "richText" },
      xAxis: all.map((_, gridIndex) => axis({ ...time, gridIndex })),
      yAxis: all.map(({ title: name, text }, gridIndex) => axis({ type: "value", gridIndex, name, nameTextStyle, nameGap: 12, splitNumber: 3, axisLabel: labels(text) })),
      series: lines,
    },
    title,
  );
  const named = all.slice(0, 2).flatMap(({ series }) => series.map(({ name, color: stroke }): [string, string] => [stroke, name]));
  return section(title, legend(named), chart.element);
}
