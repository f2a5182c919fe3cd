//! Tests the examples of the manual that `docs/examples.py` cannot run.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use ceiling_testing::in_repository;
use tempfile::TempDir;

/// A fenced code block in a Markdown page.
struct Block {
    language: String,
    text: String,
}

/// Returns the code blocks of a page, in order.
fn blocks(page: &str) -> Vec<Block> {
    let text = fs::read_to_string(in_repository(page)).unwrap_or_else(|error| panic!("{page}: {error}"));
    let mut blocks = Vec::new();
    let mut open: Option<Block> = None;
    for line in text.lines() {
        match (&mut open, line.strip_prefix("```")) {
            (None, Some(language)) => {
                open = Some(Block { language: language.to_owned(), text: String::new() });
            }
            (Some(_), Some(_)) => blocks.extend(open.take()),
            (Some(block), None) => block.text += &format!("{line}\n"),
            (None, None) => (),
        }
    }
    assert!(open.is_none(), "{page} has an unclosed code block");
    blocks
}

/// Returns the contents of a page's code blocks in `language`. Panics if there are none.
fn blocks_in(page: &str, language: &str) -> Vec<String> {
    let blocks = blocks(page).into_iter().filter(|block| block.language == language);
    let texts: Vec<String> = blocks.map(|block| block.text).collect();
    assert!(!texts.is_empty(), "{page} has no {language} block");
    texts
}

/// Runs a script as CI would, stopping at the first command that fails.
fn run(directory: &Path, script: &str) -> Output {
    bash(directory, &format!("set -e -o pipefail\n{script}"))
}

fn bash(directory: &Path, script: &str) -> Output {
    let binary_directory =
        Path::new(env!("CARGO_BIN_EXE_ceiling")).parent().expect("the binary has a parent directory");
    let path = std::env::var("PATH").unwrap_or_default();
    let mut command = Command::new("bash");
    command.args(["-c", script]).current_dir(directory);
    command.env("PATH", format!("{}:{path}", binary_directory.display())).env("NO_COLOR", "1");
    for variable in ["GITHUB_ACTIONS", "GITHUB_STEP_SUMMARY"] {
        command.env_remove(variable);
    }
    command.output().expect("bash starts")
}

fn temp_directory() -> TempDir {
    tempfile::tempdir().expect("a temporary directory")
}

fn assert_success(output: &Output, script: &str) {
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{script}\n{stderr}{}", String::from_utf8_lossy(&output.stdout));
}

/// Parses a YAML block of the CI guide. Index 0 is the workflow that `packaging/test` runs, and 1 is the GitLab job.
fn yaml(index: usize) -> yaml_serde::Value {
    let block = blocks_in("docs/how-to/compare-in-ci.md", "yaml").swap_remove(index);
    yaml_serde::from_str(&block).expect("the block is valid YAML")
}

#[test]
#[ignore = "needs bash"]
fn the_documented_gitlab_script_succeeds_with_tools() {
    let directory = temp_directory();
    let script = "ceiling init && ceiling run scenario.toml --replicates 5 --out baseline/scenario";
    assert_success(&run(directory.path(), script), script);
    let job = yaml(1);
    let lines = job["ceiling"]["script"].as_sequence().expect("a list of commands");
    let lines: Vec<&str> = lines.iter().filter_map(yaml_serde::Value::as_str).collect();
    assert_success(&run(directory.path(), &lines.join("\n")), "script");
}

#[test]
fn the_ci_guide_lists_only_real_exit_codes() {
    let codes = crate::program().arg("exit-codes").output().expect("the program starts");
    let known = String::from_utf8_lossy(&codes.stdout).into_owned();
    let page =
        fs::read_to_string(in_repository("docs/how-to/compare-in-ci.md")).expect("the page can be read");
    let documented = page.lines().filter_map(|line| line.strip_prefix("| ")?.split_once(' '));
    let documented: Vec<&str> =
        documented.map(|(code, _)| code).filter(|code| code.parse::<u8>().is_ok()).collect();
    assert!(documented.contains(&"98"), "{documented:?}");
    let is_known =
        |code: &&str| known.lines().any(|line| line.trim_start().starts_with(&format!("{code}  ")));
    assert!(documented.iter().all(is_known), "{documented:?}\n{known}");
}
