"""The features of a whole product: pools with prices and timetables, streams of kinds, and attempts."""

from __future__ import annotations

import math

from draft import Draft, Stage, Twin, feature
from features import SOLVE, STEPS, drop_solve, first_step, has_no_fault, is_single_call
from features_of_limits import has_no_calls
from scenario import Table, rounded, time

DAY_S = 86_400
KINDS = "workload.kind"
LEASE = "topology.coordination.work_queue.lease"
WORKERS = "resource.workers"


def is_open(draft: Draft) -> bool:
    return draft.arrivals != "closed"


def can_hold(draft: Draft) -> bool:
    return draft.agents_per_client == 1 and not draft.has(f"{first_step(draft)}.holds")


def hold_workers(draft: Draft, extra_s: float = 0, slots: int = 1) -> int:
    """Adds the priced resource `workers`, which a task occupies `extra_s` beyond its work. Returns its machines."""
    count = math.ceil((draft.busy_s / draft.results + extra_s) * draft.limit_hz() / slots)
    draft.append("resource", {"name": "workers", "units": count * slots, "price_per_hour": 0.2})
    draft.set({f"{first_step(draft)}.holds": ["workers"]})
    return count


def scaling(draft: Draft, least: int) -> Table:
    draft.settle_s = max(draft.settle_s, 20 * draft.call_s)
    return {
        "least": least,
        "start": time(draft.rng.choice([1, 4]) * draft.call_s),
        "every": time(draft.call_s),
        "stop_after": time(10 * draft.call_s),
        "jobs_per_agent": draft.rng.choice([0.7, 1]),
    }


# Pools


@feature(Stage.WORK)
def priced_agents(draft: Draft) -> None:
    draft.set({"agent.price_per_hour": 0.5})
    draft.twins.append(Twin("another price", {"agent.price_per_hour": 5}))


@feature(Stage.WORK, lambda draft: is_open(draft) and draft.strategy in ("hub", "work_queue"))
def scaled_agents(draft: Draft) -> None:
    draft.set({"agent.scaling": scaling(draft, 2), "agent.price_per_hour": 0.5})
    if draft.hub and draft.has(STEPS):
        draft.set({"topology.assignment": "any_idle"})
        draft.switches.pop("assignment", None)


@feature(Stage.LIMIT, can_hold)
def scaled_resource(draft: Draft) -> None:
    slots = draft.rng.choice([1, 1, 2, 4])
    count = hold_workers(draft, slots=slots)
    least = draft.rng.choice([0, 1, count])
    draft.set({f"{WORKERS}.scaling": {**scaling(draft, least), "slots": slots}})
    if least == count:
        draft.twins.append(Twin("a fixed pool", {f"{WORKERS}.scaling": None}))
    if slots == 1:  # The laws change a size by any amount, but it must be a multiple of the slots.
        draft.sizes["workers"] = f"{WORKERS}.units"


@feature(Stage.LIMIT, has_no_calls)
def scaled_model(draft: Draft) -> None:
    count = math.ceil(draft.calls * draft.call_s * draft.limit_hz())
    pool = {"concurrency": count, "price_per_hour": 2, "scaling": scaling(draft, 1)}
    draft.append("model", {"name": "llm", **pool})
    draft.sizes[r"\(calls"] = "model.llm.concurrency"
    draft.uncertain.append("model.llm.concurrency")


@feature(Stage.LIMIT, can_hold)
def kept_units(draft: Draft) -> None:
    keep_s, start_s = draft.rng.choice([0.5, 2]) * draft.call_s, draft.rng.choice([0, 0.5]) * draft.call_s
    hold_workers(draft, keep_s + start_s)
    draft.set({f"{WORKERS}.keep_for": time(keep_s), f"{WORKERS}.start": time(start_s) if start_s else None})
    if not draft.has("session") and not draft.has("workload.backlog") and draft.rng.random() < 0.5:
        draft.set({"session.mean_turns": 3})
        draft.settle_s = max(draft.settle_s, 12 * draft.cycle_s)
    draft.sizes["workers"] = f"{WORKERS}.units"
    draft.uncertain += [f"{WORKERS}.units", f"{WORKERS}.keep_for"]


@feature(Stage.SHAPE, is_open)
def timetable(draft: Draft) -> None:
    """Tasks are long and rare, so that whole days are cheap. Polls and heartbeats would not be."""
    draft.call_s = 1200
    draft.settle_s = DAY_S
    draft.is_scheduled = True
    draft.excluded += ["topology.takeover", "topology.coordination.work_queue", "workload.phase", "session"]
    draft.set({SOLVE: draft.varying(draft.call_s)})
    count = hold_workers(draft)
    hours = {"0 h": count, "8 h": 2 * count, "18 h": count + 1}
    if draft.rng.random() < 0.5:
        draft.set({f"{WORKERS}.units": hours})
    else:
        least = {"8 h": count, "18 h": 0}
        draft.set({f"{WORKERS}.scaling": {**scaling(draft, 0), "least": least}})


# Streams


def can_add_stream(draft: Draft) -> bool:
    is_plain = not (draft.has("body") or draft.has(STEPS) or draft.has("workload.backlog"))
    return is_plain and draft.has(SOLVE) and draft.arrivals != "per_agent"


def add_stream(draft: Draft, kind: Table) -> None:
    """The other kinds, such as tenants, keep the scenario's arrivals."""
    draft.is_planned = False  # `plan --users` needs a single stream.
    draft.set({KINDS: [*(draft.scenario.get(KINDS) or [{"name": "main", "share": 1}]), kind]})


@feature(Stage.LIMIT, can_add_stream)
def own_stream(draft: Draft) -> None:
    arrivals = {"poisson": {"rate": f"{rounded(6 * draft.hz):g} /min"}}
    kind: Table = {"name": "side", "arrivals": arrivals}
    if not draft.has("workload.phase") and draft.rng.random() < 0.5:
        kind["phase"] = [{"duration": time(draft.window_s / 4), "load": load} for load in (0.3, 1)]
        draft.is_scheduled = True
    add_stream(draft, kind)


@feature(Stage.LIMIT, lambda draft: can_add_stream(draft) and not draft.has("workload.phase"))
def scheduled_batch(draft: Draft) -> None:
    draft.is_scheduled = True
    every_s = rounded(draft.window_s / 2)
    count = math.ceil(draft.hz * every_s / 20)
    bursts = {"count": count, "every": time(every_s), "at": time(every_s / 4)}
    kind: Table = {"name": "batch", "arrivals": {"bursts": bursts}, "max_in_progress": math.ceil(count / 8)}
    add_stream(draft, kind | draft.rng.choice([{}, {"priority": 1}]))


@feature(Stage.SHAPE)
def duration_from_tokens(draft: Draft) -> None:
    drop_solve(draft)
    draft.set({"workload.tokens": {"base": time(draft.call_s / 2), "per_output": time(draft.call_s / 400)}})
    draft.append("body", {"name": "agent", "do": [{"call": "llm", "input": 1000, "output": 200}]})
    count = math.ceil(draft.call_s * draft.limit_hz())
    draft.append("model", {"name": "llm", "concurrency": count, "latency_cv": 0.4, "price_per_hour": 2})
    draft.sizes[r"\(calls"] = "model.llm.concurrency"
    draft.uncertain.append("model.llm.concurrency")


# Attempts


def limit_attempts(draft: Draft) -> None:
    draft.set({"workload.task.max_attempts": draft.rng.choice([2, 3])})
    draft.set({"workload.task.repeat_duration": draft.rng.choice(["same", "new"])})


@feature(Stage.LIMIT, lambda draft: draft.strategy == "work_queue" and not draft.has(LEASE))
def attempts_after_leases(draft: Draft) -> None:
    """The lease is no harm: a copy with a new duration can rightly end first."""
    draft.set({LEASE: time(2 * draft.busy_s / draft.results)})
    limit_attempts(draft)


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and is_single_call(draft))
def attempts_after_crashes(draft: Draft) -> None:
    draft.set({"topology.takeover": time(3 * draft.call_s)})
    if draft.hub:
        draft.set({f"{draft.hub}.heartbeat_interval": time(draft.call_s)})
    draft.append("fault", {"of": "agents", "mtbf": time(2 * draft.window_s), "mttr": time(draft.busy_s)})
    draft.harms["crashing agents"] = {"fault": None}
    limit_attempts(draft)


@feature(Stage.EVENT, lambda draft: draft.has("record"))
def attempts_after_conflicts(draft: Draft) -> None:
    limit_attempts(draft)
