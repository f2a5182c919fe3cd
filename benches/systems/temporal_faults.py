"""Inject one fault into Temporal's development server or its workers, and write `results.csv`.

Usage: python temporal_faults.py FAULT NEW_DIRECTORY, with the `temporal` command on the PATH
"""

import argparse
import asyncio
import contextlib
import sys
import time
from functools import partial
from pathlib import Path

from temporalio.api.workflowservice.v1 import GetSystemInfoRequest
from temporalio.client import Client
from temporalio.common import WorkflowIDReusePolicy
from temporalio.exceptions import WorkflowAlreadyStartedError
from temporalio.service import RPCError

import temporal_worker
import timeline
from timeline import HOST, Process, Processes, log

FAULTS = (
    "none",
    "kill_worker",
    "freeze_worker",
    "freeze_server",
    "kill_server",
    "rolling_restart",
    "rolling_shutdown",
)
DURATION_S = 120.0
WORKER_FREEZE_S = 60.0
SERVER_OUTAGE_S = 30.0


async def experiment(fault: str, processes: Processes) -> str:
    """Start the server and the workers, run the load and the fault, and return the server's version."""
    directory = processes.directory
    port = timeline.free_port()
    address = f"{HOST}:{port}"
    server = start_server(processes, port)
    client = await connect(address)
    options = ["--shutdown"] if fault == "rolling_shutdown" else []
    start_worker = partial(
        processes.start, sys.executable, temporal_worker.__file__, address, str(directory), *options
    )
    workers = [start_worker() for _ in range(timeline.WORKERS)]
    while len(timeline.events(directory, "joined")) < timeline.WORKERS:  # noqa: ASYNC110
        await asyncio.sleep(0.5)
    begin = time.time() + 5
    log(directory, "begin", at=begin)
    load = asyncio.create_task(timeline.submit_all(partial(run_task, client, directory), begin, DURATION_S))
    await timeline.sleep_until(begin + timeline.FAULT_AT_S)
    log(directory, "fault")
    match fault:
        case "kill_worker":
            workers[0].kill()
        case "freeze_worker":
            await timeline.freeze(workers[0].pid, WORKER_FREEZE_S)
        case "freeze_server":
            await timeline.freeze(server.pid, SERVER_OUTAGE_S)
        case "kill_server":
            server.kill()
            await asyncio.sleep(SERVER_OUTAGE_S)
            start_server(processes, port)
        case "rolling_restart" | "rolling_shutdown":
            await timeline.restart_in_turn(workers, start_worker)
    await load
    return (await client.workflow_service.get_system_info(GetSystemInfoRequest())).server_version


def start_server(processes: Processes, port: int) -> Process:
    """Start the development server on a SQLite file, without its check for updates."""
    return processes.start(
        *("temporal", "server", "start-dev", "--headless", "--ip", HOST, "--port", str(port)),
        *("--db-filename", str(processes.directory / "state.db")),
        *("--dynamic-config-value", "frontend.enableServerVersionCheck=false"),
    )


async def connect(address: str) -> Client:
    """Wait for the server to start."""
    for _ in range(60):
        await asyncio.sleep(1)
        with contextlib.suppress(RuntimeError):
            return await Client.connect(address)
    raise TimeoutError("the server did not start")


async def run_task(client: Client, directory: Path, task: int) -> None:
    """Start a workflow, and log when it completed. Repeat a call that outlasts the SDK's own retries."""
    log(directory, "arrived", task=task)
    while not await start_workflow(client, directory, task):
        log(directory, "rejected", task=task)
        await asyncio.sleep(1)
    while True:
        with contextlib.suppress(RPCError):
            log(directory, "done", task=task, at=await client.get_workflow_handle(str(task)).result())
            return
        await asyncio.sleep(1)


async def start_workflow(client: Client, directory: Path, task: int) -> bool:
    """Return whether the server has accepted the task."""
    try:
        with contextlib.suppress(WorkflowAlreadyStartedError):
            await client.start_workflow(
                temporal_worker.Task.run,
                args=[str(directory), task],
                id=str(task),
                task_queue=temporal_worker.QUEUE,
                id_reuse_policy=WorkflowIDReusePolicy.REJECT_DUPLICATE,
            )
    except RPCError:
        return False
    return True


def main() -> None:
    """Run the experiment that the command line names."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("fault", choices=FAULTS)
    parser.add_argument("directory", type=Path)
    arguments = parser.parse_args()
    with Processes(arguments.directory.resolve()) as processes:
        version = asyncio.run(experiment(arguments.fault, processes))
    timeline.write_results(processes.directory, "temporal", version, arguments.fault)


if __name__ == "__main__":
    main()
