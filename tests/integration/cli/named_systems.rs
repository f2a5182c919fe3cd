//! Tests that answers know the defaults of the systems that a scenario names, and forecast their faults.

use std::fs;

use serde_json::Value;

use super::{NO_SEARCH, Sandbox, repo_path};

const HUB: &str = r#"
agents = [100]
replicates = 2
duration = "5 min"
warm_up = "1 min"
workload.task.solve = "60 s"
topology = [{ name = "app", coordination.hub.cores = 1 }]
"#;
const KAFKA: &str = r#"
agents = [12]
replicates = 2
duration = "24 h"
warm_up = "1 h"
workload.arrivals.poisson.rate = "20 /h"
workload.task.solve = "12 min"
topology = [{ name = "log", takeover = "45 s", coordination.event_spine = { profile = "kafka", partitions = 12 } }]
"#;

fn output(scenario: &str, settings: &[&str], format: &str) -> String {
    let settings: Vec<&str> = settings.iter().flat_map(|setting| ["--set", setting]).collect();
    let arguments =
        [&["run", "scenario.toml", "--quiet", "--format", format][..], &NO_SEARCH, &settings].concat();
    Sandbox::with(scenario).ceiling(&arguments).data().split_whitespace().collect::<Vec<_>>().join(" ")
}

fn metric(summary: &str, name: &str) -> f64 {
    let row = summary
        .split(' ')
        .find(|row| row.contains(&format!(",{name},")))
        .unwrap_or_else(|| panic!("{summary}"));
    row.split(',').nth(5).unwrap().parse().unwrap()
}

/// The verdict of `run`, and the text of its short answer.
fn answer(scenario: &str, settings: &[&str]) -> (String, String) {
    let report: Value = serde_json::from_str(&output(scenario, settings, "json")).unwrap();
    (report["answers"][0]["verdict"].as_str().unwrap().to_owned(), output(scenario, settings, "table"))
}

#[test]
fn a_default_limit_fails_the_load_and_the_fix_raises_it() {
    let [crewai, temporal, sdk] =
        ["crewai", "temporal", "openai_agents"].map(|name| format!("workload.result.preset={name}"));
    let turns =
        "body=[{ name = 'agent', do = [{ count = 12, loop = [{ call = 'provider', time = '5 s' }] }] }]";
    let cases: [(&str, &[&str], &str, &str); 6] = [
        (HUB, &[&crewai], "CrewAI threads", "limits.steps"),
        (HUB, &[&temporal, "agents=[150]"], "Temporal activities", "limits.steps"),
        (HUB, &[&temporal, "agents=[2]", "workload.result.history=2500"], "payload", "limits.messages"),
        (HUB, &[&sdk, "agents=[5]", "workload.task={}", turns], "`max_turns`", "limits.calls"),
        (KAFKA, &[], "`max.poll.interval.ms`", "limits.step_time"),
        (
            KAFKA,
            &["topology.assignment=any_idle", "workload.task.solve=1 min"],
            "record.lock",
            "limits.step_time",
        ),
    ];
    for (scenario, settings, limit, key) in cases {
        let (verdict, text) = answer(scenario, settings);
        assert!(verdict == "no" && text.contains(limit), "{settings:?}: {text}");
        let fix = text.split(' ').find(|word| word.starts_with(&format!("{key}=")));
        let fix = fix.unwrap_or_else(|| panic!("{settings:?}: {text}"));
        assert_eq!(answer(scenario, &[settings, &[fix]].concat()).0, "yes", "{fix}");
    }
}

#[test]
fn a_loop_that_its_framework_cuts_short_names_the_limit() {
    let service = "workload.arrivals.poisson.rate = '1 /min'\nworkload.result.preset = 'crewai'
        body = [{ name = 'agent', do = [{ count = 40, loop = [{ call = 'provider', time = '1 s' }] }] }]";
    assert!(answer(service, &[]).1.contains("loops after 25 model calls"));
    assert!(!answer(service, &["limits.calls=40"]).1.contains("loops after"));
}

#[test]
fn an_overloaded_pool_does_not_stay_normal_in_a_stall() {
    let service =
        "duration = '30 min'\nworkload.arrivals.poisson.rate = '1 /s'\nworkload.result.preset = 'crewai'
        body = [{ name = 'agent', do = [{ call = 'provider', time = '10 s' }] }]
        fault = [{ of = 'provider', at = '15 min', duration = '30 s', keeps_work = true }]";
    let (verdict, text) = answer(service, &[]);
    assert!(verdict == "no" && !text.contains("stays normal"), "{text}");
}

#[test]
fn a_service_without_a_topology_is_one_process() {
    let service = "workload.arrivals.poisson.rate = '20 /s'\nworkload.result.preset = 'langgraph_agent'
        body = [{ name = 'agent', do = [{ count = 4, loop = [{ call = 'provider', time = '2 s' }] }] }]";
    let (verdict, text) = answer(service, &[]);
    assert!(verdict == "no" && text.contains("host CPU"), "{text}");
    assert_eq!(answer(service, &["hosts.cores=2"]).0, "yes");
    let written = "topology=[{ name = 'app', coordination.independent = {} }]";
    assert_eq!(answer(service, &[written]).0, "yes");
}

#[test]
fn the_takeover_of_a_partition_names_the_rebalance_that_it_leaves_out() {
    let fault = "fault=[{ of = 'agent 1', at = '2 h', duration = '1 h' }]";
    let text = output(KAFKA, &[fault, "workload.task.solve=1 min"], "json");
    assert!(text.contains("a rebalance in Kafka pauses all"), "{text}");
}

#[test]
fn a_crash_loses_no_workflow_with_a_database_of_either_durability() {
    let settings = [
        "workload.task={}",
        "workload.workflow.step=[{ name = 'a', solve = '5 s' }, { name = 'b', after = ['a'], solve = '5 s' }]",
        "workload.arrivals.poisson.rate=1 /s",
        "workload.result={ cpu = '5 ms', database_cpu = '5 ms' }",
        "fault=[{ of = 'hub', at = '2 min', duration = '20 s' }]",
    ];
    let loses = |more: &[&str]| output(HUB, &[&settings, more].concat(), "table").contains("state in memory");
    assert!(loses(&[]));
    assert!(!loses(&["topology.database={ cores = 1, durability = 'sync' }"]));
    let text = output(
        HUB,
        &[&settings[..], &["topology.database={ cores = 1, durability = 'async' }"]].concat(),
        "csv",
    );
    assert!(metric(&text, "lost_ratio") < 1e-9, "{text}");
}

#[test]
fn the_faults_of_real_systems_have_the_measured_mean_latency() {
    let measured = fs::read_to_string(repo_path("benches/systems/measured.csv")).unwrap();
    let faults = [
        (
            "dask",
            &[
                "kill_worker",
                "freeze_worker",
                "freeze_worker_before_check",
                "freeze_scheduler_60s",
                "rolling_restart",
            ][..],
        ),
        (
            "temporal",
            &[
                "kill_worker",
                "freeze_worker",
                "freeze_server",
                "kill_server",
                "rolling_restart",
                "rolling_shutdown",
            ],
        ),
        ("langgraph", &["kill", "kill_no_checkpointer", "freeze"]),
        ("crewai", &["kill", "freeze", "rolling_restart", "thread_pool", "akickoff"]),
    ];
    for (system, fault) in
        faults.iter().flat_map(|(system, all)| all.iter().map(move |fault| (system, fault)))
    {
        let is_own = |row: &&str| row.starts_with(system) && row.contains(&format!(",{fault},latency_mean,"));
        let real_s: f64 = measured.lines().find(is_own).unwrap().rsplit(',').next().unwrap().parse().unwrap();
        let scenario =
            fs::read_to_string(repo_path(&format!("benches/systems/{system}_{fault}.toml"))).unwrap();
        let forecast_s = metric(&output(&scenario, &[], "csv"), "task_latency_s_mean");
        assert!(
            (forecast_s / real_s - 1.0).abs() <= 0.2,
            "{system}, {fault}: {forecast_s} s, not {real_s} s"
        );
    }
}
