//! Push mode of outcome routing: a subscriber receives outcomes until its lease expires.

use ceiling_core::metrics::Manner::{Reused, Solved};
use ceiling_core::metrics::MetricKey::{
    ConcurrentDuplicates, Copies, Coverage, PathsRealised, PropagationMean,
};
use ceiling_core::metrics::RunSummary;

use super::ring::problem_owned_by;
use super::{FREE_HUB, HANDLE, S, SEND, Tiny, WIRE, assert_close, assert_ns, decided_at, decision, manners};

/// Time from a task's arrival until its agent starts a lookup: the trip to the zero-cost hub, and the instruction back.
const UNTIL_CONSULT: u64 = 2 * WIRE + HANDLE;
/// Time from the start of the lookup until the subscription is registered.
const SUBSCRIBED_AFTER: u64 = SEND + WIRE + HANDLE;
/// Time from the end of a step until its outcome reaches the rendezvous agent. The agent sends its result first.
const PUBLISHED_AFTER: u64 = 2 * SEND + WIRE;
/// Time to handle an outcome and push it to one subscriber.
const PUSHED_AFTER: u64 = HANDLE + SEND;
const PUSH_TAKES: u64 = WIRE + HANDLE;

/// Runs three agents that take turns. A problem goes to agent 1 (taking `first_s`), then to agent 0 (taking 5 s), and
/// to agent 1 again if `repeats` is set. Agent 2 owns the problem's only bucket.
fn run_pushes(first_s: u32, repeats: bool, settings: &[&str]) -> RunSummary {
    run_pushes_via(2, first_s, repeats, settings)
}

/// Like `run_pushes`, but `owner` owns the bucket.
fn run_pushes_via(owner: u32, first_s: u32, repeats: bool, settings: &[&str]) -> RunSummary {
    let problem = problem_owned_by(owner, 3);
    let last = if repeats { format!("\n140,3,{problem}") } else { String::new() };
    let rows = format!("0,1,100001\n10,{first_s},{problem}\n20,1,100002\n30,5,{problem}{last}");
    let planes = format!(
        "{FREE_HUB}\nlearning.outcome_routing = {{ route = \"index\", mode = \"push\", bands = \"1x64\" }}"
    );
    let summary = Tiny { agent_count: 3, rows: &rows, planes: &planes, settings }.run();
    assert_eq!([0, 1, 2, 3].map(|number| decision(&summary, number).agent), [0, 1, 2, 0]);
    summary
}

#[test]
fn a_subscriber_receives_pushes_until_its_lease_expires() {
    // Agent 1 subscribes when it gets the problem. Agent 0's outcome reaches the rendezvous agent later.
    let subscribed_at = 10 * S + UNTIL_CONSULT + SUBSCRIBED_AFTER;
    let decided = 30 * S + UNTIL_CONSULT + 5 * S;
    let pushed_at = decided + PUBLISHED_AFTER + PUSHED_AFTER;
    let with_lease = |lease: u64| {
        let lease = format!("topology.tiny.learning.outcome_routing.lease={lease} ns");
        run_pushes(1, true, &[&lease])
    };
    // Four outcomes are published, each with two potential receivers. Only this push is delivered, so the coverage is 1
    // ÷ 8.
    let in_time = with_lease(pushed_at - subscribed_at + 1);
    assert_eq!(decided_at(&in_time, 3), decided);
    assert_close(&in_time, Coverage, 1.0 / 8.0);
    assert_ns(&in_time, PropagationMean, (PUBLISHED_AFTER + PUSHED_AFTER + PUSH_TAKES) as f64);
    let too_late = with_lease(pushed_at - subscribed_at);
    assert_close(&too_late, Coverage, 0.0);
    // An outcome is never pushed back to its publisher.
    assert_close(&in_time, Copies, 0.0);
}

/// At the last task, agent 1's own outcome has expired, but the one that agent 0 published is still valid.
#[test]
fn a_pushed_outcome_is_reused_by_the_next_task() {
    let live = "knowledge.time_to_live=120 s";
    let subscribed = run_pushes(1, true, &[live]);
    assert_eq!(decision(&subscribed, 4).agent, 1);
    assert_eq!(manners(&subscribed), [Solved, Solved, Solved, Solved, Reused]);
    assert_close(&subscribed, PathsRealised, 1.0);
    let expired = run_pushes(1, true, &[live, "topology.tiny.learning.outcome_routing.lease=1 s"]);
    assert_eq!(manners(&expired), [Solved; 5]);
    assert_close(&expired, PathsRealised, 0.0);
}

#[test]
fn a_push_does_not_interrupt_a_running_step() {
    // Agent 1 runs its step from 10 s to 110 s, and receives the outcome at 35 s.
    let summary = run_pushes(100, false, &[]);
    assert_eq!(manners(&summary)[1], Solved);
    assert_eq!(decided_at(&summary, 1), 10 * S + UNTIL_CONSULT + 100 * S);
    assert_ns(&summary, PropagationMean, (PUBLISHED_AFTER + PUSHED_AFTER + PUSH_TAKES) as f64);
    assert_close(&summary, ConcurrentDuplicates, 1.0 / 4.0);
}

/// An owner that is also the subscriber learns the outcome when it handles the publish. An owner that is also the
/// publisher pushes immediately.
#[test]
fn a_rendezvous_agent_sends_no_messages_to_itself() {
    let pushes = |summary: &RunSummary| {
        let traffic = summary.traffic.iter().find(|traffic| traffic.kind == "push");
        traffic.and_then(|traffic| traffic.messages_per_task).expect("tasks completed")
    };
    let by_subscriber = run_pushes_via(1, 1, true, &[]);
    assert_ns(&by_subscriber, PropagationMean, (PUBLISHED_AFTER + HANDLE) as f64);
    assert_close(&by_subscriber, Coverage, 1.0 / 8.0);
    assert!(pushes(&by_subscriber).abs() < 1e-12);
    let by_publisher = run_pushes_via(0, 1, true, &[]);
    assert_ns(&by_publisher, PropagationMean, (2 * SEND + PUSH_TAKES) as f64);
    assert_close(&by_publisher, Coverage, 1.0 / 8.0);
    assert!((pushes(&by_publisher) - 1.0 / 5.0).abs() < 1e-12);
}
