"""Writes the generated pages of docs/reference from the output of the program.

Usage: python3 docs/generate.py CEILING [--check]. To change a description, edit its doc comment in the source.
The common keys and the example of each table are in docs/keys. `--check` also runs those examples.
"""

import argparse
import json
import re
import subprocess
import sys
from pathlib import Path

from keys.fragments import run_examples
from keys.page import KeysPage, row
from keys.schema import KeysError

REFERENCE = Path(__file__).with_name("reference")
NOTICE = "<!-- Generated from `ceiling {}` by `python3 docs/generate.py CEILING`. Do not edit. -->"

METRICS_INTRODUCTION = """# Metrics

These are the columns of `runs.csv` and the rows of `summary.csv`. [Results](results.md#metrics) explains
their names in requirements, and the metrics that only `summary.csv` has.

| metric | unit | definition |
| --- | --- | --- |"""


def main() -> int:
    """Write or check the pages, and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceiling", help="the program")
    parser.add_argument(
        "--check",
        action="store_true",
        help="write nothing, and fail if a page is outdated or an example fails",
    )
    arguments = parser.parse_args()
    try:
        errors = generate(arguments.ceiling, only_checks=arguments.check)
    except (OSError, subprocess.CalledProcessError) as error:
        parser.error(f"cannot generate the pages: {error}")
    except KeysError as error:
        errors = list(error.args)
    for message in errors:
        print(f"error: {message}", file=sys.stderr)
    return 1 if errors else 0


def generate(ceiling: str, *, only_checks: bool) -> list[str]:
    """Write or check the pages, and return the errors."""
    keys = KeysPage(json.loads(subprocess.check_output([ceiling, "schema"], encoding="utf-8")))
    metrics = subprocess.check_output([ceiling, "list", "metrics"], encoding="utf-8")
    errors = []
    for name, command, text in (
        ("keys.md", "schema", keys.render()),
        ("metrics.md", "list metrics", metrics_page(metrics)),
    ):
        page = f"{NOTICE.format(command)}\n\n{text}\n"
        path = REFERENCE / name
        if not only_checks:
            path.write_text(page, encoding="utf-8")
        elif not path.exists() or path.read_text(encoding="utf-8") != page:
            errors.append(
                f"docs/reference/{name} is outdated\n  = help: run python3 docs/generate.py {ceiling}"
            )
    return errors + run_examples(ceiling, keys.examples) if only_checks else errors


def metrics_page(printed: str) -> str:
    """Render the output of `ceiling list metrics`."""
    entries = re.findall(r"^  (\S+) \[(.+)\]\n((?: {6}.*\n)+)", printed, re.MULTILINE)
    rows = [row(f"`{name}`", "" if unit == "1" else unit, text) for name, unit, text in entries]
    return "\n".join([METRICS_INTRODUCTION, *rows])


if __name__ == "__main__":
    sys.exit(main())
