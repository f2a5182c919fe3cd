"""The Python module of 9e41e0d2: its names, signatures, fields and files. `python/tests/test_released.py` runs `CHECKS`.

Each observation returns lists of names. `python_module.json` is the output of this script with that commit's module,
which also wrote `stored/routers` with `store`.
"""

import dataclasses
import inspect
import json
import runpy
import tempfile
from pathlib import Path

import ceiling

HERE = Path(__file__).parent
SCENARIOS, STORED = HERE / "scenarios", HERE / "stored"
EARLIER = runpy.run_path(str(HERE.parent / "0.2.0/python_module.py"))
SHORT, paths, members, files, error_of, of_plan = (
    EARLIER[name] for name in ["SHORT", "paths", "members", "files", "error_of", "of_plan"]
)
CLASSES = """Imported ImportedQueries Match OutcomePacket OutcomeRouter Plan QueryPair Results RouterStatistics Study
    Table Threshold VectorOutcome VectorRouter""".split()
VECTORS = {"refund": [3.0, 4.0, 0.0], "money back": [3.0, 4.0, 1.0], "login": [0.0, 0.0, 1.0]}
ADJUSTMENTS = {"table": "ledger", "limit": 2.5, "is_urgent": True}


def new_router(model="toy"):
    return ceiling.VectorRouter(VECTORS.__getitem__, cosine=0.9, capacity=10, model=model)


def store(folder):
    """Write a router with two scopes and one failed reuse, a message, and a packet."""
    router = new_router()
    outcome = router.emit("clerk", "refund", "joined on amount", 0.75, ADJUSTMENTS, scope="shop")
    (folder / "message.bin").write_bytes(bytes(outcome))
    router.emit("guard", "login", "reset the password", 0.5, scope="desk")
    router.feedback(router.lookup([0.0, 1.0, 3.0], scope="desk"), False)
    router.save(folder / "router.bin")
    packet = ceiling.OutcomeRouter().emit("clerk", "refund an order", "joined on amount", 0.75, ADJUSTMENTS)
    (folder / "packet.bin").write_bytes(bytes(packet))


def names(_folder):
    classes = {name: getattr(ceiling, name) for name in CLASSES}
    fields = {
        f"columns of {name}": [field.name for field in dataclasses.fields(owner)]
        for name, owner in classes.items()
        if dataclasses.is_dataclass(owner)
    }
    return {"__all__": ceiling.__all__, **{name: members(owner) for name, owner in classes.items()}, **fields}


def signatures(_folder):
    def describe(index, parameter):
        position = index if parameter.kind <= parameter.POSITIONAL_OR_KEYWORD else ""
        default = "" if parameter.default is parameter.empty else f"={parameter.default!r}"
        return f"{parameter.name}{default} {parameter.kind.name} {position}".strip()

    called = "plan import_traces import_queries pick_threshold Study VectorRouter".split()
    functions = {name: getattr(ceiling, name) for name in called}
    for owner in CLASSES:
        methods = inspect.getmembers(getattr(ceiling, owner), inspect.isfunction)
        functions |= {f"{owner}.{name}": method for name, method in methods if not name.startswith("_")}
    found = {}
    for name, function in functions.items():
        parameters = [one for one in inspect.signature(function).parameters.values() if not one.name.startswith("_")]
        required = [one.name for one in parameters if one.default is one.empty]
        found[name] = [f"required: {' '.join(required)}", *(describe(*one) for one in enumerate(parameters))]
    return found


def limits_of(plan):
    return [f"{limit['value']:g} {limit['source']}" for limit in plan.report["limits"]]


def plans(_folder):
    probed = ceiling.plan([STORED / "traces.jsonl.gz", STORED / "probe.jsonl.gz"], scale=10, changes=SHORT)
    assert (probed.answers, probed.checks, probed.needs) == tuple(
        probed.report[key] for key in ["answers", "checks", "needs"]
    )
    later = ceiling.plan(
        STORED / "imported/shop.toml",
        scale=2,
        workers=20,
        pools={"search": 5},
        no_other_limits=True,
        queries=STORED / "queries/fitted.toml",
        changes=SHORT,
    )
    return {
        "probe": [*limits_of(probed), *of_plan(probed)],
        "timeline": [*limits_of(later), *of_plan(later)],
        "no workers": error_of(lambda: ceiling.plan(STORED / "imported/shop.toml", workers=0)),
        "no timeline": error_of(lambda: ceiling.plan(SCENARIOS / "open.toml", workers=3)),
    }


def imports(folder):
    imported = ceiling.import_traces(
        STORED / "traces.jsonl.gz", workers=20, pools={"search": 5}, sampled=0.5, no_other_limits=True
    )
    assert "no_other_limits = true" in imported.scenario and imported.save(folder / "shop.toml").agents == [20]
    return {"report": paths(imported.report), "files": files(folder)}


def answers(_folder):
    study = ceiling.Study(SCENARIOS / "closed.toml")
    return {"run": paths(study.run().answers), "find": paths(study.find().answers)}


def queries(folder):
    fit = ceiling.import_queries(SCENARIOS / "queries.jsonl.gz")
    judged = fit.judged(STORED / "queries/fitted_pairs.csv")
    same = {pair: pair.texts[0].split()[:2] == pair.texts[1].split()[:2] for pair in fit.pairs}
    assert fit.judged(same).report["evidence"] == "pairs" and "[workload.queries]" in judged.scenario
    assert judged.save(folder / "mine.toml").topologies == judged.study.topologies
    fit.save_pairs(folder / "pairs.csv")
    at = {row["threshold"]: row for row in judged.report["thresholds"]}[0.85]
    return {
        "report": paths(judged.report),
        "stored judgements": [f"judged={at['judged']}", f"wrong={at['wrong_ratio']['estimate']:.3f}"],
        "stored topologies": ceiling.Study(STORED / "queries/fitted.toml").topologies,
        "columns of pairs.csv": (folder / "pairs.csv").read_text().splitlines()[0].split(","),
        "existing file": error_of(lambda: fit.save_pairs(folder / "pairs.csv")),
        "no embeddings": error_of(lambda: ceiling.import_queries(["a"])),
    }


def routers(folder):
    router = new_router()
    assert router.load(STORED / "routers/router.bin") == len(router) == 2
    match = router.lookup("money back", scope="shop")
    assert (match.key, match.scope, match.agent_id) == ("refund", "shop", "clerk")
    assert (match.decision_summary, match.confidence, match.adjustments) == ("joined on amount", 0.75, ADJUSTMENTS)
    assert abs(match.similarity - 5 / 26**0.5) < 1e-6 and router.lookup("refund", scope="desk") is None
    # The stored failure still excludes its problem.
    assert router.lookup("login", scope="desk") and router.lookup([0.0, 1.0, 3.0], scope="desk") is None
    receiver = new_router()
    assert receiver.receive((STORED / "routers/message.bin").read_bytes())
    synthesis = receiver.synthesize("refund", scope="shop")
    assert synthesis["synthesis"] == ADJUSTMENTS and receiver.statistics().hit_ratio == 1
    by_words = ceiling.OutcomeRouter()
    by_words.receive((STORED / "routers/packet.bin").read_bytes())
    assert by_words.synthesize("refund an order")["synthesis"] == ADJUSTMENTS
    (folder / "cut.bin").write_bytes((STORED / "routers/router.bin").read_bytes()[:-1])
    threshold = ceiling.pick_threshold([(index / 200, index >= 100) for index in range(200)], 0.1)
    assert 0.45 <= threshold.cosine <= 0.55 and threshold.pair_count == 200
    return {
        "synthesis": sorted(synthesis),
        "other model": error_of(lambda: new_router("other").load(STORED / "routers/router.bin")),
        "damaged file": error_of(lambda: new_router().load(folder / "cut.bin")),
    }


def check_of(observe):
    def check(folder: Path):
        found = observe(folder)
        for key, text in json.loads((HERE / "python_module.json").read_bytes())[observe.__name__].items():
            recorded = text.split(", ") if text else []
            if key.startswith("columns of "):
                assert found[key][: len(recorded)] == recorded, (key, found[key])
            else:
                missing = set(recorded) - set(found[key])
                assert not missing, (key, missing)

    check.__name__ = observe.__name__
    return check


OBSERVATIONS = [names, signatures, plans, imports, answers, queries, routers]
CHECKS = [check_of(observe) for observe in OBSERVATIONS]

if __name__ == "__main__":
    observed = {}
    for observe in OBSERVATIONS:
        with tempfile.TemporaryDirectory() as folder:
            observed[observe.__name__] = {key: ", ".join(found) for key, found in observe(Path(folder)).items()}
    print(json.dumps(observed, indent=2))
