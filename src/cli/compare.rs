//! `ceiling compare`: compares results with a baseline, and fails on a regression.

mod ci_output;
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
use super::output::{eprint, print};
use super::shell_quote;

/// Compares two sets of results and prints the comparison. Fails on a regression, or if there is no comparable
/// baseline.
pub(super) fn compare(options: &CompareOptions) -> Outcome {
    let scenarios = ci_output::topology_lines(options)?;
    let new = recorded_studies(&options.new).map_err(|error| unreadable(&error, &options.new))?;
    let base = match recorded_studies(&options.base) {
        Err(ResultsError::Missing { .. }) => Vec::new(),
        read => read.map_err(|error| unreadable(&error, &options.base))?,
    };
    for metric in options.metric.iter().filter(|metric| metric.better().is_none()) {
        eprint(format_args!(
            "note: `{}` is shown but cannot fail the comparison, because neither direction counts as \
                 worse",
            metric.name()
        ));
    }
    let comparison = Comparison::of(&pairs(base, new), options.gate());
    if let Some(metric) = newer_than_baseline(&comparison, options).filter(|_| !options.json) {
        print(&format!(
            "not compared: the baseline has no values of {}. For the other metrics:\n",
            metric.spoken()
        ))?;
    }
    print(&if options.json { comparison_json(&comparison) } else { comparison_table(&comparison) })?;
    ci_output::deliver(&comparison, options, &scenarios)?;
    outcome(&comparison, options)
}

fn outcome(comparison: &Comparison, options: &CompareOptions) -> Outcome {
    let (base, new) = (options.base.display(), options.new.display());
    match comparison.verdict() {
        ComparisonVerdict::Identical | ComparisonVerdict::Within => {
            match newer_than_baseline(comparison, options) {
                None => Ok(()),
                Some(metric) => {
                    Err(Failure::no_baseline(format!("{base} has no values of `{}`", metric.name()))
                        .help("an older version wrote the baseline; rerun its scenario with this version"))
                }
            }
        }
        ComparisonVerdict::Regressed => Err(Failure::regression(format!("{new} regressed against {base}"))
            .help(format!("if the change is intended, update the baseline by replacing {base} with {new}"))),
        ComparisonVerdict::Incomplete => {
            let help = "if you removed them on purpose, make these results the new baseline, or pass \
                 `--allow-missing`";
            Err(Failure::no_baseline(comparison_lacking(comparison)).help(help))
        }
        ComparisonVerdict::NoBaseline => {
            let reasons = comparison.studies.iter().filter_map(|study| study.outcome.as_ref().err());
            let reason = reasons.into_iter().next();
            let message = format!("{base} is not a comparable baseline for {new}");
            let message = reason.map_or(message.clone(), |reason| format!("{message}: {reason}"));
            let failure = Failure::no_baseline(message);
            Err(match reason {
                Some(reason) => failure.help(reason.help()),
                None => failure,
            })
        }
    }
}

/// Finds a `--metric` that was added after version 0.1.0 and has values only in the new results.
fn newer_than_baseline(comparison: &Comparison, options: &CompareOptions) -> Option<MetricKey> {
    let is_only_new = |metric: &MetricKey| {
        let mut one_sided = comparison.cells().flat_map(|cell| &cell.one_sided);
        one_sided.any(|one| one.metric == *metric && one.figure_counts[0] == 0)
            && comparison.changes().all(|change| change.metric != *metric)
    };
    options.metric.iter().copied().filter(|metric| metric.released().is_none()).find(is_only_new)
}

/// Pairs baseline and new studies by name. If each side has exactly one study, pairs them regardless of name.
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
    let help = format!("pass the directory that `ceiling run … --out {}` writes", shell_quote::path(folder));
    match error {
        ResultsError::Missing { .. } | ResultsError::Unreadable { .. } => {
            Failure::input_output(error).help(help)
        }
        ResultsError::Invalid { .. } => Failure::invalid(error).help(help),
    }
}
