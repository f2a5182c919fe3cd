"""The features of failures: silence, takeover, reconnects, stalls and partitions."""

from __future__ import annotations

from draft import Draft, Stage, feature
from features import has_no_fault
from scenario import time


def add_takeover(draft: Draft) -> None:
    draft.set({"topology.takeover": time(draft.rng.choice([15, 30]))})
    if draft.hub:
        draft.set({f"{draft.hub}.heartbeat_interval": "5 s"})


@feature(Stage.WORK, lambda draft: draft.strategy == "peer")
def forwards(draft: Draft) -> None:
    draft.set({"topology.coordination.peer.forwards": draft.rng.choice([1, 3])})


@feature(Stage.EVENT, has_no_fault)
def agent_taken_over(draft: Draft) -> None:
    add_takeover(draft)
    draft.add_fault("one crashed agent", of="agent 3", duration=time(draft.window_s / 2))
    draft.small_harms.add("one crashed agent")


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and draft.strategy == "hub")
def hub_restart(draft: Draft) -> None:
    add_takeover(draft)
    draft.set({f"{draft.hub}.connect": "50 ms", "topology.grace": draft.rng.choice([None, "30 s"])})
    draft.set({"topology.transport.retry": {"timeout": "1 s", "max_delay": "20 s", "jitter": 0.5}})
    draft.add_fault("a restart of the hub", of="hub", duration="40 s", keeps_work=True)


@feature(Stage.EVENT, lambda draft: not draft.has("topology.takeover") and draft.hub)
def heartbeats(draft: Draft) -> None:
    add_takeover(draft)
    draft.set({f"{draft.hub}.connect": draft.rng.choice(["20 ms", "500 ms"])})


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and draft.strategy == "sharded_hub")
def shard_down(draft: Draft) -> None:
    add_takeover(draft)
    draft.add_fault("the loss of a shard", of="shard 1", duration=time(draft.window_s / 3), keeps_work=True)


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and (draft.has("provider") or draft.has("model")))
def model_stall(draft: Draft) -> None:
    draft.add_fault("a stall of the model", of="provider", duration=time(2 * draft.call_s), keeps_work=True)


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and draft.has("topology.database"))
def database_stall(draft: Draft) -> None:
    draft.add_fault("a stall of the database", of="database", duration="10 s", keeps_work=True)


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and draft.has("topology.learning"))
def partition(draft: Draft) -> None:
    draft.add_fault("a partition", of="agents", share="20 %", cut_off=True, duration="30 s")


@feature(Stage.EVENT, lambda draft: has_no_fault(draft) and draft.has("model"))
def required_recovery(draft: Draft) -> None:
    draft.set({"recovery": {"of": "provider", "stall": "1 min"}})
