//! Rework: what a step has to do with work that is sent back.
//!
//! A workflow leads from its first steps to its last and never back, so a loop is unrolled: whatever is done again is
//! a step of its own, with work of its own.

/// Where a step stands in the loops of its workflow. By default in none.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rework {
    /// The step that it does once more.
    pub repeats: Option<u16>,
    /// The step that follows in the place of all others if the work is sent back, and the probability of that.
    pub sends_back: Option<(u16, f64)>,
}
