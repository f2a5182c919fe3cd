"""Programs written against the released Python module still work."""

import runpy
from collections.abc import Callable
from pathlib import Path

import pytest

PROGRAM = Path(__file__).parents[2] / "tests/released/programs/python_module.py"


@pytest.mark.parametrize("check", runpy.run_path(str(PROGRAM))["CHECKS"])
def test_the_released_module_still_works(check: Callable[[Path], None], tmp_path: Path) -> None:
    check(tmp_path)
