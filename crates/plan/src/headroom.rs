//! The demand on each limited resource, and the load at which it saturates.

use std::collections::BTreeMap;

use ceiling_answer::answer::Interval;
use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_core::quantities::Number;
use ceiling_experiment::analysis::{DemandCurve, Estimate, SamplingError};
use ceiling_search::judge::{Trend, Usage};
use ceiling_wording::phrases;
use serde::Serialize;

use crate::names;
use crate::point::Point;
use crate::setting::Setting;
use crate::survey::Survey;

/// The least relative error of a saturation, which also covers the pace of closed-loop clients.
const ERROR_RATIO_MIN: f64 = 0.01;

/// The search's saturation replaces the survey's if they differ by this factor. Otherwise the survey's is more precise.
const CORRECTED_FACTOR_MIN: f64 = 1.1;

/// The least relative error of a saturation that has been replaced.
const CORRECTED_ERROR_RATIO: f64 = 0.05;

/// A resource, with its utilization over the requests per second.
#[derive(Clone, Debug)]
pub(crate) struct Demand {
    pub(crate) resource: ResourceLoad,
    pub(crate) curve: DemandCurve,
    /// The load at which the utilization is 100 %, unless it does not grow.
    pub(crate) saturation: Option<Interval>,
}

impl Demand {
    /// The demand on one of the resources of `reference`.
    pub(crate) fn of(resource: &ResourceLoad, light: &Point, reference: &Point, hz_per_load: f64) -> Demand {
        let curve = reference.usage().curve(resource, &light.usage(), Trend::Falling);
        Demand::measured(resource, curve, reference, hz_per_load)
    }

    /// The demand on one of the resources of `reference`, if more agents bring more posts, but no more requests.
    pub(crate) fn of_posts(
        resource: &ResourceLoad,
        light: &Point,
        reference: &Point,
        hz_per_load: f64,
    ) -> Demand {
        let usage = |point: &Point| Usage { load: point.load * hz_per_load, ..point.usage() };
        let curve = usage(reference).curve(resource, &usage(light), Trend::Falling);
        Demand::measured(resource, curve, reference, hz_per_load)
    }

    /// The demand of closed-loop clients on one of the resources of `reference`.
    pub(crate) fn of_clients(
        resource: &ResourceLoad,
        light: &Point,
        reference: &Point,
        hz_per_load: f64,
    ) -> Demand {
        let curve =
            reference.usage().curve_of_clients(resource, &light.usage(), reference.load * hz_per_load);
        Demand::measured(resource, curve, reference, hz_per_load)
    }

    /// A demand whose utilization is the load as a fraction of `capacity`.
    pub(crate) fn with_capacity(resource: &ResourceLoad, capacity: Interval, hz_per_load: f64) -> Demand {
        let curve = DemandCurve::with_capacity(capacity.value * hz_per_load);
        Demand { resource: resource.clone(), curve, saturation: Some(capacity) }
    }

    /// Bends the curve so that it leads from the utilization at `reference` to saturation at `load`, unless it already
    /// saturates near that load.
    pub(crate) fn saturate_at(&mut self, load: f64, reference: &Point, hz_per_load: f64) {
        if self.saturation.is_some_and(|own| own.value.max(load) < CORRECTED_FACTOR_MIN * own.value.min(load))
        {
            return;
        }
        let utilization = reference.utilization(&self.resource);
        self.curve = DemandCurve::bent(load * hz_per_load, reference.load * hz_per_load, utilization);
        let error_ratio = error_ratio(&self.resource, reference).max(CORRECTED_ERROR_RATIO);
        self.saturation = Some(Interval::around(load, load * error_ratio));
    }

    /// A resource that never saturates comes last.
    pub(crate) fn saturation_or_max(&self) -> f64 {
        self.saturation.map_or(f64::MAX, |load| load.value)
    }

    fn measured(resource: &ResourceLoad, curve: DemandCurve, reference: &Point, hz_per_load: f64) -> Demand {
        let load = curve.reaches(1.0).map(|hz| hz / hz_per_load);
        let saturation = load.map(|load| Interval::around(load, load * error_ratio(resource, reference)));
        Demand { resource: resource.clone(), curve, saturation }
    }
}

/// The relative error of a resource's demand per request, due to the simulation and to the recording.
fn error_ratio(resource: &ResourceLoad, point: &Point) -> f64 {
    let loads = point.queue(resource).map_or(&[][..], |queue| queue.values());
    let throughputs = point.runs.iter().filter_map(|run| run.summary.figures.value(MetricKey::Throughput));
    let demand = Estimate::of_ratio(&loads.iter().copied().zip(throughputs).collect::<Vec<_>>());
    let of_runs = demand.and_then(|demand| Some(demand.half_width? / demand.mean)).unwrap_or(0.0);
    let of_recording = SamplingError::of(&point.scenario).map_or(0.0, |error| error.of_utilization(resource));
    let of_server = point.extrapolation().map_or(0.0, |error| error.of_utilization(resource));
    libm::hypot(libm::hypot(of_runs, of_recording), of_server).max(ERROR_RATIO_MIN)
}

/// How the size of a resource is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Source {
    /// Work was seen to wait for it, or to be rejected by it.
    Measured,
    /// The scenario or the command line sets it.
    Given,
    /// It is a default, or a lower bound for which no work was seen to wait.
    Assumed,
}

/// One limited resource.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct LimitRow {
    pub(crate) name: String,
    pub(crate) key: Option<String>,
    pub(crate) value: Option<f64>,
    pub(crate) source: Source,
    pub(crate) utilization_today: f64,
    pub(crate) utilization_at_target: f64,
    pub(crate) saturates_at: Option<Interval>,
    #[serde(skip)]
    pub(crate) setting: Option<Setting>,
    /// The plain name of the limit.
    #[serde(skip)]
    pub(crate) label: String,
    /// The plain name of the number that `key` sets.
    #[serde(skip)]
    pub(crate) size_label: Option<String>,
}

/// A row for each of the survey's demands.
pub(crate) fn rows(survey: &Survey<'_>) -> Vec<LimitRow> {
    let study = survey.runner.study;
    let defaults = study.loaded.defaults(study.base(), survey.runner.topology);
    let row = |demand: &Demand| {
        let setting = Setting::of(survey.runner, &demand.resource);
        let is_default =
            |own: &Setting| defaults.iter().any(|input| input.path == own.key || input.key == own.key);
        let origin = &survey.runner.scenario().origin.written;
        let is_in = |all: &BTreeMap<String, Number>, own: &Setting| {
            all.iter().any(|(key, value)| {
                key.replace('"', "") == own.key.replace('"', "") && value.get() == own.value
            })
        };
        // Earlier imports name their measurements only in their report.
        let report = survey.report.filter(|_| origin.reached.is_none());
        let source = match &setting {
            Some(own)
                if is_in(&origin.measured, own)
                    || report.is_some_and(|one| one.has_measured(&own.key, own.value)) =>
            {
                Source::Measured
            }
            Some(own) if is_in(&origin.assumed, own) => Source::Assumed,
            Some(own) if is_default(own) => Source::Assumed,
            None if demand.resource.kind == ResourceKind::Inbox => Source::Assumed,
            _ => Source::Given,
        };
        LimitRow {
            name: phrases::resource(&demand.resource),
            key: setting.as_ref().map(|setting| setting.key.clone()),
            value: setting.as_ref().map(|setting| setting.value),
            source,
            utilization_today: survey.utilization(demand, survey.today),
            utilization_at_target: survey.utilization(demand, survey.target),
            saturates_at: survey.saturation(demand),
            label: names::in_system(survey, &demand.resource, names::of_limit(&demand.resource)),
            size_label: setting.as_ref().map(|setting| {
                names::in_system(survey, &demand.resource, names::of_size(&demand.resource, &setting.key))
            }),
            setting,
        }
    };
    survey.demands.iter().map(row).collect()
}
