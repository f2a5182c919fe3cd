"""Runs the archive and the wheel in $DIST, on Linux, macOS and Windows. See packaging/test."""

import csv
import hashlib
import os
import platform
import signal
import subprocess
import sys
import tarfile
import time
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parent.parent
DIST = Path(os.environ["DIST"])
# The Rust target, and the platform tag of the wheel.
TARGET, WHEEL_TAG = {
    ("linux", "x86_64"): ("x86_64-unknown-linux-gnu", "manylinux2014_x86_64"),
    ("linux", "aarch64"): ("aarch64-unknown-linux-gnu", "manylinux2014_aarch64"),
    ("darwin", "arm64"): ("aarch64-apple-darwin", "macosx_11_0_arm64"),
    ("win32", "AMD64"): ("x86_64-pc-windows-msvc", "win_amd64"),
}[sys.platform, platform.machine()]
IS_WINDOWS = sys.platform == "win32"
EXTENSION = ".exe" if IS_WINDOWS else ""
SCENARIO = """\
agents = [10]
replicates = 2
duration = "60 s"
warm_up = "10 s"
[[topology]]
name = "hub"
[topology.coordination.hub]
cores = 1
"""
TIMEOUT_S = 600

if sys.platform == "win32":
    # Ctrl-C cannot be sent to one process group, but Ctrl-Break can.
    INTERRUPT, CREATION_FLAGS = signal.CTRL_BREAK_EVENT, subprocess.CREATE_NEW_PROCESS_GROUP
else:
    INTERRUPT, CREATION_FLAGS = signal.SIGINT, 0


def execute(*command: str | Path, code: int = 0) -> str:
    process = subprocess.run(command, capture_output=True, encoding="utf-8", timeout=TIMEOUT_S, check=False)
    assert process.returncode == code, process.stdout + process.stderr
    return process.stdout + process.stderr


def verified(artifact: Path) -> Path:
    checksum = artifact.with_name(f"{artifact.name}.sha256").read_text().split()[0]
    assert hashlib.sha256(artifact.read_bytes()).hexdigest() == checksum
    return artifact


@pytest.fixture(autouse=True)
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    monkeypatch.delenv("GITHUB_STEP_SUMMARY", raising=False)
    Path("a.toml").write_text(SCENARIO)


@pytest.fixture(scope="session")
def ceiling(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Unpack the binary from where `cargo binstall` looks for it."""
    name = f"coordination-ceiling-{TARGET}"
    binary = tmp_path_factory.mktemp("archive") / f"ceiling{EXTENSION}"
    with tarfile.open(verified(DIST / f"{name}.tgz")) as archive:
        member = archive.getmember(f"{name}/{binary.name}")
        contents = archive.extractfile(member)
        assert contents is not None
        binary.write_bytes(contents.read())
    binary.chmod(member.mode)
    return binary


def test_a_run_reports_its_peak_memory(ceiling: Path) -> None:
    execute(ceiling, "run", "a.toml")
    rows = csv.DictReader(Path("results/a/timing.csv").read_text().splitlines())
    assert 1e6 < float(next(rows)["process_memory_bytes_max"]) < 1e9


def test_a_sweep_that_exceeds_the_memory_is_rejected(ceiling: Path) -> None:
    counts = ",".join(map(str, range(1, 1001)))
    output = execute(ceiling, "run", "a.toml", "--agents", counts, "--replicates", "100000", code=65)
    assert "of memory, but only" in output


def test_an_interrupt_keeps_the_previous_results(ceiling: Path) -> None:
    execute(ceiling, "run", "a.toml")
    before = Path("results/a/runs.csv").read_bytes()
    long_run: list[str | Path] = [ceiling, "run", "a.toml", "--replicates=10000", "--set", "duration=10h"]
    with subprocess.Popen(long_run, stderr=subprocess.PIPE, creationflags=CREATION_FLAGS) as process:
        try:
            deadline = time.monotonic() + TIMEOUT_S
            while len(list(Path("results/a.cells").glob("*.segment"))) < 2:
                assert process.poll() is None
                assert time.monotonic() < deadline, "the second command has cached no run"
                time.sleep(0.01)
            # Another command can read the cache while this one writes it.
            execute(ceiling, "run", "a.toml")
            process.send_signal(INTERRUPT)
            _, messages = process.communicate(timeout=TIMEOUT_S)
        finally:
            process.kill()
    assert process.returncode == 75
    assert b"repeat the command to resume" in messages
    assert Path("results/a/runs.csv").read_bytes() == before


def test_record_starts_its_application_or_asks_for_wsl(ceiling: Path) -> None:
    assert "--signatures" in execute(ceiling, "record", "--help")
    code, text = (2, "needs WSL") if IS_WINDOWS else (65, "no span arrived")
    assert text in execute(ceiling, "record", "--", sys.executable, "-c", "pass", code=code)


@pytest.mark.release
def test_the_binary_reproduces_committed_results(ceiling: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)
    execute(ceiling, "reproduce", "--check", "results/hub_ceiling")


@pytest.mark.release
def test_the_wheel_gives_the_same_results_as_the_binary(ceiling: Path) -> None:
    (wheel,) = DIST.glob(f"*-abi3-*{WHEEL_TAG}*.whl")
    execute(sys.executable, "-m", "venv", "venv")
    scripts = Path("venv", "Scripts" if IS_WINDOWS else "bin").absolute()
    python, command = scripts / f"python{EXTENSION}", scripts / f"ceiling{EXTENSION}"
    execute(python, "-m", "pip", "install", "--no-index", verified(wheel))
    execute(ceiling, "init")
    execute(ceiling, "run", "scenario.toml", "--out", "binary")
    execute(command, "run", "scenario.toml", "--out", "wheel")
    assert Path("wheel/runs.csv").read_bytes() == Path("binary/runs.csv").read_bytes()
    version = execute(python, "-c", "import ceiling; print(ceiling.__version__)")
    assert execute(ceiling, "--version").split()[1] == version.strip()
