"""The clock and the processes of the simulator that all trials share. It shares no code with `ceiling`.

The recordings depend on the order of random draws and of simultaneous events.
"""

from __future__ import annotations

import heapq
import itertools
import math
import random
from collections.abc import Callable, Generator
from typing import Any

from simulator.spans import CLIENT, INTERNAL, Attributes, Service, Span

# The result of every `open` in a world that is not recording.
_UNRECORDED = Span("", "", "", "", INTERNAL, ("", ""), {}, 0.0)


class Event:
    """Something that processes can wait for."""

    __slots__ = ("is_done", "value", "waiters")

    def __init__(self) -> None:
        self.is_done = False
        self.value: object = None  # for the end of a process, its return value
        self.waiters: list[tuple[Process, Event]] = []


# A process yields what it waits for: a number of seconds, an event, or all events of a list.
Process = Generator[float | Event | list[Event], None, Any]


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
            self.step()
        self.now = until

    def step(self) -> None:
        """Advance the clock to the next action, and call it."""
        self.now, _, action, arguments = heapq.heappop(self._calendar)
        action(*arguments)

    def schedule(self, at: float, action: Callable[..., None], *arguments: object) -> None:
        """Call `action` at a later time."""
        heapq.heappush(self._calendar, (at, next(self._order), action, arguments))

    def start(self, process: Process) -> Event:
        """Start a process, and return the event of its end."""
        end = Event()
        self.schedule(self.now, self._resume, process, end)
        return end

    def fire(self, event: Event, value: object = None) -> None:
        """Resume the processes that wait for an event."""
        event.is_done = True
        event.value = value
        for process, end in event.waiters:
            self.schedule(self.now, self._resume, process, end)

    def _resume(self, process: Process, end: Event) -> None:
        while True:
            try:
                awaited = next(process)
            except StopIteration as stop:
                self.fire(end, stop.value)
                return
            if not isinstance(awaited, (Event, list)):
                self.schedule(self.now + awaited, self._resume, process, end)
                return
            event = self.start(each for each in awaited) if isinstance(awaited, list) else awaited
            if not event.is_done:
                event.waiters.append((process, end))
                return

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
        if not self.is_recording:
            return _UNRECORDED
        trace_id = parent.trace_id if parent else f"{self.ids.getrandbits(128):032x}"
        span_id = f"{self.ids.getrandbits(64):016x}"
        parent_id = parent.span_id if parent else ""
        service = service or (parent.service if parent else ("app", "app-0"))
        return Span(trace_id, span_id, parent_id, name, kind, service, dict(attributes), self.now)

    def open_agent(
        self,
        name: str,
        parent: Span | None = None,
        *,
        kind: int = INTERNAL,
        service: Service | None = None,
        attributes: Attributes | None = None,
    ) -> Span:
        """Start the span of an agent."""
        own: Attributes = {"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": name}
        return self.open(f"invoke_agent {name}", parent, kind, own | (attributes or {}), service)

    def open_chat(self, parent: Span, provider: str, model: str, max_tokens: int | None = None) -> Span:
        """Start the span of a model call."""
        attributes: Attributes = {
            "gen_ai.operation.name": "chat",
            "gen_ai.provider.name": provider,
            "gen_ai.request.model": model,
        }
        if max_tokens:
            attributes["gen_ai.request.max_tokens"] = max_tokens
        return self.open(f"chat {model}", parent, CLIENT, attributes)

    def open_tool(self, parent: Span, name: str) -> Span:
        """Start the span of a tool call."""
        attributes: Attributes = {"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": name}
        return self.open(f"execute_tool {name}", parent, INTERNAL, attributes)

    def close(self, span: Span, attributes: Attributes | None = None, error: str | None = None) -> None:
        """End a span."""
        if not self.is_recording:
            return
        span.ended_at = self.now
        span.error = error
        span.attributes.update(attributes or {})
        if error:
            span.attributes["error.type"] = error
        self.spans.append(span)

    def whole_traces(self, since: float) -> list[Span]:
        """Return the spans of the traces whose root started at `since` or later and has ended."""
        traces = {span.trace_id for span in self.spans if not span.parent_id and span.started_at >= since}
        return [span for span in self.spans if span.trace_id in traces]
