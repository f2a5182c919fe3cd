"""Compare look-up times in a router of 100,000 outcomes with those in an exact-match dictionary.

    python benches/router/router.py

The dictionary is the design from "The Coordination Ceiling in Agentic AI" (dev.to, 2026-04-13). It keys outcomes by
the SHA-256 of their context, and merges the five with the highest confidence.
"""

import hashlib
import random
import time
from collections.abc import Callable
from typing import Any

import ceiling

PACKETS = 100_000
LOOKUPS = 20_000
WORDS = [
    f"{a}{b}"
    for a in ("in", "re", "con", "de", "per", "sub", "trans")
    for b in ("voice", "port", "form", "duct", "late")
]


class Dictionary:
    """Outcomes keyed by the hash of their whole context."""

    def __init__(self) -> None:
        """Create an empty dictionary."""
        self.outcomes: dict[str, list[tuple[float, dict[str, Any]]]] = {}

    def key(self, context: str) -> str:
        """Return the hash key of a context."""
        return hashlib.sha256(context.encode()).hexdigest()[:16]

    def emit(
        self, _agent: str, context: str, _summary: str, confidence: float, learned: dict[str, Any]
    ) -> None:
        """Store an outcome."""
        self.outcomes.setdefault(self.key(context), []).append((confidence, learned))

    def synthesize(self, context: str) -> dict[str, Any]:
        """Merge the five outcomes with the highest confidence."""
        known = sorted(self.outcomes.get(self.key(context), []), key=lambda one: -one[0])[:5]
        merged: dict[str, Any] = {}
        for _, learned in reversed(known):
            merged.update(learned)
        confidence = sum(one for one, _ in known) / max(len(known), 1)
        return {"peer_confidence": confidence, "synthesis": merged} if known else {}


def measure(name: str, emit: Callable[..., object], synthesize: Callable[[str], object]) -> None:
    """Fill a store, query it, and print the mean emit time and the look-up percentiles."""
    draw = random.Random(1)
    contexts = [" ".join(draw.choices(WORDS, k=12)) for _ in range(PACKETS)]
    began = time.perf_counter()
    for number, context in enumerate(contexts):
        emit(f"agent {number % 1000}", context, "done", draw.random(), {"depth": number})
    emitted = (time.perf_counter() - began) / PACKETS
    times = []
    for context in draw.choices(contexts, k=LOOKUPS):
        began = time.perf_counter()
        synthesize(context)
        times.append(time.perf_counter() - began)
    times.sort()
    p50, p99 = (1e6 * times[int(quantile * LOOKUPS)] for quantile in (0.5, 0.99))
    print(f"{name:<12} emit {1e6 * emitted:6.1f} us   look-up p50 {p50:6.1f} us, p99 {p99:6.1f} us")


def main() -> None:
    """Measure the router and the dictionary."""
    router, dictionary = ceiling.OutcomeRouter(), Dictionary()
    measure("router", router.emit, router.synthesize)
    measure("dictionary", dictionary.emit, dictionary.synthesize)


if __name__ == "__main__":
    main()
