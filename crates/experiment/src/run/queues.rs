//! Finds the worst period of each queue over the runs of a cell.
//!
//! The period is chosen from all runs together. The worst period of each single run would be worse by chance.
//!
//! The load on a queue covers only the time that the queue is up.
//! A resource that only one agent uses has no requirement on utilization.

use std::collections::BTreeMap;

use ceiling_core::metrics::{
    Figures, MetricKey, Period, PeriodUse, QueueUse, ResourceKind, ResourceLoad, RunSummary,
};

use super::RunResult;
use crate::analysis::Estimate;
use crate::analysis::utilization::{CONGESTED_RATIO, SATURATED_RATIO};

/// A period that the scenario does not make a peak is the worst only if it leads by this many standard errors.
const LEAD_ERRORS_MIN: f64 = 3.0;
/// A peak with fewer services or latencies in all runs needs to lead by one standard error.
pub(super) const OBSERVATION_COUNT_MIN: f64 = 30.0;
/// Utilizations within this distance count as equal.
const TIE_RATIO: f64 = 0.01;
/// Below this load a resource is no bottleneck, even if no other can be one.
pub const IDLE_RATIO: f64 = 0.001;

/// The load on the fullest queue of a resource in its worst period.
#[derive(Clone, Debug)]
pub struct QueueLoad {
    /// The resource, with the mean of `values`. A load above 1 is more than its capacity.
    pub resource: ResourceLoad,
    /// The agents or the station, such as `agent 3`, if a fault sets them apart.
    pub members: Option<String>,
    /// The period, unless the load is that of the whole window.
    pub period: Option<Period>,
    /// The load in each run.
    pub values: Vec<f64>,
    /// The load in each run over all phases, with the faults that never end.
    pub lasting: Vec<f64>,
    /// The fraction of the load in which work does not queue for another resource, if that is known.
    pub own_fraction: Option<f64>,
}

impl QueueLoad {
    /// The load over all phases, with the faults that never end. Above 1, the queue grows without bound.
    pub fn lasting_ratio(&self) -> f64 {
        mean(&self.lasting)
    }

    /// The load in the worst period, in each run.
    pub fn values(&self) -> &[f64] {
        &self.values
    }

    /// The load in the worst period, with its 95 % interval.
    pub fn estimate(&self) -> Option<Estimate> {
        Estimate::of(&self.values)
    }

    /// The bottleneck among `loads`, by the rule of [`ResourceLoad::fullest`]. A congested resource competes with its own
    /// demand.
    pub fn fullest(loads: &[QueueLoad]) -> Option<&QueueLoad> {
        let mut resources: Vec<ResourceLoad> = loads.iter().map(|load| load.resource.clone()).collect();
        let mut fractions: Vec<Option<f64>> = loads.iter().map(|load| load.own_fraction).collect();
        loop {
            let fullest = ResourceLoad::fullest(&resources)?;
            let index = resources.iter().position(|resource| resource == fullest)?;
            let is_congested = fullest.utilization >= CONGESTED_RATIO;
            let Some(fraction) = fractions[index].take().filter(|_| is_congested) else {
                return loads.iter().find(|front| front.throttles(&loads[index])).or(Some(&loads[index]));
            };
            resources[index].utilization = fraction * resources[index].utilization.min(1.0);
        }
    }

    /// Whether this is admission control that is full by its own demand, and so keeps the resource `behind` it from
    /// saturating. Hosts and self-hosted models slow work down instead of queueing it, which would count as that demand.
    fn throttles(&self, behind: &QueueLoad) -> bool {
        let (resource, own_ratio) =
            (&behind.resource, self.own_fraction.unwrap_or(0.0) * self.resource.utilization);
        self.resource.is_admission()
            && !resource.is_host()
            && resource.hosting_server().is_none()
            && behind.period.is_none()
            && (CONGESTED_RATIO..SATURATED_RATIO).contains(&resource.utilization)
            && own_ratio > resource.utilization + TIE_RATIO
    }

    /// Takes the load of a metered queue, or of one of its periods, where that is higher.
    fn raise_to(&mut self, uses: &[Option<&QueueUse>], counts_batches: bool) {
        let Some(first) = uses.iter().flatten().next() else { return };
        let lasting = filled(uses.iter().map(|used| Some((*used)?.lasting_ratio)));
        if mean(&lasting) > self.lasting_ratio() {
            self.lasting = lasting;
        }
        let whole = (None, filled(uses.iter().map(|used| Some((*used)?.resource.utilization))), 0.0);
        let is_judged = |one: &&PeriodUse| counts_batches || !one.is_left_to_batches;
        let periods = by_key(
            uses.iter().map(|used| used.iter().flat_map(|used| &used.periods).filter(is_judged)),
            |one| &one.period,
        );
        let of_period = |own: Vec<Option<&PeriodUse>>| {
            let (values, lead) = worst_window(&own);
            let period = own.iter().flatten().map(|one| &one.period).next();
            (period.filter(|period| **period != Period::default()).cloned(), values, lead)
        };
        for (period, values, lead) in std::iter::once(whole).chain(periods.into_iter().map(of_period)) {
            // The only period of a run has the load of the whole window, apart from rounding.
            if mean(&values) - lead >= self.resource.utilization * (1.0 - 1e-6) && mean(&values) > 0.0 {
                self.resource.instance = common_instance(uses.iter().flatten().map(|used| &used.resource));
                self.resource.utilization = mean(&values);
                (self.members, self.period, self.values) = (first.members.clone(), period, values);
            }
        }
    }
}

/// Returns the load of each resource for which work can wait.
pub fn queue_loads(runs: &[RunResult]) -> Vec<QueueLoad> {
    loads(runs, false)
}

/// Like [`queue_loads`], with the periods in which a batch may saturate a resource because it delays no other kind of work.
pub fn queue_loads_with_batches(runs: &[RunResult]) -> Vec<QueueLoad> {
    loads(runs, true)
}

fn loads(runs: &[RunResult], counts_batches: bool) -> Vec<QueueLoad> {
    let all = || runs.iter().map(|run| &run.judged().figures);
    let of_resource = |first: &ResourceLoad| {
        let same: Vec<&ResourceLoad> =
            all().flat_map(Figures::loads).filter(|load| load.id == first.id).collect();
        let values: Vec<f64> = same.iter().map(|load| load.utilization).collect();
        let instance = common_instance(same.into_iter());
        let resource = ResourceLoad { instance, utilization: mean(&values), wait_s: None, ..first.clone() };
        let is_own = |used: &&QueueUse| used.resource.id == first.id;
        let members =
            by_key(all().map(|run| run.queues().queues.iter().filter(is_own)), |used| &used.members);
        let lasting = if members.is_empty() { values.clone() } else { vec![0.0] };
        let fractions = all().flat_map(|run| &run.queues().own_fractions).filter(|(id, _)| *id == first.id);
        let fractions: Vec<f64> = fractions.map(|(_, fraction)| *fraction).collect();
        let own_fraction = (!fractions.is_empty()).then(|| mean(&fractions));
        let mut load = QueueLoad { resource, members: None, period: None, values, lasting, own_fraction };
        for uses in members {
            load.raise_to(&uses, counts_batches);
        }
        load
    };
    all().take(1).flat_map(shared_resources).map(of_resource).collect()
}

/// The instance of `loads`, if all have the same.
fn common_instance<'a>(mut loads: impl Iterator<Item = &'a ResourceLoad>) -> Option<u32> {
    let first = loads.next()?.instance?;
    loads.all(|load| load.instance == Some(first)).then_some(first)
}

/// Returns the bottleneck: the resource with the highest load in any period. It has an instance only if all runs
/// agree on it.
pub fn fullest_resource(runs: &[RunResult]) -> Option<ResourceLoad> {
    QueueLoad::fullest(&queue_loads(runs)).map(|load| load.resource.clone())
}

/// Returns a utilization metric in each run, for the fullest queue that it covers and that queue's worst period.
pub fn utilizations(runs: &[RunResult], metric: MetricKey) -> Option<(Vec<f64>, Option<QueueLoad>)> {
    let whole: Vec<f64> =
        runs.iter().map(|run| whole_utilization(&run.judged().figures, metric)).collect::<Option<_>>()?;
    let mut covered = queue_loads(runs);
    covered.retain(|load| covers(metric, &load.resource));
    let highest =
        covered.iter().max_by(|one, other| one.resource.utilization.total_cmp(&other.resource.utilization));
    // A bottleneck behind a fuller queue does not have the value that a requirement judges.
    let is_highest = |load: &&QueueLoad| {
        highest.is_none_or(|one| load.resource.utilization >= one.resource.utilization.min(1.0) - TIE_RATIO)
    };
    let bottleneck =
        QueueLoad::fullest(&covered).map(|load| Some(load).filter(is_highest).or(highest).unwrap_or(load));
    let deciding = bottleneck.filter(|load| load.resource.utilization >= SATURATED_RATIO).or(highest);
    let is_metered = runs.iter().any(|run| !run.judged().figures.queues().queues.is_empty());
    let values = deciding.filter(|load| {
        is_metered && load.values.len() == runs.len() && load.resource.utilization > mean(&whole)
    });
    (!runs.is_empty()).then(|| (values.map_or(whole, |load| load.values.clone()), bottleneck.cloned()))
}

/// A utilization metric over the whole window. That of a named model includes the calls that are abandoned or go to a
/// fallback, so that shed load does not count as capacity.
fn whole_utilization(run: &Figures, metric: MetricKey) -> Option<f64> {
    let own = run.value(metric)?;
    let covered = shared_resources(run).filter(|load| covers(metric, load));
    let highest = covered.map(|load| load.utilization).reduce(f64::max);
    let has_unshared =
        run.loads().iter().any(|load| covers(metric, load) && run.queues().unshared.contains(&load.id));
    let has_models = run.value(MetricKey::CallsInService).is_some();
    match metric {
        _ if has_unshared => Some(highest.unwrap_or(0.0)),
        MetricKey::BusiestResource => highest,
        MetricKey::ProviderBusy
        | MetricKey::HottestStation
        | MetricKey::ProviderTokens
        | MetricKey::ProviderRequests
            if has_models =>
        {
            Some(own.max(highest.unwrap_or(0.0)))
        }
        _ => Some(own),
    }
}

fn shared_resources(run: &Figures) -> impl Iterator<Item = &ResourceLoad> {
    run.loads().iter().filter(|load| !run.queues().unshared.contains(&load.id))
}

/// Whether a utilization metric applies to a resource.
pub fn covers(metric: MetricKey, load: &ResourceLoad) -> bool {
    use ResourceKind as Kind;
    match metric {
        MetricKey::HubCpu => load.kind == Kind::Coordinator,
        MetricKey::HottestStation => {
            matches!(load.kind, Kind::Coordinator | Kind::Store | Kind::Inbox | Kind::ProviderCalls)
        }
        MetricKey::AgentsBusy => load.is_of_agents(),
        MetricKey::GateBusy => load.kind == Kind::Gate,
        MetricKey::ProviderBusy => load.kind == Kind::ProviderCalls,
        MetricKey::ProviderTokens => load.kind == Kind::ProviderTokens,
        MetricKey::ProviderRequests => load.kind == Kind::ProviderRequests,
        _ => load.is_limit(),
    }
}

/// The load in each run in the window of a period where it is highest, and the lead that the period needs.
fn worst_window(runs: &[Option<&PeriodUse>]) -> (Vec<f64>, f64) {
    let present = || runs.iter().flatten();
    let total = |index: &usize| present().map(|run| f64::from(run.ratios[*index])).sum::<f64>();
    let window_count = present().map(|run| run.ratios.len()).min().unwrap_or(0);
    let worst = (0..window_count).rev().max_by(|one, other| total(one).total_cmp(&total(other))).unwrap_or(0);
    let values = filled(runs.iter().map(|run| Some((*run)?.ratios[worst].into())));
    let service_count =
        mean(&values).min(1.0) * present().map(|run| f64::from(run.service_count)).sum::<f64>();
    let error_count = match present().all(|run| run.is_expected_peak) {
        true => f64::from(service_count < OBSERVATION_COUNT_MIN),
        false => LEAD_ERRORS_MIN,
    };
    // This is the error of a sum of exponential times whose number is Poisson.
    let error = mean(&values) * (2.0 / service_count).sqrt();
    // Runs without the period add no evidence, so the interval keeps the width that the others give.
    let (count, own_count) = (runs.len() as f64, present().count().max(2) as f64);
    let (center, factor) =
        (mean(&values), (count * (count - 1.0) / (own_count * (own_count - 1.0))).sqrt().max(1.0));
    let widened = |value: f64| if factor > 1.0 { center + factor * (value - center) } else { value };
    (values.into_iter().map(widened).collect(), if error_count > 0.0 { error_count * error } else { 0.0 })
}

/// The ratio of a latency between the runs of two topologies, in each period that both have.
pub fn ratios_by_period(own: &[RunResult], other: &[RunResult], metric: MetricKey) -> Vec<Estimate> {
    let of_period = |all: Vec<Option<&(Period, Figures)>>| {
        let value = |one: &Option<&(Period, Figures)>| (*one)?.1.value(metric);
        let (ours, theirs) = all.split_at(own.len());
        let pairs = ours.iter().zip(theirs).filter_map(|(one, other)| value(one).zip(value(other)));
        Estimate::of_ratio(&pairs.collect::<Vec<(f64, f64)>>())
    };
    let latencies = own.iter().chain(other).map(|run| &run.judged().figures.queues().periods);
    by_key(latencies, |(period, _)| period).into_iter().filter_map(of_period).collect()
}

/// The runs in which the group with this index has a value of `metric`, with only that group's metrics.
pub fn runs_of_group(runs: &[RunResult], group: usize, metric: MetricKey) -> Vec<RunResult> {
    let of_run = |run: &RunResult| {
        Some(with_figures(run, run.judged().groups.get(group).filter(|own| own.value(metric).is_some())?))
    };
    runs.iter().filter_map(of_run).collect()
}

/// Spreads `values`, which has one for each of `some` runs, over all `runs`.
pub fn in_all(some: &[RunResult], values: &[f64], runs: &[RunResult]) -> Vec<f64> {
    filled(runs.iter().map(|run| Some(values[some.iter().position(|own| own.replicate == run.replicate)?])))
}

pub(super) fn with_figures(run: &RunResult, figures: &Figures) -> RunResult {
    let summary = RunSummary {
        figures: figures.clone(),
        traffic: Vec::new(),
        hottest_station: String::new(),
        spread: None,
        decisions: Vec::new(),
        timeline: Vec::new(),
        groups: Vec::new(),
        without_events: None,
        ..*run.judged()
    };
    RunResult { summary, ..*run }
}

/// Gives the runs without a value the mean of the others.
fn filled(values: impl Iterator<Item = Option<f64>> + Clone) -> Vec<f64> {
    let of_others = mean(&values.clone().flatten().collect::<Vec<f64>>());
    values.map(|value| value.unwrap_or(of_others)).collect()
}

/// For each key, in the order of its first item: the first item with that key in each run.
pub(super) fn by_key<'a, T: 'a, K: Ord>(
    runs: impl Iterator<Item = impl IntoIterator<Item = &'a T>> + Clone,
    key: impl Fn(&'a T) -> K,
) -> Vec<Vec<Option<&'a T>>> {
    let run_count = runs.clone().count();
    let mut indices = BTreeMap::new();
    let mut all: Vec<Vec<Option<&T>>> = Vec::new();
    for (run, items) in runs.enumerate() {
        for item in items {
            let index = *indices.entry(key(item)).or_insert(all.len());
            all.resize_with(all.len().max(index + 1), || vec![None; run_count]);
            all[index][run].get_or_insert(item);
        }
    }
    all
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}
