"""The traits that any random system may have. They are drawn in the order of `TRAITS`."""

from __future__ import annotations

import math
from dataclasses import replace
from typing import TYPE_CHECKING, ClassVar, TypeVar

from random_systems.system import (
    POOLED_TOOL,
    Agent,
    Call,
    Parallel,
    Period,
    Process,
    Request,
    Step,
    System,
    Tool,
    Trait,
)
from random_systems.traits.common import SpanTrait
from simulator.spans import SERVER, Attributes, Span

if TYPE_CHECKING:
    from random import Random

    from random_systems.simulation import Run

T = TypeVar("T")


def pick(rng: Random, weights: dict[T, float]) -> T:
    return rng.choices(list(weights), list(weights.values()))[0]


def log_uniform(rng: Random, low: float, high: float) -> float:
    return low * math.pow(high / low, rng.random())


def lognormal(rng: Random, mean: float, cv: float) -> float:
    variance = math.log(1 + cv * cv)
    return mean * math.exp(rng.gauss(-variance / 2, math.sqrt(variance)))


class Format(Trait):
    def draw(self, system: System, rng: Random) -> None:
        if rng.random() < 0.12:
            system.job_columns = ("job_id", "kind", "queued", "started", "ended")
        system.labels.append("format: job log" if system.job_columns else "format: spans")
        system.has_http_root = bool(system.job_columns) or rng.random() < 0.5
        system.recorded_requests = round(log_uniform(rng, 600, 1800))


class Shape(Trait):
    """What one request does. A heavy request has another agent, and larger calls and tools."""

    def draw(self, system: System, rng: Random) -> None:
        shapes = {"pipeline": 3.0, "tool loop": 4.0, "fan-out": 1.5, "subagents": 1.5}
        self.shape, self.system = "single job" if system.job_columns else pick(rng, shapes), system
        self.input, self.output = log_uniform(rng, 800, 4000), log_uniform(rng, 120, 300)
        self.token_seconds, self.noise = rng.uniform(0.008, 0.02), rng.uniform(0.1, 0.25)
        self.tool_seconds, self.length, self.weight = (
            log_uniform(rng, 1, 5),
            rng.uniform(2, 4.5),
            rng.uniform(2, 3.5),
        )
        system.labels.append(f"shape: {self.shape}")
        system.draw_work = self.work

    def work(self, rng: Random, is_heavy: bool) -> Agent:
        system, size = self.system, self.weight if is_heavy else 1

        def call(context: float = 1, length: float = 1) -> Call:
            tokens = math.ceil(lognormal(rng, self.input * size * context, 0.4))
            output = min(
                math.ceil(lognormal(rng, self.output * size * length, 0.7)), system.max_tokens or 10**6
            )
            cached = round(tokens * system.cached_share)
            seconds = 0.4 + self.token_seconds * output + 2e-5 * (tokens - cached)
            return Call(tokens, output, cached, lognormal(rng, seconds, self.noise))

        def tool() -> Tool:
            name = POOLED_TOOL if rng.random() < 0.75 else "web_search"
            return Tool(name, lognormal(rng, self.tool_seconds * size, 0.8))

        def loop(mean_calls: float) -> tuple[Step, ...]:
            steps: list[Step] = [call()]
            while len(steps) < 25 and rng.random() > 1 / mean_calls:
                steps += [tool(), call(1 + 0.12 * len(steps))]
            return tuple(steps)

        steps: tuple[Step, ...]
        if self.shape == "single job":
            steps = (call(length=self.length),)
        elif self.shape == "pipeline":
            stages = ("writer", "reviewer", "editor")[: round(self.length) - 1]
            steps = (Agent("planner", (call(), tool())), *(Agent(name, (call(),)) for name in stages))
        elif self.shape == "tool loop":
            steps = loop(self.length)
        elif self.shape == "fan-out":
            branches = tuple(
                Agent("researcher", (tool(), call())) for _ in range(rng.randint(2, round(self.length)))
            )
            steps = (call(length=0.5), Parallel(branches), call(2))
        else:
            subagents = tuple(
                Agent(name, loop(2)) for name in rng.sample(("coder", "analyst"), rng.randint(1, 2))
            )
            steps = (call(length=0.5), Parallel(subagents), call(1.5))
        return Agent("reporter" if is_heavy else "assistant", steps)


class Arrivals(Trait):
    def draw(self, system: System, rng: Random) -> None:
        if not system.job_columns and rng.random() < 0.3:
            system.think = log_uniform(rng, 15, 90)
            system.user_key = rng.choice(("user.id", "gen_ai.conversation.id"))
        system.labels.append("arrivals: users" if system.think else "arrivals: open")


class Limit(Trait):
    """The tightest limit."""

    # The chance of each kind, and the limit that it sets.
    KINDS: ClassVar = {
        "model slots": (20, "model"),
        "semaphore": (8, "model"),
        "semaphore per replica": (8, "model"),
        "tool pool": (11, "pool"),
        "workers": (8, "workers"),
        "request quota": (11, "requests"),
        "token quota": (11, "tokens"),
        "token quota, charges max_tokens": (8, "tokens"),
        "token quota, exempts cache reads": (8, "tokens"),
        "none": (7, ""),
    }

    def draw(self, system: System, rng: Random) -> None:
        system.throughput = log_uniform(rng, 0.4, 1.5)
        system.max_tokens = rng.choice((None, 2048, 4096))  # most providers do not charge it
        weights = (
            {"workers": 4.0, "none": 1.0}
            if system.job_columns
            else {k: float(v[0]) for k, v in self.KINDS.items()}
        )
        self.add(system, rng, pick(rng, weights), 1)

    def add(self, system: System, rng: Random, kind: str, slack: float) -> None:
        system.labels.append(f"limit: {kind}")
        if limit := self.KINDS[kind][1]:
            system.slack[limit] = slack
        if kind.startswith("semaphore"):
            system.model_wait = "before"
        if kind == "semaphore per replica":
            count = rng.randint(2, 5)
            system.replicas = (1 / count,) * count
        elif kind == "workers":
            system.has_http_root = True
            system.job_columns += ("worker",) if system.job_columns and rng.random() < 0.6 else ()
        elif kind.endswith("charges max_tokens"):
            system.provider, system.model, system.token_rule = (
                "azure.ai.openai",
                "gpt-4o",
                "charges max_tokens",
            )
            system.max_tokens, system.cached_share = rng.choice((1024, 2048, 4096)), rng.choice((0, 0.5))
        elif kind.endswith("exempts cache reads"):
            system.provider, system.model, system.token_rule = (
                "anthropic",
                "claude-sonnet-4-5",
                "exempts cache reads",
            )
            system.max_tokens, system.cached_share = 4096, rng.uniform(0.5, 0.9)


class SecondLimit(Limit):
    """A looser limit of another family."""

    name, chance = "two limits", 0.18

    def fits(self, system: System) -> bool:
        return bool(system.slack) and not system.job_columns

    def draw(self, system: System, rng: Random) -> None:
        taken = {"", *system.slack}
        taken |= {"requests", "tokens"} if taken & {"requests", "tokens"} else set()
        taken |= {"workers"} if system.replicas[1:] else set()
        weights = {
            k: float(w) for k, (w, limit) in self.KINDS.items() if limit not in taken and "replica" not in k
        }
        self.add(system, rng, pick(rng, weights), log_uniform(rng, 1.2, 2.5))


class SdkRetries(Trait):
    """The SDK retries after status 429, inside the call's span. Full model slots then refuse calls too."""

    name, chance = "SDK retries", 0.2

    def fits(self, system: System) -> bool:
        return bool({"model", "requests", "tokens"} & set(system.slack)) and system.model_wait == "inside"

    def draw(self, system: System, rng: Random) -> None:
        system.has_sdk_retries, system.backoffs = True, (0.5, 1, 2, 4, 8, 8, 8, 8)[: rng.choice((5, 8))]
        if "model" in system.slack:
            system.model_wait, system.is_load_dependent = "refused", True


class Profile(Trait):
    """One period of the day may differ from the rest."""

    def draw(self, system: System, rng: Random) -> None:
        kind = pick(rng, {"steady": 71, "peak": 0 if system.think else 17, "other mix": 8, "slower model": 8})
        system.labels.append(f"profile: {kind}")
        start = rng.uniform(0.1, 0.55)
        usual, special = Period(), Period(start, start + rng.uniform(0.25, 0.35))
        if kind == "peak":
            usual = usual._replace(rate=rng.uniform(0.3, 0.6))
        elif kind == "other mix":
            special = special._replace(heavy=rng.uniform(0.4, 0.9))
        elif kind == "slower model":
            special = special._replace(slowdown=rng.uniform(1.4, 2.2))
        if kind != "steady":
            system.periods = (usual._replace(end=start), special, usual._replace(start=special.end))


class HealthChecks(SpanTrait):
    name, chance = "health checks", 0.12

    def draw(self, system: System, rng: Random) -> None:
        system.has_http_root, self.every = True, rng.choice((2, 5, 10))

    def start(self, run: Run) -> None:
        def probe() -> Process:
            attrs: Attributes = {
                "http.request.method": "GET",
                "http.route": "/healthz",
                "user_agent.original": "kube-probe/1.31",
            }
            while True:
                yield self.every
                span = run.world.open("GET /healthz", None, SERVER, attrs)
                yield 0.002
                run.world.close(span, {"http.response.status_code": 200})

        run.world.start(probe())


class SlowFirstRequest(Trait):
    """The recording starts with the users. Each waits once for a sandbox; the truth is the steady state."""

    name, chance = "slow first request", 0.2

    def fits(self, system: System) -> bool:
        return system.think is not None

    def draw(self, system: System, rng: Random) -> None:
        system.records_start, self.seconds = True, rng.uniform(15, 60)
        self.seen: set[int | None] = set()

    def begin(self, run: Run, request: Request) -> None:
        if run.world.is_recording and request.user not in self.seen:
            self.seen.add(request.user)
            setup = Tool("start_sandbox", run.world.lognormal(self.seconds, 0.2))
            request.work = request.work._replace(steps=(setup, *request.work.steps))


class HeadSampling(SpanTrait):
    """A fixed share of the traces is kept, and the spans say so in one of three usual ways."""

    name, chance = "head sampling", 0.12

    def draw(self, system: System, rng: Random) -> None:
        system.kept_share = self.share = rng.choice((0.1, 0.25, 0.5))
        self.style = pick(rng, {"tracestate": 2, "sampler.param": 1, "SampleRate": 1})

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        threshold = f"{round((1 - self.share) * 16**4):04x}"  # compared with the last 56 bits of the trace ID

        def marked(span: Span) -> Span:
            if self.style == "tracestate":
                return replace(span, trace_state=f"ot=th:{threshold.rstrip('0')}")
            if self.style == "SampleRate":
                return span.with_attributes({"SampleRate": round(1 / self.share)})
            sampler: Attributes = (
                {} if span.parent_id else {"sampler.type": "probabilistic", "sampler.param": self.share}
            )
            return span.with_attributes(sampler)

        return [marked(span) for span in spans if span.trace_id[-14:] >= threshold]


class DuplicatedExport(Trait):
    """Some or all exports reach the file twice, with the same IDs."""

    name, chance = "duplicated export", 0.07

    def draw(self, system: System, rng: Random) -> None:
        self.share = rng.choice((0.2, 0.5, 1))

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        batches = [spans[first : first + 256] for first in range(0, len(spans), 256)]
        return [span for batch in batches for span in batch * (2 if rng.random() < self.share else 1)]


class Question(Trait):
    """How busy the system was, what the user knows, and what the user asks."""

    def draw(self, system: System, rng: Random) -> None:
        system.recorded_share = rng.uniform(1, 1.1) if rng.random() < 0.1 else rng.uniform(0.2, 0.95)
        system.is_told = rng.random() < 0.65
        system.scale = pick(rng, {0.8: 2, 1: 3, 1.25: 3, 1.5: 4, 2: 4, 3: 3, 5: 2, 10: 1})
        system.p95_factor = pick(rng, {0.7: 1, 1.3: 3, 1.5: 3, 2: 3, 3: 2}) if rng.random() < 0.4 else None
        busy = (
            "below 60 %"
            if system.recorded_share < 0.6
            else "60 to 95 %"
            if system.recorded_share < 1
            else "overloaded"
        )
        system.labels += [
            f"recorded: {busy}",
            "requirement: p95" if system.p95_factor else "requirement: utilization",
        ]


TRAITS: list[type[Trait]] = [
    Format,
    Shape,
    Arrivals,
    Limit,
    SecondLimit,
    SdkRetries,
    Profile,
    HealthChecks,
    SlowFirstRequest,
    HeadSampling,
    DuplicatedExport,
    Question,
]
