//! Bucket splitting, which spreads the load of a hot bucket if the signatures in it differ.

use ceiling_core::metrics::MetricKey::{HottestStation, Messages};
use ceiling_core::random::mixed;
use ceiling_testing::{record, sized, two_forms};

use super::{FREE_HUB, Tiny, metric_value};
use crate::sweep::load;

const AGENTS: u32 = 60;
/// Tasks arrive 10 ms apart.
const ARRIVALS: u64 = 4_000;
const SECONDS: f64 = 40.0;

/// Returns the utilization of the busiest station when `problems` arrive in order, without and with splitting.
fn peak_utilization(problems: impl Iterator<Item = u64>, bands: &str) -> [f64; 2] {
    let row = |(number, problem): (u64, u64)| format!("{}.{:02},0.1,{problem}", number / 100, number % 100);
    let rows: Vec<String> = (0..ARRIVALS).zip(problems).map(row).collect();
    let planes = format!(
        "{FREE_HUB}\nlearning.outcome_routing = {{ route = \"index\", mode = \"pull\", bands = \"{bands}\", \
         split_above = 50, index_interval = \"1 s\" }}"
    );
    [false, true].map(|split| {
        let split = format!("topology.tiny.learning.outcome_routing.split={split}");
        let settings = ["duration=40 s", "knowledge.memory=0", split.as_str()];
        let summary =
            Tiny { agent_count: AGENTS, rows: &rows.join("\n"), planes: &planes, settings: &settings };
        let summary = summary.run();
        assert!(metric_value(&summary, Messages) > 0.0);
        metric_value(&summary, HottestStation)
    })
}

/// The signatures of 4,000 problems agree in 16 bits only, so one of four bands maps them all to the same bucket. The
/// pull and the publish of each problem cost the bucket's rendezvous agent 3 ms.
#[test]
fn a_hot_bucket_with_different_signatures_is_split() {
    two_forms!();
    let is_alike = |problem: &u64| mixed(*problem, 0) & 0xffff == 7;
    // Such problems take long to find, so the quick form repeats a few hundred.
    let problems: Vec<u64> = (1..).filter(is_alike).take(sized(400, ARRIVALS as usize)).collect();
    let [off, on] = peak_utilization(problems.into_iter().cycle(), "4x16");
    println!("{off} without splitting, {on} with it");
    record([off, on]);
    let of_hot_bucket = ARRIVALS as f64 * 0.003 / SECONDS;
    assert!(off > of_hot_bucket, "the owner of the hot bucket should be the bottleneck");
    // The bucket starts with 200 packets and pulls per second, and the limit is 50, so a quarter of the load remains.
    assert!(on < off - of_hot_bucket * 0.7, "{on}");
}

/// A single problem has one signature, and the band uses all 64 bits, so there is nothing to split on.
#[test]
fn a_bucket_with_one_signature_is_not_split() {
    let [off, on] = peak_utilization(std::iter::repeat(7), "1x64");
    assert!((off - on).abs() < 1e-12, "{off} without splitting, {on} with it");
}

#[test]
fn splitting_is_rejected_with_dht_routing() {
    let text = "agents = [3]\nduration = \"9 s\"\nworkload.problems = {}\n[[topology]]\nname = \"deaf\"\n\
                coordination.independent = {}\nlearning.outcome_routing = { split = true }";
    let report = load(text, &[]).expect_err("the scenario is invalid");
    assert!(
        report
            .contains("`split` does not work with `route = \"dht\"`, which cannot notify agents of a split"),
        "{report}"
    );
    assert!(report.contains("^^^^"), "the error should point to the value: {report}");
    let by_index = "topology.deaf.learning.outcome_routing.route=index";
    assert!(load(text, &[by_index]).is_ok());
}
