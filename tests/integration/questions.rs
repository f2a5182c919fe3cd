//! Runs the scenarios in `scenarios/questions` and `scenarios/templates`, and requires all of their checks to hold.
//!
//! The checks of a question state the result that a user observed, or the result that theory gives.

use std::fs;
use std::process::Command;

use crate::sweep::of_package;

#[test]
fn every_check_in_the_questions_and_templates_holds() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let directories = ["scenarios/questions", "scenarios/templates"].map(of_package).map(fs::read_dir);
    let files = directories.into_iter().flat_map(|directory| directory.expect("the directory exists"));
    let scenarios = files.map(|file| file.expect("an entry can be read").path());
    let mut check_count = 0;
    for scenario in scenarios.filter(|path| path.extension().is_some_and(|extension| extension == "toml")) {
        let out = directory.path().join(scenario.file_stem().expect("files have names"));
        let mut ceiling = Command::new(env!("CARGO_BIN_EXE_ceiling"));
        let output = ceiling.arg("run").arg(&scenario).arg("--out").arg(&out).arg("--quiet").output();
        let output = output.expect("the program starts");
        assert!(output.status.success(), "{scenario:?}: {}", String::from_utf8_lossy(&output.stderr));
        let verdicts = fs::read_to_string(out.join("verdicts.csv")).expect("every scenario has checks");
        for verdict in verdicts.lines().skip(1) {
            assert!(verdict.contains(",holds,"), "{scenario:?}: {verdict}");
            check_count += 1;
        }
    }
    assert!(check_count >= 30, "{check_count}");
}

/// Urgent work waits nine minutes, while the mean over all work exceeds an hour. The scenario checks urgent work, so
/// the answer must report that.
#[test]
fn the_answer_reports_the_kind_of_work_that_the_scenario_checks() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let scenario = of_package("scenarios/questions/17_one_reviewer.toml");
    let mut ceiling = Command::new(env!("CARGO_BIN_EXE_ceiling"));
    let output = ceiling
        .arg("run")
        .arg(scenario)
        .args(["--quiet", "--replicates", "2", "--out"])
        .arg(directory.path());
    let output = String::from_utf8_lossy(&output.output().expect("the program starts").stdout).into_owned();
    assert!(output.starts_with("reviewer: wait for agent (mean) for \"urgent\" is "), "{output}");
}
