"""Counts the instructions of three simulations with callgrind, and fails if one has risen by more than 5 %.

Usage: python3 benches/instructions/count.py CEILING [--update]. It needs valgrind. The counts in baseline.json are
those of `target/debug/ceiling` as `tests/all` builds it, in which the simulator is optimized.
"""

import argparse
import json
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BASELINE = Path(__file__).with_name("baseline.json")
TOLERANCE = 0.05

# Only this function is counted, which leaves out loading the scenario and writing the results.
SIMULATION = "ceiling_sim::summarize::run"

# By name: a scenario, and the options that select one short run of it.
WORKLOADS = {
    "hub": ("scenarios/hub_ceiling.toml", ["--agents", "200"]),
    "routing": (
        "scenarios/hub_against_outcome_routing.toml",
        ["--agents", "200", "--topology", "routing by dht"],
    ),
    "looping agents": ("benches/react/react.toml", ["--set", "duration=10 min"]),
}


def count(ceiling: str, scenario: str, options: list[str]) -> int:
    """Return the number of instructions that one replicate takes."""
    with tempfile.TemporaryDirectory() as directory:
        profile = Path(directory, "callgrind.out")
        callgrind = [
            "valgrind",
            "--tool=callgrind",
            f"--callgrind-out-file={profile}",
            f"--toggle-collect={SIMULATION}",
        ]
        cell = [
            "cell",
            "--plan",
            str(ROOT / scenario),
            "--index",
            "0",
            "--out",
            str(Path(directory, "cells")),
        ]
        command = [*callgrind, ceiling, *cell, "--replicates", "1", "--jobs", "1", *options]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            sys.exit(f"error: the run of {scenario} failed:\n{done.stderr}")
        total = re.search(r"^totals: (\d+)", profile.read_text(errors="replace"), re.MULTILINE)
    if total is None or int(total[1]) == 0:
        sys.exit(
            f"error: no instruction was counted; {ceiling} needs a function {SIMULATION}, and its symbols"
        )
    return int(total[1])


def toolchain() -> str:
    """Describe the compiler and the processor, on which the counts depend."""
    command = [shutil.which("rustc") or "rustc", "--version"]
    version = subprocess.run(command, capture_output=True, text=True, check=True).stdout
    return f"rustc {version.split()[1]} on {platform.machine()}"


def main() -> None:
    """Compare the counts with the baseline, or replace it."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceiling", help="the program")
    parser.add_argument("--update", action="store_true", help="write the counts to baseline.json")
    arguments = parser.parse_args()
    for program in ("valgrind", arguments.ceiling):
        if shutil.which(program) is None:
            sys.exit(f"error: cannot find the program {program}")
    counts = {name: count(arguments.ceiling, *workload) for name, workload in WORKLOADS.items()}
    if arguments.update:
        BASELINE.write_text(json.dumps({"toolchain": toolchain(), "instructions": counts}, indent=2) + "\n")
    baseline = json.loads(BASELINE.read_text())
    changes = {name: counts[name] / baseline["instructions"][name] - 1 for name in counts}
    for name, change in changes.items():
        print(f"{name:<16}{counts[name]:>16,} instructions {100 * change:+6.1f} %")
    if min(changes.values()) < -TOLERANCE:
        print("note: a count has fallen; record it with --update, so that a later rise is noticed")
    risen = [name for name, change in changes.items() if change > TOLERANCE]
    if risen:
        sys.exit(
            f"error: more than {100 * TOLERANCE:.0f} % more instructions for: {', '.join(risen)}\n"
            f"  = note: the baseline is from {baseline['toolchain']}, and this is {toolchain()}\n"
            "  = help: if the rise is intended or the toolchain has changed, run this script with --update"
        )


if __name__ == "__main__":
    main()
