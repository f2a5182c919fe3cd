"""`ceiling.plan`, and the searches over other keys than the number of agents."""

from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import pytest

import ceiling

RECORDING = Path(__file__).parents[2] / "tests/data/recordings/pydantic_ai_limit6.jsonl.gz"
QUICK = {"replicates": 2, "ceiling.precision": "5 %"}


def queue() -> ceiling.Study:
    """Return 10 agents whose tasks take 1 s, so that they saturate at 10 tasks per second."""
    return ceiling.Study(
        agents=[10],
        replicates=3,
        duration="600 s",
        warm_up="20 s",
        workload={"arrivals": {"poisson": {"rate": "2 /s"}}, "task": {"solve": "1 s"}},
        topology=[{"name": "pool", "coordination": {"hub": {"result": "1 ms"}}}],
    )


def test_a_recording_is_planned(tmp_path: Path) -> None:
    plan = ceiling.plan(RECORDING, changes=QUICK)
    assert (plan.verdict, plan.unit, plan.bottleneck) == ("yes", "requests/s", "provider (calls)")
    assert plan.capacity is not None
    assert plan.capacity["value"] == pytest.approx(0.791, rel=0.1)
    assert plan.report["limits"][0]["source"] == "measured"
    # The `operation.cost` attributes of the 351 recorded requests sum to 0.4788.
    assert plan.cost_per_request == pytest.approx(0.4788 / 351, rel=0.02)
    assert str(plan).startswith(plan.answer)
    plan.save(tmp_path)
    assert (tmp_path / "plan.html").read_text().startswith("<!doctype html>")


def test_changes_describe_a_measured_server() -> None:
    directory = Path(__file__).parents[2] / "crates/import/tests/data/llm_tests"
    tests = [directory / f"aiperf_c{count}.json.gz" for count in (1, 4, 16)]
    server = {"server.replicas": 2, "server.kv_tokens": 100000}
    plan = ceiling.plan(tests, changes=server | {"replicates": 1, "ceiling.events_max": 1})
    assert "\nreplicas = 2\n" in plan.study.to_toml()
    assert "\nkv_tokens = 100000\n" in plan.study.to_toml()
    with pytest.raises(ValueError, match=r"`server\.gpus` does not describe a measured server"):
        ceiling.plan(tests, changes={"server.gpus": 2})


def test_limits_merge_with_those_of_the_scenario() -> None:
    study = queue().changed({"ceiling.requirements": ["peak utilization <= 50 %"], **QUICK})
    plan = ceiling.plan(study, rate=6, limits="p95 latency < 30 s")
    assert plan.verdict == "no"
    assert plan.ceiling is not None
    assert plan.ceiling["value"] == pytest.approx(5, rel=0.06)


def test_a_plan_checks_a_requirement_that_defines_no_ceiling() -> None:
    for bound, verdict in [(50, "yes"), (10, "no")]:
        limit = f"pool peak utilization <= {bound} % at 10 agents"
        assert ceiling.plan(queue(), rate=3, limits=limit, changes=QUICK).verdict == verdict


def test_a_saved_plan_keeps_its_version_until_it_changes(tmp_path: Path) -> None:
    plan, saved = ceiling.plan(queue(), rate=3, changes=QUICK), tmp_path / "plan.json"
    plan.save(tmp_path)
    older = saved.read_text(encoding="utf-8").replace(ceiling.__version__, "0.0.9")
    saved.write_text(older, encoding="utf-8", newline="\n")
    plan.save(tmp_path)
    assert saved.read_text(encoding="utf-8") == older
    ceiling.plan(queue(), rate=4, changes=QUICK).save(tmp_path)
    assert ceiling.__version__ in saved.read_text(encoding="utf-8")


def test_a_study_is_planned() -> None:
    plan = ceiling.plan(queue(), rate=20)
    assert plan.verdict == plan.answers[0]["verdict"] == "no"
    assert plan.checks == plan.needs == []
    assert plan.report["changes"][0]["settings"][0] in ("agents=26", "agents=27")
    with pytest.raises(ValueError, match="one target"):
        ceiling.plan(queue(), rate=20, scale=2)
    with pytest.raises(ValueError, match="use `rate` or `scale`"):
        ceiling.plan(queue(), users=5)


def test_run_and_find_have_the_same_answer() -> None:
    for results in (queue().run(), queue().find()):
        (answer,) = results.answers
        assert (answer["verdict"], answer["bottleneck"]["queue"]) == ("yes", "agents")
        assert answer["bottleneck"]["utilization"] == pytest.approx(0.2, rel=0.1)


def test_find_searches_a_load_and_a_knob() -> None:
    (load,) = queue().find(over="workload.arrivals.rate").to_arrow().to_pylist()
    assert load["ceiling"] / {"/s": 1, "/min": 60}[load["unit"]] == pytest.approx(8, rel=0.03)
    assert list(queue().find(knob="agents=1..50").to_pandas()["holds_at"]) == [3]
    with pytest.raises(ValueError, match="in its range"):
        queue().find(knob="agents=5")


def test_find_searches_a_crossover(starter: Path) -> None:
    found = ceiling.Study(starter).find(crossover="mean latency", precision=0.2, agents_max=50)
    assert "crossovers" in found.tables
    with pytest.raises(ValueError, match="unknown metric"):
        queue().find(crossover="speed")


def jobs() -> pd.DataFrame:
    """Return a log with a job of about 5 s every 10 s, none of which has waited."""
    random = np.random.default_rng(1)
    queued = 1.77e9 + random.exponential(10, 300).cumsum()
    return pd.DataFrame({"queued": queued, "started": queued, "ended": queued + random.uniform(4, 6, 300)})


def test_a_load_that_was_never_seen_needs_a_statement(tmp_path: Path) -> None:
    unknown = ceiling.plan(jobs(), scale=10, workers=20, changes=QUICK)
    assert unknown.verdict == "unknown"
    assert [check["name"] for check in unknown.checks if not check["passes"]] == ["reached"]
    assert unknown.needs[0]["kind"] == "requests"
    assert unknown.needs[0]["at_once"] == pytest.approx(5, rel=0.15)
    assert ceiling.plan(jobs(), scale=10, workers=20, no_other_limits=True, changes=QUICK).verdict == "yes"
    ceiling.import_traces(jobs(), workers=20, no_other_limits=True).save(tmp_path / "mine.toml")
    assert ceiling.plan(tmp_path / "mine.toml", scale=10, changes=QUICK).verdict == "yes"


@pytest.mark.parametrize("known", [{"workers": 8}, {"pools": {"job": 8}}, {"workers": 40, "sampled": 0.5}])
def test_a_statement_applies_to_an_imported_scenario(known: dict[str, Any], tmp_path: Path) -> None:
    direct = ceiling.plan(jobs(), scale=100, changes=QUICK, **known)
    assert direct.verdict == "no"
    ceiling.import_traces(jobs()).save(tmp_path / "mine.toml")
    later = ceiling.plan(tmp_path / "mine.toml", scale=100, changes=QUICK, **known)
    assert (later.answer, later.capacity) == (direct.answer, direct.capacity)
    (tmp_path / "mine_timeline.bin").unlink()
    with pytest.raises(ValueError, match="need the recorded times"):
        ceiling.plan(tmp_path / "mine.toml", **known)


def test_every_design_is_sized() -> None:
    # 2 tasks per second keep 1 or 2 cores busy, which takes 2 or 3 at 80 %. The agents need one more.
    hubs = [{"name": name, "coordination": {"hub": {"result": name}}} for name in ("1 s", "500 ms")]
    plan = ceiling.plan(queue(), changes={**QUICK, "topology": hubs}, core_price=10)
    assert [design["monthly_cost"] for design in plan.designs] == [40, 30]
    assert plan.recommended == ["500 ms"]
