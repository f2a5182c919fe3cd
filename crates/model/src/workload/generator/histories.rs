//! Staggers the conversation histories of clients, whose prompts would otherwise grow and shrink in step.

use ceiling_core::random::{below, mixed};

use super::Generator;
use crate::workload::History;

impl Generator<'_> {
    /// Lets each client start at a random turn of its history, if `is_staggered` is set and the history repeats.
    #[must_use]
    pub fn with_staggered_histories(self, is_staggered: bool) -> Self {
        Generator { staggers_histories: is_staggered, ..self }
    }

    /// The turn of the history that the `number`-th task of `client` has.
    pub(super) fn turn(&self, history: History, client: u32, number: u32) -> u32 {
        let period = history.period().filter(|_| self.staggers_histories);
        let first = period.map_or(0, |period| below(mixed(!self.seed, client.into()), period.into()) as u32);
        number.saturating_add(first)
    }
}
