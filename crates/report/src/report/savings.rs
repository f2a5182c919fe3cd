//! What a topology saves by reuse, against the same topology without any, and the best setting of a sweep.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::{Limit, Statement, Subject};
use ceiling_study::analysis::Estimate;
use ceiling_study::answer::{Note, Rival, Saved};
use ceiling_study::judge::{AnswerRange, Support};
use ceiling_study::run::CellResult;
use ceiling_study::search::SupportedSizes;
use ceiling_wording::answer::SavingRecord;
use ceiling_wording::notation::money;
use ceiling_wording::notes::reuse::{SAME_RATIO, period, saving};
use ceiling_wording::verdict::{Claim, VerdictText};

use super::{RunStudy, SweepStudy};

/// The effect of reuse at one agent count.
#[derive(Clone, Debug)]
pub(super) struct Saving {
    pub(super) agent_count: u32,
    pub(super) saved: Saved,
    /// The verdict on all requirements.
    pub(super) support: Support,
    /// The first requirement on wrong answers, and the verdict on it.
    pub(super) limit: Option<(Limit, Support)>,
}

impl Saving {
    /// The saving of `topology` at the largest agent count at which neither side is overloaded. There is none without
    /// prices, or without a topology that has the same coordination and reuses nothing.
    pub(super) fn of(study: &RunStudy<'_>, topology: usize) -> Option<Saving> {
        let (scenario, files) = (&study.loaded.scenario, &study.loaded.file.topology);
        let reuses = |index: usize| scenario.reuses(&scenario.topologies[index]);
        let is_reference =
            |other: &usize| !reuses(*other) && files[*other].coordination == files[topology].coordination;
        let reference = study.topologies().into_iter().find(is_reference).filter(|_| reuses(topology))?;
        let mut judged = scenario.clone();
        let required =
            study.loaded.statements.iter().filter(|one| one.subject == Subject::Topology(topology));
        judged.ceiling.limits.extend(required.filter_map(Statement::limit));
        let [own, other] =
            [topology, reference].map(|one| SupportedSizes::of(&judged, study.of_topology(one)).all);
        let pairs = own.iter().zip(&other).rev();
        let (own, other) = pairs.into_iter().find(|(own, other)| {
            own.agent_count() == other.agent_count()
                && own.judgement.violations.is_empty()
                && other.judgement.violations.is_empty()
        })?;
        let mean = |cell: &CellResult, metric| Some(cell.estimate_of(metric)?.mean);
        let costs = |cell: &CellResult| cell.values_of(MetricKey::CostPerRequest);
        let each = Estimate::of_differences(&costs(other.cell), &costs(own.cell))?;
        let before = mean(other.cell, MetricKey::CostPerRequest).filter(|cost| *cost > 0.0)?;
        // Faster agents may do more work, so both sides are charged for the requests of the reference.
        let daily = mean(other.cell, MetricKey::CostPerDay).filter(|_| study.has_daily_cost());
        let factor = daily.map_or(1.0, |cost| cost / before);
        let is_of_wrong_answers = |limit: &&Limit| {
            matches!(
                limit.figure(),
                Some(MetricKey::WrongByReuse | MetricKey::WrongAnswers | MetricKey::StaleAnswers)
            )
        };
        let limit = judged.ceiling.limits.iter().find(is_of_wrong_answers);
        let [range, other_range] =
            [topology, reference].map(|one| study.supported_sizes(one).basis?.range.as_ref());
        let shifts = range.zip(other_range).and_then(|(own, other)| shifts_of_saving(own, other));
        let saved = Saved {
            amount: Estimate {
                mean: factor * each.mean,
                half_width: each.half_width.map(|half| factor * half),
                ..each
            },
            is_daily: daily.is_some(),
            amounts: shifts.map(|ends| ends.map(|shift| factor * (each.mean + shift))),
            wrong_ratios: range.and_then(|range| range.of(|headline| headline.wrong_ratio)),
            ratio: each.mean / before,
            latencies_s: [
                mean(other.cell, MetricKey::TaskLatencyMean)?,
                mean(own.cell, MetricKey::TaskLatencyMean)?,
            ],
            wrong_ratio: mean(own.cell, MetricKey::WrongByReuse),
            stale_ratio: mean(own.cell, MetricKey::StaleAnswers),
            has_false_matches: scenario.behavior.reuse.queries.is_some(),
            has_errors: study.loaded.file.knowledge.error_rate.get() > 0.0,
        };
        Some(Saving {
            agent_count: own.agent_count(),
            saved,
            support: own.judgement.support(),
            limit: limit.map(|limit| (limit.clone(), own.judgement.support_of(limit))),
        })
    }

    /// The numbers for programs.
    pub(super) fn record(&self) -> SavingRecord {
        let Saved { amount, amounts, is_daily, ratio, wrong_ratio, stale_ratio, .. } = self.saved;
        let per = if is_daily { "day" } else { "request" };
        SavingRecord {
            amount: amount.mean,
            half_width: amount.half_width,
            range: amounts,
            per,
            ratio,
            wrong_ratio,
            stale_ratio,
        }
    }

    /// A sentence on the requirement on wrong answers, unless it holds. No number of agents would mend that.
    pub(super) fn objection(&self) -> Option<String> {
        match self.limit.as_ref()? {
            (_, Support::Supported) => None,
            (limit, Support::Unsupported) => Some(format!("That violates \"{}\".", limit.text)),
            (limit, Support::Unknown) => Some(format!("\"{}\" is undecided; add replicates.", limit.text)),
        }
    }

    /// The note on the latency, and on the causes of the wrong answers.
    pub(super) fn details(&self, rival: Option<Rival>) -> Note {
        Note::SavingDetails { saved: Box::new(self.saved), rival: rival.map(Box::new) }
    }
}

/// How far the saving per request falls and rises within the ranges, if it moves. The effects of the inputs are added.
fn shifts_of_saving(own: &AnswerRange, reference: &AnswerRange) -> Option<[f64; 2]> {
    let central = reference.central.cost? - own.central.cost?;
    // The first corners move one input each, in the same order for all topologies.
    let shift = |corner: usize| Some(reference.ends[corner].1.cost? - own.ends[corner].1.cost? - central);
    let [fall, rise] = (0..own.inputs.len()).try_fold([0.0; 2], |[fall, rise], input| {
        let [one, other] = [shift(2 * input)?, shift(2 * input + 1)?];
        Some([fall + one.min(other).min(0.0), rise + one.max(other).max(0.0)])
    })?;
    (rise - fall > SAME_RATIO * central.abs()).then_some([fall, rise])
}

impl RunStudy<'_> {
    /// Whether any topology has a [`Saving`].
    pub(super) fn has_saving(&self) -> bool {
        self.topologies().into_iter().any(|topology| Saving::of(self, topology).is_some())
    }
}

impl SweepStudy<'_> {
    /// The saving of `topology` in each combination that has one, with the index of that combination.
    pub(super) fn savings(&self, topology: usize) -> Vec<(usize, Saving)> {
        let (mut all, mut index) = (Vec::new(), 0);
        self.visit(|_, study| {
            all.extend(Saving::of(study, topology).map(|saving| (index, saving)));
            index += 1;
        });
        all
    }

    /// Whether the sweep is one of the settings of a cache.
    pub(super) fn tunes_reuse(&self) -> bool {
        let mut keys = self.loaded.axes().iter().flat_map(|axis| axis.keys.all());
        self.is_swept() && keys.all(|key| SETTINGS.contains(&key.as_str()))
    }

    /// The verdict that names the best setting, with its details.
    pub(super) fn best_setting(&self, topology: usize) -> Option<VerdictText> {
        let all = Some(self).filter(|study| study.tunes_reuse())?.savings(topology);
        let setting = |index: &usize| self.loaded.short_words(*index);
        let Some((index, own)) = best(&all) else {
            let wrong = |own: &Saving| own.saved.wrong_ratio.unwrap_or(0.0);
            let (index, own) = all.iter().min_by(|one, other| wrong(&one.1).total_cmp(&wrong(&other.1)))?;
            let verdict = Claim::NoSettingShown.then(&format!(
                "With {}, it {}",
                setting(index),
                saving(&own.saved).text()
            ));
            return Some(verdict.with_notes([own.details(None)]));
        };
        let claim =
            Claim::BestSetting(setting(index), own.limit.as_ref().map(|(limit, _)| limit.text.clone()));
        let undecided = largest(&all, Support::Unknown)
            .filter(|(_, other)| other.saved.amount.mean > own.saved.amount.mean);
        let rival = undecided.map(|(index, other)| Rival { at: setting(index), saved: other.saved });
        Some(claim.then(&format!("It {}", saving(&own.saved).text())).with_notes([own.details(rival)]))
    }

    /// The cost of `topology`, if it reuses nothing, and so is the same at every setting of a cache.
    pub(super) fn cost_without_reuse(&self, topology: usize) -> Option<VerdictText> {
        let first = Some(self).filter(|study| study.tunes_reuse())?.first();
        let scenario = &first.loaded.scenario;
        let is_daily = first.has_daily_cost();
        let metric = if is_daily { MetricKey::CostPerDay } else { MetricKey::CostPerRequest };
        let saving = first.topologies().into_iter().find_map(|other| Saving::of(&first, other))?;
        let cell = first.of_topology(topology).find(|cell| cell.cell.agent_count == saving.agent_count)?;
        let cost = cell.estimate_of(metric).filter(|_| !scenario.reuses(&scenario.topologies[topology]))?;
        Some(VerdictText::of_values(format!("costs {} {}", money(cost), period(is_daily))) + ".")
    }
}

/// The keys that the owner of a cache chooses.
const SETTINGS: [&str; 5] = [
    "knowledge.threshold",
    "knowledge.time_to_live",
    "knowledge.invalidate_after",
    "knowledge.coalesce",
    "knowledge.hit",
];

/// The largest saving that meets the requirements.
pub(super) fn best(all: &[(usize, Saving)]) -> Option<&(usize, Saving)> {
    largest(all, Support::Supported)
}

fn largest(all: &[(usize, Saving)], support: Support) -> Option<&(usize, Saving)> {
    let own = all.iter().filter(|(_, saving)| saving.support == support);
    own.max_by(|one, other| one.1.saved.amount.mean.total_cmp(&other.1.saved.amount.mean))
}
