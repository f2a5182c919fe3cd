"""Measures each sealed point three times: measure_points.py DIRECTORY SERVER_PID.

Fixed requests measure the capacity before and after each run. A drift repeats the run. All runs are kept.
"""

import asyncio
import csv
import json
import math
import os
import signal
import sys
import time
import urllib.request
from pathlib import Path

from load import Load, Row
from points import POINTS, REPEAT_COUNT, STALL_AT_S, STALL_S, USER_COUNT, Point, arrivals, seed_of
from prompts import SERVER

DRIFT_RATIO_MAX = 0.05
RUN_COUNT_MAX = 3
REFERENCE_REQUEST_COUNT = 24


def wait_until_idle() -> None:
    """Wait until the server has served or dropped all abandoned calls."""
    while b"requests_processing 0" not in urllib.request.urlopen(f"{SERVER}/metrics").read():  # noqa: S310
        time.sleep(2)


async def reference_hz() -> float:
    """Return the throughput of fixed requests at saturation."""
    wait_until_idle()
    load = Load(2)
    await load.from_users(USER_COUNT, math.inf, REFERENCE_REQUEST_COUNT)
    return REFERENCE_REQUEST_COUNT / load.now_s()


async def stall(server_pid: int) -> None:
    """Freeze the server for a while."""
    await asyncio.sleep(STALL_AT_S)
    os.kill(server_pid, signal.SIGSTOP)
    try:
        await asyncio.sleep(STALL_S)
    finally:
        os.kill(server_pid, signal.SIGCONT)


async def run(point: Point, rate_hz: float, seed: int, server_pid: int) -> list[Row]:
    """Run one repeat of a point."""
    load = Load(seed)
    work = [load.from_users(0 if rate_hz else USER_COUNT, point.length_s)]
    work.append(load.at_times(arrivals(rate_hz, point.length_s, seed)))
    await asyncio.gather(*work, *([stall(server_pid)] if point.has_stall else []))
    return sorted(load.rows)


async def main(directory: Path, server_pid: int) -> None:
    """Write `runs.csv` with the drift of each run, and `requests.csv` with its requests."""
    rates_hz = json.loads((directory / "forecasts.json").read_text())["rates_hz"]
    with (directory / "runs.csv").open("x", 1) as runs, (directory / "requests.csv").open("x", 1) as requests:
        print("run,point,repeat,before_hz,after_hz", file=runs)
        print("run", *Row._fields, sep=",", file=requests)
        number = 0
        after_hz = await reference_hz()
        for repeat in range(REPEAT_COUNT):
            for point in POINTS:
                for _ in range(RUN_COUNT_MAX):
                    number += 1
                    before_hz = after_hz
                    rows = await run(point, rates_hz[point.name], seed_of(point, repeat), server_pid)
                    after_hz = await reference_hz()
                    csv.writer(requests, lineterminator="\n").writerows((number, *row) for row in rows)
                    print(f"{number},{point.name},{repeat},{before_hz:.4f},{after_hz:.4f}", file=runs)
                    if abs(after_hz / before_hz - 1) <= DRIFT_RATIO_MAX:
                        break


if __name__ == "__main__":
    asyncio.run(main(Path(sys.argv[1]), int(sys.argv[2])))
