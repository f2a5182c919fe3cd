//! The macro that declares a table of notes.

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
