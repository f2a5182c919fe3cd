//! The trait through which a run gets its work.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_outcome::Signature;

use crate::swarm::{AgentId, Problem, Task, Work};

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
    fn subagent_work(&self, task: &Task, _step: u16) -> Work {
        task.work
    }

    /// The work of the open arrival with the index `number`, which [`Workload::skip_arrivals`] has skipped.
    fn skipped_work(&self, _number: u32) -> Work {
        Work::default()
    }

    /// Whether a request of this `kind` may start a session with further requests. One of a burst or a log never does.
    fn has_later_turns(&self, _kind: u8) -> bool {
        true
    }

    /// Sets the next `count` indices of open arrivals aside, for the later requests of a session.
    fn skip_arrivals(&mut self, _count: u32) {}

    /// Whether the duration of `work` was computed from its tokens, so that a model's own latency replaces it.
    fn is_timed_by_tokens(&self, _work: &Work) -> bool {
        false
    }

    /// Draws a new duration for a task or step that is executed again. `draw` is a different random value for each
    /// repetition.
    fn solve_anew(&self, work: &Work, _step: Option<u16>, _draw: u64) -> SimDuration {
        work.solve
    }

    /// The next open arrival, or `None` after the last.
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
    fn interest_topic(&self, _agent: AgentId, _index: u32) -> u64 {
        0
    }

    /// A number that most similar problems share.
    fn topic(&self, problem: Problem) -> u64 {
        problem.signature.bits()
    }

    /// A number that the tasks with the same correct answer share, if outcomes apply from `similarity_min`. It is `None`
    /// if no other task has that answer, or if the answer is unknown.
    fn answer_number(&self, task: &Task, _similarity_min: f64) -> Option<u64> {
        Some(task.work.problem.id)
    }

    /// The number of the correct answer to `solved`, if it is known to differ from that to `asked`.
    fn other_answer(&self, _solved: Problem, _asked: Problem) -> Option<u64> {
        None
    }

    /// Adds input tokens to `work`, and their time if its duration follows from its tokens.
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
