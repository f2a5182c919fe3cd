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
