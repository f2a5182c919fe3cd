//! Computes the load on each queue in each period from the work that the meter of a run has summed.

use ceiling_core::metrics::{LogPeak, PeriodUse, QueueUse, ResourceId, ResourceLoad, ServerLimit};
use ceiling_model::swarm::{
    Cumulative, DATABASE, FaultSchedule, FaultTarget, Meter, Metered, MeteredQueue, Quota,
};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{LogPeaks, Persistence, Scenario};

use super::measurements::Measurements;
use super::period_records::period;
use super::slowdown::Slowdown;

/// A peak is assumed to reach every queue within this multiple of a workflow's duration.
const DELAY_FACTOR: f64 = 2.0;
/// The windows of a peak start this fraction of their length apart, but there are at most `WINDOW_COUNT_MAX`.
const WINDOW_STEP_RATIO: f64 = 1.0 / 16.0;
const WINDOW_COUNT_MAX: f64 = 256.0;
/// A queue with less than this many units up is down, and has no utilization.
const UP_UNIT_COUNT_MIN: f64 = 0.02;

/// With more queues than this, the fault of one agent moves too little work to the queue of another to show in its noise.
const QUEUE_COUNT_MAX: usize = 64;

/// A phase, a peak of a log, a whole log, or the whole cycle of any other scenario.
struct Span<'a> {
    name: Option<&'a str>,
    peak: Option<LogPeak>,
    load: f64,
    /// The window of the recorded requests, or of a log. Only the loads of spans with the same window can be compared.
    window: Option<u16>,
    from_ns: f64,
    length_ns: f64,
}

/// One queue in one state of the faults.
struct QueueInState<'a> {
    work: Cumulative<'a>,
    time: Cumulative<'a>,
    /// The work per nanosecond at 100 % utilization.
    capacity: f64,
}

impl QueueInState<'_> {
    /// The load and the measured time between two offsets in the cycle.
    fn between(&self, from_ns: f64, length_ns: f64) -> (f64, f64) {
        let time_ns = self.time.between(from_ns, from_ns + length_ns);
        ((self.work.between(from_ns, from_ns + length_ns) / time_ns / self.capacity).max(0.0), time_ns)
    }
}

impl Measurements<'_, '_> {
    /// Returns the load of each queue whose resource is among `resources`. Of several alike, only the fullest is listed.
    pub(super) fn queue_uses(&self, resources: &[ResourceLoad]) -> Vec<QueueUse> {
        let Some(meter) = &self.remains.meter else { return Vec::new() };
        let mut uses: Vec<QueueUse> = Vec::new();
        for queue in meter.queues.iter().filter(|queue| queue.service_count > 0) {
            let resource = resources.iter().find(|resource| self.is_resource_of(queue.of, &resource.id));
            let Some(new) = resource.and_then(|resource| self.queue_use(meter, queue, resource)) else {
                continue;
            };
            let is_alike =
                |known: &&mut QueueUse| known.resource.id == new.resource.id && known.members == new.members;
            match uses.iter_mut().find(is_alike) {
                Some(known) if known.resource.utilization < new.resource.utilization => *known = new,
                Some(_) => (),
                None => uses.push(new),
            }
        }
        uses
    }

    fn is_resource_of(&self, of: Metered, id: &ResourceId) -> bool {
        let scenario = self.request.scenario;
        match of {
            Metered::Agents { role, .. } => {
                !self.request.has_spare_agents() && scenario.role_index(id) == Some(role)
            }
            Metered::Inboxes => *id == ResourceId::Inbox,
            Metered::Hosts => *id == ResourceId::Host,
            Metered::Stations(name) => match id {
                ResourceId::Coordinator(own) | ResourceId::Store(own) => own == name,
                _ => *id == ResourceId::Database && name == DATABASE,
            },
            Metered::Gate(index) => *id == ResourceId::Gate(scenario.workload.gates[index].name.clone()),
            Metered::Resource(index) => *id == scenario.pool_id(index),
            Metered::Server(index) => {
                !self.is_batching(index) && self.is_limit_of(index, ServerLimit::Calls, id)
            }
            Metered::Batch(index) => {
                self.is_batching(index) && self.is_limit_of(index, ServerLimit::Calls, id)
            }
            Metered::Replicas { server, amount } => {
                self.is_limit_of(server, ServerLimit::OF_REPLICAS[amount], id)
            }
            Metered::Quota(_) => {
                self.quota(of).is_some_and(|quota| *id == quota.id && quota.allowed_in(1.0) > 0.0)
            }
            Metered::Admission(kind) => *id == scenario.admission_id(kind),
            Metered::Serial => *id == ResourceId::SerialPart,
            Metered::Record(index) => {
                *id == ResourceId::Record(scenario.workload.records[index].name.clone())
            }
        }
    }

    fn is_batching(&self, server: usize) -> bool {
        self.remains.calls.as_ref().is_some_and(|calls| calls.servers[server].batch_utilization.is_some())
    }

    /// Whether `id` is the `limit` of the server with this index.
    fn is_limit_of(&self, server: usize, limit: ServerLimit, id: &ResourceId) -> bool {
        let server = self.remains.calls.as_ref().map(|calls| &calls.config.servers[server].id);
        id.server_limit() == Some(limit) && id.server() == server
    }

    fn quota(&self, of: Metered) -> Option<&Quota> {
        let Metered::Quota(index) = of else { return None };
        self.remains.calls.as_ref()?.config.quotas.get(index)
    }

    fn queue_use(&self, meter: &Meter, queue: &MeteredQueue, resource: &ResourceLoad) -> Option<QueueUse> {
        let (scenario, axis, time) = (self.request.scenario, &meter.axis, meter.axis.time());
        let total = |profile| {
            (0..axis.states().len()).map(|state| axis.cumulative(profile, state).total()).sum::<f64>()
        };
        let (window_ns, work_ns) = (self.window.length().as_ns() as f64, total(&queue.work));
        let has_partitions =
            matches!(queue.of, Metered::Agents { .. }) && self.remains.partition_count.is_some();
        let is_counted = has_countable_units(queue) && !has_partitions;
        // A consumer has no work while others have its partitions.
        let is_replaced = has_partitions && self.request.topology.failover.takeover.is_some();
        let loaded_ns = window_ns - if is_replaced { total(&queue.downtime) / queue.unit_count } else { 0.0 };
        // Otherwise the resource defines its own utilization, and the meter only shows how that varies over time.
        let capacity = if is_counted { queue.unit_count } else { work_ns / loaded_ns / resource.utilization };
        let up_units = |downtime_ns: f64, time_ns: f64| match is_counted {
            true => Some(capacity - downtime_ns / time_ns).filter(|count| *count >= UP_UNIT_COUNT_MIN),
            false => Some(capacity).filter(|capacity| capacity.is_normal()),
        };
        let speed = |slowness_ns: f64, time_ns: f64| 1.0 - slowness_ns / time_ns / queue.unit_count.max(1.0);
        let mean_speed = speed(total(&queue.slowness), window_ns);
        let mean_ratio = (work_ns / mean_speed).max(if is_counted { queue.busy_ns } else { 0.0 })
            / window_ns
            / up_units(total(&queue.downtime), window_ns)?;
        let instance =
            if is_counted && resource.instance.is_some() { queue.instance } else { resource.instance };
        let mut used = QueueUse {
            resource: ResourceLoad { instance, utilization: mean_ratio, wait_s: None, ..resource.clone() },
            members: members(scenario, queue),
            lasting_ratio: 0.0,
            periods: Vec::new(),
        };
        let (spans, mut lasting_fault_count) =
            (self.log.as_ref().map_or_else(|| spans(scenario, axis.cycle().as_ns()), spans_of_log), None);
        let is_closed = matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
        for (state, faults) in judged_states(scenario, meter, queue) {
            let time = axis.cumulative(&time, state);
            let Some(capacity) = up_units(axis.cumulative(&queue.downtime, state).total(), time.total())
            else {
                continue;
            };
            let speed = speed(axis.cumulative(&queue.slowness, state).total(), time.total());
            let work = axis.cumulative(&queue.work, state);
            let mut measured = QueueInState { work, time, capacity: capacity * speed };
            let is_lasting = faults.iter().all(|index| is_endless(scenario, *index));
            if is_lasting && lasting_fault_count < Some(faults.len()) {
                lasting_fault_count = Some(faults.len());
                used.lasting_ratio = self.lasting_ratio(&measured, &spans);
            }
            let service_ns = if queue.busy_ns > 0.0 { work_ns / queue.service_count as f64 } else { 0.0 };
            let lasts_ns = if is_lasting { f64::INFINITY } else { measured.time.total() };
            let mut slowdown = Slowdown { faults: faults.clone(), speed, lasts_ns };
            if used.members.is_some() || matches!(queue.of, Metered::Gate(_)) {
                slowdown.add_recurring(scenario, queue);
            }
            measured.capacity = capacity * slowdown.speed_over(service_ns);
            let is_exposed = is_lasting || faults.iter().any(|index| queue.faults.contains(index));
            // Closed-loop clients submit less while a queue is slow, which its mean work does not show.
            let ratio_max = if is_closed && slowdown.faults != *faults { 1.0 } else { f32::MAX };
            for (span, is_highest) in peaks(&spans, &measured) {
                let (ratios, time_ns) = self.windows(queue.of, span, &measured, mean_ratio);
                let service_count = match service_ns > 0.0 {
                    true => capacity * time_ns / service_ns.min(span.length_ns).min(time_ns),
                    false => queue.service_count as f64 * time_ns / window_ns / mean_ratio,
                };
                let phase = span.name.map(str::to_owned);
                used.periods.push(PeriodUse {
                    period: period(scenario, phase, span.peak, &slowdown.faults, axis.is_pooled(state)),
                    ratios: ratios.into_iter().map(|ratio| ratio.min(ratio_max)).collect(),
                    service_count: service_count as f32,
                    is_expected_peak: is_exposed && is_highest,
                });
            }
        }
        Some(used)
    }

    /// The mean load of a queue. The spans of a log overlap.
    fn lasting_ratio(&self, measured: &QueueInState<'_>, spans: &[Span<'_>]) -> f64 {
        match self.log {
            Some(_) => measured.between(0.0, measured.time.cycle_ns()).0,
            None => cycle_mean(measured, spans),
        }
    }

    /// The load in each window of a span, and the time that the first covers. A window is no shorter than the time in
    /// which a quota is restored.
    fn windows(
        &self,
        of: Metered,
        span: &Span<'_>,
        measured: &QueueInState<'_>,
        mean_ratio: f64,
    ) -> (Vec<f32>, f64) {
        let scenario = self.request.scenario;
        let restored_ns =
            self.quota(of).map_or(0.0, |quota| 1e9 * quota.capacity as f64 / quota.allowed_in(1.0));
        let cycle_ns = measured.time.cycle_ns();
        let length_ns = span.length_ns.max(restored_ns).min(cycle_ns);
        let from_ns = span.from_ns + span.length_ns - length_ns;
        let from_ns = if self.log.is_some() { from_ns.max(0.0) } else { from_ns };
        let range_ns = (DELAY_FACTOR * 1e9 * scenario.steady().workflow_s_max() + length_ns - span.length_ns)
            .min(cycle_ns - length_ns);
        let step_ns = (WINDOW_STEP_RATIO * length_ns).max(range_ns / WINDOW_COUNT_MAX);
        let (first_ratio, first_ns) = measured.between(from_ns, length_ns);
        // A fault that is shorter than the quota's own time shares that time with the rest of the run.
        let weight = (measured.time.total() / restored_ns.min(self.window.length().as_ns() as f64)).min(1.0);
        let ratio = |index: u32| {
            let (ratio, time_ns) = measured.between(from_ns + f64::from(index) * step_ns, length_ns);
            let ratio = if time_ns >= first_ns / 2.0 { ratio } else { first_ratio };
            (mean_ratio + weight * (ratio - mean_ratio)) as f32
        };
        ((0..=(range_ns / step_ns) as u32).map(ratio).collect(), first_ns)
    }
}

/// Whether the capacity of a queue is its number of units. Other queues stand for the fullest of many stations, or
/// for a resource with a definition of its own.
fn has_countable_units(queue: &MeteredQueue) -> bool {
    match queue.of {
        Metered::Agents { .. } | Metered::Gate(_) | Metered::Resource(_) => true,
        Metered::Inboxes | Metered::Stations(_) => queue.station_count == 1 || !queue.faults.is_empty(),
        _ => false,
    }
}

/// Names the stations that a fault sets apart from the others of their resource.
fn members(scenario: &Scenario, queue: &MeteredQueue) -> Option<String> {
    match queue.of {
        Metered::Agents { fault, .. } => Some(match scenario.faults[usize::from(fault?)].target {
            FaultTarget::Agent(number) => format!("agent {number}"),
            _ if scenario.faults.len() > 1 => format!("agents of fault {}", fault? + 1),
            _ => "faulty agents".to_owned(),
        }),
        Metered::Inboxes | Metered::Stations(_) if !queue.faults.is_empty() => Some(queue.name.clone()),
        _ => None,
    }
}

/// The states of the faults in which `queue` may have its peak, each with its index.
fn judged_states<'a>(
    scenario: &'a Scenario,
    meter: &'a Meter,
    queue: &'a MeteredQueue,
) -> impl Iterator<Item = (usize, &'a Vec<u16>)> {
    let is_one_of_many = meter.queues.len() > QUEUE_COUNT_MAX && members(scenario, queue).is_some();
    let states = meter.axis.states().iter().enumerate();
    states.filter(move |(_, faults)| !(is_one_of_many && is_of_others(scenario, queue, faults)))
}

/// Whether there are `faults`, and all are passing ones of single agents that are not in `queue`.
fn is_of_others(scenario: &Scenario, queue: &MeteredQueue, faults: &[u16]) -> bool {
    let is_foreign = |fault: &u16| {
        matches!(scenario.faults[usize::from(*fault)].target, FaultTarget::Agent(_))
            && !queue.faults.contains(fault)
            && !is_endless(scenario, *fault)
    };
    !faults.is_empty() && faults.iter().all(is_foreign)
}

fn is_endless(scenario: &Scenario, fault: u16) -> bool {
    let fault = &scenario.faults[usize::from(fault)];
    matches!(fault.schedule, FaultSchedule::Once { duration: None, .. })
        || scenario.steady().persistence(fault) == Persistence::Lasting
}

fn spans(scenario: &Scenario, cycle_ns: u64) -> Vec<Span<'_>> {
    let phases = scenario.workload.phases.spans_ns().enumerate().filter(|(_, (_, span))| !span.is_empty());
    let windows = scenario.recording.as_ref().map_or(&[][..], |recording| &recording.replay.schedule.1);
    let mut spans: Vec<Span<'_>> = phases
        .map(|(index, (phase, span))| Span {
            window: windows.get(index).copied(),
            name: Some(&phase.name),
            peak: None,
            load: phase.load,
            from_ns: span.start as f64,
            length_ns: (span.end - span.start) as f64,
        })
        .collect();
    spans.extend(spans.is_empty().then_some(Span {
        name: None,
        peak: None,
        window: None,
        load: 1.0,
        from_ns: 0.0,
        length_ns: cycle_ns as f64,
    }));
    spans
}

/// The whole log, and each of its peaks.
fn spans_of_log(log: &LogPeaks) -> Vec<Span<'_>> {
    let whole = (None, log.whole_ns.start, log.whole_ns.end - log.whole_ns.start);
    let peaks = log.peaks.iter().map(|peak| (Some(*peak), peak.from_ns, peak.length_ns));
    let span = |(window, (peak, from_ns, length_ns)): (u16, (Option<LogPeak>, u64, u64))| Span {
        name: None,
        peak,
        load: 1.0,
        window: Some(window),
        from_ns: from_ns as f64,
        length_ns: length_ns as f64,
    };
    (0..).zip(std::iter::once(whole).chain(peaks)).map(span).collect()
}

/// The measured spans whose neighbors have no higher load, each with whether none is both higher and as long.
fn peaks<'s, 'a>(spans: &'s [Span<'a>], measured: &QueueInState<'_>) -> Vec<(&'s Span<'a>, bool)> {
    let is_measured = |span: &&Span<'_>| measured.between(span.from_ns, span.length_ns).1 >= 1.0;
    let all: Vec<&Span<'_>> = spans.iter().filter(is_measured).collect();
    let exceeds = |one: &Span<'_>, other: &Span<'_>| one.window == other.window && one.load > other.load;
    let is_peak = |(index, span): &(usize, &&Span<'_>)| {
        [1, all.len() - 1].iter().all(|step| !exceeds(all[(index + step) % all.len()], span))
    };
    let is_highest =
        |span: &Span<'_>| all.iter().all(|other| !exceeds(other, span) || other.length_ns < span.length_ns);
    all.iter().enumerate().filter(is_peak).map(|(_, span)| (*span, is_highest(span))).collect()
}

/// The load over a whole cycle; 0 if a phase was not measured.
fn cycle_mean(measured: &QueueInState<'_>, spans: &[Span<'_>]) -> f64 {
    let work = |span: &Span<'_>| {
        let (ratio, time_ns) = measured.between(span.from_ns, span.length_ns);
        (time_ns >= 1.0).then_some(ratio * span.length_ns)
    };
    spans.iter().map(work).sum::<Option<f64>>().unwrap_or(0.0)
        / spans.iter().map(|span| span.length_ns).sum::<f64>()
}
