//! Small workflows whose results can be calculated by hand.

use ceiling_core::metrics::MetricKey;

use super::{FREE, assert_close};
use crate::sweep::Sweep;

/// Four steps: `plan` (1 s), then `left` (2 s) and `right` (5 s) in parallel, then `end` (3 s).
const DIAMOND: &str = r#"
    [[role]]
    name = "all"
    share = 1
    [[workload.workflow.step]]
    name = "plan"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "left"
    after = ["plan"]
    solve = "2 s"
    [[workload.workflow.step]]
    name = "right"
    after = ["plan"]
    solve = "5 s"
    [[workload.workflow.step]]
    name = "end"
    after = ["left", "right"]
    solve = "3 s"
"#;

/// Runs `workflow` on one topology. `head` holds the top-level keys of the scenario.
fn simulate(head: &str, workflow: &str, topology: &str, overrides: &[&str]) -> Sweep {
    let text = format!(
        "replicates = 1\nduration = \"1000 s\"\nwarm_up = \"0 s\"\ndrain = \"100 s\"\n{head}{workflow}\n\
         [[topology]]\nname = \"one\"\n{topology}\n"
    );
    Sweep::of_text(&text, overrides)
}

#[test]
fn latency_is_the_length_of_the_critical_path() {
    let head = format!("agents = [8]\n{FREE}");
    for (plane, assignment) in [
        ("independent = {}", "fixed"),
        ("independent = {}", "any_idle"),
        ("hub = { result = \"0 s\" }", "any_idle"),
        ("hub = { result = \"0 s\", dispatch = \"separate\" }", "round_robin"),
        ("peer = {}", "fixed"),
    ] {
        let topology =
            format!("transport.latency = \"0 s\"\nassignment = {assignment:?}\ncoordination.{plane}");
        // Arrivals are rare and a workflow uses at most two agents, so steps hardly ever wait.
        let one = "workload.arrivals.poisson.rate=0.01 /s";
        let sweep = simulate(&head, DIAMOND, &topology, &[one]);
        let mean = |metric| sweep.mean("one", 8, metric);
        assert_close(
            mean(MetricKey::DecideMean) + mean(MetricKey::WaitForAgentMean),
            mean(MetricKey::TaskLatencyMean),
        );
        assert_close(sweep.mean("one", 8, MetricKey::DecideMean), 9.0);
    }
}

/// `plan` (1 s), then three parallel steps (1, 2 and 6 s), then `end` (3 s).
const FAN_OUT_TO_THREE: &str = r#"
    [[role]]
    name = "all"
    share = 1
    [[workload.workflow.step]]
    name = "plan"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "short"
    after = ["plan"]
    solve = "1 s"
    [[workload.workflow.step]]
    name = "middle"
    after = ["plan"]
    solve = "2 s"
    [[workload.workflow.step]]
    name = "long"
    after = ["plan"]
    solve = "6 s"
    [[workload.workflow.step]]
    name = "end"
    after = ["short", "middle", "long"]
    solve = "3 s"
"#;

const RARELY: &str = "workload.arrivals.poisson.rate=0.001 /s";

#[test]
fn the_join_barrier_is_the_longest_branch_minus_the_mean_branch() {
    let head = format!("agents = [8]\n{FREE}");
    for plane in ["independent = {}", "hub = { result = \"0 s\" }", "peer = {}"] {
        let topology = format!("transport.latency = \"0 s\"\ncoordination.{plane}");
        let sweep = simulate(&head, FAN_OUT_TO_THREE, &topology, &[RARELY, "duration=20000 s"]);
        assert_close(sweep.mean("one", 8, MetricKey::DecideMean), 1.0 + 6.0 + 3.0);
        assert_close(sweep.mean("one", 8, MetricKey::JoinBarrierMean), 6.0 - 3.0);
    }
}

#[test]
fn only_joins_on_the_critical_path_count_as_barriers() {
    // `end` also waits for `far` (60 s), which bypasses the three-way join. The critical path runs through `far`, so
    // the barrier of the three-way join does not count.
    let workflow = FAN_OUT_TO_THREE.replace("name = \"end\"", "name = \"join\"")
        + "[[workload.workflow.step]]\nname = \"far\"\nafter = [\"plan\"]\nsolve = \"60 s\"\n\
           [[workload.workflow.step]]\nname = \"end\"\nafter = [\"join\", \"far\"]\nsolve = \"1 s\"\n";
    let head = format!("agents = [8]\n{FREE}");
    let topology = "transport.latency = \"0 s\"\nassignment = \"any_idle\"\ncoordination.independent = {}";
    let sweep = simulate(&head, &workflow, topology, &[RARELY, "duration=20000 s"]);
    // The path through `join` takes 1 + 6 + 3 s, and the path through `far` takes 61 s.
    assert_close(sweep.mean("one", 8, MetricKey::JoinBarrierMean), 61.0 - (61.0 + 10.0) / 2.0);
}

#[test]
fn a_single_task_has_no_join_barrier() {
    let head = format!("agents = [8]\n{FREE}");
    let sweep = simulate(&head, "", "coordination.peer = {}", &[RARELY]);
    assert!(sweep.cell("one", 8).values_of(MetricKey::JoinBarrierMean).is_empty());
}

#[test]
fn a_step_with_a_quorum_of_one_starts_after_its_first_predecessor() {
    let head = format!("agents = [4]\n{FREE}");
    let workflow =
        DIAMOND.replace("after = [\"left\", \"right\"]", "after = [\"left\", \"right\"]\n    quorum = 1");
    let topology = "transport.latency = \"0 s\"\nassignment = \"any_idle\"\ncoordination.independent = {}";
    let sweep = simulate(&head, &workflow, topology, &["workload.arrivals.poisson.rate=0.001 /s"]);
    assert_close(sweep.mean("one", 4, MetricKey::TaskLatencyMean), 1.0 + 2.0 + 3.0);
}

#[test]
fn a_hub_runs_one_job_per_result_and_one_send_per_instruction() {
    // The submit takes 10 ms, plus 1 ms to send the instruction. Each result takes 10 ms plus its sends: two for
    // `plan`, none for `left` (the join still waits), one for `right`, and the final message for `end`.
    let hub =
        "hub = { cores = 1, submit = \"10 ms\", result = \"10 ms\", send = \"1 ms\", handle = \"0 s\" }";
    let topology = format!("transport.latency = \"0 s\"\ncoordination.{hub}");
    let head = format!("agents = [4]\n{FREE}");
    let sweep = simulate(&head, DIAMOND, &topology, &["workload.arrivals.poisson.rate=0.001 /s"]);
    let mean = |metric| sweep.mean("one", 4, metric);
    assert_close(mean(MetricKey::CoordinationCpu), 0.011 + 0.012 + 0.010 + 0.011 + 0.011);
    // The hub job for `left` is not on the critical path.
    assert_close(mean(MetricKey::StationServiceMean), 0.011 + 0.012 + 0.011 + 0.011);
    assert_close(mean(MetricKey::TaskLatencyMean), 9.0 + 0.045);
    // One submit, four instructions, four results and the final message.
    assert_close(mean(MetricKey::Messages), 10.0);
}

#[test]
fn a_join_waits_until_the_last_result_has_been_handled() {
    // `left` also takes 5 s here, so both results arrive at 6 s. The eight-core hub takes 5 ms or 120 ms for each, at
    // random. It sends the instruction for `end` after the longer job, in a separate job of 1 ms.
    let workflow = DIAMOND.replace("solve = \"2 s\"", "solve = \"5 s\"");
    let result = "result = { empirical = { values = [\"5 ms\", \"120 ms\"] } }";
    let hub = format!("hub = {{ cores = 8, {result}, send = \"1 ms\", handle = \"0 s\" }}");
    let topology = format!("transport.latency = \"0 s\"\ncoordination.{hub}");
    let head = format!("agents = [4]\n{FREE}");
    let overrides = ["workload.arrivals.poisson.rate=0.001 /s", "duration=2000000 s"];
    let sweep = simulate(&head, &workflow, &topology, &overrides);
    let mean = |metric| sweep.mean("one", 4, metric);
    // The results of `plan` and `end` take 62.5 ms on average, and the longer of the two parallel results takes 0.25 ×
    // 5 + 0.75 × 120 ms. The jobs for the submit and for `plan` also send instructions (1 and 2 ms), and the final
    // message takes 1 ms.
    let service_s = 0.001 + (0.0625 + 0.002) + (0.25 * 0.005 + 0.75 * 0.120) + 0.001 + (0.0625 + 0.001);
    let found_s = mean(MetricKey::StationServiceMean);
    // If both jobs take equally long, the second one finds the first result handled, and sends the instruction itself.
    assert!((found_s - service_s).abs() < 0.004, "expected {service_s} s, found {found_s} s");
}

/// A diamond in which `end` starts as soon as `left` is done, while `right` runs for 50 s.
fn with_a_straggler() -> String {
    DIAMOND
        .replace("solve = \"5 s\"", "solve = \"50 s\"")
        .replace("after = [\"left\", \"right\"]", "after = [\"left\", \"right\"]\n    quorum = 1")
}

#[test]
fn a_step_may_outlive_its_workflow() {
    let head = format!("agents = [40]\n{FREE}");
    for (plane, latency_s) in [("independent = {}", 6.0), ("hub = { result = \"0 s\" }", 6.0)] {
        let topology =
            format!("transport.latency = \"0 s\"\nassignment = \"any_idle\"\ncoordination.{plane}");
        let sweep =
            simulate(&head, &with_a_straggler(), &topology, &["workload.arrivals.poisson.rate=0.1 /s"]);
        assert_close(sweep.mean("one", 40, MetricKey::TaskLatencyMean), latency_s);
    }
    // Closed-loop clients resubmit immediately, so workflow slots are reused while stragglers are still running.
    for plane in ["independent = {}", "hub = { result = \"10 ms\" }", "peer = {}"] {
        let sweep = simulate(&head, &with_a_straggler(), &format!("coordination.{plane}"), &["agents=[6]"]);
        let counts = sweep.summaries().next().expect("there is a run").counts;
        assert!(counts.completed > 50, "{plane}: {counts:?}");
    }
}

const ONE_STEP: &str = "[[workload.workflow.step]]\nname = \"one\"\nsolve = \"1 s\"\n";

#[test]
fn an_answer_in_transit_does_not_occupy_the_agent() {
    // Five clients share one agent, and each step takes 10 s. A queued workflow waits for the agent's steps, but not
    // for the 8 s transmission of other workflows' answers.
    let workflow = ONE_STEP.replace("1 s", "10 s");
    let head = format!(
        "agents = [1]\n{FREE}workload.arrivals.closed = {{ think = \"1 s\", clients_per_agent = 5 }}\n"
    );
    let topology = "transport = { latency = \"1 ms\", bandwidth = \"1 MB/s\" }\n\
                    coordination.hub = { result = \"0 s\", final_bytes = \"8 MB\" }";
    let sweep = simulate(&head, &workflow, topology, &[]);
    // The network time is the workflow's own answer (8.001 s), its three messages of 512 bytes, and a few earlier
    // messages of its agent.
    let wire_s = sweep.mean("one", 1, MetricKey::WireMean);
    assert!((8.001..8.05).contains(&wire_s), "{wire_s}");
}

#[test]
fn an_agent_is_reserved_until_its_result_has_been_handled() {
    // One of the four cores handles the result for 5 s, and the agent gets no other work until then. A one-step
    // workflow differs from a single task only by its final message, which is free here.
    let head = format!("agents = [1]\n{FREE}");
    for dispatch in ["with_result", "separate"] {
        let topology = format!(
            "transport.latency = \"0 s\"\ncoordination.hub = {{ cores = 4, result = \"5 s\", dispatch = {dispatch:?} }}"
        );
        let overrides =
            ["workload.arrivals.poisson.rate=0.1 /s", "workload.task.solve=1 s", "duration=4000 s"];
        let latency_s = |workflow: &str| {
            simulate(&head, workflow, &topology, &overrides).mean("one", 1, MetricKey::TaskLatencyMean)
        };
        assert_close(latency_s(ONE_STEP), latency_s(""));
    }
}

#[test]
fn inbox_work_overlaps_with_the_next_step() {
    let head = "agents = [1]\nagent = { send = \"0 s\", handle = \"0 s\", step_cpu = \"1 s\" }\n\
                workload.arrivals.closed = { think = \"0 s\", clients_per_agent = 3 }\n";
    for plane in ["independent = {}", "peer = {}"] {
        for workflow in [ONE_STEP, "workload.task.solve = \"1 s\"\n"] {
            let topology = format!("transport.latency = \"0 s\"\ncoordination.{plane}");
            let sweep = simulate(head, workflow, &topology, &["warm_up=100 s"]);
            assert_close(sweep.mean("one", 1, MetricKey::Throughput), 1.0);
            assert_close(sweep.mean("one", 1, MetricKey::TaskLatencyMean), 3.0);
        }
    }
}

#[test]
fn peers_send_all_hand_offs_in_one_job_and_every_final_step_notifies_the_client() {
    let workflow = DIAMOND.replace("after = [\"left\", \"right\"]", "after = [\"left\"]");
    let head = "agents = [4]\nagent = { send = \"2 ms\", handle = \"1 ms\" }\n";
    let topology = "transport.latency = \"100 ms\"\ncoordination.peer = {}";
    let sweep = simulate(head, &workflow, topology, &["workload.arrivals.poisson.rate=0.001 /s"]);
    let mean = |metric| sweep.mean("one", 4, metric);
    // The client's message, two hand-offs from `plan`, one from `left`, and two final messages.
    assert_close(mean(MetricKey::Messages), 6.0);
    // There are two final steps: `end` after 1 + 2 + 3 s, and `right` after 1 + 5 s. The critical path leads to `end`.
    // In ms, it adds the client's message (100 + 1), the hand-offs of `plan` (4 + 100 + 1), the hand-off of `left` (2 +
    // 100 + 1) and the final message (2 + 100).
    assert_close(mean(MetricKey::DecideMean), 6.0);
    assert_close(mean(MetricKey::WireMean), 0.4);
    assert_close(mean(MetricKey::TaskLatencyMean), 6.0 + 0.101 + 0.105 + 0.103 + 0.102);
    assert_close(mean(MetricKey::CoordinationCpu), 4.0 * 0.001 + 5.0 * 0.002);
}

#[test]
fn workflows_that_miss_their_deadline_are_counted() {
    let head = format!("agents = [4]\n{FREE}workload.workflow.deadline = \"8 s\"\n");
    let workflow =
        DIAMOND.replace("solve = \"3 s\"", "solve = { empirical = { values = [\"1 s\", \"3 s\"] } }");
    let topology = "transport.latency = \"0 s\"\nassignment = \"any_idle\"\ncoordination.independent = {}";
    let sweep =
        simulate(&head, &workflow, topology, &["workload.arrivals.poisson.rate=0.05 /s", "duration=20000 s"]);
    let late_ratio = sweep.mean("one", 4, MetricKey::LateRatio);
    assert!((late_ratio - 0.5).abs() < 0.1, "{late_ratio}");
}

#[test]
fn exactly_one_branch_of_a_choice_runs() {
    let workflow = r#"
        [[workload.workflow.step]]
        name = "draft"
        solve = "1 s"
        choose = { publish = "70 %", revise = "30 %" }
        [[workload.workflow.step]]
        name = "publish"
        after = ["draft"]
        solve = "10 s"
        [[workload.workflow.step]]
        name = "revise"
        after = ["draft"]
        solve = "100 s"
        [[workload.workflow.step]]
        name = "archive"
        after = ["publish", "revise"]
        solve = "1 s"
    "#;
    let head = format!("agents = [200]\n{FREE}");
    let topology = "transport.latency = \"0 s\"\nassignment = \"any_idle\"\ncoordination.independent = {}";
    let sweep =
        simulate(&head, workflow, topology, &["workload.arrivals.poisson.rate=1 /s", "duration=20000 s"]);
    let latency_s = sweep.mean("one", 200, MetricKey::TaskLatencyMean);
    assert!((latency_s - (2.0 + 0.7 * 10.0 + 0.3 * 100.0)).abs() < 1.0, "{latency_s}");
    assert_close(sweep.mean("one", 200, MetricKey::TaskLatencyP50), 12.0);
}
