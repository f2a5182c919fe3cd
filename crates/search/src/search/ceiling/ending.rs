//! How a search ends.

/// How a search ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The confidence interval reached the requested precision.
    Precise,
    /// The search ran out of events, or the per-run budget did not allow more agents. If there is no estimate, this
    /// happened before any criterion was violated.
    BudgetSpent,
    /// All criteria hold up to the end of the range.
    HoldsThroughout,
    /// A criterion is violated even at the start of the range.
    NeverHolds,
    /// The interval is as narrow as integer values allow, so more replicates would not help.
    WholeNumbers,
    /// The scenario does not allow the next value.
    OutOfRange,
    /// A criterion is violated within the range, but no curve fitted to the nearby measurements crosses the limit.
    NoCurve,
}

impl Ending {
    /// Returns the name used in CSV and JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Ending::Precise => "precise",
            Ending::BudgetSpent => "budget_spent",
            Ending::HoldsThroughout => "holds_throughout",
            Ending::NeverHolds => "never_holds",
            Ending::WholeNumbers => "whole_numbers",
            Ending::OutOfRange => "out_of_range",
            Ending::NoCurve => "no_curve",
        }
    }
}
