//! A heat map of a metric over the agent count and a swept value, for each topology, with contour lines at the levels
//! that the scenario requests.
//!
//! A cell without a value has no color, and a mark shows the reason.

use ceiling_charts::{Axis, CellMark, Chart, Heading, Key, MapCell, MapChart, MapPanel, Sample, Unit};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_core::quantities::listed;
use ceiling_scenario::{Axis as SweptAxis, LevelFile, SweepMap, SweepMapFile, SweptValue};

use super::metric_labels;
use super::sweep_axis::SweepAxis;
use crate::studies::RunStudy;

/// The fewest agent counts for which a map is drawn.
const SIZES_MIN: usize = 2;
/// Values that span at least this ratio get a log axis.
const LOG_SPAN_MIN: f64 = 10.0;

/// The legend entries for cell marks.
const MARKS: [(CellMark, &str); 4] = [
    (CellMark::Crossed, "unstable: no data"),
    (CellMark::Hatched, "no steady state"),
    (CellMark::Dotted, "censored: latencies are lower bounds"),
    (CellMark::Dashed, "no data"),
];

/// Builds the map for `axis`, or returns `None` if there is no data. `studies` has an entry for each value of the axis,
/// which is `None` if it was not run. `heading` completes a title with the sweep's subtitle and footer.
pub(super) fn sweep_map(
    studies: &[Option<RunStudy<'_>>],
    axis: &SweptAxis,
    written: &SweepMapFile,
    heading: impl Fn(&str) -> Heading,
) -> Option<Chart> {
    let map = written.resolve()?;
    let first = studies.iter().flatten().next()?;
    let sizes = first.loaded.scenario.agents.of_cells();
    let rows = Rows::of(axis);
    let panels = panels(first, studies, &map, &rows);
    let has_value = panels.iter().flat_map(|panel| &panel.cells).any(|cell| cell.value.is_some());
    if sizes.len() < SIZES_MIN || !has_value {
        return None;
    }
    let is_used =
        |mark: CellMark| panels.iter().flat_map(|panel| &panel.cells).any(|cell| cell.mark == Some(mark));
    let keys = MARKS.into_iter().filter(|(mark, _)| is_used(*mark));
    let keys = keys.map(|(mark, label)| Key::new(label, Sample::Cell(mark))).collect();
    let chart = MapChart {
        x: Axis::log("agents", Unit::Count),
        xs: sizes.iter().copied().map(f64::from).collect(),
        y: rows.axis,
        ys: rows.positions,
        y_names: rows.names,
        value: Axis::log(metric_labels::label(map.metric), metric_labels::unit(map.metric)),
        levels: map.levels,
        panels,
        keys,
    };
    Some(Chart::map(heading(&title(axis, written, map.metric)), chart))
}

/// The question that the map answers.
fn title(axis: &SweptAxis, map: &SweepMapFile, metric: MetricKey) -> String {
    let label = ceiling_wording::metrics::phrase(metric);
    let levels = map.contours.iter().map(LevelFile::text);
    let levels: Vec<String> = levels.collect();
    let levels: Vec<&str> = levels.iter().map(String::as_str).collect();
    match levels.as_slice() {
        [] => format!("How does {label} depend on the number of agents and {}?", axis.label()),
        levels => format!("Where does {label} cross {}?", listed(levels, "and").replace('`', "")),
    }
}

/// The rows of a map, from the bottom up.
struct Rows {
    axis: Axis,
    /// The position of each row, ascending.
    positions: Vec<f64>,
    /// The label of each row. Empty if the values are numbers.
    names: Vec<String>,
    /// The index of each row's value in the sweep.
    values: Vec<usize>,
}

impl Rows {
    /// Numbers go on a numeric axis. Other values are listed from the top in sweep order.
    fn of(sweep: &SweptAxis) -> Self {
        let numbers = super::sweep_axis::numbers(sweep)
            .map(|(numbers, _)| numbers)
            .filter(|numbers| are_distinct(numbers));
        let Some(numbers) = numbers else {
            return Rows {
                axis: Axis::linear(sweep.label(), Unit::Count),
                positions: (1..=sweep.values.len()).map(|position| position as f64).collect(),
                names: sweep.values.iter().rev().map(SweptValue::text).collect(),
                values: (0..sweep.values.len()).rev().collect(),
            };
        };
        let mut values: Vec<usize> = (0..numbers.len()).collect();
        values.sort_by(|one, other| numbers[*one].total_cmp(&numbers[*other]));
        let positions: Vec<f64> = values.iter().map(|value| numbers[*value]).collect();
        let (lowest, highest) = (positions[0], positions[positions.len() - 1]);
        let unit = SweepAxis::of(sweep).axis.unit;
        let axis = match lowest > 0.0 && highest >= LOG_SPAN_MIN * lowest {
            true => Axis::log(sweep.label(), unit),
            false => Axis::linear(sweep.label(), unit),
        };
        Rows { axis, positions, names: Vec::new(), values }
    }
}

/// Two spellings of one number would put two rows at the same position.
fn are_distinct(numbers: &[f64]) -> bool {
    (1..numbers.len()).all(|index| !numbers[..index].contains(&numbers[index]))
}

/// A panel for each topology that has values or unstable cells.
fn panels(
    first: &RunStudy<'_>,
    studies: &[Option<RunStudy<'_>>],
    map: &SweepMap,
    rows: &Rows,
) -> Vec<MapPanel> {
    let scenario = &first.loaded.scenario;
    let panel = |topology: usize| {
        let of_row = |value: &usize| {
            let study = studies[*value].as_ref();
            scenario.agents.of_cells().iter().map(move |size| cell(study, map.metric, topology, *size))
        };
        MapPanel {
            title: scenario.topologies[topology].name.clone(),
            color: first.color(topology),
            cells: rows.values.iter().flat_map(of_row).collect(),
        }
    };
    let has_data = |panel: &MapPanel| {
        panel.cells.iter().any(|cell| cell.value.is_some() || cell.mark == Some(CellMark::Crossed))
    };
    first.topologies().into_iter().map(panel).filter(has_data).collect()
}

fn cell(study: Option<&RunStudy<'_>>, metric: MetricKey, topology: usize, agent_count: u32) -> MapCell {
    let found = study.and_then(|study| Some((study, study.cell_of(topology, agent_count)?)));
    let Some((study, cell)) = found else { return MapCell { value: None, mark: Some(CellMark::Dashed) } };
    let value = study.estimate(cell, metric).map(|estimate| estimate.mean);
    let mark = match (cell.status(), value) {
        (RunStatus::Unstable, _) => Some(CellMark::Crossed),
        (_, None) => Some(CellMark::Dashed),
        (RunStatus::NoSteadyState, _) => Some(CellMark::Hatched),
        (RunStatus::Censored, _) => Some(CellMark::Dotted),
        (RunStatus::Complete, _) => None,
    };
    MapCell { value, mark }
}

#[cfg(test)]
mod tests {
    use ceiling_charts::{Body, Scale};
    use ceiling_scenario::SweepFile;

    use super::*;
    use crate::studies::samples::Sample;

    /// Builds the map of a sweep in which every value has the sample's results.
    fn map_of(sample: &Sample, sweep: &str) -> Option<(String, MapChart)> {
        let sweep: SweepFile = toml::from_str(sweep).expect("a sweep");
        let axis = sweep.axis[0].resolved().expect("the axis is valid");
        let studies: Vec<_> = axis.values.iter().map(|_| Some(sample.study())).collect();
        let chart = sweep_map(&studies, &axis, sweep.map.as_ref()?, |title| Heading::new(title, "", ""))?;
        match chart.body {
            Body::Map(map) => Some((chart.heading.title, *map)),
            _ => panic!("the chart is a map"),
        }
    }

    const OF_LATENCY: &str = "axis = [{ key = 'a', values = ['1 ms', '100 ms', '10 ms'] }]\n\
                              map = { metric = 'task_latency_s_p99', contours = ['1 s', '2 min'] }\n";

    #[test]
    fn the_title_is_a_question_and_rows_ascend() {
        let (title, map) = map_of(&Sample::without_problems(), OF_LATENCY).expect("the sample has values");
        assert_eq!(title, "Where does task latency (p99) cross 1 s and 2 min?");
        assert_eq!((map.ys, map.y.scale), (vec![1e-3, 1e-2, 0.1], Scale::Log));
        assert_eq!((map.levels, map.panels.len(), map.panels[0].cells.len()), (vec![1.0, 120.0], 2, 9));
        assert!(map.keys.is_empty());
    }

    #[test]
    fn a_cell_without_a_value_is_marked_with_the_reason() {
        let mut sample = Sample::without_problems();
        for (cell, status) in
            [(0, RunStatus::Unstable), (1, RunStatus::NoSteadyState), (2, RunStatus::Censored)]
        {
            sample.cells[cell].runs[0].summary.status = status;
        }
        let (_, map) = map_of(&sample, OF_LATENCY).expect("the sample has values");
        let row = &map.panels[0].cells[..3];
        let marks: Vec<Option<CellMark>> = row.iter().map(|cell| cell.mark).collect();
        assert_eq!(marks, [CellMark::Crossed, CellMark::Hatched, CellMark::Dotted].map(Some));
        assert_eq!(row.iter().map(|cell| cell.value.is_some()).collect::<Vec<bool>>(), [false, true, true]);
        assert_eq!(map.keys.len(), 3);
    }

    #[test]
    fn a_topology_without_the_metric_has_no_panel() {
        let sweep =
            OF_LATENCY.replace("task_latency_s_p99", "hub_cpu_ratio").replace("['1 s', '2 min']", "['80 %']");
        let (title, map) = map_of(&Sample::without_problems(), &sweep).expect("the hub has values");
        assert_eq!(title, "Where does hub CPU cross 80 %?");
        assert_eq!(
            map.panels.iter().map(|panel| panel.title.as_str()).collect::<Vec<&str>>(),
            ["hub that forgets"]
        );
        assert!(map_of(&Sample::without_values(), &sweep).is_none());
    }

    #[test]
    fn named_values_are_listed_from_the_top() {
        let sweep =
            "axis = [{ key = 'a', values = ['push', 'pull', 'both'] }]\nmap = { metric = 'throughput_hz' }\n";
        let (title, map) = map_of(&Sample::without_problems(), sweep).expect("the sample has values");
        assert_eq!(title, "How does throughput depend on the number of agents and a?");
        assert_eq!(map.y_names, ["both", "pull", "push"]);
    }

    #[test]
    fn no_map_is_drawn_unless_requested() {
        assert!(
            map_of(&Sample::without_problems(), "axis = [{ key = 'a', values = [1, 2, 3] }]\n").is_none()
        );
    }
}
