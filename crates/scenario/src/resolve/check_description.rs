//! Generates the description of an expectation or claim that has no `says`.
//!
//! The text is stored in `verdicts.csv` and matched when results are reopened, so it must not change.

use ceiling_core::metrics::MetricKey;

use crate::check::{Measure, ScenarioCheck, Subject};
use crate::file::TopologyFile;
use crate::file::agent_counts::{SizeRange, StatedSizes};
use crate::file::check::CheckFile;

/// Returns a one-line description, such as `p99 coordination latency of hub at 200 agents is at most 30 s`.
pub(crate) fn says(check: &ScenarioCheck, stated: &CheckFile, topologies: &[TopologyFile]) -> String {
    let metric = match check.measure {
        Measure::Figure(metric) => words(metric),
        Measure::Slope(metric) => format!("slope of {}", words(metric)),
        Measure::Efficiency => "efficiency".to_owned(),
        Measure::Ceiling => "ceiling".to_owned(),
        Measure::RecoveryCeiling => "recovery ceiling".to_owned(),
        Measure::Crossover(metric) => format!("crossover in {}", words(metric)),
    };
    let name = |index: usize| &topologies[index].name;
    let subject = match check.subject {
        Subject::Difference(one, other)
            if check.measure.is_searched() && check.measure.metric().is_some() =>
        {
            format!("of {} and {}", name(one), name(other))
        }
        Subject::Topology(one) => format!("of {}", name(one)),
        Subject::Ratio(one, other) => format!("of {} ÷ that of {}", name(one), name(other)),
        Subject::Difference(one, other) => format!("of {} − that of {}", name(one), name(other)),
    };
    let of = stated.of.as_ref().map(|of| format!(" for {of}")).unwrap_or_default();
    let sizes = stated.agents.as_ref().map(sizes).unwrap_or_default();
    let at: String = check.at.iter().map(|(key, value)| format!(" with {key} = {value}")).collect();
    format!("{metric} {subject}{of}{sizes}{at} is {}", bounds(stated))
}

/// Returns the metric's label, preceded by its statistic.
fn words(metric: MetricKey) -> String {
    match metric.words() {
        (words, Some(qualifier)) => format!("{qualifier} {words}"),
        (words, None) => words,
    }
}

fn sizes(sizes: &StatedSizes) -> String {
    match sizes {
        StatedSizes::One(size) => format!(" at {size} agents"),
        StatedSizes::Several(sizes) => {
            let texts: Vec<String> = sizes.iter().map(ToString::to_string).collect();
            format!(" at {} agents", texts.join(", "))
        }
        StatedSizes::Range(SizeRange { from: Some(from), to: Some(to) }) => {
            format!(" from {from} to {to} agents")
        }
        StatedSizes::Range(SizeRange { from: Some(from), to: None }) => format!(" from {from} agents on"),
        StatedSizes::Range(SizeRange { from: None, to: Some(to) }) => format!(" up to {to} agents"),
        StatedSizes::Range(SizeRange { from: None, to: None }) => String::new(),
    }
}

fn bounds(stated: &CheckFile) -> String {
    let levels = [
        ("at least", &stated.at_least),
        ("above", &stated.above),
        ("at most", &stated.at_most),
        ("below", &stated.below),
    ];
    let parts = levels.into_iter().filter_map(|(words, level)| Some((words, level.as_ref()?)));
    let parts: Vec<String> = parts.map(|(words, level)| format!("{words} {}", level.text())).collect();
    parts.join(" and ")
}
