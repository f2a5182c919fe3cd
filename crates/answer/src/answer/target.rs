//! What a plan has observed about its target, besides its search.

use ceiling_search::judge::Bottleneck;

use super::{Answer, Gap, Interval, Load, OpenQuotas, Simulated};

/// The load that a plan asks about, with the measurements that explain its verdict. All loads are on the axis of `load`.
#[derive(Clone, Debug)]
pub struct Target<'a> {
    /// The load.
    pub load: Load,
    /// Today's load.
    pub today: f64,
    /// The load for each unit of the searched variable.
    pub load_per_searched: f64,
    /// The agents at the target.
    pub agent_count: u32,
    /// The answer at the target.
    pub answer: Answer,
    /// The runs at the target, unless it is too large to simulate.
    pub simulated: Option<Simulated<'a>>,
    /// The ceiling. It is 0 if no load meets the requirements.
    pub ceiling: Option<Interval>,
    /// The load at which the bottleneck saturates.
    pub capacity: Option<Interval>,
    /// The bottleneck, in its worst period.
    pub bottleneck: Option<Bottleneck>,
    /// The latency without any wait, if even that violates a requirement.
    pub least_latency_s: Option<f64>,
    /// The first failed check of a forecast, or a limit that may be higher.
    pub decisive: Option<Gap>,
    /// Whether the scenario does not reproduce its input, so that its numbers mean nothing.
    pub is_contradicted: bool,
    /// The fraction of a load test's requests that failed without a cause in the scenario, if it matters.
    pub unexplained_failure_ratio: Option<f64>,
    /// The quotas on which a yes depends.
    pub open_quotas: OpenQuotas,
    /// Whether a requirement says that the target recovers from a stall.
    pub is_recovery_required: bool,
}
