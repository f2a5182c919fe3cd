"""Plan the capacity of a system, from its recordings or its scenario."""

from __future__ import annotations

import json
from functools import cached_property
from html import escape
from os import PathLike
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ceiling import _native
from ceiling._import import Imported, import_for_plan
from ceiling._signals import signals_deferred
from ceiling._stated import NOTHING, stated
from ceiling._study import Study, _names, _threads
from ceiling._values import assignment

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from ceiling._import import Frame
    from ceiling._native import Progress
    from ceiling._stated import Stated


class Plan:
    """Whether a system holds at a target load, what breaks first, and what it will cost."""

    def __init__(self, planned: _native.Plan, study: Study) -> None:
        """Wrap the native plan."""
        self._plan = planned
        self.study = study
        """The scenario that was planned."""

    @cached_property
    def report(self) -> dict[str, Any]:
        """All numbers of the plan, as in the command's `plan.json`."""
        report: dict[str, Any] = json.loads(self._plan.json())
        return report

    @property
    def verdict(self) -> str:
        """Whether the system holds at the target: "yes", "no" or "unknown"."""
        return str(self.report["verdict"])

    @property
    def answer(self) -> str:
        """The verdict and its reason, as sentences."""
        return str(self.report["answer"])

    @property
    def answers(self) -> list[dict[str, Any]]:
        """The one answer of the plan, in the form of `Results.answers`."""
        answers: list[dict[str, Any]] = self.report["answers"]
        return answers

    @property
    def checks(self) -> list[dict[str, Any]]:
        """The five checks of a forecast, as `name`, `passes`, `finding` and `remedy`; empty without a recording."""
        checks: list[dict[str, Any]] = self.report["checks"]
        return checks

    @property
    def needs(self) -> list[dict[str, Any]]:
        """The concurrency that the target needs; empty without a recording.

        Each entry has a `kind` ("requests", "model" or "span"), a `name`, the mean number `at_once`, and
        the number that the system was seen to have `reached`.
        """
        needs: list[dict[str, Any]] = self.report["needs"]
        return needs

    @property
    def unit(self) -> str:
        """The unit of all loads: "users", "agents" or "requests/s"."""
        return str(self.report["unit"])

    @property
    def ceiling(self) -> dict[str, float] | None:
        """The largest load within all limits, as `value`, `lower` and `upper`; `None` if unknown."""
        interval: dict[str, float] | None = self.report["ceiling"]
        return interval

    @property
    def capacity(self) -> dict[str, float] | None:
        """The load at which the bottleneck saturates, in the form of `ceiling`."""
        interval: dict[str, float] | None = self.report["capacity"]
        return interval

    @property
    def bottleneck(self) -> str | None:
        """The resource that saturates first; `None` if no limit is known."""
        name: str | None = self.report["bottleneck"]
        return name

    @property
    def cost_per_request(self) -> float | None:
        """The cost of a request at the target; `None` without prices."""
        cost: float | None = self.report["cost_per_request"]
        return cost

    @property
    def designs(self) -> list[dict[str, Any]]:
        """What each topology needs for the target, such as its `cores` and `settings`; empty with one topology."""
        return list(self.report.get("sizing", {}).get("designs", []))

    @property
    def recommended(self) -> list[str]:
        """The names of the cheapest designs. Several are a tie."""
        return list(self.report.get("sizing", {}).get("recommended", []))

    def to_markdown(self) -> str:
        """Return the plan as Markdown."""
        return self._plan.markdown()

    def to_junit(self) -> str:
        """Return a JUnit report with the verdict and the thresholds."""
        return self._plan.junit()

    def to_html(self) -> str:
        """Return the page, as one HTML file that works offline."""
        return self._plan.html()

    def save(self, folder: str | PathLike[str]) -> None:
        """Write `plan.html` and `plan.json` to the directory `folder`.

        Raises `FileExistsError`, and writes nothing, if such a file is not from an earlier plan.
        """
        with signals_deferred():
            self._plan.save(folder)

    def __str__(self) -> str:
        """Return the text that `ceiling plan` prints."""
        return self._plan.text()

    __repr__ = __str__

    def _repr_html_(self) -> str:
        return f'<pre style="overflow-x: auto">{escape(str(self))}</pre>'


def plan(
    system: Study | Imported | str | PathLike[str] | Iterable[str | PathLike[str]] | Frame,
    *,
    scale: float | None = None,
    users: int | None = None,
    rate: float | None = None,
    limits: str | Sequence[str] | None = None,
    changes: Mapping[str, Any] | None = None,
    workers: int | None = None,
    pools: Mapping[str, int] | None = None,
    sampled: float | None = None,
    no_other_limits: bool = False,
    topology: str | None = None,
    queries: Study | str | PathLike[str] | None = None,
    jobs: int | None = None,
    progress: Progress | None = None,
    core_price: float | None = None,
    scale_kinds: Mapping[str, float] | None = None,
) -> Plan:
    """Say whether a system holds at a target load, as `ceiling plan` does.

    `system` is a study, an import, a `.toml` file, or whatever `import_traces` reads. The target is `scale`
    times today's load, a number of `users`, or a `rate` per second; without one it is today's load.
    `limits`, such as "p95 latency < 30 s", are further requirements, as `--require` states them, and
    "recovers" asks that the target recovers from a stall. `changes` overrides keys, as `--set` does.
    `workers`, `pools`, `sampled` and `no_other_limits` describe a recorded system, as in `import_traces`.
    `queries` is a scenario fitted to the system's queries, from which the savings on similar requests follow.
    `core_price` is the price of a core for a month, by which several topologies are compared.
    `scale_kinds` gives kinds of work with their own arrivals another factor than `scale`, as in `{"batch": 1}`.
    """
    if sum(target is not None for target in (scale, users, rate)) > 1:
        raise ValueError("a plan has one target; pass only one of `scale`, `users` and `rate`")
    if not all(0 < factor < float("inf") for factor in (scale_kinds or {}).values()):
        raise ValueError("each factor of `scale_kinds` must be above zero")
    if users is not None and users < 1:
        raise ValueError("`users` must be 1 or more")
    if core_price is not None and not 0 < core_price < float("inf"):
        raise ValueError("`core_price` must be above zero")
    overrides = {**({"origin.no_other_limits": True} if no_other_limits else {}), **(changes or {})}
    if isinstance(system, str | PathLike) and Path(system).suffix.lower() == ".toml":
        system = Study(system)
    if isinstance(system, Study | Imported):
        written = system.study if isinstance(system, Imported) else system
        study = _with_later(written, overrides, stated(workers, pools, sampled))
    else:
        assignments = {key: assignment(key, value)[1] for key, value in overrides.items()}
        system = import_for_plan(system, stated(workers, pools, sampled), list(assignments.values()))
        leaves = system._imported.leaves  # noqa: SLF001
        left = {key: value for key, value in overrides.items() if leaves(assignments[key])}
        study = _overridden(system.study, left)
    imported = system._imported if isinstance(system, Imported) else None  # noqa: SLF001
    native = study._study  # noqa: SLF001
    fitted = queries if queries is None or isinstance(queries, Study) else Study(queries)
    fit = None if fitted is None else fitted._study  # noqa: SLF001
    planned = _native.Plan(
        native,
        _names(limits),
        scale,
        list((scale_kinds or {}).items()),
        users,
        rate,
        topology,
        imported,
        fit,
        core_price,
        _threads(jobs),
        progress,
    )
    return Plan(planned, Study(planned.study, _needs=study._needs))  # noqa: SLF001


def _overridden(study: Study, overrides: Mapping[str, Any]) -> Study:
    """Apply `overrides`, and leave the recorded requests as they are."""
    assignments = [assignment(key, value) for key, value in overrides.items()]
    return Study(study._study.changed(assignments), _needs=study._needs)  # noqa: SLF001


def _with_later(study: Study, overrides: Mapping[str, Any], statements: Stated) -> Study:
    """Apply `overrides` and `statements` as if the import had known them."""
    if statements == NOTHING:
        return study.changed(overrides)
    refitted = _overridden(study, overrides)._study.refitted(statements)  # noqa: SLF001
    if refitted is None:
        raise ValueError(
            "`workers`, `pools` and `sampled` need the recorded times, which this scenario lacks; "
            "pass the recording instead of the scenario"
        )
    return Study(refitted, _needs=study._needs)  # noqa: SLF001
