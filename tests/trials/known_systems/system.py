"""What all synthetic systems share: their truths, their load, and the spans of agents, models and tools."""

from abc import ABC, abstractmethod
from dataclasses import dataclass
from pathlib import Path
from typing import ClassVar, NamedTuple

from simulator.resources import Slots
from simulator.spans import INTERNAL, Attributes, Span, otlp
from simulator.world import Process, World

WARM_UP_S = 400
RECORDED_REQUESTS = 1500
CEILING_RATIO = 0.8

# The load of each recording as a fraction of the capacity, and its day, which is also part of its seed.
LOADS = {"low": (1 / 3, 0), "high": (0.9, 2), "over": (1.1, 3)}


class Limit(NamedTuple):
    """A limit. Its kind is `slots` (of a provider, a pool, workers or cores) or the name of a quota."""

    kind: str
    value: float


@dataclass(frozen=True)
class Truth:
    """What is known about a system. Loads are requests per second, or users if the system is closed."""

    capacity: float  # exact: the limit divided by the mean demand of a request
    p95_s: float  # simulated, at 2/3 of the capacity
    limits: tuple[Limit, ...]  # the bottleneck comes first
    given: tuple[str, ...]  # the arguments with which a user states the limits
    simulated_capacity: float | None = None  # if set, loads are fractions of this value
    p95_tolerance_ratio: float = 0.1
    cycle_s: float | None = (
        None  # closed systems only: the mean think time plus the mean latency without waiting
    )

    def load(self, ratio: float) -> float:
        """Return the load at a fraction of the capacity."""
        load = (self.simulated_capacity or self.capacity) * ratio
        return round(load) if self.cycle_s else load


class Model(NamedTuple):
    """A model and its speed."""

    name: str = "large-1"
    base_s: float = 0.4
    output_token_s: float = 0.015
    input_token_s: float = 2e-5

    def mean_s(self, input_tokens: float, output_tokens: float) -> float:
        """Return the mean duration of a call."""
        return self.base_s + self.output_token_s * output_tokens + self.input_token_s * input_tokens


LARGE = Model()


def settings(*assignments: str) -> tuple[str, ...]:
    """Put `--set` before each assignment."""
    return tuple(argument for assignment in assignments for argument in ("--set", assignment))


class System(ABC):
    """An agent application in the simulator."""

    name: ClassVar[str]
    truth: ClassVar[Truth]

    def __init__(self, world: World) -> None:
        self.world = world
        self.latencies_s: list[float] = []  # of the successful requests that started after the warm-up

    @classmethod
    def record(cls, path: Path, load_name: str, seed: int) -> None:
        """Write a recording at one of `LOADS`."""
        ratio, day = LOADS[load_name]
        world = World(10 * seed + day, is_recording=True)
        cls(world).simulate(cls.truth.load(ratio), RECORDED_REQUESTS)
        path.write_text(otlp(world.whole_traces(WARM_UP_S), day))

    def simulate(self, load: float, request_count: int) -> None:
        """Run the warm-up, and then long enough for about `request_count` arrivals."""
        rate_hz = load / (self.truth.cycle_s or 1)
        self.world.start(self.arrivals(load))
        self.world.run(WARM_UP_S + request_count / rate_hz)

    def arrivals(self, load: float) -> Process:
        """Submit Poisson arrivals."""
        while True:
            yield self.world.random.expovariate(load)
            self.world.start(self.timed(self.request()))

    @abstractmethod
    def request(self) -> Process:
        """Serve one request. Return False if it fails."""

    @abstractmethod
    def utilization(self) -> float:
        """Return the utilization of the bottleneck."""

    def timed(self, request: Process) -> Process:
        """Serve a request, and measure its latency."""
        started_at = self.world.now
        outcome = yield from request
        if outcome is not False and started_at > WARM_UP_S:
            self.latencies_s.append(self.world.now - started_at)

    def open_workflow(self, name: str) -> Span:
        """Start the root span of a workflow."""
        attributes: Attributes = {"gen_ai.operation.name": "invoke_workflow", "gen_ai.workflow.name": name}
        return self.world.open(f"invoke_workflow {name}", None, INTERNAL, attributes)

    def open_chat(self, parent: Span, model: Model = LARGE) -> Span:
        """Start the span of a model call."""
        return self.world.open_chat(parent, "openai", model.name)

    def close_chat(self, span: Span, input_tokens: int, output_tokens: int, cached_tokens: int = 0) -> None:
        """End the span of a model call. `input_tokens` excludes the cached ones, and the span includes them."""
        usage: Attributes = {
            "gen_ai.usage.input_tokens": input_tokens + cached_tokens,
            "gen_ai.usage.output_tokens": output_tokens,
        }
        if cached_tokens:
            usage["gen_ai.usage.cache_read.input_tokens"] = cached_tokens
        self.world.close(span, usage)

    def call_s(self, input_tokens: int, output_tokens: int, model: Model = LARGE) -> float:
        """Draw the duration of a model call."""
        return model.mean_s(input_tokens, output_tokens) * self.world.lognormal(1, 0.15)

    def chat(
        self,
        parent: Span,
        slots: Slots | None,
        input_tokens: int,
        output_tokens: int,
        *,
        model: Model = LARGE,
        cached_tokens: int = 0,
    ) -> Process:
        """Call a model. The wait for one of `slots` lies inside the span."""
        span = self.open_chat(parent, model)
        yield from self.hold(slots, self.call_s(input_tokens, output_tokens, model))
        self.close_chat(span, input_tokens, output_tokens, cached_tokens)

    def failed_chat(self, parent: Span, status: int, model: Model = LARGE) -> Process:
        """Make a model call that ends in an HTTP error after about 80 ms."""
        span = self.open_chat(parent, model)
        yield self.world.lognormal(0.08, 0.3)
        self.world.close(span, {"http.response.status_code": status}, str(status))

    def tool(self, parent: Span, name: str, duration_s: float, slots: Slots | None = None) -> Process:
        """Call a tool. The wait for one of `slots` lies inside the span."""
        span = self.world.open_tool(parent, name)
        yield from self.hold(slots, duration_s)
        self.world.close(span)

    def hold(self, slots: Slots | None, duration_s: float) -> Process:
        """Spend `duration_s`, in one of `slots` if there are any."""
        if slots:
            yield slots.acquire()
        yield duration_s
        if slots:
            slots.release()
