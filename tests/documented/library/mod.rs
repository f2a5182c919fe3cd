//! The Rust names that the documentation of 0.6.0 shows, with their types. The test is that they compile.
//!
//! `_` stands for a type that a program cannot name. A list of fields or variants that does not end with `..` is complete:
//! a program may build such a struct or match such an enum, so it cannot grow. `P` is any type with the trait `Ports`.

#![allow(dead_code, unreachable_patterns, clippy::all, reason = "this code is only compiled")]

/// Compiles statements that nothing runs.
macro_rules! compile {
    ($($statements:tt)*) => {
        const _: () = {
            fn check<P: coordination_ceiling::plane::Ports>() {
                $($statements)*
            }
        };
    };
}

macro_rules! fields {
    ($owner:ident { $($name:tt: $type:ty),* $(,)? }) => {
        compile! { let _ = $owner { $($name: super::any::<$type>()),* }; }
    };
    ($owner:ident { $($name:ident: $type:ty,)* .. }) => {
        compile! { $(let _: &mut $type = &mut super::any::<&mut $owner>().$name;)* }
    };
}

macro_rules! variants {
    ($owner:ident $(<$argument:tt>)? { $($variant:ident $({ $($name:tt: $type:ty),* })?),* $(,)? }) => {
        variants! { $owner $(<$argument>)? { $($variant $({ $($name: $type),* })?,)* .. } }
        compile! { match super::any::<$owner $(<$argument>)?>() { $($owner::$variant { .. } => ()),* } }
    };
    ($owner:ident $(<$argument:tt>)? { $($variant:ident $({ $($name:tt: $type:ty),* })?,)* .. }) => {
        compile! {
            let _: &[$owner $(<$argument>)?] = &[$($owner::$variant $({ $($name: super::any::<$type>()),* })?),*];
        }
    };
}

macro_rules! constants {
    ($owner:ty { $($name:ident: $type:ty),* $(,)? }) => {
        compile! { $(let _: $type = <$owner>::$name;)* }
    };
}

macro_rules! functions {
    ($owner:ty { $($name:ident($($parameter:ty),* $(,)?) $(-> $result:ty)?;)* }) => {
        compile! { $(let _ $(: $result)? = <$owner>::$name($(super::any::<$parameter>()),*);)* }
    };
}

macro_rules! traits {
    ($owner:ty: $($bounds:tt)*) => {
        compile! {
            fn implements<T: $($bounds)*>() {}
            implements::<$owner>();
        }
    };
}

mod import;
mod outcome;
mod plane;
mod session;

fn any<T>() -> T {
    unreachable!("this code is only compiled")
}
