//! The CPU that a design needs, in fractions of a core.

use crate::basis::dimension::Dimension;

/// The margin of error of a trial can raise a size above what the utilization law asks for, by up to this factor.
const MARGIN_FACTOR: f64 = 1.05;

/// The most utilized of several shards or hosts varies by about this fraction with the seed and the load.
const IMBALANCE_ERROR_RATIO: f64 = 0.05;

/// The cores of a design, if each size could be any fraction.
#[derive(Clone, Copy, Debug, Default)]
pub struct CpuNeed {
    /// The cores.
    pub cores: f64,
    /// How far the rounding that remains, and a chance imbalance, can put that off.
    pub(super) error_cores: f64,
}

impl CpuNeed {
    /// Replaces the whole `size` of a dimension, each unit of which has `unit_core_count` cores.
    pub(super) fn undo_rounding(&mut self, dimension: &Dimension, size: f64, unit_core_count: f64) {
        let by_utilization = dimension.demand / dimension.level.min(1.0);
        if unit_core_count > 1.0 {
            self.error_cores += IMBALANCE_ERROR_RATIO * unit_core_count * by_utilization;
        }
        if MARGIN_FACTOR * by_utilization >= size - 1.0 {
            self.cores -= unit_core_count * (size - by_utilization).max(0.0);
        } else {
            // Another requirement, such as a latency, needs a size between this one and the next lower.
            self.cores -= unit_core_count / 2.0;
            self.error_cores += unit_core_count / 2.0;
        }
    }

    /// The need for `factor` times the work.
    pub(super) fn scaled(self, factor: f64) -> CpuNeed {
        CpuNeed { cores: factor * self.cores.max(0.0), error_cores: factor * self.error_cores }
    }
}
