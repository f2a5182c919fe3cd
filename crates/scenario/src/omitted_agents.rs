//! The agents that a run gets if they come as needed.

use ceiling_model::swarm::{Assignment, FaultConfig, FaultSchedule};
use ceiling_model::workload::ArrivalPlan;

use crate::{Scenario, Topology};

/// A run starts with this multiple of the agents that are busy on average, and a few more.
const SPARE_FACTOR: f64 = 2.0;
const SPARE_COUNT: f64 = 20.0;

/// The multiple for a topology that may give work to a busy agent, so that this is rare.
pub(crate) const EARLY_BINDING_SPARE_FACTOR: f64 = 100.0;

/// The most agents that a run is given.
pub const SPARE_COUNT_MAX: u32 = 1_000_000;

impl Scenario {
    /// The workflows in progress at the peak of open arrivals, if nothing waits.
    pub fn unqueued_count(&self) -> f64 {
        let workload = &self.workload;
        let peak_hz = workload.arrivals.rate_hz(1).unwrap_or(0.0) * self.peak_load().unwrap_or(1.0);
        let at_once = match workload.arrivals {
            ArrivalPlan::Bursts { count, .. } => count,
            _ => workload.backlog.map_or(0, |backlog| backlog.job_count),
        };
        peak_hz * self.unqueued_latency_s() + f64::from(at_once)
    }

    /// The agents with which a run first tries whether no request waits for one.
    pub fn first_spare_count(&self, topology: &Topology) -> u32 {
        let factor = if topology.binds_early() { EARLY_BINDING_SPARE_FACTOR } else { SPARE_FACTOR };
        let lasts_s = |fault: &FaultConfig| match &fault.schedule {
            FaultSchedule::Once { duration: Some(duration), .. } => duration.mean(),
            _ => 0.0,
        };
        let outage_s = self.passing_outages().map(lasts_s).fold(0.0, f64::max);
        let waiting_count = outage_s * self.workload.arrivals.rate_hz(1).unwrap_or(0.0);
        ((factor * self.unqueued_count() + SPARE_FACTOR * waiting_count + SPARE_COUNT) as u32)
            .min(SPARE_COUNT_MAX)
    }
}
