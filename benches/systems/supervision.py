"""Submits workflows to worker processes at a fixed interval, injects faults with signals, and collects their events.

A worker reads `run ID` and `resume` from its standard input, and reports events on its standard output. Replacement
processes start before the experiment, so that the downtime does not depend on the time of Python's imports.
"""

import asyncio
import json
import os
import signal
import sys
import time
from collections.abc import AsyncIterator
from dataclasses import dataclass, field
from pathlib import Path

STEP_COUNT = 3
STEP_S = 4.0
# A workflow that triggers lazy imports before the experiment, and is not reported.
WARM_UP = -1
# An experiment ends when all workflows are done, or no worker has reported an event for this long.
SILENCE_S = 30.0


@dataclass(frozen=True)
class Fault:
    """A signal to the process in one slot. A stopped process continues after `duration_s`; any other is replaced."""

    signal: signal.Signals
    at_s: float
    duration_s: float
    slot: int = 0


@dataclass(frozen=True)
class Experiment:
    """A load and its faults. The slots receive the workflows in turn."""

    workflow_count: int
    interval_s: float
    faults: tuple[Fault, ...] = ()
    slot_count: int = 1


@dataclass(frozen=True)
class Event:
    """The `start` or `end` of a step, or a workflow that is `done`."""

    kind: str
    workflow: int
    step: int
    at_s: float
    pid: int


def report(kind: str, workflow: int = 0, step: int = 0) -> None:
    """Send an event from a worker. One write is atomic, so threads can share the pipe."""
    if workflow != WARM_UP:
        os.write(1, f"event {json.dumps([kind, workflow, step, time.monotonic(), os.getpid()])}\n".encode())


async def commands() -> AsyncIterator[list[str]]:
    """Report that the worker is ready, and yield its commands. Reading takes no thread of the default pool."""
    reader = asyncio.StreamReader()
    protocol = asyncio.StreamReaderProtocol(reader)
    await asyncio.get_running_loop().connect_read_pipe(lambda: protocol, sys.stdin)
    report("ready")
    async for line in reader:
        yield line.decode().split()


def send(process: asyncio.subprocess.Process, command: str) -> None:
    """Send a command to a worker."""
    if process.stdin:
        process.stdin.write(f"{command}\n".encode())


@dataclass
class Supervisor:
    """The client, the load balancer and the process manager of one experiment."""

    experiment: Experiment
    events: list[Event] = field(default_factory=list)
    arrived_at_s: list[float] = field(default_factory=list)
    exited_at_s: dict[int, float] = field(default_factory=dict)
    serving: dict[int, asyncio.subprocess.Process] = field(default_factory=dict)

    async def run(self, worker: str, *arguments: str) -> None:
        """Run the experiment. `worker` names a script in this directory, which gets `arguments` and its slot."""
        faults = self.experiment.faults
        slots = [*range(self.experiment.slot_count), *(f.slot for f in faults if f.signal != signal.SIGSTOP)]
        processes: list[asyncio.subprocess.Process] = []
        readers = []
        try:
            for slot in slots:
                command = [sys.executable, str(Path(__file__).with_name(worker)), *arguments, str(slot)]
                pipe = asyncio.subprocess.PIPE
                processes.append(await asyncio.create_subprocess_exec(*command, stdin=pipe, stdout=pipe))
                readers.append(asyncio.create_task(self._read(processes[-1])))
                await self._wait_until_ready(len(processes))
            self.serving = dict(enumerate(processes[: self.experiment.slot_count]))
            spares = processes[self.experiment.slot_count :]
            await asyncio.gather(self._submit(), *(self._inject(fault, spares) for fault in faults))
            await self._wait_until_finished()
        finally:
            for process in processes:
                if process.returncode is None:
                    process.kill()
            await asyncio.gather(*readers)

    async def _wait_until_ready(self, process_count: int) -> None:
        while sum(event.kind == "ready" for event in self.events) < process_count:
            if self.exited_at_s:
                raise RuntimeError("a worker exited before it was ready")
            await asyncio.sleep(0.1)

    async def _wait_until_finished(self) -> None:
        while sum(event.kind == "done" for event in self.events) < self.experiment.workflow_count:
            if time.monotonic() > max(self.events[-1].at_s, self.arrived_at_s[-1]) + SILENCE_S:
                return
            await asyncio.sleep(1)

    async def _read(self, process: asyncio.subprocess.Process) -> None:
        if process.stdout:
            async for line in process.stdout:
                if line.startswith(b"event "):
                    self.events.append(Event(*json.loads(line.removeprefix(b"event "))))
        self.exited_at_s[process.pid] = time.monotonic()
        await process.wait()

    async def _submit(self) -> None:
        """Submit each workflow once. While no process serves, the client tries again every 100 ms."""
        began_s = time.monotonic()
        for workflow in range(self.experiment.workflow_count):
            self.arrived_at_s.append(began_s + workflow * self.experiment.interval_s)
            await asyncio.sleep(self.arrived_at_s[-1] - time.monotonic())
            while not self.serving:  # noqa: ASYNC110
                await asyncio.sleep(0.1)
            slots = sorted(self.serving)
            send(self.serving[slots[workflow % len(slots)]], f"run {workflow}")

    async def _inject(self, fault: Fault, spares: list[asyncio.subprocess.Process]) -> None:
        await asyncio.sleep(fault.at_s)
        process = self.serving[fault.slot]
        process.send_signal(fault.signal)
        if fault.signal == signal.SIGSTOP:
            await asyncio.sleep(fault.duration_s)
            process.send_signal(signal.SIGCONT)
            return
        del self.serving[fault.slot]
        await asyncio.sleep(fault.duration_s)
        self.serving[fault.slot] = spares.pop(0)
        send(self.serving[fault.slot], "resume")
