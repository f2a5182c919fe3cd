//! The demand on each limited resource, and the load at which it saturates.

use std::collections::BTreeMap;

use ceiling_core::internal::ServerLimit;
use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_core::quantities::Number;
use ceiling_study::analysis::Estimate;
use ceiling_study::internal::SamplingError;
use ceiling_wording::phrases;
use serde::Serialize;

use crate::names;
use crate::performance::Interval;
use crate::point::Point;
use crate::setting::Setting;
use crate::survey::Survey;

/// A utilization that grows by less than this fraction of the throughput's growth does not depend on the load.
const GROWTH_RATIO_MIN: f64 = 0.1;
/// The least relative error of a saturation, which also covers the pace of closed-loop clients.
const ERROR_RATIO_MIN: f64 = 0.01;
/// Closed-loop clients never saturate the compute of a self-hosted model, because larger batches slow them down. Its
/// capacity is extrapolated from the load with this utilization.
const BATCHED_RATIO: f64 = 0.8;
/// Clients have slowed down if a resource has spare capacity at this multiple of the load that should saturate it.
const SLOWED_FACTOR_MIN: f64 = 1.25;

/// The utilization of a resource as a function of the throughput.
#[derive(Clone, Debug)]
pub(crate) struct Demand {
    /// The resource, with its utilization at `throughput_hz`.
    pub(crate) resource: ResourceLoad,
    throughput_hz: f64,
    /// The utilization that each further request per second adds.
    slope_s: f64,
    /// The load at which the utilization is 100 %, unless it does not grow.
    pub(crate) saturation: Option<Interval>,
    /// Whether `u / (1 - u)` is linear in the load up to `BATCHED_RATIO`, and not the utilization `u` itself.
    is_batched: bool,
}

impl Demand {
    pub(crate) fn of(resource: &ResourceLoad, light: &Point, reference: &Point, hz_per_load: f64) -> Demand {
        let offered_hz = |point: &Point| point.throughput_hz / (1.0 - point.failure_ratio()).max(0.01);
        let throughput_hz = offered_hz(reference);
        let proportional_s = resource.busy_ratio / throughput_hz;
        // Heartbeats and polls add a constant. A faster growth is due to waits for other resources, and is left out.
        let between_s =
            (resource.busy_ratio - light.utilization(resource)) / (throughput_hz - offered_hz(light));
        let has_constant = throughput_hz >= 2.0 * offered_hz(light) && between_s < 0.9 * proportional_s;
        let slope_s = if has_constant { between_s.max(0.0) } else { proportional_s };
        let load = (throughput_hz + (1.0 - resource.busy_ratio) / slope_s) / hz_per_load;
        let saturation = (slope_s >= GROWTH_RATIO_MIN * proportional_s)
            .then(|| Interval::around(load, load * error_ratio(resource, reference)));
        Demand { resource: resource.clone(), throughput_hz, slope_s, saturation, is_batched: false }
    }

    /// A demand whose utilization is the load as a fraction of `capacity`.
    pub(crate) fn with_capacity(resource: &ResourceLoad, capacity: Interval, hz_per_load: f64) -> Demand {
        let (resource, throughput_hz) =
            (ResourceLoad { busy_ratio: 1.0, ..resource.clone() }, capacity.value * hz_per_load);
        let (slope_s, saturation) = (1.0 / throughput_hz, Some(capacity));
        Demand { resource, throughput_hz, slope_s, saturation, is_batched: false }
    }

    /// The demand of closed-loop clients. They slow down long before a self-hosted model saturates, and so they do in front
    /// of several equal queues. Their pace at a light load then says nothing about the capacity.
    pub(crate) fn of_clients(
        resource: &ResourceLoad,
        light: &Point,
        reference: &Point,
        hz_per_load: f64,
    ) -> Demand {
        let is_batched = if resource.hosting_server().is_some() && resource.busy_ratio > 0.0 {
            resource.id.server_limit() == Some(ServerLimit::Compute)
        } else {
            let linear = Demand::of(resource, light, reference, hz_per_load);
            if linear.saturation.is_none_or(|load| reference.load <= SLOWED_FACTOR_MIN * load.value) {
                return linear;
            }
            true
        };
        let ratio = match is_batched {
            true => BATCHED_RATIO * odds(resource.busy_ratio.min(0.999)) / odds(BATCHED_RATIO),
            false => resource.busy_ratio,
        };
        let load = reference.load / ratio;
        let capacity = Interval::around(load, load * error_ratio(resource, reference));
        Demand { is_batched, ..Demand::with_capacity(resource, capacity, hz_per_load) }
    }

    /// The throughput at which the utilization reaches `level`, unless it does not grow.
    pub(crate) fn throughput_at(&self, level: f64) -> Option<f64> {
        self.saturation?;
        Some(self.throughput_hz + (level - self.resource.busy_ratio) / self.slope_s).filter(|hz| *hz > 0.0)
    }

    pub(crate) fn at(&self, throughput_hz: f64) -> f64 {
        let ratio = (self.resource.busy_ratio + self.slope_s * (throughput_hz - self.throughput_hz)).max(0.0);
        if !self.is_batched || ratio >= BATCHED_RATIO {
            return ratio;
        }
        let odds = odds(BATCHED_RATIO) * ratio / BATCHED_RATIO;
        odds / (1.0 + odds)
    }
}

fn odds(ratio: f64) -> f64 {
    ratio / (1.0 - ratio)
}

/// The relative error of a resource's demand per request, due to the simulation and to the recording.
fn error_ratio(resource: &ResourceLoad, point: &Point) -> f64 {
    let loads = point.queue(resource).map_or(&[][..], |queue| queue.values());
    let throughputs = point.runs.iter().filter_map(|run| run.summary.figures.value(MetricKey::Throughput));
    let demand = Estimate::of_ratio(&loads.iter().copied().zip(throughputs).collect::<Vec<_>>());
    let of_runs = demand.and_then(|demand| Some(demand.half_width? / demand.mean)).unwrap_or(0.0);
    let of_recording = SamplingError::of(&point.model).map_or(0.0, |error| error.of_utilization(resource));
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
    let study = &survey.runner.study;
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
            saturates_at: demand.saturation,
            label: names::in_system(survey, &demand.resource, names::of_limit(&demand.resource)),
            size_label: setting.as_ref().map(|setting| {
                names::in_system(survey, &demand.resource, names::of_size(&demand.resource, &setting.key))
            }),
            setting,
        }
    };
    survey.demands.iter().map(row).collect()
}
