"""Simulates a random system, and sizes its limits from the demand of its requests."""

from __future__ import annotations

import math
from collections import Counter, deque
from functools import partial
from itertools import takewhile
from statistics import fmean
from typing import TYPE_CHECKING

from random_systems.system import (
    DAY_SECONDS_MIN,
    POOLED_TOOL,
    POPULATION,
    Agent,
    Call,
    Demand,
    Parallel,
    Process,
    Request,
    Step,
    System,
    Tool,
    Trait,
)
from simulator.resources import Bucket, Slots
from simulator.spans import CLIENT, SERVER, Attributes, Service, Span
from simulator.world import Event, World

if TYPE_CHECKING:
    from collections.abc import Callable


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
