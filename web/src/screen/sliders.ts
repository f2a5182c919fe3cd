/** The controls on the page of a result: sliders for the scenario's own limits, and for the inputs that matter most. */

import { h } from "../dom";
import type { Values } from "../estimate/values";
import { type Parameter, parameterSlider } from "../parameters";
import { AGENT_COUNT_MAX } from "../runner";
import { Simulator } from "../simulator";
import type { OnChange, State } from "../state";

export class Sliders {
  private readonly legend = h("legend", {}, "Try other values");
  readonly element = h("fieldset", { class: "sliders", hidden: true }, this.legend);
  private readonly simulator = new Simulator();
  private parameters: Parameter[] = [];
  private text: string | undefined;
  private set: string[] = [];

  /** `known` has the parameters of some scenarios, by their text. */
  constructor(private readonly known: Map<string, Parameter[]>, private readonly onChange: OnChange, private readonly onBuilt: () => void) {}

  /** The values that the sliders have without an override, by their keys. */
  get written(): Values {
    return new Map(this.parameters.map(({ path, text }) => [path, text]));
  }

  show({ text, set }: State): void {
    const isOwnChange = set === this.set;
    this.set = set;
    if (text !== this.text) void this.load(text);
    else if (!isOwnChange) this.build();
  }

  private async load(text: string): Promise<void> {
    this.text = text;
    this.parameters = this.known.get(text) ?? [];
    this.build();
    if (this.known.has(text)) return;
    const checked = await this.simulator.askNow({ ask: "check", text });
    if (checked.mistakes || Math.min(...(checked["agents"] as number[])) > AGENT_COUNT_MAX) return;
    const found = await this.simulator.ask({ ask: "numbers", text });
    if (text !== this.text) return;
    this.parameters = (found["numbers"] ?? []) as Parameter[];
    this.build();
  }

  private build(): void {
    const sliders = this.parameters.flatMap((parameter) => parameterSlider(parameter, this.set, (assignment, isPreview) => this.change(parameter, assignment, isPreview)) ?? []);
    this.element.replaceChildren(this.legend, ...sliders);
    this.element.hidden = sliders.length === 0;
    this.onBuilt();
  }

  private change({ path }: Parameter, assignment: string | undefined, isPreview: boolean): void {
    const set = this.set.filter((one) => !one.startsWith(`${path}=`)).concat(assignment ?? []);
    if (!isPreview) this.set = set;
    this.onChange({ set }, isPreview);
  }
}
