"""Extrapolates the hits of a sample of queries in a straight line over the logarithm of their number."""

import lzma
import math
import random
import sys
from array import array
from collections import defaultdict
from collections.abc import Iterator, Sequence
from statistics import fmean
from typing import NamedTuple

from formulas_for.data import ROOT, public, rows, where

DIMENSION = 384
THRESHOLDS = (0.75, 0.8, 0.85, 0.9, 0.95)
ORDER_COUNT = 8
# Dot products lie within about ± 10,000, so with this offset each fits 16 unsigned bits.
OFFSET = 1 << 15
CACHE_SAMPLE_COUNT = 1000
CACHE_RATE_HZ = 20


class Query(NamedTuple):
    """Two queries have the same answer if their labels overlap."""

    labels: frozenset[str]
    embedding: Sequence[int]


class Rates(NamedTuple):
    """The fraction of the queries that hit, and the fraction of the hits that are wrong."""

    hit_ratio: float
    wrong_ratio: float | None


def read(name: str) -> list[Query]:
    """Read a public set of queries."""
    table, data = (lzma.decompress(public(f"queries/{name}.{end}.xz").read_bytes()) for end in ("tsv", "i8"))
    numbers = array("b", data)
    return [
        Query(frozenset(line.partition("\t")[2].split("|")), numbers[DIMENSION * at : DIMENSION * (at + 1)])
        for at, line in enumerate(table.decode().splitlines())
    ]


def dot_products(queries: list[Query]) -> Iterator[Sequence[int]]:
    """Yield the dot products of each query with all. One long integer holds a dimension of all, which is fast."""
    zero = int.from_bytes(array("H", [OFFSET] * len(queries)), sys.byteorder)
    dimensions = [
        int.from_bytes(array("H", [OFFSET + value for value in values]), sys.byteorder) - zero
        for values in zip(*(query.embedding for query in queries), strict=True)
    ]
    for query in queries:
        sums: dict[int, int] = defaultdict(int)
        for value, dimension in zip(query.embedding, dimensions, strict=True):
            sums[value] += dimension
        total = zero + sum(value * part for value, part in sums.items())
        yield array("H", total.to_bytes(2 * len(queries), sys.byteorder))


class Cache:
    """Replays queries. A query reuses the nearest stored outcome, or is solved and stored."""

    def __init__(self, queries: list[Query]) -> None:
        self.queries = queries
        lengths = [math.hypot(*query.embedding) for query in queries]
        least = OFFSET + int(THRESHOLDS[0] * min(lengths) ** 2)
        self.cosines = [
            {at: (dot - OFFSET) / length / lengths[at] for at, dot in enumerate(dots) if dot >= least}
            for length, dots in zip(lengths, dot_products(queries), strict=True)
        ]

    def replay(self, order: Sequence[int], threshold: float, lifetime: int | None = None) -> list[bool]:
        """Return for each hit whether it is wrong. With a `lifetime` in arrivals, the first half only warms up."""
        stored: set[int] = set()
        hits = []
        for position, index in enumerate(order):
            if lifetime and position > lifetime:
                stored.discard(order[position - lifetime - 1])
            cosines = self.cosines[index]
            nearest = max(cosines.keys() & stored, key=cosines.__getitem__, default=None)
            if nearest is None or cosines[nearest] < threshold:
                stored.add(index)
            elif not lifetime or position >= len(order) // 2:
                hits.append(self.queries[index].labels.isdisjoint(self.queries[nearest].labels))
        return hits

    def rates(self, indices: Sequence[int], count: int, threshold: float) -> Rates:
        """Average the replays of `count` of these queries in several random orders."""
        orders = (random.Random(seed).sample(indices, count) for seed in range(ORDER_COUNT))
        hits = [is_wrong for order in orders for is_wrong in self.replay(order, threshold)]
        return Rates(len(hits) / ORDER_COUNT / count, fmean(hits) if hits else None)


def extrapolated(half_ratio: float, whole_ratio: float, factor: float) -> float:
    """Add the gain of the last doubling for each further doubling."""
    return min(1, whole_ratio + (whole_ratio - half_ratio) * math.log2(factor))


def fitted() -> Iterator[str]:
    """Forecast each set from each tenth of it, in two random splits. The wrong hits are those of the sample."""
    sets = {name: read(name) for name in ("banking77", "clinc150", "nq", "bing")}
    sets["bing and nq"] = sets["bing"][::2] + sets["nq"][::2]
    for name, queries in sets.items():
        cache = Cache(queries)
        indices = range(len(queries))
        count = len(queries) // 10
        splits = [random.Random(seed).sample(indices, len(indices)) for seed in range(2)]
        samples = [split[start : start + count] for split in splits for start in indices[::count]]
        hit_errors = []
        wrong_errors = []
        for threshold in THRESHOLDS:
            real = cache.rates(indices, len(indices), threshold)
            for sample in samples:
                half, whole = (cache.rates(sample, size, threshold) for size in (count // 2, count))
                hit_errors.append(abs(extrapolated(half.hit_ratio, whole.hit_ratio, 10) - real.hit_ratio))
                if whole.wrong_ratio is not None and real.wrong_ratio is not None:
                    wrong_errors.append(abs(whole.wrong_ratio - real.wrong_ratio))
        wrong = (
            "no labels" if "bing" in name else f"{100 * fmean(wrong_errors):.1f} in {len(wrong_errors)} cases"
        )
        yield f"{name}: mean error in points of hits {100 * fmean(hit_errors):.1f}, of wrong hits {wrong}"


def semantic_cache() -> Iterator[str]:
    """Replay the sample with lifetimes of 250 and 500 arrivals, and extrapolate to the lifetime of each case."""
    measured, simulated = (
        rows(ROOT / f"benches/semantic_cache/{end}.csv") for end in ("measured", "forecast")
    )
    order = range(CACHE_SAMPLE_COUNT)
    count = CACHE_SAMPLE_COUNT // 2
    errors = defaultdict(list)
    for name in ("banking77", "clinc150"):
        cache = Cache(read(name)[:CACHE_SAMPLE_COUNT])
        for real, ours in zip(where(measured, queries=name), where(simulated, queries=name), strict=True):
            half, whole = (cache.replay(order, float(real["threshold"]), one) for one in (count // 2, count))
            factor = int(real["lifetime_s"]) * CACHE_RATE_HZ / count
            hit_ratio = extrapolated(len(half) / count, len(whole) / count, factor)
            formula = {"reuse_ratio": hit_ratio, "wrong_by_reuse_ratio": hit_ratio * fmean(whole)}
            for key, ratio in formula.items():
                errors[f"{key}, formula"].append(100 * (ratio - float(real[key])))
                errors[f"{key}, simulator"].append(100 * (float(ours[key]) - float(real[key])))
    for key, points in errors.items():
        yield f"{key}: {min(points):+.1f} to {max(points):+.1f} points, mean size {fmean(map(abs, points)):.1f}"
