"""Temporary directories that live as long as the objects that use them."""

from __future__ import annotations

import shutil
import weakref
from pathlib import Path
from tempfile import mkdtemp


class Directory:
    """A temporary directory that is removed when this object is garbage-collected, or at exit."""

    def __init__(self) -> None:
        """Create the directory."""
        self.path = Path(mkdtemp(prefix="ceiling-"))
        weakref.finalize(self, shutil.rmtree, self.path, ignore_errors=True)
