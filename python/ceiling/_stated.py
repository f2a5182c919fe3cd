"""What the user states about a recorded system."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Mapping

Stated = tuple[int | None, list[tuple[str, int]], float | None]
"""The number of workers, the size of each pool, and the sampling rate."""

NOTHING: Stated = (None, [], None)

_SIZE_MAX = 2**32 - 1
_SAMPLED_MIN = 1e-6


def stated(workers: int | None, pools: Mapping[str, int] | None, sampled: float | None) -> Stated:
    """Check the keyword arguments of these names, and return them in the form of the extension."""
    if workers is not None and not 1 <= workers <= _SIZE_MAX:
        raise ValueError(f"`workers` must be from 1 to {_SIZE_MAX:,}")
    sizes = list((pools or {}).items())
    if not all(1 <= size <= _SIZE_MAX for _, size in sizes):
        raise ValueError(f"each value of `pools` must be from 1 to {_SIZE_MAX:,}")
    if sampled is not None and not _SAMPLED_MIN <= sampled <= 1:
        raise ValueError("`sampled` must be a fraction from 0.000001 to 1, such as 0.1")
    return workers, sizes, sampled
