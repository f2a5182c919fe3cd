"""Formats outcomes as one Markdown table, with a row for each system and case."""

import statistics
from collections import Counter
from collections.abc import Iterable

from known_systems.outcome import Outcome

COLUMNS = ("system", "case", "truth", "forecast", "error, %", "interval held", "p95 error at 2x, %", "passed")
ALIGNMENTS = ("---", "---", "---:", "---:", "---:", "---:", "---:", "---:")


def grouped(outcomes: Iterable[Outcome]) -> list[list[Outcome]]:
    """Group the seeds of each system and case, in their first order."""
    groups: dict[tuple[str, str], list[Outcome]] = {}
    for outcome in outcomes:
        groups.setdefault((outcome.system, outcome.case), []).append(outcome)
    return list(groups.values())


def table(outcomes: Iterable[Outcome], blind_names: set[str]) -> str:
    """Return the table. The systems of `blind_names` get a dagger."""
    rows: list[tuple[str, ...]] = [COLUMNS, ALIGNMENTS]
    previous_name = ""
    for group in grouped(outcomes):
        name = group[0].system
        label = f"{name} †" if name in blind_names else name
        rows.append((label if name != previous_name else "", *_cells(group)))
        previous_name = name
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def _cells(group: list[Outcome]) -> tuple[str, ...]:
    first = group[0]
    truth = "unknown" if first.truth is None else _quantity(first.truth, first.unit)
    intervals = [outcome.interval_holds for outcome in group if outcome.interval_holds is not None]
    passed_count = sum(not outcome.misses for outcome in group)
    passed = f"{passed_count} of {len(group)}"
    return (
        first.case,
        f"≤ {truth}" if first.is_upper_bound else truth,
        _forecast(group),
        _percent_range(outcome.error_ratio for outcome in group),
        f"{sum(intervals)} of {len(intervals)}" if intervals else "",
        _percent_range(outcome.p95_error_ratio for outcome in group),
        passed if passed_count == len(group) else f"**{passed}**",
    )


def _forecast(group: list[Outcome]) -> str:
    forecasts = [outcome.forecast for outcome in group if outcome.forecast is not None]
    parts = [_quantity(statistics.median(forecasts), group[0].unit)] if forecasts else []
    for remark, count in Counter(outcome.remark for outcome in group if outcome.forecast is None).items():
        parts.append(remark if count == len(group) else f"{remark} in {count}")
    return "; ".join(parts)


def _quantity(value: float, unit: str) -> str:
    digits = f"{value:#.3g}"
    return f"{f'{value:,.0f}' if 'e+' in digits else digits.rstrip('.')} {unit}".strip()


def _percent_range(ratios: Iterable[float | None]) -> str:
    percents = sorted(round(100 * ratio) for ratio in ratios if ratio is not None)
    ends = dict.fromkeys(percents[:1] + percents[-1:])
    return " to ".join(f"{end:+}".replace("-", "\N{MINUS SIGN}") if end else "0" for end in ends)
