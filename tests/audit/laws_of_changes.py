"""The laws that compare a scenario with a changed one."""

from __future__ import annotations

from contextlib import suppress

from case import HUB_CPU, MARGIN, P99, Case, UntestedError, Violation, Violations, differ
from product import Plain, RefusedError
from scenario import scaled


def twins(case: Case) -> Violations:
    """Other names, or another way to state the same system, change nothing."""
    if not case.draft.names and not case.draft.twins:
        raise UntestedError
    with suppress(RefusedError):
        yield from _renamed(case) if case.draft.names else ()
    for twin in case.draft.twins:
        scenario = case.scenario.changed(twin.changes)
        with suppress(RefusedError):
            if twin.hub_only and case.draft.hub:
                # Each subagent is submitted, but the steps of a workflow are submitted together.
                both = [one.changed({f"{case.draft.hub}.submit": "0 s"}) for one in (case.scenario, scenario)]
                runs = [case.measure(one, HUB_CPU, "100 %") for one in both]
                pairs = {"hub CPU per task": [run.value(HUB_CPU) / (run.throughput or 1) for run in runs]}
            elif not twin.hub_only:
                runs = [case.plain(case.load, one) for one in (case.scenario, scenario)]
                pairs = {
                    name: [getattr(run, name) for run in runs]
                    for name in ("utilization", "throughput", "latency")
                }
            else:
                continue
            for name, (own, other) in pairs.items():
                if differ(own, other, MARGIN) and not (
                    twin.excuse and twin.excuse in case.product.ignored_keys(case.scenario)
                ):
                    yield Violation(twin.label, f"the {name} is {own:.3g}, but {other:.3g} with {twin.label}")


def _renamed(case: Case) -> Violations:
    other = case.product.find(case.searched.renamed(case.draft.names))
    for field in ("ceiling", "capacity", "next limit"):
        own, new = (
            (one["next_limits"] or [{}])[0].get("throughput_hz") if field == "next limit" else one[field]
            for one in (case.found, other)
        )
        if differ(own, new, MARGIN) or (own is None) != (new is None):
            yield Violation(
                "names",
                f"the {field} is {own or 0:.3g}, but {new or 0:.3g} with the names {case.draft.names}",
            )


def monotony(case: Case) -> Violations:
    """More of a resource never hurts, a harm never helps, and one agent's crash stops little."""
    own = case.measure(case.scenario, P99, "1000 h")
    for key in sorted(set(case.draft.sizes.values()) - case.draft.protective):
        size = case.scenario.get(key)
        more = case.measure(
            case.scenario.changed(
                {key: max(size + 1, scaled(size, 1.1)) if isinstance(size, int) else scaled(size, 1.1)}
            ),
            P99,
            "1000 h",
        )
        if gain := _gain(own, more):
            yield Violation("more hurts", f"less `{key}` {gain}")
    for harm, removal in case.draft.harms.items():
        unharmed = case.measure(case.scenario.changed(removal), P99, "1000 h")
        if gain := _gain(own, unharmed):
            yield Violation(f"{harm} helps", f"{harm} {gain}")
        is_small = harm in case.draft.small_harms and case.load >= 15
        if (
            is_small
            and own.throughput < 0.85 * unharmed.throughput
            and case.plain(case.load).verdict == "yes"
        ):
            loss = 1 - own.throughput / unharmed.throughput
            yield Violation(
                "one agent stops many",
                f'{harm} of {case.load:.0f} stops {loss:.0%} of the work, and the verdict is "yes"',
            )


def _gain(worse: Plain, better: Plain) -> str | None:
    """What is wrongly better in the `worse` system. Less work that gets done may rightly be faster."""
    if worse.status != "complete" or better.status != "complete":
        return None
    if worse.throughput > 1.05 * better.throughput:
        return f"raises the throughput from {better.throughput:.3g} to {worse.throughput:.3g} /s"
    if worse.throughput < 0.99 * better.throughput:
        return None
    service = "station_service_s_mean"
    for name, one, other in (
        ("mean latency", worse.latency, better.latency),
        ("p99 latency", worse.value(P99), better.value(P99)),
        ("service time", worse.parts.get(service, 0), better.parts.get(service, 0)),
    ):
        if one * (1 + MARGIN) + 0.005 < other:
            return f"lowers the {name} from {other:.3g} to {one:.3g} s"
    return None


def effect(case: Case) -> Violations:
    """A key that chooses among waiting tasks or agents changes something, or is warned of."""
    if not case.draft.switches:
        raise UntestedError
    agents = round(case.outside(case.ceiling, 0.15))
    own = case.plain(agents)
    for name, flipped in case.draft.switches.items():
        with suppress(RefusedError):
            waits = own.parts.get("wait_for_agent_s_mean", 0) > 0.03 * own.latency
            is_idle = waits and own.parts == case.plain(agents, case.scenario.changed(flipped)).parts
            at_load = case.scenario.changed({"agents": [agents], "range": None})
            if (
                is_idle
                and name not in case.product.ignored_keys(at_load)
                and name not in case.product.printed(at_load).stderr
            ):
                yield Violation(
                    name, f"with {agents} agents, {flipped} changes nothing, and no warning says so"
                )
