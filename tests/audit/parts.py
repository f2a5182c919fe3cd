#!/usr/bin/env python3
"""Checks four laws on the parts of a load, on events, and on scenarios without agents.

The binary is that in $CEILING. Each law draws scenarios of its own.
"""

from __future__ import annotations

import argparse
import math
import random
import sys
import tempfile
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING

from audit import binary_or_exit, seed_range
from case import differ
from product import Product
from scenario import Scenario, Table, rounded, time
from settled import arrivals, exponential

if TYPE_CHECKING:
    from product import Json

VIOLATION_RATIO_MAX = 0.01
MARGIN = 0.1
UTILIZATION_MAX = 0.8
MANY_AGENTS = 50_000
SECONDS_MAX = 600


@dataclass(frozen=True)
class Trial:
    """The answers to two scenarios that a law calls alike."""

    verdicts: tuple[str, str]
    description: str
    has_other_number: bool = False

    @property
    def is_violation(self) -> bool:
        return self.has_other_number or set(self.verdicts) == {"yes", "no"}


Law = Callable[[Product, random.Random], Trial]


@dataclass(frozen=True)
class Service:
    """The body of one kind of work, and the limit that only this body uses."""

    body: Table
    limits: Table
    work_s: float
    capacity_hz: float


def draw_service(rng: random.Random, name: str, limit: str | None = None) -> Service:
    work_s, size = rounded(rng.uniform(1, 8)), rng.randint(4, 20)
    per_minute = round(60 * size / work_s)
    call, tool = ({key: name, "time": exponential(work_s)} for key in ("call", "tool"))
    quota = {"name": name, "counts": "requests", "per": "1 min", "limit": per_minute}
    forms: dict[str, tuple[Table, Table]] = {
        "slots": (call, {"model": [{"name": name, "concurrency": size}]}),
        "requests": (call, {"model": [{"name": name, "requests_per_minute": per_minute}]}),
        "pool": ({**tool, "holds": [name]}, {"resource": [{"name": name, "units": size}]}),
        "quota": ({**tool, "quota": name}, {"quota": [quota]}),
    }
    action, limits = forms[limit or rng.choice(sorted(forms))]
    return Service({"name": name, "do": [action]}, limits, work_s, size / work_s)


def scenario_of(rng: random.Random, services: list[Service], rates_hz: list[float]) -> Scenario:
    """Each service is a kind of work with its own rate."""
    tables: Table = {"seed": rng.randint(1, 10**6), "body": [one.body for one in services]}
    for one in services:
        for key, limits in one.limits.items():
            tables[key] = [*tables.get(key, []), *limits]
    kinds = [{"name": one.body["name"], "share": hz} for one, hz in zip(services, rates_hz, strict=True)]
    return Scenario({**tables, "workload": {"arrivals": arrivals(sum(rates_hz)), "kind": kinds}})


def check_of(answer: Json, phrase: str) -> Json:
    return dict(next(check for check in answer["checks"] if check["check"].startswith(phrase)))


def disagree(one: Json, other: Json) -> bool:
    """Whether two checks have values that differ beyond both intervals."""
    slack = (one["half_width"] or 0) + (other["half_width"] or 0)
    return differ(one["value"], other["value"], MARGIN, slack)


def log(product: Product, rng: random.Random) -> Trial:
    """A log that is drawn from phases gets their verdict, unless they are within a tenth of a limit."""
    service = draw_service(rng, "work")
    peak_ratio = rng.choice([rng.uniform(0.3, 0.9), rng.uniform(1.1, 2)]) * UTILIZATION_MAX
    peak_hz, quiet_load = peak_ratio * service.capacity_hz, rng.choice([1, rounded(rng.uniform(0.1, 0.6))])
    minutes = [rng.randint(20, 60), rng.randint(15, 40), rng.randint(20, 60)]
    loads = [quiet_load, 1, quiet_load]
    steady = scenario_of(rng, [service], [peak_hz]).changed({"workload.kind": None})
    if steady.get("model"):
        # Endless retries in an overload would take most of the time.
        steady = steady.changed({"model.retry.max_attempts": 5})
    phases = [{"duration": f"{count} min", "load": load} for count, load in zip(minutes, loads, strict=True)]
    rows, from_s = ["arrival_s"], 0.0
    for count, load in zip(minutes, loads, strict=True):
        at_s, from_s = from_s, from_s + 60 * count
        while (at_s := at_s + rng.expovariate(load * peak_hz)) < from_s:
            rows.append(f"{at_s:.3f}")
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "log.csv")
        path.write_text("\n".join(rows))
        trace = {"trace": {"file": str(path), "format": "csv"}}
        own = product.bare_answer(steady.changed({"workload.arrivals": trace}))
    lengths = {"warm_up": f"{sum(minutes)} min", "duration": f"{3 * sum(minutes)} min", "replicates": 3}
    other = product.bare_answer(steady.changed({"workload.phase": phases, **lengths}))
    return Trial((own["verdict"], other["verdict"]), f"log: {own['reason']}; phases: {other['reason']}")


def stranger(product: Product, rng: random.Random) -> Trial:
    """A kind that shares nothing changes no other kind's verdict, even if it is overloaded."""
    chat, bulk = draw_service(rng, "chat"), draw_service(rng, "bulk")
    rates_hz = [rng.uniform(0.3, 0.7) * chat.capacity_hz, rng.uniform(0.3, 3) * bulk.capacity_hz]
    limit_s = chat.work_s * rng.choice([rng.uniform(1, 2.5), rng.uniform(5, 10)])
    requirement = {"ceiling.requirements": [f"chat p95 latency <= {time(limit_s)}"]}
    alone, beside = (
        check_of(product.answer(scenario_of(rng, services, hz).changed(requirement)), "chat")
        for services, hz in (([chat], rates_hz[:1]), ([chat, bulk], rates_hz))
    )
    description = f"alone: {alone['observed']}; beside another: {beside['observed']}"
    return Trial((alone["holds"], beside["holds"]), description, disagree(alone, beside))


def no_agents(product: Product, rng: random.Random) -> Trial:
    """Omitting `agents` gives the verdict and the latency of very many agents."""
    services = [draw_service(rng, name) for name in ("chat", "bulk")]
    rates_hz = [
        rng.uniform(0.2, high) * one.capacity_hz for one, high in zip(services, (0.7, 1.6), strict=True)
    ]
    limit = f"chat mean latency <= {time(services[0].work_s * rng.uniform(0.7, 3))}"
    omitted = scenario_of(rng, services, rates_hz).changed({"ceiling.requirements": [limit]})
    if rng.random() < 0.3:
        omitted = omitted.changed({"body.bulk.do.timeout": time(services[1].work_s * rng.uniform(3, 20))})
    own, other = product.answer(omitted), product.answer(omitted.changed({"agents": [MANY_AGENTS]}))
    checks = check_of(own, "chat"), check_of(other, "chat")
    description = f"omitted: {own['reason']}; many: {other['reason']}; {[one['observed'] for one in checks]}"
    return Trial((own["verdict"], other["verdict"]), description, disagree(*checks))


def aftermath(product: Product, rng: random.Random) -> Trial:
    """The time after a one-time fault changes no verdict and no ceiling."""
    service = draw_service(rng, "work", rng.choice(["slots", "requests"]))
    utilization = rng.choice([rng.uniform(0.2, 0.9), rng.uniform(1.1, 1.2)]) * UTILIZATION_MAX
    at_s, length_s = rng.randint(300, 600), rng.randint(20, 240)
    fault = {"of": "model work", "at": f"{at_s} s", "duration": f"{length_s} s"}
    changes = {
        "workload.kind": None,
        "model.client": rng.choice([None, "openai_sdk"]),
        "fault": [{**fault, "keeps_work": rng.random() < 0.5}],
        "ceiling.precision": "3 %",
        # The test of recovery is not what this law is about, and a long stall would take most of the time.
        "recovery.stall": "1 s",
    }
    scenario = scenario_of(rng, [service], [utilization * service.capacity_hz]).changed(changes)
    short_s = math.ceil(at_s + length_s + rng.uniform(300, 900))
    own, other = (
        product.find(scenario.changed({"duration": f"{duration_s} s"}))
        for duration_s in (short_s, rng.randint(3, 6) * short_s)
    )
    slack = (own["half_width"] or 0) + (other["half_width"] or 0)
    has_one_ceiling = (own["ceiling"] is None) != (other["ceiling"] is None)
    description = "; ".join(f"{one['reason']}, ceiling {one['ceiling']}" for one in (own, other))
    has_other_number = has_one_ceiling or differ(own["ceiling"], other["ceiling"], MARGIN / 2, slack)
    return Trial((own["verdict"], other["verdict"]), description, has_other_number)


LAWS: dict[str, Law] = {law.__name__: law for law in (log, stranger, no_agents, aftermath)}


def try_seed(binary: str, name: str, seed: int) -> Trial:
    return LAWS[name](Product(binary, SECONDS_MAX), random.Random(f"{name} {seed}"))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_range, default="1-200", metavar="A-B", help="default: 1-200")
    parser.add_argument("--laws", nargs="+", choices=LAWS, default=list(LAWS), help="default: all")
    parser.add_argument("--jobs", type=int, default=1, help="the scenarios that run at once; default: 1")
    arguments = parser.parse_args()
    binary, counts = binary_or_exit(parser), Counter[str]()
    for name in arguments.laws:
        unknown_count = 0
        with ThreadPoolExecutor(arguments.jobs) as pool:
            trials = pool.map(partial(try_seed, binary, name), arguments.seeds)
            for seed, trial in zip(arguments.seeds, trials, strict=True):
                counts[name] += trial.is_violation
                unknown_count += "unknown" in trial.verdicts
                if trial.is_violation:
                    print(f"{name}, seed {seed}: {trial.description}", flush=True)
        summary = f"{counts[name]} of {len(arguments.seeds)} violate it, and {unknown_count} have an unknown"
        print(f"{name}: {summary}", flush=True)
    return int(max(counts.values()) > VIOLATION_RATIO_MAX * len(arguments.seeds))


if __name__ == "__main__":
    sys.exit(main())
