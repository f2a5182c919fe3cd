//! The prompt caches of the models.
//!
//! A model caches two prefixes of a prompt: the part that all runs of a body share, and the whole prompt of a context's
//! previous call. An entry can be read once the answer that wrote it has begun, and each use renews its lifetime.
//!
//! A call reads the cache when it is served, so simultaneous first calls all miss. An entry is lost only by a pause
//! beyond its lifetime, or by a compaction. A fallback model has to write its own entry.

use std::ops::Range;

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::ByToken;
use ceiling_core::random::mixed;
use ceiling_serving::Prefix;

use crate::swarm::AgentId;
use crate::swarm::behavior::models::{CacheConfig, ModelConfig};
use crate::swarm::state::conversations::{CachedPrefix, ConversationId, Conversations, Preamble};

/// The key from which those of the shared prompts are derived.
const SHARED_KEY: u64 = 1;

/// The prompt of a call.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::swarm) struct Prompt {
    /// All input tokens.
    pub(in crate::swarm) tokens: u32,
    /// The leading tokens that all runs of `body` share.
    pub(in crate::swarm) shared_tokens: u32,
    pub(in crate::swarm) body: u16,
    /// The agent, if each agent writes its own prompt for the same context.
    pub(in crate::swarm) author: Option<AgentId>,
    /// The context that the prompt consists of, if it does.
    pub(in crate::swarm) conversation: Option<ConversationId>,
    /// For a recorded call: how the real cache treated its input.
    pub(in crate::swarm) recorded: Option<RecordedCache>,
}

/// The input tokens of a recorded call that were written to the cache or read from it.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::swarm) struct RecordedCache {
    pub(in crate::swarm) written_tokens: u32,
    pub(in crate::swarm) read_tokens: u32,
    /// Identifies the session, agent and model whose earlier prompt this one may continue.
    pub(in crate::swarm) context_key: u64,
    /// Whether it starts its session, so that calls outside the recording must have sent its cached tokens.
    pub(in crate::swarm) is_first: bool,
}

/// The input of a call, divided by how the cache treats it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Lookup {
    /// The output is zero.
    pub(super) tokens: ByToken<u32>,
    /// The written tokens that the cache held until their entry expired.
    pub(super) expired_tokens: u32,
}

/// The entries for shared prompts. The conversations store their own entries.
pub(super) struct PromptCaches {
    model_count: usize,
    /// By body, then by model.
    shared: Vec<CachedPrefix>,
}

impl Prompt {
    /// Prompts that start with different shared prompts have no common prefix.
    fn preamble(&self) -> Preamble {
        Preamble { body: (self.shared_tokens > 0).then_some(self.body), author: self.author }
    }

    /// The prompt as a replica of a self-hosted model sees it. A recorded call repeats as many tokens as it had cached.
    pub(super) fn in_kv_cache(&self, conversations: &Conversations) -> ceiling_serving::Prompt {
        let shared = Prefix { key: mixed(SHARED_KEY, self.body.into()), tokens: self.shared_tokens };
        let (key, changed_tokens) = match (self.recorded, self.conversation) {
            (Some(recorded), _) => {
                (Some(recorded.context_key), self.tokens.saturating_sub(recorded.read_tokens))
            }
            (None, id) => (id.map(|id| self.preamble().mixed_with(conversations.text_key(id))), 0),
        };
        let context =
            key.map(|key| Prefix { key, tokens: self.tokens - self.shared_tokens }).unwrap_or_default();
        let resumed = self.recorded.filter(|one| one.is_first && one.read_tokens != self.shared_tokens);
        let precomputed_tokens = resumed.map_or(0, |one| one.read_tokens);
        ceiling_serving::Prompt { tokens: self.tokens, shared, context, changed_tokens, precomputed_tokens }
    }

    /// The tokens that a cache stores.
    fn cacheable_tokens(&self, cache: CacheConfig) -> u32 {
        let tokens = if self.conversation.is_some() { self.tokens } else { self.shared_tokens };
        if tokens >= cache.tokens_min { tokens } else { 0 }
    }
}

impl PromptCaches {
    pub(super) fn new(model_count: usize, body_count: usize) -> PromptCaches {
        PromptCaches { model_count, shared: vec![CachedPrefix::NONE; model_count * body_count.max(1)] }
    }

    /// Divides the input of a call to the model with the index `index`.
    #[inline(always)]
    pub(super) fn look_up(
        &self,
        now: SimTime,
        conversations: &Conversations,
        prompt: &Prompt,
        model: &ModelConfig,
        index: u16,
    ) -> Lookup {
        let cacheable = model.cache.map_or(0, |cache| prompt.cacheable_tokens(cache));
        if cacheable == 0 {
            let RecordedCache { written_tokens: cache_write, read_tokens: cache_read, .. } =
                prompt.recorded.unwrap_or_default();
            let input = prompt.tokens.saturating_sub(cache_write).saturating_sub(cache_read);
            return Lookup {
                tokens: ByToken { input, cache_write, cache_read, output: 0 },
                expired_tokens: 0,
            };
        }
        let own = prompt.conversation.map_or(CachedPrefix::NONE, |id| conversations.prefix(id, index));
        let own = if own.preamble == prompt.preamble() { own } else { CachedPrefix::NONE };
        let entries = [own, self.shared[self.shared_index(prompt, index)]];
        let longest = |tokens: [u32; 2]| tokens[0].max(tokens[1]).min(cacheable);
        let cache_read = longest(entries.map(|entry| entry.readable_tokens(now)));
        let expired = longest(entries.map(|entry| if entry.expires_at <= now { entry.tokens } else { 0 }));
        let (input, cache_write) = (prompt.tokens - cacheable, cacheable - cache_read);
        let tokens = ByToken { input, cache_write, cache_read, output: 0 };
        Lookup { tokens, expired_tokens: expired.saturating_sub(cache_read) }
    }

    /// Writes or renews the entries of a call whose service starts now. Its answer begins when the `prefill` ends.
    pub(super) fn store(
        &mut self,
        conversations: &mut Conversations,
        prompt: &Prompt,
        cache: CacheConfig,
        index: u16,
        prefill: Range<SimTime>,
    ) {
        let (now, readable_at) = (prefill.start, prefill.end);
        let write = |entry: &mut CachedPrefix, tokens: u32, preamble: Preamble| {
            if tokens >= cache.tokens_min {
                let expires_at = now + cache.lifetime;
                let earlier = if entry.preamble == preamble { *entry } else { CachedPrefix::NONE };
                let is_written = now < earlier.expires_at && tokens <= earlier.tokens;
                let readable_at = if is_written { earlier.readable_at.min(readable_at) } else { readable_at };
                let earlier_tokens = earlier.readable_tokens(now).min(tokens);
                *entry = CachedPrefix { tokens, earlier_tokens, preamble, readable_at, expires_at };
            }
        };
        let shared_index = self.shared_index(prompt, index);
        write(
            &mut self.shared[shared_index],
            prompt.shared_tokens,
            Preamble { author: None, ..prompt.preamble() },
        );
        if let Some(id) = prompt.conversation {
            write(conversations.prefix_mut(id, index), prompt.tokens, prompt.preamble());
        }
    }

    fn shared_index(&self, prompt: &Prompt, model: u16) -> usize {
        usize::from(prompt.body) * self.model_count + usize::from(model)
    }
}
