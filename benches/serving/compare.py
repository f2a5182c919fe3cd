"""Measures the model calls per CPU second of a self-hosted model, and runs NVIDIA's aisimulate on the same requests.

Usage: python3 benches/serving/compare.py CEILING [--aisimulate PROGRAM]. Each time is the difference between a long and
a short run, which leaves out the start of the program.
"""

import argparse
import csv
import json
import random
import resource
import statistics
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ROUND_COUNT = 3
SHORT_COUNT, LONG_COUNT = 1_000, 101_000
RATE_HZ, BLOCK_TOKENS, KV_TOKENS = 4.0, 512, 262_144

SCENARIO = f"""
agents = [1000]
replicates = 1
warm_up = "0 s"
workload.arrivals.trace = {{ file = "requests.jsonl", format = "mooncake" }}
topology = [{{ name = "app", coordination.independent = {{}} }}]
[[model]]
name = "own"
[model.server]
replicas = 2
kv_tokens = {KV_TOKENS}
max_running = 64
step = "12 ms"
step_per_sqrt_call = "1 ms"
prefill_per_1k_tokens = "60 ms"
"""

# JSON is also YAML.
AISIMULATE = {
    "traffic": {
        "source": {
            "type": "trace",
            "format": "mooncake",
            "paths": ["requests.jsonl"],
            "block_size": BLOCK_TOKENS,
        },
        "load": {"type": "trace_timestamps"},
    },
    "engine": {
        "mode": "aggregated",
        "model": "Qwen/Qwen3-32B-FP8",
        "hardware": "h200_sxm",
        "backend": "vllm",
        "workers": {
            "aggregated": {
                "parallelism": {"replicas": 2},
                "scheduler": {"max_sequences": 64, "max_batched_tokens": 8192},
                "kv_cache": {"block_size": 64, "capacity": {"type": "fixed", "blocks": KV_TOKENS // 64}},
            }
        },
    },
}


def cpu_seconds(command: list[str], directory: Path) -> float:
    """Run a command, and return its CPU time."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run(command, cwd=directory, check=True, stdout=subprocess.DEVNULL)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def write_requests(directory: Path, count: int) -> None:
    """Write Poisson arrivals with 1,000 to 2,000 input tokens that no other request has, and 500 output tokens."""
    draws, at_ms, lines = random.Random(1), 0.0, []
    for index in range(count):
        at_ms += draws.expovariate(RATE_HZ / 1e3)
        tokens = draws.randint(1_000, 2_000)
        blocks = [4 * index + block for block in range(-(-tokens // BLOCK_TOKENS))]
        request = {
            "timestamp": round(at_ms),
            "input_length": tokens,
            "output_length": 500,
            "hash_ids": blocks,
        }
        lines.append(json.dumps(request) + "\n")
    (directory / "requests.jsonl").write_text("".join(lines))


def run_ceiling(ceiling: str, directory: Path, scenario: str, *options: str) -> tuple[float, float]:
    """Return the model calls and the CPU time of one run."""
    with tempfile.TemporaryDirectory() as out:
        common = ["--out", f"{out}/out", "--jobs", "1", "--quiet"]
        seconds = cpu_seconds([ceiling, "run", scenario, *common, *options], directory)
        with Path(out, "out/runs.csv").open() as file:
            [run] = csv.DictReader(file)
    return float(run["completed_count"]) * float(run["model_calls_per_task"]), seconds


def rate(short: tuple[float, float], long: tuple[float, float]) -> float:
    """Return the calls per second between two runs."""
    return (long[0] - short[0]) / (long[1] - short[1])


def measure(ceiling: str, aisimulate: str | None, directory: Path) -> dict[str, float]:
    """Return the calls per second of each case."""
    rates = {}
    for name, agents in [("coding agents before the collapse", "16"), ("coding agents after it", "64")]:
        template = str(ROOT / "scenarios/templates/self_hosted.toml")
        options = ["--agents", agents, "--set", "replicates=1", "--set", "expect=[]", "--set"]
        rates[name] = rate(
            *(run_ceiling(ceiling, directory, template, *options, f"duration={h}h") for h in (8, 1000))
        )
    own, other = [], []
    for count in (SHORT_COUNT, LONG_COUNT):
        write_requests(directory, count)
        own.append(run_ceiling(ceiling, directory, "trace.toml"))
        if aisimulate:
            with tempfile.TemporaryDirectory() as out:
                command = [aisimulate, "predict", "--config", "aisimulate.yaml", "--output-dir", f"{out}/out"]
                other.append((float(count), cpu_seconds(command, directory)))
    rates["request log"] = rate(*own)
    if other:
        rates["request log, aisimulate"] = rate(*other)
    return rates


def main() -> None:
    """Print the median and the range of each rate."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("ceiling", type=Path)
    parser.add_argument("--aisimulate", help="the absolute path of the program")
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        (directory / "trace.toml").write_text(SCENARIO)
        (directory / "aisimulate.yaml").write_text(json.dumps(AISIMULATE))
        ceiling = str(arguments.ceiling.resolve())
        rounds = [measure(ceiling, arguments.aisimulate, directory) for _ in range(ROUND_COUNT)]
    for case in rounds[0]:
        rates = [one[case] for one in rounds]
        print(f"{case}: {statistics.median(rates):,.0f} calls/s ({min(rates):,.0f} to {max(rates):,.0f})")


if __name__ == "__main__":
    main()
