//! Computes the metrics of model calls, bodies, tokens and cost.
//!
//! With several models, each `provider_` utilization is the highest among them, and counts only admitted calls.

use ceiling_core::metrics::{ByToken, ExhaustedQuota, Figures, MetricKey, ModelUse};
use ceiling_model::swarm::{
    CallTotals, Counted, MONEY_UNITS, MaxTokensRule, ModelConfig, ModelTotals, PROVIDER,
};

use super::learning_recorder::LearningRecorder;
use super::measurements::Measurements;

const SECONDS_PER_DAY: f64 = 86_400.0;

/// The tokens that one model has billed in the window.
struct Bill<'a> {
    name: &'a str,
    totals: Option<&'a ModelTotals>,
    tokens: ByToken<u64>,
    /// The prices of a million tokens.
    prices: Option<ByToken<f64>>,
}

impl Bill<'_> {
    /// The cost by kind of token, in millionths of the currency.
    fn microcost(&self) -> Option<ByToken<f64>> {
        Some(self.tokens.zip(self.prices?, |count, price| count as f64 * price))
    }
}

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

    /// Sets the tokens, and the cost if every model that is used has token counts, and prices unless those counts are zero.
    pub(super) fn tokens_and_cost(&self, metrics: &mut Figures) {
        use MetricKey::*;
        let bills = self.bills();
        let has_calls = self.request.scenario.named_models().is_some();
        let tokens = bills
            .iter()
            .fold(ByToken::<u64>::default(), |all, bill| all.zip(bill.tokens, |sum, count| sum + count));
        if bills.is_empty()
            || (has_calls && tokens == ByToken::default() && bills.iter().all(|bill| bill.prices.is_none()))
        {
            return metrics.set_models(self.model_uses(&bills));
        }
        metrics
            .set(InputTokens, self.per_task((tokens.input + tokens.cache_write + tokens.cache_read) as f64));
        metrics.set(OutputTokens, self.per_task(tokens.output as f64));
        let is_priced = bills.iter().any(|bill| bill.prices.is_some());
        if has_calls || is_priced {
            metrics.set_models(self.model_uses(&bills));
        }
        let used = || bills.iter().filter(|bill| bill.tokens != ByToken::default());
        let lacks_tokens = |bill: &Bill<'_>| {
            bill.tokens == ByToken::default() && bill.totals.is_some_and(|totals| totals.answered_count > 0)
        };
        let lacks_counts =
            bills.iter().any(lacks_tokens) && !self.request.scenario.billing().has_all_token_counts();
        if !is_priced || used().any(|bill| bill.prices.is_none()) || lacks_counts {
            return;
        }
        let cost =
            used().filter_map(Bill::microcost).flat_map(ByToken::values).fold(0.0, |sum, part| sum + part)
                / 1e6;
        let cost =
            cost + self.remains.recorder.learning.as_ref().map_or(0.0, LearningRecorder::embedding_cost);
        metrics.set(Cost, self.per_task(cost));
        metrics.set(TotalCost, self.request.scenario.is_one_job().then_some(cost));
        metrics.set(CostPerRequest, self.per_request(cost));
        metrics.set(CostPerDay, cost / self.window.length().as_s() * SECONDS_PER_DAY);
        let mut models = self.request.scenario.models.list.iter();
        if metrics.value(CacheHits).is_some() && models.any(|model| model.cache.is_some()) {
            let expired =
                |bill: &Bill<'_>| Some(bill.totals?.expired_tokens as f64 * bill.prices?.cache_write / 1e6);
            metrics.set(
                CacheExpiryCost,
                self.per_request(used().filter_map(expired).fold(0.0, |sum, part| sum + part)),
            );
        }
    }

    /// The bill of each model, and that of a supervisor. Empty if the run counts no tokens.
    fn bills(&self) -> Vec<Bill<'_>> {
        let (scenario, recorder) = (self.request.scenario, &self.remains.recorder);
        let default_prices = scenario.models.default_prices;
        let Some(CallTotals { config, models, .. }) =
            self.remains.calls.as_ref().filter(|_| scenario.named_models().is_some())
        else {
            let supervisor = recorder.supervisor_tokens.unwrap_or_default();
            let (input, output) =
                (recorder.input_tokens + supervisor.input, recorder.output_tokens + supervisor.output);
            let bill = Bill {
                name: PROVIDER,
                totals: None,
                tokens: ByToken { input, output, ..ByToken::default() },
                prices: default_prices,
            };
            // A supervisor's token counts are known even if those of the tasks are not.
            return Vec::from_iter(
                (scenario.workload.knows_tokens() || recorder.supervisor_tokens.is_some()).then_some(bill),
            );
        };
        let prices_of =
            |model: &ModelConfig| Some(model.prices?.map(|units| units as f64 / (MONEY_UNITS / 1e6)));
        let of_models = config.list.iter().zip(models).map(|(model, totals)| Bill {
            name: &model.name,
            totals: Some(totals),
            tokens: totals.tokens,
            prices: prices_of(model),
        });
        let prices = default_prices.or(prices_of(config.first_of(config.default_route)));
        let supervisor = recorder.supervisor_tokens.map(|tokens| Bill {
            name: "supervisor",
            totals: None,
            tokens,
            prices,
        });
        of_models.chain(supervisor).collect()
    }

    fn model_uses(&self, bills: &[Bill<'_>]) -> Vec<ModelUse> {
        let Some(share) = self.per_request(1.0) else { return Vec::new() };
        let model_use = |bill: &Bill<'_>| ModelUse {
            name: bill.name.to_owned(),
            calls: bill.totals.map(|totals| totals.answered_count as f64 * share),
            unanswered_attempts: bill.totals.map(|totals| totals.unanswered_count as f64 * share),
            tokens: bill.tokens.map(|count| count as f64 * share),
            cost: bill.microcost().map(|cost| cost.map(|part| part / 1e6 * share)),
        };
        bills.iter().map(model_use).collect()
    }

    /// Divides a total for the window by the admitted requests that ended in it, successfully or not.
    pub(super) fn per_request(&self, total: f64) -> Option<f64> {
        let rejected_count =
            self.remains.admission.as_ref().map_or(0, |admission| admission.rejected_in_window_count);
        let count = self.remains.recorder.ended_in_window() - rejected_count;
        (count > 0).then(|| total / count as f64)
    }
}
