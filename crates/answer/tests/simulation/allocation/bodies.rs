//! Checks the allocations and the memory of agents that loop and start subagents.

use super::{LATE_ALLOCATION_COUNT_MAX, late_allocations, loaded, measure_heap, run_of};

/// An agent loop with a prompt cache, under a quota that rejects no call.
const LOOPING: &str = r#"
    agents = [200]
    duration = "1000 s"
    topology = [{ name = "only", coordination.hub.result = "1 us" }]
    model = [{ name = "large", tokens_per_minute = 100_000_000_000, cache = {} }]

    [[body]]
    name = "agent"
    prompt = 1500
    do = [
        { mean = 4, max = 24, loop = [
            { call = "large", output = { exponential = { mean = 100 } } },
            { tool = "search", time = { exponential = { mean = "1 s" } }, result = 500 },
        ] },
        { call = "large", output = 300 },
    ]
"#;

const HELPER: &str = r#"
    [[body]]
    name = "helper"
    prompt = 500
    do = [{ call = "large", output = { exponential = { mean = 100 } } }]
"#;

fn assert_allocates_nothing_late(text: &str, overrides: &[&str], late_count_max: u64) {
    let (late_count, event_count) = late_allocations(loaded(text, overrides), overrides);
    assert!(late_count <= late_count_max, "{overrides:?}: {late_count} in {event_count}");
}

#[test]
fn loops_do_not_allocate_after_warm_up() {
    let variants: [&[&str]; 4] = [
        &[],
        &["session.turns=5", "body.agent.continues_session=true"],
        &["model.large.tokens_per_minute=3000000", "model.large.client=openai_sdk"],
        &["workload.arrivals.poisson.rate=12 /s", "admission={ max_in_progress = 150, queue_capacity = 20 }"],
    ];
    for variant in variants {
        assert_allocates_nothing_late(LOOPING, variant, LATE_ALLOCATION_COUNT_MAX);
    }
}

/// All parents start their subagents together at first, so the pools reach their full size early. The search for a
/// deadlock at the end of a run allocates for the up to 150 subagents that run then, so two runs differ by some of
/// those. The longer run starts more than 10,000 additional subagents.
#[test]
fn subagents_do_not_allocate_after_warm_up() {
    for actions in [
        "{ spawn = 'helper', count = 3 }",
        "{ spawn = 'helper', count = 3, in_process = true }",
        "{ spawn = 'helper', count = 3, background = true }, { call = 'large' }, { join = true }",
    ] {
        let actions = format!("body.agent.do=[{{ call = 'large', output = 100 }}, {actions}]");
        assert_allocates_nothing_late(
            &format!("{LOOPING}{HELPER}"),
            &[&actions, "admission.max_in_progress=50"],
            150,
        );
    }
}

/// Peak heap usage per agent.
fn bytes_per_looping_agent(agent_count: i64) -> i64 {
    let scenario = loaded(LOOPING, &[&format!("agents=[{agent_count}]"), "duration=20 s", "drain=0 s"]);
    let (summary, _, bytes_max) = measure_heap(|| run_of(&scenario));
    assert!(summary.counts.completed > 0);
    println!("{} bytes per agent", bytes_max / agent_count);
    bytes_max / agent_count
}

/// Fewer agents share the fixed memory of a run, so this is stricter than a test with 100,000.
#[test]
fn a_looping_agent_needs_less_than_2_kib() {
    assert!(bytes_per_looping_agent(12_500) < 2_048);
}
