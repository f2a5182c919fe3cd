"""Renders the reference of scenario keys."""

import json
import re
import tomllib
from itertools import groupby
from pathlib import Path

from .fragments import read_examples
from .schema import (
    QUANTITIES,
    KeysError,
    Schema,
    Table,
    find_tables,
    joined,
    keys_of,
    name_of,
    options_of,
    unwrap,
)
from .usage import used_keys

INTRODUCTION = """# Scenario keys

This page lists [the most common keys](#common-keys), and then [every table](#contents) with an example.
`ceiling list WORD…` searches all names and descriptions, as in `ceiling list cold start`.
[Scenario format](scenarios.md) explains the units, and how keys interact.
**A default marked *assumed* is not measured.** Sweep the ones that your conclusion depends on."""

CONTENTS_INTRODUCTION = """## Contents

Each example is a fragment of a scenario. A table such as `[model.retry]` belongs to the `[[model]]` above it.
Optional keys that no bundled scenario or guide uses are folded under "More keys".
"""

HEADER = "| key | type | default | description |\n| --- | --- | --- | --- |"

DISTRIBUTIONS_INTRODUCTION = """## Distributions

A [distribution](scenarios.md#distributions) is a constant, or a table with one of these names.

| name | required keys | optional keys |
| --- | --- | --- |"""


class KeysPage:
    """The common keys, the contents, and a section for each table under its shortest path."""

    def __init__(self, root: Schema) -> None:
        """Find the tables of the schema `root`, their examples, and the keys that are in use."""
        self.definitions: dict[str, Schema] = root["definitions"]
        self.tables = find_tables(root)
        self.examples = read_examples(self.tables)
        self.questions = tomllib.loads(Path(__file__).with_name("questions.toml").read_text(encoding="utf-8"))
        self.unfolded = used_keys(self.tables).union(*self.questions.values())

    def render(self) -> str:
        """Return the page."""
        sections = [
            INTRODUCTION,
            self.common_keys(),
            self.contents(),
            *map(self.section, self.tables.values()),
        ]
        return "\n\n".join([*sections, distributions(self.definitions["DurationDistribution"])])

    def common_keys(self) -> str:
        """Render the keys that most users need, by question."""
        tables = self.tables.values()
        anchors = {joined(table.path, key): table.anchor for table in tables for key in keys_of(table.schema)}
        anchors |= {table.path: table.anchor for table in tables}
        rows = ["## Common keys\n", "| question | key | what it sets |", "| --- | --- | --- |"]
        for question, keys in self.questions.items():
            for index, (path, text) in enumerate(keys.items()):
                if path not in anchors:
                    raise KeysError(f"`{path}` in docs/keys/questions.toml is not in the schema")
                rows.append(row("" if index else f"**{question}**", f"[`{path}`]({anchors[path]})", text))
        return "\n".join(rows)

    def contents(self) -> str:
        """Render a line for each top-level table, with its inner tables."""
        lines = [CONTENTS_INTRODUCTION]
        for name, (outer, *inner) in groupby(self.tables.values(), lambda table: table.path.split(".")[0]):
            links = ", ".join(f"[{table.path.partition('.')[2]}]({table.anchor})" for table in inner)
            lines.append(f"- [**{name or 'Top-level keys'}**]({outer.anchor})" + (links and f": {links}"))
        return "\n".join([*lines, "- [**Distributions**](#distributions)"])

    def section(self, table: Table) -> str:
        """Render the description, the example and the keys of `table`."""
        title = f"`[[{table.path}]]`" if table.is_list else f"`[{table.path}]`"
        blocks = [f"{'###' if '.' in table.path else '##'} {title if table.path else 'Top-level keys'}"]
        if table.path:
            blocks.append(" ".join(table.schema.get("description", "").split()))
        if others := " and ".join(f"`{path}`" for path in table.paths[1:]):
            blocks.append(f"The same keys apply in {others}.")
        blocks.append(f"```toml\n{self.examples[table.path].text}```")
        return "\n\n".join(filter(None, [*blocks, *self.keys(table)]))

    def keys(self, table: Table) -> list[str]:
        """Render the keys of `table` that are in use or required, and then fold the others."""
        shown = []
        folded = {}
        spellings = []
        for key, value in keys_of(table.schema).items():
            if found := re.fullmatch(r"Another spelling of (`\w+`)\.", value.get("description", "")):
                spellings.append(f"`{key}` for {found[1]}")
            elif joined(table.path, key) in self.unfolded or key in table.schema.get("required", []):
                shown.append(self.key_row(table, key, value))
            else:
                folded[key] = self.key_row(table, key, value)
        blocks = ["\n".join([HEADER, *shown])] if shown else []
        if folded:
            blocks.append(f"<details><summary>More keys: {', '.join(folded)}</summary>")
            blocks += ["\n".join([HEADER, *folded.values()]), "</details>"]
        if spellings:
            blocks.append(f"Also accepted: {', '.join(spellings)}.")
        return blocks

    def key_row(self, table: Table, key: str, value: Schema) -> str:
        """Render `key` with all its paths."""
        text, default = split_default(value.get("description", ""))
        if key in table.schema.get("required", []):
            default = "required"
        elif not default and not isinstance(value.get("default"), dict | list | None):
            default = f"`{json.dumps(value['default'])}`"
        first, *others = table.paths_of(key)
        paths = f"`{first}`" + "".join(f"<br><sub>{path}</sub>" for path in others)
        return row(paths, self.type_of(value), default, text + self.named_values(value))

    def type_of(self, value: Schema) -> str:
        """Name the type of `value`, with a link if it is a table."""
        value, name = unwrap(value), name_of(value)
        if name in self.tables:
            return f"[table]({self.tables[name].anchor})"
        if name:
            return QUANTITIES.get(name) or self.type_of(self.definitions[name])
        if "items" in value:
            return f"list of {self.type_of(value['items'])}"
        if options := options_of(value):
            return ", ".join(dict.fromkeys(map(self.type_of, options)))
        return plain_type(value)

    def named_values(self, value: Schema) -> str:
        """Describe each named value that `value` accepts, on a line of its own."""
        name = name_of(value)
        options = options_of(self.definitions[name]) if name and name not in QUANTITIES else []
        described = [one for one in options if "description" in one]
        shown = [one for one in described if "const" in one or name not in self.tables]
        return "".join(f"<br>{self.type_of(one)}: {one['description']}" for one in shown)


def plain_type(value: Schema) -> str:
    """Name the type of a `value` that refers to no other."""
    if "const" in value:
        return f'`"{value["const"]}"`'
    if keys := ", ".join(f"{key} = …" for key in value.get("properties", {})):
        return f"`{{ {keys} }}`"
    types = value.get("type", "any")
    names = [types] if isinstance(types, str) else types
    return ", ".join("table" if one == "object" else one for one in names if one != "null")


def distributions(definition: Schema) -> str:
    """Render the section on distributions."""
    rows = [DISTRIBUTIONS_INTRODUCTION]
    for name, value in keys_of(definition).items():
        forms = [option["required"] for option in options_of(value)]
        required = "; or ".join(", ".join(f"`{key}`" for key in form) for form in forms)
        optional = [f"`{key}`" for key in keys_of(value) if not any(key in form for form in forms)]
        rows.append(row(f"`{name}`", required or "the value itself", ", ".join(optional)))
    return "\n".join(rows)


def split_default(description: str) -> tuple[str, str]:
    """Return the description and its default. The default stays in the description if more text follows it."""
    text = " ".join(description.split())
    found = re.search(r"\bDefault: (.+?)(?:\.(?= [A-Z`])|\.?$)", text)
    if not found:
        return text, ""
    return text[: found.start()] if found.end() == len(text) else text, found[1]


def row(*cells: str) -> str:
    """Render a row of a Markdown table."""
    return "| " + " | ".join(" ".join(cell.split()).replace("|", "\\|") for cell in cells) + " |"
