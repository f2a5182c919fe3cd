"""What the traits of several files share."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from random_systems.system import System, Trait

if TYPE_CHECKING:
    from random import Random

    from simulator.spans import Attributes, Span

OUTPUT_TOKENS = "gen_ai.usage.output_tokens"


class SpanTrait(Trait):
    """A trait that a job log cannot show."""

    chance = 0.2

    def fits(self, system: System) -> bool:
        return not system.job_columns


def quantile(values: list[float], fraction: float) -> float:
    """Return the value that this fraction of the values is below."""
    return sorted(values)[int(fraction * len(values))]


def without_usage(span: Span, attrs: Attributes) -> Span:
    """Return a copy of a span that has `attrs` instead of its token counts."""
    kept = {key: value for key, value in span.attributes.items() if not key.startswith("gen_ai.usage.")}
    return replace(span, attributes=kept | attrs)


def random_id(rng: Random, digits: int) -> str:
    """Return the ID of a new trace (32 digits) or span (16 digits)."""
    return f"{rng.getrandbits(4 * digits):0{digits}x}"
