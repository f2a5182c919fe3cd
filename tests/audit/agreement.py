#!/usr/bin/env python3
"""Asks `run`, `find` and `plan` of the binary in $CEILING about one load. Exits with 1 if their answers differ."""

from __future__ import annotations

import argparse
import json
import math
import os
import re
import subprocess
import sys
import tempfile
import tomllib
from concurrent.futures import ThreadPoolExecutor
from enum import Enum, auto
from functools import partial
from itertools import permutations
from pathlib import Path
from typing import TYPE_CHECKING

import features
from audit import binary_or_exit, draw, features_among, seed_range, wider_features
from keys_of_templates import audited_templates
from product import ANSWER_CODES, INVALID_CODE, JSON_OPTIONS, Product
from scenario import Scenario
from stated import check_kinds, of_kind, value

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from product import Json

USAGE_CODE = 2
SECONDS_MAX = 1800

DEADLINE = "1 h"
"""That of a backlog without one, because `find` needs it."""

ESTIMATE_MARGIN = 0.12
"""The error that the law `edge` allows a stated load. An estimate has no interval of its own."""


class Need(Enum):
    """What a command must have observed to make a note."""

    SEARCH = auto()
    GRID = auto()
    NO_GRID = auto()
    TARGET = auto()
    LOAD = auto()


SEARCH, GRID, NO_GRID, TARGET, LOAD = Need

COMMANDS = {GRID: ("run",), NO_GRID: ("find", "plan"), TARGET: ("plan",), LOAD: ("run", "plan")}
"""The commands that meet each need but a search. `find` examines its ceiling more closely than the stated load."""

NEEDS: dict[str, tuple[Need, str]] = {
    "too_few": (SEARCH, "it is about a smaller team than the needed one"),
    "unknown_cause": (SEARCH, "a plateau lies between two loads"),
    "peak": (SEARCH, "a peak lies between other loads"),
    "approximate_peak": (SEARCH, "it qualifies a peak"),
    "thrashing": (SEARCH, "it is about a load beyond the ceiling"),
    "blind_router": (SEARCH, "it states the cache hits at the ceiling"),
    "quota_of_backlog": (SEARCH, "it is about the needed agent count"),
    "next_limit": (SEARCH, "it is the one after the ceiling"),
    "deciding_defaults": (SEARCH, "a default decides if it moves the ceiling"),
    "ranged_keys": (SEARCH, "the range is that of the ceiling"),
    "ranged_presets": (SEARCH, "the range is that of the ceiling"),
    "range_of_cost_and_time": (SEARCH, "the range of the ceiling replaces that of the latency"),
    "opposite_verdict": (GRID, "the range of a ceiling shows where the verdict changes"),
    "cost": (SEARCH, "it is the cost at the ceiling, unless the load holds"),
    "why": (LOAD, "a load without a limit in use, or with a deadlock, has no arithmetic"),
    "fix": (LOAD, "a gap is that of the ceiling"),
    "recovery": (LOAD, "the stall is tested at the load that the answer starts with"),
    "after_collapse": (LOAD, "it continues the test of recovery"),
    "cure_options": (LOAD, "it continues the test of recovery"),
    "extrapolated_server": (LOAD, "the distance from the measured load is that of the runs"),
    "speedup": (GRID, "it compares two agent counts"),
    "further_speedup": (GRID, "it compares two agent counts"),
    "time_use": (GRID, "it is about the listed agent count that the speed-up names"),
    "fails_with_more": (GRID, "it is about the next agent count"),
    "after_faults_at": (GRID, "it names a combination of a sweep"),
    "swept_preset": (GRID, "it is about a sweep"),
    "ranking_of_sweep": (GRID, "it counts the cases of a sweep"),
    "unseen_collapse": (GRID, "it says that no search has looked for a collapse"),
    "saving_details": (GRID, "a saving compares the paired runs of two topologies"),
    "rest_of_verdict": (GRID, "it has the verdict of a line that starts with a saving"),
    "saving_needs_run": (NO_GRID, "it says that only a grid shows the saving"),
    "change": (TARGET, "a change is sought to reach the target"),
    "insufficient_changes": (TARGET, "these changes miss the target"),
    "no_change": (TARGET, "it says why the target gets no change"),
    "failed_requirement": (TARGET, "the requirement fails at the target"),
    "bill_of_plan": (TARGET, "it compares the bills before and after a change"),
    "unused_core_price": (TARGET, "only a plan has a price of cores"),
    "needed_quotas": (TARGET, "the quotas are those for the target"),
    "needs_of_target": (TARGET, "the needs are those of the target"),
    "too_close": (TARGET, "the target lies within the interval of the ceiling"),
    "extrapolated_cpu": (TARGET, "the target lies beyond the measured loads"),
    "assumed_count": (TARGET, "only a target is relative to today's agents"),
    "no_prices": (TARGET, "the cost at the target is always asked for"),
    "next_step": (TARGET, "it names what would settle the verdict on the target"),
}
"""The kinds of notes that need a search, a grid or a target, with the reason. Only those commands must agree."""

CAVEATS = {
    "overloaded",
    "outage",
    "after_faults",
    "fault_assumption",
    "false_deaths",
    "unjudged",
    "no_deadlock_seen",
    "never_restored",
    "rejected",
    "fallbacks",
    "skipped_subagents",
    "dropped_messages",
    "cut_cascades",
    "lease",
    "sustained_posts",
    "own_limits",
    "beyond_measured",
    "queued_subagents",
    "unordered_retries",
    "ignored_feature",
    "imported",
}
"""The kinds that `find` also states at its ceiling. Its `caveats` have only those at the load."""


def differences(answers: dict[str, Json]) -> Iterator[str]:
    """What differs between the answers of some commands about one topology."""
    same_search = of_same_variable(answers)
    if len({one["verdict"] for one in answers.values()}) > 1:
        yield stated("verdict", {command: one["verdict"] for command, one in answers.items()})
    yield from of_ceilings(same_search)
    yield from of_bottlenecks("bottleneck", answers)
    with_ceiling = {command: one for command, one in same_search.items() if one["ceiling"] is not None}
    yield from of_bottlenecks("bottleneck_at_ceiling", with_ceiling)
    yield from of_fixes(answers)
    yield from of_notes(answers)


def stated(subject: str, values: Mapping[str, object]) -> str:
    return f"the {subject} is " + ", ".join(f"{own} in `{command}`" for command, own in values.items())


def of_same_variable(answers: dict[str, Json]) -> dict[str, Json]:
    """The answers whose ceiling has the unit of `find`. For a fixed load, it sizes the agents and `plan` the rate."""
    find = answers["find"]
    return {
        command: one
        for command, one in answers.items()
        if one["is_needed"] == find["is_needed"] and math.isclose(one["load"] or 0, find["load"] or 0)
    }


def of_ceilings(answers: dict[str, Json]) -> Iterator[str]:
    intervals = {command: interval(one) for command, one in answers.items()}
    if max(lower for lower, _ in intervals.values()) > min(upper for _, upper in intervals.values()):
        texts = {command: f"{lower:.4g} to {upper:.4g}" for command, (lower, upper) in intervals.items()}
        yield stated("ceiling", texts)
    run = answers.get("run")
    if run is None:
        return
    lacks_ceiling = run["verdict"] == "no" and not (run["ceiling"] or run["estimated_ceiling"])
    # `run` omits a ceiling that is in doubt, and JSON shows only the doubt at the load.
    if lacks_ceiling and answers["find"]["ceiling"] and has_enough_evidence(run):
        yield f"the ceiling is {answers['find']['ceiling']:.4g} in `find`, but `run` has none"


def has_enough_evidence(answer: Json) -> bool:
    return all(check["holds"] == "yes" for check in answer["checks"] if check["check"] == "enough evidence")


def interval(answer: Json) -> tuple[float, float]:
    """The loads among which an answer puts its ceiling."""
    ceiling, estimate = answer["ceiling"], answer["estimated_ceiling"]
    if ceiling is not None:
        # A ceiling without an interval is a whole number.
        half_width = 1 if answer["half_width"] is None else answer["half_width"]
        return ceiling - half_width, ceiling + half_width
    if estimate:
        upper = math.inf if estimate["is_lower_bound"] else (1 + ESTIMATE_MARGIN) * estimate["agents"]
        return (1 - ESTIMATE_MARGIN) * estimate["agents"], upper
    lower, upper = (answer[key] for key in ("holds_at", "breaks_at")[:: -1 if answer["is_needed"] else 1])
    return lower or 0, upper or math.inf


def of_bottlenecks(field: str, answers: dict[str, Json]) -> Iterator[str]:
    named = {command: resources(one[field]) for command, one in answers.items()}
    pairs = permutations(named.values(), 2)
    if any(one[0] not in other for one, other in pairs if one):
        texts = {command: " and ".join(own) or "none" for command, own in named.items()}
        yield stated(field.replace("_", " "), texts)


def resources(bottleneck: Json | None) -> list[str]:
    """The names of a bottleneck and its ties. Which of several equal instances is the fullest is chance."""
    names = [bottleneck["queue"], *bottleneck["ties"]] if bottleneck else []
    return [re.sub(r" \d+(?= CPU$)", "", name) for name in names]


def of_fixes(answers: dict[str, Json]) -> Iterator[str]:
    """Whether a command has a fix at all is a matter of its notes."""
    fixes = {command: of_kind(one["notes"], "fix") for command, one in answers.items()}
    flags = {command: value(own[0], "flags") for command, own in fixes.items() if own}
    if len(set(flags.values())) > 1:
        yield stated("fix", {command: f"`{own}`" for command, own in flags.items()})


def of_notes(answers: dict[str, Json]) -> Iterator[str]:
    kinds = {
        command: {note["kind"] for note in [*one["notes"], *one["caveats"]]}
        for command, one in answers.items()
    }
    at_ceiling = (kinds["find"] & CAVEATS) - {caveat["kind"] for caveat in answers["find"]["caveats"]}
    for kind in sorted(set().union(*kinds.values())):
        asked = [one for one in able_to_say(kind, answers) if one != "find" or kind not in at_ceiling]
        having = [one for one in asked if kind in kinds[one]]
        if having and (lacking := [one for one in asked if one not in having]):
            yield f"the note {kind} is in `{'`, `'.join(having)}`, but not in `{'`, `'.join(lacking)}`"


def able_to_say(kind: str, answers: dict[str, Json]) -> list[str]:
    """The commands that have observed what a note of this kind needs."""
    if kind not in NEEDS:
        return list(answers)
    need, _ = NEEDS[kind]
    return (
        with_search_of_find(answers) if need is SEARCH else [one for one in answers if one in COMMANDS[need]]
    )


def with_search_of_find(answers: dict[str, Json]) -> list[str]:
    """The commands that have searched what `find` has. For a fixed load, it sizes the agents and `plan` the rate."""
    is_same = {
        "run": answers["run"]["half_width"] is not None,
        "find": True,
        "plan": not answers["find"]["is_needed"],
    }
    return [command for command in answers if is_same[command]]


def disagreements(binary: str, keep: Path | None, subject: str | int) -> list[str]:
    """The disagreements about a template with this name, or the audit's scenario with this seed."""
    name = f"seed_{subject}" if isinstance(subject, int) else subject
    scenario = at_one_load(
        of_seed(binary, subject) if isinstance(subject, int) else of_template(binary, subject)
    )
    outputs = {command: ask(binary, scenario, command) for command in ("run", "find")}
    topologies = topologies_of(outputs["run"])
    outputs |= {f"plan_{one}": ask(binary, scenario, "plan", "--topology", one) for one in topologies}
    lines = [line for topology in topologies for line in about(name, topology, outputs)]
    if lines and keep:
        (keep / name).mkdir(parents=True, exist_ok=True)
        (keep / name / "scenario.toml").write_text("".join(f"# {line}\n" for line in lines) + scenario.text())
        for label, output in outputs.items():
            suffix = "json" if output.returncode in ANSWER_CODES else "txt"
            (keep / name / f"{label}.{suffix}").write_text(output.stdout + output.stderr * (suffix == "txt"))
    return [f"{name}, {line}" for line in lines]


def topologies_of(run: subprocess.CompletedProcess[str]) -> list[str]:
    """The topologies that `run` has answered for. A scenario need not name any."""
    if run.returncode not in ANSWER_CODES:
        raise RuntimeError(f"`run` exits with {run.returncode}: {run.stderr.strip()}")
    return list(dict.fromkeys(answer["topology"] for answer in json.loads(run.stdout)["answers"]))


def about(name: str, topology: str, outputs: dict[str, subprocess.CompletedProcess[str]]) -> list[str]:
    """The disagreements about one topology. Only `plan` may refuse a scenario, such as a backlog."""
    answers: dict[str, Json] = {}
    for command in ("run", "find", "plan"):
        output = outputs[f"plan_{topology}" if command == "plan" else command]
        if command == "plan" and output.returncode in (USAGE_CODE, INVALID_CODE):
            print(
                f"note: {name}, {topology}: `plan` refuses: {output.stderr.splitlines()[0]}", file=sys.stderr
            )
            continue
        if output.returncode not in ANSWER_CODES:
            return [f"{topology}: `{command}` exits with {output.returncode}: {output.stderr.strip()[:200]}"]
        own = [one for one in json.loads(output.stdout)["answers"] if one["topology"] == topology]
        if not own:
            return [f"{topology}: `{command}` has no answer"]
        answers[command] = own[0]
    return [f"{topology}: {line}" for line in differences(answers)]


def ask(binary: str, scenario: Scenario, command: str, *options: str) -> subprocess.CompletedProcess[str]:
    with tempfile.TemporaryDirectory() as directory:
        Path(directory, "scenario.toml").write_text(scenario.text())
        arguments = [binary, command, "scenario.toml", *options, *JSON_OPTIONS]
        return subprocess.run(
            arguments, cwd=directory, capture_output=True, text=True, timeout=SECONDS_MAX, check=False
        )


def of_seed(binary: str, seed: int) -> Scenario:
    return draw(seed, Product(binary), features_among(vars(features).values()), wider_features()).scenario


def of_template(binary: str, name: str) -> Scenario:
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "scenario.toml")
        subprocess.run([binary, "init", "--example", name, str(path)], capture_output=True, check=True)
        return Scenario(tomllib.loads(path.read_text()))


def at_one_load(scenario: Scenario) -> Scenario:
    """The scenario at its middle agent count, without a sweep, and without the checks that may name other loads."""
    counts = scenario.get("agents")
    changes: dict[str, object] = {
        "agents": [counts[len(counts) // 2]],
        "sweep": None,
        "expect": None,
        "claim": None,
    }
    if scenario.get("workload.backlog") and not scenario.get("workload.backlog.deadline"):
        changes["workload.backlog.deadline"] = DEADLINE
    return scenario.changed(changes)


def main() -> int:
    templates = audited_templates()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--seeds", type=seed_range, default=[], metavar="A-B", help="add these scenarios of the audit"
    )
    parser.add_argument(
        "--templates", nargs="*", choices=templates, default=templates, metavar="NAME", help="default: all"
    )
    parser.add_argument("--jobs", type=int, default=os.cpu_count(), metavar="N", help="default: one per core")
    parser.add_argument(
        "--keep", type=Path, metavar="DIR", help="save the disputed scenarios and their outputs here"
    )
    arguments = parser.parse_args()
    binary = binary_or_exit(parser)
    if not (subjects := [*arguments.templates, *arguments.seeds]) or arguments.jobs < 1:
        parser.error("at least one template or seed, and one job, are needed")
    check_kinds({*NEEDS, *CAVEATS})

    counts = []
    with ThreadPoolExecutor(arguments.jobs) as pool:
        for lines in pool.map(partial(disagreements, binary, arguments.keep), subjects):
            counts.append(len(lines))
            for line in lines:
                print(line, flush=True)
    print(f"{sum(counts)} disagreements in {sum(map(bool, counts))} of {len(counts)} scenarios")
    return int(any(counts))


if __name__ == "__main__":
    sys.exit(main())
