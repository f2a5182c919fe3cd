//! The charts of a study, one file per subject. Each topology has the same color in all of them.
//!
//! Charts without data are skipped. Charts about learning are drawn only if tasks have problems.

mod answer;
mod backlog;
mod by_agent_count;
mod ceiling;
mod closed_form;
mod cost;
mod gates;
mod hub_cpu;
mod latency;
mod latency_breakdown;
mod links;
mod load;
mod one_job;
mod propagation;
mod provider;
mod recovery;
mod redundant_work;
mod resources;
mod sensitivity;
mod servers;
mod single_agent_count;
mod supported;
mod synthesis_paths;
mod throughput;
mod timeline;
mod traffic;

use std::collections::BTreeSet;

pub(super) use answer::{titled, with_question_as_title};
pub(super) use by_agent_count::{marked, unsettled_key};
use ceiling_answer::answer::Load;
use ceiling_charts::{
    Body, Chart, ChartError, Heading, IntervalBars, LineChart, Size, render_png, render_svg,
};
use ceiling_experiment::run::each_on_threads;
use ceiling_scenario::Scenario;
use ceiling_wording::loads;
use ceiling_wording::terms::Terms;

use super::replicates::replicates;
use super::turnover::turnover;
use crate::directory::file::OutputFile;
use crate::directory::result_directory::NARROW_CHART;
use crate::studies::RunStudy;

pub(super) use provider::TITLE_OF_MODELS;
pub(super) use recovery::recovery_chart;
pub(crate) use sensitivity::sensitivity_name;
pub use sensitivity::sensitivity_pictures;

/// Renders the charts of `study` as SVG, with the `title` of the charts `ceiling` and `answer`.
pub(crate) fn run_svgs(study: &RunStudy<'_>, title: Option<&str>) -> Result<Vec<OutputFile>, ChartError> {
    let mut files = Vec::new();
    let overview = ceiling::overview(study, title);
    let is_answer = overview.is_some() && study.has_overview();
    if let Some(overview) = overview {
        let svg = overview.svg(false);
        let names = ["ceiling"].into_iter().chain(is_answer.then_some("answer"));
        files.extend(names.map(|name| svg_file(name, svg.clone())));
        files.push(OutputFile { name: NARROW_CHART.to_owned(), bytes: overview.svg(true).into_bytes() });
    } else if study.is_comparison() {
        files.push(fitted_svg("ceiling", titled(relabeled(study, supported::supported(study)), title))?);
    }
    for (name, chart) in charts(study).into_iter().filter(|(name, _)| !is_answer || *name != "answer") {
        files.push(fitted_svg(name, titled(chart, title.filter(|_| name == "answer")))?);
    }
    Ok(files)
}

/// Renders the overview chart as SVG, if the study has one.
pub(crate) fn ceiling_svg(study: &RunStudy<'_>, title: Option<&str>, is_narrow: bool) -> Option<String> {
    Some(ceiling::overview(study, title)?.svg(is_narrow))
}

/// Renders the chart of a collapse as SVG, if a topology has one.
pub(crate) fn recovery_svg(study: &RunStudy<'_>) -> Option<String> {
    render_svg(&recovery_of_runs(study)?).ok()
}

fn recovery_of_runs(study: &RunStudy<'_>) -> Option<Chart> {
    recovery_chart(
        &study.loaded.scenario,
        study.findings.all().iter().map(|one| (one.topology(), one.basis())),
    )
}

/// Renders the latency breakdown as SVG and PNG. Returns no files if there is no data.
///
/// # Errors
/// Fails if the chart cannot be drawn.
pub fn time_parts_pictures(study: &RunStudy<'_>) -> Result<Vec<OutputFile>, ChartError> {
    let files = latency_breakdown::time_parts(study)
        .map(|chart| rendered("time_parts", relabeled(study, chart)))
        .transpose()?;
    Ok(files.into_iter().flatten().collect())
}

/// Renders the cost by model as SVG and PNG. Returns no files if no prices are known.
#[cfg(feature = "files")]
pub(crate) fn cost_pictures(study: &RunStudy<'_>) -> Result<Vec<OutputFile>, ChartError> {
    let files = cost::cost(study).map(|chart| rendered("cost", relabeled(study, chart))).transpose()?;
    Ok(files.into_iter().flatten().collect())
}

/// Renders a chart as SVG and PNG.
///
/// # Errors
/// Fails if the chart cannot be drawn.
pub fn rendered(name: &str, chart: Chart) -> Result<[OutputFile; 2], ChartError> {
    let svg = fitted_svg(name, chart)?;
    let png = png_file(&svg, render_png(&String::from_utf8_lossy(&svg.bytes))?);
    Ok([svg, png])
}

/// Renders a chart as SVG, enlarging it if the labels leave too little space for the plot.
pub(super) fn fitted_svg(name: &str, mut chart: Chart) -> Result<OutputFile, ChartError> {
    let Size { width_px, height_px } = chart.size;
    if width_px.max(height_px) > 2 * SIDE_PX_MAX {
        return Err(ChartError::NoRoom { width_px, height_px });
    }
    let svg = loop {
        match render_svg(&chart) {
            Err(ChartError::NoRoom { width_px, height_px }) if width_px.max(height_px) < SIDE_PX_MAX => {
                chart = chart.with_size(Size { width_px: width_px * 5 / 4, height_px: height_px * 5 / 4 });
            }
            rendered => break rendered?,
        }
    };
    Ok(svg_file(name, svg))
}

/// Adds its PNG after each SVG, except the narrow chart. Draws on up to `job_count` threads, and equal charts once.
pub(crate) fn with_pngs(svgs: &[OutputFile], job_count: usize) -> Result<Vec<OutputFile>, ChartError> {
    let wide = svgs.iter().filter(|svg| svg.name != NARROW_CHART);
    let distinct = Vec::from_iter(wide.map(|svg| &svg.bytes).collect::<BTreeSet<_>>());
    let draw = |index: usize| render_png(&String::from_utf8_lossy(distinct[index]));
    let pngs = each_on_threads(job_count.min(DRAWING_THREADS_MAX), distinct.len(), draw)
        .map_err(|error| ChartError::Drawing(error.to_string()))?;
    let pngs = pngs.into_iter().collect::<Result<Vec<_>, _>>()?;
    let mut files = Vec::new();
    for svg in svgs {
        files.push(svg.clone());
        files
            .extend(distinct.binary_search(&&svg.bytes).ok().map(|index| png_file(svg, pngs[index].clone())));
    }
    Ok(files)
}

pub(super) fn svg_file(name: &str, svg: String) -> OutputFile {
    OutputFile { name: format!("{name}.svg"), bytes: svg.into_bytes() }
}

fn png_file(svg: &OutputFile, bytes: Vec<u8>) -> OutputFile {
    OutputFile { name: format!("{}png", svg.name.trim_end_matches("svg")), bytes }
}

/// Each thread holds the pixels of a chart, which can take hundreds of megabytes.
const DRAWING_THREADS_MAX: usize = 4;

/// A chart is not enlarged further once a side reaches this size.
const SIDE_PX_MAX: u32 = 8_000;

/// Builds a chart, or returns `None` if there is no data for it.
type ChartBuilder = fn(&RunStudy<'_>) -> Option<Chart>;

/// The charts for every scenario.
const CHARTS: [(&str, ChartBuilder); 16] = [
    ("answer", answer::answer),
    ("servers", servers::servers),
    ("backlog", backlog::backlog),
    ("speedup", one_job::speedup),
    ("agent_time", one_job::agent_time),
    ("latency", latency::latency),
    ("hub_cpu", hub_cpu::hub_cpu),
    ("resources", resources::resources),
    ("gates", gates::gates),
    ("provider", provider::provider),
    ("cost", cost::cost),
    ("throughput", throughput::throughput),
    ("links", links::links),
    ("time_parts", latency_breakdown::time_parts),
    ("timeline", timeline::timeline),
    ("recovery", recovery_of_runs),
];

/// The additional charts for scenarios in which tasks have problems.
const LEARNING_CHARTS: [(&str, ChartBuilder); 6] = [
    ("redundant_work", redundant_work::redundant_work),
    ("sharing", redundant_work::sharing),
    ("synthesis_paths", synthesis_paths::synthesis_paths),
    ("load", load::load),
    ("traffic", traffic::traffic),
    ("propagation", propagation::propagation),
];

/// The names of the charts that [`pictures`] may draw.
pub(crate) fn chart_names(has_problems: bool) -> impl Iterator<Item = String> {
    let charts = CHARTS.into_iter().chain(LEARNING_CHARTS.into_iter().filter(move |_| has_problems));
    charts.map(|(name, _)| name).chain(["ceiling"]).map(str::to_owned)
}

/// The charts that are drawn as bars if there is only one agent count.
const AS_BARS: [&str; 5] = ["answer", "latency", "hub_cpu", "resources", "throughput"];

fn charts(study: &RunStudy<'_>) -> Vec<(&'static str, Chart)> {
    let learning = LEARNING_CHARTS.into_iter().filter(|_| study.has_problems());
    let all = CHARTS.into_iter().chain(learning);
    let fitting = |name, chart| match *study.loaded.scenario.agents.of_cells() {
        [agent_count] if AS_BARS.contains(&name) => single_agent_count::as_bars(study, chart, agent_count),
        _ => chart,
    };
    all.filter_map(|(name, picture)| Some((name, relabeled(study, fitting(name, picture(study)?))))).collect()
}

/// An agent count as text, or the load that it stands for in a replay or without agents.
fn size(study: &RunStudy<'_>, agent_count: u32) -> String {
    let scenario = &study.loaded.scenario;
    if scenario.recording.is_some() || scenario.agents.are_as_needed() {
        return loads::load(&Load::of_count(scenario, agent_count), &Terms::default());
    }
    ceiling_numbers::counted(agent_count, if scenario.agents_are_users() { "user" } else { "agent" })
}

/// The end of the title of a chart that has the agent count on its x axis.
fn by_count(study: &RunStudy<'_>) -> String {
    match study.loaded.scenario.agents.are_as_needed() {
        true => format!(", {}", size(study, 1)),
        false => format!(" by number of {}", study.size_noun()),
    }
}

/// Relabels the agent count of a chart if it is the number of users, or stands for the load.
fn relabeled(study: &RunStudy<'_>, mut chart: Chart) -> Chart {
    let scenario = &study.loaded.scenario;
    let noun =
        if scenario.agents.are_as_needed() { "multiple of the stated load" } else { study.size_noun() };
    let label = match &mut chart.body {
        Body::Lines(LineChart { x, .. }) | Body::Intervals(IntervalBars { x, .. }) => Some(&mut x.label),
        Body::Bars(bars) => Some(&mut bars.category_label),
        Body::Map(_) => None,
    };
    label.into_iter().filter(|label| *label == "agents").for_each(|label| *label = noun.to_owned());
    chart
}

/// A heading with the scenario's question as subtitle, and the version, seed and replicates in the footer.
fn heading(study: &RunStudy<'_>, title: &str) -> Heading {
    let scenario = &study.loaded.scenario;
    let replicates = replicates(study.cells, "cell");
    let source = format!(
        "coordination-ceiling {} · {} · seed {} · {replicates}{}",
        env!("CARGO_PKG_VERSION"),
        scenario.name,
        scenario.seed,
        turnover(scenario),
    );
    Heading::new(title, scenario.question.clone(), source)
}

/// A heading for the chart of a search. Its footer has no replicate count, which varies within a search.
pub(crate) fn heading_of_search(scenario: &Scenario, title: &str) -> Heading {
    let version = env!("CARGO_PKG_VERSION");
    let source = format!("coordination-ceiling {version} · {} · seed {}", scenario.name, scenario.seed);
    Heading::new(title, scenario.question.clone(), source)
}

/// Abbreviates a round count: 3000 becomes `3k`.
fn short_count(count: u32) -> String {
    match count {
        _ if count.is_multiple_of(1_000_000) => format!("{}M", count / 1_000_000),
        _ if count.is_multiple_of(1_000) => format!("{}k", count / 1_000),
        _ => count.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::charts;
    use crate::studies::samples::Sample;

    fn names(sample: &Sample) -> Vec<&'static str> {
        charts(&sample.study()).into_iter().map(|(name, _)| name).collect()
    }

    #[test]
    fn learning_charts_are_drawn_only_if_tasks_have_problems() {
        let always =
            ["answer", "latency", "hub_cpu", "resources", "throughput", "links", "time_parts", "timeline"];
        assert_eq!(names(&Sample::without_problems()), always);
        let more = ["redundant_work", "sharing", "synthesis_paths", "load", "traffic", "propagation"];
        assert_eq!(names(&Sample::with_problems()), [&always[..], &more].concat());
    }

    #[test]
    fn every_footer_states_the_problem_turnover() {
        let sample = Sample::with_problems();
        for (name, chart) in charts(&sample.study()) {
            let expected = "2 replicates per cell · 10 % of problems replaced per task of each client";
            assert!(chart.heading.source.ends_with(expected), "{name}: {}", chart.heading.source);
        }
        let sample = Sample::without_problems();
        assert!(charts(&sample.study()).iter().all(|(_, chart)| chart.heading.source.ends_with("cell")));
    }

    #[test]
    fn a_study_without_results_has_no_charts() {
        assert_eq!(names(&Sample::without_values()), [""; 0]);
    }
}
