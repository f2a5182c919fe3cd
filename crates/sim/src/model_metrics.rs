//! Computes the metrics of model calls and bodies.
//!
//! With several models, each `provider_` utilization is the highest among them, and counts only admitted calls.

use ceiling_core::metrics::{ExhaustedQuota, Figures, MetricKey};
use ceiling_model::swarm::{CallTotals, Counted, MaxTokensRule, ModelConfig, ModelTotals};

use super::measurements::Measurements;

impl Measurements<'_, '_> {
    /// Sets the metrics of the models' limits and calls. Each utilization is the highest among the models.
    pub(super) fn models(&self, metrics: &mut Figures) {
        use MetricKey::*;
        let Some(calls) = &self.remains.calls else { return };
        let (recorded, servers) = (&self.remains.recorder.calls, &self.remains.stations.model_servers);
        let limited =
            servers.iter().zip(&calls.config.servers).filter(|(_, config)| config.concurrency.is_some());
        metrics
            .set(ProviderBusy, limited.map(|(account, _)| account.utilisation(self.window)).reduce(f64::max));
        let length_s = self.window.length().as_s();
        let highest = |is_counted: fn(Counted) -> bool| {
            let is_of_model =
                |index: &u16| calls.config.list.iter().any(|model| model.quotas.contains(index));
            let quotas = (0..).zip(calls.config.quotas.iter().zip(&calls.quotas));
            let quotas = quotas.filter(|(index, (quota, _))| is_counted(quota.counts) && is_of_model(index));
            let ratios = quotas.map(|(_, (quota, used))| used.admitted as f64 / quota.allowed_in(length_s));
            ratios.filter(|ratio| ratio.is_finite()).reduce(f64::max)
        };
        metrics.set(ProviderTokens, highest(|counts| !matches!(counts, Counted::Requests | Counted::Cost)));
        metrics.set(ProviderRequests, highest(|counts| counts == Counted::Requests));
        let wait_ns = recorded.wait_ns + calls.hosted.as_ref().map_or(0, |hosted| hosted.wait_ns);
        metrics.set(ProviderWaitMean, wait_ns as f64 / recorded.served_count as f64 / 1e9);
        metrics.set(ProviderRefusals, self.per_task(recorded.refused_count as f64));
        let Some(config) = self.request.scenario.named_models() else { return };
        let sum = |count: fn(&ModelTotals) -> u64| calls.models.iter().map(count).sum::<u64>() as f64;
        let answered_count = sum(|model| model.answered_count);
        metrics.set(ModelCalls, self.per_task(answered_count));
        metrics.set_exhausted_quotas(self.exhausted_quotas(calls));
        let busy_s: f64 = servers.iter().map(|account| account.busy_ns as f64 / 1e9).sum();
        metrics.set(CallsInService, busy_s / length_s);
        if config.routes.iter().any(|route| route.fallback.is_some()) {
            metrics.set(Fallbacks, sum(|model| model.fallback_count) / answered_count);
        }
        if config.can_be_oversized() {
            metrics.set(OversizedCalls, self.per_request(sum(|model| model.oversized_count)));
        }
        if config.list.iter().any(|model| model.cache.is_some()) || calls.hosted.is_some() {
            let input = sum(|model| model.tokens.input + model.tokens.cache_write + model.tokens.cache_read);
            metrics.set(CacheHits, sum(|model| model.tokens.cache_read) / input);
        }
    }

    fn exhausted_quotas(&self, CallTotals { config, quotas, .. }: &CallTotals) -> Vec<ExhaustedQuota> {
        let exhausted =
            (0..).zip(config.quotas.iter().zip(quotas)).filter(|(_, (_, used))| used.exhausted_ns > 0);
        let described = exhausted.map(|(index, (quota, used))| {
            let counts_max_tokens = |model: &ModelConfig| {
                model.quotas.contains(&index)
                    && model.max_tokens.is_some()
                    && model.accounting.max_tokens_rule != MaxTokensRule::Ignored
            };
            ExhaustedQuota {
                id: quota.id.clone(),
                time_ratio: used.exhausted_ns as f64 / self.window.length().as_ns() as f64,
                counts_max_tokens: matches!(quota.counts, Counted::Tokens | Counted::OutputTokens)
                    && config.list.iter().any(counts_max_tokens),
            }
        });
        described.collect()
    }

    /// Sets the metrics of the types of action that the bodies have.
    pub(super) fn bodies(&self, metrics: &mut Figures) {
        use ceiling_model::swarm::Action::{Spawn, Tool};
        use ceiling_model::swarm::ReplayOp;
        let Some((config, totals)) = self.request.scenario.bodies.as_ref().zip(self.remains.bodies) else {
            return;
        };
        let has = |is_wanted: fn(&ceiling_model::swarm::Action) -> bool| config.actions().any(is_wanted);
        let replays =
            |is_wanted: fn(&ReplayOp) -> bool| config.replay().is_some_and(|replay| replay.has(is_wanted));
        let counts = [
            (
                MetricKey::ToolCalls,
                has(|action| matches!(action, Tool(tool) if !tool.is_cpu)) || replays(ReplayOp::is_tool),
                totals.tool_call_count,
            ),
            (
                MetricKey::Subagents,
                has(|action| matches!(action, Spawn(..))) || replays(ReplayOp::is_subagent),
                totals.subagent_count,
            ),
            (
                MetricKey::RefusedSubagents,
                has(|action| matches!(action, Spawn(_, spawn) if spawn.running_max < u32::MAX)),
                totals.refused_subagent_count,
            ),
            (
                MetricKey::Compactions,
                config.list.iter().any(|body| body.compaction.is_some()),
                totals.compaction_count,
            ),
        ];
        for (metric, applies, count) in counts {
            metrics.set(metric, self.per_task(count as f64).filter(|_| applies));
        }
    }

    /// Divides a total for the window by the admitted requests that ended in it, successfully or not.
    pub(super) fn per_request(&self, total: f64) -> Option<f64> {
        let rejected_count =
            self.remains.admission.as_ref().map_or(0, |admission| admission.rejected_in_window_count);
        let count = self.remains.recorder.ended_in_window() - rejected_count;
        (count > 0).then(|| total / count as f64)
    }
}
