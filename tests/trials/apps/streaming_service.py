"""A FastAPI service that searches, and then streams a model's answer. Its limit is a semaphore of 12 streams."""

import asyncio
import random
from collections.abc import AsyncIterator

from fastapi import FastAPI
from fastapi.responses import StreamingResponse
from openai import AsyncOpenAI
from service import MODEL, serve, start_tracing

tracer = start_tracing()
client = AsyncOpenAI()
streams = asyncio.Semaphore(12)
app = FastAPI()


async def answer(question: str) -> AsyncIterator[str]:
    """Yield the answer as server-sent events."""
    with tracer.start_as_current_span("execute_tool search", attributes={"gen_ai.tool.name": "search"}):
        await asyncio.sleep(random.uniform(0.1, 0.7))
    async with streams:
        chunks = await client.chat.completions.create(
            model=MODEL,
            messages=[{"role": "user", "content": question}],
            stream=True,
            stream_options={"include_usage": True},
        )
        async for chunk in chunks:
            for choice in chunk.choices:
                yield f"data: {choice.delta.content or ''}\n\n"


@app.post("/ask")
async def ask(q: str) -> StreamingResponse:
    """Send the headers at once, and the answer as it is generated."""
    return StreamingResponse(answer(q), media_type="text/event-stream")


serve(app)
