"""Compares the plan from a light recording and one probe with the true capacity of two real services.

Usage: python3 probes.py DIR [--only NAME...] [--stages STAGE...]

The Python that runs it needs apps/requirements.txt, and `npm ci` must have run in apps. The model is aimock. It is
twice as fast in the probe as in the recording and in the saturating run. Everything listens on 127.0.0.1.
"""

import argparse
import contextlib
import http.client
import json
import os
import random
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from command import binary

APPS = Path(__file__).with_name("apps").resolve()
SCALE = "10"
LIGHT_REQUEST_COUNT = 130
# aimock streams 20 characters in each chunk.
ANSWER = "Twenty characters.  " * 10
STAGES = ["light", "probe", "truth", "plan"]


@dataclass(frozen=True)
class Service:
    """A service in apps, and the loads for it."""

    name: str
    first_token_ms: int
    chunk_ms: int
    light_rate: float
    saturating_clients: int
    saturating_s: float


SERVICES = [
    Service("streaming", 800, 160, light_rate=0.9, saturating_clients=30, saturating_s=120),
    Service("cpu", 1600, 0, light_rate=1.4, saturating_clients=40, saturating_s=40),
]


def free_port() -> int:
    """Return a port on which nothing listens."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        return int(server.getsockname()[1])


def wait_for(port: int) -> None:
    """Wait until `port` accepts connections."""
    for _ in range(600):
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", port)):
            return
        time.sleep(0.2)
    raise SystemExit(f"port {port} did not open")


@contextlib.contextmanager
def running(command: list[str], port: int, environment: dict[str, str]) -> Iterator[None]:
    """Run a server for the duration of the context."""
    with subprocess.Popen(command, env=environment) as process:
        try:
            wait_for(port)
            yield
        finally:
            process.send_signal(signal.SIGINT)


def ask(port: int) -> float:
    """Send one request, read the whole answer, and return when it ended."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=120)) as connection:
        connection.request("POST", f"/ask?q=question+{random.randrange(10**9)}")
        response = connection.getresponse()
        response.read()
    if response.status != http.HTTPStatus.OK:
        raise SystemExit(f"a request has status {response.status}")
    return time.monotonic()


class Trial:
    """The stages for one service. Each leaves a file in `directory`."""

    def __init__(self, directory: Path, service: Service) -> None:
        self.directory = directory
        self.service = service
        self.port = free_port()
        self.app = [sys.executable, str(APPS / f"{service.name}_service.py")]

    def path(self, suffix: str) -> Path:
        """Return the path of one of the service's files."""
        return self.directory / f"{self.service.name}_{suffix}"

    @contextlib.contextmanager
    def mock(self, speed: int) -> Iterator[dict[str, str]]:
        """Run aimock, and yield the environment of an application that calls it."""
        port, fixtures = free_port(), self.path(f"fixtures_{speed}.json")
        fixtures.write_text(json.dumps({"fixtures": [{"match": {}, "response": {"content": ANSWER}}]}))
        command = [str(APPS / "node_modules/.bin/llmock"), "--port", str(port), "--fixtures", str(fixtures)]
        command += ["--chaos-latency", str(self.service.first_token_ms // speed)]
        command += ["--latency", str(self.service.chunk_ms // speed), "--log-level", "silent"]
        environment = {
            "PATH": os.environ["PATH"],
            "PORT": str(self.port),
            "OPENAI_API_KEY": "none",
            "OPENAI_BASE_URL": f"http://127.0.0.1:{port}/v1",
            "OTEL_SERVICE_NAME": self.service.name,
        }
        with running(command, port, environment):
            yield environment

    @contextlib.contextmanager
    def recorded(self, label: str) -> Iterator[None]:
        """Run the service under `ceiling record`, with the mock at its normal speed."""
        out = str(self.path(f"{label}.jsonl.gz"))
        command = [binary(), "record", "--quiet", "--force", "--out", out, "--", *self.app]
        with self.mock(speed=1) as environment, running(command, self.port, environment):
            ask(self.port)
            yield
            time.sleep(2)

    def light(self) -> None:
        """Record Poisson arrivals at about a fifth of the capacity."""
        with self.recorded("light"), ThreadPoolExecutor(64) as pool:
            answers = []
            for _ in range(LIGHT_REQUEST_COUNT):
                time.sleep(random.expovariate(self.service.light_rate))
                answers.append(pool.submit(ask, self.port))
            for answer in answers:
                answer.result()

    def probe(self) -> None:
        """Probe with a mock that is twice as fast."""
        command = [binary(), "probe", str(self.path("light.jsonl.gz")), "--scale", SCALE, "--force"]
        command += ["--url", f"http://127.0.0.1:{self.port}/ask?q=question {{i}}", "--method", "POST"]
        command += ["--out", str(self.path("probe.jsonl.gz")), "--", *self.app]
        with self.mock(speed=2) as environment:
            subprocess.run(command, env=environment, check=True)

    def truth(self) -> None:
        """Measure the completions per second in the last three quarters of a saturating run."""
        seconds, count = self.service.saturating_s, self.service.saturating_clients
        with self.recorded("saturated"), ThreadPoolExecutor(count) as pool:
            end = time.monotonic() + seconds

            def client(index: int) -> int:
                time.sleep(index / count * seconds / 10)
                ends = [ask(self.port)]
                while ends[-1] < end:
                    ends.append(ask(self.port))
                return sum(end - 0.75 * seconds < at <= end for at in ends)

            capacity = sum(pool.map(client, range(count))) / (0.75 * seconds)
        result = {"capacity": capacity, "load_average": os.getloadavg()[0]}
        self.path("truth.json").write_text(json.dumps(result))

    def plan(self) -> None:
        """Print the plan's answer, and the error of its capacity."""
        files = [str(self.path(f"{label}.jsonl.gz")) for label in ("light", "probe")]
        command = [binary(), "plan", *files, "--scale", SCALE, "--format", "json", "--quiet"]
        output = subprocess.run(
            [*command, "--out", str(self.path("plan"))], stdout=subprocess.PIPE, check=False
        )
        plan, truth = json.loads(output.stdout), json.loads(self.path("truth.json").read_text())["capacity"]
        capacity = plan["capacity"] and plan["capacity"]["value"]
        forecast = f"{capacity:.2f} /s ({capacity / truth - 1:+.0%})" if capacity else "unknown"
        print(f"{self.service.name}: capacity {truth:.2f} /s, forecast {forecast}. {plan['answer']}")


def main() -> None:
    """Run the stages for each service."""
    names = [service.name for service in SERVICES]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path)
    parser.add_argument("--only", nargs="+", choices=names, default=names)
    parser.add_argument("--stages", nargs="+", choices=STAGES, default=STAGES)
    arguments = parser.parse_args()
    arguments.directory.mkdir(parents=True, exist_ok=True)
    for service in SERVICES:
        for stage in arguments.stages if service.name in arguments.only else []:
            getattr(Trial(arguments.directory, service), stage)()


if __name__ == "__main__":
    main()
