//! The range of a ceiling that lies outside the loads at which a CPU time was measured.

use ceiling_scenario::internal::{CostCurve, load_at_other_end};

use super::Sample;
use crate::experiment::queues::QueueLoad;

/// A load within this factor of a measured one counts as measured.
const TOLERANCE_FACTOR: f64 = 1.02;

/// A load outside the measurements of a bottleneck's CPU time.
#[derive(Clone, Debug)]
pub struct BeyondMeasured {
    /// The times that the bottleneck spends. The load lies outside the measurements of the first.
    pub curves: Vec<CostCurve>,
    /// The load, in the unit of the curves.
    pub load: f64,
    /// Whether that load is the ceiling.
    pub is_ceiling: bool,
}

impl BeyondMeasured {
    /// Returns `None` if all times that `bottleneck` spends were measured around the load of `agent_count` agents.
    pub(super) fn at(
        sample: Sample<'_>,
        bottleneck: &QueueLoad,
        agent_count: f64,
        is_ceiling: bool,
    ) -> Option<Self> {
        let scenario = sample.scenario;
        let mut curves = scenario.curves_at(&scenario.topologies[sample.topology], &bottleneck.resource);
        let load = scenario.load_on(curves.first()?, libm::round(agent_count) as u32);
        let outside = curves.iter().position(|curve| {
            let (lowest, highest) = curve.loads();
            load > highest * TOLERANCE_FACTOR || load < lowest / TOLERANCE_FACTOR
        })?;
        curves.swap(0, outside);
        Some(BeyondMeasured { curves, load, is_ceiling })
    }

    /// The load that gives the same utilization at the other end of the range of the CPU times, if there is one.
    pub fn other_load(&self) -> Option<f64> {
        load_at_other_end(&self.curves, self.load)
    }
}
