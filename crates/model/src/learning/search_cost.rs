//! The CPU time to search stored outcomes, by their number.

use ceiling_core::kernel::SimDuration;

/// The CPU time to query a vector index of the measured size (pgvector HNSW).
pub(super) const VECTOR_QUERY: SimDuration = SimDuration::from_us(800);

/// The fraction of that time that each doubling of the size adds.
pub(super) const VECTOR_GROWTH_RATIO: f64 = 0.05;

/// log₂ of the size at which vector indexes were measured: 262,144.
const MEASURED_SIZE_LOG2: f64 = 18.0;

/// Scales a `demand` at the measured size to `outcome_count` outcomes.
#[inline]
pub(super) fn at_size(demand: SimDuration, growth_ratio: f64, outcome_count: usize) -> SimDuration {
    if growth_ratio == 0.0 {
        return demand;
    }
    let doublings = libm::log2(1.0 + outcome_count as f64) - MEASURED_SIZE_LOG2;
    demand.scaled((1.0 + growth_ratio * doublings).max(0.0))
}
