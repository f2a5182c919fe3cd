//! Quotas, and the rules by which a provider counts a call against them.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ByToken, ResourceId, Size, SizeUnit};
use ceiling_core::stations::Renewal;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The units of money in 1 of the scenario's currency. Money is counted in integers, so that its sums are exact.
pub const MONEY_UNITS: f64 = 1e12;

/// A quota is long if it takes more than this time to restore all of it.
const LONG_PERIOD_S_MIN: f64 = 120.0;

/// A limit on the requests, tokens or cost of one or more models.
#[derive(Clone, Debug)]
pub struct Quota {
    /// The quota as a resource.
    pub id: ResourceId,
    /// The scenario key that sets the limit.
    pub key: String,
    /// What the quota counts.
    pub counts: Counted,
    /// The most that is available at once. Cost is in [`MONEY_UNITS`].
    pub capacity: u128,
    /// How the quota is restored.
    pub renewal: Renewal,
    /// Whether a call that is larger than the capacity is admitted when the quota is unused. Otherwise it never is.
    pub allows_debt: bool,
    /// Whether nothing is available at the start of a run.
    pub starts_spent: bool,
}

/// What a quota counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Counted {
    /// Attempts of model calls.
    Requests,
    /// Input and output tokens together.
    Tokens,
    /// Input tokens.
    InputTokens,
    /// Output tokens.
    OutputTokens,
    /// Money, at the model's prices.
    Cost,
}

/// How a call's `max_tokens` counts against a quota.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum MaxTokensRule {
    /// Only the actual output counts.
    Ignored,
    /// `max_tokens` is reserved when the call starts, and replaced with the actual output when it ends.
    Reserved,
    /// `max_tokens` counts in place of the output.
    Charged,
    /// The larger of the input and `max_tokens` counts.
    Minimum,
}

/// The rules by which a provider counts a call against its quotas.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Accounting {
    /// Whether tokens that are read from the prompt cache count.
    pub counts_cached_tokens: bool,
    /// Whether a rejected attempt uses up a request.
    pub counts_rejected_requests: bool,
    /// How many times an output token counts in a quota on all tokens.
    pub output_weight: f64,
    /// How `max_tokens` counts.
    pub max_tokens_rule: MaxTokensRule,
}

/// The amount by which an attempt reduces a quota.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Charge {
    /// The amount while the attempt is in progress.
    pub(crate) reserved: u128,
    /// The amount after it has ended.
    pub(crate) settled: u128,
}

/// The size of an attempt, as far as quotas depend on it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct AttemptSize {
    pub(crate) tokens: ByToken<u32>,
    /// The limit on the output, or the output if there is no limit.
    pub(crate) max_tokens: u32,
}

impl Accounting {
    /// Every token counts once.
    pub const PLAIN: Accounting = Accounting {
        counts_cached_tokens: true,
        counts_rejected_requests: false,
        output_weight: 1.0,
        max_tokens_rule: MaxTokensRule::Ignored,
    };

    /// The charge of an attempt. `cost` is its price.
    #[inline]
    pub(crate) fn charge(&self, counts: Counted, size: AttemptSize, cost: u128) -> Charge {
        let fixed = |amount: u128| Charge { reserved: amount, settled: amount };
        let AttemptSize { tokens, max_tokens } = size;
        let cached = if self.counts_cached_tokens { tokens.cache_read } else { 0 };
        let input = u128::from(tokens.input) + u128::from(tokens.cache_write) + u128::from(cached);
        let (input, output) = match counts {
            Counted::Requests => return fixed(1),
            Counted::Cost => return fixed(cost),
            Counted::InputTokens => return fixed(input),
            Counted::OutputTokens => (0, u128::from(tokens.output)),
            Counted::Tokens => {
                (input, u128::from((f64::from(tokens.output) * self.output_weight + 0.5) as u64))
            }
        };
        let max_tokens = u128::from(max_tokens);
        match self.max_tokens_rule {
            MaxTokensRule::Ignored => fixed(input + output),
            MaxTokensRule::Reserved => Charge { reserved: input + max_tokens, settled: input + output },
            MaxTokensRule::Charged => fixed(input + max_tokens),
            MaxTokensRule::Minimum => fixed(input.max(max_tokens)),
        }
    }

    /// The least that a quota must have available to admit a call without cached tokens.
    pub fn needed(&self, counts: Counted, input: u32, output: u32, max_tokens: Option<u32>) -> u128 {
        let output = output.min(max_tokens.unwrap_or(output));
        let tokens = ByToken { input, output, ..ByToken::default() };
        self.charge(counts, AttemptSize { tokens, max_tokens: max_tokens.unwrap_or(output) }, 0).reserved
    }
}

impl Quota {
    /// The time in which all of the quota is restored, if that takes more than two minutes.
    pub fn long_period(&self) -> Option<SimDuration> {
        let period_s = self.capacity as f64 / self.allowed_in(1.0);
        (period_s > LONG_PERIOD_S_MIN).then(|| SimDuration::from_s(period_s.min(1e9)))
    }

    /// What the quota allows in the period that its key has. Returns `None` if it is never restored.
    pub fn size(&self) -> Option<Size> {
        let period_s = match (&self.id, self.renewal) {
            (_, Renewal::Never) => return None,
            (ResourceId::Quota(_, own), _) => {
                if own.is_daily() {
                    86_400.0
                } else {
                    60.0
                }
            }
            (_, Renewal::Continuous { period, .. } | Renewal::FixedWindow(period)) => period.as_s(),
        };
        let unit = match self.counts {
            Counted::Requests => SizeUnit::Calls,
            Counted::Tokens => SizeUnit::Tokens,
            Counted::InputTokens => SizeUnit::InputTokens,
            Counted::OutputTokens => SizeUnit::OutputTokens,
            Counted::Cost => SizeUnit::Money,
        };
        let scale = if unit == SizeUnit::Money { MONEY_UNITS } else { 1.0 };
        Some(Size { count: self.allowed_in(period_s) / scale, unit, period_s: Some(period_s) })
    }

    /// The amount that the quota allows in `seconds` in the long run. It is 0 if the quota is never restored.
    pub fn allowed_in(&self, seconds: f64) -> f64 {
        match self.renewal {
            Renewal::Continuous { amount, period } => amount as f64 / period.as_s() * seconds,
            Renewal::FixedWindow(period) => self.capacity as f64 / period.as_s() * seconds,
            Renewal::Never => 0.0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_rule_counts_its_own_parts_of_a_call() {
        let tokens = ByToken { input: 10, cache_write: 200, cache_read: 3_000, output: 40 };
        let charge = |accounting: Accounting, counts| {
            let charge = accounting.charge(counts, AttemptSize { tokens, max_tokens: 5_000 }, 7);
            [charge.reserved, charge.settled]
        };
        let with = |max_tokens_rule| Accounting { max_tokens_rule, ..Accounting::PLAIN };
        assert_eq!(charge(Accounting::PLAIN, Counted::Tokens), [3_250; 2]);
        assert_eq!(charge(Accounting::PLAIN, Counted::OutputTokens), [40; 2]);
        assert_eq!(charge(Accounting::PLAIN, Counted::Cost), [7; 2]);
        assert_eq!(charge(with(MaxTokensRule::Charged), Counted::Tokens), [8_210; 2]);
        assert_eq!(charge(with(MaxTokensRule::Minimum), Counted::Tokens), [5_000; 2]);
        let weighted =
            Accounting { counts_cached_tokens: false, output_weight: 5.0, ..with(MaxTokensRule::Reserved) };
        assert_eq!(charge(weighted, Counted::Tokens), [5_210, 410]);
        assert_eq!(charge(weighted, Counted::InputTokens), [210; 2]);
    }
}
