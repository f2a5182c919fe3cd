"""The Python module of 72dea8e3: what it added. `python/tests/test_released.py` runs `CHECKS`.

Each observation returns lists of names. `python_module.json` is the output of this script with that commit's module.
"""

import json
import runpy
import tempfile
from pathlib import Path

import ceiling

HERE = Path(__file__).parent
SCENARIOS, STORED = HERE / "scenarios", HERE / "stored"
EARLIER = runpy.run_path(str(HERE.parent / "0.3.0/python_module.py"))
paths, members, error_of, of_plan = (EARLIER[name] for name in ["paths", "members", "error_of", "of_plan"])


def names(_folder):
    return {"Plan": members(ceiling.Plan)}


def signatures(folder):
    return {"plan": EARLIER["signatures"](folder)["plan"]}


def answers(_folder):
    crash = ceiling.Study(SCENARIOS / "crash.toml").run()
    return {
        "notes": paths(ceiling.Study(SCENARIOS / "hub.toml").find().answers),
        "fault": paths(crash.answers),
        "columns of runs": list(crash.tables["runs"].columns),
    }


def plans(_folder):
    sized = ceiling.plan(SCENARIOS / "designs.toml", users=15, core_price=30)
    assert (sized.designs, sized.recommended) == tuple(sized.report["sizing"][key] for key in ["designs", "recommended"])
    failed = ceiling.plan(STORED / "imported/failed.toml", users=30, limits=["p95 latency < 7 s"])
    assert failed.designs == failed.recommended == []
    return {
        "sized": of_plan(sized),
        "recommended": sized.recommended,
        "stored table": [f"verdict={failed.verdict}"],
        "no price": error_of(lambda: ceiling.plan(SCENARIOS / "designs.toml", core_price=0)),
    }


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


OBSERVATIONS = [names, signatures, answers, plans]
CHECKS = [check_of(observe) for observe in OBSERVATIONS]

if __name__ == "__main__":
    observed = {}
    for observe in OBSERVATIONS:
        with tempfile.TemporaryDirectory() as folder:
            observed[observe.__name__] = {key: ", ".join(found) for key, found in observe(Path(folder)).items()}
    print(json.dumps(observed, indent=2))
