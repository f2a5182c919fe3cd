//! The recorder that collects the measurements of every run.

use ceiling_core::internal::ByToken;
use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Intraclass, LatencyBatches, Percentiles, TimeWeightedLevel, Timeline};
use ceiling_core::stations::Window;
use ceiling_model::internal::Answered;
use ceiling_model::swarm::{AgentId, ContextAge, Decision, Fate, Packet, Recorder, StepSet, Task, Work};
use ceiling_model::workload::Phases;

use super::availability::Completions;
use super::backlog_record::BacklogRecord;
use super::counters::{Calls, Fetches, GateVisits, Losses, Visits};
use super::latency_record::LatencyRecord;
use super::learning_recorder::LearningRecorder;
use super::period_latencies::PeriodLatencies;
use super::record_updates::{ContextAges, RecordUpdates};

/// Collects the raw measurements from which the metrics of a run are computed.
pub(super) struct StandardRecorder {
    window: Window,
    /// The latencies of all workflows.
    pub(super) whole: LatencyRecord,
    /// The latencies by kind of work, followed by the latencies by arrival phase.
    pub(super) groups: Vec<LatencyRecord>,
    /// The latencies by period, if the run has several.
    pub(super) periods: Option<PeriodLatencies>,
    pub(super) kind_count: usize,
    pub(super) phases: Phases,
    /// The total barrier wait at joins, over the completed workflows that arrived in the window.
    pub(super) barrier_ns: i128,
    pub(super) joined_count: u64,
    /// The steps that are rework. `repeated_count` counts their executions, and `step_count` those of all steps.
    pub(super) repetitions: StepSet,
    pub(super) repeated_count: u64,
    pub(super) step_count: u64,
    /// The deadline of a workflow, measured from its arrival.
    pub(super) deadline: Option<SimDuration>,
    pub(super) released_in_window: u64,
    pub(super) input_tokens: u64,
    pub(super) output_tokens: u64,
    /// The tokens of a plane's own model calls, if it makes any.
    pub(super) supervisor_tokens: Option<ByToken<u64>>,
    pub(super) calls: Calls,
    /// The visits, by coordinator index.
    pub(super) coordinators: Vec<Visits>,
    /// The waits, by gate index. The vector grows when a gate is first visited.
    pub(super) gates: Vec<GateVisits>,
    /// The waits, by resource index. The vector grows when a resource is first acquired.
    pub(super) units: Vec<GateVisits>,
    pub(super) losses: Losses,
    /// Set if the workload has shared records.
    pub(super) records: Option<RecordUpdates>,
    /// Only used if the context changes during the run.
    pub(super) contexts: ContextAges,
    /// The completion times, for measuring availability. Set if the scenario has faults.
    pub(super) completions: Option<Completions>,
    pub(super) fetches: Fetches,
    /// The number of running agents over time, if it varies.
    pub(super) agents_up: Option<TimeWeightedLevel>,
    /// Set if the run starts with a backlog.
    pub(super) backlog: Option<BacklogRecord>,
    pub(super) rounds: Option<Intraclass>,
    pub(super) learning: Option<LearningRecorder>,
    pub(super) timeline: Option<Timeline>,
    /// All latencies in order of completion. Only set for pilot runs.
    pub(super) pilot: Option<LatencyBatches>,
}

impl StandardRecorder {
    /// Creates a recorder for `window`. If `has_rounds` is set, it also measures the correlation of step durations
    /// within rounds.
    pub(super) fn new(window: Window, coordinator_count: usize, has_rounds: bool) -> Self {
        let visits = || Visits { waits: Percentiles::with_room(), waited_count: 0, stay_ns: 0 };
        StandardRecorder {
            window,
            whole: LatencyRecord::new(None),
            groups: Vec::new(),
            periods: None,
            kind_count: 0,
            phases: Phases::default(),
            barrier_ns: 0,
            joined_count: 0,
            repetitions: StepSet::EMPTY,
            repeated_count: 0,
            step_count: 0,
            deadline: None,
            released_in_window: 0,
            input_tokens: 0,
            output_tokens: 0,
            supervisor_tokens: None,
            calls: Calls::default(),
            coordinators: (0..coordinator_count).map(|_| visits()).collect(),
            gates: Vec::new(),
            units: Vec::new(),
            losses: Losses::default(),
            records: None,
            contexts: ContextAges::default(),
            completions: None,
            fetches: Fetches::default(),
            agents_up: None,
            backlog: None,
            rounds: has_rounds.then(Intraclass::default),
            learning: None,
            timeline: None,
            pilot: None,
        }
    }

    /// Creates a recorder for a pilot run, which only needs latencies.
    pub(super) fn for_pilot(window: Window) -> Self {
        StandardRecorder { pilot: Some(LatencyBatches::default()), ..StandardRecorder::new(window, 0, false) }
    }

    /// Returns the number of workflows that completed or failed in the window.
    pub(super) fn ended_in_window(&self) -> u64 {
        self.whole.completed_in_window + self.losses.ended_count
    }

    /// Returns the latency records for the kind of `task` and for the arrival phase at time `at`.
    fn groups_of(&mut self, task: &Task, at: SimTime) -> impl Iterator<Item = &mut LatencyRecord> {
        let kind = Some(usize::from(task.work.kind)).filter(|kind| *kind < self.kind_count);
        let phase = self.phases.at(at).map(|phase| self.kind_count + phase);
        let is_own = move |index: usize| Some(index) == kind || Some(index) == phase;
        self.groups.iter_mut().enumerate().filter(move |(index, _)| is_own(*index)).map(|(_, group)| group)
    }

    /// Records the latency of a task that arrived in the window and has completed or been censored.
    fn record_latency(&mut self, now: SimTime, task: &Task) {
        let (latency, deadline) = (now - task.released_at, self.deadline);
        self.whole.record_latency(latency, task, deadline);
        if !self.groups.is_empty() {
            self.groups_of(task, task.released_at)
                .for_each(|group| group.record_latency(latency, task, deadline));
        }
        let period = self.periods.as_mut().map(|periods| periods.at(task.released_at));
        period.into_iter().for_each(|period| period.record_latency(latency, task, deadline));
        if let Some(rounds) = &mut self.rounds {
            rounds.record(task.work.round as usize, task.work.solve.as_s());
        }
    }
}

/// Declares methods that only call the method of the same name of the learning recorder, if there is one.
macro_rules! forward_to_learning {
    ($($method:ident($($argument:ident: $type:ty),*);)*) => {
        $(fn $method(&mut self, $($argument: $type),*) {
            if let Some(learning) = &mut self.learning {
                learning.$method($($argument),*);
            }
        })*
    };
}

impl Recorder for StandardRecorder {
    #[inline]
    fn on_released(&mut self, now: SimTime) {
        self.released_in_window += u64::from(self.window.contains(now));
        if let Some(backlog) = &mut self.backlog {
            backlog.note_released(now);
        }
        if let Some(timeline) = &mut self.timeline {
            timeline.count_released(now);
        }
    }

    fn on_step_ended(&mut self, now: SimTime, task: &Task, is_done: bool) {
        if self.window.contains(now) {
            self.input_tokens += u64::from(task.work.input_tokens);
            self.output_tokens += u64::from(task.work.output_tokens);
            let is_repeated = task.step().is_some_and(|step| self.repetitions.contains(step));
            self.step_count += u64::from(is_done);
            self.repeated_count += u64::from(is_done && is_repeated);
        }
    }

    fn on_joined(&mut self, task: &Task, barrier_ns: i64) {
        if self.window.contains(task.released_at) {
            self.barrier_ns += i128::from(barrier_ns);
            self.joined_count += 1;
        }
    }

    fn on_completed(&mut self, now: SimTime, task: &Task) {
        if let Some(latencies) = &mut self.pilot {
            return latencies.record(now, (now - task.released_at).as_ns());
        }
        if self.window.contains(task.released_at) {
            self.record_latency(now, task);
        }
        let is_in_window = u64::from(self.window.contains(now));
        self.whole.completed_in_window += is_in_window;
        if !self.groups.is_empty() {
            self.groups_of(task, now).for_each(|group| group.completed_in_window += is_in_window);
        }
        if let Some(backlog) = &mut self.backlog {
            backlog.note_ended(now, task, Fate::Open);
        }
        if let Some(completions) = &mut self.completions {
            completions.count(now);
        }
        if let Some(timeline) = &mut self.timeline {
            timeline.count_completed(now);
        }
        if let Some(learning) = &mut self.learning {
            learning.on_completed(now);
        }
    }

    forward_to_learning! {
        on_decided(now: SimTime, agent: AgentId, task: &Task, decision: &Decision);
        on_answered(now: SimTime, answered: Answered);
        on_match_evicted(now: SimTime);
        on_similarity_judged(now: SimTime, preferring_first_count: u32);
        on_networks_compared(now: SimTime, first_count: u32, has_moved: bool);
        on_emitted(now: SimTime, interested_count: u32);
        on_usable(now: SimTime, agent: AgentId, packet: &Packet, is_interested: bool);
        on_copy(now: SimTime);
        on_routed(now: SimTime, hop_count: u8);
    }

    fn on_censored(&mut self, now: SimTime, task: &Task) {
        // The time elapsed so far is a lower bound on the latency.
        if self.window.contains(task.released_at) {
            self.record_latency(now, task);
        }
        // If no agent has started the task, its wait so far is a lower bound on its start wait.
        if !task.has_begun() {
            self.on_begun(now, task);
        }
        if let Some(backlog) = &mut self.backlog {
            backlog.note_done(now, task);
        }
    }

    fn on_coordinator_served(&mut self, now: SimTime, index: usize, wait: SimDuration, stay: SimDuration) {
        if self.window.contains(now)
            && let Some(visits) = self.coordinators.get_mut(index)
        {
            visits.waits.record(wait.as_ns());
            visits.waited_count += u64::from(!wait.is_zero());
            visits.stay_ns += u128::from(stay.as_ns());
        }
    }

    fn on_gate_reached(&mut self, now: SimTime) {
        self.backlog.iter_mut().for_each(|backlog| backlog.note_at_gate(now, true));
    }

    fn on_gate_served(&mut self, now: SimTime, index: usize, wait: SimDuration) {
        self.backlog.iter_mut().for_each(|backlog| backlog.note_at_gate(now, false));
        if self.window.contains(now) {
            GateVisits::note(&mut self.gates, index, wait);
        }
    }

    fn on_unit_taken(&mut self, now: SimTime, index: usize, wait: SimDuration) {
        if self.window.contains(now) {
            GateVisits::note(&mut self.units, index, wait);
        }
    }

    fn on_lost(&mut self, now: SimTime, task: &Task, fate: Fate) {
        self.losses.ended_count += u64::from(self.window.contains(now));
        self.backlog.iter_mut().for_each(|backlog| backlog.note_ended(now, task, fate));
        self.timeline.iter_mut().for_each(|timeline| timeline.count_lost(now));
        if self.window.contains(task.released_at) {
            self.losses.given_up_count += u64::from(fate == Fate::GivenUp);
            self.losses.lost_count += u64::from(fate == Fate::Lost);
            self.losses.overtaken_count += u64::from(fate == Fate::Overtaken);
        }
    }

    fn on_fetched(&mut self, now: SimTime, wait: SimDuration) {
        if self.window.contains(now) {
            self.fetches.job_count += 1;
            self.fetches.wait_ns += u128::from(wait.as_ns());
            self.fetches.wait_max = self.fetches.wait_max.max(wait);
        }
    }

    fn on_agents_up(&mut self, now: SimTime, count: u32) {
        let level = self.agents_up.get_or_insert_default();
        level.set(now, count.into(), self.window);
    }

    #[inline]
    fn on_begun(&mut self, now: SimTime, task: &Task) {
        if self.whole.starts.is_some() && self.window.contains(task.released_at) {
            let wait = now - task.released_at;
            self.whole.note_start(wait);
            self.groups_of(task, task.released_at).for_each(|group| group.note_start(wait));
            self.periods.iter_mut().for_each(|periods| periods.at(task.released_at).note_start(wait));
        }
    }

    fn on_empty_fetch(&mut self, now: SimTime) {
        self.fetches.empty_count += u64::from(self.window.contains(now));
    }

    fn on_done_again(&mut self, now: SimTime) {
        self.fetches.done_again_count += u64::from(self.window.contains(now));
    }

    fn on_call_failed(&mut self, now: SimTime, work: &Work, spent: SimDuration) {
        if self.window.contains(now) {
            self.calls.failed_count += 1;
            self.calls.wasted_ns += u128::from(spent.as_ns());
            self.input_tokens += u64::from(work.input_tokens);
        }
    }

    fn on_record_written(&mut self, now: SimTime, index: usize, released_at: SimTime, is_overwrite: bool) {
        if let Some(records) = &mut self.records {
            records.note_written(now, index, released_at, is_overwrite);
        }
    }

    fn on_conflict(&mut self, now: SimTime) {
        if let Some(records) = &mut self.records {
            records.note_conflict(now);
        }
    }

    fn on_context_used(&mut self, now: SimTime, context: ContextAge) {
        if self.window.contains(now) {
            self.contexts.note(context);
        }
    }

    fn on_redone(&mut self, now: SimTime, spent: SimDuration) {
        if self.window.contains(now) {
            self.losses.redone_ns += u128::from(spent.as_ns());
        }
    }

    fn on_adapted(&mut self, _now: SimTime) {
        self.losses.adapted_count += 1;
    }

    fn on_fault(&mut self, now: SimTime, begins: bool) {
        if let Some(completions) = &mut self.completions {
            completions.note_fault(now, begins);
        }
    }

    fn watches_load(&self) -> bool {
        self.timeline.is_some()
    }

    fn on_load_changed(&mut self, now: SimTime, busy_cores: i64, waiting_jobs: i64) {
        if let Some(timeline) = &mut self.timeline {
            timeline.change_coordinator(now, busy_cores, waiting_jobs);
        }
    }

    fn on_tokens_spent(&mut self, now: SimTime, input_tokens: u32, output_tokens: u32) {
        let tokens = self.supervisor_tokens.get_or_insert_default();
        if self.window.contains(now) {
            tokens.input += u64::from(input_tokens);
            tokens.output += u64::from(output_tokens);
        }
    }

    fn on_call_refused(&mut self, now: SimTime) {
        self.calls.refused_count += u64::from(self.window.contains(now));
    }

    fn on_call_served(&mut self, now: SimTime, wait: SimDuration) {
        if self.window.contains(now) {
            self.calls.served_count += 1;
            self.calls.wait_ns += u128::from(wait.as_ns());
        }
    }

    #[inline]
    fn on_minds_changed(&mut self, now: SimTime, busy_model_slots: i64) {
        if let Some(timeline) = &mut self.timeline {
            timeline.change_minds(now, busy_model_slots);
        }
    }
}
