//! The trait through which metrics observe a run.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::ByToken;

use super::runtime::knowledge::Answered;
use super::setback::Setback;
use super::work_event::WorkEvent;
use super::{AgentId, ContextAge, Decision, Event, Fate, Packet, StationId, Task, TaskId, Work};

/// An observer of a run. By default each method does nothing and costs nothing.
pub trait Recorder {
    /// Called before an event is handled.
    fn on_event(&mut self, _at: SimTime, _event: &Event) {}

    /// Called when a workflow arrives.
    fn on_released(&mut self, _now: SimTime) {}

    /// Called when a step has ended or a single task has completed. `is_done` is `false` for the skipped steps of an
    /// aborted workflow.
    fn on_step_ended(&mut self, _now: SimTime, _task: &Task, _is_done: bool) {}

    /// Called when a multi-step workflow completes. `barrier_ns` is the time lost to stragglers: at each join on the
    /// critical path, that path's processing time minus the mean of all joined paths, summed over the joins.
    fn on_joined(&mut self, _task: &Task, _barrier_ns: i64) {}

    /// Called when a workflow completes. `task` has the latency components of its critical path.
    fn on_completed(&mut self, _now: SimTime, _task: &Task) {}

    /// Called when an aborted workflow ends. `fate` is the cause.
    fn on_lost(&mut self, _now: SimTime, _task: &Task, _fate: Fate) {}

    /// Called when admission control rejects a request, before [`Recorder::on_lost`].
    fn on_rejected(&mut self, _task: &Task) {}

    /// Called for a model call of the window that began at `began_at`, with the time until its first token.
    fn on_first_token(&mut self, _began_at: SimTime, _time: SimDuration) {}

    /// Called for such a call to a self-hosted model, with its wait in the server and the time for each further token.
    fn on_decoded(&mut self, _began_at: SimTime, _wait: SimDuration, _per_token: Option<SimDuration>) {}

    /// Called when `agent` has finished a task that has a problem.
    fn on_decided(&mut self, _now: SimTime, _agent: AgentId, _task: &Task, _decision: &Decision) {}

    /// Called after [`Recorder::on_decided`].
    fn on_answered(&mut self, _now: SimTime, _answered: Answered) {}

    /// Called when a task finds no outcome, because a full bucket has evicted one that matches.
    fn on_match_evicted(&mut self, _now: SimTime) {}

    /// Called after a step, with the number of agents that prefer the first definition of similarity.
    fn on_similarity_judged(&mut self, _now: SimTime, _preferring_first_count: u32) {}

    /// Called after a step, with the number of agents in the first network and whether the step's agent has switched.
    fn on_networks_compared(&mut self, _now: SimTime, _first_count: u32, _has_moved: bool) {}

    /// Called when a packet is published, with the number of other observed agents that are interested in it.
    fn on_emitted(&mut self, _now: SimTime, _interested_count: u32) {}

    /// Called when `agent` can use another agent's packet that was not in its memory.
    fn on_usable(&mut self, _now: SimTime, _agent: AgentId, _packet: &Packet, _is_interested: bool) {}

    /// Called when an agent receives a packet that it already has.
    fn on_copy(&mut self, _now: SimTime) {}

    /// Called when a routed message reaches its rendezvous after `hop_count` hops.
    fn on_routed(&mut self, _now: SimTime, _hop_count: u8) {}

    /// Called when a work queue hands out a job, with the time that the job waited.
    fn on_fetched(&mut self, _now: SimTime, _wait: SimDuration) {}

    /// Called with the machines that are paid in the pool with this index, whenever their number may have changed.
    fn on_machines_changed(&mut self, _now: SimTime, _pool: usize, _count: u32) {}

    /// Called when work of a `kind` takes a slot of the pool with this index.
    fn on_slot_taken(&mut self, _now: SimTime, _pool: usize, _kind: u8) {}

    /// Called with the `wait` for such a slot, which has lasted `until` this time.
    fn on_slot_awaited(&mut self, _until: SimTime, _pool: usize, _wait: SimDuration) {}

    /// Called with the time for which a session will keep a unit of that pool, and with the negative rest if it takes the unit earlier.
    fn on_unit_kept(&mut self, _now: SimTime, _pool: usize, _time_s: f64) {}

    /// Called when that work frees the slot.
    fn on_slot_freed(&mut self, _now: SimTime, _pool: usize, _kind: u8) {}

    /// Called with the tokens that the model with this index bills for an attempt by work of a `kind`.
    fn on_tokens_billed(&mut self, _now: SimTime, _model: usize, _kind: u8, _tokens: ByToken<u32>) {}

    /// Called when a batch begins or ends. `kinds` has a bit for each kind of work whose batch is running.
    fn on_batches_changed(&mut self, _now: SimTime, _kinds: u64) {}

    /// Called when an agent starts a single task or the first step of a workflow.
    fn on_begun(&mut self, _now: SimTime, _task: &Task) {}

    /// Called when a work queue has no job for an agent that asks.
    fn on_empty_fetch(&mut self, _now: SimTime) {}

    /// Called when a job is completed for a second time.
    fn on_done_again(&mut self, _now: SimTime) {}

    /// Called when a sequencer has numbered an event.
    fn on_numbered(&mut self, _sequencer: StationId, _number: u64) {}

    /// Called when an agent or gate processes the event `number` of an ordered log.
    fn on_in_order(&mut self, _member: AgentId, _number: u64) {}

    /// Called at the end of the run for each workflow that is still in progress.
    fn on_censored(&mut self, _now: SimTime, _task: &Task) {}

    /// Called when the coordinator at `index` has served a job. `wait` is the queueing time, and `stay` also includes
    /// the service.
    fn on_coordinator_served(
        &mut self,
        _now: SimTime,
        _index: usize,
        _wait: SimDuration,
        _stay: SimDuration,
    ) {
    }

    /// Called when work arrives at a human gate.
    fn on_gate_reached(&mut self, _now: SimTime) {}

    /// Called when the human gate at `index` has finished a step, with the time that the step waited.
    fn on_gate_served(&mut self, _now: SimTime, _index: usize, _wait: SimDuration) {}

    /// Whether the recorder needs [`Recorder::on_load_changed`].
    fn watches_load(&self) -> bool {
        false
    }

    /// Called with the change in a coordinator's numbers of busy cores and waiting jobs.
    fn on_load_changed(&mut self, _now: SimTime, _busy_cores: i64, _waiting_jobs: i64) {}

    /// Called with the tokens of a model call that a plane makes itself, for a `kind` of work or for all.
    fn on_tokens_spent(&mut self, _now: SimTime, _kind: Option<u8>, _input_tokens: u32, _output_tokens: u32) {
    }

    /// Called when a model admits an attempt, with its input and output tokens.
    fn on_call_admitted(&mut self, _now: SimTime, _tokens: u32) {}

    /// Called when the provider rejects a call.
    fn on_call_refused(&mut self, _now: SimTime) {}

    /// Called when the provider has served a call, with the time that the call was queued.
    fn on_call_served(&mut self, _now: SimTime, _wait: SimDuration) {}

    /// Called when an attempt of a call times out.
    fn on_call_timed_out(&mut self, _now: SimTime) {}

    /// Called when an attempt of a call fails or times out, with the time since the attempt began.
    fn on_call_failed(&mut self, _now: SimTime, _work: &Work, _spent: SimDuration) {}

    /// Called when a unit of the resource at `index` is acquired, with the time spent waiting for it.
    fn on_unit_taken(&mut self, _now: SimTime, _index: usize, _wait: SimDuration) {}

    /// Called when a workflow that arrived at `released_at` writes the shared record at `index`. `is_overwrite` marks a
    /// lost update: the write replaced a version that the writer had not read.
    fn on_record_written(
        &mut self,
        _now: SimTime,
        _index: usize,
        _released_at: SimTime,
        _is_overwrite: bool,
    ) {
    }

    /// Called when a step ends, with the age of the context that it used.
    fn on_context_used(&mut self, _now: SimTime, _context: ContextAge) {}

    /// Called when a write detects a conflict on a shared record, so that the step is repeated.
    fn on_conflict(&mut self, _now: SimTime) {}

    /// Called at each event in the work of an agent on a task.
    fn on_work(&mut self, _now: SimTime, _id: TaskId, _task: &Task, _event: WorkEvent) {}

    /// Called with the tokens of an attempt that no step or task ends with, such as one that is repeated.
    fn on_tokens_wasted(&mut self, _at: SimTime, _kind: u8, _input_tokens: u32, _output_tokens: u32) {}

    /// Called with the service time of an attempt of a model call that has got no answer.
    fn on_service_wasted(&mut self, _now: SimTime, _spent: SimDuration) {}

    /// Called with the time for which an action, a branch or a subagent had run when it was canceled.
    fn on_canceled(&mut self, _now: SimTime, _spent: SimDuration) {}

    /// Called when a crash interrupts a job that must then restart, with the service time that is lost.
    fn on_redone(&mut self, _now: SimTime, _spent: SimDuration) {}

    /// Called with the time that a setback costs a task.
    fn on_delayed(&mut self, _now: SimTime, _id: TaskId, _task: &Task, _cause: Setback, _delay: SimDuration) {
    }

    /// Called when the actions that are charged to `account` take or release a unit of the resource with this index.
    fn on_holding(&mut self, _account: TaskId, _resource: usize, _is_held: bool) {}

    /// Called when a setback makes a workflow fail.
    fn on_abandoned(&mut self, _now: SimTime, _cause: Setback) {}

    /// Called with [`Recorder::on_model_slots_changed`], and names the agent.
    fn on_agent_changed(&mut self, _now: SimTime, _agent: AgentId, _busy_slots: i64) {}

    /// Called when a fault begins or ends.
    fn on_fault(&mut self, _now: SimTime, _begins: bool) {}

    /// Called when an agent without a fault is dropped.
    fn on_false_death(&mut self, _now: SimTime) {}

    /// Called when a receiver adapts to a new message schema.
    fn on_adapted(&mut self, _now: SimTime) {}

    /// Called when an agent starts (+1) or stops (−1) executing a step.
    fn on_model_slots_changed(&mut self, _now: SimTime, _busy_slots: i64) {}
}
