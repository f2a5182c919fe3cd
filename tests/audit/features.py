"""The features that scenarios combine. Each states what the laws may vary."""

from __future__ import annotations

import math

from draft import Draft, Stage, Twin, feature
from scenario import rounded, scaled, time

SOLVE = "workload.task.solve"
STEPS = "workload.workflow.step"


def is_single_call(draft: Draft) -> bool:
    return not (draft.has("body") or draft.has(STEPS) or draft.has("workload.kind"))


def has_no_model(draft: Draft) -> bool:
    return not draft.has("model")


def drop_solve(draft: Draft) -> None:
    draft.set({SOLVE: None})
    draft.uncertain.remove(f"{SOLVE}.lognormal.mean")


def first_step(draft: Draft) -> str:
    """The table of the step that holds resources."""
    return f"{STEPS}.{draft.scenario.get(STEPS)[0]['name']}" if draft.has(STEPS) else "workload.task"


def chain(count: int) -> list[dict[str, object]]:
    names = ["plan", "search", "read", "write", "check"][:count]
    return [
        {"name": name} | ({"after": [names[index - 1]]} if index else {}) for index, name in enumerate(names)
    ]


# What a task does


@feature(Stage.SHAPE)
def default_task_time(draft: Draft) -> None:
    drop_solve(draft)
    draft.call_s = 9.75
    draft.defaults[SOLVE] = {"lognormal": {"mean": "19.5 s", "cv": 1.25}}


@feature(Stage.SHAPE)
def workflow(draft: Draft) -> None:
    draft.calls = draft.results = count = draft.rng.randint(2, 4)
    draft.set({STEPS: chain(count)})
    draft.twins.append(Twin("steps as rounds", {STEPS: [{"name": "turn", "rounds": count}]}, hub_only=True))


@feature(Stage.SHAPE)
def loop_with_tools(draft: Draft) -> None:
    draft.calls = count = draft.rng.randint(3, 5)
    draft.tool_s = count
    call = {"call": "provider", "time": draft.scenario.get(SOLVE)}
    drop_solve(draft)
    draft.append(
        "body", {"name": "agent", "do": [{"count": count, "loop": [call, {"tool": "search", "time": "1 s"}]}]}
    )
    unrolled = [action for _ in range(count) for action in (call, {"tool": "search", "time": "1 s"})]
    draft.twins.append(Twin("the loop unrolled", {"body.do": unrolled}))


@feature(Stage.SHAPE, lambda draft: draft.arrivals == "closed")
def subagents(draft: Draft) -> None:
    count = draft.rng.randint(2, 3)
    call = {"call": "provider", "time": draft.scenario.get(SOLVE)}
    drop_solve(draft)
    draft.calls = draft.results = draft.agents_per_client = count + 1
    draft.agents *= 2
    draft.tool_s = -draft.call_s * (count - 1.5)  # The subagents run at the same time.
    draft.append("body", {"name": "lead", "do": [call, {"spawn": "helper", "count": count}]})
    draft.append("body", {"name": "helper", "do": [call]})
    steps = [{"name": "lead"}, {"name": "helper", "after": ["lead"], "count": count}]
    draft.twins.append(Twin("subagents as steps", {STEPS: steps, "body.lead.do": [call]}, hub_only=True))


@feature(
    Stage.WORK,
    lambda draft: draft.has(f"{SOLVE}.lognormal") and is_single_call(draft) and draft.arrivals != "closed",
)
def priorities(draft: Draft) -> None:
    urgent = {"name": "chat", "share": 1, "priority": 5, "solve": draft.varying(draft.call_s / 2)}
    draft.set(
        {
            "workload.kind": [
                urgent,
                {"name": "report", "share": 1, "solve": draft.varying(draft.call_s * 1.5)},
            ]
        }
    )
    drop_solve(draft)
    draft.switches["priority"] = {"workload.kind.chat.priority": None}


@feature(Stage.WORK, lambda draft: draft.arrivals != "closed")
def peak_hour(draft: Draft) -> None:
    quiet, peak = time(10 * draft.cycle_s), time(6 * draft.cycle_s)
    draft.set(
        {"workload.phase": [{"duration": quiet, "load": 0.5}, {"name": "peak", "duration": peak, "load": 1}]}
    )


@feature(
    Stage.WORK,
    lambda draft: (
        draft.strategy in ("independent", "hub") and (draft.has(STEPS) or draft.agents_per_client > 1)
    ),
)
def assignment(draft: Draft) -> None:
    draft.set({"topology.assignment": "fixed"})
    draft.switches["assignment"] = {"topology.assignment": "any_idle"}


def add_repetition(draft: Draft) -> None:
    draft.settle_s = lifetime = draft.rng.choice([60, 120])
    draft.set({"knowledge.time_to_live": time(lifetime)})
    draft.uncertain.append("knowledge.time_to_live")
    if draft.rng.random() < 0.5:
        draft.set({"workload.queries.preset": "support_desk"})
    else:
        draft.set({"workload.problems": {"count": draft.rng.choice([300, 2000]), "families": 300}})
    if draft.rng.random() < 0.6:
        draft.set({"knowledge.hit": "return"})
        draft.think_s = max(draft.think_s, 2)
    else:
        draft.defaults["knowledge.reuse"] = "7.2 s"


def can_learn(draft: Draft) -> bool:
    return is_single_call(draft) and not draft.has("topology.learning")


@feature(Stage.WORK, can_learn)
def cache(draft: Draft) -> None:
    add_repetition(draft)
    draft.set({"topology.learning.shared_store": {}})


@feature(Stage.WORK, can_learn)
def routing(draft: Draft) -> None:
    add_repetition(draft)
    draft.set({"topology.learning.outcome_routing": {"route": "topic", "mode": "pull"}})


# Limits


@feature(
    Stage.LIMIT,
    lambda draft: draft.strategy == "hub" and draft.arrivals != "total" and not draft.has("workload.result"),
)
def framework(draft: Draft) -> None:
    preset = draft.rng.choice(["langgraph", "langgraph_postgres", "langgraph_agent_postgres", "temporal"])
    draft.set({"workload.result": {"preset": preset, "history": 200}})
    draft.limit_count += 1
    draft.agents = min(150, round(draft.agents * 15 / draft.results / draft.hz))
    if preset != "langgraph":
        draft.set({"topology.database.cores": 2})
        draft.sizes["database"] = "topology.database.cores"
    if preset != "langgraph" and draft.rng.random() < 0.3:
        draft.set({"workload.result.cpu": "30 ms"})  # The user has measured the hub, but not the database.
        draft.uncertain.append("workload.result.cpu")
    if (
        "loop_with_tools" not in draft.features
        and not draft.has("workload.result.cpu")
        and draft.rng.random() < 0.25
    ):
        draft.set({"workload.result.calls": 2})
    if "loop_with_tools" in draft.features:
        turn = draft.scenario.get("body.do")[0]
        steps = {STEPS: [{"name": "agent", "rounds": turn["count"]}], "body.do": turn["loop"]}
        draft.twins.append(Twin("a framework's loop as steps", steps, hub_only=True, excuse="cpu"))


@feature(
    Stage.LIMIT, lambda draft: not draft.has("topology.database") and not draft.has("workload.result.preset")
)
def database(draft: Draft) -> None:
    cores = draft.rng.choice([1, 2, 1.5, 2.0])
    draft.set({"workload.result.database_cpu": time(cores / draft.limit_hz() / draft.results)})
    draft.set(
        {"topology.database": {"cores": cores, "durability": draft.rng.choice(["sync", "sync", "async"])}}
    )
    if not draft.hub:
        draft.set({"workload.result.cpu": "20 ms"})
    draft.sizes["database"] = "topology.database.cores"
    draft.uncertain += ["workload.result.database_cpu", "topology.database.cores"]


@feature(Stage.LIMIT, lambda draft: draft.strategy == "hub" and draft.arrivals != "total")
def per_agent_cost(draft: Draft) -> None:
    key = f"{draft.hub}.per_agent"
    draft.set({key: time(1 / draft.limit_hz() / draft.results / draft.agents)})
    draft.uncertain.append(key)


@feature(Stage.LIMIT, has_no_model)
def request_quota(draft: Draft) -> None:
    key = "provider.requests_per_minute"
    draft.set({key: round(rounded(60 * draft.calls * draft.limit_hz()))})
    draft.sizes["requests"] = key
    draft.uncertain.append(key)


@feature(Stage.LIMIT, lambda draft: has_no_model(draft) and not draft.has("body") and draft.has(SOLVE))
def token_quota(draft: Draft) -> None:
    key = "provider.tokens_per_minute"
    draft.set({"workload.tokens": {"input": {"lognormal": {"mean": 2000, "cv": 0.5}}, "output": 300}})
    draft.set({key: round(rounded(60 * 2300 * draft.calls * draft.limit_hz()))})
    draft.sizes["tokens"] = key
    draft.uncertain += [key, "workload.tokens.output"]


def limit_calls(draft: Draft) -> None:
    draft.set({"provider.concurrency": math.ceil(draft.calls * draft.call_s * draft.limit_hz())})
    draft.sizes[r"\(calls"] = "provider.concurrency"
    draft.uncertain.append("provider.concurrency")


@feature(Stage.LIMIT, lambda draft: has_no_model(draft) and not draft.has("provider.concurrency"))
def concurrency(draft: Draft) -> None:
    limit_calls(draft)


@feature(Stage.LIMIT, lambda draft: has_no_model(draft) and not draft.has("provider.concurrency"))
def failing_calls(draft: Draft) -> None:
    limit_calls(draft)
    draft.set({"provider.failures": "10 %", "provider.retry": {"max_attempts": 4, "wait": "1 s"}})
    draft.harms["failing calls"] = {"provider.failures": None, "provider.retry": None}


@feature(Stage.LIMIT, lambda draft: not draft.has("body"))
def locks(draft: Draft) -> None:
    for number, name in enumerate(["orders", "stock"], start=1):
        draft.append("resource", {"name": name, "units": 1})
        key = f"{first_step(draft)}.holds_for.{name}"
        draft.set({key: time(1 / draft.limit_hz())})
        draft.sizes[name] = f"resource.{name}.units"
        draft.uncertain.append(key)
        draft.names[name] = f"table {number}"


@feature(Stage.LIMIT, lambda draft: draft.agents_per_client == 1)
def pool(draft: Draft) -> None:
    sandbox = {"name": "sandbox", "units": math.ceil(draft.busy_s / draft.results * draft.limit_hz())}
    draft.set(
        {
            "resource": [sandbox, *(draft.scenario.get("resource") or [])],
            f"{first_step(draft)}.holds": ["sandbox"],
        }
    )
    draft.sizes["sandbox"] = "resource.sandbox.units"
    draft.uncertain.append("resource.sandbox.units")
    draft.names["sandbox"] = draft.rng.choice(["hub", "agents", "provider", "table 3"])


@feature(Stage.LIMIT)
def admission(draft: Draft) -> None:
    key = "admission.max_in_progress"
    draft.set({key: math.ceil(draft.busy_s * draft.limit_hz())})
    draft.sizes["admission"] = key
    draft.protective.add(key)


@feature(Stage.LIMIT, lambda draft: draft.strategy == "work_queue")
def lease(draft: Draft) -> None:
    key = "topology.coordination.work_queue.lease"
    draft.set({key: time(draft.rng.choice([1.5, 3]) * draft.busy_s / draft.results)})
    draft.harms["a short lease"] = {key: None}
    draft.uncertain.append(key)


# Requirements, faults and ranges


@feature(Stage.EVENT, lambda draft: not draft.has("workload.backlog"))
def latency_target(draft: Draft) -> None:
    requirements = [f"p95 task latency <= {time(5 * draft.busy_s)}"]
    draft.set({"ceiling.requirements": requirements + ["peak utilization <= 90 %"] * draft.rng.randint(0, 1)})


def has_no_fault(draft: Draft) -> bool:
    return not draft.has("fault") and not draft.has("workload.backlog")


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and draft.strategy == "hub")
def hub_outage(draft: Draft) -> None:
    draft.add_fault("an outage of the hub", of="hub", duration="30 s", keeps_work=draft.rng.random() < 0.5)


@feature(Stage.EVENT, has_no_fault)
def one_agent_down(draft: Draft) -> None:
    draft.add_fault("one crashed agent", of="agent 3", duration=time(draft.window_s / 2))
    draft.small_harms.add("one crashed agent")


@feature(
    Stage.EVENT,
    lambda draft: has_no_fault(draft) and draft.arrivals != "closed" and draft.strategy != "independent",
)
def agents_lost(draft: Draft) -> None:
    draft.add_fault("the loss of some agents", of="agents", share="10 %")


def add_ranges(draft: Draft, count: int) -> None:
    first = draft.rng.randint(0, len(draft.uncertain) - count)
    for key in draft.uncertain[first : first + count]:  # Neighbors often describe the same resource.
        value = draft.scenario.get(key)
        lower, upper = draft.rng.choice([(0.5, 2), (0.7, 1.5), (0.4, 1), (1, 2.5)])
        draft.append("range", {"key": key, "from": scaled(value, lower), "to": scaled(value, upper)})


@feature(Stage.EVENT, lambda draft: draft.uncertain and not draft.has("range"))
def one_range(draft: Draft) -> None:
    add_ranges(draft, 1)


@feature(Stage.EVENT, lambda draft: len(draft.uncertain) > 1 and not draft.has("range"))
def two_ranges(draft: Draft) -> None:
    add_ranges(draft, 2)
