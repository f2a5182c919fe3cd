//! Stated parts: what a statement names of a scenario: a value of its sweep, a kind of its work.

use crate::document::{Findings, Mistake, suggest};
use crate::file::ScenarioFile;
use crate::file::statement::StatementFile;
use crate::sweep::axes::Axis;
use crate::sweep::value::SweptValue;

/// The kind of work or phase that a statement is about, by its place; `None` if there is no such.
pub(super) fn stated_group(
    file: &ScenarioFile,
    stated: &StatementFile,
    path: &str,
    findings: &mut Findings,
) -> Option<Option<usize>> {
    let Some(asked) = &stated.of else { return Some(None) };
    let workload = &file.workload;
    let kinds = workload.kind.iter().map(|kind| kind.name.clone());
    let phases = workload.phase.iter().enumerate();
    let phases = phases.map(|(place, phase)| phase.name.clone().unwrap_or(format!("phase {}", place + 1)));
    let names: Vec<String> = kinds.chain(phases).collect();
    let place = names.iter().position(|name| name == asked);
    if place.is_none() {
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let mistake = Mistake::new(format!("there is no kind of work and no phase `{asked}`"));
        let help = match names.is_empty() {
            true => "leave it out: all work is of one kind".to_owned(),
            false => suggest::remedy(asked, &names),
        };
        findings.report(mistake.at(format!("{path}.of")).help(help));
    }
    place.map(Some)
}

/// What is wrong with a value of the sweep that a statement names.
pub(super) fn not_swept(
    axes: &[Axis],
    key: &str,
    value: &SweptValue,
    findings: &Findings,
) -> Option<Mistake> {
    if axes.is_empty() {
        return Some(Mistake::new("nothing is swept").help("leave `at` out, or add a [[sweep.axis]]"));
    }
    let Some(axis) = axes.iter().find(|axis| axis.keys.all().iter().any(|swept| swept == key)) else {
        let keys: Vec<&str> = axes.iter().flat_map(|axis| axis.keys.all()).map(String::as_str).collect();
        return Some(Mistake::new(format!("`{key}` is not swept")).help(suggest::remedy(key, &keys)));
    };
    let values: Vec<String> = axis.values.iter().map(SweptValue::text).collect();
    if values.contains(&value.text()) || findings.is_from_command_line(&axis.values_path()) {
        return None;
    }
    let values: Vec<&str> = values.iter().map(String::as_str).collect();
    let mistake = Mistake::new(format!("`{key}` is never {}", value.text()));
    Some(mistake.help(suggest::remedy(&value.text(), &values)))
}
