//! Properties of the generated workload: correlations between tasks, token counts, costs and kinds of work.

use ceiling_core::metrics::MetricKey::{
    Cost, DecideMean, InputTokens, OutputTokens, RoundIcc, TaskLatencyMean, TaskLatencyP50, TaskLatencyP90,
};
use ceiling_testing::two_forms;

use super::assert_agrees;
use crate::sweep::Sweep;

const ROUNDS: &str = r#"
    agents = [10]
    replicates = 20
    duration = "20000 s"
    warm_up = "100 s"
    workload.correlation.round = 0.5
    workload.task.solve = { uniform = { lower = "0.5 s", upper = "1.5 s" } }
    [[topology]]
    name = "alone"
    coordination.independent = {}
"#;

/// Under a Gaussian copula with correlation r, two uniform variables have the correlation 6 ÷ π × asin(r ÷ 2).
#[test]
fn uniform_durations_in_a_round_correlate_as_in_a_gaussian_copula() {
    two_forms!(25);
    let theory = 6.0 / std::f64::consts::PI * libm::asin(0.25);
    assert_agrees(&Sweep::of_text(ROUNDS, &[]), "alone", 10, &[(RoundIcc, theory)]);
}

/// Under a Gaussian copula with correlation r, two lognormal variables have the correlation (exp(rσ²) − 1) ÷ (exp(σ²) −
/// 1).
#[test]
fn lognormal_durations_in_a_round_correlate_as_in_a_gaussian_copula() {
    two_forms!(25);
    let overrides = ["workload.task.solve={ lognormal = { mean = '1 s', cv = 0.5 } }"];
    let theory = libm::expm1(0.5 * libm::log(1.25)) / 0.25;
    assert_agrees(&Sweep::of_text(ROUNDS, &overrides), "alone", 10, &[(RoundIcc, theory)]);
}

/// Each epoch multiplies the constant step duration by a lognormal factor with mean 1.
#[test]
fn epochs_make_constant_step_durations_lognormal() {
    two_forms!(16);
    let scenario = r#"
        agents = [40]
        replicates = 20
        duration = "5000 s"
        warm_up = "10 s"
        agent = { send = "0 s", handle = "0 s" }
        workload.arrivals.poisson.rate = "20 /s"
        workload.task.solve = "100 ms"
        workload.correlation.epoch = { length = "500 ms", cv = 0.5 }
        [[topology]]
        name = "free"
        coordination.hub.result = "0 s"
        transport.latency = "0 s"
    "#;
    let variance = libm::log(1.25);
    let quantile = |normal: f64| 0.1 * libm::exp(variance.sqrt() * normal - variance / 2.0);
    let claims = [
        (TaskLatencyMean, 0.1),
        (TaskLatencyP50, quantile(0.0)),
        (TaskLatencyP90, quantile(1.281_551_565_544_6)),
    ];
    assert_agrees(&Sweep::of_text(scenario, &[]), "free", 40, &claims);
}

#[test]
fn token_counts_determine_step_duration_and_cost() {
    let scenario = r#"
        agents = [10]
        replicates = 10
        duration = "20000 s"
        warm_up = "100 s"
        [workload.tokens]
        input = { uniform = { lower = 1000, upper = 3000 } }
        output = { exponential = { mean = 200 } }
        base = "1 s"
        per_output = "10 ms"
        per_input = "100 us"
        [workload.prices]
        input_per_million = 3
        output_per_million = 15
        [[topology]]
        name = "alone"
        coordination.independent = {}
    "#;
    let claims = [
        (InputTokens, 2_000.0),
        (OutputTokens, 200.0),
        (DecideMean, 1.0 + 2.0 + 0.2),
        (Cost, (2_000.0 * 3.0 + 200.0 * 15.0) / 1e6),
    ];
    assert_agrees(&Sweep::of_text(scenario, &[]), "alone", 10, &claims);
}

/// Steps take 1 s for three quarters of the workflows and 5 s for the rest, unless a step sets its own duration.
#[test]
fn a_kind_of_work_sets_the_default_duration_of_every_step() {
    two_forms!(16);
    let sweep = Sweep::of_text(
        r#"
        agents = [100]
        replicates = 20
        duration = "20000 s"
        warm_up = "100 s"
        workload.arrivals.poisson.rate = "2 /s"
        workload.task.solve = "1 s"
        workload.tokens = { input = 1000 }
        [[workload.kind]]
        name = "small"
        share = 3
        [[workload.kind]]
        name = "large"
        share = 1
        solve = "5 s"
        input = 9000
        [[workload.workflow.step]]
        name = "read"
        [[workload.workflow.step]]
        name = "write"
        after = ["read"]
        [[workload.workflow.step]]
        name = "send"
        after = ["write"]
        solve = "10 s"
        [[topology]]
        name = "free"
        coordination.independent = {}
        "#,
        &[],
    );
    let claims = [(DecideMean, 2.0 * (0.75 + 0.25 * 5.0) + 10.0), (InputTokens, 3.0 * (750.0 + 2250.0))];
    assert_agrees(&sweep, "free", 100, &claims);
}
