"""Simulates systems at 2/3 of their capacity, to compute or to check their truths.

The utilization must be close to 2/3. It is lower where waiting users or a fallback take load off the bottleneck.
"""

import argparse

from known_systems import blind_systems, design_systems
from simulator.world import World


def main() -> None:
    """Print the stated and the simulated values."""
    systems = {system.name: system for system in (*design_systems.SYSTEMS, *blind_systems.SYSTEMS)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="+", choices=systems, metavar="NAME")
    parser.add_argument("--requests", type=int, default=100_000)
    parser.add_argument("--seed", type=int, default=100)
    options = parser.parse_args()
    for name in options.names:
        system = systems[name](World(options.seed, is_recording=False))
        truth = system.truth
        system.simulate(truth.load(2 / 3), options.requests)
        p95_s = sorted(system.latencies_s)[int(0.95 * len(system.latencies_s))]
        print(
            f"{name}: capacity {truth.capacity:.5g}, utilization {system.utilization():.4f}, "
            f"p95 {p95_s:.2f} s (stated: {truth.p95_s:.2f} s)"
        )


if __name__ == "__main__":
    main()
