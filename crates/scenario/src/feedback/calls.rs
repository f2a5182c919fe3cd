//! The feedback loops of model calls.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::Server;
use ceiling_model::LoopKind;
use ceiling_model::swarm::{ModelConfig, Models, PROVIDER, Route};

use super::{FeedbackLoop, NEVER, Settings};
use crate::Loaded;

/// The timer of a call counts at most this many attempts, because their number may be unlimited.
const ATTEMPT_COUNT_MAX: u16 = 10;

/// A KV cache of this many tokens never fills.
const KV_TOKENS_MAX: u32 = 1_000_000_000;

/// A model, with the tables that configure it.
struct Called<'a> {
    models: &'a Models,
    model: &'a ModelConfig,
    table: String,
    /// The table that has the limits of its server.
    server_table: String,
    /// The route whose retry policy applies, and its table.
    route: &'a Route,
    route_table: String,
}

pub(super) fn loops(loaded: &Loaded) -> Vec<FeedbackLoop> {
    let scenario = &loaded.scenario;
    let Some(models) = scenario.called_models() else {
        return Vec::new();
    };
    let has_several_calls = scenario.bodies.is_some() || !scenario.workload.graph.is_a_task_alone();
    let of_model = |index| {
        let called = Called::of(loaded, models, index);
        let of_failures = called.abandoned_tasks().filter(|_| has_several_calls);
        [called.timeouts(), called.counted_rejections(), called.caches(), called.slowdown(), of_failures]
    };
    (0..models.list.len()).flat_map(of_model).flatten().collect()
}

impl<'a> Called<'a> {
    fn of(loaded: &Loaded, models: &'a Models, index: usize) -> Called<'a> {
        let model = &models.list[index];
        let table =
            if index < loaded.file.model.len() { format!("model[{index}]") } else { PROVIDER.to_owned() };
        let has_own_server = models.servers[usize::from(model.server)].id != Server::Provider;
        let balancer = loaded.file.route.iter().position(|route| route.models.contains(&model.name));
        Called {
            models,
            model,
            server_table: if has_own_server { table.clone() } else { PROVIDER.to_owned() },
            route: &models.routes[balancer.map_or(index, |route| models.list.len() + route)],
            route_table: balancer.map_or_else(|| table.clone(), |route| format!("route[{route}]")),
            table,
        }
    }

    fn timeouts(&self) -> Option<FeedbackLoop> {
        let timeout = SimDuration::from_s(self.model.timeout.as_ref()?.mean());
        let attempt_count = self.attempt_count().unwrap_or(u16::MAX).min(ATTEMPT_COUNT_MAX);
        let delay_s = |number| {
            self.route.retry.and_then(|retry| retry.delay(number, None, 0.5)).unwrap_or_default().as_s()
        };
        let delays = SimDuration::from_s((0..attempt_count - 1).map(delay_s).sum());
        let slot_count = self.models.servers[usize::from(self.model.server)].concurrency.map(u64::from);
        let queues = slot_count.into_iter().flat_map(|count| [2 * count, count / 2]);
        let queues = queues.map(|capacity| vec![format!("{}.queue_capacity={capacity}", self.server_table)]);
        Some(FeedbackLoop {
            kind: if attempt_count > 1 { LoopKind::Retries } else { LoopKind::Timeouts },
            timer: timeout.scaled(attempt_count.into()) + delays,
            removal: vec![format!("{}.timeout={NEVER}", self.table)],
            cures: queues.chain(self.fewer_attempts()).collect(),
        })
    }

    fn counted_rejections(&self) -> Option<FeedbackLoop> {
        let removal = format!("{}.accounting.counts_rejected_requests=false", self.table);
        (self.model.accounting.counts_rejected_requests && !self.model.quotas.is_empty()).then(|| {
            FeedbackLoop {
                cures: self.fewer_attempts(),
                ..FeedbackLoop::new(LoopKind::CountedRejections, removal)
            }
        })
    }

    fn abandoned_tasks(&self) -> Option<FeedbackLoop> {
        let has_bound = self.models.servers[usize::from(self.model.server)].queue_capacity.is_some();
        let can_fail = self.attempt_count().is_some() && (has_bound || !self.model.quotas.is_empty());
        let removal = format!("{}.retry.max_attempts={}", self.route_table, u16::MAX);
        can_fail.then(|| FeedbackLoop::new(LoopKind::AbandonedTasks, removal))
    }

    fn caches(&self) -> Option<FeedbackLoop> {
        let Some(hosting) = self.models.hosting(self.model) else {
            let key = format!("{}.cache.lifetime", self.table);
            return Some(FeedbackLoop::of_timer(LoopKind::PromptCache, &key, self.model.cache?.lifetime));
        };
        let setting = |tokens: u32| format!("{}.server.kv_tokens={tokens}", self.table);
        let tokens = hosting.fleet.kv_tokens?;
        let cures = [2, 4].map(|factor| vec![setting(tokens.saturating_mul(factor))]).into();
        Some(FeedbackLoop { cures, ..FeedbackLoop::new(LoopKind::KvCache, setting(KV_TOKENS_MAX)) })
    }

    fn slowdown(&self) -> Option<FeedbackLoop> {
        let loses_throughput = self.models.servers[usize::from(self.model.server)].slowdown > 1.0;
        loses_throughput
            .then(|| FeedbackLoop::new(LoopKind::Slowdown, format!("{}.slowdown=1", self.server_table)))
    }

    /// A breaker, and the smaller numbers of attempts.
    fn fewer_attempts(&self) -> Vec<Settings> {
        let breaker = self.model.breaker.is_none().then(|| format!("{}.breaker={{}}", self.table));
        let counts = [2, 1].into_iter().filter(|count| self.attempt_count().is_none_or(|own| *count < own));
        let limits = counts.map(|count| format!("{}.retry.max_attempts={count}", self.route_table));
        breaker.into_iter().chain(limits).map(|setting| vec![setting]).collect()
    }

    /// `None` means unlimited.
    fn attempt_count(&self) -> Option<u16> {
        self.route.retry?.attempt_count_max
    }
}
