"""Tenants, timeouts, hedges and the quota of a tool."""

from __future__ import annotations

import math

from draft import Draft, Stage, Twin, feature
from features import SOLVE, drop_solve, is_single_call
from scenario import Table, rounded, time


def take_call(draft: Draft) -> Table:
    """Replaces the task's duration with a model call of that duration."""
    call = {"call": "provider", "time": draft.scenario.get(SOLVE)}
    drop_solve(draft)
    return call


@feature(Stage.WORK, lambda draft: draft.has(SOLVE) and is_single_call(draft) and draft.arrivals != "closed")
def tenants(draft: Draft) -> None:
    bulk: Table = {"name": "bulk", "share": 4}
    if draft.rng.random() < 0.5:
        bulk["max_in_progress"] = math.ceil(draft.busy_s * draft.limit_hz())
        key = "workload.kind.bulk.max_in_progress"
        draft.sizes[r"admission \(bulk"] = key
        draft.protective.add(key)
    draft.set({"workload.kind": [bulk, {"name": "chat", "share": 1}], "workload.fair": True})


@feature(Stage.SHAPE)
def hedged_call(draft: Draft) -> None:
    call = take_call(draft)
    hedge = {"do": [{"tool": "wait", "time": time(2 * draft.call_s)}, call]}
    draft.calls = 1.1
    draft.tool_s = -0.2 * draft.call_s
    draft.append("body", {"name": "agent", "do": [{"quorum": 1, "parallel": [call, hedge]}]})


@feature(Stage.SHAPE)
def tool_that_hangs(draft: Draft) -> None:
    call, draft.tool_s = take_call(draft), 1
    usual: dict[str, object] = {"tool": "build", "time": "1 s", "weight": 499}
    tools = [usual, {**usual, "time": "1 h", "weight": 1}]
    limit = time(4 * draft.call_s)
    draft.append("body", {"name": "agent", "do": [call, {"one_of": tools, "timeout": limit}]})
    inside = [{**tool, "timeout": limit} for tool in tools]
    draft.twins.append(Twin("the timeout in each tool", {"body.do": [call, {"one_of": inside}]}))


@feature(Stage.LIMIT, lambda draft: len(draft.scenario.get("body") or []) == 1 and not draft.has("quota"))
def quota_of_tool(draft: Draft) -> None:
    search = {"tool": "lookup", "time": "100 ms", "quota": "lookups"}
    draft.set({"body.do": [*draft.scenario.get("body")[0]["do"], search]})
    draft.twins.clear()
    limit = max(2, round(rounded(60 * draft.limit_hz())))
    draft.append("quota", {"name": "lookups", "counts": "requests", "per": "1 min", "limit": limit})
    draft.sizes["lookups"] = "quota.lookups.limit"
    draft.uncertain.append("quota.lookups.limit")
