//! Checks that the entries of a task's trace add up to its latency under every strategy.

use ceiling_core::metrics::MetricKey;
use ceiling_model::swarm::{Part, TaskAddress};
use ceiling_sim::{Trace, TraceRequest, run, trace};
use ceiling_testing::{sized, two_forms};

use super::cases;
use crate::sweep::{first_request, record_run};

/// Only every seventh case is traced. The sample still covers different strategies and variants.
const STRIDE: usize = 7;

#[test]
fn the_entries_of_a_trace_cover_the_whole_latency() {
    two_forms!();
    let (mut traced_count, mut has_waited_for_another) = (0, false);
    for (case, loaded) in cases(sized(163, 1)).step_by(sized(1, STRIDE)) {
        let scenario = &loaded.scenario;
        let request = first_request(scenario, &scenario.topologies[0]);
        let traced = |task: Option<TaskAddress>| {
            let request = TraceRequest {
                run: request,
                task,
                finds_lost: false,
                from: None,
                until: None,
                job_count_max: 10_000,
            };
            trace(&request).expect("the workload is readable")
        };
        let summary = run(&request).expect("the conservation checks pass");
        record_run(&summary);
        let Some(slowest) = traced(None) else {
            assert!(summary.counts.censored > 0, "{case}: no task was traced, although none was censored");
            continue;
        };
        traced_count += 1;
        assert_is_complete(&slowest, &case);
        has_waited_for_another |= slowest.entries.iter().any(|entry| entry.behind.is_some());
        // Requesting the same task by its address gives the same trace.
        assert_eq!(traced(Some(slowest.task.task)).as_ref(), Some(&slowest), "{case}");
        // By default, the slowest task is traced.
        let longest_s = summary.figures.value(MetricKey::TaskLatencyMax).expect("tasks completed");
        let traced_s = (slowest.task.completed_at - slowest.task.released_at).as_s();
        assert!(
            summary.counts.censored > 0 || traced_s == longest_s,
            "{case}: the traced task took {traced_s} s, the slowest {longest_s} s"
        );
    }
    assert!(traced_count > sized(10, 50) && has_waited_for_another, "{traced_count} were traced");
}

/// Checks that the entries cover the time from arrival to completion in order, and that one of them is a step
/// execution.
fn assert_is_complete(trace: &Trace, case: &str) {
    let mut until = trace.task.released_at;
    for entry in &trace.entries {
        assert!(entry.until > until, "{case}: {trace:?}");
        until = entry.until;
    }
    assert_eq!(until, trace.task.completed_at, "{case}");
    let has_execution = trace.entries.iter().any(|entry| matches!(entry.part, Part::Decide | Part::Human));
    assert!(has_execution, "{case}: {:?}", trace.entries);
}
