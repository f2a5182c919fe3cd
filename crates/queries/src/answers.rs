//! Fits `reach` and `stray` to the wrong hits, and `answers` to how soon labels repeat.

use ceiling_core::random::{AnswerMix, QueryGenerator, QueryMix};
use ceiling_numbers::rounded;

use crate::ByThreshold;
use crate::generated::{Generated, positions};
use crate::rate::{Estimate, from_stabilized, stabilized};
use crate::replay::{Curve, HALF, WHOLE, add_run, repeats, sizes};

/// The median of the answer numbers if it is unknown. Two stretches then have different answers.
const MEDIAN_UNKNOWN: f64 = 1e9;
/// The probability that two random answers are equal, times their median: e^¼ ÷ 2√π.
const COINCIDENCE: f64 = 0.362;
/// The most distances that represent the hits at a threshold.
const DISTANCE_COUNT_MAX: usize = 2_000;
const SEED_COUNT: u64 = 4;
/// The repeated answers are checked at this multiple of the sample too.
const TREND_FACTOR: usize = 4;
/// The most that the fraction of repeated answers may miss the labels, and exceed their trend. That trend is itself high.
const MISFIT_MAX: f64 = 0.05;
const SURPLUS_MAX: f64 = 0.03;

/// The wrong hits at one threshold.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Judged {
    /// Their fraction of all hits.
    pub(crate) wrong: Estimate,
    /// The number of independent judgements that would be as precise.
    pub(crate) count: f64,
}

/// Fits the answers of `mix`, whose hits are `generated`. `known` is a curve of repeated labels, and their number.
/// Also returns whether the number of answers is fitted, which needs a median that explains that curve.
pub(crate) fn fit(
    mix: QueryMix,
    generated: &Generated,
    judged: &ByThreshold<Option<Judged>>,
    known: Option<(Curve, usize)>,
) -> (AnswerMix, bool) {
    let first = fit_wrong_hits(mix, generated, judged, MEDIAN_UNKNOWN);
    let Some((known, count)) = known else { return (first, false) };
    // With few answers, a hit across two stretches is often right by chance, so the two fits depend on each other.
    let second = fit_wrong_hits(mix, generated, judged, fit_median(mix, first, &known, count));
    let answers = AnswerMix { median: fit_median(mix, second, &known, count), ..second };
    match explains(QueryMix { answers: Some(answers), ..mix }, &known, count) {
        true => (answers, true),
        false => (first, false),
    }
}

/// Whether `mix` repeats its answers like `count` labels with this curve, and like their trend beyond. It cannot if common
/// answers are mixed with many that occur once.
fn explains(mix: QueryMix, known: &Curve, count: usize) -> bool {
    let [within, beyond] = [count, TREND_FACTOR * count].map(|count| repeated(mix, &runs(mix, count))[WHOLE]);
    (within - known[WHOLE]).abs() <= MISFIT_MAX
        && (-MISFIT_MAX..=SURPLUS_MAX).contains(&(beyond - trend(known, count)))
}

/// The fraction of repeated labels among [`TREND_FACTOR`] times as many, if new labels keep arriving by a power law.
fn trend(known: &Curve, count: usize) -> f64 {
    let sizes = sizes(count).map(|size| size as f64 / count as f64);
    let [early, half, whole] = [HALF - 1, HALF, WHOLE].map(|index| sizes[index] * (1.0 - known[index]));
    // The labels that arrive from `from` to `to` times the sample, as a multiple of those in its second half.
    let share = |exponent: f64, from: f64, to: f64| {
        (libm::pow(to, exponent) - libm::pow(from, exponent)) / (1.0 - libm::pow(sizes[HALF], exponent))
    };
    let error = |exponent: &f64| {
        (share(*exponent, sizes[HALF - 1], sizes[HALF]) * (whole - half) - (half - early)).abs()
    };
    let exponents = (-300..=100).filter(|step| *step != 0).map(|step| f64::from(step) / 100.0);
    let exponent = exponents.min_by(|one, other| error(one).total_cmp(&error(other))).unwrap_or(1.0);
    let factor = TREND_FACTOR as f64;
    1.0 - (whole + (whole - half) * share(exponent, 1.0, factor)) / factor
}

/// The positions of `count` queries for each seed.
fn runs(mix: QueryMix, count: usize) -> Vec<Vec<f64>> {
    (0..SEED_COUNT).map(|seed| positions(&QueryGenerator::new(mix, seed), count)).collect()
}

/// The curve of the queries in `runs` whose answer has occurred before.
fn repeated(mix: QueryMix, runs: &[Vec<f64>]) -> Curve {
    let mut curve = Curve::default();
    for (seed, positions) in (0..).zip(runs) {
        let generator = QueryGenerator::new(mix, seed);
        let answers: Vec<u64> = positions.iter().filter_map(|at| generator.answer(*at)).collect();
        add_run(&mut curve, repeats(answers.chunks(1)), SEED_COUNT);
    }
    curve
}

/// Searches a grid of reaches and strays.
fn fit_wrong_hits(
    mix: QueryMix,
    generated: &Generated,
    judged: &ByThreshold<Option<Judged>>,
    median: f64,
) -> AnswerMix {
    let differing_ratio = 1.0 - (COINCIDENCE / median).min(0.5);
    let mut best = (f64::INFINITY, AnswerMix { reach: 0.0, stray: 0.0, median });
    for reach in (20..=178).map(|half_degrees| f64::from(half_degrees) / 2.0) {
        let rows = judged.iter().zip(&generated.distances).filter(|(_, distances)| !distances.is_empty());
        let rows = rows
            .filter_map(|(judged, distances)| Some((judged.as_ref()?, apart(distances, mix.radius(reach)))));
        let rows: Vec<(&Judged, (f64, f64))> = rows.collect();
        for stray in (0..=250).map(|step| rounded(from_stabilized(f64::from(step) / 200.0), 3)) {
            let square = |(judged, (different, together)): &(&Judged, (f64, f64))| {
                let wrong = differing_ratio * (different - (1.0 - stray) * (1.0 - stray) * together);
                // Anscombe's correction: a few hits that are all right do not show that none is wrong.
                let target = (judged.wrong.ratio * judged.count + 0.375) / (judged.count + 0.75);
                let error = stabilized(wrong) - stabilized(target);
                judged.count * error * error
            };
            let squares: f64 = rows.iter().map(square).sum();
            if squares < best.0 {
                best = (squares, AnswerMix { reach, stray, median });
            }
        }
    }
    best.1
}

/// The fraction of the hits that are between different texts, and that are also within one stretch of this width.
fn apart(distances: &[f64], stretch: f64) -> (f64, f64) {
    let chosen = distances.iter().step_by(distances.len().div_ceil(DISTANCE_COUNT_MAX));
    let count = chosen.len() as f64;
    let add = |(different, together): (f64, f64), distance: &f64| {
        (different + 1.0 / count, together + (1.0 - distance / stretch).max(0.0) / count)
    };
    chosen.filter(|distance| **distance > 0.0).fold((0.0, 0.0), add)
}

/// Searches the powers of 2 from coarse to fine.
fn fit_median(mix: QueryMix, answers: AnswerMix, known: &Curve, count: usize) -> f64 {
    let runs = runs(mix, count);
    let squares = |exponent: f64| {
        let mix = QueryMix { answers: Some(AnswerMix { median: libm::exp2(exponent), ..answers }), ..mix };
        let curve = repeated(mix, &runs);
        (curve.iter().zip(known).map(|(one, other)| (one - other) * (one - other)).sum::<f64>(), exponent)
    };
    let better = |one: (f64, f64), other: (f64, f64)| if other.0 < one.0 { other } else { one };
    let mut best = [4.0, 8.0, 12.0, 16.0, 20.0].map(squares).into_iter().fold(squares(0.0), better);
    for step in [2.0, 1.0, 0.5, 0.25, 0.125] {
        best = [(best.1 - step).max(0.0), best.1 + step].map(squares).into_iter().fold(best, better);
    }
    rounded(libm::exp2(best.1), 3)
}
