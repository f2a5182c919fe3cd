/** The page of `ceiling plan`: the verdict, what to change, and then the evidence. */

import { utilizationBars } from "../bars";
import { type Child, h, section, sentence, table } from "../dom";
import { labeledRow } from "../rows";
import { threshold } from "../verdicts";
import { curves, designCurves, measuredCurve } from "./curves";
import type { Check, PlanView, Section, Verdict } from "./data";
import { diagram } from "./diagram";
import { bill, dayChart, summary } from "./product";
import { Sliders } from "./sliders";
import { waterfalls } from "./waterfalls";

const STANDINGS: Record<Verdict, string> = { yes: "holds", no: "does_not_hold", unknown: "undecided" };

function worded({ title, table: rows, text_column_count, sentences }: Section, ...before: Child[]): HTMLElement {
  const [header, ...body] = rows;
  const isText = text_column_count > 1;
  const item = ([what = "", check = ""]: string[]) => h("li", {}, ...sentence(what), h("p", { class: "quiet" }, "To check: ", ...sentence(check)));
  const cells = header && (isText ? h("ul", {}, ...body.map(item)) : table(`${title}: table`, header.map((name) => name || "metric"), body, false));
  const paragraphs = sentences.map((text) => h("p", {}, ...sentence(text)));
  return section(title, ...before, ...(isText ? [...paragraphs, cells] : [cells, ...paragraphs]));
}

function rows({ lines = [] }: PlanView): HTMLElement[] {
  return lines.flatMap((line) => labeledRow(line, lines) ?? []);
}

export function verdict(view: PlanView, details: HTMLElement[] = rows(view)): HTMLElement {
  const { plan, heading, reason } = view;
  return h("div", { class: `banner ${plan.verdict}` }, h("p", { class: "answer" }, h("strong", {}, heading)), h("p", {}, ...sentence(reason)), ...details);
}

function loads({ loads: all }: PlanView): HTMLElement {
  const tile = ([name, value, remark]: PlanView["loads"][number]) =>
    h("div", { class: "tile" }, h("dt", {}, name), h("dd", {}, h("strong", {}, value), h("span", { class: "quiet" }, remark)));
  const terms = "The ceiling is the largest load that meets all requirements. At the capacity, the bottleneck saturates. Ranges are 95 % intervals.";
  return section("Load", h("dl", { class: "tiles" }, ...all.map(tile)), h("p", { class: "quiet" }, terms));
}

function designs({ plan, designs: words }: PlanView): Child[] {
  if (!words) return [];
  const [recommendation = "", ...sentences] = words.sentences;
  return [worded({ ...words, sentences }, h("p", {}, h("strong", {}, ...sentence(recommendation)))), designCurves(plan)];
}

function requirements({ plan }: PlanView): HTMLElement {
  const all = plan.thresholds.map(({ limit, holds, observed }) => threshold(STANDINGS[holds], limit, sentence(observed)));
  return section("Requirements at the target", h("ul", { class: "verdicts" }, ...all));
}

function checks({ plan, checks: { title } }: PlanView): HTMLElement | false {
  const item = ({ name, passes, finding, remedy }: Check) =>
    threshold(STANDINGS[passes ? "yes" : "no"], name, sentence(finding), remedy ? ["To check: ", ...sentence(remedy)] : undefined);
  return plan.checks.length > 0 && section(title, h("ul", { class: "verdicts" }, ...plan.checks.map(item)));
}

function headroom({ plan, utilization_max, headroom: words }: PlanView): HTMLElement {
  const groups = plan.limits.map(({ name, utilization_today, utilization_at_target }) => ({
    name,
    bars: [{ label: "today", ratio: utilization_today }, { label: "target", ratio: utilization_at_target }],
  }));
  return worded(words, groups.length > 0 && utilizationBars(groups, utilization_max));
}

/** A plan with streams or pools starts with what a buyer decides. It has no sliders, because its runs last for whole days. */
function product(view: PlanView): Child[] {
  const first = [verdict(view, []), ...summary(view), view.day ? dayChart(view.day) : undefined, bill(view)];
  const others = view.changes.sentences.slice(1);
  const reasons = [section("Reasons", ...rows(view)), others.length > 0 && worded({ ...view.changes, title: "Other changes", sentences: others })];
  // The curves and the table of one stream would blend several.
  const ofOneStream = view.kinds ? [] : [...curves(view), worded(view.comparison), waterfalls(view.waterfalls)];
  const evidence = [...designs(view), loads(view), requirements(view), checks(view), headroom(view), ...ofOneStream, diagram(view.diagram)];
  return [...first, ...reasons, ...evidence, view.backtest ? worded(view.backtest) : undefined, worded(view.assumptions)];
}

export function showPlan(root: HTMLElement, stored: PlanView, version: string): void {
  // The charts have the colors of the theme in which they were drawn.
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => location.reload());
  if (stored.plan.table) {
    const parts = [measuredCurve(stored.plan, stored.plan.table), worded(stored.changes), worded(stored.comparison), requirements(stored)];
    root.append(h("h1", {}, document.title), verdict(stored), ...parts, stored.assumptions.table.length > 0 ? worded(stored.assumptions) : "");
    return;
  }
  if (stored.is_product) {
    root.append(h("h1", {}, document.title), h("div", {}, ...product(stored)));
    return;
  }
  const [top, above, below] = [h("div"), h("div"), h("div")];
  const show = (view: PlanView = stored) => {
    const isStored = view === stored;
    const note = !isStored && h("p", { class: "note" }, "This plan was simulated in your browser, with the settings of the sliders.");
    const fill = (part: HTMLElement, ...children: Child[]) => part.replaceChildren(h("div", {}, ...children));
    fill(top, note, verdict(view));
    fill(above, isStored && worded(view.changes), ...designs(view), loads(view), requirements(view), checks(view), ...curves(view), headroom(view));
    fill(
      below,
      worded(view.comparison),
      isStored && worded(view.sharing),
      diagram(view.diagram),
      waterfalls(view.waterfalls),
      view.backtest ? worded(view.backtest) : undefined,
      worded(view.assumptions),
    );
  };
  const sliders = stored.question && new Sliders(stored, stored.question, version, show);
  const noSliders = h("p", { class: "quiet" }, "This page has no sliders, because it does not include the request log that the scenario replays.");
  root.append(h("h1", {}, document.title), top, sliders?.agreement.element ?? "", above, sliders?.element ?? noSliders, below);
  show();
}
