/** Latency and cost against load, with today's load, the target and the capacity marked. */

import { color, styleOf } from "../chart";
import { h, section } from "../dom";
import { type Line, lineChart, type Mark } from "../lines";
import { count } from "../notation";
import type { AtLoad, MeasuredTable, Plan, PlanView } from "./data";

function marks(plan: Plan): Mark[] {
  const all: [string, number | undefined, string][] = [
    [plan.today === plan.target ? "today and target" : "today", plan.today, "--text"],
    ["target", plan.today === plan.target ? undefined : plan.target, "--strong"],
    ["ceiling", plan.ceiling?.value, "--warn"],
    ["capacity", plan.capacity?.value, "--bad"],
  ];
  const isCount = plan.unit === "users" || plan.unit === "agents";
  const shown = (load: number) => (isCount && load >= 1 ? Math.floor(load + 1e-9) : load);
  const text = (load: number) => (isCount && load < 1 ? "less than 1" : count(shown(load)));
  return all.flatMap(([name, at, variable]) => (at ? [{ name: `${name}: ${text(at)}`, at: shown(at), color: styleOf(variable) }] : []));
}

function line(name: string, index: number, all: (AtLoad | null | undefined)[], value: (performance: AtLoad) => number | null | undefined): Line[] {
  const points = all.flatMap((performance): [number, number][] => {
    const y = performance && value(performance);
    return performance && y ? [[performance.load, y]] : [];
  });
  return points.length > 0 ? [{ name, color: color(index), points }] : [];
}

/** The rows of a table, and the forecast with its range. */
export function measuredCurve(plan: Plan, { basis, rows, forecast }: MeasuredTable): HTMLElement {
  const isRate = basis === "throughput_per_s";
  const yName = isRate ? "throughput per second" : basis.replace(/_s$/, "").replace("_", " ");
  const part = (name: string, index: 1 | 2 | 3, stroke: string): Line => ({
    name,
    color: stroke,
    points: forecast.map((point): [number, number] => [point[0], point[index]]),
  });
  const forecasts = [part("forecast", 2, color(1)), part("high end", 3, styleOf("--quiet")), part("low end", 1, styleOf("--quiet"))];
  const chart = lineChart({
    xName: plan.unit,
    marks: marks({ ...plan, ceiling: null, capacity: null }),
    file: "measured",
    yName,
    metric: { name: "", unit: isRate ? "1" : "s" },
    lines: [{ name: "measured", color: color(0), points: rows }, ...(forecast.length > 1 ? forecasts : [])],
  });
  return section("Measurements and forecast", chart);
}

/** The cores that each design needs as the load grows. */
export function designCurves({ sizing, unit, target }: Plan): HTMLElement | false {
  const all = (sizing?.designs ?? []).map(({ topology, curve }, index): Line => ({ name: topology, color: color(index), points: curve }));
  const lines = all.filter(({ points }) => points.length > 0);
  const marks = [{ name: `target: ${count(target)}`, at: target, color: styleOf("--strong") }];
  const note = h("p", { class: "quiet" }, "Runs confirm the cores at the target. Those at lighter loads are estimates.");
  const chart = () => lineChart({ xName: unit, marks, file: "designs", yName: "cores in total", metric: { name: "", unit: "1" }, lines });
  return lines.length > 0 && section("The cores that each design needs as the load grows", chart(), note);
}

export function curves({ plan, latency_limits }: PlanView): HTMLElement[] {
  const changed = [plan.changes.find((change) => change.at_target)?.at_target];
  const steady = plan.curve.filter((performance) => !performance.is_overloaded);
  const overloadedFrom = plan.curve.concat(plan.at_target).some((performance) => performance.is_overloaded) ? plan.capacity?.value : undefined;
  const shared = { xName: plan.unit, marks: marks(plan), overloadedFrom };
  const latency = lineChart({
    ...shared,
    file: "latency",
    yName: "latency",
    metric: { name: "", unit: "s" },
    levels: latency_limits.map(([name, at]) => ({ name, at, color: styleOf("--quiet") })),
    lines: [
      ...line("p95", 0, steady, (performance) => performance.p95_s?.value),
      ...line("p50", 1, steady, (performance) => performance.p50_s?.value),
      ...line("p95 after the change", 2, changed, (performance) => performance.p95_s?.value),
    ],
  });
  const hasPrices = plan.at_today.cost_per_day !== null;
  const yName = hasPrices ? "cost per day" : "tokens per minute";
  const amount = (performance: AtLoad) => (hasPrices ? performance.cost_per_day : performance.tokens_per_minute);
  const lines = [...line(yName, 1, steady, amount), ...line("after the change", 2, changed, amount)];
  const cost = lines.length > 0 && lineChart({ ...shared, file: "cost", yName, metric: { name: "", unit: "1" }, lines });
  const note = !hasPrices && h("p", { class: "quiet" }, "The cost is unknown, because no prices are set.");
  return [section("Latency against load", latency), ...(cost ? [section(`${hasPrices ? "Cost" : "Tokens"} against load`, note, cost)] : [])];
}
