//! Examines a system that does not recover: up to which load it does, why it does not beyond, and what helps.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::run::{ExperimentError, fullest_resource, judged_estimate};
use ceiling_numbers::rounded;
use ceiling_scenario::{Settings, has_wait_cycle};
use ceiling_search::judge::{Collapse, CollapseCause, Course, Cure, LoadUnit, Stall, Standing};
use ceiling_search::search::what_if::{Bisection, Bracket, Effort, Scale};

use super::test::Test;

/// The search halves the load down to this fraction, and then bisects until its bounds are within this factor.
const LOAD_RATIO_MIN: f64 = 0.01;
const BOUNDS_FACTOR_MAX: f64 = 1.05;

/// A load of this multiple of one that fails does not recover by chance.
const CLEAR_FACTOR: f64 = 1.15;

/// A longer stall, or another assumption, lowers the recovery ceiling if this fraction of it then fails.
const LOWER_RATIO: f64 = 0.8;
const LONGER_FACTOR: f64 = 4.0;

/// Without a stall, a cure keeps the latency within this multiple.
const CURED_LATENCY_FACTOR_MAX: f64 = 1.5;

/// Above this utilization, a plain backlog may outlast the test.
const NEAR_SATURATION_RATIO: f64 = 0.85;

/// No backlog needs more units of a resource.
const AMPLE_UNIT_COUNT: u32 = 100_000;

impl Test<'_> {
    /// Does the steps in the order of their use, because the events may not suffice for all.
    pub(super) fn collapse(&mut self) -> Result<Collapse, ExperimentError> {
        let mut collapse = Collapse { fails_at: self.load, ..Collapse::default() };
        self.narrow(&mut collapse, 2.0)?;
        collapse.cause = self.cause(self.above(&collapse))?;
        self.narrow(&mut collapse, BOUNDS_FACTOR_MAX)?;
        if collapse.cause != Some(CollapseCause::Backlog) {
            collapse.cure = self.cure(&collapse)?;
        }
        if let Some(lower) = collapse.recovers_at.map(|load| self.nearest(LOWER_RATIO * load)) {
            let stall = self.stall.clone();
            let serving = self.serving_abandoned_calls(|_| true);
            let longer = Stall { duration: stall.duration.scaled(LONGER_FACTOR), ..stall.clone() };
            collapse.falls_with_longer_stall = self.seems_to_recover(lower, &[], &longer)? == Some(false);
            collapse.assumes_dropped_calls =
                !serving.is_empty() && self.seems_to_recover(lower, &serving, &stall)? == Some(false);
        }
        collapse.courses = self.courses(&collapse)?;
        Ok(collapse)
    }

    /// Tests loads until the bounds are within `factor`.
    fn narrow(&mut self, bounds: &mut Collapse, factor: f64) -> Result<(), ExperimentError> {
        let unit = self.unit;
        let load_min = LOAD_RATIO_MIN * self.load;
        let allowed = &|load| Some(nearest(unit, load)).filter(|load| *load > load_min);
        let bisection =
            Bisection { scale: Scale::RatioUpTo(factor), allowed, first: None, test_count_max: usize::MAX };
        let known = Bracket { passes: bounds.recovers_at.unwrap_or(0.0), fails: bounds.fails_at };
        let found = bisection.narrow(known, |load| self.recovers(load, &[]))?;
        bounds.recovers_at = Some(found.passes).filter(|load| *load > 0.0);
        bounds.fails_at = found.fails;
        Ok(())
    }

    /// Switches off each loop, and then all of them.
    fn cause(&mut self, load: f64) -> Result<Option<CollapseCause>, ExperimentError> {
        let loops = self.loops.clone();
        let stall = self.stall.clone();
        let mut verdict = Some(false);
        for group in loops.chunks(1).chain((loops.len() > 1).then_some(&loops[..])) {
            let removal: Settings = group.iter().flat_map(|one| one.removal.clone()).collect();
            verdict = self.seems_to_recover(load, &removal, &stall)?;
            if verdict == Some(true) {
                return Ok(Some(CollapseCause::Loops(group.iter().map(|one| one.kind).collect())));
            }
        }
        if let Some(units) = self.ample_units()
            && self.seems_to_recover(load, &units, &stall)? == Some(true)
        {
            return Ok(Some(CollapseCause::Deadlock));
        }
        // A plain backlog lasts that long near saturation, or if it piles up at one of several queues.
        let peak = judged_estimate(self.request.runs, MetricKey::BusiestResource);
        let is_near_saturation =
            peak.is_some_and(|peak| peak.mean * load / self.load > NEAR_SATURATION_RATIO);
        let has_no_other = loops.is_empty() && !has_wait_cycle(&self.request.original.original().scenario);
        Ok((verdict.is_some() && (is_near_saturation || has_no_other)).then_some(CollapseCause::Backlog))
    }

    /// The settings with which no task waits for a resource, if tasks can deadlock on them and these are not congested.
    fn ample_units(&self) -> Option<Settings> {
        let loaded = self.request.original.original();
        let indices = 0..loaded.file.resource.len();
        let settings: Settings =
            indices.map(|index| format!("resource[{index}].units={AMPLE_UNIT_COUNT}")).collect();
        let is_congested =
            fullest_resource(self.request.runs).is_some_and(|one| one.utilization > NEAR_SATURATION_RATIO);
        (has_wait_cycle(&loaded.scenario) && !settings.is_empty() && !is_congested).then_some(settings)
    }

    /// The first change with which the load in question recovers, or else a load halfway there.
    fn cure(&mut self, collapse: &Collapse) -> Result<Option<Cure>, ExperimentError> {
        let is_cause =
            |kind| !matches!(&collapse.cause, Some(CollapseCause::Loops(kinds)) if !kinds.contains(&kind));
        let of_loops: Vec<Settings> =
            self.loops.iter().filter(|one| is_cause(one.kind)).flat_map(|one| one.cures.clone()).collect();
        let halfway = self.nearest(rounded((self.load * collapse.fails_at).sqrt(), 2));
        for load in [self.load].into_iter().chain((halfway > self.above(collapse)).then_some(halfway)) {
            for settings in of_loops.iter().cloned().chain(self.usual(load).admission_cures()) {
                if self.recovers(load, &settings)? == Some(true) && self.is_harmless(load, &settings)? {
                    return Ok(Some(Cure { settings, load }));
                }
            }
        }
        Ok(None)
    }

    /// Whether the work succeeds with `settings` and no stall, and is about as quick as before.
    fn is_harmless(&self, load: f64, settings: &[String]) -> Result<bool, ExperimentError> {
        let Some(done) = self.variant_at(load, settings).run_judged(&Effort::of_replicates(0..2))? else {
            return Ok(false);
        };
        let judgement = &done.judgement;
        // At a ceiling, the utilization is at its limit with or without the cure.
        let mut checks = judgement.checks.iter().filter(|check| !check.limit.limited.is_utilization());
        let latency_s_max = CURED_LATENCY_FACTOR_MAX * self.usual(load).latency_s;
        Ok(judgement.violations.is_empty()
            && checks.all(|check| check.standing != Standing::Broken)
            && judged_estimate(&done.runs, MetricKey::TaskLatencyMean)
                .is_some_and(|one| one.mean <= latency_s_max))
    }

    fn courses(&mut self, collapse: &Collapse) -> Result<Vec<Course>, ExperimentError> {
        let below = collapse.recovers_at.map(|load| (self.nearest(0.95 * load), &[][..], true));
        let above = self.above(collapse);
        let cured = collapse.cure.as_ref().map(|cure| (above, &cure.settings[..], true));
        let mut courses = Vec::new();
        for (load, settings, has_recovered) in below.into_iter().chain([(above, &[][..], false)]).chain(cured)
        {
            let Some(run) = self.stalled_run(load, settings, &self.stall) else { continue };
            let ending = self.trials.example(&run, has_recovered)?;
            let is_cured = !settings.is_empty();
            courses.extend(ending.map(|ending| Course {
                load,
                is_cured,
                has_recovered,
                successes: ending.successes,
            }));
        }
        Ok(courses)
    }

    /// A load that is clearly above the recovery ceiling.
    fn above(&self, collapse: &Collapse) -> f64 {
        self.nearest(rounded(CLEAR_FACTOR * collapse.fails_at, 2)).min(self.load)
    }

    fn nearest(&self, load: f64) -> f64 {
        nearest(self.unit, load)
    }
}

/// The nearest load that is tested.
fn nearest(unit: LoadUnit, load: f64) -> f64 {
    if matches!(unit, LoadUnit::Rate(_)) { rounded(load, 3) } else { load.round() }
}
