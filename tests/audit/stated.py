"""Reads the notes and the metrics of an answer's JSON. Whatever a law expects and misses ends the audit."""

from __future__ import annotations

import tomllib
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from product import Json

KINDS = tomllib.loads(Path(__file__).with_name("notes.toml").read_text())
KNOWN_KINDS = {kind for kinds in {**KINDS, **KINDS["laws"], "laws": ["verdict"]}.values() for kind in kinds}
UNITS = {"%": 0.01, "µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400}
ROUNDING = 0.06
DAYS_PER_MONTH = 730 / 24


class MissingError(Exception):
    """A kind of note or a value that a law reads does not exist. The law would otherwise pass without a test."""


def check_kinds(kinds: set[str]) -> None:
    if unknown := kinds - KNOWN_KINDS:
        raise MissingError(f"notes.toml lacks the kinds {sorted(unknown)}")


def of_kind(notes: Iterable[Json], kind: str) -> list[Json]:
    """The notes or lines of a kind. A renamed kind fails, whether the law or the product has the old name."""
    notes = list(notes)
    check_kinds({kind, *(note["kind"] for note in notes)})
    return [note for note in notes if note["kind"] == kind]


def the(notes: Iterable[Json], kind: str) -> Json:
    """The first note of a kind that the answer must have."""
    if not (found := of_kind(notes, kind)):
        raise MissingError(f"the answer has no note of the kind `{kind}`")
    return found[0]


def value(note: Json, name: str) -> Any:
    """A value that the note must have. It is `None` if the note does not state it."""
    if name not in note.get("values", {}):
        raise MissingError(f"a note of the kind `{note['kind']}` lacks the value `{name}`: {note}")
    return note["values"][name]


def stating(notes: Iterable[Json], kind: str, name: str) -> Iterator[Json]:
    """The notes that state a value. Those of `kind` must have its name, and any other may."""
    notes = list(notes)
    own = of_kind(notes, kind)
    for note in notes:
        if (note in own or name in note.get("values", {})) and value(note, name) is not None:
            yield note


def number(text: str) -> float:
    """The value of a scenario's quantity, as a fraction or in seconds."""
    amount, unit = text.split(" ")
    return float(amount) * UNITS[unit]


def is_near(stated: float, truth: float, margin: float = ROUNDING, slack: float = 0) -> bool:
    """Whether the difference is within a fraction of the truth, or within an absolute `slack`."""
    return abs(stated - truth) <= max(margin * abs(truth), slack)


def mean(output: Json, metric: str, agents: int | None = None, topology: str = "app") -> float:
    """A metric in the table of `run`, at an agent count or else the largest one. It is 0 if there is none."""
    cells = [
        cell for cell in output["cells"] if cell["topology"] == topology and agents in (None, cell["agents"])
    ]
    return float((cells[-1]["metrics"].get(metric) or {}).get("mean") or 0) if cells else 0.0
