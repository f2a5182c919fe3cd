//! The one input from which the verdict and the notes on a topology follow.

use std::sync::OnceLock;

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{CellResult, RunResult, judged_estimate};
use ceiling_numbers::RateUnit;
use ceiling_scenario::{Limit, Loaded, Scenario};
use ceiling_search::judge::{Basis, Bottleneck, Sample, is_of_cost};
use ceiling_search::search::what_if::Searched;
use ceiling_search::search::{Criterion, Evaluation, FoundCeiling, SupportedSizes};

use super::{Answer, Axis, Bounds, Grid, Load, Parts, Place, Saving, Target};

/// What a command has observed of one topology.
pub struct Observed<'a> {
    pub(crate) loaded: &'a Loaded,
    pub(crate) topology: usize,
    pub(super) question: Question<'a>,
    pub(crate) answer: Answer,
    /// The runs at the loads that the user has stated, in ascending order.
    pub(super) stated: Vec<Simulated<'a>>,
    pub(super) search: Option<Search<'a>>,
    /// The search for a rate that holds, if no agent count supports the fixed one.
    pub(super) over_rate: Option<Search<'a>>,
    /// What it saves by reuse, against another topology of the grid.
    pub(super) saving: Option<Saving>,
    /// The values of a sweep's axes.
    pub(super) combination: Option<String>,
    /// The runs of each stated load and each evaluation with their events, once they are needed.
    pub(super) with_events: OnceLock<Vec<Vec<RunResult>>>,
}

/// What the user has asked, which decides the load that the verdict names first.
pub(super) enum Question<'a> {
    /// Which of the listed agent counts are supported.
    Counts(Counts<'a>),
    /// Where the ceiling is.
    Ceiling {
        /// Whether a requirement limits the utilization of all resources.
        limits_all_resources: bool,
    },
    /// Whether one load is supported.
    Target(Box<Target<'a>>),
}

/// The judged agent counts of a topology, and the grid that has them.
pub(super) struct Counts<'a> {
    pub(super) grid: Grid<'a>,
    pub(super) sizes: SupportedSizes<'a>,
}

/// A search, and how its values become loads.
#[derive(Clone)]
pub(super) struct Search<'a> {
    pub(super) found: &'a FoundCeiling,
    pub(super) axis: Axis,
    /// Whether it sizes a key within a range (`--knob`).
    pub(super) is_of_setting: bool,
    load_per_value: f64,
}

/// The runs at one load.
#[derive(Clone, Debug)]
pub struct Simulated<'a> {
    /// The load.
    pub load: Load,
    /// The number of agents.
    pub agent_count: u32,
    /// The replicates.
    pub runs: &'a [RunResult],
    /// Whether the scenario ran as written, and not at the steady load of its peak.
    pub is_as_written: bool,
}

impl<'a> Observed<'a> {
    /// What the cells of a grid show of each topology.
    pub(super) fn of_grid(grid: Grid<'a>) -> Vec<Observed<'a>> {
        grid.topologies().into_iter().filter_map(|topology| Observed::of_counts(grid, topology)).collect()
    }

    /// What the cells of a grid show of one topology. Returns `None` if it has none.
    pub(crate) fn of_counts(grid: Grid<'a>, topology: usize) -> Option<Observed<'a>> {
        let scenario = &grid.loaded.scenario;
        if let Some(Parts { found: Some(found), basis, .. }) = grid.parts_of(topology)
            && scenario.agents.are_searched()
        {
            return Some(Observed::of_search((grid.loaded, topology), &Searched::Agents, found, basis));
        }
        let sizes = grid.sizes(topology);
        Some(Observed {
            loaded: grid.loaded,
            topology,
            answer: sizes.answer()?,
            stated: sizes.all.iter().map(|size| Simulated::of_cell(scenario, size.cell)).collect(),
            search: sizes.found.map(|found| Search::new(scenario, &Searched::Agents, found)),
            over_rate: grid
                .parts_of(topology)
                .and_then(|parts| Search::over_rate(grid.loaded, parts.over_rate.as_ref()?)),
            saving: Saving::of(grid, topology),
            combination: None,
            with_events: OnceLock::new(),
            question: Question::Counts(Counts { grid, sizes }),
        })
    }

    /// The answer in the unit that a search has. Where agents come as needed, the one cell of a grid stands for the load.
    pub(super) fn stated_answer(&self) -> Answer {
        let is_of_load = self.counts().is_some() && self.loaded.scenario.agents.are_as_needed();
        let Some(key) = Searched::key_of_rate(self.loaded).filter(|_| is_of_load) else {
            return self.answer.clone();
        };
        let answer = Answer { is_need: false, ..self.answer.clone().scaled(key.value) };
        let Some(Search { found, .. }) = &self.over_rate else { return answer };
        let Bounds { value, half_width, holds_at, breaks_at } = found.answer().ceiling;
        let breaks_at = breaks_at.into_iter().chain(answer.ceiling.breaks_at).reduce(f64::min);
        Answer {
            ceiling: Bounds { value, half_width, holds_at, breaks_at },
            capacity: found.capacity(),
            ..answer
        }
    }

    /// What a search for the ceiling has `found`.
    pub(crate) fn of_search(
        (loaded, topology): (&'a Loaded, usize),
        searched: &Searched,
        found: &'a FoundCeiling,
        basis: &'a Basis,
    ) -> Observed<'a> {
        let scenario = &loaded.scenario;
        let agent_count = scenario.agents.of_first_cell();
        let runs = basis.own_load.as_ref().map(|own| &own.runs[..]).filter(|runs| !runs.is_empty());
        let load = Load::of_count(scenario, agent_count);
        let covers_all = |limit: &Limit| {
            matches!(limit.figure(), Some(MetricKey::BusiestResource | MetricKey::HottestStation))
        };
        Observed {
            loaded,
            topology,
            question: Question::Ceiling {
                limits_all_resources: scenario.ceiling.limits.iter().any(covers_all),
            },
            answer: found.answer_on(basis),
            stated: Vec::from_iter(runs.map(|runs| Simulated {
                load,
                agent_count,
                runs,
                is_as_written: true,
            })),
            search: Some(Search::new(scenario, searched, found)),
            over_rate: None,
            saving: None,
            combination: None,
            with_events: OnceLock::new(),
        }
    }

    /// Adds the search for a rate that holds, if there was one.
    pub(super) fn with_lower_rate(self, found: Option<&'a FoundCeiling>) -> Observed<'a> {
        Observed { over_rate: found.and_then(|found| Search::over_rate(self.loaded, found)), ..self }
    }

    /// What a plan has measured at its `target`, and what its search has `found`.
    pub fn of_target(
        (loaded, topology): (&'a Loaded, usize),
        found: &'a FoundCeiling,
        target: Target<'a>,
    ) -> Observed<'a> {
        let axis = target.load.axis.clone();
        Observed {
            loaded,
            topology,
            answer: target.answer.clone(),
            stated: Vec::from_iter(target.simulated.clone()),
            search: Some(Search {
                found,
                axis,
                is_of_setting: false,
                load_per_value: target.load_per_searched,
            }),
            over_rate: None,
            saving: None,
            combination: None,
            with_events: OnceLock::new(),
            question: Question::Target(Box::new(target)),
        }
    }

    pub(super) fn scenario(&self) -> &'a Scenario {
        &self.loaded.scenario
    }

    pub(super) fn name(&self) -> &'a str {
        &self.scenario().topologies[self.topology].name
    }

    pub(super) fn counts(&self) -> Option<&Counts<'a>> {
        if let Question::Counts(counts) = &self.question { Some(counts) } else { None }
    }

    pub(super) fn found(&self) -> Option<&'a FoundCeiling> {
        Some(self.search.as_ref()?.found)
    }

    /// The resource that explains why the loads beyond the ceiling fail.
    pub(super) fn bottleneck_at_ceiling(&self) -> Option<Bottleneck> {
        let found = self.lower_ceiling().or(self.search.as_ref()).or(self.over_rate.as_ref())?.found;
        found.named_bottleneck().filter(|_| found.breaks_at.is_some())
    }

    /// The search over the rate, if it has found the ceiling that the answer states.
    pub(super) fn lower_ceiling(&self) -> Option<&Search<'a>> {
        self.over_rate.as_ref().filter(|search| search.found.estimate.is_some())
    }

    /// The search over the load that has found none to hold.
    pub(super) fn hopeless(&self) -> Option<Search<'a>> {
        let of_run =
            self.search_of_run().filter(|_| self.counts().is_some_and(|one| one.sizes.hopeless.is_some()));
        let search = self.over_rate.clone().or(self.search.clone()).or(of_run)?;
        search.found.supports_no_load().then_some(search)
    }

    pub(super) fn asks_for_ceiling(&self) -> bool {
        matches!(self.question, Question::Ceiling { .. })
    }

    /// Whether the verdict starts with the result of the search. With one agent count, or none that is supported, the
    /// verdict on that count comes first.
    pub(super) fn leads_with_search(&self) -> bool {
        match self.counts() {
            Some(Counts { sizes, .. }) => {
                self.search.is_some() && sizes.last().is_some() && sizes.all.len() > 1
            }
            None => self.asks_for_ceiling(),
        }
    }

    /// Whether an axis is the agent count or the rate of arrivals, and no other key.
    pub(super) fn is_load(&self, axis: &Axis) -> bool {
        let Axis::Key { key, .. } = axis else { return true };
        Searched::key_of_rate(self.loaded).is_some_and(|own| own.key == *key)
    }

    /// Whether each client waits for its answer.
    pub(super) fn is_closed(&self) -> bool {
        self.scenario().workload.is_closed()
    }

    /// The stated load that the answer is about, and its agents.
    pub(super) fn stated_load(&self) -> (Load, u32) {
        let agent_count = match &self.question {
            Question::Target(target) => {
                return (
                    target.load.clone().served_by(self.scenario(), target.agent_count),
                    target.agent_count,
                );
            }
            Question::Counts(counts) => {
                counts.sizes.reported().map(ceiling_search::search::SizeJudgement::agent_count)
            }
            Question::Ceiling { .. } => None,
        };
        let agent_count = agent_count.unwrap_or(self.scenario().agents.of_first_cell());
        (Load::of_count(self.scenario(), agent_count), agent_count)
    }

    /// Whether the `simulated` runs are those of a stated load, and not of a search.
    pub(super) fn is_stated(&self, simulated: &Simulated<'_>) -> bool {
        self.stated.iter().any(|one| std::ptr::eq(one.runs, simulated.runs))
    }

    /// The runs at the stated load that the answer is about.
    pub(super) fn at_stated_load(&self) -> Option<Simulated<'a>> {
        let (_, agent_count) = self.stated_load();
        self.stated.iter().find(|one| one.agent_count == agent_count).cloned()
    }

    /// The runs of the search that are nearest to its result.
    pub(super) fn at_ceiling(&self) -> Option<Simulated<'a>> {
        self.search.as_ref()?.at_ceiling(self.scenario())
    }

    /// The runs of all searches over the load, also of one without a result, the heaviest first.
    pub(super) fn lighter_loads(&self) -> Vec<Simulated<'a>> {
        let scenario = self.scenario();
        let unconfirmed = self.search_of_run();
        let searches =
            [self.over_rate.as_ref(), self.search.as_ref(), unconfirmed.as_ref()].into_iter().flatten();
        let of_load = searches.filter(|search| !search.is_of_setting);
        of_load
            .flat_map(|search| {
                search.found.evaluations.iter().rev().map(|one| search.simulated(scenario, one))
            })
            .collect()
    }

    /// The heaviest load that a search has simulated and supports.
    pub(super) fn heaviest_holding(&self) -> Option<Simulated<'a>> {
        let unconfirmed = self.search_of_run();
        let search = self.search.as_ref().or(unconfirmed.as_ref()).filter(|one| one.found.adds_load)?;
        let found = search.found;
        let holding = found.evaluations.iter().find(|one| Some(one.value) == found.holds_at)?;
        Some(search.simulated(self.scenario(), holding))
    }

    /// The search that has followed the cells of a run, also if it has no result.
    fn search_of_run(&self) -> Option<Search<'a>> {
        let found = self.counts()?.grid.parts_of(self.topology)?.found.as_ref()?;
        Some(Search::new(self.scenario(), &Searched::Agents, found))
    }

    /// The runs whose numbers the notes state: those that the question is about, or else the others.
    pub(super) fn focus(&self) -> Option<Simulated<'a>> {
        match self.asks_for_ceiling() {
            true => self.at_ceiling().or_else(|| self.at_stated_load()),
            false => self.at_stated_load().or_else(|| self.at_ceiling()),
        }
    }

    /// The runs at the stated loads, and those at the ceiling if the question is about that.
    pub(super) fn asked(&self) -> Vec<Simulated<'a>> {
        self.stated.iter().cloned().chain(self.at_ceiling().filter(|_| self.asks_for_ceiling())).collect()
    }

    /// The runs of an evaluation of the search.
    pub(super) fn simulated(&self, evaluation: &'a Evaluation) -> Option<Simulated<'a>> {
        Some(self.search.as_ref()?.simulated(self.scenario(), evaluation))
    }

    /// The `simulated` runs with their events.
    pub(super) fn as_written(&'a self, simulated: Simulated<'a>) -> Simulated<'a> {
        Simulated { runs: self.runs_as_written(simulated.runs), ..simulated }
    }

    /// Like [`Observed::as_written`], for any of its `runs`.
    pub(super) fn runs_as_written(&'a self, runs: &'a [RunResult]) -> &'a [RunResult] {
        let searches = || self.search.iter().chain(&self.over_rate);
        let searched = || searches().flat_map(|search| &search.found.evaluations).map(|one| &one.runs[..]);
        let all = || {
            self.stated
                .iter()
                .map(|one| one.runs)
                .chain(searched())
                .chain([&self.answer.basis.light_runs[..]])
        };
        let copies = self
            .with_events
            .get_or_init(|| all().map(|runs| runs.iter().map(RunResult::as_written).collect()).collect());
        all().zip(copies).find(|(own, _)| std::ptr::eq(*own, runs)).map_or(runs, |(_, copy)| copy)
    }

    /// Sets the runs of a light load.
    pub(crate) fn set_light_runs(&mut self, runs: Vec<RunResult>) {
        self.answer.basis.light_runs = runs;
        self.with_events.take();
    }

    /// The `simulated` runs, as the judge takes them.
    pub(super) fn sample(&self, simulated: &Simulated<'a>) -> Sample<'a> {
        let Simulated { agent_count, runs, .. } = *simulated;
        Sample {
            scenario: self.scenario(),
            topology: self.topology,
            agent_count,
            runs,
            solo_throughput_hz: None,
        }
    }

    /// An agent count as a load.
    pub(super) fn count(&self, agent_count: impl Into<f64>) -> Load {
        Axis::of_count(self.scenario()).at(agent_count)
    }

    /// The place of a fact at this `load`.
    pub(super) fn place(&self, load: Load) -> Place {
        Place { load: Some(load), combination: self.combination.clone() }
    }
}

impl<'a> Search<'a> {
    fn new(scenario: &Scenario, searched: &Searched, found: &'a FoundCeiling) -> Search<'a> {
        let is_of_setting = matches!(searched, Searched::Need(..));
        Search { found, axis: Axis::of_search(scenario, searched), is_of_setting, load_per_value: 1.0 }
    }

    /// A search below the stated rate. Returns `None` if its result is in doubt, or does not lie below that rate.
    fn over_rate(loaded: &Loaded, found: &'a FoundCeiling) -> Option<Search<'a>> {
        let key = Searched::key_of_rate(loaded)?;
        let value = found.estimate.map(|estimate| estimate.mean).or(found.holds_at).or(found.breaks_at)?;
        let is_confirmed = found.violation().is_none() || found.supports_no_load();
        let is_firm = is_confirmed && found.check()?.judgement.doubt.is_none();
        if !is_firm || value >= key.value {
            return None;
        }
        let stated = Load::of_count(&loaded.scenario, loaded.scenario.agents.of_last_cell());
        let (axis, load_per_value) = match key.is_total_rate() {
            _ if !key.streams.is_empty() => (Axis::Factor(key.streams), 1.0),
            // The verdict names the stated rate first, so the lower one takes its unit.
            true if stated.axis == Axis::Rate => {
                let unit = RateUnit::for_throughputs([stated.value].into_iter());
                (Axis::Requests { unit: unit.symbol().to_owned() }, stated.value * unit.seconds() / key.value)
            }
            true => (Axis::Requests { unit: key.unit }, 1.0),
            false => (Axis::Key { key: key.key, unit: key.unit }, 1.0),
        };
        Some(Search { found, axis, is_of_setting: false, load_per_value })
    }

    /// The runs that are nearest to its result.
    pub(super) fn at_ceiling(&self, scenario: &Scenario) -> Option<Simulated<'a>> {
        let found = self.found;
        let holds_at = found.holds_at.filter(|_| found.estimate.is_none());
        let holding = found.evaluations.iter().find(|one| Some(one.value) == holds_at);
        Some(self.simulated(scenario, holding.or_else(|| found.nearest_evaluation())?))
    }

    /// Like [`Search::at_ceiling`], but never with fewer agents than are needed, nor beyond a ceiling that a budget has set.
    pub(super) fn within_ceiling(&self, scenario: &Scenario) -> Option<Simulated<'a>> {
        let found = self.found;
        let is_by_budget = matches!(&found.broke_first, Some(Criterion::Limit(limit)) if is_of_cost(limit));
        let ceiling = found.estimate.filter(|_| is_by_budget && found.adds_load);
        let within =
            ceiling.and_then(|ceiling| found.evaluations.iter().rfind(|one| one.value <= ceiling.mean));
        let need = found.estimate.filter(|_| found.is_need);
        let enough = need.and_then(|need| found.evaluations.iter().find(|one| one.value >= need.mean));
        within.or(enough).map(|one| self.simulated(scenario, one)).or_else(|| self.at_ceiling(scenario))
    }

    pub(super) fn simulated(&self, scenario: &Scenario, evaluation: &'a Evaluation) -> Simulated<'a> {
        Simulated {
            load: self.load(evaluation.value).served_by(scenario, evaluation.agent_count),
            agent_count: evaluation.agent_count,
            runs: &evaluation.runs,
            is_as_written: !self.found.is_stand_in,
        }
    }

    /// Its result in the unit of its axis, if it has an estimate.
    pub(super) fn estimate(&self) -> Option<Estimate> {
        let Estimate { mean, half_width, count } = self.found.estimate?;
        let factor = self.load_per_value;
        Some(Estimate { mean: factor * mean, half_width: half_width.map(|half| factor * half), count })
    }

    /// The load at a value of the searched variable.
    pub(super) fn load(&self, value: f64) -> Load {
        self.axis.at(self.load_per_value * value)
    }
}

impl<'a> Simulated<'a> {
    fn of_cell(scenario: &Scenario, cell: &'a CellResult) -> Simulated<'a> {
        let agent_count = cell.cell.agent_count;
        Simulated {
            load: Load::of_count(scenario, agent_count),
            agent_count,
            runs: &cell.runs,
            is_as_written: true,
        }
    }

    pub(super) fn estimate(&self, metric: MetricKey) -> Option<Estimate> {
        judged_estimate(self.runs, metric)
    }

    /// The mean of a metric, or 0 if the runs lack it.
    pub(super) fn mean(&self, metric: MetricKey) -> f64 {
        self.estimate(metric).map_or(0.0, |estimate| estimate.mean)
    }
}
