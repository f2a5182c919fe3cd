//! Measures the demand on each resource at the highest load at which the system works normally.

use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_search::judge::{Grounds, allowed_utilization};

use super::{FAILURE_RATIO_MAX, REFERENCE_RATIO_MAX, Survey};
use crate::headroom::Demand;
use crate::outlook;
use crate::point::Point;
use crate::setting::Setting;

/// From this utilization at the ceiling upward, the runs of the search show best which resource saturates first.
const DECIDING_RATIO_MIN: f64 = 0.7;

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
        let first_steady = match self.is_busy_with_polls() {
            true => self.points.iter().rposition(Point::is_steady),
            false => self.points.iter().position(Point::is_steady),
        };
        let first_steady = first_steady.unwrap_or(0);
        self.reference = self.points.iter().rposition(is_usable).unwrap_or(first_steady);
        let (light, reference) = (&self.points[first_steady], &self.points[self.reference]);
        if self.runner.is_closed() {
            let paces = outlook::paces(self.points.iter().filter(|point| is_usable(point)), reference);
            if !paces.is_empty() {
                self.pace.hz_per_load = paces.iter().sum::<f64>() / paces.len() as f64;
            }
        }
        // Every agent has an inbox, which matters only if it is among the busiest resources. A key can raise a host.
        let matters = |resource: &&ResourceLoad| {
            resource.kind != ResourceKind::Inbox
                || resource.is_host()
                || resource.utilization >= reference.peak_utilization() / 2.0
        };
        let demand_of = match self.runner.axis.fixed_hz {
            Some(_) => Demand::of_posts,
            None if self.runner.is_closed() => Demand::of_clients,
            None => Demand::of,
        };
        let demand = |resource: &ResourceLoad| demand_of(resource, light, reference, self.pace.hz_per_load);
        let mut demands: Vec<Demand> = reference.resources.iter().filter(matters).map(demand).collect();
        // Some queues form only at a higher load, such as that of consumers with more clients than partitions.
        for point in self.points[self.reference..].iter().filter(|point| point.is_steady()) {
            for resource in point.resources.iter().filter(|one| one.utilization > REFERENCE_RATIO_MAX) {
                if reference.queue(resource).is_none()
                    && demands.iter().all(|one| one.resource.id != resource.id)
                {
                    demands.push(Demand::of(resource, light, point, self.pace.hz_per_load));
                }
            }
        }
        let saturation = Demand::saturation_or_max;
        demands.sort_by(|one, other| saturation(one).total_cmp(&saturation(other)));
        if let Some((peak, load)) = self.found.peak().zip(self.peak()) {
            demands.retain(|demand| demand.resource.id != peak.cache.id);
            let index =
                demands.partition_point(|demand| !peak.sets_ceiling && saturation(demand) < load.value);
            demands.insert(index, Demand::with_capacity(&peak.cache, load, self.pace.hz_per_load));
        }
        // More agents bring their own arrivals, so theirs only seems to grow while they wait for the bottleneck.
        let scenario = self.runner.scenario();
        if scenario.grows_with_agents()
            && !self.runner.is_closed()
            && !scenario.cascades().has_growing_posts()
        {
            let own = demands.iter_mut().skip(1).filter(|demand| demand.resource.is_of_agents());
            own.for_each(|demand| demand.saturation = None);
            demands.sort_by_key(|demand| demand.saturation.is_none());
        }
        self.demands = demands;
        self.lead_with_bottleneck();
        self.correct_demands();
        self.add_uncertainty_of_limits();
        self.pace.capacity_hz =
            self.capacity().map_or(f64::INFINITY, |load| load.value * self.pace.hz_per_load);
    }

    /// Whether the polls of idle agents nearly saturate a coordinator even at the lightest load. A lighter load is then no
    /// better a reference, and the utilization shows no capacity.
    pub(super) fn is_busy_with_polls(&self) -> bool {
        let busiest = self.points.first().filter(|point| point.is_steady()).and_then(Point::busiest);
        self.runner.has_polling_agents()
            && busiest.is_some_and(|one| {
                one.kind == ResourceKind::Coordinator && one.utilization > REFERENCE_RATIO_MAX
            })
    }

    /// Widens the interval of each saturation by the error that the import states for its limit.
    fn add_uncertainty_of_limits(&mut self) {
        let errors = &self.runner.scenario().origin.written.uncertainty;
        for demand in self.demands.iter_mut().filter(|_| !errors.is_empty()) {
            let key = Setting::of(self.runner, &demand.resource).map(|setting| setting.key.replace('"', ""));
            let error = errors.iter().find(|(own, _)| Some(own.replace('"', "")) == key);
            if let Some((load, (_, ratio))) = demand.saturation.as_mut().zip(error) {
                let factor = 1.0 + libm::hypot(load.upper / load.value - 1.0, ratio.get());
                load.lower = load.lower.min(load.value / factor);
                load.upper = factor * load.value;
            }
        }
    }

    /// Puts the bottleneck of the search first, if it is highly utilized at the ceiling. The projections from a lighter load
    /// miss a demand that grows faster than the load, such as that on a KV cache.
    fn lead_with_bottleneck(&mut self) -> Option<()> {
        let bottleneck =
            self.found.bottleneck.as_ref().filter(|one| one.utilization >= DECIDING_RATIO_MIN)?;
        let ceiling = self.ceiling().filter(|ceiling| ceiling.value > 0.0)?;
        let index = self.demands.iter().position(|demand| demand.resource.id == bottleneck.id)?;
        // Agents that bring their own arrivals have no saturation.
        let projected = self.demands[index].saturation.filter(|_| index > 0)?;
        let load = projected.value.min(ceiling.value / bottleneck.utilization.min(1.0));
        self.demands[..=index].rotate_right(1);
        self.demands[0].saturate_at(load, &self.points[self.reference], self.pace.hz_per_load);
        Some(())
    }

    /// Takes the search's capacity, which follows a rising demand and slowing clients, and its simulated next limit.
    fn correct_demands(&mut self) -> Option<()> {
        let outlook = outlook::of_search(self)?.clone();
        let axis = &self.runner.axis;
        let hz_per_load = self.pace.hz_per_load;
        let reference = &self.points[self.reference];
        let scenario = self.runner.scenario();
        let is_of_load =
            !self.found.is_need && scenario.workload.backlog.is_none() && self.found.peak().is_none();
        // Only the survey follows the batches of a self-hosted model, and only the search measures the period of a fault.
        let is_better = self.demands[0].resource.hosting_server().is_none() || !scenario.faults.is_empty();
        if let Some(capacity) = self.found.capacity().filter(|_| is_of_load && is_better) {
            self.demands[0].saturate_at(axis.of_searched(capacity), reference, hz_per_load);
        }
        // Clients that slow down as their number grows leave the bottleneck idle time beyond its projected saturation.
        let utilization = self.found.bottleneck.as_ref()?.utilization;
        if let Some((ceiling, capacity)) = self.ceiling().zip(self.capacity())
            && self.found.peak().is_none()
            && utilization <= REFERENCE_RATIO_MAX
            && capacity.upper < ceiling.lower
        {
            self.demands[0].saturate_at(ceiling.value / utilization, reference, hz_per_load);
        }
        let next =
            outlook.simulated_limits?.into_iter().next().filter(|next| next.grounds == Grounds::Simulated)?;
        let level = allowed_utilization(self.runner.scenario(), &next.resource);
        let load = next.agent_count.map_or(next.throughput_hz / hz_per_load, |count| axis.of_searched(count))
            / level;
        let index = self.demands.iter().position(|demand| demand.resource.id == next.resource.id)?;
        self.demands[index].saturate_at(load, reference, hz_per_load);
        // That load is one without the bottleneck, which therefore stays first.
        self.demands[1..].sort_by(|one, other| one.saturation_or_max().total_cmp(&other.saturation_or_max()));
        Some(())
    }
}
