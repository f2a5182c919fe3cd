//! Generates a topology: a coordination strategy, a learning strategy and a network.

use proptest::prelude::*;

use super::coordination::{Coordination, coordination};
use super::learning::{Learning, learning};
use super::values::duration_or_none;

/// A generated topology.
#[derive(Clone, Debug)]
pub struct Topology {
    /// The coordination strategy.
    pub coordination: Coordination,
    /// The learning strategy. Used only if the workload has problems.
    pub learning: Learning,
    /// An index into the strategy's step assignments. Used only if the workload has a workflow.
    pub assignment: usize,
    /// An index into the strategy's context flows. Used only if a step has `look_back`.
    pub context: usize,
    /// The probability that a message is lost.
    pub loss: f64,
    /// The random delay that is added to each message.
    pub jitter: String,
}

impl Topology {
    /// The learning strategy, if the workload has problems and the coordination strategy is compatible.
    pub fn learning(&self, has_problems: bool) -> Option<&Learning> {
        let fits = !self.learning.plane.sits_in_coordinator || self.coordination.plane.can_remember;
        Some(&self.learning).filter(|_| has_problems && fits)
    }

    /// Formats the topology as TOML tables.
    pub fn text(&self, has_problems: bool, has_steps: bool, looks_back: bool) -> String {
        let plane = self.coordination.plane;
        let assignment = plane.assignments[self.assignment % plane.assignments.len()].name();
        let assignment = match has_steps && self.assignment > 0 {
            true => format!("assignment = \"{assignment}\"\n"),
            false => String::new(),
        };
        let flow = plane.context_flows.get(self.context % plane.context_flows.len().max(1));
        let context = match flow.filter(|_| looks_back && self.context > 0) {
            Some(flow) => format!("context = \"{}\"\n", flow.name()),
            None => String::new(),
        };
        let loss = match self.loss {
            0.0 => String::new(),
            loss => format!("transport.loss = {loss:.3}\ntransport.retry.timeout = \"50 ms\"\n"),
        };
        let jitter = match self.jitter.as_str() {
            "\"0 s\"" => String::new(),
            jitter => format!("transport.jitter = {jitter}\n"),
        };
        let learning = self.learning(has_problems).map_or("", |learning| &learning.text);
        format!(
            "[[topology]]\nname = \"drawn\"\n{assignment}{context}{loss}{jitter}{}{learning}",
            self.coordination.text
        )
    }
}

prop_compose! {
    /// Generates a topology.
    pub fn topology()(
        coordination in coordination(),
        learning in learning(),
        assignment in 0..4_usize,
        context in 0..2_usize,
        loss in prop_oneof![3 => Just(0.0), 1 => 0.001..0.3_f64],
        jitter in duration_or_none(5),
    ) -> Topology {
        Topology { coordination, learning, assignment, context, loss, jitter }
    }
}
