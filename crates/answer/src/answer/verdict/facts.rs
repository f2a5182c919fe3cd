//! The facts of the verdicts that have more than a few.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Period, ResourceId, ResourceKind, ResourceLoad};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::QueueLoad;
use ceiling_model::swarm::Headcount;
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Basis, Bottleneck, Doubt, Judgement, Standing, Support};
use ceiling_search::search::is_overloaded_by_any_more;
use ceiling_search::search::{FoundCeiling, SizeJudgement};

use super::cause::Cause;
use crate::answer::{Axis, Load, Place};

/// A load with the verdict of its runs.
#[derive(Clone, Debug)]
pub struct JudgedLoad {
    /// The load.
    pub load: Load,
    /// What to say about it.
    pub outcome: LoadOutcome,
    /// The reason.
    pub judgement: Box<Judgement>,
}

/// What the runs at one load show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadOutcome {
    /// The load is supported.
    Supported,
    /// It is not.
    Unsupported,
    /// The agents are enough for a fixed load.
    Enough,
    /// They are not.
    NotEnough,
    /// A fixed load is not supported, and more agents would not help.
    LimitedElsewhere,
    /// The work fails, and not by an overload.
    Fails,
    /// A recording has reached no limit, with at most this many calls at once.
    NoLimitSeen(u32),
    /// The runs do not decide.
    Undecided,
}

impl JudgedLoad {
    pub(super) fn of(scenario: &Scenario, size: &SizeJudgement<'_>) -> JudgedLoad {
        let judgement = &size.judgement;
        let is_replay = scenario.recording.is_some();
        let is_load = is_replay || scenario.agents.are_as_needed() || scenario.grows_with_agents();
        let fails = judgement.violations.first().is_some_and(|first| !first.is_overload());
        // More agents would relieve neither a coordinator that is overloaded, nor a database, nor what a backlog overuses.
        let is_elsewhere = judgement.most_utilized.as_ref().is_some_and(|QueueLoad { resource, .. }| {
            (resource.kind == ResourceKind::Coordinator && resource.utilization >= 1.0)
                || is_overloaded_by_any_more(scenario, size.cell.cell, resource)
                || scenario.is_one_job() && is_overused(judgement)
                || resource.is_database()
        });
        let is_sized = |resource: &ResourceLoad| {
            let role = scenario.role_index(&resource.id).map(|index| &scenario.roles[index]);
            resource.is_of_agents()
                && !matches!(resource.id, ResourceId::Consumers(_))
                && role.is_none_or(|role| matches!(role.headcount, Headcount::Share(_)))
        };
        let lacks_agents = judgement.bottleneck.iter().flat_map(Bottleneck::resources).any(is_sized);
        let outcome = match (judgement.support(), judgement.doubt) {
            (Support::Supported, _) if is_load => LoadOutcome::Supported,
            (Support::Supported, _) => LoadOutcome::Enough,
            (Support::Unknown, Some(Doubt::NoLimitKnown)) if is_replay => {
                LoadOutcome::NoLimitSeen(peak_call_count(scenario))
            }
            (Support::Unknown, _) => LoadOutcome::Undecided,
            (Support::Unsupported, _) if fails && !is_replay => LoadOutcome::Fails,
            (Support::Unsupported, _) if is_load => LoadOutcome::Unsupported,
            (Support::Unsupported, _) if is_elsewhere || !lacks_agents => LoadOutcome::LimitedElsewhere,
            (Support::Unsupported, _) => LoadOutcome::NotEnough,
        };
        JudgedLoad {
            load: Load::of_count(scenario, size.agent_count()),
            outcome,
            judgement: Box::new(judgement.clone()),
        }
    }
}

/// Whether a resource other than the agents violates a requirement on utilization.
fn is_overused(judgement: &Judgement) -> bool {
    let queue = judgement.first(Standing::Broken).and_then(|check| check.queue.as_ref());
    queue.is_some_and(|queue| !queue.resource.is_of_agents())
}

/// The most calls at once in the recording of a scenario.
pub(super) fn peak_call_count(scenario: &Scenario) -> u32 {
    scenario.recording.as_ref().map_or(0, |recording| recording.peak_call_count)
}

/// A ceiling or a need, with its uncertainty.
#[derive(Clone, Debug)]
pub struct Amount {
    /// The estimate as a load.
    pub load: Load,
    /// The estimate with its interval.
    pub estimate: Estimate,
    /// Its lowest and highest value within the ranges of the inputs.
    pub ends: Option<[f64; 2]>,
    /// How it is rounded.
    pub counting: Counting,
}

/// What kind of number an [`Amount`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counting {
    /// The largest agent count, by a search.
    Most,
    /// The smallest agent count, by a search.
    Fewest,
    /// An agent count between two that were simulated.
    Interpolated,
    /// The value of a key.
    Value,
}

impl Amount {
    /// The result of a search on this `axis`, if it has an estimate.
    pub fn of_search(axis: &Axis, found: &FoundCeiling, basis: Option<&Basis>) -> Option<Amount> {
        let counting = match (axis.is_count(), found.is_need) {
            (true, false) => Counting::Most,
            (true, true) => Counting::Fewest,
            (false, _) => Counting::Value,
        };
        Some(Amount::new(axis, found.estimate?, basis, counting))
    }

    /// An agent count between two that were simulated.
    pub fn interpolated(axis: &Axis, count: f64, basis: Option<&Basis>) -> Amount {
        Amount::new(axis, Estimate { mean: count, half_width: None, count: 1 }, basis, Counting::Interpolated)
    }

    pub(super) fn new(axis: &Axis, estimate: Estimate, basis: Option<&Basis>, counting: Counting) -> Amount {
        let ends = basis.and_then(|basis| basis.range.as_ref()?.ceilings());
        Amount { load: axis.at(estimate.mean), estimate, ends, counting }
    }
}

/// Why a search has ended without a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SearchEnd {
    /// It has run out of events.
    Budget,
    /// It has reached its largest value, and no resource is a bottleneck there.
    NoBottleneck,
    /// The same, but the requirements do not cover all resources.
    MeetsAll,
    /// It has reached its largest value within the known limits of a recording.
    KnownLimits,
    /// It has run out of events within them.
    BudgetInKnownLimits,
}

/// The value of a key that a search has sized.
#[derive(Clone, Debug)]
pub struct Setting {
    /// The value.
    pub load: Load,
    /// The same with its interval, if it is a crossing and no whole step.
    pub crossing: Option<Estimate>,
    /// Its lowest and highest value within the ranges of the inputs.
    pub ends: Option<[f64; 2]>,
    /// What the value does.
    pub outcome: SettingOutcome,
}

/// What the value of a [`Setting`] does.
#[derive(Clone, Debug)]
pub enum SettingOutcome {
    /// It is the highest that meets the requirements.
    Highest,
    /// It is the lowest that does.
    Enough,
    /// It is the lowest of a range in which all do.
    EnoughThroughout,
    /// It does not, and the search has run out of events.
    NotEnough(Cause),
}

/// The deadline of a backlog.
#[derive(Clone, Copy, Debug)]
pub struct Deadline {
    /// The time that is allowed.
    pub allowed: SimDuration,
    /// Whether the first outcome meets it.
    pub is_met: bool,
}

/// What one agent count does with a backlog.
#[derive(Clone, Debug)]
pub struct BacklogOutcome {
    /// The verdict on that count.
    pub judged: JudgedLoad,
    /// How far it gets, and after how many seconds. It is unset if the work fails.
    pub progress: Option<(Progress, f64)>,
}

/// How far the agents get with a backlog.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Progress {
    /// They finish it.
    Done,
    /// They do not.
    NotDone,
    /// They clear it while more work arrives.
    CaughtUp,
    /// They do not clear it before the arrivals stop.
    CatchingUp,
}

/// A metric at one agent count or one combination of a sweep.
#[derive(Clone, Debug)]
pub struct Reading {
    /// The value. It is unset for the time to recover, if the system never does.
    pub value: Option<f64>,
    /// Where it was measured.
    pub place: Place,
    /// The worst period, if the value is that of one.
    pub period: Option<Period>,
}
