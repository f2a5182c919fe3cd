//! The time that a model needs for tokens.

use ceiling_core::kernel::SimDuration;

/// The duration of a model call, as a linear function of its token counts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TokenConfig {
    /// Fixed latency of a call, in seconds.
    pub base_s: f64,
    /// Seconds per output token.
    pub per_output_s: f64,
    /// Seconds per uncached input token.
    pub per_input_s: f64,
}

impl TokenConfig {
    /// The duration of a call with the given token counts.
    pub fn duration(&self, input_tokens: u32, output_tokens: u32) -> SimDuration {
        let output_s = self.per_output_s * f64::from(output_tokens);
        SimDuration::from_s(self.base_s + output_s + self.per_input_s * f64::from(input_tokens))
    }
}
