"""Checks the exit code and the time of `compare` for 20 realistic changes to a LangGraph hub and the starter."""

from __future__ import annotations

import os
import sys
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING

from command import ceiling

if TYPE_CHECKING:
    import subprocess

TIME_FACTOR_MAX = 5
SOLVE = "workload.task.solve={{ lognormal = {{ median = '{} s', sigma = 0.97 }} }}"
CHANGES = {
    "mine.toml": [
        (SOLVE.format(9), 98),
        (SOLVE.format(5), 0),
        ("topology.coordination.hub.cores=3", 98),
        ("topology.coordination.hub.cores=6", 0),
        ("topology.database.cores=2", 98),
        ("topology.database.cores=16", 0),
        ("topology.learning={ outcome_routing = { route = 'topic', mode = 'pull' } }", 98),
        ("provider={ failures = '5 %', retry.max_attempts = 1 }", 98),
        ("topology.transport.latency=2ms", 0),
        ("question='How many agents?'", 0),
    ],
    "scenario.toml": [
        (SOLVE.format(7.5), 98),
        (SOLVE.format(4.5), 0),
        ("workload.result.history=100", 98),
        ("workload.result.history=20", 0),
        ("workload.result.history=52", 0),
        ("topology.coordination.hub.cores=4", 0),
        ("knowledge.threshold=0.75", 98),
        ("knowledge.time_to_live=2min", 98),
        ("topology.database.cores=4", 0),
        ("replicates=4", 0),
    ],
}
"""Each override, with the right exit code."""


def timed(directory: str, *arguments: str) -> tuple[subprocess.CompletedProcess[str], float]:
    """The output of a command, and its CPU time."""
    before_s = sum(os.times()[2:4])
    done = ceiling(*arguments, directory=directory)
    return done, sum(os.times()[2:4]) - before_s


def main() -> int:
    wrong_count = 0
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "mine.toml").write_text(Path(__file__).with_name("realistic_hub.toml").read_text())
        timed(directory, "init")
        for file, changes in CHANGES.items():
            _, old_s = timed(directory, "run", file, "--out", "old")
            for setting, code in changes:
                _, new_s = timed(directory, "run", file, "--out", "new", "--fresh", "--set", setting)
                done, compare_s = timed(directory, "compare", "old", "new")
                factor = compare_s / (old_s + new_s)
                is_right = done.returncode == code and factor <= TIME_FACTOR_MAX
                wrong_count += not is_right
                print(f"{file}, {setting}: exit {done.returncode}, {factor:.1f} times the runs", flush=True)
                if not is_right:
                    print(f"expected exit {code}:\n{done.stdout}{done.stderr}")
    print(f"{wrong_count} changes get a wrong or slow verdict")
    return int(wrong_count > 0)


if __name__ == "__main__":
    sys.exit(main())
