"""Compares `ceiling plan` with the truths of known systems, and prints a Markdown table.

Misses go to stderr, and make the exit code 1. known_systems/README.md describes the cases.
"""

import argparse
import json
import sys
import tempfile
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from command import ceiling
from known_systems import design_systems, real_cases
from known_systems.system import CEILING_RATIO, System, settings
from simulator.resources import Bucket, Slots
from simulator.world import World

SCALES = (1.0, 1.2, 10.0)
# Within this fraction of the true ceiling, "unknown" is also a right verdict.
MARGIN_RATIO = 0.1
CHECKED_REQUESTS = 30_000
EXIT_CODES = {"yes": 0, "no": 99, "unknown": 99}
# `agents_sdk_429` abandons more than 1 % of its requests at the recorded load, so its ceiling is below that.
FAILING_RECORDING = "agents_sdk_429"

Plan = dict[str, Any]


@dataclass(frozen=True)
class Trial:
    """A synthetic system, the load of its recording, and how its limit is replaced."""

    system: type[System]
    load_name: str
    bottleneck: str
    attribute: str
    make_limit: Callable[[World, int], object]
    given: tuple[str, ...] = ()


TRIALS = {
    trial.system.name: trial
    for trial in (
        Trial(
            design_systems.React,
            "low",
            "provider (calls)",
            "provider",
            Slots,
            design_systems.React.truth.given,
        ),
        Trial(design_systems.DbPool, "high", "connect pool", "pool", Slots),
        Trial(
            design_systems.QuotaTpm,
            "low",
            "provider (tokens)",
            "quota",
            Bucket,
            design_systems.QuotaTpm.truth.given,
        ),
    )
}
RECORDINGS = {recording.name: recording for recording in real_cases.RECORDINGS if recording.capacity}


def main() -> int:
    """Print the table, and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--only", nargs="+", metavar="NAME", choices=[*RECORDINGS, *TRIALS], default=[*RECORDINGS, *TRIALS]
    )
    parser.add_argument("--scales", nargs="+", type=float, metavar="FACTOR", default=SCALES)
    parser.add_argument("--jobs", type=int, default=2, help="processes (default: 2)")
    options = parser.parse_args()
    with ProcessPoolExecutor(options.jobs) as pool:
        results = list(pool.map(partial(evaluate, options.scales), options.only))
    print(f"| system | {' | '.join(f'{scale:g}x' for scale in options.scales)} | change at the last |")
    print("| --- " * (len(options.scales) + 2) + "|")
    for name, (cells, misses) in zip(options.only, results, strict=True):
        print(f"| {' | '.join([name, *cells])} |")
        for miss in misses:
            print(f"miss: {name}: {miss}", file=sys.stderr)
    return int(any(misses for _, misses in results))


def evaluate(scales: list[float], name: str) -> tuple[list[str], list[str]]:
    """Return the cells of one system's row, and its misses."""
    cells, misses = [], []
    with tempfile.TemporaryDirectory() as directory:
        if trial := TRIALS.get(name):
            path, given, bottleneck = Path(directory, "spans.jsonl"), trial.given, trial.bottleneck
            capacity = trial.system.truth.capacity
            trial.system.record(path, trial.load_name, seed=1)
        else:
            recording = RECORDINGS[name]
            path, capacity = real_cases.DIRECTORY / f"{name}.jsonl.gz", recording.capacity or 0
            # Only the recording with 3 users never reaches its limit.
            given = settings(f"provider.concurrency={recording.concurrency}") if "3users" in name else ()
            bottleneck = "provider (calls)"
        for scale in scales:
            plan = planned(directory, str(path), "--scale", str(scale), *given)
            ratio = plan["target"] / (CEILING_RATIO * capacity)
            truth = "yes" if ratio <= 1 and name != FAILING_RECORDING else "no"
            is_close = abs(ratio - 1) <= MARGIN_RATIO and name != FAILING_RECORDING
            cells.append(f"{plan['verdict']} ({100 * ratio:.0f} %)")
            if plan["verdict"] not in (truth, "unknown" if is_close else truth):
                misses.append(f"at {scale:g}x the verdict is {plan['verdict']}, but the truth is {truth}")
            if plan["bottleneck"] != bottleneck:
                misses.append(f"at {scale:g}x the bottleneck is {plan['bottleneck']}")
            utilization = applied(trial, plan) if trial and plan["verdict"] != "yes" else None
            if utilization is not None and not (1 - 1.5 * MARGIN_RATIO <= utilization / CEILING_RATIO <= 1):
                misses.append(f"at {scale:g}x the change gives a utilization of {100 * utilization:.1f} %")
    return [*cells, "" if utilization is None else f"{100 * utilization:.0f} % utilization"], misses


def planned(directory: str, *arguments: str) -> Plan:
    """Run `ceiling plan`, and require the exit code of its verdict."""
    command = ["plan", *arguments, "--format", "json", "--jobs", "1", "--quiet", "--no-other-limits"]
    done = ceiling(*command, directory=directory)
    plan: Plan = json.loads(done.stdout or "{}")
    if EXIT_CODES.get(plan.get("verdict", "")) != done.returncode:
        raise RuntimeError(f"`ceiling {' '.join(command)}` exited with {done.returncode}: {done.stderr}")
    return plan


def applied(trial: Trial, plan: Plan) -> float:
    """Give the true system the proposed limit, and return its utilization at the target."""
    (setting,) = plan["changes"][0]["settings"]
    world = World(7, is_recording=False)
    system = trial.system(world)
    setattr(system, trial.attribute, trial.make_limit(world, int(setting.rpartition("=")[2])))
    system.simulate(plan["target"], CHECKED_REQUESTS)
    return system.utilization()


if __name__ == "__main__":
    sys.exit(main())
