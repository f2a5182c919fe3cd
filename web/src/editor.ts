/** The scenario as text, to edit, paste, open, download or link. */

import { button, h, saveAs, section } from "./dom";
import type { Live } from "./live";
import { command, FILE, type State, TEXT_LENGTH_MAX } from "./state";

/** Starts the comment with the command. A downloaded file that is opened again must not get a second one. */
const COMMAND_PREFIX = "# To run this file: ";

/** A pause of this length in the typing runs the scenario. */
const TYPING_MS = 500;

export class Editor {
  readonly element: HTMLElement;
  readonly errors = h("pre", { class: "errors", tabindex: "0", hidden: true });
  private readonly text = h("textarea", { id: "scenario-text", spellcheck: "false", rows: 20, input: () => this.onTyped(), blur: () => this.typing && this.run("run") });
  private readonly command = h("code", { class: "command" });
  private readonly status = h("p", { role: "status", class: "quiet" });
  private typing = 0;

  constructor(private readonly live: Live) {
    const file = h("input", { type: "file", class: "file", "aria-label": "Open a scenario file", change: () => void this.open(file) });
    const actions = h(
      "div",
      { class: "controls" },
      button("Download", () => this.download(), { class: "first" }),
      button("Copy link", () => void this.copyLink()),
      button("Run", () => this.showAnswer("run")),
      button("Find the ceiling", () => this.showAnswer("find")),
      file,
    );
    this.element = section(
      "The scenario file",
      h("p", {}, "Edit it, or paste your own. The simulator runs in your browser, and sends no data anywhere."),
      h("label", { for: "scenario-text" }, "Scenario"),
      this.text,
      this.errors,
      h("p", {}, "To run the downloaded file: ", this.command),
      actions,
      this.status,
    );
  }

  show({ text, set, subcommand = "run" }: State): void {
    clearTimeout(this.typing);
    this.typing = 0;
    if (this.text.value !== text) this.text.value = text;
    this.command.textContent = command(subcommand, set);
    this.status.textContent = "";
  }

  focus(): void {
    this.text.focus({ preventScroll: true });
    this.element.scrollIntoView();
  }

  private onTyped(): void {
    clearTimeout(this.typing);
    this.typing = window.setTimeout(() => this.run("run"), TYPING_MS);
  }

  /** The overrides belong to the text for which the sliders were made. */
  private run(subcommand: "run" | "find"): void {
    const text = this.text.value;
    void this.live.change(text === this.live.state.text.replaceAll("\r\n", "\n") ? { subcommand } : { text, set: [], subcommand });
  }

  private showAnswer(subcommand: "run" | "find"): void {
    this.run(subcommand);
    scrollTo(0, 0);
  }

  private async open(input: HTMLInputElement): Promise<void> {
    const file = input.files?.[0];
    if (!file) return;
    if (file.size > TEXT_LENGTH_MAX) {
      this.status.textContent = `${file.name} is too large for a scenario.`;
      return;
    }
    const bytes = new Uint8Array(await file.arrayBuffer());
    const encoding = { 0xff: "utf-16le", 0xfe: "utf-16be" }[bytes[0] ?? 0] ?? "utf-8";
    this.text.value = new TextDecoder(encoding).decode(bytes);
    input.value = "";
    this.showAnswer("run");
  }

  private download(): void {
    const command = COMMAND_PREFIX + this.command.innerText.replace(/\p{Cc}/gu, " ");
    const lines = this.text.value.split("\n").filter((line) => !line.startsWith(COMMAND_PREFIX));
    saveAs(FILE, [command, ...lines].join("\n"), "application/toml");
  }

  private async copyLink(): Promise<void> {
    const link = await this.live.address.link(this.live.state);
    const isCopied = await navigator.clipboard?.writeText(link).then(() => true, () => false);
    this.status.textContent = isCopied ? "The link is copied." : "Copy the link from the address bar.";
  }
}
