//! The overview chart: the completed work of each topology with its ceiling, above latency, hub CPU, redundant work and
//! synthesis paths.

mod labels;
mod panels;
mod texts;

use ceiling_charts::{Axis, Heading, Overview, OverviewLine, Panel, Point, Series, SmallPanel, Unit};
use ceiling_core::metrics::MetricKey;

use super::answer::LINE_COUNT_MAX;
use super::by_agent_count::{points, unsettled_key};
use super::heading;
use crate::charts::rate_unit::convert_panel;
use crate::studies::RunStudy;
use crate::text::brief_ceiling::BriefCeiling;

/// A ceiling is next to a point if both their coordinates differ by less than this factor.
const NEAR_FACTOR: f64 = 1.1;

/// Returns `None` for one agent count, for too many topologies, and if no work completes. One job, or a recording, gets
/// the chart only if it compares topologies.
pub(super) fn overview(study: &RunStudy<'_>, title: Option<&str>) -> Option<Overview> {
    let (scenario, topologies) = (&study.loaded.scenario, study.topologies());
    let is_of_load =
        scenario.agents.has_several_counts() && !scenario.is_one_job() && scenario.recording.is_none();
    if !(is_of_load || study.is_comparison()) || topologies.len() > LINE_COUNT_MAX {
        return None;
    }
    let briefs: Vec<BriefCeiling> =
        topologies.iter().map(|topology| BriefCeiling::of(study, *topology)).collect();
    let (series, lines): (Vec<Series>, Vec<OverviewLine>) =
        topologies.iter().zip(&briefs).map(|(topology, brief)| line(study, *topology, brief)).unzip();
    let y = Axis::log(texts::marks(study, &lines), Unit::Named("tasks/s".to_owned()));
    let main = Panel::new(format!("Completed work, tasks{}, log scale", study.rate_unit().symbol()), y)
        .with_series(series);
    let title = title.map_or_else(|| texts::title(study, &briefs), str::to_owned);
    main.shows_something().then(|| Overview {
        heading: Heading { subtitle: texts::subtitle(study, &lines), ..heading(study, &title) },
        x: Axis::log(study.size_noun(), Unit::Count),
        main: convert_panel(study.rate_unit(), main),
        lines,
        footnote: labels::footnote(study),
        small: panels::small(study, &briefs).into_iter().map(plain).collect(),
        keys: unsettled_key(&study.cells).into_iter().collect(),
    })
}

/// The throughput of a topology, which passes through its ceiling.
fn line(study: &RunStudy<'_>, topology: usize, brief: &BriefCeiling) -> (Series, OverviewLine) {
    let mut points = points(study, topology, MetricKey::Throughput);
    let counts = study.counts(topology);
    let at = brief
        .at
        .zip(counts.throughput_hz())
        .filter(|_| brief.is_estimated())
        .map(|at| on_line(&mut points, at, counts.narrowed().is_some()));
    let seconds = study.rate_unit().seconds();
    let ceiling = at.map(|(x, hz)| (x, hz * seconds));
    let series = Series::new(&brief.name, brief.color).with_points(points);
    (
        plain_series(series),
        OverviewLine {
            notes: labels::notes(study, topology, brief),
            ceiling,
            law: labels::law(study, topology),
        },
    )
}

/// Adds a ceiling to a line, and returns its position. It takes the line's value next to a point, where the noise of its
/// search would make a kink, and where the line falls, unless a search has measured the throughput there.
fn on_line(points: &mut Vec<Point>, (x, y): (f64, f64), is_searched: bool) -> (f64, f64) {
    let index = points.partition_point(|point| point.x < x);
    let value = |index: Option<usize>| points.get(index?).and_then(|point| Some((point.x, point.value()?)));
    if let Some((last, next)) = value(index.checked_sub(1)).zip(value(Some(index))) {
        let of_line = last.1 * libm::pow(next.1 / last.1, libm::log(x / last.0) / libm::log(next.0 / last.0));
        let is_near = (x / last.0).min(next.0 / x).max(of_line / y).max(y / of_line) < NEAR_FACTOR;
        if of_line > 0.0 && (is_near || (next.1 < last.1 && !is_searched && y > last.1)) {
            return (x, of_line);
        }
    }
    if points.get(index).is_none_or(|next| next.x > x) {
        points.insert(index, Point::at(x, y));
    }
    (x, y)
}

fn plain(mut small: SmallPanel) -> SmallPanel {
    small.panel.series = small.panel.series.into_iter().map(plain_series).collect();
    small
}

/// The only marker of the chart is that of a ceiling. Other charts have the confidence intervals.
fn plain_series(series: Series) -> Series {
    let points = series.points.into_iter().map(|point| Point { interval: None, ..point }).collect();
    Series { points, has_markers: false, ..series }
}
