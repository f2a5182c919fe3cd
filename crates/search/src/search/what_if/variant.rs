//! A scenario with other settings or another load.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use ceiling_experiment::run::original::{Original, Text};
use ceiling_experiment::run::{Cell, Execution, Study};
use ceiling_model::swarm::CallWork;
use ceiling_model::workload::{ArrivalPlan, Bursts, OpenRate};
use ceiling_scenario::{Loaded, LoadedSweep, Scenario};

use super::known_runs::KnownRuns;
use super::searched::Searched;
use crate::judge::Flags;

/// One topology of a scenario at one agent count, with any changes. Its scenario has the limits of that topology.
///
/// Deriving a variant is cheap. Its scenario is loaded once, when it is first needed. Only then does an invalid setting
/// show, as a missing scenario or a missing result.
#[derive(Clone)]
pub struct Variant<'a> {
    source: Source<'a>,
    pub(super) changes: Changes,
    pub(super) cell: Cell,
    /// The original with the settings of `changes`.
    loaded: Arc<OnceLock<Option<Loaded>>>,
    /// The runs of all variants of the same original.
    pub(super) known: Arc<KnownRuns>,
    pub(super) execution: Execution<'a>,
}

/// What a variant differs from.
#[derive(Clone)]
enum Source<'a> {
    /// A combination, and its form for the variant's topology.
    File(Original<'a>, Arc<Cow<'a, Loaded>>),
    /// A scenario without its text, which takes edits but no settings.
    Scenario(Arc<Scenario>),
}

/// How a variant's scenario differs from the original.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Changes {
    text: Text,
    /// Overrides in the syntax of `--set`. A later one replaces an earlier one.
    settings: Vec<String>,
    /// These follow all settings, in their order.
    edits: Vec<Edit>,
}

/// A change that no override can state.
#[derive(Clone, Debug, PartialEq)]
pub enum Edit {
    /// The measured CPU times at the lower (0) or upper (1) end of their range.
    MeasuredEnd(usize),
    /// The work that follows each model call, by topology. An override of a preset's time would make it that of a result.
    WorkPerCall(Vec<CallWork>),
    /// The steady load that a search simulates.
    AsSearched,
    /// Runs that are long enough to judge.
    LongEnough,
    /// The lasting load, without the faults that pass.
    BeforeStall,
    /// Another total rate of open arrivals, bursts or streams. Other arrivals have none, so their variant is invalid.
    Rate {
        /// The scenario's own rate.
        from_hz: f64,
        /// The new one.
        to_hz: f64,
    },
    /// The units of each resource, in the order of the scenario.
    Units(Vec<u32>),
}

impl<'a> Variant<'a> {
    /// The unchanged variant of a topology of `loaded`, a combination of `study`, at its first agent count. Every what-if
    /// question derives its variants from this one.
    pub fn new(study: &'a Study, loaded: &'a Loaded, topology: usize, execution: &Execution<'a>) -> Self {
        let cell = Cell { topology, agent_count: loaded.scenario.agents.of_first_cell() };
        Variant::of(study.original(loaded), cell, execution)
    }

    pub(crate) fn of(original: Original<'a>, cell: Cell, execution: &Execution<'a>) -> Self {
        Variant::unchanged(Source::of(original, cell.topology), cell, execution)
    }

    /// The unchanged variant of a scenario that has no text. Any setting makes it invalid.
    pub fn of_scenario(scenario: Scenario, cell: Cell, execution: &Execution<'a>) -> Self {
        Variant::unchanged(Source::Scenario(Arc::new(scenario)), cell, execution)
    }

    fn unchanged(source: Source<'a>, cell: Cell, execution: &Execution<'a>) -> Self {
        let changes = Changes { text: Text::AsWritten, settings: Vec::new(), edits: Vec::new() };
        Variant {
            source,
            changes,
            cell,
            loaded: Arc::default(),
            known: Arc::default(),
            execution: *execution,
        }
    }

    /// Adds overrides in the syntax of `--set`.
    #[must_use]
    pub fn with(&self, settings: impl IntoIterator<Item = impl Into<String>>) -> Self {
        let mut varied = self.clone();
        varied.changes.settings.extend(settings.into_iter().map(Into::into));
        if varied.changes != self.changes {
            varied.loaded = Arc::default();
        }
        varied
    }

    /// Applies all settings to another form of the text.
    #[must_use]
    pub fn in_text(&self, text: Text) -> Self {
        let changes = Changes { text, ..self.changes.clone() };
        Variant { changes, loaded: Arc::default(), ..self.clone() }
    }

    /// Adds an edit.
    #[must_use]
    pub fn edited(&self, edit: Edit) -> Self {
        let mut varied = self.clone();
        varied.changes.edits.push(edit);
        varied
    }

    /// Chooses another topology and agent count.
    #[must_use]
    pub fn in_cell(&self, cell: Cell) -> Self {
        match self.source {
            Source::File(original, _)
                if cell.topology != self.cell.topology && !original.loaded.own_limits.is_empty() =>
            {
                Variant {
                    cell,
                    source: Source::of(original, cell.topology),
                    loaded: Arc::default(),
                    ..self.clone()
                }
            }
            _ => Variant { cell, ..self.clone() },
        }
    }

    /// Chooses another agent count.
    #[must_use]
    pub fn with_agents(&self, agent_count: u32) -> Self {
        self.in_cell(Cell { agent_count, ..self.cell })
    }

    /// Applies the flags of a change, as a command does.
    #[must_use]
    pub fn with_flags(&self, flags: &Flags) -> Self {
        self.with(flags.overrides()).with_agents(flags.agent_count.unwrap_or(self.cell.agent_count))
    }

    /// Multiplies the rate of open arrivals. Returns `None` if no key sets it.
    pub fn with_rate_times(&self, factor: f64) -> Option<Self> {
        let key = Searched::key_of_rate(self.loaded()?)?;
        let value = ceiling_numbers::rounded(factor * key.value, 6);
        let varied = self.with(key.settings(if key.is_whole { value.ceil() } else { value }));
        Some(varied.with_agents(key.agent_count(value).unwrap_or(self.cell.agent_count)))
    }

    /// Multiplies the load: the agent count if the load grows with that, and otherwise the rate.
    pub fn with_load_times(&self, factor: f64) -> Option<Self> {
        let scenario = &self.loaded()?.scenario;
        if !scenario.grows_with_agents() || scenario.has_streams() {
            return self.with_rate_times(factor);
        }
        let count = (factor * f64::from(self.cell.agent_count)).round() as u32;
        Some(self.with_agents(count.max(scenario.agent_count_min())))
    }

    /// Its overrides, in the syntax of `--set`.
    pub fn settings(&self) -> &[String] {
        &self.changes.settings
    }

    /// The topology and the agent count.
    pub fn cell(&self) -> Cell {
        self.cell
    }

    /// The means with which the variant runs.
    pub fn execution(&self) -> &Execution<'a> {
        &self.execution
    }

    /// The combination from which the variant derives, without any of its changes.
    ///
    /// # Panics
    /// Panics if the variant is [of a scenario without text](Variant::of_scenario).
    pub fn original(&self) -> &Loaded {
        self.file().1
    }

    /// The file with all its combinations, which knows the defaults and the stated keys.
    ///
    /// # Panics
    /// Panics if the variant is [of a scenario without text](Variant::of_scenario).
    pub fn sweep(&self) -> &'a LoadedSweep {
        self.file().0.sweep
    }

    fn file(&self) -> (Original<'a>, &Loaded) {
        let Source::File(original, asked) = &self.source else { panic!("the variant has no scenario file") };
        (*original, asked)
    }

    /// The file with the settings, but without the edits. Returns `None` if it is invalid, or there is no text.
    pub fn loaded(&self) -> Option<&Loaded> {
        let Source::File(original, asked) = &self.source else { return None };
        let Changes { text, settings, .. } = &self.changes;
        if settings.is_empty() {
            return Some(asked);
        }
        let load = || Some(original.with(*text, settings)?.asked_of(self.cell.topology).into_owned());
        self.loaded.get_or_init(load).as_ref()
    }

    /// The scenario with all changes. Returns `None` if it is invalid.
    pub fn scenario(&self) -> Option<Scenario> {
        let scenario = match &self.source {
            Source::Scenario(scenario) if self.changes.settings.is_empty() => scenario,
            _ => &self.loaded()?.scenario,
        };
        self.changes.edits.iter().try_fold(scenario.clone(), |scenario, edit| edit.applied(scenario))
    }

    /// Like [`Variant::scenario`], but also returns `None` if the scenario cannot have the variant's agents.
    pub fn runnable(&self) -> Option<Scenario> {
        let agent_count = self.cell.agent_count;
        self.scenario().filter(|scenario| agent_count > 0 && scenario.can_hold(agent_count))
    }
}

impl<'a> Source<'a> {
    fn of(original: Original<'a>, topology: usize) -> Self {
        Source::File(original, Arc::new(original.loaded.asked_of(topology)))
    }
}

impl Edit {
    fn applied(&self, mut scenario: Scenario) -> Option<Scenario> {
        match self {
            Edit::MeasuredEnd(end) => scenario = scenario.measured().at_end(*end),
            Edit::WorkPerCall(original) => {
                let cpu_times = scenario.topologies.iter_mut().flat_map(|topology| &mut topology.cpu);
                for (cpu, work) in cpu_times.zip(original) {
                    cpu.results.per_call = *work;
                }
            }
            Edit::AsSearched => scenario = scenario.steady().as_searched(&scenario.ceiling).into_owned(),
            Edit::LongEnough => scenario = scenario.length().long_enough().into_owned(),
            Edit::BeforeStall => scenario = scenario.steady().before_stall(),
            Edit::Rate { from_hz, to_hz } => match &mut scenario.workload.arrivals {
                ArrivalPlan::Open { rate: OpenRate::Total(hz), .. } => *hz *= to_hz / from_hz,
                ArrivalPlan::Bursts(Bursts { every: Some(every), .. }) => {
                    *every = every.scaled(from_hz / to_hz);
                }
                ArrivalPlan::Streams { .. } => scenario.workload.scale_streams(to_hz / from_hz)?,
                _ => return None,
            },
            Edit::Units(counts) => {
                for (resource, count) in scenario.workload.held.resources.iter_mut().zip(counts) {
                    resource.units = *count;
                }
            }
        }
        Some(scenario)
    }
}
