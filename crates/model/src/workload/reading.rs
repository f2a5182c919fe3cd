//! Reading: what a prompt has beside its own words: what others have written, and earlier turns.

use crate::swarm::StepSet;

/// What a step reads of what others have written.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reading {
    /// The steps whose output it reads, as far as they are taken.
    pub of: StepSet,
    /// The part of it that no cache holds.
    pub uncached_ratio: f64,
}

/// What a client's next prompt has of the turns before it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct History {
    /// Tokens that each turn adds.
    pub tokens_per_turn: f64,
    /// Turns after which a client begins anew.
    pub turn_count: Option<u32>,
    /// With more tokens it is compacted.
    pub tokens_max: Option<f64>,
    /// Tokens that are left then.
    pub compacted_tokens: f64,
    /// The part of it that no cache holds.
    pub uncached_ratio: f64,
}

impl History {
    /// Tokens that the `number`-th prompt of a client reads of the turns before it, and no cache holds.
    pub fn tokens(&self, number: u32) -> u32 {
        let turn = self.turn_count.map_or(number, |turn_count| number % turn_count);
        (self.length(turn) * self.uncached_ratio + 0.5) as u32
    }

    /// Tokens that are kept as a turn begins, the first of a client being 0.
    fn length(&self, turn: u32) -> f64 {
        let grown = f64::from(turn) * self.tokens_per_turn;
        let Some(tokens_max) = self.tokens_max.filter(|tokens_max| grown > *tokens_max) else { return grown };
        // The first turn that finds it compacted, and how many there are from one compaction to the next.
        let first = (tokens_max / self.tokens_per_turn) as u32 + 1;
        let apart = ((tokens_max - self.compacted_tokens) / self.tokens_per_turn) as u32 + 1;
        self.compacted_tokens + f64::from((turn - first) % apart) * self.tokens_per_turn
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
    fn a_history_grows_turn_by_turn_until_a_client_begins_anew() {
        assert_eq!([0, 1, 7].map(|turn| HISTORY.tokens(turn)), [0, 100, 700]);
        let short = History { turn_count: Some(5), uncached_ratio: 0.5, ..HISTORY };
        assert_eq!([4, 5, 6].map(|turn| short.tokens(turn)), [200, 0, 50]);
    }

    #[test]
    fn a_history_is_compacted_when_it_is_too_long() {
        let compacted = History { tokens_max: Some(250.0), compacted_tokens: 50.0, ..HISTORY };
        let lengths: Vec<u32> = (0..9).map(|turn| compacted.tokens(turn)).collect();
        assert_eq!(lengths, [0, 100, 200, 50, 150, 250, 50, 150, 250]);
    }
}
