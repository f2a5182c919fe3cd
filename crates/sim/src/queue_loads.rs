//! Computes the load on each queue in each period from the work that the meter of a run has summed.

use std::ops::Range;
use std::slice::from_ref;

use ceiling_core::metrics::{Figures, PeriodUse, QueueUse, ResourceId, ResourceLoad, ServerLimit};
use ceiling_core::stations::OpeningHours;
use ceiling_model::swarm::{
    Cumulative, DATABASE, FaultSchedule, FaultTarget, Meter, Metered, MeteredQueue, Profile, Quota, TimeAxis,
};
use ceiling_scenario::{Persistence, Scenario, may_delay_others, may_use};

use super::measurements::Measurements;
use super::period_records::period;
use super::slowdown::Slowdown;
use super::spans::Span;

/// A peak is assumed to reach every queue within this multiple of a workflow's duration.
const DELAY_FACTOR: f64 = 2.0;
/// The windows of a peak start this fraction of their length apart, but there are at most `WINDOW_COUNT_MAX`.
const WINDOW_STEP_RATIO: f64 = 1.0 / 16.0;
const WINDOW_COUNT_MAX: f64 = 256.0;
/// A queue with less than this many units up is down, and has no utilization.
const UP_UNIT_COUNT_MIN: f64 = 0.02;

/// With more queues than this, the fault of one agent moves too little work to the queue of another to show in its noise.
const QUEUE_COUNT_MAX: usize = 64;

/// What a queue can do.
struct Supply {
    /// The work per nanosecond at 100 % utilization, on average over a timetable.
    capacity: f64,
    /// Whether that is the number of its units.
    is_counted: bool,
    unit_count: f64,
}

/// One queue in one state of the faults and batches.
struct QueueInState<'a> {
    state: usize,
    faults: &'a [u16],
    work: Cumulative<'a>,
    time: Cumulative<'a>,
    /// The work per nanosecond at 100 % utilization and normal speed.
    capacity: f64,
    speed: f64,
    /// Its timetable, with the count for which the capacity stands.
    hours: Option<&'a (OpeningHours<'a>, f64)>,
}

impl Supply {
    /// The capacity that is up during `time_ns`, unless the queue is down.
    fn up_units(&self, downtime_ns: f64, time_ns: f64) -> Option<f64> {
        match self.is_counted {
            true => Some(self.capacity - downtime_ns / time_ns).filter(|count| *count >= UP_UNIT_COUNT_MIN),
            false => Some(self.capacity).filter(|capacity| capacity.is_normal() && time_ns > 0.0),
        }
    }

    fn speed(&self, slowness_ns: f64, time_ns: f64) -> f64 {
        1.0 - slowness_ns / time_ns / self.unit_count.max(1.0)
    }
}

impl QueueInState<'_> {
    /// The load and the measured time between two offsets in the cycle. A pool that is closed then has no such time.
    fn between(&self, from_ns: f64, length_ns: f64) -> (f64, f64) {
        let (until_ns, capacity) = (from_ns + length_ns, self.capacity * self.speed);
        let time_ns = self.time.between(from_ns, until_ns);
        let Some((hours, count)) = self.hours else {
            return ((self.work.between(from_ns, until_ns) / time_ns / capacity).max(0.0), time_ns);
        };
        let load =
            hours.load(from_ns..until_ns, |span| rate(from_ref(&self.work), from_ref(&self.time), span));
        load.map_or((0.0, 0.0), |load| (load * count / capacity, time_ns))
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
        let (scenario, axis, id) = (self.request.scenario, &meter.axis, &resource.id);
        let supply = self.supply(axis, queue, resource);
        let window_ns = self.window.length().as_ns() as f64;
        let work_ns = total(axis, &queue.work) / supply.speed(total(axis, &queue.slowness), window_ns);
        let mean_ratio = work_ns.max(if supply.is_counted { queue.busy_ns } else { 0.0 })
            / window_ns
            / supply.up_units(total(axis, &queue.downtime), window_ns)?;
        let instance =
            if supply.is_counted && resource.instance.is_some() { queue.instance } else { resource.instance };
        let mut used = QueueUse {
            resource: ResourceLoad { instance, utilization: mean_ratio, wait_s: None, ..resource.clone() },
            members: members(scenario, queue),
            lasting_ratio: 0.0,
            periods: Vec::new(),
        };
        let of_cycle = || Span::of_cycle(scenario, axis.cycle().as_ns(), id, self.timetable(id));
        let (spans, time) = (self.log.as_ref().map_or_else(of_cycle, Span::of_log), axis.time());
        let hours = self.timetable(id).map(|counts| {
            let in_states = |profile| {
                Vec::from_iter((0..axis.states().len()).map(|state| axis.cumulative(profile, state)))
            };
            let (works, times) = (in_states(&queue.work), in_states(&time));
            let mean_count = f64::from(counts.highest()) * self.present_ratio(id);
            (OpeningHours::new(counts, |span| rate(&works, &times, span)), mean_count)
        });
        let mut lasting_fault_count = None;
        // The work and the time outside the periods that are left to batches.
        let mut judged = (0.0, 0.0);
        for (state, faults) in judged_states(scenario, meter, queue) {
            let [work, time, downtime, slowness] = [&queue.work, &time, &queue.downtime, &queue.slowness]
                .map(|profile| axis.cumulative(profile, state));
            let Some(capacity) = supply.up_units(downtime.total(), time.total()) else { continue };
            let speed = supply.speed(slowness.total(), time.total());
            let measured = QueueInState { state, faults, work, time, capacity, speed, hours: hours.as_ref() };
            if faults.iter().all(|index| is_endless(scenario, *index))
                && lasting_fault_count < Some(faults.len())
            {
                lasting_fault_count = Some(faults.len());
                used.lasting_ratio = self.lasting_ratio(&measured, &spans);
            }
            if !is_left_to_batches(scenario, axis.batches(state), id) {
                judged =
                    (judged.0 + measured.work.total() / capacity / speed, judged.1 + measured.time.total());
            }
            self.add_periods(&mut used, (axis, queue), measured, &spans);
        }
        if scenario.workload.batch_kinds() != 0 {
            used.lasting_ratio = mean_ratio;
        }
        if used.periods.iter().any(|one| one.is_left_to_batches) {
            used.resource.utilization = judged.0 / judged.1.max(1.0);
        }
        Some(used)
    }

    fn supply(&self, axis: &TimeAxis, queue: &MeteredQueue, resource: &ResourceLoad) -> Supply {
        let has_partitions =
            matches!(queue.of, Metered::Agents { .. }) && self.remains.partition_count.is_some();
        let is_counted = has_countable_units(queue) && !has_partitions;
        // A consumer has no work while others have its partitions.
        let is_replaced = has_partitions && self.request.topology.failover.takeover.is_some();
        let idle_ns = if is_replaced { total(axis, &queue.downtime) / queue.unit_count } else { 0.0 };
        // Otherwise the resource defines its own utilization, and the meter only shows how that varies over time.
        let capacity = match is_counted {
            true => queue.unit_count * self.present_ratio(&resource.id),
            false => {
                total(axis, &queue.work)
                    / (self.window.length().as_ns() as f64 - idle_ns)
                    / resource.utilization
            }
        };
        Supply { capacity, is_counted, unit_count: queue.unit_count }
    }

    /// Adds the periods of one state in which the queue can have its peak.
    fn add_periods(
        &self,
        used: &mut QueueUse,
        (axis, queue): (&TimeAxis, &MeteredQueue),
        mut measured: QueueInState<'_>,
        spans: &[Span],
    ) {
        let (scenario, faults, id) = (self.request.scenario, measured.faults, &used.resource.id);
        let (window_ns, mean_ratio) = (self.window.length().as_ns() as f64, used.resource.utilization);
        let is_lasting = faults.iter().all(|index| is_endless(scenario, *index));
        let service_ns =
            if queue.busy_ns > 0.0 { total(axis, &queue.work) / queue.service_count as f64 } else { 0.0 };
        let lasts_ns = if is_lasting { f64::INFINITY } else { measured.time.total() };
        let mut slowdown = Slowdown { faults: faults.to_vec(), speed: measured.speed, lasts_ns };
        if used.members.is_some() || matches!(queue.of, Metered::Gate(_)) {
            slowdown.add_recurring(scenario, queue);
        }
        measured.speed = slowdown.speed_over(service_ns);
        let batches = axis.batches(measured.state);
        let has_batch = kinds_in(batches).any(|kind| may_use(scenario, kind, id));
        let is_exposed = (is_lasting || faults.iter().any(|index| queue.faults.contains(index)))
            && (batches == 0 || has_batch);
        // Closed-loop clients submit less while a queue is slow, which its mean work does not show.
        let is_closed = scenario.workload.is_closed();
        let ratio_max = if is_closed && slowdown.faults != faults { 1.0 } else { f32::MAX };
        let is_left_to_batches = is_left_to_batches(scenario, batches, id);
        // A batch's work counts from its arrival, so only all of its time shows its load.
        let whole = [Span::whole(measured.time.cycle_ns())];
        let spans = if is_left_to_batches { &whole } else { spans };
        let is_measured = |span: &&Span| measured.between(span.from_ns, span.length_ns).1 >= 1.0;
        for (span, is_highest) in Span::peaks(&Vec::from_iter(spans.iter().filter(is_measured))) {
            let (ratios, time_ns) = self.windows(queue.of, span, &measured, mean_ratio);
            let service_count = match service_ns > 0.0 {
                true => measured.capacity * time_ns / service_ns.min(span.length_ns).min(time_ns),
                false => queue.service_count as f64 * time_ns / window_ns / mean_ratio,
            };
            used.periods.push(PeriodUse {
                period: period(scenario, span.period.clone(), &slowdown.faults, axis, measured.state),
                ratios: ratios.into_iter().map(|ratio| ratio.min(ratio_max)).collect(),
                service_count: service_count as f32,
                is_expected_peak: is_exposed && is_highest,
                is_left_to_batches,
            });
        }
    }

    /// The mean load of a queue. The spans of a log overlap, and a timetable has none while it is closed.
    fn lasting_ratio(&self, measured: &QueueInState<'_>, spans: &[Span]) -> f64 {
        match self.log.is_some() || measured.hours.is_some() {
            true => measured.between(0.0, measured.time.cycle_ns()).0,
            false => cycle_mean(measured, spans),
        }
    }

    /// The load in each window of a span, and the time that the first covers. A window is no shorter than the time in
    /// which a quota is restored.
    fn windows(
        &self,
        of: Metered,
        span: &Span,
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
            .min(if measured.hours.is_some() { 0.0 } else { cycle_ns - length_ns });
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

/// Leaves the periods in which only batches may saturate a resource out of its utilization.
pub(super) fn set_loads_outside_batches(metrics: &mut Figures) {
    let is_shared = |used: &&QueueUse| used.periods.iter().any(|one| one.is_left_to_batches);
    let mut loads = metrics.loads().to_vec();
    for load in &mut loads {
        let own = metrics.queues().queues.iter().filter(is_shared).filter(|used| used.resource.id == load.id);
        load.utilization =
            own.map(|used| used.resource.utilization).reduce(f64::max).unwrap_or(load.utilization);
    }
    metrics.set_loads(loads);
}

/// Whether some of the `batches` use the resource with this `id`, and none can delay another kind of work there.
fn is_left_to_batches(scenario: &Scenario, batches: u64, id: &ResourceId) -> bool {
    kinds_in(batches).any(|kind| may_use(scenario, kind, id))
        && !kinds_in(batches).any(|kind| may_delay_others(scenario, kind, id))
}

fn kinds_in(bits: u64) -> impl Iterator<Item = usize> {
    (0..(u64::BITS - bits.leading_zeros()) as usize).filter(move |kind| bits >> kind & 1 == 1)
}

/// The amount of a `profile` in all states.
fn total(axis: &TimeAxis, profile: &Profile) -> f64 {
    (0..axis.states().len()).map(|state| axis.cumulative(profile, state).total()).sum()
}

/// The work per nanosecond in a `span` of the cycle, over the states with these `works` and `times`, if any has measured it.
fn rate(works: &[Cumulative<'_>], times: &[Cumulative<'_>], span: Range<f64>) -> Option<f64> {
    let sum = |all: &[Cumulative<'_>]| all.iter().map(|one| one.between(span.start, span.end)).sum::<f64>();
    (sum(times) >= 1.0).then(|| sum(works).max(0.0) / sum(times))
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

/// The load over a whole cycle; 0 if a phase was not measured.
fn cycle_mean(measured: &QueueInState<'_>, spans: &[Span]) -> f64 {
    let work = |span: &Span| {
        let (ratio, time_ns) = measured.between(span.from_ns, span.length_ns);
        (time_ns >= 1.0).then_some(ratio * span.length_ns)
    };
    spans.iter().map(work).sum::<Option<f64>>().unwrap_or(0.0)
        / spans.iter().map(|span| span.length_ns).sum::<f64>()
}
