//! Judges the requirement of a kind of work, or of a period, that does not share the overload or the losses of the others.

use ceiling_core::metrics::{Figures, MetricKey};
use ceiling_scenario::{Limit, Shortfall};

use super::{Doubt, Judgement, Sample, Support, Violation, length};

/// The work in progress of a spared kind grows, and its requests fail, by at most this fraction of its arrivals.
const SPARED_RATIO_MAX: f64 = 0.01;

/// A kind that shares an overloaded queue grows or fails like all work. One that does not has at most this fraction of that.
const SHARED_FRACTION_MAX: f64 = 0.1;

impl Judgement {
    /// Removes the overload, the failed work and the doubts that fair turns or a limit keep from the kind of `limit`.
    pub fn spare_kind(&mut self, sample: Sample<'_>, limit: &Limit) {
        if is_kept_apart(sample, limit) {
            self.remove_others(sample, limit);
        }
    }

    /// The judgement without the overload and the failed work, if the runs show that the group of `limit` has neither.
    pub fn of_spared_group(&self, sample: Sample<'_>, limit: &Limit) -> Option<Judgement> {
        let mut own = self.clone();
        own.remove_others(sample, limit);
        let is_unaffected = match self.stability() {
            Support::Unsupported => avoids_overload(sample, limit),
            _ => failed_ratio(sample, limit).is_some_and(|ratio| ratio <= SPARED_RATIO_MAX),
        };
        (own.violations.len() < self.violations.len() && (is_unaffected || is_kept_apart(sample, limit)))
            .then_some(own)
    }

    fn remove_others(&mut self, sample: Sample<'_>, limit: &Limit) {
        self.violations.retain(|one| !one.is_overload() && !matches!(one, Violation::Failed(..)));
        let is_of_others = |doubt: &mut Doubt| match doubt {
            Doubt::TooShort { cause: Shortfall::StartUp, .. } => length::error_of_start(sample) == 0.0,
            _ => matches!(doubt, Doubt::Censored | Doubt::NoSteadyState | Doubt::NearSaturation),
        };
        self.doubt.take_if(|doubt| is_of_others(doubt) && !length::lacks_tail(sample, limit));
    }
}

/// Only a kind that fair turns or a limit can spare has its own growth.
fn is_kept_apart(sample: Sample<'_>, limit: &Limit) -> bool {
    let growth_ratio = mean_of_group(sample, limit, |own| own.value(MetricKey::BacklogGrowth));
    growth_ratio
        .zip(failed_ratio(sample, limit))
        .is_some_and(|(growth, failed)| growth.max(failed) <= SPARED_RATIO_MAX)
}

/// Whether an overload shows in the other kinds, but not in that of `limit`. The allowance of a quota can hide it in all.
fn avoids_overload(sample: Sample<'_>, limit: &Limit) -> bool {
    let (opens_s, closes_s) = sample.window_s();
    let growth = |own: &Figures| {
        let arrived_count: f64 =
            own.distribution(MetricKey::TaskLatencyP50)?.0.classes().map(|(_, count)| count).sum();
        Some(1.0 - own.value(MetricKey::Throughput)? * (closes_s - opens_s) / arrived_count)
    };
    let is_kind = limit.of.as_ref().is_some_and(|group| !group.is_period);
    let own = mean_of_group(sample, limit, growth).zip(failed_ratio(sample, limit)).filter(|_| is_kind);
    let shown = [MetricKey::BacklogGrowth, MetricKey::GivenUp, MetricKey::Lost].into_iter();
    let of_all = shown.filter_map(|metric| sample.mean(metric)).fold(0.0, f64::max);
    let allowed = SPARED_RATIO_MAX.min(SHARED_FRACTION_MAX * of_all);
    of_all > SPARED_RATIO_MAX && own.is_some_and(|(growth, failed)| growth.max(failed) <= allowed)
}

/// The fraction of the requests of the group of `limit` that are abandoned or lost.
fn failed_ratio(sample: Sample<'_>, limit: &Limit) -> Option<f64> {
    let failures = [MetricKey::GivenUp, MetricKey::Lost];
    mean_of_group(sample, limit, |own| {
        Some(failures.into_iter().filter_map(|metric| own.value(metric)).sum())
    })
}

fn mean_of_group(sample: Sample<'_>, limit: &Limit, value: impl Fn(&Figures) -> Option<f64>) -> Option<f64> {
    let index = limit.of.as_ref()?.index;
    let values = sample.runs.iter().map(|run| value(run.judged().groups.get(index)?));
    Some(values.sum::<Option<f64>>()? / sample.runs.len() as f64)
}
