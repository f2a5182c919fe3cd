"""A model that sleeps and then gives a scripted answer, in the format of OpenAI's chat completions."""

import math
import random
import uuid

# The sleep is lognormal with a cv of 0.5.
SIGMA = math.sqrt(math.log(1 + 0.5**2))
# The client needs an address, but its transport answers in the process, and opens no socket.
BASE_URL = "http://model.invalid"


def text() -> str:
    """Return a new message of 1,000 characters, or about 250 tokens."""
    return random.randbytes(334).hex(" ")[:1000]


def history(message_count: int) -> list[dict[str, str]]:
    """Return the earlier messages of a conversation."""
    return [
        {"role": "assistant" if index % 2 else "user", "content": text()} for index in range(message_count)
    ]


def duration_s(mean_s: float) -> float:
    """Draw the duration of a call."""
    return mean_s * random.lognormvariate(-(SIGMA**2) / 2, SIGMA)


def completion(content: str, tool: str | None = None, arguments: str = "{}") -> dict[str, object]:
    """Return the body of a response, which calls `tool` if there is one."""
    call = {"id": uuid.uuid4().hex, "type": "function", "function": {"name": tool, "arguments": arguments}}
    message = {"role": "assistant", "content": content, "tool_calls": [call] if tool else None}
    return {
        "id": uuid.uuid4().hex,
        "object": "chat.completion",
        "created": 0,
        "model": "mock",
        "choices": [{"index": 0, "message": message, "finish_reason": "tool_calls" if tool else "stop"}],
        "usage": {"prompt_tokens": 1, "completion_tokens": 1, "total_tokens": 2},
    }
