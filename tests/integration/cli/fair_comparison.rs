//! Tests what `run` and `find` say about the work, the cores and the measured CPU times of compared topologies.

use ceiling_testing::{first_or_all, sized, two_forms};

use super::Sandbox;

const BUS_OR_HUB: &str = r#"
agents = [200]
replicates = 2
duration = "300 s"
warm_up = "50 s"
workload = { task.solve = { exponential = { mean = "10 s" } }, arrivals.closed.think = "0 s" }
topology = [{ name = "hub", coordination.hub = {} }, { name = "bus", coordination.event_spine = {} }]
"#;

fn ceiling(command: &[&str], settings: &[&str]) -> super::CommandOutput {
    let settings: Vec<&str> = settings.iter().flat_map(|setting| ["--set", setting]).collect();
    Sandbox::with(BUS_OR_HUB).ceiling(&[command, &["scenario.toml"], &settings].concat())
}

/// The lines above the first table.
fn answer(command: &[&str], settings: &[&str]) -> String {
    let output = ceiling(&[command, &["--quiet", "--verbose"]].concat(), settings);
    output.data().split("\n\n").next().unwrap_or_default().replace("\n    ", " ")
}

#[track_caller]
fn assert_says(text: &str, part: &str) {
    assert!(text.contains(part), "{text}");
}

#[test]
fn a_comparison_says_if_nobody_does_the_work_of_the_hub() {
    two_forms!();
    for command in first_or_all([&["run"][..], &["find", "--agents-max", "300"]]) {
        let unequal = answer(command, &[]);
        assert_says(&unequal, "Nobody does the hub's 40 ms per result in `bus`.");
        assert_says(&unequal, "Busy cores in total");
        assert!(!answer(command, &["workload.result.cpu=40ms"]).contains("unequal"));
    }
    if sized(false, true) {
        // 200 agents complete 20 tasks per second.
        assert_says(
            &answer(&["run"], &["workload.result.cpu=100ms"]),
            "with 200 agents: 2.0 in `hub`, 2.0 in `bus`.",
        );
    }
}

#[test]
fn unequal_cores_that_limit_a_topology_are_stated_and_give_no_ratio_to_the_largest_count() {
    two_forms!();
    // One core processes 10 results per second, and 200 agents produce 20.
    let work = ["workload.result.cpu=100ms", "topology.hub.coordination.hub.cores=1"];
    let run = |settings: &[&str]| answer(&["run"], &[&work, settings].concat());
    let one_count = run(&[]);
    assert_says(
        &one_count,
        "more queueing (`coordination.hub.cores`).\nThe cores that process results are unequal with 200 agents",
    );
    assert_says(&one_count, "1 in `hub`; 200 in `bus`.");
    if sized(false, true) {
        let no_ceiling = run(&["hosts={ count = 2, cores = 64 }", "agents=[20, 200]"]);
        assert_says(&no_ceiling, "The cores that process results are unequal with 200 agents");
        assert_says(&no_ceiling, "1 in `hub`; 128 in `bus`.");
        assert!(!no_ceiling.contains("times as"), "{no_ceiling}");
        // The cores are equal, or limit neither topology.
        for settings in [["hosts.cores=1", "agents=[20, 200]"], ["hosts.cores=8", "agents=[20]"]] {
            let ranked = run(&settings);
            assert!(
                (ranked.contains("times as") || ranked.contains("about as"))
                    && !ranked.contains("are unequal with"),
                "{ranked}"
            );
        }
    }
}

#[test]
fn the_stated_cores_are_those_that_work_at_the_compared_loads() {
    two_forms!();
    let run = |agents: &str, more: &str, first: &str, second: &str| {
        let scenario = format!(
            r#"
            agents = {agents}
            replicates = 1
            duration = "30 s"
            warm_up = "10 s"
            workload.task.solve = {{ exponential = {{ mean = "1 s" }} }}
            workload.arrivals.closed.think = "0 s"
            workload.result.cpu = "500 ms"
            {more}
            topology = [{{ name = "a", coordination.{first} }}, {{ name = "b", coordination.{second} }}]
            "#
        );
        let output = Sandbox::with(scenario).ceiling(&["run", "scenario.toml", "--quiet"]);
        output.data().split_whitespace().collect::<Vec<_>>().join(" ")
    };
    // Only the four leaves of the tree process results.
    let tree = "hierarchy = { fan_out = 4, levels = 2, hub.cores = 1 }";
    assert!(!run("[4, 40]", "", "hub.cores = 4", tree).contains("are unequal"));
    assert_says(&run("[4, 40]", "", "hub.cores = 5", tree), "4 in `b`; 5 in `a`.");
    if sized(true, false) {
        return;
    }
    // Both ceilings lie beyond the agent counts.
    assert_says(&run("[2, 4]", "", "hub.cores = 4", "hub.cores = 16"), "4 in `a`; 16 in `b`.");
    // The agents have three hosts at the largest count, but one at their ceiling.
    let growing =
        run("[2, 40]", "hosts = { agents_each = 15, cores = 4 }", "hub.cores = 12", "independent = {}");
    assert_says(&growing, "unequal at the supported loads: 4 in `b`; 12 in `a`.");
}

#[test]
fn a_measured_hub_is_one_process_and_is_named_with_its_date() {
    let hub = answer(&["run"], &["workload.result={ preset = 'langgraph_postgres', history = 200 }"]);
    assert_says(&hub, "hub: does not support 200 agents");
    assert_says(
        &hub,
        "56 ms of CPU (and 100 ms in a database): LangGraph with Postgres, 200 messages, measured 2026-12-27.",
    );
    assert!(!hub.contains("rests on the default"), "{hub}");
    assert_says(
        &answer(&["run"], &["topology.hub.result={ preset = 'autogen', history = 900 }"]),
        "extrapolated",
    );
    assert!(!answer(&["run"], &["workload.result={ preset = 'autogen', cpu = '1 ms' }"]).contains("AutoGen"));
}

#[test]
fn a_shown_scenario_still_follows_its_preset() {
    let shown = ceiling(&["show"], &["workload.result.preset=langgraph"]);
    let output = Sandbox::with(shown.data()).ceiling(&[
        "run",
        "scenario.toml",
        "--quiet",
        "--verbose",
        "--set",
        "workload.result.history=200",
    ]);
    assert_says(output.data(), "A result takes 33 ms");
    assert_says(output.data(), "hub CPU at 6");
}

#[test]
fn hosts_can_be_the_bottleneck() {
    // One core processes 20 results per second, and 80 % of that come from 160 agents that hardly wait.
    let found = answer(&["find", "--topology", "bus"], &["workload.result.cpu=50ms", "hosts.cores=1"]);
    assert_says(&found, "bus: supports 16");
    assert_says(&found, "Bottleneck: host CPU");
}

#[test]
fn a_ceiling_beyond_the_measured_loads_is_a_range() {
    two_forms!();
    let find = |loads: &str| {
        let measured = format!("measured=[{{ key = 'topology.coordination.hub.result', {loads} }}]");
        answer(&["find", "--topology", "hub"], &["topology.hub.coordination.hub.cores=1", &measured])
    };
    // At 40 ms the ceiling is 200. The highest time is 40 ms × (agents ÷ 100)^0.35, which allows 167 agents.
    assert_says(&find("agents = [25, 100], cpu = ['80 ms', '40 ms']"), "about 200 agents (170 or more)");
    if sized(false, true) {
        assert_says(&find("agents = [10], cpu = ['40 ms']"), "was measured only at 10 agents");
        let measured = "measured=[{ key = 'topology.coordination.hub.result', agents = [25, 100], cpu = ['80 ms', '40 ms'] }]";
        for (users, verdict) in [("150", "Yes"), ("300", "Unknown")] {
            let plan = ceiling(
                &["plan", "--users", users, "--quiet"],
                &["topology.hub.coordination.hub.cores=1", measured],
            );
            assert!(plan.stdout.starts_with(verdict), "{}", plan.stdout);
        }
        assert_says(
            &ceiling(&["check"], &[measured, "topology.coordination.hub.result=1ms"]).stderr,
            "has no effect",
        );
        let unsupported = [
            "topology.hub.coordination.hub.cores=1",
            "measured=[{ key = 'workload.result.cpu', topology = 'hub', agents = [10], cpu = ['90 ms'] }]",
        ];
        let no = answer(&["run"], &unsupported);
        assert!(
            no.contains("undecided for 200 agents")
                && no.contains("measured only at")
                && no.contains("Nobody does"),
            "{no}"
        );
        assert!(!find("agents = [25, 400], cpu = ['40 ms', '40 ms']").contains("measured"));
    }
}

#[test]
fn topologies_that_differ_only_in_their_measurements_do_not_share_cached_runs() {
    let measured = |name: &str, cpu: &str| {
        format!("{{ key = 'agent.step_cpu', topology = '{name}', agents = [200], cpu = ['{cpu}'] }}")
    };
    let measured = format!("measured=[{}, {}]", measured("hub", "100 ms"), measured("bus", "10 ms"));
    let sandbox = Sandbox::with(BUS_OR_HUB.replace("coordination.hub", "coordination.event_spine"));
    for _ in 0..2 {
        let output = sandbox.ceiling(&["run", "scenario.toml", "--quiet", "--verbose", "--set", &measured]);
        assert_says(output.data(), "2.0 in `hub`, 0.2");
    }
}

#[test]
fn contradictions_in_the_new_tables_are_errors() {
    for (setting, message) in [
        ("workload.result.preset=langraph", "did you mean `langgraph`"),
        ("workload.result={}", "the work for each result is not stated"),
        ("workload.result={ cpu = '1 ms', history = 3 }", "`history` has no effect"),
        ("hosts={ cores = 1, count = 2, agents_each = 3 }", "both set the number of hosts"),
        ("measured=[{ key = 'agent.sned', agents = [1], cpu = ['1 ms'] }]", "is not a CPU time"),
        ("measured=[{ key = 'seed', agents = [1], cpu = ['1 ms'] }]", "cannot depend on the load"),
        ("measured=[{ key = 'agent.send', agents = [2, 1], cpu = ['1 ms', '1 ms'] }]", "ascend"),
        ("measured=[{ key = 'agent.send', agents = [1, 2], cpu = ['1 ms'] }]", "one CPU time"),
        ("measured=[{ key = 'agent.send', rates = ['1 /s'], cpu = ['1 ms'] }]", "no arrival rate"),
        (
            "measured=[{ key = 'topology.learning.shared_store.query', agents = [1], cpu = ['1 ms'] }]",
            "no measured topology",
        ),
        ("sweep={ best = 'coordinators', axis = [{ key = 'agent.send', values = ['1 ms'] }] }", "is better"),
    ] {
        assert_says(&ceiling(&["check"], &[setting]).stderr, message);
    }
}

#[test]
fn a_sweep_counts_where_each_topology_is_best() {
    let axis = "{ key = 'topology.coordination.hub.result', values = ['1 ms', '900 ms'] }";
    let best = answer(&["run"], &[&format!("sweep={{ best = 'throughput', axis = [{axis}] }}")]);
    assert_says(&best, "Best by throughput in 2 cases: `hub` in 0, `bus` in 1, and a tie in 1.");
}
