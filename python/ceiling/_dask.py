"""Run a study on a Dask cluster.

Workers compute portions of the plan and return run cache entries. The study then runs locally and finds
every run in the cache, so the results are byte for byte those of a single machine.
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

# Cell index, first replicate, end replicate (exclusive), and cost.
_Portion = tuple[int, int, int, int]

# The portion's index (of the first, if several were joined), its number of runs, and its cache entries.
_Finished = tuple[int, int, "Records"]

# Blocks should be large enough to amortize scheduling, and small enough to avoid stragglers. The minimum
# allows for workers that join later.
_BLOCKS_PER_THREAD = 8
_BLOCKS_MIN = 64

# How long to wait for a worker. A new cluster may have none yet, and an idle adaptive one has none.
_WORKERS_AWAITED_S = 20

# Larger parcels are sent to each worker once instead of with every block.
_INLINE_BYTES = 1 << 20

_clients: dict[str, Client] = {}


# A worker's input: the study, the topology names, and whether to record decisions.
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
    """Join consecutive replicates of a cell, so that their setup is done only once."""
    parts: list[tuple[int, _Portion]] = []
    for index, (cell, first, end, cost) in block:
        if parts and parts[-1][1][0] == cell and parts[-1][1][2] == first:
            before, (_, start, _, cost_before) = parts[-1]
            parts[-1] = (before, (cell, start, end, cost_before + cost))
        else:
            parts.append((index, (cell, first, end, cost)))
    return parts


def compute(work: _Work, program: bytes, block: Sequence[tuple[int, _Portion]]) -> list[_Finished]:
    """Compute a block of portions on a worker."""
    if _native.program() != program:
        raise RuntimeError(
            "a worker has a different version of coordination-ceiling, or computes different results; "
            "install the same version on every machine"
        )
    parcel, topologies, decisions = work
    parts = [(cell, first, end) for _, (cell, first, end, _) in block]
    computed = _open(parcel).compute(topologies, decisions, parts)
    return [
        (index, end - first, records)
        for (index, (_, first, end, _)), records in zip(block, computed, strict=True)
    ]


def blocks(portions: Sequence[_Portion], thread_count: int) -> list[list[tuple[int, _Portion]]]:
    """Divide portions into blocks of about equal cost, most expensive first."""
    total = sum(cost for *_, cost in portions)
    target = total / max(thread_count * _BLOCKS_PER_THREAD, _BLOCKS_MIN)
    divided: list[list[tuple[int, _Portion]]] = []
    left = 0.0
    for index, portion in sorted(enumerate(portions), key=lambda one: (-one[1][3], one[0])):
        if left < portion[3] or not divided:
            divided.append([])
            left = target
        divided[-1].append((index, portion))
        left -= portion[3]
    return divided


def _connected(client: Client | str) -> Client:
    try:
        from distributed import Client as DaskClient  # noqa: PLC0415
    except ImportError as error:
        raise RuntimeError("Dask is not installed; run `pip install distributed`") from error
    if hasattr(client, "get_client"):
        # The caller passed a cluster object instead of a client.
        connected: Client = client.get_client()
        return connected
    if not isinstance(client, str):
        return client
    if client not in _clients or _clients[client].status == "closed":
        _clients[client] = DaskClient(client, set_as_default=False)
    return _clients[client]


def thread_count(client: Client | str) -> int:
    """Return the number of runs that the cluster can execute concurrently, at least 1."""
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
    """Compute portions on the cluster, and yield their cache entries as they finish.

    If a worker dies, the scheduler reassigns its work.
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
    """Compute all runs of a study on the cluster, and return them as a cache."""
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
