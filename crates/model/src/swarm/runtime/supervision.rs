//! The model calls of supervisors. They count against the limits of their model like any other call, and the visit for a result keeps
//! its hub's core until its call has ended.

use ceiling_core::kernel::{Pool, SimDuration};
use ceiling_core::random::mixed;
use ceiling_core::stations::{JobId, VisitTable};

use super::calls::{CallClient, CallRequest, Caller, Prompt};
use super::engine::Engine;
use super::workflows::steps;
use crate::swarm::state::job::Stage;
use crate::swarm::task::Tokens;
use crate::swarm::{Event, Fate, Kind, Message, Ports, Recorder, Tag, TaskId};

/// Separates the draws of a supervisor's call from those of the step's own call.
const KEY_DRAW: u64 = u64::MAX - 1;

/// The calls of a run's supervisors.
pub(in crate::swarm) struct Supervision {
    /// The kind of the messages whose visits call a model.
    kind: Kind,
    /// Whether the tokens are counted here, because no named model bills them.
    counts_tokens: bool,
    calls: Pool<Call>,
    /// By task slot: the call for its latest result.
    latest: Vec<Latest>,
}

/// The latest call for a task, which a hub repeats after a crash.
#[derive(Clone, Copy)]
struct Latest {
    tokens: Tokens,
    /// Its duration if nothing waits.
    time: SimDuration,
    /// The demand of its visit without the wait for the call, once that wait has begun.
    demand: Option<SimDuration>,
    progress: Progress,
}

/// A call in progress.
#[derive(Clone, Copy)]
struct Call {
    task: TaskId,
    /// A copy of the task, to which the call's waits are charged. The task itself waits for the visit.
    account: TaskId,
    tag: Tag,
    /// The job of the visit, once it has nothing left to do but wait.
    blocked: Option<JobId>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Progress {
    /// The call with this index has not ended.
    Calling(u32),
    Answered,
    Failed,
}

impl Supervision {
    pub(in crate::swarm) fn new(kind: Kind, counts_tokens: bool) -> Supervision {
        Supervision { kind, counts_tokens, calls: Pool::default(), latest: Vec::new() }
    }

    /// Starts the call for the result of `task`, which takes `time` if nothing waits.
    pub(in crate::swarm) fn call<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        client: &mut CallClient,
        task: TaskId,
        tokens: Tokens,
        time: SimDuration,
    ) {
        if self.counts_tokens {
            engine.recorder.on_tokens_spent(
                engine.now(),
                Some(engine.tasks.get(task).work.kind),
                tokens.input,
                tokens.output,
            );
        }
        let account = steps::open_account(engine, task);
        let state = engine.tasks.get_mut(account);
        state.clear_agent();
        state.work.key = mixed(state.work.key, KEY_DRAW);
        let index = self.calls.insert(Call { task, account, tag: Tag::NONE, blocked: None });
        let latest = Latest { tokens, time, demand: None, progress: Progress::Calling(index) };
        self.latest.resize(
            self.latest.len().max(task.index() + 1),
            Latest { progress: Progress::Answered, ..latest },
        );
        self.latest[task.index()] = latest;
        let request = CallRequest {
            caller: Caller::Supervisor(index),
            route: client.default_route(),
            prompt: Prompt { tokens: tokens.input, ..Prompt::default() },
            output_tokens: tokens.output,
            max_tokens: None,
            reuse_time: SimDuration::ZERO,
            time: Some(time),
            remaining: None,
        };
        self.calls[index as usize].tag = client.call(engine, account, request);
    }

    /// Returns whether a `job` whose service has ended waits for its call. If the call has failed, so does its request.
    #[inline(never)]
    pub(in crate::swarm) fn blocks<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) -> bool {
        let Some(latest) = self.latest_of(engine, job) else { return false };
        match latest.progress {
            Progress::Calling(index) => {
                latest.demand.get_or_insert(engine.stations.jobs.get(job).visit.demand);
                self.calls[index as usize].blocked = Some(job);
                return true;
            }
            Progress::Failed => engine.abort(engine.message(job).task, Fate::GivenUp),
            Progress::Answered => (),
        }
        false
    }

    /// Cancels the call of a `job` whose hub crashes. Returns the job's own demand, if a wait has lengthened it.
    pub(in crate::swarm) fn cancel<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        client: &mut CallClient,
        job: JobId,
    ) -> Option<SimDuration> {
        let latest = self.latest_of(engine, job)?;
        let demand = latest.demand;
        if let Progress::Calling(index) = std::mem::replace(&mut latest.progress, Progress::Answered) {
            let Call { account, tag, .. } = self.calls[index as usize];
            self.calls.release(index);
            client.cancel(engine, tag);
            engine.tasks.end(account);
        }
        demand
    }

    /// Calls again for a `job` that starts over after a crash, unless its task is lost.
    pub(in crate::swarm) fn repeat<P: Ports>(
        &mut self,
        engine: &mut Engine<P>,
        client: &mut CallClient,
        job: JobId,
    ) {
        let task = engine.message(job).task;
        let Some(&mut Latest { tokens, time, .. }) = self.latest_of(engine, job) else { return };
        if !engine.is_aborted(task) {
            self.call(engine, client, task, tokens, time);
        }
    }

    /// Ends the call with this index, and continues its visit.
    #[inline(never)]
    pub(in crate::swarm) fn on_call_ended<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        let Call { task, account, blocked, .. } = self.calls[index as usize];
        self.calls.release(index);
        // A result that was sent again has a later call.
        let progress = &mut self.latest[task.index()].progress;
        if *progress == Progress::Calling(index) {
            *progress = if engine.is_aborted(account) { Progress::Failed } else { Progress::Answered };
        }
        engine.tasks.end(account);
        blocked.inspect(|job| end_service(engine, *job));
    }

    /// Gives each waiting visit an event, which a fault expects of a job that it interrupts. The others then wait again.
    pub(in crate::swarm) fn wake_all<P: Ports>(&mut self, engine: &mut Engine<P>) {
        let indices: Vec<u32> = self.calls.entries().map(|(index, _)| index).collect();
        for index in indices {
            self.calls[index as usize].blocked.take().inspect(|job| end_service(engine, *job));
        }
    }

    /// The call of a `job`, if that is a visit to a supervisor.
    fn latest_of<P: Ports>(&mut self, engine: &Engine<P>, job: JobId) -> Option<&mut Latest> {
        let Message { task, kind, .. } = engine.message(job);
        let is_visit = kind == self.kind && engine.stage(job) == Stage::Handling;
        self.latest.get_mut(task.index()).filter(|_| is_visit)
    }
}

/// Lets the service of a visit end now.
fn end_service<P: Ports>(engine: &mut Engine<P>, job: JobId) {
    let now = engine.now();
    let visit = engine.stations.jobs.visit_mut(job);
    visit.demand = now - visit.began_at;
    engine.calendar.schedule(now, Event::Served { station: engine.message(job).to, job });
}
