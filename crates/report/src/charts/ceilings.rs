//! Charts of a search: the ceilings as bars with intervals, and throughput with the fitted scalability law.

use ceiling_answer::answer::{Extent, SearchResult, busy_cores};
use ceiling_charts::{
    Axis, BarRow, Chart, ChartError, Color, IntervalBar, IntervalBars, Key, LineChart, Panel, Point, Sample,
    Series, Stroke, Unit,
};
use ceiling_search::search::Ending;
use ceiling_search::search::what_if::Searched;
use ceiling_wording::ceiling_value::CeilingValue;
use ceiling_wording::loads::projection;
use ceiling_wording::notation::exact;
use ceiling_wording::phrases::limit_label;

use super::pictures::{heading_of_search, recovery_chart, rendered, with_question_as_title};
use super::rate_unit::convert_panel;
use crate::directory::file::OutputFile;
use crate::studies::CeilingStudy;

/// If the largest ceiling exceeds the smallest by this factor, they are drawn as dots on a log axis.
const BAR_SPAN_MAX: f64 = 30.0;
/// The number of points on a fitted curve.
const LAW_POINT_COUNT: u32 = 60;

/// The charts of ceilings, each as SVG and PNG.
///
/// # Errors
/// If a chart cannot be drawn.
pub fn ceiling_pictures(study: &CeilingStudy<'_>) -> Result<Vec<OutputFile>, ChartError> {
    let ceilings = ceilings(study);
    let answer =
        ceilings.clone().map(|chart| Chart { heading: with_question_as_title(chart.heading), ..chart });
    let bases = study.findings.all().iter().map(|finding| (finding.topology(), finding.basis()));
    let charts = [
        ("answer", answer),
        ("ceilings", ceilings),
        ("throughput_law", scalability_chart(study)),
        ("recovery", recovery_chart(&study.loaded.scenario, bases)),
    ];
    let mut files = Vec::new();
    for (name, chart) in charts.into_iter().filter_map(|(name, chart)| Some((name, chart?))) {
        files.extend(rendered(name, chart)?);
    }
    Ok(files)
}

/// Draws a bar per topology. Returns `None` if no search produced an estimate.
fn ceilings(study: &CeilingStudy<'_>) -> Option<Chart> {
    let has_estimate = |row: &SearchResult| row.estimate().is_some();
    if !study.searches().any(has_estimate) {
        return None;
    }
    let title = match study.searches().all(|row| row.is_need) {
        true => "Agents needed by each topology",
        false => "Agents supported by each topology",
    };
    let axis = if needs_log_axis(study) { Axis::log } else { Axis::linear };
    let (x, title) = match &study.searched {
        Searched::Agents if study.is_of_replayed_load() => {
            (axis("users".to_owned(), Unit::Count), "Users supported by each topology".to_owned())
        }
        Searched::Load(key) if study.is_of_requests() => (
            axis("requests".to_owned(), Unit::Named(key.unit.clone())),
            "Load supported by each topology".to_owned(),
        ),
        Searched::Agents => (axis("agents".to_owned(), Unit::Count), title.to_owned()),
        Searched::Load(key) | Searched::Need(key, _) => (
            axis(key.key.clone(), Unit::Named(key.unit.clone())),
            format!("Value of {} at which a requirement is reached", key.key),
        ),
    };
    let rows = study.searches().map(|row| {
        // Show only the limited metric, because its level does not fit below the name.
        let detail = row.broke_first.as_ref().map(|first| {
            limit_label(first).split(['<', '>', '≤', '≥']).next().unwrap_or_default().trim().to_owned()
        });
        BarRow::about(study.name(row.topology), bar(study, row)).with_detail(detail.unwrap_or_default())
    });
    let mut keys = vec![Key::new("95 % interval", Sample::Interval)];
    if study.searches().any(|row| row.closed_form.is_some()) {
        keys.push(Key::new("predicted by theory", Sample::Stroke));
    }
    Some(Chart::intervals(
        heading_of_search(&study.loaded.scenario, &title),
        IntervalBars::new(x).with_rows(rows).with_keys(keys),
    ))
}

/// Returns `true` if the ceilings differ so much that the smallest bar would be invisible on a linear axis.
fn needs_log_axis(study: &CeilingStudy<'_>) -> bool {
    let means = study.searches().filter_map(|row| Some(row.estimate()?.mean));
    let ends = means.fold((f64::INFINITY, 0.0), |(lowest, highest): (f64, f64), mean| {
        (lowest.min(mean), highest.max(mean))
    });
    ends.0 > 0.0 && ends.1 > BAR_SPAN_MAX * ends.0
}

/// Names the cores that a topology keeps busy near its ceiling, because more cores may be the reason for a longer bar.
fn cores(study: &CeilingStudy<'_>, row: &SearchResult) -> String {
    let nearest = row.nearest_evaluation().filter(|_| study.searches().count() > 1);
    let busy = nearest.and_then(|one| busy_cores(study.loaded, (row.topology, &one.runs)));
    let several = busy.filter(|cores| cores.mean >= 1.5);
    several.map(|cores| format!(", {:.0} busy cores", cores.mean)).unwrap_or_default()
}

fn bar(study: &CeilingStudy<'_>, row: &SearchResult) -> IntervalBar {
    let color = Color::Topology(study.loaded.file.color_index(row.topology));
    let at =
        row.station.as_ref().map(|station| format!(", {station}")).unwrap_or_default() + &cores(study, row);
    if let Extent::FailsAt(value) = row.extent {
        return IntervalBar::absent(format!("the work fails at {}{}", exact(value), study.unit()), color);
    }
    match (row.estimate().zip(row.amount.as_ref().map(CeilingValue::of)), row.ending, row.holds_at) {
        (Some((estimate, value)), ..) => {
            let half = estimate.half_width.unwrap_or(0.0);
            let needs = if row.is_need { "needs " } else { "" };
            let note = format!("{needs}{}{at}", value.short(&study.unit()));
            let bar = IntervalBar::to(estimate.mean, color).with_note(note);
            bar.with_interval(estimate.mean - half, estimate.mean + half).with_marks(row.closed_form)
        }
        (None, Ending::HoldsThroughout, Some(up_to)) => IntervalBar::beyond(up_to, color).with_note(format!(
            "at least {}{}",
            exact(up_to),
            projection(row.projected_from)
        )),
        (None, Ending::BudgetSpent, Some(up_to)) => IntervalBar::beyond(up_to, color).with_note(format!(
            "at least {}{}, event budget exhausted",
            exact(up_to),
            projection(row.projected_from)
        )),
        (None, Ending::NeverHolds, _) => IntervalBar::absent("requirements never met", color),
        (None, ..) => IntervalBar::absent("no estimate", color),
    }
}

/// Draws measured throughput against the agent count, with the fitted scalability law.
fn scalability_chart(study: &CeilingStudy<'_>) -> Option<Chart> {
    if study.searched != Searched::Agents || study.searches().all(|row| row.is_need) {
        return None;
    }
    // A single point does not make a line.
    let several = study.searches().filter(|row| row.throughputs().len() > 1);
    let measured = several.map(|row| {
        let points = row.throughputs().into_iter().map(|(size, rate)| Point::at(size, rate));
        Series::new(study.name(row.topology), Color::Topology(study.loaded.file.color_index(row.topology)))
            .with_points(points)
    });
    let fitted = study.searches().filter_map(|row| {
        let law = row.law.as_ref()?;
        let largest = row.throughputs().last()?.0;
        let size = |step: u32| {
            let fraction = f64::from(step) / f64::from(LAW_POINT_COUNT);
            libm::exp(fraction * libm::log(largest))
        };
        let points = (0..=LAW_POINT_COUNT).map(size).map(|size| Point::at(size, law.throughput(size)));
        Some(
            Series::new("", Color::Topology(study.loaded.file.color_index(row.topology)))
                .with_points(points)
                .dashed(),
        )
    });
    let series: Vec<Series> = measured.chain(fitted).filter(|series| !series.points.is_empty()).collect();
    if series.is_empty() {
        return None;
    }
    let y = Axis::log("throughput", Unit::Named("tasks/s".to_owned()));
    let lines = LineChart::new(Axis::log(study.size_noun(), Unit::Count))
        .with_panels([convert_panel(study.rate_unit(), Panel::new("", y).with_series(series))]);
    let (title, lines) = match study.searches().all(|row| row.peak.is_some()) {
        true => ("Throughput peaks, and falls when the KV cache overflows", lines),
        false if study.searches().all(|row| row.law.is_none()) => {
            ("Throughput at the counts that the search tried", lines)
        }
        false => (
            "Throughput and the fitted Universal Scalability Law",
            lines.with_keys([Key::new("fitted Universal Scalability Law", Sample::Line(Stroke::Dashed))]),
        ),
    };
    Some(Chart::lines(heading_of_search(&study.loaded.scenario, title), lines))
}
