"""One CrewAI process for crewai_faults.py. Its arguments are the fault and a directory for CrewAI's own files."""

import asyncio
import os
import re
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

# CrewAI reads these when it is imported. They keep it from the network and from the user's own files.
os.environ["CREWAI_STORAGE_DIR"] = sys.argv[2]
os.environ["CREWAI_TRACING_ENABLED"] = "false"
os.environ["LITELLM_LOCAL_MODEL_COST_MAP"] = "True"
os.environ.update(
    dict.fromkeys(["CREWAI_DISABLE_TELEMETRY", "CREWAI_DISABLE_VERSION_CHECK", "OTEL_SDK_DISABLED"], "true")
)

import httpx
from crewai import LLM, Agent, Crew, Task

from supervision import STEP_COUNT, STEP_S, WARM_UP, commands, report

COMPLETION = {
    "id": "mock",
    "object": "chat.completion",
    "created": 0,
    "model": "mock",
    "choices": [{"index": 0, "message": {"role": "assistant", "content": "Done."}, "finish_reason": "stop"}],
    "usage": {"prompt_tokens": 1, "completion_tokens": 1, "total_tokens": 2},
}


def step_of(request: httpx.Request) -> tuple[int, int]:
    """Return the workflow and the step that a prompt names. Earlier tasks of the crew can precede it."""
    workflow, step = re.findall(rb"Workflow (-?\d+), step (\d+)", request.content)[-1]
    return int(workflow), int(step)


def duration_s(request: httpx.Request) -> float:
    """Return the duration of a call."""
    return 0 if step_of(request)[0] == WARM_UP else STEP_S


def answer_in_thread(request: httpx.Request) -> httpx.Response:
    """Answer a call of the synchronous client."""
    report("start", *step_of(request))
    time.sleep(duration_s(request))
    report("end", *step_of(request))
    return httpx.Response(200, json=COMPLETION)


async def answer(request: httpx.Request) -> httpx.Response:
    """Answer a call of the asynchronous client."""
    report("start", *step_of(request))
    await asyncio.sleep(duration_s(request))
    report("end", *step_of(request))
    return httpx.Response(200, json=COMPLETION)


def mock_llm() -> LLM:
    """Return the real OpenAI clients on mock transports, which open no socket."""
    model = LLM(model="openai/gpt-4.1", api_key="none", base_url="http://model.invalid")
    client = httpx.Client(transport=httpx.MockTransport(answer_in_thread), trust_env=False)
    async_client = httpx.AsyncClient(transport=httpx.MockTransport(answer), trust_env=False)
    provider: Any = model  # `LLM` returns an instance of the provider's own class.
    provider._client = provider._get_sync_client().with_options(http_client=client)  # noqa: SLF001
    provider._async_client = provider._get_async_client().with_options(http_client=async_client)  # noqa: SLF001
    return model


async def run_crew(fault: str, workflow: int, llm: LLM) -> None:
    """Run a sequential crew with CrewAI's defaults, which save no checkpoint."""
    agent = Agent(role="worker", goal="Work.", backstory="None.", llm=llm)
    tasks = [
        Task(description=f"Workflow {workflow}, step {step}.", expected_output="A text.", agent=agent)
        for step in range(STEP_COUNT)
    ]
    crew = Crew(agents=[agent], tasks=tasks)
    await (crew.akickoff() if fault.startswith("akickoff") else crew.kickoff_async())
    report("done", workflow)


async def work(fault: str) -> None:
    """Run one worker process. It has nothing to resume."""
    if fault == "akickoff_64_threads":
        asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(64))
    llm = mock_llm()
    await run_crew(fault, WARM_UP, llm)
    runs = [
        asyncio.create_task(run_crew(fault, int(command[1]), llm))
        async for command in commands()
        if command[0] == "run"
    ]
    await asyncio.gather(*runs)


if __name__ == "__main__":
    asyncio.run(work(sys.argv[1]))
