"""The limits of a simulated system: slots, quotas and a server that batches."""

import heapq
from collections import deque

from simulator.world import Event, Process, World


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
    """A quota that resets at the start of each minute."""

    def __init__(self, world: World, per_minute: int) -> None:
        self.world = world
        self.per_minute = per_minute
        self._minute = 0
        self._in_minute = 0
        self._taken = 0

    def take(self, amount: int) -> bool:
        """Take `amount` from the quota, or return False."""
        minute = int(self.world.now // 60)
        if minute != self._minute:
            self._minute, self._in_minute = minute, 0
        if self._in_minute + amount > self.per_minute:
            return False
        self._in_minute += amount
        self._taken += amount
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
