"""The laws of the notes on a recording and on a table. Each writes its own file, whose facts follow by arithmetic."""

from __future__ import annotations

import itertools
import json
import random
from dataclasses import dataclass
from typing import TYPE_CHECKING

from case import LEVEL, MARGIN, Case, UntestedError, Violation, Violations
from claims import PERCENT
from stated import is_near, of_kind, stating, the, value

if TYPE_CHECKING:
    from collections.abc import Iterable

    from product import Json

REQUEST_COUNT = 200
START_S = 1.7e9
NEAR_PEAK = 0.9
OPTIONS = ("--set", "replicates=3")

Truth = tuple[str, str, float, float]
"""A kind of note, the name of a value, what that value is in truth, and its absolute slack."""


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
    ample_count, tight_count = round(2 * at_once), round(at_once / LEVEL)
    ample, tight = f"provider.concurrency={ample_count}", f"provider.concurrency={tight_count}"
    # The import may fit another law to the arrivals, so this replaces the whole table.
    poisson = f'workload.arrivals={{poisson={{rate="{rate_hz} /s"}}}}'
    commands = rng.choice(
        [
            [plan],
            [[*plan, "--set", ample]],
            [[*plan, "--set", tight, "--no-other-limits"]],
            [[*plan, "--set", mocked, "--workers", "900"]],
            [
                ["import", "input.jsonl", "--out", "imported.toml"],
                ["run", "imported.toml", "--set", poisson, *OPTIONS],
            ],
        ]
    )
    output = case.product.output_for({"input.jsonl": recording.spans()}, commands)
    is_plan = commands[-1][0] == "plan"
    the(output["notes"], "needs_of_target" if is_plan else "model_demand")
    slot_count = ample_count if ample in commands[-1] else tight_count if tight in commands[-1] else 0
    queued = _queue_length(at_once, slot_count)
    yield from _false_numbers(output["notes"], _truths(recording, rate_hz, queued))
    if is_plan:
        yield from _false_evidence(output, recording, is_probed=mocked in commands[-1])


def _false_evidence(plan: Json, recording: Recording, is_probed: bool) -> Violations:
    if not is_near(plan["today"], recording.rate_hz, MARGIN):
        yield Violation(
            "today", f"today's rate is {plan['today']:.3g}, but {recording.rate_hz:.3g} in the input"
        )
    (calls,) = (need for need in plan["needs"] if need["kind"] == "model")
    if not is_probed and calls["reached"] > recording.peak_call_count:
        yield Violation(
            "reached",
            f"{calls['reached']} calls at once were seen, but the input has at most {recording.peak_call_count}",
        )


def _queue_length(busy_count: float, slot_count: int) -> float:
    """The mean length of an M/M/c queue, which bounds that of more regular calls. It is 0 without a steady queue."""
    if busy_count >= slot_count:
        return 0
    blocked = 1.0
    for count in range(1, slot_count + 1):
        blocked = busy_count * blocked / (count + busy_count * blocked)
    utilization = busy_count / slot_count
    return blocked / (1 - utilization * (1 - blocked)) * utilization / (1 - utilization)


def _truths(recording: Recording, rate_hz: float, queued: float) -> list[Truth]:
    """Between 0 and `queued` requests wait for the model, and are in progress too."""
    at_once = rate_hz * recording.request_s
    in_progress = at_once + queued / 2
    slack = queued / 2 + MARGIN * at_once
    calls = 60 * rate_hz * len(recording.calls) / len(recording.requests)
    tokens = calls * recording.token_count
    return [
        ("model_demand", "calls_at_once", at_once, 0),
        ("model_demand", "calls_per_minute", calls, 0),
        ("model_demand", "tokens_per_minute", tokens, 0),
        ("needed_quotas", "needed_at_once", at_once / LEVEL, 1),
        ("needed_quotas", "needed_calls_per_minute", calls / LEVEL, 0),
        ("needed_quotas", "needed_tokens_per_minute", tokens / LEVEL, 0),
        ("needs_of_target", "requests_at_once", in_progress, slack),
        ("needs_of_target", "calls_at_once", at_once, 0),
        ("unreached", "needed_at_once", in_progress / LEVEL, max(slack / LEVEL, 1)),
        ("mocked_provider", "needed_calls_per_minute", calls / LEVEL, 0),
        ("mocked_provider", "needed_tokens_per_minute", tokens / LEVEL, 0),
        ("no_known_limit", "peak_call_count", recording.peak_call_count, 1),
        ("unlimited_models", "peak_call_count", recording.peak_call_count, 1),
        ("beyond_recording", "load_to_recorded_ratio", rate_hz / recording.rate_hz, 0),
        ("too_close", "needed_request_count", 4 * len(recording.requests), 0),
        ("next_step", "probe_rate_hz", rate_hz, 0),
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
    plan = ["plan", "input.csv", "--users", str(target)]
    notes = case.product.output_for({"input.csv": table}, [plan])["notes"]
    the(notes, "table_shape")
    truths = [
        ("table_shape", "below_peak_ratio", 1 - rows[last] / best, PERCENT),
        ("table_shape", "lost_per_user_ratio", 1 - rows[last] / last / rows[1], PERCENT),
    ]
    yield from _false_numbers(notes, truths)
    for note in of_kind(notes, "no_row"):
        if value(note, "load") != target:
            yield Violation("no_row", f'the plan says "{note["text"]}" about a target of {target}')
    near_peak = min(users for users, rate in rows.items() if rate >= NEAR_PEAK * best)
    if value(note := the(notes, "table_ceiling"), "load") <= near_peak / 2:
        yield Violation("table_ceiling", f'the plan says "{note["text"]}" about the rows {rows}')


def _false_numbers(notes: list[Json], truths: Iterable[Truth]) -> Violations:
    for kind, name, truth, slack in truths:
        for note in stating(notes, kind, name):
            if not is_near(stated := value(note, name), truth, MARGIN, slack):
                yield Violation(
                    kind, f'"{note["text"]}" has {name} = {stated}, but the input has {truth:.3g}'
                )
