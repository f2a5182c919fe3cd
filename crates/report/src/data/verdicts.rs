//! Judges the expectations and claims of a scenario, and converts the verdicts to and from CSV and JSON.
//!
//! A check that covers several agent counts or sweep combinations gets the worst of their verdicts.

use ceiling_answer::answer::Ruling;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::{Estimate, Judgement, Side, Verdict};
use ceiling_scenario::{CheckKind, ScenarioCheck, Subject};
use ceiling_wording::reasons;
use serde::Deserialize;
use serde_json::{Value, json};

use super::dataset::{Dataset, Rows};
use super::spreadsheet_text::unescaped;
use crate::studies::SweepStudy;

/// An expectation or claim with its verdict.
#[derive(Clone, Debug)]
pub struct Judged<'a> {
    /// The expectation or claim.
    pub check: &'a ScenarioCheck,
    /// The verdict, with the measured value and the margin.
    pub judgement: Judgement,
    /// The agent count that decided the verdict. A slope has all counts, and a check that was not run has none.
    pub agent_counts: Vec<u32>,
    /// The sweep combination that decided the verdict, such as `cores = 8`. Empty without a sweep.
    pub combination: String,
    /// For a claim that covers several combinations, the combinations at which it holds.
    pub holds_at: String,
    /// For a requirement: what decides it besides its value, such as failing work, a doubt, or the period.
    pub cause: String,
}

impl<'a> Judged<'a> {
    /// Judges a check by the rulings from each labeled combination.
    fn by(
        check: &'a ScenarioCheck,
        combinations: impl IntoIterator<Item = (String, Vec<Ruling>)>,
    ) -> Judged<'a> {
        let not_run = Judgement::NOT_RUN;
        let (agent_counts, combination, holds_at, cause) = Default::default();
        let mut worst = Judged { check, judgement: not_run, agent_counts, combination, holds_at, cause };
        let (mut holds_at, mut count) = (Vec::new(), 0);
        for (combination, rulings) in combinations {
            let mut combination_verdict = Verdict::NotRun;
            for Ruling { agent_counts, judgement, load, recovery } in rulings {
                combination_verdict = combination_verdict.max(judgement.verdict);
                if judgement.is_worse_than(&worst.judgement) {
                    let cause = load.map(|load| reasons::cause_of_ruling(&load, check.measure.is_searched()));
                    let cause = recovery.as_ref().map(ceiling_wording::recovery::clause).or(cause);
                    let (combination, cause) = (combination.clone(), cause.unwrap_or_default());
                    worst = Judged { judgement, agent_counts, combination, cause, ..worst };
                }
            }
            count += 1;
            holds_at.extend((combination_verdict == Verdict::Holds).then_some(combination));
        }
        if check.kind == CheckKind::Claim && count > 1 {
            worst.holds_at = holds_at.join("; ");
        }
        worst
    }

    /// Reads the verdicts on `checks` from `verdicts.csv`. Returns `None` if the file records different checks.
    pub fn recorded(checks: &'a [ScenarioCheck], verdicts_csv: &[u8]) -> Option<Vec<Judged<'a>>> {
        let rows: Result<Vec<VerdictRow>, _> = csv::Reader::from_reader(verdicts_csv).deserialize().collect();
        let rows = rows.ok().filter(|rows| rows.len() == checks.len())?;
        checks.iter().zip(rows).map(|(check, row)| row.judged(check)).collect()
    }

    /// Returns `true` for an expectation that does not hold or has no data.
    pub fn is_failure(&self) -> bool {
        // A requirement must not pass because its runs were excluded, or were too few to refute it.
        let is_unmet = match self.judgement.verdict {
            Verdict::Undecided { .. } => self.judgement.margin.is_none_or(|margin| margin < 0.0),
            verdict => verdict == Verdict::NotRun,
        };
        let fails = self.judgement.verdict.fails() || (is_unmet && self.check.is_added_check());
        self.check.kind == CheckKind::Expectation && fails
    }

    /// The number of replicates that would settle an undecided verdict. `None` for checks based on a search, which
    /// chooses its own replicates.
    pub fn deciding_count(&self) -> Option<u32> {
        match self.judgement.verdict {
            Verdict::Undecided { replicate_count } if !self.check.measure.is_searched() => replicate_count,
            _ => None,
        }
    }

    /// The agent counts as text: `200`, or `10 to 1000` for a slope.
    pub fn sizes(&self) -> String {
        match self.agent_counts.as_slice() {
            [] => String::new(),
            [only] => only.to_string(),
            [first, .., last] => format!("{first} to {last}"),
        }
    }
}

impl<'a> SweepStudy<'a> {
    /// Judges every expectation and claim on all results.
    pub fn judged(&self) -> Vec<Judged<'a>> {
        let judged = self.first().loaded.checks.iter().enumerate().map(|(index, check)| {
            let all = 0..self.results.len();
            let applicable = all.filter(|combination| self.loaded.is_at(*combination, &check.at));
            Judged::by(check, applicable.map(|combination| self.rulings(index, combination)))
        });
        judged.collect()
    }

    /// The title that the scenario states. An expectation of the file that the results do not meet withdraws it.
    #[cfg(feature = "charts")]
    pub(crate) fn title(&self) -> Option<&'a str> {
        let title = self.first().loaded.file.title.as_deref().filter(|title| !title.trim().is_empty())?;
        let is_own =
            |one: &&Judged<'_>| one.check.kind == CheckKind::Expectation && !one.check.is_added_check();
        let is_met = |one: &Judged<'_>| match one.judgement.verdict {
            Verdict::Undecided { .. } => one.judgement.margin.is_some_and(|margin| margin >= 0.0),
            verdict => verdict == Verdict::Holds,
        };
        self.judged().iter().filter(is_own).all(is_met).then_some(title)
    }

    /// Judges the checks that apply to one combination, using only its results.
    pub(crate) fn judged_at(&self, combination: usize) -> Vec<Judged<'a>> {
        let checks = self.first().loaded.checks.iter().enumerate();
        let applicable = checks.filter(|(_, check)| self.loaded.is_at(combination, &check.at));
        applicable.map(|(index, check)| Judged::by(check, [self.rulings(index, combination)])).collect()
    }

    /// The rulings on a check at one combination, from a search or from the cells.
    fn rulings(&self, index: usize, combination: usize) -> (String, Vec<Ruling>) {
        let all = &self.first().loaded.checks;
        let found = self.rulings.and_then(|rulings| rulings.ruling(&all[index], index, combination));
        let read = || {
            // Loading a combination is slow, and only a requirement reads its scenario.
            let own = all[index].is_requirement().then(|| self.loaded.shared(combination));
            let scenario = own.as_ref().map_or(&self.first().loaded.scenario, |own| &own.scenario);
            Ruling::of_cells(&all[index], all, scenario, &self.results[combination])
        };
        let mut rulings = found.map_or_else(read, |found| vec![found]);
        if self.first().loaded.scenario.agents.are_as_needed() {
            rulings.iter_mut().for_each(|ruling| ruling.agent_counts.clear());
        }
        (self.loaded.words(combination), rulings)
    }
}

/// The columns of `verdicts.csv` that are read back.
#[derive(Deserialize)]
struct VerdictRow {
    says: String,
    agents: String,
    combination: String,
    value: Option<f64>,
    half_width: Option<f64>,
    bounds: String,
    verdict: String,
    margin: Option<f64>,
    margin_ratio: Option<f64>,
    is_lower_bound: bool,
    replicates_needed: Option<u32>,
    #[serde(default)]
    holds_at: String,
    #[serde(default)]
    cause: String,
}

impl VerdictRow {
    /// Converts the row to a verdict on `check`, or returns `None` if it records a different check.
    fn judged(self, check: &ScenarioCheck) -> Option<Judged<'_>> {
        // In a generated description, version 0.1.0 named the metric by the words of its column.
        let as_released = |metric: MetricKey| check.says.replace(&metric.words().0, &metric.column_words().0);
        let says = unescaped(&self.says);
        let is_same_check = (says == check.says
            || check.measure.metric().map(as_released).as_deref() == Some(says))
            && unescaped(&self.bounds) == check.bounds.to_string();
        let verdicts = [
            Verdict::NotRun,
            Verdict::Holds,
            Verdict::Undecided { replicate_count: self.replicates_needed },
            Verdict::NoData,
            Verdict::DoesNotHold,
        ];
        let verdict = verdicts.into_iter().find(|verdict| verdict.name() == self.verdict)?;
        let estimate = self.value.map(|mean| Estimate { mean, half_width: self.half_width, count: 0 });
        let side = if self.is_lower_bound { Side::AtLeast } else { Side::Exact };
        is_same_check.then(|| Judged {
            check,
            judgement: Judgement {
                estimate,
                side,
                verdict,
                margin: self.margin,
                margin_ratio: self.margin_ratio,
            },
            agent_counts: self.agents.split(" to ").filter_map(|size| size.parse().ok()).collect(),
            combination: unescaped(&self.combination).to_owned(),
            holds_at: unescaped(&self.holds_at).to_owned(),
            cause: unescaped(&self.cause).to_owned(),
        })
    }
}

/// Returns a row per expectation and claim.
pub fn verdicts(judged: &[Judged<'_>], topologies: &[&str]) -> Dataset {
    Rows::new(judged)
        .text("kind", "Whether the check is an expectation or a claim.", |judged| judged.check.kind.name())
        .text("says", "The text of the expectation or claim.", |judged| &judged.check.says)
        .text("source", "The source of the claim.", |judged| judged.check.source.clone().unwrap_or_default())
        .text("topology", "The topology, or the ratio or difference of two topologies.", |judged| {
            subject(judged.check.subject, topologies)
        })
        .text("metric", "The metric's name.", |judged| {
            judged.check.measure.metric().map_or("", MetricKey::name)
        })
        .text(
            "aggregation",
            "How the metric is aggregated, such as its slope over the agent counts.",
            |judged| judged.check.measure.aggregation(),
        )
        .text("agents", "The agent count that decided the verdict, or the range for a slope.", |judged| {
            judged.sizes()
        })
        .text("combination", "The sweep combination that decided the verdict.", |judged| &judged.combination)
        .number("value", "", "The measured value.", |judged| Some(judged.judgement.estimate?.mean))
        .number("half_width", "", "Half-width of the value's 95 % confidence interval.", |judged| {
            judged.judgement.estimate?.half_width
        })
        .text("bounds", "The bounds that the value must meet.", |judged| judged.check.bounds.to_string())
        .text("verdict", "Whether the check holds.", |judged| judged.judgement.verdict.name())
        .number("margin", "", "Distance from the value to the bound.", |judged| judged.judgement.margin)
        .number("margin_ratio", "1", "The margin as a fraction of the bound.", |judged| {
            judged.judgement.margin_ratio
        })
        .truth("is_lower_bound", "Whether the true value may be larger.", |judged| {
            judged.judgement.side == Side::AtLeast
        })
        .number(
            "replicates_needed",
            "1",
            "Estimated number of replicates that would settle an undecided verdict.",
            |judged| judged.deciding_count().map(f64::from),
        )
        .optional_text(
            "holds_at",
            "For a claim that covers several combinations, those at which it holds.",
            |judged| &judged.holds_at,
        )
        .optional_text("cause", "For a requirement, what decides it besides its value.", |judged| {
            &judged.cause
        })
        .finish()
}

/// Returns [`verdicts`] as the contents of `verdicts.csv`.
pub fn verdicts_csv(judged: &[Judged<'_>], topologies: &[&str]) -> Vec<u8> {
    verdicts(judged, topologies).to_csv()
}

/// Returns the verdicts as a JSON array.
pub(crate) fn verdicts_json(judged: &[Judged<'_>], topologies: &[&str]) -> Value {
    let to_json = |judged: &Judged<'_>| {
        let Judged { check, judgement, .. } = judged;
        let estimate = judgement.estimate;
        json!({
            "kind": check.kind.name(),
            "says": check.says,
            "source": check.source,
            "quote": check.quote,
            "line": check.line,
            "topology": subject(check.subject, topologies),
            "metric": check.measure.metric().map(MetricKey::name),
            "aggregation": check.measure.aggregation(),
            "agents": judged.agent_counts,
            "value": estimate.map(|estimate| estimate.mean),
            "half_width": estimate.and_then(|estimate| estimate.half_width),
            "bounds": check.bounds.to_string(),
            "verdict": judgement.verdict.name(),
            "margin": judgement.margin,
            "margin_ratio": judgement.margin_ratio,
            "is_lower_bound": judgement.side == Side::AtLeast,
            "replicates_needed": judged.deciding_count(),
            "cause": Some(&judged.cause).filter(|cause| !cause.is_empty()),
        })
    };
    judged.iter().map(to_json).collect()
}

/// Names one topology, or the ratio or difference of two.
fn subject(subject: Subject, topologies: &[&str]) -> String {
    match subject {
        Subject::Topology(one) => topologies[one].to_owned(),
        Subject::Ratio(one, other) => format!("{} / {}", topologies[one], topologies[other]),
        Subject::Difference(one, other) => format!("{} - {}", topologies[one], topologies[other]),
    }
}
