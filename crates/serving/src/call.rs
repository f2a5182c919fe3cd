//! A call to a server, and its result.

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::stations::Rank;

/// A part of a prompt that other calls may have too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Prefix {
    /// Identifies the text, and all text before it. Keys must be as unlikely to collide as random numbers.
    pub key: u64,
    /// The length. With 0 the prompt has no such part.
    pub tokens: u32,
}

/// The input of a call: a shared prefix, then a context, then text that no other call has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Prompt {
    /// The total length, which is at least that of both prefixes.
    pub tokens: u32,
    /// The text that many contexts start with, such as a system prompt.
    pub shared: Prefix,
    /// The conversation of one agent.
    pub context: Prefix,
    /// The tokens at the end of `context` that replace its earlier text, so that they cannot be cached.
    pub changed_tokens: u32,
    /// The tokens that need no prefill, because a measurement shows that they were cached.
    pub precomputed_tokens: u32,
}

/// A call that is sent to a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Request {
    /// The caller's number for the call.
    pub id: u32,
    /// The input.
    pub prompt: Prompt,
    /// The length of the answer. A server produces at least one token.
    pub output_tokens: u32,
    /// Its order in the queue of a replica.
    pub rank: Rank,
}

/// A call that has left its replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Served {
    /// The [`Request::id`].
    pub id: u32,
    /// When the first token reaches the client. `None` if the call was canceled before.
    pub first_token_at: Option<SimTime>,
    /// When the last token reaches the client, or when the call was canceled.
    pub ends_at: SimTime,
    /// The time in the replica's queue, also after a preemption.
    pub wait: SimDuration,
    /// The input tokens that were cached when the call first started.
    pub hit_tokens: u32,
}

impl Prompt {
    /// A prompt that shares no text with another.
    pub fn unique(tokens: u32) -> Prompt {
        Prompt { tokens, ..Prompt::default() }
    }
}
