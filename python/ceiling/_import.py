"""Build a study from a recording of a real system."""

from __future__ import annotations

import json
from contextlib import contextmanager
from os import PathLike, fspath
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any, Protocol

from ceiling import _native
from ceiling._directory import Directory
from ceiling._frames import convert_parquet, is_parquet, write_frame
from ceiling._signals import signals_deferred
from ceiling._stated import stated
from ceiling._study import Study

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Mapping, Sequence
    from typing import TypeAlias

    from ceiling._stated import Stated

    Traces: TypeAlias = "str | PathLike[str] | Iterable[str | PathLike[str]] | Frame"


_HOLDOUT = 1 / 3
_COLUMNS = 'columns={"started": "BEGAN", "ended": "DONE"}'


class Frame(Protocol):
    """A pandas or polars data frame, or an Arrow table."""

    @property
    def columns(self) -> Any:  # noqa: ANN401
        """The columns, or their names."""


class Imported:
    """An imported system: its scenario, and how well the scenario predicts the held-out data."""

    def __init__(self, imported: _native.Imported, *, no_other_limits: bool = False) -> None:
        """Wrap the native import result."""
        self._imported = imported
        self._no_other_limits = no_other_limits
        directory = Directory()
        path = directory.path / "scenario.toml"
        imported.save(path, self.scenario, force=False)
        self.study = Study(path, _needs=directory)
        """The imported scenario, ready to run."""

    @property
    def scenario(self) -> str:
        """The scenario as TOML, with comments that give each value's source and sample size."""
        statement = "no_other_limits = true\n" if self._no_other_limits else ""
        return self._imported.scenario().replace("\n[origin]\n", f"\n[origin]\n{statement}")

    @property
    def report(self) -> dict[str, Any]:
        """The measured parameters, assumptions and backtest, as in the command's `import.json`."""
        report: dict[str, Any] = json.loads(self._imported.report())
        return report

    def save(self, path: str | PathLike[str], *, force: bool = False) -> Study:
        """Write the scenario to `path`, with its table and its timeline next to it, and return its study.

        Raises `FileExistsError` if one of the files exists. `force` replaces a scenario, and the
        table and timeline of an earlier import, but no other file.
        """
        target = Path(path)
        if target.suffix.lower() != ".toml":
            raise ValueError(f"{target} is not a valid name for a scenario file; use the extension .toml")
        with signals_deferred():
            self._imported.save(target, self.scenario, force)
        return Study(target)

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
    holdout: float = _HOLDOUT,
    anonymous: bool = False,
    limits: Mapping[str, int | str] | None = None,
    workers: int | None = None,
    pools: Mapping[str, int] | None = None,
    sampled: float | None = None,
    no_other_limits: bool = False,
) -> Imported:
    """Build a scenario from files, or from a data frame with one row per job or span, as `ceiling import` does.

    Unlike the command, it also reads Parquet files, if pyarrow is installed.
    `columns` maps standard column names to those of the job log, such as `{"started": "began_at"}`.
    `zone` is the time zone of timestamps that have none. `holdout` is the fraction at the end of the
    recording that is used for the backtest. `anonymous` replaces all recorded names with numbers.
    `limits` states those of the provider during a recording of traces, such as `{"provider.concurrency": 8}`,
    and takes the other keys of `ceiling import --set` too, such as `{"model.timeout": "60 s"}`.
    `workers` is the number of workers, each of which runs one request or job at a time. `pools` has the most spans
    of a name that run at once, such as `{"SELECT documents": 10}`; commas separate names that share a pool.
    `sampled` is the fraction of the traces that was recorded, if the spans do not state it.
    `no_other_limits` states that the known limits are all, so that a load that was never seen can be supported.
    """
    statements = stated(workers, pools, sampled)
    renames = list((columns or {}).items())
    given = [(key, str(value)) for key, value in (limits or {}).items()]
    if any(not isinstance(value, str) and value < 1 for value in (limits or {}).values()):
        raise ValueError("each value of `limits` must be at least 1")
    with _text_files(traces) as files:
        imported = _native.import_files(
            files, format, renames, zone, holdout, anonymous, given, statements, overrides=[]
        )
        return Imported(imported, no_other_limits=no_other_limits)


def import_for_plan(traces: Traces, statements: Stated, overrides: Sequence[str]) -> Imported:
    """Import with the default options, and with those of a plan's `overrides` that describe the recording."""
    with _text_files(traces) as files:
        imported = _native.import_files(
            files,
            None,
            [],
            None,
            _HOLDOUT,
            anonymous=False,
            limits=[],
            stated=statements,
            overrides=overrides,
        )
        return Imported(imported)


@contextmanager
def _text_files(traces: Traces) -> Iterator[list[str]]:
    """Provide the files that the import reads, and give them their original names in its errors."""
    with TemporaryDirectory(prefix="ceiling-") as directory:
        # The text files that stand for frames and Parquet files, and their names in errors.
        names: dict[str, str] = {}
        if hasattr(traces, "columns"):
            files = [fspath(Path(directory) / "frame")]
            write_frame(traces, Path(files[0]))
            names[files[0]] = "the data frame"
        else:
            files = _files([traces] if isinstance(traces, str | PathLike) else traces)
            for index, name in enumerate(files):
                if is_parquet(Path(name)):
                    files[index] = fspath(Path(directory) / f"{index}.table")
                    convert_parquet(Path(name), Path(files[index]))
                    names[files[index]] = name
        try:
            yield files
        except ValueError as error:
            message = str(error).replace("--column started=BEGAN --column ended=DONE", _COLUMNS)
            for file, name in names.items():
                message = message.replace(file, name)
            raise ValueError(message) from None


def _files(paths: Iterable[str | PathLike[str]]) -> list[str]:
    """Check that the paths exist, and add the Parquet files in the directories among them."""
    files: list[str] = []
    for path in map(Path, paths):
        if not path.exists() and path != Path("-"):
            raise FileNotFoundError(f"{path}: no such file")
        below = sorted(path.rglob("[!._]*")) if path.is_dir() else []
        tables = [fspath(file) for file in below if file.suffix == ".parquet" and file.is_file()]
        has_others = any(file.suffix in {".csv", ".gz", ".json", ".jsonl", ".zst"} for file in below)
        files += [*tables, fspath(path)] if has_others or not tables else tables
    return files
