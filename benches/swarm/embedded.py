"""Reads embedded queries from a table, or generates them."""

from __future__ import annotations

import csv
import gzip
import io
import json
import lzma
import re
import zlib
from pathlib import Path
from typing import TYPE_CHECKING, Any, NamedTuple

import numpy as np

from errors import SwarmError

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from numpy.typing import NDArray

GENERATED = "generated"
GENERATED_COUNT = 2000
# The fewest queries that `ceiling import` fits, and the fewest numbered columns that it takes for an embedding.
QUERY_COUNT_MIN, NUMBERED_COUNT_MIN = 50, 8
LABELED_RATIO_MIN = 0.99
# The names under which `ceiling import` finds each column, the best first.
NAMES = {
    "embedding": r"embeddings? vectors? emb vec embed .*embedding values",
    "label": r"labels? answerlabel answerid intent answers? category class",
}


class Query(NamedTuple):
    """An embedding, and the labels of its answer. Two queries have the same answer if they share a label."""

    vector: NDArray[np.float32]
    labels: frozenset[str] = frozenset()


def load(name: str, count: int | None, columns: Mapping[str, str], directory: Path = Path()) -> list[Query]:
    """Return `count` random queries of a table, of several that are joined by `+`, or generated ones."""
    if name == GENERATED:
        return generate(count or GENERATED_COUNT)
    queries = []
    for part in [name] if (directory / name).exists() else name.split("+"):
        for vector, labels in read(directory / part, columns):
            queries.append(Query(vector, frozenset(f"{part}:{label}" for label in labels)))
    if len({len(query.vector) for query in queries}) > 1:
        raise SwarmError(f"{name}: the embeddings have different lengths")
    needed = count or QUERY_COUNT_MIN
    if len(queries) < needed:
        raise SwarmError(f"{name} has {len(queries):,} queries with an embedding, but {needed:,} are needed")
    return [queries[index] for index in np.sort(np.random.default_rng(0).permutation(len(queries))[:count])]


def are_labeled(labels: list[frozenset[str]]) -> bool:
    """Return whether at least 99 % of the queries have a label. Each of the others counts as having its own answer."""
    return sum(map(bool, labels)) >= LABELED_RATIO_MIN * len(labels)


def generate(count: int) -> list[Query]:
    """Return paraphrases of 200 questions of unequal popularity. Pairs of questions resemble each other."""
    random, shape = np.random.default_rng(0), (200, 96)
    themes = random.normal(size=shape)[np.arange(shape[0]) // 2]
    questions = themes + random.uniform(0.15, 1, (shape[0], 1)) * random.normal(size=shape)
    popularity = random.lognormal(size=shape[0])
    asked = random.choice(shape[0], count, p=popularity / popularity.sum())
    vectors = questions[asked] + random.lognormal(-0.5, 0.5, (count, 1)) * random.normal(
        size=(count, shape[1])
    )
    return [
        Query(vector, frozenset([str(label)]))
        for vector, label in zip(vectors.astype(np.float32), asked, strict=True)
    ]


def read(path: Path, columns: Mapping[str, str]) -> list[Query]:
    """Return the queries of one file, or of the public set with this path before `.i8.xz` and `.tsv.xz`."""
    queries = []
    try:
        for number, row in enumerate(rows_of(path), 1):
            try:
                query = query_of(row, columns)
            except (ValueError, TypeError) as error:
                raise SwarmError(f"{path}, query {number}: {error}") from None
            if query is not None:
                queries.append(query)
    except OSError as error:
        raise SwarmError(f"cannot read {error.filename or path}: {error.strerror or error}") from None
    except (ValueError, EOFError, csv.Error, lzma.LZMAError, zlib.error) as error:
        raise SwarmError(f"{path} is not a table of queries: {error}") from None
    if not queries:
        raise SwarmError(f"{path} has no embeddings; name their column with --column embedding=NAME")
    return queries


def rows_of(path: Path) -> Iterator[dict[str, Any]]:
    """Yield the fields of each query in a file."""
    stem = re.sub(r"\.(i8|tsv)\.xz$", "", str(path))
    if Path(f"{stem}.i8.xz").exists():
        values, table = (lzma.decompress(Path(f"{stem}.{end}.xz").read_bytes()) for end in ("i8", "tsv"))
        lines = table.decode().removesuffix("\n").split("\n")
        for vector, line in zip(np.frombuffer(values, np.int8).reshape(len(lines), -1), lines, strict=True):
            yield {"embedding": vector, "label": line.partition("\t")[2]}
        return
    content = path.read_bytes()
    content = gzip.decompress(content) if content.startswith(b"\x1f\x8b") else content
    if content.startswith(b"\x93NUMPY"):
        yield from ({"embedding": vector} for vector in np.atleast_2d(np.load(io.BytesIO(content))))
        return
    text = content.decode("utf-8-sig").strip()
    header = text.partition("\n")[0]
    if text.startswith(("{", "[")):
        yield from json_rows(text)
    elif re.fullmatch(r"[-+.,\deE\s]+", header) and "." in header:
        yield from ({"embedding": line} for line in text.splitlines())
    else:
        csv.field_size_limit(1 << 24)
        yield from csv.DictReader(io.StringIO(text), delimiter=max(",\t;", key=header.count), restkey="")


def json_rows(text: str) -> Iterator[dict[str, Any]]:
    """Yield the objects of a JSON array or of JSON lines, also those in the output of an OpenAI batch."""
    for value in (
        json.loads(text) if text.startswith("[") else map(json.loads, filter(str.strip, text.split("\n")))
    ):
        row = dict(flattened(value)) if isinstance(value, dict) else {"embedding": value}
        yield from row.get("response.body.data") or [row]


def flattened(value: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    """Yield the fields of nested objects under paths such as `metadata.label`."""
    for key, inner in value.items():
        yield from flattened(inner, f"{prefix}{key}.") if isinstance(inner, dict) else [(prefix + key, inner)]


def query_of(row: dict[str, Any], columns: Mapping[str, str]) -> Query | None:
    """Return the query in a row, or `None` if the row has no embedding."""
    values = field(row, "embedding", columns)
    if values is None and "embedding" not in columns:
        numbered = [
            value for key, value in row.items() if re.fullmatch(r"[A-Za-z_]*\d+", key) and value != ""
        ]
        values = numbered if len(numbered) >= NUMBERED_COUNT_MIN else None
    if isinstance(values, str):
        values = re.sub(r"dtype=[\w.]+|[\w.]*\(|[][{}),]", " ", values).split() or None
    if values is None:
        return None
    vector = np.array(values, np.float32)
    if vector.ndim != 1 or not np.isfinite(vector).all() or not vector.any():
        raise ValueError("an embedding must be a list of finite numbers that are not all zero")
    label = field(row, "label", columns)
    if isinstance(label, str) and label.startswith("["):
        label = [part.strip(" '\"") for part in label.strip("[]").split(",")]
    labels = label if isinstance(label, list) else str("" if label is None else label).split("|")
    return Query(vector, frozenset(str(one).strip() for one in labels) - {""})


def field(row: dict[str, Any], column: str, columns: Mapping[str, str]) -> Any:  # noqa: ANN401
    """Return the value of a column, under the name that the user has given or under a usual one."""
    if column in columns:
        return row.get(columns[column]) if columns[column] else None
    plain = {re.sub(r".*\.|[\W_]", "", key).lower(): key for key in row if not key[-1:].isdigit()}
    found = (
        key for name in NAMES[column].split() for known, key in plain.items() if re.fullmatch(name, known)
    )
    return row.get(next(found, "no column"))
