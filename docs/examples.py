"""Runs the examples of README, llms.txt and the manual, each page in an empty directory.

examples.py CEILING [PAGE...] [--update]

The language of a code block says what happens to it:

  toml      starts with `# NAME.toml` or `# Add to NAME.toml`. That file is written or extended, and must run.
  console   has commands after `$ `, which must print the lines below them. `--update` rewrites those lines.
  sh        must succeed.
  text      is no example.

A comment on the line before a block replaces these rules. `<!-- file: NAME -->` only saves the block, and
`<!-- tested by: PATH -->` names the test of a block that needs more than the command.
"""

from __future__ import annotations

import argparse
import difflib
import os
import re
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
GENERATED = ("keys.md", "metrics.md")
BLOCK = re.compile(
    r"^(?:<!-- (?P<note>file|tested by): (?P<path>\S+) -->\n)?```(?P<language>\w*)\n(?P<text>.*?)^```$",
    re.MULTILINE | re.DOTALL,
)
SCENARIO = re.compile(r"# (Add to )?(\w+\.toml)\b")


class ExampleError(Exception):
    """An example fails, or nothing tests it."""


@dataclass(frozen=True)
class Shell:
    """The directory of one page, with the command on the path."""

    directory: Path
    binary: Path

    def run(self, script: str) -> subprocess.CompletedProcess[str]:
        """Run a script, with its errors as part of its output."""
        unset = ("GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY", "COLUMNS")
        variables = {name: value for name, value in os.environ.items() if name not in unset}
        variables |= {"PATH": f"{self.binary.parent}:{os.environ['PATH']}", "NO_COLOR": "1"}
        command = ["bash", "-c", f"exec 2>&1\n{script}"]
        return subprocess.run(
            command, cwd=self.directory, env=variables, capture_output=True, text=True, check=False
        )

    def require(self, script: str) -> str:
        """Return the output of a script whose commands must all succeed."""
        done = self.run(f"set -e -o pipefail\n{script}")
        if done.returncode != 0:
            raise ExampleError(f"exit code {done.returncode}: {script}\n{done.stdout}")
        return done.stdout


def main() -> None:
    """Check the pages, and exit with 1 if any example fails."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("ceiling", type=Path)
    parser.add_argument("pages", type=Path, nargs="*")
    parser.add_argument("--update", action="store_true")
    arguments = parser.parse_args()
    manual = [page for page in sorted(ROOT.glob("docs/**/*.md")) if page.name not in GENERATED]
    has_failed = False
    for page in arguments.pages or [ROOT / "README.md", ROOT / "llms.txt", *manual]:
        has_failed |= not passes(page, arguments.ceiling.resolve(), updates=arguments.update)
    sys.exit(has_failed)


def passes(page: Path, ceiling: Path, *, updates: bool) -> bool:
    """Check a page, and print its first error."""
    try:
        check_page(page, ceiling, updates=updates)
    except ExampleError as error:
        sys.stderr.write(f"error: {page}: {error}\n")
        return False
    return True


def check_page(page: Path, binary: Path, *, updates: bool) -> None:
    """Run the blocks of a page in order."""
    written = page.read_text()
    if written.count("```") != 2 * len(BLOCK.findall(written)):
        raise ExampleError("a code block is indented or unclosed")
    with tempfile.TemporaryDirectory() as directory:
        shell = Shell(Path(directory), binary)
        # Some pages are for a clone of the repository.
        for name in ("benches", "scenarios", "tests"):
            (shell.directory / name).symlink_to(ROOT / name)
        current = BLOCK.sub(lambda block: run_block(block, shell), written)
    if current != written and updates:
        page.write_text(current)
    elif current != written:
        lines = difflib.unified_diff(
            written.splitlines(), current.splitlines(), "shown", "printed", lineterm=""
        )
        raise ExampleError("the output differs; `--update` rewrites it\n" + "\n".join(lines))


def run_block(block: re.Match[str], shell: Shell) -> str:
    """Return the block as it should stand."""
    text, language = block["text"], block["language"]
    if block["note"] == "file":
        (shell.directory / block["path"]).write_text(text)
    elif block["note"]:
        if not (ROOT / block["path"]).is_file():
            raise ExampleError(f"there is no test {block['path']}")
    elif language == "console":
        commands = [line[2:] for line in text.splitlines() if line.startswith("$ ")]
        return "```console\n" + "".join(f"$ {one}\n{shell.run(one).stdout}" for one in commands) + "```"
    elif language == "sh":
        shell.require(text)
    elif language == "toml" and (heading := SCENARIO.match(text)):
        with (shell.directory / heading[2]).open("a" if heading[1] else "w") as file:
            file.write(text)
        quick = "--replicates 1 --set ceiling.events_max=1"
        shell.require(f"ceiling run {heading[2]} {quick} --out .example --quiet && rm -r .example")
    elif language != "text":
        raise ExampleError(f"nothing tests this block:\n{block[0]}")
    return block[0]


if __name__ == "__main__":
    main()
