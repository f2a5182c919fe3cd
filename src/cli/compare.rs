//! `ceiling compare`: compares results with a baseline, and fails if something got worse.

mod delivery;
mod options;

use std::collections::BTreeMap;
use std::path::Path;

use ceiling_core::metrics::MetricKey;
use ceiling_report::report::{
    ResultsError, comparison_json, comparison_lacking, comparison_table, recorded_studies,
};
use ceiling_study::analysis::{Comparison, ComparisonVerdict, Pair, RecordedStudy};
pub(super) use options::CompareOptions;

use super::exit::{Failure, Outcome};
use super::output::{print, tell};
use super::suggested;

/// Compares two sets of results and prints the comparison. Fails if something got worse or nothing could be compared.
pub(super) fn compare(options: &CompareOptions) -> Outcome {
    let scenarios = delivery::topology_lines(options)?;
    let new = recorded_studies(&options.new).map_err(|error| unreadable(&error, &options.new))?;
    let base = match recorded_studies(&options.base) {
        Err(ResultsError::Missing { .. }) => Vec::new(),
        read => read.map_err(|error| unreadable(&error, &options.base))?,
    };
    for metric in options.metric.iter().filter(|metric| metric.better().is_none()) {
        tell(format_args!(
            "note: `{}` is shown and fails nothing: neither more nor less of it is worse",
            metric.name()
        ));
    }
    let comparison = Comparison::of(&pairs(base, new), options.gate());
    print(&if options.json { comparison_json(&comparison) } else { comparison_table(&comparison) })?;
    delivery::deliver(&comparison, options, &scenarios)?;
    outcome(&comparison, options)
}

fn outcome(comparison: &Comparison, options: &CompareOptions) -> Outcome {
    let (base, new) = (options.base.display(), options.new.display());
    match comparison.verdict() {
        ComparisonVerdict::Identical | ComparisonVerdict::Within => {
            match newer_than_baseline(comparison, options) {
                None => Ok(()),
                Some(metric) => {
                    Err(Failure::no_baseline(format!("{base} has no values of `{}`", metric.name())).help(
                        "an older version wrote the baseline: run its scenario again with this version",
                    ))
                }
            }
        }
        ComparisonVerdict::Regressed => Err(Failure::regression(format!("{new} regressed against {base}"))
            .help(format!("if that is wanted, make it the new baseline: put {new} in the place of {base}"))),
        ComparisonVerdict::Incomplete => {
            let help = "if they are not wanted any more, make these results the new baseline, or give `--allow-missing`";
            Err(Failure::no_baseline(comparison_lacking(comparison)).help(help))
        }
        ComparisonVerdict::NoBaseline => {
            let reasons = comparison.studies.iter().filter_map(|study| study.outcome.as_ref().err());
            let reason = reasons.into_iter().next();
            let message = format!("{base} is no baseline for {new}");
            let message = reason.map_or(message.clone(), |reason| format!("{message}: {reason}"));
            let failure = Failure::no_baseline(message);
            Err(match reason {
                Some(reason) => failure.help(reason.help()),
                None => failure,
            })
        }
    }
}

/// A metric that `--metric` names, that version 0.1.0 did not write, and that only the new results have.
fn newer_than_baseline(comparison: &Comparison, options: &CompareOptions) -> Option<MetricKey> {
    let is_only_new = |metric: &MetricKey| {
        let mut one_sided = comparison.cells().flat_map(|cell| &cell.one_sided);
        one_sided.any(|one| one.metric == *metric && one.figure_counts[0] == 0)
            && comparison.changes().all(|change| change.metric != *metric)
    };
    options.metric.iter().copied().filter(|metric| metric.released().is_none()).find(is_only_new)
}

/// Pairs the studies of both sides by name. If each side has a single one, they are paired whatever their names.
fn pairs(base: Vec<(String, RecordedStudy)>, new: Vec<(String, RecordedStudy)>) -> Vec<Pair> {
    if let ([_], [(name, _)]) = (base.as_slice(), new.as_slice()) {
        let name = name.clone();
        let first =
            |studies: Vec<(String, RecordedStudy)>| studies.into_iter().next().map(|(_, study)| study);
        return vec![(name, first(base), first(new))];
    }
    let mut pairs: BTreeMap<String, (Option<RecordedStudy>, Option<RecordedStudy>)> = BTreeMap::new();
    for (name, study) in base {
        pairs.entry(name).or_default().0 = Some(study);
    }
    for (name, study) in new {
        pairs.entry(name).or_default().1 = Some(study);
    }
    pairs.into_iter().map(|(name, (base, new))| (name, base, new)).collect()
}

fn unreadable(error: &ResultsError, folder: &Path) -> Failure {
    let help = format!("give the folder that `ceiling run … --out {}` leaves", suggested::path(folder));
    match error {
        ResultsError::Missing { .. } | ResultsError::Unreadable { .. } => {
            Failure::input_output(error).help(help)
        }
        ResultsError::Invalid { .. } => Failure::invalid(error).help(help),
    }
}
