"""Runs the `ceiling` binary, and returns what a user sees."""

from __future__ import annotations

import json
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from scenario import Scenario

Json = dict[str, Any]
ANSWER_CODES = (0, 99)
INVALID_CODE = 65
SECONDS_MAX = 120


class RefusedError(Exception):
    """The product calls the scenario invalid. A refusal is no wrong answer."""


class BrokenError(Exception):
    """The product has crashed, or has not answered in time."""


@dataclass(frozen=True)
class Plain:
    """The runs at one agent count, without any search."""

    status: str
    parts: dict[str, float]
    answer: Json

    @property
    def verdict(self) -> str:
        return str(self.answer["verdict"])

    @property
    def throughput(self) -> float:
        return self.answer["throughput_hz"] or 0.0

    @property
    def latency(self) -> float:
        return self.parts.get("task_latency_s_mean", 0.0)

    @property
    def queue(self) -> str:
        return str((self.answer["bottleneck"] or {}).get("queue", ""))

    @property
    def utilization(self) -> float:
        return float((self.answer["bottleneck"] or {}).get("utilization", 0.0))

    def value(self, metric: str) -> float:
        """The value of a metric that a requirement mentions."""
        return next(
            (check["value"] or 0.0 for check in self.answer["checks"] if check["check"].startswith(metric)),
            0.0,
        )

    def __str__(self) -> str:
        return f'{self.answer["load"] or 0:g} agents give "{self.verdict}" ({self.answer["reason"]})'


class Product:
    """Remembers its outputs, so that laws can share them."""

    def __init__(self, binary: str) -> None:
        self._binary = binary
        self._outputs: dict[tuple[str, ...], subprocess.CompletedProcess[str]] = {}
        self._manifests: dict[tuple[str, ...], Json] = {}

    def check(self, scenario: Scenario) -> None:
        self._call(scenario, "check")

    def plain(self, scenario: Scenario, agents: float) -> Plain:
        """Uses `explain`, the cheapest command that simulates one size and prints JSON."""
        scenario = scenario.changed({"agents": [max(1, round(agents))], "range": None})
        (cell,) = self._json(scenario, "explain", "--no-sensitivity")["time"]
        return Plain(
            cell["status"], {part["metric"]: part["mean"] or 0.0 for part in cell["parts"]}, cell["answer"]
        )

    def find(self, scenario: Scenario) -> Json:
        """The answer of `find`, with its printed form as `text`."""
        output = self._json(scenario, "find")
        return {**output["answers"][0], "text": output["ceilings"][0]["answer"]}

    def run(self, scenario: Scenario) -> Json:
        return self._json(scenario, "run")

    def printed(self, scenario: Scenario) -> str:
        """All that `run` prints by default, including warnings."""
        output = self._call(scenario, "run", "--jobs", "1", "--out", "out")
        return " ".join((output.stdout + output.stderr).split())

    def stated(self, scenario: Scenario) -> Json:
        """The output of `run`, with its full answer as `text` and `lines`, and its short form as `brief`."""
        output, manifest = self.run(scenario), self._manifests[scenario.text(), "run"]
        text, brief = (" ".join(manifest[key].split()) for key in ("answer", "brief_answer"))
        return {**output, "text": text, "brief": brief, "lines": manifest["answer_lines"]}

    def swept(self, scenario: Scenario) -> tuple[str, list[Json]]:
        """The full answer of `run` for a sweep, and the output for each combination."""
        output = self._call(scenario, "run", "--jobs", "1", "--out", "out", "--format", "json", "--quiet")
        return " ".join(self._manifests[scenario.text(), "run"]["answer"].split()), json.loads(output.stdout)

    def plan(self, scenario: Scenario, users: int) -> Json:
        return self._json(scenario, "plan", "--users", str(users))

    def printed_for(self, files: Mapping[str, str], commands: Iterable[Sequence[str]]) -> str:
        """What the last of some commands prints in a directory with these files."""
        with tempfile.TemporaryDirectory() as directory:
            for name, content in files.items():
                Path(directory, name).write_text(content)
            outputs = [_answered(self._execute(one, directory)) for one in commands]
        return " ".join(outputs[-1].stdout.split())

    def _json(self, scenario: Scenario, command: str, *options: str) -> Json:
        output = self._call(
            scenario, command, *options, "--jobs", "1", "--out", "out", "--format", "json", "--quiet"
        )
        return dict(json.loads(output.stdout))

    def _call(self, scenario: Scenario, command: str, *options: str) -> subprocess.CompletedProcess[str]:
        key = (scenario.text(), command, *options)
        if key not in self._outputs:
            with tempfile.TemporaryDirectory() as directory:
                Path(directory, "scenario.toml").write_text(scenario.text())
                self._outputs[key] = self._execute([command, "scenario.toml", *options], directory)
                if (manifest := Path(directory, "out", "manifest.json")).exists():
                    self._manifests[key[:2]] = json.loads(manifest.read_text())
        return _answered(self._outputs[key])

    def _execute(self, arguments: Sequence[str], directory: str) -> subprocess.CompletedProcess[str]:
        try:
            return subprocess.run(
                [self._binary, *arguments],
                cwd=directory,
                capture_output=True,
                text=True,
                timeout=SECONDS_MAX,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise BrokenError(f"`{arguments[0]}` gives no answer within {SECONDS_MAX} s") from None


def _answered(output: subprocess.CompletedProcess[str]) -> subprocess.CompletedProcess[str]:
    if output.returncode == INVALID_CODE:
        raise RefusedError(output.stderr.strip().splitlines()[0])
    if output.returncode not in ANSWER_CODES:
        raise BrokenError(f"`{output.args[1]}` exits with {output.returncode}: {output.stderr.strip()[:200]}")
    return output
