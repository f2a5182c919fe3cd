//! Counts the attempts, tokens and money of each model, and checks that they are conserved.
//!
//! Rejected attempts are free. By default, so are the failed attempts of a `[[model]]` or a body. Repeated work is
//! billed: after a conflict, a crash or an expired lease, and for a duplicate, even one that outlasts the backlog.

use ceiling_core::metrics::ByToken;
use ceiling_serving::Usage;

use super::hosted::HostedTotals;
use super::quotas::QuotaUse;
use crate::swarm::behavior::models::{ModelConfig, Models};

/// The model calls in the window of a run.
#[derive(Clone, Debug)]
pub struct CallTotals {
    /// The configuration that the following lists refer to.
    pub config: Models,
    /// By model.
    pub models: Vec<ModelTotals>,
    /// By server.
    pub servers: Vec<ServerTotals>,
    /// By quota.
    pub quotas: Vec<QuotaUse>,
    /// Exists if any model is self-hosted.
    pub hosted: Option<HostedTotals>,
    /// Otherwise, the time from each answered call to its first token, unless the call states its whole time.
    pub first_tokens: ceiling_core::metrics::Percentiles,
}

/// The attempts at one model that ended in the window.
#[derive(Clone, Copy, Debug, Default)]
pub struct ModelTotals {
    /// The attempts whose answer reached the caller.
    pub answered_count: u64,
    /// The service time of the answered attempts.
    pub answered_ns: u128,
    /// The answered attempts that the model took as a fallback.
    pub fallback_count: u64,
    /// All other attempts.
    pub unanswered_count: u64,
    /// The unanswered attempts that were admitted, and then failed or timed out.
    pub failed_count: u64,
    /// The unanswered attempts that were admitted, and that a timeout or a quorum of their body then canceled.
    pub canceled_count: u64,
    /// The rejected attempts that a quota could never admit.
    pub oversized_count: u64,
    /// The billed tokens.
    pub tokens: ByToken<u64>,
    /// The billed cache writes that replaced an expired entry.
    pub expired_tokens: u64,
}

/// The load of one server in the window, in addition to that of its station.
#[derive(Clone, Debug, Default)]
pub struct ServerTotals {
    /// The throughput of a batching server as a fraction of its maximum.
    pub batch_utilization: Option<f64>,
    /// The service time of the calls that were abandoned or went to a fallback without being served.
    pub diverted_ns: u128,
    /// For a self-hosted model: the usage of each replica.
    pub replicas: Vec<Usage>,
}

/// Attempts with their tokens and cost.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Volume {
    attempts: u64,
    tokens: u64,
    cost: u128,
}

/// The accounts of one model.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Ledger {
    pub(super) window: ModelTotals,
    /// The attempts that were admitted in the whole run.
    admitted: Volume,
    /// The admitted attempts that have ended, with the part of their tokens and cost that was not billed.
    waived: Volume,
    billed: ByToken<u64>,
}

impl Volume {
    /// Adds one attempt.
    #[inline]
    pub(super) fn add(&mut self, model: &ModelConfig, tokens: ByToken<u32>) {
        self.attempts += 1;
        self.tokens += tokens.values().into_iter().map(u64::from).sum::<u64>();
        self.cost += model.cost(tokens);
    }
}

impl Ledger {
    #[inline]
    pub(super) fn admit(&mut self, model: &ModelConfig, tokens: ByToken<u32>) {
        self.admitted.add(model, tokens);
    }

    /// Replaces the cost of an attempt whose tokens the cache has divided anew.
    pub(super) fn readmit(&mut self, model: &ModelConfig, before: ByToken<u32>, after: ByToken<u32>) {
        self.admitted.cost = self.admitted.cost + model.cost(after) - model.cost(before);
    }

    /// Ends an attempt that was admitted with `tokens`, and bills `billed` of them.
    #[inline(always)]
    pub(super) fn bill(
        &mut self,
        model: &ModelConfig,
        tokens: ByToken<u32>,
        billed: ByToken<u32>,
        is_measured: bool,
    ) {
        let add = |total: u64, count: u32| total + u64::from(count);
        match tokens == billed {
            true => self.waived.attempts += 1,
            false => self.waived.add(model, tokens.zip(billed, |all, part| all - part)),
        }
        self.billed = self.billed.zip(billed, add);
        if is_measured {
            self.window.tokens = self.window.tokens.zip(billed, add);
        }
    }

    /// # Panics
    /// Unless every admitted attempt, token and unit of money was billed, was waived or is `in_progress`.
    pub(super) fn check(&self, model: &ModelConfig, in_progress: Volume) {
        let accounted = Volume {
            attempts: self.waived.attempts + in_progress.attempts,
            tokens: self.billed.values().iter().sum::<u64>() + self.waived.tokens + in_progress.tokens,
            cost: model.cost(self.billed) + self.waived.cost + in_progress.cost,
        };
        assert_eq!(self.admitted, accounted, "the calls, tokens and cost of `{}` are conserved", model.name);
    }
}
