//! The notes on what an answer rests on: the assumed inputs, and what their ranges do.

use ceiling_core::metrics::MetricKey;
use ceiling_search::judge::{AnswerRange, DecidingDefault, Headline, RangedInput, Support};

use crate::answer::note::facts::spread;
use crate::answer::observed::Question;
use crate::answer::{Assumption, Note, Observed};

/// A range of the latency or the cost is stated from this factor upward.
const WIDE_FACTOR_MIN: f64 = 1.1;

/// The duration of a repeated task matters if more than this fraction of the tasks is repeated.
const REPEATED_RATIO_MIN: f64 = 0.01;

/// What the ranges of the inputs, and constant durations, do to the answer on one topology.
pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let basis = &observed.answer.basis;
    let range = basis.range.as_ref();
    // The reason for the verdict on a target says if part of the ceiling's range reverses it.
    let is_stated =
        matches!(observed.question, Question::Target(_)) && range.is_some_and(|one| one.ceilings().is_some());
    let notes = [
        basis.constant.clone().map(|key| Note::InStep { key }),
        range.filter(|_| !is_stated).and_then(|range| opposite_verdict(range, observed.answer.verdict)),
        range.and_then(|range| cost_and_time(range, observed.scenario().is_one_job())),
    ];
    notes.into_iter().flatten().collect()
}

/// The assumed inputs of all topologies, the largest effect first.
pub(in crate::answer) fn shared(all: &[Observed<'_>]) -> Vec<Note> {
    let bases = || all.iter().map(|one| &one.answer.basis);
    let ranges: Vec<&AnswerRange> =
        bases().filter_map(|basis| basis.range.as_ref()).filter(|one| is_shown(one)).collect();
    let defaults = DecidingDefault::named(bases().flat_map(|basis| basis.defaults.clone()));
    let is_swept = |one: &Observed<'_>| {
        one.combination.is_some() && one.loaded.file.stated_cpu().measured_hub(one.topology).is_some()
    };
    let queries = all.first().and_then(|first| first.scenario().workload.queries);

    let mut assumptions = Vec::from_iter((!defaults.is_empty()).then_some(Assumption::Defaults { defaults }));
    assumptions.extend(inputs(&ranges));
    assumptions.extend(all.iter().find_map(repeat_duration));
    assumptions.extend(all.iter().any(is_swept).then_some(Assumption::SweptPreset));
    assumptions.extend(queries.filter(|one| one.sample_count.is_none()).map(|_| Assumption::Queries));
    assumptions.sort_by(|one, other| other.effect().size().total_cmp(&one.effect().size()));
    assumptions.into_iter().map(|assumption| Note::Assumed { assumption }).collect()
}

/// The default of `repeat_duration`, if many tasks are repeated and their durations vary.
fn repeat_duration(observed: &Observed<'_>) -> Option<Assumption> {
    let scenario = observed.scenario();
    let at = observed.focus().filter(|_| {
        scenario.workload.repeats.duration.is_none() && scenario.unqueued().variance_ratio() > 0.0
    })?;
    let after_crashes = at.mean(MetricKey::Redone) / at.mean(MetricKey::DecideMean).max(f64::MIN_POSITIVE);
    let [of_conflicts, others] =
        [at.mean(MetricKey::ConflictingWrites), at.mean(MetricKey::DoneAgain) + after_crashes];
    let ratio = of_conflicts.max(others);
    (ratio > REPEATED_RATIO_MIN)
        .then_some(Assumption::RepeatDuration { ratio, is_of_conflicts: of_conflicts > others })
}

/// The verdict differs within a range that the answer does not otherwise show.
fn opposite_verdict(range: &AnswerRange, verdict: Support) -> Option<Note> {
    // The range of a ceiling shows where the verdict changes, unless no number of agents is enough at one end.
    let is_unreachable =
        |end: &Headline| end.support == Support::Unsupported && end.ceiling == Some(f64::INFINITY);
    let is_shown = range.central.ceiling.is_some() && !range.ends.iter().any(|(_, end)| is_unreachable(end));
    (!is_shown && range.changes_verdict() && verdict != Support::Unknown)
        .then_some(Note::OppositeVerdict { is_supported: verdict == Support::Supported })
}

fn cost_and_time(range: &AnswerRange, is_one_job: bool) -> Option<Note> {
    let is_only_result = range.central.ceiling.is_none() && !range.changes_verdict();
    let time_s = range.of(|headline| headline.time_s);
    let time_s = time_s.filter(|ends| is_one_job || (is_only_result && is_wide(*ends)));
    let cost = range.of(|headline| headline.cost).filter(|ends| is_wide(*ends));
    let job_agent_count = is_one_job.then_some(range.agent_count);
    cost.or(time_s).map(|_| Note::RangeOfCostAndTime { job_agent_count, cost, time_s })
}

fn is_wide([lowest, highest]: [f64; 2]) -> bool {
    highest > WIDE_FACTOR_MIN * lowest
}

/// Whether the answer states any number or verdict with this range.
fn is_shown(range: &AnswerRange) -> bool {
    let has_time = range.of(|headline| headline.time_s).is_some_and(is_wide);
    range.ceilings().or(range.of(|headline| headline.estimate)).is_some()
        || range.of(|headline| headline.cost).is_some_and(is_wide)
        || (range.central.ceiling.is_none() && (has_time || range.changes_verdict()))
}

/// A measured time has a caveat of its own.
fn inputs(ranges: &[&AnswerRange]) -> impl Iterator<Item = Assumption> + use<> {
    let mut keys = Vec::new();
    let mut ends_s = Vec::new();
    let mut is_per_call = false;
    let mut part = None;
    for input in ranges.iter().flat_map(|range| range.moving_inputs()) {
        match input {
            RangedInput::Stated { key, ends } => {
                let stated = (key.clone(), ends.clone());
                keys.extend((!keys.contains(&stated)).then_some(stated));
            }
            RangedInput::Preset { ends_s: own, is_per_call: per_call, part: own_part, .. }
                if !ends_s.contains(own) =>
            {
                ends_s.push(*own);
                is_per_call |= per_call;
                part = Some(*own_part);
            }
            _ => (),
        }
    }

    // The runs do not tell the inputs apart, so each note has the widest range of any headline number.
    let ends = ranges.iter().flat_map(|range| Headline::NUMBERS.map(|number| range.of(number))).flatten();
    let spread = ends.map(|ends| spread(&ends)).fold(0.0, f64::max);
    let follows_keys = !keys.is_empty();
    let of_presets =
        part.map(|part| Assumption::RangedPresets { ends_s, is_per_call, part, follows_keys, spread });
    follows_keys.then_some(Assumption::RangedKeys { keys, spread }).into_iter().chain(of_presets)
}
