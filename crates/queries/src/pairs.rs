//! Draws hits for the user to judge, and estimates the wrong hits from the judgements.
//!
//! The pairs come equally from each *band*, the range of cosines from one threshold to the next. The wrong hits at a
//! threshold are a mean over the bands, weighted by the hits in each. A hit between identical queries counts as right.

use std::collections::{BTreeMap, BTreeSet};

use crate::answers::Judged;
use crate::embedding::cosine;
use crate::error::JudgementError;
use crate::rate::Estimate;
use crate::replay::{Hits, band, shuffled};
use crate::sample::{Member, Sample, text_hash};
use crate::{ByThreshold, THRESHOLDS};

/// The number of pairs that are offered.
const PAIR_COUNT: usize = 50;
/// The wrong hits are unknown if a larger fraction of the hits is in bands without a judgement.
const UNJUDGED_RATIO_MAX: f64 = 0.25;
/// Embedding a text again may lower a cosine by this much.
const COSINE_TOLERANCE: f64 = 0.02;

/// A query, and the earlier query whose answer it would reuse.
#[derive(Clone, Debug, PartialEq)]
pub struct Pair {
    /// Identifies both queries by their contents. No spreadsheet takes it for a number or a date.
    pub id: String,
    /// Their rows in the input, starting at 1.
    pub rows: [u64; 2],
    /// Their texts; empty if those are unknown.
    pub texts: [String; 2],
}

/// The user's judgement of a [`Pair`].
#[derive(Clone, Debug)]
pub struct Judgement {
    /// The line that an error names.
    pub line: u64,
    /// The ID of the pair.
    pub id: String,
    /// The text of the first query as the user saw it; empty if that is unknown.
    pub text: String,
    /// Whether both queries have the same answer.
    pub is_same: bool,
}

impl Sample {
    /// Draws up to 50 different hits at random. Their order does not reveal their cosines.
    pub fn pairs(&self) -> Vec<Pair> {
        let order = shuffled(self.members.len(), 0);
        let replays = THRESHOLDS.map(|threshold| self.neighbors.replay(&order, threshold));
        let (mut bands, mut seen) = (ByThreshold::<Vec<[&Member; 2]>>::default(), BTreeSet::new());
        for draw in shuffled(order.len() * replays.len(), 1) {
            let position = draw / replays.len();
            let Some(source) = replays[draw % replays.len()][position] else { continue };
            let pair = [&self.members[order[position]], &self.members[source.index()]];
            let [one, other] = pair.map(|member| member.identity);
            if one != other && seen.insert((one.min(other), one.max(other))) {
                bands[band(source.cosine())].push(pair);
            }
        }
        let in_turn = (0..PAIR_COUNT).flat_map(|turn| bands.iter().filter_map(move |band| band.get(turn)));
        let chosen: Vec<&[&Member; 2]> = in_turn.take(PAIR_COUNT).collect();
        let pair = |members: &[&Member; 2]| Pair {
            id: members.map(|member| code(member.identity)).join("-"),
            rows: members.map(|member| member.row_index + 1),
            texts: members.map(|member| member.text.clone()),
        };
        shuffled(chosen.len(), 2).into_iter().map(|index| pair(chosen[index])).collect()
    }
}

/// The half of a pair's ID that names one query.
fn code(identity: u64) -> String {
    format!("q{:010x}", identity >> 24)
}

/// The judged pairs in each band.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    counts: ByThreshold<usize>,
    wrong_counts: ByThreshold<usize>,
}

impl Tally {
    /// Checks that the judged pairs are hits of `sample`, and counts each once.
    pub(crate) fn new(sample: &Sample, judgements: &[Judgement]) -> Result<Tally, JudgementError> {
        let members: BTreeMap<String, &Member> =
            sample.members.iter().map(|one| (code(one.identity), one)).collect();
        let (mut tally, mut seen) = (Tally::default(), BTreeMap::new());
        for Judgement { line, id, text, is_same } in judgements {
            let id = id.trim().to_lowercase();
            let pair = id.split_once('-').and_then(|(one, other)| members.get(one).zip(members.get(other)));
            let (query, source) = pair.ok_or(JudgementError::Foreign(*line))?;
            let cosine = cosine(&query.vector, &source.vector);
            if cosine < THRESHOLDS[0] - COSINE_TOLERANCE {
                return Err(JudgementError::Unmatched(*line));
            }
            // A spreadsheet may change a text, but not into that of another query.
            let shown = text_hash(text);
            if shown != text_hash(&query.text) && members.contains_key(&code(shown)) {
                return Err(JudgementError::Shifted(*line));
            }
            match seen.insert(id, *is_same) {
                Some(earlier) if earlier != *is_same => return Err(JudgementError::Contradicted(*line)),
                Some(_) => (),
                None => {
                    tally.counts[band(cosine)] += 1;
                    tally.wrong_counts[band(cosine)] += usize::from(!is_same);
                }
            }
        }
        Ok(tally)
    }

    /// The number of judged pairs whose cosine reaches a threshold.
    pub(crate) fn count_from(&self, threshold_index: usize) -> usize {
        self.counts[threshold_index..].iter().sum()
    }

    /// Estimates the wrong fraction of `hits`; `None` if too few of their bands are judged.
    pub(crate) fn judged(&self, hits: &Hits) -> Option<Judged> {
        let (mut covered, mut uncovered, mut wrong, mut variance) = (0.0, 0.0, 0.0, 0.0);
        for (band, hit_count) in hits.by_band.into_iter().enumerate().filter(|(_, count)| *count > 0.0) {
            let (weight, count) = (hit_count / hits.count, self.counts[band] as f64);
            if count == 0.0 {
                uncovered += weight;
            } else {
                covered += weight;
                wrong += weight * self.wrong_counts[band] as f64 / count;
                variance += weight * weight / count;
            }
        }
        if covered == 0.0 || uncovered > UNJUDGED_RATIO_MAX * (covered + uncovered) {
            return None;
        }
        // Kish's effective sample size.
        let count = covered * covered / variance;
        let Estimate { ratio, low, high } = Estimate::of_trials((wrong / covered).min(1.0), count);
        let [ratio, low, high] = [ratio * (covered + uncovered), low * covered, high * covered + uncovered]
            .map(|one| one.min(1.0));
        Some(Judged { wrong: Estimate { ratio, low, high }, count })
    }
}
