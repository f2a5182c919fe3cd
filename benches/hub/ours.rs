//! Runs the hub benchmark on this crate through the regular code path: scenario, planes, event loop with accounting,
//! standard recorder, conservation checks and summary.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_scenario::Loaded;
use ceiling_sim::{RunRequest, run};

use crate::rounds::Simulator;
use crate::work::Tally;

pub(crate) struct Ours(pub(crate) Loaded);

impl Ours {
    pub(crate) fn summary(&self) -> RunSummary {
        let scenario = &self.0.scenario;
        let request = RunRequest {
            scenario,
            topology: &scenario.topologies[0],
            agent_count: scenario.agents.of_first_cell(),
            replicate: 0,
            opens_at: SimTime::ZERO,
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        run(&request).expect("the conservation checks pass")
    }
}

impl Simulator for Ours {
    /// Does nothing, so the timing includes the construction of the swarm.
    fn prepare(&mut self) {}

    fn simulate(&mut self) -> Tally {
        let RunSummary { counts, figures, .. } = self.summary();
        let hub_time_s_mean = figures.value(MetricKey::HubTimeMean).expect("results were handled");
        Tally { completed_count: counts.completed, hub_time_s_mean }
    }
}
