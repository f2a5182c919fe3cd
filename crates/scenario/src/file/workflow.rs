//! The `[[role]]` and `[workload.workflow]` tables.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Number, Positive, Rate, Share};
use ceiling_core::random::Distribution;
use ceiling_core::stations::PoolSize;
use ceiling_model::swarm::LookBack;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A role: a group of agents that runs certain workflow steps. Agents are numbered consecutively, role by role.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Role")]
pub struct RoleFile {
    /// The name that steps refer to.
    pub name: String,
    /// A fixed number of agents, independent of the total, or a timetable of it. Set either this or `share`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<PoolSize>,
    /// The weight of this role. Agents that no `count` takes are divided among the roles in proportion to their
    /// weights. Set either this or `count`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<Positive>,
}

/// A workflow: a graph of steps. Without this table, each workflow is a single task. It has at most 64 steps after
/// `count`, `rounds` and `rework` are expanded.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Workflow")]
pub struct WorkflowFile {
    /// The time from arrival after which a workflow counts as late. Default: no deadline.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deadline: Option<SimDuration>,
    /// The size that each step adds to the workflow's context, which steps with `look_back` read. Default: 2 KiB
    /// (assumed).
    pub context_bytes: Bytes,
    /// The size of a request for context from a step with `look_back`. Default: 64 B (assumed).
    pub look_back_bytes: Bytes,
    /// The rate at which external events change the context of a running workflow, such as `"0.1 /h"`. Default: never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes: Option<Rate>,
    /// Resources that the whole workflow holds, one unit each, from before its first step until its client is notified.
    /// Default: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// Human gates, at which people handle steps such as an approval (human in the loop). Default: none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub gate: Vec<GateFile>,
    /// The steps, in any order. Random draws depend on a step's position, so reordering the steps can change the draws. Default:
    /// one step, if the scenario has a body.
    pub step: Vec<StepFile>,
}

impl Default for WorkflowFile {
    fn default() -> Self {
        WorkflowFile {
            deadline: None,
            context_bytes: Bytes::new(2048),
            look_back_bytes: Bytes::new(64),
            changes: None,
            holds: Vec::new(),
            gate: Vec::new(),
            step: Vec::new(),
        }
    }
}

/// A human gate: `staff` people serve a queue of steps. Sending and handling messages costs them no time.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Gate")]
pub struct GateFile {
    /// The name that steps refer to.
    pub name: String,
    /// The number of people, independent of the number of agents, or a timetable such as `{ "9 h" = 4, "17 h" = 0 }`.
    pub staff: PoolSize,
    /// The distribution of the time that one person needs for a step.
    pub service: Distribution<SimDuration>,
}

/// One step of a workflow.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Step")]
pub struct StepFile {
    /// The name of the step.
    pub name: String,
    /// The role that runs this step. Required if the scenario has several roles, unless `gate` is set.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// The human gate that handles this step, instead of a role. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gate: Option<String>,
    /// The `[[body]]` that this step runs. Several steps can name one body. Default: the body with the name of the step,
    /// or else of its kind of work.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub body: Option<String>,
    /// The steps that directly precede this one. Default: none, so the client's request starts the step.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub after: Vec<String>,
    /// How many of the `after` steps must finish before this step starts. Default: all of those that the workflow runs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quorum: Option<NonZeroU32>,
    /// The number of parallel branches (the fan-out), each run by one agent. Later steps wait for all branches. A
    /// distribution is sampled once per workflow. Default: 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<Distribution<Number>>,
    /// The number of consecutive rounds of this step, as in a debate. Default: 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rounds: Option<NonZeroU32>,
    /// With `count` and `rounds`, the branches of the previous round that each branch waits for and can read: `all`,
    /// its neighbors in a `ring`, or its own group with `{ islands = 3 }`. Default: `all`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub meets: Option<MeetsFile>,
    /// The outputs that are added to this step's prompt: those of the steps directly `before` it, or of `all` earlier
    /// steps. Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads: Option<ReadsFile>,
    /// The fraction of the `reads` input that is cached. Cached tokens take no time and are not counted. Default: 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cached: Option<Share>,
    /// A random choice of exactly one next step, with a probability for each, such as `{ revise = "20 %", publish = "80
    /// %" }`. Default: all next steps run.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub choose: BTreeMap<String, Share>,
    /// A rework loop. The step can send the work back to an earlier step, and all steps from there to this one run
    /// again. Loops must be nested or disjoint, and the steps that follow a loop must come after this step. Default:
    /// none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rework: Option<ReworkFile>,
    /// Makes the step fetch the context of all earlier steps, with `parallel` or `serial` requests. With `context =
    /// "carried"` in the topology, incoming messages include the context instead. Default: the step needs no context.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub look_back: Option<LookBack>,
    /// The size that this step adds to the context. Default: `workload.workflow.context_bytes`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub context_bytes: Option<Bytes>,
    /// The distribution of the step duration at speed 1. Default: computed from this step's `input` and `output` if
    /// either is set, otherwise the duration of its kind of work or of `workload.task`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solve: Option<Distribution<SimDuration>>,
    /// The distribution of input tokens. Default: that of the kind of work, or `workload.tokens.input`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub input: Option<Distribution<Number>>,
    /// The distribution of output tokens. Default: that of the kind of work, or `workload.tokens.output`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Distribution<Number>>,
    /// Resources that the step holds, one unit each, from before it starts until it is done. Default: none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// Resources that the step holds for an additional time after its main work, such as `{ lock = "5 ms" }`. Default:
    /// none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub holds_for: BTreeMap<String, Distribution<SimDuration>>,
    /// The name of a `[[record]]` table. The step reads one of its records at the start and writes it at the end.
    /// Default: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub updates: Option<String>,
}

/// Which parallel branches of a step exchange results between rounds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Meets")]
pub enum MeetsFile {
    /// Each branch gets the results of all branches.
    All,
    /// Each branch gets its own result and those of its two neighbors.
    Ring,
    /// The branches form this number of groups, and each branch gets the results of its own group.
    Islands(NonZeroU32),
}

/// The outputs of other steps that are added to a step's prompt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Reads")]
pub enum ReadsFile {
    /// The outputs of the directly preceding steps.
    Before,
    /// The outputs of all earlier steps.
    All,
}

/// A rework loop, in which a step sends the work back to be redone.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Rework")]
pub struct ReworkFile {
    /// The step at which the work restarts: an earlier step, or this step itself.
    pub to: String,
    /// The probability that the work is sent back each time this step finishes.
    pub share: Share,
    /// The maximum number of times that the work is sent back. After that, the workflow continues.
    pub at_most: NonZeroU32,
}
