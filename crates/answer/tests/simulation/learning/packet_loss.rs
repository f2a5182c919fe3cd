//! Delivery of outcome packets over a lossy network.

use ceiling_core::metrics::MetricKey::{Coverage, Messages, RetryMean, RoutingHops};
use ceiling_core::metrics::{MetricKey, RunSummary};
use ceiling_experiment::analysis::Estimate;

use crate::sweep::Sweep;

const AGENTS: f64 = 200.0;
const LOSS: f64 = 0.3;

/// Each agent is interested in one of 20 families. At 100 s it solves one problem of that family and publishes the
/// outcome to the other interested agents. No message is in flight at the end of the run.
const SCENARIO: &str = r#"
    agents = [200]
    replicates = 20
    duration = "190 s"
    warm_up = "0 s"
    agent = { send = "0 s", handle = "0 s" }
    workload.arrivals.closed.think = "100 s"
    workload.task.solve = "1 s"
    workload.problems = { count = 1000, families = 20, popularity = 0, spread = "0 %", specialisation = "100 %" }
    knowledge.memory = 1
    [[topology]]
    name = "lossy"
    coordination.independent = {}
    transport.retry.timeout = "100 ms"
    learning.outcome_routing = { route = "index", mode = "push", bands = "1x64", fanout = 1000 }
"#;

const LOSSY: &str = "topology.transport.loss=0.3";
const REPEATED: &str = "topology.learning.outcome_routing.delivery=repeated";

fn publish_once(settings: &[&str]) -> Sweep {
    let sweep = Sweep::of_text(SCENARIO, settings);
    for summary in sweep.summaries() {
        let counts = summary.counts;
        assert_eq!(counts.sent, counts.delivered + counts.dropped + counts.in_flight);
        assert_eq!(
            (counts.completed, counts.in_flight),
            (200, 0),
            "all tasks should be complete, with no message in flight"
        );
    }
    sweep
}

fn estimate(sweep: &Sweep, metric: MetricKey) -> Estimate {
    let values = sweep.cells[0].values_of(metric);
    Estimate::with_confidence(&values, 0.999).unwrap_or_else(|| panic!("no {}", metric.name()))
}

fn per_task(summary: &RunSummary, kind: &str) -> f64 {
    let traffic = summary.traffic.iter().find(|traffic| traffic.kind == kind);
    traffic.and_then(|traffic| traffic.messages_per_task).expect("messages of this kind were sent")
}

#[test]
fn a_lossless_network_reaches_every_interested_agent() {
    let sweep = publish_once(&[]);
    assert_eq!(estimate(&sweep, Coverage).mean, 1.0);
    assert!(sweep.summaries().all(|summary| summary.counts.dropped == 0));
}

/// An outcome reaches an interested agent if three things arrive: the publish message, at least one of the agent's two
/// subscriptions (sent at the start and when it meets the problem), and the push. One agent in 200 is the rendezvous
/// agent, which needs no message for its own outcome or subscription.
#[test]
fn at_most_once_delivery_does_not_recover_lost_packets() {
    let sweep = publish_once(&[LOSSY]);
    let arrives = 1.0 - LOSS;
    let is_subscribed = 1.0 - LOSS * LOSS;
    let by_others = (1.0 - 2.0 / AGENTS) * arrives * is_subscribed * arrives;
    let theory = by_others + (is_subscribed * arrives + arrives * arrives) / AGENTS;
    let found = estimate(&sweep, Coverage);
    println!("coverage: theory {theory:.4}, found {found:?}");
    assert!((found.mean / theory - 1.0).abs() < 0.03, "{found:?}");
    assert!(
        (found.mean - theory).abs() <= found.half_width.expect("the cell has several replicates"),
        "{found:?}"
    );
    // Loss reduces only the number of pushes. The same number of publishes and subscriptions is sent.
    for (lossy, lossless) in sweep.summaries().zip(publish_once(&[]).summaries()) {
        for kind in ["publish", "subscribe"] {
            assert_eq!(per_task(lossy, kind), per_task(lossless, kind), "{kind}");
        }
        assert!(lossy.counts.dropped > 0);
        assert_eq!(lossy.figures.value(RetryMean), Some(0.0));
    }
}

#[test]
fn repeated_delivery_reaches_every_interested_agent() {
    let (sweep, lossless) = (publish_once(&[LOSSY, REPEATED]), publish_once(&[]));
    assert_eq!(estimate(&sweep, Coverage).mean, 1.0);
    let sent = estimate(&sweep, Messages).mean / estimate(&lossless, Messages).mean;
    let theory = 1.0 / (1.0 - LOSS);
    println!("each message: theory {theory:.4} attempts, found {sent:.4}");
    assert!((sent / theory - 1.0).abs() < 0.01, "{sent}");
    assert!(sweep.summaries().all(|summary| summary.counts.dropped > 0));
}

/// When a message is lost on a multi-hop route, its remaining hops are never sent.
#[test]
fn a_lost_message_is_not_forwarded_further() {
    const DHT: &str = "topology.learning.outcome_routing.route=dht";
    let (lossy, lossless) = (publish_once(&[DHT, LOSSY]), publish_once(&[DHT]));
    assert!(estimate(&lossy, Coverage).mean < 0.3);
    assert_eq!(estimate(&lossless, Coverage).mean, 1.0);
    // Messages with shorter routes are more likely to arrive.
    let hops = [&lossy, &lossless].map(|sweep| estimate(sweep, RoutingHops).mean);
    println!("mean hops of delivered messages, lossy and lossless: {hops:?}");
    assert!(hops[0] < 0.95 * hops[1], "{hops:?}");
    for (lossy, lossless) in lossy.summaries().zip(lossless.summaries()) {
        for kind in ["publish", "subscribe"] {
            assert!(per_task(lossy, kind) < per_task(lossless, kind), "{kind}");
        }
    }
    let repeated = publish_once(&[DHT, LOSSY, REPEATED]);
    assert_eq!(estimate(&repeated, Coverage).mean, 1.0);
}
