"""Finds the tables of the JSON Schema, and the paths that lead to them."""

from dataclasses import dataclass, field
from typing import Any

Schema = dict[str, Any]

# The definitions that "Values" in scenarios.md explains.
QUANTITIES = {
    "Bandwidth": "bandwidth",
    "Bytes": "size",
    "Duration": "duration",
    "DurationDistribution": "duration [distribution](#distributions)",
    "NumberDistribution": "number [distribution](#distributions)",
    "PoolSize": "integer or [timetable](scenarios.md#timetables-and-daily-curves)",
    "Rate": "rate",
    "Share": "fraction",
    "Timetable": "integer or [timetable](scenarios.md#timetables-and-daily-curves)",
}

# The paths that the schema has, but that are an error in a scenario.
REJECTED_PATHS = {"workload.kind.arrivals.closed"}


class KeysError(Exception):
    """The questions or the examples do not agree with the program."""


@dataclass
class Table:
    """A table of a scenario. The top level has an empty path."""

    schema: Schema
    is_list: bool
    position: tuple[int, ...]
    paths: list[str] = field(default_factory=list)

    @property
    def path(self) -> str:
        """The shortest path."""
        return self.paths[0]

    @property
    def anchor(self) -> str:
        """The link to the table's section."""
        return "#" + (self.path.replace(".", "") or "top-level-keys")

    def paths_of(self, key: str) -> list[str]:
        """Return the full paths of `key`, with the shortest first."""
        return [joined(path, key) for path in self.paths if joined(path, key) not in REJECTED_PATHS]


def find_tables(root: Schema) -> dict[str, Table]:
    """Return the tables by the names of their definitions, each after its parent. The top level is `root`."""
    tables = {"root": Table(root, is_list=False, position=(), paths=[""])}
    queue = [(tables["root"], "", {"", *QUANTITIES})]
    for parent, path, skipped in queue:
        for index, (key, value) in enumerate(keys_of(parent.schema).items()):
            name = item_name(value)
            if joined(path, key) in REJECTED_PATHS:
                continue
            if name not in skipped and is_table(root["definitions"][name]):
                new = Table(root["definitions"][name], "items" in unwrap(value), (*parent.position, index))
                tables.setdefault(name, new).paths.append(joined(path, key))
                queue.append((tables[name], joined(path, key), skipped | {name}))
    return dict(sorted(tables.items(), key=lambda item: item[1].position))


def is_table(definition: Schema) -> bool:
    """Whether `definition` needs a section: it has keys, and is not one of several named values."""
    return bool(definition.get("properties")) or any(map(name_of, keys_of(definition).values()))


def joined(path: str, key: str) -> str:
    """Return the path of `key` in the table at `path`."""
    return f"{path}.{key}" if path else key


def item_name(value: Schema) -> str:
    """Return the name of the definition of `value`, or of its items' first alternative if it is a list."""
    items = unwrap(value).get("items")
    return name_of(value) if items is None else name_of(next(iter(options_of(items)), items))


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
