"""Measures how often `ceiling plan` is wrong about random systems. See random_systems/README.md."""

from __future__ import annotations

import argparse
import functools
import hashlib
import json
import math
import os
import runpy
import shlex
import subprocess
import sys
import tempfile
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

from command import ANSWER_CODES, binary, ceiling
from random_systems.recording import record
from random_systems.simulation import Run, settle
from random_systems.system import POOLED_TOOL, System, Trait
from random_systems.traits.groups import GROUPS, compose
from random_systems.truth import clearly, target, true_verdict
from seeds import seed_list

if TYPE_CHECKING:
    from collections.abc import Callable

ERROR_MAX = 0.15  # of a limit that the plan calls measured, and of the headroom
PLAN_SECONDS_MAX = 180
NO_OTHER_LIMITS = "--no-other-limits"  # passed if `plan` has it, and if it is true
SET_KEYS = {"model": "concurrency", "requests": "requests_per_minute", "tokens": "tokens_per_minute"}
# Words in a key of the plan, and the true limit that they stand for. The first match counts.
KEY_WORDS = {
    "requests": ("requests_per_minute",),
    "tokens": ("tokens_per_minute",),
    "model": ("concurrency", "chat "),
    "pool": ("SELECT", POOLED_TOOL, "database"),
    "workers": ("agents", "worker", "invoke_agent"),
}


@dataclass
class Case:
    """What is known about a system before the plan. It is cached with the recording."""

    seed: int
    labels: list[str]
    arguments: list[str]  # of `ceiling plan`; the first is the recording's name
    unit: str
    today: float
    target: float
    sizes: dict[str, int]
    delays: dict[str, int]  # waits and refusals at each limit while it was recorded
    evident: list[str]  # the limits that were given or clearly reached
    is_evident: bool  # whether the tightest limit is one of them
    capacities: dict[str, float]  # by unit; empty if there is no exact value
    verdict: str  # "yes", "no", or for neither: "near", "hidden"
    reason: str
    advised: list[str]  # the arguments that state every limit; empty if `arguments` do, or there is no limit
    changes: dict[str, str] = field(default_factory=dict)  # the results of changes that were tried

    def is_complete(self) -> bool:
        """Whether the system has limits, and all of them are evident."""
        return bool(self.sizes) and set(self.sizes) <= set(self.evident)


@dataclass
class Score:
    seed: int
    labels: list[str]
    truth: str
    said: str
    outcome: str
    answer: str
    invented: list[str] | None = None  # None if the plan measured no limit
    is_covered: bool | None = None
    headroom_error: float | None = None  # of the capacity as a multiple of today's load
    change: str | None = None  # "works", "fails" or "hidden"
    said_after_advice: str | None = None  # None if there was no second plan
    answer_after_advice: str | None = None


def given(system: System) -> dict[str, list[str]]:
    """The options that state each limit, as the manual advises, unless they would misstate it."""
    options = {}
    for limit, size in system.sizes.items() if system.is_told else ():
        if limit == "model" and system.replicas[1:] and (system.p95_max or len(set(system.replicas)) > 1):
            continue  # one number gives only the right utilization, and only for balanced replicas
        if limit == "model" and system.model_wait == "refused" and system.p95_max:
            continue
        if limit in SET_KEYS:
            options[limit] = ["--set", f"provider.{SET_KEYS[limit]}={size}"]
        elif limit == "workers" and not system.think:
            options[limit] = ["--agents", str(size)]
        elif limit == "pool" and "workers" not in system.sizes:
            # This replaces any resources that the import has found, so nothing may still refer to them.
            options[limit] = ["--set", f'resource=[{{name="database",units={size}}}]']
            options[limit] += ["--set", 'recording.holds={"SELECT documents"="database"}']
            options[limit] += ["--set", "recording.cpu={}"]
    return options


def advised(system: System) -> list[str]:
    """The options of a user who follows the advice of an unknown verdict, and states every true limit."""
    options = []
    for limit, size in system.sizes.items():
        if limit in SET_KEYS:
            options += ["--set", f"provider.{SET_KEYS[limit]}={size}"]
        elif limit == "workers":
            options += ["--workers", str(size)]
        else:
            options += ["--pool", f"SELECT documents={size}"]
    return options if system.has_sampling_rate else [*options, "--sampled", f"{system.kept_share:.1%}"]


def is_reached(run: Run, limit: str) -> bool:
    """Whether a complete recording has many waits or refusals at a limit."""
    is_refusal = limit in ("requests", "tokens") or (limit == "model" and run.system.model_wait == "refused")
    least = max(100, (0.01 if is_refusal else 0.1) * run.uses[limit])
    return run.system.kept_share == 1 and run.delays[limit] >= least


def make_case(system: System, folder: Path) -> Case:
    path, run = record(system, folder)
    options, capacity = given(system), system.capacity()
    question = [path.name, "--scale", f"{system.scale:g}"]
    question += ["--limit", f"p95 latency < {system.p95_max} s"] if system.p95_max else []
    arguments = question + [word for words in options.values() for word in words]
    is_stated = set(options) == set(system.sizes) and system.has_sampling_rate
    second = question + advised(system) if system.sizes and not is_stated else []
    evident = [limit for limit in system.sizes if limit in options or is_reached(run, limit)]
    is_evident = bool(evident) and min(system.sizes, key=system.capacity) in evident
    verdict, reason = true_verdict(system)
    # No tool can know that a limit without evidence lies behind the one that it sees.
    seen = [limit for limit in system.sizes if limit in evident or run.delays[limit]]
    for limit in (k for k in system.sizes if verdict == "no" and k not in evident and set(seen) - {k}):
        if not clearly(system.without([limit]), "no")[0]:
            verdict = "hidden"
            reason += f", but only because of the limit {limit!r}, which is not evident"
    unit, capacities = "users" if system.think else "requests/s", {}
    is_exact = not system.is_load_dependent or (system.model_wait == "refused" and len(system.sizes) == 1)
    if is_exact and (is_evident or len(system.sizes) == 1):
        capacities = {
            "requests/s": min(system.rate(capacity, i) for i in range(len(system.periods))),
            unit: capacity,
        }
    labels = [*system.labels, "limit given" if options else "nothing given"]
    delays = {limit: run.delays[limit] for limit in system.sizes}
    facts = (unit, system.today, target(system), system.sizes, delays, evident, is_evident, capacities)
    return Case(system.seed, labels, arguments, *facts, verdict, reason, second)


class Trial:
    """One seed. It is simulated only if the cache lacks something."""

    def __init__(self, system: System, cache: Path) -> None:
        self.drawn, self.folder = system, cache / str(system.seed)
        self.file = self.folder / "case.json"
        if self.file.exists():
            self.case = Case(**json.loads(self.file.read_text()))
        else:
            self.folder.mkdir(parents=True, exist_ok=True)
            self.case = make_case(self.system(), self.folder)
            self.save()

    def system(self) -> System:
        if not self.drawn.demands:
            settle(self.drawn)
        return self.drawn

    def save(self) -> None:
        (partial := self.file.with_suffix(".part")).write_text(json.dumps(asdict(self.case), indent=1))
        partial.replace(self.file)

    def command(self) -> list[str]:
        recording, *options = self.case.arguments
        if self.case.is_complete() and has_option(NO_OTHER_LIMITS):
            options.append(NO_OTHER_LIMITS)
        return ["plan", str(self.folder / recording), *options]

    def advised_command(self) -> list[str]:
        recording, *options = self.case.advised
        options += [NO_OTHER_LIMITS] if has_option(NO_OTHER_LIMITS) else []
        return ["plan", str(self.folder / recording), *options]

    def follow_advice(self) -> tuple[str, str]:
        """Plans again with every limit stated, and returns the verdict and the answer."""
        try:
            plan = run_plan(self.advised_command())
        except (subprocess.TimeoutExpired, ValueError) as error:
            return "error", str(error)
        return plan["verdict"], plan["answer"]

    def try_change(self, settings: list[str]) -> str:
        """Raises the true limits as proposed. That fails if the target stays clearly above the ceiling."""
        if (name := " ".join(settings)) not in self.case.changes:
            system, sizes, raised = self.system(), dict(self.case.sizes), set()
            for key, _, value in (setting.rpartition("=") for setting in settings):
                if (limit := true_limit(key)) in sizes:
                    count = len(system.replicas) if limit == "model" else 1
                    sizes[limit] = max(sizes[limit], count * math.ceil(float(value) / count))
                    raised.add(limit)
            changed, unseen = (
                replace(system, sizes=sizes),
                [k for k in sizes if k not in {*raised, *self.case.evident}],
            )
            result = "fails" if clearly(changed, "no")[0] else "works"
            if result == "fails" and raised and unseen and not clearly(changed.without(unseen), "no")[0]:
                result = "hidden"
            self.case.changes[name] = result
            self.save()
        return self.case.changes[name]

    def score(self) -> Score:
        case = self.case
        try:
            plan = run_plan(self.command())
        except (subprocess.TimeoutExpired, ValueError) as error:
            return Score(case.seed, case.labels, case.verdict, "error", "error", str(error))
        score = Score(
            case.seed,
            case.labels,
            case.verdict,
            plan["verdict"],
            outcome(case, plan["verdict"]),
            plan["answer"],
        )
        if measured := [limit for limit in plan["limits"] if limit["source"] == "measured"]:
            score.invented = [
                f"{limit['key']}={limit['value']}" for limit in measured if is_invented(case, limit)
            ]
        if plan["capacity"] and (case.capacities or not case.sizes):
            true = case.capacities.get(plan["unit"], math.inf)
            score.is_covered = plan["capacity"]["lower"] <= true <= plan["capacity"]["upper"]
            headroom = case.capacities.get(case.unit, math.inf) / case.today
            score.headroom_error = plan["capacity"]["value"] / plan["today"] / headroom - 1
        confirmed = [c["settings"] for c in plan["changes"] if c["reaches_target"] == "yes" and c["settings"]]
        if confirmed and all(setting.rpartition("=")[2].isdigit() for setting in confirmed[0]):
            score.change = self.try_change(confirmed[0])
        if score.said == "unknown" and score.outcome != "not judged" and case.advised:
            score.said_after_advice, score.answer_after_advice = self.follow_advice()
        return score


@functools.cache
def has_option(option: str) -> bool:
    return option in ceiling("plan", "--help").stdout


def run_plan(command: list[str]) -> dict[str, Any]:
    with tempfile.TemporaryDirectory() as out:
        options = ["--format", "json", "--quiet", "--jobs", "1", "--out", out]
        done = ceiling(*command, *options, timeout_s=PLAN_SECONDS_MAX)
    if done.returncode not in ANSWER_CODES:
        raise ValueError(f"exit {done.returncode}: {' '.join(done.stderr.split())[:300]}")
    plan: dict[str, Any] = json.loads(done.stdout)
    return plan


def outcome(case: Case, said: str) -> str:
    if case.verdict not in ("yes", "no"):
        return "not judged"
    if said == "unknown":
        is_needless = case.is_evident if case.verdict == "no" else case.is_complete()
        return "needless unknown" if is_needless else "justified unknown"
    return "right" if said == case.verdict else f"false {said}"


def true_limit(key: str | None) -> str:
    return next(
        (limit for limit, words in KEY_WORDS.items() if any(word in (key or "") for word in words)), ""
    )


def is_invented(case: Case, limit: dict[str, Any]) -> bool:
    size = case.sizes.get(true_limit(limit["key"]))
    return size is None or abs(limit["value"] / size - 1) > ERROR_MAX


def verdict_is(*outcomes: str) -> Callable[[Score], bool | None]:
    return lambda score: None if score.outcome in ("not judged", "error") else score.outcome in outcomes


def after_advice(test: Callable[[Score], bool]) -> Callable[[Score], bool | None]:
    return lambda score: None if score.said_after_advice in (None, "error") else test(score)


# Each rate has a test, which gives None where it does not apply, and a default threshold in per cent.
RATES: dict[str, tuple[Callable[[Score], bool | None], float | None]] = {
    "right": (verdict_is("right"), None),
    "false yes": (verdict_is("false yes"), 1),
    "false no": (verdict_is("false no"), 2),
    "needless unknown": (verdict_is("needless unknown"), 10),
    "justified unknown": (verdict_is("justified unknown"), None),
    "invented limit": (lambda s: None if s.invented is None else bool(s.invented), 3),
    "capacity missed": (lambda s: None if s.is_covered is None else not s.is_covered, 10),
    "headroom off": (lambda s: None if s.headroom_error is None else abs(s.headroom_error) > ERROR_MAX, 5),
    "change fails": (lambda s: s.change == "fails" if s.change in ("works", "fails") else None, 5),
    "stays unknown": (after_advice(lambda s: s.said_after_advice == "unknown"), 20),
    "wrong after advice": (after_advice(lambda s: s.said_after_advice not in ("unknown", s.truth)), 2),
    "error": (lambda s: "error" in (s.outcome, s.said_after_advice), 0),
    "wrong among Yes": (
        lambda s: s.truth == "no" if s.said == "yes" and s.truth in ("yes", "no") else None,
        None,
    ),
    "wrong among No": (
        lambda s: s.truth == "yes" if s.said == "no" and s.truth in ("yes", "no") else None,
        None,
    ),
}


def tally(name: str, scores: list[Score]) -> tuple[list[int], int]:
    """The seeds that count toward a rate, and the number to which it applies."""
    results = [(score.seed, RATES[name][0](score)) for score in scores]
    return [seed for seed, result in results if result], sum(result is not None for _, result in results)


def wilson(count: int, total: int) -> str:
    """The 95 % interval of a share."""
    middle, half = count + 1.92, 1.96 * math.sqrt(count * (total - count) / total + 0.96)
    return f"{max(0, middle - half) / (total + 3.84):.0%} to {(middle + half) / (total + 3.84):.0%}"


def report(scores: list[Score], options: argparse.Namespace) -> bool:
    """Prints the rates, and returns whether all are within their thresholds."""
    truths = [score.truth for score in scores]
    counts = ", ".join(f"{truths.count(truth)} {truth}" for truth in ("yes", "no", "near", "hidden"))
    print(f"{len(scores)} systems. Truth: {counts}. Only yes and no are judged.\n")
    print(f"{'':18}{'count':>9}{'rate':>8}  {'95 % interval':15}{'most':>5}  seeds")
    is_good = True
    for name in RATES:
        (seeds, total), most = tally(name, scores), getattr(options, "max_" + name.replace(" ", "_"), None)
        if total:
            is_over = most is not None and 100 * len(seeds) / total > most
            is_good &= not is_over
            ending = (
                ""
                if most is None
                else f"{most:4g}%{'!' if is_over else ' '} {' '.join(map(str, seeds[:12]))}"
            )
            share = f"{f'{len(seeds)}/{total}':>9}{len(seeds) / total:8.1%}  {wilson(len(seeds), total):15}"
            print(f"{name:18}{share}{ending}".rstrip())
    columns = list(RATES)[:10]
    for words in zip(("", "systems"), *(name.rpartition(" ")[::2] for name in columns), strict=True):
        print(f"\n{'':39}" + "".join(f"{word:>10}" for word in words), end="")
    print()
    for label in sorted(
        {label for score in scores for label in score.labels}, key=lambda x: (":" in x, x.lower())
    ):
        group = [score for score in scores if label in score.labels]
        cells = [
            f"{len(seeds)}/{total}" if total else "-"
            for seeds, total in (tally(name, group) for name in columns)
        ]
        print(f"{label:39}{len(group):10}" + "".join(f"{cell:>10}" for cell in cells))
    return is_good


def show(trial: Trial) -> None:
    case, system = trial.case, trial.system()
    print(f"traits    {'; '.join(case.labels)}")
    for period in system.periods if system.periods[1:] else ():
        print("period    " + ", ".join(f"{name} {value:.2f}" for name, value in period._asdict().items()))
    kept = f"about {system.kept_share:.0%} of the traces kept"
    print(f"recorded  {system.day:.0f} s at {case.today:.3g} {case.unit}; {kept}")
    for limit, size in case.sizes.items():
        evidence = "evident" if limit in case.evident else "not evident"
        evidence += f" ({case.delays[limit]} waits or refusals)"
        print(
            f"limit     {limit} = {size}; saturates at {system.capacity(limit):.3g} {case.unit}; {evidence}"
        )
    print(f"latency   p95 is {system.free_p95():.1f} s if nothing waits")
    print(f"target    {case.target:.3g} {case.unit}\ntruth     {case.verdict}: {case.reason}")
    for settings, result in case.changes.items():
        print(f"change    {settings}: {result}")
    print(f"files     {trial.folder}\ncommand   {shlex.join([binary(), *trial.command()])}")
    if case.advised:
        print(f"advised   {shlex.join([binary(), *trial.advised_command()])}")


def parse_options() -> argparse.Namespace:
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "ceiling-random-systems"
    common = argparse.ArgumentParser(add_help=False)
    common.add_argument("--group", choices=GROUPS, help="add the traits of this group")
    common.add_argument(
        "--traits", type=Path, action="append", default=[], metavar="FILE", help="add its TRAITS"
    )
    common.add_argument("--cache", type=Path, default=cache, metavar="DIR", help="for recordings and truths")
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("show", parents=[common], help="describe one system").add_argument("seed", type=int)
    score = commands.add_parser("score", parents=[common], help="run $CEILING on many systems")
    score.add_argument("--seeds", type=seed_list, default="1-200", help="such as 1-200,305")
    score.add_argument(
        "--only", action="append", metavar="TRAIT", help="skip systems with none of these traits"
    )
    score.add_argument("--rows", type=Path, metavar="FILE", help="also write a line of JSON per system")
    for name, (_, most) in RATES.items():
        if most is not None:
            flag = "--max-" + name.replace(" ", "-")
            score.add_argument(flag, type=float, default=most, metavar="PERCENT", help=f"default: {most}")
    return parser.parse_args()


def main() -> int:
    options = parse_options()
    more: list[type[Trait]] = [*GROUPS.get(options.group, [])]
    more += [trait for path in options.traits for trait in runpy.run_path(str(path))["TRAITS"]]
    patterns = ("simulator/*.py", "random_systems/**/*.py", "random_plans.py")
    sources = [path for pattern in patterns for path in sorted(Path(__file__).parent.glob(pattern))]
    digest = hashlib.sha256(b"".join(path.read_bytes() for path in sources + options.traits)).hexdigest()
    cache = options.cache / f"{digest[:12]}_{options.group or 'basic'}"
    if options.command == "show":
        show(Trial(compose(options.seed, more), cache))
        return 0
    scores = []
    for system in (compose(seed, more) for seed in options.seeds):
        if not options.only or set(options.only) & set(system.labels):
            scores.append(Trial(system, cache).score())
            print(f"{system.seed}: {scores[-1].outcome}. {scores[-1].answer}", file=sys.stderr, flush=True)
            if answer := scores[-1].answer_after_advice:
                print(f"{system.seed}: after advice. {answer}", file=sys.stderr, flush=True)
            if options.rows:
                options.rows.write_text("".join(json.dumps(asdict(score)) + "\n" for score in scores))
    if not scores:
        print("error: no seed has these traits", file=sys.stderr)
        return 2
    return 0 if report(scores, options) else 1


if __name__ == "__main__":
    sys.exit(main())
