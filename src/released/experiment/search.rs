//! The searches of version 0.1.0.

use std::fmt;

use ceiling_core::internal::ResourceId;
use ceiling_core::metrics::{ResourceKind, ResourceLoad};
use ceiling_scenario::{Parameter, Variation};
use ceiling_study::analysis::{Estimate, ScalabilityLaw};
use ceiling_study::run::RunResult;
use ceiling_study::search::{Ending, SizeVerdict};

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
    pub(super) fn with_current<T>(
        self,
        call: impl FnOnce(ceiling_study::search::VariedScenario<'_>) -> T,
    ) -> T {
        let VariedScenario { read, is_whole, agent_count, topology } = self;
        call(ceiling_study::search::VariedScenario {
            read: &|value| read(value).to_current(),
            is_whole,
            agent_count,
            topology,
        })
    }
}

released_enum! {
    #[derive(Clone, Debug, PartialEq)]
    Criterion = ceiling_study::search::Criterion, "this criterion" { Stability;; Limit(Limit) }
}

impl Criterion {
    pub fn text(&self) -> &str {
        match self {
            Criterion::Limit(limit) => &limit.text,
            Criterion::Stability => ceiling_study::search::Criterion::Stability.text(),
        }
    }
}

impl fmt::Display for Criterion {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_current().fmt(formatter)
    }
}

/// Programs build this type with a struct literal, so it cannot have a private field. The newer fields of the current type
/// travel in the first evaluation, which can. A search without evaluations has none of them.
#[derive(Clone, Debug)]
pub struct FoundCeiling {
    pub per_replicate: Vec<f64>,
    pub estimate: Option<Estimate>,
    pub station: Option<String>,
    pub is_need: bool,
    pub ending: Ending,
    pub holds_at: Option<f64>,
    pub breaks_at: Option<f64>,
    pub is_censored: bool,
    pub event_count: u64,
    pub evaluations: Vec<Evaluation>,
    pub broke_first: Option<Criterion>,
    pub too_many: Option<Box<FoundCeiling>>,
    pub unmeasured: Vec<Limit>,
}

impl FoundCeiling {
    forward! {
        fn whole() -> Option<u64>;
        fn verdict_on(agent_count: u32) -> SizeVerdict;
        fn capacity() -> Option<f64>;
        fn projected_from() -> Option<f64>;
        fn values_without_start() -> Vec<f64>;
        fn throughputs() -> Vec<(f64, f64)>;
        fn law() -> Option<ScalabilityLaw>;
    }

    /// The resource that `station` names, among those of the runs. Of two with that name, it is the more utilized.
    fn bottleneck(&self) -> Option<ResourceLoad> {
        let name = self.station.as_ref()?;
        let runs = self.evaluations.iter().flat_map(|evaluation| &evaluation.runs);
        let loads = runs.flat_map(|run| run.summary.figures.loads());
        let named = loads
            .flat_map(|load| [load.clone(), ResourceLoad { instance: None, ..load.clone() }])
            .filter(|load| load.name() == *name);
        let fullest = named.max_by(|one, other| one.busy_ratio.total_cmp(&other.busy_ratio));
        Some(
            fullest.unwrap_or_else(|| {
                ResourceLoad::new(ResourceKind::Held, ResourceId::Named(name.clone()), 0.0)
            }),
        )
    }
}

impl Released for FoundCeiling {
    type Current = ceiling_study::search::FoundCeiling;

    fn to_current(&self) -> ceiling_study::search::FoundCeiling {
        let rest = self.evaluations.iter().find_map(|one| one.rest_of_search.as_deref());
        let known =
            rest.and_then(|rest| rest.bottleneck.clone()).filter(|one| Some(one.name()) == self.station);
        ceiling_study::search::FoundCeiling {
            per_replicate: self.per_replicate.clone(),
            estimate: self.estimate,
            bottleneck: known.or_else(|| self.bottleneck()),
            is_need: self.is_need,
            ending: self.ending,
            holds_at: self.holds_at,
            breaks_at: self.breaks_at,
            is_censored: self.is_censored,
            event_count: self.event_count,
            evaluations: self.evaluations.to_current(),
            broke_first: self.broke_first.to_current(),
            too_many: self.too_many.to_current(),
            unmeasured: self.unmeasured.to_current(),
            ..rest.cloned().unwrap_or_else(ceiling_study::search::FoundCeiling::unknown)
        }
    }

    fn try_from_current(current: &ceiling_study::search::FoundCeiling) -> Result<FoundCeiling, TooNew> {
        let mut evaluations: Vec<Evaluation> = Released::try_from_current(&current.evaluations)?;
        if let Some(first) = evaluations.first_mut() {
            let rest = ceiling_study::search::FoundCeiling {
                evaluations: Vec::new(),
                too_many: None,
                ..current.clone()
            };
            first.rest_of_search = Some(Box::new(rest));
        }
        Ok(FoundCeiling {
            per_replicate: current.per_replicate.clone(),
            estimate: current.estimate,
            station: current.bottleneck_name(),
            is_need: current.is_need,
            ending: current.ending,
            holds_at: current.holds_at,
            breaks_at: current.breaks_at,
            is_censored: current.is_censored,
            event_count: current.event_count,
            evaluations,
            broke_first: Released::try_from_current(&current.broke_first)?,
            too_many: Released::try_from_current(&current.too_many)?,
            unmeasured: Released::try_from_current(&current.unmeasured)?,
        })
    }
}

released_enum! {
    #[derive(Clone, Debug)]
    FoundBeside = ceiling_study::search::FoundBeside, "this result" { Unmoved;; Again(Box<FoundCeiling>) }
}

released_struct! {
    #[derive(Clone, Debug)]
    Tried = ceiling_study::basis::Tried { parameter: Parameter; found: Vec<(Variation, Option<FoundBeside>)>; is_screened_out }
}

released_struct! {
    #[derive(Clone, Debug)]
    Sensitivity = ceiling_study::basis::Sensitivity { topology: usize; base: FoundCeiling, tried: Vec<Tried> }
}

#[derive(Clone, Debug)]
pub struct Evaluation {
    pub value: f64,
    pub agent_count: u32,
    pub runs: Vec<RunResult>,
    /// The private fields. Its runs are empty.
    rest: ceiling_study::search::Evaluation,
    /// In the first evaluation: the result of the search, for the fields that [`FoundCeiling`] lacks.
    rest_of_search: Option<Box<ceiling_study::search::FoundCeiling>>,
}

impl Evaluation {
    pub fn closes_s(&self, scenario: &Scenario) -> f64 {
        self.to_current().closes_s(&scenario.to_current())
    }
}

impl Released for Evaluation {
    type Current = ceiling_study::search::Evaluation;

    fn to_current(&self) -> ceiling_study::search::Evaluation {
        let mut current = self.rest.clone();
        current.value = self.value;
        current.agent_count = self.agent_count;
        current.runs.clone_from(&self.runs);
        current
    }

    fn try_from_current(current: &ceiling_study::search::Evaluation) -> Result<Evaluation, TooNew> {
        let mut rest = current.clone();
        Ok(Evaluation {
            value: rest.value,
            agent_count: rest.agent_count,
            runs: std::mem::take(&mut rest.runs),
            rest,
            rest_of_search: None,
        })
    }
}
