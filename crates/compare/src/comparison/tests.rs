//! Tests of which changes count as regressions.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_core::random::special::normal_quantile;
use csv::StringRecord;
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng, SeedableRng};

use super::*;
use crate::recorded::{CellKey, RecordedCell, RecordedRun};

/// Builds a study with one cell, which has one run for each latency.
fn study(latencies: &[&str]) -> RecordedStudy {
    let columns = ["topology", "agents", "replicate", "status", "task_latency_s_mean", "links_count"];
    let run = |(replicate, latency): (usize, &&str)| RecordedRun {
        replicate: replicate as u64,
        status: RunStatus::Complete,
        fields: StringRecord::from(vec!["hub", "10", &replicate.to_string(), "complete", latency, latency]),
    };
    let key = CellKey { axes: Vec::new(), topology: "hub".to_owned(), agent_count: 10 };
    RecordedStudy {
        scenario: "one".to_owned(),
        seed: 1,
        version: "1".to_owned(),
        columns: columns.map(str::to_owned).to_vec(),
        axis_count: 0,
        cells: vec![RecordedCell {
            key,
            runs: latencies.iter().enumerate().map(run).collect(),
            length: None,
        }],
    }
}

fn gate() -> Gate {
    let metrics = vec![MetricKey::TaskLatencyMean, MetricKey::Links];
    Gate { metrics, increase_max: 0.03, ..Gate::default() }
}

fn compared(base: RecordedStudy, new: RecordedStudy, gate: Gate) -> Comparison {
    Comparison::of(&[("one".to_owned(), Some(base), Some(new))], gate)
}

fn verdict(base: &[&str], new: &[&str], gate: Gate) -> ComparisonVerdict {
    compared(study(base), study(new), gate).verdict()
}

#[test]
fn equal_values_are_identical() {
    assert_eq!(verdict(&["1.5", "2.5"], &["1.5", "2.5"], gate()), ComparisonVerdict::Identical);
}

#[test]
fn a_consistent_ten_percent_slowdown_is_a_regression() {
    let comparison = compared(study(&["2", "2.1", "2.2"]), study(&["2.2", "2.31", "2.43"]), gate());
    // Mean 0.2133, s = 0.0153, so t = 24.2 and p = 0.002 with two degrees of freedom.
    let standings: Vec<Standing> = comparison.changes().map(|change| change.standing).collect();
    // The link count has no better direction, so it cannot regress.
    assert_eq!(standings, [Standing::Regressed, Standing::Within]);
    assert_eq!((comparison.verdict(), comparison.test_count), (ComparisonVerdict::Regressed, 1));
}

#[test]
fn a_worsening_below_the_threshold_passes() {
    assert_eq!(verdict(&["1", "2", "3"], &["1.02", "2.04", "3.06"], gate()), ComparisonVerdict::Within);
}

#[test]
fn a_higher_p99_passes_only_if_failed_tasks_now_succeed_and_the_mean_holds() {
    let change = |metric, base: f64, new: f64| Change::of(metric, &[base], &[new]).expect("one pair");
    let passes = |abandoned_ratio, mean_s| {
        let others = [
            change(MetricKey::GivenUp, 0.1, abandoned_ratio),
            change(MetricKey::TaskLatencyMean, 1.0, mean_s),
        ];
        gate().excuses(&change(MetricKey::TaskLatencyP99, 5.0, 6.0), &others)
    };
    assert_eq!([passes(0.0, 1.0), passes(0.1, 1.0), passes(0.0, 1.02)], [true, false, false]);
}

#[test]
fn an_improvement_passes() {
    assert_eq!(verdict(&["1", "2", "3"], &["0.5", "1", "1.5"], gate()), ComparisonVerdict::Within);
}

#[test]
fn an_undecided_change_beyond_the_threshold_passes_and_reports_the_replicates_needed() {
    let comparison = compared(study(&["1", "1", "1"]), study(&["1.5", "0.9", "1.1"]), gate());
    let change = comparison.changes().next().expect("one metric");
    assert_eq!((comparison.verdict(), change.standing), (ComparisonVerdict::Within, Standing::Within));
    // Mean 1/6, s = 0.30551: t(0.975, 15) = 2.1314 · s/√16 = 0.1628, t(0.975, 14) = 2.1448 · s/√15 = 0.1692.
    assert_eq!(change.replicates_needed, Some(16));
}

#[test]
fn an_undecided_change_fails_if_a_harm_is_likely_and_matters() {
    // t = 3.9 with two degrees of freedom: the two-sided test at 5 % needs 4.3, and the one-sided one 2.9.
    let standing = |base: &str, new: &[&str]| {
        let gate = Gate { metrics: Gate::usual_metrics(), ..gate() };
        compared(study(&[base; 3]), study(new), gate).changes().next().expect("one metric").standing
    };
    assert_eq!(standing("1", &["1.5", "1.9", "2.3"]), Standing::Unproven);
    assert_eq!(standing("0.01", &["0.015", "0.019", "0.023"]), Standing::Within);
}

#[test]
fn an_undecided_change_of_a_fast_kind_matters_in_proportion_to_its_latency() {
    let gate = Gate { metrics: Gate::usual_metrics(), ..gate() };
    let standing = |whole_s: f64| {
        let metric = MetricKey::TaskLatencyMean;
        let whole = Change::of(metric, &[whole_s; 3], &[whole_s; 3]).expect("three pairs");
        let change = Change::of(metric, &[0.01; 3], &[0.015, 0.019, 0.023]).expect("three pairs");
        let mut own = Change { kind: Some("small".to_owned()), ..change };
        own.judge(&[whole, own.clone()], false, 2, &gate);
        own.standing
    };
    assert_eq!([standing(1.0), standing(0.01)], [Standing::Unproven, Standing::Within]);
}

#[test]
fn only_more_solves_from_scratch_explain_more_wrong_answers() {
    let change = |metric, base: f64, new: f64| Change::of(metric, &[base], &[new]).expect("one pair");
    let explained = |reuse_ratio| {
        let all = [change(MetricKey::Throughput, 10.0, 20.0), change(MetricKey::Reuse, 0.5, reuse_ratio)];
        let gate = Gate { metrics: Gate::usual_metrics(), ..gate() };
        gate.due_to_throughput(&change(MetricKey::WrongByReuse, 0.02, 0.03), &all)
    };
    assert_eq!([explained(0.5), explained(0.75)], [0.02, 0.0]);
}

#[test]
fn a_change_within_the_threshold_is_open_if_its_interval_is_not() {
    let is_open = |new: &[&str]| {
        let comparison = compared(study(&["1", "1", "1"]), study(new), gate());
        assert_eq!(comparison.verdict(), ComparisonVerdict::Within);
        comparison.changes().any(Change::is_open)
    };
    assert_eq!([is_open(&["1.2", "0.8", "1.03"]), is_open(&["1.01", "1.011", "1.009"])], [true, false]);
}

#[test]
fn a_single_pair_is_judged_only_by_the_size_of_the_change() {
    assert_eq!(verdict(&["1"], &["1.04"], gate()), ComparisonVerdict::Regressed);
    assert_eq!(verdict(&["1"], &["1.02"], gate()), ComparisonVerdict::Within);
}

#[test]
fn a_change_below_the_minimum_delta_passes() {
    let gate = |delta| Gate { deltas_min: vec![(MetricKey::TaskLatencyMean, delta)], ..gate() };
    assert_eq!(verdict(&["0.1"], &["0.2"], gate(0.2)), ComparisonVerdict::Within);
    assert_eq!(verdict(&["0.1"], &["0.2"], gate(0.05)), ComparisonVerdict::Regressed);
}

#[test]
fn a_worse_status_is_a_regression_even_with_equal_values() {
    let mut new = study(&["1", "2"]);
    new.cells[0].runs[1].status = RunStatus::NoSteadyState;
    assert_eq!(compared(study(&["1", "2"]), new.clone(), gate()).verdict(), ComparisonVerdict::Regressed);
    assert_ne!(compared(new, study(&["1", "2"]), gate()).verdict(), ComparisonVerdict::Regressed);
}

#[test]
fn a_newly_censored_run_is_not_a_regression() {
    let mut new = study(&["1", "2"]);
    new.cells[0].runs[1].status = RunStatus::Censored;
    assert_eq!(compared(study(&["1", "2"]), new.clone(), gate()).verdict(), ComparisonVerdict::Identical);
    let mut worse = new.clone();
    worse.cells[0].runs[1].status = RunStatus::Unstable;
    assert_eq!(compared(new, worse, gate()).verdict(), ComparisonVerdict::Regressed);
}

#[test]
fn missing_values_are_a_regression_but_added_values_are_not() {
    let verdict = |base: &[&str], new: &[&str]| verdict(base, new, gate());
    assert_eq!(verdict(&["1", "2"], &["", ""]), ComparisonVerdict::Regressed);
    assert_eq!(verdict(&["1", "2"], &["1", ""]), ComparisonVerdict::Regressed);
    assert_eq!(verdict(&["", "2"], &["1", "2"]), ComparisonVerdict::Within);
    let mut without_column = study(&["1"]);
    without_column.columns[4] = "something_else".to_owned();
    let comparison = compared(study(&["1"]), without_column, gate());
    let gone: Vec<MetricKey> =
        comparison.cells().flat_map(CellComparison::gone).map(|one| one.metric).collect();
    assert_eq!(gone, [MetricKey::TaskLatencyMean]);
}

#[test]
fn a_pair_without_values_is_skipped() {
    assert_eq!(verdict(&["1", "", "2"], &["1", "", "2"], gate()), ComparisonVerdict::Identical);
    let comparison = compared(study(&["1", ""]), study(&["1.5", ""]), gate());
    assert_eq!(comparison.verdict(), ComparisonVerdict::Regressed);
}

#[test]
fn a_missing_cell_makes_the_comparison_incomplete_unless_allowed() {
    let mut base = study(&["1"]);
    let key = CellKey { agent_count: 20, ..base.cells[0].key.clone() };
    base.cells.push(RecordedCell { key, runs: base.cells[0].runs.clone(), length: None });
    let lacking = compared(base.clone(), study(&["1"]), gate());
    assert_eq!((lacking.verdict(), lacking.lacking_count()), (ComparisonVerdict::Incomplete, 1));
    let allowed = compared(base.clone(), study(&["1"]), Gate { allows_missing: true, ..gate() });
    assert_eq!(allowed.verdict(), ComparisonVerdict::Within);
    assert_eq!(compared(base, study(&["2"]), gate()).verdict(), ComparisonVerdict::Regressed);
}

#[test]
fn studies_with_different_seeds_are_incomparable() {
    let comparison = compared(study(&["1"]), RecordedStudy { seed: 2, ..study(&["1"]) }, gate());
    assert_eq!(comparison.verdict(), ComparisonVerdict::NoBaseline);
    assert_eq!(
        comparison.studies[0].outcome.as_ref().err(),
        Some(&Incomparable::OtherSeed { base: 1, new: 2 })
    );
}

#[test]
fn cells_that_are_only_new_are_listed_and_the_others_compared() {
    let mut new = study(&["1"]);
    let key = CellKey { agent_count: 20, ..new.cells[0].key.clone() };
    new.cells.push(RecordedCell { key: key.clone(), runs: new.cells[0].runs.clone(), length: None });
    let comparison = compared(study(&["1"]), new, gate());
    let (_, paired) = comparison.paired().next().expect("both have one cell");
    assert_eq!(paired.missing, [Missing { key, is_in_baseline: false }]);
    assert_eq!(comparison.verdict(), ComparisonVerdict::Identical);
}

#[test]
fn an_added_study_is_ignored_but_a_missing_study_makes_the_comparison_incomplete() {
    let pairs = [
        ("both".to_owned(), Some(study(&["1"])), Some(study(&["1"]))),
        ("new".to_owned(), None, Some(study(&["1"]))),
    ];
    assert_eq!(Comparison::of(&pairs, gate()).verdict(), ComparisonVerdict::Identical);
    assert_eq!(Comparison::of(&pairs[1..], gate()).verdict(), ComparisonVerdict::NoBaseline);
    let gone = ("gone".to_owned(), Some(study(&["1"])), None);
    let with_gone = Comparison::of(&[&pairs[..], &[gone]].concat(), gate());
    assert_eq!((with_gone.verdict(), with_gone.lacking_count()), (ComparisonVerdict::Incomplete, 1));
}

/// If the results differ only by noise, at most 5 % of comparisons should call a regression proven. Out of 400, that is 20, plus a margin
/// of three standard deviations (4.4 each).
#[test]
fn noise_rarely_counts_as_a_proven_regression() {
    let mut random = ChaCha8Rng::seed_from_u64(7);
    let mut latency = || {
        format!("{}", 10.0 + 2.0 * normal_quantile((f64::from(random.next_u32()) + 0.5) / 4_294_967_296.0))
    };
    let mut noisy = |cell_count: u64| {
        let cells = (0..cell_count).map(|agent_count| {
            let latencies: Vec<String> = (0..4).map(|_| latency()).collect();
            let texts: Vec<&str> = latencies.iter().map(String::as_str).collect();
            let RecordedCell { key, runs, length } = study(&texts).cells.remove(0);
            RecordedCell { key: CellKey { agent_count, ..key }, runs, length }
        });
        RecordedStudy { cells: cells.collect(), ..study(&[]) }
    };
    let fails = |base, new| {
        compared(base, new, gate()).changes().any(|change| change.standing == Standing::Regressed)
    };
    let failed = (0..400).filter(|_| fails(noisy(12), noisy(12))).count();
    assert!(failed <= 33, "{failed} of 400");
}
