//! Names the resource that explains a failed check, and those that tie with it.
//!
//! A resource explains a check if the check would hold without the waits for it, or without the work that it rejects. A high
//! utilization alone explains only a requirement on utilization, or an overload.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{
    MetricKey, Overhead, Period, ResourceId, ResourceKind, ResourceLoad, StatedLoad, Tail,
};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::analysis::utilization::{CONGESTED_RATIO, SATURATED_RATIO};
use ceiling_experiment::run::queues::{IDLE_RATIO, queue_loads_with_batches, runs_of_group};
use ceiling_experiment::run::{QueueLoad, RunResult, covers, queue_loads, worst_period};

use super::demand::has_slowdown;
use super::judgement::TOLERANCE;
use super::measured::{Measured, WAITS, component_s, judged_components};
use super::outlook::grows_with_agents;
use super::{LimitCheck, Sample, Standing, Violation, is_in_event};

/// The noise of a difference between two utilizations is within these fractions of them. A few replicates can agree by chance,
/// and two have a very wide interval.
const NOISE_RATIOS: [f64; 2] = [0.02, 0.1];

/// Waits below this fraction of a time explain nothing.
const WAITING_RATIO_MIN: f64 = 0.01;

/// Waits above this fraction explain any excess.
const DOMINANT_RATIO: f64 = 0.75;

/// Waits explain late work, timeouts and a low throughput from this fraction of the latency upward.
const NOTABLE_RATIO: f64 = 0.1;

/// Work is too slow by itself if its estimated time exceeds a requirement by this factor.
const TOO_SLOW_FACTOR: f64 = 1.25;

/// The resource that explains a check.
#[derive(Clone, Debug)]
pub struct Bottleneck {
    /// Its queue, in the worst period.
    pub queue: QueueLoad,
    /// The other resources whose utilization is the same within the noise of the runs.
    pub ties: Vec<ResourceLoad>,
}

impl Bottleneck {
    /// `queue`, with those among the `others` that tie with it.
    pub fn among<'a>(queue: &QueueLoad, others: impl IntoIterator<Item = &'a QueueLoad>) -> Bottleneck {
        let ties = others.into_iter().filter(|other| is_tied(queue, other));
        Bottleneck { queue: queue.clone(), ties: ties.map(|other| other.resource.clone()).collect() }
    }

    /// Drops each tie that is clearly less utilized among the `queues` of another load.
    pub(crate) fn retain_ties_in(&mut self, queues: &[QueueLoad]) {
        let find = |id: &ResourceId| queues.iter().find(|queue| queue.resource.id == *id);
        let Some(leader) = find(&self.queue.resource.id) else { return };
        self.ties.retain(|tie| {
            find(&tie.id).is_none_or(|other| {
                other.resource.utilization >= leader.resource.utilization || is_within_noise(leader, other)
            })
        });
    }

    /// The resource of the queue, and then those that tie with it.
    pub fn resources(&self) -> impl Iterator<Item = &ResourceLoad> {
        std::iter::once(&self.queue.resource).chain(&self.ties)
    }

    /// Whether it names the resource with this `id`.
    pub fn names(&self, id: &ResourceId) -> bool {
        self.resources().any(|resource| resource.id == *id)
    }
}

fn is_tied(leader: &QueueLoad, other: &QueueLoad) -> bool {
    let (own, resource) = (&leader.resource, &other.resource);
    let only_waits = is_held(resource) && !has_own_load(other, SATURATED_RATIO)
        || own.id == ResourceId::SerialPart && resource.kind == ResourceKind::Coordinator;
    if resource.id == own.id || !resource.is_limit() || only_waits && own.utilization >= CONGESTED_RATIO {
        return false;
    }
    is_within_noise(leader, other)
}

fn is_within_noise(leader: &QueueLoad, other: &QueueLoad) -> bool {
    let (own, resource) = (&leader.resource, &other.resource);
    let differences: Vec<f64> = leader.values().iter().zip(other.values()).map(|(a, b)| a - b).collect();
    let [least, most] = NOISE_RATIOS.map(|ratio| ratio * own.utilization);
    let noise = Estimate::of(&differences).and_then(|difference| difference.half_width).unwrap_or(most / 2.0);
    (own.utilization - resource.utilization).abs() <= noise.clamp(least, most)
}

/// Whether work occupies a resource while it waits for others.
pub(super) fn is_held(resource: &ResourceLoad) -> bool {
    matches!(resource.kind, ResourceKind::Agents | ResourceKind::Held)
}

/// Whether work that holds a resource spends at least this `fraction` of that time on anything but waits for others.
fn has_own_load(queue: &QueueLoad, fraction: f64) -> bool {
    queue.own_fraction >= Some(fraction)
}

/// The resources that may explain the checks of one load.
pub(super) struct Suspects<'a> {
    pub(super) sample: Sample<'a>,
    pub(super) queues: &'a [QueueLoad],
    pub(super) most_utilized: Option<&'a QueueLoad>,
}

impl<'a> Suspects<'a> {
    /// The bottleneck of the most serious failure that has one. If nothing fails, it is the most utilized resource.
    pub(super) fn of_load(&self, violations: &[Violation], checks: &[LimitCheck]) -> Option<Bottleneck> {
        let is_present = |standing: &Standing| checks.iter().any(|check| check.standing == *standing);
        let exceeded = [Standing::Broken, Standing::Borderline].into_iter().find(is_present);
        if exceeded.is_none() && violations.is_empty() {
            return self.most_utilized.map(|queue| Bottleneck::among(queue, self.queues));
        }
        let mut failed = checks.iter().filter(|check| Some(check.standing) == exceeded);
        let of_violations = Violation::root_causes(violations).find_map(|one| match one {
            Violation::NoComeback { .. } => self.as_written(|all| Some(all.with_culprits(all.congested()?))),
            _ if one.is_of_event() => self.in_event(|all| Some(all.with_culprits(all.of_violation(one)?))),
            _ if one.is_overload()
                && self.sample.scenario.workload.batch_kinds() != 0
                && self.congested().is_none() =>
            {
                self.with_batches(|all| {
                    Some(
                        all.with_culprits(
                            all.queues
                                .iter()
                                .max_by(|one, other| one.lasting_ratio().total_cmp(&other.lasting_ratio()))?,
                        ),
                    )
                })
            }
            _ => Some(self.with_culprits(self.of_violation(one)?)),
        });
        of_violations.or_else(|| failed.find_map(|check| check.bottleneck.clone()))
    }

    /// The resource that brings the metric of a `check` to its value.
    pub(super) fn of_check(&self, check: &LimitCheck) -> Option<Bottleneck> {
        match is_in_event(self.sample.scenario, &check.limit, check.period.as_ref()) {
            true => self.in_event(|all| all.of_value(check)),
            false if self.is_of_batch(check) => self.with_batches(|all| all.of_value(check)),
            false => self.of_value(check),
        }
    }

    fn is_of_batch(&self, check: &LimitCheck) -> bool {
        let workload = &self.sample.scenario.workload;
        let name = check.kind.as_ref().or(check
            .limit
            .of
            .as_ref()
            .filter(|group| !group.is_period)
            .map(|group| &group.name));
        let kind = workload.kinds.0.iter().position(|kind| Some(&kind.name) == name);
        kind.is_some_and(|kind| workload.batch_kinds() >> kind & 1 == 1)
    }

    /// What `find` finds if the resources that only batches saturate count too.
    fn with_batches(&self, find: impl Fn(&Suspects<'_>) -> Option<Bottleneck>) -> Option<Bottleneck> {
        let queues = &queue_loads_with_batches(self.sample.runs);
        find(&Suspects { sample: self.sample, queues, most_utilized: QueueLoad::fullest(queues) })
    }

    /// What `find` finds in the runs with their events.
    fn as_written(&self, find: impl Fn(&Suspects<'_>) -> Option<Bottleneck>) -> Option<Bottleneck> {
        let runs: Vec<RunResult> = self.sample.runs.iter().map(RunResult::as_written).collect();
        let queues = &queue_loads(&runs);
        find(&Suspects {
            sample: Sample { runs: &runs, ..self.sample },
            queues,
            most_utilized: QueueLoad::fullest(queues),
        })
    }

    /// The same, if an event makes that resource scarce. Whatever work holds during a stall fills up at any size.
    fn in_event(&self, find: impl Fn(&Suspects<'_>) -> Option<Bottleneck>) -> Option<Bottleneck> {
        let stalls = |(index, _): &(u16, String)| {
            let fault = &self.sample.scenario.faults[usize::from(*index)];
            fault.effect.is_outage() && !fault.target.is_agents()
        };
        self.as_written(find).filter(|Bottleneck { queue, .. }| {
            let period = queue.period.as_ref().filter(|period| period.is_of_event());
            let is_stalled = |period: &Period| is_held(&queue.resource) && period.faults.iter().any(stalls);
            queue.resource.utilization >= CONGESTED_RATIO && period.is_some_and(|period| !is_stalled(period))
        })
    }

    fn of_value(&self, check: &LimitCheck) -> Option<Bottleneck> {
        if let Some((queue, metric)) = check.queue.as_ref().zip(check.limit.figure()) {
            let behind = self.most_utilized.filter(|other| {
                let utilization = other.resource.utilization.max(queue.resource.utilization);
                queue.resource.kind == ResourceKind::Agents && utilization >= CONGESTED_RATIO
            });
            let covered = self.queues.iter().filter(|other| covers(metric, &other.resource));
            return Some(Bottleneck::among(behind.unwrap_or(queue), covered));
        }
        let is_in_fault = |period: &Option<Period>| period.as_ref().is_some_and(|one| !one.faults.is_empty());
        // Work also waits for a component that is down, however little it is used.
        let is_loaded = |queue: &&QueueLoad| {
            !is_in_fault(&check.period)
                || is_in_fault(&queue.period)
                || queue.resource.utilization >= CONGESTED_RATIO
        };
        self.of_metric(check).filter(is_loaded).map(|queue| self.with_culprits(queue))
    }

    /// `queue`, with the resources that tie with it and also hold work up. A large pool at the same utilization may not.
    fn with_culprits(&self, queue: &QueueLoad) -> Bottleneck {
        let delays = self.runs().delays();
        let wait_s = |one: &QueueLoad| {
            let cause = Overhead::Queue(one.resource.id.clone());
            delays.iter().find(|delay| delay.cause == cause).map_or(0.0, |delay| delay.time_s)
        };
        let is_culprit = |other: &&QueueLoad| {
            other.resource.utilization >= SATURATED_RATIO || wait_s(other) > NOTABLE_RATIO * wait_s(queue)
        };
        Bottleneck::among(queue, self.queues.iter().filter(is_culprit))
    }

    fn of_violation(&self, violation: &Violation) -> Option<&'a QueueLoad> {
        match violation {
            _ if violation.is_overload() => self.most_utilized,
            Violation::Failed(failed, _) => self.of_losses(1.0 - TOLERANCE / failed.ratio()),
            Violation::Late { metric, allowed, .. } => self.of_lateness(*metric, None, Some(allowed.as_s())),
            Violation::NothingCompletes { timeout_s: None } | Violation::Unfinished { .. } => {
                self.congested()
            }
            _ => None,
        }
    }

    fn of_metric(&self, check: &LimitCheck) -> Option<&'a QueueLoad> {
        use MetricKey::*;
        let limit = &check.limit;
        let group = limit.of.as_ref().map(|group| group.index);
        let least = check.value.mean - check.value.half_width.unwrap_or(0.0);
        let is_open = matches!(self.runs().load(), Some(StatedLoad::Rate { .. }));
        let deadline_s = self.sample.scenario.workload.graph.deadline.map(SimDuration::as_s);
        let fullest = |is_own: fn(ResourceKind) -> bool| self.fullest(|resource| is_own(resource.kind));
        match limit.figure() {
            // Open arrivals set the throughput, unless work fails or a queue grows.
            Some(Throughput) if is_open => self.congested().or_else(|| self.of_losses(NOTABLE_RATIO)),
            None | Some(Throughput | Speedup | CaughtUp | BacklogLate | Recovery | NormalAfter) => {
                self.of_waits(None, group, |time_s| NOTABLE_RATIO * time_s).or_else(|| self.slowing())
            }
            Some(OutputRate) => self.slowing(),
            Some(_) if !limit.relation.is_upper() => None,
            Some(GivenUp | Rejected) => self.of_losses(1.0 - limit.level / least.max(f64::MIN_POSITIVE)),
            Some(LateRatio) => self.of_lateness(LateRatio, group, deadline_s),
            Some(LateStarts) => self.of_lateness(LateStarts, group, None),
            Some(OfferedLoad | BacklogGrowth) => self.most_utilized,
            Some(ProviderRefusals | KvUse | Preemptions | Evictions | MeasuredLoad) => {
                fullest(|kind| kind >= ResourceKind::ProviderCalls)
            }
            Some(Fallbacks) if self.runs().mean(ProviderRefusals) > 0.0 => {
                fullest(|kind| kind >= ResourceKind::ProviderCalls)
            }
            Some(HubWaitRatio | HubLevelMean | HubTimeMean) => {
                fullest(|kind| kind == ResourceKind::Coordinator)
            }
            Some(InboxBusyP50 | InboxBusyP99 | InboxBusyMax) => fullest(|kind| kind == ResourceKind::Inbox),
            Some(metric) if is_of_tokens(metric) => {
                self.slowing().or_else(|| self.of_waits(Some(ProviderMean), group, |_| least - limit.level))
            }
            Some(metric) if metric.is_of_latency() || metric.name().contains("wait_s") => {
                self.of_time(metric, group, least, limit.level)
            }
            Some(_) => None,
        }
    }

    /// The resource without which a time of `value_s` would be within `allowed_s`.
    fn of_time(
        &self,
        metric: MetricKey,
        group: Option<usize>,
        value_s: f64,
        allowed_s: f64,
    ) -> Option<&'a QueueLoad> {
        let is_of_requests = metric.name().starts_with("task_latency_");
        let is_too_slow = |time_s: f64| is_of_requests && time_s > allowed_s;
        let unqueued_s = self.sample.scenario.unqueued().latency_s();
        let slowing =
            self.slowing().filter(|_| group.is_some() || !is_too_slow(unqueued_s / TOO_SLOW_FACTOR));
        // The median can lie below the mean.
        if metric != MetricKey::TaskLatencyP50 && self.own_time_s(group).is_some_and(is_too_slow) {
            return slowing;
        }
        self.of_waits(Some(metric), group, |_| value_s - allowed_s).or(slowing)
    }

    fn of_lateness(
        &self,
        metric: MetricKey,
        group: Option<usize>,
        allowed_s: Option<f64>,
    ) -> Option<&'a QueueLoad> {
        let is_too_slow =
            metric == MetricKey::LateRatio && allowed_s.is_some() && self.own_time_s(group) > allowed_s;
        let waited = self.of_waits(Some(metric), group, |time_s| NOTABLE_RATIO * time_s);
        waited.filter(|_| !is_too_slow).or_else(|| self.slowing())
    }

    /// The resource that makes the most requests fail, if resources cause this `fraction` of all failures.
    fn of_losses(&self, fraction: f64) -> Option<&'a QueueLoad> {
        let losses = self.runs().losses();
        let blamed = |(cause, ratio): &(Overhead, f64)| Some((self.of_loss(cause)?, *ratio));
        let blamed: Vec<(&QueueLoad, f64)> = losses.iter().filter_map(blamed).collect();
        let blamed_ratio: f64 = blamed.iter().map(|(_, ratio)| ratio).sum();
        let all_ratio: f64 = losses.iter().map(|(_, ratio)| ratio).sum();
        blamed.first().filter(|_| blamed_ratio >= fraction * all_ratio).map(|(queue, _)| *queue)
    }

    fn of_loss(&self, cause: &Overhead) -> Option<&'a QueueLoad> {
        let runs = self.runs();
        let components: &[MetricKey] = match cause {
            Overhead::Queue(id) | Overhead::SpentQuota(id) => return self.queue_of(id),
            Overhead::FailedAttempts(_) => &[MetricKey::ProviderMean],
            Overhead::Timeout { .. } => &MetricKey::PARTS,
            _ => return None,
        };
        // The requests that time out have no latency, so the slowest of the others stand for them.
        let slowest = runs.tail(runs.failed_ratio(None), None);
        let waited = slowest.and_then(|tail| {
            self.longest_wait(&tail, components, NOTABLE_RATIO * tail.parts_s.iter().sum::<f64>())
        });
        waited.or_else(|| self.congested())
    }

    /// The queue with the longest wait among the requests that decide a `metric`, if their waits reach `needed_s` of their time.
    fn of_waits(
        &self,
        metric: Option<MetricKey>,
        group: Option<usize>,
        needed_s: impl Fn(f64) -> f64,
    ) -> Option<&'a QueueLoad> {
        let runs = self.runs();
        let own = group.zip(metric).map(|(index, metric)| runs_of_group(runs.0, index, metric));
        let worst = metric.and_then(|metric| worst_period(own.as_deref().unwrap_or(runs.0), metric));
        let (runs, group) = worst.as_ref().map_or((runs, group), |worst| (Measured(&worst.runs), None));
        let is_of_backlog = metric == Some(MetricKey::BacklogDoneMax);
        let tail = runs.tail(if is_of_backlog { 0.0 } else { runs.slowest_ratio(metric, group) }, group)?;
        let components = judged_components(metric);
        let time_s: f64 = components.iter().map(|component| component_s(&tail, *component)).sum();
        // A tail is a mean, which can lie below the value of the metric, as for a maximum.
        let needed_s = needed_s(time_s).clamp(WAITING_RATIO_MIN * time_s, DOMINANT_RATIO * time_s);
        self.longest_wait(&tail, &components, needed_s)
    }

    fn longest_wait(&self, tail: &Tail, components: &[MetricKey], needed_s: f64) -> Option<&'a QueueLoad> {
        let waits = self.waits(tail, components);
        let waits_s: f64 = waits.iter().map(|(_, time_s)| time_s).sum();
        let (component, _) = waits.into_iter().max_by(|one, other| one.1.total_cmp(&other.1))?;
        (waits_s > 0.0 && waits_s >= needed_s).then(|| self.queue_in(component))?
    }

    /// The seconds that the requests of a `tail` wait in each of these `components`.
    fn waits(&self, tail: &Tail, components: &[MetricKey]) -> Vec<(MetricKey, f64)> {
        let of_component = |one: &MetricKey| (*one, component_s(tail, *one) * self.runs().queued_ratio(*one));
        components
            .iter()
            .filter(|one| WAITS.contains(one) || **one == MetricKey::HumanMean)
            .map(of_component)
            .collect()
    }

    /// The mean latency of a `group` without its waits.
    fn own_time_s(&self, group: Option<usize>) -> Option<f64> {
        let all = self.runs().tail(1.0, group)?;
        let waits_s: f64 = self.waits(&all, &MetricKey::PARTS).iter().map(|(_, time_s)| time_s).sum();
        Some(all.parts_s.iter().sum::<f64>() - waits_s)
    }

    /// The queue with the longest wait within a latency `component`.
    fn queue_in(&self, component: MetricKey) -> Option<&'a QueueLoad> {
        let mut delays = self.runs().delays().into_iter().filter(|one| one.cause.component() == component);
        let measured = delays.find_map(|delay| match delay.cause {
            Overhead::Queue(id) => self.queue_of(&id),
            _ => None,
        });
        measured.or_else(|| self.fullest(|one| Overhead::Queue(one.id.clone()).component() == component))
    }

    /// The queue of the resource with this `id`, or of a congested one for which its holders wait.
    fn queue_of(&self, id: &ResourceId) -> Option<&'a QueueLoad> {
        let own = self.fullest(|one| one.id == *id).or_else(|| match id {
            ResourceId::Agents(_) => self.fullest(ResourceLoad::is_of_agents),
            _ => self.fullest(|one| one.hosting_server().is_some() && one.hosting_server() == id.server()),
        });
        let is_independent = |own: &QueueLoad| {
            own.resource.utilization < CONGESTED_RATIO && has_own_load(own, CONGESTED_RATIO)
        };
        let only_waits = own.is_none_or(|own| is_held(&own.resource) && !is_independent(own));
        // Agents that bring their own arrivals are equally loaded at any count, unless they wait for something fuller.
        let fuller = self.most_utilized.filter(|other| {
            own.is_some_and(|own| {
                is_held(&own.resource)
                    && grows_with_agents(self.sample, &own.resource)
                    && other.resource.utilization > own.resource.utilization
            })
        });
        self.congested().filter(|_| only_waits).or(fuller).or(own)
    }

    /// The most utilized resource, if it slows work down instead of queueing it.
    fn slowing(&self) -> Option<&'a QueueLoad> {
        let has_slowdown = has_slowdown(self.sample.scenario);
        self.fullest(|one| {
            one.hosting_server().is_some()
                || has_slowdown && one.kind == ResourceKind::ProviderCalls
                || one.is_host() && one.utilization >= NOTABLE_RATIO
        })
    }

    fn congested(&self) -> Option<&'a QueueLoad> {
        self.most_utilized.filter(|queue| queue.resource.utilization >= CONGESTED_RATIO)
    }

    fn fullest(&self, is_suspect: impl Fn(&ResourceLoad) -> bool) -> Option<&'a QueueLoad> {
        let suspects = self.queues.iter().filter(|one| {
            one.resource.is_limit() && one.resource.utilization >= IDLE_RATIO && is_suspect(&one.resource)
        });
        suspects.max_by(|one, other| one.resource.utilization.total_cmp(&other.resource.utilization))
    }

    fn runs(&self) -> Measured<'a> {
        Measured(self.sample.runs)
    }
}

/// Whether a metric is the time to the first token, or between two.
fn is_of_tokens(metric: MetricKey) -> bool {
    use MetricKey::*;
    matches!(
        metric,
        FirstTokenMean
            | FirstTokenP50
            | FirstTokenP90
            | FirstTokenP95
            | FirstTokenP99
            | OutputTokenMean
            | OutputTokenP50
            | OutputTokenP90
            | OutputTokenP95
            | OutputTokenP99
    )
}
