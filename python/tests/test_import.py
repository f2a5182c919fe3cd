"""Recordings can be imported from files and from data frames."""

from pathlib import Path

import pandas as pd
import polars as pl
import pyarrow as pa
import pytest

import ceiling


def jobs(count: int = 60) -> pd.DataFrame:
    queued = pd.Timestamp("2026-03-02 08:00", tz="UTC") + pd.to_timedelta(
        [10 * job for job in range(count)], unit="s"
    )
    work = pd.to_timedelta([3 + job % 5 for job in range(count)], unit="s")
    return pd.DataFrame({"queued": queued, "started": queued, "ended": queued + work})


def test_a_data_frame_is_read_like_its_file(tmp_path: Path) -> None:
    frame = jobs()
    file = tmp_path / "jobs.csv"
    frame.to_csv(file, index=False)
    one, other = ceiling.import_traces(frame), ceiling.import_traces(file)
    assert one.scenario == other.scenario
    assert ceiling.import_traces(pl.from_pandas(frame)).report["parameters"] == one.report["parameters"]
    assert one.study.run(replicates=2).answer
    saved = one.save(tmp_path / "mine.toml")
    assert saved.to_toml().replace("mine", "scenario") == one.study.to_toml()
    with pytest.raises(FileExistsError, match=r"jobs\.csv"):
        one.save(tmp_path / "jobs.toml")


def test_durations_are_read_in_any_kind_of_frame() -> None:
    frame = jobs()[["started"]].assign(duration=pd.Timedelta("7s"))
    for one in (frame, pl.from_pandas(frame), pa.Table.from_pandas(frame), frame.set_index("started")):
        (solve,) = (
            found for found in ceiling.import_traces(one).report["parameters"] if "solve" in found["key"]
        )
        assert solve["mean"] == pytest.approx(7)


def test_a_study_keeps_its_temporary_files_alive() -> None:
    assert ceiling.import_traces(jobs()).study.run([1, 2], replicates=2).answer


def test_columns_can_be_mapped_to_custom_names() -> None:
    frame = jobs().rename(columns={"started": "went off"})
    assert ceiling.import_traces(frame, columns={"started": "went off"}).report
    with pytest.raises(ValueError, match="unknown column `begun`"):
        ceiling.import_traces(frame, columns={"begun": "went off"})
    with pytest.raises(ValueError, match="there is no format `csvv`"):
        ceiling.import_traces(frame, format="csvv")


def test_traces_are_replayed_against_a_given_limit() -> None:
    spans = Path(__file__).parents[2] / "tests/data/recordings/langgraph_openinference_3users.jsonl.gz"
    imported = ceiling.import_traces(spans, holdout=0, limits={"provider.concurrency": 4})
    assert "users. Bottleneck: provider (calls)" in imported.study.find().answer
    with pytest.raises(ValueError, match="cannot set this key"):
        ceiling.import_traces(spans, limits={"agents": 4})
