"""The laws of comparisons, which add a topology with another strategy to the scenario."""

from __future__ import annotations

import random
from typing import TYPE_CHECKING

from case import MARGIN, Case, UntestedError, Violation, Violations, differ
from claims import LATENCY, OF_TOPOLOGIES, PERCENT
from laws_of_notes import false_claims
from scenario import scaled
from stated import MissingError, is_near, mean, of_kind, value

if TYPE_CHECKING:
    from product import Json
    from scenario import Scenario

RIVALS = ("peer", "work_queue", "hub", "sharded_hub")
TRIED_RATIO = 0.4
"""The fraction of the scenarios that get a rival, which doubles their cost."""
CLEAR_FACTOR = 1.25
COMPONENTS = (
    "decide_s_mean",
    "wait_for_agent_s_mean",
    "station_wait_s_mean",
    "station_service_s_mean",
    "wire_s_mean",
    "retry_s_mean",
    "replication_s_mean",
    "poll_gap_s_mean",
    "human_s_mean",
    "provider_s_mean",
)


def rankings(case: Case) -> Violations:
    """A lead has the stated size and names its cause. A slower design that supports more agents is called slower."""
    rng = random.Random(case.scenario.text())
    if rng.random() > TRIED_RATIO or case.scenario.get("workload.backlog"):
        raise UntestedError
    scenario = _with_rival(case, rng)
    output = case.product.stated(scenario)
    for note in of_kind(output["lines"], "ranking_by_latency"):
        yield from _by_latency(output, note)
    for note in of_kind(output["lines"], "ranking_by_ceiling"):
        yield from _by_ceiling(case, scenario, output, note)
    yield from _slower(case, output)
    yield from false_claims(case, OF_TOPOLOGIES, output["lines"], output)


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
    lines, combinations = case.product.swept(_with_rival(case, random.Random(duration)).changed(changes))
    own = [line for line in of_kind(lines, "after_faults_at") if line.get("topology") in ("app", None)]
    for output in combinations:
        setting = output["axes"]["fault[0].duration"]
        stated = [line for line in own if value(line, "at").endswith(f" {setting}")]
        if not stated and of_kind(output["answers"][0]["caveats"], "after_faults"):
            raise MissingError(f"no note of the kind `after_faults_at` is at {setting}: {own}")
        for line in stated:
            truth = mean(output, "delayed_ratio")
            if not is_near(value(line, "delayed_ratio"), truth, slack=0.05 * PERCENT):
                yield Violation("delayed", f'the answer says "{line["text"]}", but its runs have {truth:.3g}')
    for line in of_kind(lines, "ranking_of_sweep"):
        if (
            not value(line, "case_count")
            == value(line, "win_count") + value(line, "tie_count")
            <= len(values)
        ):
            yield Violation("cases", f'"{line["text"]}" does not add up to the {len(values)} values')


def _with_rival(case: Case, rng: random.Random) -> Scenario:
    (own,) = case.scenario.get("topology")
    strategy = rng.choice([one for one in RIVALS if one != case.draft.strategy])
    return case.searched.changed(
        {"topology": [own, {**own, "name": "rival", "coordination": {strategy: {}}}]}
    )


def _by_latency(output: Json, note: Json) -> Violations:
    lead, text = value(note, "lead_factor"), note["text"]
    best, other = (
        {name: mean(output, name, value(note, "load"), value(note, side)) for name in (LATENCY, *COMPONENTS)}
        for side in ("topology", "other_topology")
    )
    if not is_near(lead, truth := other[LATENCY] / best[LATENCY]):
        yield Violation("lead", f'the answer says "{text}", but its runs have {truth:.3g}')
    component = max(COMPONENTS, key=lambda name: other[name] - best[name])
    added_s = other[component] - best[component]
    is_named = value(note, "component") == component and is_near(value(note, "added_s"), added_s)
    if lead >= CLEAR_FACTOR and not is_named:
        yield Violation("cause", f'"{text}" does not name {added_s:.2g} s more in {component}')


def _by_ceiling(case: Case, scenario: Scenario, output: Json, note: Json) -> Violations:
    throughputs = {}
    for topology, answer in zip(scenario.get("topology"), output["answers"], strict=True):
        throughputs[answer["topology"]] = case.plain(
            answer["ceiling"], scenario.changed({"topology": [topology]})
        ).throughput
    lead = throughputs[value(note, "topology")] / throughputs[value(note, "other_topology")]
    if differ(value(note, "lead_factor"), lead, 2 * MARGIN):
        yield Violation(
            "throughput", f'the answer says "{note["text"]}", but runs at the ceilings have {lead:.3g}'
        )


def _slower(case: Case, output: Json) -> Violations:
    loads = [
        (one["ceiling"] or (one["verdict"] == "yes" and one["load"]), one["throughput_hz"], one["topology"])
        for one in output["answers"]
    ]
    if case.draft.arrivals != "closed" or not all(agents and hz for agents, hz, _ in loads):
        return
    (fewer, fewer_hz, _), (more, more_hz, name) = sorted(loads)
    if (
        more >= CLEAR_FACTOR * fewer
        and more_hz <= fewer_hz
        and name not in [value(note, "topology") for note in of_kind(output["lines"], "slower")]
    ):
        yield Violation(
            "slower",
            f"`{name}` supports {more:.0f} agents against {fewer:.0f}, completes no more, and is not called slower",
        )
