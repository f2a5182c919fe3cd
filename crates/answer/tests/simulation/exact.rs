//! Tiny deterministic scenarios whose results can be calculated by hand.

use std::fs;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::predict;

use crate::sweep::{Sweep, load};

/// Makes messages free, so that each test sets only the costs that it needs.
const FREE: &str = "agent = { send = \"0 s\", handle = \"0 s\" }\n";
const NO_WIRE: &str = "transport.latency = \"0 s\"\n";

/// Runs a hub on a trace. `rows` holds lines of `arrival_s,work_s`.
fn run_trace(agent_count: u32, hub: &str, rows: &str) -> Sweep {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let trace = dir.path().join("trace.csv");
    fs::write(&trace, format!("arrival_s,work_s\n{rows}")).expect("the trace can be written");
    let text = format!(
        "agents = [{agent_count}]\nreplicates = 1\nduration = \"1000 s\"\nwarm_up = \"0 s\"\n{FREE}\
         workload.arrivals.trace = {{ format = \"csv\", file = {:?} }}\n\
         [[topology]]\nname = \"hub\"\n{NO_WIRE}coordination.hub = {{ {hub} }}\n",
        trace.to_string_lossy()
    );
    Sweep::of_text(&text, &[])
}

fn assert_close(found: f64, expected: f64) {
    assert!((found - expected).abs() < 1e-6, "expected {expected}, found {found}");
}

#[test]
fn a_task_inherits_the_processor_sharing_delay_of_the_job_that_dispatches_it() {
    // The first result and the third submit share the core from 11 s to 12 s, so each is delayed by 0.5 s. The job for
    // the first result dispatches the second task, and the job for the second result dispatches the third. The service
    // times are 2 s, 3 s and 3.5 s. The last includes 0.5 s in which the third task was queued while the hub served the
    // agent's first result.
    let hub = "cores = 1, discipline = \"processor_sharing\", submit = \"1 s\", result = \"1 s\"";
    let sweep = run_trace(1, hub, "0,10\n2,10\n10.5,10\n");
    assert_close(sweep.mean("hub", 1, MetricKey::StationWaitMean), 0.5);
    assert_close(sweep.mean("hub", 1, MetricKey::StationServiceMean), (2.0 + 3.0 + 3.5) / 3.0);
}

#[test]
fn a_zero_cost_instruction_does_not_queue() {
    let hub = "cores = 1, dispatch = \"separate\", result = \"10 s\"";
    let sweep = run_trace(2, hub, "0,1\n2,1\n");
    assert_close(sweep.mean("hub", 2, MetricKey::TaskLatencyMax), 19.0);
}

#[test]
fn a_retransmission_is_charged_to_its_sender() {
    let text = |agent_send: &str, hub_send: &str| {
        format!(
            "agents = [1]\nreplicates = 1\nduration = \"20000 s\"\nwarm_up = \"0 s\"\n\
             agent = {{ send = \"{agent_send}\", handle = \"0 s\" }}\nworkload.task.solve = \"1 s\"\n\
             [[topology]]\nname = \"hub\"\ntransport = {{ latency = \"0 s\", loss = 0.5 }}\n\
             coordination.hub = {{ result = \"0 s\", send = \"{hub_send}\", handle = \"0 s\" }}\n"
        )
    };
    let free_hub = Sweep::of_text(&text("1 s", "0 s"), &[]);
    assert_close(free_hub.mean("hub", 1, MetricKey::HubCpu), 0.0);
    let free_agents = Sweep::of_text(&text("0 s", "1 s"), &[]);
    // An instruction is sent 1 ÷ (1 − 0.5) times on average.
    let per_task_s = free_agents.mean("hub", 1, MetricKey::CoordinationCpu);
    assert!((per_task_s - 2.0).abs() < 0.1, "{per_task_s}");
}

#[test]
fn an_unfinished_task_is_measured_until_the_end_of_the_drain() {
    let text = "agents = [1]\nreplicates = 1\nduration = \"200 s\"\nwarm_up = \"0 s\"\ndrain = \"100 s\"\n\
                [[topology]]\nname = \"alone\"\ncoordination.independent = {}\n";
    let sweep = Sweep::of_text(text, &["workload.task.solve=10000 s"]);
    assert_close(sweep.mean("alone", 1, MetricKey::TaskLatencyMax), 300.0);
    assert_close(sweep.mean("alone", 1, MetricKey::DecideMean), 300.0);
    let text = text
        .replace("coordination.independent = {}", "coordination.hub = { cores = 1, result = \"1000 s\" }");
    let sweep = Sweep::of_text(&text, &["workload.task.solve=0 s", "agents=[2]"]);
    let station_s = sweep.mean("alone", 2, MetricKey::StationWaitMean)
        + sweep.mean("alone", 2, MetricKey::StationServiceMean);
    assert!((station_s - 300.0).abs() < 0.01, "{station_s}");
    let coordination_s = sweep.mean("alone", 2, MetricKey::CoordinationLatencyMean);
    assert!((coordination_s - 300.0).abs() < 0.01, "{coordination_s}");
}

#[test]
fn the_closed_form_accounts_for_messages_that_overlap_the_think_time() {
    for (dispatch, cycle_s) in [("separate", 3.1), ("with_result", 2.6)] {
        let text = format!(
            "agents = [1]\nreplicates = 1\nduration = \"1000 s\"\nwarm_up = \"100 s\"\n{FREE}\
             workload = {{ arrivals.closed.think = \"1 s\", task.solve = \"1 s\" }}\n\
             [[topology]]\nname = \"hub\"\ntransport.latency = \"0.5 s\"\n\
             coordination.hub = {{ dispatch = \"{dispatch}\", result = \"100 ms\" }}\n"
        );
        let loaded = load(&text, &[]).unwrap_or_else(|report| panic!("{report}"));
        let scenario = &loaded.scenario;
        let predicted =
            predict(scenario, &scenario.topologies[0], 1).expect("a closed hub has a closed form");
        assert_close(predicted.throughput_hz, 1.0 / cycle_s);
        let simulated_hz = Sweep::of_text(&text, &[]).mean("hub", 1, MetricKey::Throughput);
        assert!((simulated_hz * cycle_s - 1.0).abs() < 0.01, "{dispatch}: {simulated_hz}");
    }
}
