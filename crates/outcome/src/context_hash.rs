//! An exact hash of a context, compatible with the router in "The Coordination Ceiling in Agentic AI".
//!
//! Changing one character changes the hash, so it matches only identical contexts. [`super::Signature`] matches similar
//! ones. A packet carries both, so that its readers can distinguish an exact match from a similar one.

use std::fmt;

use super::signature::sha256_prefix;

/// The first 64 bits of the SHA-256 of a UTF-8 context. It displays as 16 hexadecimal digits, the same as Python's
/// `hashlib.sha256(context.encode()).hexdigest()[:16]`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ContextHash(u64);

impl ContextHash {
    /// The hash of `context`.
    pub fn of(context: &str) -> Self {
        ContextHash(sha256_prefix(context.as_bytes()))
    }

    /// Restores a hash from the result of [`Self::bits`].
    pub const fn from_bits(bits: u64) -> Self {
        ContextHash(bits)
    }

    /// The hash as an integer. The first hexadecimal digit is the most significant.
    pub const fn bits(self) -> u64 {
        self.0
    }
}

impl fmt::Display for ContextHash {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{:016x}", self.0)
    }
}
