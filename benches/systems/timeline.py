"""The load, the processes and the event log that the fault experiments share."""

import asyncio
import contextlib
import csv
import json
import os
import signal
import socket
import statistics
import subprocess
import time
from collections import Counter
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any

HOST = "127.0.0.1"
WORKERS = 4
SLOTS = 4
TASK_S = 10.0
INTERVAL_S = 1.2
# A fault falls between two arrivals.
FAULT_AT_S = 30.6
# A rolling restart stops one worker per period, and starts its replacement after the gap.
ROLLING_PERIOD_S = 20.0
ROLLING_GAP_S = 5.0
# A task that is not done this long after the last arrival counts as lost.
DRAIN_S = 120.0

Process = subprocess.Popen[bytes]


class Processes(contextlib.ExitStack):
    """Child processes, which are killed with their descendants on exit."""

    def __init__(self, directory: Path) -> None:
        """Write the output of the processes to `directory`, which must be new."""
        super().__init__()
        directory.mkdir(parents=True)
        self.directory = directory

    def start(self, *command: str) -> Process:
        """Start a command in its own process group."""
        environment = os.environ | {"PYTHONPATH": str(Path(__file__).resolve().parent)}
        with (self.directory / "processes.log").open("ab") as output:
            process = subprocess.Popen(
                command, stdout=output, stderr=output, env=environment, start_new_session=True
            )
        self.callback(_kill_group, process)
        return process


def _kill_group(process: Process) -> None:
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def free_port() -> int:
    """Return a port that is unused on the loopback interface."""
    with socket.socket() as probe:
        probe.bind((HOST, 0))
        return int(probe.getsockname()[1])


async def submit_all(run_task: Callable[[int], Awaitable[None]], begin: float, duration_s: float) -> None:
    """Submit evenly spaced tasks from the instant `begin`, and wait for their results."""
    tasks = []
    for index in range(round(duration_s / INTERVAL_S)):
        await sleep_until(begin + index * INTERVAL_S)
        tasks.append(asyncio.ensure_future(run_task(index)))
    done, pending = await asyncio.wait(tasks, timeout=DRAIN_S)
    for task in pending:
        task.cancel()
    for task in done:
        task.result()


async def restart_in_turn(workers: list[Process], start_worker: Callable[[], Process]) -> None:
    """Send SIGTERM to one worker at a time, and replace it."""
    for worker in workers:
        worker.terminate()
        await asyncio.sleep(ROLLING_GAP_S)
        start_worker()
        await asyncio.sleep(ROLLING_PERIOD_S - ROLLING_GAP_S)


async def freeze(pid: int, duration_s: float) -> None:
    """Stop a process, and resume it after `duration_s`."""
    os.kill(pid, signal.SIGSTOP)
    await asyncio.sleep(duration_s)
    os.kill(pid, signal.SIGCONT)


async def sleep_until(instant: float) -> None:
    """Sleep until a Unix time."""
    await asyncio.sleep(instant - time.time())


def log(directory: Path, event: str, **fields: float) -> None:
    """Append an event to the log that all processes of a run share."""
    with (directory / "events.jsonl").open("a") as file:
        file.write(json.dumps({"event": event, "at": time.time(), "pid": os.getpid()} | fields) + "\n")


def events(directory: Path, event: str) -> list[dict[str, Any]]:
    """Return the logged events of one kind."""
    path = directory / "events.jsonl"
    rows = map(json.loads, path.read_text().splitlines() if path.exists() else [])
    return [row for row in rows if row["event"] == event]


def write_results(directory: Path, system: str, version: str, fault: str) -> None:
    """Write `results.csv`, whose columns are system, version, fault, quantity, unit and value."""
    begin = events(directory, "begin")[0]["at"]
    tasks = len(events(directory, "arrived"))
    latencies = [row["at"] - begin - row["task"] * INTERVAL_S for row in events(directory, "done")]
    # Dask starts tasks again while the cluster is torn down, which is no effect of the fault.
    end = max(row["at"] for row in events(directory, "done"))
    starts = Counter(row["task"] for row in events(directory, "started") if row["at"] <= end)
    finishes = Counter(row["task"] for row in events(directory, "finished"))
    rows = [
        ("tasks", "count", tasks),
        ("tasks_lost", "count", tasks - len(latencies)),
        ("tasks_started_twice", "count", sum(count > 1 for count in starts.values())),
        ("tasks_finished_twice", "count", sum(count > 1 for count in finishes.values())),
        ("tasks_resubmitted", "count", len({row["task"] for row in events(directory, "rejected")})),
        ("latency_mean", "s", round(statistics.fmean(latencies), 2)),
        ("latency_max", "s", round(max(latencies), 2)),
    ]
    with (directory / "results.csv").open("w", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows((system, version, fault, *row) for row in rows)
