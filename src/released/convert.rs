//! Converts between a frozen type of a release and the workspace's current type of the same name.

use std::fmt;

use ceiling_core::metrics::{Metric, MetricKey};
use ceiling_scenario::internal::table;
use serde::Serialize;

/// A frozen copy of a released type.
pub(crate) trait Released: Sized {
    /// The workspace's type, which can hold every value of the copy.
    type Current;

    fn to_current(&self) -> Self::Current;

    /// Fails if the copy would lose a part of the value.
    fn try_from_current(current: &Self::Current) -> Result<Self, TooNew>;

    /// For a value that was computed from released values, and for signatures that have no error.
    #[track_caller]
    fn from_current(current: &Self::Current) -> Self {
        match Self::try_from_current(current) {
            Ok(released) => released,
            Err(error) => panic!("{error}; {}", TooNew::HELP),
        }
    }
}

/// What a frozen type cannot hold.
#[derive(Debug)]
pub(crate) struct TooNew(pub(crate) String);

impl TooNew {
    pub(crate) const HELP: &str = "use the documented methods of `session::Study`, or `plane::Model`";
}

impl fmt::Display for TooNew {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "the types of version 0.1.0 cannot hold {}", self.0)
    }
}

impl Released for Metric {
    type Current = MetricKey;

    fn to_current(&self) -> MetricKey {
        MetricKey::from(*self)
    }

    fn try_from_current(current: &MetricKey) -> Result<Metric, TooNew> {
        current.released().ok_or_else(|| TooNew(format!("the metric `{}`", current.name())))
    }
}

/// Implements [`Released`] for a container, from an expression for each direction.
macro_rules! container {
    (
        <$($item:ident $(: $bound:path)?),*> $type:ty => $current:ty,
        |$released:ident| $to_current:expr, |$value:ident| $from_current:expr
    ) => {
        impl<$($item $(: $bound)?),*> Released for $type {
            type Current = $current;

            fn to_current(&self) -> $current {
                let $released = self;
                $to_current
            }

            fn try_from_current($value: &$current) -> Result<Self, TooNew> {
                $from_current
            }
        }
    };
}

container!(<A: Released> Vec<A> => Vec<A::Current>,
    |all| all.iter().map(A::to_current).collect(), |all| all.iter().map(A::try_from_current).collect());
container!(<A: Released> Option<A> => Option<A::Current>,
    |one| one.as_ref().map(A::to_current), |one| one.as_ref().map(A::try_from_current).transpose());
container!(<A: Released> Box<A> => Box<A::Current>,
    |one| Box::new(A::to_current(one)), |one| A::try_from_current(one).map(Box::new));
container!(<A: Released, E: Clone> Result<A, E> => Result<A::Current, E>,
    |one| one.as_ref().map(A::to_current).map_err(E::clone),
    |one| one.as_ref().map_or_else(|error| Ok(Err(error.clone())), |one| A::try_from_current(one).map(Ok)));
container!(<A: Released, B: Released> (A, B) => (A::Current, B::Current),
    |pair| (pair.0.to_current(), pair.1.to_current()),
    |pair| Ok((A::try_from_current(&pair.0)?, B::try_from_current(&pair.1)?)));
// These types stand beside a frozen one in a pair.
container!(<> f64 => f64, |same| *same, |same| Ok(*same));
container!(<> u64 => u64, |same| *same, |same| Ok(*same));
container!(<> ceiling_scenario::Variation => ceiling_scenario::Variation, |same| same.clone(), |same| Ok(same.clone()));

/// Declares methods that convert `self` and call the method of the same name.
macro_rules! forward {
    ($(fn $method:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {
        $(pub fn $method(&self, $($argument: $type),*) -> $result {
            self.to_current().$method($($argument),*)
        })*
    };
}

/// Declares a frozen struct, its conversions, and methods that forward to the current struct. The conversions clone the
/// fields before the `;`, and convert those after it. A second `;` precedes the fields that only the current struct has.
macro_rules! released_struct {
    (
        $(#[$attribute:meta])*
        $name:ident = $current:path {
            $($same:ident: $same_type:ty),* ; $($other:ident: $other_type:ty),* $(; $($newer:ident),*)?
        }
        $($methods:tt)*
    ) => {
        $(#[$attribute])*
        pub struct $name { $(pub $same: $same_type,)* $(pub $other: $other_type,)* }

        impl Released for $name {
            type Current = $current;

            fn to_current(&self) -> $current {
                $current {
                    $($same: self.$same.clone(),)*
                    $($other: self.$other.to_current(),)*
                    $($($newer: Default::default(),)*)?
                }
            }

            fn try_from_current(current: &$current) -> Result<$name, $crate::released::TooNew> {
                Ok($name { $($same: current.$same.clone(),)* $($other: Released::try_from_current(&current.$other)?,)* })
            }
        }

        impl $name {
            forward! { $($methods)* }
        }
    };
}

/// Declares a frozen enum and its conversions. The variants before the first `;` have no value, those before the second
/// clone theirs, and the others convert it. `$newer` describes a variant that the current enum has gained.
macro_rules! released_enum {
    (
        $(#[$attribute:meta])*
        $name:ident = $current:path, $newer:literal {
            $($unit:ident),*; $($same:ident($same_type:ty)),*; $($other:ident($other_type:ty)),*
        }
    ) => {
        $(#[$attribute])*
        pub enum $name { $($same($same_type),)* $($other($other_type),)* $($unit,)* }

        impl Released for $name {
            type Current = $current;

            fn to_current(&self) -> $current {
                use $current as Current;
                match self {
                    $($name::$unit => Current::$unit,)*
                    $($name::$same(value) => Current::$same(value.clone()),)*
                    $($name::$other(value) => Current::$other(value.to_current()),)*
                }
            }

            fn try_from_current(current: &$current) -> Result<$name, $crate::released::TooNew> {
                use $current as Current;
                #[allow(unreachable_patterns, reason = "the current enum may have no new variant yet")]
                match current {
                    $(Current::$unit => Ok($name::$unit),)*
                    $(Current::$same(value) => Ok($name::$same(value.clone())),)*
                    $(Current::$other(value) => Released::try_from_current(value).map($name::$other),)*
                    _ => Err($crate::released::TooNew($newer.to_owned())),
                }
            }
        }
    };
}

/// Reads and writes a frozen type through its current type. `$keys` are the keys that the schema of a table keeps.
macro_rules! forward_serde {
    ($name:ident $(, $keys:expr)?) => {
        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                self.to_current().serialize(serializer)
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                Self::try_from_current(&serde::Deserialize::deserialize(deserializer)?).map_err(serde::de::Error::custom)
            }
        }

        impl schemars::JsonSchema for $name {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                <Self as Released>::Current::schema_name()
            }

            fn json_schema(generator: &mut schemars::SchemaGenerator) -> schemars::Schema {
                let schema = <Self as Released>::Current::json_schema(generator);
                $(let mut schema = schema;
                if let Some(properties) = schema.get_mut("properties").and_then(|all| all.as_object_mut()) {
                    properties.retain(|key, _| $keys.contains(&key.as_str()));
                })?
                schema
            }
        }
    };
}

/// Implements `Default` with the default of the current type.
macro_rules! forward_default {
    ($($name:ident),*) => {
        $(impl Default for $name {
            fn default() -> Self {
                Self::from_current(&Default::default())
            }
        })*
    };
}

/// Declares methods of a wrapper that call the method of the same name on its field `current`.
macro_rules! delegate {
    ($(fn $method:ident($($argument:ident: $type:ty),*) -> $result:ty;)*) => {
        $(pub fn $method(&self, $($argument: $type),*) -> $result {
            self.current.$method($($argument),*)
        })*
    };
}

/// Declares a frozen table. The module `current` has its current type. `$smallest` is a valid table,
/// which gives each newer key its default. A table in which a newer
/// key has another value does not convert, so a new key needs no change here. `$renamed` is a key that is not its field's name.
macro_rules! released_table {
    (
        $(#[$attribute:meta])*
        $name:ident = $smallest:literal $(, also $renamed:literal)? { $($same:ident: $same_type:ty),* ; $($other:ident: $other_type:ty),* }
    ) => {
        $(#[$attribute])*
        pub struct $name { $(pub $same: $same_type,)* $(pub $other: $other_type,)* }

        impl Released for $name {
            type Current = current::$name;

            fn to_current(&self) -> current::$name {
                let mut current: current::$name = ceiling_scenario::document::decode_constant($smallest);
                $(current.$same.clone_from(&self.$same);)*
                $(current.$other = self.$other.to_current();)*
                current
            }

            fn try_from_current(current: &current::$name) -> Result<$name, TooNew> {
                let released =
                    $name { $($same: current.$same.clone(),)* $($other: Released::try_from_current(&current.$other)?,)* };
                let kept = released.to_current();
                (kept != *current).then(|| $crate::released::convert::lost_key(current, &kept)).flatten().map_or(Ok(released), Err)
            }
        }

        forward_serde!($name, [$(stringify!($same),)* $(stringify!($other),)* $($renamed)?]);
    };
}

/// Names the first key of `whole` that differs in `kept`. The warnings in `origin` affect no run, and the imports that
/// version 0.1.0 could load have them, so they are dropped.
pub(super) fn lost_key(whole: &impl Serialize, kept: &impl Serialize) -> Option<TooNew> {
    let [whole, kept] = [table(whole), table(kept)].map(Option::unwrap_or_default);
    match whole.iter().find(|(key, value)| *key != "origin" && kept.get(*key) != Some(value)) {
        Some((key, _)) => Some(TooNew(format!("the key `{key}`"))),
        None => (!whole.contains_key("origin")).then(|| TooNew("a newer key".to_owned())),
    }
}
