"""Shared fixtures."""

from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


@pytest.fixture
def starter() -> Path:
    """Return the path of the scenario that `ceiling init` writes."""
    return ROOT / "crates/report/src/outputs/starter.toml"
