//! Counts the verdicts on expectations across all scenarios of a command, and derives the exit code.

use std::path::Path;

use ceiling_experiment::analysis::Verdict;
use ceiling_report::report::{Annotation, ExpectationReport, FileType, Judged, Severity, SweepStudy};
use ceiling_scenario::CheckKind;

use crate::cli::files::writing::write_to;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::github;
use crate::cli::terminal::output::{eprint, eprint_annotation, eprint_text};

/// The verdicts on the expectations of the scenarios so far.
#[derive(Debug, Default)]
pub(in crate::cli) struct Expectations {
    /// Number of expectations.
    count: usize,
    /// Location and text of each failed expectation.
    failures: Vec<String>,
    /// The failures as GitHub Actions annotations, up to GitHub's display limit.
    annotations: Vec<Annotation>,
    /// Number of expectations that were not evaluated, because their cells were not run.
    not_run_count: usize,
    undecided_count: usize,
    /// Number of undecided expectations about a ceiling or crossover. More replicates do not help with these.
    undecided_search_count: usize,
    /// The replicate count that might settle the undecided expectations; `None` if no count would.
    deciding_count: Option<u32>,
    /// The answers and the verdicts, for CI.
    report: ExpectationReport,
}

impl Expectations {
    /// Adds the verdicts on the expectations of the scenario at `path`.
    pub(in crate::cli) fn note(&mut self, path: &Path, study: &SweepStudy<'_>) {
        let judged = study.judged();
        self.report.add(study, &judged);
        self.count(path, &judged);
    }

    /// Adds verdicts without a report for CI.
    pub(in crate::cli) fn count(&mut self, path: &Path, judged: &[Judged<'_>]) {
        let expected = judged.iter().filter(|judged| judged.check.kind == CheckKind::Expectation);
        for judged in expected {
            self.count += 1;
            self.not_run_count += usize::from(judged.judgement.verdict == Verdict::NotRun);
            if judged.is_failure() {
                self.failures.push(failure_line(path, judged));
                if self.annotations.len() < Annotation::COUNT_MAX {
                    self.annotations.push(annotation(path, judged));
                }
            }
            if matches!(judged.judgement.verdict, Verdict::Undecided { .. }) && !judged.is_failure() {
                self.undecided_count += 1;
                self.undecided_search_count += usize::from(judged.check.measure.is_searched());
                self.deciding_count = self.deciding_count.max(judged.deciding_count());
            }
        }
    }

    /// Writes the file of `--junit`, and the step summary if there is any expectation.
    pub(in crate::cli) fn deliver(&self, junit: Option<&Path>) -> Outcome {
        junit.map_or(Ok(()), |path| write_to(path, &self.report.junit(), FileType::Junit, "--junit"))?;
        if self.count == 0 {
            Ok(())
        } else {
            github::add_to_summary(|free_bytes| self.report.markdown(free_bytes))
        }
    }

    /// Reports undecided expectations unless `is_quiet`, and fails if any expectation failed.
    pub(in crate::cli) fn outcome(&self, is_quiet: bool) -> Outcome {
        if self.undecided_count > 0 && !is_quiet {
            eprint(self.undecided());
        }
        if self.not_run_count > 0 && !is_quiet {
            let verb = if self.not_run_count == 1 { "was" } else { "were" };
            let (count, of) = (self.not_run_count, expectations(self.count));
            eprint_text(format_args!(
                "note: {count} of {of} {verb} not evaluated, because `--agents` or `--topology` \
                     excludes the required runs"
            ));
        }
        if self.failures.is_empty() {
            return Ok(());
        }
        if github::is_active() {
            self.annotations.iter().for_each(eprint_annotation);
        }
        let verb = if self.failures.len() == 1 { "does not" } else { "do not" };
        let head = format!("{} of {} {verb} hold", self.failures.len(), expectations(self.count));
        let lines: String = self.failures.iter().map(|failure| format!("\n  --> {failure}")).collect();
        Err(Failure::expectation(format!("{head}{lines}")))
    }

    fn undecided(&self) -> String {
        let verb = if self.undecided_count == 1 { "is" } else { "are" };
        let hint = match self.deciding_count {
            _ if self.undecided_search_count == self.undecided_count => {
                "a lower `ceiling.precision` may give a verdict".to_owned()
            }
            Some(count) => format!("`--replicates {count}` may give a verdict"),
            None => "more replicates would not give a verdict".to_owned(),
        };
        let count = expectations(self.count);
        format!("{} of {count} {verb} undecided, which is not a failure; {hint}", self.undecided_count)
    }
}

fn expectations(count: usize) -> String {
    format!("{count} {}", if count == 1 { "expectation" } else { "expectations" })
}

fn annotation(path: &Path, judged: &Judged<'_>) -> Annotation {
    let title = match judged.judgement.verdict {
        Verdict::NoData => "expectation has no data",
        _ => "expectation does not hold",
    };
    Annotation {
        severity: Severity::Error,
        place: judged.check.line.map(|line| (github::from_root(path), line)),
        title: title.to_owned(),
        message: judged.check.says.clone(),
    }
}

/// `scenarios/hub.toml:41: text of the expectation`, followed by `: no data` or `: undecided` if that is why it fails.
fn failure_line(path: &Path, judged: &Judged<'_>) -> String {
    let line = judged.check.line.map(|line| format!(":{line}")).unwrap_or_default();
    let reason = match judged.judgement.verdict {
        Verdict::NoData => ": no data",
        Verdict::Undecided { .. } => ": undecided",
        _ => "",
    };
    format!("{}{line}: {}{reason}", path.display(), judged.check.says)
}
