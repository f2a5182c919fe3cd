"""The laws of decisions: the design that a plan recommends, and the verdict of `compare` on a pair of scenarios."""

from __future__ import annotations

import math
import random
from typing import TYPE_CHECKING

from case import Case, UntestedError, Violation, Violations
from scenario import scaled

if TYPE_CHECKING:
    from draft import Draft
    from scenario import Changes, Scenario, Table

STRATEGIES = ("hub", "peer", "work_queue", "sharded_hub", "independent")
SHARINGS: tuple[Table, ...] = (
    {"shared_store": {}},
    {"outcome_routing": {"route": "topic", "mode": "pull"}},
)
PRICES: Changes = {
    "workload.tokens": {"input": 2000, "output": {"lognormal": {"mean": 300, "cv": 0.5}}},
    "workload.prices": {"input_per_million": 3, "output_per_million": 15},
}
LOAD_FACTORS = (0.9, 1.1)
GROWTH = 1.5
SLOWER_FACTOR = 1.03
GROWING_WORK = {
    "per_agent_cost",
    "posts",
    "serial_part",
    "shared_records",
    "batching_slowdown",
    "polling_queue",
}
"""With these features, each task of a larger system has more CPU time, conflicts or waits."""
LOAD_KEYS = ("workload.arrivals.poisson.rate", "workload.arrivals.gamma.rate", "workload.backlog.jobs")


def choices(case: Case) -> Violations:
    """A recommendation survives another seed and a load that is 10 % higher or lower, or it says that it is close."""
    if case.scenario.get("workload.backlog"):
        raise UntestedError
    rng = random.Random(case.scenario.text())
    scenario = _with_designs(case, rng)
    scale = rng.choice([1, 2, 4])
    # No size relieves contended records, so they keep the load that they were drawn for.
    scale = 1 if scenario.get("record") else scale
    options = ["--core-price", "30"] if rng.random() < 0.5 else []
    own = case.product.sizing(scenario, f"--scale={scale}", *options)
    if not own or not own["recommended"] or own["is_close"]:
        raise UntestedError
    others = {"another seed": (scenario.changed({"seed": 7 + case.is_repeat}), 1.0)}
    others |= {f"{factor} times the load": (scenario, factor) for factor in LOAD_FACTORS}
    for label, (other, factor) in others.items():
        sizing = case.product.sizing(other, f"--scale={factor * scale:g}", *options)
        if sizing and sizing["recommended"] != own["recommended"]:
            yield Violation(
                label, f'"{own["recommendation"]}", but with {label}: "{sizing["recommendation"]}"'
            )


def growth(case: Case) -> Violations:
    """A system that grows with its load, and gets a new name, is no regression."""
    # More machines rightly cost more at the old load, which `compare` gates.
    old = case.searched.without("price_per_hour").changed({"agents": [2 * max(1, round(case.load / 2))]})
    new = grown(case.draft, old)
    if new is None:
        raise UntestedError
    before, after = (case.plain(one.get("agents")[0], one) for one in (old, new))
    # A lock or a serial part does not grow, and can make the tasks slower.
    if {before.verdict, after.verdict} != {"yes"} or after.latency > SLOWER_FACTOR * before.latency:
        raise UntestedError
    commands = ["run", "find"] if old.get("workload.backlog") else ["run", "find", "plan"]
    command = random.Random(case.scenario.text()).choice(commands)
    done = case.product.compared(command, old, new.changed({"topology.name": "larger"}))
    if done.returncode != 0:
        text = " ".join((done.stdout or done.stderr).split())
        yield Violation("blocked", f"after `{command}`, the exit code is {done.returncode}: {text[:300]}")


def grown(draft: Draft, scenario: Scenario) -> Scenario | None:
    """The scenario with its load and its resources grown by half. `None` if a task's work would grow too."""
    if GROWING_WORK & set(draft.features):
        return None
    sizes = {key: scenario.get(key) for key in (*draft.sizes.values(), *LOAD_KEYS) if scenario.get(key)}
    changes = {
        key: math.ceil(GROWTH * size) if isinstance(size, int) else scaled(size, GROWTH)
        for key, size in sizes.items()
    }
    return scenario.changed(
        {**changes, "agents": [math.ceil(GROWTH * count) for count in scenario.get("agents")]}
    )


def _with_designs(case: Case, rng: random.Random) -> Scenario:
    """The scenario with two rivals. Each has another strategy, and may share outcomes or take more CPU time."""
    scenario = case.searched
    (own,) = scenario.get("topology")
    designs = [own]
    for strategy in rng.sample([one for one in STRATEGIES if one != case.draft.strategy], 2):
        design = {**own, "name": strategy, "coordination": {strategy: {}}}
        if scenario.get("workload.queries") and rng.random() < 0.7:
            design["learning"] = rng.choice(SHARINGS)
        if scenario.get("workload.result.cpu") and rng.random() < 0.8:
            factor = rng.uniform(0.3, 2.5)
            design["result"] = {
                **scenario.get("workload.result"),
                "cpu": scaled(scenario.get("workload.result.cpu"), factor),
            }
        designs.append(design)
    is_plain = not any(scenario.get(key) for key in ("body", "workload.tokens", "workload.prices"))
    prices = PRICES if is_plain and rng.random() < 0.5 else {}
    return scenario.changed({"topology": designs, **prices})
