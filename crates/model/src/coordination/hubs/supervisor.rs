//! A hub that is a language model, and makes one model call per result.
//!
//! ```text
//! result ──▶ prompt (fixed tokens + tokens per connected agent + history) ──▶ output tokens
//! ```
//!
//! A call takes base + per_output × output tokens + per_input × input tokens, a formula fitted to measured calls of
//! coding agents. The hub's cores are its concurrent calls. If the scenario has models, a call also goes to the default
//! one, and the visit lasts until it is answered there.
//!
//! The history belongs to the session or, without sessions, to the workflow. Single tasks share one history per hub.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Sampler, Samplers};

use super::{Hubs, Layout, RESULT, SupervisorParameters};
use crate::swarm::{Fabric, Ports, TaskId, Tokens};

/// The runtime state of a hub's supervisor.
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

    /// The mean duration of a call with `agent_count` connected agents, in seconds.
    fn call_s_mean(&self, agent_count: u32) -> f64 {
        let SupervisorParameters { base, per_output, per_input, .. } = &self.parameters;
        let read_s = per_input.as_s() * f64::from(self.input_tokens(agent_count));
        base.as_s() + per_output.as_s() * self.output_tokens.mean() + read_s
    }

    /// The coefficient of variation of a call's duration. Only the number of output tokens varies.
    fn call_cv(&self, agent_count: u32) -> f64 {
        let written_s = self.parameters.per_output.as_s() * self.output_tokens.mean();
        let deviation_s = if written_s > 0.0 { written_s * self.output_tokens.cv() } else { 0.0 };
        deviation_s / self.call_s_mean(agent_count).max(f64::MIN_POSITIVE)
    }

    /// Makes the call for the result of `task`. Returns its duration if nothing waits.
    fn call<P: Ports>(
        &self,
        agent_count: u32,
        history_tokens: u32,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let input_tokens = self.input_tokens(agent_count).saturating_add(history_tokens);
        let output_tokens = (fabric.draw(&self.output_tokens, task, RESULT) + 0.5) as u32;
        let SupervisorParameters { base, per_output, per_input, .. } = &self.parameters;
        let time = *base + per_output.scaled(output_tokens.into()) + per_input.scaled(input_tokens.into());
        fabric.call_model(task, RESULT, Tokens { input: input_tokens, output: output_tokens }, time);
        time
    }

    /// The length of the history after one more call, given its current length `tokens`.
    fn next_history(&self, tokens: u32) -> u32 {
        let SupervisorParameters { tokens_per_turn, max_tokens, compacted, .. } = self.parameters;
        let grown = tokens.saturating_add(tokens_per_turn);
        if grown > max_tokens { compacted } else { grown }
    }

    /// Whether all prompts have the same length, because no history accumulates.
    pub(super) fn has_no_history(&self) -> bool {
        self.parameters.tokens_per_turn == 0
    }

    /// The length of a prompt with `agent_count` connected agents, excluding the history.
    fn input_tokens(&self, agent_count: u32) -> u32 {
        let SupervisorParameters { prompt_tokens, tokens_per_agent, .. } = self.parameters;
        prompt_tokens.saturating_add(tokens_per_agent.saturating_mul(agent_count))
    }
}

impl<L: Layout> Hubs<L> {
    /// The mean time to process a result with `agent_count` connected agents, in addition to `handle`, in seconds.
    pub(super) fn result_s_mean(&self, agent_count: u32) -> f64 {
        match &self.supervisor {
            Some(supervisor) => supervisor.call_s_mean(agent_count),
            None => self.result.mean() + self.parameters.per_agent.as_s() * f64::from(agent_count),
        }
    }

    /// The coefficient of variation of the time to process a result.
    pub(super) fn result_cv(&self, agent_count: u32) -> f64 {
        match &self.supervisor {
            Some(supervisor) => supervisor.call_cv(agent_count),
            None if self.result.mean() <= 0.0 => 0.0,
            None => self.result.cv() * self.result.mean() / self.result_s_mean(agent_count),
        }
    }

    /// Draws the time for `hub` to process the result of `task`, in addition to `handle`.
    pub(super) fn process_result<P: Ports>(
        &mut self,
        hub: usize,
        task: TaskId,
        fabric: &mut Fabric<P>,
    ) -> SimDuration {
        let queue = &mut self.queues[hub];
        match &self.supervisor {
            Some(supervisor) => {
                let history = fabric.supervisor_tokens(task).unwrap_or(&mut queue.history_tokens);
                let history_tokens = std::mem::replace(history, supervisor.next_history(*history));
                supervisor.call(queue.agent_count, history_tokens, task, fabric)
            }
            None => {
                let growth = fabric.result_growth(task, |growth| growth.hub);
                let own = fabric.for_calls(task, fabric.sample(&self.result, task, RESULT));
                own + growth + queue.agents_cpu
            }
        }
    }
}
