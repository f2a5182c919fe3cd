"""Measures the CPU time of a request to a LangGraph supervisor, whose subagents each loop over model and tool calls.

Usage: python benches/frameworks/langgraph_subagents.py HISTORY LOOP... For example, `50 5 5 6` has three subagents
with 16 calls, and four calls of the supervisor. It needs `pip install langgraph-supervisor langchain-openai`, and
prints one row of tests/data/measurements/subagents.csv. Ten conversations share the process.
"""

import argparse
import asyncio
import os
import time
import warnings
from collections.abc import Iterator
from contextvars import ContextVar

import httpx2
from langchain_core.tools import tool
from langchain_openai import ChatOpenAI
from langgraph.prebuilt import create_react_agent
from langgraph_supervisor import create_supervisor
from pydantic import SecretStr

import mock_model

CONVERSATION_COUNT = 10
CALL_S = 1.0

# The answers that the current request has yet to get.
ANSWERS: ContextVar[Iterator[dict[str, object]]] = ContextVar("answers")


def answers(loops: list[int]) -> Iterator[dict[str, object]]:
    """Yield the answers to the model calls of one request, in their order."""
    for index, call_count in enumerate(loops):
        yield mock_model.completion("", f"transfer_to_worker_{index}")
        for _ in range(call_count - 1):
            yield mock_model.completion("", "search")
        yield mock_model.completion(mock_model.text())
    yield mock_model.completion("Done.")


@tool
async def search() -> str:
    """Find a text."""
    return mock_model.text()


async def respond(_request: httpx2.Request) -> httpx2.Response:
    """Answer a model call."""
    await asyncio.sleep(mock_model.duration_s(CALL_S))
    return httpx2.Response(200, json=next(ANSWERS.get()))


async def measure(message_count: int, loops: list[int]) -> float:
    """Return the CPU seconds of the process for each request."""
    client = httpx2.AsyncClient(transport=httpx2.MockTransport(respond), trust_env=False)
    model = ChatOpenAI(
        model="mock", api_key=SecretStr("none"), base_url=mock_model.BASE_URL, http_async_client=client
    )
    workers = [create_react_agent(model, [search], name=f"worker_{index}") for index in range(len(loops))]
    graph = create_supervisor(workers, model=model).compile()

    async def request(own_loops: list[int], history: list[dict[str, str]]) -> None:
        ANSWERS.set(answers(own_loops))
        await graph.ainvoke({"messages": history}, {"recursion_limit": 1000})
        if next(ANSWERS.get(), None) is not None:
            raise RuntimeError("the request has made too few calls")

    await request([2], mock_model.history(1))
    histories = [mock_model.history(message_count) for _ in range(CONVERSATION_COUNT)]
    began_s = time.process_time()
    await asyncio.gather(*(request(loops, history) for history in histories))
    return (time.process_time() - began_s) / CONVERSATION_COUNT


def main() -> None:
    """Print one measurement."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("history", type=int, help="the messages of a conversation before the request")
    parser.add_argument("loops", type=int, nargs="+", help="the model calls of each subagent")
    arguments = parser.parse_args()
    os.environ["LANGSMITH_TRACING"] = "false"
    warnings.simplefilter("ignore")
    cpu_ms = 1e3 * asyncio.run(measure(arguments.history, arguments.loops))
    call_count = sum(arguments.loops) + len(arguments.loops) + 1
    print(f"{arguments.history},{' '.join(map(str, arguments.loops))},{call_count},{cpu_ms:.4g}")


if __name__ == "__main__":
    main()
