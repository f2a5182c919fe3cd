"""The cases of the recordings of real frameworks. tests/data/recordings/README.md derives their truths."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

from known_systems.imported_scenario import Scenario
from known_systems.outcome import TOLERANCE_RATIO, Outcome, importer, is_same_limit
from known_systems.system import Limit, settings

DIRECTORY = Path(__file__).resolve().parents[2] / "data" / "recordings"
PRICES = "workload.prices={input_per_million=0.15,output_per_million=0.6}"
LANGGRAPH_COST = (10_240 * 0.15 + 7.6 * 150 * 0.6) / 1e6
LANGGRAPH_USERS = 7.1

Importer = Callable[[str], Scenario]


@dataclass(frozen=True)
class Recording:
    """A recording, its capacity, and the number of model calls at once that limited it."""

    name: str
    capacity: float | None
    concurrency: int
    unit: str = "/s"
    is_upper_bound: bool = False
    is_blind: bool = (
        False  # recorded without knowledge of its forecast; `--check` does not enforce its errors
    )


RECORDINGS = (
    Recording("langgraph_openinference_3users", LANGGRAPH_USERS, 4, "users"),
    Recording("langgraph_openinference_6users", LANGGRAPH_USERS, 4, "users"),
    Recording("langgraph_openinference_30users", LANGGRAPH_USERS, 4, "users"),
    Recording("langgraph_openllmetry_6users", LANGGRAPH_USERS, 4, "users"),
    Recording("agents_sdk_limit6", 6 / (3.4 * 1.517), 6),
    Recording("agents_sdk_429", 6 / (3.4 * 1.517), 6, is_upper_bound=True),
    Recording("agents_sdk_cpu_starved", None, 6),
    Recording("pydantic_ai_limit6", 6 / (5 * 1.517), 6),
    Recording("autogen_semaphore8", 8 / (1.56 * 3 * 2.0), 8, is_blind=True),
)


def evaluate(recording: Recording, cases: Sequence[str], *, directory: Path) -> list[Outcome]:
    """Judge the forecasts from one recording. The cases `given` and `found` compare capacities."""
    imported = importer(directory, lambda name: DIRECTORY / f"{name}.jsonl.gz")
    outcomes = []
    for case in ("given", "found"):
        if case in cases and (recording.capacity or case == "found"):
            outcome = Outcome(recording.name, case, recording.capacity, recording.unit)
            outcome.is_upper_bound = recording.is_upper_bound
            with outcome.catching_errors():
                _capacity(outcome, imported(recording.name), recording)
            outcomes.append(outcome)
    if "given" in cases:
        for case, truth, unit, judge in FURTHER_CASES.get(recording.name, ()):
            outcome = Outcome(recording.name, case, truth, unit)
            with outcome.catching_errors():
                judge(outcome, imported)
            outcomes.append(outcome)
    return outcomes


def _capacity(outcome: Outcome, scenario: Scenario, recording: Recording) -> None:
    is_given = outcome.case == "given"
    answer = (
        scenario.find(*settings(f"provider.concurrency={recording.concurrency}"))
        if is_given
        else scenario.find()
    )
    outcome.take(answer, of_capacity=True)
    outcome.require_close()
    if outcome.is_upper_bound and outcome.forecast:
        outcome.require("the whole interval is above the bound", unless=bool(outcome.interval_holds))
        excess_ratio = outcome.forecast / (recording.capacity or 0) - 1
        outcome.require(
            f"the error is {100 * excess_ratio:+.1f} %", unless=abs(excess_ratio) <= TOLERANCE_RATIO
        )
    if is_given:
        outcome.require_known()
        return
    # No tool of these applications has a limit.
    for tool in ("search", "lookup_invoice", "handoff", "delegate"):
        is_blamed = any(tool in name for name in (answer.station, *scenario.limits))
        outcome.require(f"the tool {tool} is blamed", unless=not is_blamed)
    if recording.capacity:
        for key, limit in scenario.limits.items():
            is_true = is_same_limit(limit, Limit("slots", recording.concurrency))
            outcome.require(
                f"false limit {key} = {limit.value:g}", unless=is_true or key == "agents" or "cpu" in key
            )


def _users_under_quota(outcome: Outcome, imported: Importer) -> None:
    outcome.take(imported(outcome.system).find(*settings("provider.requests_per_minute=500")))
    outcome.require_known()
    outcome.require_close(0.5 / 18)


def _latency_at_30_users(outcome: Outcome, imported: Importer) -> None:
    arguments = "--agents", "30", *settings("provider.concurrency=4")
    outcome.forecast = imported(outcome.system).run("task_latency_s_mean", *arguments)
    outcome.require_close(0.15)


def _cost(outcome: Outcome, imported: Importer) -> None:
    outcome.forecast = 1000 * imported(outcome.system).run("cost_per_request", *settings(PRICES))
    outcome.require_close()


def _same_as_openinference(outcome: Outcome, imported: Importer) -> None:
    reference = imported("langgraph_openinference_6users").find()
    answer = imported(outcome.system).find()
    outcome.take(answer, of_capacity=True)
    outcome.truth = reference.capacity
    is_same = (answer.station, answer.is_unknown) == (reference.station, reference.is_unknown)
    outcome.require(f"the answers differ: {answer.text!r} and {reference.text!r}", unless=is_same)
    outcome.require_close()


# For each recording: the case, its truth, its unit, and the function that judges it.
FURTHER_CASES: dict[str, list[tuple[str, float | None, str, Callable[[Outcome, Importer], None]]]] = {
    "langgraph_openinference_3users": [
        ("ceiling at 500 calls/min", 18, "users", _users_under_quota),
        ("mean latency at 30 users", 76.7, "s", _latency_at_30_users),
        ("cost of 1,000 requests", 1000 * LANGGRAPH_COST, "", _cost),
    ],
    "langgraph_openllmetry_6users": [
        ("same as OpenInference", None, "users", _same_as_openinference),
        ("cost of 1,000 requests", 1000 * LANGGRAPH_COST, "", _cost),
    ],
}
