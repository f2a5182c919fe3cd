//! What an answer rests on: the ranges of its inputs, the defaults that decide it, and the absence of stalls.

use super::{Recovery, Support};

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
    /// Whether the answer outlasts a stall, if that is in question.
    pub recovery: Option<Recovery>,
}

/// A default whose doubling or halving changes the verdict, or a headline number by a tenth.
#[derive(Clone, Debug, PartialEq)]
pub struct DecidingDefault {
    /// The key that sets it.
    pub key: String,
    /// Its value, as text.
    pub value: String,
    /// The largest relative change of a headline number.
    pub effect: f64,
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
    },
    /// The times in `[[measured]]`, beyond the loads of their measurements.
    Measured {
        /// The first of their keys.
        key: String,
    },
}

/// For each input with a range: the index of the end that it has, or `None` for its central value.
pub(crate) type Corner = Vec<Option<usize>>;

/// The headline numbers of an answer.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Headline {
    /// The verdict on the load that the answer is about.
    pub support: Support,
    /// The ceiling, or the agents that are needed. It is infinite if a search has found no end.
    pub ceiling: Option<f64>,
    /// The tasks per second at the ceiling.
    pub throughput_hz: Option<f64>,
    /// The cost of a request, or of the whole job.
    pub cost: Option<f64>,
    /// The time for the backlog, or else the mean latency.
    pub time_s: Option<f64>,
    /// The fraction of the answers that reuse makes wrong.
    pub wrong_ratio: Option<f64>,
}

/// An answer at the ends of its inputs' ranges. It is no confidence interval.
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
        let moves = |index: usize| {
            let is_own = |corner: &Corner| corner[index].is_some() && corner.iter().flatten().count() == 1;
            let ends = self.ends.iter().filter(|(corner, _)| is_own(corner)).cloned().collect();
            let own = AnswerRange { inputs: Vec::new(), ends, ..*self };
            own.changes_verdict() || Headline::NUMBERS.iter().any(|number| own.of(number).is_some())
        };
        self.inputs.iter().enumerate().filter(move |(index, _)| moves(*index)).map(|(_, input)| input)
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
    pub(crate) const NUMBERS: [fn(&Headline) -> Option<f64>; 3] =
        [|headline| headline.ceiling, |headline| headline.cost, |headline| headline.time_s];
}
