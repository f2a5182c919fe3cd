"""Runs the `ceiling` that $CEILING names, or else the one in $PATH."""

import functools
import os
import shutil
import subprocess
import sys
from pathlib import Path

ANSWER_CODES = (0, 99)


def ceiling(
    *arguments: str, directory: Path | str | None = None, timeout_s: float | None = None
) -> subprocess.CompletedProcess[str]:
    """Run the command in `directory`, and capture its output. The caller judges the exit code."""
    return subprocess.run(
        [binary(), *arguments], cwd=directory, capture_output=True, text=True, timeout=timeout_s, check=False
    )


@functools.cache
def binary() -> str:
    """Return the absolute path of the command, or exit with 2."""
    name = os.environ.get("CEILING", "ceiling")
    path = shutil.which(name)
    if path is None:
        print(f"error: {name} was not found. $CEILING must name the binary.", file=sys.stderr)
        sys.exit(2)
    return str(Path(path).resolve())
