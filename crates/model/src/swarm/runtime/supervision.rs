//! The model calls of supervisors. They pass the limits of their model like any other call, and the visit for a result keeps
//! its hub's core until its call has ended.

use ceiling_core::kernel::{Pool, SimDuration};
use ceiling_core::random::mixed;
use ceiling_core::stations::{JobId, VisitTable};

use super::calls::{CallClient, CallRequest, Caller, Prompt};
use super::engine::Engine;
use super::workflows::steps;
use crate::swarm::state::job::Stage;
use crate::swarm::task::Tokens;
use crate::swarm::{Event, Fate, Kind, Message, Ports, TaskId};

/// Separates the draws of a supervisor's call from those of the step's own call.
const KEY_DRAW: u64 = u64::MAX - 1;

/// The calls of a run's supervisors.
pub(in crate::swarm) struct Supervision {
    /// The kind of the messages whose visits call a model.
    kind: Kind,
    calls: Pool<Call>,
    /// By task slot: the call for its latest result.
    progress: Vec<Progress>,
}

/// A call in progress.
#[derive(Clone, Copy)]
struct Call {
    task: TaskId,
    /// A copy of the task, to which the call's waits are charged. The task itself waits for the visit.
    account: TaskId,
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
    pub(in crate::swarm) fn new(kind: Kind) -> Supervision {
        Supervision { kind, calls: Pool::default(), progress: Vec::new() }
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
        let account = steps::open_account(engine, task);
        let state = engine.tasks.get_mut(account);
        state.clear_agent();
        state.work.key = mixed(state.work.key, KEY_DRAW);
        let index = self.calls.insert(Call { task, account, blocked: None });
        self.progress.resize(self.progress.len().max(task.index() + 1), Progress::Answered);
        self.progress[task.index()] = Progress::Calling(index);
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
        client.call(engine, account, request);
    }

    /// Returns whether a `job` whose service has ended waits for its call. If the call has failed, so does its request.
    #[inline(never)]
    pub(in crate::swarm) fn blocks<P: Ports>(&mut self, engine: &mut Engine<P>, job: JobId) -> bool {
        let Message { task, kind, .. } = engine.message(job);
        let is_visit = kind == self.kind && engine.stage(job) == Stage::Handling;
        match self.progress.get(task.index()).filter(|_| is_visit) {
            Some(Progress::Calling(index)) => {
                self.calls[*index as usize].blocked = Some(job);
                return true;
            }
            Some(Progress::Failed) => engine.abort(task, Fate::GivenUp),
            Some(Progress::Answered) | None => (),
        }
        false
    }

    /// Ends the call with this index, and continues its visit.
    #[inline(never)]
    pub(in crate::swarm) fn on_call_ended<P: Ports>(&mut self, engine: &mut Engine<P>, index: u32) {
        let Call { task, account, blocked } = self.calls[index as usize];
        self.calls.release(index);
        // A result that was sent again has a later call.
        if self.progress[task.index()] == Progress::Calling(index) {
            self.progress[task.index()] =
                if engine.is_aborted(account) { Progress::Failed } else { Progress::Answered };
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
}

/// Lets the service of a visit end now.
fn end_service<P: Ports>(engine: &mut Engine<P>, job: JobId) {
    let now = engine.now();
    let visit = engine.stations.jobs.visit_mut(job);
    visit.demand = now - visit.began_at;
    engine.calendar.schedule(now, Event::Served { station: engine.message(job).to, job });
}
