"""Tables of results."""

from __future__ import annotations

from html import escape
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pandas as pd
    import polars as pl
    import pyarrow as pa

    from ceiling import _native

_ROWS_SHOWN = 30
_TYPES = {"text": "string", "number": "float64", "count": "Int64", "truth": "bool"}


class Table:
    """A result table that converts to pandas, polars and Arrow with its column types."""

    def __init__(self, table: _native.Table) -> None:
        """Copy the data of a native table."""
        self._columns = table.columns()
        self._legend = table.legend()
        self._csv = table.to_csv()

    @property
    def columns(self) -> list[str]:
        """The column names. The name of a numeric column includes its unit."""
        return [name for name, *_ in self._legend]

    @property
    def units(self) -> dict[str, str]:
        """The unit of each numeric column; `1` for dimensionless ones."""
        return {name: unit for name, _, unit, _ in self._legend if unit}

    @property
    def meanings(self) -> dict[str, str]:
        """A one-sentence description of each column."""
        return {name: meaning for name, _, _, meaning in self._legend}

    def to_dict(self) -> dict[str, list[Any]]:
        """Return the columns as lists. Missing values are `None`."""
        return {name: list(values) for name, values in self._columns.items()}

    def to_arrow(self) -> pa.Table:
        """Convert to an Arrow table."""
        import pyarrow as pa  # noqa: PLC0415

        columns = self._columns
        types = {"text": pa.string(), "number": pa.float64(), "count": pa.int64(), "truth": pa.bool_()}
        arrays = {name: pa.array(columns[name], types[kind]) for name, kind, *_ in self._legend}
        return pa.table(arrays)

    def to_pandas(self) -> pd.DataFrame:
        """Convert to a pandas data frame."""
        import pandas as pd  # noqa: PLC0415

        columns = self._columns
        series = {name: pd.Series(columns[name], dtype=_TYPES[kind]) for name, kind, *_ in self._legend}
        return pd.DataFrame(series)

    def to_polars(self) -> pl.DataFrame:
        """Convert to a polars data frame."""
        import polars as pl  # noqa: PLC0415

        types = {"text": pl.String, "number": pl.Float64, "count": pl.Int64, "truth": pl.Boolean}
        schema = {name: types[kind] for name, kind, *_ in self._legend}
        return pl.DataFrame(self._columns, schema=schema)

    def to_csv(self) -> bytes:
        """Return the table as CSV, exactly as the command writes it."""
        return self._csv

    def __arrow_c_stream__(self, requested_schema: object = None) -> object:
        """Export the table through the Arrow PyCapsule interface."""
        return self.to_arrow().__arrow_c_stream__(requested_schema)

    def __len__(self) -> int:
        """Return the number of rows."""
        return len(next(iter(self._columns.values()), []))

    def __repr__(self) -> str:
        """Return the numbers of rows and columns."""
        return f"<Table: {len(self)} rows, {len(self.columns)} columns>"

    def _repr_html_(self) -> str:
        columns = self.to_dict()
        shown = {
            name: values for name, values in columns.items() if any(value is not None for value in values)
        }
        head = "".join(f"<th>{escape(name)}</th>" for name in shown)
        rows = list(zip(*shown.values(), strict=True))
        body = "".join(
            f"<tr>{''.join(f'<td>{escape(_shown(value))}</td>' for value in row)}</tr>"
            for row in rows[:_ROWS_SHOWN]
        )
        more = f"<p>and {len(rows) - _ROWS_SHOWN} more rows</p>" if len(rows) > _ROWS_SHOWN else ""
        return f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>{more}"


def _shown(value: object) -> str:
    if value is None:
        return ""
    return f"{value:.4g}" if isinstance(value, float) else str(value)
