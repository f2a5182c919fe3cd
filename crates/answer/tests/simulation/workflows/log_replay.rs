//! Checks that the log of an event spine is enough to reconstruct the final state of every workflow.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_model::swarm::{Fate, Occupation, TaskAddress};
use ceiling_sim::{RunRequest, Trace, TraceRequest, trace};

use crate::sweep::load;

/// `plan`, then `left` and `right` in parallel, then `join`, then either `ship` or `drop`.
const WORKFLOW: &str = r#"
    agents = [6]
    replicates = 1
    duration = "2000 s"
    warm_up = "0 s"
    workload.arrivals.poisson.rate = "0.3 /s"
    [[workload.workflow.step]]
    name = "plan"
    solve = { exponential = { mean = "2 s" } }
    [[workload.workflow.step]]
    name = "left"
    after = ["plan"]
    solve = { exponential = { mean = "2 s" } }
    [[workload.workflow.step]]
    name = "right"
    after = ["plan"]
    solve = { exponential = { mean = "2 s" } }
    [[workload.workflow.step]]
    name = "join"
    after = ["left", "right"]
    solve = { exponential = { mean = "2 s" } }
    choose = { ship = "70 %", drop = "30 %" }
    [[workload.workflow.step]]
    name = "ship"
    after = ["join"]
    solve = { exponential = { mean = "2 s" } }
    [[workload.workflow.step]]
    name = "drop"
    after = ["join"]
    solve = { exponential = { mean = "1 s" } }
    [[topology]]
    name = "log"
    coordination.event_spine = { partitions = 1 }
"#;

/// For each step, the steps that its event starts. A single event starts both `left` and `right`.
const STARTED_BY_EVENT: [&[u16]; 6] = [&[0], &[1, 2], &[], &[3], &[4], &[5]];

/// The steps of a workflow that have started, and whether the workflow is complete.
#[derive(Debug, Default, PartialEq)]
struct State {
    started: BTreeSet<u16>,
    is_done: bool,
}

fn traced(overrides: &[&str]) -> Trace {
    let loaded = load(WORKFLOW, overrides).unwrap_or_else(|report| panic!("{report}"));
    let scenario = &loaded.scenario;
    let run = RunRequest {
        scenario,
        topology: &scenario.topologies[0],
        agent_count: 6,
        replicate: 0,
        opens_at: SimTime::ZERO,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    let (from, until) = (Some(SimTime::ZERO), Some(SimTime::from_ns(u64::MAX)));
    let request = TraceRequest { run, task: None, finds_lost: false, from, until, job_count_max: usize::MAX };
    trace(&request).expect("the workload has no file to read").expect("workflows completed")
}

/// Reconstructs the final states from only the appended events, in log order.
fn replayed(trace: &Trace) -> BTreeMap<TaskAddress, State> {
    let mut states: BTreeMap<TaskAddress, State> = BTreeMap::new();
    for job in trace.jobs.iter().filter(|job| trace.station(job.station) == "partition") {
        let (Some(task), Some(step)) = (job.task, job.step) else { continue };
        if trace.occupation(job.occupation) != "publish" {
            continue;
        }
        let state = states.entry(task).or_default();
        let is_end = step >= 4 && state.started.contains(&step);
        state.is_done |= is_end;
        state.started.extend(STARTED_BY_EVENT[usize::from(step)]);
    }
    states
}

/// Returns the final states as the agents and clients observed them.
fn observed(trace: &Trace) -> BTreeMap<TaskAddress, State> {
    let mut states: BTreeMap<TaskAddress, State> = BTreeMap::new();
    let decisions = trace.jobs.iter().filter(|job| job.occupation == Occupation::Decision);
    for (task, step) in decisions.filter_map(|job| job.task.zip(job.step)) {
        states.entry(task).or_default().started.insert(step);
    }
    for completed in &trace.tasks {
        states.entry(completed.task).or_default().is_done = completed.fate == Fate::Open;
    }
    states
}

#[test]
fn replaying_the_log_gives_the_final_state_of_every_workflow() {
    let crashes = "fault=[{ of = 'partition', mtbf = '50 s', mttr = '5 s' }]";
    for overrides in [&[][..], &[crashes]] {
        let trace = traced(overrides);
        let (replayed, observed) = (replayed(&trace), observed(&trace));
        assert!(replayed.len() > 400, "{} workflows", replayed.len());
        for (task, state) in &observed {
            assert_eq!(replayed.get(task), Some(state), "{task:?}");
        }
    }
}
