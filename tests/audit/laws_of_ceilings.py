"""The laws of a ceiling, and of what an answer says on what it rests on and what follows it."""

from __future__ import annotations

import itertools
import random
import tomllib
from typing import TYPE_CHECKING, Any

from case import (
    LEVEL,
    LIFT_FACTOR,
    MARGIN,
    PROJECTION_MARGIN,
    REACH_FACTOR,
    Case,
    UntestedError,
    Violation,
    Violations,
    differ,
    is_about_utilization,
)
from scenario import Scenario, scaled
from stated import DAYS_PER_MONTH, mean, stating, value

if TYPE_CHECKING:
    from product import Json, Plain

LOWER_BOUND_MARK = "≥"


def edge(case: Case) -> Violations:
    """The ceiling holds just inside, and fails just outside."""
    found = case.found
    if not found["ceiling"]:
        if found["holds_at"] and (plain := case.plain(found["holds_at"])).verdict == "no":
            yield Violation(
                "fails inside", f"`find` says that {found['holds_at']:g} agents hold, but {plain}"
            )
        return
    if (plain := case.plain(case.inside(case.ceiling))).verdict == "no":
        yield Violation("fails inside", f"the ceiling is {case.ceiling:.0f}, but {plain}")
    # At a peak, the ceiling is a fraction of the load with the highest throughput.
    is_at_peak = case.has_note("peak")
    if (plain := case.plain(case.outside(case.ceiling))).verdict == "yes" and not is_at_peak:
        yield Violation("holds outside", f"the ceiling is {case.ceiling:.0f}, but {plain}")
    if (
        not found["is_needed"]
        and case.ceiling < case.draft.agents / 2
        and (plain := case.plain(case.draft.agents)).verdict == "yes"
    ):
        yield Violation("holds far outside", f"the ceiling is {case.ceiling:.0f}, but {plain}")
    plain, margin = case.plain(case.ceiling), MARGIN + 1 / case.ceiling
    if differ(found["throughput_hz"], plain.throughput, margin):
        yield Violation(
            "throughput",
            f"the ceiling has {found['throughput_hz']:.3g} tasks/s, but runs there {plain.throughput:.3g}",
        )
    if (
        is_about_utilization(case)
        and case.bottleneck
        and not is_at_peak
        and differ(LEVEL, plain.utilization, margin)
    ):
        yield Violation(
            "utilization", f"the ceiling is {case.ceiling:.3g}, where a bottleneck is at 80 %, but {plain}"
        )


def agree(case: Case) -> Violations:
    """`run` or `plan` has the ceiling and capacity of `find`. A plan's change works, and it misses none."""
    command, output = case.second_opinion()
    if command == "plan":
        yield from _advice(case, output, round(output["target"]))
    answer = output["answers"][0]
    for field in ("ceiling", "capacity"):
        slack = 1 + (answer["half_width"] or 0) + (case.found["half_width"] or 0)
        if differ(answer[field], case.found[field], MARGIN, slack):
            yield Violation(
                f"{field} of {command}",
                f"`{command}` has {answer[field]:.0f}, and `find` {case.found[field]:.0f}",
            )


def _advice(case: Case, plan: Json, target: int) -> Violations:
    cures = [change for change in plan["changes"] if change["reaches_target"] == "yes"]
    for cure in cures[:1]:
        changes = {
            key: _value(text) for key, _, text in (setting.partition("=") for setting in cure["settings"])
        }
        if (plain := case.plain(0.95 * target, case.scenario.changed(changes))).verdict == "no":
            yield Violation("useless change", f"`plan` reaches {target} with {changes}, but {plain}")
        yield from _bill(case, plan, case.searched.changed({**changes, "agents": [target]}))
    for cure in cures:
        yield from _lost_work(case, plan, cure, target)
    if (
        plan["verdict"] == "no"
        and not cures
        and any(change["reaches_target"] == "no" for change in plan["changes"])
    ) and (plain := case.plain(1.1 * target, case.lifted(list(case.draft.sizes.values())))).verdict == "yes":
        yield Violation(
            "missed change",
            f"`plan` says that no change reaches {target}, but with higher limits {plain}",
        )


def _bill(case: Case, plan: Json, changed: Scenario) -> Violations:
    """The bill after a change is that of a run with the change."""
    for note in stating(plan["answers"][0]["notes"], "bill_of_plan", "cost_per_month_after"):
        truth = DAYS_PER_MONTH * mean(case.product.run(changed), "cost_per_day")
        if differ(value(note, "cost_per_month_after"), truth, PROJECTION_MARGIN):
            yield Violation("bill", f'`plan` says "{note["text"]}", but a run costs {truth:.0f} a month')


def _lost_work(case: Case, plan: Json, cure: Json, target: int) -> Violations:
    """A plan states how much less closed-loop clients complete after a change, from a tenth upward."""
    before_hz = plan["at_target"]["throughput_hz"]
    if case.draft.arrivals != "closed" or not cure["at_target"] or not before_hz:
        return
    after_hz = cure["at_target"]["throughput_hz"]
    if (stated := after_hz / before_hz) <= 0.9:
        kept = after_hz / case.plain(target).throughput
        if differ(kept, stated, PROJECTION_MARGIN):
            yield Violation(
                "lost work", f"`plan` says that a change keeps {stated:.0%}, but it keeps {kept:.0%}"
            )


def _value(text: str) -> Any:
    try:
        return tomllib.loads(f"value = {text}")["value"]
    except tomllib.TOMLDecodeError:
        return text


def saturation(case: Case) -> Violations:
    """The bottleneck is not yet full just within the capacity, and nearly full beyond it."""
    command, output = ("find", {"answers": [case.found]}) if case.found["capacity"] else case.second_opinion()
    capacity = output["answers"][0]["capacity"]
    if (
        not capacity
        or not case.found["ceiling"]
        or case.scenario.get("workload.backlog")
        or case.has_note("peak")
    ):
        raise UntestedError
    claim = f"`{command}` has a capacity of {capacity:.0f}"
    plain = case.plain(case.inside(capacity, 0.03))
    if plain.utilization > 0.995 and not (
        case.scenario.get("fault") and plain.answer["bottleneck"]["period"]
    ):
        yield Violation(
            "too high",
            f"{claim}, but {plain.queue} is at {plain.utilization:.0%} with {plain.answer['load']:g} agents",
        )
    plain = case.plain(case.outside(capacity, 0.1))
    if plain.utilization < 0.84 and plain.status == "complete":
        yield Violation(
            "too low",
            f"{claim}, but {plain.queue} is at {plain.utilization:.0%} with {plain.answer['load']:g} agents",
        )


def next_limit(case: Case) -> Violations:
    """Lifting the named bottleneck with its ties helps, and the ceiling is then at the next limit."""
    named = case.bottleneck if is_about_utilization(case) else None
    ties = (case.found["bottleneck_at_ceiling"] or {}).get("ties", ())
    sizes = [case.size_of(resource) for resource in (named, *ties)] if named else [None]
    if None in sizes:
        raise UntestedError
    keys = sorted({key for key in sizes if key})
    key = "` and `".join(keys)
    lifted, agents = case.lifted(keys), case.ceiling
    plain = case.plain(agents, lifted)
    stated = next(iter(case.found["next_limits"]), None)
    if plain.utilization > 0.75 and plain.resource == named:
        yield Violation("no help", f"with {LIFT_FACTOR} times `{key}`, still {plain}")
        return
    if any(case.scenario.get(key) for key in ("fault", "model.server", "provider.slowdown")):
        return  # These have no projections.
    agents, plain = _approach_limit(case, lifted, plain)
    reached_hz = plain.throughput * LEVEL / max(plain.utilization, 0.01)
    is_located = abs(plain.utilization - LEVEL) < 0.08 and plain.resource not in (named, "agents")
    claim = (
        f"the next limit is {stated['queue']} at {stated['throughput_hz']:.3g} tasks/s"
        if stated
        else "no next limit is named"
    )
    truth = f"with more `{key}`, {plain} and {plain.throughput:.3g} tasks/s"
    if is_located and not stated and not case.has_note("unknown_cause"):
        yield Violation("unnamed", f"{claim}, but {truth}")
    elif stated and is_located and stated["throughput_hz"] > reached_hz * (1 + PROJECTION_MARGIN):
        yield Violation("too high", f"{claim}, but {truth}")
    elif stated and stated["grounds"] == "lower_bound":
        return
    elif (
        stated
        and plain.verdict == "yes"
        and plain.throughput > stated["throughput_hz"] * (1 + PROJECTION_MARGIN)
    ):
        yield Violation("too low", f"{claim}, but {truth}")
    elif (
        stated
        and is_located
        and differ(stated["agents"], agents * LEVEL / plain.utilization, PROJECTION_MARGIN, 1)
    ):
        yield Violation("agents", f"{claim} or {stated['agents']:.0f} agents, but {truth}")


def _approach_limit(case: Case, lifted: Scenario, plain: Plain) -> tuple[float, Plain]:
    """Steps from the `plain` runs at the ceiling toward the load at which `lifted` has its limit."""
    agents = case.ceiling
    for _ in range(6):
        if abs(plain.utilization - LEVEL) < 0.04 or agents >= REACH_FACTOR * case.ceiling:
            break
        step = 0.6 if plain.utilization > 0.97 else min(1.6, LEVEL / max(plain.utilization, 0.1))
        plain = case.plain(agents := min(agents * step, REACH_FACTOR * case.ceiling), lifted)
    return agents, plain


def ranges(case: Case) -> Violations:
    """The corners and an inner point of the inputs' ranges have ceilings within the printed range."""
    inputs = case.scenario.get("range")
    if not inputs:
        raise UntestedError
    lower, upper = (case.found["range"] or {}).get("ceiling") or (case.ceiling, case.ceiling)
    safe, unsafe = (upper, lower) if case.found["is_needed"] else (lower, upper)
    if (
        case.scenario.get("workload.result.preset")
        and (own := (case.product.find(case.searched)["range"] or {}).get("ceiling"))
        and (
            (lower and own[0] and lower > own[0] * (1 + MARGIN))
            or (upper and own[1] and own[1] > upper * (1 + MARGIN))
        )
    ):
        yield Violation(
            "narrower",
            f"the range is {lower:.0f} to {upper:.0f}, but {own[0]:.0f} to {own[1]:.0f} without `[[range]]`",
        )
    points = list(itertools.product(*((one["from"], one["to"]) for one in inputs)))
    points.append(
        tuple(_between(one["from"], one["to"], random.Random(one["key"]).random()) for one in inputs)
    )
    for point in points:
        changes = {one["key"]: value for one, value in zip(inputs, point, strict=True)}
        claim = f"the range is {lower or 0:.0f} to {upper or float('inf'):.0f}, but with {changes}"
        if safe and (plain := case.plain(case.inside(safe), case.scenario.changed(changes))).verdict == "no":
            yield Violation("too hopeful", f"{claim}, {plain}")
        if (
            unsafe
            and (plain := case.plain(case.outside(unsafe), case.scenario.changed(changes))).verdict == "yes"
        ):
            yield Violation("too fearful", f"{claim}, {plain}")


def _between(lower: Any, upper: Any, fraction: float) -> Any:
    low, high = (float(str(end).split(" ")[0]) for end in (lower, upper))
    return scaled(lower, (high / low) ** fraction)


def defaults(case: Case) -> Violations:
    """A default whose doubling moves the ceiling by over a quarter is named."""
    named = [one["key"] for one in case.found["deciding_defaults"]]
    if not case.draft.defaults:
        raise UntestedError
    for key, doubled in case.draft.defaults.items():
        scenario = case.scenario.changed({key: doubled})
        if any(one.startswith(key) for one in named):
            continue
        for agents, wrong in (
            (case.inside(case.ceiling, 0.25), "no"),
            (case.outside(case.ceiling, 0.25), "yes"),
        ):
            if (plain := case.plain(agents, scenario)).verdict == wrong:
                yield Violation(
                    key,
                    f"the ceiling is {case.ceiling:.0f} and names {named}, but with twice `{key}`, {plain}",
                )


def run_length(case: Case) -> Violations:
    """A "yes" depends neither on `drain` nor on `duration`, unless the answer says so."""
    if not case.scenario.get("duration") or (own := case.plain(case.load)).verdict != "yes":
        raise UntestedError
    if own.status != "complete":
        drained = case.plain(
            case.load, case.scenario.changed({"drain": scaled(case.scenario.get("duration"), 5)})
        )
        if differ(own.latency, drained.latency, 0.25):
            at_load = case.scenario.changed({"agents": [round(case.load)], "range": None})
            if LOWER_BOUND_MARK not in case.product.printed(at_load).stdout:
                yield Violation(
                    "drain",
                    f"{own}, with a latency of {own.latency:.3g} s, or {drained.latency:.3g} s with a longer drain",
                )
    has_caveats = case.found["caveats"] or own.answer["caveats"]
    if not has_caveats and (longer := case.plain(case.load, _with_window(case.scenario, 5))).verdict == "no":
        yield Violation("duration", f"{own}, but in longer runs {longer}")


def _with_window(scenario: Scenario, factor: float) -> Scenario:
    if not scenario.get("duration"):
        return scenario
    duration, warm_up = (float(scenario.get(key).removesuffix(" min")) for key in ("duration", "warm_up"))
    return scenario.changed({"duration": f"{warm_up + factor * (duration - warm_up):g} min"})
