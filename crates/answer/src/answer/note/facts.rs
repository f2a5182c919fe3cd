//! The facts of the notes that have more than a few.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::CostBasis;
use ceiling_search::judge::{Bottleneck, Effect, Recovery, RecoveryOutcome};
use ceiling_search::search::Slots;

/// The load that the needs of a resource are about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NamedLoad {
    /// The one that the verdict names.
    OfVerdict,
    /// The largest one that each topology supports.
    Supported,
    /// The target of a plan.
    Target,
}

/// The way to give a recording without a limit one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WayToLimit {
    /// State the workers of a job log.
    Workers,
    /// Probe the application, or state the limit of its provider.
    Provider,
    /// Probe the application, or import it again with its pools.
    Import,
}

/// One job with more agents, against the same job with fewer.
#[derive(Clone, Copy, Debug)]
pub struct Speedup {
    /// The larger count.
    pub agent_count: u32,
    /// The smaller count.
    pub fewer_count: u32,
    /// How many times as fast the larger is.
    pub gain: Estimate,
    /// How many times as much it costs, and in what.
    pub cost: Option<(f64, CostBasis)>,
}

/// The lead of the best topology over another.
#[derive(Clone, Debug)]
pub struct Lead {
    /// The name of the other topology.
    pub over: String,
    /// The factor by which the best is better.
    pub ratio: Estimate,
    /// Its lowest and highest value within the ranges of the inputs.
    pub range: Option<[f64; 2]>,
    /// Whether the other has no steady state, so that the factor may be larger.
    pub is_lower_bound: bool,
    /// What decides a lead in latency, unless it is small.
    pub cause: Option<Difference>,
}

/// The latency component in which a slower topology differs most from a faster one.
#[derive(Clone, Debug)]
pub struct Difference {
    /// The component.
    pub component: MetricKey,
    /// The further seconds per task.
    pub added_s: f64,
    /// The key that governs it in the slower topology.
    pub key: String,
}

/// A topology that supports more closed-loop agents than another, and whose tasks take longer.
#[derive(Clone, Debug)]
pub struct Slower {
    /// Its name, and that of the other.
    pub names: [String; 2],
    /// Their mean latencies.
    pub latencies_s: [f64; 2],
    /// Whether it also completes more work.
    pub completes_more: bool,
    /// What makes it slower.
    pub cause: Option<Difference>,
}

/// The topologies with the most and the least coordination work.
#[derive(Clone, Debug)]
pub struct UnequalWork {
    /// The agent count of the comparison, if the work depends on it.
    pub agent_count: Option<u32>,
    /// The name of the one with the most, and its seconds per task.
    pub heavy: (String, f64),
    /// The same for the one with the least.
    pub light: (String, f64),
    /// The seconds per result of the heavy hub, if nobody does them in the light topology.
    pub omitted_s: Option<f64>,
    /// The name of a topology whose hub replaces the stated work.
    pub with_own_work: Option<String>,
}

/// What a topology saves by reuse, against the same topology without any.
#[derive(Clone, Copy, Debug)]
pub struct Saved {
    /// The money.
    pub amount: Estimate,
    /// Whether that is per day, and not per request.
    pub is_daily: bool,
    /// The lowest and the highest amount within the ranges of the inputs.
    pub amounts: Option<[f64; 2]>,
    /// The fraction of the cost.
    pub ratio: f64,
    /// The mean latency without reuse, and with it.
    pub latencies_s: [f64; 2],
    /// The fraction of all answers that reuse makes wrong. It is unknown without labels.
    pub wrong_ratio: Option<f64>,
    /// Its lowest and highest value within the ranges of the inputs.
    pub wrong_ratios: Option<[f64; 2]>,
    /// The fraction of all answers that are stale.
    pub stale_ratio: Option<f64>,
    /// Whether a reuse can be wrong because its query only looks alike.
    pub has_false_matches: bool,
    /// Whether it can be wrong because the first answer was.
    pub has_errors: bool,
}

/// A setting of a cache that saves more than the best one, but is undecided.
#[derive(Clone, Debug)]
pub struct Rival {
    /// The combination of the sweep.
    pub at: String,
    /// What it saves.
    pub saved: Saved,
}

/// What would avoid a deadlock.
#[derive(Clone, Debug)]
pub enum DeadlockRemedy {
    /// There is only general advice.
    Untried {
        /// Whether more agents would bring more clients.
        is_closed: bool,
        /// Whether a search for a remedy has already had its chance.
        is_searched: bool,
    },
    /// The verdict has the load that avoids it, but only a limit on the parents rules it out.
    Limit,
    /// These agents or units avoid it.
    Enough {
        /// The amounts.
        slots: Vec<Slots>,
        /// The runs that confirm them.
        run_count: u32,
        /// Whether the work keeps arriving, so that a deadlock may only have become rarer.
        is_only_rarer: bool,
    },
    /// The subagents must run in their parent's process.
    InProcess {
        /// The ceiling or the need that the system then has.
        agent_count: f64,
        /// Whether it is a need.
        is_need: bool,
        /// Whether the search has ended before any violation.
        is_bound: bool,
        /// The bottleneck there.
        bottleneck: Option<Box<Bottleneck>>,
    },
    /// The search has found nothing.
    NoneFound,
}

/// The fraction by which the high end of a range exceeds the low end.
pub(in crate::answer) fn spread([lowest, highest]: &[f64; 2]) -> f64 {
    highest / lowest - 1.0
}

/// A collapse lowers the load that lasts to the largest one that was seen to recover.
pub(super) fn effect_of_recovery(recovery: &Recovery) -> Effect {
    match &recovery.outcome {
        RecoveryOutcome::Recovers => Effect::None,
        RecoveryOutcome::Collapses(collapse) => {
            collapse.recovers_at.map_or(Effect::Verdict, |load| Effect::Ratio(1.0 - load / recovery.load))
        }
        RecoveryOutcome::DependsOnServer { .. } => Effect::Verdict,
        RecoveryOutcome::TooLong | RecoveryOutcome::Impossible(_) => Effect::Unknown,
    }
}
