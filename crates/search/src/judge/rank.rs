//! How much a caveat or another note matters.

/// The importance of a note. If not all notes fit, those of a later rank are left to `--verbose`, unless their
/// [effect](Effect) is decisive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    /// The verdict may be wrong, or may not last.
    Alarm,
    /// It qualifies the verdict, or says how to make the work succeed.
    Warning,
    /// It is part of what the scenario asks.
    Result,
    /// It says what the answer rests on.
    Basis,
    /// It compares the topologies.
    Ranking,
    /// It names a resource without a limit, or the next limit.
    Outlook,
    /// It helps to read the answer.
    Hint,
    /// It appears only in the full answer.
    Detail,
}

/// How far the subject of a note may move an answer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Effect {
    /// It may reverse the verdict.
    Verdict,
    /// It moves a headline number by this fraction, or concerns this fraction of the work.
    Ratio(f64),
    /// It may move the answer, but no run has measured how far.
    Unknown,
    /// It only adds a result or advice.
    None,
}

impl Effect {
    /// From this fraction upward, an effect is large.
    pub const LARGE_RATIO: f64 = 0.25;

    /// Whether it may reverse the verdict, or is known to be large.
    pub fn is_decisive(self) -> bool {
        self.size() >= Effect::LARGE_RATIO
    }

    /// Whether a note of this `rank` must be shown. An effect that no run has measured may be large, unless the note only
    /// looks ahead.
    pub fn may_be_decisive(self, rank: Rank) -> bool {
        self.is_decisive() || self == Effect::Unknown && rank < Rank::Outlook
    }

    /// A number by which effects are ordered. An unknown effect comes before all that are known to be small.
    pub fn size(self) -> f64 {
        match self {
            Effect::Verdict => f64::INFINITY,
            Effect::Ratio(ratio) => ratio,
            Effect::Unknown => Effect::LARGE_RATIO.next_down(),
            Effect::None => 0.0,
        }
    }

    /// The effect of the largest of these fractions.
    pub fn largest(ratios: impl Iterator<Item = f64>) -> Effect {
        ratios.reduce(f64::max).map_or(Effect::Unknown, Effect::Ratio)
    }
}
