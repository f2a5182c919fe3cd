"""Traits of a collector that drops spans."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from random_systems.traits.common import SpanTrait, quantile

if TYPE_CHECKING:
    from random import Random

    from random_systems.system import System
    from simulator.spans import Span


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
