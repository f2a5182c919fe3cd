//! Point-to-point polling: its latency components to the nanosecond, and its number of messages.

use ceiling_core::metrics::MetricKey;

use super::FREE;
use crate::sweep::Sweep;

/// Two steps, each at its own agent.
const PAIR: &str = r#"
    replicates = 1
    warm_up = "0 s"
    drain = "100 s"
    workload.arrivals.poisson.rate = "0.001 /s"
    [[role]]
    name = "one"
    count = 1
    [[role]]
    name = "other"
    share = 1
    [[workload.workflow.step]]
    name = "first"
    role = "one"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "last"
    role = "other"
    after = ["first"]
    solve = "3 s"
"#;

/// Runs the two steps on agents that poll each other. `head` holds further top-level keys.
fn polled(head: &str, transport: &str, settings: &str, overrides: &[&str]) -> Sweep {
    let text = format!(
        "agents = [2]\n{head}{PAIR}[[topology]]\nname = \"poll\"\n{transport}\n\
         coordination.point_to_point = {{ {settings} }}\n"
    );
    Sweep::of_text(&text, overrides)
}

const NO_WIRE: &str = "transport.latency = \"0 s\"";

/// Returns the mean of a latency metric in nanoseconds.
fn mean_ns(sweep: &Sweep, metric: MetricKey) -> i64 {
    (sweep.mean("poll", 2, metric) * 1e9).round() as i64
}

/// A duration in which exactly one workflow arrives.
const ONE: &str = "duration=700 s";

/// Returns the time from the arrival of the only workflow to its first poll. Without costs and with an instant first
/// step, the second step starts at that time.
fn first_poll_ns(interval: &str) -> i64 {
    let settings = format!("poll_interval = {interval:?}");
    let sweep = polled(FREE, NO_WIRE, &settings, &[ONE, "workload.workflow.step[0].solve=1 ns"]);
    assert_eq!(sweep.summaries().next().expect("there is a run").counts.released, 1);
    mean_ns(&sweep, MetricKey::TaskLatencyMean) - 3_000_000_000
}

/// A send costs 2 ms, handling 3 ms, a step 5 ms and each KiB 1 ms. `WIRE` adds 100 ms of network latency.
const COSTLY: &str =
    "agent = { send = \"2 ms\", handle = \"3 ms\", cpu_per_kib = \"1 ms\", step_cpu = \"5 ms\" }\n";
const WIRE: &str = "transport.latency = \"100 ms\"";
/// At each end, a message of 512 bytes adds 0.5 ms, and a poll of 64 bytes adds 0.0625 ms.
const SEND_NS: i64 = 2_500_000;
const HANDLE_NS: i64 = 3_500_000;
const POLL_SEND_NS: i64 = 2_062_500;
const POLL_HANDLE_NS: i64 = 3_062_500;
const STEP_NS: i64 = 5_000_000;
const WIRE_NS: i64 = 100_000_000;

/// Returns the poll gap, station wait, service time, network time and total latency of a workflow whose first step
/// takes `solve_ns`.
fn components_ns(interval: &str, solve_ns: i64) -> [i64; 5] {
    let solve = format!("workload.workflow.step[0].solve={solve_ns} ns");
    let sweep = polled(COSTLY, WIRE, &format!("poll_interval = {interval:?}"), &[ONE, &solve]);
    let metrics = [
        MetricKey::PollGapMean,
        MetricKey::StationWaitMean,
        MetricKey::StationServiceMean,
        MetricKey::WireMean,
        MetricKey::TaskLatencyMean,
    ];
    metrics.map(|metric| mean_ns(&sweep, metric))
}

/// Service time outside the hand-off: the client's message, the CPU work of both steps and the final message.
const OTHER_SERVICE_NS: i64 = HANDLE_NS + STEP_NS + SEND_NS + STEP_NS;
const OTHER_WIRE_NS: i64 = 2 * WIRE_NS;

#[test]
fn a_poll_sent_after_the_step_ends_counts_in_full_with_its_gap() {
    let first_ns = first_poll_ns("10 s");
    let done_ns = WIRE_NS + HANDLE_NS + 1_000_000_000 + STEP_NS;
    assert!(done_ns < first_ns, "the first poll, at {first_ns} ns, should follow the end of the step");
    let service_ns = POLL_SEND_NS + POLL_HANDLE_NS + SEND_NS + HANDLE_NS;
    let begins_ns = first_ns + service_ns + 2 * WIRE_NS;
    assert_eq!(
        components_ns("10 s", 1_000_000_000),
        [
            first_ns - done_ns,
            0,
            OTHER_SERVICE_NS + service_ns,
            OTHER_WIRE_NS + 2 * WIRE_NS,
            begins_ns + 3_000_000_000 + STEP_NS + SEND_NS + WIRE_NS,
        ]
    );
}

#[test]
fn a_poll_sent_before_the_step_ends_counts_only_from_that_end() {
    let first_ns = first_poll_ns("10 s");
    // Each case gives the time from the start of the poll to the end of the step. It then gives the time that remains
    // for sending the poll, for its network transit, and for handling it and sending the reply.
    let handling_ns = POLL_HANDLE_NS + SEND_NS;
    let cases = [
        (500_000, POLL_SEND_NS - 500_000, WIRE_NS, handling_ns),
        (POLL_SEND_NS, 0, WIRE_NS, handling_ns),
        (50_000_000, 0, WIRE_NS - (50_000_000 - POLL_SEND_NS), handling_ns),
        // The poll arrives during the CPU work of the step, so it waits until the step ends.
        (POLL_SEND_NS + WIRE_NS + 1_000_000, 0, 0, handling_ns),
    ];
    for (after_ns, sending_ns, wire_ns, handling_ns) in cases {
        let solve_ns = first_ns + after_ns - WIRE_NS - HANDLE_NS - STEP_NS;
        let remaining_ns = sending_ns + wire_ns + handling_ns + WIRE_NS + HANDLE_NS;
        let expected = [
            0,
            0,
            OTHER_SERVICE_NS + sending_ns + handling_ns + HANDLE_NS,
            OTHER_WIRE_NS + wire_ns + WIRE_NS,
            first_ns + after_ns + remaining_ns + 3_000_000_000 + STEP_NS + SEND_NS + WIRE_NS,
        ];
        assert_eq!(components_ns("10 s", solve_ns), expected, "done {after_ns} ns after the poll");
    }
}

#[test]
fn a_poll_handled_just_before_the_step_ends_gets_a_negative_reply() {
    let first_ns = first_poll_ns("10 s");
    // The poll arrives 1 ns before the CPU work of the step, which therefore queues behind the poll.
    let arrives_ns = first_ns + POLL_SEND_NS + WIRE_NS;
    let solve_ns = arrives_ns + 1 - WIRE_NS - HANDLE_NS;
    let handling_ns = POLL_HANDLE_NS + SEND_NS;
    let done_ns = arrives_ns + handling_ns + STEP_NS;
    let gap_ns = first_ns + 10_000_000_000 - done_ns;
    let [found_gap_ns, wait_ns, ..] = components_ns("10 s", solve_ns);
    assert_eq!([found_gap_ns, wait_ns], [gap_ns, handling_ns - 1]);
}

#[test]
fn the_number_of_polls_follows_from_the_interval() {
    // The first step ends after 1 s. The polls at φ + 0, 0.2, … 0.8 s fail, where φ is the timer's phase, and the sixth
    // succeeds. Each poll has a reply, and the client's message and the final message add two.
    let sweep = polled(FREE, NO_WIRE, "", &["duration=100000 s"]);
    assert_eq!(sweep.mean("poll", 2, MetricKey::Messages), 2.0 * 6.0 + 2.0);
    // With a latency of 0.25 s, the step ends at 1.25 s. The poll at φ + 1.0 s succeeds, and its reply arrives at φ +
    // 1.5 s. By then, eight polls have been sent.
    let wire = "transport.latency = \"250 ms\"";
    let sweep = polled(FREE, wire, "", &["duration=100000 s"]);
    assert_eq!(sweep.mean("poll", 2, MetricKey::Messages), 2.0 * 8.0 + 2.0);
    assert_eq!(mean_ns(&sweep, MetricKey::PollGapMean), 0);
    // With one outstanding poll at a time, polls are sent at φ + 0, 0.6 and 1.2 s.
    let sweep = polled(FREE, wire, "max_outstanding = 1", &["duration=100000 s"]);
    assert_eq!(sweep.mean("poll", 2, MetricKey::Messages), 2.0 * 3.0 + 2.0);
}

/// Three steps in a chain, each with its own role. The roles have three agents, two agents and one agent.
const CHAIN: &str = r#"
    replicates = 1
    warm_up = "0 s"
    drain = "100 s"
    workload.arrivals.poisson.rate = "0.001 /s"
    duration = "100000 s"
    [[role]]
    name = "a"
    count = 3
    [[role]]
    name = "b"
    count = 2
    [[role]]
    name = "c"
    count = 1
    [[workload.workflow.step]]
    name = "a"
    role = "a"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "b"
    role = "b"
    after = ["a"]
    solve = "2 s"
    [[workload.workflow.step]]
    name = "c"
    role = "c"
    after = ["b"]
    solve = "1 s"
"#;

#[test]
fn the_watch_setting_determines_which_agents_are_polled() {
    let messages = |watch: &str| {
        let text = format!(
            "agents = [6]\n{FREE}{CHAIN}[[topology]]\nname = \"poll\"\n{NO_WIRE}\n\
             coordination.point_to_point = {{ watch = {watch:?}, poll_interval = \"200 ms\" }}\n"
        );
        let sweep = Sweep::of_text(&text, &[]);
        (sweep.mean("poll", 6, MetricKey::Messages) - 2.0) / 2.0
    };
    // Step `b` polls 6 times until `a` is done at 1 s, and is itself done at φ + 3 s. Step `c` polls from the start: 15
    // or 16 times until then, and once more.
    let predecessor = messages("predecessor");
    assert!((6.0 + 16.0..=6.0 + 17.0).contains(&predecessor), "{predecessor}");
    // With `ancestors`, `c` also polls the agent of `a` 6 times.
    assert!((messages("ancestors") - predecessor - 6.0).abs() < 1e-9);
    // With `role`, `b` polls all three agents of the first role until one reports completion, and `c` polls both agents
    // of the second.
    let role = messages("role");
    assert!((role - (3.0 * 6.0 + 2.0 * (predecessor - 6.0))).abs() < 1e-9, "{role}");
}

#[test]
fn standing_polls_continue_without_work() {
    let text = format!(
        "agents = [6]\n{FREE}{CHAIN}[[topology]]\nname = \"poll\"\n{NO_WIRE}\n\
         coordination.point_to_point = {{ watch = \"role_standing\" }}\n"
    );
    // With constant step durations, steps would end at a fixed phase of the periodic timers.
    let random = "workload.workflow.step[1].solve={ exponential = { mean = '2 s' } }";
    let sweep = Sweep::of_text(&text, &[random]);
    // Two agents of `b` each poll three of `a`, and one agent of `c` polls two of `b`, all five times per second.
    let per_s = 5.0 * (2.0 * 3.0 + 2.0);
    let completed = sweep.mean("poll", 6, MetricKey::Throughput);
    let messages = sweep.mean("poll", 6, MetricKey::Messages) * completed;
    assert!((messages / (2.0 * per_s) - 1.0).abs() < 1e-3, "{messages} per second");
    // Each of the two hand-offs has a gap of half an interval on average.
    let gap_s = sweep.mean("poll", 6, MetricKey::PollGapMean);
    assert!((gap_s - 0.2).abs() < 0.03, "{gap_s}");
}

#[test]
fn a_run_ends_although_standing_polls_never_stop() {
    let text = format!(
        "agents = [6]\n{FREE}{CHAIN}[[topology]]\nname = \"poll\"\n{NO_WIRE}\n\
         coordination.point_to_point = {{ watch = \"role_standing\" }}\n"
    );
    let sweep = Sweep::of_text(&text, &["duration=1000 s", "drain=1000000000 s"]);
    let summary = sweep.summaries().next().expect("there is a run");
    assert!(summary.counts.completed > 0);
    assert!(summary.counts.events < 1_000_000, "{:?}", summary.counts);
}
