//! The measured rates are those of a plain replay, and the forecast holds for ten times the queries.

use ceiling_queries::{Estimate, Evidence, Fit, THRESHOLDS};
use ceiling_testing::{record, sized, two_forms};

use crate::population::{Row, direction, rows};
use crate::{fit, shuffled, unlabeled};

/// The errors of estimates, and how often their intervals held.
#[derive(Debug, Default)]
pub(crate) struct Score {
    errors: Vec<f64>,
    held_count: usize,
    width_sum: f64,
}

impl Score {
    pub(crate) fn add(&mut self, estimate: Estimate, truth: f64) {
        self.errors.push((estimate.ratio - truth).abs());
        self.held_count += usize::from(estimate.contains(truth));
        self.width_sum += estimate.high - estimate.low;
    }

    pub(crate) fn mean_error(&self) -> f64 {
        self.errors.iter().sum::<f64>() / self.errors.len() as f64
    }

    pub(crate) fn coverage(&self) -> f64 {
        self.held_count as f64 / self.errors.len() as f64
    }

    pub(crate) fn summary(&self) -> String {
        let count = self.errors.len();
        let largest = self.errors.iter().copied().fold(0.0, f64::max);
        let [mean, largest, held, width] =
            [self.mean_error(), largest, self.coverage(), self.width_sum / count as f64]
                .map(|one| 100.0 * one);
        format!(
            "{count} cases, mean error {mean:.1}, largest {largest:.1}, held {held:.0} %, width {width:.0}"
        )
    }
}

/// Scores the forecasts of the hits and of the wrong hits from each of `samples` against the rates of `whole`.
pub(crate) fn scores<'a>(samples: impl Iterator<Item = &'a [Row]>, whole: &Fit) -> [Score; 2] {
    let [mut hits, mut wrong] = [Score::default(), Score::default()];
    for sample in samples {
        for (row, truth) in fit(sample).thresholds.iter().zip(&whole.thresholds) {
            hits.add(row.forecast_hits, truth.hit_ratio);
            if let Some((estimate, truth)) = row.wrong.zip(truth.wrong) {
                wrong.add(estimate.forecast, truth.sample.ratio);
            }
        }
    }
    [hits, wrong]
}

/// The numbers of hits and of wrong hits in one replay, by a scan of all stored queries.
fn scan(rows: &[Row], threshold: f64) -> [usize; 2] {
    let dot = |one: &Row, other: &Row| -> f64 {
        one.embedding.iter().zip(&other.embedding).map(|(one, other)| one * other).sum()
    };
    let (mut stored, mut counts) = (Vec::<(&Row, f64)>::new(), [0, 0]);
    for row in rows {
        let length = dot(row, row).sqrt();
        let cosines = stored.iter().map(|(other, own)| (dot(row, other) / length / own, *other));
        match cosines.max_by(|one, other| one.0.total_cmp(&other.0)).filter(|best| best.0 >= threshold) {
            Some((_, source)) => counts = [counts[0] + 1, counts[1] + usize::from(source.label != row.label)],
            None => stored.push((row, length)),
        }
    }
    counts
}

#[test]
fn the_sample_has_the_hits_and_wrong_hits_of_a_scan() {
    let rows = rows(500, 1);
    let fit = fit(&rows);
    assert_eq!(fit.evidence, Evidence::Labels);
    for (row, threshold) in fit.thresholds.iter().zip(THRESHOLDS).step_by(2) {
        let scans = (0..8).map(|seed| scan(&shuffled(&rows, seed), threshold));
        let [hits, wrong] = scans.fold([0.0; 2], |sum, one| [0, 1].map(|at| sum[at] + one[at] as f64 / 8.0));
        assert!((row.hit_ratio - hits / 500.0).abs() < 0.005, "{hits} {row:?}");
        assert!((row.wrong.unwrap().sample.ratio - wrong / hits).abs() < 0.03, "{wrong} {row:?}");
    }
}

#[test]
fn without_labels_the_hits_are_the_same_and_the_wrong_hits_are_unknown() {
    let rows = rows(500, 1);
    let (labeled, fit) = (fit(&rows), fit(&unlabeled(&rows)));
    assert_eq!((fit.evidence, fit.mix.answers, fit.has_answer_count), (Evidence::None, None, false));
    assert!(fit.needs_judgements() && !labeled.needs_judgements());
    for (row, labeled) in fit.thresholds.iter().zip(labeled.thresholds) {
        assert_eq!((row.wrong, row.fitted_wrong_ratio, row.judged_count), (None, None, 0));
        assert_eq!(row.forecast_hits, labeled.forecast_hits);
    }
}

#[test]
fn the_forecast_holds_for_other_queries_of_the_population() {
    two_forms!();
    let samples: Vec<Vec<Row>> = (1..=sized(2, 30)).map(|seed| rows(500, seed)).collect();
    let [hits, wrong] = scores(samples.iter().map(Vec::as_slice), &fit(&rows(5_000, 0)));
    println!("hits: {}\nwrong hits: {}", hits.summary(), wrong.summary());
    record([hits.summary(), wrong.summary()]);
    assert!(hits.mean_error() < 0.07 && hits.coverage() >= 0.9, "{}", hits.summary());
    assert!(wrong.coverage() >= 0.9, "{}", wrong.summary());
}

#[test]
fn the_forecast_holds_if_one_text_repeats_and_all_others_are_unrelated() {
    // One query in 50 is the same, so the hit rate never exceeds 2 %.
    let row = |index: u64| {
        let key = if index.is_multiple_of(50) { 0 } else { index };
        let embedding = (0..4).flat_map(|part| direction(4 * key + part)).collect();
        Row { text: String::new(), label: String::new(), embedding }
    };
    for row in fit(&(0..500).map(row).collect::<Vec<Row>>()).thresholds {
        assert!(row.forecast_hits.contains(0.02), "{row:?}");
    }
}
