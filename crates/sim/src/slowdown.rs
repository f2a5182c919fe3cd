//! The speed of a queue in a period of faults.

use ceiling_model::swarm::{FaultEffect, FaultSchedule, MeteredQueue};
use ceiling_scenario::Scenario;

/// How slow a queue is in one state of the faults, and for how long.
pub(super) struct Slowdown {
    /// The indices of the active faults.
    pub(super) faults: Vec<u16>,
    /// The fraction of the normal speed.
    pub(super) speed: f64,
    pub(super) lasts_ns: f64,
}

impl Slowdown {
    /// Takes the worst episode of the recurring faults that slow all stations of `queue`.
    pub(super) fn add_recurring(&mut self, scenario: &Scenario, queue: &MeteredQueue) {
        let episode = |index: &u16| {
            let fault = &scenario.faults[usize::from(*index)];
            let (FaultEffect::Slow(speed), FaultSchedule::Repeated { duration, .. }) =
                (&fault.effect, &fault.schedule)
            else {
                return None;
            };
            (*speed < 1.0).then_some((*index, *speed, 1e9 * duration.mean()))
        };
        let worst = queue.faults.iter().filter_map(episode).min_by(|one, other| one.1.total_cmp(&other.1));
        if let Some((index, _, lasts_ns)) = worst {
            self.faults.push(index);
            let own = self.faults.iter().filter(|index| queue.faults.contains(index));
            let speed = |index: &u16| match scenario.faults[usize::from(*index)].effect {
                FaultEffect::Slow(speed) => speed,
                _ => 1.0,
            };
            (self.speed, self.lasts_ns) = (own.map(speed).product(), self.lasts_ns.min(lasts_ns));
        }
    }

    /// The mean speed over a window that is no shorter than one service.
    pub(super) fn speed_over(&self, service_ns: f64) -> f64 {
        1.0 - (1.0 - self.speed) * (self.lasts_ns / service_ns).min(1.0)
    }
}
