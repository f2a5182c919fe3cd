#!/usr/bin/env python3
"""Plants one known cause in each of some random systems, and counts how often the row Why names it."""

import argparse
import json
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

from command import ceiling
from planted_causes import Planted, system
from seeds import seed_list

NAMED_RATIO_MIN = 0.9
WRONG_RATIO_MAX = 0.02

# By planted cause: the causes in JSON that name it.
NAMES = {
    "random assignment": {"idle_agents"},
    "retries": {"failed_attempts"},
    "short lease": {"duplicates"},
    "held lock": {"waiting_while_holding", "queue"},
    "burst": {"burst"},
    "hot shard": {"imbalance"},
    "rare wait": {"queue"},
    "write conflicts": {"conflicts"},
    "quota losses": {"rejections"},
}


def notes(planted: Planted) -> dict[str, Any]:
    """Return the notes of the answer, by their kinds."""
    with tempfile.TemporaryDirectory() as directory:
        for name, text in {"scenario.toml": planted.scenario, **planted.files}.items():
            Path(directory, name).write_text(text)
        options = ["--jobs", "1", "--quiet", "--format", "json"]
        output = ceiling(planted.command, "scenario.toml", *options, directory=directory)
    return {note["kind"]: note for note in json.loads(output.stdout)["answers"][0]["notes"]}


def outcome(planted: Planted, why: dict[str, Any] | None) -> str:
    """Return `named`, `wrong` or `unnamed`. A sum over a held lock names that lock."""
    if why is None:
        return "unnamed"
    cause = why["values"]["cause"]
    if cause in (None, "unknown"):
        is_in_sum = planted.cause == "held lock" and why["values"]["resource"] == planted.culprit
        return "named" if is_in_sum else "unnamed"
    return "named" if cause in NAMES[planted.cause] and planted.culprit in why["text"] else "wrong"


def main() -> int:
    """Print each miss and the counts, and fail if too few causes are named."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_list, default="1-100")
    parser.add_argument("--verbose", action="store_true", help="also print the causes that are named")
    arguments = parser.parse_args()
    counts: Counter[str] = Counter()
    for seed in arguments.seeds:
        planted = system(seed)
        stated = notes(planted)
        result = outcome(planted, stated.get("why"))
        counts.update([result, *(["with a fix"] if "fix" in stated else [])])
        if result != "named" or arguments.verbose:
            texts = [stated[kind]["text"] for kind in ("why", "fix") if kind in stated]
            print(f"{seed}, {planted.cause} {planted.culprit}: {result}.", *texts, flush=True)
    print(", ".join(f"{counts[name]} {name}" for name in ("named", "wrong", "unnamed", "with a fix")))
    count = len(arguments.seeds)
    return int(counts["named"] < NAMED_RATIO_MIN * count or counts["wrong"] > WRONG_RATIO_MAX * count)


if __name__ == "__main__":
    sys.exit(main())
