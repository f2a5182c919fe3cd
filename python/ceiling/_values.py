"""Convert Python values to scenario values."""

from __future__ import annotations

import json
import math
from collections.abc import Mapping
from datetime import timedelta
from os import PathLike, fspath


def plain(value: object, key: str = "") -> object:
    """Convert a value to strings, numbers, lists and dictionaries. `key` locates it in error messages."""
    if isinstance(value, Mapping):
        return {str(name): plain(one, f"{key}.{name}".lstrip(".")) for name, one in value.items()}
    if isinstance(value, timedelta):
        return f"{value.total_seconds()} s"
    if isinstance(value, PathLike):
        return fspath(value)
    # Arrays, series and numbers of numpy, pandas and polars.
    for method in ("tolist", "to_list", "item"):
        if hasattr(value, method):
            return plain(getattr(value, method)(), key)
    if isinstance(value, list | tuple | range | set | frozenset):
        return [plain(one, f"{key}[{index}]") for index, one in enumerate(value)]
    if value is None:
        raise ValueError(f"`{key}` is None; omit the key to use its default")
    if isinstance(value, float) and not math.isfinite(value):
        raise ValueError(f"`{key}` is {value}, but must be a finite number")
    if not isinstance(value, str | int | float):
        raise TypeError(f"`{key}` cannot be {value!r}; use a string, number, list or dictionary")
    return value


def text(value: object) -> str:
    """Write a scenario as JSON."""
    return json.dumps(plain(value), ensure_ascii=False)


def assignment(key: str, value: object, flag: str = "--set ") -> tuple[str, str]:
    """Format an override as a pair of a command-line flag and `key=value`."""
    return flag, f"{key}={_inline(plain(value, key))}"


def _inline(value: object) -> str:
    """Format a value as inline TOML. JSON strings are also valid TOML strings."""
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{json.dumps(key)} = {_inline(one)}" for key, one in value.items()) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(_inline, value)) + "]"
    return json.dumps(value, ensure_ascii=False)
