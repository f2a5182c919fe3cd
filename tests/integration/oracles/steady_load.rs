//! Steady load: a ceiling for busy shares depends neither on how a run begins nor on when in it something fails.

use super::answers::{Answer, answer, assert_is_full};

/// 1 /s × 100 s ÷ 80 % are 125 agents. A run of 1,000 s from an empty swarm misses 5 % of their work, or more.
const SHORT_RUNS: &str = r#"
    agents = [200]
    duration = "1000 s"
    warm_up = "0 s"
    ceiling.agents_max = 400
    workload.arrivals.poisson.rate = "1 /s"
    topology = [{ name = "hub", coordination.hub = { result = "1 ms" } }]
"#;

/// 0.01 /s × N × 100 ms is 80 % at 800 agents.
const HUB: &str = r#"
    agents = [100]
    duration = "1 h"
    agent = { send = "0 s", handle = "0 s" }
    workload.task.solve = { exponential = { mean = "10 s" } }
    topology = [{ name = "hub", coordination.hub = { cores = 1, result = "100 ms" } }]
"#;

fn of_tasks(solve: &str, arguments: &[&str]) -> Answer {
    answer(&format!("{SHORT_RUNS}workload.task.solve = {solve}"), arguments)
}

fn with_fault(keys: &str) -> Answer {
    answer(&format!("{HUB}workload.arrivals.poisson.rate_per_agent = '0.01 /s'\nfault = [{{ {keys} }}]"), &[])
}

#[test]
fn runs_that_are_short_for_their_tasks_are_lengthened() {
    for solve in ["'100 s'", "{ lognormal = { mean = '100 s', cv = 2 } }"] {
        let answer = of_tasks(solve, &[]);
        assert_is_full(&answer, "agents", 125.0);
        assert!(!answer.sentence.contains("short"), "{}", answer.sentence);
    }
}

#[test]
fn runs_that_must_keep_their_length_are_told_to_be_short() {
    let limits = ["--limit", "busiest resource <= 80 %", "--limit", "mean task latency < 1 h"];
    let sentence = of_tasks("'100 s'", &limits).sentence;
    assert!(sentence.contains("utilization may be off by 5."), "{sentence}");
}

/// Each agent is an M/M/1 queue, which takes a hundred tasks to fill.
#[test]
fn queues_of_single_agents_have_time_to_fill() {
    let text = SHORT_RUNS.replace(r#"hub = { result = "1 ms" }"#, "peer = {}");
    let answer =
        answer(&format!("{text}workload.task.solve = {{ exponential = {{ mean = '100 s' }} }}"), &[]);
    assert_is_full(&answer, "agents", 125.0);
}

#[test]
fn a_fault_that_never_ends_counts_from_the_start() {
    for end in ["", ", lasts = '10 h'"] {
        assert_is_full(&with_fault(&format!("of = 'hub', at = '30 min', speed = 0.5{end}")), "hub", 400.0);
    }
}

#[test]
fn a_brief_outage_is_left_out_and_told() {
    let answer = with_fault("of = 'hub', at = '57 min', lasts = '5 min'");
    assert_is_full(&answer, "hub", 800.0);
    assert!(answer.sentence.contains("Brief faults are left out"), "{}", answer.sentence);
}

/// A cycle takes 100 s + 10 s, and 0.3 s at the hub. The scenario's own run would end in the middle of the third wave.
#[test]
fn clients_that_begin_in_step_are_measured_when_they_have_spread() {
    let answer =
        answer(&format!("{HUB}workload.arrivals.closed.think = '100 s'"), &["--set", "duration=330 s"]);
    let error = (answer.found - 0.8 * 110.3 / 0.1).abs();
    assert!(error <= 2.0 * answer.half_width && answer.half_width < 9.0, "{}", answer.sentence);
}

#[test]
fn time_in_which_the_hub_is_down_is_no_capacity() {
    assert_is_full(&with_fault("of = 'hub', mtbf = '18 s', mttr = '2 s', keeps_work = true"), "hub", 720.0);
}

/// 4 /s × 10 s ÷ 80 % are 50 agents that work.
#[test]
fn agents_that_have_failed_are_no_capacity() {
    let work =
        "workload.arrivals.poisson.rate = '4 /s'\nfault = [{ of = 'agents', share = '50 %', at = '30 min' }]";
    assert_is_full(&answer(&format!("{HUB}{work}"), &["--agents-max", "300"]), "agents", 100.0);
}

/// 12 /s × 80 % × 30 s are 288 agents, and some more whose calls are refused. All begin at once, and twelve get in at a time.
#[test]
fn callers_that_are_refused_in_waves_do_not_hide_the_provider() {
    let provider = "provider = { requests_per_minute = 720, burst_requests = 12, \
        retry = { wait = '30 s', factor = 1, jitter = 0, heeds_retry_after = false } }";
    let text =
        format!("warm_up = '20 min'\n{}{provider}", HUB.replace("10 s", "30 s").replace("100 ms", "1 ms"));
    assert_is_full(&answer(&text, &[]), "provider (requests)", 288.0);
}
