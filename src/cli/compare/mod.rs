//! `ceiling compare`: compares results with a baseline, and fails on a regression.
//!
//! Runs are paired. What the results lack or leave undecided is simulated. A change that stays undecided passes as
//! *inconclusive*, unless a harm is likely and matters. A utilization may rise with the throughput, or below 40 %. Coordination
//! latency and repeated solves count only if task latency or cost rises by a fifth of the threshold. A small loss of
//! availability counts only if throughput or latency worsens too.

mod ci_output;
mod options;
mod side;
mod simulate;

use ceiling_compare::Findings;
use ceiling_compare::{Comparison, ComparisonVerdict};
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::whole_names;
use ceiling_report::report::{ComparisonReport, comparison_lacking};
pub(super) use options::CompareOptions;

use self::side::{Side, pairs};
use crate::cli::files::reports::Report;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint_text, print, print_document, print_text};

/// Compares two sets of results and prints the comparison. Fails on a regression, or if there is no comparable
/// baseline.
pub(super) fn compare(options: &CompareOptions) -> Outcome {
    let with_markdown =
        || Report::Markdown.guard(options.markdown.as_deref(), || compare_and_report(options));
    Report::Junit.guard(options.junit.as_deref(), with_markdown)
}

fn compare_and_report(options: &CompareOptions) -> Outcome {
    Report::Markdown.check(options.markdown.as_deref(), &[])?;
    Report::Junit.check(options.junit.as_deref(), &[])?;
    let scenarios = ci_output::topology_lines(options)?;
    let (report, topologies) = report(options)?;
    for metric in options.metric.iter().filter(|metric| metric.better().is_none()) {
        eprint_text(format_args!(
            "note: `{}` is shown but cannot fail the comparison, because neither direction counts as \
                 worse",
            metric.name()
        ));
    }
    let newer = report.findings.metrics.as_ref().and_then(|metrics| newer_than_baseline(metrics, options));
    if let Some(metric) = newer.filter(|_| !options.json) {
        print_text(&format!(
            "not compared: the baseline has no values of {}. For the other metrics:\n",
            metric.spoken()
        ))?;
    }
    if options.json { print(&report.json()) } else { print_document(&report.text()) }?;
    ci_output::deliver(&report, options, &scenarios)?;
    if options.accept { Ok(()) } else { outcome(&report, newer, &topologies, options) }
}

/// Reads both sides and compares them. Also returns the names of the two `--topologies`.
fn report(options: &CompareOptions) -> Result<(ComparisonReport, Vec<String>), Failure> {
    let (mut new, mut base) = (Side::read(options.new_directory(), false)?, Side::read(&options.base, true)?);
    let names = whole_names(&options.topologies, &[base.topologies(), new.topologies()].concat());
    match &names[..] {
        [] => (),
        [first, second] => {
            let name = format!("{first} → {second}");
            (base, new) = (base.of_topology(first, &name)?, new.of_topology(second, &name)?);
        }
        _ => {
            return Err(
                Failure::usage("`--topologies` needs two names").help("write `--topologies BASE,NEW`")
            );
        }
    }
    let gate = options.gate();
    let (mut pairs, sources) = pairs(base, new, &gate);
    simulate::settle(&mut pairs, &sources, &gate, options)?;
    let report = ComparisonReport { findings: Findings::of(&pairs, gate), is_accepted: options.accept };
    if report.findings.lacks_chosen_metrics() {
        let failure = Failure::usage(
            "`--metric` needs runs, but these results have only ceilings, and cannot be simulated",
        );
        return Err(failure.help("omit `--metric` to compare the ceilings"));
    }
    Ok((report, names))
}

fn outcome(
    report: &ComparisonReport,
    newer: Option<MetricKey>,
    topologies: &[String],
    options: &CompareOptions,
) -> Outcome {
    let (base, new) = (options.base.display(), options.new_directory().display());
    match report.findings.verdict() {
        ComparisonVerdict::Regressed if let [first, second] = topologies => {
            Err(Failure::regression(format!("`{second}` is worse than `{first}`")))
        }
        ComparisonVerdict::Incomplete | ComparisonVerdict::NoBaseline
            if let Some(clause) = report.other_question() =>
        {
            Err(Failure::no_baseline(format!("the ceilings answer different questions: {clause}"))
                .help("make the baseline again with the new requirements"))
        }
        ComparisonVerdict::Identical | ComparisonVerdict::Within => match newer {
            None => Ok(()),
            Some(metric) => Err(Failure::no_baseline(format!("{base} has no values of `{}`", metric.name()))
                .help("an older version wrote the baseline; rerun its scenario with this version")),
        },
        ComparisonVerdict::Regressed => Err(Failure::regression(format!("{new} regressed against {base}"))
            .help(format!("if the change is intended, update the baseline by replacing {base} with {new}"))),
        ComparisonVerdict::Incomplete
            if let Some(unknown) =
                report.findings.metrics.as_ref().and_then(Comparison::requested_unknown) =>
        {
            let older = if unknown.is_of_baseline { base } else { new };
            Err(Failure::no_baseline(format!("{older} has no values of `{}`", unknown.metric.name()))
                .help("an older version wrote these results; rerun their scenario with this version"))
        }
        ComparisonVerdict::Incomplete
            if report.findings.metrics.as_ref().is_some_and(|metrics| !metrics.unmeasured().is_empty()) =>
        {
            Err(Failure::no_baseline(report.sentence()).help("omit that `--metric`; a cost needs prices"))
        }
        ComparisonVerdict::Incomplete => {
            let help = "if you removed them on purpose, make these results the new baseline, or pass \
                 `--allow-missing`";
            let metrics = report.findings.metrics.as_ref().filter(|metrics| metrics.lacking_count() > 0);
            Err(Failure::no_baseline(metrics.map_or_else(|| report.sentence(), comparison_lacking))
                .help(help))
        }
        ComparisonVerdict::NoBaseline => {
            let reasons = report
                .findings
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
    options.metric.iter().copied().filter(|metric| !metric.is_leading()).find(is_only_new)
}
