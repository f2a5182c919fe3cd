"""The `ceiling` command."""

import signal
import sys

from ceiling import _dask, _native


def main() -> int:
    """Execute the command line, and return its exit code."""
    # Python's handler runs only when control returns to the interpreter, which is after the command ends.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    return _native.command(["ceiling", *sys.argv[1:]], _dask)
