//! Computes the CPU time of a run, and divides it among the keys that cause it.
//!
//! The totals of each part are measured. Within a part, the work for each result is its mean times the results, and the
//! rest belongs to the table whose keys state the costs of messages.

use ceiling_core::internal::{CpuDemand, CpuLedger, Payer};
use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_core::stations::StationAccount;
use ceiling_model::internal::Growth;
use ceiling_scenario::internal::TopologyCpu;

use super::measurements::Measurements;

const RESULT: &str = "workload.result.cpu";
const RESULT_GROWTH: &str = "workload.result.cpu_growth";

/// The CPU seconds of a window that one key causes.
type Part = (&'static str, f64);

impl Measurements<'_, '_> {
    /// Sets the CPU time per task: of the coordination, in total, and by its causes.
    pub(super) fn cpu(&self, metrics: &mut Figures) {
        let (scenario, stations) = (self.request.scenario, &self.remains.stations);
        let inboxes_s = stations.inbox_busy_ns.iter().copied().map(u128::from).sum::<u128>() as f64 / 1e9;
        let coordination_s = inboxes_s + busy_s(stations.coordinators.iter().chain(&stations.stores));
        let bodies_ns = self.remains.bodies.map_or(0, |bodies| bodies.cpu_ns);
        let bodies_s = bodies_ns.saturating_sub(self.remains.unspent_cpu_ns) as f64 / 1e9;
        // A model slot uses no CPU while it waits for the provider.
        let processing_s = match stations.model_servers.is_empty() {
            true => stations.model_slots_busy_ns as f64 / 1e9,
            false => busy_s(stations.model_servers.iter()),
        };
        let local_model_s = scenario.mind_cpu_ratio * processing_s;
        let cpu = scenario.cpu_of(self.request.topology).cloned().unwrap_or_default();
        let (database_s, database_growth_s) = self.database_s(&cpu);
        metrics.set(MetricKey::CoordinationCpu, self.per_task(coordination_s));
        metrics.set(
            MetricKey::ClusterCpu,
            self.per_task(coordination_s + bodies_s + local_model_s + database_s),
        );

        let result_s = self.of_results(cpu.result.unwrap_or_default());
        let (at_agents_s, at_hubs_s) = if cpu.is_at_hub { (0.0, result_s) } else { (result_s, 0.0) };
        let of_agents = [
            (RESULT, at_agents_s),
            (RESULT_GROWTH, self.of_earlier_results(cpu.results.growth.agent)),
            ("agent.step_cpu", self.of_results(scenario.costs.step_cpu)),
        ];
        let of_hubs = [(RESULT, at_hubs_s), (RESULT_GROWTH, self.of_earlier_results(cpu.results.growth.hub))];
        let of_database = [("workload.result.database_cpu_growth", database_growth_s)];
        let payers: [(Payer, &[Part], Part); 6] = [
            (Payer::Inboxes, &of_agents, ("agent", inboxes_s)),
            (Payer::Bodies, &[], ("body.do.cpu", bodies_s)),
            (Payer::Coordinators, &of_hubs, ("topology.coordination", busy_s(stations.coordinators.iter()))),
            (Payer::Stores, &[], ("topology.learning", busy_s(stations.stores.iter()))),
            (Payer::Database, &of_database, ("workload.result.database_cpu", database_s)),
            (Payer::LocalModel, &[], ("agent.mind_cpu_ratio", local_model_s)),
        ];
        let demands = payers.into_iter().flat_map(|(payer, stated, total)| {
            divided(stated, total).into_iter().filter_map(move |(key, seconds)| {
                let cpu_s = self.per_task(seconds).filter(|cpu_s| *cpu_s > 0.0)?;
                Some(CpuDemand { payer, key: key.to_owned(), cpu_s })
            })
        });
        metrics.set_cpu(CpuLedger {
            demands: demands.collect(),
            results_per_task: self.per_task(self.result_count()).unwrap_or(0.0),
            has_async_database: self.has_async_database(),
        });
    }

    /// The CPU seconds that the results of the window need in the database, and the part that is due to their growth.
    fn database_s(&self, cpu: &TopologyCpu) -> (f64, f64) {
        let growth_s = self.of_earlier_results(cpu.results.growth.database);
        let total_s = match &cpu.results.database {
            None => self.of_results(cpu.database) + growth_s,
            Some(database) => {
                busy_s(self.remains.stations.databases.iter()) * self.database_overload() * database.speed()
            }
        };
        (total_s, growth_s)
    }

    fn has_async_database(&self) -> bool {
        self.request.scenario.database_of(self.request.topology).is_some_and(|database| database.is_async)
    }

    /// The factor by which an asynchronous database gets more work than it does. It is 1 for any other.
    pub(super) fn database_overload(&self) -> f64 {
        let done_s = busy_s(self.remains.stations.databases.iter());
        let offered = self.remains.results.filter(|_| self.has_async_database() && done_s > 0.0);
        offered.map_or(1.0, |totals| (totals.offered_ns as f64 / 1e9 / done_s).max(1.0))
    }

    /// The growth of the writes that an asynchronous database has yet to save, and the number that it got in the window.
    pub(super) fn database_growth(&self) -> Growth {
        let totals = self.remains.results.filter(|_| self.has_async_database()).unwrap_or_default();
        Growth {
            increase: totals.write_count as f64 - totals.saved_count as f64,
            started: totals.write_count as f64,
        }
    }

    /// The number of results in the window: one for each step.
    fn result_count(&self) -> f64 {
        let recorder = &self.remains.recorder;
        recorder.step_count.max(recorder.whole.completed_in_window) as f64
    }

    fn of_results(&self, each: SimDuration) -> f64 {
        each.as_s() * self.result_count()
    }

    fn of_earlier_results(&self, each: SimDuration) -> f64 {
        each.as_s() * self.remains.results.map_or(0.0, |totals| totals.earlier_count as f64)
    }
}

fn busy_s<'a>(accounts: impl Iterator<Item = &'a StationAccount>) -> f64 {
    accounts.map(|account| u128::from(account.busy_ns)).sum::<u128>() as f64 / 1e9
}

/// Divides a measured total into the `stated` parts and the rest, which keeps the key of the total.
fn divided(stated: &[Part], (key, total_s): Part) -> Vec<Part> {
    let stated_s: f64 = stated.iter().map(|(_, seconds)| seconds).sum();
    // A result at an edge of the window counts in full, although only a part of its time does.
    let factor = (total_s / stated_s).min(1.0);
    let scaled = stated.iter().map(|(key, seconds)| (*key, factor * seconds));
    scaled.chain([(key, total_s - stated_s)]).collect()
}
