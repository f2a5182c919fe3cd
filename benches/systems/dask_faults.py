"""Inject one fault into a Dask cluster with default settings, and write `results.csv`.

Usage: python dask_faults.py FAULT NEW_DIRECTORY
"""

import argparse
import asyncio
import os
import signal
import sys
import time
from functools import partial
from importlib.metadata import version
from pathlib import Path

import dask.config
import distributed

import timeline
from timeline import FAULT_AT_S, HOST, Process, Processes, log

# The load begins this long after the scheduler, which checks heartbeats every 300 s from its start.
LEAD_S = 45.0
# The time of each fault, and the duration of the load, in seconds.
FAULTS = {
    "kill_worker": (FAULT_AT_S, 90),
    "rolling_restart": (FAULT_AT_S, 120),
    "freeze_worker": (105.6, 600),  # halfway between two checks
    "freeze_worker_before_check": (240.6, 600),  # 15 s before a check
    "freeze_scheduler_60s": (FAULT_AT_S, 240),
    "freeze_scheduler_290s": (FAULT_AT_S, 660),
    "freeze_scheduler_310s": (FAULT_AT_S, 660),
    "long_tcp_timeout_freeze_scheduler_310s": (FAULT_AT_S, 660),  # the only changed default
}
DASK = (sys.executable, "-m", "dask")
LOCAL = ("--host", HOST, "--no-dashboard", "--dashboard-address", f"{HOST}:0")


async def experiment(fault: str, processes: Processes) -> None:
    """Start the cluster, and run the load and the fault."""
    directory = processes.directory
    port = timeline.free_port()
    address = f"tcp://{HOST}:{port}"
    scheduler = processes.start(*DASK, "scheduler", "--port", str(port), *LOCAL)
    start_worker = partial(
        processes.start, *DASK, "worker", address, "--nthreads", str(timeline.SLOTS), *LOCAL
    )
    async with distributed.Client(address, asynchronous=True) as client:
        nannies = [start_worker() for _ in range(timeline.WORKERS)]
        await client.wait_for_workers(timeline.WORKERS)
        victim = min((await client.run(os.getpid)).values())
        begin = (await client.scheduler.identity())["started"] + LEAD_S
        if begin < time.time():
            raise TimeoutError("the workers started too late")
        log(directory, "begin", at=begin)
        fault_at_s, duration_s = FAULTS[fault]
        load = asyncio.create_task(
            timeline.submit_all(partial(run_task, client, directory), begin, duration_s)
        )
        await timeline.sleep_until(begin + fault_at_s)
        log(directory, "fault")
        if fault == "rolling_restart":
            await timeline.restart_in_turn(nannies, start_worker)
        else:
            await send_signal(fault, scheduler, victim)
        await load


async def send_signal(fault: str, scheduler: Process, worker_pid: int) -> None:
    """Kill or freeze the target. The worker's nanny is not affected."""
    if "freeze_scheduler" in fault:
        await timeline.freeze(scheduler.pid, float(fault.rpartition("_")[2].removesuffix("s")))
    else:
        os.kill(worker_pid, signal.SIGKILL if fault == "kill_worker" else signal.SIGSTOP)


async def run_task(client: distributed.Client, directory: Path, task: int) -> None:
    """Submit a task, and log when the client has its result."""
    log(directory, "arrived", task=task)
    try:
        await client.submit(call_model, directory, task)
    except (distributed.KilledWorker, distributed.client.FutureCancelledError):
        log(directory, "failed", task=task)
    else:
        log(directory, "done", task=task)


def call_model(directory: Path, task: int) -> None:
    """Sleep instead of calling a model."""
    log(directory, "started", task=task)
    time.sleep(timeline.TASK_S)
    log(directory, "finished", task=task)


def main() -> None:
    """Run the experiment that the command line names."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("fault", choices=FAULTS)
    parser.add_argument("directory", type=Path)
    arguments = parser.parse_args()
    if arguments.fault.startswith("long_tcp_timeout"):
        os.environ["DASK_DISTRIBUTED__COMM__TIMEOUTS__TCP"] = "600s"
        dask.config.refresh()
    with Processes(arguments.directory.resolve()) as processes:
        asyncio.run(experiment(arguments.fault, processes))
    timeline.write_results(processes.directory, "dask", version("distributed"), arguments.fault)


if __name__ == "__main__":
    main()
