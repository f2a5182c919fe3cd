"""A scenario under test, and what all laws share."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

from stated import of_kind

if TYPE_CHECKING:
    from draft import Draft
    from product import Json, Plain, Product
    from scenario import Scenario

MARGIN = 0.12
"""A stated load may be off by this fraction, plus its own interval and one agent."""
PROJECTION_MARGIN = 0.2
LEVEL = 0.8
"""The utilization that the default requirement allows."""
LIFT_FACTOR = 8
REACH_FACTOR = 4
"""A next limit is sought up to this multiple of the ceiling."""
P99, HUB_CPU = "p99 task latency", "hub CPU"


class UntestedError(Exception):
    """The law does not apply to this scenario."""


@dataclass(frozen=True)
class Violation:
    kind: str
    observed: str


Violations = Iterator[Violation]
Law = Callable[["Case"], Violations]
"""A law yields its violations in one scenario, and raises `UntestedError` if it has nothing to check."""


@dataclass(frozen=True)
class Case:
    """A scenario under test."""

    product: Product
    draft: Draft
    scenario: Scenario
    is_repeat: bool = False  # Whether runs have other seeds, and four times the replicates.

    @property
    def found(self) -> Json:
        return self.product.find(self.scenario)

    def has_note(self, kind: str) -> bool:
        """Whether the answer of `find` has a note of this kind."""
        return bool(of_kind(self.found["notes"], kind))

    @property
    def bottleneck(self) -> str | None:
        """The resource whose utilization sets the ceiling, unless the work fails there or just beyond it."""
        search = self.found["search"]
        if not self.found["ceiling"] or not search["broke_first"] or search["violation"]:
            return None
        if self.found["half_width"] is None and self.found["breaks_at"]:
            work_succeeds = self.plain(self.found["breaks_at"]).answer["checks"][0]
            if work_succeeds["holds"] == "no":
                return None
        return str(search["station"]) if search["station"] else None

    @property
    def ceiling(self) -> float:
        if not self.found["ceiling"]:
            raise UntestedError
        return float(self.found["ceiling"])

    @property
    def load(self) -> float:
        """A load for comparisons: just within the ceiling, or else the scenario's own."""
        return self.inside(self.ceiling) if self.found["ceiling"] else self.scenario.get("agents")[0]

    def inside(self, ceiling: float, margin: float = MARGIN) -> float:
        """An agent count that must hold. If agents are needed, that is more of them."""
        return self._shifted(ceiling, margin, upward=self.found["is_needed"])

    def outside(self, ceiling: float, margin: float = MARGIN) -> float:
        return self._shifted(ceiling, margin, upward=not self.found["is_needed"])

    def _shifted(self, ceiling: float, margin: float, upward: bool) -> float:
        factor = 1 + margin + (self.found["half_width"] or 0) / self.ceiling
        return ceiling * factor + 1 if upward else ceiling / factor - 1

    def plain(self, agents: float, scenario: Scenario | None = None) -> Plain:
        scenario = scenario or self.scenario
        if self.is_repeat:
            scenario = scenario.times("replicates", 4).changed({"seed": 2})
        return self.product.plain(scenario, agents)

    @property
    def searched(self) -> Scenario:
        """The scenario for a further search, which needs no ranges."""
        return self.scenario.changed({"range": None, "seed": 2 if self.is_repeat else None})

    def second_opinion(self) -> tuple[str, Json]:
        """The output of `run`, or of `plan` for a load beyond the ceiling."""
        if self.draft.is_planned and self.found["ceiling"] and not self.found["is_needed"]:
            return "plan", self.product.plan(self.searched, round(1.5 * self.ceiling))
        return "run", self.product.run(self.searched)

    def measure(self, scenario: Scenario, metric: str, bound: str) -> Plain:
        """Plain runs at `load` that report a further metric."""
        return self.plain(self.load, scenario.changed({"ceiling.requirements": [f"{metric} <= {bound}"]}))

    def size_of(self, resource: str) -> str | None:
        sizes = self.draft.sizes.items()
        return next((key for pattern, key in sizes if re.search(pattern, f"{resource} CPU")), None)

    def lifted(self, keys: list[str]) -> Scenario:
        scenario = self.scenario
        for key in keys:
            scenario = scenario.times(key, LIFT_FACTOR)
        return scenario


def differ(one: float | None, other: float | None, margin: float, slack: float = 0) -> bool:
    """Whether both are known, and the larger exceeds the smaller by the margin."""
    return one is not None and other is not None and max(one, other) > min(one, other) * (1 + margin) + slack


def is_about_utilization(case: Case) -> bool:
    return not case.found["is_needed"] and not case.scenario.get("ceiling.requirements")
