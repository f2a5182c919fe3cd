//! Task law: the distributions of a task's duration and tokens.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::{Address, Block, Sampler};

use super::Round;
use crate::swarm::{Problem, Work};

/// What each of a task's eight random draws is for. Results depend on the numbers: never change one.
pub(super) mod draw {
    /// The think time before it, or the gap before its arrival.
    pub(in crate::workload) const GAP: usize = 0;
    pub(in crate::workload) const SOLVE: usize = 1;
    pub(in crate::workload) const KEY: usize = 2;
    pub(in crate::workload) const INPUT_TOKENS: usize = 3;
    pub(in crate::workload) const OUTPUT_TOKENS: usize = 4;
    pub(in crate::workload) const PROBLEM: usize = 5;
    pub(in crate::workload) const INTEREST: usize = 6;
    pub(in crate::workload) const KIND: usize = 7;
}

/// Seconds as a linear function of tokens.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TokenLaw {
    /// Time of a call without any token, in seconds.
    pub base_s: f64,
    /// Seconds for each token written.
    pub per_output_s: f64,
    /// Seconds for each token read that no cache holds.
    pub per_input_s: f64,
}

/// How long a decision takes at speed 1.
#[derive(Clone, Debug)]
pub enum Solve {
    /// Drawn from a distribution of its own.
    Drawn(Sampler),
    /// By the tokens of the task.
    ByTokens(TokenLaw),
}

/// The law of a task.
#[derive(Clone, Debug)]
pub struct TaskLaw {
    /// How long it takes to decide.
    pub solve: Solve,
    /// Tokens read; none if left out.
    pub input_tokens: Option<Sampler>,
    /// Tokens written; none if left out.
    pub output_tokens: Option<Sampler>,
    /// The time of decisions by the tokens of a trace.
    pub trace_law: TokenLaw,
    /// The correlation among tasks of one round, or among steps of one workflow.
    pub round: Option<Round>,
}

/// Prices of tokens, in the currency of the scenario.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Prices {
    /// For a million tokens read.
    pub input_per_million: f64,
    /// For a million tokens written.
    pub output_per_million: f64,
}

impl TokenLaw {
    /// The time of a call that reads and writes so many tokens.
    pub fn duration(&self, input_tokens: u32, output_tokens: u32) -> SimDuration {
        let written_s = self.per_output_s * f64::from(output_tokens);
        SimDuration::from_s(self.base_s + written_s + self.per_input_s * f64::from(input_tokens))
    }
}

impl TaskLaw {
    /// The task with the random draws of `block`, in `round` of the run with `seed`.
    pub fn work(&self, seed: u64, block: &Block, round: u32) -> Work {
        self.work_beside(Round::of_tasks(seed, round), block, round, 0)
    }

    /// The same, correlated with all that share the draw at an address, of a prompt that is so many tokens longer.
    #[inline(always)]
    pub(super) fn work_beside(&self, shared: Address, block: &Block, round: u32, read_tokens: u32) -> Work {
        let own_tokens = drawn_tokens(self.input_tokens.as_ref(), block.draw(draw::INPUT_TOKENS));
        let input_tokens = own_tokens.saturating_add(read_tokens);
        let output_tokens = self.written_tokens(shared, block);
        let solve = match &self.solve {
            Solve::Drawn(sampler) => sampler.duration(self.correlated(shared, block.draw(draw::SOLVE))),
            Solve::ByTokens(law) => law.duration(input_tokens, output_tokens),
        };
        let key = block.draw(draw::KEY);
        Work { solve, key, input_tokens, output_tokens, round, kind: 0, priority: 0, problem: Problem::NONE }
    }

    /// Tokens that the model writes. Tasks of a round have correlated decision times: with tokens, a correlated number of
    /// written ones.
    #[inline(always)]
    pub(super) fn written_tokens(&self, shared: Address, block: &Block) -> u32 {
        let draw = self.correlated(shared, block.draw(draw::OUTPUT_TOKENS));
        drawn_tokens(self.output_tokens.as_ref(), draw)
    }

    #[inline(always)]
    fn correlated(&self, shared: Address, draw: u64) -> u64 {
        self.round.map_or(draw, |law| law.correlate_in(shared, draw))
    }

    /// How long `work` takes that is done anew, as `word` has it: as tokens say, or drawn once more.
    pub fn solve_anew(&self, work: &Work, word: u64) -> SimDuration {
        match &self.solve {
            Solve::Drawn(sampler) => sampler.duration(word),
            Solve::ByTokens(_) => work.solve,
        }
    }

    /// This law, with decisions drawn from `solve` if there is one.
    pub fn with_solve(self, solve: Option<Sampler>) -> TaskLaw {
        TaskLaw { solve: solve.map_or(self.solve, Solve::Drawn), ..self }
    }

    /// Whether it has distributions of tokens.
    pub fn has_tokens(&self) -> bool {
        self.input_tokens.is_some() || self.output_tokens.is_some()
    }

    /// Tokens read and written, if they are always the same.
    pub fn tokens_constant(&self) -> Option<f64> {
        let mut known = self.input_tokens.iter().chain(&self.output_tokens);
        known.all(Sampler::is_constant).then(|| self.tokens_mean())
    }

    /// Mean number of tokens read and written.
    pub fn tokens_mean(&self) -> f64 {
        self.input_tokens.iter().chain(&self.output_tokens).map(Sampler::mean).sum()
    }

    /// The time to decide that the share `ratio` of tasks does not exceed, in seconds, with prompts of the mean length.
    pub fn solve_s_at(&self, ratio: f64) -> f64 {
        match (&self.solve, &self.output_tokens) {
            (Solve::Drawn(sampler), _) => sampler.quantile(ratio),
            (Solve::ByTokens(law), Some(written)) => {
                self.solve_s_mean() + law.per_output_s * (written.quantile(ratio) - written.mean())
            }
            (Solve::ByTokens(_), None) => self.solve_s_mean(),
        }
    }

    /// Mean time to decide at speed 1, in seconds; that of a trace is its own.
    pub fn solve_s_mean(&self) -> f64 {
        match &self.solve {
            Solve::Drawn(sampler) => sampler.mean(),
            Solve::ByTokens(law) => {
                let mean = |sampler: &Option<Sampler>| sampler.as_ref().map_or(0.0, Sampler::mean);
                let written_s = law.per_output_s * mean(&self.output_tokens);
                law.base_s + written_s + law.per_input_s * mean(&self.input_tokens)
            }
        }
    }
}

/// A number of tokens; none without a distribution.
#[inline(always)]
fn drawn_tokens(sampler: Option<&Sampler>, draw: u64) -> u32 {
    sampler.map_or(0, |sampler| (sampler.draw(draw) + 0.5) as u32)
}
