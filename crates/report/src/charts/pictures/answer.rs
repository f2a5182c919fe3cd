//! The one chart that answers the scenario's question, sized for a slide.

use ceiling_answer::answer::{HeadlineMetric, JudgedCount};
use ceiling_charts::{Chart, Color, Guide, Heading, Panel, Point};
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::CellResult;
use ceiling_scenario::Limited;
use ceiling_wording::metrics::group_suffix;

use super::by_agent_count::{agents, clamp_fractions, lines_over, run_keys, topology_series};
use super::heading;
use super::single_agent_count::as_bars;
use crate::charts::headline_chart;
use crate::charts::rate_unit::convert_panel;
use crate::studies::RunStudy;
use crate::text::brief_ceiling::BriefCeiling;

/// With more topologies than this, utilization lines overlap near the limit, so ceilings are drawn as bars.
const CEILING_LINE_COUNT_MAX: usize = 3;

/// With more topologies than this, lines are hard to distinguish, so the largest agent count is drawn as bars.
pub(super) const LINE_COUNT_MAX: usize = 6;

/// The maximum length of the list of names that labels a ceiling.
const LABEL_LENGTH_MAX: usize = 24;

/// Draws the ceilings if the scenario asks for those of many topologies, and the headline metric otherwise.
pub(super) fn answer(study: &RunStudy<'_>) -> Option<Chart> {
    let loaded = study.loaded;
    let topology_count = study.topologies().len();
    let asks_for_ceilings = study.is_comparison()
        && !loaded.scenario.is_one_job()
        && (loaded.file.ceiling.is_some() || loaded.checks.is_empty());
    let asks_for_speedup = HeadlineMetric::of(loaded, |metric| study.has_values(metric))
        .is_some_and(|one| matches!(one.metric, MetricKey::Speedup | MetricKey::RelativeCost))
        && loaded.scenario.workload.backlog.is_some_and(|backlog| backlog.deadline.is_none());
    if let Some(chart) = asks_for_speedup.then(|| super::one_job::speedup(study)).flatten() {
        return Some(Chart { heading: with_question_as_title(chart.heading), ..chart });
    }
    let saves = |topology| study.counts(topology).has_saving;
    let asks_for_saving =
        !loaded.scenario.agents.has_several_counts() && study.topologies().into_iter().any(saves);
    if let Some(chart) = asks_for_saving.then(|| super::cost::cost(study)).flatten() {
        return Some(Chart { heading: with_question_as_title(chart.heading), ..chart });
    }
    // Utilization can look healthy even though the work fails.
    let fails = |topology| study.counts(topology).all.iter().any(JudgedCount::has_failing_work);
    if asks_for_ceilings
        && (topology_count > CEILING_LINE_COUNT_MAX || study.topologies().into_iter().any(fails))
    {
        let chart = super::supported::supported(study);
        return Some(Chart { heading: with_question_as_title(chart.heading), ..chart });
    }
    match *loaded.scenario.agents.stated() {
        [_, .., largest] if topology_count > LINE_COUNT_MAX => {
            let cells = study.cells.iter().filter(|cell| cell.cell.agent_count == largest);
            let cells: Vec<CellResult> = cells.cloned().collect();
            Some(as_bars(study, headline(&RunStudy::of_cells(loaded, &cells))?, largest))
        }
        _ => headline(study),
    }
}

/// Plots the headline metric against the agent count.
fn headline(study: &RunStudy<'_>) -> Option<Chart> {
    let has_values = |metric: MetricKey| {
        let lines = topology_series(study, metric);
        lines
            .iter()
            .flat_map(|line| &line.points)
            .any(|point| point.value().is_some_and(|value| value != 0.0))
    };
    let subject = HeadlineMetric::of(study.loaded, has_values)?;
    let (cells, rate_unit) = (subject.cells(study.cells), study.rate_unit());
    // The agent counts that were run may only bracket a ceiling, which then gets no mark.
    let briefs = study.findings.all().iter().map(|one| BriefCeiling::of(study, one.topology()));
    let briefs: Vec<BriefCeiling> = briefs.filter_map(BriefCeiling::into_point).collect();
    let study = &RunStudy::of_cells(study.loaded, &cells);
    let mut series = match headline_chart::is_share(subject.metric) {
        true => clamp_fractions(topology_series(study, subject.metric)),
        false => topology_series(study, subject.metric),
    };
    // One agent count is drawn as a bar, which has no place for the point of the ceiling.
    let is_curve = study.loaded.scenario.agents.has_several_counts();
    for brief in briefs.iter().filter(|_| is_curve && subject.group.is_none()) {
        brief.add_to(&mut series, |limit| limit.figure() == Some(subject.metric));
    }
    let values = series.iter().flat_map(|line| &line.points).filter_map(Point::value);
    let limits = headline_chart::limits(study.loaded, &study.topologies(), subject.metric);
    let mut panel =
        Panel::new("", headline_chart::axis(subject.metric, values)).with_series(series).with_guides(limits);
    if subject.is_limited || Limited::Metric(subject.metric).is_utilization() {
        panel.guides.extend(marks(study, &briefs));
    }
    let lines = lines_over(agents(), [convert_panel(rate_unit, panel)])?.with_keys(run_keys(study));
    let group = group_suffix(subject.group_name(study.loaded).as_deref());
    let title = format!("{}{group}{}", headline_chart::caption(subject.metric), super::by_count(study));
    Some(Chart::lines(with_question_as_title(heading(study, &title)), lines))
}

/// A vertical line at each ceiling. Topologies with the same ceiling share one.
fn marks(study: &RunStudy<'_>, briefs: &[BriefCeiling]) -> Vec<Guide> {
    let noun = if study.loaded.scenario.grows_with_agents() { "ceiling" } else { "needs" };
    let mark = |same: Vec<&BriefCeiling>| {
        let label = format!("{}: {noun} {}", names(&same, LABEL_LENGTH_MAX), same[0].summary);
        Some(Guide::vertical(same[0].at?, label, if same.len() == 1 { same[0].color } else { Color::Guide }))
    };
    let all = groups(&briefs.iter().collect::<Vec<_>>(), |brief| brief.summary.clone());
    all.into_iter().filter_map(mark).collect()
}

/// Groups the findings that have the same `summary`.
fn groups<'a>(
    briefs: &[&'a BriefCeiling],
    summary: impl Fn(&BriefCeiling) -> String,
) -> Vec<Vec<&'a BriefCeiling>> {
    let mut groups: Vec<Vec<&BriefCeiling>> = Vec::new();
    for brief in briefs {
        match groups.iter_mut().find(|group| summary(group[0]) == summary(brief)) {
            Some(group) => group.push(brief),
            None => groups.push(vec![brief]),
        }
    }
    groups
}

/// Lists the names in a group, or counts them if the list would exceed `length_max` bytes.
fn names(group: &[&BriefCeiling], length_max: usize) -> String {
    let names = group.iter().map(|brief| &*brief.name).collect::<Vec<_>>().join(", ");
    if group.len() == 1 || names.len() <= length_max { names } else { format!("{} topologies", group.len()) }
}

/// Puts the title that the scenario states, if any, in place of the chart's own.
pub(crate) fn titled(mut chart: Chart, title: Option<&str>) -> Chart {
    chart.heading.title = title.map_or(chart.heading.title, str::to_owned);
    chart
}

/// Promotes the scenario's question, if it has one, from subtitle to title.
pub(crate) fn with_question_as_title(heading: Heading) -> Heading {
    match heading.subtitle.is_empty() {
        true => heading,
        false => Heading { title: heading.subtitle, subtitle: heading.title, ..heading },
    }
}
