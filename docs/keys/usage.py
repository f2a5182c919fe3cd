"""Finds the keys that the bundled scenarios, the templates and the guides use."""

import re
import tomllib
from collections.abc import Iterator
from pathlib import Path

from .schema import Table, item_name, joined, keys_of

ROOT = Path(__file__).resolve().parents[2]
GUIDES = ("README.md", "docs/tutorial.md", "docs/how-to/*.md", "docs/explanation/*.md")


def used_keys(tables: dict[str, Table]) -> set[str]:
    """Return the shortest path of each key that is set, or named by its path as in a sweep or `--set`."""
    scenarios = read("scenarios/**/*.toml")
    guides = "\n".join(read(*GUIDES))
    blocks = re.findall(r"^```toml\n(.*?)^```$", guides, re.MULTILINE | re.DOTALL)
    paths = re.findall(
        r"\b[a-z_]+(?:\.\w+)+", re.sub(r"(?<=\w)\[\w+\]", "", "\n".join([guides, *scenarios])), re.ASCII
    )
    texts = {*scenarios, *blocks, *(f"{path} = 0" for path in paths)}
    return {key for text in texts for key in keys_in(tomllib.loads(text), tables["root"], tables)}


def read(*patterns: str) -> list[str]:
    """Return the texts of the repository's files that match one of `patterns`."""
    return [path.read_text(encoding="utf-8") for pattern in patterns for path in ROOT.glob(pattern)]


def keys_in(value: object, table: Table, tables: dict[str, Table]) -> Iterator[str]:
    """Yield the shortest path of each key that `value`, an instance of `table` or a list of them, sets."""
    if isinstance(value, list):
        for item in value:
            yield from keys_in(item, table, tables)
    elif isinstance(value, dict):
        for key, schema in keys_of(table.schema).items():
            if key in value:
                yield joined(table.path, key)
                if inner := tables.get(item_name(schema)):
                    yield from keys_in(value[key], inner, tables)
