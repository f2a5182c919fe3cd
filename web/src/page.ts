/** The page: the answer first, then what it rests on, and the simulator to go on with. */

import { answers } from "./answer";
import { ceilings, isOfKnob } from "./ceilings";
import { type PageData, type Results, unpacked, unpackedText } from "./data";
import { button, choice, h, saveAs, section } from "./dom";
import { explore, type View } from "./explore";
import { Live } from "./live";
import { quoted } from "./notation";
import { replay } from "./replay";
import { Simulator } from "./simulator";
import { Study } from "./study";
import type { Slice } from "./sweep";
import { timeParts } from "./time";
import { verdicts } from "./verdicts";

/** How often `ceiling watch` is asked for new results. */
const ASKED_EVERY_MS = 500;

/** The figure of the ceilings. As an image, the SVG cannot run scripts. */
function figure({ figure: svg }: Results): HTMLElement[] {
  const alt = "Latency, CPU and further measures against the number of agents, with the ceiling of each topology";
  return svg ? [h("img", { class: "figure", alt, src: `data:image/svg+xml,${encodeURIComponent(svg)}` })] : [];
}

/** A note on the values that the command line changed. */
function overrides({ manifest }: Results): HTMLElement[] {
  const flags = manifest.overrides?.split("\n").map((assignment) => `--set ${quoted(assignment)}`);
  return flags ? [h("p", { class: "note" }, `These results differ from the scenario file: ${flags.join(" ")}`)] : [];
}

class Page {
  private readonly simulator = new Simulator();
  private readonly head = h("header");
  private readonly shown = h("div");
  private readonly live = new Live(this.simulator, (results, command) => this.show(results, command, true));
  private readonly view: View = { hidden: new Set(), hasLogValues: false };
  private slice: Slice = { held: new Map() };
  private scenario = "";
  /** The stored results that were shown last. */
  private stored = 0;

  constructor(private readonly data: PageData, root: HTMLElement) {
    root.append(this.head, this.shown, this.live.element, h("footer", {}, `Coordination Ceiling ${data.version}`));
  }

  async begin(): Promise<void> {
    addEventListener("hashchange", () => location.reload());
    const packed = /^#scenario=([\w-]+)$/.exec(location.hash)?.[1];
    const linked = packed && (await unpackedText(packed).catch(() => undefined));
    const [first] = this.data.results;
    if (linked) {
      this.title("How many agents can this architecture carry?", ["Running the scenario of the link …"]);
      await this.load(linked);
      await this.live.tryOut();
    } else if (first) {
      this.show(first, "", false);
      await this.load(first.manifest.resolved_scenario ?? "");
    } else {
      this.title("How many agents can this architecture carry?", ["Running an example …"]);
      await this.load(this.data.scenario);
      if (!this.data.watches) await this.live.tryOut();
    }
    if (this.data.watches) await this.watch();
  }

  private async load(text: string): Promise<void> {
    this.scenario = text;
    await this.live.load(text);
  }

  private title(question: string, sentences: string[], ...further: HTMLElement[]): void {
    document.title = question;
    const selects = () => [...this.head.querySelectorAll("select")];
    const focused = selects().findIndex((select) => select === document.activeElement);
    this.head.replaceChildren(h("h1", {}, question), ...further, ...sentences.map((sentence) => h("p", { class: "answer" }, sentence)));
    selects()[focused]?.focus();
  }

  /** Shows results: of the file, of a run in the page, or of the server that watches a scenario. */
  private show(results: Results, command: string, isLive: boolean): void {
    const study = new Study(results, this.slice);
    const { metrics, parts } = this.data;
    const sweep = study.sweep.controls(() => this.show(results, command, isLive));
    const opening = [...this.choices(results, isLive), ...overrides(results), ...figure(results), ...sweep];
    this.title(results.question || results.name, answers(study, metrics), ...opening);
    const hasRuns = study.cells.length > 0;
    const found = [
      ceilings(study),
      hasRuns ? explore(study, metrics, this.view) : undefined,
      hasRuns ? timeParts(study, parts) : undefined,
      verdicts(study, metrics),
      this.replayed(results),
      this.origin(study, command),
    ];
    this.shown.replaceChildren(...found.filter((part) => part !== undefined));
  }

  /** Which results are shown, if there are several, and the way back to them. */
  private choices(results: Results, isLive: boolean): HTMLElement[] {
    const stored = this.data.results;
    const open = (place: number) => {
      const chosen = stored[place];
      if (!chosen) return;
      if (place !== this.stored) this.slice = { held: new Map() };
      this.stored = place;
      this.show(chosen, "", false);
      void this.load(chosen.manifest.resolved_scenario ?? "");
    };
    if (isLive) {
      const back = stored.length > 0 && !this.data.watches;
      const note = h("p", { class: "note" }, "Just simulated in this page. ");
      if (back) note.append(button("Back to the stored results", () => open(this.stored)));
      return [note];
    }
    if (stored.length < 2) return [];
    const names = stored.map((one, place): [string, string] => {
      const isSearch = one.tables["ceilings.csv"] !== undefined;
      return [String(place), isSearch ? `${one.name}: ceilings` : one.name];
    });
    return [choice("Results", names, String(stored.indexOf(results)), (place) => open(Number(place)))];
  }

  private replayed(results: Results): HTMLElement | undefined {
    const text = results.manifest.resolved_scenario;
    if (!text || results.manifest.trace || /^file = /m.test(text)) return undefined;
    const names = [...text.matchAll(/^\[\[topology\]\]\nname = (".*")$/gm)].map((match) => {
      try {
        return JSON.parse(match[1] ?? '""') as string;
      } catch {
        return match[1] ?? "";
      }
    });
    return replay(this.simulator, () => text, names);
  }

  /** What the results were made of, and the command that makes them again. */
  private origin({ results, ceilings: found }: Study, command: string): HTMLElement {
    const { resolved_scenario: scenario = "", ...manifest } = results.manifest;
    const searched = found[0]?.["searched"] ?? "agents";
    const over = searched === "agents" ? "" : ` --over ${searched}`;
    const find = isOfKnob(found) ? ` --knob ${searched}=FROM..TO` : over;
    const file = `${results.name}.toml`;
    const word = /^[\w.-]+$/.test(file) ? file : quoted(file);
    const commands = { "summary.csv": `run ${word}`, "ceilings.csv": `find ${word}${find}` };
    const known = Object.entries(commands).filter(([table]) => table in results.tables);
    const again = command ? [command] : known.map(([, words]) => `ceiling ${words}`);
    return section(
      "How to repeat it",
      h("p", {}, "Save the scenario, and then: ", ...again.flatMap((line) => [h("code", {}, line), " "])),
      button("Save the scenario", () => saveAs(file, scenario, "text/plain")),
      h("details", {}, h("summary", {}, "Scenario, with all defaults"), h("pre", { tabindex: "0" }, scenario)),
      h("details", {}, h("summary", {}, "Manifest"), h("pre", { tabindex: "0" }, JSON.stringify(manifest, null, 2))),
    );
  }

  /** Asks the server for newer results as long as it answers. */
  private async watch(): Promise<void> {
    let version = -1;
    const note = h("p", { class: "note printed", role: "status" });
    this.head.before(note);
    for (;;) {
      const answer = await fetch(`results?after=${version}`).catch(() => undefined);
      if (!answer?.ok) {
        note.textContent = "`ceiling watch` has ended: this is what it showed last.";
        return;
      }
      const news = (await answer.json()) as { version: number; results?: Results; text?: string | null; status?: string };
      if (news.version !== version) {
        version = news.version;
        note.textContent = news.status ?? "";
        if (news.results) this.show(news.results, "", false);
        if (typeof news.text === "string" && news.text !== this.scenario) void this.load(news.text);
      }
      await new Promise((resolve) => setTimeout(resolve, ASKED_EVERY_MS));
    }
  }
}

const packed = await unpacked("data");
const root = document.getElementById("page");
if (root) await new Page(JSON.parse(new TextDecoder().decode(packed)) as PageData, root).begin();
