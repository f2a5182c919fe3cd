//! Finds the kind of work that fills a queue in which another kind waits, and the keys that protect that other kind.

use ceiling_core::metrics::{Delay, MetricKey, Overhead, ResourceId};
use ceiling_scenario::{Scenario, may_use};
use ceiling_search::judge::measured::{WAITS, mean};

use super::cause::GapCause;
use super::focus::{Focus, Standing};
use super::levers::Lever;
use crate::answer::Load;

/// A flood has at least this fraction of the waiting work, and this multiple of that of its victim.
const FLOOD_RATIO_MIN: f64 = 1.0 / 3.0;
const VICTIM_FACTOR_MIN: f64 = 2.0;
/// A kind without a requirement is starved if it waits for this multiple of its own work.
const STARVED_FACTOR_MIN: f64 = 5.0;
/// A cap leaves the other kinds their mean use of a resource, and this many standard deviations of it.
const RESERVED_DEVIATION_COUNT: f64 = 2.0;
/// A cap leaves this fraction of a quota unused.
const SPARE_QUOTA_RATIO: f64 = 0.2;

/// The means of one kind of work in the runs.
struct Kind<'a> {
    index: usize,
    name: &'a str,
    priority: u8,
    rate_hz: f64,
    work_s: f64,
    /// The time of a request in the queues that it shares with other kinds.
    wait_s: f64,
}

/// Replaces a `cause` that is only a queue, or none, with the flood that explains it.
pub(super) fn explaining(focus: &Focus<'_>, cause: Option<GapCause>) -> Option<GapCause> {
    let edge = matches!(focus.standing, Standing::Edge { .. }).then(|| focus.at.load.clone());
    match cause {
        Some(GapCause::Delay { cause: Overhead::Queue(_), .. }) => {
            flood(focus, cause.as_ref(), edge).or(cause)
        }
        None if edge.is_none() => flood(focus, None, None),
        None => {
            let stated = Focus::of_stated_load(focus.observed)?;
            flood(&stated, None, Some(stated.at.load.clone()))
        }
        _ => cause,
    }
}

fn flood(focus: &Focus<'_>, cause: Option<&GapCause>, load: Option<Load>) -> Option<GapCause> {
    let kinds = Kind::all(focus);
    let judged = focus.limit.as_ref().and_then(|limit| kinds.get(limit.of.as_ref()?.index));
    let judged =
        judged.filter(|_| focus.standing != Standing::Holds && focus.is_of_load() && !focus.is_of_losses());
    let all_s: f64 = kinds.iter().map(Kind::waiting_work_s).sum();
    let flood = kinds.iter().max_by(|one, other| one.waiting_work_s().total_cmp(&other.waiting_work_s()))?;
    let is_victim = |kind: &&Kind<'_>| {
        kind.priority >= flood.priority && flood.waiting_work_s() > VICTIM_FACTOR_MIN * kind.waiting_work_s()
    };
    let starved = kinds.iter().filter(is_victim).filter(|kind| kind.is_starved(focus));
    let victim = match judged {
        Some(kind) => Some(kind).filter(is_victim),
        None => {
            starved.max_by(|one, other| (one.wait_s / one.work_s).total_cmp(&(other.wait_s / other.work_s)))
        }
    }?;
    let (cause, time_s, slowest_ratio) = match cause.filter(|_| judged.is_some()) {
        Some(GapCause::Delay { cause, time_s, slowest_ratio, .. }) if is_shared(cause) => {
            (cause.clone(), *time_s, *slowest_ratio)
        }
        _ if victim.wait_s > victim.work_s => {
            victim.longest_wait(focus).map(|(cause, time_s)| (cause, time_s, 1.0))?
        }
        _ => return None,
    };
    let ratio = flood.waiting_work_s() / all_s;
    let is_used =
        |kind: &Kind<'_>| matches!(&cause, Overhead::Queue(id) if may_use(focus.scenario(), kind.index, id));
    (ratio >= FLOOD_RATIO_MIN && is_used(flood) && is_used(victim)).then(|| GapCause::Flood {
        kind: flood.name.to_owned(),
        ratio,
        victim: victim.name.to_owned(),
        cause,
        time_s,
        slowest_ratio,
        load,
    })
}

/// The runs in which `cause` has found a flood, if it has.
pub(crate) fn focus_of<'a>(focus: &Focus<'a>, cause: &GapCause) -> Option<Focus<'a>> {
    let GapCause::Flood { load, .. } = cause else { return None };
    let is_elsewhere = load.as_ref().is_some_and(|load| load.value != focus.at.load.value);
    if is_elsewhere { Focus::of_stated_load(focus.observed) } else { Some(focus.clone()) }
}

/// Fair turns, if the `queue` knows them, and then a cap on the kind that floods it.
pub(super) fn lever(focus: &Focus<'_>, name: &str, queue: &ResourceId) -> Option<Lever> {
    let (kinds, file) = (Kind::all(focus), &focus.observed.loaded.file);
    let flood = kinds.iter().find(|kind| kind.name == name)?;
    let takes_turns = serves_in_turns(focus.scenario(), queue)
        && kinds.iter().any(|kind| kind.index != flood.index && kind.priority == flood.priority);
    let fair = (takes_turns && !file.workload.fair).then(|| ("workload.fair".to_owned(), "true".to_owned()));
    let cap_key = file.keys().flag_key(&format!("workload.kind[{}].max_in_progress", flood.index));
    let key = fair.as_ref().map_or(&cap_key, |(key, _)| key).clone();
    let cap = cap(focus, &kinds, flood, queue).map(|count| (cap_key, count.to_string()));
    Some(Lever {
        key,
        cures: fair.into_iter().chain(cap).map(|(key, value)| format!("{key}={value}")).collect(),
    })
}

/// Whether work waits for a resource in a queue that `fair` orders.
fn serves_in_turns(scenario: &Scenario, id: &ResourceId) -> bool {
    use ResourceId::{Admission, Agents, Gate, Pool, Server, SharedQuota};
    let models = &scenario.models;
    match id {
        Agents(_) | Admission | Gate(_) | Pool { .. } | Server(..) => true,
        // A model's quota rejects calls.
        SharedQuota(_) => {
            let mut of_models = models.list.iter().flat_map(|model| &model.quotas);
            !of_models.any(|index| models.quotas[usize::from(*index)].id == *id)
        }
        _ => false,
    }
}

/// The requests of the `flood` in progress that leave the other kinds capacity in `queue`.
fn cap(focus: &Focus<'_>, kinds: &[Kind<'_>], flood: &Kind<'_>, queue: &ResourceId) -> Option<u32> {
    let used = focus.measured.resource(queue)?;
    let in_progress_count: f64 = kinds.iter().map(Kind::working_count).sum();
    // By Little's law, this many requests at work would use all of the resource.
    let full_count = in_progress_count / (used.served_ratio * used.own_ratio());
    let other_count = in_progress_count - flood.working_count();
    let reserved_count = match used.size.period_s {
        Some(_) => other_count + SPARE_QUOTA_RATIO * full_count,
        None => other_count + (RESERVED_DEVIATION_COUNT * other_count.sqrt()).max(1.0),
    };
    full_count.is_finite().then(|| (full_count - reserved_count).round().max(1.0) as u32)
}

impl<'a> Kind<'a> {
    fn all(focus: &Focus<'a>) -> Vec<Kind<'a>> {
        let (runs, delays) = (focus.measured, focus.measured.delays());
        let ended_hz = runs.mean_of(|report| report.ended_hz);
        let kinds = focus.scenario().workload.kinds.0.iter().enumerate();
        let measured = kinds.map(|(index, kind)| {
            let rate_hz = mean_of_kind(focus, index, MetricKey::Throughput);
            let own_limit = Overhead::Queue(ResourceId::AdmissionOf(kind.name.clone()));
            let at_own_limit = delays.iter().find(|delay| delay.cause == own_limit);
            let own_s = at_own_limit.map_or(0.0, |delay| delay.time_s * ended_hz / rate_hz);
            let waits_s: f64 = WAITS.iter().map(|metric| mean_of_kind(focus, index, *metric)).sum();
            let work_s = mean_of_kind(focus, index, MetricKey::DecideMean);
            Kind {
                index,
                name: &kind.name,
                priority: kind.priority,
                rate_hz,
                work_s,
                wait_s: (waits_s - own_s).max(0.0),
            }
        });
        measured.collect()
    }

    /// The mean number of its requests that are being worked on.
    fn working_count(&self) -> f64 {
        self.rate_hz * self.work_s
    }

    /// The mean work of its requests that wait.
    fn waiting_work_s(&self) -> f64 {
        self.working_count() * self.wait_s
    }

    fn is_starved(&self, focus: &Focus<'_>) -> bool {
        let has_requirement = focus.observed.loaded.checks.iter().any(|one| one.group == Some(self.index));
        self.wait_s > self.work_s * if has_requirement { 1.0 } else { STARVED_FACTOR_MIN }
    }

    /// The longest queue in its longest latency component, and its mean time in that component.
    fn longest_wait(&self, focus: &Focus<'_>) -> Option<(Overhead, f64)> {
        let times = WAITS.map(|component| (component, mean_of_kind(focus, self.index, component)));
        let (component, time_s) = times.into_iter().max_by(|one, other| one.1.total_cmp(&other.1))?;
        let is_within = |delay: &Delay| is_shared(&delay.cause) && delay.cause.component() == component;
        Some((focus.measured.delays().into_iter().find(is_within)?.cause, time_s.min(self.wait_s)))
    }
}

/// Whether several kinds can wait in the queue.
fn is_shared(cause: &Overhead) -> bool {
    matches!(cause, Overhead::Queue(id) if !matches!(id, ResourceId::AdmissionOf(_)))
}

fn mean_of_kind(focus: &Focus<'_>, index: usize, metric: MetricKey) -> f64 {
    mean(focus.measured.figures(Some(index)).filter_map(|run| run.value(metric)))
}
