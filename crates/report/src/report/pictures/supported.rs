//! A bar chart of the number of agents that each topology supports or needs, based on the agent counts that were run.

use ceiling_charts::{
    Axis, BarRow, Chart, Colour, IntervalBar, IntervalBars, Key, Point, Sample, Series, Unit,
};
use ceiling_scenario::Limit;
use ceiling_study::analysis::Estimate;
use ceiling_study::answer::Bounds;
use ceiling_study::judge::{Support, Violation};
use ceiling_study::search::{Criterion, FoundCeiling, SizeJudgement};
use ceiling_wording::phrases::{integer, limit_label, queue};

use super::heading;
use crate::report::RunStudy;
use crate::report::ceilings::{CeilingValue, bottleneck};

/// The ceiling of one topology, as charts show it.
pub(super) struct Finding {
    pub(super) name: String,
    pub(super) colour: Colour,
    /// The estimated ceiling, or else the last supported agent count. `None` if no count is supported.
    pub(super) at: Option<f64>,
    /// The next agent count that was run, if the ceiling lies between `at` and that count.
    pub(super) until: Option<f64>,
    /// Whether some agent count beyond `at` is known to be unsupported.
    pub(super) is_bounded: bool,
    /// The ceiling as text: `≈ 200`, `1,000 to 3,000`, or `3,000 or more`.
    pub(super) summary: String,
    /// The same with its noun: `220 agents (95 to 290)`.
    pub(super) with_noun: String,
    /// Whether no count is supported, and some is undecided.
    pub(super) is_undecided: bool,
    /// The bottleneck, or the limit that is violated first.
    pub(super) cause: Option<String>,
    /// The limit that an estimated ceiling reaches.
    limit: Option<Limit>,
    /// The lowest and the highest ceiling within the ranges of the inputs.
    range: Option<[f64; 2]>,
}

impl Finding {
    pub(super) fn of(study: &RunStudy<'_>, topology: usize) -> Finding {
        let (scenario, sizes) = (&study.loaded.scenario, study.supported_sizes(topology));
        let (grows, next) = (sizes.grows, sizes.beyond());
        let Bounds { value: estimate, holds_at: last, breaks_at: until, .. } =
            sizes.answer().map(|answer| answer.ceiling).unwrap_or_default();
        let is_unknown = sizes.all.iter().any(|size| size.judgement.support() == Support::Unknown);
        let [summary, with_noun] =
            ["", &format!(" {}", study.size_noun())].map(|noun| match (estimate, last, until) {
                (Some(mean), ..) => {
                    let found =
                        sizes.found.and_then(|found| CeilingValue::of_agents(scenario, found, sizes.basis));
                    let ranged = || {
                        CeilingValue::ranged(Estimate { mean, half_width: None, count: 1 }, sizes.basis, true)
                    };
                    found
                        .or_else(ranged)
                        .map_or_else(|| format!("≈ {}{noun}", integer(mean)), |value| value.short(noun))
                }
                (None, Some(last), Some(until)) => {
                    format!("{} to {}{noun}", integer(last.min(until)), integer(last.max(until)))
                }
                (None, Some(last), None) => {
                    format!("{} or {}{noun}", integer(last), if grows { "more" } else { "fewer" })
                }
                (None, None, _) if is_unknown => "undecided".to_owned(),
                (None, None, _) => none_supported(&sizes.all, grows, noun),
            });
        // The chart marks the supported count, so a failure must name the count at which it occurs.
        let failure = next.filter(|next| fails(next) && last.is_some() && scenario.behavior.models.is_some());
        let failure = failure.map(|next| match next.judgement.violations.first() {
            Some(Violation::BeyondPeak(_)) => "the KV cache overflows".to_owned(),
            _ => format!("the work fails with {}", integer(next.agent_count())),
        });
        let limit = match sizes.found.and_then(|found| found.broke_first.as_ref()) {
            Some(Criterion::Limit(limit)) => {
                Some(limit).filter(|_| sizes.found.is_some_and(|found| !found.is_set_by_peak()))
            }
            Some(Criterion::Stability) => None,
            None => next.and_then(|next| Some(&next.judgement.exceeded()?.limit)),
        };
        let easiest = if grows { next.or(sizes.all.first()) } else { sizes.all.last() };
        Finding {
            name: scenario.topologies[topology].name.clone(),
            colour: study.colour(topology),
            at: estimate.or(last),
            until: until.filter(|_| estimate.is_none()),
            is_bounded: estimate.is_some() || until.is_some(),
            summary,
            with_noun,
            is_undecided: is_unknown && estimate.or(last).is_none(),
            limit: limit.filter(|_| estimate.is_some()).cloned(),
            range: sizes
                .basis
                .and_then(|basis| basis.range.as_ref()?.ceilings())
                .filter(|ends| ends[0] > 0.0 && ends[1].is_finite()),
            cause: failure
                .or_else(|| sizes.found.filter(|_| estimate.is_some()).and_then(cause_of_search))
                .or_else(|| easiest.filter(|_| last.is_none()).or(next).and_then(cause)),
        }
    }

    /// Whether `at` is the ceiling itself, and no bound.
    pub(super) fn is_estimated(&self) -> bool {
        self.is_bounded && self.until.is_none()
    }

    /// The finding as one agent count, if the answer states one: an estimate, or the fewest agents that are enough.
    pub(super) fn into_point(self) -> Option<Finding> {
        match (self.at?, self.until) {
            (_, None) => self.is_bounded.then_some(self),
            (at, Some(until)) => (until < at).then(|| Finding { summary: integer(at), ..self }),
        }
    }

    /// Adds the ceiling to its topology's line among `series`, if it is where a metric that `is_drawn` reaches its limit.
    pub(super) fn add_to(&self, series: &mut [Series], is_drawn: impl Fn(&Limit) -> bool) -> Option<()> {
        let (at, limit) = (self.at?, self.limit.as_ref().filter(|limit| is_drawn(limit))?);
        let points = &mut series.iter_mut().find(|line| line.colour == self.colour)?.points;
        let index = points.partition_point(|point| point.x < at);
        let side = |index: Option<usize>| Some(points.get(index?)?.value()? > limit.level);
        let is_crossing =
            side(index.checked_sub(1)).zip(side(Some(index))).is_none_or(|(last, next)| last != next);
        (is_crossing && points.get(index).is_none_or(|next| next.x > at)).then(|| {
            points.insert(
                index,
                Point { interval: Some((limit.level, limit.level)), ..Point::at(at, limit.level) },
            );
        })
    }

    fn bar(&self) -> IntervalBar {
        let note =
            self.cause.iter().fold(self.summary.clone(), |summary, cause| format!("{summary}: {cause}"));
        match (self.at, self.until) {
            (None, _) => IntervalBar::absent(note, self.colour),
            (Some(at), Some(until)) => {
                IntervalBar::to(at, self.colour).with_interval(at.min(until), at.max(until)).with_note(note)
            }
            (Some(at), None) => match self.range {
                Some([lowest, highest]) => {
                    IntervalBar::to(at, self.colour).with_interval(lowest, highest).with_note(note)
                }
                None => IntervalBar::to(at, self.colour).with_note(note),
            },
        }
    }
}

/// Describes the ceiling if no agent count is supported: `fewer than 10`, or `none`.
fn none_supported(sizes: &[SizeJudgement<'_>], grows: bool, noun: &str) -> String {
    match if grows { sizes.first() } else { sizes.last() } {
        // More agents need not help.
        Some(size) if !fails(size) && size.agent_count() > 1 => {
            format!(
                "{} {}{noun}",
                if grows { "fewer than" } else { "none up to" },
                integer(size.agent_count())
            )
        }
        _ => "none".to_owned(),
    }
}

/// Returns `true` if the work fails at this agent count for a reason other than overload.
pub(super) fn fails(size: &SizeJudgement<'_>) -> bool {
    size.judgement.violations.iter().any(|violation| !violation.is_overload())
}

/// Briefly states why an agent count is not supported.
fn cause(size: &SizeJudgement<'_>) -> Option<String> {
    let judgement = &size.judgement;
    if fails(size) {
        return Some("the work fails".to_owned());
    }
    match judgement.exceeded() {
        Some(check) => Some(check.queue.as_ref().map_or_else(|| limit_label(&check.limit.text), queue)),
        None if judgement.doubt.is_some() && judgement.support() == Support::Unknown => {
            Some(format!("undecided at {}", integer(size.agent_count())))
        }
        None => judgement.bottleneck.as_ref().map(queue),
    }
}

/// The resource or the requirement that sets a ceiling.
fn cause_of_search(found: &FoundCeiling) -> Option<String> {
    match found.broke_first.as_ref().filter(|_| !found.is_set_by_peak())? {
        Criterion::Limit(limit) if !limit.limited.is_busy_share() => Some(limit_label(&limit.text)),
        _ => bottleneck(found),
    }
}

/// Draws a bar per topology.
pub(super) fn supported(study: &RunStudy<'_>) -> Chart {
    let findings: Vec<Finding> =
        study.topologies().into_iter().map(|topology| Finding::of(study, topology)).collect();
    let rows = findings.iter().map(|finding| BarRow::about(&finding.name, finding.bar()));
    let has_ranges = findings.iter().any(|finding| finding.until.is_some());
    let key = has_ranges
        .then(|| Key::new("range between the agent counts run (ceiling find narrows it)", Sample::Interval));
    let of_inputs = findings.iter().any(|finding| finding.range.is_some());
    let key = match (has_ranges, of_inputs) {
        (true, true) => {
            Some(Key::new("range of the inputs, or between the agent counts run", Sample::Interval))
        }
        (false, true) => Some(Key::new("range of the inputs", Sample::Interval)),
        (_, false) => key,
    };
    let bars = IntervalBars::new(Axis::log("agents", Unit::Count)).with_rows(rows).with_keys(key);
    let title = match study.loaded.scenario.grows_with_agents() {
        true => "Agents supported by each topology, and its bottleneck",
        false => "Agents needed by each topology, and its bottleneck",
    };
    Chart::intervals(heading(study, title), bars)
}
