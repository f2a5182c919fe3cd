//! A CPU time as a function of the load, from measurements at a few loads.

use ceiling_core::metrics::{ResourceKind, ResourceLoad};

use crate::file::cpu::Beyond;

/// The measurements of one key in one topology.
#[derive(Clone, Debug, PartialEq)]
pub struct CostCurve {
    /// The key, as the scenario names it.
    pub key: String,
    /// Whether a load is an arrival rate per second. Otherwise it is a number of agents.
    pub is_by_rate: bool,
    /// Each load with its CPU time in seconds, in ascending order of load. There is at least one.
    pub points: Vec<(f64, f64)>,
    pub(crate) beyond: Beyond,
    /// The kind of station that spends this time.
    pub(crate) spent_at: ResourceKind,
}

impl CostCurve {
    /// The lowest and the highest measured load.
    pub fn loads(&self) -> (f64, f64) {
        (self.points[0].0, self.points[self.points.len() - 1].0)
    }

    /// The CPU time in seconds that is simulated at `load`.
    pub fn cpu_s(&self, load: f64) -> f64 {
        self.ends_s(load)[0]
    }

    /// The simulated CPU time at `load`, and the other end of its range. Between the measurements, both follow a power
    /// law through the two nearest. Beyond them, the time may stay as it is, or follow the trend of the nearest two or
    /// of all.
    pub fn ends_s(&self, load: f64) -> [f64; 2] {
        let (points, last) = (&self.points, self.points.len() - 1);
        let along = |from: usize, to: usize| {
            let ((load_from, cpu_from), (load_to, cpu_to)) = (points[from], points[to]);
            let exponent = libm::log(cpu_to / cpu_from) / libm::log(load_to / load_from);
            if from == to { cpu_from } else { cpu_from * libm::pow(load / load_from, exponent) }
        };
        let (nearest, next, farthest) = match points.partition_point(|(measured, _)| *measured <= load) {
            0 => (0, last.min(1), last),
            above if above > last => (last, last.saturating_sub(1), 0),
            above => return [along(above - 1, above); 2],
        };
        let all = [nearest, next, farthest].map(|other| along(nearest, other));
        let (lower, higher) = (all.into_iter().fold(f64::MAX, f64::min), all.into_iter().fold(0.0, f64::max));
        if self.beyond == Beyond::Cautious { [higher, lower] } else { [lower, higher] }
    }

    /// Whether this time adds to the utilization of `resource`.
    pub(crate) fn affects(&self, resource: &ResourceLoad, runs_servers_on_hosts: bool) -> bool {
        (self.spent_at == resource.kind && !resource.is_database())
            || (resource.is_host() && runs_servers_on_hosts)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn curve(points: &[(f64, f64)]) -> CostCurve {
        let (beyond, spent_at) = (Beyond::Cautious, ResourceKind::Coordinator);
        CostCurve { key: String::new(), is_by_rate: false, points: points.to_vec(), beyond, spent_at }
    }

    fn assert_near(values: [f64; 2], expected: [f64; 2]) {
        assert!(
            values.iter().zip(expected).all(|(one, other)| (one / other - 1.0).abs() < 1e-3),
            "{values:?}"
        );
    }

    #[test]
    fn a_falling_cost_is_interpolated_and_becomes_a_range_beyond_its_loads() {
        let falling = curve(&[(10.0, 8.0), (160.0, 2.0)]);
        assert_near(falling.ends_s(40.0), [4.0, 4.0]);
        assert_near(falling.ends_s(160.0), [2.0, 2.0]);
        assert_near(falling.ends_s(640.0), [2.0, 1.0]);
        assert_near(falling.ends_s(2.5), [16.0, 8.0]);
        assert_near(CostCurve { beyond: Beyond::Optimistic, ..falling }.ends_s(640.0), [1.0, 2.0]);
    }

    #[test]
    fn a_cost_that_rises_at_the_end_is_simulated_as_rising() {
        assert_near(curve(&[(1.0, 2.0), (10.0, 1.0), (100.0, 2.0)]).ends_s(1_000.0), [4.0, 2.0]);
        assert_near(curve(&[(10.0, 3.0)]).ends_s(1_000.0), [3.0, 3.0]);
    }
}
