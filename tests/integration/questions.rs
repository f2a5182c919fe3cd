//! Runs the scenarios in `scenarios/questions` and `scenarios/templates`, and requires all of their checks to hold.
//!
//! The checks of a question state the result that a user observed, or the result that theory gives.

use std::collections::BTreeMap;
use std::fs;

use ceiling_testing::{in_repository, record, record_numbers, sized, two_forms};

use crate::starts::record_starts;
use crate::sweep::load_file;

macro_rules! scenarios {
    ($($name:ident = $file:literal)*) => {
        const SCENARIOS: &[&str] = &[$($file),*];
        $(
            #[test]
            fn $name() {
                two_forms!();
                assert_checks_hold($file);
            }
        )*
    };
}

scenarios! {
    how_many_workers = "questions/01_how_many_workers"
    jobs_that_hang = "questions/02_jobs_that_hang"
    gone_by_nine = "questions/03_gone_by_nine"
    released_at_one_instant = "questions/04_released_at_one_instant"
    polling_an_idle_database = "questions/05_polling_an_idle_database"
    fifty_thousand_clients = "questions/06_fifty_thousand_clients"
    tasks_done_twice = "questions/07_tasks_done_twice"
    all_at_once = "questions/08_all_at_once"
    calls_that_hang = "questions/09_calls_that_hang"
    cancelled_by_newer_pushes = "questions/10_cancelled_by_newer_pushes"
    one_lock_for_all_writes = "questions/11_one_lock_for_all_writes"
    slots_of_workflows_that_wait = "questions/12_slots_of_workflows_that_wait"
    four_workers_are_not_four_times_one = "questions/13_four_workers_are_not_four_times_one"
    everyone_reads_everything = "questions/14_everyone_reads_everything"
    a_past_that_grows = "questions/15_a_past_that_grows"
    a_scheduler_that_looks_at_all = "questions/16_a_scheduler_that_looks_at_all"
    one_reviewer = "questions/17_one_reviewer"
    nineteen_jobs_for_each_merge = "questions/18_nineteen_jobs_for_each_merge"
    coding_agent = "templates/coding_agent"
    coding_swarm = "templates/coding_swarm"
    debate = "templates/debate"
    group_chat = "templates/group_chat"
    launch = "templates/launch"
    log_pipeline = "templates/log_pipeline"
    merge_queue = "templates/merge_queue"
    model_supervisor = "templates/model_supervisor"
    orchestrator = "templates/orchestrator"
    orchestrator_dies = "templates/orchestrator_dies"
    react_agent = "templates/react_agent"
    self_hosted = "templates/self_hosted"
    semantic_cache = "templates/semantic_cache"
    provider_stall = "templates/provider_stall"
    subagents = "templates/subagents"
    supervisor = "templates/supervisor"
    task_queue = "templates/task_queue"
    tenants = "templates/tenants"
}

/// Even two replicates of these scenarios take about a second or more.
const LARGE: [&str; 9] =
    ["/04_", "/05_", "/06_", "/12_", "/14_", "/18_", "/launch", "/merge_queue", "/self_hosted"];

/// The quick form has two replicates. They may leave a check undecided, but must not refute it.
fn assert_checks_hold(scenario: &str) {
    let file = format!("{scenario}.toml");
    let text = fs::read_to_string(in_repository("scenarios").join(&file)).expect("the scenario exists");
    record(text.lines().filter(|line| !line.starts_with('#')).collect::<Vec<_>>());
    if sized(LARGE.iter().any(|name| scenario.contains(name)), false) {
        return record_starts(load_file(&file, &[]).scenario);
    }
    let (options, verdicts) =
        sized((&["--replicates", "2"][..], &[",holds,", ",undecided,"][..]), (&[], &[",holds,"]));
    let directory = tempfile::tempdir().expect("a temporary directory");
    let mut ceiling = crate::program();
    ceiling.arg("run").arg(in_repository("scenarios").join(file)).args(options);
    let output = ceiling
        .args(["--quiet", "--out", "out"])
        .current_dir(&directory)
        .output()
        .expect("the program starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let read = |name: &str| fs::read_to_string(directory.path().join("out").join(name)).expect(name);
    let (found, runs) = (read("verdicts.csv"), read("runs.csv"));
    assert!(found.lines().count() > 1, "every scenario has checks");
    for row in found.lines().skip(1) {
        assert!(verdicts.iter().any(|verdict| row.contains(verdict)), "{row}");
    }
    record_numbers(&found);
    let mut reader = csv::Reader::from_reader(runs.as_bytes());
    for run in reader.deserialize::<BTreeMap<String, String>>() {
        record(&run.expect("a row is valid CSV")["digest"]);
    }
}

#[test]
fn every_question_and_template_has_a_test() {
    let files = ["questions", "templates"].into_iter().flat_map(|directory| {
        let entries = fs::read_dir(in_repository("scenarios").join(directory)).expect("the directory exists");
        let names = entries.flatten().filter_map(|entry| entry.file_name().into_string().ok());
        names.filter_map(move |name| Some(format!("{directory}/{}", name.strip_suffix(".toml")?)))
    });
    let untested: Vec<String> = files.filter(|file| !SCENARIOS.contains(&file.as_str())).collect();
    assert!(untested.is_empty(), "add these to the list in this file: {untested:?}");
    let checks_of = |scenario: &&str| load_file(&format!("{scenario}.toml"), &[]).checks.len();
    assert!(SCENARIOS.iter().map(checks_of).sum::<usize>() >= 30);
}

/// Urgent work waits nine minutes, while the mean over all work exceeds an hour. The scenario checks urgent work, so
/// the answer must report that.
#[test]
fn the_answer_reports_the_kind_of_work_that_the_scenario_checks() {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let scenario = in_repository("scenarios/questions/17_one_reviewer.toml");
    let mut ceiling = crate::program();
    let output = ceiling
        .arg("run")
        .arg(scenario)
        .args(["--quiet", "--replicates", "2", "--out"])
        .arg(directory.path());
    let output = String::from_utf8_lossy(&output.output().expect("the program starts").stdout).into_owned();
    assert!(output.starts_with("reviewer: wait for agent (mean) for \"urgent\" is "), "{output}");
}
