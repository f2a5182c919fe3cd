//! Gamma arrival processes, compared with GI/M/1.

use ceiling_core::metrics::MetricKey::{HubCpu, HubWaitMean, HubWaitP99, HubWaitRatio};
use ceiling_testing::two_forms;

use super::assert_agrees;
use super::theory::gi_m_1_wait_ratio;
use crate::sweep::Sweep;

#[test]
fn bursty_arrivals_match_gi_m_1() {
    two_forms!(25);
    let sweep = Sweep::of_file("oracles/gi_m1.toml", &[]);
    let (load, demand_s) = (0.4, 0.1);
    let root = gi_m_1_wait_ratio(load, 2.0);
    let scale_s = demand_s / (1.0 - root);
    let claims = [
        (HubCpu, load),
        (HubWaitRatio, root),
        (HubWaitMean, root * scale_s),
        (HubWaitP99, libm::log(100.0 * root) * scale_s),
    ];
    assert_agrees(&sweep, "hub", 30, &claims);
}

/// A gamma process with a coefficient of variation of 1 is Poisson, so the waits are those of M/M/1.
#[test]
fn a_gamma_process_with_cv_1_is_poisson() {
    two_forms!(25);
    let overrides = ["replicates=10", "workload.arrivals.gamma.cv=1"];
    let sweep = Sweep::of_file("oracles/gi_m1.toml", &overrides);
    assert_agrees(&sweep, "hub", 30, &[(HubWaitRatio, 0.4), (HubWaitMean, 0.4 * 0.1 / 0.6)]);
}
