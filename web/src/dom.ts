/** DOM helpers. Strings become text nodes, so markup in user input is never interpreted. */

export type Child = Node | string | false | undefined;
type Attributes = Record<string, string | number | boolean | ((event: Event) => void) | undefined>;

export function h<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: Child[]
): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name, value);
    else if (value === true) element.setAttribute(name, "");
    else if (value !== undefined && value !== false) element.setAttribute(name, String(value));
  }
  element.append(...children.filter((child): child is Node | string => child !== undefined && child !== false));
  return element;
}

export function section(title: string, ...children: Child[]): HTMLElement {
  return h("section", { "aria-label": title }, h("h2", {}, title), ...children);
}

let choiceCount = 0;

/** A labeled dropdown. `options` are pairs of value and text. */
export function choice(
  label: string,
  options: [string, string][],
  chosen: string,
  onChange: (value: string) => void,
): HTMLElement {
  const id = `choice-${++choiceCount}`;
  const select = h("select", { id, change: () => onChange(select.value) });
  select.append(...options.map(([value, text]) => h("option", { value, selected: value === chosen }, text)));
  return h("div", { class: "choice" }, h("label", { for: id }, label), select);
}

export function checkbox(label: string, checked: boolean, onChange: (is: boolean) => void): HTMLElement {
  const input = h("input", { type: "checkbox", checked, change: () => onChange(input.checked) });
  return h("label", { class: "check" }, input, label);
}

export function button(label: string, onClick: () => void, attributes: Attributes = {}): HTMLButtonElement {
  return h("button", { type: "button", click: onClick, ...attributes }, label);
}

export function saveAs(name: string, content: BlobPart, type: string): void {
  const address = URL.createObjectURL(new Blob([content], { type }));
  h("a", { href: address, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
}

/** A table whose first column holds the row headers. */
export function table(caption: string, header: string[], rows: Child[][], showsCaption = true): HTMLElement {
  const line = (cells: Child[]) =>
    h("tr", {}, ...cells.map((cell, index) => h(index === 0 ? "th" : "td", index === 0 ? { scope: "row" } : {}, cell)));
  const whole = h(
    "table",
    {},
    showsCaption && h("caption", {}, caption),
    h("thead", {}, h("tr", {}, ...header.map((name) => h("th", { scope: "col" }, name)))),
    h("tbody", {}, ...rows.map(line)),
  );
  return h("div", { class: "scrolls", tabindex: "0", role: "region", "aria-label": caption }, whole);
}

/** A legend of colors and their meanings. */
export function legend(entries: [color: string, label: string][]): HTMLElement {
  const entry = ([color, label]: [string, string]) => h("li", {}, h("span", { class: "mark", style: `background:${color}` }), label);
  return h("ul", { class: "keys" }, ...entries.map(entry));
}

/** A sentence, with the parts between backquotes as code. */
export function sentence(text: string): (Node | string)[] {
  return text.split("`").map((part, index) => (index % 2 === 1 ? h("code", {}, part) : part));
}
