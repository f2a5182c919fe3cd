//! Measures the demand on each resource at the highest load at which the system works normally.

use ceiling_core::metrics::{ResourceKind, ResourceLoad};

use super::{FAILURE_RATIO_MAX, REFERENCE_RATIO_MAX, Survey};
use crate::headroom::Demand;
use crate::outlook;
use crate::point::Point;

impl Survey<'_> {
    pub(super) fn measure_demands(&mut self) {
        let is_usable = |point: &Point| {
            point.is_steady()
                && point.peak_utilization() <= REFERENCE_RATIO_MAX
                && point.failure_ratio() < FAILURE_RATIO_MAX
        };
        // A demand is the work for one request that completes.
        if self.points.iter().all(|point| point.throughput_hz == 0.0) {
            return;
        }
        let first_steady = self.points.iter().position(Point::is_steady).unwrap_or(0);
        self.reference = self.points.iter().rposition(is_usable).unwrap_or(first_steady);
        let (light, reference) = (&self.points[first_steady], &self.points[self.reference]);
        if self.runner.is_closed() {
            let paces = outlook::paces(self.points.iter().filter(|point| is_usable(point)), reference);
            if !paces.is_empty() {
                self.pace.hz_per_load = paces.iter().sum::<f64>() / paces.len() as f64;
            }
        }
        // Every agent has an inbox, which matters only if it is among the busiest resources.
        let matters = |resource: &&ResourceLoad| {
            resource.kind != ResourceKind::Inbox || resource.busy_ratio >= reference.peak_utilization() / 2.0
        };
        let demand_of = if self.runner.is_closed() { Demand::of_clients } else { Demand::of };
        let demand = |resource: &ResourceLoad| demand_of(resource, light, reference, self.pace.hz_per_load);
        let mut demands: Vec<Demand> = reference.resources.iter().filter(matters).map(demand).collect();
        // Some queues form only at a higher load, such as that of consumers with more clients than partitions.
        for point in self.points[self.reference..].iter().filter(|point| point.is_steady()) {
            for resource in point.resources.iter().filter(|one| one.busy_ratio > REFERENCE_RATIO_MAX) {
                if reference.queue(resource).is_none()
                    && demands.iter().all(|one| one.resource.id != resource.id)
                {
                    demands.push(Demand::of(resource, light, point, self.pace.hz_per_load));
                }
            }
        }
        let saturation = |demand: &Demand| demand.saturation.map_or(f64::MAX, |load| load.value);
        demands.sort_by(|one, other| saturation(one).total_cmp(&saturation(other)));
        if let Some((peak, load)) = self.found.peak().zip(self.peak()) {
            demands.retain(|demand| demand.resource.id != peak.cache.id);
            let index =
                demands.partition_point(|demand| !peak.sets_ceiling && saturation(demand) < load.value);
            demands.insert(index, Demand::with_capacity(&peak.cache, load, self.pace.hz_per_load));
        }
        self.demands = demands;
        self.pace.capacity_hz =
            self.capacity().map_or(f64::INFINITY, |load| load.value * self.pace.hz_per_load);
    }
}
