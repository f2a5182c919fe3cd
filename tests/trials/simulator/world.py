"""A small simulator in virtual time that writes OTLP JSON spans. It shares no code with `ceiling`.

The recordings depend on the order of random draws and of simultaneous events.
"""

from __future__ import annotations

import heapq
import itertools
import json
import math
import random
from collections import deque
from collections.abc import Callable, Generator
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from pathlib import Path

EPOCH_S = 1_790_000_000
SPANS_PER_LINE = 256
INTERNAL, SERVER, CLIENT = 1, 2, 3

Attributes = dict[str, str | int]
Service = tuple[str, str]  # name and instance


class Event:
    """Something that processes can wait for."""

    __slots__ = ("is_done", "waiters")

    def __init__(self) -> None:
        self.is_done = False
        self.waiters: list[tuple[Process, Event]] = []


# A process yields what it waits for: a number of seconds, an event, or all events of a list.
Process = Generator[float | Event | list[Event], None, Any]


@dataclass(slots=True)
class Span:
    """A span, with times in seconds since the start of the simulation."""

    trace_id: str
    span_id: str
    parent_id: str
    name: str
    kind: int
    service: Service
    attributes: Attributes
    started_at: float
    ended_at: float = math.nan
    is_error: bool = False


class World:
    """The clock, the processes, the random draws and the spans of one simulation."""

    def __init__(self, seed: int, *, is_recording: bool) -> None:
        self.now = 0.0
        self.random = random.Random(seed)
        self.ids = random.Random(seed + 10**6)
        self.is_recording = is_recording
        self.spans: list[Span] = []
        self._calendar: list[tuple[float, int, Callable[..., None], tuple[Any, ...]]] = []
        self._order = itertools.count()

    def run(self, until: float) -> None:
        """Advance the clock."""
        while self._calendar and self._calendar[0][0] <= until:
            self.now, _, action, arguments = heapq.heappop(self._calendar)
            action(*arguments)
        self.now = until

    def schedule(self, at: float, action: Callable[..., None], *arguments: object) -> None:
        """Call `action` at a later time."""
        heapq.heappush(self._calendar, (at, next(self._order), action, arguments))

    def start(self, process: Process) -> Event:
        """Start a process, and return the event of its end."""
        end = Event()
        self.schedule(self.now, self._resume, process, end)
        return end

    def fire(self, event: Event) -> None:
        """Resume the processes that wait for an event."""
        event.is_done = True
        for process, end in event.waiters:
            self.schedule(self.now, self._resume, process, end)

    def _resume(self, process: Process, end: Event) -> None:
        for awaited in process:
            if not isinstance(awaited, (Event, list)):
                self.schedule(self.now + awaited, self._resume, process, end)
                return
            event = self.start(each for each in awaited) if isinstance(awaited, list) else awaited
            if not event.is_done:
                event.waiters.append((process, end))
                return
        self.fire(end)

    def lognormal(self, mean: float, cv: float) -> float:
        """Draw a lognormal value with this mean and coefficient of variation."""
        variance = math.log(1 + cv * cv)
        return self.random.lognormvariate(math.log(mean) - variance / 2, math.sqrt(variance))

    def geometric(self, mean: float, maximum: int) -> int:
        """Draw a count from 1 to `maximum`. `mean` is its mean without the maximum."""
        count = 1
        while count < maximum and self.random.random() > 1 / mean:
            count += 1
        return count

    def tokens(self, mean: float, cv: float) -> int:
        """Draw a lognormal number of tokens."""
        return max(1, round(self.lognormal(mean, cv)))

    def open(
        self,
        name: str,
        parent: Span | None,
        kind: int,
        attributes: Attributes,
        service: Service | None = None,
    ) -> Span:
        """Start a span. By default it belongs to the service of its parent."""
        trace_id = parent.trace_id if parent else f"{self.ids.getrandbits(128):032x}"
        span_id = f"{self.ids.getrandbits(64):016x}"
        parent_id = parent.span_id if parent else ""
        service = service or (parent.service if parent else ("app", "app-0"))
        return Span(trace_id, span_id, parent_id, name, kind, service, dict(attributes), self.now)

    def close(self, span: Span, attributes: Attributes | None = None, error: str | None = None) -> None:
        """End a span."""
        span.ended_at = self.now
        span.attributes.update(attributes or {})
        if error:
            span.is_error = True
            span.attributes["error.type"] = error
        if self.is_recording:
            self.spans.append(span)

    def write(self, path: Path, since: float, day: int) -> None:
        """Write the traces whose root started at `since` or later and has ended, dated `day` days after the epoch."""
        traces = {span.trace_id for span in self.spans if not span.parent_id and span.started_at >= since}
        spans = [span for span in self.spans if span.trace_id in traces]
        origin_ns = (EPOCH_S + day * 86400) * 10**9
        with path.open("w") as file:
            for first in range(0, len(spans), SPANS_PER_LINE):
                file.write(_otlp_line(spans[first : first + SPANS_PER_LINE], origin_ns))


def _otlp_line(spans: list[Span], origin_ns: int) -> str:
    by_service: dict[Service, list[dict[str, object]]] = {}
    for span in spans:
        by_service.setdefault(span.service, []).append(
            {
                "traceId": span.trace_id,
                "spanId": span.span_id,
                "parentSpanId": span.parent_id,
                "name": span.name,
                "kind": span.kind,
                "startTimeUnixNano": str(origin_ns + round(span.started_at * 1e9)),
                "endTimeUnixNano": str(origin_ns + round(span.ended_at * 1e9)),
                "attributes": _otlp_attributes(span.attributes),
                "status": {"code": 2} if span.is_error else {},
            }
        )
    resources = [
        {
            "resource": {
                "attributes": _otlp_attributes({"service.name": name, "service.instance.id": instance})
            },
            "scopeSpans": [{"scope": {"name": "app"}, "spans": encoded}],
        }
        for (name, instance), encoded in by_service.items()
    ]
    return json.dumps({"resourceSpans": resources}, separators=(",", ":"), check_circular=False) + "\n"


def _otlp_attributes(attributes: Attributes) -> list[dict[str, object]]:
    return [
        {"key": key, "value": {"intValue": str(value)} if isinstance(value, int) else {"stringValue": value}}
        for key, value in attributes.items()
    ]


class Slots:
    """`count` servers with one FIFO queue."""

    def __init__(self, world: World, count: int) -> None:
        self.world = world
        self.count = count
        self._used = 0
        self._queue: deque[Event] = deque()
        self._busy_s = 0.0
        self._changed_at = 0.0

    def is_full(self) -> bool:
        """Return whether all slots are in use."""
        return self._used >= self.count

    def acquire(self) -> Event:
        """Return the event of getting a slot."""
        event = Event()
        if self.is_full():
            self._queue.append(event)
        else:
            self._change(+1)
            event.is_done = True
        return event

    def release(self) -> None:
        """Pass a slot to the first waiter, or free it."""
        if self._queue:
            self.world.fire(self._queue.popleft())
        else:
            self._change(-1)

    def utilization(self) -> float:
        """Return the mean fraction of the slots in use."""
        self._change(0)
        return self._busy_s / self.count / self.world.now

    def _change(self, step: int) -> None:
        self._busy_s += self._used * (self.world.now - self._changed_at)
        self._changed_at = self.world.now
        self._used += step


class Bucket:
    """A quota per minute that refills continuously."""

    def __init__(self, world: World, per_minute: int) -> None:
        self.world = world
        self.per_minute = per_minute
        self._level: float = per_minute
        self._refilled_at = 0.0
        self._taken = 0

    def take(self, amount: int) -> bool:
        """Take `amount` from the quota, or return False."""
        refill = (self.world.now - self._refilled_at) * self.per_minute / 60
        self._level = min(self.per_minute, self._level + refill)
        self._refilled_at = self.world.now
        if self._level < amount:
            return False
        self._level -= amount
        self._taken += amount
        return True

    def utilization(self) -> float:
        """Return the fraction of the quota that was used."""
        return self._taken / (self.per_minute / 60 * self.world.now)


class Window:
    """A quota of calls that resets at the start of each minute."""

    def __init__(self, world: World, per_minute: int) -> None:
        self.world = world
        self.per_minute = per_minute
        self._minute = 0
        self._in_minute = 0
        self._taken = 0

    def take(self) -> bool:
        """Count one call, or return False."""
        minute = int(self.world.now // 60)
        if minute != self._minute:
            self._minute, self._in_minute = minute, 0
        if self._in_minute == self.per_minute:
            return False
        self._in_minute += 1
        self._taken += 1
        return True

    def utilization(self) -> float:
        """Return the fraction of the quota that was used."""
        return self._taken / (self.per_minute / 60 * self.world.now)


class Batch:
    """`size` slots with a FIFO queue. With n calls in service, each is 1 + slowdown (n - 1) times slower."""

    def __init__(self, world: World, size: int, slowdown: float) -> None:
        self.world = world
        self.slowdown = slowdown
        self._slots = Slots(world, size)
        self._progress_s = 0.0  # the work that a call in service since time 0 would have received
        self._advanced_at = 0.0
        self._in_service: list[tuple[float, int, Event]] = []  # a heap, by the progress at which a call ends
        self._version = 0
        self._served_s = 0.0

    def serve(self, work_s: float) -> Process:
        """Serve a call that takes `work_s` on an idle server."""
        yield self._slots.acquire()
        self._advance()
        end = Event()
        heapq.heappush(self._in_service, (self._progress_s + work_s, self._version, end))
        self._schedule_next_end()
        yield end
        self._served_s += work_s
        self._slots.release()

    def utilization(self) -> float:
        """Return the work served as a fraction of the work that full batches would serve."""
        size = self._slots.count
        return self._served_s / self.world.now / (size / self._stretch(size))

    def _stretch(self, count: int) -> float:
        return 1 + self.slowdown * (count - 1)

    def _advance(self) -> None:
        if self._in_service:
            self._progress_s += (self.world.now - self._advanced_at) / self._stretch(len(self._in_service))
        self._advanced_at = self.world.now

    def _schedule_next_end(self) -> None:
        self._version += 1
        if self._in_service:
            remaining_s = max(0.0, self._in_service[0][0] - self._progress_s)
            ends_at = self.world.now + remaining_s * self._stretch(len(self._in_service))
            self.world.schedule(ends_at, self._on_end, self._version)

    def _on_end(self, version: int) -> None:
        if version == self._version:
            self._advance()
            self.world.fire(heapq.heappop(self._in_service)[2])
            self._schedule_next_end()
