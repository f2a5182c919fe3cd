//! What the recorder does at each event of a run.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::{ByToken, Half};
use ceiling_model::swarm::{
    AgentId, Answered, ContextAge, Decision, Fate, Packet, Recorder, Setback, Task, TaskId, Work, WorkEvent,
};

use super::StandardRecorder;
use crate::agent_time::Waste;
use crate::bill_record::add_tokens;
use crate::counters::GateVisits;
use crate::delays::Ending;
use crate::latency_record::LatencyRecord;
use crate::period_waits::PeriodWaits;

impl StandardRecorder {
    /// Returns the latency records for the kind of `task` and for the periods that include `at`.
    fn groups_of(&mut self, task: &Task, at: SimTime) -> impl Iterator<Item = &mut LatencyRecord> {
        let indices = self.group_indices(task, at);
        let all = self.groups.iter_mut().enumerate();
        all.filter(move |(index, _)| indices.contains(&Some(*index))).map(|(_, group)| group)
    }

    fn group_indices(&self, task: &Task, at: SimTime) -> [Option<usize>; 3] {
        let kind = Some(usize::from(task.work.kind)).filter(|kind| *kind < self.kind_count);
        let phase = self.phases.at(at).map(|phase| self.kind_count + phase);
        [kind, phase, self.is_in_fault(at).then(|| self.groups.len() - 1)]
    }

    /// The readings in which something at this instant counts, if the run must settle.
    fn half_at(&mut self, at: SimTime) -> Option<&mut Half> {
        self.settling.as_mut()?.half_at(at)
    }

    fn is_in_fault(&self, at: SimTime) -> bool {
        self.fault_period.as_ref().is_some_and(|period| period.contains(at))
    }

    /// Records that a task of the window has failed. It also counts for a fault that has interrupted it.
    fn record_failure(&mut self, now: SimTime, task: &Task, fate: Fate) {
        self.periods.iter_mut().for_each(|all| all.note_failed(now, task, |one| one.record_failure(fate)));
        self.groups_of(task, task.released_at).for_each(|group| group.record_failure(fate));
        self.half_at(task.released_at).into_iter().for_each(|half| half.failed_count += 1);
        let is_in_fault = self.is_in_fault(task.released_at);
        if let Some(completions) = self.completions.as_mut().filter(|_| is_in_fault) {
            completions.arrivals_in_faults[1] += 1;
        }
        if !is_in_fault && self.fault_period.as_ref().is_some_and(|one| one.has_begun_since(task.released_at))
        {
            self.groups.last_mut().into_iter().for_each(|group| group.record_failure(fate));
        }
    }

    /// Records the latency of a task that arrived in the window and has completed or been censored.
    fn record_latency(&mut self, now: SimTime, task: &Task) {
        let (latency, deadline) = (now - task.released_at, self.deadline);
        self.whole.record_latency(latency, task, deadline);
        if !self.groups.is_empty() {
            self.groups_of(task, task.released_at)
                .for_each(|group| group.record_latency(latency, task, deadline));
        }
        if self.periods.is_some() {
            self.note_in_periods(now, task, |record| record.record_latency(latency, task, deadline));
        }
        if let Some(rounds) = &mut self.rounds {
            rounds.record(task.work.round as usize, task.work.solve.as_s());
        }
        if self.settling.is_some() {
            self.note_settling(task, latency);
        }
    }

    /// Applies `note` to the periods of a task that ends `now`. It counts for an event that has interrupted it.
    #[inline(never)]
    fn note_in_periods(&mut self, now: SimTime, task: &Task, note: impl Fn(&mut LatencyRecord)) {
        let Some(periods) = &mut self.periods else { return };
        let event_at = periods.interrupting_event(task.released_at..now);
        periods.note_at(event_at.unwrap_or(task.released_at), task, &note);
        if event_at.is_some() && !self.is_in_fault(task.released_at) {
            self.groups.last_mut().into_iter().for_each(note);
        }
    }

    #[inline(never)]
    fn note_settling(&mut self, task: &Task, latency: SimDuration) {
        let groups = self.group_indices(task, task.released_at);
        self.settling.iter_mut().for_each(|record| record.note_latency(task, latency, groups));
        if self.deadline.is_some_and(|deadline| latency > deadline) {
            self.half_at(task.released_at).into_iter().for_each(|half| half.late_count += 1);
        }
    }

    /// Applies `note` to the periods in which a wait of the window has begun, which has lasted until `now`.
    #[inline]
    fn note_wait(&mut self, now: SimTime, wait: SimDuration, note: impl Fn(&mut PeriodWaits)) {
        if let Some(periods) = &mut self.periods {
            let began_at = SimTime::from_ns(now.as_ns().saturating_sub(wait.as_ns()));
            if self.window.contains(began_at) {
                periods.note_wait(began_at, note);
            }
        }
    }

    /// Counts the tokens that a task of the window states.
    #[inline]
    fn count_tokens(&mut self, at: SimTime, kind: u8, input: u32, output: u32) {
        self.input_tokens += u64::from(input);
        self.output_tokens += u64::from(output);
        if let Some(record) = self.bill.as_mut().and_then(|bill| bill.kind_at(at, kind)) {
            add_tokens(&mut record.task_tokens, input, output);
        }
    }

    fn is_rework(&self, task: &Task) -> bool {
        task.step().is_some_and(|step| self.repetitions.contains(step))
    }

    #[inline(never)]
    fn note_work(&mut self, now: SimTime, id: TaskId, task: &Task, event: WorkEvent) {
        let of_reuse = self.learning.as_mut().map(|learning| std::mem::take(&mut learning.waste));
        let done_at = self.backlog.as_ref().and_then(|backlog| backlog.done_at);
        let late_ns = done_at.map_or(0, |done_at| now.since(done_at).as_ns());
        let waste = Waste { is_rework: self.is_rework(task), late_ns, ..of_reuse.unwrap_or_default() };
        self.agent_time.iter_mut().for_each(|time| time.note(id, task, event, waste));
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
        if let Some(bursts) = self.bursts.as_mut().filter(|_| self.window.contains(now)) {
            bursts.note_arrival(now);
        }
        if let Some(backlog) = &mut self.backlog {
            backlog.note_released(now);
        }
        if let Some(completions) = &mut self.completions {
            completions.note_released(now);
        }
        if let Some(timeline) = &mut self.timeline {
            timeline.count_released(now);
        }
    }

    fn on_step_ended(&mut self, now: SimTime, task: &Task, is_done: bool) {
        if self.window.contains(now) {
            self.count_tokens(now, task.work.kind, task.work.input_tokens, task.work.output_tokens);
            self.ended_step_count += 1;
            self.step_count += u64::from(is_done);
            self.repeated_count += u64::from(is_done && self.is_rework(task));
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
        self.bill.iter_mut().for_each(|bill| bill.note_ended(now, task.work.kind));
        if !self.groups.is_empty() {
            self.groups_of(task, now).for_each(|group| group.completed_in_window += is_in_window);
        }
        if let Some(backlog) = &mut self.backlog {
            backlog.note_ended(now, task, Fate::Open);
        }
        if let Some(completions) = &mut self.completions {
            completions.count(now);
            completions.tasks.note(now, task, Ending::Completed);
        }
        if let Some(timeline) = &mut self.timeline {
            timeline.count_completed(now);
        }
        if let Some(learning) = &mut self.learning {
            learning.on_completed(now);
        }
    }

    fn on_decided(&mut self, now: SimTime, agent: AgentId, task: &Task, decision: &Decision) {
        let Some(learning) = &mut self.learning else { return };
        learning.on_decided(now, agent, task, decision);
        if let Some(half) = self.half_at(now) {
            half.answer_count += 1;
            half.reuse_count += u64::from(decision.reused.is_some() && !decision.has_failed);
        }
    }

    forward_to_learning! {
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
        self.completions.iter_mut().for_each(|all| all.tasks.note(now, task, Ending::Unfinished));
        self.settling.iter_mut().for_each(|record| record.note_unfinished(now, task));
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
            visits.add(wait, stay);
        }
        self.note_wait(now, stay, |waits| waits.coordinators.entry(index).or_default().add(wait, stay));
    }

    fn on_gate_reached(&mut self, now: SimTime) {
        self.backlog.iter_mut().for_each(|backlog| backlog.note_at_gate(now, true));
    }

    fn on_gate_served(&mut self, now: SimTime, index: usize, wait: SimDuration) {
        self.backlog.iter_mut().for_each(|backlog| backlog.note_at_gate(now, false));
        self.settling.iter_mut().for_each(|record| record.note_wait_at_gate(now, wait));
        self.note_wait(now, wait, |waits| GateVisits::note(&mut waits.gates, index, wait));
        if self.window.contains(now) {
            GateVisits::note(&mut self.gates, index, wait);
        }
    }

    fn on_unit_taken(&mut self, now: SimTime, index: usize, wait: SimDuration) {
        self.note_wait(now, wait, |waits| GateVisits::note(&mut waits.units, index, wait));
        if self.window.contains(now) {
            GateVisits::note(&mut self.units, index, wait);
        }
    }

    fn on_rejected(&mut self, task: &Task) {
        if self.window.contains(task.released_at) {
            self.groups_of(task, task.released_at).for_each(|group| group.rejected_count += 1);
            self.periods.iter_mut().for_each(|all| all.note(task, |record| record.rejected_count += 1));
        }
    }

    fn on_lost(&mut self, now: SimTime, task: &Task, fate: Fate) {
        self.completions.iter_mut().for_each(|all| all.note_failed(now, task));
        self.losses.ended_count += u64::from(self.window.contains(now));
        self.bill.iter_mut().for_each(|bill| bill.note_ended(now, task.work.kind));
        self.backlog.iter_mut().for_each(|backlog| backlog.note_ended(now, task, fate));
        self.agent_time.iter_mut().for_each(|time| time.note_failed_job(task));
        self.timeline.iter_mut().for_each(|timeline| timeline.count_lost(now));
        if self.window.contains(task.released_at) {
            self.record_failure(now, task, fate);
            self.losses.given_up_count += u64::from(fate == Fate::GivenUp);
            self.losses.lost_count += u64::from(fate == Fate::Lost);
            self.losses.overtaken_count += u64::from(fate == Fate::Overtaken);
        }
    }

    fn on_fetched(&mut self, now: SimTime, wait: SimDuration) {
        self.note_wait(now, wait, |waits| waits.fetches.add(wait));
        if self.window.contains(now) {
            self.fetches.job_count += 1;
            self.fetches.wait_ns += u128::from(wait.as_ns());
            self.fetches.wait_max = self.fetches.wait_max.max(wait);
        }
    }

    fn on_machines_changed(&mut self, now: SimTime, pool: usize, count: u32) {
        self.bill.iter_mut().for_each(|bill| bill.note_machines(now, pool, count));
    }

    fn on_slot_taken(&mut self, now: SimTime, pool: usize, kind: u8) {
        self.bill.iter_mut().for_each(|bill| bill.note_slot(now, pool, kind, 1));
    }

    fn on_slot_awaited(&mut self, until: SimTime, pool: usize, wait: SimDuration) {
        self.bill.iter_mut().for_each(|bill| bill.note_wait(until, pool, wait));
    }

    fn on_unit_kept(&mut self, now: SimTime, pool: usize, time_s: f64) {
        self.bill.iter_mut().for_each(|bill| bill.note_kept(now, pool, time_s));
    }

    fn on_slot_freed(&mut self, now: SimTime, pool: usize, kind: u8) {
        self.bill.iter_mut().for_each(|bill| bill.note_slot(now, pool, kind, -1));
    }

    fn on_tokens_billed(&mut self, now: SimTime, model: usize, kind: u8, tokens: ByToken<u32>) {
        if let Some((count, sum)) =
            self.bill.as_mut().and_then(|bill| bill.kind_at(now, kind)?.calls.get_mut(model))
        {
            (*count, *sum) = (*count + 1, sum.zip(tokens, |sum, count| sum + u64::from(count)));
        }
    }

    fn on_batches_changed(&mut self, now: SimTime, kinds: u64) {
        self.periods.iter_mut().for_each(|periods| periods.set_batches(now, kinds));
    }

    #[inline]
    fn on_begun(&mut self, now: SimTime, task: &Task) {
        if self.whole.starts.is_some() && self.window.contains(task.released_at) {
            let wait = now - task.released_at;
            self.whole.note_start(wait);
            if self.whole.starts.as_ref().is_some_and(|starts| starts.is_late(wait)) {
                self.half_at(task.released_at).into_iter().for_each(|half| half.late_count += 1);
            }
            self.groups_of(task, task.released_at).for_each(|group| group.note_start(wait));
            self.periods.iter_mut().for_each(|periods| periods.note(task, |record| record.note_start(wait)));
        }
    }

    fn on_empty_fetch(&mut self, now: SimTime) {
        self.fetches.empty_count += u64::from(self.window.contains(now));
    }

    fn on_done_again(&mut self, now: SimTime) {
        self.fetches.done_again_count += u64::from(self.window.contains(now));
    }

    fn on_call_timed_out(&mut self, now: SimTime) {
        self.settling.iter_mut().for_each(|record| record.note_timeout(now));
    }

    fn on_call_failed(&mut self, now: SimTime, work: &Work, spent: SimDuration) {
        if self.window.contains(now) {
            self.calls.failed_count += 1;
            self.calls.wasted_ns += u128::from(spent.as_ns());
            self.count_tokens(now, work.kind, work.input_tokens, 0);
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

    #[inline(always)]
    fn on_work(&mut self, now: SimTime, id: TaskId, task: &Task, event: WorkEvent) {
        self.setbacks.note_work(now, id, task, event);
        if self.agent_time.is_some() {
            self.note_work(now, id, task, event);
        }
    }

    fn on_tokens_wasted(&mut self, at: SimTime, kind: u8, input_tokens: u32, output_tokens: u32) {
        if self.window.contains(at) {
            self.count_tokens(at, kind, input_tokens, output_tokens);
        }
    }

    fn on_service_wasted(&mut self, _now: SimTime, spent: SimDuration) {
        self.agent_time.iter_mut().for_each(|time| time.note_failed_service(spent));
    }

    fn on_canceled(&mut self, now: SimTime, spent: SimDuration) {
        if self.window.contains(now) {
            self.calls.wasted_ns += u128::from(spent.as_ns());
        }
    }

    fn on_redone(&mut self, now: SimTime, spent: SimDuration) {
        if self.window.contains(now) {
            self.losses.redone_ns += u128::from(spent.as_ns());
        }
    }

    fn on_false_death(&mut self, now: SimTime) {
        self.losses.false_death_count += u64::from(self.window.contains(now));
    }

    fn on_adapted(&mut self, _now: SimTime) {
        self.losses.adapted_count += 1;
    }

    fn on_fault(&mut self, now: SimTime, begins: bool) {
        self.fault_period.iter_mut().for_each(|period| period.note(now, begins));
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

    fn on_tokens_spent(&mut self, now: SimTime, kind: Option<u8>, input_tokens: u32, output_tokens: u32) {
        let tokens = self.supervisor_tokens.get_or_insert_default();
        if self.window.contains(now) {
            add_tokens(tokens, input_tokens, output_tokens);
        }
        if let Some(bill) = self.bill.as_mut().filter(|bill| bill.window.contains(now)) {
            let sum = kind
                .map_or(&mut bill.common_tokens, |kind| &mut bill.kinds[usize::from(kind)].supervisor_tokens);
            add_tokens(sum, input_tokens, output_tokens);
        }
    }

    fn on_call_refused(&mut self, now: SimTime) {
        self.calls.refused_count += u64::from(self.window.contains(now));
    }

    fn on_first_token(&mut self, began_at: SimTime, time: SimDuration) {
        self.note_wait(began_at, SimDuration::ZERO, |waits| waits.first_tokens.record(time.as_ns()));
    }

    fn on_decoded(&mut self, began_at: SimTime, wait: SimDuration, per_token: Option<SimDuration>) {
        self.note_wait(began_at, SimDuration::ZERO, |waits| {
            waits.calls.wait_ns += u128::from(wait.as_ns());
            per_token.into_iter().for_each(|time| waits.output_tokens.record(time.as_ns()));
        });
    }

    fn on_call_served(&mut self, now: SimTime, wait: SimDuration) {
        self.note_wait(now, wait, |waits| waits.calls.add(wait));
        if self.window.contains(now) {
            self.calls.served_count += 1;
            self.calls.wait_ns += u128::from(wait.as_ns());
        }
    }

    #[inline]
    fn on_model_slots_changed(&mut self, now: SimTime, busy_model_slots: i64) {
        if let Some(timeline) = &mut self.timeline {
            timeline.change_model_slots(now, busy_model_slots);
        }
    }

    #[inline]
    fn on_agent_changed(&mut self, now: SimTime, agent: AgentId, busy_slots: i64) {
        self.setbacks.note_busy(now, agent, busy_slots);
    }

    #[inline(always)]
    fn on_delayed(&mut self, now: SimTime, id: TaskId, task: &Task, cause: Setback, delay: SimDuration) {
        self.setbacks.note_delay(now, id, task.agent(), cause, delay);
    }

    fn on_holding(&mut self, account: TaskId, resource: usize, is_held: bool) {
        self.setbacks.holders.note_holding(account, resource, is_held);
    }

    fn on_abandoned(&mut self, now: SimTime, cause: Setback) {
        self.setbacks.note_abandoned(now, cause);
    }
}
