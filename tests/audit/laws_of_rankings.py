"""The laws of comparisons, which add a topology with another strategy to the scenario."""

from __future__ import annotations

import random
import re
from typing import TYPE_CHECKING

from case import MARGIN, Case, UntestedError, Violation, Violations, differ
from claims import LATENCY, OF_RUNS
from laws_of_notes import false_claims
from scenario import scaled
from stated import COUNT, NUMBER, is_rounded_from, mean, number

if TYPE_CHECKING:
    from product import Json
    from scenario import Scenario

RIVALS = ("peer", "work_queue", "hub", "sharded_hub")
TRIED_RATIO = 0.4
"""The fraction of the scenarios that get a rival, which doubles their cost."""
CLEAR_FACTOR = 1.25
COMPONENTS = {
    "decide_s_mean": "executing its steps",
    "wait_for_agent_s_mean": "waiting for an agent",
    "station_wait_s_mean": "queueing",
    "station_service_s_mean": "in coordination work",
    "wire_s_mean": "on the network",
    "retry_s_mean": "waiting for retries",
    "replication_s_mean": "in replication",
    "poll_gap_s_mean": "waiting for polls",
    "human_s_mean": "waiting for people",
    "provider_s_mean": "waiting for the model",
}


def rankings(case: Case) -> Violations:
    """A lead has the stated size and names its cause. A slower design that supports more agents is called slower."""
    rng = random.Random(case.scenario.text())
    if rng.random() > TRIED_RATIO or case.scenario.get("workload.backlog"):
        raise UntestedError
    scenario = _with_rival(case, rng)
    output = case.product.stated(scenario)
    yield from _by_latency(output)
    yield from _by_ceiling(case, scenario, output)
    yield from _slower(case, output)
    yield from false_claims(
        case, [claim for claim in OF_RUNS if "`app`" in claim.pattern], output["text"], output
    )


def sweeps(case: Case) -> Violations:
    """In a sweep of a fault, each value has its own delayed tasks, and counts once in the ranking."""
    duration = case.scenario.get("fault") and case.scenario.get("fault.duration")
    if not duration:
        raise UntestedError
    values = [scaled(duration, 0.5), duration]
    changes = {
        "agents": [max(4, round(case.load))],
        "sweep.axis": [{"key": "fault[0].duration", "values": values}],
    }
    text, combinations = case.product.swept(_with_rival(case, random.Random(duration)).changed(changes))
    own = text.partition(" rival: ")[0]
    for output in combinations:
        value = output["axes"]["fault[0].duration"]
        stated = re.search(rf"= {value}, the fault delays ({NUMBER}) of", own)
        if stated and not is_rounded_from(stated[1], truth := mean(output, "delayed_ratio")):
            yield Violation("delayed", f'the answer says "{stated[0]}", but its runs have {truth:.3g}')
    stated = re.search(
        r"Best by .*? in (\d+) cases: `app` in (\d+), `rival` in (\d+), and a tie in (\d+)", text
    )
    if stated and not int(stated[1]) == sum(map(int, stated.groups()[1:])) <= len(values):
        yield Violation("cases", f'"{stated[0]}" does not add up to the {len(values)} values')


def _with_rival(case: Case, rng: random.Random) -> Scenario:
    (own,) = case.scenario.get("topology")
    strategy = rng.choice([one for one in RIVALS if one != case.draft.strategy])
    return case.searched.changed(
        {"topology": [own, {**own, "name": "rival", "coordination": {strategy: {}}}]}
    )


def _by_latency(output: Json) -> Violations:
    pattern = rf"By mean latency with {COUNT}, `(?P<best>\w+)` is (?:at least )?(?P<lead>{NUMBER}) times"
    pattern += r" as fast as `(?P<other>\w+)`"
    if not (stated := re.search(pattern, output["text"])):
        return
    agents = round(number(stated["agents"]))
    best, other = (
        {name: mean(output, name, agents, stated[side]) for name in (LATENCY, *COMPONENTS)}
        for side in ("best", "other")
    )
    if not is_rounded_from(stated["lead"], other[LATENCY] / best[LATENCY]):
        yield Violation(
            "lead", f'the answer says "{stated[0]}", but its runs have {other[LATENCY] / best[LATENCY]:.3g}'
        )
    component = max(COMPONENTS, key=lambda name: other[name] - best[name])
    added_s = other[component] - best[component]
    cause = re.search(
        rf"spends ({NUMBER}) more {COMPONENTS[component]} \(`[^`]+`\)", output["text"][stated.end() :]
    )
    if number(stated["lead"]) >= CLEAR_FACTOR and not (cause and is_rounded_from(cause[1], added_s)):
        yield Violation("cause", f'"{stated[0]}" does not name {added_s:.2g} s more {COMPONENTS[component]}')


def _by_ceiling(case: Case, scenario: Scenario, output: Json) -> Violations:
    pattern = rf"`(?P<best>\w+)` completes (?P<lead>{NUMBER}) times as many tasks as `(?P<other>\w+)`"
    if not (stated := re.search(pattern, output["text"])):
        return
    throughputs = {}
    for topology, answer in zip(scenario.get("topology"), output["answers"], strict=True):
        throughputs[answer["topology"]] = case.plain(
            answer["ceiling"], scenario.changed({"topology": [topology]})
        ).throughput
    lead = throughputs[stated["best"]] / throughputs[stated["other"]]
    if differ(number(stated["lead"]), lead, 2 * MARGIN):
        yield Violation(
            "throughput", f'the answer says "{stated[0]}", but runs at the ceilings have {lead:.3g}'
        )


def _slower(case: Case, output: Json) -> Violations:
    loads = [
        (one["ceiling"] or one["holds_at"], one["throughput_hz"], one["topology"])
        for one in output["answers"]
    ]
    if case.draft.arrivals != "closed" or not all(agents and hz for agents, hz, _ in loads):
        return
    (fewer, fewer_hz, _), (more, more_hz, name) = sorted(loads)
    if (
        more >= CLEAR_FACTOR * fewer
        and more_hz <= fewer_hz
        and not re.search(f"`{name}` supports more .* slower", output["text"])
    ):
        yield Violation(
            "slower",
            f"`{name}` supports {more:.0f} agents against {fewer:.0f}, completes no more, and is not called slower",
        )
