//! Finds the least sizes of one topology at one load.
//!
//! A run with ample sizes measures each demand. The utilization law turns those into a guess, which further runs correct.

use ceiling_study::analysis::utilization::CONGESTED_RATIO;
use ceiling_study::judge::Judgement;
use ceiling_study::run::ExperimentError;
use ceiling_study::search::what_if::{Budget, Effort, Part, Size, Variant, VariantRuns};

use super::cores::Cores;
use super::dimension::{AGENTS, Dimension, Kind};
use super::search::Search;
use crate::point::Point;
use crate::runner::{Pace, Proposal};
use crate::survey::Survey;

/// The sizes are raised at most this often until they are ample.
const ROUND_COUNT_MAX: usize = 14;

/// A size is ample up to this fraction of the utilization that is allowed.
const AMPLE_RATIO_MAX: f64 = 0.75;

/// The demand of closed-loop clients falls by up to this fraction while they wait for a resource within its requirement.
const SLOWED_RATIO_MAX: f64 = 0.1;

/// The demand of one run is within this many standard errors of a Poisson count.
const ERROR_COUNT: f64 = 4.0;

/// How sure the sizes must be.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Care {
    /// The utilization law may decide, or else a few runs.
    Rough,
    /// Runs with the sizes meet all requirements, also within their margin of error.
    Confirmed,
}

/// How the sizing at one load ends.
pub(super) enum Outcome {
    Sized(Box<Found>),
    /// The runs with ample sizes do not meet the requirements.
    Unmet(Box<Judgement>),
    /// The runs would take too long.
    TooLarge,
    /// The scenario does not allow the load or the sizes.
    Invalid,
}

/// The least sizes.
pub(super) struct Found {
    pub(super) values: Vec<(Dimension, f64)>,
    pub(super) cores: Cores,
    /// The runs with these sizes or, if they are rough, with ample ones.
    pub(super) point: Point,
    /// Whether the budget has sufficed to try all smaller sizes.
    pub(super) is_least: bool,
}

/// What is known about the demands of one topology.
#[derive(Clone)]
pub(super) struct Sizer<'a> {
    survey: &'a Survey<'a>,
    pub(super) original: Variant<'a>,
    /// The load of the next runs, to which the demands refer.
    pub(super) load: f64,
    pub(super) dimensions: Vec<Dimension>,
    pace: Pace,
}

/// The overrides that set `values`.
pub(super) fn settings<'d>(values: impl Iterator<Item = (&'d Dimension, f64)>) -> Vec<String> {
    let changed = values.filter(|(dimension, value)| dimension.written != Some(*value));
    changed.map(|(dimension, value)| format!("{}={value}", dimension.key)).collect()
}

impl<'a> Sizer<'a> {
    pub(super) fn new(survey: &'a Survey<'a>, topology: usize) -> Self {
        let runner = survey.runner;
        Sizer {
            survey,
            original: runner.study.variant(runner.study.base(), topology, runner.execution()),
            load: survey.target,
            dimensions: Vec::new(),
            pace: Pace { capacity_hz: f64::INFINITY, ..survey.pace },
        }
    }

    pub(super) fn size(&mut self, load: f64, care: Care) -> Result<Outcome, ExperimentError> {
        let ample = match self.learn_at(load)? {
            Ok(point) => point,
            Err(outcome) => return Ok(outcome),
        };
        let sizes = self.sizes(&ample);
        if care == Care::Rough
            && ample.model.ceiling.is_of_busy_shares()
            && ample.judgement.holds_in_simulation()
        {
            let guesses: Vec<f64> = sizes.iter().map(|size| size.guess).collect();
            return Ok(self.found(&guesses, ample, true));
        }
        Search::new(self, sizes, care).map_or(Ok(Outcome::TooLarge), Search::outcome)
    }

    /// Measures the demands at `load`, and returns the run with ample sizes.
    pub(super) fn learn_at(&mut self, load: f64) -> Result<Result<Point, Outcome>, ExperimentError> {
        let factor = load / std::mem::replace(&mut self.load, load);
        self.dimensions.iter_mut().for_each(|dimension| dimension.demand *= factor);
        for _ in 0..ROUND_COUNT_MAX {
            let values: Vec<f64> = self.dimensions.iter().map(Dimension::ample).collect();
            let variant = self.variant(&values);
            let Some(loaded) = variant.loaded() else { return Ok(Err(Outcome::Invalid)) };
            let Some((effort, expected_count)) = self.effort(self.load) else {
                return Ok(Err(Outcome::TooLarge));
            };
            let Some(done) = variant.run(&effort)? else { return Ok(Err(Outcome::Invalid)) };
            let event_factor = (done.event_count() as f64 / expected_count).max(0.1);
            let point = self.point(done);
            if point.is_over_budget() {
                return Ok(Err(Outcome::TooLarge));
            }
            if self.update(Dimension::all(loaded, &point, self.are_agents_free()), &point) {
                self.pace.events_per_request *= event_factor;
                return Ok(Ok(point));
            }
        }
        Ok(Err(Outcome::TooLarge))
    }

    /// Takes the demands from the run of `point`. Returns whether larger sizes would show the same.
    fn update(&mut self, mut seen: Vec<Dimension>, point: &Point) -> bool {
        let has_deadlock = point.runs[0].summary.figures.deadlock().is_some();
        if has_deadlock && seen.is_empty() {
            return self.lift_deadlock(point);
        }
        // Work holds agents and pools while it waits for a lock, so these would seem too small at any size.
        let sized_ratio = |is_pool| {
            let own = seen.iter().filter(|one| (one.kind == Kind::Pool) == is_pool);
            own.map(|one| one.written.map_or(1.0, |size| one.demand / size / one.level)).fold(0.0, f64::max)
        };
        let is_blocked = point.resources.iter().filter(|one| one.busy_ratio >= CONGESTED_RATIO).count()
            > seen
                .iter()
                .filter(|one| one.written.is_some_and(|size| one.demand / size >= CONGESTED_RATIO))
                .count();
        let is_ample =
            sized_ratio(false) <= AMPLE_RATIO_MAX && (is_blocked || sized_ratio(true) <= AMPLE_RATIO_MAX);
        // The largest demand on a key comes last.
        seen.sort_by(|one, other| one.demand.total_cmp(&other.demand));
        for new in seen {
            match self.dimensions.iter_mut().find(|known| known.key == new.key) {
                Some(known) => *known = Dimension { written: known.written, ..new },
                None => self.dimensions.push(new),
            }
        }
        self.dimensions.sort_by(|one, other| one.key.cmp(&other.key));
        is_ample
    }

    /// A run that deadlocks has no utilizations, so all pools grow. Returns whether that is of no use.
    fn lift_deadlock(&mut self, point: &Point) -> bool {
        if self.are_agents_free() && self.dimensions.iter().all(|known| known.key != AGENTS) {
            let written = Some(point.cell.agent_count.into());
            self.dimensions.push(Dimension {
                key: AGENTS.to_owned(),
                kind: Kind::Pool,
                written,
                demand: 0.0,
                level: 1.0,
            });
        }
        let in_progress_count = point.runs[0].summary.counts.in_progress as f64;
        let mut is_useless = true;
        for pool in
            self.dimensions.iter_mut().filter(|one| one.kind == Kind::Pool && one.demand < in_progress_count)
        {
            pool.demand = pool.ample();
            is_useless = false;
        }
        is_useless
    }

    /// The values to try after the `ample` run.
    fn sizes(&self, ample: &Point) -> Vec<Size> {
        let error_ratio = ERROR_COUNT / (ample.runs[0].summary.counts.completed as f64).sqrt();
        let values: Vec<f64> = self.dimensions.iter().map(Dimension::ample).collect();
        let core_count = self.cores(&values).total();
        let size = |(index, dimension): (usize, &Dimension)| {
            if dimension.kind == Kind::Quota {
                let least = dimension.quotas()[0];
                return Size { least, guess: least, ample: dimension.ample().max(least), price: 0.0 };
            }
            let mut larger = values.clone();
            larger[index] += 1.0;
            let price =
                if dimension.kind == Kind::Cores { self.cores(&larger).total() - core_count } else { 0.0 };
            dimension.size(price, self.lasting_ratio(dimension) - error_ratio)
        };
        self.dimensions.iter().enumerate().map(size).collect()
    }

    /// The fraction of a demand that is sure to remain with smaller sizes.
    fn lasting_ratio(&self, dimension: &Dimension) -> f64 {
        let runner = self.survey.runner;
        // Fewer agents poll less, and fewer partitions are loaded more evenly.
        let is_proportional =
            dimension.key.ends_with("cores") && !(self.are_agents_free() && self.are_idle_agents_heard());
        match runner.is_closed() {
            _ if !is_proportional || dimension.level >= 1.0 || !runner.scenario().faults.is_empty() => 0.0,
            true => 1.0 - SLOWED_RATIO_MAX / dimension.needed().sqrt(),
            false => 1.0,
        }
    }

    pub(super) fn found(&self, values: &[f64], point: Point, is_least: bool) -> Outcome {
        let cores = self.cores(values);
        let values = self.dimensions.iter().cloned().zip(values.iter().copied()).collect();
        Outcome::Sized(Box::new(Found { values, cores, point, is_least }))
    }

    fn cores(&self, values: &[f64]) -> Cores {
        let variant = self.variant(values);
        variant.loaded().map(|loaded| Cores::of(loaded, variant.cell())).unwrap_or_default()
    }

    pub(super) fn variant(&self, values: &[f64]) -> Variant<'a> {
        let settings = settings(self.dimensions.iter().zip(values.iter().copied()));
        self.survey.runner.at_load(&self.original.with(settings), self.load)
    }

    /// One run at `load`, with its expected events. Returns `None` if those are too many.
    pub(super) fn effort(&self, load: f64) -> Option<(Effort, f64)> {
        let mut model = self.survey.runner.scenario().clone();
        let expected_count = self.survey.runner.resize(&mut model, &Proposal::default(), load, self.pace);
        let event_count_max = Budget::INITIAL.of(Part::SizeRun);
        let effort = Effort {
            horizon: Some(model.horizon),
            event_count_max: event_count_max as u64,
            ..Effort::of_count(1)
        };
        (expected_count <= event_count_max).then_some((effort, expected_count))
    }

    pub(super) fn point(&self, VariantRuns { scenario, cell, runs }: VariantRuns) -> Point {
        Point::of(self.load, scenario, cell, runs)
    }

    fn are_idle_agents_heard(&self) -> bool {
        let topology = &self.survey.runner.scenario().topologies[self.original.cell().topology];
        topology.coordination.is_asked_by_idle_agents()
            || topology.failover.has_heartbeats
            || !topology.learning.description().is_baseline
    }

    /// Whether the agents serve the load, instead of being it.
    fn are_agents_free(&self) -> bool {
        self.survey.runner.axis.key.is_some()
    }
}
