//! The verdict on each requirement at the target, with what was observed.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::QueueLoad;
use ceiling_scenario::Limit;
use ceiling_search::judge::{Doubt, Judgement, LimitCheck, Support, Violation};

use super::TableReading;
use super::observations::Observations;
use crate::answer::Answer;

/// One requirement, and what the target does to it.
#[derive(Clone, Debug)]
pub struct RequirementRow {
    /// The requirement.
    pub requirement: Requirement,
    /// Whether it holds at the target.
    pub support: Support,
    /// What was observed there.
    pub reading: Reading,
    /// Why that does not decide.
    pub proviso: Option<Proviso>,
}

/// What must hold at the target.
#[derive(Clone, Debug, PartialEq)]
pub enum Requirement {
    /// A limit on a metric.
    Limit(Limit),
    /// No queue grows without bound.
    Stability,
    /// The work does not fail.
    Success,
    /// No run deadlocks.
    NoDeadlock,
    /// More load adds throughput. A table has no utilization, so this stands for the default requirement.
    Unsaturated,
    /// The target recovers from a stall.
    Recovery,
    /// The text of a requirement that defines no ceiling.
    Further(String),
}

/// What was observed of a requirement.
#[derive(Clone, Debug)]
pub enum Reading {
    /// The judge's check of a limit.
    Checked(Box<LimitCheck>),
    /// The peak utilization, with its queue.
    Utilization(f64, Box<QueueLoad>),
    /// No resource has any load.
    Idle,
    /// The latency has no steady value.
    Unbounded,
    /// The judge's verdict on the queues, with its doubt.
    Queues(Option<Doubt>),
    /// The work fails in these ways.
    Failures(Vec<Violation>),
    /// The scenario has none of the real system's limits.
    NoLimit,
    /// The runs lack the metric.
    NotMeasured,
    /// The target is too large to simulate.
    NotSimulated,
    /// The scenario fails a check of the forecast, so its numbers mean nothing.
    Contradicted,
    /// The test of recovery, which the plan has.
    Recovery,
    /// What the rows of a table show.
    Table(TableReading),
    /// The clause with which the caller has judged a further requirement.
    Stated(String),
}

/// Why a reading does not decide its requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proviso {
    /// The system is overloaded.
    Overloaded,
    /// The work fails.
    WorkFails,
    /// The user has changed the system since it was measured.
    BeforeChanges,
}

impl RequirementRow {
    pub(super) fn new(requirement: Requirement, support: Support, reading: Reading) -> RequirementRow {
        RequirementRow { requirement, support, reading, proviso: None }
    }
}

/// A row for each limit, for the queues, and for work that fails.
pub(super) fn rows(seen: &Observations<'_>, answer: &Answer, has_estimates: bool) -> Vec<RequirementRow> {
    let question = &seen.scenario().ceiling;
    let mut rows: Vec<_> = question.limits.iter().map(|limit| of_limit(seen, answer, limit)).collect();
    // Closed-loop clients wait for their responses, so their queues cannot grow.
    if question.is_stability_asked && (!seen.loads.is_closed() || seen.is_overloaded(seen.target)) {
        rows.push(stability(seen, answer));
    }
    rows.extend(answer.judgement.as_ref().and_then(failures));
    let unknown =
        |row: RequirementRow| RequirementRow::new(row.requirement, Support::Unknown, Reading::Contradicted);
    if has_estimates { rows } else { rows.into_iter().map(unknown).collect() }
}

fn of_limit(seen: &Observations<'_>, answer: &Answer, limit: &Limit) -> RequirementRow {
    let judgement = answer.judgement.as_ref();
    let sample = seen.at_target().map(|point| point.done.sample());
    let spared = judgement.zip(sample).and_then(|(whole, sample)| whole.of_spared_group(sample, limit));
    let support =
        spared.as_ref().map_or_else(|| seen.found.support_of(answer, limit), |own| own.support_of(limit));
    // A kind with a stream has a verdict of its own.
    let kind = limit.of.as_ref().filter(|group| !group.is_period && seen.scenario().has_streams());
    let of_kind = judgement
        .zip(sample)
        .zip(kind)
        .map(|((whole, sample), kind)| whole.of_kind(sample, kind.index).support);
    let support = of_kind.filter(|own| *own == Support::Supported).unwrap_or(support);
    let is_overloaded = spared.is_none() && seen.is_overloaded(seen.target);
    let judgement = spared.as_ref().or(judgement);
    let check = judgement.and_then(|judgement| judgement.check_of(limit));

    let row = |reading| RequirementRow::new(Requirement::Limit(limit.clone()), support, reading);
    let reading = match check {
        _ if limit.figure() == Some(MetricKey::BusiestResource) && limit.of.is_none() => {
            let deciding = check.filter(|_| judgement.is_some_and(|one| one.support_of(limit) == support));
            peak_utilization(seen, deciding)
        }
        _ if is_overloaded && support != Support::Supported && limit.limited.is_of_latency() => {
            return row(Reading::Unbounded);
        }
        Some(check) if limit.figure().is_some() => Reading::Checked(Box::new(check.clone())),
        _ if judgement.is_some() => Reading::NotMeasured,
        _ => Reading::NotSimulated,
    };
    let fails_anyway =
        support == Support::Unsupported && check.is_some_and(|one| limit.holds(one.value.mean));
    let violation = judgement.and_then(|judgement| judgement.violations.first()).filter(|_| fails_anyway);
    let proviso =
        violation.map(|one| if one.is_overload() { Proviso::Overloaded } else { Proviso::WorkFails });
    RequirementRow { proviso, ..row(reading) }
}

/// The utilization of the judge's `check`, unless a queue is saturated. It is then what the load would need.
fn peak_utilization(seen: &Observations<'_>, check: Option<&LimitCheck>) -> Reading {
    let measured = check.filter(|check| check.value.mean < SATURATED_RATIO);
    let measured = measured.and_then(|check| Some((check.value.mean, check.queue.as_ref()?)));
    let needed = seen.headroom.demands.iter().filter_map(|demand| {
        Some((seen.utilization(demand, seen.target), queue_of(seen, &demand.resource)?))
    });
    match measured.or_else(|| needed.max_by(|one, other| one.0.total_cmp(&other.0))) {
        Some((ratio, queue)) => Reading::Utilization(ratio, Box::new(queue.clone())),
        None if seen.has_no_limit() => Reading::NoLimit,
        None => Reading::Idle,
    }
}

/// The queue of a resource. Only the runs as written have its worst period.
fn queue_of<'a>(seen: &'a Observations<'_>, resource: &ResourceLoad) -> Option<&'a QueueLoad> {
    let stated = [seen.target, seen.loads.axis.today].into_iter().filter_map(|load| seen.loads.at(load));
    let queues = stated.chain(&seen.loads.points).filter_map(|point| point.queue(&resource.id));
    let is_set_apart = |queue: &&QueueLoad| queue.period.is_some() || queue.members.is_some();
    queues.clone().take(2).find(is_set_apart).or_else(|| queues.clone().next())
}

fn stability(seen: &Observations<'_>, answer: &Answer) -> RequirementRow {
    let judgement = answer.judgement.as_ref();
    let support = match judgement {
        Some(judgement) if answer.verdict != Support::Supported => judgement.stability(),
        None if answer.verdict == Support::Unsupported && !seen.is_overloaded(seen.target) => {
            Support::Unknown
        }
        _ => answer.verdict,
    };
    let reading = match support == Support::Unknown && seen.has_no_limit() {
        true => Reading::NoLimit,
        false => Reading::Queues(judgement.and_then(|judgement| judgement.doubt)),
    };
    RequirementRow::new(Requirement::Stability, support, reading)
}

/// The work that fails in a way that no limit covers.
fn failures(judgement: &Judgement) -> Option<RequirementRow> {
    let others: Vec<Violation> =
        judgement.violations.iter().filter(|one| !one.is_overload()).cloned().collect();
    (!others.is_empty())
        .then(|| RequirementRow::new(Requirement::Success, judgement.support(), Reading::Failures(others)))
}
