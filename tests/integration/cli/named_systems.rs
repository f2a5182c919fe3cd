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

#[test]
fn the_short_answer_names_a_default_limit_only_if_the_scenario_crosses_it() {
    let [crewai, temporal, sdk] =
        ["crewai", "temporal", "openai_agents"].map(|name| format!("workload.result.preset={name}"));
    let turns = |count: u32| {
        format!(
            "body=[{{ name = 'agent', do = [{{ count = {count}, loop = [{{ call = 'provider', time = '5 s' }}] }}] }}]"
        )
    };
    let cases: [(&str, &[&str], &str, &str); 8] = [
        (
            HUB,
            &[&crewai, "topology=[{ name = 'app', coordination.independent = {} }]"],
            "agents=[4]",
            "`kickoff_async`",
        ),
        (HUB, &[&crewai], "agents=[4]", "`kickoff_async`"),
        (HUB, &[&temporal, "agents=[150]"], "topology.coordination.hub.cores=2", "100 activities"),
        (
            HUB,
            &[&temporal, "agents=[2]", "workload.result.history=2500"],
            "workload.result.history=400",
            "2 MiB",
        ),
        (HUB, &[&sdk, "agents=[5]", "workload.task={}", &turns(12)], &turns(9), "`max_turns`"),
        (KAFKA, &[], "workload.task.solve=4 min", "`max.poll.interval.ms`"),
        (
            KAFKA,
            &["workload.task.solve={ exponential = { mean = '2 min' } }"],
            "workload.task.solve=2 min",
            "polled",
        ),
        (
            KAFKA,
            &["topology.assignment=any_idle", "workload.task.solve=1 min"],
            "workload.task.solve=20 s",
            "30 s (",
        ),
    ];
    for (scenario, settings, remedy, limit) in cases {
        let text = output(scenario, settings, "table");
        assert!(text.contains("By default, ") && text.contains(limit), "{settings:?}: {text}");
        let text = output(scenario, &[settings, &[remedy]].concat(), "table");
        assert!(!text.contains("By default, "), "{remedy}: {text}");
    }
}

#[test]
fn a_default_limit_changes_no_verdict() {
    let report: Value = serde_json::from_str(&output(KAFKA, &[], "json")).unwrap();
    assert_eq!(report["answers"][0]["verdict"], "yes");
    assert!(report["answers"][0]["notes"].to_string().contains("crossed_default"), "{report}");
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
        ("crewai", &["kill", "freeze", "rolling_restart", "thread_pool"]),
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
