//! Looks for a load that meets all requirements, if both lighter and heavier loads fail.
//!
//! A throughput can peak and fall, a cache makes requests cheaper as they become frequent, and a larger team waits less. The
//! loads that hold may then lie between two steps of a search. This one closes in on the load that comes nearest to holding.

use ceiling_experiment::run::{Aim, Cell, ExperimentError};
use ceiling_scenario::Scenario;

use super::check::Written;
use super::found::FoundCeiling;
use super::goal::{Goal, is_floor};
use super::replicates::BRIEF_REPLICATES;
use super::variable::Range;
use crate::judge::{Judgement, LimitCheck, Sample, Standing, Support, judge};
use crate::search::what_if::{Budget, Part, Trial, settled_runs};

/// At most this many further loads are run.
const TRIAL_COUNT_MAX: usize = 8;

/// Loads within this factor of each other count as one.
const RESOLUTION_FACTOR: f64 = 1.06;

/// The search steps by this factor beyond the known loads.
const STEP_FACTOR: f64 = 2.0;

/// A heavier load is better than the lightest if its metric is nearer to the limit by this fraction of that limit.
const GAIN_MIN: f64 = 0.03;

/// A load, and what the judge says about it.
struct Tried {
    load: f64,
    agent_count: u32,
    /// The largest fraction by which a mean violates its limit.
    excess: f64,
    judgement: Judgement,
}

/// A search for the load that comes nearest to meeting all requirements.
pub(super) struct WindowSearch<'a> {
    written: Written<'a>,
    range: Range,
    /// In ascending order of load.
    tried: Vec<Tried>,
    /// The most events of further runs.
    budget: f64,
    /// The events of those runs so far.
    pub(super) event_count: u64,
}

impl<'a> WindowSearch<'a> {
    /// Starts from the loads within `range` that a search for `goal` has `found`.
    pub(super) fn after(found: &FoundCeiling, goal: &Goal<'_>, written: Written<'a>, range: Range) -> Self {
        let known = found.evaluations.iter().filter(|one| one.value <= range.max);
        let tried = known.filter_map(|one| {
            Some(Tried::new(one.value, one.agent_count, written.judgement_of_search(one, goal)?))
        });
        let budget = Budget::after(found.event_count).of(Part::Window);
        WindowSearch { written, range, tried: tried.collect(), budget, event_count: 0 }
    }

    /// A load in the range that meets all requirements, if the search finds any.
    pub(super) fn load_that_holds(&mut self) -> Result<Option<f64>, ExperimentError> {
        for _ in 0..TRIAL_COUNT_MAX {
            let next = match self.holding() {
                // A single run may hold by chance.
                Some(one) if one.judgement.checks.iter().all(|check| check.value.count < 2) => Some(one.load),
                Some(one) if one.judgement.support() == Support::Supported => None,
                _ => self.next_load(),
            };
            let Some(load) = next.filter(|_| (self.event_count as f64) < self.budget) else { break };
            if !self.run(load)? {
                break;
            }
        }
        Ok(self.holding().map(|one| one.load))
    }

    /// The most agents below `load` that do not hold, with the verdict on them.
    pub(super) fn too_few(&self, load: f64) -> Option<(u32, Judgement)> {
        let lighter = self
            .tried
            .iter()
            .rfind(|one| one.load < load && one.judgement.support() == Support::Unsupported)?;
        Some((lighter.agent_count, lighter.judgement.clone()))
    }

    /// The best among the loads whose means meet the requirements without a doubt.
    fn holding(&self) -> Option<&Tried> {
        let all = self.tried.iter().filter(|one| one.excess <= 0.0 && one.judgement.doubt.is_none());
        all.min_by(|one, other| one.excess.total_cmp(&other.excess))
    }

    fn best_index(&self) -> Option<usize> {
        (0..self.tried.len())
            .min_by(|one, other| self.tried[*one].excess.total_cmp(&self.tried[*other].excess))
    }

    /// The middle of the wider gap beside the best load. Returns `None` if more load does not help, or no gap is left.
    fn next_load(&self) -> Option<f64> {
        let index = self.best_index()?;
        let (lightest, best) = (&self.tried[0], &self.tried[index]);
        let is_short = |check: &LimitCheck| is_floor(&check.limit) && check.standing != Standing::Holds;
        let may_gain = self.tried.len() == 1 || best.judgement.checks.iter().any(is_short);
        if !may_gain && best.excess > lightest.excess - GAIN_MIN {
            return None;
        }
        let beside = |other: Option<&Tried>, factor: f64| {
            let load = other.map_or(factor * best.load, |other| (other.load * best.load).sqrt());
            let load = self.range.nearest(load);
            let distance = (load / best.load).max(best.load / load);
            let is_new = distance > RESOLUTION_FACTOR.sqrt() && self.tried.iter().all(|one| one.load != load);
            is_new.then_some((load, distance))
        };
        let lighter = beside(index.checked_sub(1).map(|index| &self.tried[index]), 1.0 / STEP_FACTOR);
        // A metric that has risen up to the end of the range has no peak just below it.
        let is_at_end = RESOLUTION_FACTOR * best.load >= self.range.max;
        let lighter = lighter.filter(|(_, distance)| !is_at_end || *distance >= STEP_FACTOR.sqrt());
        let sides = lighter.into_iter().chain(beside(self.tried.get(index + 1), STEP_FACTOR));
        sides.max_by(|one, other| one.1.total_cmp(&other.1)).map(|(load, _)| load)
    }

    /// Runs the scenario as written at `load`. Returns whether it allows that load.
    fn run(&mut self, load: f64) -> Result<bool, ExperimentError> {
        let Written { at, topology, question, execution } = self.written;
        let Some((scenario, agent_count)) = at(load) else { return Ok(false) };
        let scenario = &Scenario { ceiling: question.clone(), ..scenario };
        let last = settled_runs(
            scenario,
            Cell { topology, agent_count },
            BRIEF_REPLICATES,
            Aim::Verdict,
            execution,
        )?;
        self.event_count += last.event_count();
        let runs = &last.runs;
        let judgement = judge(Sample { scenario, topology, agent_count, runs, solo_throughput_hz: None });
        self.tried.retain(|one| one.load != load);
        let index = self.tried.partition_point(|one| one.load < load);
        self.tried.insert(index, Tried::new(load, agent_count, judgement));
        Ok(true)
    }
}

impl Tried {
    fn new(load: f64, agent_count: u32, judgement: Judgement) -> Tried {
        // Runs in which nothing completes have no checks.
        let excess = if judgement.checks.is_empty() { f64::MAX } else { Trial::excess_of_means(&judgement) };
        Tried { load, agent_count, excess, judgement }
    }
}
