/** The charts and tables below the scenario file. They are drawn once they are opened. */

import { ceilings, isOfKnob } from "./ceilings";
import { disposeCharts, recolored } from "./chart";
import { cost } from "./cost";
import type { Metric, PageData, Results } from "./data";
import { button, h, saveAs, section } from "./dom";
import { explore, type View } from "./explore";
import { searchedLatency, timeline, utilization } from "./history";
import { quoted } from "./notation";
import type { Study } from "./study";
import { timeParts } from "./time";
import { verdicts } from "./verdicts";

export class Further {
  readonly element: HTMLDetailsElement;
  private readonly shown = h("div", { class: "further" });
  private readonly view: View = { hidden: new Set(), hasLogValues: false };
  /** The parts that are not drawn yet. */
  private undrawn: (() => HTMLElement | undefined)[] | undefined;
  private turn = 0;

  constructor(private readonly parts: PageData["parts"], isOpen: boolean) {
    this.element = h("details", { class: "charts", open: isOpen, toggle: () => void this.draw() }, h("summary", {}, "More charts and tables"), this.shown);
  }

  /** Results that a command has written also get their origin. */
  show(study: Study, metrics: Metric[], isOfCommand: boolean): void {
    const hasRuns = study.cells.length > 0;
    this.undrawn = [
      () => figure(study.results),
      () => recovery(study.results),
      () => verdicts(study, metrics),
      () => ceilings(study),
      () => (hasRuns ? explore(study, metrics, this.view) : searchedLatency(study)),
      () => (hasRuns ? timeParts(study, this.parts) : undefined),
      () => cost(study),
      () => utilization(study),
      () => timeline(study),
      () => (isOfCommand ? origin(study) : undefined),
    ];
    void this.draw();
  }

  /** Draws one part at a time, so that the controls respond meanwhile. */
  private async draw(): Promise<void> {
    const parts = this.undrawn;
    if (!parts || !this.element.open) return;
    this.undrawn = undefined;
    const turn = ++this.turn;
    const drawn: HTMLElement[] = [];
    this.shown.setAttribute("aria-busy", "true");
    for (const draw of parts) {
      await new Promise((resolve) => setTimeout(resolve));
      if (turn !== this.turn) return drawn.forEach(disposeCharts);
      drawn.push(...[draw() ?? []].flat());
    }
    disposeCharts(this.shown);
    this.shown.replaceChildren(...drawn);
    this.shown.setAttribute("aria-busy", "false");
  }
}

const address = (svg: string): string => `data:image/svg+xml,${encodeURIComponent(recolored(svg))}`;

/** The chart of a topology that does not recover from a stall. */
function recovery({ recovery_figure: svg }: Results): HTMLElement | undefined {
  const alt = "Successful tasks after a stall: just below and above the recovery ceiling, and with a cure";
  return svg ? h("img", { class: "figure", alt, src: address(svg) }) : undefined;
}

/** The overview chart, in its narrow form on a phone. It is embedded as an image, so the SVG cannot run scripts. */
function figure({ figure: svg, narrow_figure: narrow }: Results): HTMLElement | undefined {
  if (!svg) return undefined;
  const alt = "Completed work by number of agents, with the ceiling of each topology, and below it latency and CPU";
  const sources = narrow ? [h("source", { media: "(max-width: 44rem)", srcset: address(narrow) })] : [];
  return h("picture", {}, ...sources, h("img", { class: "figure", alt, src: address(svg) }));
}

/** The inputs of the results, and the command that reproduces them. */
function origin({ results, ceilings: found }: Study): HTMLElement {
  const { resolved_scenario: scenario = "", ...manifest } = results.manifest;
  const searched = found[0]?.["searched"] ?? "agents";
  const over = searched === "agents" ? "" : ` --over ${searched}`;
  const find = isOfKnob(found) ? ` --knob ${searched}=FROM..TO` : over;
  const file = `${results.name}.toml`;
  const argument = /^[\w.-]+$/.test(file) ? file : quoted(file);
  const commands = { "summary.csv": `run ${argument}`, "ceilings.csv": `find ${argument}${find}` };
  const known = Object.entries(commands).filter(([table]) => table in results.tables);
  const again = known.map(([, args]) => `ceiling ${args}`);
  return section(
    "Reproduce these results",
    h("p", {}, "Save the scenario, then run: ", ...again.flatMap((line) => [h("code", {}, line), " "])),
    button("Save the scenario", () => saveAs(file, scenario, "text/plain")),
    h("details", {}, h("summary", {}, "Scenario, with all defaults"), h("pre", { tabindex: "0" }, scenario)),
    h("details", {}, h("summary", {}, "Manifest"), h("pre", { tabindex: "0" }, JSON.stringify(manifest, null, 2))),
  );
}
