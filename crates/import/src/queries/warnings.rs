//! Words the doubts about a fit, and its assumptions.

use ceiling_numbers::{counted, rough_percent};
use ceiling_queries::{DEFAULT_THRESHOLD_INDEX, Evidence, FitWarning};

use super::FittedQueries;

impl FittedQueries {
    /// The reasons to distrust the results, as clauses.
    pub(super) fn warnings(&self) -> Vec<String> {
        let undecided = (self.undecided_count > 0).then(|| {
            format!(
                "skipped {} with a judgement such as `maybe`. Unclear pairs may be wrong more often than others; write \
                 `yes` or `no`",
                counted(self.undecided_count, "pair")
            )
        });
        undecided.into_iter().chain(self.fit.doubts.iter().map(|doubt| self.warning(*doubt))).collect()
    }

    fn warning(&self, doubt: FitWarning) -> String {
        let rows = &self.fit.thresholds;
        match doubt {
            FitWarning::Small => "the sample has fewer than 500 queries, so the forecast is rough".to_owned(),
            FitWarning::PoorHits(index) => format!(
                "the fit is poor: at {}, the scenario has {} hits where the sample has {}",
                rows[index].threshold,
                rough_percent(rows[index].fitted_hit_ratio),
                rough_percent(rows[index].hit_ratio)
            ),
            FitWarning::PoorWrongHits(index) => format!(
                "the fit of the wrong hits is poor: at {}, the scenario has {} where the sample has {}",
                rows[index].threshold,
                rough_percent(rows[index].fitted_wrong_ratio.unwrap_or_default()),
                rough_percent(rows[index].wrong.map_or(0.0, |wrong| wrong.sample.ratio))
            ),
            FitWarning::FewJudged if self.fit.mix.answers.is_none() => {
                "too few hits are judged for a fit, so the scenario's wrong answers are unknown".to_owned()
            }
            FitWarning::FewJudged => {
                let row = &rows[DEFAULT_THRESHOLD_INDEX];
                let (low, high) = row.wrong.map_or((0.0, 1.0), |wrong| (wrong.sample.low, wrong.sample.high));
                format!(
                    "the wrong answers rest on {}, by which {} to {} of the hits at {} are wrong. Label more queries \
                     for a narrower interval",
                    counted(row.judged_count, "judgement"),
                    rough_percent(low),
                    rough_percent(high),
                    row.threshold
                )
            }
            FitWarning::Template(ratio) => format!(
                "{} of the texts start or end with the same words. A template makes different queries match; embed \
                 the queries without it",
                rough_percent(ratio)
            ),
            FitWarning::Alike => format!(
                "two random queries have a mean cosine of {:.2}. They may share a template or a topic, and then \
                 match although their answers differ",
                self.source.sample.mean_cosine()
            ),
            FitWarning::Ordered => "the mix of queries changes along the input, which seems to be sorted by time, topic or \
                               label. If it is only a part of such a log, the forecast may be too high; sample the \
                               whole log at random"
                .to_owned(),
            FitWarning::AmbiguousTexts(count) => format!(
                "the same text has different embeddings in {}, which count as different queries. Check that texts and \
                 embeddings belong together",
                counted(count, "row")
            ),
            FitWarning::CoarseLabels(ratio) => format!(
                "{} of all pairs of queries have the same label. If the labels are classes or ratings, wrong hits \
                 count as right; judge pairs instead",
                rough_percent(ratio)
            ),
            FitWarning::UniqueLabels => "no two different queries have the same label. If the labels are IDs or free text, \
                                    right hits count as wrong; judge pairs instead"
                .to_owned(),
            FitWarning::MixedAnswers => "the redundant work is unknown, because the fit does not repeat answers as the labels do. \
                                    If the traffic is mixed, import each kind of query separately"
                .to_owned(),
            FitWarning::ConflictingLabels(count) => format!(
                "identical queries have different labels in {}. The scenario gives identical queries one answer, so it \
                 may have too few wrong answers",
                counted(count, "row")
            ),
        }
    }

    /// What the input does not show, as clauses.
    pub(super) fn assumptions(&self) -> Vec<&'static str> {
        let sample = &self.source.sample;
        let mut all =
            vec!["the queries are a random sample, with their repeats, of a population that does not change"];
        if self.fit.evidence == Evidence::Labels {
            all.push("queries with a common label have the same answer; intents or topics overstate that");
            let is_partial = sample.labeled_count() < sample.query_count();
            if is_partial {
                all.push("the labeled queries are typical of all");
            }
        }
        if self.fit.evidence == Evidence::Pairs {
            all.push("identical queries have the same answer");
            all.push("the additional hits of the forecast are wrong as often as the judged ones");
        }
        let settings =
            "the scenario's threshold, agent counts, durations and lifetime of an outcome; set your own";
        all.push(settings);
        all
    }
}
