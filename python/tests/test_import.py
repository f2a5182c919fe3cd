"""Recordings can be imported from files and from data frames."""

import pickle
from math import nan
from pathlib import Path
from typing import Any

import pandas as pd
import polars as pl
import pyarrow as pa
import pytest
from pyarrow import parquet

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
        ceiling.import_traces(spans, limits={"seed": 4})


def spans() -> pd.DataFrame:
    """Return spans as Langfuse exports them, with the usage in a nested column."""
    start = pd.Timestamp("2026-03-02 08:00", tz="UTC")
    rows = [
        {
            "id": f"{request}-{kind}",
            "trace_id": str(request),
            "parent_observation_id": f"{request}-AGENT" if kind == "GENERATION" else None,
            "type": kind,
            "name": "lead" if kind == "AGENT" else "it's m",
            "start_time": start + pd.Timedelta(seconds=10 * request),
            "end_time": start + pd.Timedelta(seconds=10 * request + 3),
            "usage_details": {"input": 100, "input_cached_tokens": 900, "output": 50},
        }
        for request in range(8)
        for kind in ("AGENT", "GENERATION")
    ]
    return pd.DataFrame(rows)


def test_spans_are_read_from_any_kind_of_frame_and_from_parquet(tmp_path: Path) -> None:
    frame = spans()
    table = pa.Table.from_pandas(frame)
    usage = pa.array([list(row.items()) for row in frame["usage_details"]], pa.map_(pa.string(), pa.int64()))
    with_map = table.set_column(table.schema.get_field_index("usage_details"), "usage_details", usage)
    parquet.write_table(with_map, tmp_path / "spans.parquet")
    for source in (frame, pl.from_pandas(frame), table, tmp_path / "spans.parquet", tmp_path):
        text = str(ceiling.import_traces(source, holdout=0))
        assert "Langfuse observations: 16 read, 16 used" in text
        assert "1.00 model calls with 1000 input and 50 output tokens. Without waits it takes 3 s" in text


def test_a_data_frame_of_phoenix_is_no_job_log() -> None:
    names = {"id": "context.span_id", "trace_id": "context.trace_id", "parent_observation_id": "parent_id"}
    frame = spans().rename(columns={**names, "type": "span_kind"}).replace("GENERATION", "LLM")
    frame = frame.set_index("context.span_id", drop=False)
    assert ceiling.import_traces(frame, holdout=0).report["formats"] == ["Phoenix spans"]


def test_a_job_log_in_parquet_is_read_like_its_frame(tmp_path: Path) -> None:
    jobs(5000).to_parquet(tmp_path / "jobs.parquet")
    one, other = (
        ceiling.import_traces(source, holdout=0) for source in (jobs(5000), tmp_path / "jobs.parquet")
    )
    assert one.scenario == other.scenario


def waiting_jobs() -> pd.DataFrame:
    """Return jobs that have waited for 2 slots. They are too few to show that limit."""
    rows, free_at = [], [0.0, 0.0]
    for job in range(45):
        queued = 30.0 * (job // 5) + 0.7 * (job % 5)
        started = max(queued, free_at[job % 2])
        free_at[job % 2] = started + 5
        rows.append((queued, started, started + 5))
    return 1.77e9 + pd.DataFrame(rows, columns=["queued", "started", "ended"])


def test_a_later_limit_has_the_same_effect_as_one_of_the_import(tmp_path: Path) -> None:
    def runs(study: ceiling.Study) -> str:
        return str(study.run(replicates=2).to_pandas().to_csv())

    limit = {"provider.concurrency": 2}
    early = ceiling.import_traces(waiting_jobs(), holdout=0, limits=limit).study
    saved = ceiling.import_traces(waiting_jobs(), holdout=0).save(tmp_path / "mine.toml")
    later = saved.changed(limit)
    assert runs(later) == runs(early)
    assert runs(ceiling.Study(tmp_path / "mine.toml", changes=limit)) == runs(early)
    assert runs(saved.changed({"provider.concurrency": 3}).changed(limit)) == runs(early)
    assert runs(pickle.loads(pickle.dumps(later))) == runs(early)

    (tmp_path / "mine_timeline.bin").unlink()
    with pytest.warns(UserWarning, match="recorded times are not available"):
        with_waits = saved.changed(limit)
    assert runs(with_waits) != runs(early)


def test_a_timeline_is_not_overwritten(tmp_path: Path) -> None:
    (tmp_path / "mine_timeline.bin").write_text("other")
    with pytest.raises(FileExistsError, match=r"mine_timeline\.bin"):
        ceiling.import_traces(jobs()).save(tmp_path / "mine.toml")


def test_workers_pools_and_sampling_can_be_stated() -> None:
    def parameters(imported: ceiling.Imported) -> dict[str, float]:
        return {found["key"]: found["mean"] for found in imported.report["parameters"]}

    whole = parameters(ceiling.import_traces(jobs(), workers=3, pools={"job": 2}))
    assert (whole["agents"], whole["resource.job pool.units"]) == (3, 2)
    sample = parameters(ceiling.import_traces(jobs(), sampled=0.1))
    assert sample["workload.arrivals.rate"] == pytest.approx(10 * whole["workload.arrivals.rate"])
    with pytest.raises(ValueError, match=r"^`pools`: the recording has no span, tool or model `search`"):
        ceiling.import_traces(jobs(), pools={"search": 2})


@pytest.mark.parametrize(
    "wrong", [{"workers": 0}, {"workers": 2**32}, {"pools": {"job": -1}}, {"sampled": 10}, {"sampled": nan}]
)
def test_an_impossible_statement_is_rejected(wrong: dict[str, Any]) -> None:
    with pytest.raises(ValueError, match=f"`{next(iter(wrong))}` must be"):
        ceiling.import_traces(jobs(), **wrong)


def test_force_replaces_an_earlier_import_but_not_a_users_table(tmp_path: Path) -> None:
    imported, directory = ceiling.import_traces(jobs()), tmp_path / "new"
    imported.save(directory / "mine.toml")
    imported.save(directory / "mine.toml", force=True)
    (directory / "sales.csv").write_text("quarter,revenue")
    with pytest.raises(FileExistsError, match=r"sales\.csv"):
        imported.save(directory / "sales.toml", force=True)
    assert (directory / "sales.csv").read_text() == "quarter,revenue"
    assert not (directory / "sales.toml").exists()
