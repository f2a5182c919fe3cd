"""A Temporal worker that runs workflows of one activity, and the activities.

Usage: python temporal_worker.py ADDRESS DIRECTORY [--shutdown]

With `--shutdown`, SIGTERM calls `Worker.shutdown`. The SDK installs no signal handler itself.
"""

import asyncio
import signal
import sys
from datetime import timedelta
from pathlib import Path

from temporalio import activity, workflow
from temporalio.client import Client
from temporalio.worker import Worker

with workflow.unsafe.imports_passed_through():
    import timeline

QUEUE = "agents"
START_TO_CLOSE = timedelta(seconds=20)


@workflow.defn
class Task:
    """A workflow of one model call."""

    @workflow.run
    async def run(self, directory: str, task: int) -> float:
        """Return the Unix time at which the workflow has the result."""
        await workflow.execute_activity(
            call_model, args=[directory, task], start_to_close_timeout=START_TO_CLOSE
        )
        return workflow.time()


@activity.defn
async def call_model(directory: str, task: int) -> None:
    """Sleep instead of calling a model."""
    timeline.log(Path(directory), "started", task=task)
    await asyncio.sleep(timeline.TASK_S)
    timeline.log(Path(directory), "finished", task=task)


async def serve(address: str, directory: str, *options: str) -> None:
    """Run the worker until the process is terminated."""
    stop = asyncio.Event()
    if "--shutdown" in options:
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, stop.set)
    async with Worker(
        await Client.connect(address),
        task_queue=QUEUE,
        workflows=[Task],
        activities=[call_model],
        max_concurrent_activities=timeline.SLOTS,
    ):
        timeline.log(Path(directory), "joined")
        await stop.wait()


if __name__ == "__main__":
    asyncio.run(serve(*sys.argv[1:]))
