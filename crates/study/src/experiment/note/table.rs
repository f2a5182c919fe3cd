//! How much a note matters, and the macro that declares a table of notes.

/// The importance of a note. If not all notes fit, those of a later rank are left to `--verbose`.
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
    /// The effect of the largest of these fractions.
    pub(super) fn largest(ratios: impl Iterator<Item = f64>) -> Effect {
        ratios.reduce(f64::max).map_or(Effect::Unknown, Effect::Ratio)
    }
}

/// Declares an enum with `kind`, `rank`, `effect` and the list of its kinds. A row is
/// `Variant { fields } => "kind", rank, effect;`, and its expressions can read the fields. A variant that wraps another
/// enum has the expression of its kind in brackets.
macro_rules! table {
    (
        $(#[$doc:meta])*
        pub enum $name:ident {
            $(
                $(#[$row_doc:meta])*
                $variant:ident $({ $($field:ident: $type:ty),* })?
                    => $($kind:literal)? $([$inner_kind:expr])?, $rank:expr, $effect:expr;
            )*
        }
    ) => {
        $(#[$doc])*
        #[derive(Clone, Debug)]
        pub enum $name {
            $($(#[$row_doc])* $variant $({ $(#[doc = "See the variant."] $field: $type),* })?,)*
        }

        #[expect(unused_variables, reason = "an expression reads only some of its row's fields")]
        impl $name {
            pub(crate) const OWN_KINDS: &[&str] = &[$($($kind,)?)*];

            /// The name of its kind in JSON.
            pub fn kind(&self) -> &'static str {
                match self {
                    $($name::$variant $({ $($field),* })? => $($kind)? $($inner_kind)?,)*
                }
            }

            /// Its importance in the short form of an answer.
            pub fn rank(&self) -> Rank {
                match self {
                    $($name::$variant $({ $($field),* })? => $rank,)*
                }
            }

            /// How far it may move the answer.
            pub fn effect(&self) -> Effect {
                match self {
                    $($name::$variant $({ $($field),* })? => $effect,)*
                }
            }
        }
    };
}

pub(super) use table;
