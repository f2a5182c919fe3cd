"""Runs `ceiling` on the scenario of a measured swarm, and converts its results to the measured columns."""

from __future__ import annotations

import csv
import json
import re
import statistics
import subprocess
from collections import defaultdict
from dataclasses import dataclass
from operator import itemgetter
from typing import TYPE_CHECKING

from errors import SwarmError
from measure import steady_rate_hz
from scenario import INDEPENDENT, scenario

if TYPE_CHECKING:
    from collections.abc import Iterable
    from pathlib import Path

    from embedded import Query
    from rows import Cell, Values

RUN = ("topology", "agents", "replicate")
ANSWERS = """
[[topology]]
name = "alone"
{}

[[sweep.axis]]
key = "workload.backlog.jobs"
values = {}
"""


@dataclass(frozen=True)
class Simulator:
    """The `ceiling` command, and the directory for its files."""

    command: list[str]
    directory: Path

    def fit(self, queries: list[Query]) -> str:
        """Return the keys of `[workload.queries]` that `ceiling import` fits to the queries."""
        table, fitted = self.directory / "queries.jsonl", self.directory / "queries.toml"
        with table.open("w", encoding="utf-8") as file:
            for vector, labels in queries:
                print(json.dumps({"embedding": vector.tolist(), "label": sorted(labels)}), file=file)
        self.call("import", table, "--out", fitted, "--force")
        keys = fitted.read_text(encoding="utf-8").partition("\n[workload.queries]\n")[2].partition("\n[")[0]
        return "\n".join(re.findall(r"^\w+ = \S+", keys, re.MULTILINE))

    def forecast(
        self, measured: dict[Cell, Values], sizes: list[int], settings: Values, queries: str
    ) -> tuple[str, dict[Cell, Values]]:
        """Return the scenario and its results. Costs follow their trend; `server_cpu_ms_max` is the cautious value."""
        text = scenario(measured, sizes, settings, queries, "optimistic")
        results = self.simulate(text)
        duplicates = self.duplicates(sizes, settings, queries)
        for (_, count), values in results.items():
            values["duplicates_by_label_ratio"] = duplicates[count]
        cautious = scenario(measured, sizes, settings, queries, "cautious")
        for cell, runs in self.run(cautious, "cautious").items():
            results[cell]["server_cpu_ms_max"] = means(map(converted, runs))["server_cpu_ms_per_task"]
        return text, results

    def simulate(self, text: str) -> dict[Cell, Values]:
        """Run a scenario, and return the means over its replicates."""
        cells = self.run(text, "swarm", "--decisions")
        ends: dict[tuple[str, ...], dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))
        with (self.directory / "swarm/decisions.csv").open(encoding="utf-8", newline="") as file:
            steps = csv.reader(file)
            columns = itemgetter(*map(next(steps).index, (*RUN, "agent", "decided_s")))
            for topology, agents, replicate, agent, end_s in map(columns, steps):
                ends[topology, agents, replicate][agent].append(float(end_s))
        return {
            cell: means(converted(run) | timing(ends[itemgetter(*RUN)(run)], cell[1]) for run in runs)
            for cell, runs in cells.items()
        }

    def duplicates(self, sizes: list[int], settings: Values, queries: str) -> dict[int, float]:
        """Return the fraction of tasks that overlap the first solve of their answer, by the number of agents.

        The simulator's own metric counts only identical texts, so this one is derived from its avoidable work. A task
        starts when all but N of the earlier ones have ended. If n queries have A(n) different answers, N + A(T - N) of
        T tasks therefore start before their answer is known, and all but A(T) of them are duplicates.
        """
        total = int(settings["tasks"])
        backlogs = sorted({total, *(max(1, total - count) for count in sizes)})
        text = scenario({}, [1], settings, queries, "") + ANSWERS.format(INDEPENDENT, backlogs)
        fractions = defaultdict(list)
        for run in self.run(text, "answers")["alone", 1]:
            fractions[int(run["completed_count"])].append(1 - converted(run)["avoidable_work_ratio"])
        answers = {count: count * statistics.fmean(of_runs) for count, of_runs in fractions.items()}
        return {count: (count + answers[max(1, total - count)] - answers[total]) / total for count in sizes}

    def run(self, text: str, name: str, *flags: str) -> dict[Cell, list[dict[str, str]]]:
        """Run a scenario, and return the rows of `runs.csv` for each cell."""
        path, out = self.directory / f"{name}.toml", self.directory / name
        path.write_text(text, encoding="utf-8")
        self.call("run", path, "--out", out, *flags)
        cells = defaultdict(list)
        with (out / "runs.csv").open(encoding="utf-8", newline="") as file:
            for run in csv.DictReader(file):
                cells[run["topology"], int(run["agents"])].append(run)
        return cells

    def call(self, *arguments: str | Path) -> None:
        """Run the command, and show its output only if it fails."""
        try:
            done = subprocess.run([*self.command, *arguments], capture_output=True, text=True, check=False)
        except OSError as error:
            raise SwarmError(f"cannot run {self.command[0]}: {error.strerror}") from None
        if done.returncode != 0:
            raise SwarmError(f"`ceiling {arguments[0]}` has failed:\n{done.stderr.rstrip()}")


def means(runs: Iterable[Values]) -> Values:
    """Return the mean of each column."""
    rows = list(runs)
    return {column: statistics.fmean(row[column] for row in rows) for column in rows[0]}


def timing(ends_by_agent: dict[str, list[float]], agent_count: int) -> Values:
    """Return the latency and the throughput of a run, given the times at which each agent has finished its tasks."""
    ends = [end for of_agent in ends_by_agent.values() for end in of_agent]
    return {
        # An agent is free for its next task when it finishes one, so its latencies add up to its last end.
        "latency_s_mean": sum(map(max, ends_by_agent.values())) / len(ends),
        "steady_rate_hz": steady_rate_hz(ends, agent_count),
    }


def converted(run: dict[str, str]) -> Values:
    """Return the other measured columns, given a row of `runs.csv`."""

    def metric(column: str) -> float:
        return float(run.get(column) or "nan")

    reuse_ratio = metric("reuse_ratio")
    message_count, cpu_s, server_s = metric("messages_per_task"), metric("coordination_cpu_s_per_task"), 0.0
    if run["topology"].startswith("hub"):
        # The real hub has no clients. Instead, it gets a hello from each agent, and sends each one a stop.
        message_count += 2 * metric("agents") / metric("completed_count")
        message_count -= metric("submit_messages_per_task") + metric("final_messages_per_task")
        server_s = metric("hub_cpu_ratio") / metric("throughput_hz")
    elif run["topology"] in ("store", "redis"):
        # An agent sends or handles each message, at the cost of handling an answer.
        server_s = cpu_s - message_count * metric("answer_cpu_s_per_task") / metric(
            "answer_messages_per_task"
        )
    return {
        "server_cpu_ms_per_task": 1e3 * server_s,
        "hosts_cpu_ms_per_task": 1e3 * (cpu_s - server_s),
        "messages_per_task": message_count,
        "reuse_ratio": reuse_ratio,
        "wrong_of_reuses_ratio": metric("wrong_by_reuse_ratio") / (reuse_ratio or 1),
        "avoidable_work_ratio": metric("avoidable_work_ratio"),
        "paths_count": metric("synthesis_paths_realised_count"),
    }
