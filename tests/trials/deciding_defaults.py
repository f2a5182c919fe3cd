"""Tests on random scenarios that an answer names the defaults that decide it, and warns of keys without an effect.

deciding_defaults.py --seeds 1-300

The brute force gives every number of the scenario its plausible other values, in runs of its full length.
"""

from __future__ import annotations

import argparse
import csv
import json
import random
import re
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from command import ceiling
from seeds import seed_list

if TYPE_CHECKING:
    import subprocess

DECIDING_RATIO = 0.1
# The change of a fraction is relative to at least this.
FRACTION_MIN = 0.2
# The brute force runs at this fraction of a ceiling, so that twice the demand does not saturate its bottleneck.
LOAD_RATIO = 0.5
EVENT_COUNT_MAX = 10_000_000
RUN_TABLES = ("budget", "ceiling")
# These numbers define a unit, or the shape of a distribution.
NO_DEFAULTS = (".clients_per_agent", ".sigma", ".cv", ".alpha", ".beta", ".scale", ".share")
# No user could know a better value for these.
NEVER_NAMED = (
    *(".units", ".works_right", ".works_wrong", ".similarity_weight", ".confidence_right"),
    *(".spread", ".points", ".prefix_contacts", ".growth"),
)
# The plausible other values as multiples, by the end of a key, unless they are half and twice the value.
FACTORS: dict[str, list[float]] = {
    "knowledge.reuse": [0, 0.5, 2],
    "knowledge.threshold": [0.7 / 0.85, 0.925 / 0.85],
    "problems.popularity": [0.8, 1.2],
    "retry.factor": [0.75, 1.5],
    ".levels": [1.5],
}
LIMITS = ("concurrency", "queue_capacity", "cores", "time_to_live", "memory", "timeout")
COORDINATIONS = (
    "independent",
    "hub",
    "sharded_hub",
    "hierarchy",
    "peer",
    "work_queue",
    "shared_list",
    "event_spine",
)
FAMILY = re.compile(r"\.(lognormal|exponential|gamma)\.\w+$")
QUANTITY = re.compile(r'"?([0-9.]+)( [a-zA-Z]+)?"?$')

Metrics = dict[str, float]

# Keys that have an effect in some scenarios, and none in others.
EXTRAS = (
    ("knowledge.threshold", "0.8"),
    ("knowledge.top_k", "4"),
    ("knowledge.error_rate", "0.1"),
    ("knowledge.summary", '"200 B"'),
    ("knowledge.memory", "500"),
    ("knowledge.time_to_live", '"2 h"'),
    ("knowledge.reuse_output_tokens", "80"),
    ("workload.tokens.base", '"1 s"'),
    ("workload.tokens.per_output", '"10 ms"'),
    ("agent.handle", '"1 ms"'),
    ("agent.send", '"1 ms"'),
    ("provider.concurrency", "5000"),
    ("topology.transport.latency", '"5 ms"'),
    ("topology.transport.retry.timeout", '"2 s"'),
)


@dataclass
class Number:
    """A number of the resolved scenario, with the key that a user would set."""

    path: str
    text: str

    @property
    def key(self) -> str:
        return FAMILY.sub("", self.path)

    @property
    def table(self) -> str:
        """The table that one sweep replaces."""
        return ".".join(self.path.split(".")[: 1 + self.path.startswith("topology.")])

    def scaled(self, factor: float) -> str:
        ((number, unit),) = QUANTITY.findall(self.text)
        value = float(number) * factor
        if unit == " B" or (not unit and "." not in self.text):
            value = max(1, round(value))
        return f'"{value}{unit}"' if unit else str(value)


def random_keys(seed: int) -> dict[str, str]:
    """A scenario that leaves some of its main keys unset."""
    rng = random.Random(seed)
    count = rng.choice([10, 20, 40])
    keys = {"agents": str([count, 4 * count]), "replicates": "1", "duration": '"400 s"', "warm_up": '"100 s"'}
    coordination = rng.choice(COORDINATIONS)
    solve_s = rng.choice([1, 2, 5, 9.75])
    if solve_s != 9.75:
        keys["workload.task.solve"] = f'{{ exponential = {{ mean = "{solve_s} s" }} }}'
    if rng.random() < 0.25:
        keys["workload.arrivals.poisson.rate"] = f'"{1.5 * count / solve_s:.3f} /s"'
    elif rng.random() < 0.5:
        keys["workload.arrivals.closed.think"] = (
            f'{{ exponential = {{ mean = "{rng.choice([1, 5, 20])} s" }} }}'
        )
    if rng.random() < 0.25:
        keys["provider.concurrency"] = str(rng.randint(count, 4 * count))
    keys[f"topology.coordination.{coordination}"] = "{}"
    if coordination == "hub":
        keys["topology.coordination.hub"] = (
            f'{{ result = "{rng.choice([0.5, 2, 5]) * solve_s / count:.4f} s" }}'
        )
    if rng.random() < 0.4:
        keys["workload.problems.count"] = str(rng.choice([20, 500, 5000]))
        keys[f"topology.learning.{rng.choice(['shared_store', 'gossip', 'outcome_routing'])}"] = "{}"
    return dict(rng.sample(EXTRAS, 3)) | keys


def text_of(keys: dict[str, str]) -> str:
    own = [f"{key} = {value}\n" for key, value in keys.items() if not key.startswith("topology.")]
    topology = [f"{key[9:]} = {value}\n" for key, value in keys.items() if key.startswith("topology.")]
    return "".join([*own, '[[topology]]\nname = "t"\n', *topology])


def on_scenario(directory: Path, command: str, text: str, *more: str) -> subprocess.CompletedProcess[str]:
    (directory / "trial.toml").write_text(text)
    return ceiling(command, "trial.toml", *more, directory=directory)


def values_of(resolved: str) -> dict[str, str]:
    """The values in the tables of a resolved scenario, by their path. An empty table is a value too."""
    table, values = "", {}
    for line in filter(None, resolved.splitlines()):
        if line.startswith("["):
            table = line.strip("[]")
            values[table] = "{}"
        elif table:
            name, _, value = line.partition("  #")[0].partition(" = ")
            values[f"{table}.{name}"] = value
    return {
        path: value for path, value in values.items() if not any(one.startswith(f"{path}.") for one in values)
    }


def numbers_of(resolved: str) -> list[Number]:
    """The positive numbers of a resolved scenario that describe the system."""
    matches = [(path, QUANTITY.match(value)) for path, value in values_of(resolved).items()]
    numbers = [Number(path, match[0]) for path, match in matches if match and float(match[1]) > 0]
    return [
        one for one in numbers if not one.path.startswith(RUN_TABLES) and not one.path.endswith(NO_DEFAULTS)
    ]


def factors_of(number: Number) -> list[float]:
    return next((factors for end, factors in FACTORS.items() if number.key.endswith(end)), [0.5, 2])


def brute_force(
    directory: Path, resolved: str, agents: int, numbers: list[Number]
) -> dict[str, list[Metrics]]:
    """By the path of each number: the metrics as it is, and with each of its multiples that the scenario allows."""

    def is_allowed(number: Number, factor: float) -> bool:
        is_new = number.scaled(factor) != number.scaled(1)
        assignment = f"{number.path}={number.scaled(factor)}"
        return is_new and on_scenario(directory, "show", resolved, "--set", assignment).returncode == 0

    by_path: dict[str, list[Metrics]] = {}
    for table in dict.fromkeys(number.table for number in numbers):
        own = [number for number in numbers if number.table == table]
        wanted = [(one, factor) for one in own for factor in factors_of(one)]
        variations = [variation for variation in wanted if is_allowed(*variation)]
        changes: list[dict[str, str]] = [{}] + [
            {number.path: number.scaled(factor)} for number, factor in variations
        ]
        base, *others = sweep(directory, resolved, agents, table, changes)
        by_path |= {number.path: [base] for number in own}
        for (number, _), metrics in zip(variations, others, strict=True):
            by_path[number.path].append(metrics)
    return by_path


def sweep(
    directory: Path, resolved: str, agents: int, table: str, changes: list[dict[str, str]]
) -> list[Metrics]:
    """The metrics with each of the changes to one table."""
    own = {path: value for path, value in values_of(resolved).items() if path.startswith(f"{table}.")}
    tables = [
        "{ "
        + ", ".join(f"{path.removeprefix(f'{table}.')} = {value}" for path, value in (own | change).items())
        + " }"
        for change in changes
    ]
    text = f'{resolved}[[sweep.axis]]\nkey = "{table}"\nvalues = [{", ".join(tables)}]\n'
    flags = ("--agents", str(agents), "--format", "csv", "--quiet", "--jobs", "1", "--out", "sweep")
    # If a reuse takes no time, a closed loop never ends. Such a run counts as unstable.
    done = on_scenario(directory, "run", text, *flags, "--set", f"budget.events={EVENT_COUNT_MAX}")
    if done.returncode != 0:
        raise ValueError(done.stderr)
    combinations: dict[str, Metrics] = {}
    for row in csv.DictReader(done.stdout.splitlines()):
        metrics = combinations.setdefault(row[table], {})
        metrics |= {row["metric"]: float(row["mean"])} if row["mean"] else {}
    return list(combinations.values())


def effect(base: Metrics, varied: Metrics, answer: dict[str, Any], *, shares: bool) -> float:
    """The largest relative change of a headline number. A changed verdict decides."""
    old, new = base["busiest_resource_ratio"], varied.get("busiest_resource_ratio", 1)
    old_ratio, new_ratio = base.get("reuse_ratio", 0), varied.get("reuse_ratio", 0)
    changes = [abs(new_ratio - old_ratio) / max(old_ratio, FRACTION_MIN)] * shares
    hz_factor = varied.get("throughput_hz", 0) / base["throughput_hz"]
    if answer["ceiling"] is None:
        latency_factor = varied.get("task_latency_s_mean", 0) / base["task_latency_s_mean"]
        changes += [abs(hz_factor - 1), abs(latency_factor - 1), float((old > 0.8) != (new > 0.8))]
    else:
        changes += [abs(old / new - 1)] + [abs(hz_factor * old / new - 1)] * (not answer["is_needed"])
    return max(changes)


def judge(seed: int, directory: Path) -> Counter[str]:
    keys, results = random_keys(seed), Counter[str]()
    done = on_scenario(
        directory, "run", text_of(keys), "--format", "json", "--quiet", "--jobs", "1", "--out", "out"
    )
    if done.returncode != 0:
        raise ValueError(text_of(keys) + done.stderr)
    answer = json.loads(done.stdout)["answers"][0]
    named = [default["key"] for default in answer["deciding_defaults"]]
    warned = re.findall(r"`(\S+)` has no effect", done.stderr)
    resolved = on_scenario(directory, "show", text_of(keys)).stdout
    agents = answer["load"]
    if answer["ceiling"]:
        agents = answer["ceiling"] / LOAD_RATIO if answer["is_needed"] else answer["ceiling"] * LOAD_RATIO
    numbers = numbers_of(resolved)
    shares = "[topology.learning.none]" not in resolved
    deciding, by_path = set(), brute_force(directory, resolved, max(2, round(agents)), numbers)
    for number in numbers:
        table, _, name = number.path.rpartition(".")
        is_set = number.key in keys or f"{name} =" in keys.get(table, "")
        base, *others = by_path[number.path]
        is_open = not is_set and not number.key.endswith(NEVER_NAMED)
        if is_open and any(effect(base, other, answer, shares=shares) >= DECIDING_RATIO for other in others):
            deciding.add(number.key)
        if is_set and others:
            is_idle = all(other == base for other in others)
            results["idle keys"] += is_idle
            is_missed = is_idle and number.key not in warned and name not in LIMITS
            for kind, has_occurred in [
                ("missed keys", is_missed),
                ("false warnings", number.key in warned and not is_idle),
            ]:
                results[kind] += has_occurred
                if has_occurred:
                    print(f"seed {seed}: {kind}: {number.key}", flush=True)
    results["with a deciding default"] += bool(deciding)
    results["none named"] += bool(deciding) and not deciding.intersection(named)
    results["named"] += len(named)
    results["named in vain"] += len(set(named) - deciding)
    if set(named) - deciding or (deciding and not named):
        print(f"seed {seed}: named {named}, deciding {sorted(deciding)}", flush=True)
    return results


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seeds", type=seed_list, required=True, help="a range, such as 1-300")
    seeds = parser.parse_args().seeds
    results = Counter[str]()
    for seed in seeds:
        with tempfile.TemporaryDirectory() as directory:
            results.update(judge(seed, Path(directory)))
    print(dict(results))
    sys.exit(
        results["none named"] > 0.05 * results["with a deciding default"]
        or results["named in vain"] > 0.2 * results["named"]
        or results["missed keys"] > 0.01 * results["idle keys"]
        or results["false warnings"] > 0
    )


if __name__ == "__main__":
    main()
