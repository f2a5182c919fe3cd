"""Runs on a Dask cluster give the same bytes as local runs, even if a worker dies."""

import asyncio
import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from distributed import Client, LocalCluster

import ceiling
from ceiling._dask import blocks, joined, thread_count


@pytest.fixture(scope="module")
def client() -> Iterator[Client]:
    with (
        LocalCluster(n_workers=4, threads_per_worker=1, dashboard_address=None) as cluster,
        Client(cluster) as client,
    ):
        yield client


def without_timing(files: dict[str, bytes]) -> dict[str, bytes]:
    return {name: content for name, content in files.items() if name != "timing.csv"}


@pytest.mark.filterwarnings("ignore")
def test_killing_a_worker_does_not_change_the_results(client: Client, starter: Path) -> None:
    sweep = {"axis": [{"key": "topology.coordination.hub.cores", "values": [1, 2, 4]}]}
    study = ceiling.Study(starter, sweep=sweep, duration="200 s", warm_up="50 s")
    process = next(iter(client.run(os.getpid).values()))
    reported: list[tuple[int, int]] = []

    def kill_one(done: int, total: int) -> None:
        if not reported:
            os.kill(process, signal.SIGKILL)
        reported.append((done, total))

    spread = study.run(client=client, progress=kill_one)
    assert reported[-1] == (72, 72)
    assert without_timing(spread.files) == without_timing(study.run().files)


@pytest.mark.filterwarnings("ignore")
def test_workers_get_the_input_files_and_detect_the_warm_up(client: Client, tmp_path: Path) -> None:
    (tmp_path / "tables").mkdir()
    (tmp_path / "scenarios").mkdir()
    (tmp_path / "tables/times.csv").write_text("seconds\n1\n2\n3\n9\n")
    scenario = tmp_path / "scenarios/own.toml"
    scenario.write_text(
        "agents = [5, 10]\nreplicates = 2\nduration = '300 s'\n"
        "workload.task.solve.empirical = { file = '../tables/times.csv', column = 'seconds', unit = 's' }\n"
        "[[topology]]\nname = 'hub'\n[topology.coordination.hub]\ncores = 1\n"
    )
    study = ceiling.Study(scenario)
    assert without_timing(study.run(client=client).files) == without_timing(study.run().files)
    # An absolute path that contains `..`.
    absolute = f"{tmp_path}/scenarios/../tables/times.csv"
    study = study.changed({"workload.task.solve.empirical.file": absolute})
    assert without_timing(study.run(client=client).files) == without_timing(study.run().files)


@pytest.mark.filterwarnings("ignore")
def test_the_command_runs_on_a_cluster(client: Client, starter: Path, tmp_path: Path) -> None:
    args = [sys.executable, "-m", "ceiling", "run", str(starter), "--agents", "10,20", "--quiet", "--out"]
    for name, more in (("alone", []), ("spread", ["--dask", str(client.scheduler_info()["address"])])):
        subprocess.run([*args, str(tmp_path / name), *more], check=True, capture_output=True)
    files = {name: list((tmp_path / name).iterdir()) for name in ("alone", "spread")}
    contents = {name: {file.name: file.read_bytes() for file in all_of} for name, all_of in files.items()}
    assert without_timing(contents["alone"]) == without_timing(contents["spread"])


def test_a_cluster_without_workers_is_not_an_error(client: Client, monkeypatch: pytest.MonkeyPatch) -> None:
    class SeparateTimeoutError(Exception):
        """Like asyncio.TimeoutError in Python 3.10, this is no subclass of the built-in TimeoutError."""

    def time_out(*_: object, **__: object) -> None:
        raise SeparateTimeoutError

    with monkeypatch.context() as patch:
        patch.setattr(asyncio, "TimeoutError", SeparateTimeoutError)
        patch.setattr(client, "wait_for_workers", time_out)
        patch.setattr(client, "nthreads", dict)
        assert thread_count(client) == 1


def test_blocks_cost_about_the_same() -> None:
    portions = [(cell, 0, 1, cost) for cell, cost in enumerate([1000, 10, 10, 10, 500, 1, 1, 1] * 50)]
    divided = blocks(portions, thread_count=4)
    assert sorted(index for block in divided for index, _ in block) == list(range(400))
    costs = [sum(cost for _, (*_, cost) in block) for block in divided]
    assert max(costs) <= 2 * sum(costs) / 64
    assert 50 <= len(divided) <= 128


def test_consecutive_replicates_are_joined() -> None:
    runs = [(cell, run, run + 1, 5) for cell in (0, 1) for run in (0, 1, 2, 5)]
    parts = joined(list(enumerate(runs)))
    assert parts == [(0, (0, 0, 3, 15)), (3, (0, 5, 6, 5)), (4, (1, 0, 3, 15)), (7, (1, 5, 6, 5))]
