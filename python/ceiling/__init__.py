"""Simulate multi-agent systems: how many agents an architecture supports, and what breaks first.

>>> import ceiling
>>> study = ceiling.Study("scenario.toml")
>>> study.find()
"""

from ceiling._import import Imported, import_traces
from ceiling._native import Match, OutcomePacket, OutcomeRouter, ScenarioError, VectorOutcome, __version__
from ceiling._plan import Plan, plan
from ceiling._queries import ImportedQueries, QueryPair, import_queries
from ceiling._results import Results
from ceiling._study import Study
from ceiling._table import Table
from ceiling._vector_router import RouterStatistics, Threshold, VectorRouter, pick_threshold

__all__ = [
    "Imported",
    "ImportedQueries",
    "Match",
    "OutcomePacket",
    "OutcomeRouter",
    "Plan",
    "QueryPair",
    "Results",
    "RouterStatistics",
    "ScenarioError",
    "Study",
    "Table",
    "Threshold",
    "VectorOutcome",
    "VectorRouter",
    "__version__",
    "import_queries",
    "import_traces",
    "pick_threshold",
    "plan",
]
