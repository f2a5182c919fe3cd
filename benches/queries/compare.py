"""Compares the time per task of runs with generated queries and with a catalog of problems.

Usage: python3 benches/queries/compare.py CEILING. It prints the median ratio for each learning strategy.
"""

import argparse
import csv
import statistics
import subprocess
import tempfile
from pathlib import Path

ROUND_COUNT = 5
SCENARIO = """
agents = [{agents}]
replicates = 1
duration = "1000 s"
warm_up = "300 s"
workload.arrivals.closed.think = "0 s"
workload.task.solve = {{ lognormal = {{ mean = "9.75 s", cv = 1.25 }} }}
knowledge.time_to_live = "5 min"
{workload}
topology = [{{ name = "only", {planes} }}]
"""
CATALOG = (
    'workload.problems = { new = "35 %", similar = "47 %", turnover = "20 %", turnover_families = true }'
)
QUERIES = 'workload.queries.preset = "support_desk"'
PEERS = "coordination.independent = {}"

# By name: the number of agents, and the strategies.
TOPOLOGIES = {
    "no sharing": (1000, PEERS),
    "hub with memory": (1000, "coordination.hub.cores = 32, learning.hub_memory = {}"),
    "shared store": (1000, PEERS + ", learning.shared_store = {}"),
    "routing by index": (1000, PEERS + ', learning.outcome_routing = { route = "index", mode = "pull" }'),
    "routing by DHT": (300, PEERS + ", learning.outcome_routing = {}"),
    "gossip": (100, PEERS + ", learning.gossip = {}"),
}


def first_value(path: Path, column: str) -> float:
    """Return a number from the first row of a table."""
    with path.open(encoding="utf-8") as file:
        return float(next(csv.DictReader(file))[column])


def cost(ceiling: str, scenario: str) -> float:
    """Return the time of one run, divided by its throughput."""
    with tempfile.TemporaryDirectory() as directory:
        file, out = Path(directory, "scenario.toml"), Path(directory, "out")
        file.write_text(scenario, encoding="utf-8")
        subprocess.run([ceiling, "run", file, "--out", out, "--jobs", "1"], check=True, capture_output=True)
        return first_value(out / "timing.csv", "wall_s") / first_value(out / "runs.csv", "throughput_hz")


def main() -> None:
    """Run the two workloads in turn."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceiling")
    ceiling = parser.parse_args().ceiling
    for name, (agents, planes) in TOPOLOGIES.items():
        queries, catalog = (
            SCENARIO.format(agents=agents, workload=workload, planes=planes)
            for workload in (QUERIES, CATALOG)
        )
        ratios = [cost(ceiling, queries) / cost(ceiling, catalog) for _ in range(ROUND_COUNT)]
        print(f"{name:<18}{statistics.median(ratios):.2f}")


if __name__ == "__main__":
    main()
