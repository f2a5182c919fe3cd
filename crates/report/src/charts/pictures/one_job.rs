//! The charts of one job: its speed-up and relative cost, and where the agents' time goes.

use ceiling_charts::{Axis, Bar, Chart, Color, Guide, Measure, Panel, Part, Point, Series, Size, Unit};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::run::{CellResult, CostBasis};
use ceiling_wording::metrics::TIME_USES;
use ceiling_wording::notes::one_job::cost_noun;
use ceiling_wording::phrases;

use super::by_agent_count::{agents, lines_over, run_keys, topology_series};
use super::heading;
use super::latency_breakdown::bars_of_cells;
use crate::studies::RunStudy;
use crate::studies::status::status_label;

/// The index of the color of each use of time, in the order of [`TIME_USES`].
const USE_COLORS: [usize; 6] = [6, 1, 2, 3, 5, 0];

pub(super) fn speedup(study: &RunStudy<'_>) -> Option<Chart> {
    let scenario = &study.loaded.scenario;
    let [first, .., last] = *scenario.agents.stated() else { return None };
    let compared = study.cells.iter().find(|cell| cell.estimate_of(MetricKey::Speedup).is_some())?;
    let fewest = scenario.agent_count_min();
    let ideal = [first, last].map(|count| Point::at(count.into(), f64::from(count) / f64::from(fewest)));
    let mut speedups = topology_series(study, MetricKey::Speedup);
    speedups.push(Series::new("linear scaling", Color::Ideal).with_points(ideal).dotted());
    let cost = CostBasis::of(compared).map_or("cost", cost_noun);
    let mut ends: Vec<Option<u32>> =
        study.topologies().into_iter().map(|index| study.counts(index).helpful_count_max).collect();
    ends.dedup();
    let end = ends[0]
        .filter(|_| ends.len() == 1)
        .map(|count| Guide::vertical(count.into(), "last count with a gain", Color::Guide));
    let label = format!("relative to {}", phrases::agents(fewest));
    let costs = topology_series(study, MetricKey::RelativeCost);
    let highest = costs.iter().flat_map(|line| &line.points).filter_map(Point::value).fold(0.0, f64::max);
    let cost_axis = match highest > 10.0 {
        true => Axis::log(label.clone(), Unit::Count),
        false => Axis::linear(label.clone(), Unit::Count).covering(0.0, 2.0),
    };
    let panels = [
        Panel::new("speed-up", Axis::log(label, Unit::Count)).with_series(speedups).with_guides(end),
        Panel::new(cost, cost_axis).with_series(costs),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_own_ranges().with_keys(run_keys(study));
    let title = format!("Speed-up and {cost} of the job{}", super::by_count(study));
    Some(Chart::lines(heading(study, &title), lines).with_size(Size::WIDE))
}

pub(super) fn agent_time(study: &RunStudy<'_>) -> Option<Chart> {
    let ratio = |cell: &CellResult, metric| cell.estimate_of(metric).map(|estimate| estimate.mean);
    let uses = TIME_USES.into_iter().zip(USE_COLORS);
    let uses: Vec<_> = uses
        .filter(|((metric, _), _)| study.cells.iter().any(|cell| ratio(cell, *metric) > Some(0.0)))
        .collect();
    let bar = |cell: &CellResult| {
        let all_s =
            ratio(cell, MetricKey::BacklogDoneMax).map(|done_s| done_s * f64::from(cell.cell.agent_count));
        let amounts: Option<Vec<f64>> =
            uses.iter().map(|((metric, _), _)| Some(ratio(cell, *metric)? * all_s?)).collect();
        let label =
            if cell.status() == RunStatus::Complete { "no data".to_owned() } else { status_label(cell) };
        amounts.map_or(Bar::Absent(label), Bar::Amounts)
    };
    let measure = Measure::shares("time of all agents", Unit::Seconds);
    let parts = uses.iter().map(|((_, label), color)| Part::new(*label, *color)).collect();
    (!uses.is_empty()).then(|| bars_of_cells(study, "Where the agents' time goes", measure, parts, bar))
}
