//! Pictures: the charts of a study, one file per subject. Every topology has one colour in all of them.
//!
//! A chart without anything to show is not drawn. Charts on learning are only drawn if tasks have problems.

mod against_size;
mod answer;
mod backlog;
mod ceiling;
mod closed_form;
mod gates;
mod hub_cpu;
mod latency;
mod links;
mod load;
mod one_size;
mod propagation;
mod provider;
mod redundant_work;
mod resources;
mod sensitivity;
mod supported;
mod synthesis_paths;
mod throughput;
mod time_parts;
mod timeline;
mod traffic;

pub(super) use against_size::{marked, unsettled_key};
pub(super) use answer::asked;
use ceiling_scenario::Model;
pub use sensitivity::sensitivity_pictures;

use super::charts::{Chart, ChartError, Heading, Size, render_png, render_svg};
use super::replicates::replicates;
use super::turnover::turnover;
use super::{OutputFile, Study};

/// The charts of `study`, each as SVG and PNG.
///
/// # Errors
/// If one cannot be drawn.
pub fn pictures(study: &Study<'_>) -> Result<Vec<OutputFile>, ChartError> {
    let mut files = Vec::new();
    for (name, chart) in charts(study) {
        files.extend(rendered(name, chart)?);
    }
    Ok(files)
}

/// The figure of the four measures with the ceilings, as SVG; `None` unless several topologies ran at several sizes.
pub(crate) fn ceiling_svg(study: &Study<'_>) -> Option<String> {
    render_svg(&ceiling::ceiling(study)?).ok()
}

/// The chart of where a task's time goes, as SVG and PNG; none where there is nothing to show.
///
/// # Errors
/// If it cannot be drawn.
pub fn time_parts_pictures(study: &Study<'_>) -> Result<Vec<OutputFile>, ChartError> {
    let files = time_parts::time_parts(study).map(|chart| rendered("time_parts", chart)).transpose()?;
    Ok(files.into_iter().flatten().collect())
}

/// A chart as SVG and PNG. If many topologies leave no room for the picture, the chart is made larger.
///
/// # Errors
/// If it cannot be drawn.
pub fn rendered(name: &str, mut chart: Chart) -> Result<[OutputFile; 2], ChartError> {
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
    let png = render_png(&chart)?;
    Ok([
        OutputFile { name: format!("{name}.svg"), bytes: svg.into_bytes() },
        OutputFile { name: format!("{name}.png"), bytes: png },
    ])
}

/// No chart is made much larger.
const SIDE_PX_MAX: u32 = 8_000;

/// Makes a chart, if there is anything to show.
type Picture = fn(&Study<'_>) -> Option<Chart>;

/// Of every scenario.
const PICTURES: [(&str, Picture); 12] = [
    ("ceiling", ceiling::ceiling),
    ("answer", answer::answer),
    ("backlog", backlog::backlog),
    ("latency", latency::latency),
    ("hub_cpu", hub_cpu::hub_cpu),
    ("resources", resources::resources),
    ("gates", gates::gates),
    ("provider", provider::provider),
    ("throughput", throughput::throughput),
    ("links", links::links),
    ("time_parts", time_parts::time_parts),
    ("timeline", timeline::timeline),
];

/// Of scenarios in which tasks have problems.
const PICTURES_OF_LEARNING: [(&str, Picture); 5] = [
    ("redundant_work", redundant_work::redundant_work),
    ("synthesis_paths", synthesis_paths::synthesis_paths),
    ("load", load::load),
    ("traffic", traffic::traffic),
    ("propagation", propagation::propagation),
];

/// Those that are drawn as bars at a single size.
const AS_BARS: [&str; 5] = ["answer", "latency", "hub_cpu", "resources", "throughput"];

fn charts(study: &Study<'_>) -> Vec<(&'static str, Chart)> {
    let of_learning = PICTURES_OF_LEARNING.into_iter().filter(|_| study.has_problems());
    let all = PICTURES.into_iter().chain(of_learning);
    let fitting = |name, chart| match study.loaded.scenario.agent_counts[..] {
        [agent_count] if AS_BARS.contains(&name) => one_size::as_bars(chart, agent_count),
        _ => chart,
    };
    all.filter_map(|(name, picture)| Some((name, fitting(name, picture(study)?)))).collect()
}

/// The words around a chart of `study`: its question below the title, its seed at the foot.
fn heading(study: &Study<'_>, title: &str) -> Heading {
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

/// The same for searches, whose charts have notes of their own on the replicates.
pub(in crate::report) fn heading_of_search(scenario: &Model, title: &str) -> Heading {
    let version = env!("CARGO_PKG_VERSION");
    let source = format!("coordination-ceiling {version} · {} · seed {}", scenario.name, scenario.seed);
    Heading::new(title, scenario.question.clone(), source)
}

/// A size in short: 3000 is 3k.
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
    use crate::report::samples::Sample;

    fn names(sample: &Sample) -> Vec<&'static str> {
        charts(&sample.study()).into_iter().map(|(name, _)| name).collect()
    }

    #[test]
    fn what_problems_bring_is_drawn_where_tasks_have_problems() {
        let always = [
            "ceiling",
            "answer",
            "latency",
            "hub_cpu",
            "resources",
            "throughput",
            "links",
            "time_parts",
            "timeline",
        ];
        assert_eq!(names(&Sample::without_problems()), always);
        let more = ["redundant_work", "synthesis_paths", "load", "traffic", "propagation"];
        assert_eq!(names(&Sample::with_problems()), [&always[..], &more].concat());
    }

    #[test]
    fn every_chart_says_how_problems_come_and_go() {
        let sample = Sample::with_problems();
        for (name, chart) in charts(&sample.study()) {
            let expected = "2 runs of each cell · 10 % of the problems replaced per task of each client";
            assert!(chart.heading.source.ends_with(expected), "{name}: {}", chart.heading.source);
        }
        let sample = Sample::without_problems();
        assert!(charts(&sample.study()).iter().all(|(_, chart)| chart.heading.source.ends_with("cell")));
    }

    #[test]
    fn a_study_without_figures_has_no_empty_frames() {
        assert_eq!(names(&Sample::without_figures()), [""; 0]);
    }
}
