"""Six traits of random systems that were written without knowledge of the import or of their forecasts.

`random_plans.py --traits FILE` loads them.
"""

from __future__ import annotations

import math
from dataclasses import replace
from typing import TYPE_CHECKING

from random_systems.system import Agent, Call, Parallel, Tool, Trait
from simulator.spans import CLIENT, Span
from simulator.world import Event

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from random import Random

    from random_systems.system import Process, Run, Step, System


def calls_of(step: Step) -> Iterator[Call]:
    """Yield the model calls of a step at any depth."""
    if isinstance(step, Call):
        yield step
    elif isinstance(step, Agent | Parallel):
        for inner in step.steps:
            yield from calls_of(inner)


def quantile(values: list[float], fraction: float) -> float:
    """Return the value that this fraction of the values is below."""
    return sorted(values)[int(fraction * len(values))]


class SpanTrait(Trait):
    """A trait that a job log cannot show."""

    chance = 0.2

    def fits(self, system: System) -> bool:
        return not system.job_columns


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


class TailSampling(SpanTrait):
    """A collector keeps every slow or failed trace, and a fraction of the others, so the file has too much heavy work.

    Evidence: each span has the `SampleRate` of its trace, which is 1 for the former.
    """

    name = "tail sampling"

    def fits(self, system: System) -> bool:
        return super().fits(system) and bool(system.kept_share == 1)

    def draw(self, system: System, rng: Random) -> None:
        self.slow_ratio, self.rate = rng.uniform(0.05, 0.2), rng.choice((4, 10, 20))
        system.kept_share = self.slow_ratio + (1 - self.slow_ratio) / self.rate

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        durations = {span.trace_id: span.ended_at - span.started_at for span in spans if not span.parent_id}
        # A health check has no children, and does not count toward the threshold.
        requests = {span.trace_id for span in spans if span.parent_id}
        threshold_s = quantile([durations[trace] for trace in requests], 1 - self.slow_ratio)
        failed = {span.trace_id for span in spans if span.error and not span.parent_id}
        rates = {
            trace: 1 if seconds >= threshold_s or trace in failed else self.rate
            for trace, seconds in durations.items()
        }
        kept = {trace for trace, rate in rates.items() if rng.random() < 1 / rate}
        return [
            span.with_attributes({"SampleRate": rates[span.trace_id]})
            for span in spans
            if span.trace_id in kept
        ]


class CollectorOutage(SpanTrait):
    """The spans that end while the collector is down are lost, so the mean rate of the file is too low.

    Evidence: a steady stream stops for a fifth of the recording or more, and the traces at both edges lack spans.
    """

    name = "collector outage"

    def fits(self, system: System) -> bool:
        # With a profile, the outage could hide the peak.
        return super().fits(system) and len(system.periods) == 1

    def draw(self, _system: System, rng: Random) -> None:
        self.start_ratio, self.lost_ratio = rng.uniform(0.15, 0.45), rng.uniform(0.2, 0.4)

    def export(self, spans: list[Span], _rng: Random) -> list[Span]:
        first, last = min(span.ended_at for span in spans), max(span.ended_at for span in spans)
        down_at = first + self.start_ratio * (last - first)
        up_at = down_at + self.lost_ratio * (last - first)
        return [span for span in spans if not down_at <= span.ended_at < up_at]


class ClockSkew(SpanTrait):
    """A gateway records the model calls, and its clock is off by a constant. Calls then seem to overlap other steps.

    Evidence: only that service's spans start before their parents or end after them, by at most the same time.
    """

    name = "clock skew"

    def fits(self, system: System) -> bool:
        # A gateway would not see the span around the attempts of an SDK.
        return super().fits(system) and not system.has_sdk_retries

    def draw(self, _system: System, rng: Random) -> None:
        self.offset_s = rng.choice((-1, 1)) * rng.uniform(0.5, 5)

    def export(self, spans: list[Span], _rng: Random) -> list[Span]:
        def at_gateway(span: Span) -> Span:
            return replace(
                span,
                started_at=span.started_at + self.offset_s,
                ended_at=span.ended_at + self.offset_s,
                service=("llm-gateway", "llm-gateway-0"),
            )

        return [at_gateway(span) if span.name.startswith("chat ") else span for span in spans]


TRAITS: list[type[Trait]] = [
    ResponseCache,
    HedgedCalls,
    BackgroundEvaluation,
    TailSampling,
    CollectorOutage,
    ClockSkew,
]
