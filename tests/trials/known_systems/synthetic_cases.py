"""The cases of a synthetic system. Forecast and truth are the ceiling, which is 80 % of the capacity."""

import hashlib
import os
from collections.abc import Callable, Sequence
from pathlib import Path

from known_systems.imported_scenario import Scenario
from known_systems.outcome import Outcome, importer, is_same_limit
from known_systems.system import CEILING_RATIO, System, Truth

SIMULATOR_SOURCES = ("../simulator/*.py", "system.py", "*_systems.py")


def evaluate(
    system: type[System],
    seed: int,
    cases: Sequence[str],
    *,
    directory: Path,
    cache: Path | None,
) -> list[Outcome]:
    """Record a system with one seed, and judge the forecasts of `cases`."""
    truth = system.truth
    imported = importer(directory, lambda load: recording(system, load, seed, cache or directory))
    outcomes = []
    for case in cases:
        load_name, judge = CASES[case]
        outcome = Outcome(
            system.name, case, CEILING_RATIO * truth.capacity, "users" if truth.cycle_s else "/s", seed
        )
        with outcome.catching_errors():
            judge(outcome, imported(load_name), truth)
        outcomes.append(outcome)
    return outcomes


def recording(system: type[System], load_name: str, seed: int, directory: Path) -> Path:
    """Return the path of a recording in `directory`, and make it if it is missing."""
    paths = [path for pattern in SIMULATOR_SOURCES for path in sorted(Path(__file__).parent.glob(pattern))]
    sources = b"".join(path.read_bytes() for path in paths)
    path = directory / f"{system.name}_{load_name}_{seed}_{hashlib.sha256(sources).hexdigest()[:8]}.jsonl"
    if not path.exists():
        directory.mkdir(parents=True, exist_ok=True)
        partial = path.with_suffix(f".{os.getpid()}.partial")
        system.record(partial, load_name, seed)
        partial.replace(path)
    return path


def _coverage(outcome: Outcome, scenario: Scenario, truth: Truth) -> None:
    outcome.take(scenario.find(*truth.given))


def _given(outcome: Outcome, scenario: Scenario, truth: Truth) -> None:
    outcome.take(scenario.find(*truth.given))
    outcome.require_known()
    outcome.require_close()
    load = truth.load(2 / 3)
    at_load = ("--agents", str(round(load))) if truth.cycle_s else scenario.at_rate(load)
    error_ratio = scenario.run("task_latency_s_p95", *truth.given, *at_load) / truth.p95_s - 1
    outcome.p95_error_ratio = error_ratio
    is_close = abs(error_ratio) <= truth.p95_tolerance_ratio
    outcome.require(f"the error of p95 is {100 * error_ratio:+.1f} %", unless=is_close)


def _found(outcome: Outcome, scenario: Scenario, truth: Truth) -> None:
    _quiet(outcome, scenario, truth)
    # At 90 % only a quota can stay hidden, because it may reject no call.
    if truth.limits[0].kind == "slots":
        outcome.require_known()


def _overloaded(outcome: Outcome, scenario: Scenario, truth: Truth) -> None:
    # The ceiling may be too high, because an overloaded recording loses its long requests.
    outcome.require(
        "no warning says that the recording is overloaded", unless="overloaded" in scenario.warning
    )
    outcome.take(scenario.find())
    outcome.require_known()
    _require_true_limits(outcome, scenario, truth)


def _quiet(outcome: Outcome, scenario: Scenario, truth: Truth) -> None:
    outcome.take(scenario.find())
    outcome.require_close()
    _require_true_limits(outcome, scenario, truth)


def _require_true_limits(outcome: Outcome, scenario: Scenario, truth: Truth) -> None:
    """Require that no limit is false, and that a forecast rests on the true bottleneck."""
    # In a closed system `agents` is the load.
    limits = {key: limit for key, limit in scenario.limits.items() if not (truth.cycle_s and key == "agents")}
    for key, limit in limits.items():
        is_true = any(is_same_limit(limit, true) for true in truth.limits)
        outcome.require(f"false limit {key} = {limit.value:g}", unless=is_true)
    if outcome.forecast is not None and truth.given:
        is_found = any(is_same_limit(limit, truth.limits[0]) for limit in limits.values())
        outcome.require("the limit is not found", unless=is_found)


# For each case, the load of its recording and the function that judges it.
CASES: dict[str, tuple[str, Callable[[Outcome, Scenario, Truth], None]]] = {
    "given": ("low", _given),
    "found": ("high", _found),
    "overloaded": ("over", _overloaded),
    "quiet": ("low", _quiet),
    "coverage": ("low", _coverage),
}
