"""The laws of the notes on a recording and on a table. Each writes its own file, whose facts follow by arithmetic."""

from __future__ import annotations

import itertools
import json
import math
import random
import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

from case import LEVEL, MARGIN, Case, UntestedError, Violation, Violations
from stated import NUMBER, is_rounded_from, number

if TYPE_CHECKING:
    from collections.abc import Iterable

    from product import Json

REQUEST_COUNT = 200
START_S = 1.7e9
VALUE = f"(?P<value>{NUMBER})"
NEAR_PEAK = 0.9
OPTIONS = ("--verbose", "--jobs", "1", "--set", "replicates=3")

Truth = tuple[str, str, float]
"""A kind of note, a pattern with a `value`, and what that value is in truth."""


@dataclass(frozen=True)
class Recording:
    """Requests that each make a few model calls in a row, without waiting."""

    requests: list[list[tuple[float, float]]]
    """The start and the end of each call, in seconds."""
    token_count: int
    """The tokens of each call."""

    @classmethod
    def draw(cls, rng: random.Random) -> Recording:
        rate_hz, call_s, call_count_max = rng.uniform(0.2, 1), rng.uniform(1, 6), rng.randint(1, 4)
        starts = itertools.accumulate(rng.expovariate(rate_hz) for _ in range(REQUEST_COUNT))
        requests = []
        for start in starts:
            times = [call_s * rng.uniform(0.5, 1.5) for _ in range(rng.randint(1, call_count_max))]
            requests.append(list(itertools.pairwise(itertools.accumulate(times, initial=start))))
        return cls(requests, 100 * rng.randint(5, 40))

    @property
    def calls(self) -> list[tuple[float, float]]:
        return [call for request in self.requests for call in request]

    @property
    def rate_hz(self) -> float:
        return (len(self.requests) - 1) / (self.requests[-1][0][0] - self.requests[0][0][0])

    @property
    def request_s(self) -> float:
        return sum(end - start for start, end in self.calls) / len(self.requests)

    @property
    def peak_call_count(self) -> int:
        changes = sorted(change for start, end in self.calls for change in ((start, 1), (end, -1)))
        return max(itertools.accumulate(step for _, step in changes))

    def spans(self) -> str:
        attributes = {
            "gen_ai.operation.name": "chat",
            "gen_ai.request.model": "llm",
            "gen_ai.usage.input_tokens": self.token_count - 100,
            "gen_ai.usage.output_tokens": 100,
        }
        rows: list[Json] = []
        for trace, calls in enumerate(self.requests, 1):
            root = _span("request", trace, 0, (calls[0][0], calls[-1][1]))
            rows.append(root)
            for index, call in enumerate(calls, 1):
                span = _span("chat", trace, index, call)
                rows.append({**span, "parent_span_id": root["span_id"], "attributes": attributes})
        return "\n".join(map(json.dumps, rows))


def _span(name: str, trace: int, index: int, times_s: tuple[float, float]) -> Json:
    return {
        "name": name,
        "trace_id": f"{trace:032x}",
        "span_id": f"{16 * trace + index:016x}",
        "start_time": START_S + times_s[0],
        "end_time": START_S + times_s[1],
    }


def recordings(case: Case) -> Violations:
    """What an answer says that a load needs, and that a recording has shown, follows from the recording."""
    if not case.draft.is_planned:
        raise UntestedError
    rng = random.Random(case.scenario.text())
    recording = Recording.draw(rng)
    rate_hz = round(recording.rate_hz * rng.uniform(2, 6), 2)
    at_once = rate_hz * recording.request_s
    plan = ["plan", "input.jsonl", "--rate", f"{rate_hz}/s", *OPTIONS]
    mocked = "origin.reached={requests=999,sustained=999,calls={llm=999},real_calls={llm=1}}"
    commands = rng.choice(
        [
            [plan],
            [[*plan, "--set", f"provider.concurrency={round(2 * at_once)}"]],
            [[*plan, "--set", f"provider.concurrency={round(at_once / LEVEL)}", "--no-other-limits"]],
            [[*plan, "--set", mocked, "--workers", "900"]],
            [
                ["import", "input.jsonl", "--out", "imported.toml"],
                ["run", "imported.toml", "--set", f"workload.arrivals.poisson.rate={rate_hz} /s", *OPTIONS],
            ],
        ]
    )
    text = case.product.printed_for({"input.jsonl": recording.spans()}, commands)
    yield from _false_numbers(text, _truths(recording, rate_hz))


def _truths(recording: Recording, rate_hz: float) -> list[Truth]:
    at_once = rate_hz * recording.request_s
    calls = 60 * rate_hz * len(recording.calls) / len(recording.requests)
    tokens = calls * recording.token_count
    return [
        ("model_demand", f"the models get {VALUE} calls at once", at_once),
        ("model_demand", f"on average, and {VALUE} requests", calls),
        ("model_demand", f"on average, and {NUMBER} requests and {VALUE} tokens", tokens),
        ("needed_quotas", f"must allow at least {VALUE} calls at once", at_once / LEVEL),
        ("needed_quotas", f"calls at once, and {VALUE} requests", calls / LEVEL),
        ("needed_quotas", f"calls at once, and {NUMBER} requests and {VALUE} tokens", tokens / LEVEL),
        ("needs_of_target", f"The target needs {VALUE} request", at_once),
        ("needs_of_target", f"requests? and {VALUE} model calls? at once", at_once),
        ("unreached", f"the system must handle {VALUE} (?:request|model call)", math.ceil(at_once / LEVEL)),
        ("mocked_provider", f"your provider allows {VALUE} calls", calls / LEVEL),
        ("mocked_provider", f"your provider allows {NUMBER} calls and {VALUE} tokens", tokens / LEVEL),
        ("no_known_limit", f"the recording has up to {VALUE} calls?", recording.peak_call_count),
        ("unlimited_models", f"(?:shows only|limit seen) up to {VALUE} calls?", recording.peak_call_count),
        ("beyond_recording", f"{VALUE} . (?:the recorded load|today)", rate_hz / recording.rate_hz),
        ("too_close", f"record {VALUE} requests, which halves", 4 * len(recording.requests)),
        ("next_step", f"RECORDING --rate {VALUE}", rate_hz),
    ]


def tables(case: Case) -> Violations:
    """What a plan says about the shape of a table is true of its rows."""
    if not case.draft.is_planned:
        raise UntestedError
    rng = random.Random(case.scenario.text())
    contention, coherency = rng.uniform(0.01, 0.2), rng.choice([0, rng.uniform(0.001, 0.01)])
    rows = {
        users: round(users / (1 + contention * (users - 1) + coherency * users * (users - 1)), 3)
        for users in (2**power for power in range(rng.randint(4, 7)))
    }
    table = "users,requests/s\n" + "".join(f"{users},{rate}\n" for users, rate in rows.items())
    last, best = max(rows), max(rows.values())
    target = rng.randint(3, last - 1)
    text = case.product.printed_for({"input.csv": table}, [["plan", "input.csv", "--users", str(target)]])
    truths = [
        ("table_shape", f"it is {VALUE} below its peak", 1 - rows[last] / best),
        ("table_shape", f"each completes {VALUE} less than at best", 1 - rows[last] / last / rows[1]),
        ("no_row", f"run a load test with {VALUE} users", target),
    ]
    yield from _false_numbers(text, truths)
    near_peak = min(users for users, rate in rows.items() if rate >= NEAR_PEAK * best)
    pattern = rf"levels off between ({NUMBER}) and|within a tenth of its peak with ({NUMBER})|the row with ({NUMBER})"
    if (stated := re.search(pattern, text)) and number(stated[stated.lastindex or 0]) <= near_peak / 2:
        yield Violation("table_ceiling", f'the plan says "{stated[0]}" about the rows {rows}')


def _false_numbers(text: str, truths: Iterable[Truth]) -> Violations:
    found = [
        (kind, stated, truth) for kind, pattern, truth in truths for stated in re.finditer(pattern, text)
    ]
    if not found:
        raise UntestedError
    for kind, stated, truth in found:
        if not is_rounded_from(stated["value"], truth, MARGIN):
            yield Violation(kind, f'the answer says "{stated[0]}", but the input has {truth:.3g}')
