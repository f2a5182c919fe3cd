"""Compares the forecasts of `ceiling import` with the truths of known systems, and prints a Markdown table.

The reasons for misses go to stderr. known_systems/README.md describes the cases.
"""

import argparse
import gc
import re
import sys
import tempfile
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from pathlib import Path

from command import binary
from known_systems import blind_systems, design_systems, outcome_table, real_cases, synthetic_cases
from known_systems.outcome import Outcome

CASES = ("given", "found", "overloaded", "quiet")
COVERAGE_SYSTEMS = ("react", "supervisor", "quota_tpm")
MIN_COVERAGE_RATIO = 0.9
DOCUMENT = Path(__file__).parent / "known_systems" / "README.md"
MARKED_TEXT = re.compile(r"(?<=<!-- forecasts -->).*?(?=<!-- /forecasts -->)", re.DOTALL)

SYSTEMS = {system.name: system for system in (*design_systems.SYSTEMS, *blind_systems.SYSTEMS)}
RECORDINGS = {recording.name: recording for recording in real_cases.RECORDINGS}
BLIND_NAMES = {system.name for system in blind_systems.SYSTEMS} | {
    recording.name for recording in real_cases.RECORDINGS if recording.is_blind
}
GROUPS = {
    "design": [system.name for system in design_systems.SYSTEMS],
    "real": [name for name in RECORDINGS if name not in BLIND_NAMES],
    "blind": sorted(BLIND_NAMES),
}


def main() -> int:
    """Print the table, and return the exit code."""
    options = parse_arguments()
    binary()  # exits before any recording if the command is missing
    seeds = range(1, (options.coverage or options.seeds) + 1)
    trials = [(name, seed) for name in SYSTEMS if name in options.only for seed in seeds]
    trials += [(name, 0) for name in RECORDINGS if name in options.only]
    # Without cycle collection, recording is much faster. `evaluate` collects after each trial.
    with ProcessPoolExecutor(options.jobs, initializer=gc.disable) as pool:
        outcomes = [outcome for result in pool.map(partial(evaluate, options), trials) for outcome in result]
    if not outcomes:
        print("error: the selected systems have none of the selected cases", file=sys.stderr)
        return 2

    for outcome in outcomes:
        seed = f", seed {outcome.seed}" if outcome.seed else ""
        for miss in outcome.misses:
            print(f"miss: {outcome.system}, {outcome.case}{seed}: {miss}", file=sys.stderr)
    table = outcome_table.table(outcomes, BLIND_NAMES)
    print(table, end="")
    if options.write:
        DOCUMENT.write_text(MARKED_TEXT.sub(lambda _: f"\n{table}", DOCUMENT.read_text("utf-8")), "utf-8")

    enforced = [outcome for outcome in outcomes if outcome.system not in BLIND_NAMES]
    has_failed = any(outcome.misses for outcome in enforced)
    if options.coverage:
        for group in outcome_table.grouped(enforced):
            held_count = sum(bool(outcome.interval_holds) for outcome in group)
            if held_count < MIN_COVERAGE_RATIO * len(group):
                print(
                    f"miss: {group[0].system}: the interval held in {held_count} of {len(group)}",
                    file=sys.stderr,
                )
                has_failed = True
    return int(options.check and has_failed)


def parse_arguments() -> argparse.Namespace:
    """Read the command line, and expand `only` and `cases` to lists of names."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--seeds", type=positive, default=5, help="seeds for each synthetic system (default: 5)"
    )
    parser.add_argument("--jobs", type=positive, default=2, help="processes (default: 2)")
    parser.add_argument(
        "--only", nargs="+", metavar="NAME,...", help=f"systems, or groups: {', '.join(GROUPS)}"
    )
    parser.add_argument("--cases", nargs="+", metavar="CASE,...", help=", ".join(CASES))
    parser.add_argument(
        "--cache", type=absolute_path, metavar="DIR", help="reuse the recordings in this directory"
    )
    parser.add_argument(
        "--keep", type=absolute_path, metavar="DIR", help="write scenarios and logs to this directory"
    )
    parser.add_argument("--write", action="store_true", help="replace the table in known_systems/README.md")
    parser.add_argument(
        "--check", action="store_true", help="exit with 1 after a miss, except of a blind system"
    )
    parser.add_argument(
        "--coverage", type=positive, metavar="SEEDS", help="only count how often the interval holds"
    )
    options = parser.parse_args()

    if options.write and (options.only or options.cases or options.coverage):
        parser.error("--write needs the whole table: remove --only, --cases and --coverage")
    if options.write and not MARKED_TEXT.search(DOCUMENT.read_text("utf-8")):
        parser.error(f"{DOCUMENT} lacks the markers <!-- forecasts --> and <!-- /forecasts -->")
    all_names = [*SYSTEMS, *RECORDINGS]
    names = ",".join(options.only or (COVERAGE_SYSTEMS if options.coverage else all_names)).split(",")
    cases = ",".join(options.cases or CASES).split(",")
    for selected, known in ((names, [*GROUPS, *all_names]), (cases, list(CASES))):
        if unknown := sorted(set(selected) - set(known)):
            parser.error(f"unknown name {unknown[0]!r}; choose from {', '.join(known)}")
    options.only = [member for name in names for member in GROUPS.get(name, [name])]
    options.cases = ["coverage"] if options.coverage else [case for case in CASES if case in cases]
    return options


def absolute_path(text: str) -> Path:
    """Parse a path, so that it stays valid in another working directory."""
    return Path(text).resolve()


def positive(text: str) -> int:
    """Parse a positive integer."""
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def evaluate(options: argparse.Namespace, trial: tuple[str, int]) -> list[Outcome]:
    """Judge the cases of one recording, or of one system with one seed."""
    name, seed = trial
    with tempfile.TemporaryDirectory() as temporary:
        parent = options.keep or Path(temporary)
        if name in RECORDINGS:
            return real_cases.evaluate(RECORDINGS[name], options.cases, directory=parent / name)
        outcomes = synthetic_cases.evaluate(
            SYSTEMS[name],
            seed,
            options.cases,
            directory=parent / f"{name}_{seed}",
            cache=options.cache,
        )
    gc.collect()
    return outcomes


if __name__ == "__main__":
    sys.exit(main())
