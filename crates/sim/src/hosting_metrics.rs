//! Computes the metrics and the utilizations of self-hosted models.

use ceiling_core::metrics::{Figures, MetricKey, ResourceId, ResourceKind, ResourceLoad, ServerLimit};
use ceiling_model::swarm::{CallTotals, Usage};

use super::measurements::Measurements;

impl Measurements<'_, '_> {
    /// Sets the times to first token, and the metrics of the self-hosted models if there are any.
    pub(super) fn hosted_models(&mut self, metrics: &mut Figures) {
        use MetricKey::*;
        if let Some(CallTotals { hosted, first_tokens, .. }) = &mut self.remains.calls {
            let first_tokens = hosted.as_mut().map_or(first_tokens, |totals| &mut totals.first_tokens);
            metrics.set(FirstTokenMean, first_tokens.mean_s());
            metrics.set_distribution(FirstTokenP50, first_tokens);
        }
        let Some(CallTotals { config, servers, hosted: Some(totals), .. }) = &mut self.remains.calls else {
            return;
        };
        let length_s = self.window.length().as_s();
        metrics.set(OutputTokenMean, totals.output_tokens.mean_s());
        metrics.set_distribution(OutputTokenP50, &mut totals.output_tokens);
        metrics.set(OutputRate, totals.output_token_count as f64 / length_s);
        let uses = config.servers.iter().zip(&*servers).filter_map(|(server, totals)| {
            let capacity = f64::from(server.hosting?.fleet.kv_tokens?) * totals.replicas.len() as f64;
            Some(totals.replicas.iter().map(|usage| usage.pinned_token_s).sum::<f64>() / capacity / length_s)
        });
        metrics.set(KvUse, uses.reduce(f64::max).map(|ratio| ratio.min(1.0)));
        let distances = config.servers.iter().zip(&self.remains.stations.model_servers).filter_map(
            |(server, account)| {
                let measured_count =
                    server.hosting?.measured_call_count? * f64::from(server.hosting?.fleet.replica_count);
                Some(account.busy_ns as f64 / 1e9 / length_s / measured_count)
            },
        );
        metrics.set(MeasuredLoad, distances.reduce(f64::max));
        let sum = |count: fn(&Usage) -> u64| {
            servers.iter().flat_map(|one| &one.replicas).map(count).sum::<u64>() as f64
        };
        metrics.set(Preemptions, sum(|usage| usage.preemption_count) / sum(|usage| usage.started_count));
        metrics.set(Evictions, sum(|usage| usage.evicted_tokens) / sum(|usage| usage.started_count));
    }

    /// Returns the utilizations of each self-hosted model, each at the replica where it is highest.
    ///
    /// A replica is busy whenever it has one call, so that time says nothing about its headroom. The utilization of its
    /// compute is the part of the time that grows in proportion to the load.
    pub(super) fn replica_loads(&self) -> Vec<ResourceLoad> {
        let Some(calls) = &self.remains.calls else { return Vec::new() };
        let mut loads = Vec::new();
        for (server, totals) in calls.config.servers.iter().zip(&calls.servers) {
            let Some(hosting) = server.hosting else { continue };
            let amounts = totals.replicas.iter().map(Usage::amounts_s);
            // Replicas that come and go share the load of all that the pool may have.
            let count = f64::from(hosting.fleet.replica_count);
            let add = |all: f64, one: f64| {
                if server.pool.rule.is_some() { all + one / count } else { all.max(one) }
            };
            let highest = amounts
                .fold([0.0_f64; 3], |all, one| std::array::from_fn(|index| add(all[index], one[index])));
            let capacities = [Some(1), hosting.fleet.running_max, hosting.fleet.kv_tokens];
            for ((limit, capacity), amount_s) in
                ServerLimit::OF_REPLICAS.into_iter().zip(capacities).zip(highest)
            {
                let Some(capacity) = capacity else { continue };
                let utilization = (amount_s / f64::from(capacity) / self.window.length().as_s()).min(1.0);
                let id = ResourceId::Server(server.id.clone(), limit);
                let load = ResourceLoad::new(ResourceKind::ProviderCalls, id, utilization);
                loads.push(self.while_served(load, &[&server.id]));
            }
        }
        loads
    }
}
