"""The laws of the rows Why, Next and Fix."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

from case import Case, UntestedError, Violation, Violations
from equations import equations, false_equations
from stated import of_kind, value

if TYPE_CHECKING:
    from scenario import Scenario


def sums(case: Case) -> Violations:
    """Each printed equation multiplies out, at the ceiling and at a load beyond it."""
    lines = case.product.stated(_beyond_ceiling(case))["lines"]
    texts = [line["row"][1] for line in of_kind(lines, "why") + of_kind(lines, "next_limit")]
    texts += [note["text"] for note in of_kind(case.found["notes"], "why")]
    if not any(map(equations, texts)):
        raise UntestedError
    for text in texts:
        for equation in false_equations(text):
            yield Violation("equation", f'"{equation}" does not multiply out')


def fixes(case: Case) -> Violations:
    """With the flags of a fix, `run` supports the load that has failed."""
    scenario = _beyond_ceiling(case)
    answer = case.product.run(scenario)["answers"][0]
    notes = of_kind(answer["notes"], "fix")
    if answer["verdict"] != "no" or not notes:
        raise UntestedError
    flags = value(notes[0], "flags")
    command = ["run", "scenario.toml", *shlex.split(flags)]
    fixed = case.product.output_for({"scenario.toml": scenario.text()}, [command])["answers"][0]
    if fixed["verdict"] == "no":
        yield Violation("fix", f'with `{flags}`, the verdict is still "no" ({fixed["reason"]})')


def protections(case: Case) -> Violations:
    """With the flags of a protection, `run` gives the protected kind a latency within a quarter of the stated one."""
    if not case.scenario.get("workload.kind"):
        raise UntestedError
    scenario = _beyond_ceiling(case).changed({"workload.fair": None})
    notes = of_kind(case.product.run(scenario)["answers"][0]["notes"], "protection")
    if not notes:
        raise UntestedError
    flags, kind, stated_s = (value(notes[0], name) for name in ("flags", "kind", "p95_latency_s"))
    requirement = f"{kind} p95 latency <= {1.25 * stated_s} s"
    command = ["run", "scenario.toml", *shlex.split(flags), "--require", requirement]
    checks = case.product.output_for({"scenario.toml": scenario.text()}, [command])["statements"]
    if any(check["says"].endswith(requirement) and check["value"] > 1.25 * stated_s for check in checks):
        yield Violation("protection", f"with `{flags}`, `{kind}` is slower than the stated {stated_s} s")


def _beyond_ceiling(case: Case) -> Scenario:
    agents = case.outside(case.ceiling, 0.4) if case.found["ceiling"] else case.load
    return case.searched.changed({"agents": [max(1, round(agents))]})
