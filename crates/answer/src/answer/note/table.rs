//! The macro that declares a table of notes.

/// Declares an enum with `kind`, `rank`, `effect` and the list of its kinds. A row is
/// `Variant { fields } => "kind", rank, effect;`, and its expressions can read the fields. A variant that wraps another
/// enum has the expression of its kind in brackets. No other crate can make the variants of a `closed` table.
#[macro_export]
macro_rules! note_table {
    (open $($table:tt)*) => { $crate::note_table! { [doc = ""] $($table)* } };
    (closed $($table:tt)*) => { $crate::note_table! { [non_exhaustive] $($table)* } };
    (
        [$each:meta]
        $(#[$doc:meta])*
        $visibility:vis enum $name:ident {
            $(
                $(#[$row_doc:meta])*
                $variant:ident $({ $($field:ident: $type:ty),* })?
                    => $($kind:literal)? $([$inner_kind:expr])?, $rank:expr, $effect:expr;
            )*
        }
    ) => {
        $(#[$doc])*
        #[derive(Clone, Debug)]
        $visibility enum $name {
            $($(#[$row_doc])* #[$each] $variant $({ $(#[doc = "See the variant."] $field: $type),* })?,)*
        }

        #[expect(unused_variables, reason = "an expression reads only some of its row's fields")]
        impl $name {
            pub(crate) const OWN_KINDS: &[&str] = &[$($($kind,)?)*];

            /// The name of its kind in JSON.
            $visibility fn kind(&self) -> &'static str {
                match self {
                    $($name::$variant $({ $($field),* })? => $($kind)? $($inner_kind)?,)*
                }
            }

            /// Its importance in the short form of an answer.
            $visibility fn rank(&self) -> ::ceiling_search::judge::Rank {
                match self {
                    $($name::$variant $({ $($field),* })? => $rank,)*
                }
            }

            /// How far it may move the answer.
            $visibility fn effect(&self) -> ::ceiling_search::judge::Effect {
                match self {
                    $($name::$variant $({ $($field),* })? => $effect,)*
                }
            }
        }
    };
}
