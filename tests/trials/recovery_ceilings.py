"""Independent simulations of three feedback loops in tests/data/recovery, which print their recovery ceilings.

recovery_ceilings.py [--stall-s 300] [--runs 20] [SCENARIO ...]

They use nothing of `ceiling`. The network and the work queue take no time.
"""

from __future__ import annotations

import argparse
import heapq
import itertools
import math
from collections import OrderedDict, deque
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial

from simulator.resources import Slots, Window
from simulator.world import Process, World

STALL_FROM_S = 600.0
DRAIN_S = 600.0
Action = Callable[[], None]


@dataclass(eq=False)
class Task:
    arrived_at: float
    worker: int = 0
    is_planned: bool = False
    is_polling: bool = True
    call_count: int = 0
    context_tokens: int = 0
    cached_tokens: int = 0
    cached_until: float = 0.0


class System:
    """Poisson arrivals and one stall. The tasks that arrive 10 to 12 stall durations after it are judged."""

    rate_per_agent_hz = 0.002

    def __init__(self, agents: int, seed: int, stall_s: float) -> None:
        self.agents = agents
        self.world = World(seed, is_recording=False)
        self.stall_to = STALL_FROM_S + stall_s
        self.window_from = self.stall_to + 10 * max(stall_s, 300)
        self.window_to = self.stall_to + 12 * max(stall_s, 300)
        self.judged_count = 0
        self.latencies: list[float] = []

    def mean_latency(self) -> float:
        """Runs the system. The result is infinite if less than 90 % of the judged tasks succeed."""
        self.arrive()
        while self.world.now < self.window_to + DRAIN_S and not self.is_hopeless():
            self.world.step()
        if len(self.latencies) < max(1, 0.9 * self.judged_count):
            return math.inf
        return sum(self.latencies) / len(self.latencies)

    def arrive(self) -> None:
        self.world.schedule(
            self.world.now + self.world.random.expovariate(self.agents * self.rate_per_agent_hz), self.arrive
        )
        self.judged_count += self.window_from <= self.world.now < self.window_to
        self.submit(Task(self.world.now))

    def submit(self, task: Task) -> None:
        raise NotImplementedError

    def is_hopeless(self) -> bool:
        return False

    def complete(self, task: Task) -> None:
        if self.window_from <= task.arrived_at < self.window_to:
            self.latencies.append(self.world.now - task.arrived_at)

    def end_of(self, start: float, work_s: float) -> float:
        """The end of work that pauses during the stall."""
        if start < self.stall_to and start + work_s > STALL_FROM_S:
            return self.stall_to + work_s - max(0, STALL_FROM_S - start)
        return start + work_s


class Polling(System):
    """Agent 0 is the planner. All inboxes and model slots stall, while the poll timers continue."""

    rate_per_agent_hz = 0.02
    message_s, interval_s, plan_s, work_s = 0.05, 30.0, 0.05, 1.0

    def __init__(self, agents: int, seed: int, stall_s: float) -> None:
        super().__init__(agents, seed, stall_s)
        self.inboxes = [0.0] * agents
        self.slots = [0.0] * agents

    def submit(self, task: Task) -> None:
        task.worker = self.world.random.randrange(1, self.agents)
        plan = partial(self.serve, self.slots, 0, self.plan_s, partial(self.on_planned, task))
        self.serve(self.inboxes, 0, self.message_s, plan)
        self.world.schedule(
            self.world.now + self.world.random.uniform(0, self.interval_s), partial(self.poll, task)
        )

    def on_planned(self, task: Task) -> None:
        task.is_planned = True

    def poll(self, task: Task) -> None:
        if task.is_polling:
            self.world.schedule(self.world.now + self.interval_s, partial(self.poll, task))
            handle = partial(self.serve, self.inboxes, 0, 2 * self.message_s, partial(self.reply, task))
            self.serve(self.inboxes, task.worker, self.message_s, handle)

    def reply(self, task: Task) -> None:
        self.serve(self.inboxes, task.worker, self.message_s, partial(self.on_replied, task, task.is_planned))

    def on_replied(self, task: Task, is_planned: bool) -> None:
        if is_planned and task.is_polling:
            task.is_polling = False
            respond = partial(
                self.serve, self.inboxes, task.worker, self.message_s, partial(self.complete, task)
            )
            self.serve(self.slots, task.worker, self.work_s, respond)

    def serve(self, free_at: list[float], agent: int, work_s: float, then: Action) -> None:
        free_at[agent] = self.end_of(max(self.world.now, free_at[agent]), work_s)
        self.world.schedule(free_at[agent], then)

    def is_hopeless(self) -> bool:
        return self.world.now < self.window_from and self.inboxes[0] > self.window_to + DRAIN_S


class ToolLoop(System):
    """Each task holds an agent, and alternates between model calls and tools."""

    prompt_tokens, result_tokens, call_count = 0, 0, 0

    def __init__(self, agents: int, seed: int, stall_s: float) -> None:
        super().__init__(agents, seed, stall_s)
        self.agent_slots = Slots(self.world, agents)

    def submit(self, task: Task) -> None:
        task.context_tokens = self.prompt_tokens
        self.world.start(self.assign(task))

    def assign(self, task: Task) -> Process:
        yield self.agent_slots.acquire()
        self.call(task)

    def call(self, task: Task) -> None:
        raise NotImplementedError

    def on_answered(self, task: Task) -> None:
        task.call_count += 1
        self.world.schedule(
            self.world.now + self.world.random.uniform(1, 5), partial(self.on_tool_ended, task)
        )

    def on_tool_ended(self, task: Task) -> None:
        task.context_tokens += self.result_tokens
        if task.call_count < self.call_count:
            self.call(task)
        else:
            self.complete(task)
            self.agent_slots.release()


class TokenQuota(ToolLoop):
    """A quota that resets each minute admits uncached tokens, also while the model stalls."""

    prompt_tokens, result_tokens, call_count = 4000, 1000, 8
    tokens_per_minute, lifetime_s, backoff_s, rejection_s, call_s = 600_000, 30.0, 30.0, 0.05, 2.0

    def __init__(self, agents: int, seed: int, stall_s: float) -> None:
        super().__init__(agents, seed, stall_s)
        self.quota = Window(self.world, self.tokens_per_minute)

    def call(self, task: Task) -> None:
        needed = task.context_tokens - (task.cached_tokens if self.world.now < task.cached_until else 0)
        if not self.quota.take(needed):
            delay = self.rejection_s + self.backoff_s * self.world.random.uniform(1, 1.5)
            self.world.schedule(self.world.now + delay, partial(self.call, task))
            return
        task.cached_tokens = task.context_tokens
        task.cached_until = self.end_of(self.world.now, 0) + self.lifetime_s
        self.world.schedule(self.end_of(self.world.now, self.call_s), partial(self.on_answered, task))


class KvCache(ToolLoop):
    """One replica, simulated step by step. The running calls always fit, so none is preempted."""

    prompt_tokens, result_tokens, call_count = 8000, 500, 4
    kv_tokens, running_max, step_s, prefill_per_token_s = 400_000, 16, 0.02, 1e-4

    def __init__(self, agents: int, seed: int, stall_s: float) -> None:
        super().__init__(agents, seed, stall_s)
        self.waiting: deque[Task] = deque()
        self.running: list[tuple[int, int, Task]] = []
        self.order = itertools.count()
        self.cache: OrderedDict[Task, int] = OrderedDict()
        self.used_tokens, self.step_count, self.is_busy = 0, 0, False

    def call(self, task: Task) -> None:
        self.waiting.append(task)
        if not self.is_busy:
            self.advance()

    def advance(self) -> None:
        while self.running and self.running[0][0] <= self.step_count:
            _, _, task = heapq.heappop(self.running)
            self.cache[task] = task.context_tokens
            self.on_answered(task)
        self.is_busy = bool(self.waiting or self.running)
        if self.waiting and len(self.running) < self.running_max:
            self.prefill(self.waiting.popleft())
        elif self.running:
            self.step_count += 1
            self.world.schedule(self.end_of(self.world.now, self.step_s), self.advance)

    def prefill(self, task: Task) -> None:
        missing, output = task.context_tokens - self.cache.pop(task, 0), self.world.random.randint(20, 60)
        task.context_tokens += output
        self.used_tokens += missing + output
        while self.used_tokens > self.kv_tokens:
            oldest = next(iter(self.cache))
            trimmed = min(self.cache[oldest], self.used_tokens - self.kv_tokens)
            self.used_tokens -= trimmed
            self.cache[oldest] -= trimmed
            if not self.cache[oldest]:
                del self.cache[oldest]
        heapq.heappush(self.running, (self.step_count + output, next(self.order), task))
        self.world.schedule(self.end_of(self.world.now, missing * self.prefill_per_token_s), self.advance)


SYSTEMS: dict[str, type[System]] = {"polling": Polling, "token_quota": TokenQuota, "kv_cache": KvCache}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("scenarios", nargs="*", default=list(SYSTEMS))
    parser.add_argument("--stall-s", type=float, default=300)
    parser.add_argument("--runs", type=int, default=20)
    options = parser.parse_args()
    print("scenario,stall_s,recovery_agents")
    for name in options.scenarios:
        agents = recovery_ceiling(SYSTEMS[name], options.stall_s, options.runs)
        print(f"{name},{options.stall_s:g},{agents}", flush=True)


def recovery_ceiling(system: type[System], stall_s: float, runs: int) -> int:
    """The most agents with which the system recovers, to 2 %. All three systems saturate below 600 agents."""
    low, high = 2, 600
    while high - low > max(1, low // 50):
        middle = (low + high) // 2
        low, high = (middle, high) if recovers(system, middle, stall_s, runs) else (low, middle)
    return low


def recovers(system: type[System], agents: int, stall_s: float, runs: int) -> bool:
    """Whether nine in ten runs return to at most twice the undisturbed latency."""
    limit_s = 2 * system(agents, 0, 0).mean_latency()
    failures = 0
    for seed in range(1, runs + 1):
        failures += system(agents, seed, stall_s).mean_latency() >= limit_s
        if failures > runs // 10:
            return False
    return True


if __name__ == "__main__":
    main()
