//! Finds the notes that follow from an [`Answer`], and that every command therefore has.

use ceiling_scenario::Model;

use super::facts::spread;
use crate::answer::{Answer, NamedLoad, Note};
use crate::judge::{
    AnswerRange, Basis, Caveat, DecidingDefault, Headline, Outlook, RangedInput, Recovery, Support, Unlimited,
};

/// A range of the latency is stated from this factor upward.
const LATENCY_FACTOR_MIN: f64 = 1.1;

/// An answer names the next limit if it lies within this multiple of the throughput.
const NEXT_FACTOR_MAX: f64 = 30.0;

/// An answer names the needs of the agents and of a local model from this many cores upward.
const CORE_COUNT_MIN: f64 = 1.0;

impl Answer {
    /// All notes of this answer. A command may state some of them once for all topologies.
    pub fn notes(&self, scenario: &Model) -> Vec<Note> {
        let caveats = self.judgement.iter().flat_map(|judgement| &judgement.caveats);
        let mut notes: Vec<Note> = caveats.map(Note::from).collect();
        notes.extend(
            self.basis.recovery.iter().flat_map(|one| Note::of_recovery(one, scenario.recovery.is_some())),
        );
        notes.extend(self.notes_on_verdict(scenario));
        notes.extend(Note::of_bases(&[&self.basis]));
        let outlooks = Vec::from_iter(self.outlook.iter().map(|outlook| ("", outlook)));
        notes.extend(Note::of_needs(&outlooks, NamedLoad::OfVerdict, None));
        notes
    }

    /// The notes that `run`, `find` and `plan` print below the verdict on this topology.
    pub fn notes_on_verdict(&self, scenario: &Model) -> Vec<Note> {
        let range = self.basis.range.as_ref();
        // A backlog has no rate to project.
        let outlook = self.outlook.as_ref().filter(|_| scenario.workload.backlog.is_none());
        let notes = [
            self.basis.constant.clone().map(|key| Note::InStep { key }),
            range.and_then(|range| opposite_verdict(range, self.verdict)),
            outlook.and_then(next_limit),
            range.and_then(|range| cost_and_time(range, scenario.is_one_job())),
        ];
        notes.into_iter().flatten().collect()
    }
}

impl Note {
    /// The caveats that qualify a verdict. Those of an import, and what did not happen, have places of their own.
    pub fn of_caveats<'a>(caveats: impl IntoIterator<Item = &'a Caveat>) -> Vec<Note> {
        let is_own = |caveat: &&Caveat| !matches!(caveat, Caveat::Imported(_) | Caveat::NoDeadlockSeen(_));
        caveats.into_iter().filter(is_own).map(Note::from).collect()
    }

    /// The caveats on what did not happen in the runs, and so is no part of a verdict.
    pub fn of_unseen(caveats: &[Caveat]) -> impl Iterator<Item = Note> {
        caveats.iter().filter(|caveat| matches!(caveat, Caveat::NoDeadlockSeen(_))).map(Note::from)
    }

    /// The result of a test of recovery, and what follows from a collapse. An expected success has no note.
    pub fn of_recovery(recovery: &Recovery, is_asked: bool) -> Vec<Note> {
        let mut notes = vec![Note::Recovery { recovery: recovery.clone(), is_asked }];
        let Some(collapse) = recovery.collapse() else {
            let is_expected = !recovery.is_suspected && recovery.support() == Support::Supported;
            return if is_expected { Vec::new() } else { notes };
        };
        if collapse.falls_with_longer_stall || collapse.assumes_dropped_calls || collapse.cure.is_some() {
            notes.push(Note::AfterCollapse { recovery: recovery.clone() });
        }
        notes
            .extend(collapse.cure.as_ref().map(|cure| Note::CureOptions { settings: cure.settings.clone() }));
        notes
    }

    /// The defaults that decide most, and the inputs that give the answers of these topologies their ranges.
    pub fn of_bases(bases: &[&Basis]) -> Vec<Note> {
        let ranges = bases.iter().filter_map(|basis| basis.range.as_ref());
        let ranges: Vec<&AnswerRange> = ranges.filter(|range| is_shown(range)).collect();
        defaults(bases).into_iter().chain(inputs(&ranges)).collect()
    }

    /// A note on each resource without a limit. `outlooks` has the name of each topology.
    pub fn of_needs(outlooks: &[(&str, &Outlook)], load: NamedLoad, at: Option<&str>) -> Vec<Note> {
        let mut notes = Vec::new();
        for resource in [Unlimited::Database, Unlimited::Agents, Unlimited::LocalModel] {
            let count_min = if resource == Unlimited::Database { 0.0 } else { CORE_COUNT_MIN };
            let mut cores = Vec::new();
            for (name, outlook) in outlooks {
                let need = outlook.needs().find(|(own, count)| *own == resource && *count >= count_min);
                cores
                    .extend(need.map(|(_, count)| (count, (outlooks.len() > 1).then(|| (*name).to_owned()))));
            }
            cores.sort_by(|one, other| other.0.total_cmp(&one.0));
            if !cores.is_empty() {
                notes.push(Note::Unlimited { resource, cores, load, at: at.map(str::to_owned) });
            }
        }
        notes
    }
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

/// A plateau without a known cause, or else the next limit.
fn next_limit(outlook: &Outlook) -> Option<Note> {
    if let Some(plateau) = outlook.plateau {
        return Some(Note::Plateau { plateau });
    }
    let next = outlook.next_limits().into_iter().next()?;
    (next.throughput_hz <= NEXT_FACTOR_MAX * outlook.throughput_hz).then_some(Note::NextLimit { next })
}

fn cost_and_time(range: &AnswerRange, is_one_job: bool) -> Option<Note> {
    let is_only_result = range.central.ceiling.is_none() && !range.changes_verdict();
    let time_s = range.of(|headline| headline.time_s);
    let time_s = time_s.filter(|ends| is_one_job || (is_only_result && is_wide(*ends)));
    // Ends that round to the same price are no range.
    let cost = range.of(|headline| headline.cost);
    let cost =
        cost.filter(|[lowest, highest]| ceiling_numbers::price(*lowest) != ceiling_numbers::price(*highest));
    let job_agent_count = is_one_job.then_some(range.agent_count);
    cost.or(time_s).map(|_| Note::RangeOfCostAndTime { job_agent_count, cost, time_s })
}

fn is_wide([lowest_s, highest_s]: [f64; 2]) -> bool {
    highest_s > LATENCY_FACTOR_MIN * lowest_s
}

/// Whether the answer states any number or verdict with this range.
fn is_shown(range: &AnswerRange) -> bool {
    let has_time = range.of(|headline| headline.time_s).is_some_and(is_wide);
    range.ceilings().or(range.of(|headline| headline.cost)).is_some()
        || (range.central.ceiling.is_none() && (has_time || range.changes_verdict()))
}

fn defaults(bases: &[&Basis]) -> Option<Note> {
    let defaults = DecidingDefault::named(bases.iter().flat_map(|basis| basis.defaults.clone()));
    (!defaults.is_empty()).then_some(Note::DecidingDefaults { defaults })
}

/// A measured time has a caveat of its own.
fn inputs(ranges: &[&AnswerRange]) -> impl Iterator<Item = Note> + use<> {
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
    let of_presets = part.map(|part| Note::RangedPresets { ends_s, is_per_call, part, follows_keys, spread });
    follows_keys.then_some(Note::RangedKeys { keys, spread }).into_iter().chain(of_presets)
}
