//! A whole comparison in each of its forms: the ceilings first, and then the metrics of the runs.

use ceiling_compare::{CeilingChange, Findings, Questions, Spent};
use ceiling_compare::{Comparison, ComparisonVerdict, Standing};
use ceiling_numbers::{counted, counted_as, significant};
use ceiling_wording::document::Document;
use ceiling_wording::document::markdown::{escaped, paragraph};
use serde_json::{Value, json};

use super::annotations::comparison_annotations;
use super::ceiling_line::{self, label, load_name};
use super::json::{document, name};
use super::markdown::{changes_markdown, mark};
use super::table::changes_table;
use super::{junit, sentences};
use crate::text::annotation::{Annotation, Severity};
use crate::text::junit::{Case, CaseOutcome, Suite, report};
use crate::text::markdown_text::truncated;

/// Further ceilings are counted instead of listed.
const LINE_COUNT_MAX: usize = 12;

const UNRECORDED: &str =
    "note: an older version did not record the requirements of its ceilings; they are assumed to be the same";

/// The comparison of two sets of results.
#[derive(Clone, Debug)]
pub struct ComparisonReport {
    /// What has changed.
    pub findings: Findings,
    /// Whether the user has accepted the changes, so that nothing fails.
    pub is_accepted: bool,
}

impl ComparisonReport {
    /// The first pair of requirements that differ, as a clause.
    pub fn other_question(&self) -> Option<String> {
        self.findings.other_question().map(sentences::other_question)
    }

    /// The verdict in one line.
    pub fn sentence(&self) -> String {
        let own = match (self.findings.verdict_of_metrics(), self.findings.verdict()) {
            (Some(metrics), _) => sentences::verdict(metrics),
            (_, ComparisonVerdict::Regressed) => {
                format!(
                    "regressed: {}",
                    counted_as(self.findings.regressed().count(), "topology", "topologies")
                )
            }
            (_, ComparisonVerdict::Incomplete | ComparisonVerdict::NoBaseline)
                if self.other_question().is_some() =>
            {
                "not comparable: the ceilings answer different questions".to_owned()
            }
            (_, ComparisonVerdict::Incomplete) => {
                format!(
                    "incomplete: the new results lack {}",
                    counted(self.findings.lacking_count, "ceiling")
                )
            }
            (_, ComparisonVerdict::NoBaseline) => "no comparable baseline".to_owned(),
            (_, ComparisonVerdict::Within) if self.other_question().is_some() => {
                "passed, but the ceilings were not compared".to_owned()
            }
            (_, ComparisonVerdict::Within) if self.findings.lacks_load => {
                format!(
                    "{}: latency, losses and cost were not compared at a common load",
                    sentences::INCONCLUSIVE
                )
            }
            (_, ComparisonVerdict::Within) if self.findings.is_open() => {
                format!("{}: the results cannot rule out a regression", sentences::INCONCLUSIVE)
            }
            (_, ComparisonVerdict::Within) => "no regression".to_owned(),
            (_, ComparisonVerdict::Identical) => "identical".to_owned(),
        };
        if self.is_overruled() { format!("accepted as intended; {own}") } else { own }
    }

    /// Whether the comparison passes only because the user has accepted it.
    pub fn is_overruled(&self) -> bool {
        self.is_accepted && self.findings.verdict() > ComparisonVerdict::Within
    }

    /// Says what was simulated, and why nothing could be.
    fn notes(&self) -> Vec<String> {
        let Spent { pair_count, search_count, event_count, event_count_max } = self.findings.spent;
        let [events, budget] = [event_count, event_count_max].map(|count| significant(count / 1e6, 2));
        let pairs = counted_as(pair_count as usize, "pair of runs", "pairs of runs");
        let searches = counted_as(search_count as usize, "search", "searches");
        let work = if search_count > 0 { format!("{pairs} and {searches}") } else { pairs };
        let spent = (event_count > 0.0).then(|| {
            format!("simulated {work}, with {events} million events of a budget of {budget} million")
        });
        let obstacles = self.findings.obstacles.iter().map(|why| {
            format!("judged only what is stored, and cannot simulate: {}", sentences::obstacle(why))
        });
        spent.into_iter().chain(obstacles).collect()
    }

    /// A line for each ceiling, the worst first, and the notes on their questions and versions.
    fn lines(&self) -> Vec<String> {
        let has_studies =
            self.findings.ceilings.iter().any(|change| change.study != self.findings.ceilings[0].study);
        let mut all: Vec<&CeilingChange> = self.findings.ceilings.iter().collect();
        all.sort_by_key(|change| std::cmp::Reverse((change.worst_standing(), change.is_open)));
        let line = |change: &&CeilingChange| {
            if has_studies {
                format!("{}: {}", change.study, ceiling_line::sentence(change))
            } else {
                ceiling_line::sentence(change)
            }
        };
        let rest = (all.len() > LINE_COUNT_MAX)
            .then(|| format!("and {} more, none more severe", all.len() - LINE_COUNT_MAX));
        let different = self.other_question().map(|clause| format!("ceilings not compared: {clause}"));
        let unrecorded =
            self.findings.questions.contains(&Questions::Unrecorded).then(|| UNRECORDED.to_owned());
        let versions =
            self.findings.versions.iter().map(|both| format!("note: {}", sentences::versions(both)));
        let notes = different.into_iter().chain(unrecorded).chain(versions);
        all.iter().take(LINE_COUNT_MAX).map(line).chain(rest).chain(notes).collect()
    }

    /// The text for the terminal.
    pub fn text(&self) -> Document {
        let mut text: Document = self.lines().into_iter().chain([self.sentence()]).collect();
        text.extend(self.findings.metrics.as_ref().map(changes_table));
        text.extend(self.notes());
        text
    }

    /// Markdown of at most `bytes_max` bytes.
    pub fn markdown(&self, bytes_max: usize) -> String {
        let mark = if self.is_overruled() { "⚠️" } else { mark(self.findings.verdict()) };
        let head = format!("### {mark} ceiling: {}\n", escaped(&self.sentence()));
        let lines: Vec<String> =
            self.lines().iter().chain(&self.notes()).map(|line| format!("- {}\n", paragraph(line))).collect();
        let lines = truncated(&lines, bytes_max / 4, "ceiling");
        let head = if lines.is_empty() { head } else { format!("{head}\n{lines}") };
        let metrics = self
            .findings
            .metrics
            .as_ref()
            .map(|metrics| changes_markdown(metrics, bytes_max.saturating_sub(head.len())));
        head + &metrics.unwrap_or_default()
    }

    /// JUnit XML, with a test case for each ceiling and each cell.
    pub fn junit(&self) -> String {
        let case = |change: &CeilingChange| Case {
            name: format!("{}: {}", change.study, label(change)),
            outcome: match self.findings.fails(change) {
                true => CaseOutcome::Failed("regression", vec![ceiling_line::sentence(change)]),
                false => CaseOutcome::Passed,
            },
        };
        let mut cases: Vec<Case> = self.findings.ceilings.iter().map(case).collect();
        cases.extend(
            (self.findings.verdict_of_metrics().is_none()
                && self.findings.verdict() != ComparisonVerdict::Regressed
                && self.findings.verdict() > ComparisonVerdict::Within)
                .then(|| Case {
                    name: "baseline".to_owned(),
                    outcome: CaseOutcome::Failed("missing", vec![self.sentence()]),
                }),
        );
        let own = (!cases.is_empty()).then(|| Suite { name: "ceilings".to_owned(), cases });
        let mut suites: Vec<Suite> =
            own.into_iter().chain(self.findings.metrics.iter().flat_map(junit::suites)).collect();
        for case in suites.iter_mut().flat_map(|suite| &mut suite.cases).filter(|_| self.is_accepted) {
            if let CaseOutcome::Failed(_, lines) = &case.outcome {
                case.outcome = CaseOutcome::Skipped(format!("accepted as intended: {}", lines.join("; ")));
            }
        }
        report(&format!("ceiling compare: {}", self.sentence()), &suites)
    }

    /// The comparison as JSON.
    pub fn json(&self) -> String {
        let mut document = self
            .findings
            .metrics
            .as_ref()
            .map_or_else(|| document(&Comparison::of(&[], self.findings.gate.clone())), document);
        let of_change = |change: &CeilingChange| {
            json!({
                "study": change.study,
                "sentence": ceiling_line::sentence(change),
                "regressed": change.worst_standing() >= Standing::Unproven,
                "change": change.change.map(|change| change.mean),
                "half_width": change.change.and_then(|change| change.half_width),
                "growth_factor": change.growth_factor,
                "no_longer_supported": change.flipped,
                "baseline": change.base,
                "new": change.new,
                "common_load": change.load.map(|load| load_name(load, change)),
            })
        };
        document["verdict"] = name(self.findings.verdict()).into();
        document["sentence"] = self.sentence().into();
        document["accepted"] = self.is_overruled().into();
        document["other_question"] = self.other_question().into();
        document["ceilings"] = self.findings.ceilings.iter().map(of_change).collect::<Value>();
        document["simulated"] = json!({
            "pairs": self.findings.spent.pair_count,
            "searches": self.findings.spent.search_count,
            "events": self.findings.spent.event_count as u64,
            "events_max": self.findings.spent.event_count_max as u64,
            "obstacles": self.findings.obstacles.iter().map(sentences::obstacle).collect::<Vec<String>>(),
        });
        serde_json::to_string_pretty(&document).expect("numbers and names can be written as JSON") + "\n"
    }

    /// GitHub's annotations. `locate` maps the names of a scenario and a topology to a file and a line.
    pub fn annotations(&self, locate: impl Fn(&str, &str) -> Option<(String, usize)>) -> Vec<Annotation> {
        let of_change = |change: &CeilingChange| Annotation {
            severity: Severity::Error,
            place: locate(&change.study, &change.new.topology),
            title: format!("ceiling: {} regressed", label(change)),
            message: ceiling_line::sentence(change),
        };
        let of_metrics =
            self.findings.metrics.iter().flat_map(|metrics| comparison_annotations(metrics, &locate));
        let all = self.findings.regressed().map(of_change).chain(of_metrics);
        all.filter(|_| !self.is_accepted).take(Annotation::COUNT_MAX).collect()
    }
}
