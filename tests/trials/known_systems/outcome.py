"""The result of one case for one recording, and the comparisons that all cases share."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from known_systems.imported_scenario import Answer, ProductError, Scenario
from known_systems.system import Limit

TOLERANCE_RATIO = 0.1


@dataclass
class Outcome:
    """A forecast next to its truth. A case passes if it has no misses."""

    system: str
    case: str
    truth: float | None
    unit: str
    seed: int | None = None
    is_upper_bound: bool = False  # whether the truth is only an upper bound
    forecast: float | None = None
    remark: str = ""  # replaces a missing forecast in the table
    interval_holds: bool | None = None
    p95_error_ratio: float | None = None
    misses: list[str] = field(default_factory=list)

    @property
    def error_ratio(self) -> float | None:
        """The relative error of the forecast."""
        if self.forecast is None or self.truth is None or self.is_upper_bound:
            return None
        return self.forecast / self.truth - 1

    @contextmanager
    def catching_errors(self) -> Iterator[None]:
        """Count a failure of `ceiling` as a miss."""
        try:
            yield
        except ProductError as error:
            self.remark = "error"
            self.misses.append(str(error))

    def take(self, answer: Answer, *, of_capacity: bool = False) -> None:
        """Take the ceiling or the capacity of an answer as the forecast."""
        if answer.is_unknown:
            self.remark = "unknown"
            return
        forecast = answer.capacity if of_capacity else answer.ceiling
        if forecast is None:
            raise ProductError(f"the answer has no {'capacity' if of_capacity else 'ceiling'}: {answer.text}")
        if answer.is_rate != (self.unit == "/s"):
            raise ProductError(f"the load is not in {self.unit}: {answer.text}")
        self.forecast = forecast
        if self.truth and answer.ceiling:
            # The interval of the capacity has the same relative width as that of the ceiling.
            half_width = (answer.half_width or 0) * forecast / answer.ceiling
            error = forecast - self.truth
            self.interval_holds = (error if self.is_upper_bound else abs(error)) <= half_width

    def require(self, miss: str, *, unless: bool) -> None:
        """Add a miss unless a condition holds."""
        if not unless:
            self.misses.append(miss)

    def require_known(self) -> None:
        """Require a forecast."""
        self.require("the capacity is unknown", unless=self.forecast is not None)

    def require_close(self, tolerance_ratio: float = TOLERANCE_RATIO) -> None:
        """Require that the forecast, if there is one, is close to the truth."""
        error_ratio = self.error_ratio or 0
        self.require(f"the error is {100 * error_ratio:+.1f} %", unless=abs(error_ratio) <= tolerance_ratio)


def is_same_limit(found: Limit, true: Limit) -> bool:
    """Return whether two limits are of one kind and within the tolerance."""
    return found.kind == true.kind and abs(found.value / true.value - 1) <= TOLERANCE_RATIO


def importer(directory: Path, recording: Callable[[str], Path]) -> Callable[[str], Scenario]:
    """Return a function that imports the recording with a name when it is first needed."""
    scenarios: dict[str, Scenario] = {}

    def imported(name: str) -> Scenario:
        if name not in scenarios:
            scenarios[name] = Scenario(recording(name), directory / name)
        return scenarios[name]

    return imported
