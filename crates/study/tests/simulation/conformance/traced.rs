//! Traced: what a task is said to have gone through is all of its latency, under every plane.

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::{Part, TaskAddress};
use ceiling_sim::{RunRequest, Trace, TraceRequest, run, trace};

use super::cases;

/// Every so many cases are traced: planes and circumstances alternate in them.
const EVERY: usize = 7;

#[test]
fn the_entries_of_a_trace_are_its_latency() {
    let (mut traced_count, mut has_waited_for_another) = (0, false);
    for (case, loaded) in cases().into_iter().step_by(EVERY) {
        let scenario = &loaded.scenario;
        let request = RunRequest {
            scenario,
            topology: &scenario.topologies[0],
            agent_count: scenario.agent_counts[0],
            replicate: 0,
            opens_at: SimTime::ZERO + scenario.horizon.warm_up.unwrap_or_default(),
            timeline_bin_count: 0,
            logs_decisions: false,
            queue_kind: QueueKind::Auto,
            tie_order: TieOrder::Schedule,
        };
        let traced = |task: Option<TaskAddress>| {
            let request = TraceRequest {
                run: request,
                task,
                finds_lost: false,
                from: None,
                until: None,
                job_count_max: 10_000,
            };
            trace(&request).expect("the work can be read")
        };
        let summary = run(&request).expect("the books close");
        let Some(slowest) = traced(None) else {
            assert!(summary.counts.censored > 0, "{case}: some task is completed");
            continue;
        };
        traced_count += 1;
        assert_is_whole(&slowest, &case);
        has_waited_for_another |= slowest.entries.iter().any(|entry| entry.behind.is_some());
        // Asked for by its address, it is the same.
        assert_eq!(traced(Some(slowest.task.task)).as_ref(), Some(&slowest), "{case}");
        // No other one took longer.
        let longest_s = summary.figures.value(MetricKey::TaskLatencyMax).expect("tasks were completed");
        let own_s = (slowest.task.completed_at - slowest.task.released_at).as_s();
        assert!(summary.counts.censored > 0 || own_s == longest_s, "{case}: {own_s} s, and {longest_s} s");
    }
    assert!(traced_count > 50 && has_waited_for_another, "{traced_count} were traced");
}

/// The entries follow each other from the release to the completion, and a decision is among them.
fn assert_is_whole(trace: &Trace, case: &str) {
    let mut until = trace.task.released_at;
    for entry in &trace.entries {
        assert!(entry.until > until, "{case}: {trace:?}");
        until = entry.until;
    }
    assert_eq!(until, trace.task.completed_at, "{case}");
    let decides = trace.entries.iter().any(|entry| matches!(entry.part, Part::Decide | Part::Human));
    assert!(decides, "{case}: {:?}", trace.entries);
}
