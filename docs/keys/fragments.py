"""Reads the example of each table, and runs it as part of a small scenario."""

import copy
import json
import subprocess
import tempfile
import tomllib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .schema import KeysError, Table
from .usage import keys_in, read


@dataclass(frozen=True)
class Example:
    """A fragment of a scenario, and the parts of base.toml that it needs."""

    text: str
    needs: list[str] = field(default_factory=list)


def read_examples(tables: dict[str, Table]) -> dict[str, Example]:
    """Return the examples by path. Each table must have one that sets a key of it."""
    entries = tomllib.loads("\n".join(read("docs/keys/examples_*.toml")))
    examples = {path: Example(**entry) for path, entry in sorted(entries.items())}
    paths = {table.path for table in tables.values()}
    errors = [f"`{path}` has no example in docs/keys" for path in sorted(paths - examples.keys())]
    for path, example in examples.items():
        keys = keys_in(tomllib.loads(example.text), tables["root"], tables)
        if not any(key.rpartition(".")[0] == path for key in keys):
            errors.append(f"the example of `{path}` in docs/keys sets no key of such a table")
    if errors:
        raise KeysError(*errors)
    return examples


def run_examples(ceiling: str, examples: dict[str, Example]) -> list[str]:
    """Simulate the first cell of each example, and return the errors. `ceiling run` would take much longer."""
    base = tomllib.loads(Path(__file__).with_name("base.toml").read_text(encoding="utf-8"))
    errors = []
    with tempfile.TemporaryDirectory() as directory:
        for name, text in base["file"].items():
            Path(directory, name).write_text(text, encoding="utf-8")
        for index, (path, example) in enumerate(examples.items()):
            file = Path(directory, f"example_{index}.toml")
            file.write_text(scenario_text(base, example), encoding="utf-8")
            command = [ceiling, "cell", f"--plan={file}", "--index=0", f"--out={file.with_suffix('')}"]
            done = subprocess.run(command, capture_output=True, encoding="utf-8", check=False)
            if done.returncode != 0 or "warning:" in done.stderr:
                errors.append(f"the example of `{path}` in docs/keys does not run cleanly:\n{done.stderr}")
    return errors


def scenario_text(base: dict[str, Any], example: Example) -> str:
    """Return the whole scenario for `example`. Its topology is a hub, unless the example chooses another."""
    scenario: dict[str, Any] = {}
    for part in (
        base["scenario"],
        *(base["part"][name] for name in example.needs),
        tomllib.loads(example.text),
    ):
        merge(scenario, copy.deepcopy(part))
    scenario["topology"][0].setdefault("coordination", {"hub": {}})
    return "".join(f"{key} = {inline(value)}\n" for key, value in scenario.items())


def merge(table: dict[str, Any], added: dict[str, Any]) -> None:
    """Set the keys of `added` in `table`. As in TOML, a table under a list extends the list's last item."""
    for key, value in added.items():
        if isinstance(value, dict) and key in table:
            merge(table[key][-1] if isinstance(table[key], list) else table[key], value)
        else:
            table[key] = value


def inline(value: object) -> str:
    """Write `value` as TOML on one line."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{json.dumps(key)} = {inline(one)}" for key, one in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(inline, value)) + "]"
    return json.dumps(value)
