//! Election record: what agents choose, where they choose between definitions of similarity or between networks.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{Figures, MetricKey, TimeWeightedLevel};
use ceiling_core::stations::Window;

/// What agents choose.
#[derive(Default)]
pub(super) struct ElectionRecord {
    /// Decisions of the window, and those by the first definition of similarity.
    pub(super) decided_count: u64,
    pub(super) by_first_count: u64,
    has_definitions: bool,
    /// Since when more than half of the agents hold the first definition for the best.
    won_at: Option<SimTime>,
    /// Agents in the first network.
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
            // Nobody can have moved before the first decision.
            let mut network = TimeWeightedLevel::default();
            network.set(SimTime::ZERO, first_count.into(), window);
            network
        });
        network.set(now, first_count.into(), window);
        self.moves_count += u64::from(has_moved && window.contains(now));
    }

    pub(super) fn figures(
        &self,
        window: Window,
        agent_count: u32,
        completed_count: u64,
        figures: &mut Figures,
    ) {
        if self.has_definitions {
            let share = self.by_first_count as f64 / self.decided_count as f64;
            figures.set(MetricKey::FirstSimilarity, share);
            figures.set(MetricKey::FirstSimilarityWins, self.won_at.map(SimTime::as_s));
        }
        if let Some(network) = &self.network {
            figures.set(MetricKey::FirstNetwork, network.mean_to_the_end(window) / f64::from(agent_count));
            figures.set(MetricKey::Moves, self.moves_count as f64 / completed_count as f64);
        }
    }
}
