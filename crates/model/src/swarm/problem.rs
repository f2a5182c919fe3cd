//! The identity and the similarity signature of the problem that a task solves.

use ceiling_outcome::Signature;

/// A problem. An agent that meets the same problem again can reuse the earlier outcome.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The exact hash of the problem's context. Equal ids mean identical problems.
    pub id: u64,
    /// The similarity hash. Similar problems have signatures that differ in few bits.
    pub signature: Signature,
}

impl Problem {
    /// The placeholder for a task without a problem, from which nothing can be learned.
    pub const NONE: Problem = Problem { id: u64::MAX, signature: Signature::from_bits(0) };

    /// The id bit that marks a problem that occurs only once.
    pub const ONCE: u64 = 1 << 63;

    /// The id bits that mark a problem that occurs only once, and is similar to no other.
    pub(crate) const UNRELATED: u64 = Problem::ONCE | 1 << 62;

    #[inline]
    pub(crate) fn resembles_none(self) -> bool {
        self.id & Problem::UNRELATED == Problem::UNRELATED
    }

    /// The problem of a generated query. Its id is its position, which is positive.
    #[inline]
    pub(crate) fn of_query(position: f64, signature: u64) -> Problem {
        Problem { id: position.to_bits(), signature: Signature::from_bits(signature) }
    }

    /// The position of a generated query.
    #[inline]
    pub(crate) fn position(self) -> f64 {
        f64::from_bits(self.id)
    }

    /// Whether the problem occurs only once.
    pub fn comes_once(self) -> bool {
        self.id & Problem::ONCE != 0
    }

    /// Whether this is not [`Problem::NONE`].
    pub fn is_some(self) -> bool {
        self.id != Problem::NONE.id
    }
}

impl Default for Problem {
    fn default() -> Self {
        Problem::NONE
    }
}
