//! Broadcast and gossip, the strategies that spread an outcome to all agents.

use ceiling_core::metrics::Manner::{self, Reused, Solved};
use ceiling_core::metrics::MetricKey::{
    Copies, Coverage, Messages, PathsPotential, PathsRealised, PropagationMean,
};
use ceiling_core::metrics::RunSummary;

use super::{FREE_HUB, HANDLE, REUSE, S, SEND, Tiny, WIRE};
use super::{assert_close, assert_ns, decided_at, decision, format_seconds, manners, metric_value};
use crate::sweep::load;

const ONE_NS: u64 = 1;
const LATER: u64 = 6 * S;
const SWARM: u32 = 250;
/// A single task. A trace needs two rows, so the second arrives long after the run ends.
const ONCE: &str = "0,1,7\n100000,1,8";

fn run_independent(rows: &str, agent_count: u32, learning: &str, settings: &[&str]) -> RunSummary {
    let planes = format!("assignment = \"fixed\"\ncoordination.independent = {{}}\nlearning.{learning}");
    Tiny { agent_count, rows, planes: &planes, settings }.run()
}

/// Duration of a broadcast. One job sends 249 packets, which all leave when the job ends.
const BROADCAST_TIME: u64 = (SWARM as u64 - 1) * SEND + WIRE + HANDLE;

#[test]
fn a_broadcast_reaches_all_agents_at_the_same_instant() {
    let summary = run_independent(ONCE, SWARM, "broadcast = {}", &[]);
    assert_close(&summary, Messages, 249.0);
    assert_close(&summary, Coverage, 1.0);
    assert_close(&summary, Copies, 0.0);
    assert_ns(&summary, PropagationMean, BROADCAST_TIME as f64);
    assert_close(&summary, PathsPotential, 250.0 * 249.0 / 2.0);
}

#[test]
fn a_broadcast_outcome_is_reused_if_it_is_handled_before_the_task_arrives() {
    let twice = |work: u64| {
        let rows = format!("0,{},7\n6,{},7", format_seconds(work), format_seconds(work));
        let summary = run_independent(&rows, SWARM, "broadcast = {}", &[]);
        assert_ne!(decision(&summary, 0).agent, decision(&summary, 1).agent);
        summary
    };
    let latest = LATER - BROADCAST_TIME;
    let in_time = twice(latest - ONE_NS);
    assert_eq!(manners(&in_time), [Solved, Reused]);
    // Neither task needs a lookup.
    assert_eq!([0, 1].map(|number| decided_at(&in_time, number)), [latest - ONE_NS, LATER + REUSE]);
    assert_close(&in_time, PathsRealised, 1.0);
    assert_eq!(manners(&twice(latest + ONE_NS)), [Solved, Solved]);
}

#[test]
fn a_single_agent_sends_no_messages() {
    for learning in ["broadcast = {}", "gossip = {}"] {
        let summary = run_independent("0,1,7\n9,1,7", 1, learning, &[]);
        assert_eq!((summary.counts.sent, manners(&summary)), (0, vec![Solved, Reused]), "{learning}");
    }
}

#[test]
fn repeated_delivery_and_gossip_overcome_message_loss() {
    let lossy = "topology.tiny.transport={ loss = 0.3, retry.timeout = '1 s' }";
    let coverage = |learning: &str| metric_value(&run_independent(ONCE, SWARM, learning, &[lossy]), Coverage);
    assert_eq!(coverage("broadcast.delivery = \"repeated\""), 1.0);
    let reached = coverage("broadcast = {}");
    // The tolerance is four standard errors of 249 draws.
    assert!((reached - 0.7).abs() < 4.0 * (0.3_f64 * 0.7 / 249.0).sqrt(), "{reached}");
    // Gossip is redundant enough to reach almost every agent.
    assert!(coverage("gossip = {}") > 0.98);
}

/// Runs two agents that take turns, with a gossip round at every full second.
fn in_rounds(rows: &str, gossip: &str) -> RunSummary {
    let planes = format!(
        "{FREE_HUB}\nlearning.gossip = {{ interval = \"1 s\", synchronised = true, fanout = 1, {gossip} }}"
    );
    Tiny { agent_count: 2, rows, planes: &planes, settings: &[] }.run()
}

/// Time from a task's arrival until its agent starts a lookup: the trip to the zero-cost hub, and the instruction back.
const UNTIL_CONSULT: u64 = 2 * WIRE + HANDLE;

#[test]
fn an_outcome_is_gossiped_in_the_next_round() {
    let twice = |decided: u64| {
        let work = decided - UNTIL_CONSULT;
        in_rounds(&format!("0,{},7\n6,9,7", format_seconds(work)), "forward = { rounds = 1 }")
    };
    let fifth = twice(5 * S - ONE_NS);
    assert_eq!(manners(&fifth), [Solved, Reused]);
    // Agent 1's instruction waits, because the agent forwards the outcome in the round at 6 s.
    assert_eq!(decided_at(&fifth, 1), LATER + SEND + HANDLE + REUSE);
    // Agent 0 gossips the outcome once, at 5 s, after sending its result. The reuse is not published.
    assert_ns(&fifth, PropagationMean, (2 * SEND + WIRE + HANDLE) as f64);
    let news = |summary: &RunSummary| {
        let traffic = summary.traffic.iter().find(|traffic| traffic.kind == "news");
        traffic.and_then(|traffic| traffic.messages_per_task).expect("tasks completed")
    };
    // The receiver also forwards the outcome once, back to its sender.
    assert_close(&fifth, Copies, 1.0 / 2.0);
    assert_eq!(news(&fifth), 1.0);
    // An outcome produced exactly at a round waits for the next round, which is too late for the second task.
    let sixth = twice(5 * S);
    assert_eq!(manners(&sixth), [Solved, Solved]);
    assert_eq!(decided_at(&sixth, 1), LATER + UNTIL_CONSULT + 9 * S);
}

/// Agent 0 solves two problems between two rounds. The older outcome is sent only if the message can hold two packets.
#[test]
fn a_gossip_message_contains_the_newest_packets() {
    let with_packets = |packets: u32| -> Vec<Manner> {
        let rows = "0,1,1\n0.1,9,9\n2,1,2\n20,30,3\n21,1,2\n25,1,1";
        let gossip = format!("interval = \"10 s\", forward = {{ rounds = 1 }}, packets = {packets}");
        let planes = format!("{FREE_HUB}\nlearning.gossip = {{ synchronised = true, fanout = 1, {gossip} }}");
        let summary = Tiny { agent_count: 2, rows, planes: &planes, settings: &[] }.run();
        let agents = (0..6).map(|number| decision(&summary, number).agent);
        assert!(agents.eq([0, 1, 0, 0, 1, 1]));
        manners(&summary)
    };
    assert_eq!(with_packets(1), [Solved, Solved, Solved, Solved, Reused, Solved]);
    assert_eq!(with_packets(2), [Solved, Solved, Solved, Solved, Reused, Reused]);
}

/// Each agent that learns an outcome forwards it to `fanout` agents in each of `rounds` rounds.
#[test]
fn the_message_count_follows_from_rounds_and_fanout() {
    for (rounds, fanout) in [(1, 2), (4, 3), (2, 249), (1, 1_000)] {
        let gossip = format!("gossip = {{ forward = {{ rounds = {rounds} }}, fanout = {fanout} }}");
        let summary = run_independent(ONCE, SWARM, &gossip, &[]);
        let (messages, copies) = (metric_value(&summary, Messages), metric_value(&summary, Copies));
        let heard_count = 1.0 + messages - copies;
        assert_eq!(messages, heard_count * f64::from(rounds) * f64::from(fanout.min(249)), "{gossip}");
        assert_eq!(heard_count, 1.0 + 249.0 * metric_value(&summary, Coverage), "{gossip}");
        assert_eq!(summary.counts.in_flight, 0);
    }
}

/// Once the outcome has spread, there are no more messages or events.
#[test]
fn gossip_stops_when_there_is_nothing_new() {
    let events = |duration: &str| {
        let summary = run_independent(ONCE, SWARM, "gossip = {}", &[&format!("duration={duration}")]);
        assert!(metric_value(&summary, Coverage) > 0.99);
        (summary.counts.events, summary.counts.sent)
    };
    assert_eq!(events("20 s"), events("2000 s"));
    let sent_while_kept = |duration: &str| {
        let forward = "gossip.forward = \"while_kept\"";
        run_independent(ONCE, SWARM, forward, &[&format!("duration={duration}")]).counts.sent
    };
    // With `while_kept`, each agent keeps sending three messages in each of five rounds per second.
    let more = sent_while_kept("40 s") - sent_while_kept("20 s");
    assert_eq!(more, 20 * 5 * 3 * u64::from(SWARM));
}

#[test]
fn unsynchronized_rounds_are_spread_over_the_interval() {
    // The outcome is sent in the agent's next round, which is up to one interval away.
    let delays = (0..20).map(|start| {
        let rows = format!("{start}.1,0.2,7\n100000,1,8");
        let gossip = "gossip = { interval = \"100 s\", fanout = 249, forward = { rounds = 1 } }";
        metric_value(&run_independent(&rows, SWARM, gossip, &[]), PropagationMean)
    });
    let delays: Vec<f64> = delays.collect();
    assert!(delays.iter().all(|delay| (0.0..101.0).contains(delay)), "{delays:?}");
    let mean = delays.iter().sum::<f64>() / delays.len() as f64;
    // Each start time selects a new random agent, so this is the mean of 20 uniform draws. The tolerance is four
    // standard errors.
    assert!((mean - 50.0).abs() < 4.0 * 100.0 / (12.0_f64 * 20.0).sqrt(), "{mean}");
}

#[test]
fn a_gossip_interval_of_zero_is_rejected() {
    let text = "agents = [2]\nduration = \"9 s\"\nworkload.problems = {}\n[[topology]]\nname = \"endless\"\n\
                coordination.independent = {}\nlearning.gossip.interval = \"0 s\"\n";
    let report = load(text, &[]).expect_err("the scenario is invalid");
    assert!(
        report.contains("the gossip interval is zero, so simulated time would never advance"),
        "{report}"
    );
    assert!(report.contains("learning.gossip.interval"), "{report}");
}
