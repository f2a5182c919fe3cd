//! Tests that `compare` passes growth, a new name and an idle resource, and that its summary never keeps an old verdict.

use ceiling_testing::{first_or_all, two_forms};

use super::Sandbox;

/// 20 of the 30 workers are busy, and the hub is 8 % busy.
const JOBS: &str = r#"
agents = [30]
replicates = 3
duration = "20 min"
warm_up = "2 min"
ceiling.precision = "3 %"
workload.arrivals.poisson.rate = "2 /s"
workload.task.solve = { lognormal = { mean = "10 s", cv = 0.5 } }
workload.result.cpu = "160 ms"
topology = [{ name = "app", coordination.hub.cores = 4 }]
"#;

const MORE_LOAD: &str = "--set=workload.arrivals.poisson.rate=3/s";

/// Writes the results of `command` with the options of each side.
fn results(command: &str, old: &[&str], new: &[&str]) -> Sandbox {
    let sandbox = Sandbox::with(JOBS);
    for (side, options) in [("old", old), ("new", new)] {
        sandbox.ceiling(&[&[command, "scenario.toml", "--quiet", "--out", side], options].concat());
    }
    sandbox
}

#[track_caller]
fn assert_exits(sandbox: &Sandbox, options: &[&str], code: i32) {
    let output = sandbox.ceiling(&[&["compare", "old", "new", "--quiet"], options].concat());
    assert_eq!(output.code, Some(code), "{output:?}");
}

#[test]
fn workers_that_grow_with_their_load_pass_unless_each_task_needs_more() {
    two_forms!();
    let slower = "--set=workload.task.solve.lognormal.mean=11.5s";
    for command in first_or_all(["run", "find", "plan"]) {
        assert_exits(&results(command, &[], &[MORE_LOAD, "--set=agents=[45]"]), &[], 0);
        assert_exits(&results(command, &[], &[MORE_LOAD, "--set=agents=[45]", slower]), &[], 98);
        assert_exits(&results(command, &[], &[MORE_LOAD]), &[], 98);
        let lists = ["--set=agents=[20,30,40]", "--set=agents=[30,45,60]"];
        assert_exits(&results(command, &[lists[0]], &[MORE_LOAD, lists[1]]), &[], 0);
    }
}

#[test]
fn a_load_that_outgrows_a_limit_fails_after_every_command() {
    let quota = "--set=provider.requests_per_minute=190";
    let users = ["--set=workload.arrivals={ closed = {} }", "--set=topology.coordination.hub.cores=1"];
    for command in ["find", "plan"] {
        assert_exits(&results(command, &[quota], &[quota, MORE_LOAD, "--set=agents=[45]"]), &[], 98);
        // The hub supports 51 of them.
        for (count, code) in [("--set=agents=[45]", 0), ("--set=agents=[60]", 98)] {
            assert_exits(&results(command, &users, &[&users[..], &[count]].concat()), &[], code);
        }
    }
}

#[test]
fn the_only_topology_may_get_a_new_name() {
    let renamed = "--set=topology[0].name=workers";
    assert_exits(&results("run", &[], &[renamed]), &[], 0);
    assert_exits(&results("run", &[], &[renamed, "--set=workload.task.solve.lognormal.mean=11.5s"]), &[], 98);
}

#[test]
fn a_utilization_below_40_percent_is_only_reported_unless_it_is_named() {
    let sandbox = results("run", &[], &["--set=topology.coordination.hub.cores=2"]);
    let output = sandbox.ceiling(&["compare", "old", "new", "--quiet"]);
    assert!(output.code == Some(0) && output.stdout.contains("hub CPU"), "{output:?}");
    assert_exits(&sandbox, &["--metric=hub CPU"], 98);

    let busier = "--set=workload.result.cpu=500ms";
    assert_exits(&results("run", &[busier], &[busier, "--set=topology.coordination.hub.cores=2"]), &[], 98);
}

#[test]
fn a_failed_comparison_replaces_its_earlier_summary_but_no_other_text() {
    let sandbox = results("run", &[], &[]);
    let text = || std::fs::read_to_string(sandbox.path("summary.md")).unwrap();
    for failing in [&["old", "absent"][..], &["old", "new", "--unknown"]] {
        assert_exits(&sandbox, &["--markdown=summary.md"], 0);
        assert!(text().starts_with("### ✅"));
        sandbox.ceiling(&[&["compare", "--markdown=summary.md"], failing].concat());
        assert!(text().starts_with("### ❌"), "{}", text());
    }
    sandbox.write("summary.md", "# My notes");
    sandbox.ceiling(&["compare", "old", "absent", "--markdown=summary.md"]);
    assert_eq!(text(), "# My notes");
}
