//! Tests the sentences around a ceiling on scenarios whose right numbers are known. Each file in `tests/data/sentences` says
//! what is special about it.

use std::fs;
use std::ops::RangeInclusive;

use ceiling_testing::in_repository;
use serde_json::Value;

use super::Sandbox;

fn sandbox(name: &str) -> Sandbox {
    Sandbox::with(fs::read_to_string(in_repository(&format!("tests/data/sentences/{name}.toml"))).unwrap())
}

fn json(name: &str, command: &[&str]) -> Value {
    let output =
        sandbox(name).ceiling(&[command, &["scenario.toml", "--quiet", "--format", "json"]].concat());
    serde_json::from_str(&output.stdout).unwrap_or_else(|_| panic!("{}", output.stderr))
}

fn found(name: &str) -> Value {
    json(name, &["find"])["answers"][0].take()
}

/// The short answer on one line.
fn brief(name: &str, command: &str) -> String {
    let text = sandbox(name).narrow(&[command, "scenario.toml", "--quiet"]).stdout;
    text.split("\n\n").next().unwrap().split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_within(value: &Value, range: RangeInclusive<f64>) {
    assert!(value.as_f64().is_some_and(|value| range.contains(&value)), "{value} is outside {range:?}");
}

/// A ceiling without a limit on utilization is the lower end of an interval of ± 1.5 % that contains 98 % of the `capacity`.
fn below_saturation(capacity: f64) -> RangeInclusive<f64> {
    (1.0 - 2.0 * 0.015) * 0.98 * capacity..=0.98 * capacity
}

#[track_caller]
fn assert_says(text: &str, part: &str) {
    assert!(text.contains(part), "{text}");
}

#[test]
fn two_harmless_ranges_together_reveal_a_third_limit() {
    // The database allows 0.8 × 1.2 ÷ 0.14 s = 6.9 tasks per second, each of 10 s.
    let range = &found("two_ranges")["range"];
    assert_within(&range["ceiling"][0], 65.0..=75.0);
    assert_eq!(range["inputs"].as_array().unwrap().len(), 2);
}

#[test]
fn a_range_of_the_hub_keeps_that_of_a_presets_database() {
    let ends = &found("own_cpu_range")["range"]["ceiling"];
    assert_within(&ends[0], 115.0..=145.0);
    assert_within(&ends[1], 500.0..=620.0);
}

#[test]
fn the_best_value_between_the_ends_of_a_range_is_found() {
    // A lifetime of 45 s gives 190 agents.
    assert_within(&found("best_lifetime_inside")["range"]["ceiling"][1], 180.0..=250.0);
}

#[test]
fn the_default_duration_of_a_task_is_named() {
    assert_says(&brief("default_task_time", "find"), "default of `workload.task.solve` (mean 9.75 s)");
}

#[test]
fn the_default_time_of_a_stores_query_is_named() {
    assert_says(&brief("default_query_time", "find"), "`topology.learning.shared_store.query` (800 ");
}

#[test]
fn a_next_limit_is_simulated_without_the_bottleneck() {
    // 12 sandboxes × 80 % ÷ 10 s is 0.96 tasks per second. A search with 64 cores for the hub finds 58.5.
    for (name, range) in [("pool_held_while_queued", 0.9..=1.02), ("quota_behind_cache", 54.0..=63.0)] {
        let next = &found(name)["next_limits"][0];
        assert_within(&next["throughput_hz"], range);
        assert_eq!(next["grounds"], "simulated");
    }
}

#[test]
fn run_calls_its_next_limit_an_estimate_or_a_bound() {
    assert_says(&brief("quota_behind_cache", "run"), "or more (a lower bound).");
    let text = brief("two_ranges", "run");
    assert!(text.contains("Next Database CPU") && text.contains("agents (an estimate)."), "{text}");
}

#[test]
fn the_next_limit_is_not_what_the_answer_sizes() {
    let limits = |command: &[&str]| {
        let output = json("sized_by_latency", command);
        let all = output["answers"][0]["next_limits"].as_array().unwrap().iter();
        all.map(|one| one["queue"].as_str().unwrap().to_owned()).collect::<Vec<_>>()
    };
    let cases = [
        (&["run"][..], "agents"),
        (&["find"], "agents"),
        (&["find", "--knob", "provider.concurrency=10..60"], "provider (calls)"),
    ];
    for (command, sized) in cases {
        let limits = limits(command);
        assert!(!limits.is_empty() && !limits.iter().any(|one| one == sized), "{command:?}: {limits:?}");
    }
    // Over the rate, the agents are the bottleneck, and so no next limit.
    assert_eq!(limits(&["find", "--over", "workload.arrivals.rate"])[0], "provider (calls)");
}

#[test]
fn a_capacity_follows_a_demand_that_rises_and_clients_that_slow_down() {
    // N agents need N² × 100 µs in each second.
    assert_within(&found("scan_saturates")["capacity"], 97.0..=103.0);
    assert_within(&found("admission_hides_the_load")["capacity"], 23.0..=27.0);
    let plan = json("slower_under_load", &["plan", "--users", "30"]);
    assert_within(&plan["capacity"]["value"], 35.0..=50.0);
    assert_within(&plan["limits"][0]["utilization_at_target"], 0.7..=0.8);
}

#[test]
fn a_capacity_stays_within_what_all_shards_can_do() {
    // Four shards handle 8 results per second, which 66.7 agents send.
    let answer = found("uneven_shards");
    assert_within(&answer["capacity"], answer["ceiling"].as_f64().unwrap()..=66.7);
    assert!(!brief("uneven_shards", "find").contains("saturates"));
}

#[test]
fn the_fullest_shard_has_the_allowed_utilization_at_the_ceiling_of_a_run() {
    let answer = json("uneven_shards", &["run"])["answers"][0].take();
    assert_says(answer["bottleneck_at_ceiling"]["queue"].as_str().unwrap(), "shard");
    let count = answer["ceiling"].as_f64().unwrap().round().to_string();
    let plain = json("uneven_shards", &["run", "--agents", &count, "--replicates", "20"]);
    let utilization = &plain["cells"][0]["metrics"]["hub_cpu_ratio"];
    let [ceiling, half_width] = ["ceiling", "half_width"].map(|key| answer[key].as_f64().unwrap());
    let margin = 0.8 * half_width / ceiling + utilization["half_width"].as_f64().unwrap();
    assert_within(&utilization["mean"], 0.8 - margin..=0.8 + margin);
}

#[test]
fn a_capacity_allows_for_work_that_no_task_causes() {
    // The heartbeats take 30 % of the core, and each task 10 ms.
    let output = json("constant_heartbeats", &["find", "--over", "workload.arrivals.rate"]);
    assert_within(&output["answers"][0]["capacity"], 66.0..=73.0);
}

#[test]
fn a_search_looks_above_a_team_that_is_too_small_for_a_crash() {
    let text = brief("one_dead_agent_small_team", "find");
    assert!(text.starts_with("app: supports 2") && !text.contains("cause is unknown"), "{text}");
    assert_says(&text, "A smaller team can fail.");
}

#[test]
fn a_stall_that_fills_each_agent_sets_no_ceiling() {
    // 20 slots × 80 % ÷ 6 s ÷ 3 /min
    assert_within(&found("stall_sets_ceiling")["ceiling"], 50.5..=56.0);
}

#[test]
fn run_supports_no_count_beyond_a_peak() {
    let text = brief("past_the_peak", "run");
    assert!(text.starts_with("agents: supports 6 users") && !text.contains("cause is unknown"), "{text}");
    assert_says(&text, "Throughput peaks near 8 users");
}

#[test]
fn a_search_goes_below_the_number_of_a_failing_agent() {
    // Two cores at 80 % handle 4 results per second, and a task takes 10.4 s.
    assert_within(&found("fault_of_a_late_agent")["ceiling"], 39.0..=45.0);
}

#[test]
fn a_capacity_may_lie_beyond_the_limit_of_the_search() {
    let output = json("scan_saturates", &["find", "--agents-max", "92"]);
    assert_within(&output["answers"][0]["capacity"], 97.0..=103.0);
}

#[test]
fn the_effect_of_a_fault_is_that_at_the_ceiling() {
    let delayed = |command| {
        let text = brief("outage_near_the_ceiling", command);
        let [_, rest] = text.split("fault delays ").collect::<Vec<_>>()[..] else { panic!("{text}") };
        rest.split(' ').find_map(|word| word.replace(',', "").parse::<f64>().ok()).unwrap()
    };
    // With the 60 agents of the scenario, it delays about 440 tasks.
    assert!(delayed("run") > 1_000.0 && delayed("find") > 1_000.0);
}

#[test]
fn a_plan_says_that_a_topology_passes_only_by_being_slower() {
    let output = sandbox("slow_network").narrow(&["plan", "scenario.toml", "--users", "45", "--verbose"]);
    assert_says(&output.stdout.split_whitespace().collect::<Vec<_>>().join(" "), "But it is slower");
}

#[test]
fn a_pool_that_deadlocks_after_a_stall_has_a_recovery_ceiling() {
    // 30 waiting tasks take one of the 30 connections each.
    assert_says(
        &brief("stall_deadlocks_pool", "run"),
        "only up to about 29 agents, because the waiting requests hold all units",
    );
}

#[test]
fn the_short_answer_keeps_the_time_until_an_outage_is_over() {
    assert_says(&brief("hub_outage", "run"), "the system is back to normal");
}

#[test]
fn a_comparison_names_its_cause_and_a_slower_design_is_no_winner() {
    let cause = "more waiting for an agent (`coordination.peer.forwards`)";
    assert_says(&brief("same_cores", "run"), cause);
    let text = brief("hand_offs", "run");
    assert_says(&text, "`peer` supports more agents than `hub` only because it is slower");
    assert_says(&text, cause);
}

#[test]
fn a_range_follows_the_pace_of_closed_loop_clients() {
    // At worst, the hub allows 4 tasks per second, each of 7 s. At best, it allows 16 and the provider 28.8 ÷ 1.8 s.
    let ends = &found("shorter_tasks_strain_the_hub")["range"]["ceiling"];
    assert_within(&ends[0], 25.0..=31.0);
    assert_within(&ends[1], 112.0..=132.0);
}

#[test]
fn a_plan_has_the_capacity_of_clients_that_slow_down() {
    assert_within(&json("slowdown_and_pool", &["plan", "--users", "48"])["capacity"]["value"], 38.0..=42.0);
}

#[test]
fn calls_that_slow_down_have_no_projected_limit() {
    // With calls of 2 s and a slowdown of 0.1, no concurrency completes 5 requests/s. The hub would reach 80 % at 16.
    let sandbox = Sandbox::with(
        r#"
agents = [20]
replicates = 2
duration = "10 min"
warm_up = "2 min"
ceiling.precision = "10 %"
workload.arrivals.closed.think.exponential.mean = "10 s"
provider = { concurrency = 40, slowdown = 0.1 }
body = [{ name = "chat", do = [{ call = "provider", time = "2 s" }] }]
topology = [{ name = "app", coordination.hub = { cores = 1, result = "50 ms" } }]
"#,
    );
    let output = sandbox.ceiling(&["find", "scenario.toml", "--quiet", "--format", "json"]);
    let answer = &serde_json::from_str::<Value>(&output.stdout).unwrap()["answers"][0];
    assert_eq!(answer["next_limits"], serde_json::json!([]), "{answer}");
    assert!(answer["ceiling"].is_number() && answer["capacity"].is_null(), "{answer}");
}

#[test]
fn cores_that_wait_for_a_lock_give_only_a_bound_and_the_lock_is_named() {
    let answers = json("serial_part", &["find", "--topology", "lock"]);
    assert_eq!(answers["answers"][0]["next_limits"][0]["grounds"], "lower_bound");
    assert_says(&brief("serial_part", "run"), "(`coordination.hub.serial`)");
}

#[test]
fn a_post_to_all_does_not_wait_for_a_crashed_agent() {
    let throughputs = |options: &[&str]| {
        let output = json("broadcast_to_a_crashed_agent", &[&["run"], options].concat());
        let cells = output["cells"].as_array().unwrap().iter();
        cells.map(|cell| cell["metrics"]["throughput_hz"]["mean"].as_f64().unwrap()).collect::<Vec<_>>()
    };
    let pairs: Vec<_> = throughputs(&[]).into_iter().zip(throughputs(&["--set", "fault=[]"])).collect();
    assert!(pairs.len() == 2 && pairs.iter().all(|(own, healthy)| *own > 0.85 * healthy), "{pairs:?}");
}

#[test]
fn agents_with_their_own_arrivals_have_no_capacity() {
    let answer = found("own_arrivals");
    assert!(answer["ceiling"].is_number() && answer["capacity"].is_null(), "{answer}");
}

#[test]
fn agents_that_only_a_stall_fills_are_no_bottleneck() {
    let answer = found("filled_by_a_stall");
    assert!(answer["bottleneck_at_ceiling"]["queue"].as_str().unwrap().starts_with("leaf"), "{answer}");
}

#[test]
fn the_capacity_of_a_slowing_provider_has_the_pace_at_the_ceiling() {
    // 63 calls of 14.6 s are 4.3 calls/s, and a client at the ceiling sends one every 15.4 s.
    assert_within(&found("slowing_provider")["capacity"], 64.0..=69.0);
}

#[test]
fn a_cpu_time_that_was_measured_by_load_is_a_projected_next_limit() {
    // With many connections, plain runs have the hub at 81 % with 2.87 tasks per second.
    let next = &found("measured_next_limit")["next_limits"][0];
    assert_within(&next["throughput_hz"], 2.5..=3.2);
    assert_eq!(next["grounds"], "projected");
}

#[test]
fn the_time_until_normal_does_not_grow_with_the_run() {
    // The takeover, and one or two tasks of 4 s.
    for duration in ["duration=1000s", "duration=3000s"] {
        let output = json("half_of_the_agents_lost", &["run", "--set", duration]);
        assert_within(&output["cells"][0]["metrics"]["normal_after_s"]["mean"], 33.0..=42.0);
    }
}

#[test]
fn a_capacity_is_no_smaller_than_a_size_that_the_search_has_seen_saturated() {
    assert_within(&found("waiting_adds_work")["capacity"], 7.0..=7.5);
}

#[test]
fn a_lock_stays_the_next_limit_if_the_confirming_runs_overshoot_it() {
    // 0.8 ÷ 250 ms
    assert_within(&found("second_lock")["next_limits"][0]["throughput_hz"], 2.9..=3.5);
}

#[test]
fn frequent_waits_for_the_remaining_agents_are_normal() {
    for duration in ["duration=1500 s", "duration=4500 s"] {
        let output = json("subagents_lost", &["run", "--set", duration]);
        // The takeover takes 30 s, and a task 5 s.
        assert_within(&output["cells"][0]["metrics"]["normal_after_s"]["mean"], 30.0..=45.0);
    }
}

#[test]
fn closed_loop_clients_complete_no_more_than_a_quota_restores() {
    let output = json("initial_allowance", &["run"]);
    // 190 ÷ 60 s
    assert_within(&output["cells"][0]["metrics"]["throughput_hz"]["mean"], 3.13..=3.2);
    assert_eq!(output["answers"][0]["verdict"], "yes");
}

#[test]
fn open_arrivals_lose_all_that_a_quota_and_its_fallback_do_not_restore() {
    let output = json("allowance_of_a_fallback", &["run"]);
    assert_within(&output["cells"][0]["metrics"]["given_up_ratio"]["mean"], 0.118..=0.132);
}

#[test]
fn models_that_take_each_others_overflow_support_the_sum_of_their_quotas() {
    let output = json("overflow_of_a_route", &["run"]);
    assert_within(&output["cells"][0]["metrics"]["given_up_ratio"]["mean"], 0.04..=0.06);
    // The ceiling has the unit of the file.
    assert_within(&found("overflow_of_a_route")["ceiling"], below_saturation(950.0));
    let tolerant = ["find", "--set", "ceiling.requirements=['abandoned <= 1 %', 'mean latency < 1 h']"];
    assert_within(&json("allowance_of_a_fallback", &tolerant)["answers"][0]["ceiling"], 6.7..=7.2);
}

#[test]
fn a_route_that_no_work_calls_takes_no_overflow() {
    let direct = "body=[{ name = 'chat', do = [{ call = 'small', time = '2 s' }] }]";
    let output = json(
        "overflow_of_a_route",
        &["run", "--set", direct, "--set", "workload.arrivals.poisson.rate=330/min"],
    );
    assert_within(&output["cells"][0]["metrics"]["offered_load_ratio"]["mean"], 1.05..=1.15);
}

#[test]
fn the_allowance_of_a_fallback_does_not_carry_a_lasting_outage() {
    assert_eq!(json("small_fallback_in_an_outage", &["run"])["answers"][0]["verdict"], "no");
    assert_within(&found("small_fallback_in_an_outage")["throughput_hz"], below_saturation(10.0));
}

#[test]
fn a_plan_raises_the_agents_with_the_count_of_a_role() {
    let text = sandbox("roles_in_a_row").ceiling(&["plan", "scenario.toml", "--scale", "2.1"]).stdout;
    assert_says(&text, "--set role.reviewer.count=5");
    assert_says(&text, "and `agents` from 17 to 18. A run confirms");
}

#[test]
fn a_tail_that_retries_cause_is_an_assumption() {
    assert_says(&brief("peak_over_a_quota", "run"), "Assumed Rejected calls are retried in no order");
    assert!(!brief("allowance_of_a_fallback", "run").contains("in no order"));
}

#[test]
fn the_bottleneck_of_a_far_higher_load_stays_a_next_limit() {
    let output = json("roles_in_a_row", &["find", "--knob", "workload.arrivals.poisson.rate=50/h..1000/h"]);
    let next = &output["answers"][0]["next_limits"][0];
    assert_eq!(next["queue"], "agents (coder)");
    assert_within(&next["throughput_hz"], 0.059..=0.065);
}

#[test]
fn the_fuller_of_two_idle_limits_is_the_bottleneck() {
    assert_eq!(json("two_idle_limits", &["run"])["answers"][0]["bottleneck"]["queue"], "model llm (calls)");
}

#[test]
fn a_verdict_on_latency_also_names_the_utilization_that_its_sum_is_about() {
    assert_says(&brief("slow_and_overfull", "run"), "\"p95 latency <= 5 s\", and model large (requests) at");
}

#[test]
fn a_price_has_an_effect_although_another_is_missing() {
    let output = sandbox("slow_and_overfull").ceiling(&["run", "scenario.toml"]);
    assert_says(&output.stdout, "no prices for `small`");
    assert!(!output.stderr.contains("no effect"), "{}", output.stderr);
}

#[test]
fn a_long_wait_after_a_calm_time_is_no_part_of_the_disturbance() {
    assert_within(
        &json("rare_long_wait", &["run"])["cells"][0]["metrics"]["normal_after_s"]["mean"],
        35.0..=65.0,
    );
}

#[test]
fn no_agent_reconnects_to_a_hub_that_never_returns() {
    let settings = [
        "duration=600 s",
        "fault=[{ of = 'hub', at = '200 s' }]",
        "topology.coordination.hub.heartbeat_interval=5 s",
    ];
    let options = settings.iter().flat_map(|setting| ["--set", setting]);
    let output = json("rare_long_wait", &["run"].into_iter().chain(options).collect::<Vec<_>>());
    let text = &output["answers"][0]["notes"].to_string();
    assert_says(text, "not back to normal");
    assert!(!text.contains("run again") && !text.contains("reconnecting"), "{text}");
}

#[test]
fn an_unfinished_search_does_not_rest_on_one_lucky_run() {
    assert_says(&brief("lucky_run", "find"), "needs between 15 and 24 agents");
}

#[test]
fn a_default_that_moves_only_the_tail_is_named() {
    assert_says(&brief("tail_of_default", "find"), "`workload.task.solve`");
}

#[test]
fn a_default_that_raises_a_need_is_named() {
    assert_says(&brief("need_with_a_cache", "find"), "`workload.task.solve`");
}

#[test]
fn slightly_faster_tasks_do_not_hide_long_delays() {
    assert_says(&brief("few_wait_long", "run"), "back to normal");
}
