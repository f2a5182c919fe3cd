//! Shared records, which concurrent steps read and write.
//!
//! ```text
//! one step:  reads version 7 ─────────────▶ writes version 8
//! another:        reads version 7 ──────────────▶ writes version 9, without seeing 8
//! ```
//!
//! A step reads its record when its work starts, and writes it when the work ends. If another step has written
//! meanwhile, either that update is lost, or the conflict is detected and the step is repeated with a new duration. The
//! record is drawn from the workflow's key, so all steps of a workflow update the same one.
//!
//! If newer work cancels waiting work, a workflow is overtaken when another arrives for the same record before any of
//! its steps has started. The messages that read and write a record are not modeled.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::{Stream, below};

use crate::swarm::behavior::routes::RetryPolicy;
use crate::swarm::runtime::engine::Engine;
use crate::swarm::runtime::meter::layout::Metered;
use crate::swarm::state::workflow::WorkflowId;
use crate::swarm::{Fate, HeldResources, Ports, Recorder, TaskId};

/// The configuration of one kind of record.
#[derive(Clone, Debug)]
pub struct RecordConfig {
    /// The name of the kind.
    pub name: String,
    /// The number of records.
    pub count: u32,
    /// Whether a write detects that the record has changed since it was read. The step is then repeated.
    pub notices_conflicts: bool,
    /// Whether newer work cancels work that still waits for the same record.
    pub cancels_waiting: bool,
    /// When a write is retried after a conflict. With `None` it is retried at once, without limit.
    pub retry: Option<RetryPolicy>,
}

/// The records of a run. Records of all kinds are numbered consecutively.
pub(in crate::swarm) struct Records {
    configs: Vec<RecordConfig>,
    /// By step: the kind that it updates.
    updates: Vec<Option<u16>>,
    /// By kind: the number of its first record.
    offsets: Vec<usize>,
    /// By record: the number of writes.
    versions: Vec<u32>,
    /// By task slot: the version that the task has read, and when.
    reads: Vec<Read>,
    /// By kind: the time in the window between read and write, of the updates that were written.
    updating_ns: Vec<u128>,
    /// Whether the coordination plane lets only one step at a time update a record.
    are_ordered: bool,
    /// By record: its newest workflow, while that waits. Empty if no kind cancels waiting work.
    waiting: Vec<Option<Waiting>>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Read {
    version: u32,
    at: SimTime,
    /// Whether the write has found a conflict, and waits for its next attempt.
    is_in_backoff: bool,
}

/// A workflow that has not started any step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Waiting {
    Task(TaskId),
    Steps(WorkflowId),
}

impl Waiting {
    fn of<P: Ports>(engine: &Engine<P>, task: TaskId) -> Waiting {
        let workflow = engine.tasks.get(task).workflow;
        if workflow.is_some() { Waiting::Steps(workflow) } else { Waiting::Task(task) }
    }
}

impl Records {
    /// Returns `None` if there are no records.
    pub(in crate::swarm) fn new(configs: Vec<RecordConfig>, held: &HeldResources) -> Option<Self> {
        if configs.is_empty() {
            return None;
        }
        let mut record_count = 0;
        let mut offsets = Vec::new();
        for config in &configs {
            offsets.push(record_count);
            record_count += config.count as usize;
        }
        let waiting_count =
            if configs.iter().any(|config| config.cancels_waiting) { record_count } else { 0 };
        Some(Records {
            updates: held.needs.iter().map(|needs| needs.updates).collect(),
            offsets,
            versions: vec![0; record_count],
            reads: Vec::new(),
            updating_ns: vec![0; configs.len()],
            are_ordered: false,
            waiting: vec![None; waiting_count],
            configs,
        })
    }

    /// By kind: the time in the window during which an update excluded others. `None` if updates do not exclude each other.
    pub(in crate::swarm) fn updating_ns(&self) -> Vec<Option<u128>> {
        let kinds = self.configs.iter().zip(&self.updating_ns);
        kinds.map(|(config, ns)| (config.notices_conflicts || self.are_ordered).then_some(*ns)).collect()
    }

    /// Records that the coordination plane lets only one step at a time update a record.
    pub(in crate::swarm) fn set_ordered(&mut self) {
        self.are_ordered = true;
    }

    /// Adds the time from `since` until now to that during which `record` excludes other updates.
    pub(in crate::swarm) fn add_updating<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        record: usize,
        since: SimTime,
    ) {
        let (kind, now) = (self.offsets.partition_point(|offset| *offset <= record) - 1, engine.now());
        self.updating_ns[kind] += u128::from(engine.settings.window.overlap_ns(since, now));
        if let Some(meter) = engine.meter.get_mut() {
            meter.add_work(Metered::Record(kind), since..now);
        }
    }

    /// The record that the step of `task` updates, if any.
    pub(in crate::swarm) fn record_of<P: Ports>(&self, engine: &Engine<P>, task: TaskId) -> Option<usize> {
        Some(self.record(self.kind(engine, task)?, engine.workflow_key(task)))
    }

    /// Reads the record of a step that starts.
    pub(in crate::swarm) fn read<P: Ports>(&mut self, engine: &Engine<P>, task: TaskId) {
        self.end_waiting(engine, task);
        let Some(record) = self.record_of(engine, task) else { return };
        if self.reads.len() <= task.index() {
            self.reads.resize(task.index() + 1, Read::default());
        }
        let read = &mut self.reads[task.index()];
        (read.version, read.at) = (self.versions[record], engine.now());
    }

    /// Writes the record of a step that ends. Returns `false` if it detects a conflict instead.
    pub(in crate::swarm) fn write<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId) -> bool {
        let Some(kind) = self.kind(engine, task) else { return true };
        let (now, record) = (engine.now(), self.record(kind, engine.workflow_key(task)));
        let read = self.reads[task.index()];
        let has_changed = self.versions[record] != read.version;
        if has_changed && self.configs[usize::from(kind)].notices_conflicts {
            engine.recorder.on_conflict(now);
            return false;
        }
        self.versions[record] = self.versions[record].wrapping_add(1);
        self.add_updating(engine, record, read.at);
        engine.recorder.on_record_written(now, record, engine.tasks.get(task).released_at, has_changed);
        true
    }

    /// Starts the backoff after the attempt `number`, counted from zero, has found a conflict. Returns its length, or
    /// `None` if that attempt was the last. `chance` is a uniform draw between 0 and 1.
    pub(in crate::swarm) fn backoff<P: Ports>(
        &mut self,
        engine: &Engine<P>,
        task: TaskId,
        number: u16,
        chance: f64,
    ) -> Option<SimDuration> {
        let retry = self.kind(engine, task).and_then(|kind| self.configs[usize::from(kind)].retry);
        let delay = retry.map_or(Some(SimDuration::ZERO), |retry| retry.delay(number, None, chance))?;
        self.reads[task.index()].is_in_backoff = !delay.is_zero();
        Some(delay)
    }

    pub(in crate::swarm) fn is_in_backoff(&self, task: TaskId) -> bool {
        self.reads.get(task.index()).is_some_and(|read| read.is_in_backoff)
    }

    /// Ends the backoff of `task`. Returns whether it was in one.
    pub(in crate::swarm) fn end_backoff(&mut self, task: TaskId) -> bool {
        self.reads.get_mut(task.index()).is_some_and(|read| std::mem::take(&mut read.is_in_backoff))
    }

    /// Lets a new workflow overtake the workflows that wait for the same records.
    pub(in crate::swarm) fn overtake<P: Ports>(&mut self, engine: &mut Engine<P>, task: TaskId) {
        for record in self.contested(engine.workflow_key(task)) {
            match self.waiting[record].replace(Waiting::of(engine, task)) {
                Some(Waiting::Task(older)) => engine.abort(older, Fate::Overtaken),
                Some(Waiting::Steps(older)) if engine.workflows.status(older) == Fate::Open => {
                    engine.workflows.abort(older, Fate::Overtaken);
                }
                _ => (),
            }
        }
    }

    /// Records that the workflow of `task` has started or ended, so that it cannot be overtaken.
    pub(in crate::swarm) fn end_waiting<P: Ports>(&mut self, engine: &Engine<P>, task: TaskId) {
        for record in self.contested(engine.workflow_key(task)) {
            self.waiting[record].take_if(|waiting| *waiting == Waiting::of(engine, task));
        }
    }

    fn kind<P: Ports>(&self, engine: &Engine<P>, task: TaskId) -> Option<u16> {
        self.updates[engine.tasks.get(task).step().map_or(0, usize::from)]
    }

    fn record(&self, kind: u16, workflow_key: u64) -> usize {
        let draw = Stream::RECORD.draw_at(workflow_key, kind);
        self.offsets[usize::from(kind)] + below(draw, self.configs[usize::from(kind)].count.into()) as usize
    }

    /// The records of a workflow for which newer work cancels waiting work.
    fn contested(&self, workflow_key: u64) -> Vec<usize> {
        let kinds = (0..self.configs.len() as u16).filter(|kind| {
            self.configs[usize::from(*kind)].cancels_waiting && self.updates.contains(&Some(*kind))
        });
        kinds.map(|kind| self.record(kind, workflow_key)).collect()
    }
}
