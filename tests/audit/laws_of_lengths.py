"""The laws that an answer does not depend on the length of the runs, or on where they begin."""

from __future__ import annotations

import math
import random
from itertools import combinations, pairwise
from typing import TYPE_CHECKING

from case import Case, UntestedError, Violation, Violations, differ
from scenario import Changes, Scenario, time
from stated import mean, of_kind, value

if TYPE_CHECKING:
    from collections.abc import Iterator

    from product import Json, Plain

MARGIN = 0.05
TASK_TIMES = (0.5, 10, 100, 1000)
"""One duration is drawn between each two of these multiples of a task's time."""
STANDARD_DEVIATION_COUNT = 3


def durations(case: Case) -> Violations:
    """With any `duration`, or none, the verdicts and their numbers agree, or else the loss by a one-time fault."""
    scenario, rng = case.scenario.changed({"warm_up": None}), random.Random(case.scenario.text())
    if scenario.get("workload.backlog"):
        raise UntestedError
    agents = rng.uniform(0.4, 1.6) * case.draft.agents
    factors = [low * (high / low) ** rng.random() for low, high in pairwise(TASK_TIMES)]
    lengths = [None, *(time(factor * case.draft.busy_s) for factor in factors)]
    runs = {
        length or "omitted": case.plain(agents, scenario.changed({"duration": length})) for length in lengths
    }
    decided = [(length, run) for length, run in runs.items() if run.verdict != "unknown"]
    if len(decided) < 2:
        raise UntestedError
    has_one_time_fault = any("at" in fault for fault in scenario.get("fault") or [])
    for (length, one), (other_length, other) in combinations(decided, 2):
        differences = _losses(one, other, case) if has_one_time_fault else _differences(one, other)
        for kind, observed in differences:
            yield Violation(kind, f"with the durations {length} and {other_length}, {observed}")


def _differences(one: Plain, other: Plain) -> Iterator[tuple[str, str]]:
    """An overloaded system has no steady values, so only those of a supported load are compared."""
    if one.verdict != other.verdict:
        yield "verdict", f"{one}, but {other}"
    elif one.verdict == "yes":
        for own, new in zip(one.answer["checks"], other.answer["checks"], strict=True):
            slack = (own["half_width"] or 0) + (new["half_width"] or 0)
            if differ(own["value"], new["value"], MARGIN, slack):
                yield "number", f"{own['observed']}, but {new['observed']}"


def _losses(one: Plain, other: Plain, case: Case) -> Iterator[tuple[str, str]]:
    """The answer gives only a lower bound until the system is back to normal."""
    notes = [note for run in (one, other) for note in of_kind(run.answer["notes"], "after_faults")[:1]]
    counts = [value(note, "lost_count") or 0 for note in notes if value(note, "normal_after_s") is not None]
    if len(counts) == 2:
        noise = STANDARD_DEVIATION_COUNT * math.sqrt(sum(counts) / case.scenario.get("replicates"))
        if differ(counts[0], counts[1], MARGIN, noise):
            yield "loss", f"the fault loses {counts[0]:.3g} and {counts[1]:.3g} tasks"


def logs(case: Case) -> Violations:
    """A log has one verdict, with or without a step, and wherever its burst lies. At once, it is a backlog."""
    rng = random.Random(case.scenario.text())
    agents, work_s, count = rng.randint(2, 12), rng.choice([2, 10, 60, 600]), rng.randint(100, 400)
    gap_s = work_s / agents / rng.uniform(0.1, 0.6)
    burst_count = rng.randint(1, 10) * agents
    limit_s = work_s * rng.choice([1.5, 3, 6, 20])
    requirement = rng.choice([f"p95 latency < {limit_s:g} s", "peak utilization <= 80 %"])
    topology = {"name": "app", "coordination": {rng.choice(["work_queue", "hub"]): {}}}
    base = Scenario({"agents": [agents], "replicates": 2, "topology": [topology]})
    logged = base.changed(
        {
            "workload.arrivals.trace": {"file": "log.csv", "format": "csv"},
            "ceiling.requirements": [requirement],
        }
    )

    def run(scenario: Scenario, arrivals: list[float]) -> Json:
        rows = "".join(f"{at:.3f},{work_s}\n" for at in sorted(arrivals))
        files = {"scenario.toml": scenario.text(), "log.csv": f"arrival_s,work_s\n{rows}"}
        return case.product.output_for(files, [["run", "scenario.toml"]])

    def answer(place: float, changes: Changes) -> Json:
        """The burst finds all agents idle, and the steady arrivals pause for it, so that any place is alike."""
        before_count, pause_s = round(place * count), work_s + burst_count * work_s / agents
        steady = [index * gap_s + (pause_s if index >= before_count else 0) for index in range(count)]
        output = run(logged.changed(changes), steady + [before_count * gap_s + work_s] * burst_count)
        return dict(output["answers"][0])

    step = {"workload.workflow.step": [{"name": "work"}]}
    first = answer(0, {})
    others = {"step": answer(0, step), "middle": answer(rng.uniform(0.2, 0.8), {}), "end": answer(1, step)}
    for kind, other in others.items():
        if {first["verdict"], other["verdict"]} == {"yes", "no"}:
            yield Violation(kind, f"the log gives {first['reason']}, but {other['reason']} ({kind})")

    backlog = base.changed({"workload.backlog.jobs": count, "workload.task.solve": f"{work_s} s"})
    both = (logged.changed({"ceiling": None}), backlog)
    done_s = [mean(run(scenario, [0] * count), "backlog_done_s_max") for scenario in both]
    if differ(done_s[0], done_s[1], MARGIN):
        yield Violation(
            "backlog", f"the log is done after {done_s[0]:.3g} s, and the backlog after {done_s[1]:.3g} s"
        )
