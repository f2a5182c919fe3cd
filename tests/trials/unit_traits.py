"""Four traits that blur what one request or one call is. They were written without knowledge of the import.

`random_plans.py --traits FILE` loads them.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from typing import TYPE_CHECKING
from weakref import WeakKeyDictionary

from further_traits import random_id, without_usage
from more_traits import HedgedCalls, SpanTrait, calls_of, quantile
from simulator.spans import INTERNAL, Attributes, Span
from simulator.world import Event

if TYPE_CHECKING:
    from collections.abc import Callable
    from random import Random

    from random_systems.system import Call, Process, Run, System, Trait


class SlowTracesPreferred(SpanTrait):
    """A collector keeps every slow or failed trace, and a fraction of the others. No span has a `SampleRate`.

    Evidence: the density of the latencies jumps at the threshold. Each span also has either the probability of its
    trace in the trace state, or only the name of the policy that kept it.
    """

    name = "slow traces preferred"

    def fits(self, system: System) -> bool:
        return super().fits(system) and system.kept_share == 1

    def draw(self, system: System, rng: Random) -> None:
        self.slow_ratio, self.baseline_ratio = rng.uniform(0.05, 0.25), rng.choice((0.05, 0.1, 0.25))
        system.kept_share = self.slow_ratio + (1 - self.slow_ratio) * self.baseline_ratio
        system.has_sampling_rate = self.has_rate = rng.random() < 0.4
        system.labels.append(f"sampling: {'trace state' if self.has_rate else 'policy name'}")

    def export(self, spans: list[Span], _rng: Random) -> list[Span]:
        roots = {span.trace_id: span for span in spans if not span.parent_id}
        # A health check has no children, and does not count toward the threshold.
        latencies = [
            roots[trace].ended_at - roots[trace].started_at
            for trace in {span.trace_id for span in spans if span.parent_id}
        ]
        threshold_s = round(quantile(latencies, 1 - self.slow_ratio), 1)
        # The collector compares this with the last 56 bits of the trace ID.
        rejection = f"{round((1 - self.baseline_ratio) * 16**4):04x}".rstrip("0")

        def policy(root: Span) -> str | None:
            if root.error:
                return "errors"
            if root.ended_at - root.started_at >= threshold_s:
                return "slow"
            return "baseline" if root.trace_id[-14:] >= rejection else None

        def marked(span: Span, name: str) -> Span:
            if self.has_rate:
                return replace(span, trace_state=f"ot=th:{rejection if name == 'baseline' else 0}")
            return span.with_attributes({"tailsampling.policy": name})

        return [marked(span, name) for span in spans if (name := policy(roots[span.trace_id]))]


class SessionTrace(SpanTrait):
    """A user's consecutive requests, with the think times between them, are children of one long root span.

    Evidence: the root has a `session.id`, each child is a whole request, and no child runs during a think time.
    """

    name, chance = "session in one trace", 0.7
    OVERHEAD_S = 0.01

    def fits(self, system: System) -> bool:
        # A sampler would keep or drop whole sessions.
        return super().fits(system) and system.think is not None and system.kept_share == 1

    def draw(self, system: System, rng: Random) -> None:
        self.user_key, self.requests_max = system.user_key, rng.choice((4, 8, 16))
        is_remote = system.has_http_root or len(system.replicas) > 1
        self.service = ("frontend", "frontend-0") if is_remote else ("app", "app-0")

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        by_user: dict[str, list[Span]] = defaultdict(list)
        for root in {span.span_id: span for span in spans if not span.parent_id}.values():
            if self.user_key in root.attributes:
                by_user[str(root.attributes[self.user_key])].append(root)
        sessions: list[Span] = []
        by_trace: dict[str, Span] = {}
        for requests in by_user.values():
            left = sorted(requests, key=lambda root: root.started_at)
            while left:
                count = rng.randint(2, self.requests_max)
                sessions.append(self.session(left[:count], rng))
                by_trace |= {root.trace_id: sessions[-1] for root in left[:count]}
                left = left[count:]

        def moved(span: Span) -> Span:
            if session := by_trace.get(span.trace_id):
                return replace(span, trace_id=session.trace_id, parent_id=span.parent_id or session.span_id)
            return span

        return sorted([*map(moved, spans), *sessions], key=lambda span: span.ended_at)

    def session(self, requests: list[Span], rng: Random) -> Span:
        """Return the root span around the requests of one session."""
        return Span(
            trace_id=random_id(rng, 32),
            span_id=random_id(rng, 16),
            parent_id="",
            name="session",
            kind=INTERNAL,
            service=self.service,
            attributes={
                "session.id": random_id(rng, 16),
                self.user_key: requests[0].attributes[self.user_key],
            },
            started_at=requests[0].started_at - self.OVERHEAD_S,
            ended_at=requests[-1].ended_at + self.OVERHEAD_S,
        )


class PacedCalls(SpanTrait):
    """A rate limiter in the client delays calls before their spans start, so the provider's quota never rejects one.

    Evidence: a delayed call follows a gap in its request, and starts exactly when the quota has refilled the charge
    of the previous call of any request.
    """

    name, chance = "paced calls", 0.7

    def fits(self, system: System) -> bool:
        # The client must know the charge in advance, and a semaphore after the limiter would bunch the calls.
        is_known = "requests" in system.slack or system.token_rule == "charges max_tokens"
        is_only_sender = system.model_wait == "inside" and HedgedCalls.name not in system.labels
        return super().fits(system) and is_known and is_only_sender

    def draw(self, _system: System, rng: Random) -> None:
        self.burst_s = rng.choice((0, 0, 1, 3))  # the unused quota that the limiter saves
        self.refilled_at: WeakKeyDictionary[Run, float] = WeakKeyDictionary()

    def call(self, run: Run, call: Call, send: Callable[[Call], Process]) -> Process:
        if run.quota:
            limit, now = run.quota[0], run.world.now
            charge = 1 if limit == "requests" else call.input + (run.system.max_tokens or 0)
            allowed_at = max(self.refilled_at.get(run, 0), now - self.burst_s)
            self.refilled_at[run] = allowed_at + charge / run.system.supply(limit)
            if allowed_at > now:
                run.delays[limit] += 1
                yield allowed_at - now
        return bool((yield from send(call)))


class CanceledHedges(SpanTrait):
    """Some attempts straggle. After a fixed delay the client sends a duplicate, and then cancels the slower attempt.

    The provider does not notice, so the loser holds its slot to the end, and is charged in full. Evidence: a sibling
    starts exactly the delay after a call. Both spans end together, and the loser has no usage.
    """

    name, chance = "canceled hedges", 0.3

    def fits(self, system: System) -> bool:
        has_limit = bool({"model", "requests", "tokens"} & set(system.slack))
        # An SDK, a limiter or another hedge would also have to cancel its own waits.
        has_own_waits = system.has_sdk_retries or bool(
            {PacedCalls.name, HedgedCalls.name} & set(system.labels)
        )
        return super().fits(system) and has_limit and system.model_wait == "inside" and not has_own_waits

    def draw(self, system: System, rng: Random) -> None:
        durations = [call.seconds for _ in range(200) for call in calls_of(system.draw_work(rng, False))]
        self.delay_s = round(quantile(durations, rng.uniform(0.75, 0.95)), 1)
        self.straggler_ratio, self.slowdown = rng.uniform(0.04, 0.12), rng.uniform(3, 6)
        # Some instrumentations report a cancellation as an error, and others leave the status unset.
        self.error = rng.choice(("CancelledError", None))
        system.is_load_dependent = True

    def call(self, run: Run, call: Call, send: Callable[[Call], Process]) -> Process:
        world, answered, open_count, answered_at = run.world, Event(), 0, 0.0

        def attempt(delay_s: float) -> Process:
            nonlocal open_count, answered_at
            yield delay_s
            if answered.is_done:
                return True
            seconds = call.seconds * (self.slowdown if world.random.random() < self.straggler_ratio else 1)
            open_count += 1
            is_ok = yield from send(call._replace(seconds=world.lognormal(seconds, 0.1), canceled=answered))
            open_count -= 1
            if not answered.is_done and (is_ok or open_count == 0):
                answered_at = world.now
                world.fire(answered, is_ok)
            elif is_ok and world.spans:
                # `send` has just recorded the loser as the provider ran it.
                world.spans[-1] = self.canceled(world.spans[-1], answered_at)
            return True

        world.start(attempt(0))
        world.start(attempt(self.delay_s))
        yield answered
        return bool(answered.value)

    def canceled(self, span: Span, canceled_at: float) -> Span:
        """Return the span of a loser as the client records it."""
        attrs: Attributes = {"error.type": self.error} if self.error else {}
        return replace(without_usage(span, attrs), ended_at=canceled_at, error=self.error)


TRAITS: list[type[Trait]] = [SlowTracesPreferred, SessionTrace, PacedCalls, CanceledHedges]
