"""Traits that change how the same work appears in the spans."""

from __future__ import annotations

import math
from collections import defaultdict
from dataclasses import replace
from typing import TYPE_CHECKING

from random_systems.system import System, Trait
from random_systems.traits.common import OUTPUT_TOKENS, SpanTrait, random_id, without_usage
from simulator.spans import INTERNAL, Span

if TYPE_CHECKING:
    from collections.abc import Iterator
    from random import Random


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


class StreamWithoutUsage(SpanTrait):
    """The last call of a request is streamed to the user without `include_usage`. Its tokens are still charged.

    Evidence: the span succeeds, is marked as a stream, and has no usage.
    """

    name = "stream without usage"

    def export(self, spans: list[Span], _rng: Random) -> list[Span]:
        answers = sorted(
            (span for span in spans if OUTPUT_TOKENS in span.attributes), key=lambda s: s.ended_at
        )
        last = {span.trace_id: span.span_id for span in answers}
        return [
            without_usage(span, {"gen_ai.request.stream": "true"})
            if span.span_id == last.get(span.trace_id)
            else span
            for span in spans
        ]


class PolledRuns(SpanTrait):
    """The server answers 202 at once, and the client polls until the run ends. The latency is that of the run.

    Evidence: the agent outlives the root span, and the polls are short traces without children.
    """

    name = "polled runs"

    def fits(self, system: System) -> bool:
        return super().fits(system) and system.kept_share == 1

    def draw(self, system: System, rng: Random) -> None:
        system.has_http_root, self.interval_s = True, rng.choice((2, 5, 10))

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        def polls(run: Span) -> Iterator[Span]:
            attrs = {key: value for key, value in run.attributes.items() if key != "error.type"}
            attrs |= {"http.request.method": "GET", "http.route": "/v1/runs/{id}"}
            for index in range(math.ceil((run.ended_at - run.started_at) / self.interval_s)):
                start = run.started_at + (index + 1) * self.interval_s
                yield replace(
                    run,
                    trace_id=random_id(rng, 32),
                    span_id=random_id(rng, 16),
                    name="GET /v1/runs/{id}",
                    started_at=start,
                    ended_at=start + rng.uniform(0.002, 0.01),
                    attributes=attrs | {"http.response.status_code": 200},
                    error=None,
                )

        def accepted(run: Span) -> Span:
            attrs = {key: value for key, value in run.attributes.items() if key != "error.type"}
            attrs["http.response.status_code"] = 202
            return replace(run, ended_at=run.started_at + 0.008, attributes=attrs, error=None)

        runs = {span.span_id: span for span in spans if span.name == "POST /v1/runs"}
        exported = [accepted(span) if span.span_id in runs else span for span in spans]
        return exported + [poll for run in runs.values() for poll in polls(run)]


class RollingDeploy(Trait):
    """Deployments replace every instance, so the file names two or three times as many as ever ran at once.

    Evidence: the last request of an old instance starts before the first of its successor.
    """

    name, chance = "rolling deploy", 0.6

    def fits(self, system: System) -> bool:
        if system.job_columns:
            return "worker" in system.job_columns
        return len(system.replicas) > 1 or "workers" in system.slack

    def draw(self, _system: System, rng: Random) -> None:
        self.start_ratios = [rng.uniform(0.15, 0.8) for _ in range(rng.randint(1, 2))]
        self.rollout_s = rng.uniform(30, 120)

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        first, last = min(span.started_at for span in spans), max(span.started_at for span in spans)
        delays_s = {service: rng.random() * self.rollout_s for service in sorted({s.service for s in spans})}
        # An instance finishes the requests that it has begun.
        began = {(s.trace_id, s.service): s.started_at for s in sorted(spans, key=lambda s: -s.started_at)}

        def renamed(span: Span) -> Span:
            service = span.service
            elapsed_s = began[span.trace_id, service] - first - delays_s[service]
            release = sum(elapsed_s > ratio * (last - first) for ratio in self.start_ratios)
            return replace(span, service=(service[0], f"{service[1]}-r{release}"))

        return [renamed(span) for span in spans]


class LostContext(SpanTrait):
    """Some model calls run in a thread pool that drops the trace context, so each becomes a trace of its own.

    Evidence: such a trace has only the call, which fills a gap in a request of the same instance.
    """

    name = "lost context"

    def fits(self, system: System) -> bool:
        return super().fits(system) and system.kept_share == 1

    def draw(self, _system: System, rng: Random) -> None:
        self.lost_ratio = rng.uniform(0.15, 0.5)

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        calls = dict.fromkeys(span.span_id for span in spans if is_call(span))
        traces = {call: random_id(rng, 32) for call in calls if rng.random() < self.lost_ratio}

        def moved(span: Span) -> Span:
            if span.span_id in traces:
                return replace(span, trace_id=traces[span.span_id], parent_id="")
            return replace(span, trace_id=traces.get(span.parent_id, span.trace_id))

        return [moved(span) for span in spans]


class DoubleInstrumentation(SpanTrait):
    """The framework and the SDK both record each model call, as parent and child or as siblings.

    Evidence: the two spans have the same model and usage, and start and end within a millisecond.
    """

    name = "double instrumentation"
    OVERHEAD_S = 0.0008

    def draw(self, _system: System, rng: Random) -> None:
        self.is_nested = rng.random() < 0.5

    def export(self, spans: list[Span], rng: Random) -> list[Span]:
        calls = {span.span_id: span for span in spans if is_call(span)}
        outer_ids = {call: random_id(rng, 16) for call in calls}

        def inside(span: Span, call: Span) -> Span:
            start = max(span.started_at, call.started_at + self.OVERHEAD_S)
            return replace(
                span, started_at=start, ended_at=min(span.ended_at, call.ended_at - self.OVERHEAD_S)
            )

        def recorded(span: Span) -> list[Span]:
            if span.span_id not in calls:
                return [inside(span, calls[span.parent_id]) if span.parent_id in calls else span]
            outer = replace(span, span_id=outer_ids[span.span_id], name="ChatModel.chat")
            parent = outer.span_id if self.is_nested or not span.parent_id else span.parent_id
            return [replace(inside(span, span), parent_id=parent), outer]

        return [copy for span in spans for copy in recorded(span)]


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


def is_call(span: Span) -> bool:
    """Return whether a span is a model call."""
    return span.attributes.get("gen_ai.operation.name") == "chat"
