//! Conversions between a type of version 0.1.0 and its current counterpart.
//!
//! Adding a field or variant to a released type would break its users. So the workspace uses a current type of the same
//! name, which is not public API, and a `released` module holds the old definition.

/// Converts a value between its released type and its current type.
pub trait Convert<T> {
    /// Returns the value as the other type.
    fn convert(&self) -> T;
}

impl Convert<f64> for f64 {
    fn convert(&self) -> f64 {
        *self
    }
}

impl<A: Convert<B>, B> Convert<Vec<B>> for [A] {
    fn convert(&self) -> Vec<B> {
        self.iter().map(A::convert).collect()
    }
}

impl<A: Convert<B>, B> Convert<Option<B>> for Option<A> {
    fn convert(&self) -> Option<B> {
        self.as_ref().map(A::convert)
    }
}

impl<A: Convert<B>, B> Convert<Box<B>> for Box<A> {
    fn convert(&self) -> Box<B> {
        Box::new(A::convert(self))
    }
}

impl<A: Convert<B>, B, E: Clone> Convert<Result<B, E>> for Result<A, E> {
    fn convert(&self) -> Result<B, E> {
        self.as_ref().map(A::convert).map_err(E::clone)
    }
}

impl<A: Convert<B>, B, C: Convert<D>, D> Convert<(B, D)> for (A, C) {
    fn convert(&self) -> (B, D) {
        (self.0.convert(), self.1.convert())
    }
}

/// Declares a released struct, its conversions to and from the current struct, and methods that forward to that struct.
/// The conversions clone the fields before the `;`, and convert those after it.
#[doc(hidden)]
#[macro_export]
macro_rules! released_struct {
    (
        $(#[$attribute:meta])*
        $name:ident = $current:path { $($same:ident: $same_type:ty),* ; $($other:ident: $other_type:ty),* }
        $(fn $method:ident($($argument:ident: $argument_type:ty),*) -> $result:ty;)*
    ) => {
        $(#[$attribute])*
        pub struct $name { $(pub $same: $same_type,)* $(pub $other: $other_type,)* }

        impl $crate::internal::Convert<$name> for $current {
            fn convert(&self) -> $name {
                $name { $($same: self.$same.clone(),)* $($other: self.$other.convert(),)* }
            }
        }

        impl $crate::internal::Convert<$current> for $name {
            fn convert(&self) -> $current {
                $current { $($same: self.$same.clone(),)* $($other: self.$other.convert(),)* }
            }
        }

        impl $name {
            $(pub fn $method(&self, $($argument: $argument_type),*) -> $result {
                $crate::internal::Convert::<$current>::convert(self).$method($($argument),*)
            })*
        }
    };
}
