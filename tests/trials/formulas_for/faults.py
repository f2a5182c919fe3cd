"""Formulas for stalls, faults and timeouts. Their inputs come from the scenarios of the simulator's forecasts."""

import math
from collections.abc import Iterator
from statistics import NormalDist, fmean

from formulas_for.data import ROOT, Table, column, rows, scored, seconds, toml, where

SYSTEMS = ROOT / "benches/systems"
# The measured runs in the order of the page. A run has the scenario of its name, without the affixes of its variant.
RUNS = {
    "dask": [
        "kill_worker",
        "freeze_worker",
        "freeze_worker_before_check",
        "freeze_scheduler_60s",
        "long_tcp_timeout_freeze_scheduler_310s",
        "rolling_restart",
    ],
    "temporal": [
        "kill_worker",
        "freeze_worker_second_run",
        "freeze_server",
        "kill_server",
        "rolling_restart",
        "rolling_shutdown",
    ],
    "langgraph": ["kill", "kill_no_checkpointer", "freeze", "rolling_restart", "rolling_drain"],
    "crewai": ["kill", "freeze", "rolling_restart", "thread_pool", "akickoff"],
}
# The measured mean latency, and the time from the start of the fault until the system is back to normal.
TRACED_S = {
    "dask_freeze_hub_short": (8.63, 17),
    "dask_freeze_hub_long": (13.9, 45),
    "temporal_restart_hub_long": (41.0, 64),
}


def recovery() -> Iterator[str]:
    """Apply the utilization law to a server at which every call uses all its attempts."""
    scenario = toml(ROOT / "tests/data/recovery/timeouts.toml")
    model = scenario["model"][0]
    capacity_hz = model["concurrency"] / seconds(scenario["body"][0]["do"][0]["time"]["gamma"]["mean"])
    agent_hz = float(scenario["workload"]["arrivals"]["poisson"]["rate_per_agent"].removesuffix("/s"))
    yield f"{capacity_hz / model['retry']['max_attempts'] / agent_hz:.0f} agents"


def failures() -> Iterator[str]:
    """Score the mean and the longest latency of each fault."""
    measured = rows(SYSTEMS / "measured.csv")
    for system, runs in RUNS.items():
        for run in runs:
            name = run.removeprefix("long_tcp_timeout_").removesuffix("_second_run")
            mean_s, longest_s = latencies_s(toml(SYSTEMS / f"{system}_{name}.toml"))
            real = {row["quantity"]: float(row["value"]) for row in where(measured, system=system, fault=run)}
            yield (
                f"{system} {run}: mean {scored(mean_s, real['latency_mean'])}, "
                f"longest {scored(longest_s, real['latency_max'])}"
            )


def latencies_s(scenario: Table) -> tuple[float, float]:
    """Return the mean and the longest latency by the formula for a burst, an outage or the faults of workers."""
    workload = scenario["workload"]
    steps = workload["workflow"]["step"] if "workflow" in workload else [workload["task"]]
    task_s = sum(seconds(step["solve"]) for step in steps)
    slot_count = scenario.get("admission", {}).get("max_in_progress", scenario["agents"][0])
    bursts = workload["arrivals"]["bursts"]
    if "fault" not in scenario:
        wave_count = math.ceil(bursts["count"] / slot_count)
        return task_s * (wave_count + 1) / 2, task_s * wave_count
    run_s = seconds(scenario["duration"])
    first = scenario["fault"][0]
    if first["of"] in {"coordinator", "hub"} and "speed" not in first:
        outage_s = seconds(first["duration"])
        utilization = task_s / seconds(bursts["every"]) / slot_count
        return task_s + backlog_wait_s(outage_s, run_s, utilization), task_s + outage_s
    faults = [fault for fault in scenario["fault"] if fault["of"].startswith("agent")]
    if not faults:
        # A shard loses its tasks, and the latency is that of the others.
        return task_s, task_s
    # By Little's law, task_s ÷ run_s of all tasks are in progress at any instant.
    hit_ratio = sum(failed_ratio(fault, slot_count) for fault in faults) * task_s / run_s
    wait_s, redone_s = interruption_s(scenario, faults[0], seconds(steps[0]["solve"]))
    return task_s + hit_ratio * (wait_s + redone_s / 2), task_s + wait_s + redone_s


def backlog_wait_s(outage_s: float, run_s: float, utilization: float) -> float:
    """Return the mean wait in a fluid queue, whose backlog grows in the outage and drains with the spare capacity."""
    return outage_s**2 / (2 * run_s * (1 - utilization))


def failed_ratio(fault: Table, slot_count: int) -> float:
    """Return the fraction of the slots that a fault stops."""
    share = fault.get("share", 1 / slot_count)
    return float(share.removesuffix("%")) / 100 if isinstance(share, str) else float(share)


def interruption_s(scenario: Table, fault: Table, step_s: float) -> tuple[float, float]:
    """Return how long an interrupted task waits, and the most work that it repeats."""
    topology = scenario["topology"][0]
    if "takeover" in topology:
        return seconds(topology["takeover"]), step_s
    if queue := topology["coordination"].get("work_queue"):
        # A lease counts from the start of the step, so it includes the lost work.
        return seconds(queue["lease"]), 0
    return seconds(fault["duration"]), 0 if fault.get("keeps_work") else step_s


def traced_outages() -> Iterator[str]:
    """Apply the fluid queue to the runs whose tasks are known."""
    directory = ROOT / "crates/answer/tests/simulation/systems/failures"
    for name, (real_mean_s, real_normal_s) in TRACED_S.items():
        scenario = toml(directory / f"{name}.toml")
        works_s = column(rows(directory / f"{name}.csv"), "work_s")
        run_s = seconds(scenario["duration"])
        outage_s = seconds(scenario["fault"][0]["duration"])
        utilization = sum(works_s) / run_s / scenario["agents"][0]
        mean_s = fmean(works_s) + backlog_wait_s(outage_s, run_s, utilization)
        normal_s = outage_s / (1 - utilization)
        yield f"{name}: mean {scored(mean_s, real_mean_s)}, normal after {scored(normal_s, real_normal_s)}"


def hedges() -> Iterator[str]:
    """Take the faster of a call and its hedge, without queueing. The p95 is that of the requests that succeed."""
    request = toml(ROOT / "benches/asyncio/hedged.toml")["body"][0]["do"][0]
    call, hedge = request["parallel"]
    lognormal = call["time"]["lognormal"]
    variance = math.log(1 + lognormal["cv"] ** 2)
    logarithm = NormalDist(math.log(seconds(lognormal["mean"])) - variance / 2, math.sqrt(variance))
    delays_s = (0, seconds(hedge["do"][0]["time"]))

    def tail(at_s: float) -> float:
        return math.prod(1 - logarithm.cdf(math.log(at_s - one)) for one in delays_s if one < at_s)

    failed = tail(seconds(request["timeout"]))
    p95_s = next(ms / 1e3 for ms in range(1, 10_000) if tail(ms / 1e3) <= failed + 0.05 * (1 - failed))
    for row in where(rows(ROOT / "benches/asyncio/measured.csv"), attempt="2"):
        yield (
            f"{row['rate_hz']} /s: p95 {scored(p95_s, float(row['p95_latency_s']))}, "
            f"failures in % {scored(100 * failed, 100 * float(row['failed_ratio']))}"
        )
