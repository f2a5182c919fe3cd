"""Forecasts the latency of steady swarms from the CPU costs of 100 saturated agents, and then measures it."""

from __future__ import annotations

import statistics
from dataclasses import dataclass, replace
from itertools import product
from typing import TYPE_CHECKING

import numpy as np

import rows
from measure import measure
from scenario import scenario

if TYPE_CHECKING:
    from pathlib import Path

    from designs import Setup
    from embedded import Query
    from simulate import Simulator

DESIGNS = ("hub", "store", "routing")
TURN_COUNT = 20
TOLERANCE_RATIO = 0.25
# With such short steps, the processes never idle, and so pay for no wake-up.
CALIBRATION_AGENT_COUNT, CALIBRATION_STEP_S, CALIBRATION_TURN_COUNT = 100, 0.001, 150
FITTED_COUNT = 5000


@dataclass(frozen=True)
class SteadySwarm:
    """Agents that draw their queries at random. An outcome lasts for one mean step, so the reuse levels off."""

    setup: Setup
    name: str
    queries: list[Query]
    repeat_count: int

    def compare(self, sizes: list[int], simulator: Simulator, out: Path) -> bool:
        """Calibrate, forecast and measure, and write each result at once. Returns whether the forecast holds."""
        saturated = replace(self.setup, step_s=CALIBRATION_STEP_S)
        calibration = self.measure(
            saturated, ("alone", *DESIGNS), [CALIBRATION_AGENT_COUNT], CALIBRATION_TURN_COUNT
        )
        rows.write(out / "calibration.csv", calibration)
        forecast = self.forecast(calibration, sizes, simulator, out)
        rows.write(out / "forecast.csv", forecast)
        measured = self.measure(self.setup, DESIGNS, sizes, TURN_COUNT)
        rows.write(out / "measured.csv", measured)
        return print_errors(forecast, measured)

    def drawn(self, count: int, seed: int) -> list[Query]:
        """Return queries that are drawn with replacement."""
        return [
            self.queries[index]
            for index in np.random.default_rng(seed).integers(len(self.queries), size=count)
        ]

    def measure(
        self, setup: Setup, designs: tuple[str, ...], sizes: list[int], turn_count: int
    ) -> list[rows.Row]:
        """Run each design and size once in each repeat."""
        found = []
        for seed, count, design in product(range(1, self.repeat_count + 1), sizes, designs):
            own = replace(
                setup, design=design, agent_count=count, turn_count=turn_count, lifetime_s=self.setup.step_s
            )
            found.append(
                rows.Row(self.name, design, measure(own, self.drawn(turn_count * count, seed), seed))
            )
        return found

    def forecast(
        self, calibration: list[rows.Row], sizes: list[int], simulator: Simulator, out: Path
    ) -> list[rows.Row]:
        """Simulate the designs with the costs of the calibration. Agents that work alone give the cost of a task."""
        cells = rows.medians(calibration)
        alone = cells.pop(("alone", CALIBRATION_AGENT_COUNT))
        step_s = self.setup.step_s
        settings = alone | {
            "step_s": step_s,
            "lifetime_s": step_s,
            "task_cpu_ms": alone["hosts_cpu_ms_per_task"],
        }
        fitted = simulator.fit(self.drawn(min(FITTED_COUNT, len(self.queries)), 0))
        text = scenario(cells, sizes, settings, fitted, "cautious")
        (out / "scenario.toml").write_text(text, encoding="utf-8")
        forecast = []
        for (design, count), runs in simulator.run(text, "steady").items():
            rate_hz, reuse = (
                statistics.fmean(float(run[name]) for run in runs)
                for name in ("throughput_hz", "reuse_ratio")
            )
            forecast.append(
                rows.Row(
                    self.name,
                    design,
                    {"agents": count, "latency_s_mean": count / rate_hz, "reuse_ratio": reuse},
                )
            )
        return forecast


def print_errors(forecast: list[rows.Row], measured: list[rows.Row]) -> bool:
    """Print a line for each forecast. Returns whether all are within the tolerance or the spread of the repeats."""
    print("design   agents  forecast, s  real, s  lowest  highest  error, %")
    miss_count = 0
    for _, design, values in forecast:
        own = [
            row.values for row in measured if (row.design, row.values["agents"]) == (design, values["agents"])
        ]
        real, expected = [one["latency_s_mean"] for one in own], values["latency_s_mean"]
        error = expected / statistics.fmean(real) - 1
        is_missed = abs(error) > TOLERANCE_RATIO and not min(real) <= expected <= max(real)
        miss_count += is_missed
        print(
            f"{design:8} {values['agents']:6.0f} {expected:12.3f} {statistics.fmean(real):8.3f} "
            f"{min(real):7.3f} {max(real):8.3f} {100 * error:+9.1f}{'!' * is_missed}"
        )
    return miss_count == 0
