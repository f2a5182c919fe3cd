//! Resolves the `of` and `at` keys of an expectation or claim: a kind of work or phase, and sweep values.

use crate::document::{Findings, Mistake, suggest};
use crate::file::ScenarioFile;
use crate::file::check::CheckFile;
use crate::sweep::axes::Axis;
use crate::sweep::value::SweptValue;

/// Resolves `of` to the index of a group. Returns `Some(None)` if `of` is not set, and
/// `None` if the name is unknown.
pub(super) fn stated_group(
    file: &ScenarioFile,
    stated: &CheckFile,
    path: &str,
    findings: &mut Findings,
) -> Option<Option<usize>> {
    let Some(asked) = &stated.of else { return Some(None) };
    let names: Vec<String> = file.groups().into_iter().map(|group| group.name).collect();
    let index = names.iter().position(|name| name == asked);
    if index.is_none() {
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let error = Mistake::new(format!("there is no kind of work or phase named `{asked}`"));
        let help = match names.is_empty() {
            true => "remove `of`: the scenario has no kinds, phases or faults".to_owned(),
            false => suggest::remedy(asked, &names),
        };
        findings.report(error.at(format!("{path}.of")).help(help));
    }
    index.map(Some)
}

/// Returns an error if the sweep does not include `value` for `key`.
pub(super) fn not_swept(
    axes: &[Axis],
    key: &str,
    value: &SweptValue,
    findings: &Findings,
) -> Option<Mistake> {
    if axes.is_empty() {
        return Some(
            Mistake::new("`at` has no effect: the scenario has no sweep")
                .help("remove `at`, or add a [[sweep.axis]]"),
        );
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
    let error = Mistake::new(format!("the sweep of `{key}` does not include the value {}", value.text()));
    Some(error.help(suggest::remedy(&value.text(), &values)))
}
