//! The traits through which strategies and workloads plug into a run.
//!
//! A plane has no clock, queue or random generator of its own. It receives callbacks and calls methods of the
//! [`Fabric`]. Its code therefore reads like its sequence diagram, and any two planes can be compared on the same work.

mod workload;

use ceiling_core::kernel::SimDuration;

pub use self::workload::{Arrival, ClosedTask, Source, Workload, WorkloadError};
use super::{
    AgentId, Fabric, Kind, Message, Packet, Problem, Recorder, StationId, StationShape, TaskId, Timer,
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

    /// `KINDS`, also of a plane that is selected at run time.
    #[doc(hidden)]
    fn message_kinds(&self) -> &'static [&'static str] {
        Self::KINDS
    }

    /// `WATCHES_AGENTS`, also of a plane that is selected at run time.
    #[doc(hidden)]
    fn watches_agents(&self) -> bool {
        Self::WATCHES_AGENTS
    }

    /// `HAS_MESSAGES`, also of a plane that is selected at run time.
    #[doc(hidden)]
    fn has_messages(&self) -> bool {
        Self::HAS_MESSAGES
    }

    /// The time after which a job is handed out again, if nothing else makes two agents finish one job.
    #[doc(hidden)]
    fn lease_behind_duplicates(&self) -> Option<SimDuration> {
        None
    }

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

    /// Whether each partition of a log feeds one agent, if the assignment is fixed.
    #[doc(hidden)]
    fn can_bind_to_partitions(&self) -> bool {
        false
    }

    /// The coordinator to which `agent`, of `role`, is connected.
    #[doc(hidden)]
    fn coordinator_of(&self, agent: AgentId, role: u16) -> Option<StationId> {
        self.first_relay(agent, role)
    }

    /// The CPU time in which a coordinator admits an agent.
    #[doc(hidden)]
    fn connect_demand<P: Ports>(&self, connect: &Message, fabric: &Fabric<P>) -> SimDuration {
        fabric.inbox_handling(connect.bytes)
    }

    /// Called when `agent` is dropped, before its steps become void.
    #[doc(hidden)]
    fn on_dropped<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    /// Called when a dropped agent is back.
    #[doc(hidden)]
    fn on_readmitted<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    /// Called before the step of `task` becomes void. Returns whether it must restart, because no other agent has it.
    #[doc(hidden)]
    fn on_voided<P: Ports>(&mut self, _task: TaskId, _fabric: &mut Fabric<P>) -> bool {
        true
    }

    /// Finds an agent for a step that has begun, and that `former` will not finish.
    #[doc(hidden)]
    fn restart<P: Ports>(&mut self, _task: TaskId, _former: AgentId, _fabric: &mut Fabric<P>) {
        unreachable!("only the built-in planes run with `takeover`")
    }

    /// Called when `agent` has thrown a void step away. If that `was_reported`, `on_decided` has been called for it.
    #[doc(hidden)]
    fn on_discarded<P: Ports>(&mut self, _agent: AgentId, _was_reported: bool, _fabric: &mut Fabric<P>) {}

    /// Called with a message that is not sent again, because its sender or its receiver was dropped. Only a plane without
    /// a coordinator gets this call.
    #[doc(hidden)]
    fn on_undeliverable<P: Ports>(&mut self, _message: Message, _fabric: &mut Fabric<P>) {}

    /// Lets other coordinators take the agents and the work of a silent `coordinator`. Returns `false` if none can.
    #[doc(hidden)]
    fn replace<P: Ports>(&mut self, _coordinator: StationId, _fabric: &mut Fabric<P>) -> bool {
        false
    }

    /// Called when a coordinator that was replaced is repaired.
    #[doc(hidden)]
    fn on_rejoined(&mut self, _coordinator: StationId) {}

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

    /// Called when `agent` has had a fault for the time of `takeover`, so that it `is_gone`, and again at its repair.
    #[doc(hidden)]
    fn on_presence_changed<P: Ports>(&mut self, _agent: AgentId, _is_gone: bool, _fabric: &mut Fabric<P>) {}

    /// Whether a lookup goes to other agents.
    #[doc(hidden)]
    fn asks_agents(&self) -> bool {
        false
    }

    /// Whether the plane reads the signatures of generated queries.
    #[doc(hidden)]
    fn reads_signatures(&self) -> bool {
        true
    }

    /// Called when a timer from [`Fabric::set_timer`] expires.
    fn on_timer_fired<P: Ports>(&mut self, _timer: Timer, _fabric: &mut Fabric<P>) {}
}

impl Kind {
    /// Whether messages of this kind belong to the learning plane.
    pub fn is_learning(self) -> bool {
        self.0 >= Kind::LEARNING
    }
}
