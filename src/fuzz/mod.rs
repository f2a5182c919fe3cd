//! Fuzz: scenarios at random, what must hold of every run, and the smallest scenario in which it does not.
//!
//! ```text
//! parts ──▶ DrawnScenario ──▶ text with extras ──▶ Trial ──▶ properties ──▶ fine, or a complaint ──▶ shrunk ──▶ Finding
//! ```
//!
//! A scenario is text from the beginning, so that what is found can be run by anyone, and takes the way of all others
//! through reader and checks. Drawing and shrinking are proptest's.

mod extras;
mod files;
mod metamorphic;
pub mod parts;
mod property;
mod scenario;
mod search;
mod trial;

pub use files::DrawnFiles;
pub use property::Property;
pub use scenario::{DrawnScenario, Extent, drawn_scenario};
pub use search::{EVENT_COUNT_MIN, Finding, Fuzzed, Fuzzing, fuzz, scenario_texts};
pub use trial::{Complaint, Trial, complaint_about, is_trying};
