//! Tests of the command, the documents, the committed results and the released API.
//!
//! They are one binary, so that the library is linked once.

mod cli;
mod committed_files;
mod docs;
mod encodings_and_spellings;
mod findings;
mod import;
mod licenses;
mod oracles;
mod own_plane;
mod properties;
mod questions;
mod readers;
mod readme;
mod released;
mod shipped_checks;
#[expect(dead_code, reason = "the tests of ceiling-study use the rest")]
#[path = "../../crates/study/tests/simulation/sweep.rs"]
mod sweep;
mod tidy;
