"""Runs the `ceiling` binary, and returns what a user sees."""

from __future__ import annotations

import csv
import json
import statistics
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from stated import MissingError, of_kind, value

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from scenario import Scenario

Json = dict[str, Any]
ANSWER_CODES = (0, 99)
INVALID_CODE = 65
SECONDS_MAX = 120
JSON_OPTIONS = ("--jobs", "1", "--out", "out", "--format", "json", "--quiet")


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
        if self.verdict == "yes" and self.throughput and "task_latency_s_mean" not in self.parts:
            raise MissingError("the answer has no mean latency")
        return self.parts.get("task_latency_s_mean", 0.0)

    @property
    def queue(self) -> str:
        return str((self.answer["most_utilized"] or {}).get("queue", ""))

    @property
    def resource(self) -> str:
        """The bottleneck, as the table of ceilings names it."""
        return self.queue.removesuffix(" CPU")

    @property
    def utilization(self) -> float:
        return float((self.answer["most_utilized"] or {}).get("utilization", 0.0))

    def value(self, metric: str) -> float:
        """The value of a metric that a requirement mentions."""
        checks = [check for check in self.answer["checks"] if check["check"].startswith(metric)]
        if not checks and self.verdict == "yes":
            raise MissingError(f"the answer has no check of {metric}")
        return (checks[0]["value"] or 0.0) if checks else 0.0

    def __str__(self) -> str:
        return f'{self.answer["load"] or 0:g} agents give "{self.verdict}" ({self.answer["reason"]})'


class Product:
    """Remembers its outputs, so that laws can share them."""

    def __init__(self, binary: str, seconds_max: int = SECONDS_MAX) -> None:
        self._binary = binary
        self._seconds_max = seconds_max
        self._outputs: dict[tuple[str, ...], subprocess.CompletedProcess[str]] = {}
        self._manifests: dict[tuple[str, ...], Json] = {}
        self._runs: dict[tuple[str, ...], list[dict[str, str]]] = {}

    def check(self, scenario: Scenario) -> None:
        self._call(scenario, "check")

    def plain(self, scenario: Scenario, agents: float) -> Plain:
        """Uses `explain`, the cheapest command that simulates one size and prints JSON."""
        scenario = scenario.changed({"agents": [max(1, round(agents))], "range": None})
        (cell,) = self._json(scenario, "explain", "--no-sensitivity")["time"]
        return Plain(
            cell["status"], {part["metric"]: part["mean"] or 0.0 for part in cell["parts"]}, cell["answer"]
        )

    def answer(self, scenario: Scenario) -> Json:
        """Like `plain`, at the scenario's own load."""
        (cell,) = self._json(scenario, "explain", "--no-sensitivity")["time"]
        return dict(cell["answer"])

    def bare_answer(self, scenario: Scenario) -> Json:
        """The answer of `run` for a sweep of one combination, which seeks no ceiling and no fix."""
        sweep = "sweep.axis=[{ key = 'ceiling.stable', values = [true] }]"
        (output,) = json.loads(self._call(scenario, "run", "--set", sweep, *JSON_OPTIONS).stdout)
        return dict(output["answers"][0])

    def manifest(self, scenario: Scenario) -> Json:
        """The manifest of `run`."""
        self.run(scenario)
        return self._manifests[scenario.text(), "run"]

    def events_per_run(self, scenario: Scenario) -> float:
        """The mean events of the runs that `run` reports."""
        self.run(scenario)
        return statistics.mean(int(row["events_count"]) for row in self._runs[scenario.text(), "run"])

    def find(self, scenario: Scenario, *options: str) -> Json:
        """The answer of `find`, with its row of the table of ceilings as `search`."""
        output = self._json(scenario, "find", *options)
        return {**output["answers"][0], "search": output["ceilings"][0]}

    def run(self, scenario: Scenario) -> Json:
        return self._json(scenario, "run")

    def printed(self, scenario: Scenario) -> subprocess.CompletedProcess[str]:
        """What `run` prints by default, for the warnings and the marks of its table that JSON lacks."""
        return self._call(scenario, "run", "--jobs", "1", "--out", "out")

    def stated(self, scenario: Scenario) -> Json:
        """The output of `run`, with its verdicts and notes as `lines`, and its short form as `brief`."""
        output, manifest = self.run(scenario), self._manifests[scenario.text(), "run"]
        return {
            **output,
            "brief": " ".join(manifest["brief_answer"].split()),
            "lines": manifest["answer_lines"],
        }

    def ignored_keys(self, scenario: Scenario) -> list[str]:
        """The keys that the short answer of `run` calls ineffective."""
        lines = of_kind(self.stated(scenario)["lines"], "ignored_feature")
        return [value(line, "key") for line in lines if not line.get("is_folded")]

    def swept(self, scenario: Scenario) -> tuple[list[Json], list[Json]]:
        """The verdicts and notes of `run` for a sweep, and the output for each combination."""
        output = self._call(scenario, "run", *JSON_OPTIONS)
        return self._manifests[scenario.text(), "run"]["answer_lines"], json.loads(output.stdout)

    def plan(self, scenario: Scenario, users: int) -> Json:
        return self._json(scenario, "plan", "--users", str(users))

    def sizing(self, scenario: Scenario, *options: str) -> Json | None:
        """The designs of a plan, unless it has none."""
        sizing: Json | None = self._json(scenario, "plan", *options).get("sizing")
        return sizing

    def compared(self, command: str, old: Scenario, new: Scenario) -> subprocess.CompletedProcess[str]:
        """The comparison of the results that a command gives for two scenarios."""
        with tempfile.TemporaryDirectory() as directory:
            for side, scenario in (("old", old), ("new", new)):
                Path(directory, "scenario.toml").write_text(scenario.text())
                options = ("--jobs", "1", "--quiet", "--out", side)
                _answered(self._execute([command, "scenario.toml", *options], directory))
            return self._execute(["compare", "old", "new", "--jobs", "1", "--quiet"], directory)

    def output_for(self, files: Mapping[str, str], commands: Sequence[Sequence[str]]) -> Json:
        """The output of the last of some commands in a directory with these files, with all its `notes`."""
        with tempfile.TemporaryDirectory() as directory:
            for name, content in files.items():
                Path(directory, name).write_text(content)
            try:
                for command in commands[:-1]:
                    _answered(self._execute(command, directory))
                output = json.loads(
                    _answered(self._execute([*commands[-1], *JSON_OPTIONS], directory)).stdout
                )
            except RefusedError as error:
                raise BrokenError(f"a valid input is refused: {error}") from None
            if commands[-1][0] == "plan":
                return {**output, "notes": output["answers"][0]["notes"]}
            manifest = json.loads(Path(directory, "out", "manifest.json").read_text())
        return {**output, "notes": manifest["answer_lines"]}

    def _json(self, scenario: Scenario, command: str, *options: str) -> Json:
        return dict(json.loads(self._call(scenario, command, *options, *JSON_OPTIONS).stdout))

    def _call(self, scenario: Scenario, command: str, *options: str) -> subprocess.CompletedProcess[str]:
        key = (scenario.text(), command, *options)
        if key not in self._outputs:
            with tempfile.TemporaryDirectory() as directory:
                Path(directory, "scenario.toml").write_text(scenario.text())
                self._outputs[key] = self._execute([command, "scenario.toml", *options], directory)
                if (manifest := Path(directory, "out", "manifest.json")).exists():
                    self._manifests[key[:2]] = json.loads(manifest.read_text())
                if (runs := Path(directory, "out", "runs.csv")).exists():
                    self._runs[key[:2]] = list(csv.DictReader(runs.read_text().splitlines()))
        return _answered(self._outputs[key])

    def _execute(self, arguments: Sequence[str], directory: str) -> subprocess.CompletedProcess[str]:
        try:
            return subprocess.run(
                [self._binary, *arguments],
                cwd=directory,
                capture_output=True,
                text=True,
                timeout=self._seconds_max,
                check=False,
            )
        except subprocess.TimeoutExpired:
            raise BrokenError(f"`{arguments[0]}` gives no answer within {self._seconds_max} s") from None


def _answered(output: subprocess.CompletedProcess[str]) -> subprocess.CompletedProcess[str]:
    if output.returncode == INVALID_CODE:
        raise RefusedError(output.stderr.strip().splitlines()[0])
    if output.returncode not in ANSWER_CODES:
        raise BrokenError(f"`{output.args[1]}` exits with {output.returncode}: {output.stderr.strip()[:200]}")
    return output
