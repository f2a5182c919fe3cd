"""The numbers in notes, each with a way to find its true value from runs."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import TYPE_CHECKING

from stated import DAYS_PER_MONTH, ROUNDING, MissingError, mean, number, value

if TYPE_CHECKING:
    from collections.abc import Callable

    from case import Case
    from product import Json

LATENCY = "task_latency_s_mean"
SIGNATURE_BITS = 64
PERCENT = 0.01


@dataclass(frozen=True)
class Facts:
    """The runs that one note is about."""

    case: Case
    output: Json
    """The output of `run` at a load within the ceiling."""
    note: Json

    def __getitem__(self, name: str) -> float:
        """A number of the note."""
        return float(value(self.note, name))

    def __call__(self, metric: str, load: float | None = None) -> float:
        """A metric at `load`, or else at the load of the note, or else at that of the output."""
        load = load or self.note.get("values", {}).get("load")
        agents = round(load) if load else None
        if agents is None or any(cell["agents"] == agents for cell in self.output["cells"]):
            return mean(self.output, metric, agents)
        return mean(self.case.product.run(self.case.searched.changed({"agents": [agents]})), metric)

    def without_reuse(self, metric: str) -> float:
        changes = {
            "agents": [self.output["cells"][-1]["agents"]],
            "topology.learning": None,
            "topology.memory": 0,
        }
        return mean(self.case.product.run(self.case.searched.changed(changes)), metric)


@dataclass(frozen=True)
class Claim:
    kind: str
    name: str
    """The name of a value, which a note of this kind must have. The claim covers it in any other note too."""
    truth: Callable[[Facts], float] | None = None
    """By default, it is the metric with that name."""
    margin: float = ROUNDING
    """A number from other runs than the truth needs more."""
    slack: float = 0
    applies: Callable[[Json], bool] = lambda note: True


def _is_of_app(note: Json) -> bool:
    return bool(value(note, "topology") == "app")


def _at_verdict(metric: str) -> Callable[[Facts], float]:
    return lambda facts: facts(metric, facts.note["values"].get("load") or facts.output["answers"][0]["load"])


def _factor(metric: str) -> Callable[[Facts], float]:
    return lambda facts: facts(metric, facts["load"]) / facts(metric, facts["other_load"])


def _speed_factor(facts: Facts) -> float:
    """The first speed-up is against agents of average speed, which a run of the smallest team may not have."""
    before = 1 if facts.note["kind"] == "speedup" else facts("speedup", facts["other_load"])
    return facts("speedup", facts["load"]) / before


def _skipped(facts: Facts) -> float:
    skipped = facts("refused_subagents_per_task")
    return skipped / (skipped + facts("subagents_per_task"))


def _simulated_s(facts: Facts) -> float:
    draft = facts.case.draft
    return float(facts.case.scenario.get("replicates") * (draft.warm_up_s + draft.window_s))


def saved_ratio(facts: Facts) -> float:
    return 1 - facts("cost_per_request") / facts.without_reuse("cost_per_request")


def _coordination_s(facts: Facts) -> float:
    """The coordination work, with that of a database."""
    scenario = facts.case.scenario
    has_database = scenario.get("workload.result.database_cpu") or scenario.get("workload.result.preset")
    return facts("cluster_cpu_s_per_task" if has_database else "coordination_cpu_s_per_task")


def _busy_cores(facts: Facts) -> float:
    return facts("cluster_cpu_s_per_task") * facts("throughput_hz")


def _agents_within_sample(facts: Facts) -> float:
    """The agents that send as many queries in the lifetime of an outcome as the sample has."""
    lifetime_s = number(facts.case.scenario.get("knowledge.time_to_live"))
    agents_per_hz = facts.output["cells"][-1]["agents"] / facts("throughput_hz")
    return float(facts["sample_count"] / lifetime_s * agents_per_hz)


def _chance_of_match(facts: Facts) -> float:
    """Two random signatures differ in a binomial number of their bits."""
    distance_max = int((1 - facts["threshold"]) * SIGNATURE_BITS + 1e-9)
    of_pair = sum(math.comb(SIGNATURE_BITS, count) for count in range(distance_max + 1)) / (
        1 << SIGNATURE_BITS
    )
    return float(1 - (1 - of_pair) ** facts["outcome_count"])


def _is_unsupported(facts: Facts) -> bool:
    return facts.case.plain(facts["load"]).verdict != "yes"


def _fails_if_all_deadlock(facts: Facts) -> bool:
    return facts["deadlocked_ratio"] < 1 or _is_unsupported(facts)


def _keeps_peak(facts: Facts) -> bool:
    """A search advises a limit on the sessions of closed-loop clients, unless they have one or a lease may expire."""
    case = facts.case
    counts = [note.get("values", {}).get("max_sessions") for note in case.found["notes"]]
    if not (count := next(filter(None, counts), None)):
        is_exempt = case.draft.strategy == "work_queue" or case.scenario.get("admission")
        if facts.note in case.found["notes"] and case.draft.arrivals == "closed" and not is_exempt:
            raise MissingError("no note on the peak has the value `max_sessions`")
        return True
    limited = case.scenario.changed({"admission.max_sessions": count})
    return case.plain(3 * count, limited).throughput >= 0.8 * case.plain(count).throughput


def _includes_measured_time(facts: Facts) -> bool:
    """Beyond the measured loads, a CPU time may stay as it was last measured."""
    last_s = number(facts.case.scenario.get("measured")[0]["cpu"][-1])
    return 0.9 * facts["lower_s"] <= last_s <= 1.1 * facts["upper_s"]


def _has_worst_part(facts: Facts) -> bool:
    """Some kind or period does at least as badly as all the work together."""
    p95_s = value(facts.note, "worst_p95_latency_s")
    is_as_slow = p95_s is None or p95_s >= 0.85 * facts("task_latency_s_p95")
    return is_as_slow and 0 <= facts["worst_failed_ratio"] <= 1


def _waits_within_latency(facts: Facts) -> bool:
    """A wait for a slot is a part of its task's latency."""
    return 0 <= facts["worst_wait_s_p95"] <= 1.5 * facts("task_latency_s_max")


CONDITIONS: dict[str, Callable[[Facts], bool]] = {
    "too_few": _is_unsupported,
    "fails_with_more": _is_unsupported,
    "deadlock": _fails_if_all_deadlock,
    "peak": _keeps_peak,
    "groups": _has_worst_part,
    "scaled_pools": _waits_within_latency,
    "beyond_measured": _includes_measured_time,
}
"""The kinds of notes whose number is no metric, each with what must then be true."""

OF_TOPOLOGIES = [
    Claim("full_buckets", "evicted_matches_ratio", slack=PERCENT, applies=_is_of_app),
    Claim(
        "busy_cores",
        "busy_cores",
        _busy_cores,
        0.1,
        applies=lambda note: _is_of_app(note) and value(note, "load"),
    ),
    Claim("unequal_work", "coordination_s", _coordination_s, applies=_is_of_app),
]
"""The claims in the notes that compare topologies."""

OF_RUNS = [
    Claim(
        "overloaded", "offered_ratio", lambda facts: facts.output["answers"][0]["bottleneck"]["utilization"]
    ),
    Claim("reuse_forecast", "forecast_from_load", _agents_within_sample, 0.6),
    Claim("chance_matches", "match_ratio", _chance_of_match),
    Claim("extrapolated_server", "load_to_measured_ratio", margin=0.2),
    Claim("outage", "availability_ratio"),
    Claim("after_faults", "delayed_ratio", slack=0.05 * PERCENT),
    Claim("after_faults", "normal_after_s"),
    Claim(
        "false_deaths",
        "false_death_count",
        lambda facts: facts("false_deaths_hz") * facts.case.draft.window_s,
        slack=1,
    ),
    Claim("no_deadlock_seen", "simulated_s", _simulated_s),
    Claim("rejected", "rejected_ratio"),
    Claim("fallbacks", "fallback_ratio"),
    Claim("skipped_subagents", "skipped_ratio", _skipped),
    Claim("dropped_messages", "dropped_messages_ratio"),
    Claim("lease", "duplicate_jobs_ratio"),
    Claim("cut_cascades", "cut_cascades_ratio"),
    Claim("sustained_posts", "branching_factor"),
    Claim("exceeds_kv_cache", "oversized_calls_per_request"),
    Claim("exceeds_quota", "oversized_calls_per_request"),
    Claim("cost", "cost_per_request", _at_verdict("cost_per_request")),
    Claim("cost", "cost_per_day", _at_verdict("cost_per_day")),
    Claim("bill", "cost_per_month", lambda facts: DAYS_PER_MONTH * _at_verdict("cost_per_day")(facts)),
    Claim("bill", "total_cost"),
    Claim("kinds", "cost_per_day", _at_verdict("cost_per_day")),
    Claim("reuse", "reuse_ratio"),
    Claim("reuse", "wrong_by_reuse_ratio"),
    Claim("saving_details", "task_latency_s_mean"),
    Claim("speedup", "speed_factor", _speed_factor),
    Claim("further_speedup", "speed_factor", _speed_factor),
    Claim("cost_of_job", "total_cost"),
    Claim("cost_of_start", "total_cost"),
    Claim("time_use", "useful_time_ratio", slack=PERCENT),
    *OF_TOPOLOGIES,
]
"""The claims in the answer of `run`."""

OF_SEARCHES = [
    Claim("blind_router", "cache_hit_ratio", margin=0.3, slack=PERCENT),
    Claim("unknown_cause", "throughput_factor", _factor("throughput_hz"), 0.2),
    Claim("peak", "throughput_hz", margin=0.2),
    Claim("thrashing", "cache_hit_ratio", margin=0.3, slack=PERCENT),
    Claim("quota_of_backlog", "backlog_done_s_max", margin=0.2),
    Claim("cost", "cost_per_request", margin=0.2),
]
"""The claims in the answer of `find`."""
