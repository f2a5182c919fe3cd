"""Measures the CPU time that CrewAI spends on one result: a call of a crew's manager, and a call of a worker.

Usage: python benches/frameworks/crewai_hub.py HISTORY. It needs `pip install crewai`, and prints the columns from
`conversations` to `cpu_ms_per_result` of tests/data/measurements/hubs.csv. Ten conversations share the process, each
in a thread, as with `kickoff_async`.
"""

import argparse
import contextlib
import json
import os
import tempfile
import threading
import time
from concurrent.futures import Future, ThreadPoolExecutor

# CrewAI reads these when it is imported. They keep it from the network and from the user's own files.
STORAGE = tempfile.TemporaryDirectory()
os.environ["CREWAI_STORAGE_DIR"] = STORAGE.name
os.environ["CREWAI_TRACING_ENABLED"] = "false"
os.environ.update(
    dict.fromkeys(["CREWAI_DISABLE_TELEMETRY", "CREWAI_DISABLE_VERSION_CHECK", "OTEL_SDK_DISABLED"], "true")
)

import httpx  # noqa: E402
from crewai import LLM, Agent, Crew, Process, Task  # noqa: E402
from crewai.hooks import LLMCallHookContext, register_before_llm_call_hook  # noqa: E402

import mock_model  # noqa: E402

CONVERSATION_COUNT = 10
WORKER_COUNT = 3
RESULT_COUNT = 4
CALL_S = 1.0


class Conversation:
    """A manager that asks its workers in turn. Its first call waits at `barrier`, so that the setup is not measured."""

    def __init__(self, barrier: threading.Barrier, message_count: int, call_s: float) -> None:
        """Prepare a conversation with a history of `message_count` messages."""
        self.message_count = message_count
        self.barrier = barrier
        self.call_s = call_s
        self.done_count = 0

    def manage(self, request: httpx.Request) -> httpx.Response:
        """Answer a call of the manager."""
        if len(request.content) < 1000 * (self.message_count - 1):
            raise RuntimeError("the prompt lacks the history")
        if self.done_count == 0:
            self.barrier.wait()
            self.barrier.wait()
        time.sleep(mock_model.duration_s(self.call_s))
        if self.done_count == RESULT_COUNT:
            return httpx.Response(200, json=mock_model.completion("Done."))
        worker = f"worker {self.done_count % WORKER_COUNT}"
        arguments = json.dumps({"task": f"Part {self.done_count}", "context": "None.", "coworker": worker})
        return httpx.Response(200, json=mock_model.completion("", "delegate_work_to_coworker", arguments))

    def work(self, _request: httpx.Request) -> httpx.Response:
        """Answer a call of a worker."""
        time.sleep(mock_model.duration_s(self.call_s))
        self.done_count += 1
        return httpx.Response(200, json=mock_model.completion(mock_model.text()))

    def run(self) -> None:
        """Run a hierarchical crew with CrewAI's defaults."""
        worker_llm = llm(httpx.MockTransport(self.work))
        workers = [
            Agent(role=f"worker {index}", goal="Work.", backstory="None.", llm=worker_llm)
            for index in range(WORKER_COUNT)
        ]
        task = Task(description="Ask the workers.", expected_output="A text.")
        manager_llm = llm(httpx.MockTransport(self.manage))
        Crew(agents=workers, tasks=[task], process=Process.hierarchical, manager_llm=manager_llm).kickoff()
        if self.done_count != RESULT_COUNT:
            raise RuntimeError(f"the crew has {self.done_count} results instead of {RESULT_COUNT}")


def llm(transport: httpx.MockTransport) -> LLM:
    """Return the real OpenAI client on a mock transport. CrewAI has no option for the transport of one client."""
    model = LLM(model="openai/gpt-4.1", api_key="none", base_url=mock_model.BASE_URL)
    client = httpx.Client(transport=transport, trust_env=False)
    model._client = model._get_sync_client().with_options(http_client=client)  # noqa: SLF001
    return model


def measure(conversation_count: int, message_count: int, call_s: float) -> float:
    """Return the CPU seconds of the process for each result."""
    barrier = threading.Barrier(conversation_count + 1)

    def stop_on_error(run: Future[None]) -> None:
        if run.exception():
            barrier.abort()

    with ThreadPoolExecutor(conversation_count) as pool:
        runs = [
            pool.submit(Conversation(barrier, message_count, call_s).run) for _ in range(conversation_count)
        ]
        for run in runs:
            run.add_done_callback(stop_on_error)
        with contextlib.suppress(threading.BrokenBarrierError):
            barrier.wait()
            time.sleep(call_s)
            began_s = time.process_time()
            barrier.wait()
        for run in runs:
            run.result()
    return (time.process_time() - began_s) / (conversation_count * RESULT_COUNT)


def main() -> None:
    """Print one measurement."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("history", type=int, help="the messages that the manager has before its first call")
    message_count = parser.parse_args().history

    def add_history(context: LLMCallHookContext) -> None:
        if context.iterations == 0 and not context.agent.role.startswith("worker"):
            context.messages[1:1] = mock_model.history(message_count - 1)

    register_before_llm_call_hook(add_history)
    measure(1, message_count, 0)
    cpu_ms = 1e3 * measure(CONVERSATION_COUNT, message_count, CALL_S)
    print(f"{CONVERSATION_COUNT},{WORKER_COUNT},{message_count},{RESULT_COUNT},{cpu_ms:.4g}")


if __name__ == "__main__":
    main()
