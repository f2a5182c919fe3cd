//! Words a plan as titled tables and sentences.

use ceiling_answer::answer::{Gap, Interval, Note};
use ceiling_answer::basis::changes::{Action, Change};
use ceiling_answer::plan::{Compared, Evidence, LimitRow, Performance, Point, Source};
use ceiling_numbers::{rough_percent, rounded};
use ceiling_search::judge::{Flags, Reach, StoredHeading, Support};

use super::note::{PlanNote, Unchanged};
use super::section::{Section, cost, or_missing};
use super::{WordedPlan, checks, requirements, sharing, table};
use crate::gaps::{OpenQuestion, times};
use crate::notation::Notation;
use crate::notes::words;
use crate::phrases::{integer, sentence_case};
use crate::replay::amount;
use crate::{changes, designs, loads, recovery};

impl WordedPlan<'_> {
    /// Today's load, the target, the ceiling and the capacity: each with its name, its value and a remark.
    pub fn loads(&self) -> [[String; 3]; 4] {
        let plan = self.plan;
        let peak_factor = plan.axis.peak_factor(plan.scenario());
        let peak = peak_factor.map(|factor| {
            format!("in the peak phase, like all loads here: {} the scenario's rate", times(factor))
        });
        let limit = plan.limited_by.as_ref().map(|limit| format!("set by {}", requirements::label(limit)));
        let first = plan.limits().first();
        let saturated = first.map(|limit| format!("bottleneck: {}", self.terms.resource(&limit.resource)));
        [
            ["today".to_owned(), self.load(plan.axis.today), peak.unwrap_or_default()],
            [
                "target".to_owned(),
                self.load(plan.target),
                format!("{} today", times(plan.target / plan.axis.today)),
            ],
            self.estimate("ceiling", plan.ceiling, limit),
            self.estimate("capacity", plan.capacity, saturated),
        ]
    }

    fn estimate(&self, name: &str, load: Option<Interval>, cause: Option<String>) -> [String; 3] {
        let Some(load) = load else { return [name.to_owned(), "unknown".to_owned(), String::new()] };
        let remarks = [loads::ends(&self.plan.axis.of_answer(), load), cause];
        [name.to_owned(), self.load(load.value), remarks.into_iter().flatten().collect::<Vec<_>>().join("; ")]
    }

    /// The evidence that follows the loads and the requirements.
    pub fn sections(&self) -> [Section; 7] {
        let [kinds, bill] = [self.kinds(), self.bill()].map(Option::unwrap_or_default);
        [
            kinds,
            bill,
            self.checks(),
            self.headroom(),
            self.comparison(),
            self.sharing(),
            self.what_is_unknown(),
        ]
    }

    /// The five checks of a forecast.
    pub fn checks(&self) -> Section {
        let all = self.evidence().map(|evidence| checks::all(evidence, &self.terms)).unwrap_or_default();
        let rows = all.into_iter().map(|check| {
            vec![
                if check.passes { "passes" } else { "fails" }.to_owned(),
                check.name.to_owned(),
                check.finding,
            ]
        });
        let section =
            Section::new("Checks of the forecast", &["", "check", "finding"], rows.collect(), Vec::new());
        Section { text_column_count: 3, ..section }
    }

    pub(super) fn evidence(&self) -> Option<&Evidence> {
        self.plan.runs().map(|runs| &runs.evidence)
    }

    /// The limits, and the notes that have no other place.
    pub fn headroom(&self) -> Section {
        let limits = self.plan.limits();
        let is_exceeded =
            limits.iter().any(|limit| limit.utilization_at_target.max(limit.utilization_today) > 1.0);
        let mut sentences = Vec::new();
        sentences.extend(limits.is_empty().then(|| "No limit is known.".to_owned()));
        sentences
            .extend(is_exceeded.then(|| "A utilization above 100 % is what the load would need.".to_owned()));
        let is_stated = self.is_decided_by_recovery() || self.notes.iter().any(Note::is_of_recovery);
        let tested = self.plan.recovery().filter(|_| !is_stated);
        sentences.extend(tested.map(|one| recovery::sentences(one, &self.terms)));
        sentences.extend(self.assumed_today().map(|note| note.words(&self.terms)));
        sentences.extend(
            self.notes.iter().filter(|note| note.row().is_none()).map(|note| words(note, &self.terms)),
        );
        sentences.extend(checks::token_rule(self.plan.study.base()));
        let header = ["limit", "size", "today", "target", "saturates at", "headroom", "source"];
        let rows = limits.iter().map(|limit| self.limit_row(limit)).collect();
        Section::new("Limits, by headroom", &header, rows, sentences)
    }

    fn limit_row(&self, limit: &LimitRow) -> Vec<String> {
        let source = match limit.source {
            Source::Measured => "measured",
            Source::Given => "given",
            Source::Assumed => "assumed",
        };
        let saturation = limit.saturation.map(|load| load.value);
        vec![
            self.terms.resource(&limit.resource),
            or_missing(limit.size.as_ref().map(|size| integer(size.value))),
            rough_percent(limit.utilization_today),
            rough_percent(limit.utilization_at_target),
            or_missing(saturation.map(|load| self.load(load))),
            or_missing(saturation.map(|load| times(rounded(load / self.plan.axis.today, 2)))),
            source.to_owned(),
        ]
    }

    /// The performance today, at the target, and after the first change.
    pub fn comparison(&self) -> Section {
        let plan = self.plan;
        // Its rows would blend the kinds of work.
        if plan.scenario().has_streams() {
            return Section::default();
        }
        if let Some(measured) = plan.table() {
            return table::comparison(plan, &measured.rows);
        }
        let columns: Vec<&Performance> =
            [&plan.at_today, &plan.at_target].into_iter().chain(&self.changed).collect();
        let latency = |performance: &Performance, latency: Option<Interval>| match latency {
            Some(latency) => Some(Notation::Seconds.number(latency.value, 3)),
            None => performance.is_overloaded.then(|| "unbounded".to_owned()),
        };
        let row = |name: &str, text: &dyn Fn(&Performance) -> Option<String>| {
            let cells: Vec<Option<String>> = columns.iter().map(|performance| text(performance)).collect();
            let is_known = cells.iter().any(Option::is_some);
            is_known.then(|| [name.to_owned()].into_iter().chain(cells.into_iter().map(or_missing)).collect())
        };
        let rows = [
            row("p50 latency", &|one| latency(one, one.p50_s)),
            row("p95 latency", &|one| latency(one, one.p95_s)),
            row("failures", &|one| one.failure_ratio.map(rough_percent)),
            row("model calls per minute", &|one| one.calls_per_minute.map(amount)),
            row("tokens per minute", &|one| one.tokens_per_minute.map(amount)),
            row("cost per request", &|one| Some(one.cost_per_request.map_or("unknown".to_owned(), cost))),
            row("cost per day", &|one| one.cost_per_day.map(cost)),
        ];
        let header = &["", "today", "target", "after the change"][..=columns.len()];
        Section::new(
            "Today and the target",
            header,
            rows.into_iter().flatten().collect(),
            self.remarks_on_target(),
        )
    }

    fn remarks_on_target(&self) -> Vec<String> {
        let plan = self.plan;
        let remark = match &plan.at_target {
            Performance { is_overloaded: true, .. } => {
                Some("At the target, the rates and costs are those that the load would need.")
            }
            Performance { failure_ratio: None, .. } => {
                Some("The target was not simulated, so its rates and costs are extrapolated.")
            }
            _ => None,
        };
        let is_saturated = plan.capacity.is_some_and(|capacity| plan.target > capacity.upper);
        let saturated = (is_saturated && !plan.axis.is_rate() && !plan.at_target.is_overloaded)
            .then_some("At the target, the saturated bottleneck holds the rates and the cost per day down.");
        let point = plan.runs().map(|runs| runs.at(plan.target).unwrap_or(runs.typical()));
        let pooled = point.is_some_and(Point::has_periods).then_some(
            "Latencies are those of the worst phase or fault. Failures are those of the whole run.",
        );
        [remark, saturated, pooled].into_iter().flatten().map(str::to_owned).collect()
    }

    /// What sharing outcomes would save.
    pub fn sharing(&self) -> Section {
        sharing::section(self.plan.runs().and_then(|runs| runs.sharing.as_ref()))
    }

    /// What each topology needs for the target, if there are several.
    pub fn designs(&self, is_full: bool) -> Option<Section> {
        let all = self.plan.designs()?;
        let sentences = designs::sentences(all, &self.terms, is_full);
        Some(Section { title: designs::TITLE, table: designs::table(all), text_column_count: 1, sentences })
    }

    /// The section that follows the verdict.
    pub fn what_to_change(&self) -> Section {
        let title = if self.plan.table().is_some() { "What the measurements show" } else { "What to change" };
        Section::of_sentences(
            title,
            self.notes_on_changes().iter().map(|note| note.words(&self.terms)).collect(),
        )
    }

    /// The lines that state the failures, losses and guesses in the input.
    pub fn input_lines(&self) -> String {
        self.notes_on_input().map(|note| note.words(&self.terms) + "\n").collect()
    }

    pub(super) fn notes_on_input(&self) -> impl Iterator<Item = PlanNote> {
        self.plan.input_caveats().into_iter().map(|caveat| PlanNote::Input { clause: caveat.what })
    }

    /// The load that a plan by a table takes for today's, unless the user has stated one.
    pub(super) fn assumed_today(&self) -> Option<PlanNote> {
        let table = self.plan.table().filter(|table| table.is_today_assumed)?;
        Some(PlanNote::AssumedToday {
            user_count: self.plan.axis.today,
            has_failed: table.rows.fails_from.is_some(),
        })
    }

    /// The changes that were tried and what the target needs, or else the shape of the table.
    pub(super) fn notes_on_changes(&self) -> Vec<PlanNote> {
        let Some(evidence) = self.evidence() else {
            let rows = self.plan.table().map(|table| Box::new(table.rows.clone()));
            let rows = rows.into_iter().filter(|rows| rows.has_trend() && !rows.basis().is_latency());
            return rows
                .flat_map(|table| {
                    [PlanNote::TableCeiling { table: table.clone() }, PlanNote::TableShape { table }]
                })
                .collect();
        };
        let mut notes = self.tried_changes(evidence);
        if notes.is_empty() {
            notes.push(self.without_changes(evidence));
        }
        let checks = evidence.checks.clone().filter(|checks| !checks.needs.is_empty());
        notes.extend(checks.map(|checks| PlanNote::NeedsOfTarget { checks: Box::new(checks) }));
        notes.extend(
            evidence.exceeded_defaults.iter().map(|&framework| PlanNote::ExceededDefault { framework }),
        );
        notes
    }

    fn tried_changes(&self, evidence: &Evidence) -> Vec<PlanNote> {
        let is_listed = |change: &&Change| {
            change.reaches_target != Support::Unsupported || !change.consequences.is_empty()
        };
        let (listed, mut others): (Vec<&Change>, Vec<&Change>) =
            self.plan.changes().iter().partition(is_listed);
        // The table of designs says what another topology needs.
        others.retain(|change| change.topology().and_then(|name| self.plan.designs()?.named(name)).is_none());
        let mut notes = Vec::from_iter(listed.into_iter().map(|change| PlanNote::Change {
            what: changes::what(change),
            flags: if change.topology().is_none() { change.flags.clone() } else { Flags::default() },
            reaches: change.reaches_target,
            is_forecast: evidence.checks.is_some(),
            is_purchase: matches!(change.action, Action::Buy(_)),
            remark: changes::remark(change, &self.terms),
        }));
        if !others.is_empty() {
            notes.push(PlanNote::InsufficientChanges {
                changes: others.into_iter().map(changes::what).collect(),
            });
        }
        notes
    }

    fn without_changes(&self, evidence: &Evidence) -> PlanNote {
        let plan = self.plan;
        // The failed check of a mocked provider already states the quotas.
        let is_mocked = evidence.checks.as_ref().is_some_and(|checks| checks.reach == Reach::Mocked);
        let cause = match plan.verdict {
            _ if plan.is_contradicted() => Unchanged::Contradicted,
            _ if plan.recovery().is_some_and(|recovery| recovery.collapse().is_some()) => {
                Unchanged::HoldsWithoutStall
            }
            Support::Supported => Unchanged::Holds,
            _ if plan.request.skips_sizing => Unchanged::NotSought,
            Support::Unsupported => Unchanged::Unreached,
            Support::Unknown => match self.needed_quotas().filter(|_| plan.limits().is_empty() && !is_mocked)
            {
                Some(note) => return note,
                None => Unchanged::KnownLimitsHold,
            },
        };
        PlanNote::NoChange { cause }
    }

    /// What the models must allow at the target, so that they stay within the requirement on utilization.
    fn needed_quotas(&self) -> Option<PlanNote> {
        let at_target = &self.plan.at_target;
        Some(PlanNote::NeededQuotas {
            level: self.plan.utilization_max().unwrap_or(1.0),
            calls_at_once: at_target.calls_at_once?,
            calls_per_minute: at_target.calls_per_minute?,
            tokens_per_minute: at_target.tokens_per_minute,
        })
    }

    pub(super) fn open_questions(&self) -> impl Iterator<Item = OpenQuestion> {
        self.plan.unknowns.iter().map(|gap| OpenQuestion::sentences(gap, &self.terms))
    }

    fn what_is_unknown(&self) -> Section {
        let sentences = self.open_questions().map(|question| question.what).chain([self.next_step()]);
        Section::of_sentences("What is not known", sentences.collect())
    }

    fn next_step(&self) -> String {
        match self.plan.unknowns.first() {
            Some(gap) => PlanNote::NextStep { gap: gap.clone() }.words(&self.terms),
            None => {
                "The plan covers only the limits above. To test it, record the system at the target load."
                    .to_owned()
            }
        }
    }

    /// The backtest of the import, if there was one.
    pub fn backtest(&self) -> Option<Section> {
        let backtest = self.plan.request.report.as_ref()?.backtest.as_ref()?;
        let scope = format!(
            "The simulation was compared with {} recorded requests that it had not seen. This tests it at their load, and does not test the capacity.",
            integer(backtest.workflows as f64)
        );
        let sentences =
            [scope].into_iter().chain(backtest.likely_cause.as_deref().map(sentence_case)).collect();
        let header = ["", "measured", "simulated", "error", "within the interval"];
        Some(Section::new(
            "Backtest",
            &header,
            backtest.compared.iter().map(backtest_row).collect(),
            sentences,
        ))
    }

    /// Everything that is unknown or assumed, with the way to check it.
    pub fn assumptions(&self) -> Section {
        let is_listed = |what: &str| {
            self.plan.unknowns.iter().any(|gap| {
                matches!(gap, Gap::Imported { caveat } if caveat.heading == StoredHeading::Assumed && caveat.what == what)
            })
        };
        let assumed = self.plan.request.report.iter().flat_map(|report| &report.assumed);
        let assumed = assumed.filter(|one| !is_listed(&one.what));
        let assumed =
            assumed.map(|one| vec![format!("Assumed: {}.", one.what), sentence_case(&one.measure) + "."]);
        let rows = self.open_questions().map(|question| vec![question.what, question.measure]).chain(assumed);
        let title = "What is not known, and what is assumed";
        let section =
            Section::new(title, &["what", "how to check it"], rows.collect(), vec![self.next_step()]);
        Section { text_column_count: 2, ..section }
    }
}

fn backtest_row(compared: &Compared) -> Vec<String> {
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
}
