"""Measures what a fault or the default thread pool costs CrewAI crews that have three model calls of 4 s.

Usage: python benches/systems/crewai_faults.py FAULT. It needs `pip install crewai`, and prints rows of
measured.csv. The pool has min(32, CPUs + 4) threads, and the rows are from a machine with 2 CPUs.
"""

import argparse
import asyncio
import signal
import tempfile

from fault_metrics import print_rows
from supervision import Experiment, Fault, Supervisor

ROLLING = (Fault(signal.SIGTERM, 20.25, 10), Fault(signal.SIGTERM, 40.25, 10, slot=1))
EXPERIMENTS = {
    "none": Experiment(30, 3),
    "kill": Experiment(30, 3, (Fault(signal.SIGKILL, 20.25, 20),)),
    "freeze": Experiment(30, 3, (Fault(signal.SIGSTOP, 20.25, 20),)),
    "rolling_restart": Experiment(30, 3, ROLLING, 2),
    "thread_pool": Experiment(24, 0),
    # The crews start with `akickoff` instead of `kickoff_async`.
    "akickoff": Experiment(24, 0),
    # The application also gives asyncio a default pool of 64 threads.
    "akickoff_64_threads": Experiment(24, 0),
}


def main() -> None:
    """Print the measurements of one experiment."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("fault", choices=EXPERIMENTS)
    options = parser.parse_args()
    supervisor = Supervisor(EXPERIMENTS[options.fault])
    with tempfile.TemporaryDirectory() as storage:
        asyncio.run(supervisor.run("crewai_worker.py", options.fault, storage))
    print_rows("crewai", options.fault, supervisor)


if __name__ == "__main__":
    main()
