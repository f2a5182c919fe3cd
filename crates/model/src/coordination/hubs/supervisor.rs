//! Supervisor: a hub that is a language model. Each result is a decision of it.
//!
//! ```text
//! result ──▶ prompt (fixed part, what it rereads of every connected agent, its history) ──▶ tokens written
//! ```
//!
//! A decision takes base + per_output × tokens written + per_input × tokens read, the law of measured calls
//! of coding agents, and its tokens are counted with those of the tasks. The hub's cores are its
//! parallel calls: they are its own, and call no provider.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Sampler, Samplers};

use super::{Hubs, Layout, RESULT, SupervisorParameters};
use crate::swarm::{Fabric, Ports, TaskId};

/// A hub's supervisor in a run.
#[derive(Clone, Debug)]
pub(super) struct Supervisor {
    parameters: SupervisorParameters,
    output_tokens: Sampler,
}

impl Supervisor {
    pub(super) fn prepare(
        parameters: &SupervisorParameters,
        prefix: &str,
        samplers: &mut Samplers<'_>,
    ) -> Self {
        let key = format!("{prefix}supervisor.output_tokens");
        let output_tokens = samplers.make(&key, &parameters.output_tokens);
        Supervisor { parameters: parameters.clone(), output_tokens }
    }

    /// Mean time of a decision among `agent_count` agents, in seconds.
    fn decision_s_mean(&self, agent_count: u32) -> f64 {
        let SupervisorParameters { base, per_output, per_input, .. } = &self.parameters;
        let read_s = per_input.as_s() * f64::from(self.input_tokens(agent_count));
        base.as_s() + per_output.as_s() * self.output_tokens.mean() + read_s
    }

    /// Standard deviation of that time ÷ its mean: only what is written differs.
    fn decision_cv(&self, agent_count: u32) -> f64 {
        let written_s = self.parameters.per_output.as_s() * self.output_tokens.mean();
        let deviation_s = if written_s > 0.0 { written_s * self.output_tokens.cv() } else { 0.0 };
        deviation_s / self.decision_s_mean(agent_count).max(f64::MIN_POSITIVE)
    }

    /// Decides on the result of `task` among `agent_count` agents, with a history of `history_tokens`: counts the tokens, and
    /// returns the time.
    fn decide<P: Ports>(
        &self,
        agent_count: u32,
        history_tokens: u32,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let input_tokens = self.input_tokens(agent_count).saturating_add(history_tokens);
        let output_tokens = (fabric.draw(&self.output_tokens, task, RESULT) + 0.5) as u32;
        fabric.spend_tokens(input_tokens, output_tokens);
        let SupervisorParameters { base, per_output, per_input, .. } = &self.parameters;
        *base + per_output.scaled(output_tokens.into()) + per_input.scaled(input_tokens.into())
    }

    /// The history behind a decision that had one of so many tokens.
    fn next_history(&self, tokens: u32) -> u32 {
        let SupervisorParameters { tokens_per_turn, longest, compacted, .. } = self.parameters;
        let grown = tokens.saturating_add(tokens_per_turn);
        if grown > longest { compacted } else { grown }
    }

    /// Whether every prompt of a swarm is as long.
    pub(super) fn has_no_history(&self) -> bool {
        self.parameters.tokens_per_turn == 0
    }

    /// Tokens of a prompt among `agent_count` agents.
    fn input_tokens(&self, agent_count: u32) -> u32 {
        let SupervisorParameters { prompt_tokens, tokens_per_agent, .. } = self.parameters;
        prompt_tokens.saturating_add(tokens_per_agent.saturating_mul(agent_count))
    }
}

impl<L: Layout> Hubs<L> {
    /// Mean time to process a result among `agent_count` agents, beyond handling the message, in seconds.
    pub(super) fn result_s_mean(&self, agent_count: u32) -> f64 {
        match &self.supervisor {
            Some(supervisor) => supervisor.decision_s_mean(agent_count),
            None => self.result.mean() + self.parameters.per_agent.as_s() * f64::from(agent_count),
        }
    }

    /// Standard deviation of that time ÷ its mean.
    pub(super) fn result_cv(&self, agent_count: u32) -> f64 {
        match &self.supervisor {
            Some(supervisor) => supervisor.decision_cv(agent_count),
            None if self.result.mean() <= 0.0 => 0.0,
            None => self.result.cv() * self.result.mean() / self.result_s_mean(agent_count),
        }
    }

    /// CPU of a hub to decide on the result of `task`, beyond handling the message.
    pub(super) fn decide_result<P: Ports>(
        &mut self,
        hub: usize,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let queue = &mut self.queues[hub];
        match &self.supervisor {
            Some(supervisor) => {
                let history_tokens = queue.history_tokens;
                queue.history_tokens = supervisor.next_history(history_tokens);
                supervisor.decide(queue.agent_count, history_tokens, task, fabric)
            }
            None => fabric.sample(&self.result, task, RESULT) + queue.agents_cpu,
        }
    }
}
