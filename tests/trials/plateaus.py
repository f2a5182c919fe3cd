"""Tests on random scenarios that an answer names the cause if twice the agents complete hardly more work."""

from __future__ import annotations

import argparse
import csv
import json
import math
import random
import re
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from command import ceiling
from seeds import seed_list

PLATEAU_GAIN = 1.2
SATURATED = 0.9
HELPED_GAIN = 1.03
STRATEGIES = (
    "independent",
    "hub",
    "sharded_hub",
    "hierarchy",
    "peer",
    "event_spine",
    "work_queue",
    "shared_list",
)


@dataclass
class Scenario:
    """A scenario's keys. `sizes` maps a pattern for a resource's name to the key that sets its capacity."""

    agents: int
    keys: dict[str, str] = field(default_factory=dict)
    sizes: dict[str, str] = field(default_factory=dict)

    def text(self, counts: list[int], factors: dict[str, int]) -> str:
        keys = self.keys | {key: str(int(self.keys[key]) * factor) for key, factor in factors.items()}
        tables: dict[str, list[str]] = {"": [f"agents = {counts}"]}
        for path, value in keys.items():
            table, _, key = path.rpartition("/")
            tables.setdefault(table, []).append(f"{key} = {value}")
        return "".join(
            (f"[[{table.rstrip('0123456789')}]]\n" if table else "") + "\n".join(lines) + "\n"
            for table, lines in tables.items()
        )

    def add(self, pattern: str, key: str, size: int, others: dict[str, str]) -> None:
        self.keys |= others | {key: str(size)}
        self.sizes[pattern] = key


def milliseconds(seconds: float) -> str:
    return f'"{1e3 * seconds:.3f} ms"'


def base(agents: int, strategy: str) -> Scenario:
    """Closed-loop clients, each of which sends about one task per second."""
    keys = {
        "replicates": "1",
        "duration": '"100 s"',
        "warm_up": '"20 s"',
        "drain": '"0 s"',
        "topology/name": '"t"',
    }
    keys["workload.arrivals.closed.think"] = '{ exponential = { mean = "0.5 s" } }'
    keys["workload.task.solve"] = '{ exponential = { mean = "0.5 s" } }'
    keys["workload.result.cpu"] = '"0.1 ms"'
    if strategy != "hub":
        keys[f"topology/coordination.{strategy}"] = "{}"
    return Scenario(agents, keys)


def add_limit(scenario: Scenario, kind: str, size: int, hz: float) -> None:
    """Add a resource of `size` units that saturates at about `hz` tasks per second."""
    time, units = milliseconds(size / hz), max(1, round(hz / 2))
    if kind == "hub":
        scenario.add("hub", "topology/coordination.hub.cores", size, {"workload.result.cpu": time})
    elif kind == "database":
        scenario.add("database", "topology/database.cores", size, {"workload.result.database_cpu": time})
    elif kind == "hosts":
        scenario.add("host", "hosts.cores", size, {"agent.step_cpu": time})
    elif kind == "pool":
        scenario.add(
            "pool", "resource/units", size, {"resource/name": '"pool"', "workload.task.holds_for.pool": time}
        )
    elif kind == "calls":
        scenario.add(r"provider \(calls", "provider.concurrency", units, {})
    elif kind == "requests":
        scenario.add(
            r"provider \(requests",
            "provider.requests_per_minute",
            round(60 * hz),
            {"provider.burst_requests": "10"},
        )
    elif kind == "admission":
        scenario.add("admission", "admission.max_in_progress", units, {})
    elif kind == "record":
        others = {
            "record/name": '"board"',
            "workload.task.updates": '"board"',
            "record/on_conflict": '"retry"',
        }
        scenario.add("record", "record/count", 2 * units, others)
    elif kind == "store":
        others = {
            "workload.problems.new": "1",
            "topology/learning.shared_store.query": milliseconds(size / hz / 2),
        }
        scenario.add("store|index|cache", "topology/learning.shared_store.cores", size, others)


def add_log(scenario: Scenario, rng: random.Random, hz: float) -> None:
    """Order the records of a log, or give it Kafka's consumer groups."""
    del scenario.keys["topology/coordination.event_spine"]
    table, units = "topology/coordination.event_spine", max(1, round(hz / 2))
    if rng.random() < 0.5:
        scenario.add("consumers", f"{table}.partitions", units, {f"{table}.profile": '"kafka"'})
    else:
        others = {
            "record/name": '"board"',
            "workload.task.updates": '"board"',
            f"{table}.orders_records": "true",
        }
        scenario.add("record", "record/count", units, others)


def add_reviewers(scenario: Scenario, rng: random.Random, hz: float) -> None:
    """Add a second step, which a fixed number of agents does."""
    count = rng.randint(1, 3)
    roles = {"role1/name": '"writer"', "role1/share": "1", "role2/name": '"reviewer"'}
    review = f'{{ name = "b", role = "reviewer", after = ["a"], solve = {milliseconds(count / hz)} }}'
    steps = {"workload.workflow.step": f'[{{ name = "a", role = "writer" }}, {review}]'}
    # An inbox belongs to an agent, and only those of the reviewers can be shared by many clients.
    scenario.add("reviewer|inbox", "role2/count", count, roles | steps)


def random_scenario(seed: int, *, is_old: bool) -> Scenario:
    """A strategy with up to three limits, each from a quarter to four times the load. Old versions have no database."""
    rng = random.Random(seed)
    strategy = rng.choice(STRATEGIES)
    scenario = base(rng.choice([12, 20, 40]), strategy)

    def capacity_hz() -> float:
        return scenario.agents * math.exp(rng.uniform(math.log(0.25), math.log(4)))

    scenario.keys["topology/transport.latency"] = rng.choice(['"0.25 ms"', '"5 ms"', '"50 ms"'])
    kinds = ["database", "hosts", "calls", "requests", "admission", "store"]
    if strategy == "hub":
        add_limit(scenario, "hub", rng.randint(1, 4), capacity_hz())
    if strategy == "event_spine":
        add_log(scenario, rng, capacity_hz())
    elif rng.random() < 0.3:
        add_reviewers(scenario, rng, capacity_hz())
    else:
        kinds += ["pool", "record"]
    for kind in rng.sample(kinds, rng.randint(1, 2)):
        add_limit(scenario, kind, rng.randint(1, 4), capacity_hz())
    if is_old:
        scenario.keys.pop("topology/database.cores", None)
    return scenario


def simulate(command: str, text: str) -> tuple[dict[str, Any], list[float]]:
    """Return the answer, and the throughput at each agent count."""
    with tempfile.TemporaryDirectory() as directory:
        path, out = Path(directory) / "trial.toml", Path(directory) / "out"
        path.write_text(text)
        done = ceiling(command, str(path), "--out", str(out), "--format", "json", "--quiet", "--jobs", "1")
        if done.returncode != 0:
            raise ValueError(text + done.stderr)
        summary = out / "summary.csv"
        rows = list(csv.DictReader(summary.read_text().splitlines())) if summary.exists() else []
        rates = [float(row["mean"] or 0) for row in rows if row["metric"] == "throughput_hz"]
        document = json.loads(done.stdout)
        answer = document["answers"][0]
        if command == "find":
            # The field `bottleneck` refers to the scenario's agent count, and the text to the ceiling.
            answer["text"] = document["ceilings"][0]["answer"]
        return answer, rates


def judge_plateau(scenario: Scenario) -> str:
    """Say whether the scenario has a plateau, and how its answer explains that."""
    scenario.keys["ceiling.events_max"] = "1"
    doubled = 2 * scenario.agents
    both, (hz, doubled_hz) = simulate("run", scenario.text([scenario.agents, doubled], {}))
    if doubled_hz >= PLATEAU_GAIN * hz:
        return "no plateau"
    if any(caveat["kind"] == "unknown_cause" for caveat in both["caveats"]):
        return "no known cause"
    return judge_cause(scenario, doubled_hz)


def judge_cause(scenario: Scenario, doubled_hz: float) -> str:
    """Say whether it helps to double the bottleneck that the answer names for twice the agents."""
    doubled = 2 * scenario.agents
    answer, _ = simulate("run", scenario.text([doubled], {}))
    bottleneck = answer["bottleneck"]
    if bottleneck is None or bottleneck["utilization"] < SATURATED:
        return "violation: no resource above 90 %"
    key = size_key(scenario, bottleneck["queue"])
    if key is None:
        return f"violation: cannot double {bottleneck['queue']}"
    lifted, (lifted_hz,) = simulate("run", scenario.text([doubled], {key: 2}))
    if lifted_hz >= HELPED_GAIN * doubled_hz:
        return "named"
    # Doubling one of two equal limits cannot help. The answer then has to name both.
    second = lifted["bottleneck"]["queue"]
    second_key = size_key(scenario, second)
    if second_key and second in [limit["queue"] for limit in answer.get("next_limits", [])[:1]]:
        _, (lifted_hz,) = simulate("run", scenario.text([doubled], {key: 2, second_key: 2}))
        if lifted_hz >= HELPED_GAIN * doubled_hz:
            return "two equal limits, both named"
    return f"violation: doubling {bottleneck['queue']} does not help"


def size_key(scenario: Scenario, queue: str) -> str | None:
    """Return the key that sets the capacity of a queue."""
    return next((key for pattern, key in scenario.sizes.items() if re.search(pattern, queue)), None)


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seeds", type=seed_list, required=True, help="a range, such as 1-1000")
    parser.add_argument("--old", action="store_true", help="use only the keys of version 0.3.0")
    parser.add_argument("--max-violations", type=int, default=0)
    given = parser.parse_args()
    results: Counter[str] = Counter()
    for seed in given.seeds:
        result = judge_plateau(random_scenario(seed, is_old=given.old))
        if result.startswith("violation"):
            print(f"seed {seed}: {result}", flush=True)
        results[result.partition(":")[0]] += 1
    print(dict(results))
    sys.exit(results["violation"] > given.max_violations)


if __name__ == "__main__":
    main()
