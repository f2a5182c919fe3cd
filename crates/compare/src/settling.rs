//! Spends a budget of events on what a comparison lacks or leaves undecided.
//!
//! The first runs of each missing common load come first. Then come the ceilings, and then the undecided cells, the cheapest
//! first. One check that fails decides the verdict, and ends the last two steps. Only counts of events steer these steps, so the
//! verdict is the same with any number of threads.

mod ceilings;
mod cells;
mod common_loads;
mod open_cell;
mod variant_pair;

use std::collections::BTreeMap;

use ceiling_core::kernel::SimDuration;
use ceiling_experiment::run::{Cell, Execution, ExperimentError, Study};
use ceiling_scenario::{Chosen, Horizon, Loaded, Scenario};
use ceiling_search::search::what_if::{Budget, Edit, Part, Variant};

use self::variant_pair::VariantPair;
use super::common_load::{StatedLoad, total_rate_hz};
use super::pair::{ResultPair, SavedResult};
use crate::{CellKey, Decision, Gate, PairedStudy, RecordedLength};

/// What a front end gives a comparison to simulate with.
pub struct Simulator<'a> {
    /// The clock and the receiver of progress.
    pub execution: Execution<'a>,
    /// The threads for the runs of a cell, or `None` if one run does not fit in memory.
    pub job_count: &'a dyn Fn(&Loaded, Cell) -> Option<usize>,
    /// Gets the purpose of the next runs.
    pub on_stage: &'a dyn Fn(Stage<'_>),
}

/// The purpose of the next runs.
#[derive(Clone, Copy, Debug)]
pub enum Stage<'a> {
    /// The first pairs of the named topology, at its common load.
    CommonLoad(&'a str, StatedLoad),
    /// A search for the baseline's ceiling of the named topology.
    BaseCeiling(&'a str),
    /// A search for its new ceiling.
    NewCeiling(&'a str),
    /// More pairs of an undecided cell of this study.
    MorePairs(&'a CellKey, &'a PairedStudy),
}

/// Why a comparison simulates nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// The front end gives no [`Simulator`].
    Forbidden,
    /// A result rests on measurements, or has not saved its scenario.
    NoScenario,
    /// A result is from this version, which is too old or newer than the program.
    OtherVersion(String),
    /// This build does not reproduce the stored runs.
    OtherBuild,
    /// A run at the common load is too large for the budget, or one scenario cannot have its agents.
    NoRun,
    /// One of these input files is gone or has changed.
    LostFiles(Vec<String>),
}

/// What a comparison has simulated.
#[derive(Clone, Copy, Debug, Default)]
pub struct Spent {
    /// The pairs of runs.
    pub pair_count: u32,
    /// The searches for a ceiling.
    pub search_count: u32,
    /// The events of the pairs and the searches.
    pub event_count: f64,
    /// The budget.
    pub event_count_max: f64,
}

/// Why the simulations end early.
#[derive(Debug)]
pub(super) enum Stop {
    Obstacle(Obstacle),
    Failed(ExperimentError),
}

impl From<Obstacle> for Stop {
    fn from(obstacle: Obstacle) -> Stop {
        Stop::Obstacle(obstacle)
    }
}

impl From<ExperimentError> for Stop {
    fn from(error: ExperimentError) -> Stop {
        Stop::Failed(error)
    }
}

/// The simulations for one pair of results.
pub(super) struct Settling<'a> {
    pair: &'a mut ResultPair,
    sides: [Side; 2],
    gate: &'a Gate,
    simulator: &'a Simulator<'a>,
    /// An upper bound on the checks that can fail.
    check_count: usize,
    has_failed: bool,
}

/// The scenario of one result, with an index of its stored runs.
struct Side {
    study: Study,
    /// The index of each combination, by its swept values.
    combinations: BTreeMap<Vec<String>, usize>,
    cells: BTreeMap<CellKey, StoredCell>,
}

struct StoredCell {
    event_count: f64,
    run_count: usize,
    /// The digest of the first replicate.
    digest: Option<u64>,
    length: Option<RecordedLength>,
}

impl StoredCell {
    fn events_per_run(&self) -> f64 {
        self.event_count / self.run_count as f64
    }

    /// The horizon at which the runs have ended, if `scenario` lets them settle.
    fn horizon(&self, scenario: &Scenario) -> Option<Horizon> {
        let own = self.length.filter(|_| scenario.horizon.chosen != Chosen::Nothing)?;
        let [warm_up, duration] = [own.warm_up_s, own.duration_s].map(SimDuration::from_s);
        Some(scenario.length().with_times(warm_up, duration))
    }
}

/// One topology of one combination.
struct Subject {
    loaded: Loaded,
    topology: usize,
}

impl<'a> Settling<'a> {
    pub(super) fn new(
        pair: &'a mut ResultPair,
        [base, new]: [Study; 2],
        gate: &'a Gate,
        simulator: &'a Simulator<'a>,
    ) -> Self {
        let sides = [Side::of(base, &pair.sides[0]), Side::of(new, &pair.sides[1])];
        let of_runs: f64 =
            sides.iter().flat_map(|side| side.cells.values()).map(|cell| cell.event_count).sum();
        let of_searches: u64 = pair.ceilings().iter().map(|saved| saved.event_count).sum();
        pair.spent.event_count_max = Budget::after(of_runs as u64 + of_searches).of(Part::Comparison);
        let stored_count: usize = pair.cells().iter().map(|cell| cell.changes.len()).sum();
        let check_count = stored_count + pair.subjects().len() * (1 + gate.metrics.len());
        let has_failed = pair.cells().iter().any(|cell| cell.decision(gate, check_count) == Decision::Fails);
        Settling { pair, sides, gate, simulator, check_count, has_failed }
    }

    pub(super) fn settle(mut self) -> Result<(), Stop> {
        let started = self.add_common_loads()?;
        if self.gate.has_default_metrics() {
            self.settle_ceilings()?;
        }
        self.settle_cells(started)
    }

    fn left_event_count(&self) -> f64 {
        self.pair.spent.event_count_max - self.pair.spent.event_count
    }

    /// A topology on both sides. Both get the baseline's seed, so that their runs are paired.
    fn subjects(&self, topology: &str, axes: &[String]) -> Option<[Subject; 2]> {
        Some([self.subject(0, topology, axes)?, self.subject(1, topology, axes)?])
    }

    fn subject(&self, side: usize, topology: &str, axes: &[String]) -> Option<Subject> {
        let Side { study, combinations, .. } = &self.sides[side];
        let combination = match study.loaded.combination_count() {
            1 => 0,
            count => *combinations.get(axes).filter(|_| combinations.len() == count)?,
        };
        let mut loaded = study.loaded.combination(combination);
        loaded.scenario.seed = self.sides[0].study.base().scenario.seed;
        let name = self.pair.ceilings()[side].selected.as_deref().unwrap_or(topology);
        let topology = loaded.scenario.topologies.iter().position(|one| one.name == name)?;
        Some(Subject { loaded: loaded.asked_of(topology).into_owned(), topology })
    }

    /// Both sides at a load. Returns `None` if a run does not fit in memory.
    fn variants(
        &self,
        subjects: &[Subject; 2],
        agent_counts: [u32; 2],
        rates_hz: Option<[f64; 2]>,
    ) -> Option<VariantPair<'a>> {
        let [base, new] = [0, 1]
            .map(|side| self.variant(&subjects[side], agent_counts[side], rates_hz.map(|all| all[side])));
        Some(VariantPair {
            sides: [base?, new?],
            stored_horizons: [None; 2],
            event_count_max: (self.pair.spent.event_count_max / 2.0) as u64,
        })
    }

    fn variant(&self, subject: &Subject, agent_count: u32, rate_hz: Option<f64>) -> Option<Variant<'a>> {
        let scenario = &subject.loaded.scenario;
        let cell = Cell { topology: subject.topology, agent_count };
        let variant = Variant::of_scenario(scenario.clone(), cell, &self.execution(subject, agent_count)?);
        Some(match total_rate_hz(scenario).zip(rate_hz) {
            Some((from_hz, to_hz)) => variant.edited(Edit::Rate { from_hz, to_hz }),
            None => variant,
        })
    }

    /// Returns `None` if a run with `agent_count` agents does not fit in memory.
    fn execution(&self, subject: &Subject, agent_count: u32) -> Option<Execution<'a>> {
        let job_count =
            (self.simulator.job_count)(&subject.loaded, Cell { topology: subject.topology, agent_count })?;
        Some(Execution { job_count, ..self.simulator.execution })
    }
}

impl Side {
    fn of(study: Study, saved: &SavedResult) -> Side {
        let mut cells = BTreeMap::new();
        if let Some(runs) = &saved.runs {
            let [events, digest] = ["events_count", "digest"].map(|name| runs.column(name));
            for cell in &runs.cells {
                let first = cell.runs.iter().find(|run| run.replicate == 0);
                let stored = StoredCell {
                    event_count: cell.runs.iter().filter_map(|run| run.figure(events?)).sum(),
                    run_count: cell.runs.len(),
                    digest: first.and_then(|run| u64::from_str_radix(run.fields.get(digest?)?, 16).ok()),
                    length: cell.length,
                };
                cells.insert(cell.key.clone(), stored);
            }
        }
        Side { study, combinations: saved.combinations().cloned().zip(0..).collect(), cells }
    }
}
