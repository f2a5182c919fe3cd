//! The limits that a named framework, client or broker puts on a run.

use ceiling_core::kernel::SimDuration;

/// The limits of the systems that a topology names.
#[derive(Clone, Debug, Default)]
pub struct SystemLimits {
    /// The pools of which the calls of a body take a unit, in this order.
    pub pools: Vec<ProcessPool>,
    /// The limit on the model calls of an agent.
    pub calls: Option<CallLimit>,
    /// The limit beyond which the result of a step does not count.
    pub step: Option<StepLimit>,
}

/// The threads, activities or connections of all processes.
#[derive(Clone, Debug)]
pub struct ProcessPool {
    /// The index of its resource.
    pub resource: u16,
    /// The indices of the routes whose calls take a unit. With `None`, all model calls do.
    pub routes: Option<Vec<u16>>,
    /// Whether tool calls take a unit too.
    pub runs_tools: bool,
}

/// The most model calls that an agent makes in sequence for one task.
#[derive(Clone, Copy, Debug)]
pub struct CallLimit {
    /// Their number.
    pub count_max: u32,
    /// Whether a further call fails the task. Otherwise the agent leaves its loops, and goes on.
    pub fails: bool,
}

/// Why the result of a step may not count, so that its request fails.
#[derive(Clone, Copy, Debug)]
pub enum StepLimit {
    /// The step takes longer than this.
    Time(SimDuration),
    /// Every step has a history that is too large.
    History,
}

impl SystemLimits {
    /// Whether a limit can make a request fail.
    pub fn can_fail(&self) -> bool {
        self.step.is_some() || self.calls.is_some_and(|limit| limit.fails)
    }
}

impl ProcessPool {
    /// Whether a call to `route`, or else a tool call, takes a unit.
    pub fn serves(&self, route: Option<u16>) -> bool {
        match route {
            Some(route) => self.routes.as_ref().is_none_or(|routes| routes.contains(&route)),
            None => self.runs_tools,
        }
    }
}
