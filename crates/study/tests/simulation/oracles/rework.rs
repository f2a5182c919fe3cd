//! Rework: how often steps are done that are sent back with probability p, at most m times: Σ pᵏ for k from 0 to m.

use ceiling_core::metrics::MetricKey::{DecideMean, Rework};

use super::{assert_agrees, assert_is_felt};
use crate::sweep::Sweep;

/// A draft of 1 s and a review of 2 s, at which 40 % are sent back, and a publication of 3 s.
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

/// The passes of a loop on average.
fn passes(share: f64, at_most: u32) -> f64 {
    (0..at_most).fold(1.0, |passes, _| 1.0 + share * passes)
}

#[test]
fn a_loop_is_passed_as_often_as_a_cut_geometric_law_says() {
    let sweep = Sweep::of_text(REVIEWED, &[]);
    let passes = passes(0.4, 3);
    let claims = [(DecideMean, 3.0 * passes + 3.0), (Rework, (2.0 * passes - 2.0) / (2.0 * passes + 1.0))];
    assert_agrees(&sweep, "free", 40, &claims);
}

/// With so many repetitions that hardly any workflow needs them all, the mean is 1 ÷ (1 − p).
#[test]
fn the_limit_is_felt_until_it_is_far() {
    let unlimited = [(DecideMean, 3.0 / 0.6 + 3.0)];
    let limit = |count: u32| {
        Sweep::of_text(REVIEWED, &[&format!("workload.workflow.step.review.rework.at_most={count}")])
    };
    assert_agrees(&limit(20), "free", 40, &unlimited);
    assert_is_felt(&limit(2), "free", 40, &unlimited);
}

/// Every second call fails, and its work is given up: half of the drafts are written, half of these are reviewed, and half
/// of what is reviewed is begun once more.
#[test]
fn what_is_given_up_is_not_done_again() {
    let sweep = Sweep::of_text(
        r#"
        agents = [200]
        replicates = 20
        duration = "20000 s"
        warm_up = "100 s"
        workload.arrivals.poisson.rate = "2 /s"
        provider = { failures = 0.5, retry = { tries = 1 } }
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
