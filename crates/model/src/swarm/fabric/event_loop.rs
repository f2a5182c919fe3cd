//! The event loop. All code under it is the hot path.
//!
//! The loop takes the next event, passes it to the subsystem that it belongs to, and notifies the planes.

mod digest;
mod dispatch;
pub(crate) mod drain;
mod ends;
mod fault;
pub(crate) mod gauges;
mod handlers;
mod inbox;
mod machines;
mod prefetch;
mod relays;
mod stall;
mod starts;
mod takeover;
pub(crate) mod totals;

use ceiling_core::kernel::{Digest, SimDuration, SimTime};
use ceiling_core::metrics::RunCounts;

use self::drain::NeedsLoad;
use self::gauges::Gauges;
use self::inbox::InboxEvent;
use self::stall::StallDetector;
use self::starts::Held;
use self::totals::RunTotals;
use super::Fabric;
use crate::swarm::duties::Pooling;
use crate::swarm::phases::Phases;
use crate::swarm::runtime::accounting::trace_log;
use crate::swarm::runtime::accounting::trace_log::{TraceLog, TraceOrder};
use crate::swarm::runtime::bodies::BodyRunner;
use crate::swarm::runtime::calls::CallClient;
use crate::swarm::runtime::deadlock;
use crate::swarm::runtime::engine::Optional;
use crate::swarm::runtime::meter::Meter;
use crate::swarm::runtime::meter::layout::Division;
use crate::swarm::runtime::meter::time_axis::TimeAxis;
use crate::swarm::{
    ConservationError, Coordination, Event, Learning, Ports, Recorder, StationId, WorkloadError,
};

/// A simulation in progress.
pub struct Run<C, L, P: Ports> {
    coordination: C,
    learning: L,
    fabric: Fabric<P>,
    digest: Digest,
    /// The run continues at least until this instant, which is the end of the window or later.
    earliest_end: SimTime,
    /// The latest event at or after the time to which the loop was to advance.
    last_event: Event,
    /// The number of steps that agents have finished.
    finished_step_count: u64,
    /// Set while the run has yet to decide whether its drain needs arrivals.
    needs_load: Option<NeedsLoad<P::Recorder>>,
    /// Whether new workflows arrive.
    has_arrivals: bool,
    /// The subagents that a network partition separates from their parents, under a plane without messages.
    held: Vec<Held>,
}

/// Why a run has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// All measured work has ended.
    Finished,
    /// The run has exceeded its budget of events or of messages in flight.
    OverBudget,
    /// Work is left that can never finish.
    Stuck,
}

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Schedules the first events and starts the planes.
    pub fn new(mut coordination: C, mut learning: L, mut fabric: Fabric<P>) -> Self {
        schedule_first_events(&mut fabric);
        // The learning plane starts first, because a coordinator has to know whether it has an archive.
        learning.start(&mut fabric);
        coordination.start(&mut fabric);
        let earliest_end = fabric.engine.settings.window.closes_at();
        let mut run = Run {
            coordination,
            learning,
            fabric,
            digest: Digest::default(),
            earliest_end,
            last_event: Event::WindowOpened,
            finished_step_count: 0,
            needs_load: None,
            has_arrivals: true,
            held: Vec::new(),
        };
        run.start_pools();
        run.connect_all();
        run
    }

    /// Continues the run until `instant` even if all measured work ends earlier.
    pub fn extend_until(&mut self, instant: SimTime) {
        self.earliest_end = instant;
    }

    /// Runs until the window has closed and all work that arrived in it has ended.
    ///
    /// # Errors
    /// If the workload could not be read.
    pub fn finish(&mut self) -> Result<End, WorkloadError> {
        let end = loop {
            match self.advance(self.earliest_end) {
                Some(at) if !self.is_over(at, self.last_event) => (),
                _ => break End::Finished,
            }
            if self.is_over_budget() {
                break End::OverBudget;
            }
            self.begin_drain();
        };
        self.unless_workload_failed(end)
    }

    /// Runs until all work has ended and no more arrives.
    ///
    /// # Errors
    /// If the workload could not be read.
    pub fn finish_all(&mut self) -> Result<End, WorkloadError> {
        let mut stall = StallDetector::default();
        while self.has_work() {
            let is_out_of_events = self.step().is_none_or(|(_, event)| event == Event::WindowClosed);
            if self.is_over_budget() {
                return self.unless_workload_failed(End::OverBudget);
            }
            let progress_count = self.finished_step_count
                + self.fabric.engine.counters.ended_count()
                + self.fabric.executor.bodies.get().map_or(0, BodyRunner::progress_count);
            if is_out_of_events || stall.is_stuck(progress_count, &self.fabric) {
                return self.unless_workload_failed(End::Stuck);
            }
        }
        self.unless_workload_failed(End::Finished)
    }

    /// Handles one event and returns it with its time.
    pub fn step(&mut self) -> Option<(SimTime, Event)> {
        self.advance(SimTime::ZERO).map(|at| (at, self.last_event))
    }

    /// Handles events up to the first at or after `until`. Returns the counts so far, or `None` if the run has ended.
    pub fn run_until(&mut self, until: SimTime) -> Option<RunCounts> {
        self.advance(until)?;
        let counters = &self.fabric.engine.counters;
        Some(RunCounts { in_progress: counters.in_progress_count(), ..*counters.counts() })
    }

    /// Whether the run has exceeded its budget of events or of messages in flight.
    #[inline]
    pub fn is_over_budget(&self) -> bool {
        let engine = &self.fabric.engine;
        let budget = &engine.settings.budget;
        engine.counters.counts().events > budget.events
            || engine.stations.jobs.count().max(engine.tasks.count()) > budget.in_flight
    }

    /// The current simulated time.
    pub fn now(&self) -> SimTime {
        self.fabric.now()
    }

    /// What the stations and stores have accumulated within the window so far.
    pub fn gauges(&self) -> Gauges {
        Gauges::of(&self.fabric.engine)
    }

    /// The hash of all events so far.
    pub fn digest(&self) -> u64 {
        self.digest.value()
    }

    /// The name of a station in reports.
    pub fn station_name(&self, station: StationId) -> String {
        self.fabric.engine.stations.name(station)
    }

    /// Writes a trace log from now on.
    pub fn start_trace(&mut self, order: TraceOrder) {
        self.fabric.engine.simple_inbox_count = 0;
        self.fabric.engine.latency.start_trace(order);
    }

    /// Measures the work that is offered to each queue from now on. Returns the periods for latencies, which
    /// include those of recurring faults. Periods of faults that are shorter than `judged_min` are pooled. `batch_kinds` has
    /// a bit for each kind of work whose batch is a period while it runs.
    pub fn start_meter(
        &mut self,
        phases: &Phases,
        batch_kinds: u64,
        binds_early: bool,
        judged_min: SimDuration,
    ) -> TimeAxis {
        let Fabric { engine, faults, teams, .. } = &mut self.fabric;
        let division = Division {
            teams,
            pool_of: &|agent| self.coordination.duties().pool_of_agent(agent),
            binds_early,
        };
        let meter = Meter::new(engine, faults.get(), division, phases, judged_min).with_batches(batch_kinds);
        let spans = faults.get().map_or_else(Vec::new, |faults| faults.spans(engine, true));
        let axis = TimeAxis::new(engine.settings.window, phases, &spans, judged_min);
        engine.simple_inbox_count = 0;
        engine.meter = Optional::new(Some(Box::new(meter)));
        axis
    }

    /// The recorder of the run.
    pub fn recorder(&mut self) -> &mut P::Recorder {
        &mut self.fabric.engine.recorder
    }

    /// Takes the trace log.
    pub fn take_trace(&mut self) -> Option<TraceLog> {
        self.fabric.engine.latency.take_trace()
    }

    /// Ends the run without the conservation checks.
    pub fn into_recorder(self) -> P::Recorder {
        self.fabric.engine.recorder
    }

    /// Ends the run and returns its totals.
    ///
    /// # Errors
    /// If a conservation check fails.
    pub fn close(self) -> Result<RunTotals<P::Recorder>, ConservationError> {
        let (fabric, plane) = (&self.fabric, self.coordination.duties());
        let pools = deadlock::Pools {
            teams: &fabric.teams,
            of_agent: &|agent| plane.pool_of_agent(agent),
            of_task: &|task| plane.pool_of_task(task, fabric),
            running_max: &|role| fabric.engine.pools.get()?.reachable_agent_count(role, fabric.now()),
        };
        let deadlock = deadlock::find(&fabric.engine, &fabric.executor, pools);
        totals::close(self.fabric, deadlock)
    }

    /// Handles events up to the first at or after `until`, or until the budget is spent. Returns the time of the last.
    #[inline(never)]
    fn advance(&mut self, until: SimTime) -> Option<SimTime> {
        loop {
            let (at, event) = prefetch::next_event(&mut self.fabric)?;
            if at > self.fabric.engine.settings.drain_until {
                return None;
            }
            if at >= until {
                self.last_event = event;
            }
            let at = match InboxEvent::of(&self.fabric.engine, &event) {
                Some(event) => self.handle_inbox_events(event, until),
                None => {
                    self.handle_event(at, event);
                    at
                }
            };
            if at >= until || self.is_over_budget() {
                return Some(at);
            }
        }
    }

    #[inline(always)]
    fn handle_event(&mut self, at: SimTime, event: Event) {
        let engine = &mut self.fabric.engine;
        self.digest.absorb_pair(at.as_ns(), digest::encode_event(engine, &event));
        engine.counters.count_event();
        engine.recorder.on_event(at, &event);
        if engine.latency.is_traced() {
            trace_log::log_event(engine, &event);
        }
        if !self.refers_to_withdrawn_job(&event) {
            self.handle(event);
        }
        if !self.fabric.engine.pending.is_empty::<P>() {
            self.handle_pending();
        }
    }

    /// Whether an event refers to the former slot of a withdrawn job. If so, this frees the slot.
    #[inline]
    fn refers_to_withdrawn_job(&mut self, event: &Event) -> bool {
        let jobs = &mut self.fabric.engine.stations.jobs;
        jobs.has_tombstones()
            && match *event {
                Event::Served { job, .. } | Event::Arrived { job } | Event::Resent { job } => {
                    jobs.free_tombstone(job)
                }
                _ => false,
            }
    }

    /// Whether work is in progress or will arrive. That includes background work and abandoned calls.
    fn has_work(&self) -> bool {
        let Fabric { engine, arrivals, executor, .. } = &self.fabric;
        arrivals.has_next()
            || engine.counters.in_progress_count() > 0
            || executor.bodies.get().is_some_and(BodyRunner::is_busy)
            || executor.calls.get().is_some_and(CallClient::has_orphans)
    }

    fn is_over(&self, at: SimTime, event: Event) -> bool {
        let engine = &self.fabric.engine;
        let closes_at = engine.settings.window.closes_at();
        let is_closed = at > closes_at || (at == closes_at && event == Event::WindowClosed);
        is_closed && at >= self.earliest_end && engine.counters.measured_in_progress() == 0
    }

    fn unless_workload_failed(&self, end: End) -> Result<End, WorkloadError> {
        self.fabric.arrivals.error().cloned().map_or(Ok(end), Err)
    }
}

/// Schedules the events that do not depend on the planes. It is compiled once for all of them.
#[inline(never)]
fn schedule_first_events<P: Ports>(fabric: &mut Fabric<P>) {
    assert!(
        !P::IS_PLAIN || fabric.features.fit_plain_loop(),
        "this run uses a feature that the plain event loop does not support"
    );
    let Fabric { engine, arrivals, faults, .. } = fabric;
    let window = engine.settings.window;
    engine.calendar.schedule(window.opens_at(), Event::WindowOpened);
    engine.calendar.schedule(window.closes_at(), Event::WindowClosed);
    arrivals.start(engine);
    if let Some(faults) = faults.get_mut() {
        faults.schedule_all(engine);
    }
}
