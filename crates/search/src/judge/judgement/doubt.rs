//! The reasons why runs cannot show that a load is supported, although they violate no limit.

use ceiling_core::metrics::{Comeback, Exhausted, MetricKey, ResourceKind, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::{QueueLoad, RunResult, Settling, Trend};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{EvidenceCheck, Limit, Limited, Scenario, Shortfall};

use super::forecast::passes_at;
use super::length;
use super::violation::unbounded_queues;
use crate::judge::{
    CheckedLoad, ForecastChecks, LimitCheck, Outlook, Sample, Stretch, Unlimited, is_of_cost,
};

/// If more than this fraction of the workflows did not finish, latencies are only lower bounds.
const CENSORED_RATIO_MAX: f64 = 0.02;

/// The reason why the runs are inconclusive.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Doubt {
    /// A run exceeded this budget, and has no metrics.
    OverBudget(Exhausted),
    /// The search has no event budget left to run the original scenario.
    SearchBudgetSpent,
    /// The runs are too short to judge.
    TooShort {
        /// What they lack.
        cause: Shortfall,
        /// Whether the user has written their length.
        is_written: bool,
    },
    /// The runs have not settled within their budget.
    Unsettled(Trend),
    /// The system is not back to normal after an event, and runs that could show whether it gets there exceed their budget.
    Comeback,
    /// A latency limit holds, but unfinished work makes the latency a lower bound.
    Censored,
    /// A limit on efficiency needs a run of the smallest swarm.
    NoSmallestSwarm,
    /// The work is a backlog without a deadline, which any number of agents finishes.
    NoDeadline,
    /// A limit on cost needs the prices of all models.
    NoPrices,
    /// A run ended without any metrics.
    Unmeasured,
    /// A limit is on this metric, which the runs neither have nor imply.
    NoValue(MetricKey),
    /// A limit is on this metric of a kind or a period, for which the runs have no value.
    NoValueOfGroup(MetricKey),
    /// The latencies have not settled after half of a run, or are too few to show that.
    NoSteadyState,
    /// The load on the bottleneck is within the margin of error of its capacity, so its queue may grow.
    NearSaturation,
    /// The work arrives in batches, whose delay no utilization shows.
    Batches,
    /// The input of an import may overstate the work of each request, so nothing was searched.
    MayOverstateWork,
    /// The scenario comes from a recording in which nothing has a limit.
    NoLimitKnown,
    /// The import has seen signs of a limit that it could not describe, and that may apply at this load.
    SignsOfLimit,
    /// A model without a known limit gets more calls at once than were recorded.
    MoreCallsThanRecorded,
    /// A self-hosted model lacks a parameter without which its collapse cannot be forecast.
    CollapseUnknown,
    /// A quota is saturated, and the scenario only assumes that rejected calls are retried without limit.
    AssumedRetries,
    /// A forecast from a recording fails this check, and passes the earlier ones.
    Failed(EvidenceCheck),
    /// A requirement is violated, but the real limit may be higher than the scenario's.
    MayBeHigher,
    /// A requirement is violated, but not at the lower end of a CPU time that was measured only at other loads.
    BeyondMeasured,
    /// The hosts run everything, but a database without a limit needs more cores than they have.
    DatabaseBeyondHosts,
}

impl Doubt {
    /// The doubt if the runs have no value for `limit`.
    pub(crate) fn unmeasured(limit: &Limit) -> Doubt {
        match limit.figure() {
            _ if is_of_cost(limit) && limit.of.is_none() => Doubt::NoPrices,
            Some(metric) if limit.of.is_some() => Doubt::NoValueOfGroup(metric),
            Some(metric) => Doubt::NoValue(metric),
            None => Doubt::NoSmallestSwarm,
        }
    }

    /// Whether the runs have not reached their steady load.
    pub(crate) fn is_of_start_up(self) -> bool {
        matches!(self, Doubt::TooShort { cause: Shortfall::StartUp | Shortfall::Sessions, .. })
    }

    /// Whether the doubt turns a violated requirement into an undecided one.
    pub fn outweighs_violation(self) -> bool {
        matches!(self, Doubt::MayBeHigher | Doubt::BeyondMeasured)
    }

    /// Whether the doubt is that the scenario may miss a limit of the real system. More runs cannot settle it.
    pub fn is_of_scenario(self) -> bool {
        matches!(
            self,
            Doubt::Batches
                | Doubt::NoLimitKnown
                | Doubt::SignsOfLimit
                | Doubt::MoreCallsThanRecorded
                | Doubt::CollapseUnknown
                | Doubt::AssumedRetries
                | Doubt::Failed(_)
                | Doubt::MayBeHigher
                | Doubt::BeyondMeasured
                | Doubt::DatabaseBeyondHosts
        )
    }
}

/// The first doubt about runs that have metrics. `limits` are those that apply.
pub(super) fn first(
    sample: Sample<'_>,
    settling: Settling,
    limits: &[&Limit],
    checks: &[LimitCheck],
    queues: &[QueueLoad],
    forecast: Option<&ForecastChecks>,
) -> Option<Doubt> {
    let is_unchecked = |limit: &&&Limit| checks.iter().all(|one| one.limit != ***limit);
    let is_unsteady = |run: &RunResult| run.judged().status == RunStatus::NoSteadyState;
    let is_log = matches!(sample.scenario.workload.arrivals, ArrivalPlan::Trace(_));
    let is_stability_asked = sample.scenario.ceiling.is_stability_asked;
    Some(match () {
        () if sample.has_large_backlog() && limits.is_empty() && is_log => Doubt::Batches,
        () if sample.has_large_backlog() && limits.is_empty() => Doubt::NoDeadline,
        () if let Some(cause) = sample.uncovered() => sample.too_short(cause),
        () if limits.iter().filter(is_unchecked).any(|limit| is_of_cost(limit) && limit.of.is_none()) => {
            Doubt::NoPrices
        }
        () if let Some(limit) = limits.iter().filter(is_unchecked).find(|limit| limit.figure().is_some()) => {
            Doubt::unmeasured(limit)
        }
        () if sample.comeback_count(Comeback::Unknown) > 0 => Doubt::Comeback,
        () if let Some(trend) = settling.trend() => Doubt::Unsettled(trend),
        () if let Some(cause) = length::shortfall(sample, checks) => sample.too_short(cause),
        () if checks.iter().any(|check| sample.is_lower_bound(&check.limit)) => Doubt::Censored,
        () if is_stability_asked && sample.runs.iter().any(is_unsteady) => Doubt::NoSteadyState,
        () if is_stability_asked && sample.has_stuck_parents() => Doubt::NoSteadyState,
        () if is_stability_asked && sample.is_near_saturation(queues) => Doubt::NearSaturation,
        () => {
            return of_scenario(sample, queues, forecast)
                .or(sample.lacks_smallest_swarm().then_some(Doubt::NoSmallestSwarm));
        }
    })
}

pub(super) fn of_database(scenario: &Scenario, outlook: &Outlook, agent_count: u32) -> Option<Doubt> {
    let hosts = scenario.hosts.filter(|hosts| hosts.runs_servers)?;
    let (_, needed) = outlook.needs().find(|(resource, _)| *resource == Unlimited::Database)?;
    (needed > f64::from(hosts.cores) * f64::from(hosts.count(agent_count)))
        .then_some(Doubt::DatabaseBeyondHosts)
}

pub(super) fn forecast_checks(sample: Sample<'_>, bottleneck: Option<&QueueLoad>) -> Option<ForecastChecks> {
    let scenario = sample.scenario;
    scenario.origin.written.reached.as_ref()?;
    let has_limit = !scenario.replay().has_no_limit(&scenario.topologies[sample.topology]);
    let utilization = has_limit.then(|| bottleneck.map_or(0.0, |load| load.resource.utilization));
    let is_recorded = scenario.is_recorded_load(sample.agent_count);
    let stretch = Stretch::of(sample).unwrap_or(Stretch::NONE);
    ForecastChecks::new(
        scenario,
        CheckedLoad {
            peak_hz: sample.peak_hz()?,
            agent_count: sample.agent_count,
            is_recorded,
            utilization,
            stretch,
        },
    )
}

/// Why the scenario may miss a limit of the real system at this load. Imports of earlier versions have no `forecast`.
fn of_scenario(sample: Sample<'_>, queues: &[QueueLoad], forecast: Option<&ForecastChecks>) -> Option<Doubt> {
    let scenario = sample.scenario;
    let (arrivals, limits) = (&scenario.workload.arrivals, &scenario.ceiling.limits);
    let (is_beyond, rate_hz) = (!scenario.is_recorded_load(sample.agent_count), sample.peak_hz()?);
    let failed = forecast.and_then(ForecastChecks::first_failed);
    // A recording shows the latency at its own load, but no headroom.
    let needs_limit = is_beyond || limits.iter().any(|limit| limit.limited.is_utilization());
    let is_fitted = scenario.recording.is_none() && scenario.origin.load.is_some();
    let has_no_limit = scenario.replay().has_no_limit(&scenario.topologies[sample.topology])
        || is_fitted
            && queues.iter().all(|queue| !queue.resource.is_limit() || queue.resource.utilization == 0.0);
    let mut hosted = scenario.hosted();
    Some(match () {
        () if let Some(check) = failed.filter(|check| *check != EvidenceCheck::Reached) => {
            Doubt::Failed(check)
        }
        () if needs_limit && has_no_limit && (forecast.is_none() || failed.is_some()) => Doubt::NoLimitKnown,
        () if matches!(arrivals, ArrivalPlan::Bursts { .. }) && scenario.ceiling.is_of_utilizations() => {
            Doubt::Batches
        }
        () if scenario.origin.caveats.iter().any(|caveat| caveat.has_failures) => Doubt::SignsOfLimit,
        () if sample.rests_on_assumed_retries(queues) && failed.is_none() => Doubt::AssumedRetries,
        () if !is_beyond => return None,
        () if hosted.any(|(_, one)| one.is_prefill_guessed || one.fleet.kv_tokens.is_none()) => {
            Doubt::CollapseUnknown
        }
        () if scenario.origin.caveats.iter().any(|one| one.overestimates && !passes_at(one, rate_hz)) => {
            Doubt::SignsOfLimit
        }
        () if let Some(check) = failed => Doubt::Failed(check),
        () if forecast.is_none()
            && scenario.replay().exceeds_recorded_calls(rate_hz)
            && !scenario.origin.written.no_other_limits =>
        {
            Doubt::MoreCallsThanRecorded
        }
        () => return None,
    })
}

impl Sample<'_> {
    /// Returns the reason why the runs have no metrics to check, or `None` if they have some.
    pub(super) fn missing_measurement(&self) -> Option<Doubt> {
        let summaries = || self.runs.iter().map(RunResult::judged);
        if summaries().any(|run| run.status == RunStatus::Unstable) {
            let budget = summaries().find_map(|run| run.figures.exhausted());
            return Some(budget.map_or(Doubt::Unmeasured, Doubt::OverBudget));
        }
        if self.mean(MetricKey::Throughput).is_some_and(|hz| hz > 0.0) {
            return None;
        }
        let has_arrivals = summaries().any(|run| run.counts.released > 0);
        Some(self.too_short(if has_arrivals { Shortfall::NoCompletions } else { Shortfall::NoArrivals }))
    }

    fn too_short(&self, cause: Shortfall) -> Doubt {
        Doubt::TooShort { cause, is_written: self.scenario.horizon.duration.is_some() && !self.must_settle() }
    }

    /// The requests per second in the peak phase.
    fn peak_hz(&self) -> Option<f64> {
        let open_hz = self.scenario.workload.arrivals.rate_hz(self.agent_count);
        open_hz.map(|hz| hz * self.scenario.peak_load().unwrap_or(1.0)).or(self.mean(MetricKey::Throughput))
    }

    fn rests_on_assumed_retries(&self, queues: &[QueueLoad]) -> bool {
        let is_saturated_quota = |queue: &QueueLoad| {
            matches!(queue.resource.kind, ResourceKind::ProviderRequests | ResourceKind::ProviderTokens)
                && queue.resource.utilization >= SATURATED_RATIO
        };
        let mut routes = self.scenario.named_models().into_iter().flat_map(|models| &models.routes);
        self.scenario.recording.is_some()
            && routes.all(|route| route.retry.is_none())
            && queues.iter().any(is_saturated_quota)
    }

    fn lacks_smallest_swarm(&self) -> bool {
        let limits = &self.scenario.ceiling.limits;
        self.solo_throughput_hz.is_none() && limits.iter().any(|limit| limit.limited == Limited::Efficiency)
    }

    /// Returns `true` if unfinished work could hide a violation of an upper limit on latency.
    fn is_lower_bound(&self, limit: &Limit) -> bool {
        let is_backlog_left =
            self.censored_ratio() > 0.0 && limit.figure() == Some(MetricKey::BacklogDoneMax);
        let is_behind = limit.figure() == Some(MetricKey::CaughtUp)
            && self
                .runs
                .iter()
                .any(|run| run.judged().figures.value(MetricKey::CaughtUp) >= Some(self.window_s().1));
        let is_cut_off = self.censored_ratio() > CENSORED_RATIO_MAX
            && limit.limited.is_of_latency()
            && limit.figure() != Some(MetricKey::CaughtUp);
        limit.relation.is_upper() && (is_backlog_left || is_behind || is_cut_off)
    }

    /// Whether work is left whose subagents queue behind waiting parents. Such waits feed each other, at any utilization.
    fn has_stuck_parents(&self) -> bool {
        self.censored_ratio() > CENSORED_RATIO_MAX
            && self.scenario.queues_subagents_behind_parents(self.topology())
    }

    /// The fraction of the workflows that did not finish.
    fn censored_ratio(&self) -> f64 {
        let counts = || self.runs.iter().map(|run| run.judged().counts);
        let censored: u64 = counts().map(|counts| counts.censored).sum();
        censored as f64 / counts().map(|counts| counts.released).sum::<u64>().max(1) as f64
    }

    fn is_near_saturation(&self, queues: &[QueueLoad]) -> bool {
        let is_near = |queue: &QueueLoad| {
            Estimate::of(&queue.lasting)
                .is_some_and(|load| load.mean + load.half_width.unwrap_or(0.0) >= SATURATED_RATIO)
        };
        !self.has_large_backlog() && unbounded_queues(self.runs, queues).any(is_near)
    }
}
