"""What the agents and the server of each design do. One `Process` runs many agents, or the hub or the store."""

from __future__ import annotations

import asyncio
import json
import math
import re
import struct
import time
import zlib
from collections import defaultdict
from dataclasses import dataclass
from typing import TYPE_CHECKING, NamedTuple
from urllib.parse import urlsplit

import numpy as np

import ceiling
from wire import Frames, Redis

if TYPE_CHECKING:
    import socket
    from multiprocessing.sharedctypes import Synchronized

    from numpy.typing import NDArray

DESIGNS = ("alone", "hub", "hub_memory", "store", "redis", "routing")
# A reuse takes this fraction of the time to solve a query. Both times are lognormal, with this cv.
REUSE_RATIO, STEP_CV = 0.35, 0.5
BAND_COUNT, BUCKET_CAPACITY = 8, 64

# A request is its kind and a bucket, then a vector or an outcome. A reply is a match, or an instruction.
REQUEST, MATCH, INSTRUCTION = struct.Struct("<BH"), struct.Struct("<fid"), struct.Struct("<ii")
HELLO, RESULT, LOOK_UP, PUBLISH = range(4)
NO_QUERY = -1
NO_MATCH = (0.0, NO_QUERY, math.inf)


@dataclass(frozen=True)
class Setup:
    """The settings of one run."""

    design: str
    agent_count: int
    step_s: float
    cosine: float
    host_count: int
    history_length: int = 0
    # If set, each agent does this many tasks, and the agents start one after another within a step.
    turn_count: int | None = None
    lifetime_s: float | None = None


@dataclass(frozen=True)
class Shared:
    """What all processes inherit. The lists have an entry for each query, in the order of the backlog."""

    setup: Setup
    vectors: list[NDArray[np.float32]]
    solve_s: list[float]
    signatures: list[bytes]
    taken_count: Synchronized[int]
    # One for each host, then the server's.
    listeners: list[socket.socket]
    redis_url: str


class Task(NamedTuple):
    """A finished query. `source` is the query whose outcome it has reused, or `NO_QUERY`."""

    query: int
    agent: int
    source: int
    free_at: float
    started_at: float
    ended_at: float


class Usage(NamedTuple):
    """What a process has used. `result_s` is the part of `cpu_s` that it has spent on the work for results."""

    cpu_s: float
    result_s: float
    message_count: int


class Process:
    """A host, whose agents also hold buckets, or the server."""

    redis: Redis

    def __init__(self, index: int, shared: Shared) -> None:
        """Make host `index`, or the server if that is the number of hosts."""
        self.shared, self.setup, self.index = shared, shared.setup, index
        self.is_server = index == self.setup.host_count
        capacity = BUCKET_CAPACITY if self.setup.design == "routing" else len(shared.vectors)
        self.routers: dict[int, ceiling.VectorRouter] = defaultdict(
            lambda: ceiling.VectorRouter(
                cosine=self.setup.cosine, capacity=capacity, time_to_live=self.setup.lifetime_s
            )
        )
        # Only encodes outcomes: an agent has no memory of its own.
        self.encoder = ceiling.VectorRouter(cosine=self.setup.cosine, capacity=1)
        self.links: list[Frames] = []
        self.accepted: list[Frames] = []
        self.replicated_count = 0
        self.replicating = asyncio.Lock()
        self.result_s = 0.0
        self.history = [{"turn": turn, "content": "word " * 40} for turn in range(self.setup.history_length)]

    async def connect(self) -> None:
        """Accept connections, and open those that the design needs."""
        loop, design = asyncio.get_running_loop(), self.setup.design
        *hosts, server = self.shared.listeners
        await loop.create_server(self.accept, sock=self.shared.listeners[self.index])
        if design == "redis":
            url = urlsplit(self.shared.redis_url)
            self.redis = Redis(*await asyncio.open_connection(url.hostname, url.port))
            await self.redis.ask(b"AUTH", str(url.password).encode())
        elif design != "alone" and not self.is_server:
            for listener in hosts if design == "routing" else [server]:
                self.links.append((await loop.create_connection(Frames, *listener.getsockname()))[1])

    def accept(self) -> Frames:
        """Return the server's end of a new connection."""
        self.accepted.append(Frames(self.serve))
        return self.accepted[-1]

    async def usage(self) -> Usage:
        """Return the totals so far. In the design `redis`, the server reports those of Redis."""
        if self.setup.design != "redis":
            sent_count = sum(link.sent_count for link in self.links + self.accepted)
            return Usage(time.process_time(), self.result_s, sent_count)
        if not self.is_server:
            return Usage(time.process_time(), 0, self.redis.message_count)
        (report,) = await self.redis.ask(b"INFO", b"cpu")
        return Usage(sum(map(float, re.findall(rb"used_cpu_(?:sys|user):([\d.]+)", report))), 0, 0)

    async def work(self, began_at: float) -> list[Task]:
        """Run the agents of this host until the backlog is empty."""
        agent = self.obey_hub if self.setup.design.startswith("hub") else self.take_queries
        agents = () if self.is_server else range(self.index, self.setup.agent_count, self.setup.host_count)

        async def start(index: int) -> list[Task]:
            if not self.setup.turn_count:
                return await agent(index, began_at)
            await asyncio.sleep(self.setup.step_s * index / self.setup.agent_count)
            return await agent(index, time.monotonic())

        done = await asyncio.gather(*map(start, agents))
        return [task for tasks in done for task in tasks]

    async def obey_hub(self, agent: int, free_at: float) -> list[Task]:
        """Follow the hub's instructions, and report each result."""
        tasks: list[Task] = []
        request = REQUEST.pack(HELLO, 0)
        while len(tasks) != self.setup.turn_count:
            query, source = INSTRUCTION.unpack_from(await self.links[0].ask(request))
            if query == NO_QUERY:
                break
            tasks.append(await self.call_model(query, agent, source, free_at))
            free_at = tasks[-1].ended_at
            request = REQUEST.pack(RESULT, 0) + (self.outcome(tasks[-1]) if source == NO_QUERY else b"")
        return tasks

    async def take_queries(self, agent: int, free_at: float) -> list[Task]:
        """Take queries from the backlog. Look up each one, and publish its outcome if it was solved from scratch."""
        tasks: list[Task] = []
        while len(tasks) != self.setup.turn_count and (query := self.next_query()) != NO_QUERY:
            tasks.append(await self.call_model(query, agent, await self.find_source(query, agent), free_at))
            free_at = tasks[-1].ended_at
            if tasks[-1].source == NO_QUERY and self.setup.design != "alone":
                self.publish(tasks[-1])
        return tasks

    def next_query(self) -> int:
        """Remove a query from the backlog, which is a counter in shared memory."""
        with self.shared.taken_count.get_lock():
            query = self.shared.taken_count.value
            self.shared.taken_count.value += 1
        return query if query < len(self.shared.vectors) else NO_QUERY

    async def call_model(self, query: int, agent: int, source: int, free_at: float) -> Task:
        """Sleep in place of a model call."""
        started_at = time.monotonic()
        await asyncio.sleep(self.shared.solve_s[query] * (1 if source == NO_QUERY else REUSE_RATIO))
        return Task(query, agent, source, free_at, started_at, time.monotonic())

    async def find_source(self, query: int, agent: int) -> int:
        """Return the most similar query whose outcome the agent can get."""
        vector = self.shared.vectors[query]
        if self.setup.design == "redis":
            # Redis has no search by cosine. It holds the log of outcomes, and each host updates its copy first.
            async with self.replicating:
                for outcome in await self.redis.ask(
                    b"LRANGE", b"outcomes", b"%d" % self.replicated_count, b"-1"
                ):
                    self.routers[0].receive(outcome)
                    self.replicated_count += 1
            return self.search(0, vector)[1]
        matches, replies = [NO_MATCH], []
        for bucket, link in self.holders(query, agent):
            if link is None:
                matches.append(self.search(bucket, vector))
            else:
                replies.append(link.ask(REQUEST.pack(LOOK_UP, bucket) + vector.tobytes()))
        matches += [MATCH.unpack(await reply) for reply in replies]
        # Like a router that receives an outcome, the agent drops one that has expired on its way.
        oldest_at = time.time() - (self.setup.lifetime_s or math.inf)
        return max(match for match in matches if match[2] > oldest_at)[1]

    def publish(self, task: Task) -> None:
        """Send an outcome to everyone who stores it."""
        outcome = self.outcome(task)
        if self.setup.design == "redis":
            self.redis.send(b"RPUSH", b"outcomes", outcome)
        for bucket, link in self.holders(task.query, task.agent):
            if link is None:
                self.routers[bucket].receive(outcome)
            else:
                link.send(REQUEST.pack(PUBLISH, bucket) + outcome)

    def holders(self, query: int, agent: int) -> list[tuple[int, Frames | None]]:
        """Return the buckets of a query, each with the link to its holder, or `None` if `agent` holds it."""
        if self.setup.design != "routing":
            return [(0, link) for link in self.links]
        places = []
        for band, bits in enumerate(self.shared.signatures[query]):
            holder = zlib.crc32(bytes([band, bits])) % self.setup.agent_count
            places.append(
                (256 * band + bits, None if holder == agent else self.links[holder % len(self.links)])
            )
        return places

    def outcome(self, task: Task) -> bytes:
        """Encode the outcome of a solved query."""
        vector = self.shared.vectors[task.query]
        return bytes(self.encoder.emit(f"agent {task.agent}", str(task.query), "solved", 1, vector=vector))

    def search(self, bucket: int, vector: NDArray[np.float32]) -> tuple[float, int, float]:
        """Return the cosine, the query and the time of the best match in a bucket."""
        match = self.routers[bucket].lookup(vector)
        return NO_MATCH if match is None else (match.similarity, int(match.key), match.emitted_at)

    def serve(self, request: bytes) -> bytes | None:
        """Handle a request to the hub, the store or the holder of a bucket, and return the reply."""
        (kind, bucket), body = REQUEST.unpack_from(request), request[REQUEST.size :]
        if kind == LOOK_UP:
            return MATCH.pack(*self.search(bucket, np.frombuffer(body, np.float32)))
        has_memory = self.setup.design != "hub"
        if body and has_memory:
            self.routers[bucket].receive(body)
        if kind == PUBLISH:
            return None
        if kind == RESULT and self.history:
            self.checkpoint()
        if (query := self.next_query()) == NO_QUERY:
            return INSTRUCTION.pack(NO_QUERY, NO_QUERY)
        vector = self.shared.vectors[query]
        return (
            INSTRUCTION.pack(query, self.search(0, vector)[1] if has_memory else NO_QUERY) + vector.tobytes()
        )

    def checkpoint(self) -> None:
        """Serialize and restore the history, as an orchestrator with a checkpointer does for each result."""
        before_s = time.process_time()
        self.history = json.loads(json.dumps(self.history))
        self.result_s += time.process_time() - before_s
