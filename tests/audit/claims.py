"""The numbers in notes, each with a way to find its true value from runs."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import TYPE_CHECKING

from stated import COUNT, NUMBER, mean, number

if TYPE_CHECKING:
    import re
    from collections.abc import Callable

    from case import Case
    from product import Json

VALUE = f"(?P<value>{NUMBER})"
OTHER = r"(?P<other>[\d,]+)"
LATENCY = "task_latency_s_mean"
SIGNATURE_BITS = 64


@dataclass(frozen=True)
class Facts:
    """The runs that one sentence is about."""

    case: Case
    output: Json
    """The output of `run` at a load within the ceiling."""
    stated: re.Match[str]

    def __call__(self, metric: str, group: str = "agents") -> float:
        """A metric at the agent count in a group of the sentence, or else at that of the output."""
        count = self.stated.groupdict().get(group)
        agents = round(number(count)) if count else None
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
    pattern: str
    truth: str | Callable[[Facts], float]
    """A metric, or a function of several."""
    margin: float = 0.06
    """This covers the rounding. A number from other runs than the truth needs more."""


def _skipped(facts: Facts) -> float:
    skipped = facts("refused_subagents_per_task")
    return skipped / (skipped + facts("subagents_per_task"))


def _simulated_s(facts: Facts) -> float:
    draft = facts.case.draft
    return float(facts.case.scenario.get("replicates") * (draft.warm_up_s + draft.window_s))


def _saved_ratio(facts: Facts) -> float:
    return 1 - facts("cost_per_request") / facts.without_reuse("cost_per_request")


def _coordination_s(facts: Facts) -> float:
    """The coordination work, with that of a database."""
    scenario = facts.case.scenario
    has_database = scenario.get("workload.result.database_cpu") or scenario.get("workload.result.preset")
    return facts("cluster_cpu_s_per_task" if has_database else "coordination_cpu_s_per_task")


def _busy_cores(facts: Facts) -> float:
    return facts("cluster_cpu_s_per_task") * facts("throughput_hz")


def _gain(facts: Facts) -> float:
    return facts("throughput_hz") / facts("throughput_hz", "other")


def _agents_within_sample(facts: Facts) -> float:
    """The agents that send as many queries in the lifetime of an outcome as the sample has."""
    lifetime_s = number(facts.case.scenario.get("knowledge.time_to_live"))
    agents_per_hz = facts.output["cells"][-1]["agents"] / facts("throughput_hz")
    return float(number(facts.stated["other"]) / lifetime_s * agents_per_hz)


def _chance_of_match(facts: Facts) -> float:
    """Two random signatures differ in a binomial number of their bits."""
    distance_max = int((1 - number(facts.stated["threshold"])) * SIGNATURE_BITS + 1e-9)
    of_pair = sum(math.comb(SIGNATURE_BITS, count) for count in range(distance_max + 1)) / (
        1 << SIGNATURE_BITS
    )
    return float(1 - (1 - of_pair) ** number(facts.stated["other"]))


def _is_unsupported(facts: Facts) -> bool:
    return facts.case.plain(number(facts.stated["agents"])).verdict != "yes"


def _keeps_peak(facts: Facts) -> bool:
    count = round(number(facts.stated["other"]))
    limited = facts.case.scenario.changed({"admission.max_sessions": count})
    return facts.case.plain(3 * count, limited).throughput >= 0.8 * facts.case.plain(count).throughput


def _has_few_tasks(facts: Facts) -> bool:
    return facts("throughput_hz") * facts.case.draft.window_s < 4 * number(facts.stated["agents"])


def _has_short_warm_up(facts: Facts) -> bool:
    return facts.case.draft.warm_up_s < 20 * facts(LATENCY)


def _includes_measured_time(facts: Facts) -> bool:
    """Beyond the measured loads, a CPU time may stay as it was last measured."""
    last_s = number(facts.case.scenario.get("measured")[0]["cpu"][-1])
    unit = number(f"1 {facts.stated['unit']}")
    return 0.9 * number(facts.stated["lower"]) * unit <= last_s <= 1.1 * number(facts.stated["upper"]) * unit


CONDITIONS: list[tuple[str, str, Callable[[Facts], bool]]] = [
    ("too_few", f"can fail. {COUNT} (?:is|are) too few", _is_unsupported),
    ("fails_with_more", f"The work fails with {COUNT}", _is_unsupported),
    ("deadlock", f"With {COUNT}, every run deadlocks", _is_unsupported),
    ("sessions_at_peak", f"max_sessions = {OTHER}` keeps the throughput", _keeps_peak),
    ("short_contexts", f"from {COUNT} on, a client finishes too few tasks", _has_few_tasks),
    (
        "beyond_measured",
        r"was measured only .*? it may be (?P<lower>[\d.,]+) to (?P<upper>[\d.,]+) (?P<unit>\w+)\.",
        _includes_measured_time,
    ),
    ("short_runs", "The runs are short relative to the tasks", _has_short_warm_up),
]
"""The notes whose number is no metric: each with its kind, a pattern, and what must then be true."""

OF_RUNS = [
    Claim(
        "overloaded",
        rf"requirements allow that [^(]*\(offered {VALUE}",
        lambda facts: facts.output["answers"][0]["bottleneck"]["utilization"],
    ),
    Claim(
        "reuse_forecast",
        rf"Beyond about (?P<value>[\d,]+) agents, reuse is a forecast.*? the {OTHER} real",
        _agents_within_sample,
        0.6,
    ),
    Claim(
        "chance_matches",
        rf"= (?P<threshold>[\d.]+), unrelated .*? of {OTHER} outcomes with probability {VALUE}",
        _chance_of_match,
    ),
    Claim("extrapolated_server", f"a server has {VALUE} times the most calls", "load_to_measured_ratio", 0.2),
    Claim("outage", f"reduce availability to {VALUE}", "availability_ratio"),
    Claim("after_faults", f"faults? delays? {VALUE} of the tasks", "delayed_ratio"),
    Claim("after_faults", f"back to normal {VALUE} after", "normal_after_s"),
    Claim(
        "false_deaths",
        f"silence about {VALUE} times",
        lambda facts: facts("false_deaths_hz") * facts.case.draft.window_s,
    ),
    Claim("no_deadlock_seen", f"None occurred in {VALUE} of", _simulated_s),
    Claim("rejected", f"Admission control rejects {VALUE}", "rejected_ratio"),
    Claim("rejections", f"With {COUNT}, admission control rejects {VALUE}", "rejected_ratio"),
    Claim("fallbacks", f"A fallback answers {VALUE}", "fallback_ratio"),
    Claim("skipped_subagents", f"{VALUE} of the subagents never start", _skipped),
    Claim("dropped_messages", f"Full inboxes drop {VALUE}", "dropped_messages_ratio"),
    Claim("lease", f"with {COUNT}, {VALUE} of the finished jobs", "duplicate_jobs_ratio"),
    Claim("cut_cascades", f"cuts off the posts of {VALUE}", "cut_cascades_ratio"),
    Claim("sustained_posts", f"Each turn would cause {VALUE} more", "branching_factor"),
    Claim(
        "exceeds_kv_cache",
        f"With {COUNT}, {VALUE} attempts per request are rejected",
        "oversized_calls_per_request",
    ),
    Claim(
        "exceeds_quota",
        f"With {COUNT}, {VALUE} attempts per request can never",
        "oversized_calls_per_request",
    ),
    Claim("cost", f"Cost with {COUNT}: {VALUE} per request", "cost_per_request"),
    Claim("cost", f"Cost with {COUNT}: {NUMBER} per request, {VALUE} per day", "cost_per_day"),
    Claim("reuse", f"With {COUNT}, {VALUE} of the steps reuse", "reuse_ratio"),
    Claim(
        "reuse",
        f"With {COUNT}, {NUMBER} of the steps reuse an outcome, which makes {VALUE}",
        "wrong_by_reuse_ratio",
    ),
    Claim("saving", rf"saves {NUMBER} a \w+ \({VALUE}\)", _saved_ratio, 0.15),
    Claim("saving_details", f"Mean latency (?:falls|rises) from {NUMBER} to {VALUE}", LATENCY),
    Claim(
        "full_buckets",
        f"evicted the match of {VALUE} of the steps in `app` with {COUNT}",
        "evicted_matches_ratio",
    ),
    Claim("speedup", f"{COUNT} are {VALUE} times as fast as 1 agent", "speedup"),
    Claim(
        "further_speedup",
        f"{COUNT} are {VALUE} times as fast as {OTHER} agents",
        lambda facts: facts("speedup") / facts("speedup", "other"),
    ),
    Claim("cost_of_job", f"With {COUNT}, the backlog costs {VALUE}", "total_cost"),
    Claim("cost_of_start", f"With {COUNT}, the first {NUMBER} cost {VALUE}", "total_cost"),
    Claim("time_use", f"Time of {COUNT}: {VALUE} useful", "useful_time_ratio"),
    Claim("busy_cores", f"Busy cores in total with {COUNT}[^:]*: {VALUE} in `app`", _busy_cores, 0.1),
    Claim("unequal_work", f"work per task is unequal(?: with {COUNT})?: {VALUE} in `app`", _coordination_s),
]
"""The claims in the answer of `run`."""

OF_SEARCHES = [
    Claim("blind_router", f"{VALUE} of the input is cached at the ceiling", "cache_hit_ratio", 0.3),
    Claim("unknown_cause", f"{COUNT} complete only {VALUE} times the work of {OTHER}", _gain, 0.2),
    Claim("peak", rf"peaks near {COUNT} \({VALUE} tasks/s", "throughput_hz", 0.2),
    Claim("thrashing", f"at {COUNT}, cache hits have fallen to {VALUE}", "cache_hit_ratio", 0.3),
    Claim("quota_of_backlog", f"With {COUNT}, the backlog takes {VALUE}", "backlog_done_s_max", 0.2),
    Claim("cost", f"Cost with {COUNT}: {VALUE} per request", "cost_per_request", 0.2),
]
"""The claims in the answer of `find`."""
