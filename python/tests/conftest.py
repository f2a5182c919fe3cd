"""Shared fixtures."""

from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


@pytest.fixture(autouse=True)
def wide_lines(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the command from wrapping its text, which the package returns unwrapped."""
    monkeypatch.setenv("COLUMNS", "10000")


@pytest.fixture(autouse=True)
def strict(monkeypatch: pytest.MonkeyPatch) -> None:
    """Fail on a number that contradicts the runs, which an answer otherwise omits."""
    monkeypatch.setenv("CEILING_STRICT", "1")


@pytest.fixture
def starter() -> Path:
    """Return the path of a small scenario with a hub and with independent agents."""
    return ROOT / "tests/data/one_hub.toml"
