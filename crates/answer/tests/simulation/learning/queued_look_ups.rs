//! Checks that a queued task looks up outcomes when its agent starts it.

use ceiling_core::metrics::MetricKey::{Reuse, TaskLatencyMax};

use super::{assert_close, run_of};

#[test]
fn only_the_first_task_of_each_agent_is_solved_in_a_backlog_of_one_problem() {
    let strategies = [
        "shared_store = {}",
        "outcome_routing = { route = 'index', mode = 'pull' }",
        "outcome_routing.route = 'topic'",
    ];
    for (learning, agent_count) in strategies.into_iter().flat_map(|one| [(one, 1), (one, 4)]) {
        let text = format!(
            "agents = [{agent_count}]\nreplicates = 1\n\
             workload = {{ backlog.jobs = 100, task.solve = '1 s', problems.count = 1 }}\n\
             knowledge = {{ memory = 0, error_rate = 0, reuse = '0.35 s' }}\n\
             [[topology]]\nname = 'only'\ncoordination.independent = {{}}\nlearning.{learning}"
        );
        // The steps of a workflow wait for an idle agent, and not in its queue.
        for settings in [&[][..], &["workload.workflow.step=[{ name = 'only' }]"]] {
            assert_close(&run_of(&text, settings), Reuse, 1.0 - f64::from(agent_count) / 100.0);
        }
    }
}

#[test]
fn queued_tasks_wait_for_a_stalled_store_and_miss_at_a_crashed_one() {
    let text = "agents = [1]\nreplicates = 1\n\
                workload = { backlog.jobs = 10, task.solve = '1 s', problems.new = 1 }\n\
                fault = [{ of = 'store', at = '0.5 s', duration = '100 s' }]\n\
                topology = [{ name = 'only', coordination.independent = {}, learning.shared_store = {} }]";
    let end_s = |settings| super::metric_value(&run_of(text, settings), TaskLatencyMax);
    // The second task cannot start before the repair.
    assert!(end_s(&["fault[0].keeps_work=true"]) > 100.5 + 9.0);
    // Nine lookups take the timeout of 1 s.
    assert!((end_s(&[]) - 19.0).abs() < 0.1, "{}", end_s(&[]));
}
