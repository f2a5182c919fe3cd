"""Runs a real swarm in several processes, and turns its tasks into a row of measurements."""

from __future__ import annotations

import asyncio
import math
import multiprocessing
import os
import signal
import socket
import subprocess
import time
from contextlib import ExitStack, contextmanager
from multiprocessing.connection import Connection, wait
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np

import ceiling
from designs import BAND_COUNT, NO_QUERY, STEP_CV, Process, Setup, Shared, Task, Usage
from embedded import are_labeled
from errors import SwarmError

if TYPE_CHECKING:
    from collections.abc import Iterator

    from embedded import Query

WITH_SERVER = Path(__file__).resolve().parents[2] / "examples/transports/with-server"
FORK = multiprocessing.get_context("fork")


def measure(setup: Setup, queries: list[Query], seed: int) -> dict[str, float]:
    """Let the swarm work off the queries in the order of `seed`. Returns the numeric columns of a row."""
    random, sigma = np.random.default_rng(seed), math.sqrt(math.log1p(STEP_CV**2))
    queries = [queries[index] for index in random.permutation(len(queries))]
    solve_s = setup.step_s * random.lognormal(-sigma * sigma / 2, sigma, len(queries))
    tasks, (*hosts, server) = run(setup, queries, solve_s.tolist())
    if sorted(task.query for task in tasks) != list(range(len(queries))):
        raise SwarmError("the swarm has lost or repeated a query")
    count = len(tasks)
    return {
        "agents": setup.agent_count,
        "seed": seed,
        "tasks": count,
        "step_s": setup.step_s,
        "cosine": setup.cosine,
        "cores": len(os.sched_getaffinity(0)),
        "latency_s_mean": latency_s(tasks, setup),
        "steady_rate_hz": steady_rate_hz([task.ended_at for task in tasks], setup.agent_count),
        "server_cpu_ms_per_task": 1e3 * server.cpu_s / count,
        "result_cpu_ms_per_task": 1e3 * server.result_s / count,
        "hosts_cpu_ms_per_task": 1e3 * sum(host.cpu_s for host in hosts) / count,
        "messages_per_task": sum(usage.message_count for usage in (*hosts, server)) / count,
        **sharing(tasks, [query.labels for query in queries]),
    }


def latency_s(tasks: list[Task], setup: Setup) -> float:
    """Return the mean latency. With turns, it follows by Little's law from the time in which all agents work."""
    if not setup.turn_count:
        return sum(task.ended_at - task.free_at for task in tasks) / len(tasks)
    closes_at = min({task.agent: task.ended_at for task in tasks}.values())
    ends = sorted(task.ended_at for task in tasks if task.ended_at <= closes_at)
    # The first third is the warm-up.
    steady = ends[len(ends) // 3 :]
    return setup.agent_count * (steady[-1] - steady[0]) / (len(steady) - 1)


def steady_rate_hz(ends: list[float], agent_count: int) -> float:
    """Return the throughput without the first two tasks and the last task of an average agent."""
    steady = sorted(ends)[2 * agent_count : -agent_count]
    return (len(steady) - 1) / (steady[-1] - steady[0]) if len(steady) > 1 else math.nan


def sharing(tasks: list[Task], labels: list[frozenset[str]]) -> dict[str, float]:
    """Count the reuses and the paths, and judge the tasks by their labels if they have them."""
    agent_of = {task.query: task.agent for task in tasks}
    reuses = [task for task in tasks if task.source != NO_QUERY]
    pairs = {tuple(sorted((task.agent, agent_of[task.source]))) for task in reuses}
    found_at: dict[str, float] = {}
    redundant_count = duplicate_count = 0
    for task in sorted(set(tasks) - set(reuses), key=lambda task: task.ended_at):
        earlier = [found_at[label] for label in labels[task.query] if label in found_at]
        if earlier and min(earlier) <= task.started_at:
            redundant_count += 1
        elif earlier:
            duplicate_count += 1
        for label in labels[task.query]:
            found_at.setdefault(label, task.ended_at)
    wrong_count = sum(labels[task.query].isdisjoint(labels[task.source]) for task in reuses)
    judged = {
        "wrong_of_reuses_ratio": wrong_count / max(len(reuses), 1),
        "redundant_by_label_ratio": redundant_count / len(tasks),
        "duplicates_by_label_ratio": duplicate_count / len(tasks),
    }
    return {
        "reuse_ratio": len(reuses) / len(tasks),
        "paths_count": sum(one != other for one, other in pairs),
        **(judged if are_labeled(labels) else dict.fromkeys(judged, math.nan)),
    }


def run(setup: Setup, queries: list[Query], solve_s: list[float]) -> tuple[list[Task], list[Usage]]:
    """Start the processes, and end them whatever happens. Returns the usage of each host, then of the server."""
    vectors = [query.vector for query in queries]
    # Like the embeddings, the signatures are computed in advance.
    signer = ceiling.OutcomeRouter(capacity=1, embed=lambda query: vectors[int(query)].tolist())
    signed = vectors if setup.design == "routing" else []
    # A steady swarm repeats its queries.
    by_vector = {
        key: int(signer.emit("signer", str(query), "", 1).problem_signature, 16)
        for key, query in {id(vector): query for query, vector in enumerate(signed)}.items()
    }
    signatures = [by_vector[id(vector)] for vector in signed]
    with ExitStack() as stack:
        redis_url = stack.enter_context(redis_server()) if setup.design == "redis" else ""
        listeners = [stack.enter_context(listener()) for _ in range(setup.host_count + 1)]
        bands = [signature.to_bytes(BAND_COUNT, "little") for signature in signatures]
        shared = Shared(setup, vectors, solve_s, bands, FORK.Value("q"), listeners, redis_url)
        pipes = []
        for index in range(len(listeners)):
            ours, theirs = FORK.Pipe()
            pipes.append(stack.enter_context(ours))
            process = FORK.Process(target=child, args=(index, shared, theirs, pipes), daemon=True)
            with theirs:
                process.start()
            stack.callback(process.join)
            stack.callback(process.kill)
        exchange(pipes, None)
        tasks = exchange(pipes, time.monotonic())
        return [task for of_host in tasks for task in of_host], exchange(pipes, None)


def listener() -> socket.socket:
    """Listen on a free loopback port. Accepted connections inherit that they send small messages at once."""
    listening = socket.create_server(("127.0.0.1", 0))
    listening.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return listening


@contextmanager
def redis_server() -> Iterator[str]:
    """Yield the URL of a temporary Redis. It stops when its standard input closes, also if this process is killed."""
    words = [str(WITH_SERVER), "redis", "sh", "-c", 'echo "$OUTCOMES_URL"; exec cat']
    pipe = subprocess.PIPE
    with subprocess.Popen(words, stdin=pipe, stdout=pipe, text=True, start_new_session=True) as server:
        url = server.stdout.readline().strip() if server.stdout else ""
        if not url:
            raise SwarmError("Redis has not started; omit `redis` from --designs")
        yield url


def exchange(pipes: list[Connection], message: float | None) -> list[Any]:
    """Start the next phase in every process, and return their replies."""
    replies: dict[Any, Any] = {}
    try:
        for pipe in pipes:
            pipe.send(message)
        while len(replies) < len(pipes):
            # A process that has replied is watched too, because the others may still depend on it.
            replies |= {pipe: pipe.recv() for pipe in wait(pipes) if isinstance(pipe, Connection)}
    except (EOFError, OSError):
        raise SwarmError("a process of the swarm has ended unexpectedly") from None
    return [replies[pipe] for pipe in pipes]


def child(index: int, shared: Shared, pipe: Connection, parent_ends: list[Connection]) -> None:
    """Run one process. Only the parent handles Ctrl-C."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    for end in parent_ends:
        end.close()
    asyncio.run(phases(Process(index, shared), pipe))


async def phases(process: Process, pipe: Connection) -> None:
    """Connect, work and report, each on the parent's signal. Serve the other processes meanwhile."""
    signals: asyncio.Queue[float] = asyncio.Queue()

    def on_readable() -> None:
        try:
            signals.put_nowait(pipe.recv())
        except (EOFError, OSError):
            os._exit(1)  # The parent was killed.

    asyncio.get_running_loop().add_reader(pipe.fileno(), on_readable)
    await signals.get()
    await process.connect()
    before = await process.usage()
    pipe.send(None)
    pipe.send(await process.work(await signals.get()))
    await signals.get()
    after = await process.usage()
    pipe.send(Usage._make(end - start for start, end in zip(before, after, strict=True)))
    await signals.get()
