//! The names of token counts in the usage objects of all providers and tools.

use super::names::Field;

/// The keys of a usage object.
pub(super) const USAGE_NAMES: &[(Field, &[&str])] = &[
    (Field::Uncached, &["inputTokenDetails.noCacheTokens"]),
    (Field::NewInput, &["input"]),
    (Field::Input, &["input_tokens", "prompt_tokens", "prompt", "inputTokens", "promptTokens"]),
    (
        Field::CacheRead,
        &[
            "cache_read.input_tokens",
            "cache_read_input_tokens",
            "cache_read_tokens",
            "prompt_details.cache_read",
            "cached_tokens",
            "cached_input_tokens",
            "input_cached_tokens",
            "input_cache_read",
            "input_tokens.cached",
            "prompt_tokens_details.cached_tokens",
            "input_tokens_details.cached_tokens",
            "input_token_details.cache_read",
            "prompt_token_details.cache_read",
            "inputTokenDetails.cacheReadTokens",
            "details.cache_read_tokens",
            "details.cache_read_input_tokens",
            "cachedInputTokens",
        ],
    ),
    (
        Field::CacheWrite,
        &[
            "cache_creation.input_tokens",
            "cache_write.input_tokens",
            "cache_creation_input_tokens",
            "cache_write_input_tokens",
            "cache_creation_tokens",
            "cache_write_tokens",
            "prompt_details.cache_write",
            "input_cache_creation",
            "prompt_tokens_details.cache_write_tokens",
            "prompt_tokens_details.cache_creation_tokens",
            "input_token_details.cache_creation",
            "prompt_token_details.cache_creation",
            "input_token_details.ephemeral_5m_input_tokens",
            "inputTokenDetails.cacheWriteTokens",
            "details.cache_write_tokens",
            "details.cache_creation_input_tokens",
        ],
    ),
    (
        Field::Output,
        &["output_tokens", "completion_tokens", "completion", "output", "outputTokens", "completionTokens"],
    ),
    (
        Field::Reasoning,
        &[
            "reasoning.output_tokens",
            "reasoning_tokens",
            "reasoningTokens",
            "output_reasoning_tokens",
            "output_reasoning",
            "reasoning_output_tokens",
            "completion_details.reasoning",
            "completion_tokens_details.reasoning_tokens",
            "output_tokens_details.reasoning_tokens",
            "output_token_details.reasoning",
        ],
    ),
    (Field::Total, &["total_tokens", "total", "totalTokens"]),
];
/// The attributes that are usage objects. [`USAGE`] is for those outside the attributes.
pub(super) const USAGE_PREFIXES: &[&str] = &[
    "gen_ai.usage.",
    "llm.token_count.",
    "llm.usage.",
    "mlflow.chat.tokenUsage.",
    "ai.usage.",
    "langfuse.observation.usage_details.",
    "usage_metadata.",
    "usage.",
];
pub(super) const USAGE: &str = "usage.";
