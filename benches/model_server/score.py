"""Prints the table of real, simulated and formula, and draws it as score.svg: score.py DIRECTORY."""

import json
import math
import statistics
import sys
from pathlib import Path
from typing import NamedTuple

import matplotlib as mpl
from matplotlib import pyplot as plt
from matplotlib.axes import Axes

from figures import FAILED_RATIO_MAX, FIGURES, Figure
from forecast import Run, rows_of
from points import POINTS, REPEAT_COUNT, Point

UNITS = {"goodput_hz": "requests/s", "mean_s": "s", "p95_s": "s", "recovered": "of 3 runs"}
COLORS = {"real": "#1b1d23", "simulated": "#1668b4", "formula": "#d9480f"}


class Score(NamedTuple):
    """The value of a figure in each repeat, and its sealed forecasts. Recoveries are counted."""

    figure: Figure
    title: str
    repeats: list[float]
    real: float
    sealed: dict[str, float]


def metrics_of(point: Point, requests: list[dict[str, str]]) -> Run:
    """Measure one run as the simulator does."""
    timed = [(float(row["arrival_s"]), float(row["latency_s"]), row["ok"] == "1") for row in requests]
    scored = [(latency_s, is_ok) for at_s, latency_s, is_ok in timed if at_s >= point.scored_from_s]
    latencies_s = sorted(latency_s for latency_s, is_ok in scored if is_ok)
    ends_s = [at_s + latency_s for at_s, latency_s, is_ok in timed if is_ok]
    completed_count = sum(point.scored_from_s <= end_s < point.length_s for end_s in ends_s)
    return {
        "goodput_hz": completed_count / (point.length_s - point.scored_from_s),
        "mean_s": statistics.mean(latencies_s or [math.nan]),
        "p95_s": latencies_s[math.ceil(0.95 * len(latencies_s)) - 1] if latencies_s else math.nan,
        "recovered": float(1 - len(latencies_s) / len(scored) <= FAILED_RATIO_MAX),
    }


def scores(directory: Path) -> list[Score]:
    """Score the last run of each repeat, which has replaced those that drifted."""
    last = {(run["point"], int(run["repeat"])): run["run"] for run in rows_of(directory / "runs.csv")}
    requests = rows_of(directory / "requests.csv")
    measured = {
        point.name: [
            metrics_of(point, [row for row in requests if row["run"] == last[point.name, repeat]])
            for repeat in range(REPEAT_COUNT)
        ]
        for point in POINTS
    }
    capacity_hz = statistics.mean(run["goodput_hz"] for run in measured["capacity"])
    forecasts = json.loads((directory / "forecasts.json").read_text())
    result = []
    for figure, sealed in zip(FIGURES, forecasts["figures"], strict=True):
        load_ratio = forecasts["rates_hz"][figure.point] / capacity_hz
        title = f"{figure.title} at {100 * load_ratio:.0f} %" if load_ratio else figure.title
        repeats = [run[figure.metric] for run in measured[figure.point]]
        scale = REPEAT_COUNT if figure.metric == "recovered" else 1
        values = {key: scale * sealed[key] for key in ("simulated", "lower", "upper", "formula")}
        result.append(Score(figure, title, repeats, scale * statistics.mean(repeats), values))
    return result


def row(score: Score) -> str:
    """Format a row of the table."""
    figure, title, repeats, real, sealed = score
    if figure.metric == "recovered":
        simulated = f"{sealed['simulated']:.1f} ({sealed['lower']:.0f} to {sealed['upper']:.0f})"
        cells = [f"{real:.0f}", simulated, "", f"{sealed['formula']:.0f}", ""]
    else:
        errors = [f"{100 * (sealed[key] / real - 1):+.0f} %" for key in ("simulated", "formula")]
        simulated = f"{sealed['simulated']:.2f} ({sealed['lower']:.2f} to {sealed['upper']:.2f})"
        measured = f"{real:.2f} ({min(repeats):.2f} to {max(repeats):.2f})"
        cells = [measured, simulated, errors[0], f"{sealed['formula']:.2f}", errors[1]]
    text = " | ".join([f"{title}, {UNITS[figure.metric]}", *cells, figure.formula])
    return f"| {text} |".replace("-", "\N{MINUS SIGN}")


def draw(axes: Axes, score: Score) -> None:
    """Draw three bars, with the range of the repeats and the interval of the forecast."""
    figure, title, repeats, real, sealed = score
    is_count = figure.metric == "recovered"
    values = [real, sealed["simulated"], sealed["formula"]]
    ranges = [(real, real) if is_count else (min(repeats), max(repeats)), (sealed["lower"], sealed["upper"])]
    axes.barh(list(COLORS), values, color=list(COLORS.values()), height=0.65)
    for index, (lower, upper) in enumerate(ranges):
        axes.plot([lower, upper], [index, index], color="#a8adb7", linewidth=2.5, solid_capstyle="butt")
    ends = [ranges[0][1], ranges[1][1], values[2]]
    for index, (value, end) in enumerate(zip(values, ends, strict=True)):
        axes.text(end + 0.03 * max(ends), index, f"{value:.{1 if is_count else 2}f}", va="center")
    axes.set_title(f"{title}, {UNITS[figure.metric]}", loc="left", fontweight="bold", fontsize=10)
    axes.set(xlim=(0, 1.25 * max(ends)), xticks=[], ylim=(2.5, -0.5))
    axes.spines[["top", "right", "bottom"]].set_visible(False)
    axes.tick_params(length=0)


def main(directory: Path) -> None:
    """Print the table, and write the chart."""
    all_scores = scores(directory)
    print("| | real (range) | simulated (90 % interval) | error | formula | error | the formula |")
    print("| --- | ---: | ---: | ---: | ---: | ---: | --- |")
    print(*map(row, all_scores), sep="\n")
    mpl.rcParams.update({"svg.hashsalt": "score", "svg.fonttype": "none", "font.size": 10})
    chart, grid = plt.subplots(4, 2, figsize=(8.5, 6.2), layout="constrained")
    for axes, index in zip(grid.flat, (0, 5, 1, 2, 3, 4, 6, 7), strict=True):
        draw(axes, all_scores[index])
    title = "A LangGraph agent on llama.cpp: the measurement and two sealed forecasts"
    chart.suptitle(title, x=0.01, ha="left", fontweight="bold", fontsize=13)
    note = (
        "Loads are fractions of the real capacity. Gray lines: the range of three runs, or the 90 % interval."
    )
    chart.supxlabel(note, x=0.01, ha="left", fontsize=9, color="#555b66")
    chart.savefig(directory / "score.svg", metadata={"Date": None, "Creator": None})


if __name__ == "__main__":
    main(Path(sys.argv[1]))
