//! Tries changes at a load that fails, with the runs that `ceiling run` would make after their flags.

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::run::{CellResult, ExperimentError, RunResult};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Chosen, Limit, Loaded, Scenario, Settings};
use ceiling_search::judge::{Fix, FixOutcome, Flags, Raise, allowed_utilization};
use ceiling_search::search::Purpose;
use ceiling_search::search::what_if::{
    Budget, Effort, JudgedRuns, Part, SearchEffort, Searched, Trial, Variant,
};

use super::light;
use super::limits::{Limits, Raised};
use super::resized::{Resized, flags_of};
use crate::answer::why::focus::Focus;
use crate::answer::why::levers::Lever;
use crate::answer::{Demand, Grid, Observed, Why};

/// No request takes fewer events.
const EVENTS_PER_REQUEST_MIN: f64 = 3.0;

/// Fewer workers keep the limit that they have flooded at this utilization.
const KEPT_BUSY_RATIO: f64 = 0.97;

/// A peak of the throughput is sought up to this multiple of the agents, where the collapse after one that matters shows.
const PEAK_REACH_FACTOR: u32 = 4;

/// That search needs only the peak, and not the ceiling below it.
const PEAK_PRECISION: f64 = 0.2;

/// A scenario at one load that does not hold.
pub(in crate::basis) struct FailingLoad<'a> {
    /// The scenario at that load, with the overrides of `length`.
    pub(in crate::basis) variant: Variant<'a>,
    /// Its runs.
    pub(in crate::basis) unchanged: JudgedRuns,
    /// The overrides that every change needs for a yes, if the written runs are too short to judge.
    length: Settings,
    effort: Effort,
    light_runs: Vec<RunResult>,
}

impl<'a> FailingLoad<'a> {
    /// Runs `written`. Returns `None` if it is invalid, or too large to simulate.
    pub(in crate::basis) fn of(written: &Variant<'a>) -> Result<Option<Self>, ExperimentError> {
        let Some(loaded) = written.loaded() else { return Ok(None) };
        let length = long_enough(&loaded.scenario, written.cell().agent_count);
        let variant = written.with(&length);
        let [wanted_count, most_count] = [Part::Fix, Part::SizeRun].map(|part| Budget::INITIAL.of(part));
        let timing = |events_per_request: f64| {
            let timing = variant.timing(wanted_count / events_per_request)?;
            (timing.task_count * events_per_request <= most_count).then_some(timing)
        };
        if timing(EVENTS_PER_REQUEST_MIN).is_none() {
            return Ok(None);
        }

        let first = Effort { is_cached: false, ..Effort::of_replicates(0..1) };
        let light_runs =
            light::runs(&variant, &Effort { event_count_max: wanted_count as u64, ..first.clone() })?;
        let Some(timing) = timing(light::events_per_request(&light_runs)) else { return Ok(None) };
        let replicates = 0..loaded.scenario.replicate_count;
        let effort =
            Effort { replicates, horizon: timing.horizon, event_count_max: most_count as u64, ..first };
        let unchanged = variant.run_as_written(&effort)?;
        Ok(unchanged.map(|unchanged| FailingLoad { variant, unchanged, length, effort, light_runs }))
    }

    /// The first cure of the cause that makes the `load` hold, or else the least limits that do.
    pub(super) fn fix(&self, load: f64, raises_limits: bool) -> Result<Option<Fix>, ExperimentError> {
        if self.holds(&self.variant)? {
            return Ok(None);
        }
        for flags in self.cures() {
            if self.holds(&self.variant.with_flags(&flags))? {
                return self.confirmed(flags, Vec::new(), load);
            }
        }
        match raises_limits.then(|| Limits::least(self)).transpose()? {
            Some(Raised::Enough(changes)) => {
                let (flags, raises) = self.flags_of(&changes);
                self.confirmed(flags, raises, load)
            }
            _ => Ok(None),
        }
    }

    fn confirmed(&self, flags: Flags, raises: Vec<Raise>, load: f64) -> Result<Option<Fix>, ExperimentError> {
        let Some(done) = self.run(&self.variant.with_flags(&flags))? else { return Ok(None) };
        let outcome = holding_outcome(&done, self.unchanged.judgement.exceeded().map(|check| &check.limit));
        Ok(Some(Fix { flags: self.with_length(flags), raises, load, outcome }))
    }

    /// The changes that may remove the cause which `Why` names in the unchanged runs.
    fn cures(&self) -> Vec<Flags> {
        let JudgedRuns { scenario, cell, runs, .. } = self.unchanged.clone();
        let Some(loaded) = self.variant.loaded().map(|own| Loaded { scenario, ..own.clone() }) else {
            return Vec::new();
        };
        let cells = [CellResult::new(cell, runs)];
        let grid = Grid::new(&loaded, &cells);
        let Some(mut observed) = Observed::of_counts(grid, cell.topology) else { return Vec::new() };
        observed.set_light_runs(self.light_runs.clone());
        let Some(focus) = Focus::of(&observed) else { return Vec::new() };
        let lever = Why::at(&focus).and_then(|why| Lever::of(&focus, &why.cause?));
        let settings = lever.into_iter().flat_map(|lever| lever.cures);
        settings.map(|setting| Flags::of(vec![setting])).chain(fewer_agents(&focus)).collect()
    }

    /// The flags that make these `changes`, and what they change in the user's terms.
    pub(in crate::basis) fn flags_of(&self, changes: &[Resized]) -> (Flags, Vec<Raise>) {
        self.variant.loaded().map(|loaded| flags_of(loaded, self.variant.cell(), changes)).unwrap_or_default()
    }

    /// `flags`, with those that make the runs long enough to judge.
    pub(in crate::basis) fn with_length(&self, mut flags: Flags) -> Flags {
        flags.settings.extend(self.length.iter().cloned());
        flags
    }

    /// Whether the load holds in a `changed` variant.
    pub(in crate::basis) fn holds(&self, changed: &Variant<'_>) -> Result<bool, ExperimentError> {
        Ok(self.trial(changed)?.passes)
    }

    pub(in crate::basis) fn trial(&self, changed: &Variant<'_>) -> Result<Trial, ExperimentError> {
        let Some(done) = self.run(changed)? else { return Ok(Trial::FAILED) };
        let passes = meets_requirements(&done) && self.is_before_peak(changed, &done)?;
        Ok(Trial { passes, ..Trial::of(&done.judgement) })
    }

    /// The runs of a `changed` variant. Returns `None` if it is invalid.
    pub(in crate::basis) fn run(&self, changed: &Variant<'_>) -> Result<Option<JudgedRuns>, ExperimentError> {
        changed.run_as_written(&self.effort)
    }

    /// The first `count` runs of a `changed` variant, at the length that the unchanged one has needed to show its demands.
    /// Closed-loop clients have needed that length only for a queue, without which they send far more requests.
    pub(super) fn run_first(
        &self,
        changed: &Variant<'_>,
        count: u32,
    ) -> Result<Option<JudgedRuns>, ExperimentError> {
        let Scenario { horizon, workload, .. } = &self.unchanged.scenario;
        let is_closed = matches!(workload.arrivals, ArrivalPlan::Closed { .. });
        let lengthened = Some(*horizon).filter(|one| one.chosen != Chosen::Nothing && !is_closed);
        changed
            .run_first(&Effort { horizon: lengthened.or(self.effort.horizon), ..self.effort.clone() }, count)
    }

    /// A peak of the throughput, after which a KV cache collapses, is a capacity. A requirement on utilization allows only its
    /// fraction of that, which no runs at one load show. So the search of the commands decides, with its interval.
    fn is_before_peak(&self, changed: &Variant<'_>, done: &JudgedRuns) -> Result<bool, ExperimentError> {
        let cache = done.limits().into_iter().find(ResourceLoad::is_kv_cache);
        let level = cache.map_or(1.0, |cache| allowed_utilization(&done.scenario, &cache));
        let Some(loaded) = changed.loaded().filter(|_| level < 1.0 && !done.scenario.is_one_job()) else {
            return Ok(true);
        };
        let agent_count = changed.cell().agent_count;
        let (searched, load) =
            match Searched::key_of_rate(loaded).filter(|_| !done.scenario.grows_with_agents()) {
                Some(key) => (Searched::Load(key.clone()), key.value),
                None => (Searched::Agents, agent_count.into()),
            };
        let effort = SearchEffort {
            start: Some(load),
            agent_count_max: agent_count.saturating_mul(PEAK_REACH_FACTOR),
            precision: PEAK_PRECISION,
            purpose: Purpose::Part,
            ..SearchEffort::within(Budget::INITIAL.of(Part::Descent))
        };
        let found = changed.search(&searched, effort)?;
        Ok(found.peak().is_none_or(|peak| load < level * (peak.top.value - peak.half_width)))
    }
}

/// A backlog without a deadline only has to be done.
pub(super) fn meets_requirements(done: &JudgedRuns) -> bool {
    done.judgement.holds_in_simulation() || done.judgement.only_lacks_deadline()
}

/// What runs that meet the requirements show about the `limit` that has failed without their change.
pub(super) fn holding_outcome(done: &JudgedRuns, limit: Option<&Limit>) -> FixOutcome {
    if done.scenario.is_one_job() {
        return FixOutcome::Done(done_s(done));
    }
    FixOutcome::Holds(limit.and_then(|limit| done.judgement.check_of(limit)).cloned().map(Box::new))
}

/// The time until the backlog is done, or 0 without one.
pub(super) fn done_s(done: &JudgedRuns) -> f64 {
    let metric = if done.scenario.is_one_job() { MetricKey::BacklogDoneMax } else { MetricKey::CaughtUp };
    done.mean(metric).unwrap_or(0.0)
}

/// The overrides that give a scenario runs that are long enough to judge, unless it has them.
fn long_enough(scenario: &Scenario, agent_count: u32) -> Settings {
    let longer = scenario.length().long_enough();
    if longer.horizon == scenario.horizon {
        return Vec::new();
    }
    let duration = format!("duration={}s", longer.length().closes_at(agent_count).as_s().ceil());
    let warm_up = longer.horizon.warm_up.filter(|time| Some(*time) != scenario.horizon.warm_up);
    [duration].into_iter().chain(warm_up.map(|time| format!("warm_up={}s", time.as_s().ceil()))).collect()
}

/// Workers that flood a limit with a backlog lose its jobs. This is the count that the limit just keeps busy.
fn fewer_agents(focus: &Focus<'_>) -> Option<Flags> {
    if !focus.scenario().is_one_job() || !focus.is_of_losses() {
        return None;
    }
    let all = Demand::all(focus);
    let agents = all.iter().find(|demand| demand.resource.is_of_agents())?;
    let ratio = Some(all[0].capacity_hz() / agents.capacity_hz()).filter(|ratio| *ratio < 1.0)?;
    let count = (KEPT_BUSY_RATIO * ratio * f64::from(focus.at.agent_count)) as u32;
    Some(Flags { settings: Vec::new(), agent_count: Some(count.max(1)) })
}
