//! Computes the metrics of a finished run from its raw measurements.

use ceiling_core::metrics::{Figures, KindTraffic, MetricKey, QueueReport, ResourceLoad};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{Bodies, BusyStation, FaultConfig, FaultEffect, Growth, Kind, Models, RunTotals};

use ceiling_scenario::{LogPeaks, Pool};

use super::queue_loads::set_loads_outside_batches;
use super::recorder::StandardRecorder;
use super::request::RunRequest;
use super::unshared::unshared_resources;

/// The raw measurements of a finished run.
pub(super) struct Measurements<'r, 'a> {
    pub(super) request: &'r RunRequest<'a>,
    pub(super) window: Window,
    /// The pools that the run has followed.
    pub(super) pools: Vec<Pool>,
    /// The message kind names of the coordination plane and of the learning plane.
    pub(super) kinds: (&'static [&'static str], &'static [&'static str]),
    /// The number of agent pairs that the learning plane allows to exchange outcomes. `None` if tasks have no problems.
    pub(super) paths_potential: Option<u64>,
    /// Set if the run replays a log.
    pub(super) log: Option<LogPeaks>,
    pub(super) remains: RunTotals<StandardRecorder>,
}

impl Measurements<'_, '_> {
    /// Computes all metrics that apply to this run.
    pub(super) fn metrics(&mut self) -> Figures {
        let mut metrics = Figures::default();
        self.latencies(&mut metrics);
        self.coordinators(&mut metrics);
        self.stations(&mut metrics);
        self.cpu(&mut metrics);
        self.models(&mut metrics);
        self.hosted_models(&mut metrics);
        self.bodies(&mut metrics);
        self.utilizations(&mut metrics);
        metrics.set_queues(QueueReport {
            queues: self.queue_uses(metrics.loads()),
            periods: Vec::new(),
            kinds: self.request.scenario.workload.kinds.0.iter().map(|kind| kind.name.clone()).collect(),
            has_streams: self.request.scenario.has_streams(),
            unshared: unshared_resources(self.request),
            own_fractions: self.own_fractions(&metrics),
            stranded_count: self.remains.stranded_count,
        });
        self.tokens_and_bill(&mut metrics);
        self.messages(&mut metrics);
        self.knowledge(&mut metrics);
        self.losses(&mut metrics);
        self.records(&mut metrics);
        self.fetches(&mut metrics);
        if let Some(backlog) = &mut self.remains.recorder.backlog {
            backlog.set_metrics(&mut metrics);
        }
        self.agent_time(&mut metrics);
        self.posts(&mut metrics);
        self.duplicates(&mut metrics);
        metrics.set_demands(Some(self.demands(&metrics)));
        set_loads_outside_batches(&mut metrics);
        let growth = self.growth();
        metrics.set(MetricKey::BacklogGrowth, growth.increase / growth.started);
        let rounds = self.remains.recorder.rounds.as_ref();
        metrics.set(MetricKey::RoundIcc, rounds.and_then(ceiling_core::metrics::Intraclass::correlation));
        metrics
    }

    /// Returns the growth in the number of workflows in progress over the window, and the number of arrivals in it.
    /// Both exclude the initial backlog.
    pub(super) fn growth(&self) -> Growth {
        let waiting = self.request.scenario.workload.backlog.map_or(0.0, |backlog| backlog.job_count.into());
        let [at_open, at_close] = self.remains.backlogs.map(|count| count as f64);
        let released = self.remains.recorder.released_in_window as f64;
        Growth { increase: at_close - at_open - waiting, started: released - waiting }
    }

    /// Returns the growth of the background work in progress over the window, and the amount that started in it.
    pub(super) fn background_growth(&self) -> Growth {
        let totals = self.remains.bodies.unwrap_or_default();
        let [at_open, at_close] = totals.background_backlogs.map(|count| count as f64);
        Growth { increase: at_close - at_open, started: totals.background_count as f64 }
    }

    /// Returns the station with the highest utilization, excluding model slots and gates. The first one wins a tie.
    pub(super) fn hottest(&self) -> &BusyStation {
        let stations = self.remains.busiest.iter();
        let hottest =
            stations.reduce(|best, one| if one.utilization > best.utilization { one } else { best });
        hottest.expect("every run has at least one agent, and so at least one inbox")
    }

    /// Returns the message traffic per task, by message kind.
    pub(super) fn traffic(&self) -> Vec<KindTraffic> {
        let coordination_kinds = self.kinds.0.iter().zip(0..);
        let learning_kinds = self.kinds.1.iter().zip(Kind::LEARNING..);
        let looks_back = self.request.scenario.workload.graph.looks_back();
        let context_kinds = Kind::OF_CONTEXT.iter().filter(|_| looks_back);
        let context_kinds = context_kinds.map(|(name, kind)| (name, kind.0));
        let of_features = Kind::OF_FEATURES.iter().filter(|(_, kind)| self.can_occur(*kind));
        let of_features = of_features.map(|(name, kind)| (name, kind.0));
        let all = coordination_kinds.chain(context_kinds).chain(learning_kinds).chain(of_features);
        all.map(|(kind, number)| KindTraffic {
            kind,
            messages_per_task: self.per_task(self.remains.sent_by_kind[usize::from(number)] as f64),
            bytes_per_task: self.per_task(self.remains.bytes_by_kind[usize::from(number)] as f64),
            cpu_s_per_task: self.per_task(self.remains.cpu_ns_by_kind[usize::from(number)] as f64 / 1e9),
        })
        .collect()
    }

    /// Whether the scenario has the feature that causes the messages of `kind`, or such jobs at a hub or an inbox.
    fn can_occur(&self, kind: Kind) -> bool {
        let scenario = self.request.scenario;
        let bodies = scenario.bodies.as_ref();
        match kind {
            Kind::POST => bodies.is_some_and(Bodies::have_posts),
            Kind::SUBAGENT_RESULT => bodies.is_some_and(Bodies::has_subagents),
            Kind::CALL => {
                let cpu = self.request.topology.cpu.as_ref();
                bodies.is_some() && cpu.is_some_and(|cpu| cpu.results.per_call.process_call_count.is_some())
            }
            Kind::CONNECT => {
                let topology = self.request.topology;
                topology.failover.has_effect(!scenario.faults.is_empty())
                    && topology.coordination.coordinator_count(1) > 0
            }
            Kind::INVALIDATE => scenario.knowledge.as_ref().is_some_and(|one| one.facts.has_invalidation()),
            _ => false,
        }
    }

    fn latencies(&mut self, metrics: &mut Figures) {
        use MetricKey::*;
        let recorder = &mut self.remains.recorder;
        recorder.whole.set_metrics(self.window, recorder.deadline.is_some(), metrics);
        metrics.set_request_count(recorder.released_in_window);
        let joined = recorder.joined_count as f64;
        metrics.set(JoinBarrierMean, recorder.barrier_ns as f64 / joined / 1e9);
        let repeated = (!recorder.repetitions.is_empty()).then_some(recorder.repeated_count as f64);
        metrics.set(Rework, repeated.map(|repeated| repeated / recorder.step_count as f64));
    }

    /// Sets the number of coordinators, and the metrics of the one with the highest utilization.
    fn coordinators(&mut self, metrics: &mut Figures) {
        use MetricKey::*;
        let coordinator_count = self.remains.recorder.coordinators.len();
        metrics.set(Coordinators, coordinator_count as f64);
        let Some(busiest) = self.busiest_coordinator() else { return };
        let account = &self.remains.stations.coordinators[busiest];
        metrics.set(HubCpu, account.utilisation(self.window));
        metrics.set(HubLevelMean, account.level_mean(self.window));
        self.remains.recorder.coordinators[busiest].set_metrics(metrics);
    }

    /// The index of the coordinator with the highest utilization.
    pub(super) fn busiest_coordinator(&self) -> Option<usize> {
        let utilization = |index: &usize| self.remains.stations.coordinators[*index].utilisation(self.window);
        (0..self.remains.recorder.coordinators.len()).max_by(|a, b| utilization(a).total_cmp(&utilization(b)))
    }

    fn stations(&self, metrics: &mut Figures) {
        use MetricKey::*;
        let stations = &self.remains.stations;
        let agent_count = f64::from(self.request.agent_count);
        let inboxes_s = stations.inbox_busy_ns.iter().copied().map(u128::from).sum::<u128>() as f64 / 1e9;
        let model_slots_s = stations.model_slots_busy_ns as f64 / 1e9;
        let mut inboxes_ns = stations.inbox_busy_ns.clone();
        inboxes_ns.sort_unstable();
        let busiest_ns = inboxes_ns.last().copied().unwrap_or(0);
        // The inbox utilization at the given quantile of the agents (nearest rank).
        let utilization = |quantile: f64| {
            let rank = (quantile * agent_count).ceil().max(1.0) as usize - 1;
            Some(inboxes_ns[rank] as f64 / self.window.length().as_ns() as f64)
        };
        metrics.set_all([InboxBusyP50, InboxBusyP99, InboxBusyMax], [0.5, 0.99, 1.0].map(utilization));
        metrics.set(HottestStation, self.hottest().utilization);
        metrics.set(LoadImbalance, busiest_ns as f64 / 1e9 / (inboxes_s / agent_count));
        let gates_busy = stations.gates.iter().map(|gate| gate.utilisation(self.window));
        metrics.set(GateBusy, gates_busy.reduce(f64::max));
        let agents_ratio = model_slots_s / (agent_count * self.window.length().as_s());
        let of_workers = self.held().find(ResourceLoad::is_of_agents).map(|load| load.utilization);
        metrics
            .set(AgentsBusy, of_workers.or(Some(agents_ratio).filter(|_| !self.request.has_spare_agents())));
        metrics.set(StateBytesMean, self.remains.state_bytes.mean(self.window));
        metrics.set(StateBytesMax, self.remains.state_bytes.max() as f64);
    }

    /// Sets the metrics for the kinds of failure that the scenario enables.
    fn losses(&self, metrics: &mut Figures) {
        use MetricKey::*;
        let scenario = self.request.scenario;
        let recorder = &self.remains.recorder;
        let released = recorder.released_in_window as f64;
        let models = self.remains.calls.as_ref().map(|calls| &calls.config);
        let can_calls_fail = models.is_some_and(Models::have_failures);
        if can_calls_fail {
            metrics.set(CallFailures, self.per_task(recorder.calls.failed_count as f64));
        }
        if can_calls_fail || scenario.can_cancel() {
            metrics.set(WastedMind, self.per_task(recorder.calls.wasted_ns as f64 / 1e9));
        }
        let admission = self.remains.admission.as_ref();
        metrics.set(Rejected, admission.map(|admission| admission.rejected_count() as f64 / released));
        let kills = scenario.workload.held.resources.iter().any(|config| config.kills);
        metrics.set(AdmissionWaitMean, admission.and_then(|admission| admission.session_wait_s));
        let has_failed =
            scenario.recording.as_ref().is_some_and(|recording| recording.replay.failed_count > 0);
        let can_abandon = scenario.can_abandon() || has_failed || self.request.topology.limits.can_fail();
        if kills || can_abandon || admission.is_some() || models.is_some_and(Models::can_abandon) {
            metrics.set(GivenUp, recorder.losses.given_up_count as f64 / released);
        }
        if !scenario.faults.is_empty() {
            metrics.set(Lost, recorder.losses.lost_count as f64 / released);
        }
        let failover = self.request.topology.failover;
        if !scenario.faults.is_empty() || failover.has_heartbeats {
            metrics.set(Redone, self.per_task(recorder.losses.redone_ns as f64 / 1e9));
        }
        let false_deaths_hz = recorder.losses.false_death_count as f64 / self.window.length().as_s();
        metrics.set(FalseDeaths, failover.takeover.map(|_| false_deaths_hz));
        let changes = |config: &FaultConfig| matches!(config.effect, FaultEffect::NewForm(_));
        let has_changes = scenario.faults.iter().any(changes);
        metrics.set(Adapted, has_changes.then_some(recorder.losses.adapted_count as f64));
    }

    /// Sets the metrics for shared records and for stale context.
    fn records(&mut self, metrics: &mut Figures) {
        let workload = &self.request.scenario.workload;
        let recorder = &mut self.remains.recorder;
        if workload.graph.changes_hz > 0.0 {
            recorder.contexts.set_metrics(metrics);
        }
        if let Some(records) = recorder.records.take() {
            records.set_metrics(recorder.whole.completed_in_window, metrics);
        }
        if workload.records.iter().all(|config| !config.notices_conflicts) {
            metrics.set(MetricKey::ConflictingWrites, None);
        }
        let overtakes = workload.records.iter().any(|config| config.cancels_waiting);
        let released = recorder.released_in_window as f64;
        metrics
            .set(MetricKey::Overtaken, overtakes.then(|| recorder.losses.overtaken_count as f64 / released));
    }

    /// Sets the fetch metrics, if agents fetch their jobs from a queue.
    fn fetches(&self, metrics: &mut Figures) {
        use MetricKey::*;
        if !self.request.topology.coordination.description().reports_fetches {
            return;
        }
        let fetches = &self.remains.recorder.fetches;
        metrics.set(EmptyFetches, fetches.empty_count as f64 / self.window.length().as_s());
        metrics.set(QueueWaitMean, fetches.wait_ns as f64 / fetches.job_count as f64 / 1e9);
        metrics.set(QueueWaitMax, (fetches.job_count > 0).then(|| fetches.wait_max.as_s()));
    }

    fn messages(&self, metrics: &mut Figures) {
        use MetricKey::*;
        let total = |by_kind: &[u64]| by_kind.iter().sum::<u64>() as f64;
        metrics.set(Messages, self.per_task(total(&self.remains.sent_by_kind)));
        metrics.set(Bytes, self.per_task(total(&self.remains.bytes_by_kind)));
        let (link_count, error_ratio) = (self.remains.link_count, self.remains.link_error_ratio);
        metrics.set(Links, link_count as f64);
        metrics.set(LinksError, error_ratio);
    }

    /// Sets the learning metrics, if tasks have problems.
    fn knowledge(&mut self, metrics: &mut Figures) {
        let model_slots_s = self.remains.stations.model_slots_busy_ns as f64 / 1e9;
        let completed_count = self.remains.recorder.whole.completed_in_window;
        metrics.set(MetricKey::PathsPotential, self.paths_potential.map(|count| count as f64));
        if let Some(learning) = &mut self.remains.recorder.learning {
            learning.set_metrics(completed_count, model_slots_s, metrics);
        }
    }

    /// Divides a total for the window by the number of tasks completed in it.
    pub(super) fn per_task(&self, total: f64) -> Option<f64> {
        let completed = self.remains.recorder.whole.completed_in_window;
        (completed > 0).then(|| total / completed as f64)
    }
}
