"""Write data frames and Parquet files as text that the import reads: CSV, or JSON lines for nested columns."""

from __future__ import annotations

import json
import math
from datetime import timedelta
from typing import TYPE_CHECKING, Any, BinaryIO

if TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path


def is_parquet(path: Path) -> bool:
    """Return whether a regular file starts like Parquet."""
    if not path.is_file():
        return False
    with path.open("rb") as file:
        return file.read(5) == b"PAR1\x15"


def convert_parquet(source: Path, target: Path) -> None:
    """Convert a Parquet file in batches, so that it is never in memory as a whole."""
    try:
        from pyarrow import parquet  # noqa: PLC0415
    except ImportError:
        raise ValueError(f"{source}: reading Parquet needs pyarrow; run `pip install pyarrow`") from None
    with parquet.ParquetFile(source) as table, target.open("wb") as file:
        for batch in table.iter_batches(batch_size=4096):
            _write_arrow(batch, file)


def write_frame(frame: Any, target: Path) -> None:  # noqa: ANN401
    """Write a pandas or polars data frame or an Arrow table, with durations in seconds."""
    with target.open("wb") as file:
        if hasattr(frame, "to_csv"):
            _write_pandas(frame, file)
        elif not hasattr(frame, "write_csv"):
            _write_arrow(frame, file)
        elif any(kind.is_nested() for kind in frame.dtypes):
            _write_rows(frame.iter_rows(named=True), file)
        else:
            import polars as pl  # noqa: PLC0415

            frame.with_columns(pl.selectors.duration().dt.total_nanoseconds() / 1e9).write_csv(file)


def _write_pandas(frame: Any, file: BinaryIO) -> None:  # noqa: ANN401
    frame = frame.copy()
    if frame.index.names == [None] and hasattr(frame.index, "tz"):
        # Treat an unnamed time index as start times, or as queue times if there is a `started` column.
        frame.index.name = "queued" if "started" in frame.columns else "started"
    for index, kind in enumerate(frame.dtypes):
        column = frame.iloc[:, index]
        if kind.kind == "m":
            frame.isetitem(index, column.dt.total_seconds())
        elif kind.name == "object":
            frame.isetitem(index, column.map(_cell))
    frame.to_csv(file, index=any(name is not None for name in frame.index.names))


def _cell(value: object) -> object:
    is_nested = isinstance(value, dict | list) or getattr(value, "ndim", 0) > 0
    return json.dumps(_plain(value)) if is_nested else value


def _write_arrow(table: Any, file: BinaryIO) -> None:  # noqa: ANN401
    import pyarrow as pa  # noqa: PLC0415
    from pyarrow import compute, csv  # noqa: PLC0415

    for index, column in enumerate(table.schema):
        if pa.types.is_duration(column.type):
            ns = table[index].cast(pa.duration("ns")).cast(pa.int64())
            table = table.set_column(
                index, column.name, compute.divide(ns.cast(pa.float64(), safe=False), 1e9)
            )
    if any(pa.types.is_nested(column.type) for column in table.schema):
        # Arrow returns a map as a list of pairs.
        maps = [column.name for column in table.schema if pa.types.is_map(column.type)]
        _write_rows((row | {name: dict(row[name] or ()) for name in maps} for row in table.to_pylist()), file)
    else:
        csv.write_csv(table, file, csv.WriteOptions(include_header=file.tell() == 0))


def _write_rows(rows: Iterable[dict[str, Any]], file: BinaryIO) -> None:
    file.writelines(json.dumps(_plain(row)).encode() + b"\n" for row in rows)


def _plain(value: object) -> object:
    """Return a value that JSON can represent. JSON has no NaN."""
    if isinstance(value, dict):
        return {str(key): _plain(inner) for key, inner in value.items()}
    if isinstance(value, list | tuple):
        return [_plain(inner) for inner in value]
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, float):
        return value if math.isfinite(value) else None
    if value is None or isinstance(value, str | int):
        return value
    return _plain(value.tolist()) if hasattr(value, "tolist") else str(value)
