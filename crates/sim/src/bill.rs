//! Computes the tokens and the bill of a run: each model's tokens and each pool's machines, by kind of work.
//!
//! Tokens belong to the kind that has called. A pool's cost, with its idle time, is divided by the slot time that each kind has
//! held. What no kind has caused is divided by their requests.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Bill, BillItem, ByToken, Figures, MetricKey, ModelUse, PoolUse};
use ceiling_core::stations::DAY;
use ceiling_model::swarm::{CallTotals, MONEY_UNITS, ModelConfig, ModelTotals, PROVIDER, PoolOf};

use super::bill_record::{BillRecord, KindRecord, PoolRecord};
use super::learning_recorder::LearningRecorder;
use super::measurements::Measurements;

const HOURS_PER_DAY: f64 = 24.0;

/// The tokens that one model has billed in the window.
struct BilledTokens<'a> {
    name: &'a str,
    payee: Payee,
    totals: Option<&'a ModelTotals>,
    tokens: ByToken<u64>,
    /// The prices of a million tokens.
    prices: Option<ByToken<f64>>,
}

/// The provider, model or supervisor whose prices apply to a line of tokens in the bill.
#[derive(Clone, Copy)]
enum Payee {
    /// The only provider, for tasks and a supervisor.
    Provider,
    /// The model with this index.
    Model(usize),
    Supervisor,
}

impl BilledTokens<'_> {
    /// The cost by kind of token, in millionths of the currency.
    fn microcost(&self) -> Option<ByToken<f64>> {
        Some(self.tokens.zip(self.prices?, |count, price| count as f64 * price))
    }

    fn is_used(&self) -> bool {
        self.tokens != ByToken::default()
    }

    /// By kind of work: what it has paid in the window of the `record`.
    fn costs(&self, record: &BillRecord) -> Option<Vec<f64>> {
        let prices = self.prices?;
        let cost = |tokens: ByToken<u64>| {
            sum(tokens.zip(prices, |count, price| count as f64 * price).values()) / 1e6
        };
        let own = |kind: &KindRecord| match self.payee {
            Payee::Provider => cost(kind.task_tokens) + cost(kind.supervisor_tokens),
            Payee::Model(index) => cost(kind.calls[index].1),
            Payee::Supervisor => cost(kind.supervisor_tokens),
        };
        let common = if matches!(self.payee, Payee::Model(_)) { 0.0 } else { cost(record.common_tokens) };
        Some(
            record
                .kinds
                .iter()
                .zip(divided(common, &[], record))
                .map(|(kind, part)| own(kind) + part)
                .collect(),
        )
    }
}

impl Measurements<'_, '_> {
    /// Sets the tokens, the use of the pools, and the cost if it is known.
    pub(super) fn tokens_and_bill(&mut self, metrics: &mut Figures) {
        let mut record = self.remains.recorder.bill.take();
        record.iter_mut().for_each(|record| record.close());
        let mut bill = record.as_deref_mut().map(uses_of_pools).unwrap_or_default();
        let billed = self.billed_tokens();
        let has_tokens = self.set_tokens(&billed, metrics);
        if let Some(record) = &record {
            let of_agents = record
                .pools
                .iter()
                .zip(&bill.pools)
                .filter(|(own, _)| matches!(own.pool.of, PoolOf::Role(_)));
            let agent_counts =
                of_agents.map(|(own, used)| used.machine_count * f64::from(own.pool.config.slot_count));
            let varies = self.request.scenario.scales_agents(self.request.topology);
            metrics.set(
                MetricKey::AgentsUp,
                varies.then(|| sum(agent_counts).min(self.request.agent_count.into())),
            );
            if !record.lacks_whole_cycle {
                self.set_costs(if has_tokens { &billed } else { &[] }, record, &mut bill, metrics);
            }
            metrics.set_bill(bill);
        }
        self.remains.recorder.bill = record;
    }

    /// Returns whether the run counts any tokens.
    fn set_tokens(&self, billed: &[BilledTokens<'_>], metrics: &mut Figures) -> bool {
        let has_calls = self.request.scenario.named_models().is_some();
        let tokens = billed
            .iter()
            .fold(ByToken::<u64>::default(), |all, one| all.zip(one.tokens, |sum, count| sum + count));
        let is_priced = billed.iter().any(|one| one.prices.is_some());
        if has_calls || is_priced {
            metrics.set_models(self.model_uses(billed));
        }
        let has_tokens = !billed.is_empty() && (!has_calls || tokens != ByToken::default() || is_priced);
        if has_tokens {
            let input = tokens.input + tokens.cache_write + tokens.cache_read;
            metrics.set(MetricKey::InputTokens, self.per_task(input as f64));
            metrics.set(MetricKey::OutputTokens, self.per_task(tokens.output as f64));
        }
        has_tokens
    }

    /// Sets the costs, unless some tokens have a price and those of another model are unknown.
    fn set_costs(
        &self,
        billed: &[BilledTokens<'_>],
        record: &BillRecord,
        bill: &mut Bill,
        metrics: &mut Figures,
    ) {
        use MetricKey::*;
        let has_token_prices = billed.iter().any(|one| one.prices.is_some());
        let lacks_counts = |one: &BilledTokens<'_>| {
            one.totals.is_some_and(|totals| totals.answered_count > 0)
                && !self.request.scenario.billing().has_all_token_counts()
        };
        let is_unknown =
            |one: &&BilledTokens<'_>| if one.is_used() { one.prices.is_none() } else { lacks_counts(one) };
        if has_token_prices && billed.iter().filter(is_unknown).any(|one| !self.is_paid_by_the_hour(one)) {
            return;
        }
        let (window_days, bill_days) =
            [self.window, record.window].map(|own| own.length().as_s() / DAY.as_s()).into();
        let line = |name: &str, pool: Option<usize>, costs_per_day: Vec<f64>| BillItem {
            name: name.to_owned(),
            pool,
            costs_per_day,
        };
        let per_day = |costs: Vec<f64>| costs.into_iter().map(|cost| cost / bill_days).collect();
        bill.items
            .extend(billed.iter().filter_map(|one| Some(line(one.name, None, per_day(one.costs(record)?)))));
        let learning = self.remains.recorder.learning.as_ref().filter(|_| has_token_prices);
        let of_embeddings = learning.map_or(0.0, LearningRecorder::embedding_cost);
        bill.items.extend(
            (of_embeddings > 0.0)
                .then(|| line("embeddings", None, divided(of_embeddings / window_days, &[], record))),
        );
        let mut of_machines = 0.0;
        for (index, (own, used)) in record.pools.iter().zip(&bill.pools).enumerate() {
            if let Some(cost_per_day) =
                own.pool.config.price_per_hour.map(|price| price * HOURS_PER_DAY * used.machine_count)
            {
                of_machines += cost_per_day * window_days;
                bill.items.push(line(
                    &used.name,
                    Some(index),
                    divided(cost_per_day, &own.slot_times_s(), record),
                ));
            }
        }
        let has_single_bursts = self.set_apart_single_bursts(record, bill);
        let Some(cost_per_day) = bill.cost_per_day() else { return };
        let used = || billed.iter().filter(|one| one.is_used());
        let cost = sum(used().filter_map(BilledTokens::microcost).flat_map(ByToken::values)) / 1e6
            + of_embeddings
            + of_machines;
        metrics.set(Cost, self.per_task(cost));
        metrics.set(TotalCost, self.request.scenario.is_one_job().then_some(cost));
        metrics.set(CostPerRequest, self.per_request(cost));
        let is_whole_window = record.window.opens_at() == self.window.opens_at() && !has_single_bursts;
        metrics.set(
            CostPerDay,
            if is_whole_window { cost / self.window.length().as_s() * DAY.as_s() } else { cost_per_day },
        );
        let mut models = self.request.scenario.models.list.iter();
        if has_token_prices && metrics.value(CacheHits).is_some() && models.any(|model| model.cache.is_some())
        {
            let expired = |one: &BilledTokens<'_>| {
                Some(one.totals?.expired_tokens as f64 * one.prices?.cache_write / 1e6)
            };
            metrics.set(CacheExpiryCost, self.per_request(sum(used().filter_map(expired))));
        }
    }

    /// Moves the costs of the kinds with a single burst from the items of the `bill` to its totals. A pool that does not scale costs
    /// the same without them. Returns whether there are any.
    fn set_apart_single_bursts(&self, record: &BillRecord, bill: &mut Bill) -> bool {
        let workload = &self.request.scenario.workload;
        let starts: Vec<Option<SimDuration>> =
            (0..record.kinds.len()).map(|kind| workload.only_burst_at(kind)).collect();
        let mut totals = vec![0.0; starts.len()];
        let lasting = |costs: &[f64]| {
            Vec::from_iter(costs.iter().zip(&starts).map(|(cost, at)| if at.is_some() { 0.0 } else { *cost }))
        };
        for item in bill.items.iter_mut().filter(|_| starts.iter().any(Option::is_some)) {
            let own = lasting(&item.costs_per_day);
            if item.pool.is_some_and(|index| !bill.pools[index].is_scaled) {
                let weights =
                    if sum(own.iter().copied()) > 0.0 { own } else { lasting(&vec![1.0; own.len()]) };
                item.costs_per_day = divided(item.cost_per_day(), &weights, record);
            } else {
                let daily = std::mem::replace(&mut item.costs_per_day, own);
                totals
                    .iter_mut()
                    .zip(daily)
                    .for_each(|(total, cost)| *total += cost * record.window.length().as_s() / DAY.as_s());
            }
        }
        let is_measured =
            |at: &SimDuration| !bill.items.is_empty() && record.window.contains(SimTime::ZERO + *at);
        bill.one_time_costs =
            starts.iter().zip(totals).map(|(at, total)| at.filter(is_measured).and(Some(total))).collect();
        starts.iter().any(Option::is_some)
    }

    fn is_paid_by_the_hour(&self, billed: &BilledTokens<'_>) -> bool {
        let models = &self.request.scenario.models;
        let Payee::Model(index) = billed.payee else { return false };
        billed.prices.is_none()
            && models.servers[usize::from(models.list[index].server)].pool.price_per_hour.is_some()
    }

    /// The tokens of each model, and those of a supervisor. Empty if the run counts no tokens.
    fn billed_tokens(&self) -> Vec<BilledTokens<'_>> {
        let (scenario, recorder) = (self.request.scenario, &self.remains.recorder);
        let default_prices = scenario.models.default_prices;
        let Some(CallTotals { config, models, .. }) =
            self.remains.calls.as_ref().filter(|_| scenario.named_models().is_some())
        else {
            let supervisor = recorder.supervisor_tokens.unwrap_or_default();
            let (input, output) =
                (recorder.input_tokens + supervisor.input, recorder.output_tokens + supervisor.output);
            let billed = BilledTokens {
                name: PROVIDER,
                payee: Payee::Provider,
                totals: None,
                tokens: ByToken { input, output, ..ByToken::default() },
                prices: default_prices,
            };
            // A supervisor's token counts are known even if those of the tasks are not.
            return Vec::from_iter(
                (scenario.workload.knows_tokens() || recorder.supervisor_tokens.is_some()).then_some(billed),
            );
        };
        let prices_of =
            |model: &ModelConfig| Some(model.prices?.map(|units| units as f64 / (MONEY_UNITS / 1e6)));
        let of_models =
            config.list.iter().zip(models).enumerate().map(|(index, (model, totals))| BilledTokens {
                name: &model.name,
                payee: Payee::Model(index),
                totals: Some(totals),
                tokens: totals.tokens,
                prices: prices_of(model),
            });
        let prices = default_prices.or(prices_of(config.first_of(config.default_route)));
        let supervisor = recorder.supervisor_tokens.map(|tokens| BilledTokens {
            name: "supervisor",
            payee: Payee::Supervisor,
            totals: None,
            tokens,
            prices,
        });
        of_models.chain(supervisor).collect()
    }

    fn model_uses(&self, billed: &[BilledTokens<'_>]) -> Vec<ModelUse> {
        let Some(share) = self.per_request(1.0) else { return Vec::new() };
        let model_use = |one: &BilledTokens<'_>| ModelUse {
            name: one.name.to_owned(),
            calls: one.totals.map(|totals| totals.answered_count as f64 * share),
            unanswered_attempts: one.totals.map(|totals| totals.unanswered_count as f64 * share),
            tokens: one.tokens.map(|count| count as f64 * share),
            cost: one.microcost().map(|cost| cost.map(|part| part / 1e6 * share)),
        };
        billed.iter().map(model_use).collect()
    }
}

/// A bill with the use of the pools, and without costs.
fn uses_of_pools(record: &mut BillRecord) -> Bill {
    let length_ns = record.window.length().as_ns() as f64;
    let of_pool = |own: &mut PoolRecord| {
        let bin_ns = length_ns / own.machine_bins_ns.len() as f64;
        let slot_s = own.machine_ns / 1e9 * f64::from(own.pool.config.slot_count);
        PoolUse {
            name: own.pool.name(),
            id: own.pool.id.clone(),
            is_scaled: own.pool.config.scaling().is_some() || own.pool.is_on_demand(),
            machine_count: own.machine_ns / length_ns,
            busy_ratio: (slot_s > 0.0).then(|| (sum(own.slot_times_s()) / slot_s).min(1.0)),
            wait_s_mean: own.waits.mean_s(),
            wait_s_p95: own.waits.quantiles_s([0.95])[0],
            machine_counts: own.machine_bins_ns.iter().map(|time_ns| (time_ns / bin_ns) as f32).collect(),
            waits_s: own
                .wait_bins
                .iter()
                .map(|(count, sum_s)| (sum_s / (*count as f64).max(1.0)) as f32)
                .collect(),
        }
    };
    let rates_hz = |kind: &KindRecord| {
        kind.ended_counts
            .iter()
            .map(|count| (count * kind.ended_counts.len() as f64 / (length_ns / 1e9)) as f32)
            .collect()
    };
    Bill {
        items: Vec::new(),
        one_time_costs: Vec::new(),
        pools: record.pools.iter_mut().map(of_pool).collect(),
        cycle_s: record.cycle.map(|cycle| cycle.0.as_s()),
        rates_hz: record.kinds.iter().filter(|_| record.cycle.is_some()).map(rates_hz).collect(),
    }
}

/// Divides a `cost` among the kinds of work by their `weights`, or else by their requests, or else evenly.
fn divided(cost: f64, weights: &[f64], record: &BillRecord) -> Vec<f64> {
    let counts: Vec<f64> = record.kinds.iter().map(|kind| kind.ended_count as f64).collect();
    let even = vec![1.0; counts.len()];
    let weights =
        [weights, &counts].into_iter().find(|all| all.iter().any(|weight| *weight > 0.0)).unwrap_or(&even);
    weights.iter().map(|weight| cost * (weight / sum(weights.iter().copied()))).collect()
}

/// Unlike `Iterator::sum`, this gives no negative zero.
pub(super) fn sum(values: impl IntoIterator<Item = f64>) -> f64 {
    values.into_iter().fold(0.0, |sum, value| sum + value)
}
