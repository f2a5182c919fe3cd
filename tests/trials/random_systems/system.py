"""What describes a random system: its work, its limits, and the traits that set them."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Generator
from dataclasses import dataclass, field, replace
from random import Random
from statistics import fmean
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    from random_systems.simulation import Run
    from simulator.spans import Attributes, Span
    from simulator.world import Event

Process = Generator[Any, Any, bool]  # yields seconds or events, and returns whether it succeeded

POPULATION = 3000  # requests are drawn from this many, so their mean demand is known exactly
DAY_SECONDS_MIN = 3600  # the shortest compressed day
POOLED_TOOL = "run_query"


class Call(NamedTuple):
    input: int  # includes `cached`
    output: int
    cached: int
    seconds: float
    canceled: Event | None = None  # after this event, a rejected call is not retried

    def is_canceled(self) -> bool:
        return self.canceled is not None and self.canceled.is_done


class Tool(NamedTuple):
    name: str
    seconds: float


class Agent(NamedTuple):
    name: str
    steps: tuple[Step, ...]


class Parallel(NamedTuple):
    steps: tuple[Step, ...]


Step = Call | Tool | Agent | Parallel


class Period(NamedTuple):
    """A part of the day."""

    start: float = 0.0  # as a share of the day
    end: float = 1.0
    rate: float = 1.0  # as a share of the peak rate
    slowdown: float = 1.0  # of the model
    heavy: float = 0.0  # share of heavy requests


class Demand(NamedTuple):
    """What a request of one period needs if nothing waits."""

    used: dict[str, float]  # of each limit, on average
    latencies: list[float]


@dataclass
class System:
    """The traits fill in these fields. A load is in users, or without `think` in requests/s at the peak."""

    seed: int
    labels: list[str] = field(default_factory=list)
    traits: list[Trait] = field(default_factory=list)
    # The work
    draw_work: Callable[[Random, bool], Agent] = lambda rng, is_heavy: Agent("idle", ())
    periods: tuple[Period, ...] = (Period(),)
    think: float | None = None
    # The limits are "model" (calls at once), "pool", "workers", "requests" and "tokens" (per minute).
    slack: dict[str, float] = field(default_factory=dict)  # room in each, relative to the tightest
    throughput: float = 1.0  # roughly what the tightest limit allows, in requests/s
    model_wait: str = "inside"  # a call waits "inside" its span or "before" it, or is "refused"
    replicas: tuple[float, ...] = (1.0,)  # share of the requests of each; they split the limit "model" evenly
    provider: str = "mistral_ai"
    model: str = "mistral-large-latest"
    max_tokens: int | None = None
    cached_share: float = 0.0
    token_rule: str = "plain"  # or "charges max_tokens" or "exempts cache reads"
    has_sdk_retries: bool = False
    backoffs: tuple[float, ...] = (1, 2, 4, 8, 16, 32, 60)
    is_load_dependent: bool = (
        False  # whether waiting adds work or failures, so that no formula gives the truth
    )
    # The recording
    job_columns: tuple[str, ...] = ()  # empty for spans
    has_http_root: bool = False
    user_key: str = "user.id"
    recorded_share: float = 0.5  # of the capacity
    recorded_requests: int = 1000
    kept_share: float = 1.0  # of the traces
    has_sampling_rate: bool = True  # whether sampled spans state it
    records_start: bool = False
    # The question
    is_told: bool = False
    scale: float = 1.0
    p95_factor: float | None = None  # the limit on p95, as a multiple of the p95 without waits
    # Set by `settle`
    works: dict[float, list[Agent]] = field(default_factory=dict)  # by share of heavy requests
    demands: list[Demand] = field(default_factory=list)  # by period
    sizes: dict[str, int] = field(default_factory=dict)
    today: float = 0.0
    day: float = math.inf
    p95_max: float | None = None

    def rng(self, purpose: str) -> Random:
        """Each purpose has its own stream, so a new trait leaves the others as they are."""
        return Random(f"{self.seed} {purpose}")

    def supply(self, limit: str) -> float:
        """What a limit offers per second. The busiest replica fills first."""
        if limit in ("requests", "tokens"):
            return self.sizes[limit] / 60
        return self.sizes[limit] / (len(self.replicas) * max(self.replicas) if limit == "model" else 1)

    def rate(self, load: float, period: int, latency: float | None = None) -> float:
        """Requests per second. Users send less if their requests take longer than without waits."""
        if self.think is None:
            return load * self.periods[period].rate
        return load / (self.think + (latency or fmean(self.demands[period].latencies)))

    def offered(self, limit: str, load: float) -> list[float]:
        """The utilization in each period if nothing waited."""
        return [self.rate(load, i) * d.used[limit] / self.supply(limit) for i, d in enumerate(self.demands)]

    def capacity(self, limit: str | None = None) -> float:
        """The load that fills a limit, or else the tightest one, in the worst period."""
        return min(
            (1 / max(self.offered(k, 1)) for k in ([limit] if limit else self.sizes)), default=math.inf
        )

    def over_day(self, values: list[float]) -> float:
        return sum(value * (p.end - p.start) for value, p in zip(values, self.periods, strict=True))

    def mean_rate(self, load: float) -> float:
        """Roughly the requests per second over a day."""
        served = load if self.think is None else min(load, self.capacity())
        return self.over_day([self.rate(served, i) for i in range(len(self.periods))])

    def free_p95(self) -> float:
        """The p95 latency over a day if nothing waits."""
        weights = [self.rate(1, i) * (p.end - p.start) for i, p in enumerate(self.periods)]
        left = 0.05 * POPULATION * sum(weights)
        weighted = [(x, w) for d, w in zip(self.demands, weights, strict=True) for x in d.latencies]
        return next(x for x, weight in sorted(weighted, reverse=True) if (left := left - weight) < 0)

    def without(self, limits: list[str]) -> System:
        return replace(self, sizes={k: size for k, size in self.sizes.items() if k not in limits})


@dataclass
class Request:
    work: Agent
    period: int
    replica: int
    user: int | None
    start: float
    latency: float = math.inf
    is_ok: bool = True
    attrs: Attributes = field(default_factory=dict)  # of the root span
    used: dict[str, float] = field(default_factory=lambda: defaultdict(float))


class Trait:
    """One property of a system. Override only what it needs. It must leave evidence in the recording."""

    name = ""  # a trait with a name makes a system not plain
    chance = 1.0  # among the systems that it fits

    def fits(self, system: System) -> bool:
        return True

    def draw(self, system: System, rng: Random) -> None:
        """Sets fields of the system, and of the trait itself."""

    def start(self, run: Run) -> None:
        """Starts background processes while the system is recorded."""

    def begin(self, run: Run, request: Request) -> None:
        """Changes a request as it arrives."""

    def call(self, run: Run, call: Call, send: Callable[[Call], Process]) -> Process:
        """Makes a model call. It may add work under load, but not save any."""
        return send(call)

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        """Returns the spans that reach the file. A span may be in the list twice, so change copies."""
        return spans
