"""Turns the events of a fault experiment into rows with the columns system,version,fault,quantity,unit,value."""

import itertools
import statistics
from importlib import metadata

from supervision import Event, Supervisor


def print_rows(system: str, fault: str, run: Supervisor) -> None:
    """Print the measurements of a finished run. Latencies are those of the workflows that complete."""
    done_at_s = {event.workflow: event.at_s for event in run.events if event.kind == "done"}
    latencies_s = [at_s - run.arrived_at_s[workflow] for workflow, at_s in done_at_s.items()]
    attempts = spans(run)
    last_starts = {(start.workflow, start.step): start for start, _ in attempts}
    repeated = [
        (start, end_s) for start, end_s in attempts if last_starts[start.workflow, start.step] != start
    ]
    changes = sorted(change for start, end_s in attempts for change in [(start.at_s, 1), (end_s, -1)])
    rows = [
        ("workflows", "1", len(run.arrived_at_s)),
        ("workflows_lost", "1", len(run.arrived_at_s) - len(done_at_s)),
        ("steps_run_twice", "1", len(repeated)),
        ("time_redone", "s", sum(end_s - start.at_s for start, end_s in repeated)),
        ("latency_mean", "s", statistics.mean(latencies_s)),
        ("latency_max", "s", max(latencies_s)),
        ("concurrent_steps_max", "1", max(itertools.accumulate(change for _, change in changes))),
        ("throughput", "1/s", len(done_at_s) / (max(done_at_s.values()) - run.arrived_at_s[0])),
    ]
    for quantity, unit, value in rows:
        print(f"{system},{metadata.version(system)},{fault},{quantity},{unit},{value:.4g}")


def spans(run: Supervisor) -> list[tuple[Event, float]]:
    """Return the start of each attempt of a step in order, with the time when the attempt or its process ended."""
    ends_s = {(e.pid, e.workflow, e.step): e.at_s for e in run.events if e.kind == "end"}
    starts = sorted((event for event in run.events if event.kind == "start"), key=lambda event: event.at_s)
    return [(e, ends_s.get((e.pid, e.workflow, e.step), run.exited_at_s[e.pid])) for e in starts]
