//! Tests that a scenario needs no settings of the simulation, and that the answer does not depend on them.

use serde_json::Value;

use super::{NO_SEARCH, ROUGH, Sandbox};

/// The quota is 12 % utilized, and 80 % at 6.67 requests per second.
const SERVICE: &str = r#"workload.arrivals.poisson.rate = "1 /s"
body = [{ name = "agent", do = [{ call = "llm", time = "10 s" }] }]
model = [{ name = "llm", requests_per_minute = 500 }]
"#;

/// Each worker is 50 % utilized. The hub keeps its state in memory, so its crash loses the running workflows.
const CRASH: &str = r#"agents = [20]
replicates = 3
workload.arrivals.poisson.rate = "1 /s"
workload.workflow.step = [{ name = "a", solve = "5 s" }, { name = "b", solve = "5 s", after = ["a"] }]
topology = [{ name = "app", coordination.hub = {} }]
fault = [{ of = "hub", at = "5 min", duration = "10 s" }]
"#;

const LOGGED: &str = r#"agents = [4]
replicates = 2
workload.arrivals.trace = { file = "log.csv", format = "csv" }
ceiling.requirements = ["p95 latency < 60 s"]
"#;

fn answer(sandbox: &Sandbox, command: &str, options: &[&str]) -> Value {
    let output = sandbox.ceiling(&[&[command, "scenario.toml", "--format", "json"], options].concat());
    let json: Value = serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"));
    json["answers"][0].clone()
}

fn of_run(scenario: &str) -> Value {
    answer(&Sandbox::with(scenario), "run", &NO_SEARCH)
}

/// A sandbox whose log has jobs of 10 s with these arrival times.
fn with_log(scenario: &str, arrivals_s: impl Iterator<Item = u32>) -> Sandbox {
    let sandbox = Sandbox::with(scenario);
    let rows: Vec<String> = arrivals_s.map(|at| format!("{at},10")).collect();
    sandbox.write("log.csv", format!("arrival_s,work_s\n{}\n", rows.join("\n")));
    sandbox
}

fn assert_near(value: &Value, expected: f64, margin: f64) {
    assert!((value.as_f64().expect("a number") / expected - 1.0).abs() < margin, "{value} is not {expected}");
}

#[test]
fn a_load_a_body_and_a_model_get_an_answer_in_requests() {
    let sandbox = Sandbox::with(SERVICE);
    let run = answer(&sandbox, "run", &["--out", "out"]);
    assert_eq!((&run["topology"], &run["verdict"]), (&"app".into(), &"yes".into()));
    assert_near(&run["bottleneck"]["utilization"], 0.12, 0.05);
    assert_near(&answer(&sandbox, "find", &ROUGH)["ceiling"], 0.8 * 500.0 / 60.0, 0.1);

    let manifest: Value = serde_json::from_slice(&sandbox.contents("out")["manifest.json"]).unwrap();
    assert!(manifest["run_lengths"][0]["duration_s"].as_f64() > Some(1_000.0), "{manifest}");
}

#[test]
fn without_agents_a_run_searches_for_the_users() {
    let users = SERVICE.replace("poisson.rate = \"1 /s\"", "closed.think = \"20 s\"");
    assert_near(&answer(&Sandbox::with(users), "run", &ROUGH)["ceiling"], 30.0 * 0.8 * 500.0 / 60.0, 0.1);
}

#[test]
fn a_rate_per_agent_needs_agents() {
    let output =
        Sandbox::with(SERVICE.replace(".rate", ".rate_per_agent")).ceiling(&["check", "scenario.toml"]);
    assert!(output.failure().contains("`agents`"), "{output:?}");
}

/// 200 agents with tasks of 30 min give the hub 111 % of what it can do.
#[test]
fn runs_that_are_shorter_than_a_task_decide_nothing() {
    let scenario = r#"agents = [200]
replicates = 2
workload.task.solve = { lognormal = { mean = "30 min", cv = 0.5 } }
workload.result.cpu = "10 s"
topology = [{ name = "hub", coordination.hub.cores = 1 }]
"#;
    let short = format!("duration = \"10 min\"\n{scenario}");
    let run = of_run(&short);
    assert_eq!(run["verdict"], "unknown");
    assert!(run["reason"].as_str().unwrap().contains("`duration`"), "{run}");
    assert_eq!(of_run(scenario)["verdict"], "no");
    assert_eq!(answer(&Sandbox::with(short), "find", &ROUGH)["verdict"], "no");
}

/// The last of 100 jobs that four agents get at once is done after 250 s.
#[test]
fn a_rush_counts_at_either_end_of_a_log() {
    let steady = || (0..200).map(|index| 300 + 20 * index);
    for rush_s in [0, 4_400] {
        let mut arrivals_s: Vec<u32> = steady().chain([rush_s; 100]).collect();
        arrivals_s.sort_unstable();
        let run = answer(&with_log(LOGGED, arrivals_s.into_iter()), "run", &NO_SEARCH);
        assert_eq!(run["verdict"], "no");
        // The 95th job of the rush ends after 24 rounds of the four agents.
        assert_near(&run["checks"].as_array().unwrap().last().unwrap()["value"], 240.0, 0.05);
    }
}

#[test]
fn a_step_does_the_work_of_the_log_or_the_file_is_refused() {
    let sandbox = |steps: &str| {
        with_log(&format!("{LOGGED}workload.workflow.step = [{steps}]\n"), (0..200).map(|index| 5 * index))
    };
    let run = answer(&sandbox("{ name = \"work\" }"), "run", &NO_SEARCH);
    assert_near(&run["bottleneck"]["utilization"], 0.5, 0.05);
    let output = sandbox("{ name = \"work\", solve = \"1 s\" }").ceiling(&["check", "scenario.toml"]);
    assert!(output.failure().contains("trace"), "{output:?}");
}

#[test]
fn the_loss_by_a_fault_does_not_depend_on_the_duration() {
    let lost_count = |duration: &str| {
        let run = of_run(&format!("duration = \"{duration}\"\n{CRASH}"));
        assert_eq!(run["verdict"], "yes");
        let note = run["notes"].as_array().unwrap().iter().find(|note| note["kind"] == "after_faults");
        note.expect("a note on the fault")["values"]["lost_count"].clone()
    };
    let count = lost_count("1 h");
    // Ten workflows are in progress on average.
    assert_near(&count, 10.0, 0.5);
    assert_eq!(count, lost_count("2 h"));
}

#[test]
fn only_a_requirement_during_the_fault_makes_its_loss_a_no() {
    let output = Sandbox::with(CRASH).ceiling(&[&["run", "scenario.toml"][..], &NO_SEARCH].concat());
    let text = output.data().replace("\n    ", " ");
    let verdict = text.lines().next().unwrap();
    assert!(verdict.contains("are enough") && verdict.contains("The fault loses about"), "{text}");
    let required = format!("{CRASH}ceiling.requirements = [\"lost <= 1 % during the fault\"]\n");
    assert_eq!(of_run(&required)["verdict"], "no");
}

#[test]
fn a_requirement_on_a_kind_ignores_the_other_kinds() {
    let scenario = r#"agents = [50]
replicates = 2
workload.arrivals.poisson.rate = "0.2 /s"
workload.kind = [{ name = "small", share = 1, solve = "5 s" }, { name = "large", share = 1, solve = "60 s" }]
"#;
    let verdict = |kind: &str| {
        of_run(&format!("{scenario}ceiling.requirements = [\"{kind} p95 latency < 15 s\"]"))["verdict"]
            .clone()
    };
    assert_eq!([verdict("small"), verdict("large")], ["yes", "no"]);
}

#[test]
fn a_requirement_that_no_run_can_measure_is_named_and_unknown() {
    let sandbox = Sandbox::with(format!("{SERVICE}ceiling.requirements = [\"p95 TTFT < 1 s\"]\n"));
    let output = sandbox.ceiling(&["check", "scenario.toml"]);
    assert!(output.stderr.contains("no run can measure the requirement \"p95 TTFT < 1 s\""), "{output:?}");
    assert_eq!(answer(&sandbox, "find", &[])["verdict"], "unknown");
}

#[test]
fn a_hosted_model_has_a_time_to_the_first_token() {
    let scenario =
        SERVICE.replace("time = \"10 s\"", "output = 1").replace("500", "500, time_to_first_token = \"2 s\"");
    let run = of_run(&format!("{scenario}ceiling.requirements = [\"p95 TTFT < 1 s\"]\n"));
    assert_eq!(run["verdict"], "no");
    assert_near(&run["checks"].as_array().unwrap().last().unwrap()["value"], 2.0, 0.05);
}

#[test]
fn a_plan_has_the_caveat_on_a_fault() {
    let plan = answer(&Sandbox::with(CRASH), "plan", &ROUGH);
    assert_eq!(plan["caveats"][0]["kind"], "after_faults");
    assert!(plan["caveats"][0]["text"].as_str().unwrap().contains("The fault delays"), "{plan}");
}

#[test]
fn runs_without_agents_are_compared_although_their_tasks_differ() {
    let sandbox = Sandbox::with(SERVICE);
    assert_eq!(answer(&sandbox, "run", &["--out", "base"])["load"], 1.0);
    sandbox.write("scenario.toml", SERVICE.replace("10 s", "20 s"));
    answer(&sandbox, "run", &["--out", "new"]);
    let output = sandbox.ceiling(&["compare", "base", "new", "--no-simulate"]);
    assert!(output.code == Some(98) && output.stdout.contains("10.0 s → 20.0 s"), "{output:?}");
    assert!(!output.stdout.contains("1 agent") && output.stdout.contains("requests/s"), "{output:?}");
    // The run cache must not mistake them for runs with one agent.
    assert_eq!(answer(&sandbox, "run", &["--out", "new", "--agents", "1"])["verdict"], "no");
}

#[test]
fn a_rate_that_rises_beyond_the_ceiling_is_a_regression() {
    let sandbox = Sandbox::with(SERVICE);
    answer(&sandbox, "run", &["--out", "base"]);
    sandbox.write("scenario.toml", SERVICE.replace("1 /s", "9 /s"));
    answer(&sandbox, "run", &["--out", "new"]);
    let output = sandbox.ceiling(&["compare", "base", "new", "--no-simulate"]);
    assert!(output.code == Some(98) && output.stdout.contains("9 requests/s"), "{output:?}");
}

#[test]
fn a_baseline_without_agents_is_compared_with_the_most_agents_of_the_new_file() {
    let sandbox = Sandbox::with(SERVICE);
    answer(&sandbox, "run", &["--out", "base"]);
    answer(&sandbox, "run", &["--out", "new", "--agents", "5,200"]);
    let output = sandbox.ceiling(&["compare", "base", "new"]);
    assert!(output.stderr.contains("with agents as needed (now 200)"), "{output:?}");
    assert!(!output.stdout.contains("task latency"), "{output:?}");
}

#[test]
fn no_chart_or_tile_of_a_scenario_without_agents_names_a_count() {
    let sandbox = Sandbox::with(SERVICE);
    answer(&sandbox, "run", &["--out", "out"]);
    let files = sandbox.contents("out");
    assert!(files.contains_key("timeline.svg"));
    for (name, bytes) in files.iter().filter(|(name, _)| name.ends_with(".svg") || name.ends_with(".json")) {
        let text = String::from_utf8_lossy(bytes);
        assert!(["1 agent", "fewer agents", "of agents"].iter().all(|words| !text.contains(words)), "{name}");
    }
}

/// Four sandboxes at 80 % serve 0.32 jobs of 10 s a second.
#[test]
fn the_ceiling_of_a_log_without_agents_is_also_a_rate() {
    let scenario = LOGGED.replace("agents = [4]", "resource = [{ name = \"sandbox\", units = 4 }]");
    let scenario = scenario.replace("p95 latency < 60 s", "peak utilization <= 80 %");
    let scenario = format!("{scenario}workload.task.holds = [\"sandbox\"]\n");
    let output = with_log(&scenario, (0..2_000).map(|index| 10 * index)).ceiling(&["find", "scenario.toml"]);
    let (_, rest) = output.stdout.split_once(", or ").unwrap_or_else(|| panic!("{output:?}"));
    assert_near(&rest.split(' ').next().unwrap().parse().unwrap(), 0.32, 0.01);
}

/// 80 % of 100 calls of 10 s are 8 requests/s in the peak, which has twice the file's rate.
#[test]
fn a_next_limit_says_which_rate_of_the_phases_it_is() {
    let phases =
        "workload.phase = [{ duration = \"20 min\", load = 1 }, { duration = \"10 min\", load = 2 }]";
    let limits = "concurrency = 100, requests_per_minute = 200";
    let sandbox = Sandbox::with(SERVICE.replace("requests_per_minute = 500", limits) + phases);
    let next_limit = |arguments: &[&str]| {
        let text = sandbox.ceiling(arguments).stdout.replace("\n    ", " ");
        let (_, rest) = text.split_once("Model llm (calls), at about ").unwrap_or_else(|| panic!("{text}"));
        let (rate, words) = rest.lines().next().unwrap().split_once(' ').unwrap();
        (Value::from(rate.parse::<f64>().unwrap()), words.to_owned())
    };
    let run = ["run", "scenario.toml", "--set", "model.llm.requests_per_minute=5000"];
    for (rate, words) in [next_limit(&["find", "scenario.toml"]), next_limit(&run)] {
        assert_near(&rate, 4.0, 0.1);
        assert!(words.contains("before phases"), "{words}");
    }
}

#[test]
fn subagents_cannot_deadlock_on_agents_that_come_as_needed() {
    let warns = |keys: &str| {
        let run = of_run(&format!(
            r#"replicates = 2
workload.arrivals.poisson.rate = "6 /min"
model = [{{ name = "llm" }}]
body = [{{ name = "lead", do = [{{ spawn = "child", count = 3 }}] }}, {{ name = "child", do = [{{ call = "llm", time = "4 s" }}] }}]
{keys}"#
        ));
        run["notes"].as_array().unwrap().iter().any(|note| note["kind"] == "no_deadlock_seen")
    };
    assert!(!warns(""));
    assert!(warns("agents = [100]"));
}

#[test]
fn a_misspelled_kind_gets_a_suggestion() {
    let kinds = "workload.kind = [{ name = \"small\", share = 1 }, { name = \"big\", share = 1 }]";
    let sandbox = Sandbox::with(format!("require = [\"smal p95 latency < 9 s\"]\n{SERVICE}{kinds}"));
    let output = sandbox.ceiling(&["check", "scenario.toml"]);
    assert!(output.failure().contains("did you mean `small`?"), "{output:?}");
}

#[test]
fn a_sweep_without_agents_takes_a_requirement() {
    let sweep = "sweep.axis = [{ key = \"workload.arrivals.poisson.rate\", values = [\"1 /s\", \"2 /s\"] }]";
    let sandbox = Sandbox::with(format!("replicates = 2\n{SERVICE}{sweep}"));
    let output =
        sandbox.ceiling(&["run", "scenario.toml", "--require", "p95 latency < 11 s", "--out", "out"]);
    let manifest: Value = serde_json::from_slice(&sandbox.contents("out")["manifest.json"]).unwrap();
    let [slow, fast] = [0, 1].map(|index| manifest["run_lengths"][index]["duration_s"].as_f64().unwrap());
    assert!(fast < slow, "{manifest}");
    assert!(
        output.data().contains("✓ app: p95 latency < 11 s") && !output.stdout.contains("1 agent"),
        "{output:?}"
    );
}

/// 21 agents leave 360 tasks behind in the peak, which delay the first tenth of the night.
#[test]
fn the_first_phase_gets_the_work_that_the_last_leaves_behind() {
    let scenario = r#"agents = [21]
replicates = 3
ceiling.requirements = ["p95 latency < 40 s during night"]
[workload]
arrivals.poisson.rate = "30 /min"
task.solve = "30 s"
phase = [{ name = "night", duration = "2 h", load = 0.4 }, { name = "peak", duration = "1 h", load = 1.6 }]
"#;
    let run = of_run(scenario);
    assert_ne!(run["verdict"], "yes");
    assert_near(&run["checks"].as_array().unwrap().last().unwrap()["value"], 288.0, 0.5);
}
