/** A typical and a slow request as waterfalls on one time scale. */

import { h, legend, section } from "../dom";
import { formatValue } from "../notation";
import type { Waterfall } from "./data";

const seconds = (value: number) => formatValue(value, null, { name: "", unit: "s" });

export function waterfalls(all: Waterfall[]): HTMLElement | undefined {
  if (all.length === 0) return undefined;
  const longest = Math.max(...all.map(({ latency_s }) => latency_s));
  const part = (kind: string, from: number, length: number) =>
    length > 0 && h("span", { class: `fill ${kind}`, title: `${kind}: ${seconds(length)}`, style: `left:${(100 * from) / longest}%;width:${(100 * length) / longest}%` });
  const row = ({ name, start_s, wait_s, work_s }: Waterfall["rows"][number]) => {
    const track = h("span", { class: "track" }, part("waiting", start_s, wait_s), part("working", start_s + wait_s, work_s));
    return h("div", { class: "bar" }, h("span", {}, name), track, h("span", {}, seconds(wait_s + work_s)));
  };
  const one = ({ title, latency_s, wait_s, rows }: Waterfall) => {
    const heading = `${title}: ${seconds(latency_s)}, ${wait_s > 0 ? `of which ${seconds(wait_s)} waiting` : "without waiting"}`;
    return h("div", { class: "bars waterfall" }, h("h3", {}, heading), ...rows.map(row));
  };
  const note = "Both are simulated requests, on one time scale. Of parallel branches, only the slowest is shown. Very short steps are omitted.";
  const keys = legend([["var(--warn)", "waiting"], ["var(--strong)", "working"]]);
  return section("Where the time goes", keys, ...all.map(one), h("p", { class: "quiet" }, note));
}
