//! The JSON form of an answer, which is the same for every command.

use ceiling_answer::answer::{Finding, Note, Saved};
use ceiling_core::metrics::Period;
use ceiling_experiment::run::QueueLoad;
use ceiling_scenario::Scenario;
use ceiling_search::judge::{
    AnswerRange, Basis, Bottleneck, Judgement, LimitCheck, NextLimit, Outlook, RangedInput, Standing,
    Support, Unlimited,
};
use serde::{Serialize, Serializer};

use crate::notes::NoteRecord;
use crate::phrases::{self, limit_label, violations};
use crate::reasons::reason;
use crate::terms::Terms;
use crate::why::DemandRecord;

/// An answer with its texts.
#[derive(Clone, Debug, Default, Serialize)]
pub struct AnswerRecord {
    topology: String,
    verdict: &'static str,
    load: Option<f64>,
    reason: Option<String>,
    is_needed: bool,
    ceiling: Option<f64>,
    half_width: Option<f64>,
    holds_at: Option<f64>,
    breaks_at: Option<f64>,
    estimated_ceiling: Option<EstimateRecord>,
    capacity: Option<f64>,
    bottleneck: Option<BottleneckRecord>,
    most_utilized: Option<QueueRecord>,
    bottleneck_at_ceiling: Option<BottleneckRecord>,
    checks: Vec<CheckRecord>,
    caveats: Vec<CaveatRecord>,
    throughput_hz: Option<f64>,
    next_limits: Vec<NextLimitRecord>,
    unlimited: Vec<NeedRecord>,
    cpu_fractions: Vec<FractionRecord>,
    range: Option<RangeRecord>,
    deciding_defaults: Vec<DefaultRecord>,
    #[serde(skip_serializing_if = "Option::is_none")]
    saving: Option<SavingRecord>,
    #[serde(skip_serializing_if = "Option::is_none")]
    recovery: Option<ceiling_compare::RecoveryRecord>,
    notes: Vec<NoteRecord>,
    demands: Vec<DemandRecord>,
}

/// A ceiling that follows from the measured demands, and that no search has confirmed.
#[derive(Clone, Debug, Serialize)]
struct EstimateRecord {
    agents: f64,
    throughput_hz: f64,
    is_lower_bound: bool,
    bottleneck: String,
    /// The agent count at which the demands were measured.
    measured_agents: u32,
    /// The lowest and the highest `agents` within the ranges of the inputs.
    range: Option<[f64; 2]>,
}

/// What a topology saves by reuse, against the same topology without any.
#[derive(Clone, Debug, Serialize)]
struct SavingRecord {
    /// The money.
    amount: f64,
    /// Half the width of its 95 % interval.
    half_width: Option<f64>,
    /// Its lowest and highest value within the ranges of the inputs.
    range: Option<[f64; 2]>,
    /// `day` or `request`.
    per: &'static str,
    /// The fraction of the cost.
    ratio: f64,
    /// The fraction of all answers that reuse makes wrong.
    wrong_ratio: Option<f64>,
    /// The fraction of all answers that are stale.
    stale_ratio: Option<f64>,
}

/// An infinite end is written as `null`.
#[derive(Clone, Debug, Serialize)]
struct RangeRecord {
    inputs: Vec<String>,
    ceiling: Option<[f64; 2]>,
    throughput_hz: Option<[f64; 2]>,
    cost: Option<[f64; 2]>,
    time_s: Option<[f64; 2]>,
    changes_verdict: bool,
}

#[derive(Clone, Debug, Serialize)]
struct DefaultRecord {
    key: String,
    value: String,
}

#[derive(Clone, Debug, Serialize)]
struct NextLimitRecord {
    queue: String,
    throughput_hz: f64,
    agents: Option<f64>,
    grounds: &'static str,
}

#[derive(Clone, Debug, Serialize)]
struct NeedRecord {
    resource: &'static str,
    cores: f64,
    key: &'static str,
}

#[derive(Clone, Debug, Serialize)]
struct FractionRecord {
    key: String,
    ratio: f64,
}

#[derive(Clone, Debug, Serialize)]
struct BottleneckRecord {
    #[serde(flatten)]
    queue: QueueRecord,
    /// The resources that are as utilized, within the noise.
    ties: Vec<String>,
}

#[derive(Clone, Debug, Serialize)]
struct QueueRecord {
    queue: String,
    period: Option<String>,
    utilization: f64,
}

#[derive(Clone, Debug, Serialize)]
struct CheckRecord {
    check: String,
    holds: &'static str,
    observed: String,
    value: Option<f64>,
    half_width: Option<f64>,
    queue: Option<String>,
    period: Option<String>,
}

#[derive(Clone, Debug, Serialize)]
struct CaveatRecord {
    kind: &'static str,
    text: String,
}

impl AnswerRecord {
    /// Words the answer on a topology of this scenario.
    pub fn of(scenario: &Scenario, finding: &Finding) -> AnswerRecord {
        let answer = finding.answer();
        let judgement = answer.judgement.as_ref();
        let terms = Terms::of(scenario);
        let of_queue = |load: &QueueLoad| QueueRecord {
            queue: phrases::queue(load),
            period: period(load.period.as_ref()),
            utilization: load.resource.utilization,
        };
        let of_bottleneck = |bottleneck: &Bottleneck| BottleneckRecord {
            queue: of_queue(&bottleneck.queue),
            ties: bottleneck.ties.iter().map(phrases::resource).collect(),
        };
        let outlook = answer.outlook.as_ref();
        let of_limit = |next: &NextLimit| NextLimitRecord {
            queue: phrases::resource(&next.resource),
            throughput_hz: next.throughput_hz,
            agents: next.agent_count,
            grounds: next.grounds.name(),
        };
        let of_need = |(resource, cores): (Unlimited, f64)| NeedRecord {
            resource: resource.name(),
            cores,
            key: resource.key(),
        };
        let cpu_fractions = outlook.into_iter().flat_map(|one| one.cpu_fractions.clone());
        AnswerRecord {
            topology: finding.name().to_owned(),
            verdict: name(answer.verdict),
            load: answer.load,
            reason: judgement
                .filter(|one| one.support() == answer.verdict)
                .map(|one| reason(one, &Terms::default())),
            is_needed: answer.is_need,
            ceiling: answer.ceiling.value,
            half_width: answer.ceiling.half_width,
            holds_at: answer.seen_count.or(answer.ceiling.holds_at),
            breaks_at: answer.ceiling.breaks_at,
            estimated_ceiling: EstimateRecord::of(&answer.basis),
            capacity: answer.capacity,
            bottleneck: judgement.and_then(|one| one.bottleneck.as_ref()).map(of_bottleneck),
            most_utilized: judgement.and_then(|one| one.most_utilized.as_ref()).map(of_queue),
            bottleneck_at_ceiling: finding.bottleneck_at_ceiling().map(of_bottleneck),
            checks: judgement.map_or_else(Vec::new, checks),
            caveats: Note::caveats_of(answer).iter().flat_map(CaveatRecord::of).collect(),
            throughput_hz: outlook.map(|one| one.throughput_hz),
            next_limits: finding.next_limits().iter().map(of_limit).collect(),
            unlimited: outlook.into_iter().flat_map(Outlook::needs).map(of_need).collect(),
            cpu_fractions: cpu_fractions.map(|(key, ratio)| FractionRecord { key, ratio }).collect(),
            range: answer.basis.range.as_ref().and_then(RangeRecord::of),
            deciding_defaults: answer
                .basis
                .defaults
                .iter()
                .map(|one| DefaultRecord { key: one.key.clone(), value: one.value.clone() })
                .collect(),
            saving: finding.saving().map(|saving| SavingRecord::of(saving.saved)),
            demands: finding.demands().iter().map(DemandRecord::of).collect(),
            recovery: answer.basis.recovery.as_ref().map(crate::recovery::record),
            notes: finding
                .notes_and_caveats()
                .iter()
                .flat_map(|note| NoteRecord::of_facts(note, &terms))
                .collect(),
        }
    }

    /// An answer that rests on no run: the `verdict` at a `load`, and the nearest loads that hold and fail.
    pub fn without_runs(
        topology: &str,
        verdict: Support,
        load: f64,
        [holds_at, breaks_at]: [Option<f64>; 2],
    ) -> AnswerRecord {
        let topology = topology.to_owned();
        AnswerRecord {
            topology,
            verdict: name(verdict),
            load: Some(load),
            holds_at,
            breaks_at,
            ..AnswerRecord::default()
        }
    }

    /// Removes the loads that the runs have estimated.
    pub fn withdraw_estimates(&mut self) {
        (self.ceiling, self.half_width, self.holds_at, self.breaks_at) = (None, None, None, None);
        (self.capacity, self.throughput_hz, self.range) = (None, None, None);
        self.bottleneck_at_ceiling = None;
        self.next_limits.clear();
        self.demands.clear();
        self.notes.retain(|note| self.caveats.iter().any(|caveat| caveat.kind == note.kind));
    }

    /// Replaces the verdict, because a further requirement decides it.
    pub fn overrule(&mut self, verdict: Support, reason: &str) {
        (self.verdict, self.reason) = (name(verdict), Some(reason.to_owned()));
    }

    /// Adds notes that only one command has.
    pub fn add_notes(&mut self, notes: impl IntoIterator<Item = NoteRecord>) {
        self.notes.extend(notes);
    }
}

impl EstimateRecord {
    fn of(basis: &Basis) -> Option<EstimateRecord> {
        let estimate = basis.estimate.as_ref()?;
        Some(EstimateRecord {
            agents: estimate.agent_count,
            throughput_hz: estimate.throughput_hz,
            is_lower_bound: estimate.is_lower_bound,
            bottleneck: phrases::queue(&estimate.bottleneck),
            measured_agents: estimate.measured_count,
            range: basis.ends_of_estimate(),
        })
    }
}

impl SavingRecord {
    fn of(Saved { amount, amounts, is_daily, ratio, wrong_ratio, stale_ratio, .. }: Saved) -> SavingRecord {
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
}

impl CaveatRecord {
    fn of(note: &Note) -> impl Iterator<Item = CaveatRecord> + use<> {
        NoteRecord::of_facts(note, &Terms::default())
            .map(|NoteRecord { kind, text, .. }| CaveatRecord { kind, text })
    }
}

impl RangeRecord {
    /// Returns `None` if no input moves the answer within its range.
    fn of(range: &AnswerRange) -> Option<RangeRecord> {
        let key = |input: &RangedInput| match input {
            RangedInput::Stated { key, .. } | RangedInput::Measured { key } => key.clone(),
            RangedInput::Preset { .. } => "workload.result.preset".to_owned(),
        };
        Some(RangeRecord {
            inputs: Some(range.moving_inputs().map(key).collect::<Vec<_>>())
                .filter(|keys| !keys.is_empty())?,
            ceiling: range.ceilings(),
            throughput_hz: range.of(|headline| headline.throughput_hz),
            cost: range.of(|headline| headline.cost),
            time_s: range.of(|headline| headline.time_s),
            changes_verdict: range.changes_verdict(),
        })
    }
}

/// The name of a verdict in JSON.
pub(crate) fn name(verdict: Support) -> &'static str {
    match verdict {
        Support::Supported => "yes",
        Support::Unsupported => "no",
        Support::Unknown => "unknown",
    }
}

/// Writes a verdict by that name.
pub(crate) fn serialize_verdict<S: Serializer>(verdict: &Support, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(name(*verdict))
}

/// The requirements that every scenario has, whether the runs suffice, and each limit.
fn checks(judgement: &Judgement) -> Vec<CheckRecord> {
    let general = |check: &str, holds: Support, observed: String| CheckRecord {
        check: check.to_owned(),
        holds: name(holds),
        observed,
        value: None,
        half_width: None,
        queue: None,
        period: None,
    };
    let succeeds = match (
        judgement.violations.is_empty(),
        judgement.most_utilized.is_some() || judgement.doubt.is_none(),
    ) {
        (false, _) => Support::Unsupported,
        (true, true) => Support::Supported,
        (true, false) => Support::Unknown,
    };
    let of_limit = |check: &LimitCheck| {
        let holds = match check.standing {
            Standing::Holds => Support::Supported,
            Standing::Borderline => Support::Unknown,
            Standing::Broken => Support::Unsupported,
        };
        CheckRecord {
            value: Some(check.value.mean),
            half_width: check.value.half_width,
            queue: check.queue.as_ref().map(phrases::queue),
            period: period(check.period.as_ref()),
            ..general(&limit_label(&check.limit.text), holds, phrases::measured(check, &Terms::default()))
        }
    };
    let evidence = judgement.doubt.map_or(Support::Supported, |_| Support::Unknown);
    let first = [
        general("work succeeds", succeeds, violations(&judgement.violations, &Terms::default())),
        general("enough evidence", evidence, judgement.doubt.map(phrases::doubt).unwrap_or_default()),
    ];
    first.into_iter().chain(judgement.checks.iter().map(of_limit)).collect()
}

fn period(period: Option<&Period>) -> Option<String> {
    Some(phrases::period(period).trim_start().to_owned()).filter(|text| !text.is_empty())
}
