"""Further limits and kinds of work that users combine: routes, shared quotas, polling, pools and divided databases."""

from __future__ import annotations

import math

from draft import Draft, Stage, feature
from features import SOLVE, STEPS, has_no_fault
from scenario import Table, rounded, scaled, time


def has_no_calls(draft: Draft) -> bool:
    return not (draft.has("model") or draft.has("provider") or draft.has("body"))


@feature(Stage.WORK)
def mixed_speeds(draft: Draft) -> None:
    draft.set({"agent_class": [{"share": 1, "speed": 0.7}, {"share": 1, "speed": 1.5}]})


@feature(Stage.SHAPE, lambda draft: draft.arrivals != "closed")
def branches(draft: Draft) -> None:
    draft.calls = draft.results = 2.3
    draft.set(
        {
            STEPS: [
                {"name": "triage", "choose": {"easy": "70 %", "hard": "30 %"}},
                {"name": "easy", "after": ["triage"]},
                {"name": "hard", "after": ["triage"], "rounds": 2},
            ]
        }
    )


@feature(Stage.LIMIT, lambda draft: draft.strategy == "work_queue")
def polling_queue(draft: Draft) -> None:
    queue = "topology.coordination.work_queue"
    hz = draft.limit_hz() * draft.results
    draft.set(
        {
            f"{queue}.fetch.poll.interval": "2 s",
            f"{queue}.take": time(1 / (hz + draft.agents / 2)),
            f"{queue}.cores": 1,
            f"{queue}.batch": draft.rng.choice([1, 2]),
        }
    )
    draft.sizes["queue CPU"] = f"{queue}.cores"
    draft.uncertain += [f"{queue}.take", f"{queue}.fetch.poll.interval"]


@feature(Stage.LIMIT, has_no_calls)
def routed_models(draft: Draft) -> None:
    count = max(2, math.ceil(draft.calls * draft.call_s * draft.limit_hz() / 2))
    draft.set(
        {
            "model": [{"name": "east", "concurrency": count}, {"name": "west", "concurrency": 2 * count}],
            "route": [
                {
                    "name": "llm",
                    "models": ["east", "west"],
                    "balancing": draft.rng.choice(["random", "round_robin", "least_busy"]),
                }
            ],
        }
    )
    draft.sizes["east"], draft.sizes["west"] = "model.east.concurrency", "model.west.concurrency"
    draft.uncertain += ["model.east.concurrency", "model.west.concurrency"]


@feature(Stage.LIMIT, has_no_calls)
def fallback_model(draft: Draft) -> None:
    per_minute = round(rounded(60 * draft.calls * draft.limit_hz()))
    draft.set(
        {
            "model": [
                {"name": "main", "requests_per_minute": per_minute, "fallback": "spare"},
                {"name": "spare", "requests_per_minute": per_minute // 2},
            ]
        }
    )
    draft.sizes["main"], draft.sizes["spare"] = (
        "model.main.requests_per_minute",
        "model.spare.requests_per_minute",
    )
    draft.uncertain.append("model.main.requests_per_minute")


@feature(Stage.LIMIT, has_no_calls)
def shared_quota(draft: Draft) -> None:
    draft.set(
        {
            "model": [{"name": "llm", "quotas": ["org"]}],
            "quota": [
                {
                    "name": "org",
                    "counts": "requests",
                    "per": "2 min",
                    "resets": draft.rng.random() < 0.5,
                    "limit": round(rounded(120 * draft.calls * draft.limit_hz())),
                }
            ],
        }
    )
    draft.sizes["org"] = "quota.org.limit"
    draft.uncertain.append("quota.org.limit")


@feature(Stage.LIMIT, lambda draft: not draft.has("model") and not draft.has("provider.concurrency"))
def batching_slowdown(draft: Draft) -> None:
    count = math.ceil(1.5 * draft.calls * draft.call_s * draft.limit_hz())
    draft.set({"provider.concurrency": count, "provider.slowdown": rounded(0.5 / count)})
    draft.sizes[r"\(calls"] = "provider.concurrency"
    draft.protective.add("provider.concurrency")
    draft.uncertain += ["provider.concurrency", "provider.slowdown"]


@feature(Stage.LIMIT, lambda draft: draft.agents_per_client == 1)
def pool_with_timeout(draft: Draft) -> None:
    pool: Table = {"name": "connections", "units": math.ceil(draft.busy_s * draft.limit_hz())}
    pool |= draft.rng.choice([{"max_wait": time(2 * draft.busy_s)}, {"asks_again": "1 s"}])
    draft.append("resource", pool)
    draft.set({"workload.workflow.holds" if draft.has(STEPS) else "workload.task.holds": ["connections"]})
    draft.sizes["connections"] = "resource.connections.units"
    draft.uncertain.append("resource.connections.units")


@feature(
    Stage.LIMIT,
    lambda draft: draft.strategy == "hub" and draft.arrivals != "total" and not draft.has("workload.result"),
)
def event_loop_scheduler(draft: Draft) -> None:
    hz = draft.limit_hz()
    draft.set(
        {
            f"{draft.hub}.discipline": "processor_sharing",
            f"{draft.hub}.submit": time(0.4 / hz),
            f"{draft.hub}.per_waiting": time(0.01 / hz / draft.results),
            f"{draft.hub}.dispatch": "separate",
            "workload.result.cpu": time(0.6 / hz / draft.results),
        }
    )
    draft.uncertain += [f"{draft.hub}.submit", "workload.result.cpu"]


@feature(Stage.LIMIT, lambda draft: not draft.has("topology.database") and not draft.has("workload.result"))
def sharded_database(draft: Draft) -> None:
    draft.set(
        {
            "workload.result.database_cpu": time(3 / draft.limit_hz() / draft.results),
            "topology.database": {"cores": 1, "count": 3},
        }
    )
    if not draft.hub:
        draft.set({"workload.result.cpu": "20 ms"})
    draft.sizes["database"] = "topology.database.cores"
    draft.uncertain += ["workload.result.database_cpu", "topology.database.count"]


@feature(Stage.EVENT, has_no_fault)
def flaky_agents(draft: Draft) -> None:
    draft.append(
        "fault",
        {"of": "agents", "mtbf": time(2 * draft.window_s), "mttr": time(draft.busy_s), "keeps_work": True},
    )
    draft.harms["flaky agents"] = {"fault": None}


@feature(Stage.EVENT, lambda draft: f"{SOLVE}.lognormal.mean" in draft.uncertain and not draft.has("range"))
def range_of_pace(draft: Draft) -> None:
    """A short task strains other resources than a long one."""
    key = f"{SOLVE}.lognormal.mean"
    for one in dict.fromkeys([key, draft.rng.choice(draft.uncertain)]):
        lower = 0.25 if one == key else 0.5
        value = draft.scenario.get(one)
        draft.append("range", {"key": one, "from": scaled(value, lower), "to": scaled(value, 2)})
