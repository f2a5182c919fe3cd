//! Ports: what may differ from scenario to scenario, as the rest of a run sees it.
//!
//! A plane owns no clock, no queue and no randomness: it is told what happened and calls verbs of
//! the [`Fabric`]. So its file reads like its message diagram, and any two planes that are fed the
//! same work can be compared.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::Signature;

use super::{
    AgentId, ContextAge, Decision, Event, Fabric, Fate, Kind, Message, Packet, Problem, StationId,
    StationShape, Task, TaskId, Timer, Work,
};

/// The types of one run. A plane only passes this parameter on.
pub trait Ports: Sized {
    /// Where the work comes from.
    #[doc(hidden)]
    type Workload: Workload;
    /// Who watches.
    #[doc(hidden)]
    type Recorder: Recorder;
    /// Whether the run is known to be plain: single tasks of one priority, without problems, gates, a provider, resources,
    /// records, faults or a trace. The loop is then compiled without these.
    const IS_PLAIN: bool = false;
}

/// A coordination plane: it assigns tasks to agents and collects their results.
pub trait Coordination {
    /// The names of the plane's messages, by [`Kind`].
    const KINDS: &'static [&'static str];

    /// Whether the plane detects a crashed agent, which then redoes its work. Otherwise that work is lost.
    const WATCHES_AGENTS: bool = false;

    /// The plane's coordinators, such as a hub, for `agent_count` agents.
    fn coordinators(&self, agent_count: u32) -> Vec<StationShape>;

    /// Called once at time zero, before any task is released.
    fn start<P: Ports>(&mut self, _fabric: &mut Fabric<P>) {}

    /// Called when a client releases a task.
    fn on_released<P: Ports>(&mut self, task: TaskId, fabric: &mut Fabric<P>);

    /// Whether handling `message` never costs CPU time. Such a message does not queue.
    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        fabric.inbox_handling(message.bytes).is_zero()
    }

    /// The CPU time to handle `message`, called when its handling starts. The plane may decide now what the job will
    /// do, and record that in the message's tag.
    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        fabric.inbox_handling(message.bytes)
    }

    /// Called when the receiver has handled `message`.
    fn on_handled<P: Ports>(&mut self, message: Message, fabric: &mut Fabric<P>);

    /// Called when a job from [`Fabric::serve`] is done.
    fn on_served<P: Ports>(&mut self, _job: Message, _fabric: &mut Fabric<P>) {}

    /// Called when an expendable message is lost. Other messages are sent again.
    fn on_lost<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}

    /// Called when `agent` has finished the work on `task`.
    fn on_decided<P: Ports>(&mut self, agent: AgentId, task: TaskId, fabric: &mut Fabric<P>);

    /// The coordinator that has the only copy of the state of `task`, if any. The task is lost if it crashes.
    fn memory_of<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> Option<StationId> {
        None
    }

    /// Called when a timer from [`Fabric::set_timer`] expires.
    fn on_timer_fired<P: Ports>(&mut self, _timer: Timer, _fabric: &mut Fabric<P>) {}
}

/// Whether an agent can begin a decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readiness {
    /// The task is queued at the agent now.
    Ready,
    /// The agent first asks for outcomes. The plane calls [`Fabric::queue_decision`] when it has the answer.
    Asking,
}

/// A learning plane: it carries the outcomes of one agent to the others.
pub trait Learning {
    /// The names of the plane's messages, by [`Kind`], counted from [`Kind::LEARNING`].
    const KINDS: &'static [&'static str];

    /// The names of the messages, for a plane that delegates to one of several others.
    fn kinds(&self) -> &'static [&'static str] {
        Self::KINDS
    }

    /// The plane's own stations for `agent_count` agents. [`Fabric::store`] returns their ids.
    fn stores(&self, _agent_count: u32) -> Vec<StationShape> {
        Vec::new()
    }

    /// Called once at time zero, before the coordination plane starts.
    fn start<P: Ports>(&mut self, _fabric: &mut Fabric<P>) {}

    /// Called before `agent` starts on `task`, so that it can look up outcomes.
    fn on_consult<P: Ports>(&mut self, _agent: AgentId, _task: TaskId, _fabric: &mut Fabric<P>) -> Readiness {
        Readiness::Ready
    }

    /// Called when `agent` has finished a task about `problem`, after the coordination plane's `on_decided`. The packet is
    /// the outcome to publish, if any. With feedback, an earlier call passes the packet that was reused.
    fn on_concluded<P: Ports>(
        &mut self,
        _agent: AgentId,
        _problem: Problem,
        _packet: Option<Packet>,
        _fabric: &mut Fabric<P>,
    ) {
    }

    /// Whether handling `message` never costs CPU time. Such a message does not queue.
    fn is_free<P: Ports>(&self, message: &Message, fabric: &Fabric<P>) -> bool {
        fabric.inbox_handling(message.bytes).is_zero()
    }

    /// The CPU time to handle `message`, called when its handling starts.
    fn demand<P: Ports>(&mut self, message: &mut Message, fabric: &mut Fabric<P>) -> SimDuration {
        fabric.inbox_handling(message.bytes)
    }

    /// Called when the receiver has handled `message`.
    fn on_handled<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}

    /// Called when a job from [`Fabric::serve`] is done.
    fn on_served<P: Ports>(&mut self, _job: Message, _fabric: &mut Fabric<P>) {}

    /// Called when an expendable message is lost. Other messages are sent again.
    fn on_lost<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}

    /// The number of unordered pairs of agents that can receive each other's outcomes, directly or not.
    fn synthesis_paths(&self, _agent_count: u32) -> u64 {
        0
    }

    /// Called when a timer from [`Fabric::set_timer`] expires.
    fn on_timer_fired<P: Ports>(&mut self, _timer: Timer, _fabric: &mut Fabric<P>) {}
}

/// Whether tasks come from clients that wait for their answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// Client c has its home at agent c mod N and releases a task when its last one is completed.
    Closed {
        /// How many clients there are.
        client_count: u32,
    },
    /// One process for the whole swarm, whether or not anyone is free.
    Open,
}

/// The next task of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClosedTask {
    /// Between the completion of the task before it and its release.
    pub think: SimDuration,
    /// What it is.
    pub work: Work,
}

/// A task of the open process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    /// When it is released; never before the one that came before it.
    pub at: SimTime,
    /// What it is.
    pub work: Work,
}

/// Work that could not be read while a run was under way: a trace that has changed since it was
/// checked, or a disk that fails.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct WorkloadError(pub String);

/// Where the work comes from.
pub trait Workload {
    /// Whether clients wait for their answers.
    fn source(&self) -> Source;

    /// The `number`-th task (from zero) of a client.
    fn closed_task(&self, client: u32, number: u32) -> ClosedTask;

    /// What a step of a workflow is: of a client's `number`-th, or, with [`Task::NO_CLIENT`], of the
    /// `number`-th arrival.
    fn step_work(&self, client: u32, number: u32, step: u16) -> Work;

    /// The same, if the workflow is of a kind.
    fn step_work_of(&self, client: u32, number: u32, step_and_kind: (u16, u8)) -> Work {
        let (step, _kind) = step_and_kind;
        self.step_work(client, number, step)
    }

    /// How long a task, or a step of a workflow, takes that is decided anew; `word` is another for each time.
    fn solve_anew(&self, work: &Work, _step: Option<u16>, _word: u64) -> SimDuration {
        work.solve
    }

    /// The next task of the open process; `None` when it has ended.
    ///
    /// # Errors
    /// If it cannot be read.
    fn next_arrival(&mut self) -> Result<Option<Arrival>, WorkloadError>;

    /// The centre of the `index`-th field that the clients at `agent` are interested in, when each
    /// client has had `progress` tasks; `None` beyond the last.
    fn interest(&self, _agent: AgentId, _index: u32, _progress: u64) -> Option<Signature> {
        None
    }

    /// Whether the clients at `agent` are interested in problems like this one.
    fn is_interested(&self, _agent: AgentId, _problem: Problem) -> bool {
        true
    }

    /// How many agents other than `originator` are interested in problems like this one, of those that
    /// are observed ([`ceiling_core::metrics::Propagation::OBSERVED_COUNT`]).
    fn interested_count(&self, originator: AgentId, problem: Problem) -> u32;

    /// How much longer everything takes that is begun now: a part of the environment.
    fn slowdown(&self, _now: SimTime) -> f64 {
        1.0
    }
}

/// Who watches a run. Every method does nothing unless it is written otherwise, and costs nothing.
pub trait Recorder {
    /// An event is about to be handled.
    fn on_event(&mut self, _at: SimTime, _event: &Event) {}

    /// A task has been released.
    fn on_released(&mut self, _now: SimTime) {}

    /// A step of a workflow has been decided, or a task alone is completed. The steps that are left of work that has been
    /// given up end as well, and are not done.
    fn on_step_ended(&mut self, _now: SimTime, _task: &Task, _is_done: bool) {}

    /// A workflow of steps is completed: so much of the decisions on the path of `task` are the barriers of its
    /// joins, that is what each of them waited for beyond the mean of all that came together there.
    fn on_joined(&mut self, _task: &Task, _barrier_ns: i64) {}

    /// A workflow has been completed: `task` carries the account of its critical path.
    fn on_completed(&mut self, _now: SimTime, _task: &Task) {}

    /// A workflow has ended without being completed: its fate says why.
    fn on_lost(&mut self, _now: SimTime, _task: &Task, _fate: Fate) {}

    /// A task about a problem has been decided.
    fn on_decided(&mut self, _now: SimTime, _agent: AgentId, _task: &Task, _decision: &Decision) {}

    /// After a decision so many agents hold the first definition of similarity for the best.
    fn on_similarity_judged(&mut self, _now: SimTime, _preferring_first_count: u32) {}

    /// After a decision so many agents are in the first network; whether one has moved.
    fn on_networks_compared(&mut self, _now: SimTime, _first_count: u32, _has_moved: bool) {}

    /// A packet has been emitted that so many other agents are interested in, of those observed.
    fn on_emitted(&mut self, _now: SimTime, _interested_count: u32) {}

    /// A packet of another can be used by an agent that did not have it, or not any more.
    fn on_usable(&mut self, _now: SimTime, _agent: AgentId, _packet: &Packet, _is_interested: bool) {}

    /// A packet has reached an agent that had it already.
    fn on_copy(&mut self, _now: SimTime) {}

    /// A routed message has reached its rendezvous after so many route jobs.
    fn on_routed(&mut self, _now: SimTime, _hop_count: u8) {}

    /// A queue has given away a job that waited there so long.
    fn on_fetched(&mut self, _now: SimTime, _wait: SimDuration) {}

    /// So many agents are there, or are being started.
    fn on_agents_up(&mut self, _now: SimTime, _count: u32) {}

    /// An agent begins with the first step of a workflow, or with a task alone.
    fn on_begun(&mut self, _now: SimTime, _task: &Task) {}

    /// A queue has told an agent that there is no work.
    fn on_empty_fetch(&mut self, _now: SimTime) {}

    /// A job is done that somebody else had done before.
    fn on_done_again(&mut self, _now: SimTime) {}

    /// A sequencer has numbered an event.
    fn on_numbered(&mut self, _sequencer: StationId, _number: u64) {}

    /// An agent, or a gate, goes on with the event of a number, in its turn.
    fn on_in_order(&mut self, _member: AgentId, _number: u64) {}

    /// A task that was released is not completed at the end of the run.
    fn on_censored(&mut self, _now: SimTime, _task: &Task) {}

    /// The coordinator at `index` has served a job that waited and stayed so long.
    fn on_coordinator_served(
        &mut self,
        _now: SimTime,
        _index: usize,
        _wait: SimDuration,
        _stay: SimDuration,
    ) {
    }

    /// Work has come to a gate, where people decide.
    fn on_gate_reached(&mut self, _now: SimTime) {}

    /// The people at the gate at `index` have decided what waited so long for them.
    fn on_gate_served(&mut self, _now: SimTime, _index: usize, _wait: SimDuration) {}

    /// Whether it wants to be told of the coordinators' load.
    fn watches_load(&self) -> bool {
        false
    }

    /// The load of the coordinators has changed.
    fn on_load_changed(&mut self, _now: SimTime, _busy_cores: i64, _waiting_jobs: i64) {}

    /// A plane's own model reads and writes so many tokens.
    fn on_tokens_spent(&mut self, _now: SimTime, _input_tokens: u32, _output_tokens: u32) {}

    /// The provider has admitted a call that takes so many tokens, none where they are not counted.
    fn on_call_admitted(&mut self, _now: SimTime, _tokens: u32) {}

    /// The provider has refused a call.
    fn on_call_refused(&mut self, _now: SimTime) {}

    /// The provider has answered a call that waited so long for its service.
    fn on_call_served(&mut self, _now: SimTime, _wait: SimDuration) {}

    /// A call has ended without an answer, so long after it was made.
    fn on_call_failed(&mut self, _now: SimTime, _work: &Work, _spent: SimDuration) {}

    /// A unit of the resource at `index` has been taken after so long a wait.
    fn on_unit_taken(&mut self, _now: SimTime, _index: usize, _wait: SimDuration) {}

    /// The record at `place` has been written by work released at `released_at`; by an overwrite if a version is lost
    /// that the writer had not read.
    fn on_record_written(
        &mut self,
        _now: SimTime,
        _place: usize,
        _released_at: SimTime,
        _is_overwrite: bool,
    ) {
    }

    /// A step has been decided on a context that may have changed since it was read.
    fn on_context_used(&mut self, _now: SimTime, _context: ContextAge) {}

    /// A record had changed when it was to be written: the decision is made again.
    fn on_conflict(&mut self, _now: SimTime) {}

    /// A station has failed in the middle of a service, so long after that had begun: it is done again.
    fn on_redone(&mut self, _now: SimTime, _spent: SimDuration) {}

    /// A fault begins or ends.
    fn on_fault(&mut self, _now: SimTime, _begins: bool) {}

    /// Somebody has to be changed for messages of a new form.
    fn on_adapted(&mut self, _now: SimTime) {}

    /// A mind has begun (+1) or ended (−1) a decision.
    fn on_minds_changed(&mut self, _now: SimTime, _busy_minds: i64) {}
}

impl Kind {
    /// Whether a learning plane sends it.
    pub fn is_learning(self) -> bool {
        self.0 >= Kind::LEARNING
    }
}
