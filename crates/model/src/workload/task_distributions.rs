//! The distributions of a task's duration and token counts.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Address, Block, Sampler};

use super::Round;
use crate::swarm::token_time::TokenConfig;
use crate::swarm::{Problem, Work};

/// The purpose of each of a task's eight random draws. Changing an index changes the results.
pub(super) mod draw {
    /// The think time before the task, or the gap before its arrival.
    pub(in crate::workload) const GAP: usize = 0;
    pub(in crate::workload) const SOLVE: usize = 1;
    pub(in crate::workload) const KEY: usize = 2;
    pub(in crate::workload) const INPUT_TOKENS: usize = 3;
    pub(in crate::workload) const OUTPUT_TOKENS: usize = 4;
    pub(in crate::workload) const PROBLEM: usize = 5;
    pub(in crate::workload) const INTEREST: usize = 6;
    pub(in crate::workload) const KIND: usize = 7;
}

/// How the duration of a step at speed 1 is determined.
#[derive(Clone, Debug)]
pub enum Solve {
    /// Drawn from a distribution.
    Drawn(Sampler),
    /// Computed from the step's token counts.
    ByTokens(TokenConfig),
}

/// The distributions of a task's duration and token counts.
#[derive(Clone, Debug)]
pub struct TaskConfig {
    /// The task's duration.
    pub solve: Solve,
    /// The number of input tokens. `None` means zero.
    pub input_tokens: Option<Sampler>,
    /// The number of output tokens. `None` means zero.
    pub output_tokens: Option<Sampler>,
    /// Converts the token counts of a trace row to a duration.
    pub token_times: TokenConfig,
    /// The correlation among tasks of one round, or among steps of one workflow.
    pub round: Option<Round>,
}

impl TaskConfig {
    /// Builds a task from the draws in `block`, for `round` of the run with `seed`.
    pub fn work(&self, seed: u64, block: &Block, round: u32) -> Work {
        self.correlated_work(Round::of_tasks(seed, round), block, round, 0)
    }

    /// Builds a task that is correlated with all others that use the address `shared`. `read_tokens` are added to its
    /// prompt.
    #[inline(always)]
    pub(super) fn correlated_work(
        &self,
        shared: Address,
        block: &Block,
        round: u32,
        read_tokens: u32,
    ) -> Work {
        let own_tokens = drawn_tokens(self.input_tokens.as_ref(), block.draw(draw::INPUT_TOKENS));
        let input_tokens = own_tokens.saturating_add(read_tokens);
        let output_tokens = self.draw_output_tokens(shared, block);
        let solve = match &self.solve {
            Solve::Drawn(sampler) => sampler.duration(self.correlated(shared, block.draw(draw::SOLVE))),
            Solve::ByTokens(timing) => timing.duration(input_tokens, output_tokens),
        };
        let key = block.draw(draw::KEY);
        Work { solve, key, input_tokens, output_tokens, round, kind: 0, priority: 0, problem: Problem::NONE }
    }

    /// Draws the number of output tokens. The draw is correlated within a round, so that durations computed from tokens
    /// are correlated too.
    #[inline(always)]
    pub(super) fn draw_output_tokens(&self, shared: Address, block: &Block) -> u32 {
        let draw = self.correlated(shared, block.draw(draw::OUTPUT_TOKENS));
        drawn_tokens(self.output_tokens.as_ref(), draw)
    }

    #[inline(always)]
    fn correlated(&self, shared: Address, draw: u64) -> u64 {
        self.round.map_or(draw, |round| round.correlate_in(shared, draw))
    }

    /// The duration of another execution of `work`. A drawn duration is redrawn from the random value `draw`, and one
    /// computed from tokens stays the same.
    pub fn solve_anew(&self, work: &Work, draw: u64) -> SimDuration {
        match &self.solve {
            Solve::Drawn(sampler) => sampler.duration(draw),
            Solve::ByTokens(_) => work.solve,
        }
    }

    /// Replaces the duration's distribution with `solve`, if that is given.
    pub fn with_solve(self, solve: Option<Sampler>) -> TaskConfig {
        TaskConfig { solve: solve.map_or(self.solve, Solve::Drawn), ..self }
    }

    /// Whether the task has a distribution of input or output tokens.
    pub fn has_tokens(&self) -> bool {
        self.input_tokens.is_some() || self.output_tokens.is_some()
    }

    /// The total of input and output tokens, if both are constant.
    pub fn tokens_constant(&self) -> Option<f64> {
        let mut known = self.input_tokens.iter().chain(&self.output_tokens);
        known.all(Sampler::is_constant).then(|| self.tokens_mean())
    }

    /// The mean total of input and output tokens.
    pub fn tokens_mean(&self) -> f64 {
        self.input_tokens.iter().chain(&self.output_tokens).map(Sampler::mean).sum()
    }

    /// The `ratio` quantile of the duration, in seconds, for prompts of mean length.
    pub fn solve_s_at(&self, ratio: f64) -> f64 {
        match (&self.solve, &self.output_tokens) {
            (Solve::Drawn(sampler), _) => sampler.quantile(ratio),
            (Solve::ByTokens(timing), Some(output)) => {
                self.solve_s_mean() + timing.per_output_s * (output.quantile(ratio) - output.mean())
            }
            (Solve::ByTokens(_), None) => self.solve_s_mean(),
        }
    }

    /// The mean duration at speed 1, in seconds. It does not apply to durations from a trace.
    pub fn solve_s_mean(&self) -> f64 {
        match &self.solve {
            Solve::Drawn(sampler) => sampler.mean(),
            Solve::ByTokens(timing) => {
                let mean = |sampler: &Option<Sampler>| sampler.as_ref().map_or(0.0, Sampler::mean);
                let output_s = timing.per_output_s * mean(&self.output_tokens);
                timing.base_s + output_s + timing.per_input_s * mean(&self.input_tokens)
            }
        }
    }
}

/// Draws a token count, or returns 0 without a distribution.
#[inline(always)]
fn drawn_tokens(sampler: Option<&Sampler>, draw: u64) -> u32 {
    sampler.map_or(0, |sampler| (sampler.draw(draw) + 0.5) as u32)
}
