//! Decodes TOML text into a value, and reports every error with its source location.
//!
//! Only `hints` and `migrate` know the scenario format. The rest works with any `Deserialize` type whose structs and
//! enums are plain (externally tagged; no `flatten`, `untagged` or `toml::Spanned`). Cross-field checks locate their
//! errors by key path, so the types need not store spans.
//!
//! ```text
//! Sources ── syntax ──▶ Tree ── overrides ──▶ Tree ── decode ──▶ Draft<T> ── checks ──▶ T or Mistakes
//!  file, --set         spans                 merged            value + findings
//! ```
//!
//! Decoding continues after an error: it skips the invalid value, substitutes a placeholder if the type requires one,
//! and starts another pass. Errors that only follow from a skipped value are not reported.

mod assignment;
mod bare;
mod brackets;
mod cursor;
mod decode;
mod diagnosis;
mod disk;
#[expect(clippy::module_inception, reason = "the module is named after its main type")]
mod document;
mod encoding;
mod error;
mod findings;
mod hints;
mod homes;
mod line;
mod messages;
mod other_formats;
mod overrides;
mod path;
mod placeholder;
mod quotes;
mod reader;
mod readings;
pub(crate) mod records;
mod recovery;
mod rejection;
mod render;
mod schema;
mod setting;
mod sources;
pub mod suggest;
mod syntax;
#[cfg(test)]
mod tests;
mod tree;
mod variant;
mod whitespace;

pub(crate) use decode::decode_table;
pub use decode::{Draft, decode, decode_constant};
pub use document::Document;
pub use error::{Mistake, Mistakes, Place};
pub use findings::Findings;
pub use readings::Readings;
pub use records::ErrorRecord;
pub use setting::{Setting, SettingValue};
pub use sources::Sources;
