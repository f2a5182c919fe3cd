"""Spans, and their encoding as OTLP JSON."""

import json
import math
from dataclasses import dataclass, replace

EPOCH_S = 1_790_000_000
SPANS_PER_LINE = 256
INTERNAL, SERVER, CLIENT = 1, 2, 3
VALUE_KEYS = {str: "stringValue", int: "intValue", float: "doubleValue"}

Attributes = dict[str, str | int | float]
Service = tuple[str, str]  # name and instance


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
    error: str | None = None
    trace_state: str = ""

    def with_attributes(self, attributes: Attributes) -> "Span":
        """Return a copy that also has `attributes`."""
        return replace(self, attributes=self.attributes | attributes)


def otlp(spans: list[Span], day: int = 0) -> str:
    """Return one export per line, dated `day` days after the epoch."""
    origin_ns = (EPOCH_S + day * 86400) * 10**9
    firsts = range(0, len(spans), SPANS_PER_LINE)
    return "".join(_otlp_line(spans[first : first + SPANS_PER_LINE], origin_ns) for first in firsts)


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
                "status": {"code": 2} if span.error else {},
            }
            | ({"traceState": span.trace_state} if span.trace_state else {})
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
        {"key": key, "value": {VALUE_KEYS[type(value)]: str(value) if isinstance(value, int) else value}}
        for key, value in attributes.items()
    ]
