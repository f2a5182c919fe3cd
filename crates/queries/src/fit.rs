//! Measures a sample, fits the generator to it, and forecasts.

use std::array::from_fn;

use ceiling_core::random::QueryMix;

use crate::answers::{self, Judged};
use crate::doubts::{self, FitWarning};
use crate::error::JudgementError;
use crate::forecast::{self, FORECAST_FACTOR};
use crate::generated::Generated;
use crate::pairs::{Judgement, Tally};
use crate::rate::Estimate;
use crate::replay::{Hits, Measured, WHOLE};
use crate::sample::{QUERY_COUNT_MIN, Sample};
use crate::{ByThreshold, THRESHOLDS, hits};

/// With fewer judged hits at the lowest threshold, the generator gets no answers.
const JUDGED_COUNT_MIN: usize = 10;
/// If labels judge fewer hits at the lowest threshold, the user is offered pairs.
const JUDGED_COUNT_ENOUGH: usize = 30;

/// What shows whether a hit is wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// Nothing.
    None,
    /// The labels of the queries.
    Labels,
    /// The user's judgements of pairs.
    Pairs,
}

/// The wrong fraction of the hits at one threshold.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WrongHits {
    /// For as many queries as the sample has.
    pub sample: Estimate,
    /// For [`FORECAST_FACTOR`] times as many.
    pub forecast: Estimate,
}

/// The results at one threshold.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ThresholdFit {
    /// The lowest cosine of a hit.
    pub threshold: f64,
    /// The fraction of the sample's queries that are hits.
    pub hit_ratio: f64,
    /// That fraction for as many generated queries.
    pub fitted_hit_ratio: f64,
    /// That fraction for [`FORECAST_FACTOR`] times as many real queries.
    pub forecast_hits: Estimate,
    /// That fraction for [`FORECAST_FACTOR`] times as many generated queries.
    pub fitted_forecast_ratio: f64,
    /// The number of hits that labels or the user have judged.
    pub judged_count: usize,
    /// The wrong hits; `None` if they are unknown.
    pub wrong: Option<WrongHits>,
    /// The wrong fraction of the generated hits.
    pub fitted_wrong_ratio: Option<f64>,
}

/// The generator's parameters for a sample, and what the sample shows.
#[derive(Clone, Debug, PartialEq)]
pub struct Fit {
    /// The parameters, rounded to three digits.
    pub mix: QueryMix,
    /// Whether the median of the answers is fitted. If not, redundant work is unknown.
    pub has_answer_count: bool,
    /// The source of the wrong hits.
    pub evidence: Evidence,
    /// The fraction of the queries that are identical to an earlier one.
    pub identical_ratio: f64,
    /// The results at each of [`THRESHOLDS`].
    pub thresholds: ByThreshold<ThresholdFit>,
    /// The reasons to distrust the results.
    pub doubts: Vec<FitWarning>,
}

impl Fit {
    /// Fits `sample`. If there are `judgements`, they decide which hits are wrong, and otherwise the labels do.
    ///
    /// # Errors
    /// If a judgement is not of a hit in this sample.
    pub fn new(sample: &Sample, judgements: &[Judgement]) -> Result<Fit, JudgementError> {
        let tally = Tally::new(sample, judgements)?;
        let (count, labeled_count) = (sample.query_count(), sample.labeled_count());
        let measured = Measured::new(sample);
        let (evidence, judged, judged_counts) = if judgements.is_empty() {
            let evidence = if labeled_count > 0 { Evidence::Labels } else { Evidence::None };
            let counts = measured.hits.map(|hits| hits.labeled_count.round() as usize);
            (evidence, measured.hits.each_ref().map(by_labels), counts)
        } else {
            let judged = measured.hits.each_ref().map(|hits| tally.judged(hits));
            (Evidence::Pairs, judged, from_fn(|index| tally.count_from(index)))
        };
        let mut mix = hits::fit(&measured.curves, count, sample.mean_cosine);
        let mut label_doubts = doubts::of_labels(sample);
        // Judgements replace doubtful labels altogether.
        let uses_labels = evidence == Evidence::Labels || label_doubts.is_empty();
        label_doubts.retain(|_| uses_labels);
        let known =
            (uses_labels && labeled_count >= QUERY_COUNT_MIN).then_some((measured.known, labeled_count));
        let is_judged = judged_counts[0] >= JUDGED_COUNT_MIN && judged.iter().any(Option::is_some);
        let answers = is_judged.then(|| answers::fit(mix, &Generated::new(mix, count), &judged, known));
        let has_answer_count = answers.is_some_and(|(_, has_count)| has_count);
        mix.answers = answers.map(|(answers, _)| answers);
        label_doubts
            .extend((is_judged && known.is_some() && !has_answer_count).then_some(FitWarning::MixedAnswers));
        let [now, later] = [count, FORECAST_FACTOR * count].map(|count| Generated::new(mix, count));
        let thresholds: ByThreshold<ThresholdFit> = from_fn(|index| {
            let hit_ratio = measured.curves.hits[index][WHOLE];
            let generated = [&now, &later].map(|generated| generated.curves.hits[index][WHOLE]);
            let wrong_ratio = |generated: &Generated| mix.answers.and(generated.wrong_ratio(index));
            let forecast_hits = forecast::hits(&measured.curves.hits[index], generated, count);
            let added = added_hits(&measured, index).filter(|_| evidence == Evidence::Labels);
            let corrected = |wrong| {
                added
                    .map_or(wrong, |added| forecast::with_added_hits(wrong, &added, hit_ratio, forecast_hits))
            };
            ThresholdFit {
                threshold: THRESHOLDS[index],
                hit_ratio,
                fitted_hit_ratio: generated[0],
                forecast_hits,
                fitted_forecast_ratio: generated[1],
                judged_count: judged_counts[index],
                wrong: judged[index].map(|judged| WrongHits {
                    sample: judged.wrong,
                    forecast: corrected(forecast::wrong_hits(&judged, wrong_ratio(&later))),
                }),
                fitted_wrong_ratio: wrong_ratio(&now),
            }
        });
        Ok(Fit {
            mix,
            has_answer_count,
            evidence,
            identical_ratio: measured.curves.identical[WHOLE],
            doubts: [label_doubts, doubts::find(sample, &thresholds, evidence)].concat(),
            thresholds,
        })
    }

    /// Whether judged pairs would say more about the wrong hits than the labels do.
    pub fn needs_judgements(&self) -> bool {
        let is_of_labels =
            |doubt: &FitWarning| matches!(doubt, FitWarning::CoarseLabels(_) | FitWarning::UniqueLabels);
        let labels_suffice =
            self.thresholds[0].judged_count >= JUDGED_COUNT_ENOUGH && !self.doubts.iter().any(is_of_labels);
        self.evidence == Evidence::None || self.evidence == Evidence::Labels && !labels_suffice
    }
}

fn by_labels(hits: &Hits) -> Option<Judged> {
    let Hits { labeled_count: count, wrong_count, .. } = *hits;
    (count >= 0.5)
        .then(|| Judged { wrong: Estimate::of_trials((wrong_count / count).min(1.0), count), count })
}

/// The labeled hits that the second half of the replays has more than the first.
fn added_hits(measured: &Measured, index: usize) -> Option<Judged> {
    let (all, early) = (measured.hits[index], measured.early_hits[index]);
    let wrong_count = (all.wrong_count - 2.0 * early.wrong_count).max(0.0);
    by_labels(&Hits { labeled_count: all.labeled_count - 2.0 * early.labeled_count, wrong_count, ..all })
}
