//! What a reader must know about a verdict, although it does not change the verdict.

use ceiling_core::metrics::{MetricKey, ResourceId};
use ceiling_experiment::run::{QueueLoad, thin_parts};
use ceiling_scenario::Ignored;

use crate::judge::{
    BeyondMeasured, DeadlockedRuns, Effect, FaultAssumption, FaultImpact, LeaseEffect, LimitCheck,
    LongQuotas, Rank, Sample, Shed, ShedCause, StoredCaveat, StoredHeading,
};

/// Fewer rejections per request do not decide the tail of the latency.
const REJECTION_COUNT_MIN: f64 = 0.2;

/// A long tail has a p99 latency above this multiple of the median.
const TAIL_FACTOR_MIN: f64 = 3.0;

/// A qualification of a verdict.
#[derive(Clone, Debug)]
pub enum Caveat {
    /// The queue is overloaded in a period, which no limit forbids.
    Overloaded(QueueLoad),
    /// What the faults have done to the work.
    Faults(FaultImpact),
    /// How the runs treat a fault.
    FaultAssumption(FaultAssumption),
    /// These kinds or phases have too few requests to be judged by themselves.
    Unjudged(Vec<String>),
    /// A deadlock is possible, but did not occur in this many simulated seconds.
    NoDeadlockSeen(f64),
    /// This quota is never restored.
    NeverRestored(ResourceId),
    /// Some work is shed.
    Shed(Shed),
    /// What the lease of a work queue does.
    Lease(LeaseEffect),
    /// Each turn would cause this many more, so only batches or full inboxes limit the turns.
    SustainedPosts(f64),
    /// A limit of `[provider]` does not apply to the model with this name, which has its own.
    OwnLimits(String),
    /// The load lies outside those at which the CPU time of the bottleneck was measured.
    BeyondMeasured(BeyondMeasured),
    /// Subagents queue behind waiting parents, which prolongs the waits of their own parents until all agents wait.
    QueuedSubagents,
    /// Rejected calls are retried in no order, which decides the tail of the latency.
    UnorderedRetries,
    /// One feature of the scenario ignores another.
    Ignored(Ignored),
    /// The import has assumed that no trace was dropped by sampling.
    Unsampled,
    /// A warning or an assumption of the import that wrote the scenario.
    Imported(String),
}

/// Gives each kind of caveat its name, and lists the names.
macro_rules! names {
    ($($variant:ident => $name:literal,)*) => {
        impl Caveat {
            /// The names of all kinds of caveats.
            pub fn names() -> impl Iterator<Item = &'static str> {
                [&[$($name),*], FaultImpact::NAMES, Shed::NAMES].into_iter().flatten().copied()
            }

            /// The name of the caveat's kind in JSON.
            pub fn name(&self) -> &'static str {
                match self {
                    $(Caveat::$variant { .. } => $name,)*
                    Caveat::Faults(impact) => impact.names().next().unwrap_or_default(),
                    Caveat::Shed(shed) => shed.name(),
                }
            }
        }
    };
}

names! {
    Overloaded => "overloaded",
    FaultAssumption => "fault_assumption",
    Unjudged => "unjudged",
    NoDeadlockSeen => "no_deadlock_seen",
    NeverRestored => "never_restored",
    Lease => "lease",
    SustainedPosts => "sustained_posts",
    OwnLimits => "own_limits",
    BeyondMeasured => "beyond_measured",
    QueuedSubagents => "queued_subagents",
    UnorderedRetries => "unordered_retries",
    Ignored => "ignored_feature",
    Unsampled => "unsampled",
    Imported => "imported",
}

impl Caveat {
    /// Whether the caveat also matters for a load that is not supported. Most only weaken a "yes".
    pub fn qualifies_no(&self) -> bool {
        self.is_of_search()
            || self.is_of_failures()
            || matches!(self, Caveat::UnorderedRetries)
            || matches!(self, Caveat::Lease(_) | Caveat::Shed(Shed { cause: ShedCause::Fallback, .. }))
    }

    /// What it is about. An answer has one caveat of the runs on each subject.
    pub fn subject(&self) -> &'static str {
        if matches!(self, Caveat::Faults(_)) { FaultImpact::NAMES[0] } else { self.name() }
    }

    /// Whether a search for the ceiling knows it better than the runs at one load do.
    pub fn is_of_search(&self) -> bool {
        matches!(self, Caveat::BeyondMeasured(_) | Caveat::Ignored(_))
    }

    /// Whether its number changes with the load, so that it belongs to the load that the verdict names.
    pub fn depends_on_load(&self) -> bool {
        matches!(self, Caveat::Faults(_) | Caveat::Shed(_) | Caveat::Lease(_) | Caveat::UnorderedRetries)
    }

    /// Whether the caveat is part of the answer to a scenario with faults or drops.
    fn is_of_failures(&self) -> bool {
        matches!(self, Caveat::Faults(impact) if impact.is_measured())
            || matches!(self, Caveat::FaultAssumption(_))
    }

    /// Its importance in the short form of an answer.
    pub fn rank(&self) -> Rank {
        match self {
            Caveat::Imported(text) if StoredCaveat::read(text).heading == StoredHeading::Warning => {
                Rank::Alarm
            }
            _ if self.is_of_failures() => Rank::Alarm,
            _ => Rank::Warning,
        }
    }

    /// How far it may move the answer.
    pub fn effect(&self) -> Effect {
        match self {
            Caveat::Lease(LeaseEffect { duplicate_ratio: ratio, .. }) => Effect::Ratio(*ratio),
            Caveat::Faults(impact) => impact.effect(),
            Caveat::Shed(shed) => shed.effect(),
            Caveat::NoDeadlockSeen(_) | Caveat::NeverRestored(_) | Caveat::QueuedSubagents => Effect::Verdict,
            _ => Effect::Unknown,
        }
    }
}

/// The caveats of runs that have metrics.
pub(super) fn all(sample: Sample<'_>, checks: &[LimitCheck], bottleneck: Option<&QueueLoad>) -> Vec<Caveat> {
    let scenario = sample.scenario;
    let limits_utilization = checks.iter().any(|check| check.limit.is_of_utilization());
    let is_overloaded = |queue: &&QueueLoad| queue.period.is_some() && queue.resource.utilization > 1.0;
    let cycles = scenario.wait_cycles(sample.topology(), sample.agent_count);
    let is_unseen = !scenario.lasts_until_done()
        && DeadlockedRuns::of(sample.runs).is_none()
        && !cycles.supplies().is_empty();
    let is_open = !scenario.workload.is_closed();
    let can_fill_with_parents = is_open
        && scenario.service_limits().admitted_count_max().is_none()
        && scenario.queues_subagents_behind_parents(sample.topology());
    let is_sustained = scenario.cascades().has_endless_posts(sample.agent_count)
        && !scenario.cascades().is_runaway(sample.agent_count);
    let of_runs = [
        has_tail_of_retries(sample).then_some(Caveat::UnorderedRetries),
        bottleneck.filter(is_overloaded).filter(|_| !limits_utilization).cloned().map(Caveat::Overloaded),
        is_unseen.then(|| Caveat::NoDeadlockSeen(sample.window_s().1 * sample.runs.len() as f64)),
        (is_unseen && can_fill_with_parents).then_some(Caveat::QueuedSubagents),
        Some(thin_parts(scenario, sample.runs)).filter(|names| !names.is_empty()).map(Caveat::Unjudged),
        LeaseEffect::of(sample).map(Caveat::Lease),
        sample.mean(MetricKey::BranchingFactor).filter(|_| is_sustained).map(Caveat::SustainedPosts),
    ];
    let of_runs = of_runs.into_iter().flatten().chain(Shed::of_runs(sample).map(Caveat::Shed));
    of_runs.chain(of_scenario(sample, checks, bottleneck)).collect()
}

/// The caveats that also hold for runs without metrics.
pub(super) fn of_scenario(
    sample: Sample<'_>,
    checks: &[LimitCheck],
    bottleneck: Option<&QueueLoad>,
) -> Vec<Caveat> {
    let scenario = sample.scenario;
    let imported =
        scenario.origin.caveats.iter().filter(|one| one.applies(bottleneck.map(|queue| &queue.resource)));
    let never_restored = LongQuotas::of(scenario).never_restored.into_iter();
    let never_restored = never_restored.filter(|quota| !is_unused(sample, quota)).map(Caveat::NeverRestored);
    (super::faults::caveats(sample, checks).into_iter())
        .chain(never_restored)
        .chain(
            scenario.service_limits().models_with_own_limits().map(|name| Caveat::OwnLimits(name.to_owned())),
        )
        .chain(bottleneck.and_then(|queue| BeyondMeasured::at(sample, queue)).map(Caveat::BeyondMeasured))
        .chain(scenario.topologies[sample.topology].ignored.iter().copied().map(Caveat::Ignored))
        .chain(imported.map(|one| Caveat::Imported(one.text.clone())))
        .collect()
}

/// Whether the runs complete their calls without using `quota`. One that is spent during the warm-up has no load either.
fn is_unused(sample: Sample<'_>, quota: &ResourceId) -> bool {
    sample.runs.iter().all(|run| {
        let figures = &run.judged().figures;
        let has = |metric| figures.value(metric) > Some(0.0);
        has(MetricKey::Throughput)
            && ![MetricKey::OversizedCalls, MetricKey::ProviderRefusals, MetricKey::Fallbacks]
                .into_iter()
                .any(has)
            && figures.loads().iter().any(|load| load.id == *quota && load.utilization == 0.0)
    })
}

/// Whether many calls are rejected, all are retried until they succeed, and some requests take far longer than most.
fn has_tail_of_retries(sample: Sample<'_>) -> bool {
    let mean = |metric| sample.mean(metric).unwrap_or(0.0);
    mean(MetricKey::ProviderRefusals) > REJECTION_COUNT_MIN
        && mean(MetricKey::GivenUp) + mean(MetricKey::Fallbacks) == 0.0
        && mean(MetricKey::TaskLatencyP99) > TAIL_FACTOR_MIN * mean(MetricKey::TaskLatencyP50)
        && !sample.scenario.is_one_job()
}
