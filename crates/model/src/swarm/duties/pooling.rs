//! The duty to keep track of the agents that can take a step.

use crate::swarm::{AgentId, Fabric, Ports, TaskId};

/// Keeps idle agents in pools, from which queued steps take them.
#[diagnostic::on_unimplemented(note = "implement `Pooling`, or give a reason in `DeclinesPooling`")]
pub trait Pooling {
    /// Called when an agent that the plane has set aside may be able to take work again.
    fn on_available<P: Ports>(&mut self, agent: AgentId, fabric: &mut Fabric<P>);

    /// The pool of `agent`, if the plane divides its agents so that a queued step can only take one of its own pool.
    fn pool_of_agent(&self, agent: AgentId) -> usize;

    /// The [pool](Pooling::pool_of_agent) in which the step of `task` waits for an agent.
    fn pool_of_task<P: Ports>(&self, task: TaskId, fabric: &Fabric<P>) -> usize;
}

/// A plane that chooses agents whether or not they are idle, and never sets one aside.
pub(crate) trait DeclinesPooling {
    /// Why the duty does not apply.
    #[expect(dead_code, reason = "only the reader of a strategy needs it")]
    const REASON: &str;
}

#[diagnostic::do_not_recommend]
impl<Plane: DeclinesPooling> Pooling for Plane {
    fn on_available<P: Ports>(&mut self, _agent: AgentId, _fabric: &mut Fabric<P>) {}

    fn pool_of_agent(&self, _agent: AgentId) -> usize {
        0
    }

    fn pool_of_task<P: Ports>(&self, _task: TaskId, _fabric: &Fabric<P>) -> usize {
        0
    }
}
