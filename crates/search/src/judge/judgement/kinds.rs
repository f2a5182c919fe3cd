//! Gives each kind of work its own verdict. No kind fares worse than the whole load does.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::queues::runs_of_group;
use ceiling_experiment::run::{FailedWork, QueueLoad, covers, judged_estimate, queue_loads};
use ceiling_scenario::{Group, Limit, may_use};

use super::{Doubt, Judgement, LimitCheck, Sample, Standing, Support, TOLERANCE, Violation, limits};
use crate::judge::measured::Measured;

/// The verdict on one kind of work.
#[derive(Clone, Debug)]
pub struct KindVerdict {
    /// Whether all requirements hold for it.
    pub support: Support,
    /// What decides that, unless it has no requirement of its own to show.
    pub reason: Option<KindReason>,
}

/// What decides the verdict on a kind of work.
#[derive(Clone, Debug)]
pub enum KindReason {
    /// This fraction of its requests fails, in its worst part.
    Failures(f64),
    /// This fraction of them is late.
    Lateness(f64),
    /// A requirement on its own requests.
    Check(Box<LimitCheck>),
    /// A resource that it uses is too busy.
    Utilization(Box<QueueLoad>),
    /// The whole system fails.
    System,
}

/// One kind of work in the runs of a load.
struct Kind<'a> {
    sample: Sample<'a>,
    group: Group,
    /// The queues that it may use, the fullest first.
    queues: Vec<QueueLoad>,
}

impl Judgement {
    /// The verdict on the kind of work with this `index` in the judged `sample`.
    pub fn of_kind(&self, sample: Sample<'_>, index: usize) -> KindVerdict {
        let mut queues = queue_loads(sample.runs);
        queues
            .retain(|queue| queue.resource.is_limit() && may_use(sample.scenario, index, &queue.resource.id));
        queues.sort_by(|one, other| other.resource.utilization.total_cmp(&one.resource.utilization));
        let kind = Kind { sample, group: Group::of_kind(sample.scenario, index), queues };
        let violated = self.violations.iter().find_map(|one| kind.of_violation(one));
        let checks: Vec<(Standing, KindReason)> =
            self.checks.iter().filter_map(|one| kind.of_check(one)).collect();
        let first = |standing: Standing| {
            checks.iter().find(|(own, _)| *own == standing).map(|(_, reason)| reason.clone())
        };
        let (support, reason) = match violated.or_else(|| first(Standing::Broken)) {
            _ if self.doubt.is_some_and(Doubt::outweighs_violation) => (Support::Unknown, None),
            Some(reason) => (Support::Unsupported, Some(reason)),
            None => match first(Standing::Borderline) {
                Some(reason) => (Support::Unknown, Some(reason)),
                None if self.doubt.is_some() && self.support() != Support::Unsupported => {
                    (Support::Unknown, first(Standing::Holds))
                }
                None if Measured(sample.runs).figures(Some(index)).all(|own| own.request_count() == 0) => {
                    (Support::Unknown, None)
                }
                None => (Support::Supported, first(Standing::Holds)),
            },
        };
        KindVerdict { support, reason }
    }
}

impl Kind<'_> {
    fn of_violation(&self, violation: &Violation) -> Option<KindReason> {
        let own_runs = || runs_of_group(self.sample.runs, self.group.index, MetricKey::Throughput);
        let busy = |queue: &QueueLoad| KindReason::Utilization(Box::new(queue.clone()));
        match violation {
            Violation::Failed(..) => {
                let limits =
                    self.sample.scenario.ceiling.limits.iter().filter(|limit| self.is_covered_by(limit));
                let limits: Vec<Limit> = limits.map(|limit| self.without_kind(limit)).collect();
                FailedWork::of_part(&own_runs(), &limits, true)
                    .map(|(failed, _)| KindReason::Failures(failed.ratio()))
            }
            Violation::Late { metric, period, .. } => {
                let ratio = judged_estimate(&own_runs(), *metric)?.mean;
                (ratio > if period.is_some() { 0.0 } else { TOLERANCE })
                    .then_some(KindReason::Lateness(ratio))
            }
            Violation::Overload(_) | Violation::LastingOverload(_) | Violation::NoSteadyState => {
                let is_overloaded = |queue: &&QueueLoad| {
                    queue.resource.utilization.max(queue.lasting_ratio()) >= SATURATED_RATIO
                };
                let is_explained = || queue_loads(self.sample.runs).iter().any(|queue| is_overloaded(&queue));
                self.queues
                    .iter()
                    .find(is_overloaded)
                    .map(busy)
                    .or_else(|| (!is_explained()).then_some(KindReason::System))
            }
            _ => Some(KindReason::System),
        }
    }

    /// How a `check` of the whole load stands for this kind, if it applies. Only a failed one on utilization does.
    fn of_check(&self, check: &LimitCheck) -> Option<(Standing, KindReason)> {
        let limit = &check.limit;
        let metric = limit.figure().filter(|_| self.is_covered_by(limit))?;
        if limit.is_of_utilization() {
            let queue = self.queues.iter().find(|queue| covers(metric, &queue.resource))?;
            let is_deciding = check.queue.as_ref().is_some_and(|own| own.resource.id == queue.resource.id);
            let is_exceeded = check.standing != Standing::Holds
                && (is_deciding || !limit.holds(queue.resource.utilization));
            return is_exceeded.then(|| (check.standing, KindReason::Utilization(Box::new(queue.clone()))));
        }
        if limit.of.is_some() {
            return Some((check.standing, KindReason::Check(Box::new(check.clone()))));
        }
        let is_replaced =
            |other: &Limit| other.of.as_ref() == Some(&self.group) && other.figure() == Some(metric);
        let is_of_requests = limit.relation.is_upper() && !limits::is_of_cost(limit);
        if !is_of_requests || self.sample.scenario.ceiling.limits.iter().any(is_replaced) {
            return None;
        }
        let own = limits::check(self.sample, &Limit { of: Some(self.group.clone()), ..limit.clone() })?;
        let is_milder = check.standing == Standing::Holds || own.standing == Standing::Broken;
        Some((if is_milder { check.standing } else { own.standing }, KindReason::Check(Box::new(own))))
    }

    fn is_covered_by(&self, limit: &Limit) -> bool {
        limit.of.as_ref().is_none_or(|group| group.is_period || *group == self.group)
    }

    /// A `limit` as it applies to runs that have only this kind.
    fn without_kind(&self, limit: &Limit) -> Limit {
        Limit { of: limit.of.clone().filter(|group| *group != self.group), ..limit.clone() }
    }
}
