//! The token counts of a model call.

/// Input and output tokens of one call, or the sum of several.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tokens {
    /// Input tokens that were not served from a cache.
    pub(crate) input: u32,
    pub(crate) output: u32,
}

impl Tokens {
    /// Returns `true` if the call reported its tokens. A failed call reports none, and a response has at least one.
    pub(crate) fn is_reported(self) -> bool {
        self.output > 0
    }

    pub(crate) fn saturating_add(self, other: Tokens) -> Tokens {
        Tokens {
            input: self.input.saturating_add(other.input),
            output: self.output.saturating_add(other.output),
        }
    }
}

/// [`Span::tokens`](crate::Span::tokens) is a pair of input and output tokens.
impl From<(u32, u32)> for Tokens {
    fn from(pair: (u32, u32)) -> Tokens {
        Tokens { input: pair.0, output: pair.1 }
    }
}

impl From<Tokens> for (u32, u32) {
    fn from(tokens: Tokens) -> (u32, u32) {
        (tokens.input, tokens.output)
    }
}
