"""The law of recovery, which states each stall as a fault of plain runs."""

from __future__ import annotations

from typing import TYPE_CHECKING

from case import Case, UntestedError, Violation, Violations
from product import RefusedError
from stated import MissingError

if TYPE_CHECKING:
    from product import Json, Plain
    from scenario import Scenario

PERIOD_MIN_S = 300
JUDGED_PERIODS = (10, 12)
"""The tasks that arrive between these multiples of the stall's duration after it decide."""
SAFE_RATIO, FAILING_RATIO = 0.85, 1.25
TARGETS = {"the model": "provider", "the agents": "agents"}


def recovery(case: Case) -> Violations:
    """Work that can wait is tested, and plain runs with that stall have the stated result."""
    scenario, tested = case.scenario, case.found.get("recovery")
    is_steady = not any(scenario.get(key) for key in ("fault", "workload.phase", "workload.backlog"))
    if not is_steady or case.draft.is_scheduled or not case.found["ceiling"] or case.found["is_needed"]:
        raise UntestedError
    if not tested:
        yield Violation("untested", f"the ceiling is {case.ceiling:.0f}, and no stall is tested")
        return
    if tested["verdict"] == "unknown":
        raise UntestedError
    if tested["recovers_at"] and not _recovers(case, tested, agents := SAFE_RATIO * tested["recovers_at"]):
        yield Violation("too hopeful", f"{tested['text']} But {agents:.0f} agents do not.")
    # One run in five may collapse at a load that does not recover, so only the mean of many shows that.
    agents = FAILING_RATIO * (tested["fails_at"] or 0) + 1
    if tested["fails_at"] and agents <= case.ceiling and _recovers(case, tested, agents):
        yield Violation("too fearful", f"{tested['text']} But {agents:.0f} agents do.")
    if tested["cure"]:
        cured = scenario.overridden(tested["cure"])
        if not _recovers(case, tested, agents := SAFE_RATIO * tested["cured_load"], cured):
            yield Violation("useless cure", f"{tested['text']} But {agents:.0f} agents do not.")


def _recovers(case: Case, tested: Json, agents: float, scenario: Scenario | None = None) -> bool:
    scenario = scenario or case.scenario
    starts_s, period_s = 2 * case.draft.warm_up_s, max(tested["stall_s"], PERIOD_MIN_S)
    opens_s, closes_s = (starts_s + tested["stall_s"] + count * period_s for count in JUDGED_PERIODS)
    late = scenario.changed({"warm_up": f"{opens_s} s", "duration": f"{closes_s} s", "drain": "2 min"})
    target = TARGETS.get(tested["stalled"], tested["stalled"].removeprefix("the "))
    fault = {"of": target, "at": f"{starts_s} s", "duration": f"{tested['stall_s']} s", "keeps_work": True}
    usual = case.plain(agents, scenario)
    try:
        return _is_normal(case.plain(agents, late.changed({"fault": [fault]})), usual)
    except RefusedError as error:
        raise MissingError(f"no fault stands for a stall of {tested['stalled']}: {error}") from None


def _is_normal(stalled: Plain, usual: Plain) -> bool:
    return stalled.throughput >= 0.8 * usual.throughput and 0 < stalled.latency <= 2.5 * usual.latency
