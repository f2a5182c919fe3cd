//! Checks that every way to install the program builds the dependency versions in `Cargo.lock`.
//!
//! Unlike `cargo build`, the installers ignore that file unless they get `--locked`.

use std::fs;

use ceiling_testing::in_repository;

use crate::committed_files::git;

/// The subcommands of cargo that install a program.
const INSTALLERS: [&str; 2] = ["install", "binstall"];

/// Returns `true` if `line` calls an installer with arguments, but without `--locked`.
fn has_unlocked_install(line: &str) -> bool {
    // A command ends with its code span, at the next command, or at a comment.
    line.split(['`', ';', '&', '|', '#']).any(|command| {
        let words: Vec<&str> = command
            .split(|character: char| character.is_whitespace() || "\"',()[]".contains(character))
            .filter(|word| !word.is_empty() && !word.starts_with('+'))
            .collect();
        let installs = words.windows(3).any(|call| call[0] == "cargo" && INSTALLERS.contains(&call[1]));
        installs && !words.contains(&"--locked")
    })
}

#[test]
fn an_install_without_the_flag_is_detected() {
    for (line, is_unlocked) in [
        ("CARGO install --path .", true),
        ("run `CARGO +1.95 install ceiling`, not `cargo build --locked`", true),
        ("CARGO binstall ceiling && cargo test --locked", true),
        (r#"run(["CARGO", "install", "ceiling"])"#, true),
        ("CARGO install --locked --path .", false),
        ("an archive for `CARGO binstall`", false),
    ] {
        // The placeholder keeps these lines out of the search of the repository.
        assert_eq!(has_unlocked_install(&line.replace("CARGO", "cargo")), is_unlocked, "{line}");
    }
}

#[test]
#[ignore = "needs git"]
fn every_install_command_is_locked_with_tools() {
    let lines =
        git(["grep", "-I", "--line-number", "--fixed-strings", "-e", "cargo", "--and", "-e", "install"]);
    assert!(lines.iter().any(|line| line.starts_with("README.md:")), "{lines:?}");
    // Each line is `path:number:text`.
    let is_unlocked = |line: &&String| line.splitn(3, ':').last().is_some_and(has_unlocked_install);
    let unlocked: Vec<&String> = lines.iter().filter(is_unlocked).collect();
    assert!(unlocked.is_empty(), "add `--locked` to {unlocked:#?}");
}

#[test]
fn pip_builds_the_locked_versions() {
    let text = fs::read_to_string(in_repository("pyproject.toml")).expect("the file exists");
    let project: toml::Value = toml::from_str(&text).expect("the file is TOML");
    assert_eq!(project["tool"]["maturin"].get("locked"), Some(&toml::Value::Boolean(true)));
}
