//! Workflow file: roles, and a workflow's steps, as they are written.

use std::collections::BTreeMap;
use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bytes, Number, Positive, Rate, Share};
use ceiling_core::random::Distribution;
use ceiling_model::swarm::LookBack;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A role: what some of the agents do. Agents are numbered through by role.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Role")]
pub struct RoleFile {
    /// What it is called.
    pub name: String,
    /// How many agents have it, whatever the size of the swarm. Either this or `share`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<NonZeroU32>,
    /// Share of the agents that no `count` takes, in proportion to the shares of all roles.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub share: Option<Positive>,
}

/// A workflow: steps that follow each other. Left out, a workflow is one task.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Workflow")]
pub struct WorkflowFile {
    /// How long a workflow may take from its release; those that take longer are counted. Left out: as
    /// long as they take.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub deadline: Option<SimDuration>,
    /// Bytes that a step adds to the context of its workflow, at which later steps look back. 2 KiB: assumed.
    pub context_bytes: Bytes,
    /// Length of the question of a step that looks back. Assumed.
    pub look_back_bytes: Bytes,
    /// How often its context changes from outside while it is under way. Left out: never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub changes: Option<Rate>,
    /// Resources of which a workflow holds a unit as a whole, from before its first step until its client is told.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// Where people decide.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub gate: Vec<GateFile>,
    /// Its steps. They may stand in any order; what is drawn for each goes by its place among them.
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

/// A gate at which people decide, so many at the same time; the rest waits, first come first served. Their
/// side of a message costs nothing.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Gate")]
pub struct GateFile {
    /// What it is called.
    pub name: String,
    /// How many people decide at the same time, whatever the size of the swarm.
    pub staff: NonZeroU32,
    /// How long one of them takes for a decision.
    pub service: Distribution<SimDuration>,
}

/// One step of a workflow.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Step")]
pub struct StepFile {
    /// What it is called.
    pub name: String,
    /// Whose work it is. Left out: that of the only role.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// The gate at which people do it, in the place of a role.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub gate: Option<String>,
    /// The steps that come directly before it. Left out: none, the client's message starts it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub after: Vec<String>,
    /// How many of those have to be done before it begins. Left out: all that this workflow takes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub quorum: Option<NonZeroU32>,
    /// How many agents do it beside each other, each a part of its own; what comes after it waits for all of them. A
    /// distribution is drawn for each workflow. Left out: one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<Distribution<Number>>,
    /// How often it is done, one round behind the other. Left out: once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rounds: Option<NonZeroU32>,
    /// For whose part of the last round each waits, and whose it may read: `all`, those beside it in a `ring`, or those
    /// of its own one of `{ islands = 3 }`. Left out: all.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub meets: Option<MeetsFile>,
    /// What others have written that it reads beside its own prompt: of the steps directly `before` it, or of `all`
    /// before it. Left out: nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads: Option<ReadsFile>,
    /// Share of that which a cache holds: it takes neither time nor tokens. Left out: none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cached: Option<Share>,
    /// Steps after this one of which exactly one follows, each with its share of the workflows. Left out:
    /// all steps after this one follow.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub choose: BTreeMap<String, Share>,
    /// How it sends work back to an earlier step, which is then done again, and all steps from there to this one.
    /// Left out: it does not.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rework: Option<ReworkFile>,
    /// How it looks back at the context of all steps before it: `parallel`, or `serial`. Left out: it does not.
    /// Whether it asks for it, or has it brought, is the topology's `context`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub look_back: Option<LookBack>,
    /// Bytes that it adds to the context. Left out: as the workflow says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub context_bytes: Option<Bytes>,
    /// Time to decide it at speed 1. Left out: by its tokens, if it has any, else as `workload.task` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub solve: Option<Distribution<SimDuration>>,
    /// Tokens that the model reads for it. Left out: as `workload.tokens` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub input: Option<Distribution<Number>>,
    /// Tokens that the model writes for it. Left out: as `workload.tokens` says.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Distribution<Number>>,
    /// Resources of which it holds a unit from before it begins until it is done.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub holds: Vec<String>,
    /// Resources of which it holds a unit for a part of it, behind the rest, each with the time of that part.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub holds_for: BTreeMap<String, Distribution<SimDuration>>,
    /// The kind of records of which it updates one: it reads that as it begins, and writes it at its end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub updates: Option<String>,
}

/// Who of those that do a step together meets whom from round to round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Meets")]
pub enum MeetsFile {
    /// Everybody meets everybody.
    All,
    /// Each meets the two beside it.
    Ring,
    /// They are divided into so many groups, and each meets its own.
    Islands(NonZeroU32),
}

/// What others have written that a step reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Reads")]
pub enum ReadsFile {
    /// That of the steps directly before it.
    Before,
    /// That of all steps before it, near and far.
    All,
}

/// Work that a step sends back.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Rework")]
pub struct ReworkFile {
    /// The step that is done again: one before this one, or this one itself.
    pub to: String,
    /// Probability that the work is sent back, each time that this step is done.
    pub share: Share,
    /// How often it is sent back at most; then it goes on as it is.
    pub at_most: NonZeroU32,
}
