//! The levels at which a utilization changes its meaning.

use ceiling_core::metrics::ResourceLoad;

/// From this utilization upward, a resource is *congested*: it explains long waits, and why the throughput stops growing.
///
/// Work waits nine times as long as it is served (ρ ÷ (1 − ρ) in an M/M/1 queue), and the throughput can grow by at most a
/// ninth.
pub const CONGESTED_RATIO: f64 = ResourceLoad::SATURATION_MIN;

/// From this utilization upward, a search takes a run as *leveling off*: its utilization is no longer proportional to the load,
/// and its latencies reflect overload rather than start-up.
///
/// Closed-loop clients cause that well before saturation. The level exceeds a requirement of 90 % by more than the error of a
/// run, so that a search can still use the runs at such a ceiling.
pub const LEVELING_RATIO: f64 = 0.93;

/// Above this utilization, a resource is as good as never idle.
pub const ALWAYS_BUSY_RATIO: f64 = 0.99;

/// A measured utilization within this distance of 1 may stand for a load on either side of the capacity.
///
/// The work of n random arrivals with exponential service times has the relative standard error √(2 ÷ n), which is this for
/// 5,000 tasks.
const CAPACITY_TOLERANCE: f64 = 0.02;

/// From this utilization upward, a resource is *saturated*. It is hardly ever idle, so a run may show less than the load
/// needs, and more load does not raise the utilization.
pub const SATURATED_RATIO: f64 = 1.0 - CAPACITY_TOLERANCE;

/// Above this load, a resource is *overloaded*: more work arrives than it serves. One that throttles its callers stays below.
pub const OVERLOADED_RATIO: f64 = 1.0 + CAPACITY_TOLERANCE;
