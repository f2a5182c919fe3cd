//! The event loop. All code under it is the hot path.
//!
//! The loop takes the next event, passes it to the subsystem that it belongs to, and notifies the planes.

pub(crate) mod closing;
mod digest;
mod dispatch;
mod prefetch;
mod stall;

use ceiling_core::kernel::{Digest, SimTime};

use self::closing::Remains;
use self::stall::StallDetector;
use super::Fabric;
use crate::swarm::runtime::accounting::trace_log::{self, TraceLog, TraceOrder};
use crate::swarm::{BooksError, Coordination, Event, Learning, Ports, Recorder, StationId, WorkloadError};

/// A simulation in progress.
pub struct Run<C, L, P: Ports> {
    coordination: C,
    learning: L,
    fabric: Fabric<P>,
    digest: Digest,
    /// The run lasts at least until this instant, which is the end of the window or later.
    lasts_until: SimTime,
    /// The steps that agents have finished.
    decided_count: u64,
}

/// Why a run has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// All work that is measured has ended.
    Finished,
    /// The run has exceeded its budget of events or of messages in flight.
    OverBudget,
    /// Work is left that can never finish.
    Stuck,
}

impl<C: Coordination, L: Learning, P: Ports> Run<C, L, P> {
    /// Schedules the first events and starts the planes.
    pub fn new(mut coordination: C, mut learning: L, mut fabric: Fabric<P>) -> Self {
        assert!(
            !P::IS_PLAIN || fabric.features.fit_plain_loop(),
            "the plain loop lacks a feature of this run"
        );
        let Fabric { engine, arrivals, faults, decisions, .. } = &mut fabric;
        let window = engine.settings.window;
        engine.calendar.schedule(window.opens_at(), Event::WindowOpened);
        engine.calendar.schedule(window.closes_at(), Event::WindowClosed);
        arrivals.start(engine);
        if let Some(faults) = faults.get_mut() {
            faults.schedule_all(engine, decisions.calls.get().map(|calls| calls.provider().station()));
        }
        // The learning plane starts first, because a coordinator has to know whether it has an archive.
        learning.start(&mut fabric);
        coordination.start(&mut fabric);
        let lasts_until = window.closes_at();
        Run { coordination, learning, fabric, digest: Digest::default(), lasts_until, decided_count: 0 }
    }

    /// Continues the run until `instant` even if all measured work ends earlier.
    pub fn go_on_until(&mut self, instant: SimTime) {
        self.lasts_until = instant;
    }

    /// Runs until the window has closed and the work that was released in it has ended.
    ///
    /// # Errors
    /// If the workload could not be read.
    pub fn finish(&mut self) -> Result<End, WorkloadError> {
        let end = loop {
            match self.advance(self.lasts_until) {
                Some((at, event)) if !self.is_over(at, event) => (),
                _ => break End::Finished,
            }
            if self.is_over_budget() {
                break End::OverBudget;
            }
        };
        self.unless_workload_failed(end)
    }

    /// Runs until all work has ended and no more arrives.
    ///
    /// # Errors
    /// If the workload could not be read.
    pub fn finish_all(&mut self) -> Result<End, WorkloadError> {
        let mut stall = StallDetector::default();
        while self.fabric.arrivals.has_next() || self.fabric.engine.counters.in_progress_count() > 0 {
            let has_run_dry = self.step().is_none_or(|(_, event)| event == Event::WindowClosed);
            if self.is_over_budget() {
                return self.unless_workload_failed(End::OverBudget);
            }
            let progress_count = self.decided_count + self.fabric.engine.counters.ended_count();
            if has_run_dry || stall.is_stuck(progress_count, &self.fabric) {
                return self.unless_workload_failed(End::Stuck);
            }
        }
        self.unless_workload_failed(End::Finished)
    }

    /// Handles one event and returns it with its time.
    pub fn step(&mut self) -> Option<(SimTime, Event)> {
        self.advance(SimTime::ZERO)
    }

    /// Whether the run has exceeded its budget of events or of messages in flight.
    #[inline]
    pub fn is_over_budget(&self) -> bool {
        let engine = &self.fabric.engine;
        let budget = &engine.settings.budget;
        engine.counters.counts().events > budget.events
            || engine.plant.jobs.count().max(engine.tasks.count()) > budget.in_flight
    }

    /// The current simulated time.
    pub fn now(&self) -> SimTime {
        self.fabric.now()
    }

    /// The hash of all events so far.
    pub fn digest(&self) -> u64 {
        self.digest.value()
    }

    /// The name of a station in tables.
    pub fn station_name(&self, station: StationId) -> String {
        self.fabric.engine.plant.name(station)
    }

    /// Writes a trace log from now on.
    pub fn start_trace(&mut self, order: TraceOrder) {
        self.fabric.engine.latency.start_trace(order);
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
    pub fn close(self) -> Result<Remains<P::Recorder>, BooksError> {
        closing::close(self.fabric)
    }

    /// Handles events up to the first at or after `until`, or until the budget is spent. Returns the last one.
    #[inline(never)]
    fn advance(&mut self, until: SimTime) -> Option<(SimTime, Event)> {
        loop {
            let (at, event) = self.handle_next()?;
            if at >= until || self.is_over_budget() {
                return Some((at, event));
            }
        }
    }

    #[inline(always)]
    fn handle_next(&mut self) -> Option<(SimTime, Event)> {
        let (at, event) = prefetch::next_event(&mut self.fabric.engine, &self.fabric.messaging)?;
        let engine = &mut self.fabric.engine;
        if at > engine.settings.drain_until {
            return None;
        }
        self.digest.absorb_pair(at.as_ns(), digest::word_of(engine, &event));
        engine.counters.count_event();
        engine.recorder.on_event(at, &event);
        if engine.latency.is_traced() {
            trace_log::log_event(engine, &event);
        }
        if !self.is_of_withdrawn_job(&event) {
            self.handle(event);
        }
        if !self.fabric.engine.pending.is_empty() {
            self.handle_pending();
        }
        Some((at, event))
    }

    /// Whether an event refers to the former slot of a withdrawn job. If so, this frees the slot.
    #[inline]
    fn is_of_withdrawn_job(&mut self, event: &Event) -> bool {
        let jobs = &mut self.fabric.engine.plant.jobs;
        jobs.has_void()
            && match *event {
                Event::Served { job, .. } | Event::Arrived { job } | Event::Resent { job } => {
                    jobs.free_void(job)
                }
                _ => false,
            }
    }

    fn is_over(&self, at: SimTime, event: Event) -> bool {
        let engine = &self.fabric.engine;
        let closes_at = engine.settings.window.closes_at();
        let is_closed = at > closes_at || (at == closes_at && event == Event::WindowClosed);
        is_closed && at >= self.lasts_until && engine.counters.measured_in_progress() == 0
    }

    fn unless_workload_failed(&self, end: End) -> Result<End, WorkloadError> {
        self.fabric.arrivals.error().cloned().map_or(Ok(end), Err)
    }
}
