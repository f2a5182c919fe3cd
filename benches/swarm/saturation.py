"""Drives a real hub into saturation, and forecasts its ceiling from a run at a quarter of it."""

from __future__ import annotations

import statistics
from dataclasses import replace
from typing import TYPE_CHECKING

from embedded import generate
from errors import SwarmError
from measure import measure
from rows import Row, medians
from scenario import scenario

if TYPE_CHECKING:
    from designs import Setup
    from rows import Values
    from simulate import Simulator

TOLERANCE_RATIO = 0.15
TASKS_PER_AGENT = 12
AGENT_COUNT_MAX = 20_000
# With a saturated hub, the agents work for less than 70 % of the time, and the hub uses 80 % of a core or more.
WORKING_RATIO_MAX, HUB_RATIO_MIN = 0.7, 0.8


def saturate(setup: Setup, repeat_count: int, simulator: Simulator) -> bool:
    """Print the real and the forecast ceiling of each repeat. Returns whether the median error is within 15 %."""
    print("The ceiling is the number of agents that the saturated hub keeps working.")
    print(
        "quarter: agents  hub CPU, ms | overload: agents  hub CPU, ms  of a core, % | ceiling  forecast  error, %"
    )
    errors = []
    # This short run only chooses the first load to try.
    agent_count = round(2e3 * setup.step_s / run(setup, setup.agent_count, 0)["server_cpu_ms_per_task"])
    for seed in range(1, repeat_count + 1):
        overload = overloaded(setup, max(agent_count, 2), seed)
        agent_count, real = int(overload["agents"]), overload["steady_rate_hz"] * setup.step_s
        quarter = run(setup, max(1, round(real / 4)), seed)
        forecast = forecast_ceiling(quarter, agent_count, simulator)
        cpu_ms = overload["server_cpu_ms_per_task"]
        errors.append(forecast / real - 1)
        print(
            f"{quarter['agents']:15}  {quarter['server_cpu_ms_per_task']:11.2f} | {agent_count:16}  "
            f"{cpu_ms:11.2f}  {100 * hub_ratio(overload):12.0f} | "
            f"{real:7.1f}  {forecast:8.1f}  {100 * errors[-1]:+8.1f}",
            flush=True,
        )
    median = statistics.median(map(abs, errors))
    print(
        f"The median size of the error is {100 * median:.1f} %; the target is {100 * TOLERANCE_RATIO:.0f} %."
    )
    return median <= TOLERANCE_RATIO


def forecast_ceiling(measured: Values, agent_count: int, simulator: Simulator) -> float:
    """Simulate `agent_count` agents with the costs of one run, and return how many of them the hub keeps working."""
    cells, settings = medians([Row("", "hub", measured)]), measured | {"tasks": TASKS_PER_AGENT * agent_count}
    text = scenario(cells, [agent_count], settings, 'preset = "support_desk"', "cautious")
    return simulator.simulate(text)["hub", agent_count]["steady_rate_hz"] * measured["step_s"]


def overloaded(setup: Setup, agent_count: int, seed: int) -> Values:
    """Double the agents until the hub limits the throughput, and return that run."""
    while agent_count <= AGENT_COUNT_MAX:
        values = run(setup, agent_count, seed)
        if values["steady_rate_hz"] * setup.step_s < WORKING_RATIO_MAX * agent_count:
            if (used_ratio := hub_ratio(values)) < HUB_RATIO_MIN:
                raise SwarmError(
                    f"the agents wait, but the hub uses only {100 * used_ratio:.0f} % of a core; "
                    "raise --history, or stop other jobs"
                )
            return values
        agent_count *= 2
    raise SwarmError(f"{AGENT_COUNT_MAX:,} agents do not saturate the hub; raise --history, or lower --step")


def hub_ratio(values: Values) -> float:
    """Return the fraction of a core that the hub has used."""
    return values["server_cpu_ms_per_task"] * values["steady_rate_hz"] / 1e3


def run(setup: Setup, agent_count: int, seed: int) -> Values:
    """Measure the hub with this many agents."""
    return measure(replace(setup, agent_count=agent_count), generate(TASKS_PER_AGENT * agent_count), seed)
