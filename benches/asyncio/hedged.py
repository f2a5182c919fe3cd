"""Sends hedged requests through a semaphore to a mock that sleeps, and prints their p95 latency and their failures.

Usage: python3 benches/asyncio/hedged.py RATE... Each rate is in requests per second, and all run at the same time.
"""

import argparse
import asyncio
import math
import random
import statistics
import time

SEMAPHORE_COUNT = 16
HEDGE_S = 0.75
TIMEOUT_S = 1.5
MEAN_S = 0.5
CV = 1.0
WARM_UP_S = 30.0
SIGMA = math.sqrt(math.log(1 + CV**2))


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Answer as the mock does, after a lognormal time."""
    await reader.readline()
    await asyncio.sleep(random.lognormvariate(math.log(MEAN_S) - SIGMA**2 / 2, SIGMA))
    writer.write(b"answer\n")
    writer.close()


class Client:
    """A service whose calls to the mock share a semaphore."""

    def __init__(self, port: int) -> None:
        """Call the mock at `port`."""
        self.port = port
        self.semaphore = asyncio.Semaphore(SEMAPHORE_COUNT)

    async def call(self, delay_s: float) -> bytes:
        """Wait for `delay_s` and for the semaphore, and call the mock."""
        await asyncio.sleep(delay_s)
        async with self.semaphore:
            reader, writer = await asyncio.open_connection("127.0.0.1", self.port)
            try:
                writer.write(b"question\n")
                return await reader.readline()
            finally:
                writer.close()

    async def hedged(self) -> bytes:
        """Return the first of two answers, and cancel the other call."""
        calls = [asyncio.create_task(self.call(delay_s)) for delay_s in (0, HEDGE_S)]
        try:
            done, _ = await asyncio.wait(calls, return_when=asyncio.FIRST_COMPLETED)
            return done.pop().result()
        finally:
            for call in calls:
                call.cancel()

    async def request(self) -> float | None:
        """Return the latency of one request, or `None` if it times out."""
        began_at = time.monotonic()
        try:
            await asyncio.wait_for(self.hedged(), TIMEOUT_S)
        except TimeoutError:
            return None
        return time.monotonic() - began_at


async def measure(port: int, rate_hz: float, duration_s: float) -> str:
    """Send Poisson arrivals, and return a row of CSV about those after the warm-up."""
    client, began_at, due_s = Client(port), time.monotonic(), 0.0
    requests = []
    while (due_s := due_s + random.expovariate(rate_hz)) < duration_s:
        await asyncio.sleep(began_at + due_s - time.monotonic())
        requests.append((due_s, asyncio.create_task(client.request())))
    results = [await request for due_s, request in requests if due_s >= WARM_UP_S]
    latencies_s = [latency_s for latency_s in results if latency_s is not None]
    p95_s = statistics.quantiles(latencies_s, n=20)[-1]
    return f"{rate_hz:g},{len(results)},{p95_s:.4f},{1 - len(latencies_s) / len(results):.5f}"


async def main() -> None:
    """Measure the rates of the command line."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("rates", type=float, nargs="+")
    parser.add_argument("--seconds", type=float, default=3600, help="the length of the run")
    arguments = parser.parse_args()
    async with await asyncio.start_server(serve, "127.0.0.1", 0) as server:
        port = server.sockets[0].getsockname()[1]
        rows = await asyncio.gather(*(measure(port, rate, arguments.seconds) for rate in arguments.rates))
    print("rate_hz,requests,p95_latency_s,failed_ratio", *rows, sep="\n")


if __name__ == "__main__":
    asyncio.run(main())
