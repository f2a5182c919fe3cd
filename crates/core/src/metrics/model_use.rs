//! The calls, tokens and cost of each model in a run, and deadlocks.

use serde::{Deserialize, Serialize};

use super::resource_id::ResourceId;

/// An amount for each kind of token that a provider bills.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ByToken<T> {
    /// Input tokens that are neither read from the prompt cache nor written to it.
    pub input: T,
    /// Input tokens that are written to the prompt cache.
    pub cache_write: T,
    /// Input tokens that are read from the prompt cache.
    pub cache_read: T,
    /// Output tokens.
    pub output: T,
}

impl<T: Copy> ByToken<T> {
    /// The names of the kinds, in the order of [`ByToken::values`].
    pub const NAMES: [&'static str; 4] = ["input", "cache_write", "cache_read", "output"];

    /// The four amounts, in the order of the fields.
    #[inline]
    pub fn values(self) -> [T; 4] {
        [self.input, self.cache_write, self.cache_read, self.output]
    }

    /// Converts each amount.
    #[inline]
    pub fn map<U>(self, convert: impl Fn(T) -> U) -> ByToken<U> {
        self.zip(self, |amount, _| convert(amount))
    }

    /// Combines the amounts of each kind.
    #[inline]
    pub fn zip<U: Copy, V>(self, other: ByToken<U>, combine: impl Fn(T, U) -> V) -> ByToken<V> {
        ByToken {
            input: combine(self.input, other.input),
            cache_write: combine(self.cache_write, other.cache_write),
            cache_read: combine(self.cache_read, other.cache_read),
            output: combine(self.output, other.output),
        }
    }
}

/// The use of one model in the window of a run. Amounts are per request that ended in the window, successfully or not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ModelUse {
    /// The name of the model.
    pub name: String,
    /// The answered calls. `None` if the run does not count calls.
    pub calls: Option<f64>,
    /// The attempts that were rejected, failed or timed out.
    pub unanswered_attempts: Option<f64>,
    /// The billed tokens.
    pub tokens: ByToken<f64>,
    /// The cost of these tokens, if the model has prices.
    pub cost: Option<ByToken<f64>>,
}

/// A quota that had too little for a call during a part of the window.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExhaustedQuota {
    /// The quota.
    pub id: ResourceId,
    /// That part of the window, as a fraction.
    pub time_ratio: f64,
    /// Whether a call needs its `max_tokens` from the quota, and not just its output.
    pub counts_max_tokens: bool,
}

/// Work that can never continue, because it holds what it waits for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Deadlock {
    /// The name of the `[[resource]]` whose units are all held by waiting work. `None` if the agents are.
    pub resource: Option<String>,
    /// The number of those units or agents.
    pub unit_count: u32,
}
