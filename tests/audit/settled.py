#!/usr/bin/env python3
"""Checks the law that runs without `duration` agree with runs that are ten times as long.

The binary is that in $CEILING. Its scenarios fill slowly, which those of audit.py seldom do.
"""

from __future__ import annotations

import argparse
import math
import random
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import TYPE_CHECKING

from audit import binary_or_exit, seed_range
from case import differ
from product import Product
from scenario import Scenario, Table, rounded, time

if TYPE_CHECKING:
    from product import Json

LENGTH_FACTOR = 10
REPLICATE_COUNT = 5
EVENT_COUNT_MAX = 50_000_000
SECONDS_MAX = 1800
FLIP_RATIO_MAX = 0.01
AGREEMENT_RATIO_MIN = 0.88
MARGIN = 0.1
METRICS = {"mean latency": "task_latency_s_mean", "p95 latency": "task_latency_s_p95"}

System = Callable[[random.Random, float], tuple[Table, float]]
"""Draws a scenario at a utilization, and returns it with its mean latency without queues."""


def exponential(mean_s: float) -> Table:
    return {"exponential": {"mean": f"{mean_s:.4g} s"}}


def arrivals(rate_hz: float) -> Table:
    return {"poisson": {"rate": f"{rate_hz:.4g} /s"}}


def rare_long_jobs(rng: random.Random, utilization: float) -> tuple[Table, float]:
    agents, share = rng.randint(4, 40), rounded(rng.uniform(0.02, 0.1))
    short_s = rounded(rng.uniform(0.5, 5))
    long_s = rounded(short_s * rng.uniform(10, 60))
    mean_s = (1 - share) * short_s + share * long_s
    kinds = [
        {"name": "short", "share": 1 - share, "solve": exponential(short_s)},
        {"name": "long", "share": share, "solve": exponential(long_s)},
    ]
    workload = {"arrivals": arrivals(utilization * agents / mean_s), "kind": kinds}
    return {"agents": [agents], "workload": workload}, mean_s


def rare_pool(rng: random.Random, utilization: float) -> tuple[Table, float]:
    units, share, rate_hz = rng.randint(2, 16), rounded(rng.uniform(0.01, 0.1)), rounded(rng.uniform(1, 20))
    hold_s, answer_s = utilization * units / (rate_hz * share), rounded(rng.uniform(0.5, 4))
    visit = {"probability": share, "tool": "run_code", "time": exponential(hold_s), "holds": ["sandbox"]}
    body = {"name": "ask", "do": [{"tool": "answer", "time": exponential(answer_s)}, visit]}
    tables = {"workload": {"arrivals": arrivals(rate_hz)}, "resource": [{"name": "sandbox", "units": units}]}
    return {**tables, "body": [body]}, answer_s + share * hold_s


def bounded_queue(rng: random.Random, utilization: float) -> tuple[Table, float]:
    slots, work_s = rng.randint(2, 30), rounded(rng.uniform(1, 10))
    bounds: list[Table] = [
        {"max_wait": time(work_s * rng.uniform(2, 30))},
        {"queue_capacity": rng.randint(slots, 20 * slots)},
    ]
    tables = {
        "workload": {"arrivals": arrivals(utilization * slots / work_s)},
        "admission": {"max_in_progress": slots, **rng.choice(bounds)},
        "body": [{"name": "agent", "do": [{"tool": "work", "time": exponential(work_s)}]}],
        "ceiling": {"requirements": [f"abandoned <= {rng.choice([2, 5, 15])} %"]},
    }
    return tables, work_s


def autoscaler(rng: random.Random, utilization: float) -> tuple[Table, float]:
    work_s, busy_count = rounded(rng.uniform(5, 30)), rng.randint(10, 60)
    scaling = {
        "jobs_per_agent": rounded(utilization),
        "start": time(rng.uniform(30, 240)),
        "stop_after": time(rng.uniform(60, 1800)),
    }
    tables = {
        "agents": [6 * busy_count],
        "workload": {"arrivals": arrivals(busy_count / work_s), "task": {"solve": exponential(work_s)}},
        "topology": [
            {"name": "pods", "coordination": {"work_queue": {"fetch": "notified", "scaling": scaling}}}
        ],
    }
    return tables, work_s


def cache(rng: random.Random, utilization: float) -> tuple[Table, float]:
    """Each problem is solved once in each lifetime, or a little more often."""
    count, rate_hz, work_s = rng.randint(50, 2000), rounded(rng.uniform(2, 10)), rounded(rng.uniform(2, 10))
    lifetime_s = rounded(count / rate_hz * rng.uniform(0.5, 4))
    each_hz = rate_hz / count
    miss_ratio = (1 + each_hz * work_s) / (1 + each_hz * (work_s + lifetime_s))
    store = {"shared_store": {"kind": "cache"}}
    tables = {
        "agents": [math.ceil(rate_hz * miss_ratio * work_s / utilization)],
        "workload": {
            "arrivals": arrivals(rate_hz),
            "task": {"solve": exponential(work_s)},
            "problems": {"count": count, "families": count, "popularity": 0},
        },
        "knowledge": {"hit": "return", "threshold": 1, "time_to_live": time(lifetime_s), "memory": 0},
        "topology": [
            {
                "name": "cache",
                "coordination": {"independent": {}},
                "assignment": "any_idle",
                "learning": store,
            }
        ],
    }
    return tables, miss_ratio * work_s


SYSTEMS: tuple[System, ...] = (rare_long_jobs, rare_pool, bounded_queue, autoscaler, cache)


def draw(seed: int) -> tuple[str, Scenario]:
    """A scenario with a bound on the mean and on the p95, so that its checks have both. One of them may fail."""
    rng, system = random.Random(seed), SYSTEMS[seed % len(SYSTEMS)]
    tables, latency_s = system(rng, rng.uniform(0.6, 1.1))
    mean_s, p95_s = latency_s * rng.uniform(1.1, 3), latency_s * rng.uniform(3.5, 10)
    mean_s, p95_s = rng.choice([(mean_s, 1000 * p95_s), (1000 * mean_s, p95_s)])
    scenario = Scenario(tables)
    bounds = [f"mean latency <= {time(mean_s)}", f"p95 latency <= {time(p95_s)}"]
    requirements = [*bounds, *(scenario.get("ceiling.requirements") or [])]
    changes = {"seed": seed, "ceiling.requirements": requirements, "ceiling.events_max": 1}
    return system.__name__, scenario.changed(changes)


@dataclass(frozen=True)
class Comparison:
    verdicts: tuple[str, str]
    agreements: dict[str, bool]
    """Whether each latency agrees. It is empty unless the runs have settled."""
    description: str

    @property
    def has_flipped(self) -> bool:
        return set(self.verdicts) == {"yes", "no"}


def compare(binary: str, seed: int) -> Comparison:
    product, (name, scenario) = Product(binary, SECONDS_MAX), draw(seed)
    output = product.run(scenario)
    (cell,), (length,) = output["cells"], product.manifest(scenario)["run_lengths"]
    event_count = REPLICATE_COUNT * product.events_per_run(scenario)
    factor = min(LENGTH_FACTOR, EVENT_COUNT_MAX / event_count)
    times = {key: f"{math.ceil(factor * length[f'{key}_s'])} s" for key in ("warm_up", "duration")}
    longer = product.answer(scenario.changed({**times, "seed": seed + 1_000_000}))
    verdicts = (output["answers"][0]["verdict"], longer["verdict"])

    agreements, clauses = {}, []
    for phrase, metric in METRICS.items() if cell["status"] != "no_steady_state" else ():
        own: Json = cell["metrics"][metric]
        other = next(check for check in longer["checks"] if check["check"].startswith(phrase))
        slack = (own["half_width"] or 0) + (other["half_width"] or 0)
        is_near = not differ(own["mean"], other["value"], MARGIN)
        agreements[phrase] = is_near or abs(own["mean"] - other["value"]) <= slack
        clauses.append(f"{phrase} {own['mean']:.3g} s for {other['value']:.3g} s")
    description = ", ".join([f"seed {seed}: {name}", f"{verdicts[0]} for {verdicts[1]}", *clauses])
    return Comparison(verdicts, agreements, description)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_range, default="1-200", metavar="A-B", help="default: 1-200")
    parser.add_argument("--jobs", type=int, default=1, help="the scenarios that run at once; default: 1")
    arguments = parser.parse_args()
    binary = binary_or_exit(parser)
    comparisons = []
    with ThreadPoolExecutor(arguments.jobs) as pool:
        for one in pool.map(lambda seed: compare(binary, seed), arguments.seeds):
            comparisons.append(one)
            if one.has_flipped or "unknown" in one.verdicts or not all(one.agreements.values()):
                print(one.description, flush=True)

    count, flip_count = len(comparisons), sum(one.has_flipped for one in comparisons)
    agreements = [agrees for one in comparisons for agrees in one.agreements.values()]
    unknown_count = sum(one.verdicts[0] == "unknown" for one in comparisons)
    print(f"\n{flip_count} of {count} verdicts flip, and {unknown_count} are unknown without `duration`")
    print(f"{sum(agreements)} of {len(agreements)} settled means and p95s agree")
    return int(flip_count > FLIP_RATIO_MAX * count or sum(agreements) < AGREEMENT_RATIO_MIN * len(agreements))


if __name__ == "__main__":
    sys.exit(main())
