"""Imports a recording as a user does, and reads the answers for its scenario."""

import csv
import io
import json
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

from command import ANSWER_CODES, ceiling
from known_systems.system import Limit

TIMEOUT_S = 600
SECONDS_BY_UNIT = {"/ms": 0.001, "/s": 1, "/min": 60, "/h": 3600, "/d": 86400}
LIMIT_KEY = re.compile(
    r"agents|resource\..+\.units|(provider|model\..+)\.(concurrency|(?P<quota>(requests|tokens)_per_minute))"
)


class ProductError(Exception):
    """`ceiling` failed, or gave no usable answer."""


@dataclass(frozen=True)
class Answer:
    """The result of `ceiling find`. Loads are requests per second, or users."""

    ceiling: float | None
    half_width: float | None
    capacity: float | None
    is_rate: bool
    station: str
    text: str

    @property
    def is_unknown(self) -> bool:
        """Whether the answer is that the capacity is unknown."""
        return self.ceiling is None and "capacity unknown" in self.text


class Scenario:
    """The scenario that `ceiling import` makes from one recording."""

    def __init__(self, recording: Path, directory: Path) -> None:
        self.directory = directory
        self._answers: dict[tuple[str, ...], Answer] = {}
        directory.mkdir(parents=True, exist_ok=True)
        self._ceiling("import", str(recording), "--out", "x.toml", "--holdout", "0", "--force")
        report = json.loads((directory / "x_import.json").read_text())
        self.warning: str = report["warning"] or ""
        self.limits: dict[str, Limit] = {
            parameter["key"]: Limit(match["quota"] or "slots", parameter["mean"])
            for parameter in report["parameters"]
            if (match := LIMIT_KEY.fullmatch(parameter["key"]))
        }

    def find(self, *arguments: str) -> Answer:
        """Search the ceiling, once for each list of arguments."""
        if arguments not in self._answers:
            out = f"find_{len(self._answers)}"
            rows = self._table("find", *arguments, "--out", out, "--fresh")
            row = next((row for row in rows if row["topology"] == "recorded"), rows[0])
            unit_s = SECONDS_BY_UNIT.get(row["unit"], 1)
            load, half_width, capacity = (
                float(row[column]) / unit_s if row[column] else None
                for column in ("ceiling", "half_width", "capacity")
            )
            is_rate = row["unit"] in SECONDS_BY_UNIT
            self._answers[arguments] = Answer(
                load, half_width, capacity, is_rate, row["station"], row["answer"]
            )
        return self._answers[arguments]

    def run(self, metric: str, *arguments: str) -> float:
        """Simulate the scenario, and return the mean of a metric."""
        rows = self._table("run", *arguments, "--out", f"run_{metric}", "--fresh")
        for row in rows:
            if row["metric"] == metric and row["mean"]:
                return float(row["mean"])
        raise ProductError(f"`ceiling run` has no value of {metric}; its status is {rows[0]['status']}")

    def at_rate(self, rate_hz: float) -> tuple[str, ...]:
        """Return the arguments that set the arrival rate."""
        is_gamma = "[workload.arrivals.gamma]" in (self.directory / "x.toml").read_text()
        return "--set", f"workload.arrivals.{'gamma' if is_gamma else 'poisson'}.rate={rate_hz:.5f} /s"

    def _table(self, command: str, *arguments: str) -> list[dict[str, str]]:
        output = self._ceiling(command, "x.toml", *arguments, "--format", "csv", "--jobs", "1", "--quiet")
        rows = list(csv.DictReader(io.StringIO(output)))
        if not rows:
            raise ProductError(f"`ceiling {command}` printed no rows")
        return rows

    def _ceiling(self, *arguments: str) -> str:
        command = f"ceiling {' '.join(arguments)}"
        try:
            done = ceiling(*arguments, directory=self.directory, timeout_s=TIMEOUT_S)
        except subprocess.TimeoutExpired as error:
            raise ProductError(f"`{command}` took more than {TIMEOUT_S} s") from error
        with (self.directory / "commands.log").open("a") as log:
            log.write(f"$ {command}\n{done.stdout}{done.stderr}\n")
        if done.returncode not in ANSWER_CODES:
            raise ProductError(f"`{command}` exited with {done.returncode}: {done.stderr.strip()[:400]}")
        return done.stdout
