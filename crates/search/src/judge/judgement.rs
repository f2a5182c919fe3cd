//! Decides whether a topology supports a load, based on the runs at that load.
//!
//! Every answer takes its verdict from [`judge`]. The verdict is "unknown" unless the runs earn another:
//!
//! 1. The way in which the runs ended comes first. Without metrics, nothing else can be judged.
//! 2. "No" needs a violated requirement, or a limit whose whole interval is violated in some queue and period. A limit
//!    that the import has only assumed, or that its recording contradicts, gives no "no".
//!    Runs that have not settled give one only if their values are lower bounds.
//! 3. "Yes" needs the whole interval of every limit to hold in every queue and period, and no [`Doubt`].

mod beyond_measured;
mod caveat;
mod doubt;
mod faults;
mod forecast;
mod kinds;
mod lease;
mod length;
mod limits;
mod needs;
mod shed;
mod spared_kind;
mod unsettled;
mod violation;

use ceiling_core::metrics::{Comeback, MetricKey};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::analysis::utilization::CONGESTED_RATIO;
use ceiling_experiment::run::queues::IDLE_RATIO;
use ceiling_experiment::run::results::judged_estimate;
use ceiling_experiment::run::{QueueLoad, RunResult, Settling, closes_at, queue_loads};
use ceiling_scenario::{Limit, Scenario, Topology};

use super::bottleneck::Suspects;
use super::{Bottleneck, Outlook};
pub use beyond_measured::BeyondMeasured;
pub use caveat::Caveat;
pub use doubt::Doubt;
pub use faults::{AfterFaults, FaultAssumption, FaultImpact, FaultLoss, Outage, Tally};
pub use forecast::{CheckedLoad, ForecastChecks, Reach, contesting};
pub use kinds::{KindReason, KindVerdict};
pub use lease::{LeaseEffect, LeaseFinding};
pub use limits::{LimitCheck, Standing, is_in_event, is_of_cost};
pub use needs::{Need, NeedSubject, Stretch};
pub use shed::{Shed, ShedCause};
pub use unsettled::assess;
pub use violation::{TOLERANCE, Violation};
pub(crate) use violation::{tolerances, unbounded_queues};

/// A backlog of up to this fraction of all work does not distort utilization.
const BACKLOG_RATIO_MAX: f64 = 0.05;

/// The runs of one topology at one agent count.
#[derive(Clone, Copy, Debug)]
pub struct Sample<'a> {
    /// The scenario that was run.
    pub scenario: &'a Scenario,
    /// The index of the topology.
    pub topology: usize,
    /// The number of agents.
    pub agent_count: u32,
    /// The replicates.
    pub runs: &'a [RunResult],
    /// The throughput per agent of the smallest swarm, if it was run. A limit on efficiency needs it.
    pub solo_throughput_hz: Option<f64>,
}

/// The verdict on an agent count.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Support {
    /// All limits and requirements hold.
    Supported,
    /// A limit or a requirement is violated.
    Unsupported,
    /// The runs are inconclusive.
    Unknown,
}

/// The verdict on an agent count, with its reasons.
#[derive(Clone, Debug, Default)]
pub struct Judgement {
    /// The scenario's requirements that are violated, most serious first.
    pub violations: Vec<Violation>,
    /// The reason why the runs are inconclusive, if they are.
    pub doubt: Option<Doubt>,
    /// The result for each limit whose metric was measured.
    pub checks: Vec<LimitCheck>,
    /// The queue with the highest load in any period.
    pub most_utilized: Option<QueueLoad>,
    /// The resource that explains a failed check, if any does. If no check fails, it is the most utilized one.
    pub bottleneck: Option<Bottleneck>,
    /// What a reader must know in addition to the verdict.
    pub caveats: Vec<Caveat>,
    /// The five checks, if the scenario was imported.
    pub forecast: Option<ForecastChecks>,
    /// The throughput, the next limits and the needs, if any work completes.
    pub outlook: Option<Outlook>,
}

/// Checks the runs at one agent count against the scenario's requirements and limits.
pub fn judge(sample: Sample<'_>) -> Judgement {
    let queues = queue_loads(sample.runs);
    let mut violations = violation::violations(sample, &queues);
    let settling = Settling::of(sample.scenario, sample.runs);
    if let Some(trend) = settling.trend() {
        violations.retain(|one| unsettled::stands(one, trend, sample));
    }
    let most_utilized =
        QueueLoad::fullest(&queues).filter(|load| load.resource.utilization >= IDLE_RATIO).cloned();
    let suspects = Suspects { sample, queues: &queues, most_utilized: most_utilized.as_ref() };
    if let Some(doubt) = sample.missing_measurement() {
        // An overload can make all work fail.
        let bottleneck = suspects.of_load(&violations, &[]).filter(|_| !violations.is_empty());
        return Judgement {
            violations,
            most_utilized: most_utilized
                .filter(|one| bottleneck.is_some() || one.resource.utilization >= CONGESTED_RATIO),
            bottleneck,
            doubt: Some(doubt),
            caveats: caveat::of_scenario(sample, &[], None),
            ..Judgement::default()
        };
    }
    let limits = sample.scenario.ceiling.limits.iter();
    let limits: Vec<&Limit> = limits.filter(|limit| !sample.is_exempt_from(limit)).collect();
    let mut checks: Vec<LimitCheck> =
        limits.iter().filter_map(|limit| limits::check(sample, limit)).collect();
    for check in &mut checks {
        settling.trend().into_iter().for_each(|trend| unsettled::weaken(check, trend));
        check.bottleneck = suspects.of_check(check);
    }
    let bottleneck = suspects.of_load(&violations, &checks);
    let forecast = doubt::forecast_checks(sample, most_utilized.as_ref());
    let outlook = Outlook::of(sample, &queues);
    let doubt = doubt::first(sample, settling, &limits, &checks, &queues, forecast.as_ref())
        .or_else(|| doubt::of_database(sample.scenario, outlook.as_ref()?, sample.agent_count));
    let caveats = caveat::all(sample, &checks, most_utilized.as_ref());
    let mut judgement =
        Judgement { violations, doubt, checks, most_utilized, bottleneck, caveats, forecast, outlook };
    if judgement.support() == Support::Unsupported && judgement.is_contested(sample) {
        judgement.doubt = Some(Doubt::MayBeHigher);
    }
    judgement
}

impl Judgement {
    /// Returns whether the agent count is supported.
    pub fn support(&self) -> Support {
        self.support_by(&self.checks)
    }

    /// The verdict if `limit` were the only one. A load at which the work fails meets no requirement.
    pub fn support_of(&self, limit: &Limit) -> Support {
        self.support_by(self.check_of(limit).map_or(&[], std::slice::from_ref))
    }

    fn support_by(&self, checks: &[LimitCheck]) -> Support {
        let has = |standing| checks.iter().any(|check| check.standing == standing);
        if self.doubt.is_some_and(Doubt::outweighs_violation) {
            Support::Unknown
        } else if !self.violations.is_empty() || has(Standing::Broken) {
            Support::Unsupported
        } else if self.doubt.is_some() || has(Standing::Borderline) {
            Support::Unknown
        } else {
            Support::Supported
        }
    }

    /// Whether the runs are in doubt, or the mean of a metric violates its limit.
    pub fn leans_to_no(&self) -> bool {
        self.doubt.is_some() || self.checks.iter().any(|check| !check.limit.holds(check.value.mean))
    }

    /// Whether the queues stay bounded.
    pub fn stability(&self) -> Support {
        let grows = |one: &Violation| matches!(one, Violation::NoSteadyState | Violation::LastingOverload(_));
        match self.doubt {
            _ if self.violations.iter().any(grows) && self.support() == Support::Unsupported => {
                Support::Unsupported
            }
            Some(_) => Support::Unknown,
            None => Support::Supported,
        }
    }

    /// Checks `limit` although a backlog exempts it, because the user has asked for it.
    pub fn insist_on(&mut self, sample: Sample<'_>, limit: &Limit) {
        if sample.is_exempt_from(limit) && sample.missing_measurement().is_none() {
            self.checks.extend(limits::check(sample, limit));
            self.doubt.take_if(|doubt| *doubt == Doubt::NoDeadline);
        }
    }

    /// Makes an overload undecided.
    pub(crate) fn doubt_measurement(&mut self) {
        if self.support() == Support::Unsupported && self.violations.iter().all(Violation::is_overload) {
            self.doubt = Some(Doubt::BeyondMeasured);
        }
    }

    /// Whether more than a latency is violated.
    pub fn exceeds_capacity(&self) -> bool {
        let mut broken = self.checks.iter().filter(|check| check.standing == Standing::Broken);
        !self.violations.is_empty() || broken.any(|check| !check.limit.limited.is_of_latency())
    }

    /// Whether the violation depends on a limit that may be higher. The user may have replaced an assumed number of workers.
    fn is_contested(&self, sample: Sample<'_>) -> bool {
        let (scenario, bottleneck) =
            (sample.scenario, self.most_utilized.as_ref().map(|load| &load.resource));
        let assumed = scenario.origin.written.assumed.get("agents").map(|count| count.get());
        assumed.is_none_or(|count| count == f64::from(sample.agent_count))
            && contesting(scenario, bottleneck, self.exceeds_capacity()).is_some()
    }

    /// Whether the load is supported if the scenario describes the real system completely.
    pub fn holds_in_simulation(&self) -> bool {
        self.violations.is_empty()
            && self.exceeded().is_none()
            && self.doubt.is_none_or(Doubt::is_of_scenario)
    }

    /// Whether a backlog is done, and has no deadline by which to judge that.
    pub fn only_lacks_deadline(&self) -> bool {
        self.violations.is_empty() && self.exceeded().is_none() && self.doubt == Some(Doubt::NoDeadline)
    }

    /// The first limit with this standing.
    pub fn first(&self, standing: Standing) -> Option<&LimitCheck> {
        self.checks.iter().find(|check| check.standing == standing)
    }

    /// Returns the first violated limit or, if there is none, the first borderline one.
    pub fn exceeded(&self) -> Option<&LimitCheck> {
        self.first(Standing::Broken).or_else(|| self.first(Standing::Borderline))
    }

    /// The check of `limit`.
    pub fn check_of(&self, limit: &Limit) -> Option<&LimitCheck> {
        self.checks.iter().find(|check| check.limit == *limit)
    }
}

impl Sample<'_> {
    fn estimate(&self, metric: MetricKey) -> Option<Estimate> {
        judged_estimate(self.runs, metric)
    }

    fn mean(&self, metric: MetricKey) -> Option<f64> {
        self.estimate(metric).map(|estimate| estimate.mean)
    }

    /// The number of runs in which the events end with this `comeback`.
    fn comeback_count(&self, comeback: Comeback) -> usize {
        let reports = self.runs.iter().filter_map(|run| run.judged().figures.faults());
        reports.filter(|report| report.comeback == comeback).count()
    }

    /// The start and the end of the measured window, in seconds.
    fn window_s(&self) -> (f64, f64) {
        let opens_s = self.runs.first().map_or(0.0, |run| run.judged().warm_up_s);
        (opens_s, closes_at(self.scenario, self.agent_count, self.runs).as_s())
    }

    /// Whether the runs have a chosen length, at which they must settle.
    fn must_settle(&self) -> bool {
        self.runs.first().is_some_and(|run| run.judged().figures.readings().is_some())
    }

    fn topology(&self) -> &Topology {
        &self.scenario.topologies[self.topology]
    }

    fn is_exempt_from(&self, limit: &Limit) -> bool {
        self.has_large_backlog() && !limit.applies_to_backlog(self.scenario)
    }

    /// Returns `true` if the initial backlog is large enough to distort the measured utilization.
    fn has_large_backlog(&self) -> bool {
        let Some(backlog) = self.scenario.workload.backlog else { return false };
        let released = self.runs.iter().map(|run| run.judged().counts.released).min().unwrap_or(0);
        f64::from(backlog.job_count) > BACKLOG_RATIO_MAX * released as f64
    }
}
