"""The package's entry point and exports."""

from importlib import import_module
from pathlib import Path

import ceiling

PROJECT = (Path(__file__).parents[2] / "pyproject.toml").read_text()


def test_the_entry_point_in_pyproject_exists() -> None:
    script = next(line for line in PROJECT.splitlines() if line.startswith("ceiling = "))
    module, function = script.split('"')[1].split(":")
    assert callable(getattr(import_module(module), function))


def test_everything_that_is_exported_is_documented() -> None:
    undocumented = [
        name for name in ceiling.__all__ if name != "__version__" and not getattr(ceiling, name).__doc__
    ]
    assert undocumented == []
