"""Records an AutoGen team against autogen_mock.py: `python3 autogen_team.py PORT SECONDS OUT.jsonl.gz`.

A researcher searches and writes a draft, and a critic approves it or asks for another round. A semaphore in
this process admits 8 model calls at once, so a call waits before its span starts. AutoGen writes the spans of
agents and tools, and OpenInference those of model calls.
"""

import asyncio
import gzip
import json
import os
import random
import statistics
import sys
import time
from typing import Any

from autogen_agentchat.agents import AssistantAgent
from autogen_agentchat.conditions import TextMentionTermination
from autogen_agentchat.teams import RoundRobinGroupChat
from autogen_core.models import CreateResult
from autogen_ext.models.openai import OpenAIChatCompletionClient
from openinference.instrumentation.openai import OpenAIInstrumentor
from opentelemetry import trace
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import ReadableSpan, TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, ConsoleSpanExporter

PERMITS = 8
CAPACITY_HZ = PERMITS / (1.56 * 3 * 2.0)  # rounds, calls per round and seconds per call: see autogen_mock.py
LOAD_RATIO = 0.85
PRIVATE_ATTRIBUTES = (
    "input.",
    "output.",
    "llm.input_messages",
    "llm.output_messages",
    "llm.invocation_parameters",
    "llm.tools",
    "gen_ai.agent.description",
    "gen_ai.agent.id",
    "gen_ai.tool.description",
    "gen_ai.tool.call.id",
)

permits = asyncio.Semaphore(PERMITS)
held_s: list[float] = []


class LimitedClient(OpenAIChatCompletionClient):
    """A model client that holds a permit during each call."""

    async def create(self, *arguments: Any, **options: Any) -> CreateResult:  # noqa: ANN401
        """Wait for a permit, and call the model."""
        async with permits:
            started_at = time.monotonic()
            result = await super().create(*arguments, **options)
            held_s.append(time.monotonic() - started_at)
            return result


async def search(query: str) -> str:
    """Search the web."""
    await asyncio.sleep(random.uniform(0.3, 1.3))
    return f"Results for {query}."


async def answer(client: LimitedClient) -> float:
    """Serve one request, and return its latency in seconds."""
    started_at = time.monotonic()
    with trace.get_tracer("review-app").start_as_current_span("POST /review", kind=trace.SpanKind.SERVER):
        researcher = AssistantAgent(
            "researcher", client, system_message="researcher", tools=[search], reflect_on_tool_use=True
        )
        critic = AssistantAgent("critic", client, system_message="critic")
        team = RoundRobinGroupChat(
            [researcher, critic], termination_condition=TextMentionTermination("APPROVE")
        )
        await team.run(task="Review a topic.")
    return time.monotonic() - started_at


async def drive(port: int, duration_s: float) -> None:
    """Submit Poisson arrivals, wait for all requests, and print what the client measured."""
    client = LimitedClient(model="gpt-4o-mini", base_url=f"http://127.0.0.1:{port}/v1", api_key="none")
    requests = []
    arrives_at = time.monotonic()
    ends_at = arrives_at + duration_s
    while arrives_at < ends_at:
        requests.append(asyncio.create_task(answer(client)))
        arrives_at += random.expovariate(LOAD_RATIO * CAPACITY_HZ)
        await asyncio.sleep(arrives_at - time.monotonic())
    latencies_s = await asyncio.gather(*requests)
    print(f"{len(requests)} requests, mean latency {statistics.mean(latencies_s):.2f} s")
    print(f"{len(held_s)} calls, each holding a permit for {statistics.mean(held_s):.3f} s")


def one_line(span: ReadableSpan) -> str:
    """Format a span as the console exporter does, on one line and without prompts or answers."""
    fields = json.loads(span.to_json())
    attributes = fields["attributes"].items()
    fields["attributes"] = {key: value for key, value in attributes if not key.startswith(PRIVATE_ATTRIBUTES)}
    return json.dumps(fields, separators=(",", ":")) + "\n"


def main() -> None:
    """Record the team."""
    port, duration_s, path = sys.argv[1:]
    # The spans of AutoGen's message bus contain the messages.
    os.environ.update(AUTOGEN_DISABLE_RUNTIME_TRACING="true", NO_PROXY="127.0.0.1", no_proxy="127.0.0.1")
    provider = TracerProvider(resource=Resource.create({"service.name": "review-app"}))
    trace.set_tracer_provider(provider)
    OpenAIInstrumentor().instrument(tracer_provider=provider)
    with gzip.open(path, "wt") as out:
        provider.add_span_processor(BatchSpanProcessor(ConsoleSpanExporter(out=out, formatter=one_line)))
        asyncio.run(drive(int(port), float(duration_s)))
        provider.shutdown()


if __name__ == "__main__":
    main()
