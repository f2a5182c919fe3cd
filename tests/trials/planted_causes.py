"""Small random systems, each with one planted reason why simple arithmetic misjudges it.

`system(seed)` has the cause, and `control(seed)` is the same system without it. Seeds cycle through
the causes, and then through the forms of each cause.
"""

import json
import math
import random
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, TypeVar

Table = dict[str, Any]
Value = TypeVar("Value")
REQUESTS = 2500
DISTRACTOR_CHANCE = 0.5


@dataclass(frozen=True)
class Planted:
    """A scenario, the command to give it to, and what is known to be wrong with it."""

    cause: str
    scenario: str
    files: dict[str, str]
    command: str
    culprit: str


def _toml(value: object) -> str:
    """Write a value as inline TOML."""
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{key} = {_toml(item)}" for key, item in value.items()) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(_toml, value)) + "]"
    return json.dumps(round(value, 4) if isinstance(value, float) else value)


def _seconds(time: float) -> str:
    return f"{round(time, 3):g} s"


class _Draft:
    """A healthy system, into which a cause can be planted."""

    def __init__(self, seed: int, *, planted: bool) -> None:
        self.rng = rng = random.Random(seed)
        self.planted = planted
        self.command = rng.choice(["run", "find"])
        self.time = round(rng.uniform(3, 20), 1)
        self.cv = rng.uniform(0.2, 0.45)
        self.size = rng.randint(12, 40)
        self.rate = 0.0
        self.calls = 1
        self.culprit = ""
        self.files: dict[str, str] = {}
        self.keys: Table = {"seed": seed, "replicates": 3, "ceiling.precision": "5 %"}
        self.model: Table = {"name": rng.choice(["large", "small", "chat", "coder", "reasoner"])}
        self.models = [self.model]
        self.pool, self.spare = rng.sample(
            ["sandbox", "browser", "connections", "repo", "index", "workspace"], 2
        )
        self.resources: list[Table] = []
        self.topology: Table = {}
        strategy = rng.choice(["hub", "work_queue", "independent", "event_spine"])
        self.coordinate(strategy)
        if strategy == "independent":
            self.topology["assignment"] = "any_idle"

    def either(self, faulty: Value, healthy: Value) -> Value:
        """Choose the value for the planted system or for its control."""
        return faulty if self.planted else healthy

    def coordinate(self, strategy: str, settings: Table | None = None, **more: str) -> None:
        """Set the topology. A hub is roomy unless it has settings."""
        if strategy == "hub" and not settings:
            settings = {"cores": self.rng.choice([2, 4, 8]), "result": f"{self.rng.randint(2, 12)} ms"}
        self.topology = {"name": "app", f"coordination.{strategy}": settings or {}, **more}

    def lasting(self, share: float = 1) -> Table:
        """Give a distribution whose mean is a share of the time of a request."""
        return {self.rng.choice(["lognormal", "gamma"]): {"mean": _seconds(self.time * share), "cv": self.cv}}

    def call(self, share: float = 1) -> Table:
        """Give a model call that takes a share of the time of a request."""
        return {"call": self.model["name"], "time": self.lasting(share)}

    def body(self, *actions: Table) -> None:
        """Make each request do these actions."""
        self.keys["body"] = [{"name": "agent", "do": list(actions)}]

    def work(self, *shapes: str, **more: object) -> None:
        """Describe a request as a plain task, as steps or as a body."""
        shape = self.rng.choice(shapes or ("plain", "steps", "body"))
        if shape == "plain":
            self.keys["workload.task"] = {"solve": self.lasting(), **more}
        elif shape == "steps":
            self.calls = 2
            self.keys["workload.workflow.step"] = [
                {"name": "plan", "solve": self.lasting(0.2)},
                {"name": "act", "after": ["plan"], "solve": self.lasting(0.8), **more},
            ]
        else:
            self.calls = self.rng.randint(2, 3)
            self.body({"loop": [self.call(1 / self.calls)], "count": self.calls, **more})

    def length(self, rate: float) -> None:
        """Make a run long enough for a few thousand requests."""
        self.rate = rate
        self.keys["warm_up"] = _seconds(round(12 * self.time))
        self.keys["duration"] = _seconds(round(12 * self.time + REQUESTS / rate))

    def open(self, busy: float) -> None:
        """Add random arrivals that nominally keep this many requests in progress."""
        self.length(busy / self.time)
        self.keys["workload.arrivals.poisson.rate"] = f"{self.rate * 60:.2f} /min"

    def closed(self, busy: float) -> None:
        """Add users who nominally keep this many requests in progress."""
        pause = self.rng.uniform(2, 4)
        self.length(busy / self.time)
        self.keys["agents"] = [round(busy * (1 + pause))]
        self.keys["workload.arrivals.closed.think"] = {"exponential": {"mean": _seconds(pause * self.time)}}

    def load(self, busy: float) -> None:
        """Add either random arrivals or users."""
        self.rng.choice([self.open, self.open, self.closed])(busy)

    def limit(self, kind: str, *shapes: str) -> None:
        """Add work that is limited by the agents, a pool or the concurrency of the model."""
        if kind == "pool":
            self.work(*(shapes or ("plain", "body")), holds=[self.pool])
            self.resources.append({"name": self.pool, "units": self.size})
            return
        self.work(*shapes)
        if kind == "model":
            self.model["concurrency"] = self.size
        else:
            self.keys["agents"] = [self.size]

    def require(self, statistic: str, factor: float) -> None:
        """Limit a statistic of the latency to a multiple of the time of a request."""
        self.keys["ceiling.requirements"] = [f"{statistic} task latency < {_seconds(self.time * factor)}"]

    def finish(self, cause: str) -> Planted:
        """Add harmless limits, and write the scenario."""
        rng = random.Random(f"distractors {self.keys['seed']}")
        if rng.random() < DISTRACTOR_CHANCE:
            self.model.setdefault(
                "requests_per_minute", math.ceil(self.rate * self.calls * 60 * rng.uniform(25, 50))
            )
        if rng.random() < DISTRACTOR_CHANCE and not self.files:
            self.resources.append({"name": self.spare, "units": rng.randint(20, 60)})
            brief = f"{rng.randint(5, 30)} ms"
            if "body" in self.keys:
                self.keys["body"][0]["do"].append({"tool": "save", "time": brief, "holds": [self.spare]})
            else:
                task = self.keys.get("workload.task") or self.keys["workload.workflow.step"][0]
                task.setdefault("holds_for", {})[self.spare] = brief
        if "agents" not in self.keys and "coordination.work_queue" in self.topology:
            self.topology["coordination.work_queue"]["fetch"] = "notified"
        keys = {**self.keys, "model": self.models, "resource": self.resources, "topology": [self.topology]}
        text = "".join(f"{key} = {_toml(value)}\n" for key, value in keys.items() if value != [])
        return Planted(cause, text, self.files, self.command, self.culprit)


def _random_assignment(d: _Draft, form: str) -> None:
    """Work waits for an agent drawn at random while others are idle."""
    if form == "peers":
        d.coordinate("peer", d.either({}, {"forwards": 50}))
    elif form == "independent":
        d.coordinate("independent", None, **d.either({}, {"assignment": "any_idle"}))
    else:
        d.coordinate(d.rng.choice(["hub", "hub", "independent"]), assignment=d.either("fixed", "any_idle"))
    d.limit("agents", *(["steps"] if form in ("steps", "fan-out") else []))
    if form == "fan-out":
        d.keys["workload.workflow.step"][1].update(count=2, solve=d.lasting(0.4))
    d.open(d.size * d.rng.uniform(0.58, 0.7))
    statistic, factor = d.rng.choice([("mean", 1.25), ("p95", 2.3)])
    d.require(statistic, factor * (0.75 if form == "fan-out" else 1))


def _retries(d: _Draft, form: str) -> None:
    """Let calls fail or hang, so that their further attempts use up a limit."""
    d.culprit = d.model["name"]
    d.model["retry"] = {"wait": _seconds(d.time * 0.01), "factor": 1}
    busy = d.size * d.rng.uniform(0.62, 0.7)
    if form == "quota":
        d.work()
        d.model["requests_per_minute"] = round(d.size / d.time * d.calls * 60)
        d.open(busy)
    else:
        kind = (
            d.rng.choice(["model", "model", "agents"])
            if form == "failures"
            else "agents"
            if form == "hangs"
            else "pool"
        )
        d.limit(kind)
        (d.open if kind == "agents" else d.load)(busy)
    if form in ("quota", "failures"):
        d.model["failures"] = d.either(d.rng.uniform(0.36, 0.46), 0)
    else:
        hangs = d.rng.uniform(0.05, 0.12)
        d.model["hangs"] = d.either(hangs, 0)
        d.model["timeout"] = _seconds(round(d.time / d.calls * d.rng.uniform(0.6, 0.8) / hangs))


def _short_lease(d: _Draft, form: str) -> None:
    """Claims expire while their jobs still run, so other agents repeat the jobs."""
    lease = d.time * d.rng.uniform(0.6, 0.8)
    d.limit(
        "agents", *(["steps"] if form == "steps" else ["plain"] if form == "kinds" else ["plain", "body"])
    )
    d.open(d.size * d.rng.uniform(0.58, 0.7))
    if form == "steps":
        lease *= 0.7
    elif form == "kinds":
        lease *= 2
        d.keys["workload.kind"] = [
            {"name": "question", "share": 4, "solve": d.lasting(0.5)},
            {"name": "report", "share": 1, "solve": d.lasting(3)},
        ]
    elif form == "model":
        d.model["concurrency"] = d.size
        d.keys["agents"] = [2 * d.size]
        d.command = "run"
    d.coordinate("work_queue", {"lease": _seconds(d.either(lease, 50 * d.time))})


def _held_lock(d: _Draft, form: str) -> None:
    """Agents are plentiful, but they take turns at a lock that is held during slow work."""
    d.culprit = d.pool
    d.resources.append({"name": d.pool, **d.either({}, {"units": 100})})
    share = d.rng.uniform(0.12, 0.3)
    if form == "task":
        d.keys["workload.task"] = {
            "solve": d.lasting(1 - share),
            "holds_for": {d.pool: _seconds(d.time * share)},
        }
    elif form == "body":
        d.body(d.call(1 - share), {**d.call(share), "holds": [d.pool]})
    elif form == "steps":
        d.keys["workload.workflow.step"] = [
            {"name": "draft", "solve": d.lasting(1 - share)},
            {"name": "merge", "after": ["draft"], "solve": d.lasting(share), "holds": [d.pool]},
        ]
    else:
        d.resources.insert(0, {"name": "sessions", "units": math.ceil(3 / share)})
        commit = {"tool": "commit", "time": d.lasting(share), "holds": [d.pool]}
        d.body({"do": [d.call(1 - share), commit], "holds": ["sessions"]})
    busy = d.rng.uniform(1.4, 1.8) / share
    d.load(busy)
    if d.command == "run":
        d.keys.setdefault("agents", [math.ceil(busy * 1.8)])


def _burst(d: _Draft, form: str) -> None:
    """Let requests come together, although the mean load fits."""
    kind = (
        d.rng.choice(["agents", "pool", "model"])
        if form in ("phase", "gamma") or d.command == "run"
        else "agents"
    )
    d.limit(kind, *(["plain"] if form == "log" else []))
    d.open(d.size * d.rng.uniform(0.4, 0.55))
    d.require("p95", d.rng.uniform(2.2, 2.5))
    if not d.planted:
        return
    count = d.size * d.rng.randint(5, 8)
    cycle = round(count / d.rate)
    rate = d.keys.pop("workload.arrivals.poisson.rate")
    if form == "periodic":
        d.keys["workload.arrivals.bursts"] = {"count": count, "every": _seconds(cycle)}
    elif form == "phase":
        d.keys["workload.arrivals.poisson.rate"] = f"{d.rate * 30:.2f} /min"
        d.keys["workload.phase"] = [
            {"duration": _seconds(cycle * 2.7), "load": 1},
            {"duration": _seconds(cycle * 0.3), "load": 11},
        ]
        d.keys.update(warm_up="0 s", duration=_seconds(cycle * 12))
    elif form == "gamma":
        d.keys["workload.arrivals.gamma"] = {"rate": rate, "cv": round(math.sqrt(d.size) * 1.6, 1)}
    else:
        span = REQUESTS / d.rate
        times = [d.rng.uniform(0, span) for _ in range(REQUESTS - 3 * count)]
        for third in range(3):
            start = span * (third + d.rng.uniform(0.2, 0.6)) / 3
            times += [start + d.rng.uniform(0, d.time) for _ in range(count)]
        rows = (f"{at:.3f},{d.rng.gammavariate(d.cv**-2, d.time * d.cv**2):.3f}\n" for at in sorted(times))
        d.files["requests.csv"] = "arrival_s,work_s\n" + "".join(rows)
        d.keys["workload.arrivals.trace"] = {"file": "requests.csv", "format": "csv"}
        del d.keys["duration"], d.keys["warm_up"], d.keys["workload.task"]["solve"]


def _hot_shard(d: _Draft, form: str) -> None:
    """One of several equal servers gets far more than its share."""
    if form == "route":
        names = d.rng.sample(["east", "west", "north", "south"], d.rng.randint(3, 4))
        d.culprit = d.rng.choice(names)
        d.models = [{"name": name, "concurrency": d.size // 2} for name in names]
        weights = [d.either(d.rng.randint(4, 6), 1) if name == d.culprit else 1 for name in names]
        d.keys["route"] = [{"name": d.model["name"], "models": names, "weights": weights}]
        d.work()
        d.load(d.size // 2 * len(names) * d.rng.uniform(0.5, 0.6))
        return
    shards = d.rng.randint(8, 12)
    busy = d.rng.uniform(90, 120)
    d.work(*(["steps"] if form == "steps" else ["plain", "body"]))
    if form == "rate":
        d.open(busy)
        d.keys["agents"] = [round(busy * 6)]
        d.command = "run"
    else:
        d.closed(busy)
    cpu = shards * d.rng.uniform(0.54, 0.6) / d.rate / (2 if form == "steps" else 1)
    hub = {"cores": 1, "result": _seconds(cpu)}
    d.coordinate("sharded_hub", {"shards": shards, "points": d.either(1, 500), "hub": hub})


def _rare_wait(d: _Draft, form: str) -> None:
    """Few requests wait, but enough to break a p99. The control limits only the median."""
    units = d.rng.randint(2, 4)
    d.size = units
    d.cv = 0.05
    if form == "long holder":
        d.culprit = d.pool
        d.resources.append({"name": d.pool})
        d.command = "run"
        query = {"tool": "query", "time": d.lasting(0.005), "holds": [d.pool], "weight": 249}
        rebuild = {"tool": "rebuild", "time": d.lasting(5), "holds": [d.pool], "weight": 1}
        d.body(d.call(), {"one_of": [query, rebuild]})
        d.open(d.rng.uniform(3.5, 5))
        d.require(d.either("p99", "p50"), d.rng.uniform(1.8, 2.5))
        return
    d.limit(form, *(["plain"] if form == "model" else ["plain", "body"]))
    d.culprit = {"agents": "", "pool": d.pool, "model": d.model["name"]}[form]
    d.open({2: 0.45, 3: 1.0, 4: 1.6}[units] * d.rng.uniform(0.95, 1.1))
    d.require(d.either("p99", "p50"), d.rng.uniform(1.2, 1.3))


def _write_conflicts(d: _Draft, form: str) -> None:
    """Concurrent updates of a few records are rejected, and their work is repeated or given up."""
    d.culprit = d.rng.choice(["booking", "ticket", "account", "document"])
    busy = d.size * d.rng.uniform(0.64, 0.72)
    count = round(busy * d.rng.uniform(1.7, 2.0) * (0.75 if form == "steps" else 1))
    record = {"name": d.culprit, "count": d.either(count, 100_000), "on_conflict": "retry"}
    d.keys["record"] = [record]
    d.work("steps" if form == "steps" else "plain", updates=d.culprit)
    if form == "users":
        d.model["concurrency"] = d.size
        record["count"] = d.either(round(count * 0.6), 100_000)
        d.closed(busy)
        return
    d.open(busy)
    d.keys["agents"] = [d.size]
    if form == "few attempts":
        record["retry"] = {"max_attempts": d.rng.randint(2, 3), "wait": "100 ms"}
        d.command = "run"


def _quota_losses(d: _Draft, form: str) -> None:
    """Let a quota reject chance clusters until their callers give up, although the mean load fits."""
    d.culprit = d.model["name"]
    d.work(*(["plain"] if form == "tokens" else []))
    d.load(d.size * 0.5)
    limit = math.ceil(d.rate * d.calls * 60 / d.rng.uniform(0.58, 0.7))
    bucket = d.rng.randint(2, 3)
    retry: Table = {"max_attempts": 1}
    if form in ("window", "hasty retry"):
        d.model["requests_per_minute"] = limit
        d.model["accounting.request_window"] = _seconds(60.5 * bucket / limit)
        if form == "hasty retry":
            retry = {"max_attempts": 2, "wait": _seconds(3 / limit), "heeds_retry_after": False}
            d.model["rejection_time"] = "5 ms"
    else:
        each = 1
        if form == "tokens":
            each = d.rng.randrange(2000, 20_000, 500)
            d.keys["workload.tokens"] = {"input": each - 400, "output": 400}
        name = f"{d.culprit}_tier"
        counts = "tokens" if form == "tokens" else "requests"
        quota = {
            "name": name,
            "counts": counts,
            "limit": limit * each,
            "per": "1 min",
            "burst": bucket * each,
        }
        d.keys["quota"] = [quota]
        d.model["quotas"] = [name]
    d.model["retry"] = d.either(retry, {"wait": "0.5 s"})


_PLANTERS: dict[str, tuple[Callable[[_Draft, str], None], tuple[str, ...]]] = {
    "random assignment": (_random_assignment, ("peers", "independent", "steps", "fan-out")),
    "retries": (_retries, ("quota", "failures", "hangs", "hangs in a pool")),
    "short lease": (_short_lease, ("jobs", "steps", "kinds", "model")),
    "held lock": (_held_lock, ("task", "body", "steps", "nested")),
    "burst": (_burst, ("periodic", "phase", "gamma", "log")),
    "hot shard": (_hot_shard, ("users", "rate", "steps", "route")),
    "rare wait": (_rare_wait, ("agents", "pool", "model", "long holder")),
    "write conflicts": (_write_conflicts, ("task", "steps", "users", "few attempts")),
    "quota losses": (_quota_losses, ("window", "bucket", "tokens", "hasty retry")),
}
CAUSES = tuple(_PLANTERS)


def _build(seed: int, *, planted: bool) -> Planted:
    turn, index = divmod(seed - 1, len(CAUSES))
    draft = _Draft(seed, planted=planted)
    plant, forms = _PLANTERS[CAUSES[index]]
    plant(draft, forms[turn % len(forms)])
    return draft.finish(CAUSES[index])


def system(seed: int) -> Planted:
    """Give the system of this seed, with one planted cause."""
    return _build(seed, planted=True)


def control(seed: int) -> Planted:
    """Give the system of this seed, with its cause removed."""
    return _build(seed, planted=False)
