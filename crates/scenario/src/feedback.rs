//! Lists the feedback loops of a topology: what repeats or slows work under a backlog, and which settings may cure that.
//!
//! A stalled run decides whether a load recovers, with or without a listed loop. The list gives the stall its length, and
//! offers causes and cures, which runs then try.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::Server;
use ceiling_model::swarm::{ModelConfig, Models, PROVIDER, Route};
use ceiling_model::workload::ArrivalPlan;
use ceiling_model::{LoopKind, StrategyLoop};
use ceiling_numbers::rounded;

use crate::Loaded;

/// A duration that no run reaches, in TOML syntax.
const NEVER: &str = "\"50000 h\"";

/// Admission control may allow these multiples of the usual tasks in progress.
const ADMISSION_FACTORS: [f64; 2] = [2.5, 1.4];

/// The timer of a call counts at most this many attempts, because their number may be unlimited.
const ATTEMPT_COUNT_MAX: u16 = 10;

/// A KV cache of this many tokens never fills.
const KV_TOKENS_MAX: u32 = 1_000_000_000;

/// Overrides in the syntax of `--set` that belong together. They may be invalid for the scenario.
pub type Settings = Vec<String>;

/// One way in which a backlog causes more work.
#[derive(Clone, Debug)]
pub struct FeedbackLoop {
    /// What repeats or slows the work.
    pub kind: LoopKind,
    /// How long work has to wait until the loop has its full effect.
    pub timer: SimDuration,
    /// The settings that switch it off.
    pub removal: Settings,
    /// The changes that a team could make, the least harmful first.
    pub cures: Vec<Settings>,
}

/// The undisturbed state of a system, to which a cure is sized.
#[derive(Clone, Copy, Debug)]
pub struct Usual {
    /// The tasks per second.
    pub throughput_hz: f64,
    /// Their mean latency.
    pub latency_s: f64,
}

impl FeedbackLoop {
    /// The feedback loops of a topology, one of each kind.
    pub fn all(loaded: &Loaded, topology: usize) -> Vec<FeedbackLoop> {
        let mut joined: Vec<FeedbackLoop> = Vec::new();
        let of_topology = [
            loops_of_strategy(loaded, topology),
            loops_of_takeover(loaded, topology),
            loops_of_work(loaded, topology),
        ];
        for one in loops_of_calls(loaded).into_iter().chain(of_topology.concat()) {
            match joined.iter_mut().find(|known| known.kind == one.kind) {
                Some(known) => known.join(one),
                None => joined.push(one),
            }
        }
        joined
    }

    fn new(kind: LoopKind, removal: String) -> FeedbackLoop {
        FeedbackLoop { kind, timer: SimDuration::ZERO, removal: vec![removal], cures: Vec::new() }
    }

    /// A loop that starts when the `timer` with this `key` expires. A longer timer may cure it.
    fn of_timer(kind: LoopKind, key: &str, timer: SimDuration) -> FeedbackLoop {
        let cures = longer(key, timer, &[4.0, 12.0]);
        FeedbackLoop { timer, cures, ..FeedbackLoop::new(kind, format!("{key}={NEVER}")) }
    }

    /// Adds the same loop of another model, record or pool.
    fn join(&mut self, other: FeedbackLoop) {
        self.timer = self.timer.max(other.timer);
        let new_cures = other.cures.get(self.cures.len()..).unwrap_or_default().to_vec();
        let pairs = self.cures.iter_mut().zip(other.cures).chain([(&mut self.removal, other.removal)]);
        for (own, mut more) in pairs {
            more.retain(|setting| !own.contains(setting));
            own.extend(more);
        }
        self.cures.extend(new_cures);
    }
}

impl Usual {
    /// The limits on the tasks in progress, which keep a backlog away from any loop.
    pub fn admission_cures(self) -> Vec<Settings> {
        let limit = |factor: f64| rounded((factor * self.throughput_hz * self.latency_s).ceil(), 2);
        ADMISSION_FACTORS.map(|factor| vec![format!("admission.max_in_progress={}", limit(factor))]).into()
    }
}

fn loops_of_strategy(loaded: &Loaded, topology: usize) -> Vec<FeedbackLoop> {
    let mut strategy = loaded.file.topology[topology].coordination.clone();
    let table = format!("topology[{topology}].coordination");
    let own = strategy.effects().feedback.and_then(|StrategyLoop { kind, key, time }| {
        let key = format!("{table}.{}.{key}", strategy.name());
        Some(match kind {
            LoopKind::Leases => FeedbackLoop::of_timer(kind, &key, time),
            LoopKind::Polling if loaded.scenario.workload.graph.is_a_task_alone() => return None,
            LoopKind::Polling => {
                let bound = vec![format!("{table}.{}.max_outstanding=1", strategy.name())];
                let cures = [vec![bound], longer(&key, time, &[3.0, 10.0])].concat();
                // Without polls no step would start, so they become free instead.
                let removal = ["send", "handle"].map(|cost| format!("agent.{cost}=\"0 s\"")).into();
                FeedbackLoop { kind, timer: SimDuration::ZERO, removal, cures }
            }
            _ => FeedbackLoop::new(kind, format!("{key}=\"0 s\"")),
        })
    });
    let scan = strategy
        .hub()
        .filter(|(_, hub)| !hub.per_waiting.is_zero())
        .map(|(path, _)| FeedbackLoop::new(LoopKind::HubScan, format!("{table}.{path}.per_waiting=\"0 s\"")));
    own.into_iter().chain(scan).collect()
}

/// The loops of a topology whose coordinator can drop its agents.
fn loops_of_takeover(loaded: &Loaded, topology: usize) -> Vec<FeedbackLoop> {
    let own = &loaded.scenario.topologies[topology];
    let Some(takeover) = own.failover.takeover.filter(|_| own.coordination.coordinator_count(1) > 0) else {
        return Vec::new();
    };
    let key = |key: &str| format!("topology[{topology}].{key}");
    let mut drops = FeedbackLoop::of_timer(LoopKind::Drops, &key("takeover"), takeover);
    let connect =
        loaded.file.stated_cpu().hub_label(topology, "connect").filter(|_| own.failover.has_connect_cost);
    let reconnects = connect.map(|connect| {
        let retry = own.transport.retry;
        let jitter =
            (retry.jitter < 1.0).then(|| vec![format!("{}=\"100 %\"", key("transport.retry.jitter"))]);
        let delays = longer(&key("transport.retry.max_delay"), retry.max_delay, &[4.0, 12.0]);
        let cures = jitter.into_iter().chain(delays).chain(drops.cures.clone()).collect();
        FeedbackLoop {
            timer: takeover,
            cures,
            ..FeedbackLoop::new(LoopKind::Reconnects, format!("{}=\"0 s\"", key(&connect)))
        }
    });
    if own.failover.grace.is_none() && !takeover.is_zero() {
        drops.cures.insert(0, vec![format!("{}=\"{takeover}\"", key("grace"))]);
    }
    reconnects.into_iter().chain([drops]).collect()
}

fn loops_of_work(loaded: &Loaded, topology: usize) -> Vec<FeedbackLoop> {
    let (scenario, mut loops) = (&loaded.scenario, Vec::new());
    for (index, record) in scenario.workload.records.iter().enumerate() {
        let name = toml::Value::from(record.name.as_str());
        let removal = format!("record[{index}]={{ name = {name}, count = {} }}", record.count);
        loops.extend(record.notices_conflicts.then(|| FeedbackLoop::new(LoopKind::Conflicts, removal)));
    }
    for (index, resource) in loaded.file.resource.iter().enumerate() {
        let key = format!("resource[{index}].max_wait");
        loops.extend(
            resource.max_wait.map(|wait| FeedbackLoop::of_timer(LoopKind::AbandonedTasks, &key, wait)),
        );
    }
    for (path, action) in loaded.file.actions() {
        let of_timeout =
            |time| FeedbackLoop::of_timer(LoopKind::AbandonedTasks, &format!("{path}.timeout"), time);
        let of_quorum = |count| FeedbackLoop::new(LoopKind::Hedges, format!("{path}.max_parallel={count}"));
        loops.extend(action.timeout.map(of_timeout).into_iter().chain(action.quorum.map(of_quorum)));
    }
    // Closed-loop clients start every run together and without outcomes, so the ceiling already covers that state.
    let is_open = !matches!(scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    let own = &scenario.topologies[topology];
    let stores_nothing =
        own.learning.description().is_baseline && loaded.file.topology[topology].memory == Some(0);
    let knowledge = scenario.knowledge_of(own).filter(|_| is_open && !stores_nothing);
    if let Some(lifetime_ns) = knowledge.and_then(|knowledge| knowledge.policy.time_to_live_ns) {
        let lifetime = SimDuration::from_ns(lifetime_ns);
        loops.push(FeedbackLoop::of_timer(LoopKind::OutcomeExpiry, "knowledge.time_to_live", lifetime));
    }
    loops
}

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

fn loops_of_calls(loaded: &Loaded) -> Vec<FeedbackLoop> {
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

/// The settings that multiply the `time` of `key` by each of `factors`.
fn longer(key: &str, time: SimDuration, factors: &[f64]) -> Vec<Settings> {
    factors.iter().map(|factor| vec![format!("{key}=\"{}\"", time.scaled(*factor))]).collect()
}
