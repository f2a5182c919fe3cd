//! Answer: the scenario's question, answered by one chart for a slide.

use ceiling_charts::{Chart, Heading, Panel, Point};
use ceiling_core::metrics::MetricKey;
use ceiling_study::experiment::CellResult;

use super::against_size::{agents, lines_over, of_topologies, run_keys, within_shares};
use super::heading;
use super::one_size::as_bars;
use crate::report::Study;
use crate::report::headline_metric::HeadlineMetric;

/// More lines of utilization than this cover each other where they reach the limit.
const CEILING_LINE_COUNT_MAX: usize = 3;

/// More lines of another metric than this cannot be told apart: the largest size is drawn as bars.
const LINE_COUNT_MAX: usize = 6;

/// The ceilings if the scenario asks for those of many topologies, or else its headline metric.
pub(super) fn answer(study: &Study<'_>) -> Option<Chart> {
    let loaded = study.loaded;
    let topology_count = study.topologies().len();
    let asks_for_ceilings =
        study.is_comparison() && (loaded.file.ceiling.is_some() || loaded.statements.is_empty());
    if study.has_overview() {
        return super::ceiling::ceiling(study);
    }
    // Lines of utilization look healthy where the work fails.
    let fails = |topology| study.supported_sizes(topology).all.iter().any(super::supported::fails);
    if asks_for_ceilings
        && (topology_count > CEILING_LINE_COUNT_MAX || study.topologies().into_iter().any(fails))
    {
        let chart = super::supported::supported(study);
        return Some(Chart { heading: asked(chart.heading), ..chart });
    }
    match loaded.scenario.agent_counts[..] {
        [_, .., largest] if topology_count > LINE_COUNT_MAX => {
            let cells = study.cells.iter().filter(|cell| cell.cell.agent_count == largest);
            let cells: Vec<CellResult> = cells.cloned().collect();
            Some(as_bars(headline(&Study { loaded, cells: &cells })?, largest))
        }
        _ => headline(study),
    }
}

/// The headline metric against the number of agents.
fn headline(study: &Study<'_>) -> Option<Chart> {
    let has_figure = |metric: MetricKey| {
        let lines = of_topologies(study, metric);
        lines
            .iter()
            .flat_map(|line| &line.points)
            .any(|point| point.value().is_some_and(|value| value != 0.0))
    };
    let subject = HeadlineMetric::of(study.loaded, has_figure)?;
    let cells = subject.cells(study.cells);
    let study = &Study { loaded: study.loaded, cells: &cells };
    let series = match subject.is_share() {
        true => within_shares(of_topologies(study, subject.metric)),
        false => of_topologies(study, subject.metric),
    };
    let values = series.iter().flat_map(|line| &line.points).filter_map(Point::value);
    let panel = Panel::new("", subject.axis(values)).with_series(series).with_guides(subject.limits.clone());
    let lines = lines_over(agents(), [panel])?.with_keys(run_keys(study));
    let what = format!("{}{} against the number of agents", subject.caption(), subject.whose(study.loaded));
    Some(Chart::lines(asked(heading(study, &what)), lines))
}

/// The same heading with the scenario's question as its title, if it has one.
pub(in crate::report) fn asked(heading: Heading) -> Heading {
    match heading.subtitle.is_empty() {
        true => heading,
        false => Heading { title: heading.subtitle, subtitle: heading.title, ..heading },
    }
}
