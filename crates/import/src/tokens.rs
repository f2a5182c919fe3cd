//! The token counts of a model call.

use crate::record::Detail;

/// The tokens of one call.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tokens {
    /// Input tokens that were not served from a cache.
    pub(crate) input: u32,
    pub(crate) output: u32,
    /// The part of `input` that was written to a cache.
    pub(crate) cache_write: u32,
    pub(crate) cache_read: u32,
}

impl Tokens {
    /// The detail of a span with these tokens.
    pub(crate) fn detail(self) -> Detail {
        Detail {
            cache_write_tokens: self.cache_write,
            cache_read_tokens: self.cache_read,
            ..Detail::default()
        }
    }
}

/// [`Span::tokens`](crate::Span::tokens) is a pair of input and output tokens.
impl From<Tokens> for (u32, u32) {
    fn from(tokens: Tokens) -> (u32, u32) {
        (tokens.input, tokens.output)
    }
}
