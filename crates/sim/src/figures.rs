//! Figures: from what a run left behind to the numbers it is summed up in.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::{Figures, KindTraffic, MetricKey};
use ceiling_core::stations::Window;
use ceiling_model::coordination::CoordinationPlane;
use ceiling_model::internal::BusyStation;
use ceiling_model::internal::Growth;
use ceiling_model::internal::Remains;
use ceiling_model::swarm::{FaultEffect, FaultLaw, Kind, RateLimit};

use super::latency_record::LatencyRecord;
use super::recorder::StandardRecorder;
use super::request::RunRequest;

/// What a run left behind.
pub(super) struct Findings<'r, 'a> {
    pub(super) request: &'r RunRequest<'a>,
    pub(super) window: Window,
    /// When the run ended.
    pub(super) ended_at: SimTime,
    /// The names of the messages of the coordination and of the learning plane.
    pub(super) kinds: (&'static [&'static str], &'static [&'static str]),
    /// Pairs that the learning plane lets exchange outcomes, where tasks have problems.
    pub(super) paths_potential: Option<u64>,
    pub(super) remains: Remains<StandardRecorder>,
}

impl Findings<'_, '_> {
    /// Every figure that this run has.
    pub(super) fn figures(&mut self) -> Figures {
        let mut figures = Figures::default();
        self.latencies(&mut figures);
        self.coordinators(&mut figures);
        self.stations(&mut figures);
        self.provider(&mut figures);
        self.utilisations(&mut figures);
        self.costs(&mut figures);
        self.knowledge(&mut figures);
        self.losses(&mut figures);
        self.records(&mut figures);
        self.fetches(&mut figures);
        if let Some(backlog) = &mut self.remains.recorder.backlog {
            backlog.figures(&mut figures);
        }
        let growth = self.growth();
        figures.set(MetricKey::BacklogGrowth, growth.increase / growth.started);
        let rounds = self.remains.recorder.rounds.as_ref();
        figures.set(MetricKey::RoundIcc, rounds.and_then(ceiling_core::metrics::Intraclass::correlation));
        figures
    }

    /// By how much the workflows in progress have grown over the window, and how many came in it; what waits at the
    /// beginning was there before.
    pub(super) fn growth(&self) -> Growth {
        let waiting = self.request.scenario.workload.backlog.map_or(0.0, |backlog| backlog.job_count.into());
        let [at_open, at_close] = self.remains.backlogs.map(|count| count as f64);
        let released = self.remains.recorder.released_in_window as f64;
        Growth { increase: at_close - at_open - waiting, started: released - waiting }
    }

    /// The latencies of each kind of work, and of each phase of arrivals.
    pub(super) fn groups(&mut self) -> Vec<Figures> {
        let recorder = &mut self.remains.recorder;
        let has_deadline = recorder.deadline.is_some();
        let of_group = |(place, group): (usize, &mut LatencyRecord)| {
            let mut figures = Figures::default();
            group.figures(self.window, has_deadline, &mut figures);
            if let Some(phase) = place.checked_sub(recorder.kind_count) {
                let time_s = |until| recorder.phases.time_in(phase, until).as_s();
                let length_s = time_s(self.window.closes_at()) - time_s(self.window.opens_at());
                figures.set(MetricKey::Throughput, group.completed_in_window as f64 / length_s);
            }
            figures
        };
        recorder.groups.iter_mut().enumerate().map(of_group).collect()
    }

    /// The busiest station that is no mind and no gate; of equals the first.
    pub(super) fn hottest(&self) -> &BusyStation {
        let stations = self.remains.busiest.iter();
        let hottest = stations.reduce(|best, one| if one.busy_ratio > best.busy_ratio { one } else { best });
        hottest.expect("a swarm has an agent, and an agent an inbox")
    }

    /// Messages by kind.
    pub(super) fn traffic(&self) -> Vec<KindTraffic> {
        let of_coordination = self.kinds.0.iter().zip(0..);
        let of_learning = self.kinds.1.iter().zip(Kind::LEARNING..);
        let looks_back = self.request.scenario.workload.blueprint.looks_back();
        let of_context = Kind::OF_CONTEXT.iter().filter(|_| looks_back);
        let of_context = of_context.map(|(name, kind)| (name, kind.0));
        let all = of_coordination.chain(of_context).chain(of_learning);
        all.map(|(kind, number)| KindTraffic {
            kind,
            messages_per_task: self.per_task(self.remains.sent_by_kind[usize::from(number)] as f64),
            bytes_per_task: self.per_task(self.remains.bytes_by_kind[usize::from(number)] as f64),
            cpu_s_per_task: self.per_task(self.remains.cpu_ns_by_kind[usize::from(number)] as f64 / 1e9),
        })
        .collect()
    }

    fn latencies(&mut self, figures: &mut Figures) {
        use MetricKey::*;
        let recorder = &mut self.remains.recorder;
        recorder.whole.figures(self.window, recorder.deadline.is_some(), figures);
        let joined = recorder.joined_count as f64;
        figures.set(JoinBarrierMean, recorder.barrier_ns as f64 / joined / 1e9);
        let repeated = (!recorder.repetitions.is_empty()).then_some(recorder.repeated_count as f64);
        figures.set(Rework, repeated.map(|repeated| repeated / recorder.step_count as f64));
    }

    /// The busiest coordinator.
    fn coordinators(&mut self, figures: &mut Figures) {
        use MetricKey::*;
        let coordinator_count = self.remains.recorder.coordinators.len();
        figures.set(Coordinators, coordinator_count as f64);
        let accounts = &self.remains.plant.coordinators;
        let utilisation = |index: &usize| accounts[*index].utilisation(self.window);
        let busiest = (0..coordinator_count).max_by(|a, b| utilisation(a).total_cmp(&utilisation(b)));
        let Some(busiest) = busiest else { return };
        figures.set(HubCpu, utilisation(&busiest));
        figures.set(HubLevelMean, accounts[busiest].level_mean(self.window));
        let visits = &mut self.remains.recorder.coordinators[busiest];
        let visit_count = visits.waits.count() as f64;
        figures.set(HubWaitRatio, visits.waited_count as f64 / visit_count);
        figures.set(HubWaitMean, visits.waits.mean_s());
        figures.set_distribution(HubWaitP50, &mut visits.waits);
        figures.set(HubTimeMean, visits.stay_ns as f64 / visit_count / 1e9);
    }

    fn stations(&self, figures: &mut Figures) {
        use MetricKey::*;
        let scenario = self.request.scenario;
        let plant = &self.remains.plant;
        let busy_s =
            |busy_ns: &mut dyn Iterator<Item = u64>| busy_ns.map(u128::from).sum::<u128>() as f64 / 1e9;
        let agent_count = f64::from(self.request.agent_count);
        let inboxes_s = busy_s(&mut plant.inbox_busy_ns.iter().copied());
        let minds_s = plant.minds_busy_ns as f64 / 1e9;
        let of_planes = plant.coordinators.iter().chain(&plant.stores);
        let coordination_s = inboxes_s + busy_s(&mut of_planes.map(|account| account.busy_ns));
        let mut inboxes_ns = plant.inbox_busy_ns.clone();
        inboxes_ns.sort_unstable();
        let busiest_ns = inboxes_ns.last().copied().unwrap_or(0);
        // The smallest value that so large a share of the agents does not exceed.
        let busy_ratio = |share: f64| {
            let rank = (share * agent_count).ceil().max(1.0) as usize - 1;
            Some(inboxes_ns[rank] as f64 / self.window.length().as_ns() as f64)
        };
        figures.set_all([InboxBusyP50, InboxBusyP99, InboxBusyMax], [0.5, 0.99, 1.0].map(busy_ratio));
        figures.set(HottestStation, self.hottest().busy_ratio);
        figures.set(LoadImbalance, busiest_ns as f64 / 1e9 / (inboxes_s / agent_count));
        let gates_busy = plant.gates.iter().map(|gate| gate.utilisation(self.window));
        figures.set(GateBusy, gates_busy.reduce(f64::max));
        figures.set(AgentsBusy, minds_s / (agent_count * self.window.length().as_s()));
        figures.set(CoordinationCpu, self.per_task(coordination_s));
        // A mind that waits for the provider burns nothing.
        let decided_s = plant.provider.map_or(minds_s, |account| account.busy_ns as f64 / 1e9);
        figures.set(ClusterCpu, self.per_task(coordination_s + scenario.mind_cpu_ratio * decided_s));
        figures.set(StateBytesMean, self.remains.state_bytes.mean(self.window));
        figures.set(StateBytesMax, self.remains.state_bytes.max() as f64);
    }

    /// The model service, where minds call one.
    fn provider(&self, figures: &mut Figures) {
        use MetricKey::*;
        let Some(law) = &self.request.scenario.provider else { return };
        let (calls, window) = (&self.remains.recorder.calls, self.window);
        let account = self.remains.plant.provider.filter(|_| law.concurrency.is_some());
        figures.set(ProviderBusy, account.map(|account| account.utilisation(window)));
        figures.set(ProviderTokens, self.provider_tokens_ratio());
        figures.set(ProviderRequests, self.provider_requests_ratio());
        figures.set(ProviderWaitMean, calls.wait_ns as f64 / calls.served_count as f64 / 1e9);
        figures.set(ProviderRefusals, self.per_task(calls.refused_count as f64));
    }

    /// Tokens that the provider's calls took in proportion to those that came back, if it counts them.
    pub(super) fn provider_tokens_ratio(&self) -> Option<f64> {
        let RateLimit { per_minute, .. } = self.request.scenario.provider.as_ref()?.tokens?;
        Some(self.remains.recorder.calls.admitted_tokens as f64 / self.come_back(per_minute))
    }

    /// The same of its requests.
    pub(super) fn provider_requests_ratio(&self) -> Option<f64> {
        let RateLimit { per_minute, .. } = self.request.scenario.provider.as_ref()?.requests?;
        Some(self.remains.recorder.calls.admitted_count as f64 / self.come_back(per_minute))
    }

    /// How many come back in the window.
    pub(super) fn come_back(&self, per_minute: u32) -> f64 {
        f64::from(per_minute) / 60.0 * self.window.length().as_s()
    }

    /// What went wrong, where something can.
    fn losses(&self, figures: &mut Figures) {
        use MetricKey::*;
        let scenario = self.request.scenario;
        let recorder = &self.remains.recorder;
        let released = recorder.released_in_window as f64;
        if let Some(provider) = scenario.provider.as_ref().filter(|provider| provider.mishaps.are_possible())
        {
            figures.set(CallFailures, self.per_task(recorder.calls.failed_count as f64));
            figures.set(WastedMind, self.per_task(recorder.calls.wasted_ns as f64 / 1e9));
            let gives_up = provider.mishaps.retry.is_some_and(|retry| retry.try_count_max.is_some());
            figures.set(GivenUp, gives_up.then(|| recorder.losses.given_up_count as f64 / released));
        }
        if scenario.workload.held.laws.iter().any(|law| law.kills) {
            figures.set(GivenUp, recorder.losses.given_up_count as f64 / released);
        }
        if !scenario.faults.is_empty() {
            figures.set(Lost, recorder.losses.lost_count as f64 / released);
            figures.set(Redone, self.per_task(recorder.losses.redone_ns as f64 / 1e9));
        }
        let changes = |law: &FaultLaw| matches!(law.effect, FaultEffect::NewForm(_));
        let has_changes = scenario.faults.iter().any(changes);
        figures.set(Adapted, has_changes.then_some(recorder.losses.adapted_count as f64));
    }

    /// What came of records that several write, and of context that changes.
    fn records(&mut self, figures: &mut Figures) {
        let workload = &self.request.scenario.workload;
        let recorder = &mut self.remains.recorder;
        if workload.blueprint.changes_hz > 0.0 {
            recorder.contexts.figures(figures);
        }
        if let Some(records) = recorder.records.take() {
            records.figures(recorder.whole.completed_in_window, figures);
        }
        let overtakes = workload.records.iter().any(|law| law.cancels_waiting);
        let released = recorder.released_in_window as f64;
        figures
            .set(MetricKey::Overtaken, overtakes.then(|| recorder.losses.overtaken_count as f64 / released));
    }

    /// How work was fetched, where a queue has it.
    fn fetches(&self, figures: &mut Figures) {
        use MetricKey::*;
        if !matches!(self.request.topology.coordination, CoordinationPlane::WorkQueue(_)) {
            return;
        }
        let fetches = &self.remains.recorder.fetches;
        figures.set(EmptyFetches, fetches.empty_count as f64 / self.window.length().as_s());
        figures.set(QueueWaitMean, fetches.wait_ns as f64 / fetches.job_count as f64 / 1e9);
        figures.set(QueueWaitMax, (fetches.job_count > 0).then(|| fetches.wait_max.as_s()));
        figures.set(DoneAgain, self.per_task(fetches.done_again_count as f64));
        if let Some(mut level) = self.remains.recorder.agents_up.clone() {
            level.set(self.ended_at, level.level(), self.window);
            figures.set(AgentsUp, level.mean(self.window));
        }
    }

    fn costs(&self, figures: &mut Figures) {
        use MetricKey::*;
        let recorder = &self.remains.recorder;
        let task = &self.request.scenario.workload;
        // A supervisor's are known where those of tasks are not.
        if task.knows_tokens() || recorder.has_supervisor {
            let (input, output) = (recorder.input_tokens as f64, recorder.output_tokens as f64);
            figures.set(InputTokens, self.per_task(input));
            figures.set(OutputTokens, self.per_task(output));
            let price = |prices: &ceiling_model::workload::Prices| {
                (input * prices.input_per_million + output * prices.output_per_million) / 1e6
            };
            figures.set(Cost, task.prices.as_ref().and_then(|prices| self.per_task(price(prices))));
        }
        let total = |by_kind: &[u64]| by_kind.iter().sum::<u64>() as f64;
        figures.set(Messages, self.per_task(total(&self.remains.sent_by_kind)));
        figures.set(Bytes, self.per_task(total(&self.remains.bytes_by_kind)));
        let (link_count, error_ratio) = (self.remains.link_count, self.remains.link_error_ratio);
        figures.set(Links, link_count as f64);
        figures.set(LinksError, error_ratio);
    }

    /// What came of problems, where tasks have any.
    fn knowledge(&mut self, figures: &mut Figures) {
        let minds_s = self.remains.plant.minds_busy_ns as f64 / 1e9;
        let completed_count = self.remains.recorder.whole.completed_in_window;
        figures.set(MetricKey::PathsPotential, self.paths_potential.map(|count| count as f64));
        if let Some(learning) = &mut self.remains.recorder.learning {
            learning.figures(completed_count, minds_s, figures);
        }
    }

    /// A total of the window for each task completed in it.
    fn per_task(&self, total: f64) -> Option<f64> {
        let completed = self.remains.recorder.whole.completed_in_window;
        (completed > 0).then(|| total / completed as f64)
    }
}
