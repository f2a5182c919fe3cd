"""The nine systems with which the import was designed. `known_forecasts.py --check` enforces their errors."""

import itertools

from known_systems.system import Limit, Model, System, Truth, settings
from simulator.resources import Bucket, Slots
from simulator.spans import CLIENT, SERVER, Attributes, Span
from simulator.world import Process, World


class Pipeline(System):
    """Three agents in sequence, with one model call each. The provider serves 24 calls at once."""

    name = "pipeline"
    truth = Truth(
        capacity=2.1108,
        simulated_capacity=2.1158148886056365,
        p95_s=20.67,
        limits=(Limit("slots", 24),),
        given=settings("provider.concurrency=24"),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.provider = Slots(world, 24)

    def utilization(self) -> float:
        return self.provider.utilization()

    def request(self) -> Process:
        world = self.world
        root = self.open_workflow("article")
        for name, output_tokens in (("planner", 120), ("writer", 400), ("critic", 150)):
            agent = world.open_agent(name, root)
            yield from self.chat(
                agent, self.provider, world.tokens(2000, 0.5), world.tokens(output_tokens, 0.7)
            )
            world.close(agent)
            yield 0.001
        world.close(root)


class DbPool(System):
    """An agent holds one of 15 database connections across a model call. It waits in a span `connect`."""

    name = "db_pool"
    truth = Truth(
        capacity=3.0143,
        simulated_capacity=2.978312081272669,
        p95_s=12.38,
        limits=(Limit("slots", 15),),
        given=settings('resource=[{name="db",units=15}]', 'recording.holds={answer="db"}'),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.pool = Slots(world, 15)

    def utilization(self) -> float:
        return self.pool.utilization()

    def request(self) -> Process:
        world = self.world
        root = self.open_workflow("chat")
        router = world.open_agent("router", root)
        yield from self.chat(router, None, world.tokens(800, 0.4), world.tokens(60, 0.5))
        world.close(router)
        yield 0.001

        answer = world.open_agent("answer", root)
        connect = self.open_database(answer, "connect")
        yield self.pool.acquire()
        yield 0.0003
        world.close(connect)
        yield from self.query(answer, "SELECT messages")
        yield from self.chat(answer, None, world.tokens(3000, 0.5), world.tokens(300, 0.7))
        yield from self.query(answer, "INSERT messages")
        self.pool.release()
        world.close(answer)
        world.close(root)

    def query(self, parent: Span, name: str) -> Process:
        span = self.open_database(parent, name)
        yield self.world.lognormal(0.008, 0.8)
        self.world.close(span)

    def open_database(self, parent: Span, name: str) -> Span:
        return self.world.open(name, parent, CLIENT, {"db.system.name": "postgresql"})


class React(System):
    """A ReAct loop with a mean of 5 model calls, and tools between them. The provider serves 32 calls at once."""

    name = "react"
    truth = Truth(
        capacity=2.2477,
        simulated_capacity=2.24743077710859,
        p95_s=75.92,
        limits=(Limit("slots", 32),),
        given=settings("provider.concurrency=32"),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.provider = Slots(world, 32)

    def utilization(self) -> float:
        return self.provider.utilization()

    def request(self) -> Process:
        world = self.world
        agent = world.open_agent("assistant")
        call_count = world.geometric(5, 25)
        context_tokens = world.tokens(1500, 0.4)
        for index in range(call_count):
            is_last = index == call_count - 1
            output_tokens = world.tokens(350 if is_last else 110, 0.7)
            yield from self.call(agent, context_tokens, output_tokens)
            if not is_last:
                tool, mean_s = world.random.choice((("search", 1.5), ("fetch", 2.5), ("python", 5)))
                yield from self.tool(agent, tool, world.lognormal(mean_s, 1))
                context_tokens += output_tokens + world.tokens(600, 1)
            yield 0.001
        world.close(agent)

    def call(self, agent: Span, input_tokens: int, output_tokens: int) -> Process:
        yield from self.chat(agent, self.provider, input_tokens, output_tokens)


class Semaphore(React):
    """The loop of `react`, limited by a semaphore with 32 permits in the client. A call waits before its span."""

    name = "semaphore"
    truth = Truth(
        capacity=2.2477,
        simulated_capacity=2.24743077710859,
        p95_s=77.41,
        limits=(Limit("slots", 32),),
        given=settings("provider.concurrency=32"),
    )

    def call(self, agent: Span, input_tokens: int, output_tokens: int) -> Process:
        yield self.provider.acquire()
        yield from self.chat(agent, None, input_tokens, output_tokens)
        self.provider.release()


class Supervisor(System):
    """A supervisor plans, starts 1 to 8 workers at once, and summarizes. The provider serves 64 calls at once."""

    name = "supervisor"
    truth = Truth(
        capacity=1.1331,
        simulated_capacity=1.1302960171119791,
        p95_s=45.65,
        limits=(Limit("slots", 64),),
        given=settings("provider.concurrency=64"),
    )
    DELEGATION_RATIO = 0.2

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.provider = Slots(world, 64)

    def utilization(self) -> float:
        return self.provider.utilization()

    def request(self) -> Process:
        world = self.world
        agent = world.open_agent("supervisor")
        yield from self.chat(agent, self.provider, world.tokens(1500, 0.4), world.tokens(200, 0.5))
        worker_count = world.random.randint(1, 8)
        names = [world.random.choice(("researcher", "coder", "analyst")) for _ in range(worker_count)]
        yield [world.start(self.worker(agent, name, may_delegate=True)) for name in names]
        yield from self.chat(agent, self.provider, 1500 + 400 * worker_count, world.tokens(400, 0.5))
        world.close(agent)

    def worker(self, parent: Span, name: str, *, may_delegate: bool) -> Process:
        world = self.world
        agent = world.open_agent(name, parent)
        call_count = world.random.randint(1, 3)
        for index in range(call_count):
            yield from self.chat(agent, self.provider, world.tokens(2500, 0.5), world.tokens(200, 0.7))
            if index < call_count - 1:
                yield from self.tool(agent, "search", world.lognormal(1, 0.8))
        if may_delegate and world.random.random() < self.DELEGATION_RATIO:
            reader_count = world.random.randint(1, 3)
            yield [world.start(self.worker(agent, "reader", may_delegate=False)) for _ in range(reader_count)]
            yield from self.chat(agent, self.provider, world.tokens(3000, 0.5), world.tokens(200, 0.7))
        world.close(agent)


class QuotaTpm(System):
    """A ReAct loop under a quota of 800,000 tokens per minute. A call makes 8 attempts, with backoff after a 429."""

    name = "quota_tpm"
    truth = Truth(
        capacity=0.8920,
        simulated_capacity=0.8889203173338316,
        p95_s=39.80,
        limits=(Limit("tokens_per_minute", 800_000),),
        given=settings("provider.tokens_per_minute=800000"),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.quota = Bucket(world, 800_000)

    def utilization(self) -> float:
        return self.quota.utilization()

    def request(self) -> Process:
        world = self.world
        agent = world.open_agent("assistant")
        call_count = world.geometric(4, 20)
        context_tokens = world.tokens(1800, 0.4)
        for index in range(call_count):
            is_last = index == call_count - 1
            output_tokens = world.tokens(300 if is_last else 110, 0.7)
            if not (yield from self.admit(agent, context_tokens + output_tokens)):
                world.close(agent, error="RateLimitError")
                return False
            yield from self.chat(agent, None, context_tokens, output_tokens)
            if not is_last:
                yield from self.tool(agent, "search", world.lognormal(1.2, 0.8))
                context_tokens += output_tokens + world.tokens(500, 1)
            yield 0.001
        world.close(agent)
        return True

    def admit(self, agent: Span, tokens: int) -> Process:
        for attempt in range(8):
            if self.quota.take(tokens):
                return True
            yield from self.failed_chat(agent, 429)
            yield min(60, 2**attempt) * self.world.random.uniform(0.5, 1.5)
        return False


class TwoModels(System):
    """A small model (60 calls at once) triages and checks, and a large one (12 at once) answers.

    When the large model is saturated it returns 429, and the small one answers. The capacity is the load at which
    the large model is offered 12 calls.
    """

    name = "two_models"
    truth = Truth(
        capacity=1.5666,
        simulated_capacity=1.5727823465102102,
        p95_s=19.84,
        limits=(Limit("slots", 12), Limit("slots", 60)),
        given=settings(
            "model.large-1.concurrency=12",
            "model.large-1.queue_capacity=0",
            "model.large-1.fallback=small-1",
            "model.small-1.concurrency=60",
        ),
    )
    SMALL = Model("small-1", base_s=0.3, output_token_s=0.007)
    LARGE = Model("large-1", base_s=0.6, output_token_s=0.02)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.small = Slots(world, 60)
        self.large = Slots(world, 12)

    def utilization(self) -> float:
        return self.large.utilization()

    def request(self) -> Process:
        world = self.world
        root = self.open_workflow("support")
        triage = world.open_agent("triage", root)
        yield from self.call_small(triage, 200)
        world.close(triage)
        yield 0.001

        answer = world.open_agent("answer", root)
        if self.large.is_full():
            yield from self.failed_chat(answer, 429, self.LARGE)
            yield from self.call_small(answer, 350)
        else:
            tokens = world.tokens(3000, 0.4), world.tokens(350, 0.6)
            yield from self.chat(answer, self.large, *tokens, model=self.LARGE)
        world.close(answer)
        yield 0.001

        check = world.open_agent("check", root)
        yield from self.call_small(check, 250)
        world.close(check)
        world.close(root)

    def call_small(self, agent: Span, mean_output_tokens: int) -> Process:
        tokens = self.world.tokens(1500, 0.4), self.world.tokens(mean_output_tokens, 0.6)
        yield from self.chat(agent, self.small, *tokens, model=self.SMALL)


class LoopCpu(System):
    """A ReAct loop on one core, which spends 30 ms after each call, between the spans. No key states this limit."""

    name = "loop_cpu"
    truth = Truth(
        capacity=3.7193,
        simulated_capacity=3.7315235693196227,
        p95_s=56.14,
        limits=(Limit("slots", 1),),
        given=(),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.cpu = Slots(world, 1)

    def utilization(self) -> float:
        return self.cpu.utilization()

    def request(self) -> Process:
        world = self.world
        agent = world.open_agent("assistant")
        call_count = world.geometric(5, 25)
        for index in range(call_count):
            yield from self.chat(agent, None, 1500 + 700 * index, world.tokens(150, 0.7))
            yield from self.compute()
            if index < call_count - 1:
                yield from self.tool(agent, "search", world.lognormal(1.2, 0.8))
                yield from self.compute()
        world.close(agent)

    def compute(self) -> Process:
        yield self.cpu.acquire()
        yield self.world.lognormal(0.03, 0.4)
        self.cpu.release()


class Sticky(System):
    """A gateway and 16 workers that each serve one turn at a time. The load is in turns per second.

    A session has a mean of 4 turns, 20 s apart, and stays with one worker. A turn waits between the gateway's
    client span and the worker's span.
    """

    name = "sticky"
    truth = Truth(
        capacity=3.2323,
        simulated_capacity=3.2179094388739755,
        p95_s=36.7,  # from 200,000 turns; runs of 15,000 give 33 to 41 s
        p95_tolerance_ratio=0.2,
        limits=(Limit("slots", 16),),
        given=("--agents", "16", *settings("topology.assignment=fixed")),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.session_prefix = world.ids.getrandbits(32)
        self.session_numbers = itertools.count(1)
        self.workers = [Slots(world, 1) for _ in range(16)]

    def utilization(self) -> float:
        return sum(worker.utilization() for worker in self.workers) / len(self.workers)

    def arrivals(self, load: float) -> Process:
        while True:
            yield self.world.random.expovariate(load / 4)
            self.world.start(self.session(f"{self.session_prefix}-{next(self.session_numbers)}"))

    def session(self, conversation: str) -> Process:
        worker_index = self.world.random.randrange(len(self.workers))
        for _ in range(self.world.geometric(4, 1000)):
            yield from self.timed(self.request(conversation, worker_index))
            yield self.world.lognormal(20, 1)

    def request(self, conversation: str = "", worker_index: int = 0) -> Process:
        world = self.world
        attributes: Attributes = {"http.request.method": "POST", "gen_ai.conversation.id": conversation}
        root = world.open("POST /chat", None, SERVER, attributes, ("gateway", "gateway-0"))
        client = world.open_agent(
            "assistant", root, kind=CLIENT, attributes={"gen_ai.conversation.id": conversation}
        )
        yield 0.001
        yield self.workers[worker_index].acquire()
        service = ("worker", f"worker-{worker_index}")
        agent = world.open_agent(
            "assistant", client, service=service, attributes={"gen_ai.conversation.id": conversation}
        )
        yield from self.chat(agent, None, world.tokens(2500, 0.5), world.tokens(300, 0.7))
        world.close(agent)
        self.workers[worker_index].release()
        yield 0.001
        world.close(client)
        world.close(root)


SYSTEMS: tuple[type[System], ...] = (
    Pipeline, DbPool, React, Semaphore, Supervisor, QuotaTpm, TwoModels, LoopCpu, Sticky,
)  # fmt: skip
