"""`Study` gives the same files and messages as the command."""

import os
import pickle
import signal
import subprocess
import sys
import threading
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path
from typing import Any

import numpy as np
import pytest

import ceiling

COMMAND = [sys.executable, "-m", "ceiling"]

HUB: dict[str, Any] = {
    "agents": [10, 20],
    "replicates": 2,
    "duration": "60 s",
    "warm_up": "10 s",
    "topology": [{"name": "hub", "coordination": {"hub": {"cores": 2}}}],
}


def without_timing(files: dict[str, bytes]) -> dict[str, bytes]:
    """Also omits the page, which only the command writes with the results."""
    return {name: content for name, content in files.items() if name not in ("timing.csv", "report.html")}


@pytest.mark.parametrize(
    ("verb", "results"),
    [
        ("run --agents 10,30 --replicates 2 --verbose", lambda study: study.run([10, 30], replicates=2)),
        ("find --agents-max 200", lambda study: study.find(agents_max=200)),
        ("explain --agents 30 --no-sensitivity", lambda study: study.explain(30, sensitivity=False)),
    ],
)
def test_files_and_text_match_the_command(
    verb: str, results: Callable[[ceiling.Study], ceiling.Results], starter: Path, tmp_path: Path
) -> None:
    out = tmp_path / "out"
    args = [*COMMAND, *verb.split(), str(starter), "--out", str(out), "--quiet"]
    process = subprocess.run(args, check=True, capture_output=True, text=True)
    found = results(ceiling.Study(starter))
    written = {file.name: file.read_bytes() for file in out.iterdir()}
    assert without_timing(found.files) == without_timing(written)
    assert str(found) == process.stdout
    found.save(tmp_path / "saved")
    saved = {file.name: file.read_bytes() for file in (tmp_path / "saved").iterdir()}
    assert without_timing(saved) == without_timing(written)


def test_a_scenario_comes_from_a_file_a_dictionary_or_keywords(starter: Path) -> None:
    one, other = ceiling.Study(HUB), ceiling.Study(**HUB)
    assert one.to_toml() == other.to_toml()
    assert (one.name, one.topologies, one.agents) == ("scenario", ["hub"], [10, 20])
    changed = ceiling.Study(starter, seed=9, changes={"topology.coordination.hub.cores": 16})
    assert "seed = 9" in changed.to_toml()
    assert "cores = 16" in changed.to_toml()
    assert ceiling.Study(HUB, agents=np.arange(1, 4)).agents == [1, 2, 3]


def test_python_values_are_converted_and_validated() -> None:
    study = ceiling.Study(
        {**HUB, "agents": range(10, 30, 10)}, duration=timedelta(minutes=2), replicates=np.int64(3)
    )
    assert study.agents == [10, 20]
    assert ceiling.Study(study, seed=9).to_toml() == study.changed({"seed": 9}).to_toml()
    for value, message in ((None, "is None"), (float("nan"), "is nan"), (object(), "cannot be")):
        with pytest.raises((TypeError, ValueError), match=f"`topology\\[0\\].cores` {message}"):
            ceiling.Study(HUB, topology=[{"cores": value}])
    for agents in ("12", 10.9):
        with pytest.raises(ceiling.ScenarioError, match="agents"):
            study.run(agents)  # type: ignore[arg-type]
    with pytest.raises(ValueError, match="`jobs` must be 1 or more"):
        study.run(jobs=-1)
    with pytest.raises(ValueError, match="`precision` must be a fraction"):
        study.run(precision=2)


def test_studies_and_tables_can_be_pickled(starter: Path) -> None:
    study = ceiling.Study(starter, seed=7)
    assert pickle.loads(pickle.dumps(study)).to_toml() == study.to_toml()
    table = study.run(10, replicates=2).table
    assert pickle.loads(pickle.dumps(table)).to_csv() == table.to_csv()


def test_errors_match_those_of_the_command(tmp_path: Path) -> None:
    file = tmp_path / "broken.toml"
    file.write_text("agents = [10]\nduratoin = '1 s'\n")
    with pytest.raises(ceiling.ScenarioError, match="did you mean `duration`") as caught:
        ceiling.Study(file)
    process = subprocess.run([*COMMAND, "check", str(file)], capture_output=True, text=True, check=False)
    assert str(caught.value) == process.stderr.strip()
    with pytest.raises(FileNotFoundError, match=r"missing\.toml"):
        ceiling.Study(tmp_path / "missing.toml")
    with pytest.raises(ValueError, match="did you mean `hub`"):
        ceiling.Study(HUB).run(topologies="hubb")


def test_tables_keep_their_types() -> None:
    results = ceiling.Study(HUB).run()
    frame = results.to_pandas()
    assert frame["mean"].dtype == "float64"
    assert set(frame["topology"]) == {"hub"}
    assert frame["agents"].dtype == "Int64"
    assert results.to_polars().shape == frame.shape
    assert results.to_arrow().num_rows == len(results.table) == len(frame)
    runs = results.tables["runs"]
    assert runs.units["task_latency_s_mean"] == "s"
    assert runs.to_csv() == results.files["runs.csv"]


def test_results_render_as_html() -> None:
    results = ceiling.Study(HUB).run()
    shown = results._repr_html_()
    assert results.answer in shown
    assert "<svg" in shown
    assert "<table>" in results.table._repr_html_()


def test_find_rejects_a_sweep_but_accepts_each_combination() -> None:
    key = "topology.coordination.hub.result"
    claim = {
        "metric": "throughput_hz",
        "topology": "hub",
        "agents": 10,
        "at_least": "0 /s",
        "at": {key: "20 ms"},
    }
    for axis in (
        {"values": ["10 ms", "20 ms"]},
        {"range": {"from": "10 ms", "to": "20 ms", "step": "10 ms"}},
    ):
        study = ceiling.Study(HUB, sweep={"axis": [{"key": key, **axis}]}, expect=[claim])
        with pytest.raises(ValueError, match="sweeps 2 combinations"):
            study.find()
        found = {label: one.find(agents_max=100) for label, one in study.combinations().items()}
        assert list(found) == [f"{key} = 10 ms", f"{key} = 20 ms"]
    assert len({result.files["ceilings.csv"] for result in found.values()}) == 2


def test_progress_is_reported_and_other_threads_keep_running() -> None:
    reported: list[tuple[int, int]] = []
    ticks = 0
    is_done = threading.Event()

    def tick() -> None:
        nonlocal ticks
        while not is_done.wait(0.001):
            ticks += 1

    thread = threading.Thread(target=tick)
    thread.start()
    ceiling.Study(HUB).run([100, 200], replicates=10, progress=lambda *counts: reported.append(counts))
    is_done.set()
    thread.join()
    assert reported[-1] == (20, 20)
    assert ticks > 0


def test_ctrl_c_interrupts_a_run() -> None:
    study = ceiling.Study(HUB, duration="10 h")
    # A background process ignores SIGINT, so install the default handler.
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    # Without the interrupt this takes hours.
    threading.Timer(0.5, os.kill, (os.getpid(), signal.SIGINT)).start()
    try:
        with pytest.raises(KeyboardInterrupt):
            study.run([100], replicates=5_000)
    finally:
        signal.signal(signal.SIGINT, before)


def test_an_exception_in_the_progress_callback_ends_the_run() -> None:
    def fail(_done: int, _total: int) -> None:
        raise LookupError

    with pytest.raises(LookupError):
        ceiling.Study(HUB).run(replicates=50, progress=fail)
