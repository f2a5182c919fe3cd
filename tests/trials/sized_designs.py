"""Compares the sizes that `ceiling plan` gives three designs with brute force, on random scenarios.

sized_designs.py --seeds 1-50

Long runs with another seed test each design's sizes, and all nearby sizes that have fewer cores in total.
"""

from __future__ import annotations

import argparse
import itertools
import json
import random
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any

from command import ceiling
from seeds import seed_list

if TYPE_CHECKING:
    from collections.abc import Iterator

Json = dict[str, Any]

SHARD_COUNT = 2
DESIGNS = {
    "hub": "coordination.hub.cores = 1, database.cores = 1",
    "shards": f"coordination.sharded_hub.shards = {SHARD_COUNT}",
    "peers": "coordination.peer = {}",
    "queue": "coordination.work_queue = {}, database.cores = 16",
    "log": "coordination.event_spine = {}",
    "store": "coordination.hub = {}, learning.shared_store = {}",
}
CHEAPER_RATIO_MAX = 0.04
REPLICATE_COUNTS = (3, 40)
"""Sizes that fail with the first need no long run."""


@dataclass(frozen=True)
class Case:
    directory: Path

    def output(self, command: str, *options: str) -> Json:
        done = ceiling(
            command, "app.toml", *options, "--quiet", "--jobs=1", "--format=json", directory=self.directory
        )
        if not done.stdout:
            sys.exit(done.stderr)
        printed = json.loads(done.stdout)
        output: Json = printed[0] if isinstance(printed, list) else printed
        return output

    def verdict(self, design: Json, sizes: dict[str, int], replicate_count: int) -> str:
        # No search follows the runs of a sweep.
        sweep = "sweep.axis=[{ key = 'budget.events', values = [20000000] }]"
        settings = [*design["settings"], *(f"{key}={value}" for key, value in sizes.items())]
        settings += [sweep, "seed=0", f"replicates={replicate_count}"]
        options = [f"--set={setting}" for setting in settings]
        output = self.output("run", "--topology", design["topology"], *options)
        return str(output["answers"][0]["verdict"])

    def suffices(self, design: Json, sizes: dict[str, int]) -> bool:
        few, many = REPLICATE_COUNTS
        return self.verdict(design, sizes, few) != "no" and self.verdict(design, sizes, many) == "yes"


def random_scenario(rng: random.Random) -> str:
    solve_s, rate_hz = rng.uniform(3, 10), rng.uniform(4, 12)
    cpu_s, database_s = (rng.uniform(0.5, 5) / rate_hz for _ in range(2))
    idle_s = solve_s + cpu_s + database_s
    on_latency = f"mean latency <= {idle_s * rng.uniform(1.05, 1.4):.2f} s"
    on_utilization = f"peak utilization <= {rng.choice([60, 70, 80])} %"
    requirements = rng.choice([[on_utilization], [on_latency], [on_utilization, on_latency]])
    names = rng.sample(sorted(DESIGNS), 3)
    lines = [
        f"seed = {rng.randint(1, 10**6)}",
        f"agents = [{round(rate_hz * idle_s)}]",
        'duration = "5 min"',
        'warm_up = "1 min"',
        f'ceiling = {{ requirements = {requirements}, agents_max = 500, precision = "10 %" }}',
        f'workload.task.solve = {{ lognormal = {{ mean = "{solve_s:.2f} s", cv = 0.5 }} }}',
        f'workload.result = {{ cpu = "{cpu_s:.3f} s", database_cpu = "{database_s:.3f} s" }}',
        "topology = [" + ", ".join(f'{{ name = "{name}", {DESIGNS[name]} }}' for name in names) + "]",
    ]
    if rng.random() < 0.4:
        lines.append(f'workload.arrivals.poisson.rate = "{rate_hz:.2f} /s"')
    if rng.random() < 0.3:
        lines.append(f"provider.concurrency = {round(rate_hz * solve_s * rng.uniform(0.5, 3))}")
    if "store" in names:
        lines += ['workload.queries.preset = "support_desk"', 'knowledge.time_to_live = "30 s"']
    return "\n".join(lines)


def cheaper_sizes(design: Json) -> Iterator[dict[str, int]]:
    """The sizes within two steps that save one core."""
    own = {size["key"]: int(size["needed"]) for size in design["sizes"] if size["key"] != "agents"}
    prices = [SHARD_COUNT if "sharded_hub" in key else 1 for key in own]
    ranges = [range(max(1, value - 2), value + (3 if value > 1 else 2)) for value in own.values()]
    for values in itertools.product(*ranges):
        total = sum(price * value for price, value in zip(prices, values, strict=True))
        if total == design["cores"] - 1:
            yield dict(zip(own, values, strict=True))


def try_seed(seed: int, case: Case) -> tuple[bool, bool]:
    """Whether brute force finds cheaper sizes, and whether sizes miss a requirement."""
    (case.directory / "app.toml").write_text(random_scenario(random.Random(seed)))
    has_cheaper = has_miss = False
    for design in case.output("plan")["sizing"]["designs"]:
        label = f"seed {seed}, {design['topology']} {design['settings']}"
        if design["verdict"] != "yes":
            print(f"{label}: {design['reason']}", flush=True)
        elif case.verdict(design, {}, REPLICATE_COUNTS[-1]) == "no":
            has_miss = True
            print(f"{label}: misses a requirement", flush=True)
        elif cheaper := next((one for one in cheaper_sizes(design) if case.suffices(design, one)), None):
            has_cheaper = True
            print(f"{label}: {cheaper} suffices", flush=True)
    return has_cheaper, has_miss


def main() -> int:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--seeds", type=seed_list, required=True, help="a range, such as 1-50")
    seeds = parser.parse_args().seeds
    results = []
    for seed in seeds:
        with tempfile.TemporaryDirectory() as scratch:
            results.append(try_seed(seed, Case(Path(scratch))))
    cheaper_count, miss_count = (sum(column) for column in zip(*results, strict=True))
    print(f"of {len(seeds)} files, {cheaper_count} have cheaper sizes, and {miss_count} miss a requirement")
    return int(miss_count > 0 or cheaper_count > CHEAPER_RATIO_MAX * len(seeds))


if __name__ == "__main__":
    sys.exit(main())
