//! Posts, with which an agent wakes other agents, and the inboxes that hold them.

use ceiling_core::random::Sampler;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::swarm::Team;

/// A message to other agents. Each receiver runs a body in a turn of its own.
#[derive(Clone, Debug)]
pub struct Post {
    /// The index of the body that a receiver runs.
    pub body: u16,
    /// The role that receivers have. With `None` any agent can receive the post.
    pub role: Option<u16>,
    /// Which of those agents receive it.
    pub to: Receivers,
    /// The tokens that the message adds to the context of a receiver.
    pub tokens: Option<Sampler>,
}

/// The agents that receive a post.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Receivers {
    /// All except the sender.
    All,
    /// One other than the sender, at random.
    One,
    /// The one after the sender, in a ring.
    Next,
    /// The agent whose post has caused the current turn.
    Sender,
}

/// The inbox of every agent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InboxConfig {
    /// How many waiting messages a turn handles.
    pub delivery: Delivery,
    /// The maximum number of messages that wait. `None` means unlimited.
    pub capacity: Option<u32>,
    /// What happens to a message that finds its inbox full.
    pub when_full: WhenFull,
    /// The maximum number of turns in a cascade, including that of its request. `None` means unlimited.
    pub turn_count_max: Option<u32>,
    /// Whether a request is a message that a batch can handle. The jobs of a backlog and the steps of a workflow are not.
    pub batches_requests: bool,
}

/// How many waiting messages a turn handles.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Delivery {
    /// Each message gets a turn of its own.
    #[default]
    One,
    /// A turn handles all messages that wait for the same body.
    Batch,
}

/// What happens to a message that finds its inbox full.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum WhenFull {
    /// The message is dropped, and its sender continues.
    #[default]
    Drop,
    /// The message is dropped, and its request is abandoned. That request ends when its earlier messages are handled.
    Cancel,
}

impl Post {
    /// The agents that can receive the post.
    pub fn team(&self, teams: &[Team], agent_count: u32) -> Team {
        self.role.map_or(Team { first: 0, count: agent_count }, |role| teams[usize::from(role)])
    }
}
