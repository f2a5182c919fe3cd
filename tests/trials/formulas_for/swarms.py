"""Formulas for the real swarms, from their runs with 100 agents."""

import csv
import subprocess
from collections.abc import Iterator
from statistics import fmean, median

from formulas_for.data import MEASUREMENTS, ROOT, Row, column, rows, scored, where

STEADY = "benches/swarm/steady_results"
# The results of agents that use expired outcomes.
FIRST_ATTEMPT = "2f8886c5"
CORE_COUNT = 2
SOLVE_S = 1.0
REUSE_S = 0.35
HELD_COUNT = 100
# A latency of the swarm on a backlog counts only up to this load average.
LOAD_MAX = 6.5


def steady() -> Iterator[str]:
    """Score the committed results."""
    return compared(*(rows(ROOT / STEADY / f"{name}.csv") for name in ("calibration", "measured")))


def first_attempt() -> Iterator[str]:
    """Score the results in the history of the repository."""
    tables = []
    for name in ("calibration", "measured"):
        command = ["git", "show", f"{FIRST_ATTEMPT}:{STEADY}/{name}.csv"]
        shown = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
        if shown.returncode:
            return iter([f"skipped: the repository lacks the commit {FIRST_ATTEMPT}"])
        tables.append(list(csv.DictReader(shown.stdout.splitlines())))
    return compared(*tables)


def compared(calibration: list[Row], measured: list[Row]) -> Iterator[str]:
    """Take the larger of the step at the calibration's reuse, and the CPU time of one task of each agent ÷ cores."""
    for design in ("hub", "store", "routing"):
        runs = where(calibration, design=design)
        cpus_ms = [float(run["server_cpu_ms_per_task"]) + float(run["hosts_cpu_ms_per_task"]) for run in runs]
        reuse_ratio = median(column(runs, "reuse_ratio"))
        step_s = reuse_ratio * REUSE_S + (1 - reuse_ratio) * SOLVE_S
        yield f"{design}: {min(cpus_ms):.2f} to {max(cpus_ms):.2f} ms per task, median {median(cpus_ms):.2f}"
        for count in (1000, 3000):
            real = where(measured, design=design, agents=str(count))
            latency_s = max(step_s, count * median(cpus_ms) / 1e3 / CORE_COUNT)
            yield (
                f"  {count} agents: latency {scored(latency_s, fmean(column(real, 'latency_s_mean')))}, "
                f"reuse {reuse_ratio:.3f} for {fmean(column(real, 'reuse_ratio')):.3f}"
            )


def backlog() -> Iterator[str]:
    """Hold each value of 100 agents, and print its largest error among the larger swarms."""
    table = rows(MEASUREMENTS / "swarm.csv")
    errors: dict[str, list[float]] = {}
    for design, count in dict.fromkeys((row["design"], row["agents"]) for row in table):
        if int(count) <= HELD_COUNT:
            continue
        held, real = (medians(where(table, design=design, agents=one)) for one in (str(HELD_COUNT), count))
        for name in (name for name in held if real.get(name)):
            ratio = held[name] / real[name]
            by_unit = {
                "%": 100 * abs(ratio - 1),
                "times": max(ratio, 1 / ratio),
                "points": 100 * abs(held[name] - real[name]),
            }
            errors.setdefault(name, []).append(by_unit[name.rpartition(" ")[2]])
    for name, all_errors in errors.items():
        yield f"{name}: {max(all_errors):.1f}"


def medians(runs: list[Row]) -> dict[str, float]:
    """Return the medians of the runs of one design and size. Each name ends in the unit of its error."""
    quiet = [run for run in runs if max(float(run["load_before"]), float(run["load_after"])) <= LOAD_MAX]
    has_server = runs[0]["design"] not in {"alone", "routing"}
    values = {
        "latency, %": column(quiet, "latency_s_mean"),
        "server CPU, times": column(runs, "server_cpu_ms_per_task") if has_server else [],
        "agent CPU, times": column(runs, "hosts_cpu_ms_per_task"),
        "redundant work, points": [
            float(run["redundant_by_label_ratio"]) + float(run["duplicates_by_label_ratio"]) for run in runs
        ],
        "paths, %": column(runs, "paths_count"),
    }
    return {name: median(one) for name, one in values.items() if one}
