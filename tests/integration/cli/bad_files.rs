//! Tests scenario files that are missing, empty, wrongly encoded or not TOML.

use std::fs;

use insta::assert_snapshot;

use super::{GOOD, Sandbox};

/// Returns the error that `ceiling run` reports for a scenario file that contains `bytes`.
fn file_error(bytes: impl AsRef<[u8]>) -> String {
    Sandbox::with(bytes).ceiling(&["run", "scenario.toml"]).failure()
}

#[test]
fn a_missing_file_suggests_a_similar_name() {
    assert_snapshot!(Sandbox::with(GOOD).ceiling(&["run", "scenari.toml"]).failure(), @"
    exit code: 74
    error: there is no such file
    --> scenari.toml
     = help: did you mean `scenario.toml`?
    ");
}

#[test]
fn a_missing_file_without_a_similar_name_lists_the_scenarios_in_the_directory() {
    let sandbox = Sandbox::with(GOOD);
    for index in 0..20 {
        sandbox.write(&format!("hub_{index:02}.toml"), GOOD);
    }
    assert_snapshot!(sandbox.ceiling(&["show", "blackboard.toml"]).failure(), @"
    exit code: 74
    error: there is no such file
    --> blackboard.toml
     = help: the directory contains `hub_00.toml`, `hub_01.toml`, `hub_02.toml`, `hub_03.toml`, `hub_04.toml`, `hub_05.toml`, `hub_06.toml`, `hub_07.toml` and 13 more
    ");
}

#[test]
fn a_missing_parent_directory_is_reported() {
    assert_snapshot!(Sandbox::with(GOOD).ceiling(&["check", "scenarios/hub.toml"]).failure(), @"
    exit code: 74
    error: there is no such file
    --> scenarios/hub.toml
     = help: the directory `scenarios` does not exist
    ");
}

#[test]
fn a_directory_is_rejected_as_a_scenario() {
    let sandbox = Sandbox::with(GOOD);
    fs::create_dir(sandbox.path("scenarios")).expect("the sandbox is writable");
    sandbox.write("scenarios/hub.toml", GOOD);
    assert_snapshot!(sandbox.ceiling(&["verify", "scenarios"]).failure(), @"
    exit code: 65
    error: this is a directory, not a file
    --> scenarios
     = help: pass a file in it, such as `scenarios/hub.toml`
    ");
}

#[test]
fn an_empty_file_is_rejected() {
    assert_snapshot!(file_error(" \n\n"), @"
    exit code: 65
    error: the file is empty
    --> scenario.toml
     = help: `ceiling init` writes a scenario to start from
    ");
}

#[test]
fn a_file_with_only_a_byte_order_mark_counts_as_empty() {
    assert_eq!(file_error("\u{feff}\n"), file_error(""));
}

#[test]
fn a_latin_1_file_is_rejected_with_the_line_number() {
    assert_snapshot!(file_error(b"seed = 1\nquestion = \"Caf\xe9?\"\n"), @"
    exit code: 65
    error: the file is not UTF-8: byte E9 in line 2 would be `é` in Windows-1252
    --> scenario.toml
     = help: save it as UTF-8; if that character is correct, run `iconv -f WINDOWS-1252 -t UTF-8 FILE > NEW_FILE`
    ");
}

#[test]
fn a_truncated_utf_16_file_is_reported_as_damaged() {
    assert_snapshot!(file_error(b"\xff\xfes\0e"), @"
    exit code: 65
    error: the file contains invalid UTF-16
    --> scenario.toml
     = help: save it as UTF-8
    ");
}

#[test]
fn an_html_file_is_rejected_at_its_first_line() {
    assert_snapshot!(file_error("<html>\n<body>404</body>\n"), @"
    exit code: 65
    error: expected TOML, but the file is a web page
     --> scenario.toml:1:1
      |
    1 | <html>
      | ^^^^^^
      |
      = help: download the raw file instead of the page that displays it
    ");
}

#[test]
fn windows_line_endings_and_byte_order_marks_are_accepted() {
    let sandbox = Sandbox::with(format!("\u{feff}{}", GOOD.replace('\n', "\r\n")));
    let output = sandbox.ceiling(&["check", "scenario.toml", "--quiet"]);
    assert_snapshot!(output.data(), @"scenario.toml: valid, 1 topology × 2 agent counts × 2 replicates = 4 runs");
}
