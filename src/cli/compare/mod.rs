//! `ceiling compare`: compares results with a baseline, and fails on a regression.

mod ci_output;
mod options;
mod side;

use ceiling_core::metrics::MetricKey;
use ceiling_report::internal::{CeilingChange, ComparisonReport};
use ceiling_report::report::comparison_lacking;
use ceiling_study::analysis::{Comparison, ComparisonVerdict};
pub(super) use options::CompareOptions;

use self::side::{Side, pairs};
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint_text, print_as, print_text};

/// Compares two sets of results and prints the comparison. Fails on a regression, or if there is no comparable
/// baseline.
pub(super) fn compare(options: &CompareOptions) -> Outcome {
    let scenarios = ci_output::topology_lines(options)?;
    let report = report(options)?;
    for metric in options.metric.iter().filter(|metric| metric.better().is_none()) {
        eprint_text(format_args!(
            "note: `{}` is shown but cannot fail the comparison, because neither direction counts as \
                 worse",
            metric.name()
        ));
    }
    let newer = report.metrics.as_ref().and_then(|metrics| newer_than_baseline(metrics, options));
    if let Some(metric) = newer.filter(|_| !options.json) {
        print_text(&format!(
            "not compared: the baseline has no values of {}. For the other metrics:\n",
            metric.spoken()
        ))?;
    }
    print_as(!options.json, &if options.json { report.json() } else { report.text() })?;
    ci_output::deliver(&report, options, &scenarios)?;
    outcome(&report, newer, options)
}

/// Reads both sides and compares them.
fn report(options: &CompareOptions) -> Result<ComparisonReport, Failure> {
    let (mut new, mut base) = (Side::read(options.new_folder(), false)?, Side::read(&options.base, true)?);
    match &options.topologies[..] {
        [] => (),
        [first, second] => {
            let (first, second) = (first.trim(), second.trim());
            let name = format!("{first} → {second}");
            (base, new) = (base.of_topology(first, &name)?, new.of_topology(second, &name)?);
        }
        _ => {
            return Err(
                Failure::usage("`--topologies` needs two names").help("write `--topologies BASE,NEW`")
            );
        }
    }
    if new.runs.is_empty() && !options.metric.is_empty() {
        let failure = Failure::usage("`--metric` needs the results of `run`, and these have only ceilings");
        return Err(failure.help("omit `--metric` to compare the ceilings"));
    }
    let metrics = (!new.runs.is_empty()).then(|| Comparison::of(&pairs(base.runs, new.runs), options.gate()));
    let is_gated = metrics.as_ref().is_none_or(|metrics| {
        options.metric.is_empty() && metrics.verdict() != ComparisonVerdict::NoBaseline
    });
    let (mut ceilings, mut lacking_count) = (Vec::new(), 0);
    for (_, base, new) in pairs(base.ceilings, new.ceilings).into_iter().filter(|_| is_gated) {
        let base = base.unwrap_or_default();
        let changes = CeilingChange::all(&base, &new.unwrap_or_default(), options.max_increase);
        // Runs report their missing cells themselves.
        if !(options.allow_missing || (base.has_runs && metrics.is_some())) {
            lacking_count += base.topologies().count().saturating_sub(changes.len());
        }
        ceilings.extend(changes);
    }
    Ok(ComparisonReport { ceilings, metrics, lacking_count, gate: options.gate() })
}

fn outcome(report: &ComparisonReport, newer: Option<MetricKey>, options: &CompareOptions) -> Outcome {
    let (base, new) = (options.base.display(), options.new_folder().display());
    match report.verdict() {
        ComparisonVerdict::Regressed if options.topologies.len() == 2 => Err(Failure::regression(format!(
            "`{}` is worse than `{}`",
            options.topologies[1], options.topologies[0]
        ))),
        ComparisonVerdict::Identical | ComparisonVerdict::Within => match newer {
            None => Ok(()),
            Some(metric) => Err(Failure::no_baseline(format!("{base} has no values of `{}`", metric.name()))
                .help("an older version wrote the baseline; rerun its scenario with this version")),
        },
        ComparisonVerdict::Regressed => Err(Failure::regression(format!("{new} regressed against {base}"))
            .help(format!("if the change is intended, update the baseline by replacing {base} with {new}"))),
        ComparisonVerdict::Incomplete => {
            let help = "if you removed them on purpose, make these results the new baseline, or pass \
                 `--allow-missing`";
            let metrics = report.metrics.as_ref().filter(|_| report.lacking_count == 0);
            Err(Failure::no_baseline(metrics.map_or_else(|| report.sentence(), comparison_lacking))
                .help(help))
        }
        ComparisonVerdict::NoBaseline => {
            let reasons = report
                .metrics
                .iter()
                .flat_map(|metrics| &metrics.studies)
                .filter_map(|study| study.outcome.as_ref().err());
            let reason = reasons.into_iter().next();
            let state = if options.base.exists() {
                "is not a comparable baseline"
            } else {
                "does not exist as a baseline"
            };
            let message = format!("{base} {state} for {new}");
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
