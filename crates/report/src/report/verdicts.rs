//! Verdicts: the verdicts on all statements of a scenario, and their records.
//!
//! A statement about several sizes, or several combinations of a sweep, has the worst of their verdicts.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Statement, StatementKind, Subject};
use ceiling_study::analysis::{Estimate, Judgement, Side, Verdict};
use ceiling_study::experiment::Evidence;
use serde::Deserialize;
use serde_json::{Value, json};

use super::SweepStudy;
use super::dataset::{Dataset, Rows};
use super::spreadsheet_text::unescaped;

/// A statement with its judgement.
#[derive(Clone, Debug)]
pub struct Judged<'a> {
    /// The statement.
    pub statement: &'a Statement,
    /// The judgement by the results.
    pub judgement: Judgement,
    /// The size at which the judgement was made; all sizes for a slope, none if it was not run.
    pub agent_counts: Vec<u32>,
    /// The combination of the sweep at which it was made: the axes with their values; empty without a sweep.
    pub combination: String,
    /// Of a claim about several combinations: those at which it holds.
    pub holds_at: String,
}

impl<'a> Judged<'a> {
    /// Judges a statement by its evidence at some combinations, each with its values in words.
    fn by(
        statement: &'a Statement,
        combinations: impl IntoIterator<Item = (String, Vec<Evidence>)>,
    ) -> Judged<'a> {
        let not_run = Judgement::NOT_RUN;
        let (agent_counts, combination, holds_at) = Default::default();
        let mut worst = Judged { statement, judgement: not_run, agent_counts, combination, holds_at };
        let (mut holds_at, mut count) = (Vec::new(), 0);
        for (combination, evidence) in combinations {
            let mut of_it = Verdict::NotRun;
            for Evidence { agent_counts, values, side } in evidence {
                let judgement = Judgement::of(&values, side, &statement.bounds);
                of_it = of_it.max(judgement.verdict);
                if judgement.is_worse_than(&worst.judgement) {
                    worst = Judged { judgement, agent_counts, combination: combination.clone(), ..worst };
                }
            }
            count += 1;
            holds_at.extend((of_it == Verdict::Holds).then_some(combination));
        }
        if statement.kind == StatementKind::Claim && count > 1 {
            worst.holds_at = holds_at.join("; ");
        }
        worst
    }

    /// The verdicts that `verdicts.csv` has on `statements`; `None` if it is of other statements.
    pub fn recorded(statements: &'a [Statement], verdicts_csv: &[u8]) -> Option<Vec<Judged<'a>>> {
        let rows: Result<Vec<VerdictRow>, _> = csv::Reader::from_reader(verdicts_csv).deserialize().collect();
        let rows = rows.ok().filter(|rows| rows.len() == statements.len())?;
        statements.iter().zip(rows).map(|(statement, row)| row.judged(statement)).collect()
    }

    /// Whether it must hold and does not, or has no data.
    pub fn is_failure(&self) -> bool {
        self.statement.kind == StatementKind::Expectation && self.judgement.verdict.fails()
    }

    /// How many replicates of the scenario would decide it, if any number would. Searches have replicates of their own,
    /// and are left out.
    pub fn deciding_count(&self) -> Option<u32> {
        match self.judgement.verdict {
            Verdict::Undecided { replicate_count } if !self.statement.measure.is_searched() => {
                replicate_count
            }
            _ => None,
        }
    }

    /// The sizes in words: `200`, or `10 to 1000` for a slope.
    pub fn sizes(&self) -> String {
        match self.agent_counts.as_slice() {
            [] => String::new(),
            [only] => only.to_string(),
            [first, .., last] => format!("{first} to {last}"),
        }
    }
}

impl<'a> SweepStudy<'a> {
    /// Every statement of the scenario, judged by all results.
    pub fn judged(&self) -> Vec<Judged<'a>> {
        let judged = self.first().loaded.statements.iter().enumerate().map(|(index, statement)| {
            let all = 0..self.results.len();
            let about = all.filter(|combination| self.loaded.is_at(*combination, &statement.at));
            Judged::by(statement, about.map(|combination| self.evidence(index, combination)))
        });
        judged.collect()
    }

    /// The statements about one combination, judged by its results alone.
    pub(super) fn judged_at(&self, combination: usize) -> Vec<Judged<'a>> {
        let statements = self.first().loaded.statements.iter().enumerate();
        let about_it = statements.filter(|(_, statement)| self.loaded.is_at(combination, &statement.at));
        about_it
            .map(|(index, statement)| Judged::by(statement, [self.evidence(index, combination)]))
            .collect()
    }

    /// The evidence for a statement at a combination: from its cells, or from a search.
    fn evidence(&self, statement: usize, combination: usize) -> (String, Vec<Evidence>) {
        let found = self.searched.and_then(|searched| searched.evidence(statement, combination));
        let read = || {
            Evidence::for_statement(&self.first().loaded.statements[statement], &self.results[combination])
        };
        let evidence = found.map(|found| vec![found.clone()]).or_else(read);
        (self.loaded.words(combination), evidence.unwrap_or_default())
    }
}

/// What is read back of a row of `verdicts.csv`.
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
}

impl VerdictRow {
    /// The row as a judgement of `statement`, if it is one.
    fn judged(self, statement: &Statement) -> Option<Judged<'_>> {
        let is_it = unescaped(&self.says) == statement.says
            && unescaped(&self.bounds) == statement.bounds.to_string();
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
        is_it.then(|| Judged {
            statement,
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
        })
    }
}

/// A row per statement.
pub fn verdicts(judged: &[Judged<'_>], topologies: &[&str]) -> Dataset {
    Rows::new(judged)
        .text("kind", "Whether it is expected or claimed.", |judged| judged.statement.kind.name())
        .text("says", "The statement in words.", |judged| &judged.statement.says)
        .text("source", "Whose claim it is.", |judged| judged.statement.source.clone().unwrap_or_default())
        .text("topology", "What it is about.", |judged| subject(judged.statement.subject, topologies))
        .text("metric", "What is measured.", |judged| {
            judged.statement.measure.metric().map_or("", MetricKey::name)
        })
        .text("aggregation", "What is made of the metric.", |judged| judged.statement.measure.aggregation())
        .text("agents", "At which sizes.", |judged| judged.sizes())
        .text("combination", "At which values of what is swept.", |judged| &judged.combination)
        .number("value", "", "What the results say.", |judged| Some(judged.judgement.estimate?.mean))
        .number("half_width", "", "Half-width of its 95 % interval.", |judged| {
            judged.judgement.estimate?.half_width
        })
        .text("bounds", "What it has to be.", |judged| judged.statement.bounds.to_string())
        .text("verdict", "Whether it holds.", |judged| judged.judgement.verdict.name())
        .number("margin", "", "How far the value is from the bound.", |judged| judged.judgement.margin)
        .number("margin_ratio", "1", "The same in proportion to the bound.", |judged| {
            judged.judgement.margin_ratio
        })
        .truth("is_lower_bound", "Whether the true value may be larger.", |judged| {
            judged.judgement.side == Side::AtLeast
        })
        .number("replicates_needed", "1", "Replicates that would decide it.", |judged| {
            judged.deciding_count().map(f64::from)
        })
        .optional_text("holds_at", "Of a claim about several combinations: where it holds.", |judged| {
            &judged.holds_at
        })
        .finish()
}

/// `verdicts.csv`: a row per statement.
pub fn verdicts_csv(judged: &[Judged<'_>], topologies: &[&str]) -> Vec<u8> {
    verdicts(judged, topologies).to_csv()
}

/// The same as JSON.
pub(super) fn verdicts_json(judged: &[Judged<'_>], topologies: &[&str]) -> Value {
    let of_one = |judged: &Judged<'_>| {
        let Judged { statement, judgement, .. } = judged;
        let estimate = judgement.estimate;
        json!({
            "kind": statement.kind.name(),
            "says": statement.says,
            "source": statement.source,
            "quote": statement.quote,
            "line": statement.line,
            "topology": subject(statement.subject, topologies),
            "metric": statement.measure.metric().map(MetricKey::name),
            "aggregation": statement.measure.aggregation(),
            "agents": judged.agent_counts,
            "value": estimate.map(|estimate| estimate.mean),
            "half_width": estimate.and_then(|estimate| estimate.half_width),
            "bounds": statement.bounds.to_string(),
            "verdict": judgement.verdict.name(),
            "margin": judgement.margin,
            "margin_ratio": judgement.margin_ratio,
            "is_lower_bound": judgement.side == Side::AtLeast,
            "replicates_needed": judged.deciding_count(),
        })
    };
    judged.iter().map(of_one).collect()
}

/// The names of one topology or two.
fn subject(subject: Subject, topologies: &[&str]) -> String {
    match subject {
        Subject::Topology(one) => topologies[one].to_owned(),
        Subject::Ratio(one, other) => format!("{} / {}", topologies[one], topologies[other]),
        Subject::Difference(one, other) => format!("{} - {}", topologies[one], topologies[other]),
    }
}
