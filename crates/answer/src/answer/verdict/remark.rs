//! The sentences that continue the line of a verdict.

use ceiling_core::metrics::{Exhausted, ExhaustedQuota, ResourceLoad};
use ceiling_experiment::run::RunResult;
use ceiling_scenario::Limit;
use ceiling_search::judge::{Caveat, Doubt, EstimatedCeiling, FaultLoss, Judgement, Support};
use ceiling_search::search::{Criterion, Ending, FoundCeiling};

use super::Verdict;
use super::cause::Cause;
use super::facts::{Amount, Counting, JudgedLoad};
use crate::answer::notes::caveats::placed;
use crate::answer::{Load, Observed, Place};

/// A quota is named if it rejects calls for this fraction of the time.
const SHED_RATIO_MIN: f64 = 0.01;

/// A sentence that follows a verdict.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Remark {
    // Other loads.
    /// The result of the search, which is `at_most` if the verdict has named a supported load.
    #[non_exhaustive]
    Ceiling { verdict: Box<Verdict>, is_at_most: bool },
    /// The estimate of a ceiling that no search has found, with its `ends` within the ranges of the inputs.
    #[non_exhaustive]
    Estimate { estimate: Box<EstimatedCeiling>, ends: Option<[f64; 2]> },
    /// The largest load that a search without a result has seen to hold.
    #[non_exhaustive]
    Seen { load: Load },
    /// A stated load on the other side of the supported ones fails, with too few agents or too many.
    #[non_exhaustive]
    OtherSide { judged: JudgedLoad, is_too_few: bool },
    /// The verdict on the scenario's only load.
    #[non_exhaustive]
    OwnLoad { load: Load, outcome: OwnLoad },
    /// With more agents than this, a requirement is violated again.
    #[non_exhaustive]
    TooMany { amount: Amount, cause: Cause },
    /// The requirements still hold at the end of the search.
    #[non_exhaustive]
    StillMet { load: Load },

    // Resources.
    /// This quota rejects calls at a load, or else near the ceiling.
    #[non_exhaustive]
    ExhaustedQuota { quota: ExhaustedQuota, load: Option<Load> },
    /// This resource is congested at a load, and more agents would not relieve it.
    #[non_exhaustive]
    Congested { load: Load, resource: ResourceLoad },
    /// These agents are highly utilized at any count, because each adds its own closed-loop clients.
    #[non_exhaustive]
    ConstantUtilization { resource: ResourceLoad },

    // What a search leaves open.
    /// The runs at the reported value do not confirm it.
    #[non_exhaustive]
    Unconfirmed { judgement: Box<Judgement> },
    /// The search has run out of events, or its runs have exceeded this `budget`, or have this `doubt` because they have not settled.
    #[non_exhaustive]
    CutOff { budget: Option<Exhausted>, doubt: Option<Doubt> },
    /// The search treats a backlog or a metric in this way.
    #[non_exhaustive]
    Scope { scope: SearchScope },
    /// No value meets the requirements, and even the most favorable one violates `limit`. If the value `is_load`, that is
    /// the lightest load or, for a floor, the heaviest.
    #[non_exhaustive]
    NoValueMeets { limit: Option<Limit>, is_load: bool },

    // What to do.
    /// There are ways to end posts that do not die out.
    #[non_exhaustive]
    EndPosts,

    // Further results.
    /// The faults lose work at this place.
    #[non_exhaustive]
    Loss { loss: FaultLoss, place: Place },
    /// A requirement on wrong answers is violated or undecided. No number of agents would mend that.
    #[non_exhaustive]
    Objection { limit: Limit, support: Support },
}

impl Remark {
    /// Whether it states a ceiling, or a bound on one.
    pub(in crate::answer) fn is_of_ceiling(&self) -> bool {
        matches!(self, Remark::Ceiling { .. } | Remark::Estimate { .. } | Remark::Seen { .. })
    }
}

/// What a search says about the scenario's only load.
#[derive(Clone, Debug)]
pub enum OwnLoad {
    /// It meets the requirements.
    Holds,
    /// It has too few agents.
    TooFew,
    /// It has too many.
    TooMany,
    /// The work fails there.
    Fails(Box<Judgement>),
    /// It lies within the margin of error of a requirement.
    Borderline,
    /// Its runs are in doubt, or it was too large to simulate.
    Undecided(Option<Box<Judgement>>),
}

/// What a search does not cover.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchScope {
    /// Redundant work is not monotonic, so there may be other ranges.
    OneRange,
    /// It only requires that a backlog finishes.
    Finishes,
    /// It ignores the initial backlog.
    SteadyWork,
}

/// The quota that rejects calls for the longest time, if that time matters.
pub(super) fn of_exhausted_quota(runs: &[RunResult], load: Option<Load>) -> Option<Remark> {
    let all = || runs.iter().flat_map(|run| run.judged().figures.exhausted_quotas());
    let longest = all().max_by(|one, other| one.time_ratio.total_cmp(&other.time_ratio))?;
    let time_ratio =
        all().filter(|one| one.id == longest.id).map(|one| one.time_ratio).sum::<f64>() / runs.len() as f64;
    let quota = ExhaustedQuota { time_ratio, ..longest.clone() };
    (time_ratio >= SHED_RATIO_MIN).then_some(Remark::ExhaustedQuota { quota, load })
}

/// Says that a search has `found` no value, so that the user does not try a lighter load.
pub(super) fn no_value_meets(found: &FoundCeiling) -> Option<Remark> {
    let limit = match &found.broke_first {
        Some(Criterion::Limit(limit)) => Some(limit.clone()),
        _ => None,
    };
    (found.ending == Ending::NeverHolds).then_some(Remark::NoValueMeets { limit, is_load: found.adds_load })
}

/// The ceiling of a fixed rate that no agent count supports.
pub(super) fn lower_rate(observed: &Observed<'_>) -> Option<Remark> {
    let search = observed.over_rate.as_ref()?;
    let found = search.found;
    let Some(estimate) = search.estimate() else {
        let seen = found.holds_at.map(|value| Remark::Seen { load: search.load(value) });
        return seen.or_else(|| no_value_meets(found));
    };
    let mut amount = Amount::new(&search.axis, estimate, None, Counting::Value);
    // The verdict of a search over the agents has named no count.
    amount.load.agent_count = observed.asks_for_ceiling().then(|| observed.scenario().agents.of_last_cell());
    let cause = Cause::of_search(found, search);
    let verdict = Verdict::Ceiling { amount, is_need: false, throughput_hz: None, cause };
    Some(Remark::Ceiling { verdict: Box::new(verdict), is_at_most: false })
}

/// The estimate from the demands.
pub(super) fn of_estimate(observed: &Observed<'_>) -> Option<Remark> {
    let basis = &observed.answer.basis;
    Some(Remark::Estimate { estimate: Box::new(basis.estimate.clone()?), ends: basis.ends_of_estimate() })
}

/// The work that faults lose, at the load of the caveat on them.
pub(super) fn of_loss(observed: &Observed<'_>) -> Option<Remark> {
    placed(observed).into_iter().find_map(|(caveat, place)| match caveat {
        Caveat::Faults(impact) => Some(Remark::Loss { loss: impact.loss?, place }),
        _ => None,
    })
}
