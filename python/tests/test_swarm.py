"""The real swarm in benches/swarm does what its designs say, and the simulator forecasts it.

No test depends on the speed of the machine.
"""

import csv
import gzip
import json
import math
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import numpy as np
import pytest

import embedded
import rows
from comparison import MEASURES, print_verdict
from designs import NO_QUERY, Task
from errors import SwarmError
from measure import sharing
from saturation import forecast_ceiling
from scenario import scenario
from simulate import Simulator

ROOT = Path(__file__).parents[2]
SWARM = [sys.executable, str(ROOT / "benches/swarm")]
RECORDED = ROOT / "tests/data/measurements/swarm.csv"


def swarm(*arguments: object, directory: Path = ROOT) -> subprocess.CompletedProcess[str]:
    words = [*SWARM, *map(str, arguments)]
    return subprocess.run(words, cwd=directory, capture_output=True, text=True, check=False, timeout=900)


def measured(out: Path, *arguments: object) -> tuple[dict[str, rows.Values], str]:
    done = swarm("run", "--out", out, *arguments)
    assert done.returncode == 0, done.stderr
    return {row.design: row.values for row in rows.read(out / "measured.csv")}, done.stdout


def test_thirty_agents_send_the_messages_and_reuse_what_the_simulator_says(tmp_path: Path) -> None:
    real, printed = measured(tmp_path, "--agents", 30, "--tasks", 1500, "--step", 0.02)
    solved = {design: 1 - values["reuse_ratio"] for design, values in real.items()}
    assert solved["alone"] == solved["hub"] == 1
    messages = {design: values["messages_per_task"] for design, values in real.items()}
    # An agent holds one in 30 buckets itself.
    assert messages.pop("routing") == pytest.approx((16 + 8 * solved["routing"]) * 29 / 30, rel=0.01)
    assert messages == pytest.approx(
        {
            "alone": 0,
            "hub": 2.04,
            "hub_memory": 2.04,
            "store": 2 + solved["store"],
            "redis": 2 + solved["redis"],
        }
    )
    # Without sharing, all but one solve of each answer are avoidable.
    avoidable = real["alone"]["redundant_by_label_ratio"] + real["alone"]["duplicates_by_label_ratio"]
    assert avoidable == pytest.approx(1 - len({query.labels for query in embedded.generate(1500)}) / 1500)
    # The fit cannot explain how these labels repeat, and must say so. The recorded swarm tests both forecasts.
    assert "  avoidable: unknown\n  duplicates: unknown\n" in printed
    for name in ("reuse", "wrong reuse", "messages"):
        (line,) = (line for line in printed.splitlines() if line.startswith(f"  {name}: "))
        assert "; 6 of 6 within" in line, printed


def test_a_steady_swarm_is_forecast_before_it_is_measured(tmp_path: Path) -> None:
    done = swarm("steady", "--agents", 8, "--step", 0.02, "--repeats", 1, "--out", tmp_path)
    # The verdict depends on the machine.
    assert done.returncode in (0, 1), done.stderr
    assert len(done.stdout.splitlines()) == 4, done.stderr
    assert [row.values["tasks"] for row in rows.read(tmp_path / "measured.csv")] == [8 * 20] * 3
    assert (tmp_path / "forecast.csv").stat().st_mtime < (tmp_path / "measured.csv").stat().st_mtime
    assert (tmp_path / "scenario.toml").read_text().count('key = "agent.step_cpu"') == 3


def test_one_agent_reuses_exactly_what_a_full_scan_finds(tmp_path: Path) -> None:
    designs = ["hub_memory", "store", "redis"]
    real, _ = measured(tmp_path, "--agents", 1, "--tasks", 250, "--step", 0.001, "--designs", *designs)
    queries = embedded.generate(250)
    stored: list[np.typing.NDArray[np.float32]] = []
    for index in np.random.default_rng(1).permutation(250):
        unit = queries[index].vector / np.linalg.norm(queries[index].vector)
        if all(unit @ other < 0.85 for other in stored):
            stored.append(unit)
    assert len(stored) < 230
    assert [real[design]["reuse_ratio"] for design in designs] == pytest.approx([1 - len(stored) / 250] * 3)


def test_the_recorded_swarm_is_forecast_from_its_small_runs(tmp_path: Path) -> None:
    if "CEILING_DATA" not in os.environ:
        pytest.skip("CEILING_DATA is not set")
    done = swarm(
        "forecast", RECORDED, "--data", Path(os.environ["CEILING_DATA"], "queries"), "--out", tmp_path
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert (tmp_path / "banking77.toml").read_text() == (ROOT / "benches/swarm/banking77.toml").read_text()


def test_the_committed_scenario_has_no_cost_from_a_large_run(tmp_path: Path) -> None:
    committed = ROOT / "benches/swarm/banking77.toml"
    Simulator([sys.executable, "-m", "ceiling"], tmp_path).call("check", committed)
    small = [row for row in rows.read(RECORDED) if row.values["agents"] <= 100]
    sizes = sorted({int(row.values["agents"]) for row in rows.read(RECORDED)})
    queries = committed.read_text().partition("[workload.queries]\n")[2].partition("\n\n")[0]
    settings = rows.DEFAULTS | small[0].values
    assert scenario(rows.medians(small), sizes, settings, queries, "optimistic") == committed.read_text()


def test_the_forecast_ceiling_is_the_step_divided_by_the_time_of_the_hub(tmp_path: Path) -> None:
    hub = next(row.values for row in rows.read(RECORDED) if row.design == "hub")
    hub = rows.DEFAULTS | hub | {"cores": 2, "server_cpu_ms_per_task": 10, "result_cpu_ms_per_task": 9}
    simulator = Simulator([sys.executable, "-m", "ceiling"], tmp_path)
    assert forecast_ceiling(hub, 200, simulator) == pytest.approx(1 / 0.010, rel=0.01)


def test_tasks_are_judged_by_their_labels() -> None:
    tasks = [
        Task(query=0, agent=0, source=NO_QUERY, free_at=0, started_at=0, ended_at=2),
        Task(query=1, agent=1, source=NO_QUERY, free_at=0, started_at=0, ended_at=3),  # a duplicate
        Task(query=2, agent=0, source=NO_QUERY, free_at=2, started_at=2, ended_at=4),  # redundant
        Task(query=3, agent=1, source=0, free_at=3, started_at=3, ended_at=4),  # a wrong reuse
        Task(query=4, agent=0, source=0, free_at=4, started_at=4, ended_at=5),  # a reuse without a path
    ]
    assert sharing(tasks, [frozenset(letters) for letters in ("a", "a", "ab", "c", "a")]) == {
        "reuse_ratio": 0.4,
        "paths_count": 1,
        "wrong_of_reuses_ratio": 0.5,
        "redundant_by_label_ratio": 0.2,
        "duplicates_by_label_ratio": 0.2,
    }
    assert math.isnan(sharing(tasks, [frozenset()] * 5)["wrong_of_reuses_ratio"])


@pytest.mark.parametrize(
    ("changes", "miss_count"),
    [
        ({}, 0),
        ({"reuse_ratio": 0.54, "wrong_of_reuses_ratio": 0.51, "server_cpu_ms_per_task": 0.75}, 0),
        ({"reuse_ratio": 0.56, "paths_count": 0.44, "messages_per_task": 0.52}, 3),
        ({"avoidable_work_ratio": 0.56, "duplicates_by_label_ratio": 0.44, "wrong_of_reuses_ratio": 0.53}, 3),
        ({"server_cpu_ms_per_task": 0.2}, 0),
        ({"server_cpu_ms_per_task": 0.2, "server_cpu_ms_max": 0.3}, 1),
        ({"latency_s_mean": 0.8}, 1),
    ],
)
def test_the_verdict_counts_each_miss(changes: rows.Values, miss_count: int) -> None:
    fast = {measure.column: 0.5 for measure in MEASURES} | {"server_cpu_ms_max": 0.9}
    real = {("store", 300): fast, ("routing", 300): fast | {"latency_s_mean": 0.7}}
    assert print_verdict(real, real | {("store", 300): fast | changes}) == miss_count


VECTOR = [0.5, -1.0, 2.0, 0.0, 1.0, 1.0, 1.0, 0.25]
NUMBERS = ",".join(map(str, VECTOR))


@pytest.mark.parametrize(
    ("text", "labels"),
    [
        (json.dumps({"text": "?", "embedding": VECTOR, "label": ["a", "b"]}) + '\n{"text": "Total"}', "ab"),
        (json.dumps([{"id": "1", "values": VECTOR, "metadata": {"intent": 0}}]), "0"),
        (json.dumps({"response": {"body": {"data": [{"embedding": VECTOR}]}}}), ""),
        (f'Query,Answer ID,query_embedding\n"a, b",a|b,"{VECTOR}"\nTotal,,', "ab"),
        (f"vector\tlabel\narray({VECTOR}, dtype=float32)\t['a', 'b']", "ab"),
        (",".join(f"e{index}" for index in range(8)) + f",class\n{NUMBERS},a", "a"),
        (NUMBERS.replace(",", " "), ""),
    ],
)
def test_each_layout_of_queries_is_read(text: str, labels: str, tmp_path: Path) -> None:
    for content in (text.encode(), gzip.compress(text.encode())):
        (tmp_path / "queries").write_bytes(content)
        (query,) = embedded.read(tmp_path / "queries", {})
        assert (query.vector.tolist(), query.labels) == (VECTOR, frozenset(labels))


def test_an_array_and_named_columns_are_read(tmp_path: Path) -> None:
    np.save(tmp_path / "queries.npy", [VECTOR, VECTOR])
    assert [query.vector.tolist() for query in embedded.read(tmp_path / "queries.npy", {})] == [VECTOR] * 2
    (tmp_path / "queries.jsonl").write_text(json.dumps({"a": {"b": VECTOR}, "label": "x"}))
    (query,) = embedded.read(tmp_path / "queries.jsonl", {"embedding": "a.b", "label": ""})
    assert (query.vector.tolist(), query.labels) == (VECTOR, frozenset())


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (b"", "has no embeddings"),
        (b"text\nhello", "has no embeddings"),
        (b"\xff\xfe\x00", "is not a table of queries"),
        (b"\x1f\x8b\x08", "is not a table of queries"),
        (b'{"embedding": [1, 2]}\n{"embe', "is not a table of queries"),
        (b'{"embedding": [1, 2]}\n{"embedding": [0, 0]}', "query 2: an embedding must be"),
        (b'{"embedding": [1, 2]}\n{"embedding": [1, 2, 3]}', "different lengths"),
        (b'{"embedding": [1, 2]}', "50 are needed"),
    ],
)
def test_a_bad_table_of_queries_is_an_error(content: bytes, message: str, tmp_path: Path) -> None:
    (tmp_path / "queries").write_bytes(content)
    with pytest.raises(SwarmError, match=message):
        embedded.load("queries", None, {}, tmp_path)


@pytest.mark.parametrize(
    ("column", "value"), [("agents", "0"), ("tasks", "many"), ("reuse_ratio", ""), ("design", "ring")]
)
def test_a_bad_measurement_is_an_error(column: str, value: str, tmp_path: Path) -> None:
    row = next(csv.DictReader(RECORDED.read_text().splitlines())) | {column: value}
    (tmp_path / "bad.csv").write_text(",".join(row) + "\n" + ",".join(row.values()))
    with pytest.raises(SwarmError, match=f"line 2: .*{column}"):
        rows.read(tmp_path / "bad.csv")


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ("run --agents 0", "`0` is not an integer from 1"),
        ("run --agents 60 --tasks 50", "60 agents need as many queries"),
        ("run --queries absent.csv", "cannot read absent.csv"),
        ("saturate --ceiling ./absent", "cannot run ./absent"),
        ("forecast absent.csv", "cannot read absent.csv"),
    ],
)
def test_a_bad_option_is_an_error(arguments: str, message: str, tmp_path: Path) -> None:
    done = swarm(*arguments.split(), directory=tmp_path)
    assert (done.returncode, done.stdout) == (2, "")
    assert message in done.stderr


def parents() -> dict[int, int]:
    """Return the parent of each running process."""
    found = {}
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(FileNotFoundError, ProcessLookupError):
            state, parent, *_ = (path / "stat").read_bytes().rpartition(b") ")[2].split()
            if state != b"Z":
                found[int(path.name)] = int(parent)
    return found


def descendants(pid: int) -> set[int]:
    children = {child for child, parent in parents().items() if parent == pid}
    return children.union(*map(descendants, children))


def wait_until(condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.02)


@pytest.mark.parametrize(("number", "code"), [(signal.SIGINT, 130), (signal.SIGKILL, -signal.SIGKILL)])
def test_no_process_outlives_the_command(number: int, code: int, tmp_path: Path) -> None:
    words = [*SWARM, "run", "--designs", "redis", "--agents", "4", "--tasks", "50", "--step", "600"]
    environment = os.environ | {"TMPDIR": str(tmp_path)}
    with subprocess.Popen(words, stderr=subprocess.PIPE, env=environment, start_new_session=True) as command:
        try:
            # Four hosts and the server; `with-server`, its command and Redis.
            wait_until(lambda: command.poll() is not None or len(descendants(command.pid)) >= 8)
            started = descendants(command.pid)
        finally:
            # A terminal sends Ctrl-C to the whole group.
            (os.killpg if number == signal.SIGINT else os.kill)(command.pid, number)
        _, errors = command.communicate(timeout=120)
    assert command.returncode == code
    assert b"Traceback" not in errors
    wait_until(lambda: started.isdisjoint(parents()))
