//! Reports the verdicts on the requirements and expectations of `ceiling run` as JUnit XML and as Markdown.

use ceiling_experiment::analysis::Verdict;
use ceiling_scenario::CheckKind;
use ceiling_wording::document::markdown::escaped;

use super::answer::run_answers;
use super::junit::{Case, CaseOutcome, Suite, report};
use super::markdown_text::truncated;
use crate::data::verdicts::Judged;
use crate::studies::SweepStudy;

/// The verdicts of the scenarios that have run.
#[derive(Debug, Default)]
pub struct ExpectationReport {
    suites: Vec<Suite>,
    markdown_lines: Vec<String>,
}

impl ExpectationReport {
    /// Adds a scenario with its answer and its expectations.
    pub fn add(&mut self, study: &SweepStudy<'_>, judged: &[Judged<'_>]) {
        let expectations: Vec<&Judged<'_>> =
            judged.iter().filter(|one| one.check.kind == CheckKind::Expectation).collect();
        let (name, rate_unit) = (&study.loaded.base().scenario.name, study.rate_unit());
        let case = |one: &&Judged<'_>| Case {
            name: one.check.says.clone(),
            outcome: match one.judgement.verdict {
                _ if one.is_failure() => CaseOutcome::Failed("requirement", vec![one.sentence(rate_unit)]),
                Verdict::Holds => CaseOutcome::Passed,
                _ => CaseOutcome::Skipped(one.sentence(rate_unit)),
            },
        };
        self.suites.push(Suite { name: name.clone(), cases: expectations.iter().map(case).collect() });
        if expectations.is_empty() {
            return;
        }
        let mark = |one: &&Judged<'_>| match one.judgement.verdict {
            _ if one.is_failure() => "❌",
            Verdict::Holds => "✅",
            _ => "❔",
        };
        let worst =
            ["❌", "❔"].into_iter().find(|wanted| expectations.iter().any(|one| mark(one) == *wanted));
        self.markdown_lines.push(format!("### {} ceiling: {}\n\n", worst.unwrap_or("✅"), escaped(name)));
        self.markdown_lines.extend(
            expectations.iter().map(|one| format!("- {} {}\n", mark(one), escaped(&one.sentence(rate_unit)))),
        );
        self.markdown_lines.extend(run_answers(study).markdown_blocks());
    }

    /// A test suite for each scenario, with a case for each expectation. An undecided one that does not fail is skipped.
    pub fn junit(&self) -> String {
        report("ceiling run", &self.suites)
    }

    /// The verdicts and the answers, in at most `bytes_max` bytes.
    pub fn markdown(&self, bytes_max: usize) -> String {
        truncated(&self.markdown_lines, bytes_max, "line")
    }
}
