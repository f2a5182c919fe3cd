"""The Python module of cad36a51: its names, signatures and fields. `python/tests/test_released.py` runs `CHECKS`.

Each observation returns lists of names. `python_module.json` is the output of this script with that commit's module.
"""

import inspect
import json
import tempfile
from pathlib import Path

import ceiling

HERE = Path(__file__).parent
SCENARIOS, STORED = HERE / "scenarios", HERE / "stored"
SHORT = {"replicates": 2, "duration": "100 s", "warm_up": "10 s", "ceiling.precision": 0.2}


def paths(value, path=""):
    """Return the path of every field, such as `a.b[].c`."""
    if isinstance(value, dict):
        inner = {f"{path}.{key}".lstrip("."): item for key, item in value.items()}
        return sorted({*inner, *(found for name, item in inner.items() for found in paths(item, name))})
    if isinstance(value, list):
        return sorted({found for item in value for found in paths(item, f"{path}[]")})
    return []


def members(owner):
    protocols = {"_repr_html_", "__arrow_c_stream__", "__bytes__", "__bool__", "__len__"}
    return [name for name in dir(owner) if not name.startswith("_") or name in protocols]


def files(folder):
    return sorted(path.name for path in folder.iterdir())


def error_of(call):
    """Return the classes by which the call's error can be caught."""
    try:
        call()
    except Exception as error:
        return [kind.__name__ for kind in type(error).__mro__[:-3]]
    raise AssertionError("the call did not fail")


def of_plan(plan):
    assert plan.verdict == plan.report["verdict"] and plan.answer == plan.report["answer"]
    names = "ceiling capacity bottleneck cost_per_request study".split()
    types = [f"{name}: {type(getattr(plan, name)).__name__}" for name in names]
    return [f"verdict={plan.verdict}", f"unit={plan.unit}", *types, *paths(plan.report)]


def names(_folder):
    classes = "Imported OutcomePacket OutcomeRouter Plan Results Study Table".split()
    return {"__all__": ceiling.__all__, **{name: members(getattr(ceiling, name)) for name in classes}}


def signatures(_folder):
    def describe(index, parameter):
        position = index if parameter.kind <= parameter.POSITIONAL_OR_KEYWORD else ""
        default = "" if parameter.default is parameter.empty else f"={parameter.default!r}"
        return f"{parameter.name}{default} {parameter.kind.name} {position}".strip()

    functions = {"plan": ceiling.plan, "import_traces": ceiling.import_traces, "Study": ceiling.Study}
    for owner in (ceiling.Imported, ceiling.Plan, ceiling.Results, ceiling.Study, ceiling.Table):
        methods = inspect.getmembers(owner, inspect.isfunction)
        functions |= {f"{owner.__name__}.{name}": method for name, method in methods if not name.startswith("_")}
    found = {}
    for name, function in functions.items():
        parameters = [one for one in inspect.signature(function).parameters.values() if not one.name.startswith("_")]
        required = [one.name for one in parameters if one.default is one.empty]
        found[name] = [f"required: {' '.join(required)}", *(describe(*one) for one in enumerate(parameters))]
    return found


def plans(folder):
    study = ceiling.Study(SCENARIOS / "open.toml")
    yes = ceiling.plan(SCENARIOS / "open.toml", rate=2, topology="plain", jobs=1, progress=lambda done, total: None)
    assert "|" in yes.to_markdown() and "<testcase " in yes.to_junit() and "<html" in yes.to_html()
    assert yes.answer in str(yes) and yes._repr_html_()
    yes.save(folder / "plan")
    assert json.loads((folder / "plan/plan.json").read_bytes()) == yes.report
    return {
        "yes": of_plan(yes),
        "no": of_plan(ceiling.plan(study, scale=6, limits=["peak utilization <= 80 %", "p95 latency < 1 min"])),
        "peak": of_plan(ceiling.plan(str(SCENARIOS / "server.toml"), users=20)),
        "unknown": of_plan(ceiling.plan([STORED / "traces.jsonl.gz"], scale=10, changes=SHORT)),
        "stored": of_plan(ceiling.plan(STORED / "plan/plan.toml", scale=2, changes=SHORT)),
        "files": files(folder / "plan"),
        "two targets": error_of(lambda: ceiling.plan(study, scale=2, rate=1)),
        "no users": error_of(lambda: ceiling.plan(study, users=0)),
        "unknown key": error_of(lambda: ceiling.plan(study, changes={"agnets": 1})),
        "missing file": error_of(lambda: ceiling.plan(folder / "missing.jsonl")),
    }


def imports(folder):
    imported = ceiling.import_traces(STORED / "traces.jsonl.gz", format="otel", limits={"provider.concurrency": 8})
    assert "[recording]" in imported.scenario and isinstance(imported.study, ceiling.Study)
    assert imported.save(folder / "shop.toml").name == "shop"
    return {
        "report": paths(imported.report),
        "files": files(folder),
        "columns of shop.csv": (folder / "shop.csv").read_text().splitlines()[0].split(","),
        "plan": of_plan(ceiling.plan(imported, scale=2, changes=SHORT)),
        "zero limit": error_of(lambda: ceiling.import_traces(STORED, limits={"provider.concurrency": 0})),
    }


def runs(_folder):
    results = ceiling.Study(SCENARIOS / "models.toml").run()
    assert results.models.to_csv() == results.files["models.csv"]
    assert ceiling.Study(SCENARIOS / "closed.toml").run().models is None
    columns = {f"columns of {name}": list(table.columns) for name, table in results.tables.items()}
    return {"files": sorted(results.files), **columns}


def searches(_folder):
    hubs = ceiling.Study(SCENARIOS / "closed.toml")
    found = {
        "over": ceiling.Study(SCENARIOS / "open.toml").find(over="workload.arrivals.rate", agents=100),
        "knob": hubs.find(topologies="one", knob="topology.coordination.hub.cores=1..8", agents=20),
        "crossover": hubs.find(crossover="mean latency", agents_max=50),
        "stored": ceiling.Study(STORED / "imported/shop.toml", changes=SHORT).find(),
    }
    tables = {f"tables of {name}": sorted(results.tables) for name, results in found.items()}
    return tables | {f"columns of {name}": list(results.table.columns) for name, results in found.items()}


def check_of(observe):
    def check(folder: Path):
        found = observe(folder)
        for key, text in json.loads((HERE / "python_module.json").read_bytes())[observe.__name__].items():
            recorded = text.split(", ")
            if key.startswith("columns of "):
                assert found[key][: len(recorded)] == recorded, (key, found[key])
            else:
                missing = set(recorded) - set(found[key])
                assert not missing, (key, missing)

    check.__name__ = observe.__name__
    return check


OBSERVATIONS = [names, signatures, plans, imports, runs, searches]
CHECKS = [check_of(observe) for observe in OBSERVATIONS]

if __name__ == "__main__":
    observed = {}
    for observe in OBSERVATIONS:
        with tempfile.TemporaryDirectory() as folder:
            observed[observe.__name__] = {key: ", ".join(found) for key, found in observe(Path(folder)).items()}
    print(json.dumps(observed, indent=2))
