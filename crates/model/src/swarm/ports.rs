//! The traits through which strategies and workloads plug into a run.
//!
//! A plane has no clock, queue or random generator of its own. It receives callbacks and calls methods of the
//! [`Fabric`]. Its code therefore reads like its sequence diagram, and any two planes can be compared on the same work.
//!
//! Users implement [`Coordination`] and [`Learning`], so a new member would need a default. It belongs in `duties.rs` instead.

mod workload;

use ceiling_core::kernel::SimDuration;

pub use self::workload::{Arrival, ClosedTask, Source, Workload, WorkloadError};
use super::duties::{CustomPlane, Duties, LearningDuties};
use super::{
    AgentId, Fabric, Kind, Message, Packet, Problem, Recorder, StationId, StationShape, TaskId, Timer,
};

/// The types of one run. A plane only passes this parameter on.
pub trait Ports: Sized {
    /// The source of the work.
    type Workload: Workload;
    /// The observer that collects metrics.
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

    /// `KINDS`, also of a plane that is selected at run time.
    fn message_kinds(&self) -> &'static [&'static str] {
        Self::KINDS
    }

    /// `WATCHES_AGENTS`, also of a plane that is selected at run time.
    fn watches_agents(&self) -> bool {
        Self::WATCHES_AGENTS
    }

    /// The plane's [`Duties`]. A built-in plane returns itself.
    fn duties(&self) -> &impl Duties {
        &CustomPlane
    }

    /// The plane's [`Duties`], for the calls that change it.
    fn duties_mut(&mut self) -> &mut impl Duties {
        CustomPlane::as_mut()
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

    /// The coordinator that has the only copy of the state of `task`, if any. The task is lost if it crashes.
    fn memory_of<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> Option<StationId> {
        None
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

    /// The plane's [`LearningDuties`]. A built-in plane returns itself.
    fn duties(&self) -> &impl LearningDuties {
        &CustomPlane
    }

    /// The plane's [`LearningDuties`], for the calls that change it.
    fn duties_mut(&mut self) -> &mut impl LearningDuties {
        CustomPlane::as_mut()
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

    /// Called when a timer from [`Fabric::set_timer`] expires.
    fn on_timer_fired<P: Ports>(&mut self, _timer: Timer, _fabric: &mut Fabric<P>) {}
}

impl Kind {
    /// Whether messages of this kind belong to the learning plane.
    pub fn is_learning(self) -> bool {
        self.0 >= Kind::LEARNING
    }
}
