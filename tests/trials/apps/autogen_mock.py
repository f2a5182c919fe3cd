"""A mock of the OpenAI chat API for autogen_team.py, on 127.0.0.1: `python3 autogen_mock.py PORT`.

It serves any number of calls at once. A call takes (0.5 s + 10 ms per output token) times a lognormal factor
with mean 1. Output tokens are uniform from 50 to 250, so the mean is 2 s. The critic approves with probability
0.6, and always in the third round, so a request has 1 + 0.4 + 0.16 = 1.56 rounds of three calls.
"""

import json
import random
import sys
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

APPROVAL_RATIO = 0.6
MAX_ROUNDS = 3
SIGMA = 0.25


def reply(messages: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the next message of the agent that the system message names."""
    if messages[0]["content"] == "critic":
        rounds = 1 + sum(message["role"] == "assistant" for message in messages)
        is_approved = rounds >= MAX_ROUNDS or random.random() < APPROVAL_RATIO
        return {"content": "APPROVE" if is_approved else "Revise the draft."}
    if messages[-1]["role"] == "tool":
        return {"content": "A draft."}
    function = {"name": "search", "arguments": json.dumps({"query": "sources"})}
    return {
        "content": None,
        "tool_calls": [{"id": uuid.uuid4().hex, "type": "function", "function": function}],
    }


class Handler(BaseHTTPRequestHandler):
    """Answers chat completions."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self) -> None:
        """Answer one call after its service time."""
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        message = {"role": "assistant", **reply(request["messages"])}
        input_tokens = 600 + 200 * len(request["messages"])
        output_tokens = random.randint(50, 250)
        time.sleep((0.5 + 0.01 * output_tokens) * random.lognormvariate(-(SIGMA**2) / 2, SIGMA))
        reason = "tool_calls" if "tool_calls" in message else "stop"
        completion = {
            "id": "chatcmpl-0",
            "object": "chat.completion",
            "created": int(time.time()),
            "model": "gpt-4o-mini-2024-07-18",
            "choices": [{"index": 0, "message": message, "finish_reason": reason}],
            "usage": {
                "prompt_tokens": input_tokens,
                "completion_tokens": output_tokens,
                "total_tokens": input_tokens + output_tokens,
            },
        }
        body = json.dumps(completion).encode()
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if __name__ == "__main__":
    ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler).serve_forever()
