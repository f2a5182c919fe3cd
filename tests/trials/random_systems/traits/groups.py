"""Composes a system from the basic traits, and those of a group."""

from random_systems.system import System, Trait
from random_systems.traits import basic, collector, instrumentation, model_calls

# The groups of docs/validation.md. Each was written without knowledge of the import, which is now tuned on all of them.
# Whether a trait fits depends on those before it, so another order gives other systems.
GROUPS: dict[str, list[type[Trait]]] = {
    "first_blind": [
        model_calls.ResponseCache,
        model_calls.HedgedCalls,
        model_calls.BackgroundEvaluation,
        collector.TailSampling,
        collector.CollectorOutage,
        instrumentation.ClockSkew,
    ],
    "second_blind": [
        model_calls.StalledCalls,
        instrumentation.StreamWithoutUsage,
        instrumentation.PolledRuns,
        instrumentation.RollingDeploy,
        instrumentation.LostContext,
        instrumentation.DoubleInstrumentation,
    ],
    "new": [
        collector.SlowTracesPreferred,
        instrumentation.SessionTrace,
        model_calls.PacedCalls,
        model_calls.CanceledHedges,
    ],
}


def compose(seed: int, more: list[type[Trait]]) -> System:
    """Draws the traits of a seed. Nothing is simulated yet."""
    system = System(seed)
    for kind in basic.TRAITS + more:
        trait, rng = kind(), system.rng(kind.__name__)
        if rng.random() < trait.chance and trait.fits(system):
            trait.draw(system, rng)
            system.traits.append(trait)
            system.labels += [trait.name] if trait.name else []
    is_odd = system.periods[1:] or system.replicas[1:] or system.token_rule != "plain"
    system.labels.insert(0, "not plain" if is_odd or any(trait.name for trait in system.traits) else "plain")
    return system
