//! The life cycle of a workflow, from its arrival to its end.

pub(crate) mod admission;
pub(in crate::swarm) mod changes;
pub(in crate::swarm) mod context;
pub(in crate::swarm) mod sessions;
pub(in crate::swarm) mod steps;

use ceiling_core::kernel::SimTime;

use self::admission::{Admission, Request, Verdict};
use self::sessions::{SessionRef, Sessions};
use super::engine::Engine;
use super::execution::Executor;
use super::inboxes::Origin;
use crate::swarm::runtime::accounting::trace::Incident;
use crate::swarm::runtime::accounting::trace_log::log_incident;
use crate::swarm::runtime::meter::layout::Metered;
use crate::swarm::state::job::Stage;
use crate::swarm::waiting_list::WaitingList;
use crate::swarm::{
    Arrival, CompletedTask, Event, Fate, Message, Part, Ports, Recorder, Source, StationId, Tag, Task,
    TaskAddress, TaskId, Work, Workload, WorkloadError,
};

/// Reads new work from the workload.
#[derive(Debug, Default)]
pub(in crate::swarm) struct Arrivals {
    /// The next arrival of an open workload.
    next: Option<Arrival>,
    /// The index of that arrival.
    next_number: u32,
    /// The tasks that arrive in this instant, and are released in the order of their ranks.
    simultaneous: WaitingList,
    error: Option<WorkloadError>,
}

impl Arrivals {
    /// Schedules the first open arrival, and the first task of each client.
    pub(in crate::swarm) fn start<P: Ports>(&mut self, engine: &mut Engine<P>) {
        self.read_next(engine);
        self.schedule_next(engine);
        let Source::Closed { client_count } = engine.workload.source() else { return };
        for client in 0..client_count {
            let (task, released_at) = create_for_client(engine, client, 0, None);
            engine.calendar.schedule(released_at, Event::Released { task });
        }
    }

    pub(in crate::swarm) fn has_next(&self) -> bool {
        self.next.is_some() || !self.simultaneous.is_empty()
    }

    /// The error that has ended the reading of the workload, if any.
    pub(in crate::swarm) fn error(&self) -> Option<&WorkloadError> {
        self.error.as_ref()
    }

    /// Returns the task of an arrival that is due, and schedules the next arrival.
    pub(in crate::swarm) fn take<P: Ports>(&mut self, engine: &mut Engine<P>) -> Option<TaskId> {
        let task = if engine.has_ranks() { self.take_by_rank(engine) } else { self.create(engine) };
        self.schedule_next(engine);
        task
    }

    /// The first jobs of a backlog or a burst find idle agents and free units, so no later queue could order them.
    #[inline(never)]
    fn take_by_rank<P: Ports>(&mut self, engine: &mut Engine<P>) -> Option<TaskId> {
        while self.next.as_ref().is_some_and(|next| next.at <= engine.now())
            && engine.tasks.count() <= engine.settings.budget.in_flight
        {
            let task = self.create(engine)?;
            self.simultaneous.push(task, engine.rank(task));
        }
        self.simultaneous.pop()
    }

    #[inline]
    fn create<P: Ports>(&mut self, engine: &mut Engine<P>) -> Option<TaskId> {
        let work = self.next.take()?.work;
        let task = engine.tasks.insert(Task::new(work, engine.now(), Task::NO_CLIENT, self.next_number));
        let later_count = join_session(engine, task, None);
        if later_count > 0 {
            engine.workload.skip_arrivals(later_count);
        }
        self.next_number = self.next_number.wrapping_add(1 + later_count);
        self.read_next(engine);
        Some(task)
    }

    #[inline]
    fn read_next<P: Ports>(&mut self, engine: &mut Engine<P>) {
        match engine.workload.next_arrival() {
            Ok(next) => self.next = next,
            Err(error) => self.error = Some(error),
        }
    }

    #[inline]
    fn schedule_next<P: Ports>(&self, engine: &mut Engine<P>) {
        let is_due = engine.has_ranks() && !self.simultaneous.is_empty();
        let at = if is_due { Some(engine.now()) } else { self.next.as_ref().map(|next| next.at) };
        if let Some(at) = at {
            engine.calendar.schedule(at, Event::OpenReleased);
        }
    }
}

/// Starts the workflow of a new task. Returns `false` if the workflow is rejected, or first has to wait for admission
/// or for resources.
#[inline(always)]
pub(in crate::swarm) fn release<P: Ports>(
    engine: &mut Engine<P>,
    executor: &mut Executor<P>,
    task: TaskId,
) -> bool {
    let (now, has_steps) = (engine.now(), engine.has_steps());
    let state = engine.tasks.get_mut(task);
    state.is_released = true;
    engine.counters.count_arrival(now);
    engine.recorder.on_released(now);
    if let Some(kinds) = engine.meter.get_mut().and_then(|meter| meter.count_request(now, state.work.kind, 1))
    {
        engine.recorder.on_batches_changed(now, kinds);
    }
    if has_steps {
        state.workflow = engine.workflows.begin(state.work.key, state.work.kind, None);
        if let Some(inboxes) = engine.inboxes.get_mut() {
            inboxes.cascades.begin(task, state.workflow);
        }
    }
    (!engine.admission.is_some() || pass_admission(engine, executor, task)) && admit(engine, executor, task)
}

/// Returns whether admission control admits a new request at once. Otherwise the request waits, or is rejected.
#[inline(never)]
fn pass_admission<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>, task: TaskId) -> bool {
    let request = request_of(engine, task, Sessions::is_admitted);
    meter_admission(engine);
    match engine.admission.present().arrive(engine.calendar.now(), engine.settings.window, request) {
        Verdict::Admitted => return true,
        Verdict::Queued(None) => (),
        Verdict::Queued(Some(deadline)) => {
            let timer = Message::call(TaskId::NONE, StationId::CLIENT, Tag::NONE);
            let job = engine.stations.jobs.insert(timer, Stage::Timer);
            engine.calendar.schedule(deadline, Event::Resent { job });
        }
        Verdict::Rejected => reject(engine, executor, task),
    }
    false
}

/// Describes `task` to admission control. If that counts sessions, `has_slot` says whether the session has its slot.
fn request_of<P: Ports>(
    engine: &Engine<P>,
    task: TaskId,
    has_slot: fn(&Sessions, TaskId) -> bool,
) -> Request {
    let Work { priority, kind, .. } = engine.tasks.get(task).work;
    let is_in_session = engine.admission.get().is_some_and(Admission::counts_sessions)
        && engine.sessions.get().is_some_and(|sessions| has_slot(sessions, task));
    Request { task, priority, kind, is_in_session }
}

/// Frees the slots of a request that ends, and admits the requests that have waited for them.
#[inline(never)]
fn leave_admission<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>, task: TaskId) {
    let request = request_of(engine, task, Sessions::continues);
    meter_admission(engine);
    engine.admission.present().depart(engine.calendar.now(), engine.settings.window, request);
    admit_waiting(engine, executor);
}

fn admit_waiting<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>) {
    while let Some(next) =
        engine.admission.present().admit_next(engine.calendar.now(), engine.settings.window)
    {
        engine.charge(next, Part::WaitForAgent);
        log_incident(engine, next, Incident::Admitted);
        if admit(engine, executor, next) {
            engine.pending.releases.push_back(next);
        }
    }
}

/// Rejects the request that has waited too long for admission, unless it has been admitted.
pub(in crate::swarm) fn expire_admission<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>) {
    let now = engine.now();
    if let Some(task) = engine.admission.present().take_expired(now, engine.settings.window) {
        reject(engine, executor, task);
    }
}

fn reject<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>, task: TaskId) {
    let is_last_of_admitted =
        |sessions: &Sessions, task| sessions.is_admitted(task) && !sessions.continues(task);
    if request_of(engine, task, is_last_of_admitted).is_in_session {
        meter_admission(engine);
        engine.admission.present().end_session(engine.calendar.now(), engine.settings.window);
        admit_waiting(engine, executor);
    }
    engine.charge(task, Part::WaitForAgent);
    log_incident(engine, task, Incident::Rejected);
    engine.abort(task, Fate::GivenUp);
    let rejected = *engine.tasks.get(task);
    engine.recorder.on_rejected(&rejected);
    // A hub instructs an agent before the client's next single task arrives. That instruction may still be on its way.
    if let Some(next) = end(engine, executor, task).filter(|_| !rejected.workflow.is_some()) {
        assert_eq!(next, task, "a client's next task takes the slot of the rejected one");
        engine.tasks.get_mut(next).inherit_instruction(&rejected);
    }
}

/// Lets a workflow enter the system. Returns `false` if it first has to acquire resources.
#[inline(always)]
fn admit<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>, task: TaskId) -> bool {
    if let Some(sessions) = engine.sessions.get_mut() {
        sessions.admit(task);
    }
    if let Some(records) = executor.records.get_mut() {
        records.overtake(engine, task);
    }
    !executor.resources.get_mut().is_some_and(|resources| resources.acquire_for_workflow(engine, task))
}

/// Handles a reply that has reached the client of `task`. The workflow ends unless it awaits another reply.
pub(in crate::swarm) fn notify_client<P: Ports>(
    engine: &mut Engine<P>,
    executor: &mut Executor<P>,
    task: TaskId,
) {
    let workflow = engine.tasks.get(task).workflow;
    if engine.is_void(task) {
        steps::retire(engine, task);
    } else if !workflow.is_some()
        || engine.workflows.is_done(workflow)
        || steps::finish_final_step(engine, task)
    {
        complete(engine, executor, task);
    } else {
        steps::retire(engine, task);
    }
}

/// Ends a turn, and its request if that waits for no other turn. A turn that fails makes its request fail.
#[inline(never)]
pub(in crate::swarm) fn end_turn<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>, turn: TaskId) {
    let origin = engine.inboxes.present().close(turn);
    engine.workflows.complete(engine.tasks.get(turn).workflow);
    leave_cascade(engine, executor, turn, origin);
}

/// Ends the task of a turn or a post. Unless its cascade is over, the request takes over its status and its latency
/// account, and ends if it waits for nothing else.
pub(in crate::swarm) fn leave_cascade<P: Ports>(
    engine: &mut Engine<P>,
    executor: &mut Executor<P>,
    task: TaskId,
    origin: Option<Origin>,
) {
    let request = origin.and_then(|origin| engine.inboxes.present().cascades.waiting_request(origin));
    if let Some(origin) = origin.filter(|origin| engine.workflows.status(origin.request) == Fate::Open) {
        engine.workflows.abort(origin.request, engine.status(task));
    }
    request.inspect(|request| steps::copy_account(engine, task, *request));
    steps::retire(engine, task);
    request.and_then(|request| complete(engine, executor, request));
}

/// Ends the workflow of `task`, unless turns of its cascade are left. Returns the next task of its client, if any.
pub(in crate::swarm) fn complete<P: Ports>(
    engine: &mut Engine<P>,
    executor: &mut Executor<P>,
    task: TaskId,
) -> Option<TaskId> {
    engine.close_duty(task);
    if engine.is_subagent(task) {
        executor.end_subagent(engine, task);
        engine.workflows.complete(engine.tasks.get(task).workflow);
        steps::retire(engine, task);
        return None;
    }
    let (now, window) = (engine.now(), engine.settings.window);
    if engine.inboxes.get_mut().is_some_and(|inboxes| !inboxes.end_request(task, window.contains(now))) {
        return None;
    }
    if engine.admission.is_some() {
        leave_admission(engine, executor, task);
    }
    end(engine, executor, task)
}

/// Ends a request that has completed, has failed or was rejected. Returns the next task of its client, if any.
#[inline(always)]
fn end<P: Ports>(engine: &mut Engine<P>, executor: &mut Executor<P>, task: TaskId) -> Option<TaskId> {
    let (now, status) = (engine.now(), engine.status(task));
    if let Some(log) = engine.latency.trace() {
        let state = engine.tasks.get(task);
        let ended = CompletedTask {
            task: TaskAddress::of(state),
            released_at: state.released_at,
            completed_at: now,
            fate: status,
        };
        log.note_completed(task, ended, engine.settings.window.contains(state.released_at));
    }
    if let Some(records) = executor.records.get_mut() {
        records.end_waiting(engine, task);
    }
    let session = engine.sessions.get_mut().and_then(|all| all.end_request(&mut engine.conversations, task));
    engine.note_unqueued(task);
    let task = engine.tasks.end(task);
    if let Some(kinds) = engine.meter.get_mut().and_then(|meter| meter.count_request(now, task.work.kind, -1))
    {
        engine.recorder.on_batches_changed(now, kinds);
    }
    let (mut retained_bytes, mut held) = (0, Tag::NONE);
    if !P::IS_PLAIN && task.workflow.is_some() {
        engine.workflows.complete(task.workflow);
        if status == Fate::Open {
            let barrier_ns = task.step().map_or(0, |step| engine.workflows.barrier_ns(task.workflow, step));
            engine.recorder.on_joined(task, barrier_ns);
        }
        held = engine.workflows.held(task.workflow);
        retained_bytes = engine.workflows.remove_task(task.workflow);
    }
    engine.counters.count_end(now, task, status);
    if status == Fate::Open {
        if !task.workflow.is_some() {
            engine.recorder.on_step_ended(now, task, true);
        }
        engine.recorder.on_completed(now, task);
    } else {
        engine.recorder.on_lost(now, task, status);
    }
    let (client, number) = (task.client, task.number);
    engine.discard(retained_bytes);
    executor.release_units(engine, held);
    if client == Task::NO_CLIENT {
        session.inspect(|session| continue_session(engine, *session, number.wrapping_add(1)));
        return None;
    }
    let (next, released_at) = create_for_client(engine, client, number + 1, session);
    match released_at == now {
        true => engine.pending.releases.push_back(next),
        false => engine.calendar.schedule(released_at, Event::Released { task: next }),
    }
    Some(next)
}

/// Creates a client's task. Returns it with its arrival time, which is after the think time.
#[inline(always)]
fn create_for_client<P: Ports>(
    engine: &mut Engine<P>,
    client: u32,
    number: u32,
    session: Option<SessionRef>,
) -> (TaskId, SimTime) {
    let next = engine.workload.closed_task(client, number);
    let released_at = engine.now() + next.think;
    let task = engine.tasks.insert(Task::new(next.work, released_at, client, number));
    join_session(engine, task, session);
    (task, released_at)
}

/// Schedules the next request of an open session, which has the index `number`.
fn continue_session<P: Ports>(engine: &mut Engine<P>, session: SessionRef, number: u32) {
    let work = engine.workload.skipped_work(number);
    let released_at = engine.now() + engine.sessions.present().think(session, work.key);
    let task = engine.tasks.insert(Task::new(work, released_at, Task::NO_CLIENT, number));
    join_session(engine, task, Some(session));
    engine.calendar.schedule(released_at, Event::Released { task });
}

/// Puts a request into `session`, or starts a session with it. Returns the number of later requests of a new session.
#[inline(always)]
fn join_session<P: Ports>(engine: &mut Engine<P>, task: TaskId, session: Option<SessionRef>) -> u32 {
    let Some(sessions) = engine.sessions.get_mut() else { return 0 };
    if session.is_some() {
        sessions.set(task, session);
        return 0;
    }
    let first = engine.tasks.get(task);
    sessions.begin(&mut engine.conversations, task, first, engine.workload.has_later_turns(first.work.kind))
}

/// Measures the admitted requests up to now. Call this before their number changes.
#[inline]
fn meter_admission<P: Ports>(engine: &mut Engine<P>) {
    if let Some((meter, admission)) = engine.meter.get_mut().zip(engine.admission.get()) {
        for (kind, count) in admission.admitted_now() {
            meter.read_level(Metered::Admission(kind), engine.calendar.now(), count as f64);
        }
    }
}
