//! The ceiling of one topology in a few words, for charts and tiles.

use ceiling_answer::answer::{Bounds, JudgedCount, LimitedBy};
use ceiling_scenario::Limit;
use ceiling_search::judge::{AnswerRange, Support, Violation};
use ceiling_wording::ceiling_value::{CeilingValue, estimated};
use ceiling_wording::phrases::{integer, limit_label};
use ceiling_wording::terms::Terms;

use crate::studies::RunStudy;

/// The ceiling of one topology.
#[cfg_attr(not(feature = "charts"), expect(dead_code, reason = "only the charts read all fields"))]
pub(crate) struct BriefCeiling {
    pub(crate) name: String,
    #[cfg(feature = "charts")]
    pub(crate) color: ceiling_charts::Color,
    /// The estimated ceiling, or else the last supported agent count. `None` if no count is supported.
    pub(crate) at: Option<f64>,
    /// The next agent count that was run, if the ceiling lies between `at` and that count.
    pub(crate) until: Option<f64>,
    /// Whether some agent count beyond `at` is known to be unsupported.
    pub(crate) is_bounded: bool,
    /// The ceiling as text: `≈ 200`, `1,000 to 3,000`, or `3,000 or more`.
    pub(crate) summary: String,
    /// The same with its noun: `220 agents (95 to 290)`.
    pub(crate) with_noun: String,
    /// The estimate with its interval or its range.
    pub(crate) value: Option<CeilingValue>,
    /// The estimate from the demands, if the runs give no `value`: `about 5,090 users`.
    pub(crate) by_demands: Option<String>,
    /// Whether no count is supported, and some is undecided.
    pub(crate) is_undecided: bool,
    /// The bottleneck, or the limit that is violated first.
    pub(crate) cause: Option<String>,
    /// The limit that an estimated ceiling reaches.
    pub(crate) limit: Option<Limit>,
    /// The lowest and the highest ceiling within the ranges of the inputs.
    pub(crate) range: Option<[f64; 2]>,
}

impl BriefCeiling {
    pub(crate) fn of(study: &RunStudy<'_>, topology: usize) -> BriefCeiling {
        let scenario = &study.loaded.scenario;
        let counts = study.counts(topology);
        let basis = &counts.answer.basis;
        let grows = !counts.answer.is_need;
        let next = counts.beyond.as_ref();
        let Bounds { value: estimate, holds_at: last, breaks_at: until, .. } = counts.answer.ceiling;
        let is_unknown = counts.all.iter().any(|size| size.judgement.support() == Support::Unknown);
        let value = counts.amount.as_ref().map(CeilingValue::of);
        let [summary, with_noun] =
            ["", &format!(" {}", study.size_noun())].map(|noun| match (&value, last, until) {
                (Some(value), ..) => value.short(noun),
                (None, Some(last), Some(until)) => {
                    format!("{} to {}{noun}", integer(last.min(until)), integer(last.max(until)))
                }
                (None, Some(last), None) => {
                    format!("{} or {}{noun}", integer(last), if grows { "more" } else { "fewer" })
                }
                (None, None, _) if counts.is_hopeless => "none".to_owned(),
                (None, None, _) if is_unknown => "undecided".to_owned(),
                (None, None, _) => none_supported(&counts.all, grows, noun),
            });
        // The chart marks the supported count, so a failure must name the count at which it occurs.
        let failure = next
            .filter(|next| next.has_failing_work() && last.is_some() && scenario.named_models().is_some());
        let failure = failure.map(|next| match next.judgement.violations.first() {
            Some(Violation::BeyondPeak(_)) => "the KV cache overflows".to_owned(),
            _ => format!("the work fails with {}", integer(next.agent_count)),
        });
        let easiest = if grows { next.or(counts.all.first()) } else { counts.all.last() };
        BriefCeiling {
            name: scenario.topologies[topology].name.clone(),
            #[cfg(feature = "charts")]
            color: study.color(topology),
            at: estimate.or(last),
            until: until.filter(|_| estimate.is_none()),
            is_bounded: estimate.is_some() || until.is_some(),
            summary,
            with_noun,
            value,
            by_demands: basis.estimate.as_ref().map(|estimate| {
                estimated(estimate, basis.ends_of_estimate(), &format!(" {}", study.size_noun()))
            }),
            is_undecided: is_unknown && estimate.or(last).is_none(),
            limit: counts.limit.clone(),
            range: basis
                .range
                .as_ref()
                .and_then(AnswerRange::ceilings)
                .filter(|ends| ends[0] > 0.0 && ends[1].is_finite()),
            cause: failure
                .or_else(|| counts.limited_by.as_ref().map(cause_of_search))
                .or_else(|| easiest.filter(|_| last.is_none()).or(next).and_then(cause)),
        }
    }

    /// Whether `at` is the ceiling itself, and no bound.
    pub(crate) fn is_estimated(&self) -> bool {
        self.is_bounded && self.until.is_none()
    }
}

/// Describes the ceiling if no agent count is supported: `fewer than 10`, or `none`.
fn none_supported(sizes: &[JudgedCount], grows: bool, noun: &str) -> String {
    match if grows { sizes.first() } else { sizes.last() } {
        // More agents need not help.
        Some(size) if !size.has_failing_work() && size.agent_count > 1 => {
            format!("{} {}{noun}", if grows { "fewer than" } else { "none up to" }, integer(size.agent_count))
        }
        _ => "none".to_owned(),
    }
}

/// Briefly states why an agent count is not supported.
fn cause(size: &JudgedCount) -> Option<String> {
    let judgement = &size.judgement;
    if size.has_failing_work() {
        return Some("the work fails".to_owned());
    }
    let named = |bottleneck| Terms::default().bottleneck(bottleneck);
    match judgement.exceeded() {
        Some(check) => {
            let bottleneck = check.bottleneck.as_ref().filter(|_| check.limit.limited.is_utilization());
            Some(bottleneck.map_or_else(|| limit_label(&check.limit.text), named))
        }
        None if judgement.doubt.is_some() && judgement.support() == Support::Unknown => {
            Some(format!("undecided at {}", integer(size.agent_count)))
        }
        None => judgement.bottleneck.as_ref().map(named),
    }
}

/// The resource or the requirement that sets a ceiling.
fn cause_of_search(limited_by: &LimitedBy) -> String {
    match limited_by {
        LimitedBy::Requirement(limit) => limit_label(&limit.text),
        LimitedBy::Bottleneck(bottleneck) => Terms::default().bottleneck(bottleneck),
    }
}
