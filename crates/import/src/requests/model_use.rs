//! What the calls of a model state about its provider, and how that provider counts them against a quota.

use ceiling_model::swarm::{Accounting, Counted, MaxTokensRule};
use ceiling_scenario::Presets;
use serde::{Deserialize, Serialize};

use super::Node;
use crate::read::record::Detail;

/// The provider and the `max_tokens` of the calls of one model.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct ModelUse {
    /// The presets that its calls name.
    presets: Vec<String>,
    call_count: u32,
    /// The number of calls that state `max_tokens`.
    capped_count: u32,
    /// The sum of `max_tokens`, or of the output for a call without it.
    cap_total: u64,
    output_max: u32,
}

impl ModelUse {
    pub(super) fn add(&mut self, detail: &Detail, output: u32) {
        let is_new = |preset: &&str| self.presets.iter().all(|known| known != preset);
        self.presets.extend(detail.preset.filter(is_new).map(str::to_owned));
        self.call_count += 1;
        self.capped_count += u32::from(detail.max_tokens > 0);
        self.cap_total += u64::from(detail.max_tokens.max(output));
        self.output_max = self.output_max.max(output);
    }

    /// The preset, unless the calls name several providers.
    pub(crate) fn preset(&self) -> Option<&str> {
        if let [only] = &self.presets[..] { Some(only) } else { None }
    }

    /// The mean `max_tokens`. It would cut longer answers short, which is accepted only if the provider counts it.
    pub(crate) fn max_tokens(&self) -> Option<u32> {
        let mean = self.cap_total.checked_div(self.call_count.into())? as u32;
        let is_counted = self.accounting().max_tokens_rule != Accounting::PLAIN.max_tokens_rule;
        Some(mean).filter(|mean| self.capped_count > 0 && (is_counted || *mean >= self.output_max))
    }

    /// How the provider counts tokens, as a clause.
    pub(crate) fn rule(&self) -> Option<String> {
        self.preset().map(|_| ceiling_wording::forecast::token_rule(self.accounting(), self.max_tokens()))
    }

    fn of_preset(&self) -> Accounting {
        self.preset().and_then(|name| Presets::all().accounting(name)).unwrap_or(Accounting::PLAIN)
    }

    /// Whether the preset counts `max_tokens` and no output, but the calls state none. Their output then counts, which is the safe
    /// side.
    pub(crate) fn lacks_max_tokens(&self) -> bool {
        self.capped_count == 0 && self.of_preset().max_tokens_rule == MaxTokensRule::Minimum
    }

    fn accounting(&self) -> Accounting {
        let preset = self.of_preset();
        let max_tokens_rule =
            if self.lacks_max_tokens() { MaxTokensRule::Ignored } else { preset.max_tokens_rule };
        Accounting { max_tokens_rule, ..preset }
    }

    /// What a call takes of a quota that `counts`.
    pub(crate) fn charges(&self, counts: Counted) -> impl Fn(&Node) -> f64 + use<> {
        let accounting = self.accounting();
        let max_tokens = self.max_tokens();
        move |call| {
            let cached = if accounting.counts_cached_tokens { call.tokens.cache_read } else { 0 };
            let input = (call.new_tokens() as u32).saturating_add(cached);
            accounting.needed(counts, input, call.tokens.output, max_tokens) as f64
        }
    }
}
