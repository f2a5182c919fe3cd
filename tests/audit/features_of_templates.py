"""The features of the bundled templates: named models, teams, shared records, caches and autoscaling."""

from __future__ import annotations

import math
from typing import Any

from draft import Draft, Stage, feature
from features import SOLVE, STEPS, add_repetition, can_learn, chain, drop_solve, is_single_call
from scenario import Table, rounded, scaled, time

PRICES = {"input": 3, "output": 15}


def is_closed(draft: Draft) -> bool:
    return draft.arrivals == "closed"


def call(draft: Draft, model: str = "llm") -> Table:
    return {"call": model, "time": draft.varying(draft.call_s), "output": 200}


def add_limited_model(draft: Draft, tokens: float, **keys: Any) -> None:
    """Adds the model `llm` with one limit. A call counts about `tokens` tokens."""
    calls_hz = draft.calls * draft.limit_hz()
    limits = {
        "concurrency": (r"\(calls", math.ceil(draft.call_s * calls_hz)),
        "requests_per_minute": ("requests", round(rounded(60 * calls_hz))),
        "tokens_per_minute": ("tokens", round(rounded(60 * tokens * calls_hz))),
        "output_tokens_per_minute": ("tokens", round(rounded(60 * 200 * calls_hz))),
        "input_tokens_per_minute": ("tokens", round(rounded(60 * tokens * calls_hz))),
    }
    key = draft.rng.choice(list(limits))
    pattern, size = limits[key]
    draft.append("model", {"name": "llm", key: size, "prices_per_million": PRICES, **keys})
    draft.sizes[pattern] = f"model.llm.{key}"
    draft.uncertain.append(f"model.llm.{key}")


def use_strategy(draft: Draft, name: str, **keys: Any) -> None:
    draft.strategy = name
    draft.set({"topology.coordination": {name: keys}})


# What a task does


@feature(Stage.SHAPE, is_closed)
def sessions(draft: Draft) -> None:
    drop_solve(draft)
    draft.calls, draft.tool_s = 3, 2
    turn = [call(draft), {"tool": "read", "time": "1 s", "result": 1500}]
    context = {"continues_session": True, "shared_prompt": 4000, "prompt": 200}
    compact = {"above": 20_000, "to": 6000, "summary": 500}
    draft.append(
        "body",
        {"name": "request", **context, "compact": compact, "do": [{"count": 2, "loop": turn}, call(draft)]},
    )
    draft.set({"session.mean_turns": 3})
    draft.settle_s = 12 * draft.cycle_s
    add_limited_model(draft, 3000, preset="anthropic", cache={})


@feature(Stage.SHAPE)
def react(draft: Draft) -> None:
    drop_solve(draft)
    draft.calls, draft.tool_s = 4, 4
    tools = [
        {"weight": 3, "tool": "search", "time": "1 s", "result": 500},
        {"weight": 1, "tool": "python", "time": "2 s"},
    ]
    loop = {"mean": 3, "max": 12, "loop": [call(draft), {"one_of": tools}]}
    draft.append("body", {"name": "agent", "prompt": 1000, "do": [loop, call(draft)]})
    add_limited_model(draft, 2800)


@feature(Stage.SHAPE)
def timeouts(draft: Draft) -> None:
    drop_solve(draft)
    gamma = {"gamma": {"mean": time(draft.call_s), "cv": 0.5}}
    draft.append("body", {"name": "ask", "prompt": 500, "do": [{**call(draft), "time": gamma}]})
    add_limited_model(draft, 700, timeout=time(5 * draft.call_s), retry={"max_attempts": 4, "wait": "0.5 s"})


@feature(Stage.SHAPE, is_closed)
def self_hosted(draft: Draft) -> None:
    drop_solve(draft)
    draft.call_s = 6
    costs = {
        "step": "20 ms",
        "step_per_sqrt_call": "0.4 ms",
        "step_per_call": "0.05 ms",
        "step_per_1k_context": "50 us",
        "delay": "50 ms",
    }
    replicas = {"replicas": draft.rng.randint(1, 2), "kv_tokens": 400_000, "router": "prefix_affinity"}
    if draft.rng.random() < 0.3:
        replicas["measured_calls"] = 4
    draft.append("model", {"name": "llm", "server": {**costs, **replicas, "prefill_per_1k_tokens": "80 ms"}})
    draft.append(
        "body",
        {
            "name": "agent",
            "prompt": {"lognormal": {"mean": 3000, "cv": 0.5}},
            "do": [{"call": "llm", "output": 150}],
        },
    )
    draft.limit_count += draft.rng.random() < 0.3


@feature(Stage.SHAPE)
def subagents_in_process(draft: Draft) -> None:
    drop_solve(draft)
    draft.calls, draft.tool_s = 4, -draft.call_s
    spawn = {
        "spawn": "worker",
        "count": {"uniform": {"lower": 2, "upper": 4}},
        "in_process": True,
        "result": 400,
    }
    draft.append("body", {"name": "supervisor", "prompt": 2000, "do": [call(draft), spawn]})
    draft.append("body", {"name": "worker", "prompt": 1500, "do": [call(draft)]})
    speed = {"time_to_first_token": "0.5 s", "time_per_output_token": "8 ms"}
    add_limited_model(draft, 1800, **speed)


@feature(Stage.SHAPE, lambda draft: draft.arrivals != "total")
def posts(draft: Draft) -> None:
    drop_solve(draft)
    post = {"probability": "15 %", "do": [{"post": "read", "to": "all"}]}
    draft.append("body", {"name": "question", "do": [call(draft, "provider"), post]})
    draft.append("body", {"name": "read", "do": [{"tool": "skim", "time": "100 ms"}]})
    draft.set({"inbox.delivery": "one"})


@feature(Stage.SHAPE, lambda draft: not is_closed(draft))
def debate(draft: Draft) -> None:
    draft.calls = draft.results = 7
    draft.set({"workload.tokens": {"input": 800, "output": 300}})
    draft.set({"workload.prices": {"input_per_million": 3, "output_per_million": 15}})
    argue = {"name": "argue", "count": 3, "rounds": 2, "meets": "all", "reads": "all"}
    draft.set({STEPS: [argue, {"name": "decide", "after": ["argue"], "reads": "before"}]})


@feature(Stage.SHAPE, lambda draft: not is_closed(draft))
def roles(draft: Draft) -> None:
    draft.calls = draft.results = 4
    draft.set({"role": [{"name": "planner", "share": 1}, {"name": "researcher", "share": 3}]})
    research = {"name": "research", "role": "researcher", "after": ["plan"], "count": 3}
    draft.set({STEPS: [{"name": "plan", "role": "planner"}, research]})
    if draft.strategy == "event_spine":
        draft.set({"topology.coordination.event_spine.partitions": 64})


@feature(Stage.SHAPE, lambda draft: not is_closed(draft))
def rework_and_review(draft: Draft) -> None:
    draft.calls = draft.results = 2.5
    write, test = chain(2)
    test["rework"] = {"to": write["name"], "share": "20 %", "at_most": 3}
    draft.set({STEPS: [write, test, {"name": "review", "after": [test["name"]], "gate": "reviewers"}]})
    staff = math.ceil(draft.call_s * draft.limit_hz())
    draft.set(
        {
            "workload.workflow.gate": [
                {"name": "reviewers", "staff": staff, "service": draft.varying(draft.call_s)}
            ]
        }
    )
    draft.sizes["reviewers"] = "workload.workflow.gate.reviewers.staff"


# Other changes of the demand


@feature(Stage.WORK, lambda draft: draft.arrivals == "total" and is_single_call(draft) and draft.has(SOLVE))
def backlog(draft: Draft) -> None:
    job_count = 20 * draft.agents
    draft.set({"workload.backlog": {"jobs": job_count, "deadline": time(25 * draft.call_s)}})
    draft.set({"workload.tokens": {"input": 1500, "output": 300}})
    draft.set({"workload.prices": {"input_per_million": 3, "output_per_million": 15}})
    if draft.rng.random() < 0.3:
        use_strategy(draft, "shared_list", claim_delay=time(draft.call_s / 20), choices=20)


@feature(Stage.WORK, is_single_call)
def shared_records(draft: Draft) -> None:
    retry = {"wait": time(draft.call_s / 10), "max_delay": time(draft.call_s), "jitter": "50 %"}
    draft.append("record", {"name": "module", "count": 10 * draft.agents, "retry": retry})
    draft.set({"workload.task.updates": "module"})


@feature(Stage.WORK, lambda draft: can_learn(draft) and not draft.has("workload.backlog"))
def semantic_cache(draft: Draft) -> None:
    add_repetition(draft)
    draft.defaults.pop("knowledge.reuse", None)
    draft.think_s = max(draft.think_s, 2)
    draft.set({"topology.learning.shared_store": {}, "topology.memory": 0})
    draft.set({"knowledge.hit": "return", "knowledge.threshold": 0.85, "knowledge.changes": "6 /h"})
    draft.set({"knowledge.embedding": {"time": "30 ms", "price_per_million": 1}})
    if draft.rng.random() < 0.5:
        draft.set({"knowledge.invalidate_after": "1 s"})


@feature(Stage.WORK, lambda draft: draft.strategy == "work_queue" and not is_closed(draft))
def autoscaling(draft: Draft) -> None:
    scaling = {"least": 5, "jobs_per_agent": 1, "start": "10 s"}
    use_strategy(draft, "work_queue", fetch="notified", scaling=scaling)


@feature(Stage.WORK, lambda draft: draft.strategy == "work_queue" and not is_closed(draft))
def deadline_to_start(draft: Draft) -> None:
    draft.set({"workload.start_within": time(20 * draft.call_s)})
    if not draft.has("topology.coordination.work_queue.fetch"):
        draft.set({"topology.coordination.work_queue.fetch.long_poll.wait": "20 s"})


# Limits


@feature(
    Stage.LIMIT,
    lambda draft: draft.strategy == "hub" and draft.arrivals != "total" and not draft.has("workload.result"),
)
def model_supervisor(draft: Draft) -> None:
    """A call of the supervisor takes about 3 s."""
    supervisor = {"prompt_tokens": 2000, "tokens_per_agent": 50, "output_tokens": 50}
    cores = math.ceil(3 * draft.results * draft.limit_hz())
    draft.set(
        {f"{draft.hub}.supervisor": supervisor, f"{draft.hub}.cores": cores, "workload.result.cpu": "1 ms"}
    )


@feature(Stage.LIMIT, lambda draft: not draft.has("hosts"))
def hosts(draft: Draft) -> None:
    draft.set(
        {"hosts": {"count": 1, "cores": 2}, "agent.step_cpu": time(2 / draft.limit_hz() / draft.results)}
    )
    draft.sizes["host"] = "hosts.cores"
    draft.uncertain.append("agent.step_cpu")


@feature(
    Stage.LIMIT, lambda draft: not draft.has("topology.database") and not draft.has("workload.result.preset")
)
def unlimited_database(draft: Draft) -> None:
    draft.set({"workload.result.database_cpu": time(draft.rng.uniform(1, 4) / draft.hz / draft.results)})
    if not draft.hub:
        draft.set({"workload.result.cpu": "20 ms"})


@feature(Stage.LIMIT, lambda draft: draft.strategy == "hub" and not draft.has("workload.result.preset"))
def serial_part(draft: Draft) -> None:
    key = f"{draft.hub}.serial"
    draft.set({key: time(1 / draft.limit_hz() / draft.results), f"{draft.hub}.cores": 4})
    draft.uncertain.append(key)


@feature(Stage.EVENT, lambda draft: draft.has("workload.result.cpu") and not draft.has("range"))
def measured_cpu(draft: Draft) -> None:
    key = "workload.result.cpu"
    times = [scaled(draft.scenario.get(key), 0.9), draft.scenario.get(key)]
    draft.append("measured", {"key": key, "agents": [draft.agents // 8, draft.agents // 4], "cpu": times})
    draft.uncertain = [one for one in draft.uncertain if one != key]
