"""The notebooks and examples run, and print the expected output."""

import subprocess
import sys
from pathlib import Path

import pytest

FOLDER = Path(__file__).parents[1]

PRINTED = {
    "examples/autogen_agents.py": "Peers have found out: answer: invoice 4711",
    "examples/langgraph_agents.py": "agent 2: 58 after 1 steps",
    "examples/meanings.py": (
        "paid two times\n  {'table': 'ledger'}\n"
        "  from: find every invoice of the last quarter that was paid twice\n"
        "find every invoice of the first quarter that was paid twice\n  {'table': 'ledger'}\n"
        "  from: find every invoice of the last quarter that was paid twice\n"
        "write a unit test for the login form\n  no match"
    ),
    "notebooks/first_ceiling.py": "orchestrator",
    "notebooks/own_traces.py": ": needs ",
    "notebooks/sweep_plot.py": "",
}


def test_every_script_has_an_expected_output() -> None:
    scripts = [*FOLDER.glob("examples/*.py"), *FOLDER.glob("notebooks/*.py")]
    assert {script.relative_to(FOLDER).as_posix() for script in scripts} == set(PRINTED)


@pytest.mark.parametrize("script", PRINTED)
def test_the_script_prints_its_expected_output(script: str, tmp_path: Path) -> None:
    args = [sys.executable, str(FOLDER / script)]
    run = subprocess.run(args, cwd=tmp_path, capture_output=True, text=True, check=False)
    if script == "examples/meanings.py" and "huggingface_hub.errors" in run.stderr:
        pytest.skip("the model cannot be downloaded here")
    assert run.returncode == 0, run.stderr
    assert PRINTED[script] in run.stdout
    assert (tmp_path / "latency.png").exists() == (script == "notebooks/sweep_plot.py")
