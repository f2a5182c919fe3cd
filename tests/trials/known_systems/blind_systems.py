"""Five systems that were written without knowledge of their forecasts. The table reports their errors."""

from known_systems.system import LARGE, Limit, Model, System, Truth, settings
from simulator.resources import Batch, Slots, Window
from simulator.spans import Span
from simulator.world import Process, World


class QuotaRpm(System):
    """A retrieval agent under a quota of 600 calls per calendar minute, with flaky calls.

    It rewrites the question, grades 1 to 5 documents in sequence, and answers. After a 429 it waits for the next
    minute. An admitted call fails with status 500 in 8 % of the attempts, counts against the quota, and is retried.
    """

    name = "quota_rpm"
    FAILURE_RATIO = 0.08
    truth = Truth(
        capacity=600 / 60 / ((1 + 3 + 1) / (1 - FAILURE_RATIO)),
        p95_s=14.74,
        limits=(Limit("requests_per_minute", 600),),
        given=settings("provider.requests_per_minute=600"),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.quota = Window(world, 600)

    def utilization(self) -> float:
        return self.quota.utilization()

    def request(self) -> Process:
        world = self.world
        agent = world.open_agent("librarian")
        yield from self.call(agent, 400, 40)
        yield from self.tool(agent, "retrieve", world.lognormal(0.3, 0.5))
        for _ in range(world.random.randint(1, 5)):
            yield from self.call(agent, 1200, 20)
        yield from self.call(agent, 3500, 300)
        world.close(agent)

    def call(self, agent: Span, mean_input_tokens: int, mean_output_tokens: int) -> Process:
        world = self.world
        while True:
            if not self.quota.take(1):
                next_minute_at = (world.now // 60 + 1) * 60
                yield from self.failed_chat(agent, 429)
                yield max(0.0, next_minute_at - world.now) + world.random.uniform(0, 2)
            elif world.random.random() < self.FAILURE_RATIO:
                yield from self.failed_chat(agent, 500)
                yield world.random.uniform(0.5, 1.5)
            else:
                break
        tokens = world.tokens(mean_input_tokens, 0.4), world.tokens(mean_output_tokens, 0.6)
        yield from self.chat(agent, None, *tokens)
        yield 0.002


class BrowserPool(System):
    """An agent visits 1 to 4 pages with a pool of 10 browsers, and waits for one inside the tool's span.

    The durations have a heavy tail: a page takes a mean of 2 s, but 4 % of the pages hang until a timeout of 30 s.
    """

    name = "browser_pool"
    HANG_RATIO = 0.04
    truth = Truth(
        capacity=10 / (2.5 * ((1 - HANG_RATIO) * 2 + HANG_RATIO * 30)),
        p95_s=43.50,
        limits=(Limit("slots", 10),),
        given=settings('resource=[{name="browsers",units=10}]', 'recording.holds={browse="browsers"}'),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.browsers = Slots(world, 10)

    def utilization(self) -> float:
        return self.browsers.utilization()

    def request(self) -> Process:
        world = self.world
        agent = world.open_agent("shopper")
        page_count = world.random.randint(1, 4)
        for index in range(page_count):
            yield from self.chat(agent, None, 1000 + 2000 * index, world.tokens(80, 0.6))
            yield 0.002
            duration_s = 30 if world.random.random() < self.HANG_RATIO else world.lognormal(2, 1)
            yield from self.tool(agent, "browse", duration_s, self.browsers)
            yield 0.002
        yield from self.chat(agent, None, 1000 + 2000 * page_count, world.tokens(250, 0.6))
        world.close(agent)


class ChatUsers(System):
    """A closed system: users chat, and think for a mean of 30 s. The provider serves 20 calls at once.

    Half of the turns call a tool before the answer. The instructions and the history of the topic come from the
    prompt cache and take no time, so the input tokens of a span do not predict its duration.
    """

    name = "chat_users"
    MODEL = Model(input_token_s=4e-4)
    THINK_S = 30
    TOOL_RATIO = 0.5
    TOOL_S = 1.0
    NEW_TOPIC_RATIO = 0.2
    DEMAND_S = TOOL_RATIO * MODEL.mean_s(600, 50) + MODEL.mean_s(1500, 220)
    CYCLE_S = THINK_S + DEMAND_S + TOOL_RATIO * TOOL_S
    truth = Truth(
        capacity=20 / DEMAND_S * CYCLE_S,
        cycle_s=CYCLE_S,
        p95_s=10.56,
        limits=(Limit("slots", 20),),
        given=settings("provider.concurrency=20"),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.provider = Slots(world, 20)
        self.history_tokens: dict[str, int] = {}

    def utilization(self) -> float:
        return self.provider.utilization()

    def arrivals(self, load: float) -> Process:
        yield [self.world.start(self.user(f"{self.world.ids.getrandbits(64):x}")) for _ in range(round(load))]

    def user(self, conversation: str) -> Process:
        while True:
            yield self.world.random.expovariate(1 / self.THINK_S)
            if self.world.random.random() < self.NEW_TOPIC_RATIO:
                self.history_tokens.pop(conversation, None)
            yield from self.timed(self.request(conversation))

    def request(self, conversation: str = "") -> Process:
        world = self.world
        agent = world.open_agent("companion", attributes={"gen_ai.conversation.id": conversation})
        if world.random.random() < self.TOOL_RATIO:
            yield from self.call(agent, conversation, world.tokens(600, 0.8), world.tokens(50, 0.5))
            yield from self.tool(agent, "lookup", world.lognormal(self.TOOL_S, 0.6))
        yield from self.call(agent, conversation, world.tokens(1500, 0.8), world.tokens(220, 0.7))
        world.close(agent)

    def call(self, agent: Span, conversation: str, input_tokens: int, output_tokens: int) -> Process:
        history_tokens = self.history_tokens.get(conversation, 0)
        self.history_tokens[conversation] = history_tokens + input_tokens + output_tokens
        yield from self.chat(
            agent,
            self.provider,
            input_tokens,
            output_tokens,
            model=self.MODEL,
            cached_tokens=4000 + history_tokens,
        )


class MapReduce(System):
    """Summarizes 2 to 14 chunks, at most 4 at once per request, and merges them. The provider serves 40 calls at once.

    After the response, a background agent in the same trace makes one more call. It adds load but no latency.
    """

    name = "map_reduce"
    truth = Truth(
        capacity=40
        / (8 * LARGE.mean_s(4000, 150) + LARGE.mean_s(500 + 150 * 8, 400) + LARGE.mean_s(2000, 350)),
        p95_s=22.32,
        limits=(Limit("slots", 40),),
        given=settings("provider.concurrency=40"),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.provider = Slots(world, 40)

    def utilization(self) -> float:
        return self.provider.utilization()

    def request(self) -> Process:
        world = self.world
        root = self.open_workflow("digest")
        yield from self.tool(root, "split", world.lognormal(0.4, 0.5))
        chunk_count = world.random.randint(2, 14)
        window = Slots(world, 4)
        yield [world.start(self.summarize(root, window)) for _ in range(chunk_count)]
        reducer = world.open_agent("reducer", root)
        yield from self.chat(reducer, self.provider, 500 + 150 * chunk_count, world.tokens(400, 0.5))
        world.close(reducer)
        world.start(self.index(root))
        yield 0.002
        world.close(root)

    def summarize(self, root: Span, window: Slots) -> Process:
        yield window.acquire()
        yield 0.001
        mapper = self.world.open_agent("mapper", root)
        yield from self.chat(mapper, self.provider, self.world.tokens(4000, 0.2), self.world.tokens(150, 0.6))
        self.world.close(mapper)
        window.release()

    def index(self, root: Span) -> Process:
        indexer = self.world.open_agent("indexer", root)
        yield from self.chat(
            indexer, self.provider, self.world.tokens(2000, 0.4), self.world.tokens(350, 0.5)
        )
        self.world.close(indexer)


class BatchedDebate(System):
    """Three agents debate in parallel for 1 to 3 rounds, and a judge decides, on a server that batches 32 calls.

    Each further call in a batch adds 2 % to the time of all. A user knows the size of the batch, but not this slowdown.
    """

    name = "batched_debate"
    SLOWDOWN = 0.02
    truth = Truth(
        capacity=32 / (1 + SLOWDOWN * 31) / (2 * 3 * LARGE.mean_s(2000, 180) + LARGE.mean_s(3000, 120)),
        p95_s=28.00,
        limits=(Limit("slots", 32),),
        given=settings("provider.concurrency=32"),
    )

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.server = Batch(world, 32, self.SLOWDOWN)

    def utilization(self) -> float:
        return self.server.utilization()

    def request(self) -> Process:
        world = self.world
        root = self.open_workflow("debate")
        for _ in range(world.random.randint(1, 3)):
            yield [
                world.start(self.speak(root, name, 2000, 180)) for name in ("optimist", "skeptic", "analyst")
            ]
            yield 0.002
        yield from self.speak(root, "judge", 3000, 120)
        world.close(root)

    def speak(self, root: Span, name: str, mean_input_tokens: int, mean_output_tokens: int) -> Process:
        agent = self.world.open_agent(name, root)
        tokens = self.world.tokens(mean_input_tokens, 0.4), self.world.tokens(mean_output_tokens, 0.6)
        span = self.open_chat(agent)
        yield from self.server.serve(self.call_s(*tokens))
        self.close_chat(span, *tokens)
        self.world.close(agent)


SYSTEMS: tuple[type[System], ...] = (QuotaRpm, BrowserPool, ChatUsers, MapReduce, BatchedDebate)
