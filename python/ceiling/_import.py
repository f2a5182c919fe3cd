"""Build a study from a recording of a real system."""

from __future__ import annotations

import json
from os import PathLike, fspath
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any, Protocol

from ceiling import _native
from ceiling._folder import Folder
from ceiling._study import Study

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping


# The placeholder name of the durations table, which is replaced when the scenario is saved.
_TABLE = "times.csv"


class Frame(Protocol):
    """A pandas or polars data frame, or an Arrow table."""

    @property
    def columns(self) -> Any:  # noqa: ANN401
        """The columns, or their names."""


class Imported:
    """An imported system: its scenario, and how well the scenario predicts the held-out data."""

    def __init__(self, imported: _native.Imported) -> None:
        """Wrap the native import result."""
        self._imported = imported
        folder = Folder()
        self.study = Study(self._write(folder.path / "scenario.toml"), _needs=folder)
        """The imported scenario, ready to run."""

    @property
    def scenario(self) -> str:
        """The scenario as TOML, with comments that give each value's source and sample size."""
        return self._imported.scenario()

    @property
    def report(self) -> dict[str, Any]:
        """The measured parameters, assumptions and backtest, as in the command's `import.json`."""
        report: dict[str, Any] = json.loads(self._imported.report())
        return report

    def save(self, path: str | PathLike[str], *, force: bool = False) -> Study:
        """Write the scenario to `path` and its durations to a `.csv` next to it, and return its study.

        Raises `FileExistsError` if either file exists, unless `force` is set.
        """
        target = Path(path)
        if target.suffix.lower() != ".toml":
            raise ValueError(f"{target} is not a valid name for a scenario file; use the extension .toml")
        for file in (target, target.with_suffix(".csv")):
            if file.exists() and not force:
                raise FileExistsError(f"{file} already exists; choose another name, or pass `force=True`")
        return Study(self._write(target))

    def _write(self, target: Path) -> Path:
        table = target.with_suffix(".csv")
        text = self._imported.scenario().replace(f'"{_TABLE}"', json.dumps(table.name, ensure_ascii=False))
        target.write_text(text, encoding="utf-8")
        if times := self._imported.times():
            table.write_text(times, encoding="utf-8")
        return target

    def __str__(self) -> str:
        """Return the summary that `ceiling import` prints."""
        return self._imported.text()

    __repr__ = __str__

    def _repr_html_(self) -> str:
        from html import escape  # noqa: PLC0415

        charts = self._imported.chart()
        chart = next((content.decode() for name, content in charts.items() if name.endswith(".svg")), "")
        return f"<pre>{escape(str(self))}</pre>{chart}"


def import_traces(
    traces: str | PathLike[str] | Iterable[str | PathLike[str]] | Frame,
    *,
    format: str | None = None,  # noqa: A002
    columns: Mapping[str, str] | None = None,
    zone: str | None = None,
    holdout: float = 1 / 3,
    anonymous: bool = False,
    limits: Mapping[str, int] | None = None,
) -> Imported:
    """Build a scenario from files, or from a data frame with one row per job, as `ceiling import` does.

    `columns` maps standard column names to those of the job log, such as `{"started": "began_at"}`.
    `zone` is the time zone of timestamps that have none. `holdout` is the fraction at the end of the
    recording that is used for the backtest. `anonymous` replaces all recorded names with numbers.
    `limits` states those of the provider during a recording of traces, such as `{"provider.concurrency": 8}`.
    """
    renames, given = list((columns or {}).items()), list((limits or {}).items())
    if any(value < 1 for _, value in given):
        raise ValueError("each value of `limits` must be at least 1")

    def imported(files: list[str], name: str | None) -> Imported:
        return Imported(_native.import_files(files, name, renames, zone, holdout, anonymous, _TABLE, given))

    if not hasattr(traces, "columns"):
        files = [fspath(traces)] if isinstance(traces, str | PathLike) else [fspath(one) for one in traces]
        for name in files:
            if not Path(name).exists():
                raise FileNotFoundError(f"{name}: no such file")
        return imported(files, format)
    with TemporaryDirectory(prefix="ceiling-") as folder:
        file = Path(folder) / "jobs.csv"
        _write(traces, file)
        try:
            return imported([fspath(file)], format or "jobs")
        except ValueError as error:
            message = str(error).replace(fspath(file), "the data frame")
            message = message.replace("--column started=BEGAN", 'columns={"started": "BEGAN"}')
            raise ValueError(message) from None


def _write(frame: Any, file: Path) -> None:  # noqa: ANN401
    """Write a data frame as a job log, with durations in seconds."""
    if hasattr(frame, "to_csv"):
        frame = frame.copy()
        if frame.index.names == [None] and hasattr(frame.index, "tz"):
            # Treat an unnamed time index as start times, or as queue times if there is a `started` column.
            frame.index.name = "queued" if "started" in frame.columns else "started"
        for name, kind in frame.dtypes.items():
            if kind.kind == "m":
                frame[name] = frame[name].dt.total_seconds()
        frame.to_csv(file, index=any(name is not None for name in frame.index.names))
    elif hasattr(frame, "write_csv"):
        import polars as pl  # noqa: PLC0415

        frame.with_columns(pl.selectors.duration().dt.total_nanoseconds() / 1e9).write_csv(file)
    else:
        import pyarrow as pa  # noqa: PLC0415
        from pyarrow import csv  # noqa: PLC0415

        for index, column in enumerate(frame.schema):
            if pa.types.is_duration(column.type):
                ns = frame[column.name].cast(pa.duration("ns")).cast(pa.int64())
                seconds = pa.compute.divide(ns.cast(pa.float64()), 1e9)
                frame = frame.set_column(index, column.name, seconds)
        csv.write_csv(frame, file)
