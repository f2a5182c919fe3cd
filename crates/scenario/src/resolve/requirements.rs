//! Validates `require`, and turns each requirement into an expectation for each of its topologies.

use crate::check::{Bound, Bounds, CheckKind, Measure, REQUIRE, ScenarioCheck, Sizes, Subject};
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workload::ArrivalsFile;
use crate::limit::Limited;
use crate::requirement::{Quantity, Requirement};

/// The search for a required ceiling ends at this multiple of it.
const SEARCH_FACTOR: f64 = 2.0;

/// Returns the expectations of the valid requirements, and reports the invalid ones.
pub(super) fn requirements(file: &ScenarioFile, findings: &mut Findings) -> Vec<ScenarioCheck> {
    let mut all = Vec::new();
    for (index, text) in file.require.iter().enumerate() {
        let path = format!("{REQUIRE}[{index}]");
        match checked(text, file) {
            Ok(requirement) => all.extend(expectations(&requirement, file, &path, findings.line(&path))),
            Err(error) => findings.report(error.at(path)),
        }
    }
    all
}

/// Parses `text` as a check of the scenario's runs.
pub(crate) fn checked(text: &str, file: &ScenarioFile) -> Result<Requirement, Mistake> {
    let names: Vec<&str> = file.topology.iter().map(|topology| topology.name.as_str()).collect();
    let requirement = Requirement::parse(text, &names, &file.groups())?;
    let Requirement { topology, quantity, other, agent_count, .. } = requirement;
    let needs_count = matches!(quantity, Quantity::Limited(_) | Quantity::Recovers)
        && requirement.limit_of_topology().is_none();
    let (message, help) = match agent_count {
        _ if other.is_some() && (topology == other || names.len() == 1) => {
            ("it compares a topology with itself".to_owned(), "name two different topologies")
        }
        _ if other.is_some() && quantity == Quantity::Limited(Limited::Efficiency) => {
            ("an efficiency cannot be compared with another topology's".to_owned(), "compare the throughput")
        }
        _ if quantity == Quantity::RecoveryCeiling
            && (other.is_some() || requirement.relation.is_upper()) =>
        {
            (
                "a recovery ceiling needs a lower bound in agents".to_owned(),
                "write \"recovery ceiling >= 200\"",
            )
        }
        None if is_count_searched(file) && needs_count => {
            ("it needs an agent count, but `agents` is missing".to_owned(), "set `agents`")
        }
        _ if quantity == Quantity::Recovers => return Ok(requirement),
        Some(_) if !matches!(quantity, Quantity::Limited(_)) => {
            ("`at` applies only to a metric".to_owned(), "remove the agent count")
        }
        Some(count) if file.agents.iter().all(|own| own.get() != count) => {
            (format!("{count} agents are not simulated"), "add that count with `--agents`")
        }
        _ => return Ok(requirement),
    };
    Err(Mistake::new(message).help(help))
}

/// Whether the file asks for its agent count, so that only a limit of that search can be required of a metric.
fn is_count_searched(file: &ScenarioFile) -> bool {
    file.agents.is_empty()
        && (file.workload.is_backlog_only() || matches!(file.workload.arrivals, ArrivalsFile::Closed(_)))
}

fn expectations(
    requirement: &Requirement,
    file: &ScenarioFile,
    path: &str,
    line: Option<usize>,
) -> Vec<ScenarioCheck> {
    let Requirement { topology, quantity, relation, level, other, agent_count, ref of, ref text } =
        *requirement;
    let largest_count = file.agents.iter().map(|count| count.get()).max();
    let level =
        agent_count.or(largest_count).filter(|_| quantity == Quantity::Recovers).map_or(level, f64::from);
    let bound = Some(Bound { level, is_strict: relation.is_strict() });
    let (lower, upper) = if relation.is_upper() { (None, bound) } else { (bound, None) };
    let (measure, sizes) = match (quantity, agent_count.map(|count| Sizes::Each(vec![count]))) {
        (Quantity::Ceiling, _) if other.is_none() => {
            (Measure::Ceiling, Some(Sizes::Between(1, (SEARCH_FACTOR * level).max(2.0) as u32)))
        }
        (Quantity::Ceiling, _) => (Measure::Ceiling, None),
        (Quantity::RecoveryCeiling | Quantity::Recovers, _) => (Measure::RecoveryCeiling, None),
        (Quantity::Limited(Limited::Metric(metric)), sizes) => (Measure::Figure(metric), sizes),
        (Quantity::Limited(Limited::Efficiency), sizes) => (Measure::Efficiency, sizes),
    };
    let of_topology = |own: usize| ScenarioCheck {
        kind: CheckKind::Expectation,
        says: if topology.is_some() { text.clone() } else { format!("{}: {text}", file.topology[own].name) },
        source: None,
        quote: None,
        why: None,
        measure,
        subject: other.map_or(Subject::Topology(own), |other| Subject::Ratio(own, other)),
        group: of.as_ref().map(|group| group.index),
        sizes: sizes.clone().unwrap_or(Sizes::Between(1, u32::MAX)),
        at: Vec::new(),
        bounds: Bounds { lower, upper },
        path: path.to_owned(),
        line,
    };
    let is_meant = |own: &usize| topology.map_or(Some(*own) != other, |named| named == *own);
    (0..file.topology.len()).filter(is_meant).map(of_topology).collect()
}
