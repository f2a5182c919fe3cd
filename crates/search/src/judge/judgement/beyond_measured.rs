//! A load that lies outside those at which a CPU time was measured.

use ceiling_experiment::run::QueueLoad;
use ceiling_scenario::CostCurve;

use crate::judge::Sample;

/// A load within this factor of a measured one counts as measured.
const TOLERANCE_FACTOR: f64 = 1.02;

/// A load outside the measurements of a time that the bottleneck spends.
#[derive(Clone, Debug)]
pub struct BeyondMeasured {
    /// The measurements.
    pub curve: CostCurve,
    /// The load, in the unit of the curve.
    pub load: f64,
}

impl BeyondMeasured {
    /// Returns `None` if all times that `bottleneck` spends were measured around the load of `sample`.
    pub(super) fn at(sample: Sample<'_>, bottleneck: &QueueLoad) -> Option<Self> {
        let scenario = sample.scenario;
        let curves =
            scenario.measured().curves_at(&scenario.topologies[sample.topology], &bottleneck.resource);
        curves.into_iter().find_map(|curve| {
            let (load, (lowest, highest)) =
                (scenario.measured().load_on(&curve, sample.agent_count), curve.loads());
            let is_outside = load > highest * TOLERANCE_FACTOR || load < lowest / TOLERANCE_FACTOR;
            is_outside.then_some(BeyondMeasured { curve, load })
        })
    }
}
