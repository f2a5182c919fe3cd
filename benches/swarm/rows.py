"""Tables of measurements, with one row for each run of a real swarm."""

from __future__ import annotations

import csv
import math
import statistics
from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from designs import DESIGNS
from errors import SwarmError

if TYPE_CHECKING:
    from pathlib import Path

Values = dict[str, float]
# A design and a number of agents.
Cell = tuple[str, int]

SETTINGS = ("tasks", "step_s", "cosine", "cores")
POSITIVE = ("agents", *SETTINGS, "latency_s_mean", "hosts_cpu_ms_per_task")
COUNTED = ("server_cpu_ms_per_task", "messages_per_task", "reuse_ratio", "paths_count")
JUDGED = ("wrong_of_reuses_ratio", "redundant_by_label_ratio", "duplicates_by_label_ratio")
# The values of absent columns. The settings are those of tests/data/measurements/swarm.csv.
DEFAULTS = {"step_s": 1.0, "cosine": 0.85, "cores": 1.0} | dict.fromkeys(
    ("search_cpu_ms_per_task", "result_cpu_ms_per_task", "load_before", "load_after"), 0.0
)
# Above this load average, other jobs have distorted a run's latency.
LOAD_MAX = 6.5


class Row(NamedTuple):
    """One run."""

    queries: str
    design: str
    values: Values


def read(path: Path) -> list[Row]:
    """Return the rows of a CSV file."""
    try:
        with path.open(encoding="utf-8", newline="") as file:
            lines = list(csv.DictReader(file, restval=""))
    except (OSError, UnicodeDecodeError, csv.Error) as error:
        raise SwarmError(f"cannot read {path}: {getattr(error, 'strerror', error)}") from None
    if not lines:
        raise SwarmError(f"{path} has no measurements")
    numeric = {*POSITIVE, *COUNTED, *JUDGED, *DEFAULTS}
    if missing := ({"queries", "design"} | numeric) - {*DEFAULTS, *lines[0]}:
        raise SwarmError(f"{path} lacks these columns: {', '.join(sorted(missing))}")
    rows = []
    for number, line in enumerate(lines, 2):
        if line["design"] not in DESIGNS:
            raise SwarmError(f"{path}, line {number}: the design must be one of {', '.join(DESIGNS)}")
        values = {name: value_of(line[name], name, f"{path}, line {number}") for name in numeric & {*line}}
        rows.append(Row(line["queries"], line["design"], values))
    return rows


def value_of(text: str, column: str, place: str) -> float:
    """Parse a number. Only the columns that need labels may be unknown."""
    try:
        value = float(text or "nan")
    except ValueError:
        value = -1
    is_valid = 0 < value < math.inf or (value == 0 and column not in POSITIVE)
    if is_valid or (math.isnan(value) and column in JUDGED):
        return value
    raise SwarmError(f"{place}: `{text}` is not a valid value of {column}")


def write(path: Path, rows: list[Row]) -> None:
    """Write the rows as CSV."""
    with path.open("w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file, lineterminator="\n")
        writer.writerow(["queries", "design", *rows[0].values])
        for row in rows:
            writer.writerow([row.queries, row.design, *(f"{value:.7g}" for value in row.values.values())])


def series(rows: list[Row]) -> list[list[Row]]:
    """Group the rows that have the same queries and settings."""
    groups = defaultdict(list)
    for row in rows:
        groups[row.queries, tuple((DEFAULTS | row.values)[name] for name in SETTINGS)].append(row)
    return list(groups.values())


def medians(rows: list[Row]) -> dict[Cell, Values]:
    """Return the medians of each cell, ordered by design and agents."""
    columns: dict[Cell, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
    for row in sorted(rows, key=lambda row: (DESIGNS.index(row.design), row.values["agents"])):
        values = DEFAULTS | row.values
        values["avoidable_work_ratio"] = (
            values["redundant_by_label_ratio"] + values["duplicates_by_label_ratio"]
        )
        if max(values["load_before"], values["load_after"]) > LOAD_MAX:
            values["latency_s_mean"] = math.nan
        for name, value in values.items():
            columns[row.design, int(values["agents"])][name].append(value)
    return {cell: {name: known_median(one) for name, one in named.items()} for cell, named in columns.items()}


def known_median(values: list[float]) -> float:
    """Return the median of the values that are not NaN, or NaN."""
    return statistics.median([value for value in values if not math.isnan(value)] or [math.nan])
