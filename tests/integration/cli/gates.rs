//! Tests that `compare` fails on each loss, passes what has been mended, and tells CI the same.

use ceiling_testing::{first_or_all, sized, two_forms};

use super::{CommandOutput, Sandbox};

const PLAIN: &str = r#"
name = "app"
agents = [4]
replicates = 2
duration = "600 s"
warm_up = "20 s"
ceiling.precision = "5 %"
workload = { task.solve.exponential.mean = "2 s", arrivals.closed.think = "1 s" }
topology = [{ name = "solo", coordination.independent = {} }]
"#;

const ROOM: &str = r#"
agents = [5]
replicates = 2
duration = "20 h"
warm_up = "2 h"
workload.arrivals.poisson.rate = "20 /h"
inbox.capacity = 50
body = [{ name = "turn", do = [{ call = "provider", time = "40 s" }, { post = "turn", to = "all", probability = "20 %" }] }]
topology = [{ name = "room", coordination.peer = {} }]
"#;

/// Runs the scenario as it is into `old`, and with `setting` into `new`.
fn with_change(scenario: &str, setting: &str) -> Sandbox {
    let sandbox = Sandbox::with(scenario);
    sandbox.shared_results("old", &["run", "scenario.toml"]).data();
    sandbox.shared_results("new", &["run", "scenario.toml", "--set", setting]).data();
    sandbox
}

fn report(sandbox: &Sandbox) -> String {
    std::fs::read_to_string(sandbox.path("reports/junit.xml")).expect("the report was written")
}

/// Runs a command with `--junit`, and checks that the report has a test, and fails exactly if the command does.
fn with_report(sandbox: &Sandbox, arguments: &[&str]) -> CommandOutput {
    let output = sandbox.ceiling(&[arguments, &["--junit", "reports/junit.xml"]].concat());
    let text = report(sandbox);
    assert!(text.matches("<testcase").count() > text.matches("<skipped").count(), "{text}");
    assert_eq!(text.contains("<failure"), output.code != Some(0), "{output:?}: {text}");
    output
}

#[test]
fn adding_a_source_of_losses_fails_and_removing_it_passes() {
    let sources = [
        "provider={ failures = '20 %', retry.max_attempts = 1 }",
        "fault=[{ of = 'agents', mtbf = '60 s', mttr = '20 s' }]",
        "topology.coordination={ hub = { cores = 1, result = '300 ms' } }",
    ];
    for setting in sources {
        let sandbox = with_change(PLAIN, setting);
        let codes = [["old", "new"], ["new", "old"]]
            .map(|[old, new]| with_report(&sandbox, &["compare", old, new]).code);
        assert_eq!(codes, [Some(98), Some(0)], "{setting}");
    }
}

#[test]
fn dropped_messages_fail() {
    two_forms!();
    let output = with_change(&ROOM.replace("20 h", sized("6 h", "20 h")), "inbox.capacity=1")
        .ceiling(&["compare", "old", "new"]);
    assert!(output.code == Some(98) && output.stdout.contains("dropped messages"), "{output:?}");
}

#[test]
fn a_harm_fails_with_any_number_of_replicates() {
    two_forms!();
    for count in first_or_all([2, 1, 3, 4]) {
        let scenario =
            PLAIN.replace("replicates = 2", &format!("replicates = {count}")).replace("600 s", "100 s");
        let sandbox = with_change(&scenario, "workload.task.solve.exponential.mean=3s");
        let output = with_report(&sandbox, &["compare", "old", "new"]);
        assert_eq!(output.code, Some(98), "{count}: {output:?}");
        assert!(output.stdout.contains("\nregressed: "), "{output:?}");
    }
}

#[test]
fn an_accepted_change_is_reported_but_passes() {
    let sandbox = with_change(PLAIN, "workload.task.solve.exponential.mean=3s");
    let output = with_report(&sandbox, &["compare", "old", "new", "--accept"]);
    assert!(
        output.code == Some(0) && output.stdout.contains("accepted as intended; regressed"),
        "{output:?}"
    );
}

#[test]
fn the_report_follows_every_exit_code() {
    let sandbox = with_change(PLAIN, "seed=2");
    sandbox.write("broken.toml", "agents = [");
    let commands: [(&[&str], i32); 8] = [
        (&["run", "scenario.toml"], 0),
        (&["run", "broken.toml"], 65),
        (&["compare", "old", "old"], 0),
        (&["compare", "old", "new"], 97),
        (&["compare", "old", "absent"], 74),
        (&["compare", "absent", "old"], 97),
        (&["run", "scenario.toml", "--require", "latency"], 2),
        (&["plan", "broken.toml"], 65),
    ];
    for (arguments, code) in commands {
        assert_eq!(with_report(&sandbox, arguments).code, Some(code), "{arguments:?}");
    }
}

#[test]
fn names_may_contain_commas_quotes_and_operators() {
    let topologies =
        r#"[{ name = "a, b", coordination.hub = {} }, { name = 'c >= "d"', coordination.hub = {} }]"#;
    let sandbox =
        Sandbox::with(PLAIN.replace(r#"[{ name = "solo", coordination.independent = {} }]"#, topologies));
    let require = ["--require", r#"c >= "d" latency <= 1.1 * a, b"#, "--require", r#"'a, b' latency < 9 s"#];
    sandbox.ceiling(&[&["run", "scenario.toml", "--out", "out"], &require[..]].concat()).data();
    sandbox
        .ceiling(&[
            "run",
            "scenario.toml",
            "--out",
            "one",
            "--topology",
            "a, b",
            "--require",
            "latency < 9 s",
        ])
        .data();
    sandbox.ceiling(&["compare", "out", "--topologies", r#"a, b,c >= "d""#]).data();
    sandbox.ceiling(&["compare", "out", "--topologies", r#"c >= "d""#, "--topologies", "a, b"]).data();
}

#[test]
fn a_comparison_of_nothing_fails() {
    let sandbox = with_change(PLAIN, "workload.arrivals.closed.think='1 s'");
    let code = |more: &[&str]| with_report(&sandbox, &[&["compare", "old", "new"], more].concat()).code;
    assert_eq!(code(&["--metric", "lost"]), Some(0));
    assert_eq!(code(&["--no-such-option"]), Some(2));
    assert_eq!(code(&["--metric", "cost per task"]), Some(97));
}

#[test]
fn ceilings_for_other_requirements_pass_only_on_request() {
    let sandbox = Sandbox::with(PLAIN);
    for (out, limit) in [("old", "latency < 1 min"), ("new", "latency < 2 min")] {
        sandbox
            .ceiling(&["find", "scenario.toml", "--agents-max", "4", "--require", limit, "--out", out])
            .data();
    }
    assert_eq!(with_report(&sandbox, &["compare", "old", "new"]).code, Some(97));
    let allowed = with_report(&sandbox, &["compare", "old", "new", "--allow-missing"]);
    assert!(allowed.data().contains("passed, but the ceilings were not compared"), "{allowed:?}");
}

#[test]
fn searches_and_plans_gate_the_work_at_the_own_load() {
    two_forms!();
    let scenario = PLAIN.replace("independent = {}", "hub = { cores = 1, result = '100 ms' }");
    let sandbox = Sandbox::with(scenario);
    for command in first_or_all(["find", "plan"]) {
        for (out, solve) in [("old", "2 s"), ("slow", "4 s"), ("fast", "1 s")] {
            let (out, solve) =
                (format!("{command}/{out}"), format!("workload.task.solve.exponential.mean='{solve}'"));
            sandbox.ceiling(&[command, "scenario.toml", "--out", &out, "--set", &solve]).data();
        }
        let compare =
            |new: &str| sandbox.ceiling(&["compare", &format!("{command}/old"), &format!("{command}/{new}")]);
        let (slow, fast) = (compare("slow"), compare("fast"));
        assert!(slow.code == Some(98) && slow.stdout.contains("at 4 agents, mean task latency"), "{slow:?}");
        assert_eq!(fast.code, Some(0), "{fast:?}");
    }
}

#[test]
fn a_short_outage_lowers_the_availability_by_more_than_the_threshold() {
    let scenario = format!("provider.concurrency = 64{PLAIN}");
    let sandbox = with_change(&scenario, "fault=[{ of = 'provider', at = '100 s', duration = '20 s' }]");
    let output = sandbox.ceiling(&["compare", "old", "new", "--metric", "availability"]);
    assert_eq!(output.code, Some(98), "{output:?}");
}
