"""Pack a study with its input files, for a process that may not share this one's file system."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field
from pathlib import Path

from ceiling import _native
from ceiling._directory import Directory


@dataclass(frozen=True)
class Parcel:
    """A scenario's text, its overrides, and the files that it reads."""

    name: str
    text: str
    changes: tuple[tuple[str, str], ...]
    files: tuple[tuple[str, bytes], ...]
    digest: str = field(compare=False)

    @classmethod
    def of(cls, study: _native.Study) -> Parcel:
        """Pack a study."""
        path, text, changes, locations = study.parts()
        table = study.refitted_table()
        files = tuple(
            (name, table[1].encode() if table and table[0] == name else Path(location).read_bytes())
            for name, location in locations
        )
        digest = hashlib.sha256(repr((path, text, changes, [name for name, _ in files])).encode())
        for _, content in files:
            digest.update(len(content).to_bytes(8, "little"))
            digest.update(content)
        return cls(Path(path).name, text, tuple(changes), files, digest.hexdigest())

    @property
    def size(self) -> int:
        """The approximate size in bytes."""
        return len(self.text) + sum(len(content) for _, content in self.files)


class Opened:
    """A study that was unpacked from a parcel, and the temporary directory with its files."""

    def __init__(self, parcel: Parcel) -> None:
        """Write the files, and load the study."""
        self._directory = Directory()
        root = self._directory.path
        # Nest the scenario deeply enough that paths with `..` stay inside the temporary directory.
        depth = max((name.count("..") for name, _ in parcel.files), default=0)
        directory = root.joinpath(*["d"] * depth)
        directory.mkdir(parents=True, exist_ok=True)
        for name, content in parcel.files:
            location = _below(root, name) if Path(name).is_absolute() else directory / name
            location.parent.mkdir(parents=True, exist_ok=True)
            location.write_bytes(content)
        self.study = _native.Study(directory / parcel.name, parcel.text, parcel.changes, root)


def _below(root: Path, name: str) -> Path:
    """Map an absolute file name to a path under `root`, where the simulator looks for it."""
    return root.joinpath(*(part for part in Path(name).parts[1:] if part != ".."))
