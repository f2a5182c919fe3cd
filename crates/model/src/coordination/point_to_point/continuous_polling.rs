//! Continuous polling (`role_standing`): which roles poll each other, and the inbox utilization that results.

use super::PointToPoint;
use crate::swarm::{Costs, Team, WorkflowGraph};

impl PointToPoint {
    /// The highest inbox utilization caused by continuous polling: poll rate × (agents polled + agents polling) ×
    /// (handle + send).
    pub(super) fn standing_load(&self, costs: &Costs, graph: &WorkflowGraph, teams: &[Team]) -> f64 {
        let send_s = |bytes| costs.sending(costs.send, bytes).as_s();
        let handle_s = |bytes| costs.handling(costs.handle, bytes).as_s();
        let asking_s = send_s(self.poll_bytes) + handle_s(self.reply_bytes);
        let answering_s = handle_s(self.poll_bytes) + send_s(self.reply_bytes);
        // Gates send and handle messages at no cost.
        let is_agent_role = |role: &u16| usize::from(*role) < teams.len();
        let preceding = |role| preceding(graph, role).into_iter().filter(is_agent_role).collect();
        let preceding: Vec<Vec<u16>> = (0..teams.len()).map(preceding).collect();
        let busy_s = (0..teams.len()).map(|role| {
            // No agent polls itself.
            let count = |other: usize| f64::from(teams[other].count - u32::from(other == role));
            let asked_count: f64 = preceding[role].iter().map(|other| count(usize::from(*other))).sum();
            let asks = |other: &usize| preceding[*other].contains(&(role as u16));
            let asker_count: f64 = (0..teams.len()).filter(asks).map(count).sum();
            asked_count * asking_s + asker_count * answering_s
        });
        busy_s.fold(0.0, f64::max) / self.poll_interval.as_s()
    }
}

/// The distinct roles of the steps that directly precede the steps of `role`.
pub(super) fn preceding(graph: &WorkflowGraph, role: usize) -> Vec<u16> {
    let own = graph.steps.iter().filter(|step| usize::from(step.role) == role);
    let before = own.flat_map(|step| step.before.iter());
    let mut roles: Vec<u16> = before.map(|step| graph.steps[usize::from(step)].role).collect();
    roles.sort_unstable();
    roles.dedup();
    roles
}
