//! The number of gossip rounds that a rumor needs to reach all agents.

use ceiling_core::metrics::MetricKey::{Copies, InboxBusyP50, Messages};
use ceiling_core::metrics::RunSummary;
use ceiling_testing::{sized, two_forms};

use super::assert_agrees;
use crate::sweep::Sweep;

/// Returns the number of agents that have received the rumor. Each message either informs a new agent or is a
/// duplicate.
fn informed_count(summary: &RunSummary) -> u32 {
    let value = |metric| summary.figures.value(metric).expect("the task was completed");
    assert_eq!((summary.counts.completed, summary.counts.in_flight), (1, 0));
    (value(Messages) - value(Copies)).round() as u32
}

/// Returns the number of rounds that each replicate needs to inform all agents, by lengthening the run one round at a
/// time.
fn rounds(agent_count: u32, replicate_count: usize, settings: &[&str]) -> Vec<u32> {
    let mut rounds = vec![None; replicate_count];
    for round in 1.. {
        let size = format!("agents=[{agent_count}]");
        let replicates = format!("replicates={replicate_count}");
        let duration = format!("duration={round}.5 s");
        let overrides = [&[size.as_str(), &replicates, &duration], settings].concat();
        let sweep = Sweep::of_file("oracles/rumour.toml", &overrides);
        let informed: Vec<u32> = sweep.summaries().map(informed_count).collect();
        for (first, informed) in rounds.iter_mut().zip(&informed) {
            // With a fanout of 1, the number of informed agents can at most double in a round.
            assert!(u64::from(*informed) < 1 << round || !settings.is_empty());
            if first.is_none() && *informed == agent_count - 1 {
                *first = Some(round);
            }
        }
        if rounds.iter().all(Option::is_some) {
            break;
        }
    }
    rounds.into_iter().flatten().collect()
}

fn mean(rounds: &[u32]) -> f64 {
    f64::from(rounds.iter().sum::<u32>()) / rounds.len() as f64
}

#[test]
fn the_number_of_rounds_matches_pittels_analysis() {
    two_forms!();
    let sizes = [(1_000, sized(6, 20), 14.79, 19.67), (10_000, 5, 21.09, 25.98)];
    for (agent_count, replicate_count, lower, upper) in sizes.into_iter().take(sized(1, 2)) {
        let rounds = rounds(agent_count, replicate_count, &[]);
        let mean = mean(&rounds);
        println!("{agent_count} agents: {mean:.2} rounds, {rounds:?}");
        assert!((lower..=upper).contains(&mean), "{agent_count} agents: {mean} rounds");
    }
}

/// With a fanout of 2, a rumor needs about log₃ N + ln N ÷ 2 rounds.
#[test]
fn a_fanout_of_two_needs_fewer_rounds() {
    let two = rounds(1_000, 10, &["topology.rumour.learning.gossip.fanout=2"]);
    println!("{two:?}");
    assert!(mean(&two) < 14.0, "{two:?}");
}

/// While all agents have news to send, inbox utilization is fanout × (handle + send) ÷ interval, for any N.
#[test]
fn inbox_utilization_under_constant_gossip_matches_the_message_costs() {
    two_forms!(4);
    let run = |send: &str, fanout: u32| {
        let fanout = format!("topology.rumour.learning.gossip.fanout={fanout}");
        let overrides = [
            "agents=[50]",
            "replicates=6",
            "duration=400 s",
            "warm_up=100 s",
            "agent.handle=50 ms",
            send,
            fanout.as_str(),
        ];
        Sweep::of_file("oracles/rumour.toml", &overrides)
    };
    let below = run("agent.send=20 ms", 10);
    assert_agrees(&below, "rumour", 50, &[(InboxBusyP50, 10.0 * 0.07)]);
    // The load is 20 × 65 ms per second, which is 1.3 × the capacity of an inbox.
    let beyond = run("agent.send=15 ms", 20).cell("rumour", 50).values_of(InboxBusyP50);
    assert!(beyond.iter().all(|busy| *busy > 0.98), "{beyond:?}");
}
