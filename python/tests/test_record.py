"""`ceiling record` with the OpenTelemetry SDK, and the recipes of docs/how-to/record-traces.md."""

import fcntl
import gzip
import json
import os
import pty
import re
import struct
import subprocess
import sys
import termios
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest

ROOT = Path(__file__).parents[2]
CEILING = os.environ.get("CEILING", str(ROOT / "target/debug/ceiling"))
RECORD = [CEILING, "record", "--out", "traces.jsonl.gz"]
# The import measures repetition from 30 requests on.
REQUEST_COUNT = 32

# In each application, a researcher calls the model, a tool and the model again, and a writer calls the model once.
LANGGRAPH = """
from langchain_core.tools import tool
from langchain_openai import ChatOpenAI
from langgraph.graph import START, MessagesState, StateGraph

model, searching = ChatOpenAI(model="small"), tool(search)

def researcher(state):
    asking = model.bind_tools([searching]).invoke(state["messages"])
    messages = [asking, searching.invoke(asking.tool_calls[0])]
    return {"messages": [*messages, model.invoke(state["messages"] + messages)]}

def writer(state):
    return {"messages": [model.invoke(state["messages"])]}

graph = StateGraph(MessagesState).add_sequence([researcher, writer]).add_edge(START, "researcher").compile()
for question in questions:
    graph.invoke({"messages": [("user", question)]})
"""
AGENTS_SDK = """
from agents import Agent, Runner, function_tool, set_default_openai_api

set_default_openai_api("chat_completions")
writer = Agent(name="writer", model="small")
researcher = Agent(name="researcher", model="small", tools=[function_tool(search)], handoffs=[writer])
for question in questions:
    Runner.run_sync(researcher, question)
"""
PYDANTIC_AI = """
from pydantic_ai import Agent

writer = Agent("openai-chat:small", name="writer")

async def write(query: str) -> str:
    return (await writer.run(query)).output

researcher = Agent("openai-chat:small", name="researcher", tools=[search], output_type=write)
for question in questions:
    researcher.run_sync(question)
"""
AUTOGEN = """
import asyncio
from autogen_agentchat.agents import AssistantAgent
from autogen_agentchat.teams import RoundRobinGroupChat
from autogen_ext.models.openai import OpenAIChatCompletionClient

async def main():
    model = OpenAIChatCompletionClient(model="gpt-4o-2024-08-06")
    for question in questions:
        researcher = AssistantAgent("researcher", model, tools=[search], max_tool_iterations=2)
        await ask(RoundRobinGroupChat([researcher, AssistantAgent("writer", model)], max_turns=2), question)

asyncio.run(main())
"""
SHARED = f'''
questions = [f"CANARY {{index % 4}}" for index in range({REQUEST_COUNT})]

def search(query: str) -> str:
    """Search for CANARY."""
    return "CANARY found"
'''


class MockModel(BaseHTTPRequestHandler):
    """OpenAI's chat API. It calls each tool once, in order, and then answers."""

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        used_count = sum(message["role"] == "tool" for message in request["messages"])
        calls = [
            {
                "id": f"call_{used_count}",
                "type": "function",
                "function": {
                    "name": tool["function"]["name"],
                    "arguments": json.dumps(
                        dict.fromkeys(tool["function"]["parameters"]["properties"], "CANARY")
                    ),
                },
            }
            for tool in request.get("tools", [])[used_count : used_count + 1]
        ]
        message = {"role": "assistant", "content": "CANARY", "tool_calls": calls or None}
        answer = {
            "id": "chatcmpl-1",
            "object": "chat.completion",
            "created": 1,
            "model": request["model"],
            "choices": [{"index": 0, "message": message, "finish_reason": "tool_calls" if calls else "stop"}],
            "usage": {"prompt_tokens": 100, "completion_tokens": 20, "total_tokens": 120},
        }
        time.sleep(0.01)
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())


@pytest.fixture(scope="module")
def environment() -> Iterator[dict[str, str]]:
    """Start the mock model, and return an environment without the developer's keys and endpoints."""
    with ThreadingHTTPServer(("127.0.0.1", 0), MockModel) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield {
            "PATH": os.environ["PATH"],
            "OPENAI_API_KEY": "mock",
            "OPENAI_BASE_URL": f"http://127.0.0.1:{server.server_port}/v1",
            "LANGSMITH_TRACING": "false",
        }
        server.shutdown()


def recipe(heading: str) -> str:
    """Return the Python lines under a heading of the manual, and check that the tests have its packages."""
    page = (ROOT / "docs/how-to/record-traces.md").read_text()
    section = page.split(f"\n### {heading}\n")[1].split("\n### ")[0]
    packages = " ".join(re.findall(r"`pip install (.*?)`", section)).split()
    project = (ROOT / "pyproject.toml").read_text()
    assert all(package in project for package in packages)
    return section.split("```python\n")[1].split("```")[0]


def run(
    command: list[str], directory: Path, environment: dict[str, str], code: int = 0
) -> subprocess.CompletedProcess[str]:
    done = subprocess.run(
        command, cwd=directory, env=environment, capture_output=True, text=True, check=False, timeout=300
    )
    assert done.returncode == code, done.stdout + done.stderr
    return done


def recorded(directory: Path) -> list[dict[str, Any]]:
    text = gzip.decompress((directory / "traces.jsonl.gz").read_bytes()).decode()
    assert "CANARY" not in text
    resources = [resource for line in text.splitlines() for resource in json.loads(line)["resourceSpans"]]
    return [span for resource in resources for scope in resource["scopeSpans"] for span in scope["spans"]]


@pytest.mark.parametrize(
    ("heading", "application"),
    [
        ("LangGraph", LANGGRAPH),
        ("OpenAI Agents SDK", AGENTS_SDK),
        ("Pydantic AI", PYDANTIC_AI),
        ("AutoGen", AUTOGEN),
    ],
    ids=["langgraph", "agents_sdk", "pydantic_ai", "autogen"],
)
def test_a_recipe_leads_from_the_application_to_a_plan(
    heading: str, application: str, tmp_path: Path, environment: dict[str, str]
) -> None:
    (tmp_path / "app.py").write_text(
        recipe("Every Python framework") + recipe(heading) + SHARED + application
    )
    stderr = run([*RECORD, "--signatures", "--", sys.executable, "app.py"], tmp_path, environment).stderr
    counts = f"{len(recorded(tmp_path))} spans, {REQUEST_COUNT} requests, {3 * REQUEST_COUNT} model calls"
    assert f"wrote {counts}" in stderr
    assert "warning" not in stderr

    report = run([CEILING, "import", "traces.jsonl.gz", "--out", "mine.toml"], tmp_path, environment).stdout
    assert "3.00 model calls with 300 input and 60 output tokens" in report
    assert {"researcher", "writer"} <= set(re.findall(r"^agent +(\S+)", report, re.MULTILINE))
    assert re.search(r"^tool +search +1\.00 ", report, re.MULTILINE)
    assert "repetition" in (tmp_path / "mine.toml").read_text()

    # The quota covers all recorded calls, so the recording does not contradict it.
    quota = f"--set=provider.requests_per_minute={4 * REQUEST_COUNT}"
    options = [quota, "--set=ceiling.precision=10 %", "--replicates=2"]
    command = [CEILING, "plan", "traces.jsonl.gz", "--scale=10", "--format=json", *options]
    plan = json.loads(run(command, tmp_path, environment, code=99).stdout)
    assert (plan["verdict"], plan["bottleneck"]) == ("no", "provider (requests)")
    today = plan["at_today"]
    assert today["calls_per_minute"] == pytest.approx(3 * 60 * today["throughput_hz"], rel=0.1)
    assert today["tokens_per_minute"] == pytest.approx(120 * today["calls_per_minute"], rel=0.01)


def test_the_documented_command_records_ten_runs(tmp_path: Path, environment: dict[str, str]) -> None:
    application = SHARED + "del questions[10:]" + LANGGRAPH
    (tmp_path / "app.py").write_text(recipe("Every Python framework") + recipe("LangGraph") + application)
    block = (ROOT / "docs/how-to/record-traces.md").read_text().split("```sh\n")[1].split("```")[0]
    programs = {"ceiling": CEILING, "python": sys.executable}
    command = [programs.get(word, word) for word in block.split()]
    assert "10 requests, 30 model calls to" in run(command, tmp_path, environment).stderr


SPANS = """
from opentelemetry.exporter.otlp.proto.http.log_exporter import OTLPLogExporter
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.sdk.logs import LoggerProvider
from opentelemetry.sdk.logs.export import BatchLogRecordProcessor
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader

MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter())]).get_meter("app").create_counter("a").add(1)
logs = LoggerProvider()
logs.add_log_record_processor(BatchLogRecordProcessor(OTLPLogExporter()))
logs.get_logger("app").emit(body="CANARY")
for index in range(1200):
    attributes = {"gen_ai.request.max_tokens": index, "text": "CANARY"}
    with trace.get_tracer("app").start_as_current_span("chat small", attributes=attributes) as span:
        if index == 0:
            span.record_exception(ValueError("CANARY got 429"))
"""


@pytest.mark.parametrize("compression", ["none", "gzip"])
def test_the_sdk_exports_every_signal_without_an_error(compression: str, tmp_path: Path) -> None:
    command = [*RECORD, "--quiet", "--", sys.executable, "-c", recipe("Every Python framework") + SPANS]
    assert run(command, tmp_path, {"OTEL_EXPORTER_OTLP_COMPRESSION": compression}).stderr == ""
    spans = recorded(tmp_path)
    assert [span["attributes"] for span in spans] == [
        [{"key": "gen_ai.request.max_tokens", "value": {"intValue": str(index)}}] for index in range(1200)
    ]
    assert [pair["value"]["stringValue"] for pair in spans[0]["events"][0]["attributes"]] == ["ValueError"]


def test_the_backend_gets_every_signal_with_its_key(tmp_path: Path) -> None:
    exports: list[tuple[str, str, int]] = []

    class Backend(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            exports.append((self.path, self.headers["Authorization"], body.count(b"chat small")))
            self.send_response(200)
            self.end_headers()

    command = [*RECORD, "--quiet", "--", sys.executable, "-c", recipe("Every Python framework") + SPANS]
    with ThreadingHTTPServer(("127.0.0.1", 0), Backend) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        environment = {
            "OTEL_EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{server.server_port}",
            "OTEL_EXPORTER_OTLP_HEADERS": "Authorization=Bearer%20CANARY",
        }
        assert run(command, tmp_path, environment).stderr == ""
        server.shutdown()
    assert {(path, key) for path, key, _ in exports} == {
        (f"/v1/{signal}", "Bearer CANARY") for signal in ("traces", "logs", "metrics")
    }
    assert sum(count for _, _, count in exports) == len(recorded(tmp_path)) == 1200


INTERRUPTED = """
import time
try:
    with trace.get_tracer("app").start_as_current_span("request"):
        print("ready", flush=True)
        time.sleep(60)
except KeyboardInterrupt:
    time.sleep(0.5)  # A second SIGINT would raise here.
"""


def test_ctrl_c_on_a_terminal_interrupts_the_application_once(tmp_path: Path) -> None:
    terminal, device = pty.openpty()
    fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
    command = [*RECORD, "--", sys.executable, "-c", recipe("Every Python framework") + INTERRUPTED]
    environment = {"PATH": os.environ["PATH"], "TERM": "xterm"}
    with subprocess.Popen(
        ["/usr/bin/setsid", "--ctty", *command],
        cwd=tmp_path,
        env=environment,
        stdin=device,
        stdout=device,
        stderr=device,
    ) as process:
        os.close(device)
        screen = b""
        while b"ready" not in screen:
            screen += os.read(terminal, 4096)
        os.write(terminal, b"\x03")
        while b"next:" not in screen:
            screen += os.read(terminal, 4096)
    os.close(terminal)
    assert process.returncode == 0, screen
    assert len(recorded(tmp_path)) == 1
    # The counts are in the last row, which does not scroll until the recording ends.
    assert re.search(
        rb"\x1b\[1;23r.*\x1b\[24;1H\x1b\[2Krecorded 0 spans.*\x1b\[r.*wrote 1 span,", screen, re.DOTALL
    )
