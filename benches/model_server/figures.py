"""The figures that are compared. Each is the mean over the repeats of a point."""

from typing import NamedTuple

# A run has recovered if at most this fraction of its last requests fail.
FAILED_RATIO_MAX = 0.1


class Figure(NamedTuple):
    """One metric at one point, and the formula that competes with the simulator."""

    point: str
    metric: str
    title: str
    formula: str


FIGURES = [
    Figure("capacity", "goodput_hz", "capacity", "μ = the test's tokens/s ÷ the tokens of a request"),
    Figure("load_50", "mean_s", "mean latency", "M/M/1: 1 ÷ (μ - λ)"),
    Figure("load_75", "mean_s", "mean latency", "M/M/1: 1 ÷ (μ - λ)"),
    Figure("load_50", "p95_s", "p95 latency", "M/M/1: 3 ÷ (μ - λ)"),
    Figure("load_75", "p95_s", "p95 latency", "M/M/1: 3 ÷ (μ - λ)"),
    Figure("load_115", "goodput_hz", "goodput", "min(λ, μ)"),
    Figure("stall_50", "recovered", "recovery", "λ < μ"),
    Figure("stall_85", "recovered", "recovery", "λ < μ"),
]


def by_formula(metric: str, rate_hz: float, capacity_hz: float) -> float:
    """Return the formula's value at the arrival rate λ and the capacity μ. A rate of 0 stands for saturation."""
    if metric == "goodput_hz":
        return min(rate_hz or capacity_hz, capacity_hz)
    if metric == "recovered":
        return float(rate_hz < capacity_hz)
    return {"mean_s": 1, "p95_s": 3}[metric] / (capacity_hz - rate_hz)
