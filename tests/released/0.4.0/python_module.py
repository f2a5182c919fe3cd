"""The Python module of 82884665: the fields that it added. `python/tests/test_released.py` runs `CHECKS`.

Its names and signatures are those of 0.3.0. Its answers and plans are the JSON of the command, so `python_module.json`
has the fields that the binary of that commit printed for the same scenarios.
"""

import json
import runpy
from pathlib import Path

import ceiling

HERE = Path(__file__).parent
SCENARIOS, STORED = HERE / "scenarios", HERE / "stored"
paths = runpy.run_path(str(HERE.parent / "0.2.0/python_module.py"))["paths"]


def answers():
    return {
        "range": paths(ceiling.Study(SCENARIOS / "ranged.toml").run().answers),
        "defaults": paths(ceiling.Study(SCENARIOS / "defaults.toml").find().answers),
        "saving": paths(ceiling.Study(SCENARIOS / "cache.toml").run().answers),
        "recovery": paths(ceiling.Study(SCENARIOS / "stall.toml").find().answers),
    }


def of_plan(plan):
    return [f"verdict={plan.verdict}", *paths(plan.report)]


def plans():
    limits = ["p95 latency < 7 s"]
    return {
        "recovers": of_plan(ceiling.plan(SCENARIOS / "stall.toml", limits=["recovers"])),
        "table": of_plan(ceiling.plan(SCENARIOS / "load.csv", users=10, limits=limits)),
        "stored table": of_plan(ceiling.plan(STORED / "imported/load.toml", users=30, limits=limits)),
    }


def check_of(observe):
    def check(_folder: Path):
        found = observe()
        for key, text in json.loads((HERE / "python_module.json").read_bytes())[observe.__name__].items():
            missing = set(text.split(", ")) - set(found[key])
            assert not missing, (key, missing)

    check.__name__ = observe.__name__
    return check


CHECKS = [check_of(observe) for observe in [answers, plans]]
