"""Writes the recording of a random system, as spans or as a job log."""

from __future__ import annotations

import gzip
from datetime import datetime, timezone
from typing import TYPE_CHECKING

from random_systems.simulation import Run, warm_up_seconds
from simulator.spans import EPOCH_S, Span, otlp

if TYPE_CHECKING:
    from pathlib import Path

    from random_systems.system import (
        System,
    )


def record(system: System, folder: Path) -> tuple[Path, Run]:
    """Writes one day at today's load: the whole traces that began and ended in it."""
    run, since = (
        Run(system, "recording", is_recording=True),
        0 if system.records_start else warm_up_seconds(system),
    )
    for trait in system.traits:
        trait.start(run)
    run.play(system.today, system.day, since, system.day)
    spans = run.world.whole_traces(since)
    for trait in system.traits:
        spans = trait.export(spans, system.rng(f"export {trait.name}"))
    if system.job_columns:
        (path := folder / "jobs.csv").write_text(job_log(spans, system.job_columns))
    else:
        (path := folder / "spans.jsonl.gz").write_bytes(gzip.compress(otlp(spans).encode(), 1, mtime=0))
    return path, run


def job_log(spans: list[Span], columns: tuple[str, ...]) -> str:
    def time(seconds: float) -> str:
        return datetime.fromtimestamp(EPOCH_S + seconds, timezone.utc).isoformat(timespec="milliseconds")

    roots, lines = {s.span_id: s for s in spans if not s.parent_id}, [",".join(columns)]
    for span in (s for s in spans if s.parent_id in roots):
        row = {
            "job_id": span.span_id,
            "kind": str(span.attributes["gen_ai.agent.name"]),
            "worker": span.service[1],
        }
        row |= {
            "queued": time(roots[span.parent_id].started_at),
            "started": time(span.started_at),
            "ended": time(span.ended_at),
        }
        lines.append(",".join(row[column] for column in columns))
    return "\n".join(lines) + "\n"
