//! A whole comparison in each of its forms: the ceilings first, and then the metrics of the runs.

use ceiling_numbers::counted;
use ceiling_study::analysis::{Comparison, ComparisonVerdict, Gate, Standing};
use serde_json::{Value, json};

use super::annotations::comparison_annotations;
use super::ceiling_change::CeilingChange;
use super::json::{document, name};
use super::markdown::{comparison_markdown, mark};
use super::{comparison_table, junit, sentences};
use crate::report::junit::{Case, CaseOutcome, Suite, report};
use crate::report::markdown_text::{escaped, truncated};
use crate::report::{Annotation, Severity};

/// Further ceilings are counted instead of listed.
const LINE_COUNT_MAX: usize = 12;

/// The comparison of two sets of results.
#[derive(Clone, Debug)]
pub struct ComparisonReport {
    /// The ceilings and verdicts.
    pub ceilings: Vec<CeilingChange>,
    /// The metrics of the runs. The results of `find` and `plan` have none.
    pub metrics: Option<Comparison>,
    /// The number of ceilings in a baseline without runs that the new results must have, but lack.
    pub lacking_count: usize,
    /// The thresholds.
    pub gate: Gate,
}

impl ComparisonReport {
    /// The worst verdict.
    pub fn verdict(&self) -> ComparisonVerdict {
        let of_ceilings = self.ceilings.iter().map(|change| match change.standing {
            Standing::Identical => ComparisonVerdict::Identical,
            Standing::Within | Standing::Unproven => ComparisonVerdict::Within,
            Standing::Regressed => ComparisonVerdict::Regressed,
        });
        let worst = of_ceilings.chain(self.metrics.as_ref().map(Comparison::verdict)).max();
        let lacking = (self.lacking_count > 0).then_some(ComparisonVerdict::Incomplete);
        worst.map_or(ComparisonVerdict::NoBaseline, |worst| {
            lacking.map_or(worst, |lacking| worst.max(lacking))
        })
    }

    /// The verdict in one line.
    pub fn sentence(&self) -> String {
        let regressed_count = self.regressed().count();
        match (&self.metrics, self.verdict()) {
            (Some(metrics), verdict) if metrics.verdict() == verdict => sentences::verdict(metrics),
            (_, ComparisonVerdict::Regressed) => {
                format!("regressed: {}", counted(regressed_count, "ceiling"))
            }
            (_, ComparisonVerdict::Incomplete) => {
                format!("incomplete: the new results lack {}", counted(self.lacking_count, "ceiling"))
            }
            (_, ComparisonVerdict::NoBaseline) => "no comparable baseline".to_owned(),
            (_, ComparisonVerdict::Within) => "no regression".to_owned(),
            (_, ComparisonVerdict::Identical) => "identical".to_owned(),
        }
    }

    fn regressed(&self) -> impl Iterator<Item = &CeilingChange> {
        self.ceilings.iter().filter(|change| change.standing == Standing::Regressed)
    }

    /// A line for each ceiling, the worst first.
    fn lines(&self) -> Vec<String> {
        let has_studies = self.ceilings.iter().any(|change| change.study != self.ceilings[0].study);
        let mut all: Vec<&CeilingChange> = self.ceilings.iter().collect();
        all.sort_by_key(|change| std::cmp::Reverse(change.standing));
        let line = |change: &&CeilingChange| {
            if has_studies { format!("{}: {}", change.study, change.sentence()) } else { change.sentence() }
        };
        let rest = (all.len() > LINE_COUNT_MAX)
            .then(|| format!("and {} more, none more severe", all.len() - LINE_COUNT_MAX));
        all.iter().take(LINE_COUNT_MAX).map(line).chain(rest).collect()
    }

    /// The text for the terminal.
    pub fn text(&self) -> String {
        let lines: String = self.lines().into_iter().map(|line| line + "\n").collect();
        match &self.metrics {
            Some(metrics) if metrics.verdict() == self.verdict() => lines + &comparison_table(metrics),
            Some(metrics) => {
                format!(
                    "{lines}{}\n\nMetrics, without the ceilings:\n{}",
                    self.sentence(),
                    comparison_table(metrics)
                )
            }
            None => format!("{lines}{}\n", self.sentence()),
        }
    }

    /// Markdown of at most `bytes_max` bytes.
    pub fn markdown(&self, bytes_max: usize) -> String {
        let head = format!("### {} ceiling: {}\n", mark(self.verdict()), escaped(&self.sentence()));
        let lines: Vec<String> = self.lines().iter().map(|line| format!("- {}\n", escaped(line))).collect();
        let lines = truncated(&lines, bytes_max / 4, "ceiling");
        let head = if lines.is_empty() { head } else { format!("{head}\n{lines}") };
        let metrics = self
            .metrics
            .as_ref()
            .map(|metrics| comparison_markdown(metrics, bytes_max.saturating_sub(head.len())));
        head + metrics.as_ref().and_then(|text| text.split_once('\n')).map_or("", |(_, rest)| rest)
    }

    /// JUnit XML, with a test case for each ceiling and each cell.
    pub fn junit(&self) -> String {
        let case = |change: &CeilingChange| Case {
            name: format!("{}: {}", change.study, change.label()),
            outcome: match change.standing {
                Standing::Regressed => CaseOutcome::Failed("regression", vec![change.sentence()]),
                _ => CaseOutcome::Passed,
            },
        };
        let mut cases: Vec<Case> = self.ceilings.iter().map(case).collect();
        cases.extend(
            ((self.metrics.is_none() || self.lacking_count > 0)
                && self.verdict() != ComparisonVerdict::Regressed
                && self.verdict() > ComparisonVerdict::Within)
                .then(|| Case {
                    name: "baseline".to_owned(),
                    outcome: CaseOutcome::Failed("missing", vec![self.sentence()]),
                }),
        );
        let own = (!cases.is_empty()).then(|| Suite { name: "ceilings".to_owned(), cases });
        let suites: Vec<Suite> = own.into_iter().chain(self.metrics.iter().flat_map(junit::suites)).collect();
        report(&format!("ceiling compare: {}", self.sentence()), &suites)
    }

    /// The comparison as JSON.
    pub fn json(&self) -> String {
        let mut document =
            self.metrics.as_ref().map_or_else(|| document(&Comparison::of(&[], self.gate.clone())), document);
        let of_change = |change: &CeilingChange| {
            json!({
                "study": change.study,
                "sentence": change.sentence(),
                "regressed": change.standing == Standing::Regressed,
                "change": change.change.map(|change| change.mean),
                "half_width": change.change.and_then(|change| change.half_width),
                "no_longer_supported": change.flipped,
                "baseline": change.base,
                "new": change.new,
            })
        };
        document["verdict"] = name(self.verdict()).into();
        document["sentence"] = self.sentence().into();
        document["ceilings"] = self.ceilings.iter().map(of_change).collect::<Value>();
        serde_json::to_string_pretty(&document).expect("numbers and names can be written as JSON") + "\n"
    }

    /// GitHub's annotations. `locate` maps the names of a scenario and a topology to a file and a line.
    pub fn annotations(&self, locate: impl Fn(&str, &str) -> Option<(String, usize)>) -> Vec<Annotation> {
        let of_change = |change: &CeilingChange| Annotation {
            severity: Severity::Error,
            place: locate(&change.study, &change.new.topology),
            title: format!("ceiling: {} regressed", change.label()),
            message: change.sentence(),
        };
        let of_metrics = self.metrics.iter().flat_map(|metrics| comparison_annotations(metrics, &locate));
        self.regressed().map(of_change).chain(of_metrics).take(Annotation::COUNT_MAX).collect()
    }
}
