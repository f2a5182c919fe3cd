//! Tests that a search saves runs without losing its answer, against the utilization law.

use super::Sandbox;

/// A cycle takes 2.03 s, and 10 ms of the hub's time. So 80 % of the hub serve 162 agents.
const HUB: &str = r#"
agents = [100]
duration = "10 min"
warm_up = "20 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { exponential = { mean = "2 s" } }
workload.result.cpu = "10 ms"
topology = [{ name = "hub", coordination.hub.cores = 1 }]
"#;

/// The ceiling, its half-width and the events of the search.
fn found(options: &[&str]) -> [f64; 3] {
    let command = [&["find", "scenario.toml", "--quiet", "--format=csv"], options].concat();
    let output = Sandbox::with(HUB).ceiling(&command);
    let mut reader = csv::Reader::from_reader(output.stdout.as_bytes());
    let header = reader.headers().unwrap().clone();
    let row = reader.records().next().unwrap().unwrap();
    ["ceiling", "half_width", "events"]
        .map(|name| row[header.iter().position(|own| own == name).unwrap()].parse().unwrap())
}

#[test]
fn a_coarser_precision_takes_fewer_events_and_each_is_met() {
    let all = [(0.01, found(&["--precision=1%"])), (0.015, found(&[])), (0.03, found(&["--precision=3%"]))];
    for (precision, [ceiling, half_width, _]) in all {
        assert!(half_width <= precision * ceiling && (ceiling - 162.3).abs() <= 1.5 * half_width, "{all:?}");
    }
    assert!(all.windows(2).all(|pair| pair[1].1[2] < 0.8 * pair[0].1[2]), "{all:?}");
}

#[test]
fn explain_prints_only_what_matters_including_the_default_duration_of_a_task() {
    let scenario = HUB.replace("workload.task.solve", "#").replace("10 ms", "120 ms");
    let sandbox = Sandbox::with(scenario);
    let output = sandbox.ceiling(&["explain", "scenario.toml", "--quiet", "--out=out"]);
    for key in ["workload.task.solve", "workload.result.cpu", "coordination.hub.cores"] {
        assert!(output.stdout.contains(key), "{}", output.stdout);
    }
    assert!(!output.stdout.contains("transport."), "{}", output.stdout);

    let rows = String::from_utf8_lossy(&sandbox.contents("out")["sensitivity.csv"]).into_owned();
    let elasticities = |key: &str| -> Vec<f64> {
        let own = rows.lines().filter(|row| row.contains(key));
        own.map(|row| row.split(',').nth(9).unwrap().parse().unwrap()).collect()
    };
    for (key, exact) in [("workload.task.solve", 0.97), ("transport.latency", 0.0)] {
        let found = elasticities(key);
        assert!(found.len() == 2 && found.iter().all(|one| (one - exact).abs() < 0.2), "{rows}");
    }
}

#[test]
fn only_the_flag_for_the_law_simulates_counts_far_beyond_the_ceiling() {
    let [plain, with_law] = [&[][..], &["--law"]].map(found);
    assert_eq!(plain[..2], with_law[..2]);
    assert!(plain[2] < 0.8 * with_law[2], "{plain:?} and {with_law:?}");

    let sandbox = Sandbox::with(HUB);
    for (flag, has_law) in [("--verbose", false), ("--law", true)] {
        let output =
            sandbox.ceiling(&["find", "scenario.toml", "--quiet", "--format=json", "--out=out", flag]);
        let json: serde_json::Value = serde_json::from_str(&output.stdout).unwrap();
        assert_eq!(json["ceilings"][0]["alpha"].is_number(), has_law, "{json}");
        assert!(sandbox.contents("out").contains_key("throughput_law.svg"));
    }
}

#[test]
fn a_plan_without_sizing_has_the_same_verdict_and_neither_designs_nor_changes() {
    let second = "{ name = 'two', coordination.hub.cores = 2 }]";
    let sandbox = Sandbox::with(
        HUB.replace("cores = 1 }]", &format!("cores = 1 }}, {second}")).replace("10 min", "2 min"),
    );
    let [whole, brief] = [&[][..], &["--no-sizing"]].map(|flags| {
        let output = sandbox.ceiling(
            &[&["plan", "scenario.toml", "--users=200", "--quiet", "--format=json"], flags].concat(),
        );
        serde_json::from_str::<serde_json::Value>(&output.stdout).unwrap()
    });
    assert_eq!((&brief["verdict"], &brief["ceiling"]), (&"no".into(), &whole["ceiling"]));
    assert_eq!(brief["answer"], whole["answer"]);
    assert!(brief.to_string().contains("No change was tried"), "{brief}");
    assert!(
        whole["sizing"].is_object() && brief["sizing"].is_null() && brief["changes"] == serde_json::json!([])
    );
}

/// Three reviewers at 90 % finish 10.8 reviews an hour, of which each agent brings a quarter.
#[test]
fn a_slow_load_gets_runs_whose_queue_does_not_hide_its_work() {
    let template = super::repo_path("scenarios/templates/merge_queue.toml");
    let output = Sandbox::with("").ceiling(&["find", template.to_str().unwrap(), "--quiet", "--format=json"]);
    let answer = &serde_json::from_str::<serde_json::Value>(&output.stdout).unwrap()["answers"][0];
    let [ceiling, half_width] = ["ceiling", "half_width"].map(|name| answer[name].as_f64().unwrap());
    assert!((ceiling - 43.2).abs() <= half_width, "{answer}");
}

/// The 95th of 100 tasks must start in the second round.
#[test]
fn the_agents_for_a_burst_are_the_fewest_that_suffice() {
    let sandbox = Sandbox::with(
        "agents = [100]\nworkload.arrivals.bursts = { count = 100, every = '2 min' }\nworkload.task.solve = '10 s'",
    );
    let output = sandbox.ceiling(&["find", "scenario.toml", "--quiet", "--require=p95 latency < 25 s"]);
    assert!(output.stdout.contains("needs 48 agents"), "{}", output.stdout);
}

/// The fallback serves 0.52 requests/s for 15 of 40 minutes, so 1 % are abandoned at about 0.535 /s.
#[test]
fn a_search_keeps_the_written_duration_to_which_a_limit_on_failures_refers() {
    let sandbox = Sandbox::with(
        r#"duration = "40 min"
workload.arrivals.poisson.rate = "1 /s"
body = [{ name = "a", do = [{ loop = [{ call = "llm", input = 1000, output = 200, time = "2 s" }], count = 4 }] }]
model = [{ name = "llm", fallback = "small" }, { name = "small", tokens_per_minute = 150_000, retry.max_attempts = 2 }]
fault = [{ of = "model llm", at = "10 min", duration = "15 min" }]
"#,
    );
    let required = ["--require=abandoned <= 1 %", "--require=mean latency < 1 h"];
    let command =
        [&["find", "scenario.toml", "--quiet", "--format=json", "--precision=3%"][..], &required].concat();
    let json: serde_json::Value = serde_json::from_str(&sandbox.ceiling(&command).stdout).unwrap();
    let ceiling = json["answers"][0]["ceiling"].as_f64();
    assert!(ceiling.is_some_and(|rate_hz| (0.5..0.56).contains(&rate_hz)), "{ceiling:?}");
}
