//! The metric values of one run.

use serde::{Deserialize, Deserializer, Serialize, de};

use super::bill::Bill;
use super::demand_report::{DemandReport, Tail};
use super::fault_report::FaultReport;
use super::key::PERCENTILES;
use super::ledger::CpuLedger;
use super::model_use::{Deadlock, ExhaustedQuota, ModelUse};
use super::queue_use::{Exhausted, QueueReport};
use super::{MetricKey, Observations, Percentiles, Readings, ResourceLoad};

/// The values of all metrics of a run, the utilization of each resource, and the distributions for pooling runs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Figures {
    #[serde(deserialize_with = "checked_values")]
    values: Vec<Option<f64>>,
    loads: Vec<ResourceLoad>,
    #[serde(default)]
    cpu: CpuLedger,
    models: Vec<ModelUse>,
    exhausted_quotas: Vec<ExhaustedQuota>,
    deadlock: Option<Deadlock>,
    exhausted: Option<Exhausted>,
    queues: QueueReport,
    #[serde(default)]
    faults: Option<Box<FaultReport>>,
    #[serde(default)]
    demands: Option<Box<DemandReport>>,
    #[serde(default)]
    tails: Vec<Tail>,
    #[serde(default)]
    readings: Option<Box<Readings>>,
    #[serde(default)]
    bill: Option<Box<Bill>>,
    request_count: u64,
    /// The distribution of each kind of duration.
    observations: [Option<Observations>; PERCENTILES.len()],
}

impl Default for Figures {
    fn default() -> Self {
        let values = vec![None; MetricKey::ALL.len()];
        Figures {
            values,
            loads: Vec::new(),
            cpu: CpuLedger::default(),
            models: Vec::new(),
            exhausted_quotas: Vec::new(),
            deadlock: None,
            exhausted: None,
            queues: QueueReport::default(),
            faults: None,
            demands: None,
            tails: Vec::new(),
            readings: None,
            bill: None,
            request_count: 0,
            observations: Default::default(),
        }
    }
}

impl Figures {
    /// The value of `metric`; `None` if it does not apply or has no data.
    pub fn value(&self, metric: MetricKey) -> Option<f64> {
        self.values[metric as usize]
    }

    /// Sets the value of `metric`. A value that is not finite is treated as `None`.
    pub fn set(&mut self, metric: MetricKey, value: impl Into<Option<f64>>) {
        self.values[metric as usize] = value.into().filter(|value| value.is_finite());
    }

    /// The utilization of each resource that work can queue for. Of several instances, only the most utilized is
    /// listed.
    pub fn loads(&self) -> &[ResourceLoad] {
        &self.loads
    }

    /// Sets the utilization of each resource, and the metric for peak utilization.
    pub fn set_loads(&mut self, loads: Vec<ResourceLoad>) {
        self.set(MetricKey::BusiestResource, loads.iter().map(|load| load.utilization).reduce(f64::max));
        self.loads = loads;
    }

    /// The CPU time per task, by who spends it and by its cause.
    pub fn cpu(&self) -> &CpuLedger {
        &self.cpu
    }

    /// Sets the CPU time per task.
    pub fn set_cpu(&mut self, cpu: CpuLedger) {
        self.cpu = cpu;
    }

    /// The calls, tokens and cost of each model. Empty if the run has neither named models, bodies nor prices.
    pub fn models(&self) -> &[ModelUse] {
        &self.models
    }

    /// Sets the calls, tokens and cost of each model.
    pub fn set_models(&mut self, models: Vec<ModelUse>) {
        self.models = models;
    }

    /// The costs by kind of work, and the use of the pools. `None` without prices, streams and pools that vary.
    pub fn bill(&self) -> Option<&Bill> {
        self.bill.as_deref()
    }

    /// Sets the costs by kind of work, and the use of the pools.
    pub fn set_bill(&mut self, bill: Bill) {
        self.bill = Some(Box::new(bill));
    }

    /// The quotas of named models that have rejected calls.
    pub fn exhausted_quotas(&self) -> &[ExhaustedQuota] {
        &self.exhausted_quotas
    }

    /// Sets the quotas that have rejected calls.
    pub fn set_exhausted_quotas(&mut self, quotas: Vec<ExhaustedQuota>) {
        self.exhausted_quotas = quotas;
    }

    /// The result of a run that ended in a deadlock. It has no metric values.
    pub fn of_deadlock(deadlock: Deadlock) -> Figures {
        Figures { deadlock: Some(deadlock), ..Figures::default() }
    }

    /// The deadlock in which the run ended, if any.
    pub fn deadlock(&self) -> Option<&Deadlock> {
        self.deadlock.as_ref()
    }

    /// The result of a run that exceeded a budget. It has no metric values.
    pub fn of_exhausted(budget: Exhausted) -> Figures {
        Figures { exhausted: Some(budget), ..Figures::default() }
    }

    /// The budget that the run exceeded, if any.
    pub fn exhausted(&self) -> Option<Exhausted> {
        self.exhausted
    }

    /// The measurements by queue and by period.
    pub fn queues(&self) -> &QueueReport {
        &self.queues
    }

    /// The measurements by queue and by period, to change them.
    pub fn queues_mut(&mut self) -> &mut QueueReport {
        &mut self.queues
    }

    /// Sets the measurements by queue and by period.
    pub fn set_queues(&mut self, queues: QueueReport) {
        self.queues = queues;
    }

    /// What the faults have done, if the run was compared with one without them.
    pub fn faults(&self) -> Option<&FaultReport> {
        self.faults.as_deref()
    }

    /// Sets what the faults have done.
    pub fn set_faults(&mut self, faults: FaultReport) {
        self.faults = Some(Box::new(faults));
    }

    /// What the requests have demanded of each resource.
    pub fn demands(&self) -> Option<&DemandReport> {
        self.demands.as_deref()
    }

    /// Sets what the requests have demanded.
    pub fn set_demands(&mut self, demands: Option<DemandReport>) {
        self.demands = demands.map(Box::new);
    }

    /// What shows whether the run has settled. `None` unless its length was chosen.
    pub fn readings(&self) -> Option<&Readings> {
        self.readings.as_deref()
    }

    /// Sets what shows whether the run has settled.
    pub fn set_readings(&mut self, readings: Option<Readings>) {
        self.readings = readings.map(Box::new);
    }

    /// The requests that the latencies and the failures are about.
    pub fn request_count(&self) -> u64 {
        self.request_count
    }

    /// Sets the number of those requests.
    pub fn set_request_count(&mut self, count: u64) {
        self.request_count = count;
    }

    /// The latency components of the slowest requests. Empty without any latency.
    pub fn tails(&self) -> &[Tail] {
        &self.tails
    }

    /// Sets the latency components of the slowest requests.
    pub fn set_tails(&mut self, tails: Vec<Tail>) {
        self.tails = tails;
    }

    /// Sets all percentiles of the duration that `percentile` belongs to, and stores its distribution.
    ///
    /// # Panics
    /// If the metric is not a percentile of durations.
    pub fn set_distribution(&mut self, percentile: MetricKey, durations: &mut Percentiles) {
        let index = percentile.duration_index().expect("the metric is a percentile of durations");
        self.observations[index] = Some(durations.observations());
        for metric in PERCENTILES[index] {
            self.set(*metric, durations.quantiles_s([metric.rank_ratio()])[0]);
        }
    }

    /// The stored distribution of which `metric` is a percentile, and the rank of that percentile as a fraction.
    pub fn distribution(&self, metric: MetricKey) -> Option<(&Observations, f64)> {
        Some((self.observations[metric.duration_index()?].as_ref()?, metric.rank_ratio()))
    }

    /// Sets the values of several metrics.
    pub fn set_all<const COUNT: usize>(&mut self, metrics: [MetricKey; COUNT], values: [Option<f64>; COUNT]) {
        for (metric, value) in metrics.into_iter().zip(values) {
            self.set(metric, value);
        }
    }
}

/// Deserializes the values of [`Figures`]: one for each metric, and each finite or absent.
fn checked_values<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Option<f64>>, D::Error> {
    let values = Vec::<Option<f64>>::deserialize(deserializer)?;
    let is_valid =
        values.len() == MetricKey::ALL.len() && values.iter().flatten().all(|value| value.is_finite());
    if is_valid { Ok(values) } else { Err(de::Error::custom("invalid metric values")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nan_is_stored_as_a_missing_value() {
        let mut figures = Figures::default();
        figures.set(MetricKey::HubCpu, f64::NAN);
        assert_eq!(figures.value(MetricKey::HubCpu), None);
    }
}
