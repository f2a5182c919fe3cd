#!/usr/bin/env python3
"""Exits with 1 if an equation in the answer for a bundled template does not multiply out.

Its arguments are the names of templates. The default is all but the heavy ones.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from equations import equations, false_equations
from keys_of_templates import TEMPLATES, audited_templates
from stated import of_kind


def rows(template: Path) -> list[str]:
    """The texts of Why and Next. A rough search has the same equations as a precise one."""
    with tempfile.TemporaryDirectory() as directory:
        options = ["--replicates", "2", "--set", "ceiling.precision=10 %", "--quiet", "--out", directory]
        subprocess.run([os.environ["CEILING"], "run", template, *options], capture_output=True, check=False)
        lines = json.loads(Path(directory, "manifest.json").read_text())["answer_lines"]
    return [line["row"][1] for line in of_kind(lines, "why") + of_kind(lines, "next_limit")]


def main() -> int:
    templates = [TEMPLATES / f"{name}.toml" for name in sys.argv[1:] or audited_templates()]
    texts = [text for template in templates for text in rows(template)]
    false = [equation for text in texts for equation in false_equations(text)]
    count = sum(len(equations(text)) for text in texts)
    print(*false, f"{len(false)} of {count} equations do not multiply out", sep="\n")
    return int(bool(false) or count == 0)


if __name__ == "__main__":
    sys.exit(main())
