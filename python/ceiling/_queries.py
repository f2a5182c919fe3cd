"""Measure how often a user's queries match, and fit a scenario to them."""

from __future__ import annotations

import json
from array import array
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import cache, cached_property
from os import PathLike, fspath
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any

from ceiling import _native
from ceiling._frames import convert_parquet, is_parquet, write_frame
from ceiling._signals import signals_deferred
from ceiling._study import Study

if TYPE_CHECKING:
    from collections.abc import Callable

    from ceiling._import import Frame

_NEXT = "\nTo estimate the wrong hits, judge `pairs`, and pass the judgements to `judged`.\n"


@dataclass(frozen=True)
class QueryPair:
    """A query, and the stored query whose answer it would reuse."""

    id: str
    """Identifies both queries by their contents."""
    indexes: tuple[int, int]
    """Their positions in the input, starting at 0."""
    texts: tuple[str, str]
    """Their texts; empty if the input has none."""


class ImportedQueries:
    """The hits and wrong hits of a sample of queries, their forecast, and a scenario with such queries."""

    def __init__(self, fitted: _native.FittedQueries) -> None:
        """Wrap the native fit."""
        self._fitted = fitted

    @cached_property
    def study(self) -> Study:
        """The fitted scenario, ready to run."""
        return Study(_native.Study("queries", self.scenario))

    @property
    def scenario(self) -> str:
        """The scenario as TOML. It has no text of a query."""
        return self._fitted.scenario()

    @property
    def report(self) -> dict[str, Any]:
        """The results, as in the command's `import.json`. An unknown value is `None`."""
        report: dict[str, Any] = json.loads(self._fitted.report())
        return report

    @property
    def pairs(self) -> list[QueryPair]:
        """Up to 50 random hits between different queries, for you to judge."""
        return [QueryPair(*pair) for pair in self._fitted.pairs()]

    def judged(self, judgements: Mapping[QueryPair, bool] | str | PathLike[str]) -> ImportedQueries:
        """Return a new fit, whose wrong hits are estimated from your judgements of `pairs`.

        `judgements` says whether the queries of each pair have the same answer, or is the file of `save_pairs`
        with its column `same_answer` filled in.
        """
        if isinstance(judgements, str | PathLike):
            return ImportedQueries(self._fitted.with_judged_file(_existing(judgements)))
        if not judgements:
            raise ValueError("no pair is judged")
        if any(is_same not in {True, False} for is_same in judgements.values()):
            raise TypeError("each judgement must be True or False; omit the pairs that you cannot judge")
        entries = [(pair.id, bool(is_same)) for pair, is_same in judgements.items()]
        return ImportedQueries(self._fitted.with_judgements(entries))

    def save(self, path: str | PathLike[str], *, force: bool = False) -> Study:
        """Write the scenario to `path`, and return its study.

        Raises `FileExistsError` if the file exists, unless `force` is set.
        """
        target = Path(path)
        if target.suffix.lower() != ".toml":
            raise ValueError(f"{target} is not a valid name for a scenario file; use the extension .toml")
        with signals_deferred():
            self._fitted.save(target, force)
        return Study(target)

    def save_pairs(self, path: str | PathLike[str], *, force: bool = False) -> None:
        """Write `pairs` as CSV, with their texts and an empty column `same_answer`.

        Raises `FileExistsError` if the file exists, unless `force` is set.
        """
        with signals_deferred():
            self._fitted.save_pairs(path, force)

    def __str__(self) -> str:
        """Return the summary that `ceiling import` prints."""
        return self._fitted.text() + (_NEXT if self._fitted.needs_judgements() and self.pairs else "")

    __repr__ = __str__


def import_queries(
    queries: Iterable[str] | str | PathLike[str] | Frame,
    *,
    embed: Callable[[str], Iterable[float]] | None = None,
    embeddings: Iterable[Iterable[float]] | None = None,
    labels: Iterable[object] | None = None,
    columns: Mapping[str, str] | None = None,
) -> ImportedQueries:
    """Measure how often queries match earlier ones, and fit a scenario to them, as `ceiling import` does.

    `queries` are texts, with their repeats. `embed` returns the vector of one text; it is called once for each
    different text in a random sample of at most 10,000. Or pass `embeddings`, with one vector for each text.
    `labels` has the label of each text's answer, a list of labels, or `None`. Without labels, wrong hits are unknown.

    `queries` may instead be a data frame or a file, also Parquet, with the columns `embedding`, `text` and `label`.
    `columns` maps those names to its own, such as `{"label": "intent"}`.
    """
    if isinstance(queries, str | PathLike) or hasattr(queries, "columns"):
        if not (embed is None and embeddings is None and labels is None):
            raise TypeError("with `embed`, `embeddings` or `labels`, pass a list or a column of texts")
        return ImportedQueries(_fit_table(queries, columns or {}))
    if columns is not None:
        raise TypeError("`columns` applies to a data frame or a file, not to texts")
    texts = list(queries)
    if embed is not None and embeddings is None:
        # An array takes a quarter of the memory of a list.
        embedded = cache(lambda text: _vector(embed(text)))
        return ImportedQueries(_fit_texts(texts, lambda index: embedded(texts[index]), labels))
    if embeddings is not None and embed is None:
        vectors = _one_for_each(texts, embeddings, "embeddings")
        return ImportedQueries(_fit_texts(texts, lambda index: _vector(vectors[index]), labels))
    raise TypeError("texts need either `embed` or `embeddings`")


def _fit_texts(
    texts: list[str], vector_at: Callable[[int], array[float]], labels: Iterable[object] | None
) -> _native.FittedQueries:
    for index, text in enumerate(texts):
        if not isinstance(text, str):
            raise TypeError(f"the query at index {index} is a {type(text).__name__}, not a text")
    given = [None] * len(texts) if labels is None else _one_for_each(texts, labels, "labels")
    rows = (
        (index, vector_at(index).tolist(), _encodable(texts[index]), _labels(given[index]))
        for index in _native.sampled_rows(len(texts))
    )
    return _native.FittedQueries.of_rows(rows, len(texts))


def _one_for_each(texts: list[str], values: Iterable[object], name: str) -> list[object]:
    # Iterating over these would give characters, keys or the names of columns.
    if isinstance(values, str | Mapping) or hasattr(values, "columns"):
        raise TypeError(f"`{name}` must be a list, a column or an array, not a {type(values).__name__}")
    entries = list(values)
    if len(entries) != len(texts):
        raise ValueError(f"there are {len(texts)} texts, but {len(entries)} {name}")
    return entries


def _vector(values: Any) -> array[float]:  # noqa: ANN401
    try:
        entries = list(values.tolist() if hasattr(values, "tolist") else values)
        # Many models return a batch with one vector.
        return array("d", entries[0] if len(entries) == 1 else entries)
    except TypeError:
        raise TypeError("an embedding must be one vector of numbers, such as [0.12, -0.03, 0.4]") from None


def _labels(value: object) -> list[str]:
    if isinstance(value, Iterable) and not isinstance(value, str | bytes | Mapping):
        return [label for inner in value for label in _labels(inner)]
    return [] if value is None else [_encodable(str(value))]


def _encodable(text: str) -> str:
    """Replace half of a surrogate pair, which a log may have where it cut a text."""
    return text.encode(errors="replace").decode()


def _fit_table(table: object, columns: Mapping[str, str]) -> _native.FittedQueries:
    with TemporaryDirectory(prefix="ceiling-") as directory:
        file = Path(directory) / "queries"
        if not isinstance(table, str | PathLike):
            name = "the data frame"
            write_frame(table, file)
        elif is_parquet(_existing(table)):
            name = fspath(table)
            convert_parquet(Path(table), file)
        else:
            name, file = fspath(table), Path(table)
        try:
            return _native.FittedQueries.of_file(file, list(columns.items()))
        except ValueError as error:
            message = str(error).replace("--column embedding=NAME", 'columns={"embedding": "NAME"}')
            raise ValueError(message.replace(fspath(file), name)) from None


def _existing(path: str | PathLike[str]) -> Path:
    if not Path(path).exists():
        raise FileNotFoundError(f"{fspath(path)}: no such file")
    return Path(path)
