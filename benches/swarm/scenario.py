"""Writes the scenario of a measured swarm: its backlog, its hardware, and its CPU costs at the measured sizes."""

from __future__ import annotations

import json
import math
from collections import defaultdict
from typing import TYPE_CHECKING

import numpy as np

from designs import BAND_COUNT, BUCKET_CAPACITY, REUSE_RATIO, STEP_CV

if TYPE_CHECKING:
    from rows import Cell, Values

REPLICATE_COUNT = 8
# The simulator states the cost of a search at 2 to the power of this many outcomes.
STATED_SIZE_LOG2 = 18

COMMON = """\
question = "How does a real swarm behave beyond the sizes at which its costs were measured?"
agents = {agents}
{load}
task.solve = {{ lognormal = {{ mean = "{step_s:g} s", cv = {cv} }} }}
{steps}
[workload.queries]
{queries}

# Only hubs, stores and buckets remember outcomes.
[knowledge]
memory = 0
threshold = {cosine:g}{lifetime}
reuse = {{ lognormal = {{ mean = "{reuse_s:g} s", cv = {cv} }} }}

# All processes share one machine.
[hosts]
cores = {cores:.0f}
runs = "everything"

# The measured costs below replace these.
[agent]
send = "0 s"
handle = "0 s"
"""
INDEPENDENT = 'assignment = "any_idle"\ncoordination.independent = {}'
HUB = 'coordination.hub = { cores = 1, handle = "0 s", send = "0 s" }'
STORE = 'learning.shared_store = {{ cores = 1, query = "0 s", insert = "0 s", growth = {growth:.4g} }}'
ROUTING = (
    f'learning.outcome_routing = {{ route = "index", mode = "pull", bands = "{BAND_COUNT}x{64 // BAND_COUNT}", '
    f'bucket_packets = {BUCKET_CAPACITY}, look_up = "0 s", growth = 0 }}'
)


def scenario(
    measured: dict[Cell, Values], sizes: list[int], settings: Values, queries: str, beyond: str
) -> str:
    """Return a scenario for `sizes` agents that uses only the cells in `measured`.

    `queries` has the keys of `[workload.queries]`, and `beyond` says how costs continue beyond the measured sizes.
    """
    constants = load(settings) | {"cv": STEP_CV, "reuse_s": REUSE_RATIO * settings["step_s"]}
    tables = [COMMON.format_map(settings | constants | {"agents": sizes, "queries": queries})]
    for design in dict.fromkeys(design for design, _ in measured):
        cells = {count: values for (name, count), values in measured.items() if name == design}
        tables.append(
            f'[[topology]]\nname = "{design}"\ntransport.latency = "10 us"\n{planes(design, cells[max(cells)])}\n'
        )
        costs: dict[str, dict[int, float]] = defaultdict(dict)
        for count, values in cells.items():
            # If the cost of a task without messages is known, only the rest is divided among them.
            task_ms = settings.get("task_cpu_ms", 0)
            rest = values | {"hosts_cpu_ms_per_task": values["hosts_cpu_ms_per_task"] - task_ms}
            of_rest = costs_ms(design, rest, growth(cells[max(cells)]))
            for key, cpu_ms in ({"agent.step_cpu": task_ms} | of_rest).items():
                costs[key][count] = cpu_ms
        if design == "hub_memory" and all(values["search_cpu_ms_per_task"] for values in cells.values()):
            costs["topology.learning.hub_memory.look_up"] = hub_scans_ms(
                cells, sizes, settings["tasks"], beyond
            )
        tables += [
            f'[[measured]]\ntopology = "{design}"\nkey = "{key}"\nagents = {list(points)}\n'
            f'cpu = {json.dumps([f"{1e3 * cpu_ms:.2f} us" for cpu_ms in points.values()])}\nbeyond = "{beyond}"\n'
            for key, points in costs.items()
            if min(points.values()) > 0
        ]
    return "\n".join(tables)


def load(settings: Values) -> dict[str, str]:
    """Return the lines for a backlog, or for a steady swarm if outcomes have a lifetime."""
    if "lifetime_s" not in settings:
        backlog = f"replicates = {REPLICATE_COUNT}\n\n[workload]\nbacklog.jobs = {settings['tasks']:.0f}"
        return {"load": backlog, "steps": 'workflow.step = [{ name = "query" }]\n', "lifetime": ""}
    horizon = (
        f'duration = "{12 * settings["step_s"]:g} s"\nwarm_up = "{4 * settings["step_s"]:g} s"\ndrain = "0 s"'
    )
    return {
        "load": f"replicates = 2\n{horizon}\nceiling.events_max = 1\n\n[workload]",
        "steps": "",
        "lifetime": f'\ntime_to_live = "{settings["lifetime_s"]:g} s"',
    }


def planes(design: str, largest: Values) -> str:
    """Return the strategies of a design, given its largest measured cell."""
    store = STORE.format(growth=growth(largest))
    return {
        "alone": INDEPENDENT,
        "hub": HUB,
        "hub_memory": f'{HUB}\nlearning.hub_memory.look_up = "0 s"',
        "store": f"{INDEPENDENT}\n{store}",
        "redis": f"{INDEPENDENT}\n{store}",
        "routing": f"{INDEPENDENT}\n{ROUTING}",
    }[design]


def costs_ms(design: str, values: Values, growth_ratio: float) -> dict[str, float]:
    """Divide the CPU time of one cell among the scenario's keys. A process spends the same on each message."""
    hosts, server = values["hosts_cpu_ms_per_task"], values["server_cpu_ms_per_task"]
    search, result = values["search_cpu_ms_per_task"], values["result_cpu_ms_per_task"]
    message_count = values["messages_per_task"]
    if design == "alone" or message_count == 0:
        return {"agent.step_cpu": hosts}
    if design == "routing":
        each = (hosts - search) / (2 * message_count)
        look_up = search / BAND_COUNT
        return {
            "agent.send": each,
            "agent.handle": each,
            "topology.learning.outcome_routing.look_up": look_up,
        }
    agent, each = hosts / message_count, (server - search - result) / message_count
    costs = {"agent.send": agent, "agent.handle": agent}
    if design.startswith("hub"):
        hub = "topology.coordination.hub"
        return costs | {f"{hub}.result": each + result, f"{hub}.instruction": each}
    sizes = np.linspace(0, solved_count(values), 1000)
    factor = np.maximum(0, 1 + growth_ratio * (np.log2(1 + sizes) - STATED_SIZE_LOG2)).mean()
    store = "topology.learning.shared_store"
    return costs | {f"{store}.handle": each, f"{store}.send": each, f"{store}.query": search / factor}


def growth(values: Values) -> float:
    """Return the `growth` of a store that scans its outcomes, or 0 if no scan was timed.

    A scan's time is linear in the outcomes, but `growth` is logarithmic. The logarithm that touches the line at the
    store's mean size is zero at that size divided by e.
    """
    zero_size = max(1, solved_count(values) / 2 / math.e)
    return 1 / max(1, STATED_SIZE_LOG2 - math.log2(zero_size)) if values["search_cpu_ms_per_task"] else 0


def solved_count(values: Values) -> float:
    """Return the number of outcomes at the end of a run."""
    return values["tasks"] * (1 - values["reuse_ratio"])


def hub_scans_ms(
    cells: dict[int, Values], sizes: list[int], task_count: float, beyond: str
) -> dict[int, float]:
    """Return the mean time of a hub's scan at every size, because `hub_memory` has no `growth`.

    Each agent's first query finds an empty memory, so the mean size is proportional to (1 - agents / tasks) squared.
    """

    def fullness(count: int, of_count: float) -> float:
        return max(1 - count / of_count, 0.01) ** 2

    counts = list(cells)
    full = [one["search_cpu_ms_per_task"] / fullness(count, one["tasks"]) for count, one in cells.items()]
    slope = np.polyfit(np.log(counts), np.log(full), 1)[0] if len(counts) > 1 else 0
    slope = min(slope, 0) if beyond == "optimistic" else max(slope, 0)
    within = np.exp(np.interp(np.log(sizes), np.log(counts), np.log(full)))
    return {
        count: cpu_ms * max(1, count / counts[-1]) ** slope * fullness(count, task_count)
        for count, cpu_ms in zip(sizes, within, strict=True)
    }
