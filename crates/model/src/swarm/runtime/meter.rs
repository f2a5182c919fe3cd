//! Measures the work that is offered to each queue over time.
//!
//! A service counts from the arrival of its job at the queue, as if the job had not waited. The result is the load of a
//! queue with unlimited servers (Eick, Massey and Whitt, "The physics of the Mt/G/∞ queue", 1993). It equals the
//! utilization in a steady state, exceeds 1 in an overload, and spreads a spike over the queue's own service time.
//!
//! Work is measured at normal speed. A slowdown lowers the capacity instead, as an outage does.

pub(crate) mod layout;
pub(crate) mod time_axis;

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::{JobId, Window};

use self::layout::{Class, Division, Metered};
use self::time_axis::{Profile, TimeAxis};
use super::engine::Engine;
use super::faults::Faults;
use crate::swarm::phases::Phases;
use crate::swarm::{AgentId, Ports, StationId};

/// Stands for the queue of a station that has none.
const NO_QUEUE: u32 = u32::MAX;

/// The work that a run offers to its queues.
#[derive(Clone, Debug)]
pub struct Meter {
    /// The periods of the run.
    pub axis: TimeAxis,
    /// The queues that consist of stations, followed by the others that had any work.
    pub queues: Vec<MeteredQueue>,
    window: Window,
    indices: BTreeMap<(Metered, Class), u32>,
    /// By station: the index of its queue.
    of_stations: Vec<u32>,
    /// By agent: how long its next step has waited in the plane, and how far its current step lags.
    waits: Vec<[SimDuration; 2]>,
    /// The stations that are unavailable: the number of their outages, and the start of the first.
    outages: BTreeMap<StationId, (u32, SimTime)>,
    /// The stations whose speed a fault has changed: the time of each change, with the new speed.
    speeds: BTreeMap<StationId, Vec<(SimTime, f64)>>,
    /// By kind of work: its requests in progress, if it arrives in batches.
    batch_counts: Vec<Option<u32>>,
}

/// The measurements of one queue.
#[derive(Clone, Debug)]
pub struct MeteredQueue {
    /// What the queue belongs to.
    pub of: Metered,
    /// The name of its first station in reports, if it consists of stations.
    pub name: String,
    /// The number of that station, if its resource has several.
    pub instance: Option<u32>,
    /// The number of its stations.
    pub station_count: u32,
    /// The cores, agents or units of those stations.
    pub unit_count: f64,
    /// The faults of any of those stations.
    pub faults: Vec<u16>,
    /// The offered work, in nanoseconds of one unit or in the amount of a quota.
    pub work: Profile,
    /// The capacity that outages have taken, in nanoseconds of one unit.
    pub downtime: Profile,
    /// The capacity that slowdowns have taken, in nanoseconds of one unit.
    pub slowness: Profile,
    /// The time in the window that units were busy.
    pub busy_ns: f64,
    /// The number of services in the window.
    pub service_count: u64,
    /// The last reading of a counter or a level, with its time.
    reading: (SimTime, f64),
}

impl Meter {
    pub(in crate::swarm) fn new<P: Ports>(
        engine: &Engine<P>,
        faults: Option<&Faults>,
        division: Division<'_>,
        phases: &Phases,
        judged_min: SimDuration,
    ) -> Meter {
        let window = engine.settings.window;
        let spans = faults.map_or_else(Vec::new, |faults| faults.spans(engine, false));
        let faults_of = faults.map_or_else(BTreeMap::new, |faults| faults.by_station(engine));
        let mut meter = Meter {
            axis: TimeAxis::new(window, phases, &spans, judged_min),
            queues: Vec::new(),
            window,
            indices: BTreeMap::new(),
            of_stations: vec![NO_QUEUE; engine.stations.station_count()],
            waits: vec![Default::default(); engine.agents.count() as usize],
            outages: BTreeMap::new(),
            speeds: BTreeMap::new(),
            batch_counts: Vec::new(),
        };
        layout::visit_stations(engine, division, &faults_of, |station, key, unit_count| {
            let index = meter.index(key);
            meter.of_stations[station.index()] = index as u32;
            let queue = &mut meter.queues[index];
            if queue.station_count == 0 {
                queue.name = engine.stations.name(station);
                queue.instance = engine.stations.instance(station);
            }
            queue.station_count += 1;
            queue.unit_count += f64::from(unit_count);
            for fault in faults_of.get(&station).into_iter().flatten() {
                if !queue.faults.contains(fault) {
                    queue.faults.push(*fault);
                }
            }
        });
        meter
    }

    /// Lets the batch of each kind that has a bit in `kinds` be a period while it runs.
    pub(in crate::swarm) fn with_batches(self, kinds: u64) -> Meter {
        let batch_counts =
            (0..u64::BITS - kinds.leading_zeros()).map(|kind| (kinds >> kind & 1 == 1).then_some(0));
        Meter { batch_counts: batch_counts.collect(), ..self }
    }

    /// Counts a request of `kind` that arrives (+1) or ends (−1). Returns the kinds whose batches run, if that changes them.
    #[inline]
    pub(in crate::swarm) fn count_request(&mut self, now: SimTime, kind: u8, change: i32) -> Option<u64> {
        let count = self.batch_counts.get_mut(usize::from(kind))?.as_mut()?;
        let before = std::mem::replace(count, count.saturating_add_signed(change));
        let kinds = (before == 0 || *count == 0).then(|| self.axis.batches_now() ^ 1 << kind)?;
        self.axis.set_batches(now, kinds);
        Some(kinds)
    }

    fn index(&mut self, key: (Metered, Class)) -> usize {
        let (of, queues) = (key.0, &mut self.queues);
        *self.indices.entry(key).or_insert_with(|| {
            queues.push(MeteredQueue {
                of,
                name: String::new(),
                instance: None,
                station_count: 0,
                unit_count: 0.0,
                faults: Vec::new(),
                work: Profile::default(),
                downtime: Profile::default(),
                slowness: Profile::default(),
                busy_ns: 0.0,
                service_count: 0,
                reading: (SimTime::ZERO, 0.0),
            });
            queues.len() as u32 - 1
        }) as usize
    }

    /// Adds one unit's work during `span`.
    pub(in crate::swarm) fn add_work(&mut self, of: Metered, span: Range<SimTime>) {
        let index = self.index((of, Class::default()));
        self.add_service(index, span, SimDuration::ZERO, 1.0);
    }

    /// When an amount counts that a caller gets `now`. If the load varies, it belongs to the period in which it was asked for.
    pub(in crate::swarm) fn counted_at(&self, asked_at: SimTime, now: SimTime) -> SimTime {
        if self.axis.has_periods() { asked_at } else { now }
    }

    /// Adds an amount that is used at once.
    pub(in crate::swarm) fn add_amount(&mut self, of: Metered, now: SimTime, amount: f64) {
        let index = self.index((of, Class::default()));
        self.axis.add_at(&mut self.queues[index].work, now, amount);
        self.queues[index].service_count += u64::from(self.window.contains(now));
    }

    /// Adds what a counter has gained since its last reading. `total` covers only the window.
    pub(in crate::swarm) fn read_total(&mut self, of: Metered, now: SimTime, total: f64) {
        let (now, index) = (now.min(self.window.closes_at()), self.index((of, Class::default())));
        let (read_at, last) = self.queues[index].reading;
        let elapsed_ns = self.window.overlap_ns(read_at, now);
        if elapsed_ns > 0 && total > last {
            self.read_rate(index, now, (total - last) / elapsed_ns as f64);
            self.queues[index].reading.1 = total;
        }
    }

    /// Adds a level that has held since its last reading.
    pub(in crate::swarm) fn read_level(&mut self, of: Metered, now: SimTime, level: f64) {
        let index = self.index((of, Class::default()));
        self.read_rate(index, now, level);
    }

    fn read_rate(&mut self, index: usize, now: SimTime, rate: f64) {
        let queue = &mut self.queues[index];
        self.axis.add(&mut queue.work, std::mem::replace(&mut queue.reading.0, now)..now, rate);
        queue.service_count += u64::from(self.window.contains(now));
    }

    /// Records how long the next step of `agent` has waited in the plane.
    pub(in crate::swarm) fn note_assigned(&mut self, agent: AgentId, wait: SimDuration) {
        self.waits.get_mut(agent.index()).into_iter().for_each(|waits| waits[0] = wait);
    }

    /// Records that `agent` starts a step, which has waited at its model slot for `wait`.
    pub(in crate::swarm) fn note_started(&mut self, agent: AgentId, wait: SimDuration) {
        self.waits
            .get_mut(agent.index())
            .into_iter()
            .for_each(|waits| *waits = [SimDuration::ZERO, waits[0] + wait]);
    }

    /// Records that an outage of `unit_count` units at a station begins or ends.
    pub(in crate::swarm) fn note_outage(
        &mut self,
        now: SimTime,
        station: StationId,
        unit_count: u32,
        begins: bool,
    ) {
        let (count, since) = self.outages.entry(station).or_insert((0, now));
        *count = if begins { *count + 1 } else { *count - 1 };
        if *count == 0 {
            if let Some(queue) = self.queues.get_mut(self.of_stations[station.index()] as usize) {
                self.axis.add(&mut queue.downtime, *since..now, unit_count.into());
            }
            self.outages.remove(&station);
        }
    }

    /// Records the new speed of a station. A model server defines its own utilization.
    pub(in crate::swarm) fn note_speed(
        &mut self,
        now: SimTime,
        station: StationId,
        unit_count: u32,
        speed: f64,
    ) {
        let queue = self.queues.get_mut(self.of_stations[station.index()] as usize);
        let Some(queue) = queue.filter(|queue| !matches!(queue.of, Metered::Server(_))) else { return };
        let changes = self.speeds.entry(station).or_insert_with(|| vec![(SimTime::ZERO, 1.0)]);
        let (since, last) = changes[changes.len() - 1];
        self.axis.add(&mut queue.slowness, since..now, (1.0 - last) * f64::from(unit_count));
        changes.push((now, speed));
    }

    /// Adds a service at a station, in one piece for each speed that the station had. Returns how far the service then
    /// lags behind one that had neither waited nor been slowed.
    pub(in crate::swarm) fn add_service_at(
        &mut self,
        station: StationId,
        mut span: Range<SimTime>,
        mut lag: SimDuration,
    ) -> SimDuration {
        let index = self.of_stations[station.index()] as usize;
        let Some(changes) = self.speeds.get(&station) else {
            self.add_service(index, span, lag, 1.0);
            return lag;
        };
        for change in changes.partition_point(|(at, _)| *at <= span.start) - 1..changes.len() {
            let changes = &self.speeds[&station];
            let (until, speed) = (changes.get(change + 1).map_or(span.end, |next| next.0), changes[change].1);
            if span.start < until {
                self.add_service(index, span.start..until, lag, speed);
                lag += (until - span.start).scaled((1.0 - speed).max(0.0));
            }
            span.start = until;
        }
        lag
    }

    fn add_service(&mut self, index: usize, span: Range<SimTime>, wait: SimDuration, speed: f64) {
        let Some(queue) = self.queues.get_mut(index) else { return };
        let end = if speed == 1.0 { span.end } else { span.start + (span.end - span.start).scaled(speed) };
        let [from, until] =
            [span.start, end].map(|at| SimTime::from_ns(at.as_ns().saturating_sub(wait.as_ns())));
        self.axis.add(&mut queue.work, from..until, 1.0);
        queue.busy_ns += self.window.overlap_ns(span.start, span.end) as f64;
        queue.service_count += u64::from(self.window.contains(span.end));
    }
}

impl<P: Ports> Engine<P> {
    /// Measures the service of `job` up to now, if the run has a meter. Call this before the job is resumed.
    #[inline(always)]
    pub(in crate::swarm) fn meter_service(&mut self, station: StationId, job: JobId) {
        if self.meter.is_some() {
            self.add_service_to_meter(station, job);
        }
    }

    #[inline(never)]
    fn add_service_to_meter(&mut self, station: StationId, job: JobId) {
        if self.has_partial_core(station) {
            return;
        }
        let (now, visit, meter) = (self.now(), self.stations.jobs.get(job).visit, self.meter.present());
        let (agent, span) = (station.index() / 2, visit.began_at..now);
        if agent < meter.waits.len() && !station.0.is_multiple_of(2) {
            meter.waits[agent][1] = meter.add_service_at(station, span, meter.waits[agent][1]);
        } else {
            meter.add_service_at(station, span, visit.wait());
        }
    }

    /// Measures the services and the outages that have not ended, and takes the meter.
    pub(in crate::swarm) fn close_meter(&mut self) -> Option<Meter> {
        let outages = self.meter.get()?.outages.clone();
        for slot in 0..self.stations.jobs.slot_count() {
            let job = self
                .stations
                .jobs
                .at(slot)
                .filter(|(_, job)| job.stage.is_at_station() && job.visit.is_in_service());
            if let Some((id, job)) = job.filter(|(_, job)| !self.stations.is_shared(job.station())) {
                self.add_service_to_meter(job.station(), id);
            }
        }
        let mut meter = *self.meter.take()?;
        for (station, (count, _)) in outages {
            (0..count).for_each(|_| {
                meter.note_outage(meter.window.closes_at(), station, self.stations.staff(station), false);
            });
        }
        for station in Vec::from_iter(meter.speeds.keys().copied()) {
            meter.note_speed(SimTime::MAX, station, self.stations.staff(station), 1.0);
        }
        Some(meter)
    }
}
