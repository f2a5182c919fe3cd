//! Checks that the short path for events at inboxes has the same effect as the general one, which a traced run takes.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_model::swarm::TraceOrder;
use ceiling_scenario::Scenario;
use ceiling_sim::{RunRequest, begin_with_recorder};

use super::event_order::OrderLog;

/// Messages cost so much that they queue at the inboxes.
const SCENARIO: &str = r#"
agents = [20]
duration = "40 s"
agent = { send = "4 ms", handle = "3 ms" }
workload.task.solve = { exponential = { mean = "1 s" } }
workload.problems = { count = 200, families = 20 }
workload.workflow.step = [{ name = "plan" }, { name = "act", after = ["plan"], look_back = "parallel" }]
topology = [
  { name = "hub", coordination.hub = {}, learning.outcome_routing = {} },
  { name = "queue", coordination.work_queue = {}, learning.shared_store = {} },
  { name = "polls", coordination.point_to_point = {}, learning.gossip = {}, transport.loss = 0.1 },
  { name = "log", coordination.event_spine = {}, learning.broadcast = {} },
]
"#;

/// Returns the digest and the totals of a run as text.
fn totals(request: &RunRequest<'_>, is_traced: bool) -> String {
    // Any recorder would do, but each compiles the event loop again.
    let mut run = begin_with_recorder(request, OrderLog::default()).expect("the work can be read");
    if is_traced {
        let span = (SimTime::MAX, SimTime::MAX);
        run.start_trace(TraceOrder { followed: None, finds_lost: false, span, job_count_max: 0 });
    }
    run.finish().expect("the work can be read");
    let (digest, ended_at) = (run.digest(), run.now());
    let totals = run.close().expect("the conservation checks pass");
    assert!(totals.counts.events > 3_000, "{:?}", totals.counts);
    let traffic = (totals.link_count, totals.bytes_by_kind, totals.cpu_ns_by_kind, totals.state_bytes);
    format!("{digest} {ended_at} {:?} {:?} {traffic:?}", totals.counts, totals.busiest)
}

#[test]
fn a_traced_run_has_the_same_events_and_totals() {
    let scenario = &Scenario::from_text(SCENARIO).unwrap_or_else(|errors| panic!("{errors}"));
    for topology in &scenario.topologies {
        let request = &RunRequest {
            scenario,
            topology,
            agent_count: 20,
            replicate: 0,
            opens_at: SimTime::from_ns(5_000_000_000),
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        assert_eq!(totals(request, false), totals(request, true), "{}", topology.name);
    }
}
