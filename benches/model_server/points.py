"""The loads that are forecast and measured, and the random arrivals that both sides get."""

import random
from typing import NamedTuple

REPEAT_COUNT = 3
STALL_AT_S = 15
STALL_S = 20
# These users never pause. They are more than the slots, but too few for calls to time out.
USER_COUNT = 4


class Point(NamedTuple):
    """One experiment. Only the requests that arrive from `scored_from_s` onward count."""

    name: str
    load_ratio: float  # of the mean of the two forecast capacities; 0 stands for the users
    length_s: int
    scored_from_s: int
    has_stall: bool = False


POINTS = [
    Point("capacity", 0, 80, 10),
    Point("load_50", 0.5, 120, 0),
    Point("load_75", 0.75, 140, 0),
    Point("load_115", 1.15, 130, 70),
    Point("stall_50", 0.5, 110, 70, has_stall=True),
    Point("stall_85", 0.85, 180, 140, has_stall=True),
]


def seed_of(point: Point, repeat: int) -> int:
    """Return the seed of a repeat's arrivals and requests."""
    return 100 + 10 * POINTS.index(point) + repeat


def arrivals(rate_hz: float, length_s: float, seed: int) -> list[float]:
    """Return a Poisson process that is conditioned on its expected count, so that the offered load is exact."""
    draws = random.Random(seed)
    return sorted(draws.uniform(0, length_s) for _ in range(round(rate_hz * length_s)))
