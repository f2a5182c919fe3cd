//! Measures the agents' choices between two similarity definitions or two networks.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{Figures, MetricKey, TimeWeightedLevel};
use ceiling_core::stations::Window;

/// Statistics on which similarity definition and which network the agents choose.
#[derive(Default)]
pub(super) struct ElectionRecord {
    /// The number of steps executed in the window. `by_first_count` counts those that used the first similarity
    /// definition.
    pub(super) decided_count: u64,
    pub(super) by_first_count: u64,
    has_definitions: bool,
    /// The time since which a majority of the agents has preferred the first definition.
    won_at: Option<SimTime>,
    /// The number of agents in the first network.
    network: Option<TimeWeightedLevel>,
    moves_count: u64,
}

impl ElectionRecord {
    pub(super) fn on_similarity_judged(&mut self, now: SimTime, preferring_count: u32, agent_count: u32) {
        self.has_definitions = true;
        let has_won = preferring_count > agent_count / 2;
        self.won_at = if has_won { self.won_at.or(Some(now)) } else { None };
    }

    pub(super) fn on_networks_compared(
        &mut self,
        now: SimTime,
        first_count: u32,
        has_moved: bool,
        window: Window,
    ) {
        let network = self.network.get_or_insert_with(|| {
            // No agent can switch networks before the first comparison, so the count applies from time zero.
            let mut network = TimeWeightedLevel::default();
            network.set(SimTime::ZERO, first_count.into(), window);
            network
        });
        network.set(now, first_count.into(), window);
        self.moves_count += u64::from(has_moved && window.contains(now));
    }

    pub(super) fn set_metrics(
        &self,
        window: Window,
        agent_count: u32,
        completed_count: u64,
        metrics: &mut Figures,
    ) {
        if self.has_definitions {
            let first_ratio = self.by_first_count as f64 / self.decided_count as f64;
            metrics.set(MetricKey::FirstSimilarity, first_ratio);
            metrics.set(MetricKey::FirstSimilarityWins, self.won_at.map(SimTime::as_s));
        }
        if let Some(network) = &self.network {
            metrics.set(MetricKey::FirstNetwork, network.mean_to_the_end(window) / f64::from(agent_count));
            metrics.set(MetricKey::Moves, self.moves_count as f64 / completed_count as f64);
        }
    }
}
