"""Loads a server with OpenAI's API at three concurrencies and two prompt lengths, and prints a row for each call."""

import argparse
import asyncio
import random
import time

from openai import AsyncOpenAI

from prompts import SERVER, messages

COLUMNS = "arrival_time,ttft_s,latency_s,input_tokens,output_tokens,cached_tokens"
CALL_COUNT_MIN = 16
CALLS_PER_CLIENT_MIN = 4


async def call(client: AsyncOpenAI, model: str, chat: list[dict[str, str]], tokens: int) -> None:
    """Stream one answer, and print its times and tokens."""
    sent_s = time.monotonic()
    first_s = 0.0
    usage = None
    async for chunk in await client.chat.completions.create(  # type: ignore[call-overload]
        model=model,
        messages=chat,
        max_tokens=tokens,
        temperature=0,
        stream=True,
        stream_options={"include_usage": True},
        extra_body={"ignore_eos": True},
    ):
        first_s = first_s or time.monotonic()
        usage = chunk.usage or usage
    if usage is None:
        raise SystemExit("the server reports no token counts")
    cached = usage.prompt_tokens_details.cached_tokens if usage.prompt_tokens_details else 0
    times = f"{sent_s:.4f},{first_s - sent_s:.4f},{time.monotonic() - sent_s:.4f}"
    print(f"{times},{usage.prompt_tokens},{usage.completion_tokens},{cached or 0}")


async def main(options: argparse.Namespace) -> None:
    """Run each stage. A client sends its next call as soon as it has an answer."""
    # llama.cpp closes a connection after a stream, so a call that reuses it would fail.
    headers = {"Connection": "close"}
    client = AsyncOpenAI(base_url=options.url, api_key="none", max_retries=0, default_headers=headers)
    draws = random.Random(options.seed)

    async def send(waiting: list[list[dict[str, str]]]) -> None:
        while waiting:
            tokens = round(options.output * draws.uniform(0.5, 1.5))
            await call(client, options.model, waiting.pop(), tokens)

    print(COLUMNS)
    for word_count in options.words:
        for client_count in options.clients:
            call_count = CALL_COUNT_MIN + CALLS_PER_CLIENT_MIN * (client_count - 1)
            chats = [messages(draws, word_count) for _ in range(call_count)]
            await asyncio.gather(*(send(chats) for _ in range(client_count)))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--url", default=f"{SERVER}/v1")
    parser.add_argument("--model", default="smol")
    parser.add_argument("--clients", type=int, nargs="+", default=[1, 3, 8])
    parser.add_argument("--words", type=int, nargs="+", default=[10, 30], help="the lengths of the prompts")
    parser.add_argument("--output", type=int, default=10, help="the mean tokens of an answer")
    parser.add_argument("--seed", type=int, help="[default: random, so that no prompt is cached]")
    asyncio.run(main(parser.parse_args()))
