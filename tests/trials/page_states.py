"""Checks that `ceiling run` gives each design a ceiling in random states of the page's form.

With `--confirm`, it also simulates each estimate: the bottleneck must then be within 3 % of its
requirement, or below it if the estimate is a lower bound.
"""

from __future__ import annotations

import argparse
import json
import math
import random
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

from command import ceiling
from seeds import seed_list

EXAMPLE = Path(__file__).resolve().parents[2] / "web/example.toml"
WITH_DATABASE = ["langgraph_postgres", "langgraph_agent_postgres", "temporal"]
FRAMEWORKS = [*WITH_DATABASE, "langgraph", "autogen", "crewai", "openai_agents"]
QUERIES = ["factual_questions", "assistant", "support_desk", "search_log"]
SHARINGS = [
    "",
    "learning.shared_store = {}",
    'learning.outcome_routing = { route = "topic", mode = "pull" }',
]
LEVEL = 0.8
TOLERANCE = 0.03
CONFIRMING_TASK_COUNT = 40_000


def state(seed: int) -> str:
    """Return the text that the form writes for random values within the ranges of its sliders."""
    draw = random.Random(seed)
    framework = draw.choice(FRAMEWORKS)
    calls, call_s, pause_s = (
        draw.choice(values) for values in ([1, 2, 4, 12], [1, 3, 8, 20], [1, 5, 20, 90])
    )
    warm_up_s = 60 * max(2, math.ceil(3 * (calls * call_s + pause_s) / 60))
    changes = {
        "agents = [500]": f"agents = [{draw.choice([10, 40, 150, 500, 2000])}]",
        '"300 s"': f'"{2.5 * warm_up_s} s"',
        '"120 s"': f'"{warm_up_s} s"',
        '"20 s"': f'"{pause_s} s"',
        '"3 s"': f'"{call_s} s"',
        "count = 4": f"count = {calls}",
        "langgraph_postgres": framework,
        "support_desk": draw.choice(QUERIES),
    }
    text = EXAMPLE.read_text().split("[[topology]]")[0]
    for old, new in changes.items():
        text = text.replace(old, "\0" + new.replace(" ", "\0 "))
    text = text.replace("\0", "")
    if quota := draw.choice([0, 0, 600, 5000, 50_000]):
        text += f"[provider]\nrequests_per_minute = {quota}\n"
    has_hubs = [draw.choice([True, True, False]) for _ in range(2)]
    if not all(has_hubs):
        text += f"[hosts]\ncores = {draw.choice([1, 4, 16])}\n"
    for index, has_hub in enumerate(has_hubs):
        hub = f"hub.cores = {draw.choice([1, 2, 8, 32])}" if has_hub else "independent = {}"
        text += f'[[topology]]\nname = "d{index}"\ncoordination.{hub}\n{draw.choice(SHARINGS)}\n'
        if framework in WITH_DATABASE:
            text += f"database.cores = {draw.choice([1, 4, 16])}\n"
    return text


def run(directory: Path, *options: str) -> dict[str, Any]:
    """Return the JSON of a run."""
    done = ceiling("run", "state.toml", "--jobs=1", "--format=json", *options, directory=directory)
    result: dict[str, Any] = json.loads(done.stdout)
    return result


def error_of(estimate: dict[str, Any], topology: str, directory: Path, text: str) -> float:
    """Return by which fraction the utilization at the estimate exceeds its requirement."""
    window_s = float(text.split('duration = "')[1].split(maxsplit=1)[0]) * 0.6
    count = min(30, math.ceil(CONFIRMING_TASK_COUNT / (estimate["throughput_hz"] * window_s)))
    options = [f"--topology={topology}", f"--agents={int(estimate['agents'])}", f"--replicates={count}"]
    (answer,) = run(directory, *options, "--set=ceiling.events_max=1")["answers"]
    return float(answer["bottleneck"]["utilization"]) / LEVEL - 1


def main() -> None:
    """Print what each design gets, and fail if one has no ceiling or a wrong estimate."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=seed_list, default="1-50")
    parser.add_argument("--confirm", type=float, default=0, metavar="HZ", help="up to this throughput")
    options = parser.parse_args()
    kinds: Counter[str] = Counter()
    for seed in options.seeds:
        with tempfile.TemporaryDirectory() as scratch:
            directory, text = Path(scratch), state(seed)
            (directory / "state.toml").write_text(text)
            for answer in run(directory)["answers"]:
                estimate, error = answer["estimated_ceiling"], None
                kind = "searched" if answer["ceiling"] else "FAILED: none"
                if estimate:
                    kind = "lower bound" if estimate["is_lower_bound"] else "estimate"
                if estimate and estimate["throughput_hz"] <= options.confirm:
                    error = error_of(estimate, answer["topology"], directory, text)
                    if error > TOLERANCE or (error < -TOLERANCE and kind == "estimate"):
                        kind = f"FAILED: {kind}"
                kinds[kind] += 1
                value = estimate["agents"] if estimate else answer["ceiling"] or 0
                measured = "" if error is None else f", utilization {error:+.1%}"
                print(f"seed {seed} {answer['topology']}: {kind} {value:.0f}{measured}", flush=True)
    print(dict(kinds))
    sys.exit(any(kind.startswith("FAILED") for kind in kinds))


if __name__ == "__main__":
    main()
