//! The body of a step: the model calls, tool calls, loops and subagents of an agent.

use std::sync::Arc;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;

use super::count::DrawnCount;
use super::posts::{InboxConfig, Post};
use super::replay::{Replay, ReplayOp};

/// The name of the station at which agents compute.
pub const LOCAL_CPU: &str = "local CPU";

/// The bodies of a scenario, and the steps that run them.
#[derive(Clone, Debug)]
pub struct Bodies {
    /// The bodies, in the order of the scenario.
    pub list: Vec<Body>,
    /// The names of the tools, and last that of the agents' own computation. Each has a station without a limit.
    pub tools: Vec<String>,
    /// By kind of work, then by step: the index of the step's body, if it has one. A single task is step 0.
    pub of_steps: Vec<Vec<Option<u16>>>,
    /// The timeouts of the actions.
    pub timeouts: Vec<Timeout>,
    /// The inboxes in which posts wait.
    pub inbox: InboxConfig,
}

/// What an agent does in one step.
#[derive(Clone, Debug)]
pub struct Body {
    /// The name of the body.
    pub name: String,
    /// The tokens that the body adds to its context at the start.
    pub prompt: Option<Sampler>,
    /// The tokens at the start of the context that all runs of the body have in common, such as a system prompt.
    pub shared_prompt: u32,
    /// Whether the context is that of the request's session. Otherwise the body starts with an empty one.
    pub continues_session: bool,
    /// Whether each agent starts the prompt with text of its own, so that it cannot use what another has cached.
    pub has_prompt_per_agent: bool,
    /// When and how the context is shortened.
    pub compaction: Option<Compaction>,
    /// The step that runs the body as a subagent, if any action starts it through the coordination plane.
    pub subagent: Option<SubagentStep>,
    /// The step that runs the body as a turn, if any action posts to it.
    pub turn: Option<SubagentStep>,
    /// What the agent does.
    pub action: Action,
}

/// The time after which an action is canceled.
#[derive(Clone, Debug)]
pub struct Timeout {
    /// That time.
    pub time: SimDuration,
    /// The scenario key that sets it.
    pub key: String,
    /// What answers call the action.
    pub action: String,
}

/// The position of a subagent or a turn in the workflow graph. Each is a workflow with this one step.
#[derive(Clone, Copy, Debug)]
pub struct SubagentStep {
    /// The index of the step.
    pub step: u16,
    /// The index into `WorkflowGraph::entries` that starts at the step.
    pub entry: u8,
}

/// The compaction of a context before a model call.
#[derive(Clone, Copy, Debug)]
pub struct Compaction {
    /// The context is compacted if it has more tokens than this.
    pub above_tokens: u32,
    /// The tokens that remain, including the shared prompt.
    pub remaining_tokens: u32,
    /// The output of the model call that summarizes the context. With 0 there is no such call.
    pub summary_tokens: u32,
}

/// Something that an agent does.
#[derive(Clone, Debug)]
pub enum Action {
    /// A model call.
    Call(CallAction),
    /// A tool call, or computation by the agent itself.
    Tool(ToolAction),
    /// Actions that follow each other.
    Sequence(Vec<Action>),
    /// An action that is repeated.
    Loop(DrawnCount, Box<Action>),
    /// One of several actions, each with its weight.
    Choice(Vec<(f64, Action)>),
    /// An action during which the agent holds one unit of the resource with this index.
    Holding(u16, Box<Action>),
    /// An action that is canceled after the timeout with this index.
    Timed(u16, Box<Action>),
    /// Actions that the agent runs at the same time.
    Parallel(Fork, Vec<Action>),
    /// The start of subagents.
    Spawn(Fork, Spawn),
    /// A message to other agents.
    Post(Post),
    /// A wait for everything that the agent has started in the background.
    Join,
    /// One of the recorded requests. It is the only action of the only body.
    Replay(Arc<Replay>),
}

/// A model call.
#[derive(Clone, Debug)]
pub struct CallAction {
    /// The index of the route.
    pub route: u16,
    /// The tokens of a prompt that is independent of the context. With `None` the context is the prompt, and the output
    /// is added to it.
    pub input: Option<Sampler>,
    /// The output tokens.
    pub output: Option<Sampler>,
    /// The limit on the output, if it differs from the model's.
    pub max_tokens: Option<u32>,
    /// The service time, if it does not follow from the model's latency.
    pub time: Option<Sampler>,
}

/// A tool call, or computation by the agent itself.
#[derive(Clone, Debug)]
pub struct ToolAction {
    /// The index of the tool.
    pub tool: u16,
    /// Whether the time is CPU time of the agent.
    pub is_cpu: bool,
    /// The duration.
    pub time: Sampler,
    /// The tokens that the result adds to the context.
    pub result: Option<Sampler>,
    /// The index of the quota of requests for which each call waits.
    pub quota: Option<u16>,
}

/// How many branches or subagents an action starts, and when.
#[derive(Clone, Debug)]
pub struct Fork {
    /// The number of subagents, or of copies of each parallel action.
    pub count: DrawnCount,
    /// The maximum number that run at the same time. The others start as these end.
    pub parallel_max: u32,
    /// Whether the agent continues without waiting.
    pub is_background: bool,
    /// The number that must succeed, after which the others are canceled. With `None` all must.
    pub quorum: Option<u32>,
    /// In the background: the index of the timeout after which all are canceled.
    pub timeout: Option<u16>,
}

/// The subagents that an action starts.
#[derive(Clone, Debug)]
pub struct Spawn {
    /// The index of their body.
    pub body: u16,
    /// An agent at this depth or deeper starts none. The agent of a step has the depth 0.
    pub depth_max: u8,
    /// No subagent starts while this many others of the same step run, at any depth.
    pub running_max: u32,
    /// Whether they run in the parent's agent, without messages.
    pub is_in_process: bool,
    /// The tokens that each one's result adds to the parent's context.
    pub result: Option<Sampler>,
}

impl Bodies {
    /// The index of the body of a step, if it has one.
    #[inline]
    pub fn of_step(&self, kind: u8, step: Option<u16>) -> Option<u16> {
        self.of_steps[usize::from(kind)][step.map_or(0, usize::from)]
    }

    /// Whether any body starts subagents through the coordination plane.
    pub fn has_subagents(&self) -> bool {
        self.list.iter().any(|body| body.subagent.is_some())
    }

    /// Whether any body posts to agents.
    pub fn have_posts(&self) -> bool {
        self.list.iter().any(|body| body.turn.is_some())
    }

    /// Whether a body can wait for something that waiting work holds.
    pub fn can_deadlock(&self) -> bool {
        self.has_subagents()
            || self.actions().any(|action| matches!(action, Action::Holding(..)))
            || self.replay().is_some_and(|replay| replay.has(|op| matches!(op, ReplayOp::Acquire { .. })))
    }

    /// Whether any body calls a model, or any step has no body.
    pub fn may_call_models(&self) -> bool {
        self.actions().any(|action| matches!(action, Action::Call(_) | Action::Replay(_)))
            || self.of_steps.iter().flatten().any(Option::is_none)
    }

    /// Whether a timeout or a quorum can cancel work.
    pub fn can_cancel(&self) -> bool {
        !self.timeouts.is_empty() || self.actions().filter_map(Action::fork).any(|fork| fork.quorum.is_some())
    }

    /// Whether any tool counts against the quota with this index.
    pub fn use_quota(&self, index: u16) -> bool {
        self.actions().any(|action| matches!(action, Action::Tool(tool) if tool.quota == Some(index)))
    }

    /// Whether any body starts work in the background.
    pub fn have_background(&self) -> bool {
        self.actions().filter_map(Action::fork).any(|fork| fork.is_background)
            || self.replay().is_some_and(|replay| replay.has(|op| matches!(op, ReplayOp::Background { .. })))
    }

    /// The recorded requests, if the bodies replay any.
    pub fn replay(&self) -> Option<&Arc<Replay>> {
        if let Action::Replay(replay) = &self.list.first()?.action { Some(replay) } else { None }
    }

    /// All actions of all bodies.
    pub fn actions(&self) -> impl Iterator<Item = &Action> {
        self.list.iter().flat_map(|body| body.action.flattened())
    }
}

impl Action {
    /// The fork of a `parallel` or a `spawn`.
    pub fn fork(&self) -> Option<&Fork> {
        if let Action::Parallel(fork, _) | Action::Spawn(fork, _) = self { Some(fork) } else { None }
    }

    /// Lets at most `count_max` parallel branches of one agent run at once, if they have an action that `is_limited`.
    pub fn limit_branches(&mut self, count_max: u32, is_limited: &dyn Fn(&Action) -> bool) {
        let has_limited = self.flattened().any(is_limited);
        match self {
            Action::Parallel(fork, inner) if has_limited => {
                fork.parallel_max = fork.parallel_max.min(count_max);
                inner.iter_mut().for_each(|one| one.limit_branches(count_max, is_limited));
            }
            Action::Sequence(inner) => {
                inner.iter_mut().for_each(|one| one.limit_branches(count_max, is_limited));
            }
            Action::Choice(all) => {
                all.iter_mut().for_each(|(_, one)| one.limit_branches(count_max, is_limited));
            }
            Action::Loop(_, inner) | Action::Holding(_, inner) | Action::Timed(_, inner) => {
                inner.limit_branches(count_max, is_limited);
            }
            _ => (),
        }
    }

    /// Whether the action has a `probability`. Only that gives a choice an empty option, which is its last.
    pub(crate) fn is_optional(&self) -> bool {
        let Action::Choice(options) = self else { return false };
        matches!(options.last(), Some((_, Action::Sequence(inner))) if inner.is_empty())
    }

    /// The action and all actions inside it, in the order in which they are written.
    pub fn flattened(&self) -> impl Iterator<Item = &Action> {
        let mut pending = vec![self];
        std::iter::from_fn(move || {
            let action = pending.pop()?;
            match action {
                Action::Sequence(inner) | Action::Parallel(_, inner) => pending.extend(inner.iter().rev()),
                Action::Loop(_, inner) | Action::Holding(_, inner) | Action::Timed(_, inner) => {
                    pending.push(inner);
                }
                Action::Choice(options) => pending.extend(options.iter().rev().map(|(_, inner)| inner)),
                Action::Call(_)
                | Action::Tool(_)
                | Action::Spawn(..)
                | Action::Post(_)
                | Action::Join
                | Action::Replay(_) => {}
            }
            Some(action)
        })
    }
}
