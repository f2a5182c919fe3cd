//! The `[[body]]` table.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Number, Positive, Share};
use ceiling_core::random::Distribution;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What an agent does inside a step: model calls, tool calls, loops, subagents and posts. A step runs the body that its
/// key `body` names, or else the one with the name of the step or of its kind of work. A workflow with at most one step
/// runs the first body, unless a kind of work has that name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Body")]
pub struct BodyFile {
    /// The name that `body`, `spawn` and `post` refer to. A step or kind of work with this name runs the body too.
    pub name: String,
    /// The role whose agents run the body as a subagent, or as the only step. Required for those if the scenario has
    /// several roles. Only agents of this role receive posts to the body.
    pub role: Option<String>,
    /// The distribution of the tokens that the body adds to its context at the start. Default: 0.
    pub prompt: Option<Distribution<Number>>,
    /// The size of a prefix of every prompt, such as the system prompt and tool definitions. All runs of the body share
    /// it in a prompt cache. Default: 0.
    pub shared_prompt: Option<u32>,
    /// If true, the context includes what the session's earlier steps and requests have added. Default: false (the
    /// context starts empty).
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub continues_session: bool,
    /// If true, each agent starts the prompt with text of its own, such as its name or working directory. A context is
    /// then cached only for the agent that sent it. Default: false.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub prompt_per_agent: bool,
    /// The compaction of a long context, which keeps it within the context window. Default: the context grows without
    /// limit.
    pub compact: Option<CompactFile>,
    /// The actions, in order.
    #[serde(rename = "do")]
    pub actions: Vec<ActionFile>,
}

/// The compaction of a context before a model call. The prompt cache then holds only the shared prompt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Compact")]
pub struct CompactFile {
    /// The context is compacted if the prompt has more tokens than this.
    pub above: NonZeroU32,
    /// The tokens of the prompt afterwards, including the shared prompt.
    pub to: u32,
    /// The output tokens of an additional model call that summarizes the context. Default: no such call.
    pub summary: Option<NonZeroU32>,
}

/// An action. It has exactly one of the keys `call`, `tool`, `cpu`, `loop`, `one_of`, `parallel`, `do`, `spawn`,
/// `join` and `post`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Action")]
pub struct ActionFile {
    /// Calls the model or route with this name. The prompt is the context, and the output is added to it.
    pub call: Option<String>,
    /// Calls the tool with this name, which takes `time`.
    pub tool: Option<String>,
    /// Computes on the agent's own CPU, for a time from this distribution.
    pub cpu: Option<Distribution<SimDuration>>,
    /// Repeats these actions `count` times, or a geometric number of times with the given `mean`.
    #[serde(rename = "loop")]
    pub repeated: Option<Vec<ActionFile>>,
    /// Does one of these actions, chosen by their `weight`.
    pub one_of: Option<Vec<ActionFile>>,
    /// Does these actions at the same time, with one context.
    pub parallel: Option<Vec<ActionFile>>,
    /// Does these actions in order.
    #[serde(rename = "do")]
    pub sequence: Option<Vec<ActionFile>>,
    /// Starts subagents that run the body with this name. In a pool of workers, each takes an agent by the topology's
    /// `assignment`, but never one that waits for it. The parent keeps its own agent.
    pub spawn: Option<String>,
    /// If true, waits for the subagents and parallel actions that the agent has started in the `background`.
    pub join: Option<bool>,
    /// Sends a message of 512 B to other agents, through the topology's hubs, queue or log, and continues. Each receiver
    /// then runs the body with this name, in a turn of its own. See `[inbox]`. To reach one particular agent, give it a
    /// role with `count = 1`. A turn can spawn only subagents that run `in_process`.
    pub post: Option<String>,
    /// For `post`: the receivers. They are `all` other agents, `one` of them at random, the `next` in a ring, the `sender`
    /// whose post has caused this turn, or all other agents of the role with this name. Default: `all`.
    pub to: Option<String>,
    /// For `post`: the distribution of the tokens that the message adds to a receiver's context. Default: 0.
    pub tokens: Option<Distribution<Number>>,
    /// For `call`: the distribution of the tokens of a prompt that replaces the context, and follows the
    /// `shared_prompt`. The context then does not change. Default: the prompt is the context.
    pub input: Option<Distribution<Number>>,
    /// For `call`: the distribution of the output tokens. Required if the model bills them and the call has no `time`.
    /// Default: 0.
    pub output: Option<Distribution<Number>>,
    /// For `call`: the limit on the output tokens. Default: that of the model.
    pub max_tokens: Option<NonZeroU32>,
    /// For `tool`: the distribution of its duration. For `call`: a duration that replaces the model's latency.
    pub time: Option<Distribution<SimDuration>>,
    /// For `tool` and `spawn`: the distribution of the tokens that each result adds to the context. Default: 0.
    pub result: Option<Distribution<Number>>,
    /// For `loop`, `parallel` and `spawn`: the distribution of the number of iterations, copies or subagents. A fraction
    /// is rounded up or down at random. Default for `parallel` and `spawn`: 1.
    pub count: Option<Distribution<Number>>,
    /// In place of `count`: the mean of a geometric number that starts at `min`, before `max` cuts it off.
    pub mean: Option<Number>,
    /// For `loop`, `parallel` and `spawn`: the lower bound on the drawn number. Default: 0.
    pub min: Option<u32>,
    /// For `loop`, `parallel` and `spawn`: the upper bound on the drawn number. Default: 1,000,000.
    pub max: Option<u32>,
    /// For `parallel` and `spawn`: the maximum number that run at the same time. The others start as these end. Default:
    /// unlimited.
    pub max_parallel: Option<NonZeroU32>,
    /// For `parallel` and `spawn`: if true, the agent continues without waiting. Work that no `join` waits for can
    /// outlast the request. If it fails while the agent runs, the agent fails too. Default: false.
    pub background: Option<bool>,
    /// For `parallel` and `spawn`: the action ends when this many branches or subagents have succeeded, and cancels the
    /// others. It fails when too few are left. A branch that its `probability` skips does not count. A hedge is a quorum of 1, with a branch that waits first. Default: all.
    pub quorum: Option<NonZeroU32>,
    /// For `tool`: the name of a `[[quota]]` of requests. Each call takes one, and waits for it in a queue.
    /// Default: none.
    pub quota: Option<String>,
    /// For `spawn`: no subagent starts deeper than this, where a step's own agent has the depth 0. Required for
    /// recursion; at most 100.
    pub max_depth: Option<u8>,
    /// For `spawn`: no further subagent starts while this many run for the same step, at any depth. Default:
    /// unlimited.
    pub max_running: Option<NonZeroU32>,
    /// For `spawn`: if true, the subagents run in the parent's process. They take no agent and send no messages. Default:
    /// false.
    pub in_process: Option<bool>,
    /// The resources of which the agent holds one unit during the action, acquired in this order. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// The time after which the action is canceled, including its waits for `holds` and quotas. Its request is then
    /// abandoned, unless a `quorum` above it can still be reached. Default: unlimited.
    pub timeout: Option<SimDuration>,
    /// The probability that the action happens. Default: 1.
    pub probability: Option<Share>,
    /// Directly inside `one_of`: the relative weight of the action. Default: 1.
    pub weight: Option<Positive>,
}

impl BodyFile {
    /// All actions of the body, at any level.
    pub(crate) fn all_actions(&self) -> impl Iterator<Item = &ActionFile> {
        let mut pending: Vec<&ActionFile> = self.actions.iter().collect();
        std::iter::from_fn(move || {
            let action = pending.pop()?;
            let lists = [&action.repeated, &action.one_of, &action.parallel, &action.sequence];
            pending.extend(lists.into_iter().flatten().flatten());
            Some(action)
        })
    }
}

impl ActionFile {
    /// The body that the action starts through the coordination strategy, if it does.
    pub(crate) fn coordinated_spawn(&self) -> Option<&str> {
        self.spawn.as_deref().filter(|_| self.in_process != Some(true))
    }
}

impl super::ScenarioFile {
    /// Whether a tool counts against the quota with this name.
    pub(crate) fn has_tool_with_quota(&self, name: &str) -> bool {
        self.body.iter().flat_map(BodyFile::all_actions).any(|action| action.quota.as_deref() == Some(name))
    }

    /// Each action that posts.
    pub(crate) fn posts(&self) -> impl Iterator<Item = &ActionFile> {
        self.body.iter().flat_map(BodyFile::all_actions).filter(|action| action.post.is_some())
    }

    /// Each action that starts subagents, with its path in the syntax of `--set`.
    pub fn spawns(&self) -> Vec<(String, &ActionFile)> {
        self.actions().into_iter().filter(|(_, action)| action.spawn.is_some()).collect()
    }

    /// Each action with its path, after the actions inside it.
    pub(crate) fn actions(&self) -> Vec<(String, &ActionFile)> {
        let mut all = Vec::new();
        for (index, body) in self.body.iter().enumerate() {
            add_actions(&format!("body[{index}].do"), &body.actions, &mut all);
        }
        all
    }
}

fn add_actions<'a>(path: &str, actions: &'a [ActionFile], all: &mut Vec<(String, &'a ActionFile)>) {
    for (index, action) in actions.iter().enumerate() {
        let path = format!("{path}[{index}]");
        let ActionFile { repeated, one_of, parallel, sequence, .. } = action;
        for (key, inner) in [("loop", repeated), ("one_of", one_of), ("parallel", parallel), ("do", sequence)]
        {
            add_actions(&format!("{path}.{key}"), inner.as_deref().unwrap_or_default(), all);
        }
        all.push((path, action));
    }
}
