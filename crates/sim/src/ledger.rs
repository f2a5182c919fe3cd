//! Computes the CPU time of a run, and divides it among the keys that cause it.
//!
//! The totals of each part are measured. Within a part, the work for each result is its mean times the results, or the
//! model calls that stand for them. The rest belongs to the table whose keys state the costs of messages.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{CpuDemand, CpuLedger, Figures, MetricKey, Payer};
use ceiling_core::stations::StationAccount;
use ceiling_scenario::TopologyCpu;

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
        let local_model_s = scenario.model_slot_cpu_ratio * processing_s;
        let cpu = self.request.topology.cpu.clone().unwrap_or_default();
        let (database_s, database_growth_s) = self.database_s(&cpu);
        metrics.set(MetricKey::CoordinationCpu, self.per_task(coordination_s));
        metrics.set(
            MetricKey::ClusterCpu,
            self.per_task(coordination_s + bodies_s + local_model_s + database_s),
        );

        let result_s = self.of_work(cpu.result.unwrap_or_default(), cpu.results.per_call.process_call_count);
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
        metrics.set_cpu(CpuLedger { demands: demands.collect() });
    }

    /// The CPU seconds that the results of the window need in the database, and the part that is due to their growth.
    fn database_s(&self, cpu: &TopologyCpu) -> (f64, f64) {
        let growth_s = self.of_earlier_results(cpu.results.growth.database);
        let total_s = match &cpu.results.database {
            None => self.of_work(cpu.database, cpu.results.per_call.database_call_count) + growth_s,
            Some(database) => busy_s(self.remains.stations.databases.iter()) * database.speed(),
        };
        (total_s, growth_s)
    }

    /// The number of results in the window: one for each step.
    fn result_count(&self) -> f64 {
        let recorder = &self.remains.recorder;
        recorder.step_count.max(recorder.whole.completed_in_window) as f64
    }

    fn of_results(&self, each: SimDuration) -> f64 {
        each.as_s() * self.result_count()
    }

    /// The CPU seconds of work that takes `each` for a result. With a `call_count`, that many model calls are one result.
    fn of_work(&self, each: SimDuration, call_count: Option<u32>) -> f64 {
        match self.remains.results.zip(call_count) {
            Some((totals, count)) => {
                each.as_s() * (totals.bodiless_count as f64 + totals.call_count as f64 / f64::from(count))
            }
            None => self.of_results(each),
        }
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
