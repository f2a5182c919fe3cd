"""Prints what a one-line formula forecasts for each real system in docs/validation.md, and its error.

Usage: CEILING_DATA=DIRECTORY python3 formulas.py [SECTION...]

A formula gets only inputs that the simulator's forecast had. Without CEILING_DATA, sections that need it are skipped.
"""

import argparse
import os

from formulas_for import capacities, faults, published, queries, swarms

SECTIONS = {
    "recovery": faults.recovery,
    "failures": faults.failures,
    "outages": faults.traced_outages,
    "hedges": faults.hedges,
    "hub": capacities.hub,
    "supervisor": capacities.supervisor,
    "database": capacities.database,
    "swarm": swarms.steady,
    "first_swarm": swarms.first_attempt,
    "backlog_swarm": swarms.backlog,
    "frameworks": capacities.frameworks,
    "probes": capacities.probes,
}
PUBLIC_SECTIONS = {
    "queries": queries.fitted,
    "cache": queries.semantic_cache,
    "tables": published.plain_tables,
    "vllm": published.overloaded_runs,
    "llmd": published.routers,
    "curves": published.load_curves,
}


def main() -> None:
    """Print the sections that the command line names, or all."""
    sections = SECTIONS | PUBLIC_SECTIONS
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sections", nargs="*", metavar="SECTION", help=", ".join(sections))
    names = parser.parse_args().sections or list(sections)
    if unknown := [name for name in names if name not in sections]:
        parser.error(f"unknown section {unknown[0]}; choose from {', '.join(sections)}")
    for name in names:
        is_skipped = name in PUBLIC_SECTIONS and not os.environ.get("CEILING_DATA")
        print(name)
        for line in ["skipped: set CEILING_DATA"] if is_skipped else sections[name]():
            print(f"  {line}", flush=True)


if __name__ == "__main__":
    main()
