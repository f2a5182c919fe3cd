//! Tests that answers name every queue, and what the ledger projects: rates, next limits and needs.

use ceiling_testing::{first_or_all, sized, two_forms};
use serde_json::Value;

use super::{NO_SEARCH, Sandbox, repo_path};

const WORKERS: &str = r#"
agents = [100, 400]
replicates = 2
duration = "400 s"
warm_up = "40 s"
workload.task.solve = { exponential = { mean = "4 s" } }
workload.result = { cpu = "20 ms", database_cpu = "40 ms" }
topology = [{ name = "workers", coordination.hub.cores = 1 }]
"#;

fn output(scenario: &str, command: &[&str], settings: &[&str]) -> String {
    let settings: Vec<&str> = settings.iter().flat_map(|setting| ["--set", setting]).collect();
    let arguments = [command, &["scenario.toml", "--quiet"], &settings].concat();
    Sandbox::with(scenario).ceiling(&arguments).data().replace("\n    ", " ")
}

fn answer(scenario: &str, command: &str, settings: &[&str]) -> Value {
    let document: Value =
        serde_json::from_str(&output(scenario, &[command, "--format", "json"], settings)).unwrap();
    document["answers"][0].clone()
}

fn metric(scenario: &str, name: &str) -> f64 {
    let summary = output(scenario, &[&["run", "--format", "csv"][..], &NO_SEARCH].concat(), &[]);
    let row = summary.lines().map(|line| line.split(',').collect::<Vec<_>>()).find(|row| row[3] == name);
    row.unwrap_or_else(|| panic!("{summary}"))[5].parse().unwrap()
}

#[track_caller]
fn assert_near(value: impl Into<Value>, expected: f64, ratio: f64) {
    let value = value.into();
    assert!((value.as_f64().unwrap() / expected - 1.0).abs() <= ratio, "{value} is not {expected}");
}

#[track_caller]
fn assert_says(text: &str, part: &str) {
    assert!(text.contains(part), "{text}");
}

#[test]
fn an_answer_has_its_rate_its_causes_and_what_an_unlimited_database_needs() {
    two_forms!();
    for command in first_or_all(["run", "find"]) {
        let answer = answer(WORKERS, command, &[]);
        assert_near(answer["throughput_hz"].clone(), 0.8 / 0.0202, 0.03);
        assert_eq!(answer["unlimited"][0]["resource"], "database");
        assert_near(answer["unlimited"][0]["cores"].clone(), 0.8 / 0.0202 * 0.04, 0.03);
        assert_eq!(answer["cpu_fractions"][0]["key"], "workload.result.cpu");
        assert_near(answer["cpu_fractions"][0]["ratio"].clone(), 0.99, 0.01);
    }
    assert_says(
        &output(WORKERS, &["run"], &[]),
        "The database has no limit, and needs 1.6 cores at the supported load.",
    );
}

#[cfg(feature = "traces")]
#[test]
fn a_plan_has_the_needs_of_its_target_and_can_raise_the_cores_of_a_database() {
    two_forms!();
    let plan = |settings: &[&str]| {
        let arguments = [&["plan", "scenario.toml", "--agents", "150", "--quiet"], settings].concat();
        Sandbox::with(WORKERS).ceiling(&arguments).stdout.clone()
    };
    if sized(false, true) {
        assert_says(&plan(&[]), "needs 1.5 cores at the target");
    }
    let limited = plan(&["--set", "topology.database.cores=1"]);
    assert_says(&limited, "database.cores=2");
    assert_says(&limited.replace("\n    ", " "), "The next limit, hub CPU, comes at about");
}

#[test]
fn the_next_limit_is_the_ceiling_once_the_first_is_lifted() {
    let database = "topology.database.cores=4";
    let next = answer(WORKERS, "find", &[database])["next_limits"][0].clone();
    let lifted = answer(WORKERS, "find", &[database, "topology.coordination.hub.cores=8"]);
    assert_eq!(next["queue"], "database CPU");
    assert_eq!(lifted["bottleneck"]["queue"], "database CPU");
    assert_near(next["throughput_hz"].clone(), lifted["throughput_hz"].as_f64().unwrap(), 0.03);
    assert_near(next["agents"].clone(), lifted["ceiling"].as_f64().unwrap(), 0.05);
}

#[test]
fn runs_that_collapse_beyond_the_ceiling_enter_no_projection() {
    let scenario = r#"
        agents = [20]
        duration = "7 min"
        warm_up = "2 min"
        workload.result.cpu = "63 ms"
        workload.task.solve = { exponential = { mean = "2 s" } }
        workload.arrivals.poisson.rate_per_agent = "11 /min"
        hosts = { count = 1, cores = 2 }
        agent.step_cpu = "250 ms"
        ceiling = { precision = "5 %", agents_max = 500, requirements = ["p95 task latency <= 9 s"] }

        [[topology]]
        name = "app"
        coordination.hub = { discipline = "processor_sharing", submit = "42 ms", per_waiting = "1.1 ms", dispatch = "separate", cores = 1 }
    "#;
    for seed in ["seed=1", "seed=2", "seed=3", "seed=4"] {
        let answer = answer(scenario, "find", &[seed]);
        assert_near(answer["capacity"].clone(), 2.0 / 0.25 / (11.0 / 60.0), 0.03);
        assert_eq!(answer["bottleneck"]["queue"], "host CPU");
        // The hub takes 42 + 63 ms for a task, and a little for those that wait.
        assert_eq!(answer["next_limits"][0]["queue"], "hub CPU", "{answer}");
        assert_near(answer["next_limits"][0]["throughput_hz"].clone(), 1.0 / 0.105, 0.05);
    }
}

/// Reuse spares ever more calls up to about 20 tasks per second. Then answers come too late to be reused, and the provider saturates.
#[test]
fn a_lower_bound_of_the_next_limit_does_not_count_on_more_reuse() {
    let scenario = r#"
        agents = [20]
        replicates = 3
        duration = "7 min"
        warm_up = "2 min"
        workload.task.solve.lognormal = { mean = "3 s", cv = 0.5 }
        workload.problems = { count = 300, families = 300 }
        workload.arrivals.poisson.rate_per_agent = "8 /min"
        provider = { concurrency = 21, failures = "10 %", retry = { max_attempts = 4, wait = "1 s" } }
        hosts = { count = 1, cores = 2 }
        agent.step_cpu = "300 ms"
        topology = [{ name = "app", coordination.work_queue = {}, learning.shared_store = {}, memory = 0 }]
        ceiling = { precision = "5 %", agents_max = 500 }

        [knowledge]
        time_to_live = "60 s"
        hit = "return"
        threshold = 0.85
        changes = "6 /h"
        embedding = { time = "30 ms", price_per_million = 1 }
        invalidate_after = "1 s"
    "#;
    let next = answer(scenario, "find", &["ceiling.events_max=2000000"])["next_limits"][0].clone();
    let lifted = answer(scenario, "find", &["hosts.cores=64"]);
    assert_eq!(next["grounds"], "lower_bound");
    assert!(
        next["throughput_hz"].as_f64().unwrap() <= lifted["throughput_hz"].as_f64().unwrap(),
        "{next} {lifted}"
    );
}

/// The load needs 1.5 times the pool, and a quarter of the agents. The outage keeps the pool below 90 % utilization.
#[test]
fn agents_that_wait_for_a_pool_are_not_the_bottleneck() {
    let scenario = r#"
        agents = [80]
        replicates = 3
        duration = "7 min"
        warm_up = "2 min"
        workload.task = { updates = "module", holds = ["sandbox"] }
        workload.result.cpu = "480 ms"
        workload.arrivals.poisson.rate_per_agent = "1.8 /min"
        topology = [{ name = "app", coordination.hub.cores = 1 }]
        record = [{ name = "module", count = 400, retry = { wait = "980 ms", max_delay = "9.8 s", jitter = "50 %" } }]
        resource = [{ name = "sandbox", units = 15 }]
        fault = [{ at = "220 s", of = "hub", duration = "30 s", keeps_work = false }]
    "#;
    assert_eq!(answer(scenario, "run", &[])["bottleneck"]["queue"], "sandbox");
}

#[test]
fn faster_agents_do_not_rank_lower_for_reaching_the_same_limit_sooner() {
    let both = "topology=[{ name = 'near', coordination.hub.cores = 1 }, { name = 'far', coordination.hub.cores = 1, transport.latency = '1 s' }]";
    assert_says(&output(WORKERS, &["run"], &[both]), "completes about as many tasks as");
}

/// With n clients, each of four equal queues has a utilization of n ÷ (n + 3).
#[test]
fn clients_that_wait_only_for_a_divided_database_saturate_it_slowly() {
    two_forms!();
    let scenario = r#"
        agents = [8, 14]
        replicates = 3
        duration = "3000 s"
        warm_up = "40 s"
        ceiling.precision = "4 %"
        workload.task.solve = "10 ms"
        workload.result = { cpu = "1 ms", database_cpu = { exponential = { mean = "1 s" } } }
        topology = [{ name = "divided", coordination.hub = {}, database = { cores = 1, count = 4 } }]
    "#;
    for command in first_or_all(["run", "find"]) {
        let answer = answer(scenario, command, &[]);
        assert_near(answer["ceiling"].clone(), 12.0, 0.1);
        assert_near(answer["throughput_hz"].clone(), 3.2, 0.04);
    }
    let plan: Value =
        serde_json::from_str(&output(scenario, &["plan", "--agents", "8", "--format", "json"], &[])).unwrap();
    assert_near(plan["limits"][0]["utilization_at_target"].clone(), 8.0 / 11.0, 0.04);
}

#[test]
fn a_database_that_the_hosts_cannot_run_leaves_the_verdict_open() {
    let settings =
        ["agents=[50]", "hosts={ cores = 2, runs = 'everything' }", "workload.result.database_cpu=1s"];
    assert_says(
        &output(WORKERS, &["run"], &settings),
        "undecided for 50 agents: the database needs more cores",
    );
}

#[test]
fn an_answer_names_the_outage_of_a_database_of_either_durability() {
    for durability in ["sync", "async"] {
        let database = format!("topology.database={{ cores = 4, durability = '{durability}' }}");
        let settings = ["agents=[20]", &database, "fault=[{ of = 'database', at = '100 s' }]"];
        let text = output(WORKERS, &["run"], &settings);
        assert_says(&text, "database is down from 100 s onward");
        assert!(!text.contains("  Next  "), "{text}");
    }
}

#[test]
fn an_answer_names_the_features_that_ignore_each_other() {
    let kinds = "workload.kind=[{ name = 'batch', share = 1 }, { name = 'chat', share = 1, priority = 9 }]";
    let text = |settings: &[&str]| {
        output(WORKERS, &[&["run"][..], &NO_SEARCH].concat(), &[&["agents=[10]"], settings].concat())
    };
    assert_says(
        &text(&[kinds, "provider.requests_per_minute=5000"]),
        "A model or a resource ignores `priority` when it rejects work",
    );
    assert!(!text(&[kinds, "provider.concurrency=50"]).contains("ignore"));
    let body = "body=[{ name = 'agent', do = [{ call = 'provider', time = '1 s' }] }]";
    assert_says(
        &text(&[body, "workload.task={}", "workload.result.preset=langgraph"]),
        "Your own `cpu` is spent once for each step",
    );
}

#[test]
fn an_ordered_record_is_the_bottleneck() {
    let scenario = r#"
        agents = [40]
        duration = "20 min"
        warm_up = "2 min"
        workload = { arrivals.closed.think = "2 s", task = { solve = "0.5 s", updates = "board" } }
        record = [{ name = "board", count = 1 }]
        topology = [{ name = "log", coordination.event_spine.orders_records = true }]
    "#;
    let answer = answer(scenario, "find", &[]);
    assert_eq!(answer["bottleneck"]["queue"], "record (board)");
    assert_near(answer["ceiling"].clone(), 4.0, 0.1);
    // The record is also held while its result is saved: 0.8 × 3 s ÷ 1 s.
    let saved = ["workload.result={ cpu = '0 s', database_cpu = '0.5 s' }", "topology.database.cores=64"];
    assert_near(self::answer(scenario, "find", &saved)["ceiling"].clone(), 2.4, 0.1);
}

#[test]
fn a_kafka_partition_feeds_one_consumer() {
    two_forms!();
    let scenario = r#"
        agents = [10]
        replicates = 2
        duration = "3 h"
        warm_up = "5 min"
        workload = { arrivals.poisson.rate = "1 /s", task.solve = "2 s" }
        topology = [{ name = "bus", coordination.event_spine = { profile = "kafka", partitions = 4 } }]
    "#;
    let bottleneck = |settings: &[&str]| answer(scenario, "run", settings)["bottleneck"].clone();
    let even = bottleneck(&[]);
    assert_eq!(even["queue"], "consumers (one per partition)");
    assert_near(even["utilization"].clone(), 0.5, 0.03);
    if sized(false, true) {
        // One of five consumers has two of the six partitions.
        let uneven = bottleneck(&["agents=[5]", "topology.coordination.event_spine.partitions=6"]);
        assert_near(uneven["utilization"].clone(), 2.0 * 2.0 / 6.0, 0.03);
        assert_near(bottleneck(&["topology.assignment=any_idle"])["utilization"].clone(), 0.2, 0.03);
        // Each partition is an M/D/1 queue at 50 %.
        assert_near(metric(scenario, "task_latency_s_mean"), 3.0, 0.05);
        // A fifth client neither adds to what four consumers complete, nor takes from it.
        for count in ["[4]", "[5]"] {
            let closed =
                scenario.replace("[10]", count).replace("poisson.rate = \"1 /s\"", "closed.think = '0 s'");
            assert_near(metric(&closed, "throughput_hz"), 2.0, 0.01);
            let plan = Sandbox::with(closed).ceiling(&["plan", "scenario.toml", "--agents", "8", "--quiet"]);
            assert_says(&plan.stdout, "Bottleneck: consumers");
        }
    }
}

/// The pool serves 15 ÷ 8 requests per second, and 2.2 arrive.
#[test]
fn work_that_waits_too_long_for_a_pool_is_abandoned() {
    let scenario = r#"
        agents = [200]
        replicates = 2
        duration = "5 h"
        warm_up = "10 min"
        workload.arrivals.poisson.rate = "2.2 /s"
        workload.task = { solve = "5 s", holds_for.pool = { exponential = { mean = "8 s" } } }
        resource = [{ name = "pool", units = 15, max_wait = "30 s" }]
        topology = [{ name = "app", coordination.independent = {}, assignment = "any_idle" }]
    "#;
    let polling = scenario.replace("units = 15", "units = 15, asks_again = '2 s'");
    assert_near(metric(scenario, "given_up_ratio"), 1.0 - 15.0 / 8.0 / 2.2, 0.1);
    assert_near(metric(&polling, "given_up_ratio"), 1.0 - 15.0 / 8.0 / 2.2, 0.15);
}

/// Four cores finish 4 ÷ 30 jobs per second, less under 1 % that crashes interrupt.
/// A conversation of n steps takes n × 20 ms + n (n − 1) ÷ 2 × 15 ms of CPU, and n × 6 s of the model.
#[test]
fn one_core_saturates_sooner_with_longer_conversations() {
    two_forms!();
    let scenario = r#"
        agents = [10]
        replicates = 3
        duration = "10 h"
        warm_up = "1 h"
        workload.arrivals.closed.think = "0 s"
        workload.task.solve = { exponential = { mean = "6 s" } }
        workload.result = { cpu = "20 ms", cpu_growth = "15 ms" }
        topology = [{ name = "hub", coordination.hub.cores = 1 }]
    "#;
    for (step_count, agent_count) in first_or_all([(10, 69.6), (40, 20.2), (160, 5.9)]) {
        let precision = sized("ceiling.precision=5 %", "ceiling.precision=1 %");
        let answer = answer(scenario, "find", &[&format!("session.turns={step_count}"), precision]);
        assert_near(answer["capacity"].clone(), agent_count, 0.15);
    }
}

#[test]
fn a_crashed_agent_frees_the_cores_of_its_host() {
    let scenario = r#"
        agents = [40]
        replicates = 2
        duration = "30 h"
        warm_up = "1 h"
        hosts.cores = 4
        fault = [{ of = "agents", mtbf = "30 min", mttr = "1 min" }]
        body = [{ name = "work", do = [{ call = "provider", time = "20 s" }, { cpu = "30 s" }] }]
        topology = [{ name = "solo", coordination.independent = {} }]
    "#;
    assert_near(metric(scenario, "throughput_hz"), 0.132, 0.015);
}

#[test]
fn posts_wait_for_the_end_of_a_network_partition() {
    let scenario = r#"
        agents = [4]
        replicates = 2
        duration = "10 h"
        warm_up = "0 s"
        workload.arrivals.poisson.rate = "120 /h"
        role = [{ name = "lead", count = 1 }, { name = "helper", share = 1 }]
        fault = [{ of = "agent 2", cut_off = true, at = "2 h", duration = "3 h" }]
        body = [
          { name = "ask", role = "lead", do = [{ call = "provider", time = "1 s" }, { post = "read", to = "helper" }] },
          { name = "read", role = "helper", do = [{ call = "provider", time = "1 s" }] },
        ]
        topology = [{ name = "room", coordination.peer = {} }]
    "#;
    assert_near(metric(scenario, "availability_ratio"), 0.7, 0.05);
}

/// The one reviewer is reserved while its result and its next instruction cross the network, but works only 10 ms of that.
#[test]
fn an_agent_that_is_reserved_for_its_hand_offs_is_the_bottleneck() {
    let settings = [
        "agents=[50, 100]",
        "role=[{ name = 'reviewer', count = 1 }, { name = 'writer', share = 1 }]",
        "workload.workflow.step=[{ name = 'a', role = 'writer' }, { name = 'b', role = 'reviewer', after = ['a'], solve = '10 ms' }]",
        "topology.transport.latency=200ms",
    ];
    assert_eq!(answer(WORKERS, "run", &settings)["bottleneck"]["queue"], "agents (reviewer)");
    // Admission control fills up in front of the reviewer, and is not the cause.
    let admitted = [&settings[..], &["admission.max_in_progress=40"]].concat();
    assert_eq!(answer(WORKERS, "run", &admitted)["bottleneck"]["queue"], "agents (reviewer)");
}

/// An agent works for 2 s, and is then reserved for 3.7 s while the supervisor reads its result. So 12 agents complete 2.1 tasks/s.
#[test]
fn agents_that_a_supervisor_holds_up_do_not_support_more_single_tasks_than_they_complete() {
    let scenario = r#"
        agents = [12]
        workload.task.solve = "2 s"
        topology = [{ name = "app", coordination.hub = { cores = 40, supervisor.output_tokens = 50 } }]
    "#;
    let at = |rate| answer(scenario, "run", &[&format!("workload.arrivals.poisson.rate={rate} /s")]);
    assert_eq!(at("1")["verdict"], "yes");
    let overloaded = at("2.2");
    assert_eq!(overloaded["verdict"], "no");
    assert_eq!(overloaded["bottleneck"]["queue"], "agents");
}

/// The one reviewer pauses after each job, although others wait.
#[test]
fn a_plateau_without_a_saturated_resource_has_no_known_cause() {
    let settings = [
        "agents=[50, 100]",
        "role=[{ name = 'reviewer', count = 1 }, { name = 'writer', share = 1 }]",
        "workload.workflow.step=[{ name = 'a', role = 'writer' }, { name = 'b', role = 'reviewer', after = ['a'], solve = '10 ms' }]",
        "topology=[{ name = 'list', coordination.shared_list.pause = '500 ms' }]",
    ];
    assert_says(&output(WORKERS, &["run"], &settings), "the cause is unknown");
}

/// Forecasts each design of `ladder.csv` from its lightest point.
#[test]
fn a_real_database_is_forecast_from_its_lightest_point() {
    two_forms!();
    let precision = sized("5 %", "0.2 %");
    let measured = std::fs::read_to_string(repo_path("tests/data/measurements/ladder.csv")).unwrap();
    // The saturation in steps per second, and the agents at which the first utilization reached 80 %.
    let designs = [
        ("one_process", "hub CPU", 39.73, 77.77),
        ("one_database", "database CPU", 50.15, 105.1),
        ("two_databases", "host CPU", 73.4, 148.9),
    ];
    for (design, bottleneck, saturation_hz, ceiling) in first_or_all(designs) {
        let row: Vec<&str> =
            measured.lines().find(|line| line.starts_with(design)).unwrap().split(',').collect();
        let (processes, databases, quota) = (row[1], row[2], if row[3].is_empty() { "2" } else { row[3] });
        let scenario = format!(
            r#"
            agents = [100]
            agent = {{ send = "0 s", handle = "0 s" }}
            duration = "600 s"
            warm_up = "30 s"
            ceiling.precision = "{precision}"
            hosts = {{ cores = 2, runs = "everything" }}
            workload.task.solve = {{ lognormal = {{ mean = "2 s", cv = 0.5 }} }}
            workload.result = {{ cpu = "{} ms", database_cpu = "{} ms" }}
            topology = [{{ name = "real", coordination.hub.cores = {processes}, database = {{ cores = {quota}, count = {databases} }} }}]
            "#,
            row[18], row[19]
        );
        let answer = answer(&scenario, "find", &[]);
        let saturated_hz = metric(
            &scenario
                .replace("[100]", "[400]")
                .replace("ceiling.", "replicates = 1\nceiling.events_max = 1\n# "),
            "throughput_hz",
        );
        println!("{design}: {saturated_hz:.1} steps/s, {} agents", answer["ceiling"]);
        assert_eq!(answer["bottleneck"]["queue"], bottleneck);
        assert_near(saturated_hz, saturation_hz, 0.2);
        assert_near(answer["ceiling"].clone(), ceiling, 0.3);
    }
}
