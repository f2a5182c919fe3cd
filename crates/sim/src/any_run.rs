//! A run without the types of its planes, so that only the event loop is compiled for each pair of types.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::RunCounts;
use ceiling_model::swarm::{
    ConservationError, Coordination, End, Event, Gauges, Learning, Ports, Run, RunTotals, StationId,
    TimeAxis, TraceLog, TraceOrder, WorkAtClose, WorkloadError,
};
use ceiling_model::workload::Phases;

use super::recorder::StandardRecorder;

/// The methods of [`Run`] that this crate calls.
pub(super) trait AnyRun {
    fn start_trace(&mut self, order: TraceOrder);
    fn start_meter(
        &mut self,
        phases: &Phases,
        batch_kinds: u64,
        binds_early: bool,
        judged_min: SimDuration,
    ) -> TimeAxis;
    fn extend_until(&mut self, instant: SimTime);
    fn allow_drain_without_load(&mut self, needs_load: fn(&StandardRecorder, WorkAtClose) -> bool);
    fn finish(&mut self) -> Result<End, WorkloadError>;
    fn finish_all(&mut self) -> Result<End, WorkloadError>;
    fn step(&mut self) -> Option<(SimTime, Event)>;
    fn run_until(&mut self, until: SimTime) -> Option<RunCounts>;
    fn is_over_budget(&self) -> bool;
    fn now(&self) -> SimTime;
    fn gauges(&self) -> Gauges;
    fn digest(&self) -> u64;
    fn station_name(&self, station: StationId) -> String;
    fn recorder(&mut self) -> &mut StandardRecorder;
    fn take_trace(&mut self) -> Option<TraceLog>;
    fn close(self: Box<Self>) -> Result<RunTotals<StandardRecorder>, ConservationError>;
}

impl<C: Coordination, L: Learning, P: Ports<Recorder = StandardRecorder>> AnyRun for Run<C, L, P> {
    fn start_trace(&mut self, order: TraceOrder) {
        Run::start_trace(self, order);
    }

    fn start_meter(
        &mut self,
        phases: &Phases,
        batch_kinds: u64,
        binds_early: bool,
        judged_min: SimDuration,
    ) -> TimeAxis {
        Run::start_meter(self, phases, batch_kinds, binds_early, judged_min)
    }

    fn extend_until(&mut self, instant: SimTime) {
        Run::extend_until(self, instant);
    }

    fn allow_drain_without_load(&mut self, needs_load: fn(&StandardRecorder, WorkAtClose) -> bool) {
        Run::allow_drain_without_load(self, needs_load);
    }

    fn finish(&mut self) -> Result<End, WorkloadError> {
        Run::finish(self)
    }

    fn finish_all(&mut self) -> Result<End, WorkloadError> {
        Run::finish_all(self)
    }

    fn step(&mut self) -> Option<(SimTime, Event)> {
        Run::step(self)
    }

    fn run_until(&mut self, until: SimTime) -> Option<RunCounts> {
        Run::run_until(self, until)
    }

    fn is_over_budget(&self) -> bool {
        Run::is_over_budget(self)
    }

    fn now(&self) -> SimTime {
        Run::now(self)
    }

    fn gauges(&self) -> Gauges {
        Run::gauges(self)
    }

    fn digest(&self) -> u64 {
        Run::digest(self)
    }

    fn station_name(&self, station: StationId) -> String {
        Run::station_name(self, station)
    }

    fn recorder(&mut self) -> &mut StandardRecorder {
        Run::recorder(self)
    }

    fn take_trace(&mut self) -> Option<TraceLog> {
        Run::take_trace(self)
    }

    fn close(self: Box<Self>) -> Result<RunTotals<StandardRecorder>, ConservationError> {
        Run::close(*self)
    }
}
