//! The scenario fuzzer: generates random scenarios, checks properties of their runs, and minimizes any that fail.
//!
//! ```text
//! parts ──▶ DrawnScenario ──▶ text with extras ──▶ trial ──▶ properties ──▶ pass, or a Complaint ──▶ shrunk ──▶ Finding
//! ```
//!
//! Scenarios are generated as text, so that they pass through the normal parser and validation, and a finding can be
//! run with `ceiling run`. proptest does the generation and shrinking.
//!
//! A scenario consists of independent parts, so proptest can shrink it by dropping one. A test compares the generated
//! keys with the JSON Schema. A sequential test with fresh seeds confirms each metamorphic finding.

mod extras;
mod files;
mod metamorphic;
pub mod parts;
mod property;
mod scenario;
mod search;
mod trial;
pub mod verdicts;

pub use files::DrawnFiles;
pub use property::Property;
pub use scenario::{DrawnScenario, Extent, drawn_scenario};
pub use search::{EVENT_COUNT_MIN, Finding, Fuzzed, Fuzzing, fuzz, scenario_texts};
pub use trial::{Complaint, Trial, complaint_about, is_trying};
