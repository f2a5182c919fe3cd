"""Runs of a study, spread over a Dask cluster.

Each worker does portions of the plan and returns what they leave in a run cache. The study is then run here, where it
finds all of them: so the results are those of one machine, byte for byte.
"""

from __future__ import annotations

import asyncio
import threading
from contextlib import suppress
from typing import TYPE_CHECKING

from ceiling import _native
from ceiling._parcel import Opened, Parcel

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from distributed import Client

    from ceiling._native import Progress, Records

# A cell, the first of its replicates, the one behind the last, and the cost.
_Portion = tuple[int, int, int, int]

# The place of a portion, or of the first of several that were joined, how many runs are done, and what they leave.
_Finished = tuple[int, int, "Records"]

# So many blocks for each thread: large enough to be worth the way, and small enough that none is waited for long. More
# workers may come than there are.
_BLOCKS_PER_THREAD = 8
_BLOCKS_MIN = 64

# A cluster that was just started may have no workers yet, and one that adapts has none without work.
_WORKERS_AWAITED_S = 20

# Larger parcels are sent to each worker once, and not with each block.
_INLINE_BYTES = 1 << 20

_clients: dict[str, Client] = {}


# What a worker is to do: the study, which topologies, and whether decisions are recorded.
_Work = tuple[Parcel, tuple[str, ...], bool]

_opened: dict[str, Opened] = {}
_opening = threading.Lock()
_OPENED_MAX = 4


def _open(parcel: Parcel) -> _native.Study:
    with _opening:
        if parcel.digest not in _opened:
            while len(_opened) >= _OPENED_MAX:
                del _opened[next(iter(_opened))]
            _opened[parcel.digest] = Opened(parcel)
        return _opened[parcel.digest].study


def joined(block: Sequence[tuple[int, _Portion]]) -> list[tuple[int, _Portion]]:
    """Join the runs of a cell that follow each other: what they need is then prepared once."""
    parts: list[tuple[int, _Portion]] = []
    for place, (cell, first, end, cost) in block:
        if parts and parts[-1][1][0] == cell and parts[-1][1][2] == first:
            before, (_, start, _, cost_before) = parts[-1]
            parts[-1] = (before, (cell, start, end, cost_before + cost))
        else:
            parts.append((place, (cell, first, end, cost)))
    return parts


def compute(work: _Work, program: bytes, block: Sequence[tuple[int, _Portion]]) -> list[_Finished]:
    """Do a block of portions: what a worker is asked for."""
    if _native.program() != program:
        raise RuntimeError(
            "a worker has another version of coordination-ceiling, or computes other figures: "
            "install the same one everywhere"
        )
    parcel, topologies, decisions = work
    parts = [(cell, first, end) for _, (cell, first, end, _) in block]
    computed = _open(parcel).compute(topologies, decisions, parts)
    return [
        (place, end - first, records)
        for (place, (_, first, end, _)), records in zip(block, computed, strict=True)
    ]


def blocks(portions: Sequence[_Portion], thread_count: int) -> list[list[tuple[int, _Portion]]]:
    """Divide portions into blocks of about the same cost, the dearest first."""
    total = sum(cost for *_, cost in portions)
    target = total / max(thread_count * _BLOCKS_PER_THREAD, _BLOCKS_MIN)
    divided: list[list[tuple[int, _Portion]]] = []
    left = 0.0
    for place, portion in sorted(enumerate(portions), key=lambda one: (-one[1][3], one[0])):
        if left < portion[3] or not divided:
            divided.append([])
            left = target
        divided[-1].append((place, portion))
        left -= portion[3]
    return divided


def _connected(client: Client | str) -> Client:
    try:
        from distributed import Client as DaskClient  # noqa: PLC0415
    except ImportError as error:
        raise RuntimeError("Dask is not installed: pip install distributed") from error
    if hasattr(client, "get_client"):
        # A cluster, which has clients.
        connected: Client = client.get_client()
        return connected
    if not isinstance(client, str):
        return client
    if client not in _clients or _clients[client].status == "closed":
        _clients[client] = DaskClient(client, set_as_default=False)
    return _clients[client]


def thread_count(client: Client | str) -> int:
    """Count the runs that a cluster does at the same time: one at least."""
    connected = _connected(client)
    # Dask raises asyncio's TimeoutError, which is a separate class before Python 3.11.
    with suppress(TimeoutError, asyncio.TimeoutError):
        connected.wait_for_workers(1, timeout=_WORKERS_AWAITED_S)
    count: int = sum(connected.nthreads().values())
    return max(count, 1)


def finished(
    client: Client | str,
    study: _native.Study,
    topologies: Sequence[str],
    decisions: bool,  # noqa: FBT001
    portions: Sequence[_Portion],
) -> Iterator[_Finished]:
    """Compute portions, and yield what they leave as they come.

    The scheduler gives the work of a worker that is gone to another one.
    """
    connected = _connected(client)
    from distributed import as_completed  # noqa: PLC0415

    parcel = Parcel.of(study)
    work = (parcel, tuple(topologies), decisions)
    sent = work if parcel.size <= _INLINE_BYTES else connected.scatter(work, broadcast=True)
    program = _native.program()
    divided = blocks(portions, thread_count(connected))
    futures = [
        connected.submit(compute, sent, program, joined(block), pure=False, priority=-order)
        for order, block in enumerate(divided)
    ]
    try:
        for future in as_completed(futures, loop=connected.loop):
            yield from future.result()
            future.release()
    finally:
        connected.cancel(futures)


def computed(
    client: Client | str,
    study: _native.Study,
    topologies: Sequence[str],
    *,
    decisions: bool,
    progress: Progress | None,
) -> _native.Cache:
    """Return a cache with all runs of a study."""
    cache = _native.Cache()
    portions = study.missing(topologies, decisions, cache)
    total = sum(end - first for _, first, end, _ in portions)
    done = 0
    for _, run_count, records in finished(client, study, topologies, decisions, portions):
        cache.keep(records)
        done += run_count
        if progress is not None:
            progress(done, total)
    return cache
