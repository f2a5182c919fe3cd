"""A system made of traits: its simulation, its recording and its truth. Shares nothing with `ceiling`."""

from __future__ import annotations

import gzip
import math
from collections import Counter, defaultdict, deque
from collections.abc import Callable, Generator
from dataclasses import dataclass, field, replace
from datetime import datetime, timezone
from functools import partial
from itertools import takewhile
from random import Random
from statistics import fmean
from typing import TYPE_CHECKING, Any, NamedTuple

from simulator.resources import Bucket, Slots
from simulator.spans import CLIENT, EPOCH_S, SERVER, Attributes, Service, Span, otlp
from simulator.world import Event, World

if TYPE_CHECKING:
    from pathlib import Path

Process = Generator[Any, Any, bool]  # yields seconds or events, and returns whether it succeeded

MARGIN = 0.12  # a target this near the true ceiling counts for neither verdict
UTILIZATION_MAX = 0.8
POPULATION = 3000  # requests are drawn from this many, so their mean demand is known exactly
RUN_REQUESTS = 4000  # requests in a run that decides the truth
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


class Run:
    """One simulation of a system."""

    def __init__(self, system: System, purpose: str, *, is_recording: bool = False) -> None:
        self.system = system
        self.world = w = World(system.rng(purpose).getrandbits(60), is_recording=is_recording)
        sizes, count = system.sizes, len(system.replicas)
        self.model = [Slots(w, sizes["model"] // count) for _ in range(count)] if "model" in sizes else None
        self.pool = Slots(w, sizes["pool"]) if "pool" in sizes else None
        self.workers = Slots(w, sizes["workers"]) if "workers" in sizes else None
        self.idle_workers = deque(range(sizes.get("workers", 0)))
        self.quota = next(((k, Bucket(w, sizes[k])) for k in ("requests", "tokens") if k in sizes), None)
        self.wrappers = [t for t in system.traits if type(t).call is not Trait.call]
        self.requests: list[Request] = []
        self.uses: Counter[str] = Counter()
        self.delays: Counter[str] = Counter()  # waits and refusals

    def play(self, load: float, day: float, warm_up: float, seconds: float) -> None:
        """Sends requests. The first day begins after the warm-up."""
        w, system = self.world, self.system

        def period() -> int:
            share = (w.now - warm_up) / day % 1
            return next((i for i, p in enumerate(system.periods) if share < p.end), 0)

        def request(user: int | None) -> Process:
            index = period()
            return self.serve(w.random.choice(system.works[system.periods[index].heavy]), index, user)

        def arrivals() -> Process:
            while True:
                yield w.random.expovariate(load)
                if w.random.random() < system.periods[period()].rate:
                    w.start(request(None))

        def user(index: int, think: float) -> Process:
            while True:
                yield w.random.expovariate(1 / think)
                yield from request(index)

        for process in [user(i, system.think) for i in range(round(load))] if system.think else [arrivals()]:
            w.start(process)
        w.run(warm_up)
        self.requests, self.uses, self.delays = [], Counter(), Counter()
        w.run(warm_up + seconds)

    def serve(self, work: Agent, period: int, user: int | None) -> Process:
        w, system = self.world, self.system
        replica = (
            w.random.choices(range(len(system.replicas)), system.replicas)[0] if system.replicas[1:] else 0
        )
        request = Request(work, period, replica, user, w.now)
        self.requests.append(request)
        if user is not None:
            request.attrs[system.user_key] = f"u{user:04}"
        for trait in system.traits:
            trait.begin(self, request)
        service, root, attrs = ("app", f"app-{request.replica}"), None, request.attrs
        if system.has_http_root:
            http: Attributes = {"http.request.method": "POST", "http.route": "/v1/runs"}
            root, attrs = w.open("POST /v1/runs", None, SERVER, http | attrs, service), {}
        if self.workers:
            yield self.take("workers", self.workers)
            worker = self.idle_workers.popleft()
            service = ("worker", f"worker-{worker}")
        began = w.now
        yield 0.002
        request.is_ok = yield from self.agent(request, root, request.work, service, attrs)
        request.used["workers"] += w.now - began
        if self.workers:
            self.idle_workers.append(worker)
            self.workers.release()
        if root:
            status = 200 if request.is_ok else 500
            w.close(root, {"http.response.status_code": status}, None if request.is_ok else str(status))
        request.latency = w.now - request.start
        return request.is_ok

    def take(self, limit: str, slots: Slots) -> Event:
        self.uses[limit] += 1
        self.delays[limit] += slots.is_full()
        return slots.acquire()

    def agent(
        self, request: Request, parent: Span | None, agent: Agent, service: Service | None, attrs: Attributes
    ) -> Process:
        span, is_ok = self.world.open_agent(agent.name, parent, service=service, attributes=attrs), True
        for step in agent.steps:
            if not (is_ok := (yield from self.step(request, span, step))):
                break
        self.world.close(span, error=None if is_ok else "RateLimitError")
        return is_ok

    def step(self, request: Request, parent: Span, step: Step) -> Process:
        if isinstance(step, Call):
            send: Callable[[Call], Process] = partial(self.call, request, parent)
            for trait in self.wrappers:
                send = partial(trait.call, self, send=send)
            return send(step)
        if isinstance(step, Tool):
            return self.tool(request, parent, step)
        if isinstance(step, Agent):
            return self.agent(request, parent, step, None, {})
        return self.parallel(request, parent, step)

    def parallel(self, request: Request, parent: Span, step: Parallel) -> Process:
        branches = [self.world.start(self.step(request, parent, branch)) for branch in step.steps]
        yield branches
        return all(branch.value for branch in branches)

    def tool(self, request: Request, parent: Span, tool: Tool) -> Process:
        w, pool = self.world, self.pool if tool.name == POOLED_TOOL else None
        span, query = w.open_tool(parent, tool.name), None
        if pool:
            yield self.take("pool", pool)
        if tool.name == POOLED_TOOL:
            query = w.open("SELECT documents", span, CLIENT, {"db.system.name": "postgresql"})
            request.used["pool"] += tool.seconds
        yield tool.seconds
        if pool:
            pool.release()
        if query:
            w.close(query)
        w.close(span)
        return True

    def call(self, request: Request, parent: Span, call: Call) -> Process:
        w, system = self.world, self.system
        slots = self.model[request.replica] if self.model else None
        own_slots, far_slots = (slots, None) if system.model_wait == "before" else (None, slots)
        if own_slots:
            yield self.take("model", own_slots)
        began = w.now
        http: Attributes = {"http.request.method": "POST"}
        # An SDK retries inside one span, with a child per attempt. An application has a span per attempt.
        outer = self.chat_span(parent) if system.has_sdk_retries else None
        is_ok = False
        for backoff in takewhile(lambda _: not call.is_canceled(), (*system.backoffs, None)):
            span = w.open("POST", outer, CLIENT, http) if outer else self.chat_span(parent)
            if is_ok := self.admit(request, call, far_slots):
                break
            yield w.lognormal(0.08, 0.3)
            w.close(span, {"http.response.status_code": 429}, "429")
            if backoff:
                yield backoff * w.random.uniform(0.75, 1)
        if is_ok:
            if far_slots:
                yield self.take("model", far_slots)
                began = w.now
            yield call.seconds * system.periods[request.period].slowdown
            if far_slots:
                far_slots.release()
            self.close_answered(call, span, outer)
        elif outer:
            w.close(outer, error="RateLimitError")
        request.used["model"] += w.now - began if is_ok or own_slots else 0
        if own_slots:
            own_slots.release()
        return is_ok

    def close_answered(self, call: Call, attempt: Span, outer: Span | None) -> None:
        """Ends the spans of a successful call. The outermost one has the usage."""
        usage: Attributes = {
            "gen_ai.usage.input_tokens": call.input,
            "gen_ai.usage.output_tokens": call.output,
        }
        if self.system.cached_share:
            usage["gen_ai.usage.cache_read.input_tokens"] = call.cached
        if outer:
            self.world.close(attempt, {"http.response.status_code": 200})
        self.world.close(outer or attempt, usage)

    def admit(self, request: Request, call: Call, slots: Slots | None) -> bool:
        """Whether the provider accepts a call. If so, it is charged."""
        system = self.system
        if slots and system.model_wait == "refused" and slots.is_full():
            self.delays["model"] += 1
            return False
        tokens = call.input + call.output
        if system.token_rule == "charges max_tokens":
            tokens = call.input + (system.max_tokens or 0)
        elif system.token_rule == "exempts cache reads":
            tokens -= call.cached
        if self.quota:
            limit, bucket = self.quota
            self.uses[limit] += 1
            if not bucket.take(tokens if limit == "tokens" else 1):
                self.delays[limit] += 1
                return False
        request.used["requests"] += 1
        request.used["tokens"] += tokens
        return True

    def chat_span(self, parent: Span) -> Span:
        return self.world.open_chat(parent, self.system.provider, self.system.model, self.system.max_tokens)


def two_digits(value: float) -> int:
    return max(1, round(float(f"{value:.2g}")))


def settle(system: System) -> None:
    """Draws the requests, measures their demand, and sizes the limits and today's load."""
    demands: dict[tuple[float, float], Demand] = {}
    for index, period in enumerate(system.periods):
        if period.heavy not in system.works:
            rng = system.rng("work")
            system.works[period.heavy] = [
                system.draw_work(rng, rng.random() < period.heavy) for _ in range(POPULATION)
            ]
        if (key := (period.heavy, period.slowdown)) not in demands:
            run = Run(system, "demand")  # there are no sizes yet, so nothing waits
            for work in system.works[period.heavy]:
                run.world.start(run.serve(work, index, None))
            run.world.run(math.inf)
            used = {limit: fmean(r.used[limit] for r in run.requests) for limit in system.slack}
            demands[key] = Demand(used, [r.latency for r in run.requests])
        system.demands.append(demands[key])
    throughput = system.throughput
    for limit, slack in sorted(system.slack.items(), key=lambda item: item[1]):
        demand = max(p.rate * d.used[limit] for p, d in zip(system.periods, system.demands, strict=True))
        size = throughput * slack * demand
        if limit in ("requests", "tokens"):
            system.sizes[limit] = two_digits(60 * size)
        else:
            count = len(system.replicas) if limit == "model" else 1
            system.sizes[limit] = count * max(2, round(size / count))
        if slack == 1:
            throughput = system.supply(limit) / demand
    system.today = system.recorded_share * (
        system.capacity() if system.sizes else throughput / system.rate(1, 0)
    )
    if system.think:
        system.today = max(3, round(system.today))
    requests = min(system.recorded_requests / system.kept_share, 7000)
    system.day = max(
        requests / system.mean_rate(system.today), DAY_SECONDS_MIN if system.periods[1:] else 900
    )
    if system.p95_factor:
        system.p95_max = two_digits(system.p95_factor * system.free_p95())
    waits_hold_a_limit = len(system.sizes) > 1 and (
        "workers" in system.sizes or system.model_wait == "before"
    )
    system.is_load_dependent |= waits_hold_a_limit


def warm_up_seconds(system: System) -> float:
    return 300 + 3 * (system.think or 0)


def record(system: System, folder: Path) -> tuple[Path, Run]:
    """Writes one day at today's load: the whole traces that began and ended in it."""
    run, since = (
        Run(system, "recording", is_recording=True),
        0 if system.records_start else warm_up_seconds(system),
    )
    for trait in system.traits:
        trait.start(run)
    run.play(system.today, system.day, since, system.day)
    spans = run.world.whole_traces(since)
    for trait in system.traits:
        spans = trait.export(spans, system.rng(f"export {trait.name}"))
    if system.job_columns:
        (path := folder / "jobs.csv").write_text(job_log(spans, system.job_columns))
    else:
        (path := folder / "spans.jsonl.gz").write_bytes(gzip.compress(otlp(spans).encode(), 1, mtime=0))
    return path, run


def job_log(spans: list[Span], columns: tuple[str, ...]) -> str:
    def time(seconds: float) -> str:
        return datetime.fromtimestamp(EPOCH_S + seconds, timezone.utc).isoformat(timespec="milliseconds")

    roots, lines = {s.span_id: s for s in spans if not s.parent_id}, [",".join(columns)]
    for span in (s for s in spans if s.parent_id in roots):
        row = {
            "job_id": span.span_id,
            "kind": str(span.attributes["gen_ai.agent.name"]),
            "worker": span.service[1],
        }
        row |= {
            "queued": time(roots[span.parent_id].started_at),
            "started": time(span.started_at),
            "ended": time(span.ended_at),
        }
        lines.append(",".join(row[column] for column in columns))
    return "\n".join(lines) + "\n"


class Measured(NamedTuple):
    utilization: float  # of the busiest limit in its worst period
    p95: float  # over the whole day
    failed: float


def measure(system: System, load: float, requests: int = RUN_REQUESTS) -> Measured:
    """Simulates whole days. A long day is shortened, which only makes an overloaded period look better."""
    seconds = requests / system.mean_rate(load)
    day = min(system.day, max(seconds, DAY_SECONDS_MIN)) if system.periods[1:] else seconds
    run = Run(system, "truth")
    run.play(load, day, warm_up_seconds(system), max(1, round(seconds / day)) * day)
    sent = list(run.requests)
    run.world.run(run.world.now + max(300, 1.1 * (system.p95_max or 0)))  # what is still open then is late
    utilization = 0.0
    for index, demand in enumerate(system.demands):
        done = [r for r in sent if r.period == index and r.latency < math.inf]
        if not done:
            return Measured(math.inf, math.inf, 0.0)
        rate = system.rate(load, index, fmean(r.latency for r in done))
        for limit in system.sizes:
            used = fmean(r.used[limit] for r in done) if system.is_load_dependent else 0
            utilization = max(utilization, rate * max(used, demand.used[limit]) / system.supply(limit))
    latencies = sorted(r.latency for r in sent if r.is_ok) or [math.inf]
    return Measured(utilization, latencies[int(0.95 * len(latencies))], fmean(not r.is_ok for r in sent))


def standing(system: System, load: float) -> tuple[str, str]:
    """Whether the requirement holds at a load: "yes", "no" or "near", and the reason."""
    p95_max, offered, is_open = system.p95_max, load / system.capacity(), system.think is None
    if not system.sizes:
        p95 = system.free_p95()
        return "yes" if p95 < (p95_max or math.inf) else "no", f"there is no limit, and p95 is {p95:.1f} s"
    formula = f"the utilization is {offered:.0%} by formula"
    if p95_max is None and offered > UTILIZATION_MAX and is_open:
        return "no", formula
    if p95_max is None and offered <= UTILIZATION_MAX and not system.is_load_dependent:
        return "yes", formula
    if is_open and any(system.over_day(system.offered(limit, load)) > 1 for limit in system.sizes):
        return "no", formula
    utilization, p95, failed = measure(system, load)
    reason = f"a run has {utilization:.0%} utilization, p95 {p95:.1f} s and {failed:.1%} failures"
    if p95_max is None:
        holds, fails = utilization <= UTILIZATION_MAX, utilization > UTILIZATION_MAX
    else:
        # A period of overload that p95 happens to hide is neither a yes nor a no.
        may_queue = not is_open and not {"requests", "tokens"} & set(system.sizes)
        holds, fails = (
            p95 < 0.95 * p95_max and (offered < 1 or may_queue),
            p95 > 1.05 * p95_max or failed > 0.02,
        )
    return "no" if fails else "yes" if holds and failed < 0.005 else "near", reason


def target(system: System) -> float:
    load = system.scale * system.today
    return math.ceil(load - 1e-9) if system.think else load


def clearly(system: System, verdict: str) -> tuple[bool, str]:
    """Whether the verdict is still true if the target moves against it by the margin."""
    load = target(system) / (1 - MARGIN if verdict == "yes" else 1 + MARGIN)
    if system.think:
        load = math.ceil(load) if verdict == "yes" else math.floor(load)
    found, reason = standing(system, load)
    return found == verdict, f"at {load:.3g}, {reason}"


def true_verdict(system: System) -> tuple[str, str]:
    """Returns "yes" or "no" for a target clearly below or above the ceiling, else "near". Also the reason."""
    reasons = []
    for verdict in ("yes", "no") if target(system) < 0.9 * system.capacity() else ("no", "yes"):
        is_true, reason = clearly(system, verdict)
        if is_true:
            return verdict, reason
        reasons.append(reason)
    return "near", "; ".join(reasons)
