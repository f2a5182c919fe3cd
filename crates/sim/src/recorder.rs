//! Recorder: what is measured of every run.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{Intraclass, LatencyBatches, Percentiles, TimeWeightedLevel, Timeline};
use ceiling_core::stations::Window;
use ceiling_model::swarm::{AgentId, ContextAge, Decision, Fate, Packet, Recorder, StepSet, Task, Work};
use ceiling_model::workload::Phases;

use super::availability::Completions;
use super::backlog_record::BacklogRecord;
use super::counted::{Calls, Fetches, GateVisits, Losses, Visits};
use super::latency_record::LatencyRecord;
use super::learning_recorder::LearningRecorder;
use super::record_updates::{ContextAges, RecordUpdates};

/// The standard recorder.
pub(super) struct StandardRecorder {
    window: Window,
    /// Of all workflows.
    pub(super) whole: LatencyRecord,
    /// Of each kind of work, and then of each phase of arrivals.
    pub(super) groups: Vec<LatencyRecord>,
    pub(super) kind_count: usize,
    pub(super) phases: Phases,
    /// Barriers of the joins of workflows released in the window and completed, in total.
    pub(super) barrier_ns: i128,
    pub(super) joined_count: u64,
    /// The steps that repeat others, and how many were done of these and of all.
    pub(super) repetitions: StepSet,
    pub(super) repeated_count: u64,
    pub(super) step_count: u64,
    /// How long a workflow may take.
    pub(super) deadline: Option<SimDuration>,
    pub(super) released_in_window: u64,
    pub(super) input_tokens: u64,
    pub(super) output_tokens: u64,
    /// Whether a plane's own model burns tokens.
    pub(super) has_supervisor: bool,
    /// What became of calls at the provider.
    pub(super) calls: Calls,
    /// One per coordinator.
    pub(super) coordinators: Vec<Visits>,
    /// One per gate that was visited.
    pub(super) gates: Vec<GateVisits>,
    /// One per resource of which a unit was taken.
    pub(super) units: Vec<GateVisits>,
    pub(super) losses: Losses,
    /// What came of records, where work has any in common.
    pub(super) records: Option<RecordUpdates>,
    /// On what context steps were decided, where it changes.
    pub(super) contexts: ContextAges,
    /// When workflows were completed, if something fails.
    pub(super) completions: Option<Completions>,
    /// What became of questions for work, where a queue has it.
    pub(super) fetches: Fetches,
    /// How many agents there are, if that changes.
    pub(super) agents_up: Option<TimeWeightedLevel>,
    /// What became of the work that waited at the beginning, if any did.
    pub(super) backlog: Option<BacklogRecord>,
    pub(super) rounds: Option<Intraclass>,
    /// What came of problems, where tasks have any.
    pub(super) learning: Option<LearningRecorder>,
    pub(super) timeline: Option<Timeline>,
    /// All latencies in the order of completion, of a run of which nothing else is wanted.
    pub(super) pilot: Option<LatencyBatches>,
}

impl StandardRecorder {
    /// A recorder for `window` and so many coordinators; rounds are compared if they `are_alike`.
    pub(super) fn new(window: Window, coordinator_count: usize, are_alike: bool) -> Self {
        let visits = || Visits { waits: Percentiles::with_room(), waited_count: 0, stay_ns: 0 };
        StandardRecorder {
            window,
            whole: LatencyRecord::new(None),
            groups: Vec::new(),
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
            has_supervisor: false,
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
            rounds: are_alike.then(Intraclass::default),
            learning: None,
            timeline: None,
            pilot: None,
        }
    }

    /// A recorder of latencies alone.
    pub(super) fn of_pilot(window: Window) -> Self {
        StandardRecorder { pilot: Some(LatencyBatches::default()), ..StandardRecorder::new(window, 0, false) }
    }

    /// Workflows that ended in the window, completed or not.
    pub(super) fn ended_in_window(&self) -> u64 {
        self.whole.completed_in_window + self.losses.ended_count
    }

    /// The records of the groups that a workflow belongs to, with the phase of an instant.
    fn groups_of(&mut self, task: &Task, at: SimTime) -> impl Iterator<Item = &mut LatencyRecord> {
        let kind = Some(usize::from(task.work.kind)).filter(|kind| *kind < self.kind_count);
        let phase = self.phases.at(at).map(|phase| self.kind_count + phase);
        let is_own = move |place: usize| Some(place) == kind || Some(place) == phase;
        self.groups.iter_mut().enumerate().filter(move |(place, _)| is_own(*place)).map(|(_, group)| group)
    }

    /// A task that was released in the window has been completed, or is followed no further.
    fn follow(&mut self, now: SimTime, task: &Task) {
        let (latency, deadline) = (now - task.released_at, self.deadline);
        self.whole.follow(latency, task, deadline);
        if !self.groups.is_empty() {
            self.groups_of(task, task.released_at).for_each(|group| group.follow(latency, task, deadline));
        }
        if let Some(rounds) = &mut self.rounds {
            rounds.record(task.work.round as usize, task.work.solve.as_s());
        }
    }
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
            self.follow(now, task);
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

    fn on_decided(&mut self, now: SimTime, agent: AgentId, task: &Task, decision: &Decision) {
        if let Some(learning) = &mut self.learning {
            learning.on_decided(now, agent, task, decision);
        }
    }

    fn on_similarity_judged(&mut self, now: SimTime, preferring_first_count: u32) {
        if let Some(learning) = &mut self.learning {
            learning.on_similarity_judged(now, preferring_first_count);
        }
    }

    fn on_networks_compared(&mut self, now: SimTime, first_count: u32, has_moved: bool) {
        if let Some(learning) = &mut self.learning {
            learning.on_networks_compared(now, first_count, has_moved);
        }
    }

    fn on_emitted(&mut self, now: SimTime, interested_count: u32) {
        if let Some(learning) = &mut self.learning {
            learning.on_emitted(now, interested_count);
        }
    }

    fn on_usable(&mut self, now: SimTime, agent: AgentId, packet: &Packet, is_interested: bool) {
        if let Some(learning) = &mut self.learning {
            learning.on_usable(now, agent, packet, is_interested);
        }
    }

    fn on_copy(&mut self, now: SimTime) {
        if let Some(learning) = &mut self.learning {
            learning.on_copy(now);
        }
    }

    fn on_routed(&mut self, now: SimTime, hop_count: u8) {
        if let Some(learning) = &mut self.learning {
            learning.on_routed(now, hop_count);
        }
    }

    fn on_censored(&mut self, now: SimTime, task: &Task) {
        // How long it has lasted is a lower bound of how long it will.
        if self.window.contains(task.released_at) {
            self.follow(now, task);
        }
        // Nobody has begun with it: it has waited so long at least.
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

    fn on_record_written(&mut self, now: SimTime, place: usize, released_at: SimTime, is_overwrite: bool) {
        if let Some(records) = &mut self.records {
            records.note_written(now, place, released_at, is_overwrite);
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
        self.has_supervisor = true;
        if self.window.contains(now) {
            self.input_tokens += u64::from(input_tokens);
            self.output_tokens += u64::from(output_tokens);
        }
    }

    fn on_call_admitted(&mut self, now: SimTime, tokens: u32) {
        if self.window.contains(now) {
            self.calls.admitted_count += 1;
            self.calls.admitted_tokens += u64::from(tokens);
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
    fn on_minds_changed(&mut self, now: SimTime, busy_minds: i64) {
        if let Some(timeline) = &mut self.timeline {
            timeline.change_minds(now, busy_minds);
        }
    }
}
