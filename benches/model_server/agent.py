"""The real agent: a LangGraph graph that makes two or three model calls through OpenAI's client."""

import os
import random
from typing import Any, TypedDict

from langchain_openai import ChatOpenAI
from langgraph.graph import END, START, StateGraph
from pydantic import SecretStr

from prompts import SERVER, messages

if os.environ.get("OTEL_EXPORTER_OTLP_ENDPOINT"):
    from openinference.instrumentation.langchain import LangChainInstrumentor
    from opentelemetry import trace
    from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor

    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
    trace.set_tracer_provider(provider)
    LangChainInstrumentor().instrument()

REVIEWED_RATIO = 0.5
model = ChatOpenAI(model="smol", base_url=f"{SERVER}/v1", api_key=SecretStr("none"), timeout=8, max_retries=2)


class State(TypedDict):
    """The seed decides the prompts, the lengths of the answers, and whether there is a review."""

    seed: int
    is_reviewed: bool


def step(name: str, median_tokens: int) -> Any:  # noqa: ANN401
    """Return a node that sends a random prompt, and asks for a lognormal number of tokens."""

    async def node(state: State) -> None:
        draws = random.Random(f"{state['seed']} {name}")
        prompt = messages(draws, draws.randint(12, 30))
        tokens = min(40, max(2, round(median_tokens * draws.lognormvariate(0, 0.6))))
        await model.ainvoke(prompt, extra_body={"ignore_eos": True, "max_tokens": tokens, "temperature": 0})

    return node


builder = StateGraph(State)
for node_name, median in [("plan", 6), ("answer", 12), ("review", 6)]:
    builder.add_node(node_name, step(node_name, median))
builder.add_edge(START, "plan").add_edge("plan", "answer").add_edge("review", END)
builder.add_conditional_edges("answer", lambda state: "review" if state["is_reviewed"] else END)
graph = builder.compile()


async def ask(seed: int) -> None:
    """Run one request."""
    await graph.ainvoke({"seed": seed, "is_reviewed": random.Random(seed).random() < REVIEWED_RATIO})
