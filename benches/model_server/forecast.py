"""Writes forecasts.json from the calibration in a directory: forecast.py DIRECTORY.

It has each figure by the simulator, with its 90 % interval, and by a formula. It also lists its commands.
"""

import csv
import json
import math
import shlex
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from figures import FAILED_RATIO_MAX, FIGURES, by_formula
from points import POINTS, REPEAT_COUNT, STALL_AT_S, STALL_S, USER_COUNT, Point, arrivals, seed_of

REPLICATE_COUNT = 100
# The last stages of load_test.py, at each of its two lengths, have eight clients and these rows.
SATURATED_ROWS = [range(40, 84), range(124, 168)]

Run = dict[str, float]


def rows_of(path: Path) -> list[dict[str, str]]:
    """Read a CSV file."""
    return list(csv.DictReader(path.read_text().splitlines()))


def capacity_by_formula(directory: Path) -> float:
    """Divide the uncached tokens per second at the highest concurrency by those of a recorded request."""
    calls = sorted(rows_of(directory / "load_test.csv"), key=lambda call: float(call["arrival_time"]))
    tokens = 0
    length_s = 0.0
    for stage in ([calls[index] for index in rows] for rows in SATURATED_ROWS):
        tokens += sum(
            int(c["input_tokens"]) - int(c["cached_tokens"]) + int(c["output_tokens"]) for c in stage
        )
        length_s += max(float(call["arrival_time"]) + float(call["latency_s"]) for call in stage)
        length_s -= float(stage[0]["arrival_time"])
    spans = rows_of(directory / "app.csv")
    recorded = sum(int(span["input_tokens"] or 0) + int(span["output_tokens"] or 0) for span in spans)
    return tokens / length_s / (recorded / len({span["request"] for span in spans}))


class Simulator:
    """Runs the imported scenario as it is, with the load of a point."""

    def __init__(self, directory: Path) -> None:
        """Start without commands."""
        self.directory = directory
        self.commands: list[str] = []

    def repeats(self, point: Point, rate_hz: float) -> list[list[Run]]:
        """Return the replicates of each repeat."""
        return [self._runs(point, rate_hz, seed_of(point, repeat)) for repeat in range(REPEAT_COUNT)]

    def _runs(self, point: Point, rate_hz: float, seed: int) -> list[Run]:
        load = '{trace = {file = "arrivals.csv", format = "csv"}}' if rate_hz else '{closed.think = "1 ms"}'
        settings = [f"workload.arrivals={load}", f"duration={point.length_s}s", "drain=90s", f"seed={seed}"]
        settings.append(f"warm_up={point.scored_from_s}s")
        if point.has_stall:
            stall = f'of = "provider", at = "{STALL_AT_S} s", duration = "{STALL_S} s", keeps_work = true'
            settings.append(f"fault=[{{{stall}}}]")
        command = ["ceiling", "run", "app.toml", "--replicates", str(REPLICATE_COUNT), "--quiet"]
        command += [] if rate_hz else ["--agents", str(USER_COUNT)]
        command += [word for setting in settings for word in ("--set", setting)]
        self.commands.append(shlex.join(command))
        times = "".join(f"{at_s:.3f},1\n" for at_s in arrivals(rate_hz, point.length_s, seed))
        (self.directory / "arrivals.csv").write_text("arrival_s,work_s\n" + times)
        with tempfile.TemporaryDirectory() as out:
            subprocess.run(
                [*command, "--out", out], cwd=self.directory, check=False, stdout=subprocess.DEVNULL
            )
            runs = rows_of(Path(out, "runs.csv"))
        (self.directory / "arrivals.csv").unlink()
        return [metrics_of(run) for run in runs]


def metrics_of(run: dict[str, str]) -> Run:
    """Pick the metrics of one replicate."""
    return {
        "goodput_hz": float(run["throughput_hz"]),
        "mean_s": float(run["task_latency_s_mean"] or math.nan),
        "p95_s": float(run["task_latency_s_p95"] or math.nan),
        "recovered": float(float(run["given_up_ratio"] or 0) <= FAILED_RATIO_MAX),
    }


def summary(repeats: list[list[Run]], metric: str) -> dict[str, float]:
    """Return the expected mean of the repeats, and the range of nine in ten such means."""
    means = [statistics.mean(run[metric] for run in runs) for runs in zip(*repeats, strict=True)]
    lower, *_, upper = statistics.quantiles(means, n=20, method="inclusive")
    return {"simulated": round(statistics.mean(means), 3), "lower": round(lower, 3), "upper": round(upper, 3)}


def main(directory: Path) -> None:
    """Choose the rates from both capacities, and forecast each figure."""
    simulator = Simulator(directory)
    formula_hz = capacity_by_formula(directory)
    runs = {"capacity": simulator.repeats(POINTS[0], 0)}
    capacity_hz = (formula_hz + summary(runs["capacity"], "goodput_hz")["simulated"]) / 2
    rates_hz = {point.name: round(point.load_ratio * capacity_hz, 2) for point in POINTS}
    runs |= {point.name: simulator.repeats(point, rates_hz[point.name]) for point in POINTS[1:]}
    figures = [
        {
            "point": figure.point,
            "metric": figure.metric,
            **summary(runs[figure.point], figure.metric),
            "formula": round(by_formula(figure.metric, rates_hz[figure.point], formula_hz), 3),
        }
        for figure in FIGURES
    ]
    sealed = {"rates_hz": rates_hz, "figures": figures, "commands": simulator.commands}
    (directory / "forecasts.json").write_text(json.dumps(sealed, indent=1) + "\n")


if __name__ == "__main__":
    main(Path(sys.argv[1]))
