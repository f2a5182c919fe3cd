"""Compares the CPU time of whole commands in two builds, with one thread each.

times.py NEW OLD [--only templates|single|small]

The two builds run each command in turn. `small` runs only NEW, on the files in `small/`, and divides
its times by that of OLD for the starter.
"""

from __future__ import annotations

import argparse
import re
import resource
import statistics
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
STARTER_ROUND_COUNT = 3
SLOWEST_COUNT = 5


def cpu_s(binary: Path, *arguments: str | Path) -> float:
    """Return the time of one command without cached runs."""
    with tempfile.TemporaryDirectory() as scratch:
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        line = [binary, *arguments, "--jobs=1", "--quiet"]
        done = subprocess.run(line, capture_output=True, text=True, check=False, cwd=scratch)
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if not done.stdout:
        print(f"{binary} {arguments[0]} {Path(arguments[1]).name} has no answer: {done.stderr[:80]!r}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def report(label: str, new_s: float, old_s: float) -> None:
    """Print both times and their ratio."""
    print(f"{label:40} {new_s:7.1f} s {old_s:7.1f} s {new_s / old_s:6.2f}", flush=True)


def write_starter_files(binary: Path, directory: Path) -> None:
    """Write the starter, and `mine.toml` with a user's own numbers and requirements."""
    subprocess.run([binary, "init"], capture_output=True, check=True, cwd=directory)
    text = (directory / "scenario.toml").read_text()
    text = text.replace("cores = 1", "cores = 4").replace("6.08 s", "4 s")
    text = re.sub(r"(?m)^preset.*\nhistory.*", 'cpu = "80 ms"\ndatabase_cpu = "20 ms"', text)
    requirements = '["p95 coordination latency < 150 ms", "peak utilization <= 80 %"]'
    (directory / "mine.toml").write_text(f"{text}[ceiling]\nrequirements = {requirements}\n")


def compare_templates(builds: list[Path]) -> None:
    """Time `run` and `find` on each template."""
    times = []
    for file in sorted((ROOT / "scenarios/templates").glob("*.toml")):
        for command in ("run", "find"):
            times.append([cpu_s(binary, command, file) for binary in builds])
            report(f"{command} {file.stem}", *times[-1])
    report("all templates", *(sum(column) for column in zip(*times, strict=True)))
    report("the slowest", *(max(column) for column in zip(*times, strict=True)))


def compare_single(builds: list[Path], directory: Path) -> None:
    """Time the starter, README's first scenario, an explanation and a long search."""
    starter: list[str | Path] = ["run", directory / "scenario.toml"]
    commands: list[list[str | Path]] = [
        *[starter] * STARTER_ROUND_COUNT,
        ["run", ROOT / "scenarios/coordination_ceiling.toml"],
        ["explain", directory / "mine.toml", "--topology=hub", "--agents=200"],
        ["find", ROOT / "scenarios/every_topology.toml"],
    ]
    for command in commands:
        report(f"{command[0]} {Path(command[1]).name}", *(cpu_s(binary, *command) for binary in builds))


def compare_small(new: Path, old: Path, starter: Path) -> None:
    """Time three commands on each small scenario."""
    starter_s = statistics.median(cpu_s(old, "run", starter) for _ in range(STARTER_ROUND_COUNT))
    times = {
        f"{command} {file.stem}": cpu_s(new, command, file)
        for file in sorted((ROOT / "benches/commands/small").glob("*.toml"))
        for command in ("run", "find", "plan")
    }
    report("the median", statistics.median(times.values()), starter_s)
    for label in sorted(times, key=times.__getitem__)[-SLOWEST_COUNT:]:
        report(label, times[label], starter_s)


def main() -> None:
    """Run the chosen comparisons."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("builds", type=lambda path: Path(path).resolve(), nargs=2, metavar="BINARY")
    parser.add_argument("--only", choices=["templates", "single", "small"])
    options = parser.parse_args()
    new, old = options.builds
    with tempfile.TemporaryDirectory() as scratch:
        directory = Path(scratch)
        write_starter_files(new, directory)
        if options.only in (None, "templates"):
            compare_templates(options.builds)
        if options.only in (None, "single"):
            compare_single(options.builds, directory)
        if options.only in (None, "small"):
            compare_small(new, old, directory / "scenario.toml")


if __name__ == "__main__":
    main()
