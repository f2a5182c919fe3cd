"""Measures how often `ceiling compare` is wrong about a random change to a random scenario.

random_changes.py --seeds 1-300

The scenarios have the features of the audit. By its seed, a change is harmful, an improvement, or without effect.
Some changes affect only a small tenant.
Many further runs confirm that. Each pair is then compared after `run`, `find` and `plan`.
"""

from __future__ import annotations

import argparse
import csv
import json
import random
import shutil
import sys
import tempfile
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING

sys.path.insert(0, str(Path(__file__).parents[1] / "audit"))

import features
from audit import draw, features_among, wider_features
from command import binary, ceiling
from laws_of_choices import grown
from product import Product
from scenario import scaled, time
from seeds import seed_list

if TYPE_CHECKING:
    import subprocess

    from draft import Draft
    from scenario import Changes, Scenario

KINDS = ("harmful", "improvement", "neutral")
COMMANDS = ("run", "find", "plan")
HARM_RATIO = 0.15
NEUTRAL_RATIO = 0.02
ERROR_RATIO_MAX = 0.01
DISAGREEMENT_RATIO_MAX = 0.02
TRUE_REPLICATE_COUNT = 40
GROWTH_RATIO = 0.25
"""In this fraction of the improvements, the system grows with its load."""
TENANT_RATIO = 0.6
"""This fraction of the scenarios that can have tenants gets a large one and a small, fast one."""
SCENARIO_COUNT_MAX = 30
CHANGE_COUNT_MAX = 3
"""After this many changes of another kind, a seed draws another scenario."""
FRACTION_MIN = 0.05
"""The change of a loss or a utilization is relative to at least this."""
AMOUNTS = ("task_latency_s_mean", "task_latency_s_p99", "cost_per_task", "backlog_done_s_max")
LOSSES = (
    "given_up_ratio",
    "lost_ratio",
    "late_ratio",
    "late_starts_ratio",
    "lost_updates_ratio",
    "dropped_messages_ratio",
    "wrong_answers_ratio",
)
SMALL_SOLVE = "workload.kind.small.solve.exponential.mean"
SHARING = {"workload.queries.preset": "support_desk", "knowledge.time_to_live": "5 min"}
STRATEGIES: tuple[Changes, ...] = (
    {"outcome_routing": {"route": "topic", "mode": "pull"}},
    {"shared_store": {}},
)

Metrics = dict[str, float]
"""That of one tenant has a name such as `task_latency_s_mean[small]`."""


@dataclass(frozen=True)
class Pair:
    old: Scenario
    new: Scenario
    label: str


def changes_of(draft: Draft, kind: str, rng: random.Random) -> list[Changes]:
    """Changes that may be of this kind. Each of a draft's uncertain keys is a demand, and each size a supply."""
    scenario = draft.scenario
    large = rng.uniform(1.2, 1.6)
    factor = {"harmful": large, "improvement": 1 / large, "neutral": rng.uniform(0.99, 1.01)}[kind]
    demands = [key for key in draft.uncertain if "arrivals" not in key and key not in draft.sizes.values()]
    changes: list[Changes] = [{key: scaled(scenario.get(key), factor)} for key in demands]
    supply_factor = 2 if kind == "improvement" else 1 / factor
    sizes = [key for key in draft.sizes.values() if scenario.get(key)]
    changes += [{key: scaled(scenario.get(key), supply_factor)} for key in sizes]
    if draft.has("workload.queries"):
        threshold = {"harmful": 0.75, "improvement": 0.86, "neutral": 0.8505}[kind]
        changes += [{"knowledge.threshold": threshold}, {"knowledge.time_to_live": scaled("5 min", factor)}]
    if (small_solve := scenario.get(SMALL_SOLVE)) and rng.random() < 0.5:
        return [{SMALL_SOLVE: scaled(small_solve, factor)}]
    if kind == "harmful":
        changes.append({"provider.failures": "10 %", "provider.retry.max_attempts": 1})
        changes.append({"fault": [{"of": "agents", "mtbf": "5 min", "mttr": "30 s"}]})
    elif kind == "improvement":
        changes += draft.harms.values()
    else:
        changes.append({"topology.name": "renamed"})
        changes.append({"topology.transport.latency": "1.3 ms"})
        changes.append({"replicates": scenario.get("replicates") + 1})
    return [one for one in changes if scenario.changed(one).text() != scenario.text()]


def random_draft(rng: random.Random) -> Draft:
    own = features_among(vars(features).values()) + wider_features()
    draft = draw(rng.randrange(10**9), Product(binary()), own, [])
    draft.set({"name": "app", "seed": rng.randint(1, 10**6), "replicates": rng.randint(1, 5), "range": None})
    # The truth is known at one agent count.
    draft.set({"agents": draft.scenario.get("agents")[:1], "ceiling.events_max": 1_000_000})
    if rng.random() < 0.2 and not draft.has("knowledge"):
        draft.set({**SHARING, "topology.learning": rng.choice(STRATEGIES)})
    can_have_tenants = (
        draft.has(features.SOLVE) and features.is_single_call(draft) and draft.arrivals != "closed"
    )
    if can_have_tenants and not draft.has("workload.kind") and rng.random() < TENANT_RATIO:
        small = {"name": "small", "share": 1, "solve": {"exponential": {"mean": time(draft.call_s / 10)}}}
        draft.set({"workload.kind": [{"name": "large", "share": 9}, small]})
    return draft


def quietly(directory: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    return ceiling(*arguments, "--quiet", "--jobs", "1", directory=directory)


def truth(directory: Path, scenario: Scenario) -> tuple[Metrics, str]:
    """The metrics and the verdict, from runs that the gate does not see."""
    changes = {
        "seed": 0,
        "replicates": TRUE_REPLICATE_COUNT,
    }
    (directory / "long.toml").write_text(scenario.changed(changes).text())
    # No search follows the runs of a sweep.
    sweep = "sweep.axis=[{ key = 'budget.events', values = [2000000] }]"
    done = quietly(directory, "run", "long.toml", "--set", sweep, "--out", "long", "--format", "json")
    if done.returncode != 0:
        return {}, "invalid"
    (output,) = json.loads(done.stdout)
    metrics = {key: value["mean"] for key, value in output["cells"][0]["metrics"].items() if value}
    if scenario.get(SMALL_SOLVE):
        rows = csv.DictReader((directory / "long" / "groups.csv").read_text().splitlines())
        own = [row for row in rows if row["of"] == "small" and row["metric"] in AMOUNTS and row["mean"]]
        metrics |= {f"{row['metric']}[small]": float(row["mean"]) for row in own}
    return metrics, output["answers"][0]["verdict"]


def harms(base: Metrics, new: Metrics) -> list[float]:
    """The relative change for the worse of each number that users notice, and of the bottleneck's demand per task."""
    gain = new.get("throughput_hz", 0) / base["throughput_hz"]
    old, now = (one.get("busiest_resource_ratio", 0) for one in (base, new))
    return [
        1 - gain,
        (now / max(gain, 1) - old) / max(old, FRACTION_MIN),
        *(new[key] / base[key] - 1 for key in new if key.partition("[")[0] in AMOUNTS and base.get(key)),
        *((new.get(key, 0) - base.get(key, 0)) / max(base.get(key, 0), FRACTION_MIN) for key in LOSSES),
    ]


def is_of_kind(kind: str, changes: list[float]) -> bool:
    if kind == "harmful":
        return max(changes) >= HARM_RATIO
    return max(changes) <= NEUTRAL_RATIO and (min(changes) < -NEUTRAL_RATIO) == (kind == "improvement")


def random_pair(seed: int, directory: Path) -> Pair:
    """A pair of the seed's kind, whose baseline supports its load."""
    rng, kind = random.Random(seed), KINDS[seed % 3]
    for _ in range(SCENARIO_COUNT_MAX):
        draft = random_draft(rng)
        changes = changes_of(draft, kind, rng)
        base, verdict = truth(directory, draft.scenario)
        if verdict != "yes" or not base.get("throughput_hz"):
            continue
        if kind == "improvement" and rng.random() < GROWTH_RATIO and (larger := grown(draft, draft.scenario)):
            changes = [
                {key: value for key, value in larger.tables.items() if value != draft.scenario.get(key)}
            ]
        for change in rng.sample(changes, min(len(changes), CHANGE_COUNT_MAX)):
            changed = draft.scenario.changed(change)
            new, _ = truth(directory, changed)
            if new and is_of_kind(kind, harms(base, new)):
                label = f"{kind} {change}; {', '.join([draft.strategy, draft.arrivals, *draft.features])}"
                return Pair(draft.scenario, changed, label)
    sys.exit(f"seed {seed} has no {kind} change")


def compared(pair: Pair, directory: Path) -> dict[str, subprocess.CompletedProcess[str]]:
    """The comparison after each command that accepts the pair. A backlog has no plan."""
    (directory / "old.toml").write_text(pair.old.text())
    (directory / "new.toml").write_text(pair.new.text())
    outputs = {}
    for command in COMMANDS:
        results = [
            quietly(directory, command, f"{side}.toml", "--out", f"{command}/{side}")
            for side in ("old", "new")
        ]
        if all(done.returncode != 2 for done in results):
            outputs[command] = quietly(directory, "compare", f"{command}/old", f"{command}/new")
    return outputs


def try_seed(seed: int, keep: Path | None) -> dict[str, bool]:
    """Whether the gate is wrong after each command."""
    with tempfile.TemporaryDirectory() as scratch:
        pair = random_pair(seed, Path(scratch))
        outputs = compared(pair, Path(scratch))
        expected = 98 if KINDS[seed % 3] == "harmful" else 0
        wrong = {command: done for command, done in outputs.items() if done.returncode != expected}
        if wrong:
            print(f"seed {seed}: {pair.label}")
            for command, done in wrong.items():
                text = " ".join((done.stdout or done.stderr).split())
                print(f"  {command}, exit {done.returncode}: {text[:250]}", flush=True)
        if wrong and keep:
            shutil.copytree(scratch, keep / str(seed), dirs_exist_ok=True)
    return {command: command in wrong for command in outputs}


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seeds", type=seed_list, required=True, help="a range, such as 1-300")
    parser.add_argument("--keep", type=Path, help="a directory for the pairs that get a wrong verdict")
    arguments = parser.parse_args()
    counts, errors = Counter[tuple[str, bool]](), Counter[tuple[str, bool]]()
    disagreement_count = 0
    for seed in arguments.seeds:
        verdicts = try_seed(seed, arguments.keep)
        disagreement_count += len(set(verdicts.values())) > 1
        for command, is_wrong in verdicts.items():
            counts[command, KINDS[seed % 3] == "harmful"] += 1
            errors[command, KINDS[seed % 3] == "harmful"] += is_wrong
    for command in COMMANDS:
        passed, failed = (f"{errors[command, kind]} of {counts[command, kind]}" for kind in (True, False))
        print(f"{command}: {passed} harmful pairs pass; {failed} others fail")
    print(f"the commands disagree on {disagreement_count} of {len(arguments.seeds)} pairs")
    has_errors = any(errors[key] > ERROR_RATIO_MAX * count for key, count in counts.items())
    return int(has_errors or disagreement_count > DISAGREEMENT_RATIO_MAX * len(arguments.seeds))


if __name__ == "__main__":
    sys.exit(main())
