//! The duration of a pull in outcome routing, where each band has its own route.

use ceiling_core::metrics::MetricKey::{RoutingHops, TaskLatencyMean, WireMean};

use super::ring::{Ring, keys, problem_with_distinct_owners};
use super::{HANDLE, MS, REUSE, S, SEND, Tiny, US, WIRE, assert_close, assert_ns, decided_at, decision};

const HOP: u64 = 10 * MS;

/// Network latency is the only cost, so a pull takes one latency per hop and one for the answer.
#[test]
fn a_pull_waits_for_the_band_with_the_most_hops() {
    for (agent_count, bands) in [(2, 8), (50, 4), (50, 8), (700, 16)] {
        let banding = format!("{bands}x{}", 64 / bands);
        let planes = format!(
            "coordination.independent = {{}}\ntransport.latency = \"10 ms\"\n\
             learning.outcome_routing = {{ mode = \"pull\", bands = \"{banding}\" }}"
        );
        for problem in [7, 8, 9] {
            let settings = ["agent.send=0 s", "agent.handle=0 s"];
            let rows = format!("0,1,{problem}\n900,1,77");
            let summary = Tiny { agent_count, rows: &rows, planes: &planes, settings: &settings }.run();
            let ring = Ring::of(agent_count);
            let hops_of = |number: u32, problem: u64| {
                let agent = decision(&summary, number).agent;
                keys(problem, bands).iter().map(|key| ring.hops(agent, *key)).collect::<Vec<u64>>()
            };
            let each = [hops_of(0, problem), hops_of(1, 77)];
            // A pull from the agent's own bucket takes no time.
            let pull_ns = |hops: &Vec<u64>| match hops.iter().max() {
                Some(0) | None => 0,
                Some(most) => (most + 1) * HOP,
            };
            println!("{agent_count} agents, {banding}: {each:?}");
            assert_eq!(decision(&summary, 0).decided_at.as_ns(), pull_ns(&each[0]) + S);
            let mean_ns = (pull_ns(&each[0]) + pull_ns(&each[1])) as f64 / 2.0;
            assert_ns(&summary, WireMean, mean_ns);
            assert_ns(&summary, TaskLatencyMean, mean_ns + S as f64);
            // In each band, the pull and the publish take the same route.
            let all: u64 = each.iter().flatten().sum();
            assert_close(&summary, RoutingHops, all as f64 / f64::from(2 * bands));
        }
    }
}

/// Each byte costs 1 µs of CPU at both ends and 1 µs on the network. A pull has 64 bytes, and its answer has 64 bytes
/// plus the packets found.
#[test]
fn pulls_and_answers_are_charged_by_their_size() {
    const AGENTS: u32 = 100;
    let planes = "coordination.independent = {}\ntransport.bandwidth = \"1 MB/s\"\n\
                  learning.outcome_routing = { route = \"index\", mode = \"pull\", bands = \"1x64\", look_up = \"3 ms\" }";
    let run = |problem: u64| {
        let rows = format!("0,5,{problem}\n6,5,{problem}");
        let settings = ["agent.cpu_per_kib=1024 us"];
        Tiny { agent_count: AGENTS, rows: &rows, planes, settings: &settings }.run()
    };
    let probe = run(7);
    let agents = [0, 1].map(|number| decision(&probe, number).agent);
    let summary = run(problem_with_distinct_owners(1, AGENTS, &agents));
    let publish = summary.traffic.iter().find(|traffic| traffic.kind == "publish");
    // Only one of the two tasks publishes an outcome.
    let packet_bytes =
        publish.and_then(|publish| publish.bytes_per_task).expect("a packet was published") * 2.0;
    let length = |bytes: u64| bytes * US;
    let consult = |found_bytes: u64| {
        let (pull, answer) = (length(64), length(64 + found_bytes));
        let asked = SEND + pull + WIRE + pull + HANDLE + pull;
        asked + 3 * MS + SEND + answer + WIRE + answer + HANDLE + answer
    };
    assert_eq!(decided_at(&summary, 0), consult(0) + 5 * S);
    assert_eq!(decided_at(&summary, 1), 6 * S + consult(packet_bytes.round() as u64) + REUSE);
}
