"""Measures what a fault costs a LangGraph application whose workflows have three model calls of 4 s.

Usage: python benches/systems/langgraph_faults.py FAULT --postgres URL. It needs an empty database for each run, and
`pip install langgraph langgraph-checkpoint-postgres 'psycopg[binary]'`. It prints rows of
measured.csv. LangGraph resumes nothing by itself, so a replacement process looks up the unfinished
threads of its predecessor.
"""

import argparse
import asyncio
import signal

from fault_metrics import print_rows
from supervision import Experiment, Fault, Supervisor

KILL = Experiment(40, 1.5, (Fault(signal.SIGKILL, 20.25, 20),))
ROLLING = Experiment(40, 1.5, (Fault(signal.SIGTERM, 20.25, 10), Fault(signal.SIGTERM, 40.25, 10, slot=1)), 2)
EXPERIMENTS = {
    "none": Experiment(40, 1.5),
    "kill": KILL,
    "kill_no_checkpointer": KILL,
    "freeze": Experiment(40, 1.5, (Fault(signal.SIGSTOP, 20.25, 20),)),
    "rolling_restart": ROLLING,
    # The application handles SIGTERM with `RunControl.request_drain`, which is not a default.
    "rolling_drain": ROLLING,
    # The nodes are plain functions, which `ainvoke` runs in the default thread pool of asyncio.
    "sync_nodes": Experiment(24, 0),
}


def main() -> None:
    """Print the measurements of one experiment."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("fault", choices=EXPERIMENTS)
    parser.add_argument("--postgres", required=True, help="the URL of an empty database")
    options = parser.parse_args()
    supervisor = Supervisor(EXPERIMENTS[options.fault])
    asyncio.run(supervisor.run("langgraph_worker.py", options.fault, options.postgres))
    print_rows("langgraph", options.fault, supervisor)


if __name__ == "__main__":
    main()
