"""The law that a further requirement never raises a ceiling."""

from __future__ import annotations

import random
from typing import TYPE_CHECKING

from case import Case, UntestedError, Violation, Violations
from scenario import time

if TYPE_CHECKING:
    from product import Json
    from scenario import Scenario

REQUIREMENTS = "ceiling.requirements"
MARGIN = 0.05
"""Beyond both intervals and one agent. The usual margin would hide a rise from 80 % utilization to 100 %."""


def requirements(case: Case) -> Violations:
    """A further requirement that replaces none never raises a ceiling, and never lowers the agents needed."""
    rng = random.Random(case.scenario.text())
    scenario = case.searched
    if not scenario.get(REQUIREMENTS) and not scenario.get("workload.backlog") and rng.random() < 0.5:
        stated = rng.choice(
            ["peak utilization <= 60 %", f"p95 task latency <= {time(3 * case.draft.busy_s)}"]
        )
        scenario = scenario.changed({REQUIREMENTS: [stated]})
    listed = scenario.get(REQUIREMENTS) or []
    own = case.product.find(scenario)
    if _worst(own) is None:
        raise UntestedError
    in_file, as_flag = (rng.choice(_further(case, scenario, rng)) for _ in range(2))
    key, entries = rng.choice([(REQUIREMENTS, [*listed, in_file]), ("require", [in_file])])
    others = {
        f"`{key}`": (in_file, case.product.find(scenario.changed({key: entries}))),
        "`--require`": (as_flag, case.product.find(scenario, "--require", as_flag)),
    }
    for place, (text, other) in others.items():
        if _is_better(other, own):
            before, after = _worst(own), _best(other)
            yield Violation(
                place,
                f'with {listed or "the default"} it is {before:.3g} agents, but {after:.3g} with "{text}" too',
            )


def _further(case: Case, scenario: Scenario, rng: random.Random) -> list[str]:
    """Requirements of all sorts that replace none of the scenario's. Most of them hold at any load."""
    # A looser bound on failures would replace the limit of 1 % that every scenario has.
    others = ["abandoned <= 1 %", "lost <= 0.5 %", "throughput >= 0.0001 /s", "messages per task <= 1000000"]
    others += [] if scenario.get("workload.backlog") else ["efficiency >= 10 %", "peak utilization >= 0 %"]
    others += ["cost per request <= 1000"] * ("prices" in scenario.text())
    latency = rng.choice(["1000 h", time(4 * case.draft.busy_s)])
    waits = [f"p99 task latency <= {latency}", "late <= 1 %", "agents utilization <= 100 %"]
    waits += ["hub CPU <= 100 %"] * bool(case.draft.hub)
    for kind in (scenario.get("workload.kind") or [])[-1:]:
        others.append(f"{kind['name']} abandoned <= 1 %")
        waits.append(f"{kind['name']} p95 task latency <= {latency}")
    for phase in [one["name"] for one in scenario.get("workload.phase") or [] if "name" in one]:
        others.append(f"abandoned <= 1 % during {phase}")
        waits += [
            f"p95 task latency <= {latency} during {phase}",
            f"peak utilization <= 100 % during {phase}",
        ]
    # A bound on waiting replaces the default, which a stated bound or a deadline has already replaced.
    has_default = not scenario.get(REQUIREMENTS) and not scenario.get("workload.backlog.deadline")
    return others if has_default else rng.choice([others, waits])


def _is_better(one: Json, other: Json) -> bool:
    """Whether `one` supports a load that `other` clearly does not."""
    best, worst = _best(one), _worst(other)
    if best is None or worst is None or one["is_needed"] != other["is_needed"]:
        return False
    larger, smaller = (worst, best) if one["is_needed"] else (best, worst)
    return larger > smaller * (1 + MARGIN) + 1


def _best(found: Json) -> float | None:
    """The most demanding agent count that surely holds."""
    return _end(found, 1 if found["is_needed"] else -1, "holds_at")


def _worst(found: Json) -> float | None:
    """The agent count beyond which it surely fails."""
    return _end(found, -1 if found["is_needed"] else 1, "breaks_at")


def _end(found: Json, sign: int, bound: str) -> float | None:
    if found["ceiling"] and found["half_width"] is not None:
        return float(found["ceiling"] + sign * found["half_width"])
    count: float | None = found[bound]
    return count
