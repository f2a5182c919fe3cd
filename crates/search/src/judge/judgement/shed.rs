//! Work that a system sheds instead of doing it, and the cause.

use ceiling_core::metrics::{MetricKey, Server};

use crate::judge::{Effect, Sample};

/// Shed work is reported from this fraction upward.
const RATIO_MIN: f64 = 0.01;

/// Work that the latency, the load and the cost do not cover.
#[derive(Clone, Debug)]
pub struct Shed {
    /// What sheds it.
    pub cause: ShedCause,
    /// Its fraction of what the cause applies to or, for calls that never fit, the attempts per request.
    pub ratio: f64,
}

/// What sheds work.
#[derive(Clone, Debug)]
pub enum ShedCause {
    /// Admission control rejects requests.
    Admission,
    /// A fallback answers model calls.
    Fallback,
    /// `max_running` keeps subagents from starting.
    RunningLimit,
    /// Full inboxes drop messages.
    FullInbox,
    /// The budget of turns ends the posts of requests.
    TurnLimit,
    /// Calls can never fit into a KV cache.
    KvCache {
        /// Its server.
        server: Server,
        /// Its size.
        kv_tokens: u32,
    },
    /// Calls can never pass a quota.
    Quota {
        /// The keys of the quotas that may be too small.
        keys: Vec<String>,
        /// Whether one of them is never restored.
        may_be_spent: bool,
        /// Whether their models already have a fallback.
        has_fallback: bool,
    },
}

impl Shed {
    pub(super) const NAMES: &[&str] = &[
        "rejected",
        "fallbacks",
        "skipped_subagents",
        "dropped_messages",
        "cut_cascades",
        "exceeds_kv_cache",
        "exceeds_quota",
    ];

    /// What the runs shed in amounts that matter.
    pub(super) fn of_runs(sample: Sample<'_>) -> impl Iterator<Item = Shed> {
        let subagents = sample.mean(MetricKey::RefusedSubagents).zip(sample.mean(MetricKey::Subagents));
        let all = [
            (ShedCause::Admission, sample.mean(MetricKey::Rejected)),
            (ShedCause::Fallback, sample.mean(MetricKey::Fallbacks)),
            (ShedCause::RunningLimit, subagents.map(|(skipped, started)| skipped / (skipped + started))),
            (ShedCause::FullInbox, sample.mean(MetricKey::DroppedMessages)),
            (ShedCause::TurnLimit, sample.mean(MetricKey::CutCascades)),
        ];
        all.into_iter().filter_map(|(cause, ratio)| Shed::material(cause, ratio?))
    }

    /// Returns `None` if the fraction is too small to matter.
    pub fn material(cause: ShedCause, ratio: f64) -> Option<Shed> {
        (ratio >= RATIO_MIN).then_some(Shed { cause, ratio })
    }

    /// The name of its kind in JSON.
    pub(super) fn name(&self) -> &'static str {
        match self.cause {
            ShedCause::Admission => "rejected",
            ShedCause::Fallback => "fallbacks",
            ShedCause::RunningLimit => "skipped_subagents",
            ShedCause::FullInbox => "dropped_messages",
            ShedCause::TurnLimit => "cut_cascades",
            ShedCause::KvCache { .. } => "exceeds_kv_cache",
            ShedCause::Quota { .. } => "exceeds_quota",
        }
    }

    /// A call that never fits fails at any load, and a count of attempts does not show how many requests that ends.
    pub(super) fn effect(&self) -> Effect {
        match self.cause {
            ShedCause::KvCache { .. } | ShedCause::Quota { .. } => Effect::Unknown,
            _ => Effect::Ratio(self.ratio),
        }
    }
}
