"""Moves each threshold of the import by 20 %, and lists those that change a finding in a known system's recording.

Exits with 1 if such a threshold is not marked as sensitive.
"""

import argparse
import re
import sys
import tempfile
from pathlib import Path

from command import ceiling
from known_forecasts import SYSTEMS
from known_systems import real_cases, synthetic_cases

ROOT = Path(__file__).resolve().parents[2]
SOURCE = ROOT / "crates/import/src/limits/thresholds.rs"
MARKED = re.compile(r"\*Sensitive\.\*\n\s*(\w+) =")


def changes(recording: Path) -> list[list[str]]:
    """Return the threshold, the factor and the findings of the usual import, and of each that differs."""
    done = ceiling("import", str(recording), "--sensitivity")
    done.check_returncode()
    return [line.split("\t") for line in done.stdout.splitlines()]


def main() -> int:
    """Print the changes, and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--cache", type=Path, metavar="DIR", help="reuse the recordings in this directory")
    options = parser.parse_args()
    sensitive = set()
    with tempfile.TemporaryDirectory() as temporary:
        loads = sorted({load for load, _ in synthetic_cases.CASES.values()})
        directory = options.cache or Path(temporary)
        paths = [
            synthetic_cases.recording(one, load, 1, directory) for one in SYSTEMS.values() for load in loads
        ]
        for path in [
            *paths,
            *(real_cases.DIRECTORY / f"{one.name}.jsonl.gz" for one in real_cases.RECORDINGS),
        ]:
            usual, *moved = changes(path)
            for name, factor, findings in moved:
                print(
                    f"{name} x {factor}: {path.name}: {findings or 'nothing'}, not {usual[2] or 'nothing'}",
                    flush=True,
                )
                sensitive.add(name)
    unmarked = sorted(sensitive - set(MARKED.findall(SOURCE.read_text("utf-8"))))
    if unmarked:
        print(f"not marked as sensitive: {', '.join(unmarked)}", file=sys.stderr)
    return int(bool(unmarked))


if __name__ == "__main__":
    sys.exit(main())
