//! A bar chart of the number of agents that each topology supports or needs, based on the agent counts that were run.

use ceiling_charts::{Axis, BarRow, Chart, IntervalBar, IntervalBars, Key, Point, Sample, Series, Unit};
use ceiling_scenario::Limit;
use ceiling_wording::phrases::integer;

use super::heading;
use crate::studies::RunStudy;
use crate::text::brief_ceiling::BriefCeiling;

impl BriefCeiling {
    /// The ceiling as one agent count, if the answer states one: an estimate, or the fewest agents that are enough.
    pub(super) fn into_point(self) -> Option<BriefCeiling> {
        match (self.at?, self.until) {
            (_, None) => self.is_bounded.then_some(self),
            (at, Some(until)) => (until < at).then(|| BriefCeiling { summary: integer(at), ..self }),
        }
    }

    /// Adds the ceiling to its topology's line among `series`, if it is where a metric that `is_drawn` reaches its limit.
    pub(super) fn add_to(&self, series: &mut [Series], is_drawn: impl Fn(&Limit) -> bool) -> Option<()> {
        let (at, limit) = (self.at?, self.limit.as_ref().filter(|limit| is_drawn(limit))?);
        let points = &mut series.iter_mut().find(|line| line.color == self.color)?.points;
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
            (None, _) => IntervalBar::absent(note, self.color),
            (Some(at), Some(until)) => {
                IntervalBar::to(at, self.color).with_interval(at.min(until), at.max(until)).with_note(note)
            }
            (Some(at), None) => match self.range {
                Some([lowest, highest]) => {
                    IntervalBar::to(at, self.color).with_interval(lowest, highest).with_note(note)
                }
                None => IntervalBar::to(at, self.color).with_note(note),
            },
        }
    }
}

/// Draws a bar per topology.
pub(super) fn supported(study: &RunStudy<'_>) -> Chart {
    let briefs: Vec<BriefCeiling> =
        study.topologies().into_iter().map(|topology| BriefCeiling::of(study, topology)).collect();
    let rows = briefs.iter().map(|brief| BarRow::about(&brief.name, brief.bar()));
    let has_ranges = briefs.iter().any(|brief| brief.until.is_some());
    let key = has_ranges
        .then(|| Key::new("range between the agent counts run (ceiling find narrows it)", Sample::Interval));
    let of_inputs = briefs.iter().any(|brief| brief.range.is_some());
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
