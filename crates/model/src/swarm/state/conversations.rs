//! The contexts of agents: their length in tokens, and the part of each that every model has cached.

use ceiling_core::kernel::{Pool, SimTime};
use ceiling_core::random::mixed;

use crate::swarm::AgentId;

/// A conversation. The id is reused after its last user has released it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) struct ConversationId(u32);

/// The text before a context. A context is cached only for prompts with the same preamble.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::swarm) struct Preamble {
    /// The body whose shared prompt it is, if any.
    pub(in crate::swarm) body: Option<u16>,
    /// The agent, if the text differs between agents.
    pub(in crate::swarm) author: Option<AgentId>,
}

impl Preamble {
    /// The key of the text with the key `key` after this preamble.
    pub(in crate::swarm) fn mixed_with(self, key: u64) -> u64 {
        mixed(
            mixed(key, self.body.map_or(u64::MAX, u64::from)),
            self.author.map_or(u64::MAX, |agent| agent.0.into()),
        )
    }
}

/// An entry of a prompt cache.
#[derive(Clone, Copy, Debug)]
pub(in crate::swarm) struct CachedPrefix {
    pub(in crate::swarm) tokens: u32,
    /// The part of `tokens` that can be read before `readable_at`, because an earlier call has written it.
    pub(in crate::swarm) earlier_tokens: u32,
    pub(in crate::swarm) preamble: Preamble,
    pub(in crate::swarm) readable_at: SimTime,
    pub(in crate::swarm) expires_at: SimTime,
}

impl CachedPrefix {
    pub(in crate::swarm) const NONE: CachedPrefix = CachedPrefix {
        tokens: 0,
        earlier_tokens: 0,
        preamble: Preamble { body: None, author: None },
        readable_at: SimTime::ZERO,
        expires_at: SimTime::ZERO,
    };

    /// The tokens that a call can read now.
    #[inline]
    pub(in crate::swarm) fn readable_tokens(&self, now: SimTime) -> u32 {
        match now {
            _ if now >= self.expires_at => 0,
            _ if now < self.readable_at => self.earlier_tokens,
            _ => self.tokens,
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct Conversation {
    key: u64,
    tokens: u32,
    /// The number of times that the text was replaced.
    version: u32,
    /// The number of sessions and frames that refer to it.
    user_count: u32,
    /// Whether a model is summarizing it.
    is_compacting: bool,
}

/// The table of conversations.
#[derive(Debug)]
pub(in crate::swarm) struct Conversations {
    table: Pool<Conversation>,
    /// The number of models, or 0 if none has a cache.
    stride: usize,
    /// By conversation, then by model.
    prefixes: Vec<CachedPrefix>,
}

impl Conversations {
    pub(in crate::swarm) fn new(stride: usize) -> Conversations {
        Conversations { table: Pool::default(), stride, prefixes: Vec::new() }
    }

    /// Starts an empty conversation with one user.
    pub(in crate::swarm) fn open(&mut self, key: u64) -> ConversationId {
        let id = ConversationId(self.table.insert(Conversation {
            key,
            tokens: 0,
            version: 0,
            user_count: 1,
            is_compacting: false,
        }));
        self.prefixes.resize(self.table.len() * self.stride, CachedPrefix::NONE);
        self.replace(id, 0);
        id
    }

    /// Adds a user.
    pub(in crate::swarm) fn share(&mut self, id: ConversationId) -> ConversationId {
        self.table[id.0 as usize].user_count += 1;
        id
    }

    /// Removes a user, and the conversation after its last.
    pub(in crate::swarm) fn release(&mut self, id: ConversationId) {
        let user_count = &mut self.table[id.0 as usize].user_count;
        *user_count -= 1;
        if *user_count == 0 {
            self.table.release(id.0);
        }
    }

    #[inline]
    pub(in crate::swarm) fn key(&self, id: ConversationId) -> u64 {
        self.table[id.0 as usize].key
    }

    /// A key that changes when the text is replaced, but not when it grows.
    pub(in crate::swarm) fn text_key(&self, id: ConversationId) -> u64 {
        mixed(self.key(id), self.table[id.0 as usize].version.into())
    }

    #[inline]
    pub(in crate::swarm) fn tokens(&self, id: ConversationId) -> u32 {
        self.table[id.0 as usize].tokens
    }

    #[inline]
    pub(in crate::swarm) fn append(&mut self, id: ConversationId, tokens: u32) {
        let total = &mut self.table[id.0 as usize].tokens;
        *total = total.saturating_add(tokens);
    }

    pub(in crate::swarm) fn is_compacting(&self, id: ConversationId) -> bool {
        self.table[id.0 as usize].is_compacting
    }

    pub(in crate::swarm) fn set_compacting(&mut self, id: ConversationId, is_compacting: bool) {
        self.table[id.0 as usize].is_compacting = is_compacting;
    }

    /// Replaces the text with a new one, which no model has cached.
    pub(in crate::swarm) fn replace(&mut self, id: ConversationId, tokens: u32) {
        let conversation = &mut self.table[id.0 as usize];
        (conversation.tokens, conversation.version) = (tokens, conversation.version.wrapping_add(1));
        self.prefixes[id.0 as usize * self.stride..][..self.stride].fill(CachedPrefix::NONE);
    }

    #[inline]
    pub(in crate::swarm) fn prefix(&self, id: ConversationId, model: u16) -> CachedPrefix {
        self.prefixes[id.0 as usize * self.stride + usize::from(model)]
    }

    pub(in crate::swarm) fn prefix_mut(&mut self, id: ConversationId, model: u16) -> &mut CachedPrefix {
        &mut self.prefixes[id.0 as usize * self.stride + usize::from(model)]
    }
}
