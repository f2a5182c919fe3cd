"""What `ceiling run` shows on a terminal while the user waits."""

import contextlib
import fcntl
import os
import pty
import signal
import struct
import subprocess
import termios
from pathlib import Path

ROOT = Path(__file__).parents[2]
CEILING = os.environ.get("CEILING", str(ROOT / "target/debug/ceiling"))

# The runs with 100,000 agents take minutes, so the test ends long before them.
SCENARIO = """
agents = [10, 100, 100000]
replicates = 20
duration = "30 min"
warm_up = "1 min"
workload.task.solve = { exponential = { mean = "2 s" } }
topology = [
  { name = "hub", coordination.hub = { cores = 1, result = "40 ms" } },
  { name = "alone \\u001b[2J", coordination.independent = {} },
]
"""
CLEAR_LINE = b"\x1b[2K"


def test_a_preliminary_answer_appears_early_and_is_removed(tmp_path: Path) -> None:
    (tmp_path / "scenario.toml").write_text(SCENARIO)
    terminal, device = pty.openpty()
    fcntl.ioctl(device, termios.TIOCSWINSZ, struct.pack("4H", 24, 100, 0, 0))
    command = [CEILING, "run", "scenario.toml", "--jobs", "2"]
    with subprocess.Popen(
        command, cwd=tmp_path, env={"TERM": "xterm"}, stdout=subprocess.PIPE, stderr=device
    ) as process:
        os.close(device)
        screen = b""
        # The count below the answer can lag by one tick of the bar.
        while b"80 of 120 runs done" not in screen.partition(b"Preliminary")[2]:
            screen += os.read(terminal, 4096)
        process.send_signal(signal.SIGTERM)
        with contextlib.suppress(OSError):
            while data := os.read(terminal, 4096):
                screen += data
        assert process.communicate()[0] == b""
    os.close(terminal)
    assert b"Preliminary answer, from the smaller runs:" in screen
    assert b"hub: supports" in screen
    assert b"supports at least 100 agents" in screen
    assert b"\x1b[2J" not in screen
    # Two thirds of the runs are done, but a thousandth of the work.
    assert b" 67 %" not in screen
    assert b"Preliminary" not in screen.rpartition(CLEAR_LINE)[2]
    assert b"interrupted after 80 of 120 runs" in screen.rpartition(CLEAR_LINE)[2]
