//! Rework loops. A step that is sent back with probability p, at most m times, runs Σ pᵏ times on average, for k from 0
//! to m.

use ceiling_core::metrics::MetricKey::{DecideMean, Rework};
use ceiling_testing::two_forms;

use super::{assert_agrees, assert_disagrees};
use crate::sweep::Sweep;

/// A draft of 1 s, a review of 2 s that sends 40 % of the drafts back, and a publication of 3 s.
const REVIEWED: &str = r#"
    agents = [40]
    replicates = 20
    duration = "20000 s"
    warm_up = "100 s"
    workload.arrivals.poisson.rate = "1 /s"
    [[workload.workflow.step]]
    name = "draft"
    solve = "1 s"
    [[workload.workflow.step]]
    name = "review"
    after = ["draft"]
    solve = "2 s"
    rework = { to = "draft", share = "40 %", at_most = 3 }
    [[workload.workflow.step]]
    name = "publish"
    after = ["review"]
    solve = "3 s"
    [[topology]]
    name = "free"
    coordination.independent = {}
"#;

/// Returns the mean number of passes through a loop.
fn passes(probability: f64, at_most: u32) -> f64 {
    (0..at_most).fold(1.0, |passes, _| 1.0 + probability * passes)
}

#[test]
fn the_number_of_passes_follows_a_truncated_geometric_distribution() {
    two_forms!(9);
    let sweep = Sweep::of_text(REVIEWED, &[]);
    let passes = passes(0.4, 3);
    let claims = [(DecideMean, 3.0 * passes + 3.0), (Rework, (2.0 * passes - 2.0) / (2.0 * passes + 1.0))];
    assert_agrees(&sweep, "free", 40, &claims);
}

/// If `at_most` is so high that hardly any workflow reaches it, the mean number of passes is 1 ÷ (1 − p).
#[test]
fn only_a_low_repetition_limit_reduces_the_number_of_passes() {
    two_forms!(16);
    let unlimited = [(DecideMean, 3.0 / 0.6 + 3.0)];
    let limit = |count: u32| {
        Sweep::of_text(REVIEWED, &[&format!("workload.workflow.step.review.rework.at_most={count}")])
    };
    assert_agrees(&limit(20), "free", 40, &unlimited);
    assert_disagrees(&limit(2), "free", 40, &unlimited);
}

/// Half of the calls fail, which abandons their workflow. So half of the drafts complete, half of those complete their
/// review, and half of the reviews send the draft back.
#[test]
fn abandoned_workflows_are_not_reworked() {
    two_forms!(16);
    let sweep = Sweep::of_text(
        r#"
        agents = [200]
        replicates = 20
        duration = "20000 s"
        warm_up = "100 s"
        workload.arrivals.poisson.rate = "2 /s"
        provider = { failures = 0.5, retry = { max_attempts = 1 } }
        [[workload.workflow.step]]
        name = "draft"
        solve = "1 s"
        [[workload.workflow.step]]
        name = "review"
        after = ["draft"]
        solve = "2 s"
        rework = { to = "draft", share = "50 %", at_most = 1 }
        [[topology]]
        name = "free"
        coordination.independent = {}
        "#,
        &[],
    );
    let (first, again) = (0.5 + 0.25, 0.125 * (0.5 + 0.25));
    assert_agrees(&sweep, "free", 200, &[(Rework, again / (first + again))]);
}
