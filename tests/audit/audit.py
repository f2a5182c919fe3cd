#!/usr/bin/env python3
"""Checks the answers of the binary in $CEILING on random scenarios. Exits with 1 if over 1 % violate a law."""

from __future__ import annotations

import argparse
import os
import random
import runpy
import shutil
import sys
from collections import Counter
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import features
import features_of_failures
import features_of_limits
import features_of_pools
import features_of_templates
import features_of_tenants
from case import Case, Law, UntestedError, Violation
from draft import Draft, Feature, compose
from laws_of_arithmetic import fixes, protections, sums
from laws_of_ceilings import agree, defaults, edge, next_limit, ranges, run_length, saturation
from laws_of_changes import effect, monotony, twins
from laws_of_choices import choices, growth
from laws_of_imports import recordings, tables
from laws_of_lengths import durations, logs
from laws_of_notes import needs, notes, ranges_of_cost, short_form
from laws_of_rankings import rankings, sweeps
from laws_of_recovery import recovery
from laws_of_requirements import requirements
from product import BrokenError, Product, RefusedError

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

RATE_MAX = 0.01
BASIC_LAWS = (edge, agree, saturation, next_limit, ranges, defaults, run_length, twins, monotony, effect)
WIDER_LAWS = (recovery, rankings, sweeps, needs, notes, ranges_of_cost, short_form, recordings, tables)
FURTHER_LAWS = (durations, logs, sums, fixes, protections, choices, growth, requirements)
LAWS: dict[str, Law] = {law.__name__: law for law in (*BASIC_LAWS, *WIDER_LAWS, *FURTHER_LAWS)}


def features_among(values: Iterable[object]) -> list[Feature]:
    return [value for value in values if isinstance(value, Feature)]


def wider_features() -> list[Feature]:
    modules = (
        features_of_templates,
        features_of_failures,
        features_of_limits,
        features_of_tenants,
        features_of_pools,
    )
    return features_among(value for module in modules for value in vars(module).values())


def draw(seed: int, product: Product, own: Sequence[Feature], added: Sequence[Feature]) -> Draft:
    """The first valid scenario of a seed."""
    rng = random.Random(seed)
    while True:
        if draft := compose(rng, [*own, *added], added):
            with suppress(RefusedError):
                product.check(draft.scenario)
                return draft


def violations(law: Law, case: Case) -> dict[str, Violation]:
    """The first violation of each kind."""
    found: dict[str, Violation] = {}
    try:
        for violation in law(case):
            found.setdefault(violation.kind, violation)
    except BrokenError as error:
        found["no answer"] = Violation("no answer", str(error))
    except RefusedError:
        pass  # A variant is invalid, such as fewer agents than there are roles.
    return found


def confirmed(law: Law, case: Case) -> list[Violation]:
    """The violations that recur with other seeds and four times the runs."""
    suspects = violations(law, case)
    with suppress(UntestedError):
        again = violations(law, replace(case, is_repeat=True)) if suspects else {}
        return [violation for kind, violation in again.items() if kind in suspects]
    return []


def seed_range(text: str) -> range:
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def binary_or_exit(parser: argparse.ArgumentParser) -> str:
    """The binary, which from now on fails on a number that contradicts its runs."""
    os.environ["CEILING_STRICT"] = "1"
    binary = shutil.which(os.environ.get("CEILING", "")) or parser.error(
        "set CEILING to the path of the binary"
    )
    return str(Path(binary).resolve())


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_range, default="1-100", metavar="A-B", help="default: 1-100")
    parser.add_argument("--laws", nargs="+", choices=LAWS, metavar="LAW", help=", ".join(LAWS))
    parser.add_argument("--basic", action="store_true", help="use only features.py, and the first ten laws")
    parser.add_argument(
        "--features", type=Path, metavar="FILE", help="add these features; each scenario has at least one"
    )
    parser.add_argument("--keep", type=Path, metavar="DIR", help="save the failing scenarios here")
    arguments = parser.parse_args()
    arguments.laws = arguments.laws or list(LAWS)[: len(BASIC_LAWS) if arguments.basic else None]
    arguments.binary = binary_or_exit(parser)
    return arguments


def main() -> int:
    arguments = parse_arguments()
    own, added = features_among(vars(features).values()), [] if arguments.basic else wider_features()
    if arguments.features:
        own, added = own + added, features_among(runpy.run_path(str(arguments.features)).values())
    tried: Counter[str] = Counter()
    violated: Counter[str] = Counter()
    failed_count = 0
    for seed in arguments.seeds:
        product = Product(arguments.binary)
        draft = draw(seed, product, own, [one for one in added if one not in own])
        case, lines = Case(product, draft, draft.scenario), []
        for name in arguments.laws:
            with suppress(UntestedError):
                found = confirmed(LAWS[name], case)
                tried[name] += 1
                violated[name] += bool(found)
                lines += [f"{name}, {one.kind}: {one.observed}" for one in found]
        if lines:
            failed_count += 1
            print(
                f"seed {seed}: {', '.join([draft.strategy, draft.arrivals, *draft.features])}",
                *lines,
                sep="\n  ",
                flush=True,
            )
        if lines and arguments.keep:
            arguments.keep.mkdir(parents=True, exist_ok=True)
            (arguments.keep / f"seed_{seed}.toml").write_text(
                "".join(f"# {line}\n" for line in lines) + draft.scenario.text()
            )

    count = len(arguments.seeds)
    print(f"\n{'law':<16}{'tried':>6}{'violated':>10}")
    for name in arguments.laws:
        print(f"{name:<16}{tried[name]:>6}{violated[name]:>10}")
    print(f"{sum(os.times()[:4]) / count:.1f} CPU seconds per scenario")
    print(f"{failed_count} of {count} scenarios violate a law: {100 * failed_count / count:.1f} %")
    return int(failed_count > RATE_MAX * count)


if __name__ == "__main__":
    sys.exit(main())
