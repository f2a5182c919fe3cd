//! The first stage: reads files into a [`Record`].

mod clock;
mod fields;
pub(crate) mod formats;
pub(crate) mod input;
mod privacy;
pub(crate) mod record;
pub(crate) mod vocabulary;

pub(crate) use self::clock::Clock;
pub use self::privacy::without_free_text;
pub(crate) use self::privacy::{Naming, public_name, public_span_name};
