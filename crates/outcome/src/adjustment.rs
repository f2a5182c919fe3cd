//! Adjustments: named settings that an agent recommends after solving a problem.

use std::cmp::Ordering;

/// The value of a setting that an agent recommends after solving a problem.
#[derive(Clone, Debug, PartialEq)]
pub enum Adjustment {
    /// A finite number, such as a temperature or a search depth.
    Number(f64),
    /// Text, such as the name of a tool.
    Text(String),
    /// An on/off setting.
    Flag(bool),
}

/// An [`Adjustment`] with borrowed text.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum AdjustmentRef<'text> {
    /// A finite number.
    Number(f64),
    /// Text.
    Text(&'text str),
    /// An on/off setting.
    Flag(bool),
}

impl Adjustment {
    /// Borrows the value as an [`AdjustmentRef`].
    pub fn borrowed(&self) -> AdjustmentRef<'_> {
        match self {
            Self::Number(number) => AdjustmentRef::Number(*number),
            Self::Text(text) => AdjustmentRef::Text(text),
            Self::Flag(is_set) => AdjustmentRef::Flag(*is_set),
        }
    }
}

/// Numbers are ordered. Any other two values are either equal or incomparable.
impl PartialOrd for Adjustment {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        match (self, other) {
            (Self::Number(one), Self::Number(other)) => one.partial_cmp(other),
            _ => (self == other).then_some(Ordering::Equal),
        }
    }
}

impl From<AdjustmentRef<'_>> for Adjustment {
    fn from(borrowed: AdjustmentRef<'_>) -> Self {
        match borrowed {
            AdjustmentRef::Number(number) => Self::Number(number),
            AdjustmentRef::Text(text) => Self::Text(text.to_owned()),
            AdjustmentRef::Flag(is_set) => Self::Flag(is_set),
        }
    }
}

impl From<f64> for AdjustmentRef<'_> {
    fn from(number: f64) -> Self {
        Self::Number(number)
    }
}

impl<'text> From<&'text str> for AdjustmentRef<'text> {
    fn from(text: &'text str) -> Self {
        Self::Text(text)
    }
}

impl From<bool> for AdjustmentRef<'_> {
    fn from(is_set: bool) -> Self {
        Self::Flag(is_set)
    }
}
