//! Tests of the command, the documents, the committed results and compatibility.
//!
//! They are one binary, so that the library is linked once.

mod builds;
mod cli;
mod committed_files;
mod committed_results;
mod compatibility;
mod docs;
mod encodings_and_spellings;
mod examples;
mod findings;
mod first_chart;
mod import;
mod install_commands;
mod licenses;
mod merged_requirements;
mod oracles;
mod own_plane;
mod own_strategies;
mod properties;
mod questions;
mod readers;
mod readme;
mod replacing_files;
mod robustness;
mod shipped;
mod shipped_checks;
mod starts;
#[expect(dead_code, reason = "the tests of ceiling-answer use the rest")]
#[path = "../../crates/answer/tests/simulation/sweep.rs"]
mod sweep;
mod tidy;
mod versioned_files;

/// Returns a command that runs the program under test.
fn program() -> std::process::Command {
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_ceiling"));
    // Most runs spend a quarter of their time on page faults in the images of their charts, unless pages are huge.
    command.env("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1");
    command
}
