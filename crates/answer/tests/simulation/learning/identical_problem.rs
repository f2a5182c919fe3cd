//! Checks an example from "The Coordination Ceiling in Agentic AI" to the nanosecond: "Agent 47 solves a hard retrieval
//! problem. Agent 891 has the identical problem six seconds later."

use ceiling_core::metrics::Manner::{self, Reused, Solved};
use ceiling_core::metrics::MetricKey::{
    ConcurrentDuplicates, Copies, Coverage, RedundantByOthers, RedundantMind, RedundantSolves, Reuse, Solves,
    StationServiceMean, StationWaitMean, TaskLatencyMean, WireMean,
};
use ceiling_core::metrics::RunSummary;

use super::ring::{Ring, keys, problem_with_distinct_owners};
use super::{HANDLE, MS, REUSE, S, SEND, Tiny, WIRE, assert_close, assert_ns, decided_at, decision};
use super::{format_seconds, manners};
use crate::sweep::Sweep;

const LATER: u64 = 6 * S;
const RESULT: u64 = 40 * MS;
const LOOK_UP: u64 = 800_000;
const ONE_NS: u64 = 1;

/// Trace rows in which `problem` arrives twice, six seconds apart, and takes `work` nanoseconds to solve.
fn twice(work: u64, problem: u64) -> String {
    format!("0,{},{problem}\n6,{},{problem}", format_seconds(work), format_seconds(work))
}

fn at_hub(work: u64, cores: u32, learning: &str) -> RunSummary {
    let planes = format!("coordination.hub = {{ cores = {cores}, result = \"40 ms\" }}\n{learning}");
    Tiny { agent_count: 2, rows: &twice(work, 7), planes: &planes, settings: &[] }.run()
}

#[test]
fn a_hub_without_memory_solves_the_problem_twice() {
    let work = 5 * S;
    let summary = at_hub(work, 1, "");
    assert_eq!(manners(&summary), [Solved, Solved]);
    assert_ne!(decision(&summary, 0).agent, decision(&summary, 1).agent);
    // The submit crosses the network, the hub handles it and sends the instruction, the instruction crosses the
    // network, and the agent handles it.
    let until_begun = WIRE + (HANDLE + SEND) + WIRE + HANDLE;
    assert_eq!(decided_at(&summary, 0), until_begun + work);
    assert_eq!(decided_at(&summary, 1), LATER + until_begun + work);
    assert_ns(&summary, TaskLatencyMean, (until_begun + work + SEND + WIRE + HANDLE + RESULT) as f64);
    for redundant in [RedundantSolves, RedundantByOthers] {
        assert_close(&summary, redundant, 0.5);
    }
    assert_ns(&summary, RedundantMind, work as f64 / 2.0);
}

/// If the first task is still running when the second starts, there is no outcome to reuse yet.
#[test]
fn a_concurrent_duplicate_does_not_count_as_redundant() {
    let summary = at_hub(7 * S, 1, "");
    assert_close(&summary, RedundantSolves, 0.0);
    assert_close(&summary, ConcurrentDuplicates, 0.5);
    assert_close(&summary, Solves, 1.0);
}

/// Time until the first result reaches a hub with memory, excluding the step itself.
const RESULT_AFTER: u64 = WIRE + (HANDLE + LOOK_UP + SEND) + WIRE + HANDLE + SEND + WIRE;

#[test]
fn a_hub_with_memory_passes_on_an_outcome_that_was_stored_in_time() {
    let memory = "learning.hub_memory = {}";
    // With one core, jobs run one after another, so the order of arrival matters.
    let latest = LATER + WIRE - RESULT_AFTER;
    let in_time = at_hub(latest - ONE_NS, 1, memory);
    assert_eq!(manners(&in_time), [Solved, Reused]);
    let filed_at = latest - ONE_NS + RESULT_AFTER + HANDLE + RESULT;
    let until_begun = HANDLE + LOOK_UP + SEND + WIRE + HANDLE;
    assert_eq!(decided_at(&in_time, 1), filed_at + until_begun + REUSE);
    assert_close(&in_time, Reuse, 0.5);
    assert_close(&in_time, RedundantSolves, 0.0);

    let too_late = at_hub(latest + ONE_NS, 1, memory);
    assert_eq!(manners(&too_late), [Solved, Solved]);
    assert_eq!(decided_at(&too_late, 1), LATER + WIRE + until_begun + latest + ONE_NS);

    // With two cores, jobs run in parallel, so the order of completion matters.
    let latest = LATER + WIRE + HANDLE + LOOK_UP + SEND - (RESULT_AFTER + HANDLE + RESULT);
    assert_eq!(manners(&at_hub(latest - ONE_NS, 2, memory)), [Solved, Reused]);
    assert_eq!(manners(&at_hub(latest + ONE_NS, 2, memory)), [Solved, Solved]);
}

const SWARM: u32 = 250;
const BANDS: u64 = 8;

fn by_index(work: u64, problem: u64, mode: &str) -> RunSummary {
    let planes = format!(
        "coordination.independent = {{}}\nlearning.outcome_routing = {{ route = \"index\", mode = \"{mode}\" }}"
    );
    Tiny { agent_count: SWARM, rows: &twice(work, problem), planes: &planes, settings: &[] }.run()
}

/// Finds a problem whose eight buckets have eight different owners, none of which gets one of the two tasks.
fn problem_with_remote_buckets() -> u64 {
    let probe = by_index(S, 7, "pull");
    let agents = [0, 1].map(|number| decision(&probe, number).agent);
    assert_ne!(agents[0], agents[1], "the two arrivals go to different agents");
    problem_with_distinct_owners(BANDS as u32, SWARM, &agents)
}

/// One job sends eight pulls, and eight agents each handle one and answer. The answers arrive together, so the last one
/// queues behind the other seven.
const CONSULT: u64 = BANDS * SEND + WIRE + (HANDLE + SEND) + WIRE + BANDS * HANDLE;
/// Time from the first arrival until its packet reaches the rendezvous agents, excluding the step itself.
const PUBLISHED_AFTER: u64 = CONSULT + BANDS * SEND + WIRE;
/// Time from the second arrival until its pulls reach the rendezvous agents.
const PULLED_AFTER: u64 = BANDS * SEND + WIRE;

#[test]
fn a_lookup_waits_for_the_slowest_of_its_pulls() {
    let summary = by_index(S, problem_with_remote_buckets(), "pull");
    assert_eq!(CONSULT, 18 * MS + MS / 2);
    assert_eq!(decided_at(&summary, 0), CONSULT + S);
    assert_eq!(decided_at(&summary, 1), LATER + CONSULT + REUSE);
    assert_ns(&summary, StationServiceMean, (BANDS * SEND + HANDLE + SEND + HANDLE) as f64);
    assert_ns(&summary, StationWaitMean, ((BANDS - 1) * HANDLE) as f64);
    assert_ns(&summary, WireMean, 2.0 * WIRE as f64);
}

#[test]
fn a_routed_outcome_is_reused_if_its_packet_arrives_before_the_pull() {
    let problem = problem_with_remote_buckets();
    let latest = LATER + PULLED_AFTER - PUBLISHED_AFTER;
    let in_time = by_index(latest - ONE_NS, problem, "pull");
    assert_eq!(manners(&in_time), [Solved, Reused]);
    // The pulls wait until the packet has been stored.
    assert_eq!(decided_at(&in_time, 1), LATER + CONSULT + (HANDLE - ONE_NS) + REUSE);
    assert_close(&in_time, Solves, 0.5);

    let too_late = by_index(latest + ONE_NS, problem, "pull");
    assert_eq!(manners(&too_late), [Solved, Solved]);
    assert_eq!(decided_at(&too_late, 1), LATER + CONSULT + latest + ONE_NS);
    assert_close(&too_late, RedundantSolves, 0.5);
}

/// A pull subscribes the agent, so it receives later packets. These do not interrupt its running step.
#[test]
fn a_packet_that_arrives_during_a_step_does_not_interrupt_it() {
    let work = LATER + PULLED_AFTER - PUBLISHED_AFTER + ONE_NS;
    let summary = by_index(work, problem_with_remote_buckets(), "both");
    assert_eq!(manners(&summary), [Solved, Solved]);
    assert_eq!(decided_at(&summary, 1), LATER + CONSULT + work);
    // Each agent receives the other's outcome eight times, once per band.
    assert_close(&summary, Copies, 7.0);
    assert_close(&summary, Coverage, 1.0 / f64::from(SWARM - 1));
}

#[test]
fn network_latency_determines_whether_the_outcome_arrives_in_time() {
    // The first task needs a pull, its answer, the step and the publish. The second task's pull arrives after six
    // seconds and one trip.
    let free = ["agent.send=0 s", "agent.handle=0 s"];
    let planes = "coordination.independent = {}\n\
                  learning.outcome_routing = { route = \"index\", mode = \"pull\" }";
    let (rows, half) = (twice(5 * S, problem_with_remote_buckets()), S / 2);
    let with_wire = |wire: u64| {
        let wire = format!("topology.tiny.transport.latency={wire} ns");
        let settings = [free[0], free[1], wire.as_str()];
        Tiny { agent_count: SWARM, rows: &rows, planes, settings: &settings }.run()
    };
    for (wire, manner) in [(0, Reused), (half - ONE_NS, Reused), (half + ONE_NS, Solved), (S, Solved)] {
        let summary = with_wire(wire);
        assert_eq!(manners(&summary), [Solved, manner], "{wire} ns");
        let decide = if manner == Manner::Reused { REUSE } else { 5 * S };
        assert_eq!(decided_at(&summary, 1), LATER + 2 * wire + decide, "{wire} ns");
    }
}

/// On a DHT ring, each message takes several hops to reach its rendezvous agent.
#[test]
fn on_a_ring_every_hop_delays_the_packet_and_the_pull() {
    const HOP: u64 = 100 * MS;
    let planes = "coordination.independent = {}\ntransport.latency = \"100 ms\"\n\
                  learning.outcome_routing = { mode = \"pull\", bands = \"1x64\" }";
    let over_ring = |work: u64| {
        let settings = ["agent.send=0 s", "agent.handle=0 s"];
        Tiny { agent_count: SWARM, rows: &twice(work, 7), planes, settings: &settings }.run()
    };
    let probe = over_ring(S);
    let ring = Ring::of(SWARM);
    let hops = [0, 1].map(|number| ring.hops(decision(&probe, number).agent, keys(7, 1)[0]));
    println!("{hops:?} hops");
    assert_eq!(decided_at(&probe, 0), (hops[0] + 1) * HOP + S);
    assert_eq!(decided_at(&probe, 1), LATER + (hops[1] + 1) * HOP + REUSE);
    let latest = LATER + hops[1] * HOP - (2 * hops[0] + 1) * HOP;
    assert_eq!(manners(&over_ring(latest - ONE_NS)), [Solved, Reused]);
    assert_eq!(manners(&over_ring(latest + ONE_NS)), [Solved, Solved]);
}

/// The shipped scenario has ten problems that each arrive twice, six seconds apart. Five of them take longer than that
/// to solve.
#[test]
fn all_topologies_with_memory_avoid_the_same_redundant_work() {
    let sweep = Sweep::of_file("claims/identical_problem.toml", &[]);
    for agent_count in [100, 1_000, 10_000] {
        for topology in &sweep.scenario.topologies {
            let name = topology.name.as_str();
            let (redundant, reused) = if name == "hub that forgets" { (0.25, 0.0) } else { (0.0, 0.25) };
            for (metric, expected) in
                [(RedundantSolves, redundant), (Reuse, reused), (ConcurrentDuplicates, 0.25)]
            {
                assert_eq!(sweep.mean(name, agent_count, metric), expected, "{name} at {agent_count}");
            }
        }
    }
}
