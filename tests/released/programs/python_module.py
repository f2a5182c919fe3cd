"""The Python module of d83aa13: its names, signatures and behaviour. `python/tests/test_released.py` runs `CHECKS`."""

import inspect
import pickle
import subprocess
import sys
from datetime import timedelta
from pathlib import Path

import ceiling

# A parameter may be added if it has a default and no positional parameter moves.
SIGNATURES = {
    "import_traces": lambda traces, *, format=None, columns=None, zone=None, holdout=1 / 3, anonymous=False: 0,
    "Imported.save": lambda self, path, *, force=False: 0,
    "Study": lambda scenario=None, /, *, changes=None, **tables: 0,
    "Study.changed": lambda self, changes: 0,
    "Study.run": lambda self, agents=None, *, topologies=None, replicates=None, seed=None, precision=None,
        replicates_max=100, decisions=False, jobs=None, client=None, progress=None: 0,
    "Study.find": lambda self, *, topologies=None, limits=None, precision=None, agents_max=None, jobs=None,
        progress=None: 0,
    "Study.explain": lambda self, agents, *, topologies=None, sensitivity=True, jobs=None, progress=None: 0,
    "Results.save": lambda self, folder: 0,
    "OutcomeRouter": lambda *, capacity=100_000, similarity=0.85, time_to_live=None, embed=None: 0,
    "OutcomeRouter.emit": lambda self, /, agent_id, context, summary, confidence, adjustments=None: 0,
    "OutcomeRouter.synthesize": lambda self, /, context, top_k=5: 0,
    "OutcomeRouter.peers": lambda self, /, context, top_k=5: 0,
    "OutcomeRouter.feedback": lambda self, /, packet, has_worked: 0,
    "OutcomeRouter.receive": lambda self, /, packet: 0,
}

MEMBERS = {
    "Imported": "scenario report save _repr_html_",
    "OutcomePacket": "agent_id problem_signature decision_summary confidence adjustments __bytes__",
    "OutcomeRouter": "emit synthesize peers feedback receive __bool__ __len__",
    "Results": "answer tables table files chart save to_arrow to_pandas to_polars __arrow_c_stream__ _repr_html_",
    "Study": "name question topologies agents changed combinations to_toml run find explain",
    "Table": "columns units meanings to_dict to_arrow to_pandas to_polars to_csv __arrow_c_stream__ __len__ _repr_html_",
}

HUB = {
    "agents": [4, 8],
    "replicates": 2,
    "duration": "60 s",
    "warm_up": "10 s",
    "workload": {"task": {"solve": {"exponential": {"mean": "3 s"}}}},
    "topology": [{"name": "hub", "coordination": {"hub": {"cores": 1, "result": "200 ms"}}}],
}


def error_of(call):
    try:
        call()
    except Exception as error:
        return error
    raise AssertionError("the call did not fail")


def names(_folder: Path):
    assert {*MEMBERS, "ScenarioError", "__version__", "import_traces"} <= set(ceiling.__all__)
    assert isinstance(ceiling.__version__, str)
    assert issubclass(ceiling.ScenarioError, ValueError)
    for name, members in MEMBERS.items():
        assert set(members.split()) <= set(dir(getattr(ceiling, name))), name


def signatures(_folder: Path):
    for path, released in SIGNATURES.items():
        function = ceiling
        for name in path.split("."):
            function = getattr(function, name)
        now, then = inspect.signature(function).parameters, inspect.signature(released).parameters
        for index, (name, old) in enumerate(then.items()):
            assert (now[name].kind, now[name].default) == (old.kind, old.default), (path, name)
            assert old.kind > old.POSITIONAL_OR_KEYWORD or list(now).index(name) == index, (path, name)
        assert all(new.default is not new.empty for name, new in now.items() if name not in then), path


def scenarios(folder: Path):
    study = ceiling.Study(HUB)
    assert (study.name, study.question, study.topologies, study.agents) == ("scenario", "", ["hub"], [4, 8])
    (folder / "hub.toml").write_text(study.to_toml())
    for same in (ceiling.Study(**HUB), ceiling.Study(folder / "hub.toml"), pickle.loads(pickle.dumps(study))):
        assert same.to_toml() == study.to_toml()
    changes = {"topology.coordination.hub.cores": 16}
    assert "cores = 16" in study.changed(changes).to_toml()
    assert "seed = 9" in ceiling.Study(HUB, seed=9, duration=timedelta(minutes=2), changes=changes).to_toml()
    swept = ceiling.Study(HUB, sweep={"axis": [{"key": "topology.coordination.hub.cores", "values": [1, 2]}]})
    assert [type(one) for one in swept.combinations().values()] == [ceiling.Study] * 2
    error = error_of(lambda: ceiling.Study(HUB, agnets=3))
    assert isinstance(error, ceiling.ScenarioError) and "agnets" in str(error)


def runs(folder: Path):
    results = ceiling.Study(HUB).run([4, 6], topologies="hub", replicates=3, jobs=1, progress=lambda done, total: None)
    assert "hub" in results.answer and "<svg" in results.chart
    table, rows = results.table, results.tables["runs"].to_dict()
    assert (set(table.to_dict()["agents"]), rows["replicate"]) == ({4, 6}, [0, 1, 2] * 2)
    assert rows["digest"][0] == "bf7e8a04ac1ecd03"
    assert results.tables["runs"].units["task_latency_s_mean"] == "s"
    assert set(table.meanings) == set(table.columns)
    assert table.to_csv() == results.files["summary.csv"]
    assert list(results.to_pandas().columns) == results.to_polars().columns == results.to_arrow().column_names
    results.save(folder / "out")
    assert (folder / "out/manifest.json").read_bytes() == results.files["manifest.json"]


def searches(_folder: Path):
    study = ceiling.Study(HUB)
    found = study.find(limits="hub CPU <= 50 %", precision=0.2, agents_max=50)
    assert found.table.to_csv() == found.files["ceilings.csv"]
    (agent_count,) = found.table.to_dict()["ceiling"]
    assert 6 < agent_count < 11, agent_count
    explained = study.explain(8, sensitivity=False)
    assert len(explained.table) > 0 and explained.table.to_csv() == explained.files["explain.csv"]


def imports(folder: Path):
    rows = [f"2026-03-02 08:{job // 6:02}:{job % 6}0,{3 + job % 5}\n" for job in range(60)]
    (folder / "jobs.csv").write_text("went off,duration_s\n" + "".join(rows))
    imported = ceiling.import_traces(folder / "jobs.csv", format="jobs", columns={"started": "went off"}, zone="UTC")
    (solve,) = (found for found in imported.report["parameters"] if "solve" in found["key"])
    assert abs(solve["mean"] - 5) < 0.1
    assert "[[topology]]" in imported.scenario and isinstance(imported.study, ceiling.Study)
    assert imported.save(folder / "mine.toml").name == "mine"
    assert isinstance(error_of(lambda: imported.save(folder / "mine.toml")), FileExistsError)
    assert isinstance(error_of(lambda: ceiling.import_traces(folder / "jobs.csv", format="csvv")), ValueError)


def router(_folder: Path):
    context = "find every invoice of the last quarter that was paid twice"
    one, other = ceiling.OutcomeRouter(), ceiling.OutcomeRouter(capacity=10, similarity=0.9, time_to_live=600.0)
    assert one.synthesize(context) == {}
    packet = one.emit("agent_47", context, "joined on amount", 0.9, {"depth": 3})
    assert (packet.agent_id, packet.decision_summary, packet.confidence) == ("agent_47", "joined on amount", 0.9)
    assert packet.problem_signature == "b42e35bd2f8445da"
    assert other.receive(bytes(packet)) and len(other) == 1
    assert other.synthesize(context, top_k=2) == {"peer_confidence": 0.9, "synthesis": {"depth": 3}}
    assert [peer.adjustments for peer in other.peers(context)] == [{"depth": 3}]
    assert isinstance(one.feedback(packet, has_worked=True), ceiling.OutcomePacket)


def command(_folder: Path):
    done = subprocess.run([sys.executable, "-m", "ceiling", "--version"], check=True, capture_output=True, text=True)
    assert ceiling.__version__ in done.stdout


CHECKS = [names, signatures, scenarios, runs, searches, imports, router, command]
