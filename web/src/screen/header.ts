/** The name of the page, what it shows, and the links to the manual. */

import { h } from "../dom";

const PAGES = { Tutorial: "tutorial.md", Manual: "README.md", "How far to trust it": "validation.md" };

/** `manual` is the address of the manual's directory. A page that the command has written has none next to it. */
export function header(manual: string | undefined): HTMLElement {
  const links = Object.entries(PAGES).map(([text, page]) => h("a", { href: manual + page }, text));
  return h(
    "header",
    {},
    h("strong", { class: "brand" }, "Coordination Ceiling"),
    h(
      "div",
      {},
      h("p", {}, "Simulates a multi-agent system to find its ", h("b", {}, "ceiling"), ": how many users or agents it supports, and what breaks first."),
      h("p", {}, "A ", h("b", {}, "hub"), " is one orchestrator for all steps. With ", h("b", {}, "outcome routing"), ", agents reuse their peers' answers to similar requests."),
    ),
    manual !== undefined && h("nav", { "aria-label": "Manual" }, ...links),
  );
}
