"""Finds the true verdict for a random system, by formula or by simulation."""

from __future__ import annotations

import math
from statistics import fmean
from typing import NamedTuple

from random_systems.simulation import Run, warm_up_seconds
from random_systems.system import (
    DAY_SECONDS_MIN,
    System,
)

MARGIN = 0.12  # a target this near the true ceiling counts for neither verdict
UTILIZATION_MAX = 0.8
RUN_REQUESTS = 4000  # requests in a run that decides the truth


class Measured(NamedTuple):
    utilization: float  # of the busiest limit in its worst period
    p95: float  # over the whole day
    failed: float


def measure(system: System, load: float, requests: int = RUN_REQUESTS) -> Measured:
    """Simulates whole days. A long day is shortened, which only makes an overloaded period look better."""
    seconds = requests / system.mean_rate(load)
    day = min(system.day, max(seconds, DAY_SECONDS_MIN)) if system.periods[1:] else seconds
    run = Run(system, "truth")
    run.play(load, day, warm_up_seconds(system), max(1, round(seconds / day)) * day)
    sent = list(run.requests)
    run.world.run(run.world.now + max(300, 1.1 * (system.p95_max or 0)))  # what is still open then is late
    utilization = 0.0
    for index, demand in enumerate(system.demands):
        done = [r for r in sent if r.period == index and r.latency < math.inf]
        if not done:
            return Measured(math.inf, math.inf, 0.0)
        rate = system.rate(load, index, fmean(r.latency for r in done))
        for limit in system.sizes:
            used = fmean(r.used[limit] for r in done) if system.is_load_dependent else 0
            utilization = max(utilization, rate * max(used, demand.used[limit]) / system.supply(limit))
    latencies = sorted(r.latency for r in sent if r.is_ok) or [math.inf]
    return Measured(utilization, latencies[int(0.95 * len(latencies))], fmean(not r.is_ok for r in sent))


def standing(system: System, load: float) -> tuple[str, str]:
    """Whether the requirement holds at a load: "yes", "no" or "near", and the reason."""
    p95_max, offered, is_open = system.p95_max, load / system.capacity(), system.think is None
    if not system.sizes:
        p95 = system.free_p95()
        return "yes" if p95 < (p95_max or math.inf) else "no", f"there is no limit, and p95 is {p95:.1f} s"
    formula = f"the utilization is {offered:.0%} by formula"
    if p95_max is None and offered > UTILIZATION_MAX and is_open:
        return "no", formula
    if p95_max is None and offered <= UTILIZATION_MAX and not system.is_load_dependent:
        return "yes", formula
    if is_open and any(system.over_day(system.offered(limit, load)) > 1 for limit in system.sizes):
        return "no", formula
    utilization, p95, failed = measure(system, load)
    reason = f"a run has {utilization:.0%} utilization, p95 {p95:.1f} s and {failed:.1%} failures"
    if p95_max is None:
        holds, fails = utilization <= UTILIZATION_MAX, utilization > UTILIZATION_MAX
    else:
        # A period of overload that p95 happens to hide is neither a yes nor a no.
        may_queue = not is_open and not {"requests", "tokens"} & set(system.sizes)
        holds, fails = (
            p95 < 0.95 * p95_max and (offered < 1 or may_queue),
            p95 > 1.05 * p95_max or failed > 0.02,
        )
    return "no" if fails else "yes" if holds and failed < 0.005 else "near", reason


def target(system: System) -> float:
    load = system.scale * system.today
    return math.ceil(load - 1e-9) if system.think else load


def clearly(system: System, verdict: str) -> tuple[bool, str]:
    """Whether the verdict is still true if the target moves against it by the margin."""
    load = target(system) / (1 - MARGIN if verdict == "yes" else 1 + MARGIN)
    if system.think:
        load = math.ceil(load) if verdict == "yes" else math.floor(load)
    found, reason = standing(system, load)
    return found == verdict, f"at {load:.3g}, {reason}"


def true_verdict(system: System) -> tuple[str, str]:
    """Returns "yes" or "no" for a target clearly below or above the ceiling, else "near". Also the reason."""
    reasons = []
    for verdict in ("yes", "no") if target(system) < 0.9 * system.capacity() else ("no", "yes"):
        is_true, reason = clearly(system, verdict)
        if is_true:
            return verdict, reason
        reasons.append(reason)
    return "near", "; ".join(reasons)
