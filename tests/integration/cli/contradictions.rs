//! Tests that no sum, estimate or next limit contradicts the runs, and that a load far above the ceiling gets its ceiling.

use serde_json::Value;

use super::Sandbox;

/// A request makes one call of 5 s that costs 0.006. So 10 slots at 80 % support 1.6 requests/s.
const SERVICE: &str = r#"
body = [{ name = "agent", do = [{ call = "llm", input = 1000, output = 200, time = "5 s" }] }]
[[model]]
name = "llm"
concurrency = 10
prices_per_million = { input = 3, output = 15 }
"#;

/// Users who pause for 20 s. The first 40 keep the slots of [`SERVICE`] at 80 %.
const USERS: &str = "workload.arrivals.closed.think.exponential.mean = '20 s'";

fn document(command: &str, scenario: &str) -> Value {
    let output = Sandbox::with(scenario).ceiling(&[command, "scenario.toml", "--quiet", "--format", "json"]);
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

fn answer(scenario: &str) -> Value {
    document("run", scenario)["answers"][0].clone()
}

/// The text of `command`, on one line.
fn text(command: &str, scenario: &str) -> String {
    let output = Sandbox::with(scenario).ceiling(&[command, "scenario.toml"]);
    output.stdout.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn note<'a>(answer: &'a Value, kind: &str) -> &'a Value {
    let mut notes = answer["notes"].as_array().unwrap().iter();
    notes.find(|note| note["kind"] == kind).unwrap_or_else(|| panic!("no {kind} in {answer}"))
}

#[track_caller]
fn assert_near(value: &Value, exact: f64, ratio: f64) {
    assert!(value.as_f64().is_some_and(|own| (own / exact - 1.0).abs() <= ratio), "{value} is not {exact}");
}

#[test]
fn a_route_that_shifts_its_calls_keeps_each_model_within_its_slots() {
    let answer = answer(
        r#"
workload.arrivals.poisson.rate = "2.2 /s"
model = [{ name = "small", concurrency = 5 }, { name = "big", concurrency = 10 }]
route = [{ name = "pool", models = ["small", "big"], balancing = "least_busy" }]
body = [{ name = "agent", do = [{ call = "pool", time = "5 s" }] }]
ceiling.requirements = ["p95 latency <= 20 s"]
"#,
    );
    let capacities_hz = answer["demands"].as_array().unwrap().iter().map(|one| one["capacity_hz"].as_f64());
    assert_eq!(capacities_hz.filter(|hz| *hz >= Some(2.2)).count(), 2, "{answer}");
}

/// The peak has twice the file's rate, so 40 slots at 80 % allow 3.2 requests/s in the file.
#[test]
fn with_phases_a_next_limit_has_the_unit_of_the_files_rate() {
    let load = "workload.arrivals.poisson.rate = '1 /s'\n\
                workload.phase = [{ duration = '30 min', load = 0.2 }, { duration = '10 min', load = 2 }]";
    let answer = answer(&format!("{load}{}", SERVICE.replace("= 10\n", "= 40\n")));
    assert_near(&answer["next_limits"][0]["throughput_hz"], 3.2, 0.1);
}

/// A user sends a request every 25 s, so the ceiling is 40 users. By latency alone it would be above 50.
#[test]
fn a_load_far_above_the_ceiling_gets_its_ceiling_and_its_cost() {
    let goals = "ceiling.requirements = ['p95 latency <= 30 s', 'peak utilization <= 80 %']";
    let closed = "agents = [1000]\nworkload.arrivals.closed.think.exponential.mean = '20 s'";
    for (load, ceiling) in [(closed, 40.0), ("workload.arrivals.poisson.rate = '40 /s'", 1.6)] {
        let answer = answer(&format!("{load}\n{goals}{SERVICE}"));
        assert_eq!(answer["verdict"], "no");
        assert_near(&answer["ceiling"], ceiling, 0.06);
        assert_near(&note(&answer, "cost")["values"]["cost_per_request"], 0.006, 0.02);
    }
}

/// Saturated slots serve 2 requests/s, so by Little's law N users wait N ÷ 2 − 20 s. That is 30 s for 100 users.
#[test]
fn users_far_above_a_latency_goal_get_their_ceiling() {
    let answer = answer(&format!(
        "agents = [1000]\n{USERS}\nceiling.requirements = ['mean latency <= 30 s']{SERVICE}"
    ));
    assert_near(&answer["ceiling"], 100.0, 0.06);
    assert_eq!(answer["bottleneck"]["queue"], "model llm (calls)");
}

#[test]
fn a_fixed_rate_that_no_agents_support_gets_its_ceiling_in_run_and_find() {
    let scenario = format!("agents = [100]\nworkload.arrivals.poisson.rate = '8 /s'{SERVICE}");
    for command in ["run", "find"] {
        let text = text(command, &scenario);
        let (_, rest) = text.split_once("It supports ").unwrap_or_else(|| panic!("{text}"));
        assert_near(&rest.split(' ').next().unwrap().parse().unwrap(), 1.6, 0.05);
        assert_eq!(text.matches("Bottleneck:").count(), 1, "{text}");
    }
}

#[test]
fn a_goal_below_the_work_itself_is_named_at_any_load() {
    let open = "workload.arrivals.poisson.rate = '8 /s'";
    for load in [open.to_owned(), format!("agents = [100]\n{open}"), format!("agents = [1000]\n{USERS}")] {
        for command in ["run", "find"] {
            let text =
                text(command, &format!("{load}\nceiling.requirements = ['p95 latency <= 2 s']{SERVICE}"));
            assert!(text.contains("even the lightest violates \"p95 latency <= 2 s\""), "{text}");
        }
    }
}

/// Ten users send 0.4 requests/s, and forty send 1.6.
#[test]
fn too_little_throughput_does_not_hide_the_ceiling_above_it() {
    let answer =
        answer(&format!("agents = [10]\n{USERS}\nceiling.requirements = ['throughput >= 1 /s']{SERVICE}"));
    assert_eq!(answer["verdict"], "no");
    assert_near(&answer["ceiling"], 40.0, 0.06);
}

/// The agents form an M/M/N queue at 67 %: it takes 18 s with 2 of them. From 11 upward, the 10 slots make it M/M/10.
#[test]
fn a_ceiling_is_found_if_only_medium_teams_hold() {
    let service = SERVICE.replace("\"5 s\"", "{ exponential.mean = '10 s' }");
    for count in [2, 400] {
        let load = format!("agents = [{count}]\nworkload.arrivals.poisson.rate_per_agent = '4 /min'");
        let answer = answer(&format!("{load}\nceiling.requirements = ['mean latency <= 11 s']{service}"));
        assert_near(&answer["ceiling"], 10.9, 0.06);
        assert_eq!(answer["bottleneck_at_ceiling"]["queue"], "model llm (calls)");
    }
}

/// The cache entry expires between rare requests. Four slots at 80 % support 1.6 requests/s.
#[test]
fn a_ceiling_is_found_if_light_loads_cost_too_much() {
    let scenario = r#"
workload.arrivals.poisson.rate = "1 /s"
body = [{ name = "agent", prompt = 10, shared_prompt = 5000, do = [{ call = "llm", output = 10, time = "2 s" }] }]
ceiling.requirements = ["cost per request <= 0.0025"]
[[model]]
name = "llm"
concurrency = 4
cache.lifetime = "3 s"
prices_per_million = { input = 3, output = 15, cache_read = 0.3, cache_write = 3 }
"#;
    assert_near(&document("find", scenario)["answers"][0]["ceiling"], 1.6, 0.03);
    let text = text("find", scenario);
    assert!(text.contains("too few: cost per request of"), "{text}");
}

#[test]
fn an_overload_in_which_all_calls_time_out_has_its_bottleneck_and_its_cost() {
    let service = SERVICE
        .replace("concurrency", "timeout = '12 s'\nretry = { max_attempts = 3, wait = '1 s' }\nconcurrency");
    let answer = answer(&format!("workload.arrivals.poisson.rate = '100 /s'{service}"));
    assert_eq!(answer["bottleneck"]["queue"], "model llm (calls)");
    assert!(answer["ceiling"].as_f64().is_some_and(|hz| (1.0..1.65).contains(&hz)), "{answer}");
    assert_near(&note(&answer, "cost")["values"]["cost_per_request"], 0.006, 0.02);
}

/// By Erlang's loss formula, an offered load of 40 needs 53 places to lose at most 1 %.
#[test]
fn a_fix_for_rejections_has_the_replicates_of_a_run() {
    let load =
        "workload.arrivals.poisson.rate = '8 /s'\nadmission = { max_in_progress = 10, queue_capacity = 0 }";
    let text = text("run", &format!("{load}{SERVICE}"));
    let (_, rest) = text.split_once("admission.max_in_progress=").unwrap_or_else(|| panic!("{text}"));
    assert_near(&rest.split(' ').next().unwrap().parse().unwrap(), 55.0, 0.04);
}

/// The quota fills at 27 users, but the fallback takes the rest, and only the database ends the growth.
#[test]
fn a_limit_that_a_search_has_passed_is_no_next_limit() {
    let answer = answer(
        r#"
agents = [10]
replicates = 3
duration = "7 min"
warm_up = "2 min"
workload = { task.solve = "2 s", result = { cpu = "1 ms", database_cpu = "180 ms" }, arrivals.closed.think = "2 s" }
topology = [{ name = "app", coordination.hub = {}, database.cores = 1.5 }]
model = [{ name = "main", requests_per_minute = 380, fallback = "spare" }, { name = "spare" }]
ceiling = { events_max = 300000, requirements = ["p95 latency <= 10 s"] }
"#,
    );
    assert_eq!(answer["verdict"], "yes");
    assert!(!answer["next_limits"].to_string().contains("model main"), "{answer}");
}

/// By Erlang's loss formula, 10 places reject 53.8 % of an offered load of 20.
#[test]
fn a_plan_does_not_bill_rejected_requests() {
    let load = "workload.arrivals.poisson.rate = '4 /s'\nadmission = { max_in_progress = 10, queue_capacity = 0 }\n\
                ceiling.requirements = ['p95 latency <= 20 s', 'rejected <= 60 %']";
    let plan = document("plan", &format!("{load}{SERVICE}"));
    assert_near(&plan["at_target"]["cost_per_day"], 4.0 * 0.462 * 0.006 * 86_400.0, 0.03);
}

#[test]
fn a_plan_says_that_its_rates_are_those_of_the_peak() {
    let load = "workload.arrivals.poisson.rate = '0.5 /s'\n\
                workload.phase = [{ duration = '30 min', load = 1 }, { duration = '10 min', load = 2 }]";
    let text = text("plan", &format!("{load}{SERVICE}"));
    assert!(text.contains("today's 1.00 requests/s") && text.contains("peak phase, which has 2 ×"), "{text}");
}

/// Each host has 20 agents, and is 76 % utilized by their own results. Only the messages of the others add to that.
#[test]
fn a_ceiling_is_not_extrapolated_over_hosts_that_come_with_the_agents() {
    let answer = answer(
        r#"
agents = [20, 200]
replicates = 1
duration = "200 s"
warm_up = "100 s"
hosts = { agents_each = 20, cores = 2 }
agent = { handle = "0.45 ms", send = "0 s" }
workload = { task.solve = "1 s", arrivals.closed.think = "8.24 s", result.cpu = "760 ms", problems.new = "100 %" }
topology = [{ name = "mesh", coordination.independent = {}, learning.broadcast = {} }]
"#,
    );
    assert_eq!(answer["verdict"], "yes");
    assert!(answer["ceiling"].as_f64().is_none_or(|count| count >= 80.0), "{answer}");
}

#[test]
fn posts_at_a_fixed_rate_have_no_estimate_of_a_higher_one() {
    let answer = answer(
        r#"
agents = [5]
workload = { arrivals.poisson.rate = "0.5 /s", result.cpu = "500 ms" }
topology = [{ name = "hub", coordination.hub.cores = 1 }]
body = [
  { name = "ask", do = [{ call = "provider", time = "0.2 s" }, { post = "reply", to = "all" }] },
  { name = "reply", do = [{ call = "provider", time = "0.2 s" }] },
]
"#,
    );
    assert!(answer["estimated_ceiling"].is_null(), "{answer}");
    assert_near(&answer["throughput_hz"], 0.5, 0.1);
}

/// The quota allows 120,000 ÷ 1,200 ÷ 60 s = 1.67 requests/s, and the search stays below 98 % of that.
#[test]
fn a_rate_above_a_quota_gets_its_ceiling_and_its_cost_with_a_latency_goal() {
    let service = SERVICE.replace("concurrency = 10", "tokens_per_minute = 120000");
    let goal = "workload.arrivals.poisson.rate = '2 /s'\nceiling.requirements = ['p95 latency <= 15 s']";
    for command in ["run", "find"] {
        let answer = &document(command, &format!("{goal}{service}"))["answers"][0];
        assert_near(&answer["ceiling"], 1.6, 0.04);
        assert_near(&note(answer, "cost")["values"]["cost_per_request"], 0.006, 0.02);
        assert!(!text(command, &format!("{goal}{service}")).contains("too short"));
    }
}

#[test]
fn a_lower_rate_has_the_unit_of_the_stated_one() {
    let text = text("run", &format!("workload.arrivals.poisson.rate = '240 /min'{SERVICE}"));
    assert!(text.contains("does not support 4.00 requests/s"), "{text}");
    let (_, rest) = text.split_once("It supports ").unwrap_or_else(|| panic!("{text}"));
    assert_near(&rest.split(' ').next().unwrap().parse().unwrap(), 1.6, 0.05);
    assert!(!text.contains("requests/min"), "{text}");
}

/// Two attempts that each fail in one of five cases lose 4 % at any load.
#[test]
fn failures_that_no_load_avoids_have_no_bottleneck_and_no_next_limit() {
    let service = SERVICE.replace("concurrency", "failures = '20 %'\nretry.max_attempts = 2\nconcurrency");
    let loads = [
        "workload.arrivals.poisson.rate = '1 /s'",
        "workload.arrivals.poisson.rate = '100 /s'",
        "agents = [9]\nworkload.arrivals.poisson.rate = '1 /s'",
    ];
    for load in loads.map(str::to_owned).into_iter().chain([format!("agents = [20]\n{USERS}")]) {
        for command in ["run", "find"] {
            let scenario = format!("{load}{service}");
            let text = text(command, &scenario);
            assert!(text.contains("even the lightest violates \"abandoned <= 1 %\""), "{text}");
            assert!(text.contains("(`model.llm.failures`)") && !text.contains("Next"), "{text}");
            let answer = &document(command, &scenario)["answers"][0];
            assert_eq!(answer.get("bottleneck_at_ceiling"), Some(&Value::Null));
        }
    }
}

/// Each agent gets 9 tasks of 10 s in a minute.
#[test]
fn a_run_says_that_no_count_works_if_each_agent_overloads_itself() {
    let scenario =
        "agents = [10]\nworkload = { task.solve = '10 s', arrivals.poisson.rate_per_agent = '9 /min' }";
    let text = text("run", scenario);
    assert!(text.contains("even the lightest violates \"peak utilization <= 80 %\""), "{text}");
}

/// Reuse spares more work in a larger team, which `find` supports up to about 130 agents.
#[test]
fn a_run_does_not_rule_out_a_larger_team_that_holds() {
    let scenario = r#"
agents = [3]
duration = "20 min"
warm_up = "5 min"
workload = { task.solve = "10 s", arrivals.poisson.rate_per_agent = "9 /min", problems.count = 3000 }
topology = [{ name = "hub", coordination.hub.cores = 1, learning.hub_memory = {} }]
"#;
    assert_eq!(answer(&scenario.replace("[3]", "[100]"))["verdict"], "yes");
    let text = text("run", scenario);
    assert!(text.contains("does not support 3 agents") && !text.contains("No load"), "{text}");
}

#[test]
fn why_blames_the_work_itself_and_no_overload_if_no_load_meets_a_goal() {
    for load in [
        format!("agents = [200]\n{USERS}"),
        "agents = [8]\nworkload.arrivals.poisson.rate = '1 /s'".to_owned(),
    ] {
        let scenario = format!("{load}\nceiling.requirements = ['p95 latency <= 2 s']{SERVICE}");
        for command in ["run", "find", "plan"] {
            let text = text(command, &scenario);
            assert!(text.contains("spend 5 s on their own work") && !text.contains("Next"), "{text}");
        }
    }
}

#[test]
fn a_floor_beyond_the_other_requirements_is_not_called_impossible_by_itself() {
    let scenario =
        format!("agents = [48]\n{USERS}\nceiling.requirements = ['throughput >= 1.8 /s']{SERVICE}");
    for command in ["find", "plan"] {
        let text = text(command, &scenario);
        assert!(
            text.contains("even the heaviest within the others violates") && !text.contains("below"),
            "{text}"
        );
    }
}

/// Requests occupy 1.1 /s × 5 s = 5.5 agents, so 80 % needs 7.
#[test]
fn the_cost_of_a_need_is_that_of_enough_agents() {
    let text = text("find", &format!("agents = [30]\nworkload.arrivals.poisson.rate = '1.1 /s'{SERVICE}"));
    assert!(text.contains("needs 7 agents") && text.contains("Cost With 7 agents"), "{text}");
}

/// The load changes only with every eighth agent.
#[test]
fn the_interval_of_a_ceiling_spans_a_client() {
    let load = "agents = [100]\nworkload.arrivals.closed = { think = '20 s', agents_per_client = 8 }";
    let answer = &document("find", &format!("{load}{SERVICE}"))["answers"][0];
    assert!(answer["half_width"].as_f64().unwrap() >= 4.0, "{answer}");
    assert_near(&answer["ceiling"], 8.0 * 40.5, 0.025);
}

/// By the machine repairman model, 17 users keep 4 slots at 80.1 %.
#[test]
fn an_undecided_count_is_not_called_supported() {
    let service = SERVICE.replace("= 10\n", "= 4\n").replace("\"5 s\"", "{ exponential.mean = '5 s' }");
    let text = text("run", &format!("agents = [17]\n{USERS}{service}"));
    assert!(text.contains("undecided for 17 users") && !text.contains("supports 17 users"), "{text}");
}

/// The slow half of the agents limits a fixed assignment. Without that gap, the slots would soon be the limit.
#[test]
fn a_cure_is_proposed_although_the_next_limit_lies_within_the_gap() {
    let scenario = r#"
agents = [60]
workload = { task.solve = "5 s", arrivals.poisson.rate = "290 /min" }
topology = [{ name = "app", coordination.independent = {}, assignment = "round_robin" }]
agent_class = [{ share = 1, speed = 0.6 }, { share = 1, speed = 1.5 }]
provider.concurrency = 48
"#;
    for command in ["run", "find", "plan"] {
        let text = text(command, scenario);
        assert!(text.contains("Fix --set topology.assignment=any_idle"), "{command}: {text}");
    }
}

/// The 20 agents allow 20 × 80 % ÷ 5 s = 3.2 requests/s, and the hub 8.
#[test]
fn the_stated_agents_are_the_next_limit_of_a_lower_rate() {
    let load = "agents = [20]\nworkload = { arrivals.poisson.rate = '1.9 /s', result.cpu = '100 ms' }\n\
                topology = [{ name = 'app', coordination.hub.cores = 1 }]";
    for command in ["run", "find"] {
        let next = &document(command, &format!("{load}{SERVICE}"))["answers"][0]["next_limits"][0];
        assert_eq!([&next["queue"], &next["grounds"]], ["agents", "lower_bound"]);
        assert!((2.5..=3.3).contains(&next["throughput_hz"].as_f64().unwrap()), "{next}");
    }
}

/// One attempt in seven fails, and occupies its slot as long as any other.
#[test]
fn why_names_retries_that_are_less_than_a_gap() {
    let service = SERVICE.replace("concurrency", "failures = '14 %'\nretry.max_attempts = 6\nconcurrency");
    let text = text("find", &format!("workload.arrivals.poisson.rate = '1 /s'{service}"));
    assert!(text.contains("14 % of the use of model llm (calls) goes to calls to `llm` that fail"), "{text}");
}

/// The database never exceeds 4.6 /s × 1 s ÷ 5 = 92 %. The agents that wait for it reach 98 %.
#[test]
fn a_bottleneck_does_not_get_the_utilization_of_the_agents_that_wait_for_it() {
    let scenario = r#"
agents = [30]
workload.arrivals.poisson.rate = "4.6 /s"
resource = [{ name = "db", units = 5 }]
model = [{ name = "llm" }]
ceiling.requirements = ["p95 latency <= 10 min"]
body = [{ name = "agent", do = [{ call = "llm", time = { exponential.mean = "4 s" } }, { tool = "query", time = "1 s", holds = ["db"] }] }]
"#;
    let text = text("find", scenario);
    assert!(text.contains("Limited by \"peak utilization < 98 %\". Bottleneck: db."), "{text}");
}

/// Saturated slots serve 2 requests/s, however many users wait.
#[test]
fn the_throughput_at_a_ceiling_stays_within_the_capacity() {
    let scenario =
        format!("agents = [10]\n{USERS}\nceiling.requirements = ['mean latency <= 30 s']{SERVICE}");
    for command in ["run", "find"] {
        assert_near(&document(command, &scenario)["answers"][0]["throughput_hz"], 2.0, 0.003);
    }
}

/// A job uses 1,200 tokens in 5 s, so N agents use 14,400 N per minute. The deadline needs 5 agents, and the quota allows 11.
#[test]
fn a_stated_utilization_applies_to_a_backlog_but_not_to_its_agents() {
    let service = SERVICE.replace("concurrency = 10", "tokens_per_minute = 200000");
    let scenario = |count: u32, metric: &str| {
        format!(
            "agents = [{count}]\nworkload.backlog = {{ jobs = 1000, deadline = '20 min' }}\n\
             ceiling.requirements = ['{metric} <= 80 %']{service}"
        )
    };
    for metric in ["provider_tokens_ratio", "peak utilization"] {
        let verdicts = [4, 8, 13].map(|count| answer(&scenario(count, metric))["verdict"].clone());
        assert_eq!(verdicts, ["no", "yes", "no"], "{metric}");
        let text = text("find", &scenario(13, metric));
        assert!(text.contains("needs 5 agents") && text.contains("13 agents are too many"), "{text}");
        assert!(!text.contains("still met"), "{text}");
    }
    let text = text("find", &scenario(13, "provider_tokens_ratio"));
    assert!(
        text.contains("more than 11.") && text.contains("again. Bottleneck: model llm (tokens) (80 %"),
        "{text}"
    );
}

/// The quota allows 200,000 ÷ 1,200 × 80 % = 133 requests/min, which 55.6 users send.
#[test]
fn a_plan_for_a_million_users_of_a_quota_has_its_ceiling_without_simulating_them() {
    let service = SERVICE.replace("concurrency = 10", "tokens_per_minute = 200000");
    let sandbox = Sandbox::with(format!("agents = [10]\n{USERS}{service}"));
    let output = sandbox.ceiling(&["plan", "scenario.toml", "--users", "1000000", "--format", "json"]);
    let plan: Value = serde_json::from_str(&output.stdout).unwrap();
    assert_eq!(plan["verdict"], "no");
    assert_near(&plan["ceiling"]["value"], 55.6, 0.03);
    assert_eq!(plan["at_target"].get("p95_s"), Some(&Value::Null), "{}", plan["at_target"]);
}

/// Two agents can overwrite each other's updates, however idle they are.
#[test]
fn no_wait_is_blamed_for_a_ceiling_that_lost_updates_set() {
    let scenario = r#"
agents = [10]
workload = { task = { solve = "10 s", updates = "flight" }, arrivals.poisson.rate_per_agent = "0.03 /s" }
record = [{ name = "flight", count = 10 }]
"#;
    for command in ["run", "find"] {
        let text = text(command, scenario);
        assert!(text.contains("supports 1 agent,") && !text.contains("because"), "{text}");
    }
}
