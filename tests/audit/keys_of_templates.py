#!/usr/bin/env python3
"""Exits with 1 if a bundled template uses a key that no scenario of the audit has."""

from __future__ import annotations

import random
import sys
import tomllib
from pathlib import Path
from typing import TYPE_CHECKING

import features
from audit import features_among, wider_features
from draft import compose

if TYPE_CHECKING:
    from collections.abc import Iterator

TEMPLATES = Path(__file__).parents[2] / "scenarios" / "templates"
HEAVY_TEMPLATES = {"launch"}
"""A run of these simulates whole days, so the audit has only their keys."""
DRAFT_COUNT = 30_000
SETTINGS = {"question", "title", "expect", "claim", "sweep"}
"""The top-level keys that describe no system."""


def audited_templates() -> list[str]:
    return sorted({path.stem for path in TEMPLATES.glob("*.toml")} - HEAVY_TEMPLATES)


def keys(value: object) -> Iterator[str]:
    """The names of all keys, at any depth."""
    if isinstance(value, dict):
        yield from value
    for inner in value.values() if isinstance(value, dict) else value if isinstance(value, list) else ():
        yield from keys(inner)


def main() -> int:
    missing: dict[str, str] = {}
    for path in sorted(TEMPLATES.glob("*.toml")):
        system = {key: value for key, value in tomllib.loads(path.read_text()).items() if key not in SETTINGS}
        missing |= dict.fromkeys(keys(system), path.name)
    rng, wider = random.Random(1), wider_features()
    for _ in range(DRAFT_COUNT):
        draft = compose(rng, features_among(vars(features).values()) + wider, wider) if missing else None
        for key in keys(draft.scenario.tables) if draft else ():
            missing.pop(key, None)
    for key, template in missing.items():
        print(f"{template}: no feature of the audit has `{key}`")
    return int(bool(missing))


if __name__ == "__main__":
    sys.exit(main())
