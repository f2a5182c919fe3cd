//! What an answer rests on: the ranges of its inputs, the defaults that decide it, and the absence of stalls.

use ceiling_experiment::run::RunResult;

use super::{
    Bottleneck, CollapseCause, Effect, EstimatedCeiling, Fix, Judgement, Outlook, Protection, Recovery,
    Support,
};

/// An answer names this many defaults, and every further one with a large effect.
const DEFAULT_COUNT: usize = 2;

/// Several inputs together move a number if they take it this fraction beyond what the others do. Less may be chance.
const JOINT_RATIO_MIN: f64 = 0.05;

/// The ends of a range differ if they are this fraction apart.
const DIFFERENCE_RATIO_MIN: f64 = 0.01;

/// What the answer for one topology rests on.
#[derive(Clone, Debug, Default)]
pub struct Basis {
    /// The defaults that decide the answer, the most important first.
    pub defaults: Vec<DecidingDefault>,
    /// The key of a constant duration, if a spread of 1 % in it overturns the answer.
    pub constant: Option<String>,
    /// The answer within the ranges of the inputs, if any has a range.
    pub range: Option<AnswerRange>,
    /// The estimate of the ceiling from the demands, if no search has found it.
    pub estimate: Option<EstimatedCeiling>,
    /// Whether the answer outlasts a stall, if that is in question.
    pub recovery: Option<Recovery>,
    /// The reuse at the ceiling, after a run of a topology that shares outcomes.
    pub sharing: Option<Sharing>,
    /// Runs at a tenth of the load, if work fails or queues grow in all others. They show what a request demands.
    pub light_runs: Vec<RunResult>,
    /// A change that mends a load that fails, or the gap between the arithmetic and the runs.
    pub fix: Option<Fix>,
    /// A change that protects a kind of work from a flood.
    pub protection: Option<Protection>,
    /// The outlook of a search, with the next limits that further runs have settled.
    pub outlook: Option<Outlook>,
    /// The scenario's own load, if it has only one and a search has been asked for another.
    pub own_load: Option<OwnRuns>,
    /// The ceiling with all subagents in their parent's process, if nothing else avoids a deadlock.
    pub in_process: Option<InProcess>,
}

/// The scenario as written, at its own load.
#[derive(Clone, Debug)]
pub struct OwnRuns {
    /// That load, as a value of the searched variable.
    pub value: f64,
    /// The judgement, unless the load is too large to simulate.
    pub judgement: Option<Judgement>,
    /// The replicates.
    pub runs: Vec<RunResult>,
}

/// The result of a search in which all subagents run in their parent's process.
#[derive(Clone, Debug)]
pub struct InProcess {
    /// The agents that are supported or, if `is_need`, that suffice.
    pub agent_count: f64,
    /// Whether the work is fixed, so that the count is the smallest.
    pub is_need: bool,
    /// Whether the search has ended before any count failed.
    pub is_bound: bool,
    /// The bottleneck at that count.
    pub bottleneck: Option<Bottleneck>,
}

/// What sharing does at the simulated load that is nearest to the ceiling.
#[derive(Clone, Debug)]
pub struct Sharing {
    /// That load.
    pub agent_count: u32,
    /// With the scenario's own tasks.
    pub own: Reuse,
    /// With each other preset of queries, if the scenario has one.
    pub alternatives: Vec<Reuse>,
}

/// The reused answers, and their price.
#[derive(Clone, Copy, Debug)]
pub struct Reuse {
    /// Their fraction of all answers.
    pub ratio: f64,
    /// The fraction of all answers that reuse makes wrong, if that is known.
    pub wrong_ratio: Option<f64>,
}

/// A default of which a plausible other value changes the verdict, or a headline number by a tenth.
#[derive(Clone, Debug, PartialEq)]
pub struct DecidingDefault {
    /// The key that sets it.
    pub key: String,
    /// Its value, as text.
    pub value: String,
    /// The largest relative change of a headline number.
    pub effect: f64,
}

impl Basis {
    /// The lowest and the highest estimate of the ceiling, within the ranges of the inputs.
    pub fn ends_of_estimate(&self) -> Option<[f64; 2]> {
        self.range.as_ref()?.of(|headline| headline.estimate)
    }

    /// Whether a stall has led to a deadlock.
    pub fn has_deadlocked(&self) -> bool {
        let collapse = self.recovery.as_ref().and_then(Recovery::collapse);
        collapse.is_some_and(|collapse| collapse.cause == Some(CollapseCause::Deadlock))
    }
}

impl DecidingDefault {
    /// Those among `all` that an answer names, the most important first.
    pub fn named(all: impl Iterator<Item = DecidingDefault>) -> Vec<DecidingDefault> {
        let mut all: Vec<DecidingDefault> = all.collect();
        all.sort_by(|one, other| other.effect.total_cmp(&one.effect));
        let mut named: Vec<DecidingDefault> = Vec::new();
        for default in all {
            let is_new = named.iter().all(|one| one.key != default.key || one.value != default.value);
            if is_new && (named.len() < DEFAULT_COUNT || default.effect >= Effect::LARGE_RATIO) {
                named.push(default);
            }
        }
        named
    }
}

/// An input with a range.
#[derive(Clone, Debug, PartialEq)]
pub enum RangedInput {
    /// A `[[range]]`, with its ends in TOML syntax.
    Stated {
        /// The key.
        key: String,
        /// The values at its ends.
        ends: [String; 2],
    },
    /// The CPU time of a measured orchestrator.
    Preset {
        /// The name of the preset.
        name: String,
        /// The seconds at the ends.
        ends_s: [f64; 2],
        /// Whether they are those of a model call, and not of a result.
        is_per_call: bool,
        /// The times that move. The seconds are the hub's, unless only the database's time moves.
        part: PresetPart,
    },
    /// The times in `[[measured]]`, beyond the loads of their measurements.
    Measured {
        /// The first of their keys.
        key: String,
    },
}

/// The CPU times of a preset that have a range. A time that the user states has none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PresetPart {
    /// Only the hub's time.
    Hub,
    /// Only the database's time.
    Database,
    /// Both times, which go to the same end together.
    Both,
}

/// A value within the range of an input, as the number of steps from its first end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Position(pub u32);

impl Position {
    /// The steps from one end to the other.
    pub const STEP_COUNT: u32 = 32;
    /// The first and the last position.
    pub const ENDS: [Position; 2] = [Position(0), Position(Position::STEP_COUNT)];

    /// The index of the end that it is.
    pub fn end(self) -> Option<usize> {
        Position::ENDS.iter().position(|end| *end == self)
    }

    /// The position that is as far from the other end.
    pub fn opposite(self) -> Position {
        Position(Position::STEP_COUNT - self.0)
    }
}

/// For each input with a range: its position, or `None` for its central value.
pub type Corner = Vec<Option<Position>>;

/// The headline numbers of an answer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Headline {
    /// The verdict on the load that the answer is about.
    pub support: Support,
    /// The ceiling, or the agents that are needed. It is infinite if a search has found no end.
    pub ceiling: Option<f64>,
    /// The tasks per second at the ceiling.
    pub throughput_hz: Option<f64>,
    /// The agents of an [`EstimatedCeiling`].
    pub estimate: Option<f64>,
    /// The cost of a request, or of the whole job.
    pub cost: Option<f64>,
    /// The time for the backlog, or else the mean latency.
    pub time_s: Option<f64>,
    /// The fraction of the answers that reuse makes wrong.
    pub wrong_ratio: Option<f64>,
}

/// An answer within its inputs' ranges. It is no confidence interval.
#[derive(Clone, Debug)]
pub struct AnswerRange {
    /// The inputs of the scenario that have a range.
    pub inputs: Vec<RangedInput>,
    /// The agent count that the verdicts, costs and times are about.
    pub agent_count: u32,
    /// The answer at their central values.
    pub central: Headline,
    /// The answer at each corner that was evaluated.
    pub ends: Vec<(Corner, Headline)>,
}

impl AnswerRange {
    /// The lowest and the highest value of a headline number, unless they are about equal.
    pub fn of(&self, number: impl Fn(&Headline) -> Option<f64>) -> Option<[f64; 2]> {
        let central = number(&self.central)?;
        let values = || self.ends.iter().filter_map(|(_, end)| number(end));
        let [lowest, highest] = [values().fold(central, f64::min), values().fold(central, f64::max)];
        (highest - lowest > DIFFERENCE_RATIO_MIN * central).then_some([lowest, highest])
    }

    /// The lowest and the highest ceiling. An end without a result leaves the range open where no other end widens it.
    pub fn ceilings(&self) -> Option<[f64; 2]> {
        let (central, known) = (self.central.ceiling?, self.of(|headline| headline.ceiling));
        let unknown_count = self.ends.iter().filter(|(_, end)| end.ceiling.is_none()).count();
        if unknown_count == 0 || unknown_count == self.ends.len() {
            return known;
        }
        let [lowest, highest] = known.unwrap_or([central; 2]);
        Some([
            if lowest < central { lowest } else { 0.0 },
            if highest > central { highest } else { f64::INFINITY },
        ])
    }

    /// Whether the load is supported at one corner, and unsupported at another.
    pub fn changes_verdict(&self) -> bool {
        let has = |support| {
            self.central.support == support || self.ends.iter().any(|(_, end)| end.support == support)
        };
        has(Support::Supported) && has(Support::Unsupported)
    }

    /// The inputs whose range moves a headline number, or the verdict.
    pub fn moving_inputs(&self) -> impl Iterator<Item = &RangedInput> {
        let moves = |index: usize| self.moves_alone(index) || self.moves_with_others(index);
        self.inputs.iter().enumerate().filter(move |(index, _)| moves(*index)).map(|(_, input)| input)
    }

    fn moves_alone(&self, index: usize) -> bool {
        let own = self.part(|corner| corner[index].is_some() && corner.iter().flatten().count() == 1);
        own.changes_verdict() || Headline::NUMBERS.iter().any(|number| own.of(number).is_some())
    }

    /// Whether the corners that only this input reaches change the answer, beyond what each input does alone.
    fn moves_with_others(&self, index: usize) -> bool {
        let rest = self.part(|corner| corner[index].is_none() || corner.iter().flatten().count() == 1);
        let is_wider =
            self.ceilings().zip(self.central.ceiling).is_some_and(|([lowest, highest], central)| {
                let [lower, upper] = rest.ceilings().unwrap_or([central; 2]);
                lowest < (1.0 - JOINT_RATIO_MIN) * lower || highest > (1.0 + JOINT_RATIO_MIN) * upper
            });
        is_wider || self.changes_verdict() != rest.changes_verdict()
    }

    /// The answer at some of the corners.
    fn part(&self, is_kept: impl Fn(&Corner) -> bool) -> AnswerRange {
        let ends = self.ends.iter().filter(|(corner, _)| is_kept(corner)).cloned().collect();
        AnswerRange { inputs: Vec::new(), ends, ..*self }
    }

    /// Whether a CPU time beyond its measurements may lift the ceiling to `load`, or else may change the verdict.
    pub fn may_support_by_measurement(&self, load: f64) -> bool {
        let may_support =
            self.ceilings().map_or_else(|| self.changes_verdict(), |[_, highest]| load <= highest);
        may_support && self.moving_inputs().any(|input| matches!(input, RangedInput::Measured { .. }))
    }

    /// Converts the ceilings to a unit in which they are `factor` times as large.
    pub(crate) fn scale(&mut self, factor: f64) {
        let all = self.ends.iter_mut().map(|(_, end)| end).chain([&mut self.central]);
        all.for_each(|headline| headline.ceiling = headline.ceiling.map(|ceiling| factor * ceiling));
    }
}

impl Headline {
    /// The numbers that have a range.
    pub const NUMBERS: [fn(&Headline) -> Option<f64>; 4] = [
        |headline| headline.ceiling,
        |headline| headline.estimate,
        |headline| headline.cost,
        |headline| headline.time_s,
    ];
}
