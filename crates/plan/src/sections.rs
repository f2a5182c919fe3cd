//! Words a plan as titled tables and sentences, which the terminal, Markdown and the page share.

use ceiling_answer::answer::{Interval, Note};
use ceiling_answer::basis::changes::Change;
use ceiling_answer::plan::Compared;
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::rough_percent;
use ceiling_search::judge::{Flags, StoredHeading, Support};
use ceiling_wording::document::{Document, Table};
use ceiling_wording::gaps::times;
use ceiling_wording::notation::{Notation, money};
use ceiling_wording::notes::words;
use ceiling_wording::phrases::{integer, sentence_case};
use ceiling_wording::replay::amount;
use ceiling_wording::{changes, designs};
use serde::Serialize;

use crate::CapacityPlan;
use crate::evidence::Check;
use crate::headroom::{LimitRow, Source};
use crate::load::Unit;
use crate::note::{PlanNote, Unchanged};
use crate::performance::Performance;
use crate::unknowns::Unknown;
use crate::verdict::PlanVerdict;

const MISSING: &str = "–";

/// A part of a plan. The first row of its table is the header.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Section {
    /// The heading.
    pub title: &'static str,
    /// The rows of fields.
    pub table: Vec<Vec<String>>,
    /// The number of columns at the left that hold text. The others hold numbers.
    pub text_column_count: usize,
    /// The sentences below the table.
    pub sentences: Vec<String>,
}

impl Section {
    pub(crate) fn new(
        title: &'static str,
        header: &[&str],
        rows: Vec<Vec<String>>,
        sentences: Vec<String>,
    ) -> Section {
        let header = (!rows.is_empty()).then(|| header.iter().map(|name| (*name).to_owned()).collect());
        Section { title, table: header.into_iter().chain(rows).collect(), text_column_count: 1, sentences }
    }

    /// Its table, which is empty without rows.
    pub(crate) fn to_table(&self) -> Document {
        // The last column is aligned to the left, so an empty one follows the numbers.
        let rows = self.table.iter().map(|row| row.iter().cloned().chain([String::new()]));
        Table::new(rows, &vec![true; self.text_column_count.max(1)]).into()
    }

    pub(crate) fn of_sentences(title: &'static str, sentences: Vec<String>) -> Section {
        Section { title, sentences, ..Section::default() }
    }
}

pub(crate) fn or_missing(text: Option<String>) -> String {
    text.unwrap_or_else(|| MISSING.to_owned())
}

pub(crate) fn cost(value: f64) -> String {
    money(Estimate { mean: value, half_width: None, count: 1 })
}

impl CapacityPlan {
    /// Today's load, the target, the ceiling and the capacity: each with its name, its value and a remark.
    pub fn loads(&self) -> [[String; 3]; 4] {
        let estimate = |name: &str, load: Option<Interval>, cause: Option<String>| match load {
            Some(load) => {
                let remarks = [self.unit.range(load), cause];
                [
                    name.to_owned(),
                    self.unit.format(load.value),
                    remarks.into_iter().flatten().collect::<Vec<_>>().join("; "),
                ]
            }
            None => [name.to_owned(), "unknown".to_owned(), String::new()],
        };
        let peak = self.peak_factor.map(|factor| {
            format!("in the peak phase, like all loads here: {} the scenario's rate", times(factor))
        });
        [
            ["today".to_owned(), self.unit.format(self.today), peak.unwrap_or_default()],
            [
                "target".to_owned(),
                self.unit.format(self.target),
                format!("{} today", times(self.target / self.today)),
            ],
            estimate(
                "ceiling",
                self.ceiling,
                self.limited_by.as_ref().map(|limit| format!("set by {limit}")),
            ),
            estimate(
                "capacity",
                self.capacity,
                self.bottleneck_label.as_ref().map(|name| format!("bottleneck: {name}")),
            ),
        ]
    }

    /// The evidence that follows the loads and the requirements.
    pub fn sections(&self) -> [Section; 5] {
        [self.checks(), self.headroom(), self.comparison(), self.sharing_outcomes(), self.what_is_unknown()]
    }

    pub(crate) fn checks(&self) -> Section {
        let row = |check: &Check| {
            vec![
                if check.passes { "passes" } else { "fails" }.to_owned(),
                check.name.to_owned(),
                check.finding.clone(),
            ]
        };
        let rows = self.evidence.checks.iter().map(row).collect();
        Section {
            text_column_count: 3,
            ..Section::new("Checks of the forecast", &["", "check", "finding"], rows, Vec::new())
        }
    }

    pub(crate) fn headroom(&self) -> Section {
        let row = |limit: &LimitRow| {
            let source = match limit.source {
                Source::Measured => "measured",
                Source::Given => "given",
                Source::Assumed => "assumed",
            };
            let saturation = limit.saturates_at.map(|load| load.value);
            vec![
                limit.label.clone(),
                or_missing(limit.value.map(integer)),
                rough_percent(limit.utilization_today),
                rough_percent(limit.utilization_at_target),
                or_missing(saturation.map(|load| self.unit.format(load))),
                or_missing(saturation.map(|load| times(ceiling_numbers::rounded(load / self.today, 2)))),
                source.to_owned(),
            ]
        };
        let header = ["limit", "size", "today", "target", "saturates at", "headroom", "source"];
        let remark = match self
            .limits
            .iter()
            .any(|limit| limit.utilization_at_target.max(limit.utilization_today) > 1.0)
        {
            _ if self.limits.is_empty() => Some("No limit is known."),
            true => Some("A utilization above 100 % is what the load would need."),
            false => None,
        };
        let sentences = remark
            .into_iter()
            .map(str::to_owned)
            .chain(
                self.recovery
                    .iter()
                    .filter(|_| !self.is_decided_by_recovery && !self.notes.iter().any(Note::is_of_recovery))
                    .map(|one| ceiling_wording::recovery::sentences(one, &self.terms)),
            )
            .chain(self.assumed_today().map(|note| note.words(&self.terms)))
            .chain(
                self.notes.iter().filter(|note| note.row().is_none()).map(|note| words(note, &self.terms)),
            );
        let sentences = sentences.chain(self.evidence.token_rule.clone()).collect();
        Section::new("Limits, by headroom", &header, self.limits.iter().map(row).collect(), sentences)
    }

    pub(crate) fn comparison(&self) -> Section {
        if let Some(table) = &self.table {
            return table.comparison.clone();
        }
        let changed = self.change_records.iter().find_map(|change| change.at_target.as_ref());
        let columns: Vec<&Performance> =
            [&self.at_today, &self.at_target].into_iter().chain(changed).collect();
        let latency = |performance: &Performance, latency: Option<Interval>| match latency {
            Some(latency) => Some(Notation::Seconds.number(latency.value, 3)),
            None => performance.is_overloaded.then(|| "unbounded".to_owned()),
        };
        let row = |name: &str, text: &dyn Fn(&Performance) -> Option<String>| {
            let cells: Vec<Option<String>> = columns.iter().map(|performance| text(performance)).collect();
            let is_known = cells.iter().any(Option::is_some);
            is_known.then(|| [name.to_owned()].into_iter().chain(cells.into_iter().map(or_missing)).collect())
        };
        let unknown = |value: Option<String>| value.or_else(|| Some("unknown".to_owned()));
        let rows = [
            row("p50 latency", &|performance| latency(performance, performance.p50_s)),
            row("p95 latency", &|performance| latency(performance, performance.p95_s)),
            row("failures", &|performance| performance.failure_ratio.map(rough_percent)),
            row("model calls per minute", &|performance| performance.calls_per_minute.map(amount)),
            row("tokens per minute", &|performance| performance.tokens_per_minute.map(amount)),
            row("cost per request", &|performance| unknown(performance.cost_per_request.map(cost))),
            row("cost per day", &|performance| performance.cost_per_day.map(cost)),
        ];
        let header = &["", "today", "target", "after the change"][..=columns.len()];
        let is_saturated = self.capacity.is_some_and(|capacity| self.target > capacity.upper);
        let remark = match &self.at_target {
            Performance { is_overloaded: true, .. } => {
                Some("At the target, the rates and costs are those that the load would need.")
            }
            Performance { failure_ratio: None, .. } => {
                Some("The target was not simulated, so its rates and costs are extrapolated.")
            }
            _ => None,
        };
        let saturated = (is_saturated && self.unit != Unit::Rate && !self.at_target.is_overloaded)
            .then_some("At the target, the saturated bottleneck holds the rates and the cost per day down.");
        let pooled = self.has_periods.then_some(
            "Latencies are those of the worst phase or fault. Failures are those of the whole run.",
        );
        let sentences = [remark, saturated, pooled].into_iter().flatten().map(str::to_owned).collect();
        Section::new("Today and the target", header, rows.into_iter().flatten().collect(), sentences)
    }

    /// What each topology needs for the target, if there are several.
    pub(crate) fn designs(&self, is_full: bool) -> Option<Section> {
        let all = self.designs.as_ref()?;
        let sentences = designs::sentences(all, &self.terms, is_full);
        Some(Section { title: designs::TITLE, table: designs::table(all), text_column_count: 1, sentences })
    }

    /// The section that follows the verdict.
    pub fn what_to_change(&self) -> Section {
        let title = if self.table.is_some() { "What the measurements show" } else { "What to change" };
        Section::of_sentences(title, self.words(&self.notes_on_changes()))
    }

    pub(crate) fn words(&self, notes: &[PlanNote]) -> Vec<String> {
        notes.iter().map(|note| note.words(&self.terms)).collect()
    }

    /// The load that a plan by a table takes for today's, unless the user has stated one.
    pub(crate) fn assumed_today(&self) -> Option<PlanNote> {
        self.table.as_ref()?.assumed_today.clone()
    }

    /// The changes that were tried, and what the target needs.
    pub(crate) fn notes_on_changes(&self) -> Vec<PlanNote> {
        if let Some(table) = &self.table {
            return table.notes.clone();
        }
        let is_listed = |change: &&Change| {
            change.reaches_target != Support::Unsupported || !change.consequences.is_empty()
        };
        let (listed, mut others): (Vec<&Change>, Vec<&Change>) = self.changes.iter().partition(is_listed);
        // The table of designs says what another topology needs.
        others
            .retain(|change| change.topology().and_then(|name| self.designs.as_ref()?.named(name)).is_none());
        let mut notes = Vec::from_iter(listed.into_iter().map(|change| PlanNote::Change {
            what: changes::what(change),
            flags: if change.topology().is_none() { change.flags.clone() } else { Flags::default() },
            reaches: change.reaches_target,
            is_forecast: !self.evidence.checks.is_empty(),
            remark: changes::remark(change, &self.terms),
        }));
        if !others.is_empty() {
            notes.push(PlanNote::InsufficientChanges {
                changes: others.into_iter().map(changes::what).collect(),
            });
        }
        if notes.is_empty() {
            notes.push(self.without_changes());
        }
        notes.extend(self.evidence.demands.iter().cloned());
        notes
    }

    fn without_changes(&self) -> PlanNote {
        let cause = match self.verdict {
            _ if self.evidence.is_contradicted => Unchanged::Contradicted,
            _ if self.recovery.as_ref().is_some_and(|recovery| recovery.collapse().is_some()) => {
                Unchanged::HoldsWithoutStall
            }
            PlanVerdict::Yes => Unchanged::Holds,
            _ if self.request.skips_sizing => Unchanged::NotSought,
            PlanVerdict::No => Unchanged::Unreached,
            PlanVerdict::Unknown => {
                match self.needed_quotas().filter(|_| self.limits.is_empty() && !self.evidence.is_mocked) {
                    Some(note) => return note,
                    None => Unchanged::KnownLimitsHold,
                }
            }
        };
        PlanNote::NoChange { cause }
    }

    /// What the models must allow at the target, so that they stay within the requirement on utilization.
    fn needed_quotas(&self) -> Option<PlanNote> {
        Some(PlanNote::NeededQuotas {
            level: self.utilization_max.unwrap_or(1.0),
            calls_at_once: self.at_target.calls_at_once?,
            calls_per_minute: self.at_target.calls_per_minute?,
            tokens_per_minute: self.at_target.tokens_per_minute,
        })
    }

    pub(crate) fn what_is_unknown(&self) -> Section {
        let mut sentences: Vec<String> =
            self.unknowns.iter().map(|unknown| unknown.words.what.clone()).collect();
        sentences.push(match self.unknowns.first() {
            Some(first) => PlanNote::NextStep { gap: first.gap.clone() }.words(&self.terms),
            None => {
                "The plan covers only the limits above. To test it, record the system at the target load."
                    .to_owned()
            }
        });
        Section::of_sentences("What is not known", sentences)
    }

    /// The backtest of the import, if there was one.
    pub(crate) fn backtest(&self) -> Option<Section> {
        let backtest = self.request.report.as_ref()?.backtest.as_ref()?;
        let row = |compared: &Compared| {
            let value = |value: f64| match compared.unit.as_str() {
                "s" => Notation::Seconds.number(value, 3),
                "1/s" => format!("{} /s", amount(value)),
                _ => rough_percent(value),
            };
            vec![
                compared.what.clone(),
                or_missing(compared.measured.map(value)),
                or_missing(compared.forecast.map(value)),
                or_missing(compared.error.map(|ratio| format!("{:+.1} %", 100.0 * ratio))),
                (if compared.is_covered { "yes" } else { "no" }).to_owned(),
            ]
        };
        let scope = format!(
            "The simulation was compared with {} recorded requests that it had not seen. This tests it at their load, and does not test the capacity.",
            integer(backtest.workflows as f64)
        );
        let sentences =
            [scope].into_iter().chain(backtest.likely_cause.as_deref().map(sentence_case)).collect();
        let header = ["", "measured", "simulated", "error", "within the interval"];
        Some(Section::new("Backtest", &header, backtest.compared.iter().map(row).collect(), sentences))
    }

    /// Everything that is unknown or assumed, with the way to check it.
    pub(crate) fn assumptions(&self) -> Section {
        let unknowns = self
            .unknowns
            .iter()
            .map(|unknown| vec![unknown.words.what.clone(), unknown.words.measure.clone()]);
        let assumed = self.request.report.iter().flat_map(|report| &report.assumed);
        let listed = self.unknowns.iter().filter_map(Unknown::imported);
        let listed: Vec<_> = listed.filter(|caveat| caveat.heading == StoredHeading::Assumed).collect();
        let assumed = assumed.filter(|one| listed.iter().all(|caveat| caveat.what != one.what));
        let assumed =
            assumed.map(|one| vec![format!("Assumed: {}.", one.what), sentence_case(&one.measure) + "."]);
        let most_helpful = self.what_is_unknown().sentences.pop().into_iter().collect();
        let section = Section::new(
            "What is not known, and what is assumed",
            &["what", "how to check it"],
            unknowns.chain(assumed).collect(),
            most_helpful,
        );
        Section { text_column_count: 2, ..section }
    }
}
