//! Compares the results that each release stored with those of today, for the same scenario.
//!
//! `tests/stored/baselines` has a directory for each release, with its unedited results of `run` and `find`, and the names
//! of its metrics. fdeffc4 is a commit before 0.1.0, whose results users have kept too.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Output;

use ceiling_compare::{Comparison, Gate};
use ceiling_core::metrics::MetricKey;
use ceiling_report::report::recorded_studies;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::stored::{names_in, releases};

const BEFORE_RELEASES: &str = "fdeffc4";

fn stored(path: &str) -> PathBuf {
    super::stored::stored("baselines").join(path)
}

#[test]
fn the_baselines_are_those_of_the_releases() {
    let others = [BEFORE_RELEASES, "hub_ceiling.toml", "outcome_packet.toml"].map(str::to_owned);
    assert_eq!(names_in(&stored("")), [releases(), others.into()].concat());
}

/// Runs a command on a stored scenario, and returns the directory of its results.
fn today(command: &str, scenario: &str, options: &[&str]) -> (TempDir, PathBuf) {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let out = directory.path().join("out");
    let mut program = crate::program();
    program.arg(command).arg(stored(scenario)).args(options).arg("--out").arg(&out);
    let output = program.env_remove("GITHUB_STEP_SUMMARY").output().expect("the program starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    (directory, out)
}

fn compare(base: &Path, new: &Path, options: &[&str]) -> Output {
    let mut program = crate::program();
    program.env_remove("GITHUB_ACTIONS").env_remove("GITHUB_STEP_SUMMARY").env("COLUMNS", "10000");
    program.arg("compare").args([base, new]).args(options).output().expect("the program starts")
}

/// Compares in both directions, which must pass, and returns the JSON of each.
#[track_caller]
fn assert_pass(old: &Path, new: &Path) -> [Value; 2] {
    [[old, new], [new, old]].map(|[base, new]| {
        let output = compare(base, new, &["--json"]);
        let text = String::from_utf8_lossy(&output.stdout);
        assert_eq!(output.status.code(), Some(0), "{} against {}: {text}", new.display(), base.display());
        serde_json::from_str(&text).expect("the output is JSON")
    })
}

#[test]
fn the_runs_of_each_release_agree_with_those_of_today() {
    let (_directory, new) = today("run", "outcome_packet.toml", &[]);
    for release in releases() {
        let lacks_metric = ["0.1.0", "0.2.0"].contains(&release.as_str());
        for document in assert_pass(&stored(&release).join("runs"), &new) {
            let unknown = document["studies"][0]["unknown_metrics"].as_array().expect("a list");
            assert_eq!(unknown.contains(&json!("wrong_by_reuse_ratio")), lacks_metric, "{release}");
        }
    }
}

#[test]
fn the_ceilings_of_each_release_agree_with_those_of_today() {
    let (_directory, new) = today("find", "hub_ceiling.toml", &["--precision", "5%"]);
    for release in releases().iter().map(String::as_str).chain([BEFORE_RELEASES]) {
        for document in assert_pass(&stored(release).join("ceilings"), &new) {
            assert!(document["ceilings"][0]["change"].is_number(), "{release}: {document}");
        }
    }
}

#[test]
fn a_metric_that_is_newer_than_one_side_is_named_and_not_compared() {
    let (_directory, new) = today("run", "hub_ceiling.toml", &["--agents", "10,30", "--replicates", "3"]);
    let old = stored(BEFORE_RELEASES).join("runs");
    assert_pass(&old, &new);
    for (base, new, side) in [(&old, &new, "the baseline"), (&new, &old, "the new results")] {
        let note = format!("the version that wrote {side} did not measure `peak utilization`");
        let text = String::from_utf8_lossy(&compare(base, new, &[]).stdout).into_owned();
        assert!(text.contains(&note) && !text.contains("from zero"), "{text}");

        // A check without data fails, also if today's runs imply the value.
        for metric in ["peak utilization", "lost", "p95 task latency"] {
            let output = compare(base, new, &["--metric", metric]);
            let error = String::from_utf8_lossy(&output.stderr);
            assert_eq!(output.status.code(), Some(97), "{metric}: {error}");
            assert!(error.contains(&format!("{} has no values", old.display())), "{error}");
        }
    }
}

/// Each release could measure lost work, so its absence in the baseline means zero.
#[test]
fn a_loss_that_a_release_could_measure_regresses_from_zero() {
    let crash = "fault=[{ of = 'agent 0', at = '1000 s', duration = '10 s' }]";
    let (_directory, new) = today("run", "outcome_packet.toml", &["--set", crash, "--set", "expect=[]"]);
    for release in releases() {
        let output = compare(&stored(&release).join("runs"), &new, &["--min-delta", "lost=0.01%"]);
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.code() == Some(98) && text.contains("from zero"), "{release}: {text}");
    }
}

/// A new release needs its own case in `crates/compare/src/comparison/releases.rs`.
#[test]
fn exactly_the_metrics_that_are_newer_than_a_release_are_unknown_in_its_results() {
    for release in releases() {
        let text = fs::read_to_string(stored(&release).join("metrics.txt")).expect("the file exists");
        let names: Vec<&str> = text.split_whitespace().collect();
        let (known, newer) = MetricKey::ALL.split_at(names.len());
        assert_eq!(known.iter().map(|metric| metric.name()).collect::<Vec<_>>(), names, "{release}");

        let (name, study) = recorded_studies(&stored(&release).join("runs")).expect("they open").remove(0);
        let gate = Gate { metrics: MetricKey::ALL.to_vec(), ..Gate::default() };
        let comparison = Comparison::of(&[(name, Some(study.clone()), Some(study))], gate);
        let unknown = comparison.paired().flat_map(|(_, paired)| &paired.unknown);
        assert_eq!(unknown.map(|one| one.metric).collect::<Vec<_>>(), newer, "{release}");
    }
}
