"""The laws of the notes that follow a verdict. `notes.toml` assigns each kind of note to its law."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from case import MARGIN, PROJECTION_MARGIN, Case, UntestedError, Violation, Violations, differ
from claims import CONDITIONS, OF_RUNS, OF_SEARCHES, Claim, Facts, saved_ratio
from stated import KINDS, MissingError, is_near, mean, of_kind, stating, value

if TYPE_CHECKING:
    from product import Json

LARGE_RATIO = 0.25
CLEAR_FACTOR = 1 + LARGE_RATIO


def _answer(case: Case) -> Json:
    """The output of `run` at a load within the ceiling. One job also runs with a single agent."""
    agents = {max(1, round(case.load)), *([1] if case.scenario.get("workload.backlog") else [])}
    return case.product.stated(
        case.scenario.changed({"agents": sorted(agents), "seed": 2 if case.is_repeat else None})
    )


def notes(case: Case) -> Violations:
    """A number in a note is that of the runs at its load. A note without a law states no number."""
    output = _answer(case)
    yield from false_claims(case, OF_RUNS, output["lines"], output)
    yield from false_claims(case, OF_SEARCHES, case.found["notes"], output)
    yield from _false_saving(case, output)
    for kind, holds in CONDITIONS.items():
        for note in of_kind(case.found["notes"] + output["lines"], kind):
            if not holds(Facts(case, output, note)):
                yield Violation(kind, f'runs do not bear out "{note["text"]}"')
    for line in output["lines"]:
        if line["kind"] in KINDS["without_numbers"] and re.search(
            r"\d", re.sub(r'`[^`]*`|"[^"]*"', "", line["text"])
        ):
            yield Violation(line["kind"], f'"{line["text"]}" states a number, and has no law')


def false_claims(case: Case, claims: list[Claim], stated: list[Json], output: Json) -> Violations:
    for claim in claims:
        for note in filter(claim.applies, stating(stated, claim.kind, claim.name)):
            facts = Facts(case, output, note)
            truth = claim.truth(facts) if claim.truth else facts(claim.name)
            if not is_near(facts[claim.name], truth, claim.margin, claim.slack):
                yield Violation(
                    claim.kind,
                    f'"{note["text"]}" has {claim.name} = {value(note, claim.name)}, but runs have {truth:.3g}',
                )


def _false_saving(case: Case, output: Json) -> Violations:
    """A saving is a verdict or a note, and in both cases a field of the answer."""
    saving = output["answers"][0].get("saving")
    if not saving and of_kind(output["lines"], "saving") + of_kind(output["lines"], "saving_details"):
        raise MissingError("the answer has a note on its saving, but no field `saving`")
    if saving and saving["amount"] >= (saving["half_width"] or 0):
        truth = saved_ratio(Facts(case, output, {}))
        if not is_near(saving["ratio"], truth, 0.15):
            yield Violation("saving", f"the answer saves {saving['ratio']:.3g}, but runs {truth:.3g}")


def short_form(case: Case) -> Violations:
    """The short answer has each note that may change the verdict, or a headline number by a quarter."""
    output = _answer(case)
    for note in output["answers"][0]["notes"]:
        is_large = note["effect"] == "ratio" and note["effect_ratio"] > LARGE_RATIO
        # A note without a line is about another load, or the verdict states it.
        own = [
            one for one in of_kind(output["lines"], note["kind"]) if one.get("values") == note.get("values")
        ]
        if (
            own
            and (is_large or note["effect"] == "verdict")
            and not any(_is_shown(one, note, output) for one in own)
        ):
            yield Violation(note["kind"], f'the short answer omits "{note["text"]}"')


def _is_shown(line: Json, note: Json, output: Json) -> bool:
    """A line may continue with a further note, which the short answer may omit. Why may state its cause."""
    causes = [value(why, "cause") for why in of_kind(output["lines"], "why")]
    if note["kind"] == "random_choice" and "idle_agents" in causes:
        return True
    text = note["text"] if line["text"].startswith(note["text"]) else line["text"]
    forms = [text, *line.get("row", [])[1:]]
    return not line.get("is_folded") and any(" ".join(one.split()) in output["brief"] for one in forms)


def needs(case: Case) -> Violations:
    """A resource without a limit that gets a part of the cores that it needs is as full as that part says."""
    unlimited = [need for need in case.found["unlimited"] if need["resource"] == "database"]
    if (
        not unlimited
        or case.found["is_needed"]
        or case.scenario.get("fault")
        or case.scenario.get("workload.phase")
    ):
        raise UntestedError
    cores = unlimited[0]["cores"] / 1.6
    plain = case.plain(case.ceiling / 2, case.scenario.changed({unlimited[0]["key"]: round(cores, 4)}))
    expected = 1.6 * plain.throughput / case.found["throughput_hz"]
    if (
        "database" in plain.queue
        and expected < 1 - MARGIN
        and differ(expected, plain.utilization, PROJECTION_MARGIN)
    ):
        yield Violation(
            "database", f"the database needs {unlimited[0]['cores']:.2g} cores, but with {cores:.2g}, {plain}"
        )


def ranges_of_cost(case: Case) -> Violations:
    """The cost and the time with an input at an end of its range lie within their printed ranges."""
    output = _answer(case) if case.scenario.get("range") else None
    stated = output and output["answers"][0]["range"]
    if (
        not output
        or not stated
        or output["answers"][0]["verdict"] != "yes"
        or case.scenario.get("workload.backlog")
    ):
        raise UntestedError
    scenario = case.searched.changed({"agents": [output["cells"][-1]["agents"]]})
    for one in case.scenario.get("range"):
        for end in (one["from"], one["to"]):
            cost = (
                mean(case.product.run(scenario.changed({one["key"]: end})), "cost_per_request")
                if stated["cost"]
                else 0
            )
            if cost and not stated["cost"][0] / (1 + MARGIN) <= cost <= stated["cost"][1] * (1 + MARGIN):
                yield Violation(
                    "cost", f"the cost is within {stated['cost']}, but {cost:.3g} with {one['key']} = {end}"
                )
            plain = case.plain(scenario.get("agents")[0], scenario.changed({one["key"]: end}))
            lower, upper = stated["time_s"] or (0, plain.latency)
            if plain.verdict == "yes" and not lower / CLEAR_FACTOR <= plain.latency <= upper * CLEAR_FACTOR:
                yield Violation(
                    "time",
                    f"the time is within {stated['time_s']}, but {plain.latency:.3g} with {one['key']} = {end}",
                )
