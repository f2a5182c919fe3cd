"""Reads the measurements, and formats a forecast with its error."""

import csv
import gzip
import os
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import tomllib

ROOT = Path(__file__).resolve().parents[3]
MEASUREMENTS = ROOT / "tests/data/measurements"

Row = dict[str, str]
Table = dict[str, Any]


def public(name: str) -> Path:
    """Return the path of a file of the public data. A relative CEILING_DATA starts at the repository."""
    return ROOT / os.environ["CEILING_DATA"] / name


def lines(path: Path) -> list[str]:
    """Return the lines of a plain or gzipped file."""
    data = path.read_bytes()
    return (gzip.decompress(data) if path.suffix == ".gz" else data).decode().splitlines()


def rows(path: Path) -> list[Row]:
    """Return the rows of a CSV file."""
    return list(csv.DictReader(lines(path)))


def where(table: Iterable[Row], **cells: str) -> list[Row]:
    """Return the rows that have these cells."""
    return [row for row in table if cells.items() <= row.items()]


def column(table: Iterable[Row], name: str) -> list[float]:
    """Return the numbers of a column."""
    return [float(row[name]) for row in table]


def toml(path: Path) -> Table:
    """Return the contents of a TOML file."""
    return tomllib.loads(path.read_text(encoding="utf-8"))


def seconds(text: str) -> float:
    """Parse a duration of a scenario."""
    number, unit = text.split()
    return float(number) * {"ms": 1e-3, "s": 1, "min": 60}[unit]


def scored(forecast: float, real: float) -> str:
    """Format a forecast, the real value and the error."""
    return f"{forecast:.4g} for {real:.4g} ({100 * (forecast / real - 1):+.1f} %)"
