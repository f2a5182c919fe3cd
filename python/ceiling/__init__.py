"""Simulate multi-agent systems: how many agents an architecture supports, and what breaks first.

>>> import ceiling
>>> study = ceiling.Study("scenario.toml")
>>> study.find()
"""

from ceiling._import import Imported, import_traces
from ceiling._native import OutcomePacket, OutcomeRouter, ScenarioError, __version__
from ceiling._plan import Plan, plan
from ceiling._results import Results
from ceiling._study import Study
from ceiling._table import Table

__all__ = [
    "Imported",
    "OutcomePacket",
    "OutcomeRouter",
    "Plan",
    "Results",
    "ScenarioError",
    "Study",
    "Table",
    "__version__",
    "import_traces",
    "plan",
]
