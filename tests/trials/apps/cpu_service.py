"""A FastAPI service that calls a model, and ranks documents in its event loop. Its limit is that one core."""

import random
import time

from fastapi import FastAPI
from openai import AsyncOpenAI
from service import MODEL, serve, start_tracing

RANKING_CPU_S = 0.12

tracer = start_tracing()
client = AsyncOpenAI()
app = FastAPI()


def rank() -> None:
    """Use the CPU for `RANKING_CPU_S` on average."""
    end = time.thread_time() + RANKING_CPU_S * random.uniform(0.5, 1.5)
    while time.thread_time() < end:
        sorted(range(2000), key=lambda index: -index)


@app.post("/ask")
async def ask(q: str) -> str:
    """Answer with one model call and one ranking."""
    response = await client.chat.completions.create(model=MODEL, messages=[{"role": "user", "content": q}])
    with tracer.start_as_current_span("execute_tool rank", attributes={"gen_ai.tool.name": "rank"}):
        rank()
    return response.choices[0].message.content or ""


serve(app)
