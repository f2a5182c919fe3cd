"""Programs written against the released Python modules still work."""

import runpy
from collections.abc import Callable
from pathlib import Path

import pytest

RELEASED = Path(__file__).parents[2] / "tests/released"
PROGRAMS = {"0.1.0": "programs/python_module.py", "0.2.0": "0.2.0/python_module.py"}
CHECKS = [
    pytest.param(check, id=f"{version}-{check.__name__}")
    for version, program in PROGRAMS.items()
    for check in runpy.run_path(str(RELEASED / program))["CHECKS"]
]


@pytest.mark.parametrize("check", CHECKS)
def test_the_released_module_still_works(check: Callable[[Path], None], tmp_path: Path) -> None:
    check(tmp_path)
