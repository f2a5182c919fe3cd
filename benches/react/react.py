"""Compares the model calls per second of CPU time that `ceiling` and SimPy simulate of the same ReAct system.

Usage: python benches/react/react.py CEILING [ROUNDS]. It needs `pip install simpy`.
"""

import argparse
import csv
import math
import random
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Generator
from dataclasses import dataclass
from pathlib import Path

import simpy

SCENARIO = Path(__file__).with_name("react.toml")
AGENT_COUNT = 1000
SLOT_COUNT = 512
TURN_COUNT_MAX = 25
STOP_PROBABILITY = 0.2
SIMPY_DURATION_S = 1800
CEILING_DURATION_S = 36_000


@dataclass
class Result:
    """The work and the CPU time of one simulation."""

    call_count: float
    latency_s_mean: float
    cpu_s: float

    @property
    def speed(self) -> float:
        """Model calls per second of CPU time."""
        return self.call_count / self.cpu_s


def lognormal(mean: float, cv: float) -> tuple[float, float]:
    """Return the parameters of `random.lognormvariate`."""
    variance = math.log(1 + cv * cv)
    return math.log(mean) - variance / 2, math.sqrt(variance)


def run_simpy() -> Result:
    """Simulate the system in SimPy, and measure only the calls and the mean latency."""
    environment, generator = simpy.Environment(), random.Random(1)
    slots, draw = simpy.Resource(environment, SLOT_COUNT), generator.lognormvariate
    prompt, result = lognormal(1500, 0.4), lognormal(600, 1)
    thought, answer = lognormal(110, 0.7), lognormal(350, 0.7)
    tools = [lognormal(mean_s, 1) for mean_s in (1.5, 2.5, 5)]
    latencies: list[float] = []
    call_count = 0

    def agent() -> Generator[simpy.Event, None, None]:
        nonlocal call_count
        while True:
            started_at, context = environment.now, round(draw(*prompt))
            for turn in range(TURN_COUNT_MAX):
                is_last = turn == TURN_COUNT_MAX - 1 or generator.random() < STOP_PROBABILITY
                output = round(draw(*(answer if is_last else thought)))
                with slots.request() as slot:
                    yield slot
                    yield environment.timeout(0.4 + 0.015 * output + 2e-5 * context)
                call_count += 1
                if is_last:
                    break
                yield environment.timeout(draw(*generator.choice(tools)))
                context += output + round(draw(*result))
            latencies.append(environment.now - started_at)

    for _ in range(AGENT_COUNT):
        environment.process(agent())
    started_s = time.process_time()
    environment.run(until=SIMPY_DURATION_S)
    return Result(call_count, statistics.mean(latencies), time.process_time() - started_s)


def children_cpu_s() -> float:
    """Return the CPU time of all child processes that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run_ceiling(command: str) -> Result:
    """Run the whole command, which also computes all metrics and writes its charts."""
    with tempfile.TemporaryDirectory() as directory:
        started_s = children_cpu_s()
        arguments = [command, "run", str(SCENARIO), "--jobs", "1", "--out", directory]
        subprocess.run(arguments, check=True, capture_output=True)  # noqa: S603 (the user names the binary)
        cpu_s = children_cpu_s() - started_s
        (row,) = csv.DictReader((Path(directory) / "runs.csv").read_text().splitlines())
    call_count = float(row["throughput_hz"]) * float(row["model_calls_per_task"]) * CEILING_DURATION_S
    return Result(call_count, float(row["task_latency_s_mean"]), cpu_s)


def main() -> None:
    """Run both simulators in turn, and print the ratio of their speeds."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceiling", help="the path of the `ceiling` binary")
    parser.add_argument("rounds", nargs="?", type=int, default=5)
    options = parser.parse_args()
    ratios = []
    for _ in range(options.rounds):
        ours, peer = run_ceiling(options.ceiling), run_simpy()
        if not math.isclose(
            ours.call_count / CEILING_DURATION_S, peer.call_count / SIMPY_DURATION_S, rel_tol=0.02
        ):
            sys.exit("error: the two simulators disagree on the throughput")
        ratios.append(ours.speed / peer.speed)
        print(
            f"ceiling {ours.speed:,.0f} calls/s (latency {ours.latency_s_mean:.1f} s), "
            f"SimPy {peer.speed:,.0f} calls/s (latency {peer.latency_s_mean:.1f} s)"
        )
    print(f"ratio: median {statistics.median(ratios):.1f}, from {min(ratios):.1f} to {max(ratios):.1f}")


if __name__ == "__main__":
    main()
