//! The charts of a sweep, which plot metrics against the swept value.
//!
//! By default each subject is one file with a panel per metric, at the largest agent count. With two or three agent
//! counts, each metric is a file with a panel per count. With several axes, each metric is a file with a panel per
//! combination of the other axes. A heat map is added if the scenario requests one.

use std::sync::Arc;

use ceiling_answer::answer::{HeadlineMetric, Ranking};
use ceiling_charts::{
    Axis, Body, Chart, ChartError, Color, Guide, Heading, Key, LineChart, Panel, Point, Reading, Sample,
    Series, Size, TileChart,
};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::RateUnit;
use ceiling_scenario::{Axis as SweptAxis, CheckKind, Loaded};
use ceiling_wording::phrases::agents;

use super::headline_chart;
use super::panel_bars::sweep_bars;
use super::pictures::{fitted_svg, marked, svg_file, titled, unsettled_key, with_question_as_title};
use super::rate_unit::{convert_map, convert_panel};
use super::replicates::replicates;
use super::sweep_axis::SweepAxis;
use super::sweep_best::{BestPanel, Criterion, sweep_best};
use super::sweep_map::sweep_map;
use super::sweep_panels::{SweepPanel, sweep_panels, x_of};
use super::sweep_savings::saving_against_wrong_answers;
use super::sweep_subjects::{Measure, SUBJECTS, Subject};
use super::turnover::turnover;
use crate::directory::file::OutputFile;
use crate::studies::{RunStudy, SweepStudy};

/// The most agent counts that each get a panel.
const SIZES_MAX: usize = 3;

/// Renders the charts of a sweep as SVG. If the sweep is too large to draw, returns a note instead.
/// Returns neither if nothing is swept.
pub(crate) fn sweep_svgs(study: &SweepStudy<'_>) -> Result<(Vec<OutputFile>, Option<String>), ChartError> {
    let axes = study.loaded.axes();
    let sweep_panels = match sweep_panels(study.loaded) {
        Ok(sweep_panels) => sweep_panels,
        Err(note) => return Ok((Vec::new(), note)),
    };
    let variants: Vec<Arc<Loaded>> =
        (0..study.results.len()).map(|index| study.loaded.shared(index)).collect();
    let studies = variants
        .iter()
        .zip(study.results)
        .enumerate()
        .map(|(index, (loaded, cells))| RunStudy { loaded, cells, findings: study.findings_at(index) })
        .collect();
    let x = &axes[x_of(axes)];
    let charts = SweepCharts {
        first: study.loaded.base(),
        name: study.loaded.name_with_overrides(),
        axes,
        x: SweepAxis::of(x),
        studies,
        sweep_panels,
        rate_unit: study.rate_unit(),
    };
    let written = study.loaded.sweep().and_then(|sweep| sweep.map.as_ref());
    let studies = || charts.studies_of(&charts.sweep_panels[0]);
    let map = written.and_then(|written| sweep_map(&studies(), x, written, |title| charts.heading(title)));
    let map = map.map(|map| convert_map(charts.rate_unit, map));
    let of_cache =
        || saving_against_wrong_answers(study, &charts.sweep_panels, |title| charts.heading(title));
    let answer = map.clone().or_else(of_cache);
    let answer = answer.map(|chart| Chart { heading: with_question_as_title(chart.heading), ..chart });
    let mut files = Vec::new();
    let title = study.title();
    if let Some(mut best) = Ranking::metric_of(study.loaded).and_then(|metric| charts.best(metric)) {
        best.heading.title = title.map_or(best.heading.title, str::to_owned);
        files.push(svg_file("answer", best.svg()?));
    } else if let Some(answer) = answer.or_else(|| charts.answer(title.is_some())) {
        files.push(fitted_svg("answer", titled(answer, title))?);
    }
    for (name, chart) in SUBJECTS.iter().flat_map(|subject| charts.charts(subject)) {
        if !matches!(&chart.body, Body::Lines(lines) if !lines.panels.iter().any(Panel::shows_something)) {
            files.push(fitted_svg(&name, chart)?);
        }
    }
    if let Some(map) = map {
        files.push(fitted_svg("map", map)?);
    }
    Ok((files, None))
}

/// The names of the charts that [`sweep_pictures`] may draw.
pub(crate) fn chart_names() -> impl Iterator<Item = String> {
    let of_measures =
        SUBJECTS.iter().flat_map(|subject| subject.measures.iter().map(|measure| subject.file_name(measure)));
    SUBJECTS.iter().map(|subject| subject.name).chain(["answer", "map"]).map(str::to_owned).chain(of_measures)
}

/// The inputs that all charts of a sweep share.
struct SweepCharts<'a> {
    /// The scenario at its first combination, with all expectations and claims.
    first: &'a Loaded,
    /// The scenario's name, with its overrides.
    name: String,
    axes: &'a [SweptAxis],
    x: SweepAxis,
    studies: Vec<RunStudy<'a>>,
    sweep_panels: Vec<SweepPanel>,
    rate_unit: RateUnit,
}

impl<'a> SweepCharts<'a> {
    /// The charts of a subject, with their names.
    fn charts(&self, subject: &Subject) -> Vec<(String, Chart)> {
        let sizes = self.studies[0].loaded.scenario.agents.of_cells();
        let Some(largest) = sizes.last() else { return Vec::new() };
        let is_of_models = subject.name == "provider" && !self.first.file.model.is_empty();
        let title = if is_of_models { super::pictures::TITLE_OF_MODELS } else { subject.title };
        let subject = &Subject { title, ..*subject };
        if self.sweep_panels.len() > 1 || !self.x.names.is_empty() {
            let of_measure = |measure: &Measure| {
                let panels = self
                    .sweep_panels
                    .iter()
                    .map(|sweep_panel| self.panel(measure, sweep_panel, *largest, sweep_panel.title.clone()));
                let panels: Vec<Panel> = panels.filter(has_values).collect();
                let title = format!(
                    "{}: {}, {}",
                    subject.title,
                    measure.title,
                    self.studies[0].agents_label(*largest)
                );
                Some((subject.file_name(measure), self.chart(&title, panels, true)?))
            };
            return subject.measures.iter().filter_map(of_measure).collect();
        }
        let sweep_panel = &self.sweep_panels[0];
        if sizes.len() == 1 || sizes.len() > SIZES_MAX {
            let panels = subject
                .measures
                .iter()
                .map(|measure| self.panel(measure, sweep_panel, *largest, subject.panel_title(measure)));
            let panels: Vec<Panel> = panels.filter(has_values).collect();
            let title = format!("{}, {}", subject.title, self.studies[0].agents_label(*largest));
            let chart = self.chart(&title, panels, subject.shares_y);
            return chart.map(|chart| (subject.name.to_owned(), chart)).into_iter().collect();
        }
        let of_measure = |measure: &Measure| {
            let panels = sizes.iter().map(|size| self.panel(measure, sweep_panel, *size, agents(*size)));
            let panels: Vec<Panel> = panels.filter(has_values).collect();
            let chart = self.chart(&format!("{}: {}", subject.title, measure.title), panels, true)?;
            Some((subject.file_name(measure), chart))
        };
        subject.measures.iter().filter_map(of_measure).collect()
    }

    /// The map of the best topology by `metric`.
    fn best(&self, metric: MetricKey) -> Option<TileChart> {
        let panels: Vec<_> = self
            .sweep_panels
            .iter()
            .map(|panel| BestPanel { title: panel.title.clone(), studies: self.studies_of(panel) })
            .collect();
        let criterion = Criterion { metric, rate_unit: self.rate_unit };
        let heading = self.heading("Which topology is best?");
        sweep_best(&panels, &self.axes[x_of(self.axes)], criterion, heading)
    }

    /// The chart of the headline metric, at the largest agent count. If it `has_title`, it marks the expectations behind that.
    fn answer(&self, has_title: bool) -> Option<Chart> {
        let largest = self.studies[0].loaded.scenario.agents.of_last_cell();
        let cells = || self.studies.iter().flat_map(|study| study.cells);
        let values = |metric: MetricKey| cells().flat_map(move |cell| cell.values_of(metric));
        let is_nonzero = |metric: MetricKey| values(metric).any(|value| value != 0.0);
        let subject = HeadlineMetric::of(self.first, is_nonzero)?;
        // The chart shows all work, to which the limits of one kind or phase do not apply.
        let limits = if subject.group.is_some() {
            Vec::new()
        } else {
            headline_chart::limits(self.first, &self.studies[0].topologies(), subject.metric)
        };
        let axis = headline_chart::axis(subject.metric, values(subject.metric));
        let panels = self.sweep_panels.iter().map(|sweep_panel| {
            let panel = Panel::new(sweep_panel.title.clone(), axis.clone());
            let marks = self.marks_of_expectations().filter(|_| has_title);
            self.filled(panel, subject.metric, limits.iter().cloned().chain(marks), sweep_panel, largest)
        });
        let title =
            format!("{}, {}", headline_chart::caption(subject.metric), self.studies[0].agents_label(largest));
        let chart = self.chart(&title, panels.filter(has_values).collect(), true)?;
        Some(Chart { heading: with_question_as_title(chart.heading), ..chart })
    }

    /// A vertical line for each expectation about one value of the x axis, unless it covers only some panels.
    fn marks_of_expectations(&self) -> impl Iterator<Item = Guide> {
        let axis = &self.axes[x_of(self.axes)];
        let expectations = self.first.checks.iter().filter(|one| one.kind == CheckKind::Expectation);
        expectations.filter(|one| !one.is_added_check() && one.at.len() == 1).filter_map(move |one| {
            let (_, text) = one.at.iter().find(|(key, _)| axis.keys.all().contains(key))?;
            let index = axis.values.iter().position(|value| value.text() == *text)?;
            Some(Guide::vertical(self.x.positions[index], &one.says, Color::Guide))
        })
    }

    /// The study at each x value of a panel, or `None` if it was not run.
    fn studies_of(&self, sweep_panel: &SweepPanel) -> Vec<Option<RunStudy<'a>>> {
        let study_at = |combination: &Option<usize>| combination.map(|combination| self.studies[combination]);
        sweep_panel.combinations.iter().map(study_at).collect()
    }

    fn chart(&self, title: &str, panels: Vec<Panel>, shares_y: bool) -> Option<Chart> {
        if panels.is_empty() {
            return None;
        }
        if !self.x.names.is_empty() {
            let bars = sweep_bars(&panels, &self.x.names)?.with_keys(self.interval_key());
            return Some(Chart::intervals(self.heading(title), bars));
        }
        let size = if panels.len() == 1 { Size::SLIDE } else { Size::WIDE };
        let lines =
            LineChart::new(self.x.axis.clone()).with_panels(panels).side_by_side().with_keys(self.keys());
        let lines = if shares_y { lines } else { lines.with_own_ranges() };
        Some(Chart::lines(self.heading(title), lines).with_size(size))
    }

    fn heading(&self, title: &str) -> Heading {
        let scenario = &self.studies[0].loaded.scenario;
        let replicates = replicates(self.studies.iter().flat_map(|study| study.cells), "point");
        // If the turnover itself is swept, the axis shows it.
        let is_turnover =
            |key: &String| matches!(key.as_str(), "workload.problems.turnover" | "workload.problems.per");
        let is_swept = self.axes.iter().flat_map(|axis| axis.keys.all()).any(is_turnover);
        let turnover = if is_swept { String::new() } else { turnover(scenario) };
        let names: Vec<String> = self.axes.iter().map(SweptAxis::name).collect();
        let source = format!(
            "coordination-ceiling {} · {} · {} · seed {} · {replicates}{turnover}",
            env!("CARGO_PKG_VERSION"),
            self.name,
            names.join(", "),
            scenario.seed
        );
        Heading::new(title, scenario.question.clone(), source)
    }

    fn keys(&self) -> impl Iterator<Item = Key> {
        let cells = self.studies.iter().flat_map(|study| study.cells);
        let interval = self.has_intervals().then(|| Key::new("95 % interval", Sample::Band));
        interval.into_iter().chain(unsettled_key(&cells))
    }

    /// The legend entry for error bars.
    fn interval_key(&self) -> Option<Key> {
        self.has_intervals().then(|| Key::new("95 % interval", Sample::Interval))
    }

    fn has_intervals(&self) -> bool {
        self.studies.iter().flat_map(|study| study.cells).any(|cell| cell.runs.len() > 1)
    }

    /// A panel with one measure for all topologies, at one agent count.
    fn panel(&self, measure: &Measure, sweep_panel: &SweepPanel, agent_count: u32, title: String) -> Panel {
        let line = measure.line.map(|at| Guide::horizontal(at, format!("{:.0} %", at * 100.0)));
        let panel = Panel::new(title, (measure.axis)());
        self.filled(panel, measure.metric, line, sweep_panel, agent_count)
    }

    /// Adds `guides` and a series per topology that has `metric` to the panel.
    fn filled(
        &self,
        panel: Panel,
        metric: MetricKey,
        guides: impl IntoIterator<Item = Guide>,
        sweep_panel: &SweepPanel,
        agent_count: u32,
    ) -> Panel {
        let topologies = self.studies[0].topologies().into_iter();
        let series = topologies
            .map(|topology| self.series(metric, &panel.y, sweep_panel, (topology, agent_count)))
            .filter(|series| series.points.iter().any(|point| point.reading != Reading::Missing));
        let series: Vec<Series> = series.collect();
        convert_panel(self.rate_unit, panel.with_series(series).with_guides(guides))
    }

    fn series(&self, metric: MetricKey, axis: &Axis, sweep_panel: &SweepPanel, of: (usize, u32)) -> Series {
        let studies = self.studies_of(sweep_panel);
        let positions = self.x.positions.iter().zip(&studies);
        let points = positions.map(|(position, study)| match study {
            Some(study) => point(study, metric, of.0, of.1, *position),
            None => Point::missing(*position),
        });
        let mut points: Vec<Point> = points.map(|point| within(point, axis.covers)).collect();
        points.sort_by(|one, other| one.x.total_cmp(&other.x));
        let name = &self.studies[0].loaded.scenario.topologies[of.0].name;
        Series::new(name, self.studies[0].color(of.0)).with_points(points)
    }
}

fn has_values(panel: &Panel) -> bool {
    let mut points = panel.series.iter().flat_map(|series| &series.points);
    points.any(|point| point.value().is_some())
}

fn point(study: &RunStudy<'_>, metric: MetricKey, topology: usize, agent_count: u32, position: f64) -> Point {
    let Some(cell) = study.cell_of(topology, agent_count) else { return Point::missing(position) };
    match study.estimate(cell, metric) {
        Some(Estimate { mean, half_width: Some(half_width), .. }) => {
            marked(Point::at(position, mean).with_half_width(half_width), cell)
        }
        Some(Estimate { mean, .. }) => marked(Point::at(position, mean), cell),
        None if cell.status() == RunStatus::Unstable => {
            Point::absent(position, crate::studies::status::status_label(cell))
        }
        None => Point::missing(position),
    }
}

/// Clamps the point's interval to the range of the axis.
fn within(point: Point, covers: Option<(f64, f64)>) -> Point {
    let (lowest, highest) = covers.unwrap_or((f64::NEG_INFINITY, f64::INFINITY));
    let interval = point.interval.map(|(lower, upper)| (lower.max(lowest), upper.min(highest)));
    Point { interval, ..point }
}
