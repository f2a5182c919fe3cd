//! Judged pairs estimate the wrong hits, and pairs of other queries are rejected.

use std::collections::BTreeSet;

use ceiling_queries::{Evidence, Fit, FitWarning, Judgement, JudgementError};
use ceiling_testing::{record, sized, two_forms};

use crate::forecasts::Score;
use crate::population::{Row, rows};
use crate::{fit, judged_by_labels, sample, unlabeled};

/// Hides the labels of each of `samples`, judges its pairs, and scores the wrong hits against those by all labels.
pub(crate) fn score<'a>(samples: impl Iterator<Item = &'a [Row]>) -> Score {
    let mut score = Score::default();
    for rows in samples {
        let sample = sample(&unlabeled(rows)).unwrap();
        let judged = Fit::new(&sample, &judged_by_labels(&sample, rows)).unwrap();
        for (row, truth) in judged.thresholds.iter().zip(fit(rows).thresholds) {
            if let Some((estimate, truth)) = row.wrong.zip(truth.wrong) {
                score.add(estimate.sample, truth.sample.ratio);
            }
        }
    }
    score
}

#[test]
fn the_interval_of_judged_pairs_has_the_wrong_hits_of_all_labels() {
    two_forms!();
    let samples: Vec<Vec<Row>> = (1..=sized(2, 30)).map(|seed| rows(1_000, seed)).collect();
    let score = score(samples.iter().map(Vec::as_slice));
    record(score.summary());
    assert!(score.coverage() >= 0.9 && score.mean_error() < 0.1, "{}", score.summary());
}

#[test]
fn fifty_different_pairs_show_the_wrong_hits_but_not_the_avoidable_work() {
    let rows = rows(1_000, 1);
    let sample = sample(&unlabeled(&rows)).unwrap();
    let pairs = sample.pairs();
    assert_eq!(pairs.iter().map(|pair| &pair.id).collect::<BTreeSet<_>>().len(), 50);
    for pair in &pairs {
        assert_eq!(pair.texts, pair.rows.map(|row| rows[row as usize - 1].text.clone()));
        assert_ne!(pair.texts[0], pair.texts[1]);
    }
    let fit = Fit::new(&sample, &judged_by_labels(&sample, &rows)).unwrap();
    assert_eq!(
        (fit.evidence, fit.mix.answers.is_some(), fit.has_answer_count),
        (Evidence::Pairs, true, false)
    );
    assert!(fit.doubts.contains(&FitWarning::FewJudged), "{:?}", fit.doubts);
}

#[test]
fn pairs_that_are_all_right_do_not_prove_that_no_hit_is_wrong() {
    let rows = rows(1_000, 1);
    let sample = sample(&unlabeled(&rows)).unwrap();
    let mut judgements = judged_by_labels(&sample, &rows);
    judgements.iter_mut().for_each(|judgement| judgement.is_same = true);
    let row = Fit::new(&sample, &judgements).unwrap().thresholds[2];
    assert!(row.wrong.unwrap().sample.high > 0.05 && row.fitted_wrong_ratio > Some(0.0), "{row:?}");
    assert_eq!(Fit::new(&sample, &judgements[..3]).unwrap().mix.answers, None);
}

#[test]
fn a_pair_that_does_not_fit_the_queries_is_an_error() {
    let rows = rows(300, 1);
    let sample = sample(&rows).unwrap();
    let all = judged_by_labels(&sample, &rows);
    let (first, second) = (&all[0], &all[1]);
    let error = |judgement: Judgement| Fit::new(&sample, &[first.clone(), judgement]).unwrap_err();
    let crossed = format!("{}{}", &second.id[..12], &first.id[12..]);
    let errors = [
        Judgement { id: "q1-q2".to_owned(), ..second.clone() },
        Judgement { id: crossed, ..second.clone() },
        Judgement { text: first.text.clone(), ..second.clone() },
        Judgement { line: 3, is_same: !first.is_same, ..first.clone() },
    ];
    use JudgementError::{Contradicted, Foreign, Shifted, Unmatched};
    assert_eq!(errors.map(error), [Foreign(3), Unmatched(3), Shifted(3), Contradicted(3)]);
}
