//! Rework loops, in which a step sends work back to an earlier step.
//!
//! A workflow graph has no cycles, so loops are unrolled: each repetition is a separate step with its own work.

/// A step's role in a rework loop. By default the step is in no loop.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rework {
    /// The original step that this step repeats.
    pub repeats: Option<u16>,
    /// The step that replaces all other successors if the work is sent back, and the probability that it is sent back.
    pub sends_back: Option<(u16, f64)>,
}
