//! The searches of version 0.1.0.

use std::fmt;

use ceiling_scenario::{Parameter, Variation};
use ceiling_study::analysis::{Estimate, ScalabilityLaw};
use ceiling_study::experiment::{self as current, Ending, RunResult, SizeVerdict};

use crate::released::scenario::{Limit, Scenario};
use crate::released::{Released, TooNew};

#[derive(Clone, Copy)]
pub struct VariedScenario<'a> {
    pub read: &'a dyn Fn(f64) -> Option<Scenario>,
    pub is_whole: bool,
    pub agent_count: u32,
    pub topology: usize,
}

impl VariedScenario<'_> {
    pub(super) fn with_current<T>(self, call: impl FnOnce(current::VariedScenario<'_>) -> T) -> T {
        let VariedScenario { read, is_whole, agent_count, topology } = self;
        call(current::VariedScenario {
            read: &|value| read(value).to_current(),
            is_whole,
            agent_count,
            topology,
        })
    }
}

released_enum! {
    #[derive(Clone, Debug, PartialEq)]
    Criterion = current::Criterion, "this criterion" { Stability;; Limit(Limit) }
}

impl Criterion {
    pub fn text(&self) -> &str {
        match self {
            Criterion::Limit(limit) => &limit.text,
            Criterion::Stability => current::Criterion::Stability.text(),
        }
    }
}

impl fmt::Display for Criterion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_current().fmt(formatter)
    }
}

released_struct! {
    #[derive(Clone, Debug)]
    FoundCeiling = current::FoundCeiling {
        per_replicate: Vec<f64>, estimate: Option<Estimate>, station: Option<String>, is_need: bool, ending: Ending,
        holds_at: Option<f64>, breaks_at: Option<f64>, is_censored: bool, event_count: u64;
        evaluations: Vec<Evaluation>, broke_first: Option<Criterion>,
        too_many: Option<Box<FoundCeiling>>, unmeasured: Vec<Limit>
    }
    fn whole() -> Option<u64>;
    fn verdict_on(agent_count: u32) -> SizeVerdict;
    fn capacity() -> Option<f64>;
    fn projected_from() -> Option<f64>;
    fn values_without_start() -> Vec<f64>;
    fn throughputs() -> Vec<(f64, f64)>;
    fn law() -> Option<ScalabilityLaw>;
}

released_enum! {
    #[derive(Clone, Debug)]
    FoundBeside = current::FoundBeside, "this result" { Unmoved;; Again(Box<FoundCeiling>) }
}

released_struct! {
    #[derive(Clone, Debug)]
    Tried = current::Tried { parameter: Parameter; found: Vec<(Variation, Option<FoundBeside>)> }
}

released_struct! {
    #[derive(Clone, Debug)]
    Sensitivity = current::Sensitivity { topology: usize; base: FoundCeiling, tried: Vec<Tried> }
}

#[derive(Clone, Debug)]
pub struct Evaluation {
    pub value: f64,
    pub agent_count: u32,
    pub runs: Vec<RunResult>,
    /// The private fields. Its runs are empty.
    rest: current::Evaluation,
}

impl Evaluation {
    pub fn closes_s(&self, scenario: &Scenario) -> f64 {
        self.to_current().closes_s(&scenario.to_current())
    }
}

impl Released for Evaluation {
    type Current = current::Evaluation;

    fn to_current(&self) -> current::Evaluation {
        let mut current = self.rest.clone();
        (current.value, current.agent_count, current.runs) =
            (self.value, self.agent_count, self.runs.clone());
        current
    }

    fn try_from_current(current: &current::Evaluation) -> Result<Evaluation, TooNew> {
        let mut rest = current.clone();
        Ok(Evaluation {
            value: rest.value,
            agent_count: rest.agent_count,
            runs: std::mem::take(&mut rest.runs),
            rest,
        })
    }
}
