//! The traits through which strategies and workloads plug into a run.
//!
//! A plane has no clock, queue or random generator of its own. It receives callbacks and calls methods of the
//! [`Fabric`]. Its code therefore reads like its sequence diagram, and any two planes can be compared on the same work.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::Signature;

use super::{
    AgentId, Fabric, Kind, Message, Packet, Problem, Recorder, StationId, StationShape, Task, TaskId, Timer,
    Work,
};

/// The types of one run. A plane only passes this parameter on.
pub trait Ports: Sized {
    /// The source of the work.
    #[doc(hidden)]
    type Workload: Workload;
    /// The observer that collects metrics.
    #[doc(hidden)]
    type Recorder: Recorder;
    /// Whether the run is known to be plain: single tasks of one priority, without problems, gates, a provider,
    /// resources, records, faults or a trace. The loop is then compiled without these.
    const IS_PLAIN: bool = false;
}

/// A coordination plane: it assigns tasks to agents and collects their results.
pub trait Coordination {
    /// The names of the plane's messages, by [`Kind`].
    const KINDS: &'static [&'static str];

    /// Whether the plane detects a crashed agent, which then redoes its work. Otherwise that work is lost.
    const WATCHES_AGENTS: bool = false;

    /// Whether agents reach each other by messages. Otherwise posts and spawns cost nothing.
    #[doc(hidden)]
    const HAS_MESSAGES: bool = true;

    /// The plane's coordinators, such as a hub, for `agent_count` agents.
    fn coordinators(&self, agent_count: u32) -> Vec<StationShape>;

    /// Called once at time zero, before any task arrives.
    fn start<P: Ports>(&mut self, _fabric: &mut Fabric<P>) {}

    /// Called when a client submits a task.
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

    /// Called when an agent that the plane has set aside may be able to take work again.
    #[doc(hidden)]
    fn on_available<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    /// The coordinator that has the only copy of the state of `task`, if any. The task is lost if it crashes.
    fn memory_of<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> Option<StationId> {
        None
    }

    /// The pool of `agent`, if the plane divides its agents so that a queued step can only take one of its own pool.
    #[doc(hidden)]
    fn pool_of_agent(&self, _agent: AgentId) -> usize {
        0
    }

    /// The [pool](Coordination::pool_of_agent) in which the step of `task` waits for an agent.
    #[doc(hidden)]
    fn pool_of_task<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> usize {
        0
    }

    /// The most agents of a role that will run unless more work arrives, if the plane does not run all of them.
    #[doc(hidden)]
    fn running_agents_max<P: Ports>(&self, _role: u16, _fabric: &Fabric<P>) -> Option<u32> {
        None
    }

    /// The coordinator to which `sender` gives a post for agents of `role`. With `None`, it sends to each receiver itself.
    #[doc(hidden)]
    fn first_relay(&self, _sender: AgentId, _role: u16) -> Option<StationId> {
        None
    }

    /// The coordinator that follows `relay` on the way of a post to `receiver`, if any.
    #[doc(hidden)]
    fn next_relay(&self, _relay: StationId, _receiver: AgentId) -> Option<StationId> {
        None
    }

    /// The CPU time in which a coordinator takes `post`, without that for sending it on.
    #[doc(hidden)]
    fn relay_demand<P: Ports>(&self, post: &Message, fabric: &Fabric<P>) -> SimDuration {
        fabric.inbox_handling(post.bytes)
    }

    /// The time from then until the coordinator sends it on.
    #[doc(hidden)]
    fn relay_delay<P: Ports>(&self, _post: &Message, _fabric: &Fabric<P>) -> SimDuration {
        SimDuration::ZERO
    }

    /// Called when a timer from [`Fabric::set_timer`] expires.
    fn on_timer_fired<P: Ports>(&mut self, _timer: Timer, _fabric: &mut Fabric<P>) {}
}

/// Whether an agent can start a step.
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

    /// Called when `agent` has finished a task about `problem`, after the coordination plane's `on_decided`. The packet
    /// is the outcome to publish, if any. If agents give feedback, an earlier call passes the packet that was reused.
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

    /// Whether the plane reads the signatures of generated queries.
    #[doc(hidden)]
    fn reads_signatures(&self) -> bool {
        true
    }

    /// Called when a timer from [`Fabric::set_timer`] expires.
    fn on_timer_fired<P: Ports>(&mut self, _timer: Timer, _fabric: &mut Fabric<P>) {}
}

/// Whether the workload is closed or open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// Each client submits a task after its previous one has completed. With N agents, the home of client c is agent c
    /// mod N.
    Closed {
        /// The number of clients.
        client_count: u32,
    },
    /// Tasks come from one arrival process, whether or not an agent is free.
    Open,
}

/// The next task of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClosedTask {
    /// The think time between the completion of the previous task and the submission of this one.
    pub think: SimDuration,
    /// The work of the task.
    pub work: Work,
}

/// A task of an open workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Arrival {
    /// The arrival time, which is never earlier than that of the previous task.
    pub at: SimTime,
    /// The work of the task.
    pub work: Work,
}

/// A failure to read the workload during a run, for example because a trace changed after it was validated or the disk
/// failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct WorkloadError(pub String);

/// The source of a run's work.
pub trait Workload {
    /// Whether the workload is closed or open.
    fn source(&self) -> Source;

    /// The task of `client` with the index `number`, counted from zero.
    fn closed_task(&self, client: u32, number: u32) -> ClosedTask;

    /// The work of `step` in the workflow with the index `number` of `client`. With [`Task::NO_CLIENT`], `number`
    /// counts open arrivals.
    fn step_work(&self, client: u32, number: u32, step: u16) -> Work;

    /// Like [`Workload::step_work`], for a workload with several kinds of work.
    fn step_work_of(&self, client: u32, number: u32, step_and_kind: (u16, u8)) -> Work {
        let (step, _kind) = step_and_kind;
        self.step_work(client, number, step)
    }

    /// The work of `step` in the subagent whose workflow `task` represents.
    #[doc(hidden)]
    fn subagent_work(&self, task: &Task, _step: u16) -> Work {
        task.work
    }

    /// The work of the open arrival with the index `number`, which [`Workload::skip_arrivals`] has skipped.
    #[doc(hidden)]
    fn skipped_work(&self, _number: u32) -> Work {
        Work::default()
    }

    /// Sets the next `count` indices of open arrivals aside, for the later requests of a session.
    #[doc(hidden)]
    fn skip_arrivals(&mut self, _count: u32) {}

    /// Whether the duration of `work` was computed from its tokens, so that a model's own latency replaces it.
    #[doc(hidden)]
    fn is_timed_by_tokens(&self, _work: &Work) -> bool {
        false
    }

    /// Draws a new duration for a task or step that is executed again. `draw` is a different random value for each
    /// repetition.
    fn solve_anew(&self, work: &Work, _step: Option<u16>, _draw: u64) -> SimDuration {
        work.solve
    }

    /// The next task of an open workload, or `None` after the last.
    ///
    /// # Errors
    /// If the workload cannot be read.
    fn next_arrival(&mut self) -> Result<Option<Arrival>, WorkloadError>;

    /// The center of the field of interest number `index` of the clients at `agent`, after each client has had
    /// `progress` tasks. Returns `None` after the last field.
    fn interest(&self, _agent: AgentId, _index: u32, _progress: u64) -> Option<Signature> {
        None
    }

    /// The topic of the field of interest number `index` of the clients at `agent`.
    #[doc(hidden)]
    fn interest_topic(&self, _agent: AgentId, _index: u32) -> u64 {
        0
    }

    /// A number that most similar problems share.
    #[doc(hidden)]
    fn topic(&self, problem: Problem) -> u64 {
        problem.signature.bits()
    }

    /// A number that the tasks with the same correct answer share, if outcomes apply from `similarity_min`. It is `None`
    /// if no other task has that answer, or if the answer is unknown.
    #[doc(hidden)]
    fn answer_number(&self, task: &Task, _similarity_min: f64) -> Option<u64> {
        Some(task.work.problem.id)
    }

    /// The number of the correct answer to `solved`, if it is known to differ from that to `asked`.
    #[doc(hidden)]
    fn other_answer(&self, _solved: Problem, _asked: Problem) -> Option<u64> {
        None
    }

    /// Adds input tokens to `work`, and their time if its duration follows from its tokens.
    #[doc(hidden)]
    fn add_input(&self, work: &mut Work, tokens: u32) {
        work.input_tokens = work.input_tokens.saturating_add(tokens);
    }

    /// Whether the clients at `agent` are interested in problems like `problem`.
    fn is_interested(&self, _agent: AgentId, _problem: Problem) -> bool {
        true
    }

    /// The number of observed agents, other than `originator`, that are interested in problems like `problem`. See
    /// [`ceiling_core::metrics::Propagation::OBSERVED_COUNT`].
    fn interested_count(&self, originator: AgentId, problem: Problem) -> u32;

    /// The factor by which the environment lengthens work that starts at `now`.
    fn slowdown(&self, _now: SimTime) -> f64 {
        1.0
    }
}

impl Kind {
    /// Whether messages of this kind belong to the learning plane.
    pub fn is_learning(self) -> bool {
        self.0 >= Kind::LEARNING
    }
}
