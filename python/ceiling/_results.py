"""The results of a study."""

from __future__ import annotations

import json
from functools import cached_property
from html import escape
from typing import TYPE_CHECKING, Any

from ceiling._signals import signals_deferred
from ceiling._table import Table

if TYPE_CHECKING:
    from os import PathLike

    import pandas as pd
    import polars as pl
    import pyarrow as pa

    from ceiling import _native

# Candidates for the main table and the main chart. The first one that exists is used.
_MAIN = ("summary.csv", "ceilings.csv", "explain.csv")
_CHARTS = ("answer.svg", "ceilings.svg", "time_parts.svg")


class Results:
    """The results of `run`, `find` or `explain`: an answer, tables, charts and result files.

    In a notebook, it displays as the answer, a table and a chart.
    """

    def __init__(self, results: _native.Results) -> None:
        """Wrap the native results."""
        self._results = results

    @property
    def answer(self) -> str:
        """The answer, with a verdict and its rows for each topology."""
        return self._results.answer().rstrip("\n")

    @cached_property
    def answers(self) -> list[dict[str, Any]]:
        """The verdict, ceiling, bottleneck, checks and caveats of each topology, as in the command's JSON."""
        answers: list[dict[str, Any]] = json.loads(self._results.answers())
        return answers

    @cached_property
    def tables(self) -> dict[str, Table]:
        """All tables, by file name without `.csv`."""
        tables = self._results.tables()
        return {name.removesuffix(".csv"): Table(table) for name, table in tables.items()}

    @property
    def table(self) -> Table:
        """The main table: `summary` for `run`, `ceilings` for `find`, and `explain` for `explain`."""
        return next(self.tables[name] for name in map(_stem, _MAIN) if name in self.tables)

    @property
    def models(self) -> Table | None:
        """The calls, tokens and cost of each model in each cell; `None` without named models, bodies or prices."""
        return self.tables.get("models")

    @cached_property
    def files(self) -> dict[str, bytes]:
        """The files that the corresponding command writes, by name: tables, charts and the manifest."""
        return self._results.files()

    @property
    def chart(self) -> str:
        """The main chart as SVG; empty if there is none."""
        charts = [name for name in self.files if name.endswith(".svg")]
        first = next((name for name in _CHARTS if name in charts), None) or next(iter(charts), None)
        return self.files[first].decode() if first else ""

    def save(self, folder: str | PathLike[str]) -> None:
        """Write the result files to the directory `folder`.

        Raises `FileExistsError`, and writes nothing, if that would replace a file other than an earlier result.
        """
        with signals_deferred():
            self._results.save(folder)

    def to_arrow(self) -> pa.Table:
        """Return `table` as an Arrow table."""
        return self.table.to_arrow()

    def to_pandas(self) -> pd.DataFrame:
        """Return `table` as a pandas data frame."""
        return self.table.to_pandas()

    def to_polars(self) -> pl.DataFrame:
        """Return `table` as a polars data frame."""
        return self.table.to_polars()

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        """Export `table` through the Arrow PyCapsule interface."""
        return self.table.__arrow_c_stream__(requested_schema)

    def __str__(self) -> str:
        """Return the text that the corresponding command prints."""
        return self._results.text()

    __repr__ = __str__

    def _repr_html_(self) -> str:
        text = f'<pre style="overflow-x: auto">{escape(str(self))}</pre>'
        return text + self.chart


def _stem(name: str) -> str:
    return name.removesuffix(".csv")
