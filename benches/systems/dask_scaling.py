"""Replays three runs of Dask's adaptive scaler with `scaling`, and with a fixed pool of Dask's mean size.

Usage: CEILING_DATA=DIRECTORY python3 benches/systems/dask_scaling.py CEILING. It prints a table of the errors.

For each run, DIRECTORY/autoscaler has NAME_tasks.csv (`arrived_s`, `work_s`, `began_s`, `ended_s`) and
NAME_machines.csv (`launched_s`, `stopped_s`).
"""

import argparse
import csv
import os
import subprocess
import tempfile
from dataclasses import astuple, dataclass
from pathlib import Path
from statistics import fmean, quantiles

ROOT = Path(__file__).resolve().parents[2]

# The load has six cycles of 100 s. The first is the warm-up.
WARM_UP_S = 100
DURATION_S = 600

# A log needs a positive duration, and the measurements are rounded to this.
RESOLUTION_S = 0.001

SCENARIO = """
agents = [{agent_count}]
replicates = 5
duration = "{duration_s} s"
warm_up = "{warm_up_s} s"
workload.arrivals.trace = {{ file = "tasks.csv", format = "csv" }}

[agent]
price_per_hour = 1  # so that pools.csv also lists a fixed pool
{scaling}
"""

SCALING = """
[agent.scaling]
least = 1
every = "1 s"
start = "8 s"
slots = {run.slot_count}
stop_after = "{run.stop_after_s} s"
jobs_per_agent = {run.jobs_per_slot}
"""

Row = dict[str, float]


@dataclass(frozen=True)
class Run:
    """The settings of Dask in one measured run."""

    name: str
    label: str
    slot_count: int
    worker_count_max: int
    stop_after_s: int
    jobs_per_slot: float


@dataclass(frozen=True)
class Result:
    """What the tasks and the workers did after the warm-up."""

    wait_s_mean: float
    latency_s_p95: float
    workers_mean: float


RUNS = (
    Run("defaults", "one slot, Dask's defaults", 1, 20, stop_after_s=3, jobs_per_slot=1.25),
    Run("patient", "one slot, stopped after 20 s", 1, 20, stop_after_s=20, jobs_per_slot=1),
    Run("slots", "four slots, stopped after 20 s", 4, 5, stop_after_s=20, jobs_per_slot=1),
)

# The name and the unit of each field of `Result`.
METRICS = (("mean wait", " s"), ("p95 latency", " s"), ("mean workers", ""))


def main() -> None:
    """Print the measurement and both forecasts of every run."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceiling")
    ceiling = parser.parse_args().ceiling
    if "CEILING_DATA" not in os.environ:
        parser.error("set CEILING_DATA to the directory that contains `autoscaler`")
    directory = ROOT / os.environ["CEILING_DATA"] / "autoscaler"
    print("| workers | metric | Dask | `scaling` | error | fixed pool | error |")
    print("| --- | --- | ---: | ---: | ---: | ---: | ---: |")
    for run in RUNS:
        tasks = read_numbers(directory / f"{run.name}_tasks.csv")
        real = measured(tasks, read_numbers(directory / f"{run.name}_machines.csv"))
        scaled = simulated(ceiling, tasks, run.worker_count_max * run.slot_count, SCALING.format(run=run))
        worker_count = round(real.workers_mean)
        fixed = simulated(ceiling, tasks, worker_count * run.slot_count, "")
        print_rows(run, real, scaled, Result(fixed.wait_s_mean, fixed.latency_s_p95, worker_count))


def measured(tasks: list[Row], workers: list[Row]) -> Result:
    """Summarize Dask's run. A worker counts from its launch."""
    counted = [task for task in tasks if WARM_UP_S <= task["arrived_s"] < DURATION_S]
    latencies_s = [task["ended_s"] - task["arrived_s"] for task in counted]
    paid_s = sum(clamped(worker["stopped_s"]) - clamped(worker["launched_s"]) for worker in workers)
    return Result(
        wait_s_mean=fmean(task["began_s"] - task["arrived_s"] for task in counted),
        latency_s_p95=quantiles(latencies_s, n=20)[-1],
        workers_mean=paid_s / (DURATION_S - WARM_UP_S),
    )


def clamped(time_s: float) -> float:
    """Return the nearest time within the measured window."""
    return min(max(time_s, WARM_UP_S), DURATION_S)


def simulated(ceiling: str, tasks: list[Row], agent_count: int, scaling: str) -> Result:
    """Replay the arrivals and the durations of `tasks`."""
    scenario = SCENARIO.format(
        agent_count=agent_count, duration_s=DURATION_S, warm_up_s=WARM_UP_S, scaling=scaling
    )
    log = [f"{task['arrived_s']},{max(task['work_s'], RESOLUTION_S)}" for task in tasks]
    with tempfile.TemporaryDirectory() as directory:
        file, out = Path(directory, "scenario.toml"), Path(directory, "out")
        file.write_text(scenario, encoding="utf-8")
        Path(directory, "tasks.csv").write_text("\n".join(["arrival_s,work_s", *log]), encoding="utf-8")
        subprocess.run([ceiling, "run", file, "--out", out, "--quiet"], check=True, stdout=subprocess.DEVNULL)
        (pool,) = read_rows(out / "pools.csv")
        latency_s_p95 = fmean(float(row["task_latency_s_p95"]) for row in read_rows(out / "runs.csv"))
    return Result(float(pool["wait_s_mean"]), latency_s_p95, float(pool["machines_mean"]))


def print_rows(run: Run, real: Result, *forecasts: Result) -> None:
    """Print a row for each metric."""
    values = zip(METRICS, astuple(real), *map(astuple, forecasts), strict=True)
    for index, ((name, unit), truth, *own) in enumerate(values):
        cells = [f"{value:.2f}{unit} | {round(100 * (value / truth - 1)):+} %" for value in own]
        row = " | ".join(["" if index else run.label, name, f"{truth:.2f}{unit}", *cells])
        print(f"| {row} |".replace("-", "\N{MINUS SIGN}").replace("+0 %", "0 %").replace("|  |", "| |"))


def read_numbers(path: Path) -> list[Row]:
    """Read a table of numbers."""
    return [{name: float(text) for name, text in row.items()} for row in read_rows(path)]


def read_rows(path: Path) -> list[dict[str, str]]:
    """Read a table."""
    return list(csv.DictReader(path.read_text(encoding="utf-8").splitlines()))


if __name__ == "__main__":
    main()
