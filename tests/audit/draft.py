"""Composes a scenario from a base and a few features, and records what the laws may do with it."""

from __future__ import annotations

from dataclasses import dataclass, field
from enum import IntEnum
from typing import TYPE_CHECKING, Any

from scenario import Changes, Scenario, Table, rounded, time

if TYPE_CHECKING:
    import random
    from collections.abc import Callable, Sequence

STRATEGIES = ("hub",) * 6 + (
    "independent",
    "peer",
    "work_queue",
    "work_queue",
    "sharded_hub",
    "hierarchy",
    "event_spine",
)
HUB_KEYS = {
    "hub": "topology.coordination.hub",
    "sharded_hub": "topology.coordination.sharded_hub.hub",
    "hierarchy": "topology.coordination.hierarchy.hub",
}
WINDOW_CYCLES = 25
WARM_UP_CYCLES = 8


class Stage(IntEnum):
    """The order in which features apply."""

    SHAPE = 0  # What a task does. A scenario has at most one.
    WORK = 1  # Other changes of the demand.
    LIMIT = 2  # Resources, which are sized for that demand.
    EVENT = 3  # Faults and ranges, which refer to the rest.


@dataclass(frozen=True)
class Twin:
    """Another way to state the same system, or with `hub_only`, the same work of the hub."""

    label: str
    changes: Changes
    hub_only: bool = False
    excuse: str | None = None  # The `key` of a note `ignored_feature` that admits the difference.


@dataclass
class Draft:
    """A scenario while it is composed."""

    rng: random.Random
    strategy: str
    arrivals: str  # "closed", "per_agent", or "total", for which the answer is the agents needed
    agents: int  # The intended ceiling, roughly.
    call_s: float
    think_s: float
    occupancy: float  # With open arrivals: the intended utilization of the agents.
    is_planned: bool  # Whether `plan` is compared with `find`, or else `run`.
    scenario: Scenario = field(default_factory=Scenario)
    features: list[str] = field(default_factory=list)
    # The demand of one task, from which limits are sized.
    calls: float = 1
    results: float = 1
    tool_s: float = 0
    agents_per_client: int = 1
    settle_s: float = 0  # The least warm-up.
    limit_count: int = 0
    excluded: list[str] = field(default_factory=list)  # Keys with which its runs would be too costly.
    # What the laws use.
    sizes: dict[str, str] = field(
        default_factory=dict
    )  # A pattern for a queue's name → the key that sizes it.
    is_scheduled: bool = False  # Whether a timetable or a kind's stream changes over time.
    protective: set[str] = field(default_factory=set)  # Sizes of which more can rightly hurt.
    uncertain: list[str] = field(default_factory=list)  # Keys for which a user might state a range.
    defaults: dict[str, Any] = field(default_factory=dict)  # An unset key → twice its default.
    names: dict[str, str] = field(default_factory=dict)  # A name → one that resembles another.
    twins: list[Twin] = field(default_factory=list)
    harms: dict[str, Changes] = field(default_factory=dict)  # A harm → the changes that remove it.
    small_harms: set[str] = field(default_factory=set)  # Those that touch a single agent.
    switches: dict[str, Changes] = field(default_factory=dict)  # A key's name → the changes that flip it.

    @property
    def hub(self) -> str | None:
        """The table with the keys of a hub."""
        return HUB_KEYS.get(self.strategy)

    @property
    def busy_s(self) -> float:
        return self.calls * self.call_s + self.tool_s

    @property
    def cycle_s(self) -> float:
        return self.busy_s + (self.think_s if self.arrivals == "closed" else 0)

    @property
    def hz(self) -> float:
        """The tasks per second at the intended ceiling."""
        if self.arrivals == "closed":
            return self.agents / self.agents_per_client / self.cycle_s
        return self.agents * self.occupancy / self.busy_s / self.agents_per_client

    @property
    def warm_up_s(self) -> float:
        return 60 * round(max(WARM_UP_CYCLES * self.cycle_s, self.settle_s, 120) / 60)

    @property
    def window_s(self) -> float:
        return 60 * round(max(WINDOW_CYCLES * self.cycle_s, 2 * self.settle_s, 300) / 60)

    def limit_hz(self) -> float:
        """The tasks per second at which a new limit should saturate. The first one sets the ceiling."""
        self.limit_count += 1
        if self.arrivals == "total":
            return self.hz * self.rng.uniform(1.6, 3)
        return self.hz * (1.25 if self.limit_count == 1 else self.rng.uniform(0.9, 3))

    def has(self, key: str) -> bool:
        return self.scenario.get(key) is not None

    def set(self, changes: Changes) -> None:
        self.scenario = self.scenario.changed(changes)

    def append(self, key: str, table: Table) -> None:
        self.set({key: [*(self.scenario.get(key) or []), table]})

    def varying(self, seconds: float) -> Table:
        return {"lognormal": {"mean": time(seconds), "cv": self.rng.choice([0.5, 1.0])}}

    def add_fault(self, label: str, **keys: Any) -> None:
        """Adds a fault that begins a third into the window."""
        self.append("fault", {"at": time(self.warm_up_s + self.window_s / 3), **keys})
        self.harms[label] = {"fault": None}


@dataclass(frozen=True)
class Feature:
    name: str
    stage: Stage
    fits: Callable[[Draft], object]
    apply: Callable[[Draft], None]


def feature(
    stage: Stage, fits: Callable[[Draft], object] = lambda _: True
) -> Callable[[Callable[[Draft], None]], Feature]:
    """Turns a function that changes a draft into a feature. It is drawn only for drafts that it `fits`."""
    return lambda apply: Feature(apply.__name__, stage, fits, apply)


def compose(rng: random.Random, features: Sequence[Feature], required: Sequence[Feature]) -> Draft | None:
    """A base with two to four features, including one of any `required`. `None` if they do not fit together."""
    chosen = rng.sample(required, 1) if required else []
    draft = _base(rng)
    wanted = rng.randint(2, 4)
    chosen += rng.sample([one for one in features if one not in chosen], wanted + 2 - len(chosen))
    if sum(one.stage == Stage.SHAPE for one in chosen) > 1:
        return None
    for stage in Stage:
        if stage == Stage.EVENT:
            _complete(draft)
            # A feature may have removed the key of an earlier one.
            draft.uncertain = [key for key in draft.uncertain if draft.scenario.get(key) is not None]
        for one in chosen:
            if one.stage == stage and one.fits(draft):
                one.apply(draft)
                draft.features.append(one.name)
    has_required = not required or chosen[0].name in draft.features
    has_ceiling = draft.limit_count > 0 or draft.arrivals == "total"
    is_cheap = not any(map(draft.has, draft.excluded))
    return draft if len(draft.features) == wanted and has_required and has_ceiling and is_cheap else None


def _base(rng: random.Random) -> Draft:
    draft = Draft(
        rng,
        strategy=rng.choice(STRATEGIES),
        arrivals=rng.choice(["closed"] * 3 + ["per_agent"] * 2 + ["total"]),
        agents=rng.choice([20, 25, 30, 40]),
        call_s=rng.choice([2, 3, 5, 8]),
        think_s=rng.choice([0, 2, 10, 20]),
        occupancy=rng.uniform(0.25, 0.45),
        is_planned=rng.random() < 0.5,
    )
    if draft.arrivals == "total":
        draft.occupancy = 0.8
    draft.set({"agents": [], "replicates": 3, "duration": "", "warm_up": ""})
    draft.set({"workload.task.solve": draft.varying(draft.call_s)})
    draft.set({"topology": [{"name": "app", "coordination": {draft.strategy: {}}}]})
    draft.uncertain.append("workload.task.solve.lognormal.mean")
    return draft


def _complete(draft: Draft) -> None:
    """Adds what depends on all of the demand: the hub's work, the arrivals and the length of a run."""
    if draft.hub:
        _size_hub(draft)
    if draft.arrivals == "closed" and draft.think_s:
        draft.set({"workload.arrivals.closed.think": {"exponential": {"mean": time(draft.think_s)}}})
        draft.uncertain.append("workload.arrivals.closed.think.exponential.mean")
    if draft.arrivals == "closed" and draft.agents_per_client > 1:
        draft.set({"workload.arrivals.closed.agents_per_client": draft.agents_per_client})
    process = "gamma" if draft.has("workload.arrivals.gamma") else "poisson"
    if draft.arrivals == "per_agent":
        draft.set(
            {f"workload.arrivals.{process}.rate_per_agent": f"{rounded(60 * draft.hz / draft.agents):g} /min"}
        )
    if draft.arrivals == "total" and not draft.has("workload.backlog"):
        draft.set({f"workload.arrivals.{process}.rate": f"{rounded(60 * draft.hz):g} /min"})
    counts = draft.rng.choice([[draft.agents // 2], [draft.agents // 2, 2 * draft.agents]])
    draft.set({"agents": [2 * draft.agents] if draft.arrivals == "total" else counts})
    draft.set(
        {
            "warm_up": f"{draft.warm_up_s / 60:g} min",
            "duration": f"{(draft.warm_up_s + draft.window_s) / 60:g} min",
        }
    )
    if draft.has("workload.backlog"):
        draft.set({"warm_up": None, "duration": None})
    draft.set({"ceiling.precision": "5 %", "ceiling.agents_max": 500, "ceiling.events_max": 2_000_000})


def _size_hub(draft: Draft) -> None:
    cores = f"{draft.hub}.cores"
    if not draft.has(cores):
        draft.set({cores: 1})
    draft.sizes[r"(hub|shard|leaf)( \d+)? CPU"] = cores
    if not (
        draft.has("workload.result.preset")
        or draft.has("workload.result.cpu")
        or draft.has(f"{draft.hub}.result")
    ):
        hubs = 1 if draft.strategy == "hub" else 4
        draft.set(
            {"workload.result.cpu": time(hubs * draft.scenario.get(cores) / draft.limit_hz() / draft.results)}
        )
        draft.uncertain.append("workload.result.cpu")
    if draft.strategy == "hub" and not draft.has("topology.learning.hub_memory"):
        shard = {"sharded_hub": {"shards": 1, "hub": draft.scenario.get("topology.coordination.hub")}}
        draft.twins.append(Twin("a single shard", {"topology.coordination": shard}))
