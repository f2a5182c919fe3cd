"""Reads the numbers in the sentences of an answer."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from product import Json

NUMBER = r"\$?\d[\d,]*(?:\.\d+)?(?: ± \$?[\d.,]+)?(?: (?:%|µs|ms|s|min|h|d)\b| %)?"
"""A number with any interval and unit."""
COUNT = r"(?P<agents>[\d,]+) (?:agent|user)s?"
UNITS = {"%": 0.01, "µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "d": 86400}


def number(text: str) -> float:
    """The value of a text that matches `NUMBER`, as a fraction or in seconds."""
    words = text.replace("$", "").replace(",", "").split(" ")
    return float(words[0]) * UNITS.get(words[-1], 1)


def is_rounded_from(text: str, truth: float, margin: float = 0.06) -> bool:
    """Whether `text` differs from `truth` by no more than the margin, or a unit of its last digit."""
    digits = re.search(r"\d[\d,]*(?:\.(\d+))?", text)
    last_digit = (
        10.0 ** -len(digits[1] or "") * UNITS.get(text.rsplit(" ", maxsplit=1)[-1], 1) if digits else 0
    )
    return abs(number(text) - truth) <= max(margin * abs(truth), last_digit)


def mean(output: Json, metric: str, agents: int | None = None, topology: str = "app") -> float:
    """A metric in the table of `run`, at an agent count or else the largest one. It is 0 if there is none."""
    cells = [
        cell for cell in output["cells"] if cell["topology"] == topology and agents in (None, cell["agents"])
    ]
    return float((cells[-1]["metrics"].get(metric) or {}).get("mean") or 0) if cells else 0.0
