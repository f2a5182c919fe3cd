"""Formulas for published load tests and measurements of model servers."""

import json
from collections.abc import Iterator
from itertools import accumulate, groupby, product
from statistics import fmean, linear_regression, median

from formulas_for.data import column, lines, public, rows, scored, where

POINT_COUNT = 3
SAMPLE_COUNT = 100
# The test of llm-d: the KV memory of its four replicas, and the prompt and the answer of one call.
KV_TOKENS = 4 * 461_376
CALL_TOKENS = 9_000 + 1_000


def plain_tables() -> Iterator[str]:
    """Forecast the last throughput of each table by the universal scalability law, and by the last measured value."""
    for factor in (2, 4):
        law_errors = []
        held_errors = []
        for path in sorted(public("scaling/tables").glob("*.csv")):
            table = rows(path)
            if table[-1]["throughput_per_s"]:
                rates = column(table, "throughput_per_s")
            elif table[-1]["makespan_s"]:
                rates = [1 / makespan_s for makespan_s in column(table, "makespan_s")]
            else:
                continue
            sizes = column(table, "agents")
            count = sum(size <= sizes[-1] / factor for size in sizes)
            if count >= POINT_COUNT:
                law_errors.append(abs(scalability(sizes[:count], rates[:count], sizes[-1]) / rates[-1] - 1))
                held_errors.append(abs(rates[count - 1] / rates[-1] - 1))
        yield (
            f"{factor} times the load, {len(law_errors)} tables: median error of the scalability law "
            f"{100 * median(law_errors):.1f} %, of the last value {100 * median(held_errors):.1f} %"
        )


def scalability(sizes: list[float], rates: list[float], target: float) -> float:
    """Fit c n ÷ (1 + a (n - 1) + b n (n - 1)) by least squares, and evaluate it at `target`."""

    def fit(a: float, b: float) -> tuple[float, float, float, float]:
        *shape, at_target = (n / (1 + (a + b * n) * (n - 1)) for n in (*sizes, target))
        points = list(zip(shape, rates, strict=True))
        c = sum(x * y for x, y in points) / sum(x * x for x in shape)
        return sum((c * x - y) ** 2 for x, y in points), a, b, c * at_target

    grid = [0, *(10 ** (-step / 4) for step in range(25))]
    best = min(fit(a, 100 * b / sizes[-1] ** 2) for a, b in product(grid, grid))
    # A pattern search refines the best point of the grid.
    for factor in (1.3, 1.1, 1.03, 1.01, 1.003, 1.001):
        moves = list(product((1 / factor, 1, factor), repeat=2))
        for _ in range(100):
            best = min(fit(min(1, best[1] * x), best[2] * y) for x, y in moves)
    return best[-1]


def overloaded_runs() -> Iterator[str]:
    """Drain the output tokens of all requests in their order, at the token rate of the first 100."""
    for gpu in ("RTX4090", "RTXPRO6000"):
        path = public(f"servers/vllm_requests/{gpu}_Llama-3.1-8B.requests.jsonl.gz")
        calls = sorted(map(json.loads, lines(path)), key=lambda call: call["queued_ts"])
        start_s = calls[0]["queued_ts"]
        totals = list(accumulate(call["output_toks"] for call in calls))
        token_hz = totals[SAMPLE_COUNT - 1] / (
            max(call["last_token_ts"] for call in calls[:SAMPLE_COUNT]) - start_s
        )
        arrival_s = fmean(call["queued_ts"] for call in calls[SAMPLE_COUNT:])
        end_s = start_s + fmean(totals[SAMPLE_COUNT:]) / token_hz
        real_end_s = fmean(call["last_token_ts"] for call in calls[SAMPLE_COUNT:])
        yield f"{gpu}: {scored(end_s - arrival_s, real_end_s - arrival_s)}"


def routers() -> Iterator[str]:
    """Apply Little's law: the calls that fit the KV memory ÷ the time per token in the uncached stage."""
    table = rows(public("servers/llmd_routing.csv.gz"))
    # As in the simulator's fit, a token takes twice the reported time, or the throughput does not add up.
    token_s = 2 * float(where(table, router="random", offered_qps="3.0")[0]["itl_mean_s"])
    for router in ("random", "load"):
        peak_hz = max(column(where(table, router=router), "output_tok_s"))
        yield f"{router}: {scored(KV_TOKENS / CALL_TOKENS / token_s, peak_hz)}"


def load_curves() -> Iterator[str]:
    """Continue a straight line through the latencies at the lowest three concurrencies."""
    table = rows(public("servers/load_curves.csv.gz"))
    table.sort(key=lambda row: (int(row["curve"]), float(row["concurrency"])))
    errors = []
    for _, group in groupby(table, lambda row: row["curve"]):
        curve = list(group)
        loads, latencies_ms = (column(curve, name) for name in ("concurrency", "latency_ms"))
        slope, intercept = linear_regression(loads[:POINT_COUNT], latencies_ms[:POINT_COUNT])
        errors.append(100 * abs((intercept + slope * loads[-1]) / latencies_ms[-1] - 1))
    errors.sort()
    count = len(errors)
    yield f"{count} curves: median error {errors[count // 2]:.1f} %, p90 {errors[count * 9 // 10]:.1f} %"
