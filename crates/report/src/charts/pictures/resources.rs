//! Plots the utilization of each type of resource against the agent count, with a panel per topology. The line that
//! reaches the top first is the bottleneck.

use ceiling_charts::{Axis, Chart, Color, Guide, Panel, Point, Series, Size, Unit};
use ceiling_core::metrics::{MetricKey, ResourceId, ResourceKind, RunStatus};
use ceiling_experiment::run::CellResult;
use ceiling_wording::phrases::limit_label;

use super::by_agent_count::{agents, clamp_fraction, lines_over, marked, unsettled_key, with_estimate};
use super::heading;
use crate::charts::headline_chart::limits;
use crate::studies::RunStudy;
use crate::studies::resource_types::{VISIBLE_MIN, label, resource_types};
use crate::studies::status::status_label;

/// The indices of the component colors that are dark enough for lines.
const DARK_PARTS: [usize; 10] = [3, 2, 1, 6, 5, 10, 14, 7, 9, 12];

pub(super) fn resources(study: &RunStudy<'_>) -> Option<Chart> {
    let types = resource_types(study);
    let panels = study.topologies().into_iter().map(|topology| panel(study, topology, &types));
    let lines = lines_over(agents(), panels)?.side_by_side().with_keys(unsettled_key(&study.cells));
    let size = Size::WIDE.with_room_for(lines.panels.len());
    Some(Chart::lines(heading(study, "Which resource saturates first?"), lines).with_size(size))
}

fn panel(study: &RunStudy<'_>, topology: usize, types: &[(ResourceKind, &ResourceId)]) -> Panel {
    let line = |(index, (_, id)): (usize, &(ResourceKind, &ResourceId))| {
        let points: Vec<Point> = study.of_topology(topology).map(|cell| point(study, cell, id)).collect();
        Series::new(label(id, types), Color::Part(DARK_PARTS[index % DARK_PARTS.len()])).with_points(points)
    };
    let is_visible = |series: &Series| {
        series.points.iter().any(|point| point.value().is_some_and(|value| value >= VISIBLE_MIN))
    };
    let axis = Axis::linear("utilization", Unit::Ratio).covering(0.0, 1.0);
    Panel::new(study.loaded.scenario.topologies[topology].name.clone(), axis)
        .about(study.color(topology))
        .with_series(types.iter().enumerate().map(line).filter(is_visible))
        .with_guides(guides(study, topology))
}

/// A line for each limit on utilization. One that covers only some resources names them.
fn guides(study: &RunStudy<'_>, topology: usize) -> Vec<Guide> {
    let of_some =
        study.loaded.limits_of(&[topology]).into_iter().map(|(_, limit)| limit).filter(|limit| {
            limit.limited.is_utilization() && limit.figure() != Some(MetricKey::BusiestResource)
        });
    let of_some = of_some.map(|limit| Guide::limit(limit.level, limit_label(&limit.text)));
    limits(study.loaded, &[topology], MetricKey::BusiestResource).into_iter().chain(of_some).collect()
}

/// The highest utilization among the instances of a resource.
fn point(study: &RunStudy<'_>, cell: &CellResult, id: &ResourceId) -> Point {
    let agent_count = f64::from(cell.cell.agent_count);
    match study.utilization(cell, id) {
        _ if cell.status() == RunStatus::Unstable => Point::absent(agent_count, status_label(cell)),
        Some(estimate) => marked(clamp_fraction(with_estimate(agent_count, estimate)), cell),
        None => Point::missing(agent_count),
    }
}

#[cfg(test)]
mod tests {
    use ceiling_charts::Body;

    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn a_topology_without_loaded_resources_has_no_panel() {
        let Some(Chart { body: Body::Lines(lines), .. }) = resources(&Sample::without_problems().study())
        else {
            panic!("the hub is loaded");
        };
        let named = lines.panels.iter().map(|panel| (panel.title.as_str(), panel.series[0].label.as_str()));
        assert_eq!(named.collect::<Vec<_>>(), [("hub that forgets", "hub")]);
    }
}
