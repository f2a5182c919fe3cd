"""Sends requests to the agent. As a program, it sends a light load for a recording: load.py RATE SECONDS."""

import asyncio
import itertools
import sys
import time
from typing import NamedTuple

from openai import APIError

from agent import ask
from points import arrivals


class Row(NamedTuple):
    """One request. It has failed if all attempts of a call have."""

    arrival_s: float
    latency_s: float
    ok: int


class Load:
    """One run. Its clock starts when it is created, and its seed decides the sizes of its requests."""

    def __init__(self, seed: int) -> None:
        """Start the clock."""
        self.rows: list[Row] = []
        self._seeds = itertools.count(seed * 100_000)
        self._started_s = time.monotonic()

    def now_s(self) -> float:
        """Return the time since the start."""
        return time.monotonic() - self._started_s

    async def at_times(self, times_s: list[float]) -> None:
        """Send a request at each time."""
        await asyncio.gather(*(self._request(at_s, next(self._seeds)) for at_s in times_s))

    async def from_users(self, user_count: int, length_s: float, request_count: int = sys.maxsize) -> None:
        """Let users send one request after another, until the time or the requests are used up."""
        seeds = itertools.islice(self._seeds, request_count)

        async def user() -> None:
            while self.now_s() < length_s and (seed := next(seeds, None)) is not None:
                await self._request(self.now_s(), seed)

        await asyncio.gather(*(user() for _ in range(user_count)))

    async def _request(self, at_s: float, seed: int) -> None:
        await asyncio.sleep(at_s - self.now_s())
        ok = 1
        try:
            await ask(seed)
        except APIError:
            ok = 0
        self.rows.append(Row(round(at_s, 3), round(self.now_s() - at_s, 3), ok))


if __name__ == "__main__":
    asyncio.run(Load(1).at_times(arrivals(float(sys.argv[1]), float(sys.argv[2]), 1)))
