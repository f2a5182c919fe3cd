"""One LangGraph process for langgraph_faults.py. Its arguments are the fault, the URL of Postgres and its slot."""

import asyncio
import contextlib
import signal
import sys
import time
from typing import TYPE_CHECKING, TypedDict

from langgraph.checkpoint.postgres.aio import AsyncPostgresSaver
from langgraph.errors import GraphDrained
from langgraph.graph import START, StateGraph
from langgraph.runtime import RunControl

from supervision import STEP_COUNT, STEP_S, commands, report

if TYPE_CHECKING:
    from langchain_core.runnables import RunnableConfig


class State(TypedDict):
    """A workflow and its next step."""

    workflow: int
    step: int


async def call_model(state: State) -> dict[str, int]:
    """Wait for a model without a thread."""
    report("start", state["workflow"], state["step"])
    await asyncio.sleep(STEP_S)
    report("end", state["workflow"], state["step"])
    return {"step": state["step"] + 1}


def call_model_in_thread(state: State) -> dict[str, int]:
    """Block a thread until a model answers."""
    report("start", state["workflow"], state["step"])
    time.sleep(STEP_S)
    report("end", state["workflow"], state["step"])
    return {"step": state["step"] + 1}


class Application:
    """One process that runs workflows with LangGraph's default durability."""

    def __init__(self, fault: str, slot: int, saver: AsyncPostgresSaver | None) -> None:
        """Compile a chain of steps."""
        node = call_model_in_thread if fault == "sync_nodes" else call_model
        builder = StateGraph(State).add_sequence([(f"step {index}", node) for index in range(STEP_COUNT)])
        self.graph = builder.add_edge(START, "step 0").compile(checkpointer=saver)
        self.saver = saver
        self.slot = slot
        self.controls: list[RunControl] = []
        self.runs: list[asyncio.Task[None]] = []

    async def serve(self) -> None:
        """Start a run for each command."""
        async for command in commands():
            if command[0] == "run":
                workflow = int(command[1])
                self.runs.append(asyncio.create_task(self._run(workflow, State(workflow=workflow, step=0))))
            elif self.saver:
                saved = self.saver.alist(None, filter={"slot": self.slot})
                for thread in sorted({item.config["configurable"]["thread_id"] async for item in saved}):
                    if (await self.graph.aget_state({"configurable": {"thread_id": thread}})).next:
                        self.runs.append(asyncio.create_task(self._run(int(thread), None)))

    def drain(self) -> None:
        """Stop each run after its current step, and then exit."""
        for control in self.controls:
            control.request_drain()
        asyncio.gather(*self.runs).add_done_callback(lambda _: signal.raise_signal(signal.SIGKILL))

    async def _run(self, workflow: int, state: State | None) -> None:
        config: RunnableConfig = {
            "configurable": {"thread_id": str(workflow)},
            "metadata": {"slot": self.slot},
        }
        self.controls.append(RunControl())
        with contextlib.suppress(GraphDrained):
            await self.graph.ainvoke(state, config, control=self.controls[-1])
            report("done", workflow)


async def work(fault: str, url: str, slot: int) -> None:
    """Run one worker process."""
    async with AsyncPostgresSaver.from_conn_string(url) as saver:
        await saver.setup()
        application = Application(fault, slot, None if fault == "kill_no_checkpointer" else saver)
        if fault == "rolling_drain":
            asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, application.drain)
        await application.serve()


if __name__ == "__main__":
    asyncio.run(work(sys.argv[1], sys.argv[2], int(sys.argv[3])))
