//! Records: what work reads before it decides and writes when it has decided, while others do the same.
//!
//! ```text
//! one:     reads version 7 ─────────────▶ writes version 8
//! another:      reads version 7 ──────────────▶ writes version 9, and knows nothing of 8
//! ```
//!
//! A step that updates a record reads it as its decision begins, behind the wait for what it holds throughout, and
//! writes it as the decision ends. If somebody else has written meanwhile, either that update is *lost*, or the conflict is
//! noticed, and the decision is made anew on what is there now, in a time of its own. Which record of a kind a workflow
//! updates is drawn from its own number, so that all its steps mean the same one.
//!
//! Where newer work *cancels* what waits, a workflow is overtaken when another is released for the same record before any
//! decision of it has begun.
//!
//! *Not charged*: the messages by which a record is read and written; where they matter, the record is a store, or what
//! is held.

use ceiling_core::internal::Stream;
use ceiling_core::kernel::SimTime;
use ceiling_core::random::below;
use ceiling_core::stations::JobId;

use super::Fabric;
use crate::swarm::state::workflow::WorkflowId;
use crate::swarm::{Event, Fate, HeldResources, Message, Part, Ports, Recorder, TaskId, Workload};

/// Records of one kind as a scenario sets them up.
#[derive(Clone, Debug)]
pub struct RecordLaw {
    /// What they are called.
    pub name: String,
    /// How many there are.
    pub count: u32,
    /// Whether a write notices that the record has changed since it was read: then the decision is made again.
    pub notices_conflicts: bool,
    /// Whether newer work cancels what still waits for the same record.
    pub cancels_waiting: bool,
}

/// The records of a run.
pub(super) struct Records {
    laws: Vec<RecordLaw>,
    /// What each step updates; of tasks alone, the first.
    updates: Vec<Option<u16>>,
    /// Where the records of each kind begin among all.
    offsets: Vec<usize>,
    /// How often each record has been written.
    versions: Vec<u32>,
    /// The version that a task has read, and when, by the task's place.
    read: Vec<(u32, SimTime)>,
    /// By kind: the time in the window from reading to writing, of the updates that were written.
    pub(super) updating_ns: Vec<u128>,
    /// By record: the newest workflow for it, as long as it waits. Empty where none cancels any.
    waiting: Vec<Option<Waiting>>,
}

/// A workflow that has not begun to decide.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Waiting {
    Task(TaskId),
    Steps(WorkflowId),
}

impl Records {
    pub(super) fn new(laws: Vec<RecordLaw>, held: &HeldResources) -> Option<Self> {
        if laws.is_empty() {
            return None;
        }
        let mut record_count = 0;
        let mut offsets = Vec::new();
        for law in &laws {
            offsets.push(record_count);
            record_count += law.count as usize;
        }
        let waiting_count = if laws.iter().any(|law| law.cancels_waiting) { record_count } else { 0 };
        Some(Records {
            updates: held.needs.iter().map(|needs| needs.updates).collect(),
            offsets,
            versions: vec![0; record_count],
            read: Vec::new(),
            updating_ns: vec![0; laws.len()],
            waiting: vec![None; waiting_count],
            laws,
        })
    }

    /// Which of all records a workflow means that updates one of this kind.
    fn place(&self, kind: u16, workflow_word: u64) -> usize {
        let word = Stream::RECORD.draw_at(workflow_word, kind);
        let index = below(word, self.laws[usize::from(kind)].count.into());
        self.offsets[usize::from(kind)] + index as usize
    }

    /// The kind that the step updates, or the task alone.
    fn kind(&self, step: Option<u16>) -> Option<u16> {
        self.updates[step.map_or(0, usize::from)]
    }

    /// The records of kinds in which newer work cancels what waits, of a workflow with this word.
    fn contested(&self, workflow_word: u64) -> impl Iterator<Item = usize> {
        let kinds = (0..self.laws.len() as u16).filter(|kind| {
            self.laws[usize::from(*kind)].cancels_waiting && self.updates.contains(&Some(*kind))
        });
        kinds.map(move |kind| self.place(kind, workflow_word))
    }
}

impl<P: Ports> Fabric<P> {
    /// The word from which it follows which records the workflow of `task` updates.
    fn record_word(&self, task: TaskId) -> u64 {
        let state = self.tasks.get(task);
        if state.workflow.is_some() { self.workflows.key(state.workflow) } else { state.work.key }
    }

    /// Which of all records the step that `task` is updates, if it does.
    pub fn record_of(&self, task: TaskId) -> Option<usize> {
        let records = self.records.as_ref()?;
        let kind = records.kind(self.tasks.get(task).step())?;
        Some(records.place(kind, self.record_word(task)))
    }

    fn waiting(&self, task: TaskId) -> Waiting {
        let workflow = self.tasks.get(task).workflow;
        if workflow.is_some() { Waiting::Steps(workflow) } else { Waiting::Task(task) }
    }

    /// A decision begins, and reads what it will update.
    #[inline]
    pub(super) fn read_record(&mut self, task: TaskId) {
        if self.has_records() {
            self.read_present_version(task);
        }
    }

    fn read_present_version(&mut self, task: TaskId) {
        self.end_waiting(task);
        let word = self.record_word(task);
        let records = self.records.as_mut().expect("there are records");
        let Some(kind) = records.kind(self.tasks.get(task).step()) else { return };
        let version = records.versions[records.place(kind, word)];
        if records.read.len() <= task.index() {
            records.read.resize(task.index() + 1, (0, SimTime::ZERO));
        }
        records.read[task.index()] = (version, self.calendar.now());
    }

    /// A decision is done, and writes what it updates. Returns whether it is made again, since somebody else has
    /// written meanwhile.
    pub(super) fn is_in_conflict(&mut self, decision: JobId) -> bool {
        let now = self.now();
        let Message { task, to: station, .. } = self.message(decision);
        if !self.has_records() || self.is_doomed(task) {
            return false;
        }
        let word = self.record_word(task);
        let records = self.records.as_mut().expect("there are records");
        let state = self.tasks.get(task);
        let Some(kind) = records.kind(state.step()) else { return false };
        let place = records.place(kind, word);
        let (version, read_at) = records.read[task.index()];
        let is_newer = records.versions[place] != version;
        if is_newer && records.laws[usize::from(kind)].notices_conflicts {
            let part = if self.is_at_gate(station) { Part::Human } else { Part::Decide };
            self.charge(task, now, part);
            self.recorder.on_conflict(now);
            return true;
        }
        records.versions[place] = records.versions[place].wrapping_add(1);
        records.updating_ns[usize::from(kind)] += u128::from(self.settings.window.overlap_ns(read_at, now));
        self.recorder.on_record_written(now, place, state.released_at, is_newer);
        false
    }

    /// A workflow has been released: what still waits for the same record is overtaken by it.
    pub(super) fn overtake(&mut self, task: TaskId) {
        let Some(records) = self.records.as_ref().filter(|records| !records.waiting.is_empty()) else {
            return;
        };
        let places: Vec<usize> = records.contested(self.record_word(task)).collect();
        let newest = self.waiting(task);
        for place in places {
            let records = self.records.as_mut().expect("it was there just now");
            match records.waiting[place].replace(newest) {
                Some(Waiting::Task(older)) => self.doom(older, Fate::Overtaken),
                Some(Waiting::Steps(older)) if self.workflows.fate(older) == Fate::Open => {
                    self.workflows.doom(older, Fate::Overtaken);
                }
                _ => (),
            }
        }
    }

    /// The workflow of `task` does not wait any more: it has begun, or ended.
    pub(super) fn end_waiting(&mut self, task: TaskId) {
        let Some(records) = self.records.as_ref().filter(|records| !records.waiting.is_empty()) else {
            return;
        };
        let waiting = self.waiting(task);
        let places: Vec<usize> = records.contested(self.record_word(task)).collect();
        let records = self.records.as_mut().expect("it was there just now");
        for place in places {
            if records.waiting[place] == Some(waiting) {
                records.waiting[place] = None;
            }
        }
    }

    /// A decision is made again from its beginning, on what is there now.
    pub(super) fn decide_again(&mut self, decision: JobId) {
        let (now, Message { task, to: station, .. }) = (self.now(), self.message(decision));
        let entry = self.plant.jobs.get_mut(decision);
        entry.attempt = entry.attempt.saturating_add(1);
        let attempt = u64::from(entry.attempt);
        let state = self.tasks.get_mut(task);
        state.work.solve = self.workload.solve_anew(
            &state.work,
            state.step(),
            Stream::TIME_AFTER_CONFLICT.draw_at(state.work.key, attempt),
        );
        if self.is_mind_held(decision) {
            self.restart_parts(decision);
            return self.work(decision);
        }
        let demand = if self.is_at_gate(station) {
            self.human_demand(task)
        } else {
            let times = self.choose(task);
            self.answer_demand(task, times)
        };
        let demand = self.under_faults(station, decision, demand);
        self.plant.interrupt(now, station, decision);
        let ends_at = self.plant.go_on(now, station, decision, demand);
        self.calendar.schedule(ends_at, Event::Served { station, job: decision });
    }
}
