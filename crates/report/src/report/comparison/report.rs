//! A whole comparison in each of its forms: the ceilings first, and then the metrics of the runs.

use ceiling_numbers::counted;
use ceiling_study::analysis::{Comparison, ComparisonVerdict, Gate, Standing};
use serde_json::{Value, json};

use super::annotations::comparison_annotations;
use super::ceiling_change::CeilingChange;
use super::json::{document, name};
use super::markdown::{changes_markdown, mark};
use super::question::Questions;
use super::saved_ceilings::SavedCeilings;
use super::table::changes_table;
use super::{comparison_table, junit, sentences};
use crate::report::junit::{Case, CaseOutcome, Suite, report};
use crate::report::markdown_text::{escaped, truncated};
use crate::report::{Annotation, Severity};

/// Further ceilings are counted instead of listed.
const LINE_COUNT_MAX: usize = 12;

const UNRECORDED: &str =
    "note: an older version did not record the requirements of its ceilings; they are assumed to be the same";

/// The comparison of two sets of results.
#[derive(Clone, Debug)]
pub struct ComparisonReport {
    /// The ceilings and verdicts.
    ceilings: Vec<CeilingChange>,
    /// The metrics of the runs. The results of `find` and `plan` have none.
    pub metrics: Option<Comparison>,
    /// The number of ceilings in a baseline without runs that the new results must have, but lack.
    lacking_count: usize,
    /// How the questions of each pair of results relate.
    questions: Vec<Questions>,
    gate: Gate,
    /// Whether the user has accepted the changes, so that nothing fails.
    pub is_accepted: bool,
}

impl ComparisonReport {
    /// A comparison without ceilings.
    pub fn new(metrics: Option<Comparison>, gate: Gate) -> ComparisonReport {
        ComparisonReport {
            ceilings: Vec::new(),
            metrics,
            lacking_count: 0,
            questions: Vec::new(),
            gate,
            is_accepted: false,
        }
    }

    /// Compares the ceilings of one pair of results, unless they answer different questions.
    pub fn add_ceilings(&mut self, base: &SavedCeilings, new: &SavedCeilings) {
        let questions = Questions::of(base, new);
        if !matches!(questions, Questions::Different(_)) {
            let changes = CeilingChange::all(base, new, &self.gate);
            // Runs report their missing cells themselves.
            if !(self.gate.allows_missing || (base.has_runs && self.metrics.is_some())) {
                self.lacking_count += base.topologies().count().saturating_sub(changes.len());
            }
            self.ceilings.extend(changes);
        }
        self.questions.push(questions);
    }

    /// The worst verdict.
    pub fn verdict(&self) -> ComparisonVerdict {
        let of_ceilings = self.ceilings.iter().map(|change| match change.standing {
            Standing::Identical => ComparisonVerdict::Identical,
            Standing::Within => ComparisonVerdict::Within,
            Standing::Unproven | Standing::Regressed => ComparisonVerdict::Regressed,
        });
        let worst = of_ceilings.chain(self.metrics.as_ref().map(Comparison::verdict)).max();
        let least = match self.other_question() {
            _ if self.lacking_count > 0 => ComparisonVerdict::Incomplete,
            Some(_) if self.gate.allows_missing => ComparisonVerdict::Within,
            Some(_) => ComparisonVerdict::Incomplete,
            None => ComparisonVerdict::Identical,
        };
        let worst = worst.or(self.other_question().map(|_| least));
        worst.map_or(ComparisonVerdict::NoBaseline, |worst| worst.max(least))
    }

    /// The first pair of requirements that differ, as a clause.
    pub fn other_question(&self) -> Option<&str> {
        self.questions.iter().find_map(|questions| match questions {
            Questions::Different(clause) => Some(clause.as_str()),
            Questions::Same | Questions::Unrecorded => None,
        })
    }

    /// The verdict in one line.
    pub fn sentence(&self) -> String {
        let own = match (self.verdict_of_metrics(), self.verdict()) {
            (Some(metrics), _) => sentences::verdict(metrics),
            (_, ComparisonVerdict::Regressed) => {
                format!("regressed: {}", counted(self.regressed().count(), "ceiling"))
            }
            (_, ComparisonVerdict::Incomplete | ComparisonVerdict::NoBaseline)
                if self.other_question().is_some() =>
            {
                "not comparable: the ceilings answer different questions".to_owned()
            }
            (_, ComparisonVerdict::Incomplete) => {
                format!("incomplete: the new results lack {}", counted(self.lacking_count, "ceiling"))
            }
            (_, ComparisonVerdict::NoBaseline) => "no comparable baseline".to_owned(),
            (_, ComparisonVerdict::Within) if self.other_question().is_some() => {
                "passed, but the ceilings were not compared".to_owned()
            }
            (_, ComparisonVerdict::Within) if self.is_open() => {
                format!("{}: the results cannot rule out that a ceiling has fallen", sentences::INCONCLUSIVE)
            }
            (_, ComparisonVerdict::Within) => "no regression".to_owned(),
            (_, ComparisonVerdict::Identical) => "identical".to_owned(),
        };
        if self.is_overruled() { format!("accepted as intended; {own}") } else { own }
    }

    /// The metrics, if their verdict is that of the whole.
    fn verdict_of_metrics(&self) -> Option<&Comparison> {
        let has_doubt = self.is_open() || self.other_question().is_some();
        let hides_doubt = self.verdict() == ComparisonVerdict::Within && has_doubt;
        self.metrics.as_ref().filter(|metrics| metrics.verdict() == self.verdict() && !hides_doubt)
    }

    fn is_open(&self) -> bool {
        self.ceilings.iter().any(|change| change.is_open)
    }

    /// Whether the comparison passes only because the user has accepted it.
    pub fn is_overruled(&self) -> bool {
        self.is_accepted && self.verdict() > ComparisonVerdict::Within
    }

    fn regressed(&self) -> impl Iterator<Item = &CeilingChange> {
        self.ceilings.iter().filter(|change| change.standing >= Standing::Unproven)
    }

    /// A line for each ceiling, the worst first, and the notes on their questions.
    fn lines(&self) -> Vec<String> {
        let has_studies = self.ceilings.iter().any(|change| change.study != self.ceilings[0].study);
        let mut all: Vec<&CeilingChange> = self.ceilings.iter().collect();
        all.sort_by_key(|change| std::cmp::Reverse(change.standing));
        let line = |change: &&CeilingChange| {
            if has_studies { format!("{}: {}", change.study, change.sentence()) } else { change.sentence() }
        };
        let rest = (all.len() > LINE_COUNT_MAX)
            .then(|| format!("and {} more, none more severe", all.len() - LINE_COUNT_MAX));
        let different = self.other_question().map(|clause| format!("ceilings not compared: {clause}"));
        let unrecorded = self.questions.contains(&Questions::Unrecorded).then(|| UNRECORDED.to_owned());
        all.iter().take(LINE_COUNT_MAX).map(line).chain(rest).chain(different).chain(unrecorded).collect()
    }

    /// The text for the terminal.
    pub fn text(&self) -> String {
        let lines: String = self.lines().into_iter().map(|line| line + "\n").collect();
        match &self.metrics {
            Some(metrics) if self.verdict_of_metrics().is_some() => {
                format!("{lines}{}\n{}", self.sentence(), changes_table(metrics))
            }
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
        let mark = if self.is_overruled() { "⚠️" } else { mark(self.verdict()) };
        let head = format!("### {mark} ceiling: {}\n", escaped(&self.sentence()));
        let lines: Vec<String> = self.lines().iter().map(|line| format!("- {}\n", escaped(line))).collect();
        let lines = truncated(&lines, bytes_max / 4, "ceiling");
        let head = if lines.is_empty() { head } else { format!("{head}\n{lines}") };
        let metrics = self
            .metrics
            .as_ref()
            .map(|metrics| changes_markdown(metrics, bytes_max.saturating_sub(head.len())));
        head + &metrics.unwrap_or_default()
    }

    /// JUnit XML, with a test case for each ceiling and each cell.
    pub fn junit(&self) -> String {
        let case = |change: &CeilingChange| Case {
            name: format!("{}: {}", change.study, change.label()),
            outcome: match change.standing {
                Standing::Unproven | Standing::Regressed => {
                    CaseOutcome::Failed("regression", vec![change.sentence()])
                }
                _ => CaseOutcome::Passed,
            },
        };
        let mut cases: Vec<Case> = self.ceilings.iter().map(case).collect();
        cases.extend(
            (self.verdict_of_metrics().is_none()
                && self.verdict() != ComparisonVerdict::Regressed
                && self.verdict() > ComparisonVerdict::Within)
                .then(|| Case {
                    name: "baseline".to_owned(),
                    outcome: CaseOutcome::Failed("missing", vec![self.sentence()]),
                }),
        );
        let own = (!cases.is_empty()).then(|| Suite { name: "ceilings".to_owned(), cases });
        let mut suites: Vec<Suite> =
            own.into_iter().chain(self.metrics.iter().flat_map(junit::suites)).collect();
        for case in suites.iter_mut().flat_map(|suite| &mut suite.cases).filter(|_| self.is_accepted) {
            if let CaseOutcome::Failed(_, lines) = &case.outcome {
                case.outcome = CaseOutcome::Skipped(format!("accepted as intended: {}", lines.join("; ")));
            }
        }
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
                "regressed": change.standing >= Standing::Unproven,
                "change": change.change.map(|change| change.mean),
                "half_width": change.change.and_then(|change| change.half_width),
                "no_longer_supported": change.flipped,
                "baseline": change.base,
                "new": change.new,
            })
        };
        document["verdict"] = name(self.verdict()).into();
        document["sentence"] = self.sentence().into();
        document["accepted"] = self.is_overruled().into();
        document["other_question"] = self.other_question().into();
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
        let all = self.regressed().map(of_change).chain(of_metrics);
        all.filter(|_| !self.is_accepted).take(Annotation::COUNT_MAX).collect()
    }
}
