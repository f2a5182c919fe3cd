//! A whole comparison in each of its forms: the ceilings first, and then the metrics of the runs.

mod of_pairs;

use ceiling_numbers::{counted, counted_as, significant};
use ceiling_study::analysis::{Comparison, ComparisonVerdict, Gate, Standing};
use serde_json::{Value, json};

use super::annotations::comparison_annotations;
use super::ceiling_change::CeilingChange;
use super::json::{document, name};
use super::markdown::{changes_markdown, mark};
use super::question::Questions;
use super::settling::Spent;
use super::table::changes_table;
use super::{junit, sentences};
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
    /// The metrics of the stored and the simulated runs, if there are any.
    pub metrics: Option<Comparison>,
    /// The number of ceilings in a baseline without runs that the new results must have, but lack.
    lacking_count: usize,
    /// How the questions of each pair of results relate.
    questions: Vec<Questions>,
    /// What has been simulated for all pairs of results.
    spent: Spent,
    /// Why nothing could be simulated for some of them.
    obstacles: Vec<String>,
    /// Whether a topology may have changed, but has not been compared at a common load.
    lacks_load: bool,
    gate: Gate,
    /// Whether the user has accepted the changes, so that nothing fails.
    pub is_accepted: bool,
}

impl ComparisonReport {
    /// The worst verdict.
    pub fn verdict(&self) -> ComparisonVerdict {
        let of_ceilings = self.ceilings.iter().map(|change| match change.worst_standing() {
            Standing::Identical if self.lacks_load => ComparisonVerdict::Within,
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

    /// Whether the user has chosen metrics, but there are no runs because nothing could be simulated.
    pub fn lacks_chosen_metrics(&self) -> bool {
        !self.gate.has_default_metrics() && self.metrics.is_none() && !self.obstacles.is_empty()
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
                format!("regressed: {}", counted_as(self.regressed().count(), "topology", "topologies"))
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
            (_, ComparisonVerdict::Within) if self.lacks_load => {
                format!(
                    "{}: latency, losses and cost were not compared at a common load",
                    sentences::INCONCLUSIVE
                )
            }
            (_, ComparisonVerdict::Within) if self.is_open() => {
                format!("{}: the results cannot rule out a regression", sentences::INCONCLUSIVE)
            }
            (_, ComparisonVerdict::Within) => "no regression".to_owned(),
            (_, ComparisonVerdict::Identical) => "identical".to_owned(),
        };
        if self.is_overruled() { format!("accepted as intended; {own}") } else { own }
    }

    /// The metrics, if their verdict is that of the whole.
    fn verdict_of_metrics(&self) -> Option<&Comparison> {
        let has_doubt = self.is_open() || self.lacks_load || self.other_question().is_some();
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
        self.ceilings.iter().filter(|change| self.fails(change))
    }

    /// Whether a topology fails for a reason that no cell reports.
    fn fails(&self, change: &CeilingChange) -> bool {
        let has_cells =
            self.metrics.as_ref().is_some_and(|metrics| metrics.verdict() == ComparisonVerdict::Regressed);
        (if has_cells { change.standing } else { change.worst_standing() }) >= Standing::Unproven
    }

    /// Says what was simulated, and why nothing could be.
    fn notes(&self) -> Vec<String> {
        let Spent { pair_count, search_count, event_count, event_count_max } = self.spent;
        let [events, budget] = [event_count, event_count_max].map(|count| significant(count / 1e6, 2));
        let pairs = counted_as(pair_count as usize, "pair of runs", "pairs of runs");
        let searches = counted_as(search_count as usize, "search", "searches");
        let work = if search_count > 0 { format!("{pairs} and {searches}") } else { pairs };
        let spent = (event_count > 0.0).then(|| {
            format!("simulated {work}, with {events} million events of a budget of {budget} million")
        });
        let obstacles = self
            .obstacles
            .iter()
            .map(|why| format!("judged only what is stored, and cannot simulate: {why}"));
        spent.into_iter().chain(obstacles).collect()
    }

    /// A line for each ceiling, the worst first, and the notes on their questions.
    fn lines(&self) -> Vec<String> {
        let has_studies = self.ceilings.iter().any(|change| change.study != self.ceilings[0].study);
        let mut all: Vec<&CeilingChange> = self.ceilings.iter().collect();
        all.sort_by_key(|change| std::cmp::Reverse((change.worst_standing(), change.is_open)));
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
        let table = self.metrics.as_ref().map(changes_table).unwrap_or_default();
        let notes: String = self.notes().into_iter().map(|note| note + "\n").collect();
        format!("{lines}{}\n{table}{notes}", self.sentence())
    }

    /// Markdown of at most `bytes_max` bytes.
    pub fn markdown(&self, bytes_max: usize) -> String {
        let mark = if self.is_overruled() { "⚠️" } else { mark(self.verdict()) };
        let head = format!("### {mark} ceiling: {}\n", escaped(&self.sentence()));
        let lines: Vec<String> =
            self.lines().iter().chain(&self.notes()).map(|line| format!("- {}\n", escaped(line))).collect();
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
            outcome: match self.fails(change) {
                true => CaseOutcome::Failed("regression", vec![change.sentence()]),
                false => CaseOutcome::Passed,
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
                "regressed": change.worst_standing() >= Standing::Unproven,
                "change": change.change.map(|change| change.mean),
                "half_width": change.change.and_then(|change| change.half_width),
                "no_longer_supported": change.flipped,
                "baseline": change.base,
                "new": change.new,
                "common_load": change.load,
            })
        };
        document["verdict"] = name(self.verdict()).into();
        document["sentence"] = self.sentence().into();
        document["accepted"] = self.is_overruled().into();
        document["other_question"] = self.other_question().into();
        document["ceilings"] = self.ceilings.iter().map(of_change).collect::<Value>();
        document["simulated"] = json!({
            "pairs": self.spent.pair_count,
            "searches": self.spent.search_count,
            "events": self.spent.event_count as u64,
            "events_max": self.spent.event_count_max as u64,
            "obstacles": self.obstacles,
        });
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
