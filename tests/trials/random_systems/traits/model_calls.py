"""Traits that change which model calls an application sends, or when."""

from __future__ import annotations

import math
from dataclasses import replace
from typing import TYPE_CHECKING
from weakref import WeakKeyDictionary

from random_systems.system import Agent, Call, Parallel, Process, Step, System, Tool
from random_systems.traits.common import OUTPUT_TOKENS, SpanTrait, quantile, without_usage
from simulator.spans import CLIENT, Attributes, Span
from simulator.world import Event

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from random import Random

    from random_systems.simulation import Run


class ResponseCache(SpanTrait):
    """A cache in the client answers some calls. They report the stored usage, but take no slot and no quota.

    Evidence: such a span takes milliseconds, and has the attribute `cache_hit`.
    """

    name = "response cache"
    # The simulator runs a hit as this tool, and the export turns it into a model call.
    HIT = "cache_hit"

    def draw(self, system: System, rng: Random) -> None:
        hit_ratio, draw_work = rng.uniform(0.25, 0.55), system.draw_work

        def with_hits(step: Step, rng: Random) -> Step:
            if isinstance(step, Agent | Parallel):
                return step._replace(steps=tuple(with_hits(inner, rng) for inner in step.steps))
            if isinstance(step, Call) and rng.random() < hit_ratio:
                return Tool(self.HIT, rng.uniform(0.003, 0.02))
            return step

        def work(rng: Random, is_heavy: bool) -> Agent:
            agent = draw_work(rng, is_heavy)
            return agent._replace(steps=tuple(with_hits(step, rng) for step in agent.steps))

        system.draw_work = work

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        answers = [span for span in spans if "gen_ai.usage.input_tokens" in span.attributes]
        hits = {
            span.span_id: rng.choice(answers) for span in spans if span.name == f"execute_tool {self.HIT}"
        }

        def as_call(span: Span, answer: Span) -> Span:
            attrs = {key: value for key, value in span.attributes.items() if not key.startswith("gen_ai.")}
            attrs = answer.attributes | attrs | {self.HIT: "true"}
            return replace(span, name=answer.name, kind=CLIENT, attributes=attrs)

        return [as_call(span, hits[span.span_id]) if span.span_id in hits else span for span in spans]


class HedgedCalls(SpanTrait):
    """A call without an answer after a fixed delay is sent again. The first answer counts, and both calls run on.

    Waits cause further copies, so the demand grows faster than the load. Evidence: a copy has the tokens of its
    original, and starts exactly the delay after it.
    """

    name = "hedged calls"

    def fits(self, system: System) -> bool:
        has_limit = bool({"model", "requests", "tokens"} & set(system.slack))
        return has_limit and system.model_wait == "inside"

    def draw(self, system: System, rng: Random) -> None:
        works = [system.draw_work(rng, False) for _ in range(200)]
        durations = [call.seconds for work in works for call in calls_of(work)]
        self.delay_s = round(quantile(durations, rng.uniform(0.75, 0.95)), 1)
        system.is_load_dependent = True

    def call(self, run: Run, call: Call, send: Callable[[Call], Process]) -> Process:
        world, answered, open_count = run.world, Event(), 0

        def attempt(delay_s: float, copy: Call) -> Process:
            nonlocal open_count
            yield delay_s
            if not answered.is_done:
                open_count += 1
                is_ok = yield from send(copy)
                open_count -= 1
                if not answered.is_done and (is_ok or open_count == 0):
                    world.fire(answered, is_ok)
            return True

        world.start(attempt(0, call))
        world.start(attempt(self.delay_s, call._replace(seconds=world.lognormal(call.seconds, 0.3))))
        yield answered
        return bool(answered.value)


class Evaluation(Call):
    """A model call that grades an answer."""

    __slots__ = ()


class BackgroundEvaluation(SpanTrait):
    """After the response, the same model grades some answers. That uses its limits, but adds no latency.

    Evidence: the call starts as its parent ends.
    """

    name = "background evaluation"

    def draw(self, system: System, rng: Random) -> None:
        graded_ratio, draw_work = rng.choice((0.3, 0.5, 1)), system.draw_work
        input_tokens, output_tokens = rng.uniform(2000, 6000), rng.uniform(300, 600)

        def work(rng: Random, is_heavy: bool) -> Agent:
            agent = draw_work(rng, is_heavy)
            if rng.random() >= graded_ratio:
                return agent
            prompt, output = (
                math.ceil(mean * rng.uniform(0.5, 1.5)) for mean in (input_tokens, output_tokens)
            )
            seconds = (0.4 + 0.015 * output) * rng.uniform(0.8, 1.2)
            return agent._replace(steps=(*agent.steps, Evaluation(prompt, output, 0, seconds)))

        system.draw_work = work

    def call(self, run: Run, call: Call, send: Callable[[Call], Process]) -> Process:
        if not isinstance(call, Evaluation):
            return bool((yield from send(call)))
        run.world.start(send(call))
        return True


class StalledCalls(SpanTrait):
    """Some streams stall until a read timeout, and are sent again. They hold a slot, and their prompt is charged.

    Evidence: the span fails with a timeout and has no usage, and the next call has the same prompt.
    """

    name = "stalled calls"

    def fits(self, system: System) -> bool:
        # A slower model would also stretch the timeout.
        return super().fits(system) and all(period.slowdown == 1 for period in system.periods)

    def draw(self, system: System, rng: Random) -> None:
        stalled_ratio, timeout_s = rng.uniform(0.02, 0.08), rng.choice((10, 20, 30))
        draw_work = system.draw_work

        def attempts(step: Step, rng: Random) -> Iterator[Step]:
            if isinstance(step, Call) and rng.random() < stalled_ratio:
                yield step._replace(output=0, seconds=rng.random() * step.seconds + timeout_s)
            if isinstance(step, Agent | Parallel):
                step = step._replace(steps=tuple(s for inner in step.steps for s in attempts(inner, rng)))
            yield step

        def work(rng: Random, is_heavy: bool) -> Agent:
            agent = draw_work(rng, is_heavy)
            return agent._replace(steps=tuple(s for step in agent.steps for s in attempts(step, rng)))

        system.draw_work = work

    def export(self, spans: list[Span], _rng: Random) -> list[Span]:
        error = "APITimeoutError"
        return [
            replace(without_usage(span, {"error.type": error}), error=error)
            if span.attributes.get(OUTPUT_TOKENS) == 0
            else span
            for span in spans
        ]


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


def calls_of(step: Step) -> Iterator[Call]:
    """Yield the model calls of a step at any depth."""
    if isinstance(step, Call):
        yield step
    elif isinstance(step, Agent | Parallel):
        for inner in step.steps:
            yield from calls_of(inner)
