//! The error that a limit adds to its capacity, apart from the sampling error of the requests.

use super::{Evidence, Limit, Supply, thresholds};

impl Limit {
    /// `sampled_hz` is the rate of a sampled recording. Its waits cannot be removed, so they may count as work.
    pub(crate) fn error_ratio(&self, sampled_hz: Option<f64>) -> f64 {
        let of_size = match (self.evidence, self.supply) {
            // Work was counted at this size.
            (Evidence::Given | Evidence::Assumed | Evidence::Suspected, _)
            | (Evidence::Plateau | Evidence::Backlog | Evidence::Rejections, Supply::Slots(_)) => 0.0,
            // The next size fits about as well, and few observations fit many.
            (_, supply) => (1.0 / supply.amount()).max(1.0 / (self.count as f64).sqrt()),
        };
        let of_waits = match (sampled_hz, self.supply) {
            (Some(rate_hz), Supply::Slots(count)) => wait_ratio(rate_hz * self.mean_demand_s(), count.into()),
            _ => 0.0,
        };
        // A larger error would have failed the replay.
        libm::hypot(of_size.min(thresholds::REPRODUCED_ERROR_MAX), of_waits)
    }
}

/// The wait in M/M/c as a fraction of the service time, up to 1 (Sakasegawa, 1977).
fn wait_ratio(utilization: f64, slot_count: f64) -> f64 {
    let ratio =
        libm::pow(utilization, (2.0 * (slot_count + 1.0)).sqrt() - 1.0) / (slot_count * (1.0 - utilization));
    if utilization < 1.0 { ratio.min(1.0) } else { 1.0 }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::Subject;

    #[test]
    fn an_inferred_size_and_a_sampled_queue_are_uncertain_but_a_counted_size_is_not() {
        let limit = |count, evidence| Limit {
            demands: vec![0.1],
            ..Limit::new(Subject::Spans(Vec::new()), Supply::Slots(count), evidence, 10_000)
        };
        assert_eq!(limit(20, Evidence::Plateau).error_ratio(None), 0.0);
        assert_eq!(limit(20, Evidence::Queue).error_ratio(None), 0.05);
        // At a utilization of 20 %, the wait in M/M/1 is a quarter of the service time.
        assert!((limit(1, Evidence::Given).error_ratio(Some(2.0)) - 0.25).abs() < 1e-6);
    }
}
