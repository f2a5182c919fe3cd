"""Programs written against the released Python modules still work."""

import json
import runpy
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace

import pytest

import ceiling

RELEASED = Path(__file__).parents[2] / "tests/released"
PROGRAMS = {
    "0.1.0": "programs/python_module.py",
    "0.2.0": "0.2.0/python_module.py",
    "0.3.0": "0.3.0/python_module.py",
    "0.4.0": "0.4.0/python_module.py",
    "0.5.0": "0.5.0/python_module.py",
}
CHECKS = [
    pytest.param(check, id=f"{version}-{check.__name__}")
    for version, program in PROGRAMS.items()
    for check in runpy.run_path(str(RELEASED / program))["CHECKS"]
]
# The unedited examples, and a part of their output. A later release has only those that call the module differently.
# `sweep_plot.py` prints nothing, so only its exit code is checked.
EXAMPLES = {
    "python/examples/autogen_agents.py": "Peers have found out: answer: invoice 4711",
    "python/examples/langgraph_agents.py": "agent 2: 58 after 1 steps",
    "python/examples/meanings.py": "{'table': 'ledger'}",
    "python/notebooks/first_ceiling.py": "orchestrator",
    "python/notebooks/own_traces.py": ": needs ",
    "python/notebooks/sweep_plot.py": "",
    "0.3.0/python/examples/meanings.py": "{'table': 'ledger'}",
}


def without_unfounded_caveat(text: bytes) -> object:
    """Read the fields of 0.3.0 without those of a caveat that took a probe's overload for short runs."""
    recorded = json.loads(text)
    fields = recorded["plans"]["probe"].split(", ")
    recorded["plans"]["probe"] = ", ".join(
        one for one in fields if not one.startswith("answers[].caveats[].")
    )
    return recorded


@pytest.mark.parametrize("check", CHECKS)
def test_the_released_module_still_works(
    check: Callable[[Path], None],
    tmp_path: Path,
    request: pytest.FixtureRequest,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    if request.node.callspec.id == "0.3.0-plans":
        monkeypatch.setitem(check.__globals__, "json", SimpleNamespace(loads=without_unfounded_caveat))
    check(tmp_path)


def test_the_plan_for_the_probe_of_0_3_0_has_no_caveat() -> None:
    program = runpy.run_path(str(RELEASED / PROGRAMS["0.3.0"]))
    files = [program["STORED"] / name for name in ["traces.jsonl.gz", "probe.jsonl.gz"]]
    plan = ceiling.plan(files, scale=10, changes=program["SHORT"])
    assert [answer["caveats"] for answer in plan.answers] == [[]]


@pytest.mark.parametrize("example", EXAMPLES)
def test_a_released_example_still_runs(example: str, tmp_path: Path) -> None:
    args = [sys.executable, str(RELEASED / example)]
    run = subprocess.run(args, cwd=tmp_path, capture_output=True, text=True, check=False)
    if example.endswith("meanings.py") and "huggingface_hub.errors" in run.stderr:
        pytest.skip("the model cannot be downloaded here")
    assert run.returncode == 0, run.stderr
    assert EXAMPLES[example] in run.stdout
