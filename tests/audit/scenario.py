"""A scenario as nested tables, which can be changed by key and written as TOML."""

from __future__ import annotations

import copy
import json
import re
import tomllib
from collections.abc import Iterable, Mapping
from typing import Any

Table = dict[str, Any]
Changes = Mapping[str, Any]
"""New values by key, in the syntax of `--set`. `None` removes a key."""


def rounded(value: float) -> float:
    """Two significant digits, as people write them."""
    return float(f"{value:.2g}")


def time(seconds: float) -> str:
    return f"{rounded(seconds * 1000):g} ms" if seconds < 1 else f"{rounded(seconds):g} s"


def scaled(value: Any, factor: float) -> Any:
    """A multiple of a number, or of a quantity such as "40 ms"."""
    if isinstance(value, str):
        number, unit = value.split(" ")
        return f"{round(float(number) * factor, 6):f}".rstrip("0").rstrip(".") + f" {unit}"
    return max(1, round(value * factor)) if isinstance(value, int) else round(value * factor, 6)


class Scenario:
    """A value: every change returns a copy."""

    def __init__(self, tables: Table | None = None) -> None:
        self.tables: Table = tables or {}

    def get(self, key: str) -> Any:
        parent, last = _locate(self.tables, key, create=False)
        return parent.get(last)

    def changed(self, changes: Changes) -> Scenario:
        tables = copy.deepcopy(self.tables)
        for key, value in changes.items():
            parent, last = _locate(tables, key, create=value is not None)
            if value is None:
                parent.pop(last, None)
            else:
                parent[last] = copy.deepcopy(value)
        return Scenario(tables)

    def overridden(self, settings: Iterable[str]) -> Scenario:
        """The scenario with settings in the syntax of `--set`. An index selects the first table of a list."""
        pairs = (setting.replace("[0]", "").partition("=") for setting in settings)
        return self.changed({key: tomllib.loads(f"value = {text}")["value"] for key, _, text in pairs})

    def times(self, key: str, factor: float) -> Scenario:
        return self.changed({key: scaled(self.get(key), factor)})

    def without(self, name: str) -> Scenario:
        """The scenario without the keys of this name, at any depth."""

        def remove(table: Table) -> Table:
            return {key: value for key, value in table.items() if key != name}

        return Scenario(json.loads(json.dumps(self.tables), object_hook=remove))

    def renamed(self, names: Mapping[str, str]) -> Scenario:
        text = json.dumps(self.tables)
        for old, new in names.items():
            text = re.sub(rf'(?<=[". ]){old}(?=[".])', new, text)
        return Scenario(json.loads(text))

    def text(self) -> str:
        lines: list[str] = []
        sections: list[str] = []
        for key, value in self.tables.items():
            if isinstance(value, dict):
                sections += ["", f"[{key}]", *_lines(value)] if value else []
            elif isinstance(value, list) and value and isinstance(value[0], dict):
                sections += [line for table in value for line in ("", f"[[{key}]]", *_lines(table))]
            else:
                lines += _lines({key: value})
        return "\n".join(lines + sections) + "\n"


def _locate(table: Table, key: str, create: bool) -> tuple[Table, str]:
    """The table that holds a key. In a list, a name selects an element, and otherwise it is the first."""
    parts = key.split(".")
    while len(parts) > 1:
        part = parts.pop(0)
        inner = table.setdefault(part, {}) if create else table.get(part, {})
        if isinstance(inner, list):
            named = [one for one in inner if one.get("name") == parts[0]]
            parts = parts[1:] if named else parts
            inner = (named or inner)[0]
        table = inner if isinstance(inner, dict) else {}
    return table, parts[0]


def _lines(table: Table) -> list[str]:
    return [
        f"{key if re.fullmatch(r'[a-z_0-9]+', key) else json.dumps(key)} = {_inline(value)}"
        for key, value in table.items()
    ]


def _inline(value: Any) -> str:
    if isinstance(value, dict):
        return "{ " + ", ".join(_lines(value)) + " }" if value else "{}"
    if isinstance(value, list):
        return "[" + ", ".join(map(_inline, value)) + "]"
    return json.dumps(value)
