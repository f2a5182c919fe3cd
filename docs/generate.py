"""Writes the generated pages of docs/reference from the output of the program.

Usage: python3 docs/generate.py CEILING [--check]. To change a description, edit its doc comment in the source.
"""

import argparse
import json
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

Schema = dict[str, Any]

REFERENCE = Path(__file__).with_name("reference")
NOTICE = "<!-- Generated from `ceiling {}` by `python3 docs/generate.py CEILING`. Do not edit. -->"

# The definitions that "Values" in scenarios.md explains.
QUANTITIES = {
    "Bandwidth": "bandwidth",
    "Bytes": "size",
    "Duration": "duration",
    "DurationDistribution": "duration [distribution](#distributions)",
    "NumberDistribution": "number [distribution](#distributions)",
    "Rate": "rate",
    "Share": "fraction",
}

KEYS_INTRODUCTION = """# Scenario keys

This page lists every table and key. [Scenario format](scenarios.md) explains the units, and how keys interact.
**A default marked *assumed* is not measured.** Sweep the ones that your conclusion depends on.
"""

DISTRIBUTIONS_INTRODUCTION = """## Distributions

A [distribution](scenarios.md#distributions) is a constant, or a table with one of these names.

| name | required keys | optional keys |
| --- | --- | --- |"""

METRICS_INTRODUCTION = """# Metrics

These are the columns of `runs.csv` and the rows of `summary.csv`. [Results](results.md#metrics) explains
their names in requirements, and the metrics that only `summary.csv` has.

| metric | unit | definition |
| --- | --- | --- |"""


def main() -> int:
    """Write or check the pages, and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceiling", help="the program")
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a page is outdated")
    arguments = parser.parse_args()
    outdated = []
    for name, command, render in (
        ("keys.md", "schema", keys_page),
        ("metrics.md", "list metrics", metrics_page),
    ):
        try:
            printed = subprocess.check_output([arguments.ceiling, *command.split()], encoding="utf-8")
        except (OSError, subprocess.CalledProcessError) as error:
            parser.error(f"cannot run the program: {error}")
        page, path = f"{NOTICE.format(command)}\n\n{render(printed)}\n", REFERENCE / name
        if not arguments.check:
            path.write_text(page, encoding="utf-8")
        elif not path.exists() or path.read_text(encoding="utf-8") != page:
            outdated.append(name)
    for name in outdated:
        print(f"error: docs/reference/{name} is outdated", file=sys.stderr)
    if outdated:
        print(f"  = help: run python3 docs/generate.py {arguments.ceiling}", file=sys.stderr)
    return 1 if outdated else 0


def metrics_page(printed: str) -> str:
    """Render the output of `ceiling list metrics`."""
    entries = re.findall(r"^  (\S+) \[(.+)\]\n((?: {6}.*\n)+)", printed, re.MULTILINE)
    rows = [row(f"`{name}`", "" if unit == "1" else unit, text) for name, unit, text in entries]
    return "\n".join([METRICS_INTRODUCTION, *rows])


def keys_page(printed: str) -> str:
    """Render the output of `ceiling schema`."""
    return KeysPage(json.loads(printed)).render()


class KeysPage:
    """A section for each table, under the shortest path that leads to it."""

    def __init__(self, root: Schema) -> None:
        """Find the tables of the schema `root`."""
        self.root = root
        self.paths: dict[str, tuple[str, ...]] = {}
        self.headings: dict[str, str] = {}
        self.positions: dict[str, tuple[int, ...]] = {}
        queue: list[tuple[Schema, tuple[str, ...], tuple[int, ...]]] = [(root, (), ())]
        for table, path, position in queue:
            for index, (key, value) in enumerate(keys_of(table).items()):
                is_list = "items" in unwrap(value)
                name = name_of(unwrap(value).get("items", value))
                if name and name not in self.paths and name not in QUANTITIES and self.is_table(name):
                    self.paths[name], self.positions[name] = (*path, key), (*position, index)
                    self.headings[name] = ("`[[{}]]`" if is_list else "`[{}]`").format(".".join((*path, key)))
                    queue.append((self.definition(name), self.paths[name], self.positions[name]))

    def render(self) -> str:
        """Return the page. Each table follows its parent."""
        sections = [KEYS_INTRODUCTION, "## Top-level keys\n", self.table(self.root)]
        for name in sorted(self.paths, key=self.positions.__getitem__):
            level = "##" if len(self.paths[name]) == 1 else "###"
            table = self.definition(name)
            description = " ".join(table.get("description", "").split())
            sections += [f"{level} {self.headings[name]}\n", description and f"{description}\n"]
            sections.append(self.table(table))
        return "\n".join([*filter(None, sections), distributions(self.definition("DurationDistribution"))])

    def definition(self, name: str) -> Schema:
        """Return the definition `name`."""
        definition: Schema = self.root["definitions"][name]
        return definition

    def is_table(self, name: str) -> bool:
        """Whether the definition `name` needs a section: it has keys, and is not one of several named values."""
        definition = self.definition(name)
        return bool(definition.get("properties")) or any(
            name_of(value) for value in keys_of(definition).values()
        )

    def table(self, table: Schema) -> str:
        """Render the keys of `table`."""
        rows = ["| key | type | default | description |", "| --- | --- | --- | --- |"]
        spellings = []
        for key, value in keys_of(table).items():
            if found := re.fullmatch(r"Another spelling of (`\w+`)\.", value.get("description", "")):
                spellings.append(f"`{key}` for {found[1]}")
                continue
            text, default = split_default(value.get("description", ""))
            if key in table.get("required", []):
                default = "required"
            elif not default and not isinstance(value.get("default"), dict | list | None):
                default = f"`{json.dumps(value['default'])}`"
            rows.append(row(f"`{key}`", self.type_of(value), default, text + self.named_values(value)))
        if spellings:
            rows.append(f"\nAlso accepted: {', '.join(spellings)}.")
        return "\n".join(rows) + "\n"

    def type_of(self, value: Schema) -> str:
        """Name the type of `value`, with a link if it is a table."""
        value, name = unwrap(value), name_of(value)
        if name in self.paths:
            return f"[table](#{''.join(self.paths[name])})"
        if name:
            return QUANTITIES.get(name) or self.type_of(self.definition(name))
        if "items" in value:
            return f"list of {self.type_of(value['items'])}"
        if options := options_of(value):
            return ", ".join(dict.fromkeys(map(self.type_of, options)))
        return plain_type(value)

    def named_values(self, value: Schema) -> str:
        """Describe each named value that `value` accepts, on a line of its own."""
        name = name_of(value)
        options = options_of(self.definition(name)) if name and name not in QUANTITIES else []
        described = [one for one in options if "description" in one]
        shown = [one for one in described if "const" in one or name not in self.paths]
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


def options_of(value: Schema) -> list[Schema]:
    """Return the alternatives of `value`, except null."""
    options = [*value.get("allOf", []), *value.get("anyOf", []), *value.get("oneOf", [])]
    return [option for option in options if option.get("type") != "null"]


def unwrap(value: Schema) -> Schema:
    """Return the only alternative of `value`, or else `value`."""
    options = options_of(value)
    return options[0] if len(options) == 1 and "properties" not in value else value


def name_of(value: Schema) -> str:
    """Return the name of the definition that `value` refers to, or an empty string."""
    return str(unwrap(value).get("$ref", "")).rpartition("/")[2]


def keys_of(table: Schema) -> dict[str, Schema]:
    """Return the keys of `table` and of its alternatives. The key of an alternative has its description."""
    keys = dict(table.get("properties", {}))
    for option in options_of(table):
        for key, value in option.get("properties", {}).items():
            keys.setdefault(key, {"description": option.get("description", ""), **value})
    return keys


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


if __name__ == "__main__":
    sys.exit(main())
