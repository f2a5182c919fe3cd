//! Which outcomes an agent or a hub remembers, and for how long.

use ceiling_core::metrics::Manner::{self, Reused, Solved};
use ceiling_core::metrics::MetricKey::{PathsRealised, RedundantByItself, Reuse};
use ceiling_core::metrics::RunSummary;

use super::{
    FREE_HUB, HANDLE, MS, REUSE, S, SEND, Tiny, WIRE, assert_close, decided_at, decision, manners, run_of,
};

const INDEPENDENT: &str = "coordination.independent = {}";

fn single_agent(rows: &str, settings: &[&str]) -> RunSummary {
    Tiny { agent_count: 1, rows, planes: INDEPENDENT, settings }.run()
}

/// Gives `problems` to one agent, 100 s apart, and returns whether each was solved or reused.
fn in_turn(problems: &[u32], settings: &[&str]) -> Vec<Manner> {
    let rows = problems.iter().enumerate().map(|(index, problem)| format!("{},1,{problem}", 100 * index));
    manners(&single_agent(&rows.collect::<Vec<_>>().join("\n"), settings))
}

/// The memory holds two outcomes: first 1 and 2, then 2 and 3, then 3 and 1. Outcome 3 is then reused, but is still
/// evicted next.
#[test]
fn memory_evicts_in_fifo_order_regardless_of_use() {
    let problems = [1, 2, 3, 1, 3, 2, 1, 3];
    let expected = [Solved, Solved, Solved, Solved, Reused, Solved, Reused, Solved];
    assert_eq!(in_turn(&problems, &["knowledge.memory=2"]), expected);
    assert!(in_turn(&problems, &["knowledge.memory=0"]).iter().all(|manner| *manner == Solved));
    assert!(in_turn(&problems, &["knowledge.memory=3"])[3..].iter().all(|manner| *manner == Reused));
}

#[test]
fn an_outcome_is_reused_until_its_time_to_live_expires() {
    // The outcome is published at 1 s and is valid for 10 s.
    for (second_s, manner) in [("10.999999999", Reused), ("11", Solved), ("500", Solved)] {
        let rows = format!("0,1,7\n{second_s},1,7");
        assert_eq!(manners(&single_agent(&rows, &["knowledge.time_to_live=10 s"]))[1], manner, "{second_s}");
    }
}

/// With `emit = "always"`, a reuse is published as a new outcome with its own time to live.
#[test]
fn publishing_reuses_keeps_an_outcome_alive() {
    let emitted = |emit: &str| {
        let planes = format!("{FREE_HUB}\nlearning.hub_memory = {{ look_up = \"0 s\" }}");
        let settings = ["knowledge.time_to_live=8 s", emit];
        Tiny { agent_count: 3, rows: "0,1,7\n6,1,7\n12,1,7", planes: &planes, settings: &settings }.run()
    };
    let solved = emitted("knowledge.emit=solved");
    assert_eq!(manners(&solved), [Solved, Reused, Solved]);
    assert_close(&solved, PathsRealised, 1.0);
    let always = emitted("knowledge.emit=always");
    assert_eq!(manners(&always), [Solved, Reused, Reused]);
    assert_eq!([0, 1, 2].map(|number| decision(&always, number).agent), [0, 1, 2]);
    assert_close(&always, PathsRealised, 2.0);
}

/// Runs one agent without memory and a hub with memory, on a single recurring problem.
fn with_hub(settings: &[&str]) -> RunSummary {
    let text = "agents = [1]\nreplicates = 1\nduration = \"10 s\"\nwarm_up = \"0 s\"\n\
        agent = { send = \"1 ms\", handle = \"1 ms\" }\nworkload.task.solve = \"5 s\"\n\
        workload.problems = { count = 1, families = 1 }\n\
        knowledge = { memory = 0, error_rate = \"0 %\", confidence_right = 1, reuse = \"200 ms\" }\n\
        [[topology]]\nname = \"tiny\"\nlearning.hub_memory = { look_up = \"800 us\", filing = \"3 ms\" }\n\
        coordination.hub = { cores = 1, result = \"40 ms\" }\n";
    run_of(text, settings)
}

/// One hub job stores the outcome and then does the lookup for the next task, so the lookup finds it.
#[test]
fn a_hub_stores_an_outcome_before_it_builds_the_next_instruction() {
    let summary = with_hub(&["duration=5.5 s"]);
    let visit = |filing: u64| HANDLE + 40 * MS + filing + 800_000 + SEND;
    let back = |filing: u64| SEND + WIRE + visit(filing) + WIRE + HANDLE;
    let second = 5 * S + back(3 * MS) + REUSE;
    // Reuses are not published, so later results have nothing to store.
    let third = second + back(0) + REUSE;
    assert_eq!([0, 1, 2].map(|number| decided_at(&summary, number)), [5 * S, second, third]);
    assert_eq!(manners(&summary)[..3], [Solved, Reused, Reused]);
}

/// The first result and every later instruction grow by the size of the packet that they contain.
#[test]
fn packets_increase_the_size_of_results_and_instructions() {
    // Three tasks complete in the window: one solve and two reuses.
    let summary = with_hub(&["duration=5.6 s"]);
    let bytes_of = |kind: &str| {
        let traffic = summary.traffic.iter().find(|traffic| traffic.kind == kind);
        traffic.and_then(|traffic| traffic.bytes_per_task).expect("messages of this kind were sent") - 512.0
    };
    let packet_bytes = bytes_of("instruction");
    assert!((400.0..=512.0).contains(&packet_bytes), "{packet_bytes}");
    assert!((3.0 * bytes_of("result") - packet_bytes).abs() < 1e-9);
}

/// The client thinks for 10 s between tasks, and an outcome is valid for 5 s. The outcome is valid when the instruction
/// delivers it, but has expired when the step starts.
#[test]
fn an_outcome_that_expires_after_delivery_is_not_reused() {
    let settings = ["duration=100 s", "workload.arrivals.closed.think=10 s", "knowledge.time_to_live=5 s"];
    let summary = with_hub(&settings);
    assert!(summary.decisions.len() > 5);
    assert!(summary.decisions.iter().all(|decision| decision.manner == Solved), "{:?}", manners(&summary));
}

/// Both tasks go to the same agent, which has the outcome of the first when it starts the second.
#[test]
fn a_queued_task_reuses_an_outcome_produced_while_it_waited() {
    let summary = single_agent("0,10,7\n1,10,7", &[]);
    assert_eq!(manners(&summary), [Solved, Reused]);
    assert_eq!(decided_at(&summary, 1), 10 * S + REUSE);
    assert_close(&summary, RedundantByItself, 0.0);
    assert_close(&summary, Reuse, 0.5);
}
