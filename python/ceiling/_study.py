"""Load a scenario, and run, search or explain it."""

from __future__ import annotations

import warnings
from collections.abc import Mapping
from os import PathLike, fspath
from typing import TYPE_CHECKING, Any

from ceiling import _native
from ceiling._parcel import Opened, Parcel
from ceiling._results import Results
from ceiling._stated import NOTHING
from ceiling._values import assignment, text

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence

    from distributed import Client

    from ceiling._native import Progress


class Study:
    """A validated scenario, ready to run.

    Create it from a file, a dictionary or keyword arguments:

    >>> Study("scenario.toml")
    >>> Study({"agents": [10, 100], "topology": [{"coordination": {"hub": {"cores": 4}}}]})
    >>> Study(agents=[10, 100], topology=[{"coordination": {"hub": {"cores": 4}}}])

    With a file, keywords override top-level keys, and `changes` overrides dotted keys, as `--set` does:

    >>> Study("scenario.toml", seed=7, changes={"topology.coordination.hub.cores": 16})
    """

    def __init__(
        self,
        scenario: str | PathLike[str] | Mapping[str, Any] | Study | _native.Study | None = None,
        /,
        *,
        changes: Mapping[str, Any] | None = None,
        _needs: object = None,
        **tables: Any,  # noqa: ANN401
    ) -> None:
        """Load a scenario. If it is invalid, raise a `ScenarioError` that lists every error."""
        # Keeps the temporary directory with the scenario's files alive, if there is one.
        self._needs = _needs
        self._study: _native.Study
        assignments = [assignment(key, value) for key, value in (changes or {}).items()]
        keywords = [assignment(key, value) for key, value in tables.items()]
        if isinstance(scenario, Study):
            self._needs = scenario._needs  # noqa: SLF001
            self._study = scenario._study.changed([*keywords, *assignments])  # noqa: SLF001
        elif isinstance(scenario, _native.Study):
            self._study = scenario
        elif scenario is None or isinstance(scenario, Mapping):
            toml = _native.toml_text(text({**(scenario or {}), **tables}))
            self._study = _native.Study("scenario", toml, assignments)
        else:
            self._study = _native.Study(fspath(scenario), None, [*keywords, *assignments])
        self._study = _with_later_limits(self._study, assignments)

    def __reduce__(self) -> tuple[Callable[[Parcel], Study], tuple[Parcel]]:
        """Pickle the study together with the files that it reads."""
        return _again, (Parcel.of(self._study),)

    @property
    def name(self) -> str:
        """The scenario's name."""
        return self._study.name

    @property
    def question(self) -> str:
        """The scenario's question; empty if it has none."""
        return self._study.question

    @property
    def topologies(self) -> list[str]:
        """The topology names."""
        return self._study.topologies

    @property
    def agents(self) -> list[int]:
        """The agent counts."""
        return self._study.agents

    def changed(self, changes: Mapping[str, Any]) -> Study:
        """Return a copy with some keys overridden, such as `{"provider.concurrency": 16}`.

        On an imported scenario, a limit of the provider has the same effect as one given to the import.
        """
        assignments = [assignment(key, value) for key, value in changes.items()]
        return Study(_with_later_limits(self._study.changed(assignments), assignments), _needs=self._needs)

    def combinations(self) -> dict[str, Study]:
        """Return a study for each combination of swept values, keyed by labels such as `key = value`."""
        return {label: Study(study, _needs=self._needs) for label, study in self._study.combinations()}

    def to_toml(self) -> str:
        """Return the scenario as TOML, with all defaults filled in."""
        return self._study.to_toml()

    def run(
        self,
        agents: int | Iterable[int] | None = None,
        *,
        topologies: str | Sequence[str] | None = None,
        replicates: int | None = None,
        seed: int | None = None,
        precision: float | None = None,
        replicates_max: int = 100,
        decisions: bool = False,
        jobs: int | None = None,
        client: Client | str | None = None,
        progress: Progress | None = None,
    ) -> Results:
        """Simulate every topology at every agent count, as `ceiling run` does.

        `precision`, such as 0.02, adds replicates (up to `replicates_max`) until the confidence intervals
        are within that fraction of their means. `progress(done, total)` is called as runs finish.
        `client` is a Dask client or a scheduler address; the results are identical with and without it.
        """
        study = self._sized(agents, replicates, seed)
        names = _names(topologies)
        cache = None
        if client is not None:
            if precision is not None:
                raise ValueError("`precision` cannot be combined with `client`; pass `replicates` instead")
            from ceiling import _dask  # noqa: PLC0415

            cache = _dask.computed(client, study, names, decisions=decisions, progress=progress)
            progress = None
        if precision is not None and not 0 < precision <= 1:
            raise ValueError("`precision` must be a fraction above 0 and at most 1, such as 0.02")
        wanted = None if precision is None else (precision, replicates_max)
        return Results(study.run(names, _threads(jobs), decisions, wanted, cache, progress))

    def find(
        self,
        *,
        topologies: str | Sequence[str] | None = None,
        limits: str | Sequence[str] | None = None,
        precision: float | None = None,
        agents_max: int | None = None,
        over: str | None = None,
        knob: str | None = None,
        crossover: str | Sequence[str] | None = None,
        agents: int | None = None,
        jobs: int | None = None,
        progress: Progress | None = None,
        law: bool = False,
    ) -> Results:
        """Find how many agents each topology supports, and its bottleneck, as `ceiling find` does.

        `limits`, such as "p99 latency < 30 s" or "hub CPU <= 50 %", merge as those of `--require` do. `over`
        searches for the largest value of a key, such as "workload.arrivals.rate". `knob` searches a range for
        the value that is needed, such as "provider.concurrency=1..256". Both keep the number of `agents` fixed.
        `crossover` also finds the agent count at which topologies swap rank in a metric, such as "p99 latency".
        `law` adds the agent counts for a fit of the Universal Scalability Law.
        """
        if over is not None and knob is not None:
            raise ValueError("`over` cannot be combined with `knob`; pass one of them")
        given = {"precision": precision, "agents_max": agents_max}
        changes = [assignment(f"ceiling.{key}", value) for key, value in given.items() if value is not None]
        study = self._sized(agents, None, None)
        study = (study.changed(changes) if changes else study).with_limits(_names(limits))
        count = len(study.combinations())
        if count > 1:
            raise ValueError(
                f"the scenario sweeps {count} combinations; search each one separately with "
                "{label: one.find() for label, one in study.combinations().items()}"
            )
        return Results(
            study.find(_names(topologies), _threads(jobs), progress, over, knob, _names(crossover), law)
        )

    def explain(
        self,
        agents: int,
        *,
        topologies: str | Sequence[str] | None = None,
        sensitivity: bool = True,
        jobs: int | None = None,
        progress: Progress | None = None,
    ) -> Results:
        """Break down task latency at the given agent count, as `ceiling explain` does.

        With `sensitivity`, also measure how each parameter moves the ceilings. If the scenario has a
        sweep, only the first combination is explained.
        """
        study = self._sized(agents, None, None)
        return Results(study.explain(_names(topologies), sensitivity, _threads(jobs), progress))

    def _sized(
        self, agents: int | Iterable[int] | None, replicates: int | None, seed: int | None
    ) -> _native.Study:
        overrides = {"agents": agents, "seed": seed, "replicates": replicates}
        changes = [assignment(key, value, "--") for key, value in overrides.items() if value is not None]
        return self._study.changed(changes) if changes else self._study

    def __repr__(self) -> str:
        """Return the name, topologies and agent counts."""
        return f"<Study {self.name}: {', '.join(self.topologies)}; {', '.join(map(str, self.agents))} agents>"


def _with_later_limits(study: _native.Study, assignments: Sequence[tuple[str, str]]) -> _native.Study:
    """Remove from an imported scenario the waits for the provider's limits among `assignments`."""
    if not any(change.startswith("provider.") for _, change in assignments):
        return study
    refitted = study.refitted(NOTHING)
    if refitted is None:
        message = (
            "the recorded times are not available, so the requests keep any waits for the new limits; "
            "pass those limits to `import_traces` instead"
        )
        warnings.warn(message, stacklevel=3)
    return refitted or study


def _names(names: str | Sequence[str] | None) -> list[str]:
    return [names] if isinstance(names, str) else list(names or ())


def _threads(jobs: int | None) -> int | None:
    if jobs is not None and jobs < 1:
        raise ValueError("`jobs` must be 1 or more; omit it to use all cores")
    return jobs


def _again(parcel: Parcel) -> Study:
    """Restore a pickled study."""
    opened = Opened(parcel)
    return Study(opened.study, _needs=opened)
