"""Prints measured and simulated values side by side, and judges the forecast."""

from __future__ import annotations

import math
from itertools import permutations
from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from rows import Cell, Values

# The forecast must have the order of two designs whose measured latencies differ by this factor.
ORDER_FACTOR = 1.2
SERVER_CPU = "server_cpu_ms_per_task"


class Measure(NamedTuple):
    """A column of the comparison, and the error that a forecast may have in `%`, `points` or `times`."""

    title: str
    column: str
    scale: float
    decimals: int
    error_unit: str
    tolerance: float = math.inf

    def error(self, real: Values, simulated: Values) -> float:
        """Return the size of the error, or NaN if a value is unknown or does not apply."""
        actual, forecast = real[self.column], simulated[self.column]
        if self.error_unit == "points":
            return 100 * abs(forecast - actual)
        if self.error_unit == "times":
            # The server of a design without one is idle.
            return max(forecast / actual, actual / forecast) if forecast > 0 and actual > 0 else math.nan
        if actual == 0:
            return math.inf if forecast > 0 else 0
        return 100 * abs(forecast / actual - 1)

    def is_missed(self, real: Values, simulated: Values) -> bool:
        """Return whether the error exceeds the tolerance. Server CPU may also lie in the forecast's range."""
        if (
            self.column == SERVER_CPU
            and simulated[SERVER_CPU] <= real[SERVER_CPU] <= simulated["server_cpu_ms_max"]
        ):
            return False
        return self.error(real, simulated) > self.tolerance

    def shown(self, value: float) -> str:
        """Format a value."""
        return "-" if math.isnan(value) else f"{self.scale * value:,.{self.decimals}f}"


MEASURES = (
    Measure("latency, ms", "latency_s_mean", 1e3, 0, "%"),
    Measure("server CPU, us", SERVER_CPU, 1e3, 0, "times", 1.6),
    Measure("agent CPU, us", "hosts_cpu_ms_per_task", 1e3, 0, "times"),
    Measure("reuse, %", "reuse_ratio", 100, 1, "%", 10),
    Measure("avoidable, %", "avoidable_work_ratio", 100, 1, "points", 5),
    Measure("duplicates, %", "duplicates_by_label_ratio", 100, 1, "points", 5),
    Measure("wrong reuse, %", "wrong_of_reuses_ratio", 100, 1, "points", 2),
    Measure("paths", "paths_count", 1, 0, "%", 10),
    Measure("messages", "messages_per_task", 1, 2, "%", 3),
)


def print_table(real: dict[Cell, Values], simulated: dict[Cell, Values]) -> None:
    """Print two lines for each cell. `!` marks a simulated value outside its tolerance."""
    lines = [["design", "agents", "", *(f"{measure.title} " for measure in MEASURES)]]
    for (design, count), actual in real.items():
        forecast = simulated[design, count]
        lines.append(
            [design, f"{count:,}", "real", *(f"{one.shown(actual[one.column])} " for one in MEASURES)]
        )
        lines.append(["", "", "simulated"])
        for measure in MEASURES:
            text = measure.shown(forecast[measure.column])
            if measure.column == SERVER_CPU and forecast["server_cpu_ms_max"] > 1.05 * forecast[SERVER_CPU]:
                text += f" to {measure.shown(forecast['server_cpu_ms_max'])}"
            lines[-1].append(text + ("!" if measure.is_missed(actual, forecast) else " "))
    widths = [max(map(len, column)) for column in zip(*lines, strict=True)]
    for design, *cells in lines:
        print(design.ljust(widths[0]), *map(str.rjust, cells, widths[1:]))


def print_verdict(real: dict[Cell, Values], simulated: dict[Cell, Values]) -> int:
    """Print the largest error of each measure among the cells of `real`, and return the number of misses."""
    miss_count = 0
    for measure in MEASURES:
        errors = {cell: measure.error(real[cell], simulated[cell]) for cell in real}
        errors = {cell: error for cell, error in errors.items() if not math.isnan(error)}
        name = measure.title.partition(",")[0]
        if not errors:
            print(f"  {name}: unknown")
            continue
        design, count = worst = max(errors, key=errors.__getitem__)
        missed_count = sum(measure.is_missed(real[cell], simulated[cell]) for cell in errors)
        miss_count += missed_count
        within = f"; {len(errors) - missed_count} of {len(errors)} within {measure.tolerance:g} {measure.error_unit}"
        print(
            f"  {name}: {errors[worst]:.2f} {measure.error_unit} ({design}, {count:,} agents)"
            + (within if measure.tolerance < math.inf else "")
        )
    pairs = [
        (fast, slow)
        for fast, slow in permutations(real, 2)
        if fast[1] == slow[1] and real[slow]["latency_s_mean"] >= ORDER_FACTOR * real[fast]["latency_s_mean"]
    ]
    swapped = [(a, b) for a, b in pairs if simulated[a]["latency_s_mean"] >= simulated[b]["latency_s_mean"]]
    print(
        f"  order by latency: right for {len(pairs) - len(swapped)} of {len(pairs)} pairs that differ by 20 %"
    )
    for (fast, count), (slow, _) in swapped:
        print(f"    with {count:,} agents, {fast} is faster than {slow} only in the real swarm")
    return miss_count + len(swapped)
