/** One design: its verdict, its Why, its picture, the utilization of its resources, and its measures. */

import { Picture } from "../animation/picture";
import { percent } from "../bars";
import type { Bar, Line, Tile } from "../data";
import { type Child, h } from "../dom";
import type { Estimate } from "../estimate/demands";
import { count, formatValue } from "../notation";
import { type Design, estimatedCeiling } from "./designs";
import { isDecisive, note, plain } from "./sentences";

/** A resource without a size of its own gets a bar from this utilization. */
const BAR_RATIO_MIN = 0.01;
const BAR_COUNT_MAX = 6;

/** How a part of the card relates to the controls. */
type Status = "simulated" | "estimate" | "old";

export class Card {
  readonly picture = new Picture();
  private readonly name = h("h2");
  private readonly standing = h("p", { class: "standing" });
  private readonly verdict = h("div", { class: "finding" });
  private readonly bars = h("div", { class: "utilization" });
  private readonly measures = h("dl", { class: "measures" });
  /** What a fault does. It replaces the bars and the measures. */
  readonly story = h("div", { class: "effect", hidden: true });
  readonly element = h(
    "article",
    { class: "card" },
    h("header", {}, this.name, this.standing),
    this.verdict,
    h("div", { class: "body" }, this.picture.element, h("div", { class: "figures" }, this.story, this.bars, this.measures)),
  );

  /** `noun` is what the agent count counts. The card of a scenario with its own question `statesVerdict` in the command's words. */
  show(design: Design, noun: string, statesVerdict: boolean): void {
    const { name, color, row, atLoad, isOld } = design;
    const estimate = isOld ? design.estimate : undefined;
    const ofAnswer: Status = isOld ? "old" : "simulated";
    this.name.textContent = name;
    this.element.style.setProperty("--own", color);
    this.showStanding(design, noun);
    fill(this.verdict, estimatedCeiling(design) ? "estimate" : ofAnswer, estimated(design, noun) ?? simulated(design, statesVerdict));
    fill(this.bars, estimate ? "estimate" : ofAnswer, bars(estimate?.bars ?? atLoad?.bars ?? []));
    fill(this.measures, estimate ? "estimate" : ofAnswer, (atLoad?.measures ?? []).map((tile) => measure(estimate ? estimatedMeasure(tile, estimate, design.agentCount) : tile)));
    const over = (estimate?.bars ?? atLoad?.bars ?? []).filter((bar) => bar.ratio > bar.level);
    this.picture.describe(color, row?.bottleneck?.station, over.map((bar) => bar.station));
  }

  private showStanding(design: Design, noun: string): void {
    const { atLoad, isOld, agentCount, estimate } = design;
    const ceiling = isOld ? estimate?.ceiling : undefined;
    // A further requirement can only lower the ceiling.
    const isEstimated = ceiling && (!estimate?.isUpperBound || agentCount > ceiling.agentCount);
    const isSupported = isEstimated ? agentCount <= ceiling.agentCount : atLoad?.is_supported;
    const load = isEstimated ? `${count(agentCount)} ${agentCount === 1 ? noun.slice(0, -1) : noun}` : atLoad?.load;
    const isNeed = design.row?.tiles[0]?.label === "needs";
    const [yes, no] = isNeed ? [`holds with ${load}`, `does not hold with ${load}`] : [`supports ${load}`, `does not support ${load}`];
    const [tone, text] = isSupported ? ["yes", `✓ ${yes}`] : isSupported === false ? ["no", `✗ ${no}`] : ["unknown", `? undecided with ${load}`];
    this.standing.className = `standing ${tone}`;
    fill(this.standing, isEstimated ? "estimate" : isOld ? "old" : "simulated", load ? [text] : []);
  }
}

function fill(element: HTMLElement, status: Status, children: Child[]): void {
  element.dataset["status"] = status;
  element.replaceChildren(...children.filter((child) => child !== undefined && child !== false));
}

function stat(label: string, value: string, remark: string): HTMLElement {
  return h("div", {}, h("dt", {}, label), h("dd", {}, h("strong", {}, value), " ", h("span", { class: "quiet" }, remark)));
}

function stats(badge: string, ...items: HTMLElement[]): HTMLElement {
  return h("div", { class: "headline" }, h("dl", {}, ...items), badge !== "" && h("span", { class: "badge" }, badge));
}

function why(text: string | undefined): Child {
  return text !== undefined && h("p", { class: "why" }, h("b", {}, "Why "), text.replace(/(?<=\d) /g, "\u00a0"));
}

/** Says why a bottleneck without a long queue fails the load. */
function excess(all: Bar[], name: string): string {
  const own = all.find((bar) => bar.name === name && bar.ratio > bar.level && bar.level < 1);
  return own ? `over its ${percent(own.level)} limit` : "";
}

function estimated(design: Design, noun: string): Child[] | undefined {
  const ceiling = estimatedCeiling(design);
  if (!ceiling) return undefined;
  const value = `${design.estimate?.isUpperBound ? "at most" : "≈"} ${count(Number(Math.floor(ceiling.agentCount).toPrecision(3)))} ${noun}`;
  return [stats("estimate", stat("ceiling", value, ""), stat("breaks first", ceiling.bottleneck.name, excess(design.estimate?.bars ?? [], ceiling.bottleneck.name))), why(design.estimate?.why)];
}

function simulated({ row, atLoad, lines, isOld }: Design, statesVerdict: boolean): Child[] {
  const [first, bottleneck] = row?.tiles ?? [];
  if (!row || !first || !bottleneck) return [];
  const own = (line: Line) => note({ text: line.text.replace(`${row.topology}: `, "").replace(/^\p{Ll}/u, (letter) => letter.toUpperCase()) });
  const isDisplaced = lines.some((line) => line.kind === "rest_of_verdict");
  const isShown = (line: Line) => {
    if (line.kind === "verdict" && isDisplaced) return statesVerdict;
    if (line.kind === "verdict" || line.kind === "rest_of_verdict") return !row.bottleneck || (!row.ceiling && first.label !== "needs");
    return line.kind !== "why" && isDecisive(line, row);
  };
  const sum = lines.find((line) => line.kind === "why");
  return [
    stats(isOld ? "old" : "", stat(first.label, first.value, first.remark), stat("breaks first", bottleneck.value, bottleneck.remark || excess(atLoad?.bars ?? [], bottleneck.value))),
    why(sum && plain(sum.text)),
    ...lines.filter(isShown).map(own),
  ];
}

function bars(all: Bar[]): Child[] {
  const relevant = all.filter(({ key, ratio }) => ratio >= BAR_RATIO_MIN || (key && key !== "hosts.cores"));
  const highest = [...relevant].sort((one, other) => other.ratio - one.ratio).slice(0, BAR_COUNT_MAX);
  const shown = relevant.filter((one) => highest.includes(one));
  const levels = new Set(shown.map(({ level }) => level).filter((level) => level < 1));
  const limit = levels.size === 1 ? `, limit ${percent(Math.min(...levels))}` : "";
  return shown.length > 0 ? [h("h3", {}, `Utilization${limit}`), ...shown.map(bar)] : [];
}

function bar({ name, ratio, level }: Bar): HTMLElement {
  const filled = h("span", { class: "fill", style: `width:${100 * Math.min(ratio, 1)}%` });
  const mark = level < 1 && h("span", { class: "level", style: `left:${100 * level}%` });
  const value = formatValue(Math.round(100 * ratio), null, { name: "", unit: "%" });
  return h("div", { class: ratio > level ? "gauge over" : "gauge" }, h("span", {}, name.replaceAll("_", " ")), h("b", {}, value), h("span", { class: "track" }, filled, mark));
}

/** A measure that arithmetic does not give stays empty, so that it cannot contradict the bars. */
function estimatedMeasure({ label }: Tile, { bars: all, at }: Estimate, agentCount: number): Tile {
  const hub = all.find((one) => one.name === label);
  const latencyS = label === "mean latency" ? at?.(agentCount).latencyS : undefined;
  const latency = latencyS && formatValue(latencyS, null, { name: "", unit: "s" });
  return { label, value: latency || (hub ? percent(hub.ratio) : "…"), remark: "" };
}

function measure({ label, value, remark }: Tile): HTMLElement {
  return h("div", { title: remark }, h("dt", {}, label === "model cost" ? "cost of a request" : label), h("dd", {}, value, /fail$/.test(remark) && `, ${remark}`));
}
