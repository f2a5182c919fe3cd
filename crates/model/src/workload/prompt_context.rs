//! The context that is added to a prompt: the output of other steps, and earlier turns.

use crate::swarm::StepSet;

/// The output of other steps that a step reads.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reading {
    /// The steps whose output is read. Steps on branches that are not taken contribute nothing.
    pub of: StepSet,
    /// The fraction of these tokens that miss the prompt cache.
    pub uncached_ratio: f64,
}

/// The conversation history that a client's prompts include.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct History {
    /// Tokens that each turn adds.
    pub tokens_per_turn: f64,
    /// Number of turns after which the client starts a new conversation.
    pub turn_count: Option<u32>,
    /// The length above which the history is compacted, in tokens.
    pub tokens_max: Option<f64>,
    /// The length of the history after compaction, in tokens.
    pub compacted_tokens: f64,
    /// The fraction of the history that misses the prompt cache.
    pub uncached_ratio: f64,
}

impl History {
    /// The number of uncached history tokens in a client's `number`-th prompt.
    pub fn tokens(&self, number: u32) -> u32 {
        let turn = self.turn_count.map_or(number, |turn_count| number % turn_count);
        (self.length(turn) * self.uncached_ratio + 0.5) as u32
    }

    /// The number of turns after which the length repeats, if it does.
    pub(super) fn period(&self) -> Option<u32> {
        self.turn_count.or_else(|| Some(self.turns_between_compactions(self.tokens_max?)))
    }

    fn turns_between_compactions(&self, tokens_max: f64) -> u32 {
        (((tokens_max - self.compacted_tokens) / self.tokens_per_turn) as u32).saturating_add(1)
    }

    /// The length of the history at the start of `turn`, in tokens. Turns count from 0.
    fn length(&self, turn: u32) -> f64 {
        let grown = f64::from(turn) * self.tokens_per_turn;
        let Some(tokens_max) = self.tokens_max.filter(|tokens_max| grown > *tokens_max) else { return grown };
        // The first turn after a compaction.
        let first = (tokens_max / self.tokens_per_turn) as u32 + 1;
        let period = self.turns_between_compactions(tokens_max);
        self.compacted_tokens + f64::from((turn - first) % period) * self.tokens_per_turn
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HISTORY: History = History {
        tokens_per_turn: 100.0,
        turn_count: None,
        tokens_max: None,
        compacted_tokens: 0.0,
        uncached_ratio: 1.0,
    };

    #[test]
    fn history_grows_each_turn_until_a_new_conversation_starts() {
        assert_eq!([0, 1, 7].map(|turn| HISTORY.tokens(turn)), [0, 100, 700]);
        let short = History { turn_count: Some(5), uncached_ratio: 0.5, ..HISTORY };
        assert_eq!([4, 5, 6].map(|turn| short.tokens(turn)), [200, 0, 50]);
    }

    #[test]
    fn history_is_compacted_when_it_exceeds_the_limit() {
        let compacted = History { tokens_max: Some(250.0), compacted_tokens: 50.0, ..HISTORY };
        let lengths: Vec<u32> = (0..9).map(|turn| compacted.tokens(turn)).collect();
        assert_eq!(lengths, [0, 100, 200, 50, 150, 250, 50, 150, 250]);
    }
}
