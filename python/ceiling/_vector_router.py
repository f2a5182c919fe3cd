"""The router that matches problems by the cosine of their embeddings, and the choice of its threshold."""

from __future__ import annotations

import os
from array import array
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import TYPE_CHECKING, Any, SupportsFloat, TypeAlias

from ceiling import _native
from ceiling._signals import signals_deferred

if TYPE_CHECKING:
    from ceiling._native import Match, VectorOutcome

Vector: TypeAlias = Iterable[SupportsFloat]
Embed: TypeAlias = Callable[[str], Vector]
Pair: TypeAlias = tuple[float, bool] | tuple[str | Vector, str | Vector, bool]

_DIMENSION_MAX = 65_536


class VectorRouter:
    """Shares outcomes among agents, and matches their problems by the cosine of the embeddings.

    Call `lookup` before working on a problem, and `emit` afterward. Each outcome belongs to a `scope`, such as a
    tenant, and only lookups in that scope find it. The router is safe for threads and coroutines.
    """

    def __init__(
        self,
        embed: Embed | None = None,
        *,
        cosine: float,
        capacity: int = 100_000,
        time_to_live: float | None = None,
        model: str = "",
    ) -> None:
        """Create an empty router.

        Args:
            embed: A function from a text to its embedding. Without it, pass a vector to each call.
            cosine: The minimum similarity of a match, from 0 to 1. Choose it with `pick_threshold`.
            capacity: The maximum number of outcomes in all scopes. A full router evicts the least recently used
                outcome of its largest scope.
            time_to_live: The age in seconds at which an outcome expires.
            model: The name of the embedding model. Files and messages with another name are rejected.

        """
        if embed is not None and not callable(embed):
            raise TypeError("`embed` must be a function from a text to a vector, such as `model.encode`")
        self._embed = embed
        self._router = _native.VectorRouter(cosine, capacity, time_to_live, model)

    def emit(
        self,
        agent_id: str,
        context: str,
        summary: str,
        confidence: float,
        adjustments: Mapping[str, str | float | bool] | None = None,
        *,
        scope: str = "",
        vector: Vector | None = None,
        time_to_live: float | None = None,
    ) -> VectorOutcome:
        """Store the outcome of the problem `context`, which is its key, and replace an earlier one.

        With `vector`, the router does not call `embed`. `time_to_live` can shorten the router's own.
        """
        packed = _packed(context if vector is None else vector, self._embed)
        learned = dict(adjustments or {})
        return self._router.emit(scope, context, packed, agent_id, summary, confidence, learned, time_to_live)

    def lookup(self, context: str | Vector, *, scope: str = "") -> Match | None:
        """Return the most similar outcome for a text or a vector, or `None` if none reaches the threshold."""
        return next(iter(self.peers(context, 1, scope=scope)), None)

    def peers(self, context: str | Vector, top_k: int = 5, *, scope: str = "") -> list[Match]:
        """Return up to `top_k` outcomes that reach the threshold, the most similar first."""
        if top_k < 0:
            raise ValueError("`top_k` must be 0 or more")
        return self._router.nearest(scope, _packed(context, self._embed), top_k)

    def synthesize(self, context: str | Vector, top_k: int = 5, *, scope: str = "") -> dict[str, Any]:
        """Merge the `peers` as `OutcomeRouter.synthesize` does. The most similar one wins a conflict.

        Returns `peer_confidence`, `synthesis` and the `matches` themselves, or an empty dictionary.
        """
        matches = self.peers(context, top_k, scope=scope)
        if not matches:
            return {}
        return {
            "peer_confidence": sum(match.confidence for match in matches) / len(matches),
            "synthesis": {
                name: value for match in matches[::-1] for name, value in match.adjustments.items()
            },
            "matches": matches,
        }

    def feedback(self, match: Match, has_worked: bool) -> VectorOutcome | None:  # noqa: FBT001
        """Report whether a reuse worked. After a failure, the outcome matches only more similar problems.

        Returns the updated outcome to send to other processes, or `None` if it is no longer stored.
        """
        return self._router.feedback(match, has_worked)

    def delete(self, key: str, *, scope: str = "") -> bool:
        """Remove the outcome of `key`, and return whether there was one. Other routers retain their copies."""
        return self._router.delete(scope, key)

    def delete_scope(self, scope: str) -> int:
        """Remove the outcomes and the statistics of `scope`, and return the number of the outcomes."""
        return self._router.delete_scope(scope)

    def statistics(self, *, scope: str | None = None) -> RouterStatistics:
        """Return the counts of one scope, or by default of the whole router."""
        return RouterStatistics(*self._router.statistics(scope))

    def receive(self, message: bytes | bytearray | memoryview, *, scope: str | None = None) -> bool:
        """Store `bytes(outcome)` of another router in the outcome's own scope. With `scope`, reject any other.

        Returns `False` if the outcome has expired, or if the router has it or a newer one for its key.
        """
        return self._router.receive(bytes(memoryview(message)), scope)

    def save(self, path: str | os.PathLike[str], *, scope: str | None = None) -> None:
        """Write the outcomes of one scope, or by default of all. If this fails, an existing file stays intact.

        Only its owner can read a new file, because it has the texts of the problems.
        Raises `FileExistsError` if `path` is a file of another type.
        """
        with signals_deferred():
            self._router.save(path, scope)

    def load(self, path: str | os.PathLike[str], *, scope: str | None = None) -> int:
        """Add the saved outcomes of one scope, or by default of all, and return the number of new ones.

        Raises `ValueError`, and adds nothing, if the file is foreign or damaged, or has another model or dimension.
        """
        try:
            return self._router.load(Path(path).read_bytes(), scope)
        except ValueError as error:
            raise ValueError(f"cannot load {os.fspath(path)}: {error}") from None

    def __bool__(self) -> bool:
        """Return `True`, so that an empty router is not mistaken for `None`."""
        return True

    def __len__(self) -> int:
        """Return the number of outcomes in all scopes."""
        return self.statistics().outcome_count


@dataclass(frozen=True)
class RouterStatistics:
    """The outcomes that a router or a scope has now, and its counts since the router was created."""

    outcome_count: int
    lookup_count: int
    hit_count: int
    worked_count: int
    failed_count: int
    evicted_count: int
    expired_count: int

    @property
    def hit_ratio(self) -> float | None:
        """The fraction of the lookups that found a match, or `None` without lookups."""
        return self.hit_count / self.lookup_count if self.lookup_count else None

    @property
    def wrong_ratio(self) -> float | None:
        """The fraction of the reported reuses that failed, or `None` without feedback."""
        reported = self.worked_count + self.failed_count
        return self.failed_count / reported if reported else None


@dataclass(frozen=True)
class Threshold:
    """A threshold, at which `hit_count` of `pair_count` labeled pairs match, and `wrong_count` of those are wrong."""

    cosine: float
    pair_count: int
    hit_count: int
    wrong_count: int


def pick_threshold(pairs: Iterable[Pair], wrong_ratio: float, *, embed: Embed | None = None) -> Threshold:
    """Pick the lowest threshold at which the pairs show that at most `wrong_ratio` of the hits are wrong.

    A pair is `(similarity, is_same)` or `(one, other, is_same)`: two vectors, or two texts for `embed`, and whether
    they have the same answer. Use a random sample of real queries, each with its nearest stored outcome.
    A binomial test at the 5 % level gives a margin, not a guarantee: watch `statistics().wrong_ratio` afterward.

    Raises `ValueError` if there are too few pairs, or if no threshold meets the target.
    """
    labeled = []
    for index, pair in enumerate(pairs):
        row: tuple[Any, ...] = tuple(pair)
        if len(row) not in (2, 3) or row[-1] not in (False, True):
            raise ValueError(
                f"the pair at index {index} must be `(similarity, is_same)` or `(one, other, is_same)`, "
                "where `is_same` is true or false"
            )
        *problems, is_same = row
        if len(problems) == 1:
            similarity = float(problems[0])
        else:
            similarity = _native.cosine(_packed(problems[0], embed), _packed(problems[1], embed))
        labeled.append((similarity, bool(is_same)))
    return Threshold(*_native.pick_threshold(labeled, wrong_ratio))


def _packed(problem: str | Vector, embed: Embed | None) -> bytes:
    """Return a vector, or the embedding of a text, as 32-bit floats."""
    vector: Any = problem
    if isinstance(problem, str):
        if embed is None:
            raise TypeError("a text needs an embedding function: set `embed`, or pass a vector")
        vector = embed(problem)
    if isinstance(vector, (str, bytes, bytearray, Mapping, set)):
        raise TypeError(f"a vector must be a sequence of numbers, not {type(vector).__name__}")
    if hasattr(vector, "shape") and len(vector.shape) != 1:
        raise ValueError(f"a vector must have one dimension, but has the shape {tuple(vector.shape)}")
    # One number beyond the limit is enough for the router to reject the vector.
    end = _DIMENSION_MAX + 1
    try:
        is_array = hasattr(vector, "tolist") and len(vector) < end
        return array("f", vector.tolist() if is_array else list(islice(vector, end))).tobytes()
    except TypeError as error:
        raise TypeError(f"a vector must be a flat sequence of numbers: {error}") from None
