"""Measures a real swarm, simulates it with `ceiling`, and prints both. See README.md in this directory."""

from __future__ import annotations

import argparse
import math
import os
import shutil
import signal
import sys
from itertools import product
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import TYPE_CHECKING, Any

import embedded
import rows
from comparison import print_table, print_verdict
from designs import DESIGNS, Setup
from errors import SwarmError
from measure import measure
from saturation import saturate
from simulate import Simulator
from steady import SteadySwarm

if TYPE_CHECKING:
    from collections.abc import Callable

MISSED, FAILED, INTERRUPTED = 1, 2, 130


def main() -> int:
    """Run a command, and return the exit code."""
    options = parser().parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    command = [options.ceiling] if options.ceiling else [sys.executable, "-m", "ceiling"]
    try:
        with TemporaryDirectory(prefix="swarm-") as directory:
            simulator = Simulator(command, Path(directory))
            simulator.call("--version")
            if options.out:
                options.out.mkdir(parents=True, exist_ok=True)
            return 0 if options.command(options, simulator) else MISSED
    except BrokenPipeError:
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 0
    except (SwarmError, OSError) as error:
        print(f"error: {error}", file=sys.stderr)
        return FAILED
    except KeyboardInterrupt:
        return INTERRUPTED


def run(options: argparse.Namespace, simulator: Simulator) -> bool:
    """Measure a real swarm, simulate it, and print both."""
    if "redis" in options.designs and not shutil.which("redis-server"):
        raise SwarmError(
            "the design `redis` needs redis-server; install it, or omit the design from --designs"
        )
    queries = embedded.load(options.queries, options.tasks, dict(options.column))
    if max(options.agents) > len(queries):
        raise SwarmError(
            f"{max(options.agents):,} agents need as many queries, but there are {len(queries):,}"
        )
    fitted, measured = simulator.fit(queries), []
    for seed, count, design in product(range(1, options.repeats + 1), options.agents, options.designs):
        print(f"measuring {design} with {count:,} agents, seed {seed}", file=sys.stderr)
        setup = Setup(design, count, options.step, options.cosine, options.hosts)
        measured.append(rows.Row(options.queries, design, measure(setup, queries, seed)))
        if options.out:
            rows.write(options.out / "measured.csv", measured)
    options.costs_up_to = max(options.costs_up_to, min(options.agents))
    compare(measured, measured, fitted, options, simulator)
    return True


def forecast(options: argparse.Namespace, simulator: Simulator) -> bool:
    """Forecast the larger swarms in a table of measurements from its smaller ones, and judge the forecast."""
    table = [row for path in options.table for row in rows.read(path)]
    if all(row.values["agents"] <= options.costs_up_to for row in table):
        raise SwarmError(f"no run has more than {options.costs_up_to:,} agents; lower --costs-up-to")
    miss_count = 0
    for series in rows.series(table):
        name, count = series[0].queries, int(series[0].values["tasks"])
        queries = embedded.load(name, count, dict(options.column), options.data)
        if not embedded.are_labeled([query.labels for query in queries]):
            for row in series:
                row.values.update(dict.fromkeys(rows.JUDGED, math.nan))
        miss_count += compare(series, table, simulator.fit(queries), options, simulator)
    return miss_count == 0


def compare(
    series: list[rows.Row],
    table: list[rows.Row],
    queries: str,
    options: argparse.Namespace,
    simulator: Simulator,
) -> int:
    """Simulate the runs of `series` from the costs of its small ones, print both, and return the number of misses."""
    real, limit = rows.medians(series), options.costs_up_to
    small = []
    for design in dict.fromkeys(design for design, _ in real):
        own, others = (
            [row for row in source if row.design == design and row.values["agents"] <= limit]
            for source in (series, table)
        )
        if not others:
            raise SwarmError(f"no run of `{design}` has at most {limit:,} agents; raise --costs-up-to")
        # Without a small run on these queries, the costs are those on other queries.
        small += own or others
    name, settings = series[0].queries, rows.DEFAULTS | series[0].values
    sizes = sorted({count for _, count in real})
    text, simulated = simulator.forecast(rows.medians(small), sizes, settings, queries)
    if options.out:
        (options.out / f"{Path(name).name.partition('.')[0]}.toml").write_text(text, encoding="utf-8")
    print(f"{name}: {settings['tasks']:,.0f} queries, with costs from runs of at most {limit:,} agents\n")
    print_table(real, simulated)
    beyond = {cell: values for cell, values in real.items() if cell[1] > limit}
    print(f"\nLargest errors{f' with more than {limit:,} agents' if beyond else ''}:")
    miss_count = print_verdict(beyond or real, simulated)
    print(f"Values outside their tolerance: {miss_count}\n", flush=True)
    return miss_count


def saturation(options: argparse.Namespace, simulator: Simulator) -> bool:
    """Saturate a real hub, and forecast its ceiling from a run at a quarter of it."""
    setup = Setup("hub", 4, options.step, 1, options.hosts, options.history)
    return saturate(setup, options.repeats, simulator)


def steady(options: argparse.Namespace, simulator: Simulator) -> bool:
    """Forecast the latency of steady swarms from 100 saturated agents, and then measure it."""
    setup = Setup("hub", 1, options.step, options.cosine, options.hosts)
    queries = embedded.load(options.queries, None, dict(options.column))
    swarm = SteadySwarm(setup, Path(options.queries).name, queries, options.repeats)
    return swarm.compare(sorted(set(options.agents)), simulator, options.out or simulator.directory)


def parser() -> argparse.ArgumentParser:
    """Describe the commands."""
    top = argparse.ArgumentParser(prog="swarm", description=__doc__)
    top.set_defaults(out=None)
    commands = top.add_subparsers(required=True, metavar="{steady,run,forecast,saturate}")
    long, live, recorded, hub = (
        commands.add_parser(name, help=command.__doc__, description=command.__doc__)
        for name, command in (
            ("steady", steady),
            ("run", run),
            ("forecast", forecast),
            ("saturate", saturation),
        )
    )
    long.set_defaults(command=steady)
    live.set_defaults(command=run)
    recorded.set_defaults(command=forecast)
    hub.set_defaults(command=saturation)

    def add(parsers: list[argparse.ArgumentParser], flag: str, meaning: str, **settings: Any) -> None:  # noqa: ANN401
        default = " (default: %(default)s)" if settings.get("default") else ""
        for one in parsers:
            one.add_argument(flag, help=meaning + default, **settings)

    count, seconds, both = number(int, 1, 1_000_000), number(float, 0.001, 600), [live, recorded]
    add([recorded], "table", "CSV files with measurements", type=Path, nargs="+")
    add([recorded], "--data", "the directory with the table's queries", type=Path, default=".")
    add([long, live], "--queries", "a table of embedded queries", default=embedded.GENERATED, metavar="FILE")
    add([live], "--tasks", "use a random sample of the queries", type=number(int, 50, 1_000_000))
    add([live], "--agents", "numbers of agents", type=count, nargs="+", default=[30, 100, 300], metavar="N")
    add([live], "--designs", "designs to run", choices=DESIGNS, nargs="+", default=list(DESIGNS))
    add(
        [long, live],
        "--cosine",
        "minimum similarity for a reuse",
        type=number(float, 0.75, 0.95),
        default=0.85,
    )
    add([long, live], "--step", "mean seconds to solve a query", type=seconds, default=1.0)
    add([live], "--repeats", "runs of each design and size", type=count, default=1)
    add([long], "--agents", "numbers of agents", type=count, nargs="+", default=[1000, 3000], metavar="N")
    add([long], "--repeats", "runs of each design and size", type=count, default=5)
    add([hub], "--step", "mean seconds to solve a query", type=seconds, default=0.5)
    add([hub], "--repeats", "pairs of runs", type=count, default=5)
    add([hub], "--history", "messages that the hub serializes for each result", type=count, default=1000)
    add([long, live, hub], "--hosts", "processes that run agents", type=number(int, 1, 64), default=4)
    add([long, *both], "--column", "embedding=NAME or label=NAME", type=column, action="append", default=[])
    add(both, "--costs-up-to", "use the CPU costs of at most N agents", type=count, default=100, metavar="N")
    add([long, *both], "--out", "write the scenario and new measurements to DIR", type=Path, metavar="DIR")
    add(
        [long, *both, hub],
        "--ceiling",
        "the simulator to use instead of the Python package's",
        metavar="PATH",
    )
    return top


def number(kind: Callable[[str], float], lowest: float, highest: float) -> Callable[[str], float]:
    """Return a parser of the numbers in a range."""

    def parse(text: str) -> float:
        try:
            value = kind(text)
        except ValueError:
            value = math.nan
        if not lowest <= value <= highest:
            noun = "an integer" if kind is int else "a number"
            raise argparse.ArgumentTypeError(f"`{text}` is not {noun} from {lowest:,} to {highest:,}")
        return value

    return parse


def column(text: str) -> tuple[str, str]:
    """Parse the value of `--column`."""
    known, equals, name = text.partition("=")
    if known not in embedded.NAMES or not equals:
        raise argparse.ArgumentTypeError(f"`{text}` is neither embedding=NAME nor label=NAME")
    return known, name


if __name__ == "__main__":
    sys.exit(main())
