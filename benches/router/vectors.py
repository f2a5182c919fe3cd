"""Compare lookups in a `VectorRouter` of 100,000 outcomes with a full scan in numpy, on one thread.

    python benches/router/vectors.py

Both get the same queries, and take turns every 50 queries. The scan is one product of a `float32` matrix with the
query. With `CEILING_DATA`, the benchmark also uses real embeddings: see "Public data" in tests/README.md.
"""

import lzma
import os
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from statistics import median
from typing import Any, TypeAlias

os.environ["OPENBLAS_NUM_THREADS"] = "1"

import numpy as np
from numpy.typing import NDArray

import ceiling

Vectors: TypeAlias = NDArray[np.float32]

OUTCOMES = 100_000
QUERIES = 500
DIMENSION = 384
TURN = 50
DRAWS = np.random.default_rng(1)


def unit(vectors: NDArray[Any]) -> Vectors:
    """Scale each row to length 1."""
    return np.asarray(vectors / np.linalg.norm(vectors, axis=1, keepdims=True), dtype=np.float32)


def random_vectors(count: int) -> Vectors:
    """Return uniformly distributed directions."""
    return unit(DRAWS.standard_normal((count, DIMENSION), dtype=np.float32))


def moved(vectors: Vectors, cosine_min: float) -> Vectors:
    """Move each vector in a random direction, to a cosine between `cosine_min` and 1."""
    cosines = DRAWS.uniform(cosine_min, 1, (len(vectors), 1))
    return unit(cosines * vectors + np.sqrt(1 - cosines**2) * random_vectors(len(vectors)))


def data_sets() -> Iterator[tuple[str, Vectors, Vectors, list[float]]]:
    """Yield a name, the stored vectors, the queries and the thresholds."""
    stored = random_vectors(OUTCOMES)
    yield "random", stored, moved(stored[:QUERIES], 0.7), [0.75, 0.85, 0.95]
    # As with many models, unrelated texts have a cosine of 0.8.
    stored = unit(stored + 2 * random_vectors(1))
    yield "narrow cone", stored, moved(stored[:QUERIES], 0.9), [0.95]
    if "CEILING_DATA" not in os.environ:
        return
    for name in ("banking77", "bing"):
        content = lzma.decompress((Path(os.environ["CEILING_DATA"]) / f"queries/{name}.i8.xz").read_bytes())
        real = unit(DRAWS.permutation(np.frombuffer(content, np.int8).reshape(-1, DIMENSION)))
        # A set has only 5,000 queries, so the store has about 22 moved copies of each that is not asked.
        stored = moved(DRAWS.choice(real[QUERIES:], OUTCOMES), 0.9)
        yield name, stored, real[:QUERIES], [0.75, 0.85, 0.95]


def durations(lookup: Callable[[Vectors], object], queries: Vectors) -> Iterator[float]:
    """Yield the CPU time of each lookup, in seconds."""
    for query in queries:
        began = time.thread_time()
        lookup(query)
        yield time.thread_time() - began


def measure(name: str, stored: Vectors, queries: Vectors, threshold: float) -> None:
    """Print the mean times, and how many of the scan's best matches and of all its matches the router finds."""
    router = ceiling.VectorRouter(cosine=threshold, capacity=OUTCOMES)
    began = time.thread_time()
    for index, vector in enumerate(stored):
        router.emit("agent", str(index), "done", 0.9, vector=vector)
    emit = (time.thread_time() - began) / OUTCOMES
    ours: list[float] = []
    scans: list[float] = []
    for turn in np.split(queries, QUERIES // TURN):
        ours += durations(router.lookup, turn)
        scans += durations(lambda query: (stored @ query).argmax(), turn)
    best: list[bool] = []
    found = total = 0
    for query, cosines in zip(queries, queries @ stored.T, strict=True):
        matches = set(np.flatnonzero(cosines >= threshold).tolist())
        total += len(matches)
        found += len(matches & {int(match.key) for match in router.peers(query, OUTCOMES)})
        if matches:
            match = router.lookup(query)
            best.append(match is not None and match.similarity >= cosines.max() - 1e-6)
    print(
        f"{name:<12} {threshold:.2f}  emit {1e6 * emit:3.0f} us  lookup {1e6 * np.mean(ours):4.0f} us "
        f"(median {1e6 * median(ours):4.0f})  scan {1e6 * np.mean(scans):5.0f} us  "
        f"{sum(scans) / sum(ours):4.1f} times as fast  best {sum(best)} of {len(best)}  all {found} of {total}"
    )


def main() -> None:
    """Measure each data set at each of its thresholds."""
    for name, stored, queries, thresholds in data_sets():
        for threshold in thresholds:
            measure(name, stored, queries, threshold)


if __name__ == "__main__":
    main()
