"""The utilization law and M/M/1, applied to real hubs, databases, frameworks and services."""

import json
from collections.abc import Iterator
from datetime import datetime
from itertools import accumulate, pairwise
from statistics import fmean

from formulas_for.data import MEASUREMENTS, ROOT, Row, column, lines, rows, scored, toml, where
from known_systems.real_cases import RECORDINGS

CORE_COUNT = 2
CEILING_RATIO = 0.8
MODEL_SPANS = {"generation", "ChatCompletion", "ChatOpenAI", "ChatOpenAI.chat", "chat gpt-4o-mini"}
LANGGRAPH_HZ = 0.347
# The capacity in tests/data/services/README.md, and how much faster the limiting resource is in the probe.
PROBED = {"pool": (1.83, 2), "graph": (0.98, 1)}


def hub() -> Iterator[str]:
    """Apply the utilization law and M/M/1 to workers that sleep for 1 s."""
    for row in where(rows(ROOT / "results/measured_hub.csv"), cpu_per_step="measured"):
        cpu_s = float(row["cpu_us_per_step"]) / 1e6
        utilization = int(row["agents"]) * cpu_s / (1 + cpu_s)
        latency = scored(1e3 * cpu_s / (1 - utilization), float(row["latency_ms_mean_measured"]))
        yield (
            f"{row['agents']} workers: latency in ms {latency}, simulated {row['latency_ms_mean']}; utilization "
            f"{scored(utilization, float(row['hub_cpu_ratio_measured']))}, simulated {row['hub_cpu_ratio']}"
        )


def supervisor() -> Iterator[str]:
    """Multiply the model calls by the preset's CPU time for each."""
    presets = toml(ROOT / "crates/scenario/src/hub_presets.toml")["hub"]
    preset = next(one for one in presets if one["name"] == "langgraph")
    measured = rows(MEASUREMENTS / "subagents.csv")
    for history, calls in dict.fromkeys((row["history_messages"], row["calls"]) for row in measured):
        cpu_ms = int(calls) * preset["cpu_ms"][preset["history"].index(int(history))] / preset["calls"]
        real_ms = fmean(column(where(measured, history_messages=history, calls=calls), "cpu_ms_per_request"))
        yield f"{history} messages, {calls} calls: the measured time is {real_ms / cpu_ms:.2f} times the formula's"


def database() -> Iterator[str]:
    """Take the smallest cores ÷ CPU time at the lightest load, and convert 80 % of it to agents by Little's law."""
    for design in ("one_process", "one_database", "two_databases"):
        ladder = where(rows(MEASUREMENTS / "ladder.csv"), design=design)
        light = ladder[0]
        worker_s = float(light["worker_cpu_ms_per_step"]) / 1e3
        database_s = float(light["database_cpu_ms_per_step"]) / 1e3
        capacity_hz, bottleneck = min(
            (int(light["processes"]) / worker_s, "process"),
            (int(light["databases"]) * float(light["quota_cores"] or CORE_COUNT) / database_s, "database"),
            (CORE_COUNT / (worker_s + database_s), "host"),
        )
        ceiling = CEILING_RATIO * capacity_hz * (float(light["model_s"]) + worker_s + database_s)
        yield (
            f"{design}: {bottleneck}, capacity {scored(capacity_hz, fmean(column(ladder[-2:], 'throughput_hz')))}, "
            f"ceiling {scored(ceiling, measured_ceiling(ladder))}"
        )


def measured_ceiling(ladder: list[Row]) -> float:
    """Interpolate the agents at which the first utilization reaches 80 %."""
    return min(
        fewer + (more - fewer) * (CEILING_RATIO - low) / (high - low)
        for name in ("worker_ratio", "database_ratio", "machine_ratio")
        for (fewer, low), (more, high) in pairwise(
            zip(column(ladder, "agents"), column(ladder, name), strict=True)
        )
        if low < CEILING_RATIO <= high
    )


def frameworks() -> Iterator[str]:
    """Divide the stated limit by the model time of a request. The capacity is at least the recorded throughput."""
    for recording in RECORDINGS:
        if recording.capacity is None or recording.is_upper_bound:
            continue
        spans = map(json.loads, lines(ROOT / f"tests/data/recordings/{recording.name}.jsonl.gz"))
        calls = [span for span in spans if span["name"] in MODEL_SPANS]
        starts_s, ends_s = (
            [datetime.fromisoformat(call[key]).timestamp() for call in calls]
            for key in ("start_time", "end_time")
        )
        request_count = len({call["context"]["trace_id"] for call in calls})
        model_s = (sum(ends_s) - sum(starts_s)) / request_count
        throughput_hz = request_count / (max(ends_s) - min(starts_s))
        real_hz = LANGGRAPH_HZ if recording.unit == "users" else recording.capacity
        capacity = scored(max(recording.concurrency / model_s, throughput_hz), real_hz)
        yield f"{recording.name}: {capacity}, recorded at {100 * throughput_hz / real_hz:.0f} % of the capacity"


def probes() -> Iterator[str]:
    """Take the throughput of a probe at its highest load, and halve it if the limit is on calls of the mock."""
    for name, (real_hz, speed) in PROBED.items():
        changes = sorted(
            (int(span[key]) / 1e9, change)
            for line in lines(ROOT / f"tests/data/services/{name}_probe_no.jsonl.gz")
            for resource in json.loads(line)["resourceSpans"]
            for scope in resource["scopeSpans"]
            for span in scope["spans"]
            if span["name"] == "probe request"
            for key, change in (("startTimeUnixNano", 1), ("endTimeUnixNano", -1))
        )
        in_flight = list(accumulate(change for _, change in changes))
        from_s = changes[in_flight.index(max(in_flight))][0]
        until_s = max(at_s for at_s, change in changes if change > 0)
        done_count = sum(change < 0 and from_s < at_s <= until_s for at_s, change in changes)
        capacity = scored(done_count / (until_s - from_s) / speed, real_hz)
        yield f"{name}: {capacity}, from {done_count} requests"
