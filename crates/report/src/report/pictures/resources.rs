//! Resources: the busy share of every kind of resource against N, a panel for each topology. The line that reaches the
//! top first breaks first.

use ceiling_charts::{Axis, Chart, Colour, Guide, Panel, Point, Series, Size, Unit};
use ceiling_core::metrics::{ResourceKind, RunStatus};
use ceiling_study::experiment::CellResult;

use super::against_size::{agents, lines_over, marked, unsettled_key, with_estimate, within_share};
use super::heading;
use crate::report::Study;
use crate::report::resource_sorts::{SEEN_MIN, resource_sorts};

/// The colours of parts that are dark enough for lines.
const DARK_PARTS: [usize; 10] = [3, 2, 1, 6, 5, 10, 14, 7, 9, 12];

pub(super) fn resources(study: &Study<'_>) -> Option<Chart> {
    let sorts = resource_sorts(study);
    let panels = study.topologies().into_iter().map(|topology| panel(study, topology, &sorts));
    let lines = lines_over(agents(), panels)?.side_by_side().with_keys(unsettled_key(&study.cells));
    let size = Size::WIDE.with_room_for(lines.panels.len());
    Some(Chart::lines(heading(study, "What is full first?"), lines).with_size(size))
}

fn panel(study: &Study<'_>, topology: usize, sorts: &[(ResourceKind, &str)]) -> Panel {
    let line = |(place, (_, sort)): (usize, &(ResourceKind, &str))| {
        let points: Vec<Point> = study.of_topology(topology).map(|cell| point(cell, sort)).collect();
        Series::new(*sort, Colour::Part(DARK_PARTS[place % DARK_PARTS.len()])).with_points(points)
    };
    let is_seen = |series: &Series| {
        series.points.iter().any(|point| point.value().is_some_and(|value| value >= SEEN_MIN))
    };
    let share = Axis::linear("busy share", Unit::Ratio).covering(0.0, 1.0);
    Panel::new(study.loaded.scenario.topologies[topology].name.clone(), share)
        .about(Colour::Topology(topology))
        .with_series(sorts.iter().enumerate().map(line).filter(is_seen))
        .with_guides([Guide::horizontal(0.8, "80 %")])
}

/// The busy share of the busiest resource of a sort.
fn point(cell: &CellResult, sort: &str) -> Point {
    let agent_count = f64::from(cell.cell.agent_count);
    match cell.busy_share(sort) {
        _ if cell.status() == RunStatus::Unstable => Point::absent(agent_count, "unstable"),
        Some(estimate) => marked(within_share(with_estimate(agent_count, estimate)), cell),
        None => Point::missing(agent_count),
    }
}

#[cfg(test)]
mod tests {
    use ceiling_charts::Body;

    use super::*;
    use crate::report::samples::Sample;

    #[test]
    fn who_has_nothing_that_fills_has_no_panel() {
        let Some(Chart { body: Body::Lines(lines), .. }) = resources(&Sample::without_problems().study())
        else {
            panic!("a hub fills");
        };
        let named = lines.panels.iter().map(|panel| (panel.title.as_str(), panel.series[0].label.as_str()));
        assert_eq!(named.collect::<Vec<_>>(), [("hub that forgets", "hub")]);
    }
}
