"""Saving replaces only earlier outputs, and a signal waits for it."""

import signal
import subprocess
import sys
from pathlib import Path

import pytest

import ceiling


def test_results_and_plans_keep_a_users_files(starter: Path, tmp_path: Path) -> None:
    study = ceiling.Study(starter).changed({"agents": [5], "replicates": 2, "ceiling.precision": "10 %"})
    for saved, name in ((study.run(), "summary.csv"), (ceiling.plan(study), "plan.html")):
        for _ in range(2):
            saved.save(tmp_path / "new" / name)
        mine = tmp_path / name
        mine.mkdir()
        (mine / name).write_text("mine")
        with pytest.raises(FileExistsError, match=name):
            saved.save(mine)
        assert [file.read_text() for file in mine.iterdir()] == ["mine"]


@pytest.mark.skipif(sys.platform == "win32", reason="Windows has no exit status for a signal")
def test_sigterm_ends_the_process_only_after_the_files_are_written() -> None:
    program = (
        "import signal\n"
        "from ceiling._signals import signals_deferred\n"
        "with signals_deferred():\n"
        "    signal.raise_signal(signal.SIGTERM)\n"
        "    print('written', flush=True)\n"
        "print('continued')\n"
    )
    ended = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, check=False)
    assert (ended.returncode, ended.stdout) == (-signal.SIGTERM, "written\n")
