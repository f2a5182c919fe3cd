//! Tests the sizing of all designs, and of several knobs, against the utilization law.

use serde_json::{Value, json};

use super::Sandbox;

/// 10 tasks per second keep 2.9 cores busy with results, and 1.9 with writes. At 80 %, that takes 4 and 3.
const SCENARIO: &str = r#"
agents = [100]
replicates = 2
duration = "150 s"
warm_up = "40 s"
ceiling = { precision = "10 %", events_max = 100000, agents_max = 200 }
workload.task.solve = { lognormal = { mean = "9.5 s", cv = 0.3 } }
workload.result = { cpu = "290 ms", database_cpu = "190 ms" }

[[topology]]
name = "hub"
coordination.hub.cores = 1
database.cores = 1
"#;

const PEERS: &str = "[[topology]]\nname = 'peers'\ncoordination.peer = {}\n";

fn planned(more: &str, options: &[&str]) -> Value {
    let command = [&["plan", "scenario.toml", "--quiet", "--format", "json"], options].concat();
    let output = Sandbox::with(format!("{SCENARIO}{more}")).ceiling(&command);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

fn sizing(more: &str, options: &[&str]) -> Value {
    planned(more, options)["sizing"].take()
}

fn recommended_in_any_order(sizing: &Value) -> Vec<&str> {
    let mut names: Vec<&str> =
        sizing["recommended"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
    names.sort_unstable();
    names
}

#[track_caller]
fn assert_says(text: &Value, part: &str) {
    assert!(text.as_str().is_some_and(|text| text.contains(part)), "{text}");
}

#[test]
fn every_design_gets_the_cores_of_the_utilization_law() {
    let plan = planned(PEERS, &["--core-price", "30"]);
    let designs = &plan["sizing"]["designs"];
    assert_eq!(
        designs[0]["cores_by_use"],
        json!({ "coordinators": 4.0, "stores": 0.0, "databases": 3.0, "agents": 1.0 })
    );
    assert_eq!(
        designs[1]["cores_by_use"],
        json!({ "coordinators": 0.0, "stores": 0.0, "databases": 3.0, "agents": 4.0 })
    );
    assert_eq!(designs[1]["recovers"], "yes");
    assert_eq!([&designs[0]["monthly_cost"], &designs[1]["monthly_cost"]], [240.0, 210.0]);
    // (2.9 + 1.9) ÷ 80 %, in both
    for design in designs.as_array().unwrap() {
        assert!((design["needed_cpu_cores"].as_f64().unwrap() - 6.0).abs() < 0.3, "{design}");
    }
    assert_says(&plan["sizing"]["recommendation"], "so only rounding makes their whole cores differ");
    assert_eq!(recommended_in_any_order(&plan["sizing"]), ["hub", "peers"]);
    assert_eq!(plan["verdict"], "no");
}

#[test]
fn a_single_topology_is_not_sized() {
    let plan = planned("", &[]);
    assert_eq!((&plan["topology"], plan.get("sizing")), (&json!("hub"), None));
}

#[test]
fn the_written_sizes_do_not_decide() {
    let sizing = sizing("[[topology]]\nname = 'large'\ncoordination.hub.cores = 64\n", &[]);
    assert_eq!(sizing["recommended"], json!(["hub", "large"]));
    assert_says(&sizing["recommendation"], "tie: each needs 6.0 cores");
}

#[test]
fn a_quota_is_reported_and_saves_no_cores() {
    let sizing = sizing(PEERS, &["--set", "provider.concurrency=20"]);
    // 95 calls at once ÷ 80 %
    let needed = sizing["designs"][0]["quotas"][0]["needed"].as_f64().unwrap();
    assert!((119.0..=130.0).contains(&needed), "{needed}");
    assert_eq!(sizing["designs"][0]["cores"], 8.0);
}

#[test]
fn a_design_that_no_size_saves_says_why() {
    let sizing =
        sizing(&format!("transport.latency = '4 s'\n{PEERS}"), &["--require", "mean latency < 13 s"]);
    assert_eq!(sizing["designs"][0]["verdict"], "no");
    assert_says(&sizing["designs"][0]["reason"], "mean latency < 13 s");
    assert_eq!(sizing["recommended"], json!(["peers"]));
}

#[test]
fn a_slow_design_is_not_cheaper_and_comes_last_in_a_tie() {
    let sizing = sizing(&format!("transport.latency = '4 s'\n{PEERS}"), &[]);
    assert!(sizing["designs"][0]["cores"].as_f64() < sizing["designs"][1]["cores"].as_f64());
    assert_eq!(sizing["recommended"], json!(["peers", "hub"]));
    for part in ["However, `hub` has a p95 latency of", "completes only"] {
        assert_says(&sizing["recommendation"], part);
    }
}

#[test]
fn the_cpu_decides_from_one_core_on_and_a_small_lead_is_called_close() {
    // Each 80 ms less saves a core: 10 /s × 80 ms ÷ 80 %.
    let cases =
        [("230 ms", &["hub", "peers"][..], true), ("185 ms", &["peers"], true), ("90 ms", &["peers"], false)];
    for (cpu, names, is_close) in cases {
        let result = format!("result = {{ cpu = '{cpu}', database_cpu = '190 ms' }}\n");
        let sizing = sizing(&format!("{PEERS}{result}"), &["--core-price=30"]);
        assert_eq!(recommended_in_any_order(&sizing), names, "{cpu}");
        assert_eq!(sizing["is_close"], is_close, "{cpu}");
    }
}

const PRICES: [&str; 2] = [
    "--set=workload.tokens={ input = 2000, output.lognormal = { mean = 300, cv = 1 } }",
    "--set=workload.prices={ input_per_million = 3, output_per_million = 15 }",
];

#[test]
fn the_noise_of_equal_model_costs_does_not_outweigh_the_cores() {
    let result = "result = { cpu = '500 ms', database_cpu = '190 ms' }\n";
    for seed in ["--seed=1", "--seed=2", "--seed=3"] {
        let sizing = sizing(&format!("{PEERS}{result}"), &[&PRICES[..], &["--core-price=30", seed]].concat());
        assert_eq!(sizing["recommended"], json!(["hub"]), "{}", sizing["recommendation"]);
    }
}

/// Routing pays its model 1.4 to 2.1 % more, which is about 1,000 a month. It needs one whole core less, for 30.
#[test]
fn paired_runs_settle_model_costs_that_are_close() {
    let sandbox = Sandbox::with(
        r#"agents = [30]
        duration = "30 min"
        warm_up = "10 min"
        ceiling.precision = "10 %"
        knowledge = { time_to_live = "5 min", hit = "return" }
        topology = [
          { name = "routing", coordination.hub = {}, learning.outcome_routing = { route = "topic", mode = "pull" } },
          { name = "cache", coordination.hub = {}, learning.shared_store = {} },
        ]
        [workload]
        arrivals.poisson.rate = "3 /s"
        queries.preset = "support_desk"
        tokens = { input = 2000, output = 300 }
        prices = { input_per_million = 3, output_per_million = 15 }
        result.cpu = "40 ms""#,
    );
    let output = sandbox.ceiling(&["plan", "scenario.toml", "--core-price=30", "--quiet", "--format=json"]);
    let sizing = &serde_json::from_str::<Value>(&output.stdout).unwrap()["sizing"];
    assert_eq!(sizing["recommended"], json!(["cache"]));
    let [routing, cache] = [0, 1].map(|index| sizing["designs"][index]["monthly_cost"].as_f64().unwrap());
    assert!((700.0..1_400.0).contains(&(routing - cache)), "{routing} {cache}");
}

/// 4 /s × 20.1 s ÷ 80 % = 101 agents, although the queues of random peers take hours to fill.
#[test]
fn queues_that_only_fill_raise_no_size_and_the_design_in_use_has_the_size_of_the_fix() {
    let load = [
        "--agents=40",
        "--set=workload.arrivals.poisson.rate=4/s",
        "--set=workload.task.solve={ lognormal = { mean = '20 s', cv = 1 } }",
        "--set=workload.result={ cpu = '50 ms', database_cpu = '50 ms' }",
        "--set=duration=20min",
        "--set=warm_up=4min",
    ];
    let plan = planned(PEERS, &load);
    let [hub, peers] = [0, 1].map(|index| &plan["sizing"]["designs"][index]);
    assert!((100.0..=106.0).contains(&peers["sizes"][0]["needed"].as_f64().unwrap()), "{peers}");
    assert_eq!(peers["is_least"], true);
    let count = hub["sizes"][0]["needed"].as_f64().unwrap();
    assert!((101.0..=110.0).contains(&count), "{hub}");
    assert_eq!(plan["changes"][0]["settings"], json!([format!("agents={count}")]));
}

/// The hub is 77 % busy at the target, so only the margin of a trial needs a second core.
#[test]
fn a_limit_that_the_target_does_not_exceed_is_not_raised() {
    let load = [
        "--agents=20",
        "--set=workload.arrivals.poisson.rate=10/s",
        "--set=workload.result={ cpu = '77 ms', database_cpu = '1 ms' }",
        "--set=replicates=10",
        "--set=duration=20min",
    ];
    let settings = planned("", &load)["changes"][0]["settings"].take();
    assert_eq!(settings.as_array().unwrap().len(), 1, "{settings}");
    assert_says(&settings[0], "agents=");
}

#[test]
fn a_range_can_reverse_the_choice() {
    let with_range = |to: &str| {
        let range = format!("[[range]]\nkey = 'topology[1].result.cpu'\nfrom = '100 ms'\nto = '{to}'\n");
        let other = "[[topology]]\nname = 'other'\ncoordination.hub = {}\nresult = { cpu = '120 ms', database_cpu = '190 ms' }\n";
        sizing(&format!("{other}{range}"), &[])["holds_within_ranges"].take()
    };
    assert_eq!([with_range("140 ms"), with_range("600 ms")], [true, false]);
}

#[test]
fn two_knobs_rise_together() {
    let knobs = ["--knob=topology.coordination.hub.cores=1..8@30", "--knob=topology.database.cores=1..8@60"];
    let output =
        Sandbox::with(SCENARIO).ceiling(&[&["find", "scenario.toml", "--quiet"], &knobs[..]].concat());
    let text = output.stdout.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("= 4 (currently 1) together with topology.database.cores = 3 (currently 1), at an added cost of 210"), "{text}");
}

#[test]
fn a_search_stops_when_the_whole_number_of_agents_is_settled() {
    // The work fills 1.2 agents.
    let sandbox = Sandbox::with(
        "agents = [4]\nduration = '1 h'\nwarm_up = '5 min'\nworkload.arrivals.poisson.rate = '72 /h'\n\
         workload.task.solve = '60 s'\ntopology = [{ name = 'workers', coordination.independent = {} }]\n",
    );
    let found = |options: &[&str]| {
        let command = [&["find", "scenario.toml", "--quiet", "--format", "json"], options].concat();
        serde_json::from_str::<Value>(&sandbox.ceiling(&command).stdout).unwrap()
    };
    assert_says(&found(&[])["ceilings"][0]["answer"], "needs 2 agents.");
    assert_eq!(found(&[])["ceilings"][0]["replicates"], 10.0);
    assert!(found(&["--precision", "3%"])["ceilings"][0]["replicates"].as_f64() > Some(10.0));
}

/// The agents that each design needs for 10 Erlangs.
fn agents_for_a_rate(options: &[&str]) -> Vec<f64> {
    let load = [
        "--agents=12",
        "--set=workload.arrivals.poisson.rate=2/s",
        "--set=workload.task.solve={ exponential.mean = '5 s' }",
        "--set=duration=10min",
    ];
    let sizing = sizing(PEERS, &[&load, options].concat());
    [0, 1].map(|index| sizing["designs"][index]["sizes"][0]["needed"].as_f64().unwrap()).to_vec()
}

#[test]
fn agents_that_wait_for_their_hub_must_still_keep_up() {
    // A task holds its agent for 5 s + 2.4 s.
    let count = agents_for_a_rate(&["--set=workload.result={ cpu = '1 s', database_cpu = '1.4 s' }"])[0];
    assert!((15.0..=19.0).contains(&count), "{count}");
}

#[test]
fn a_latency_can_need_several_times_the_mean_demand() {
    // Each peer is an M/M/1 queue: 5 s ÷ (1 − 10 ÷ 35) = 7 s.
    let count = agents_for_a_rate(&[
        "--set=workload.result={ cpu = '1 ms', database_cpu = '1 ms' }",
        "--require=mean latency <= 7 s",
    ])[1];
    assert!((34.0..=39.0).contains(&count), "{count}");
}
