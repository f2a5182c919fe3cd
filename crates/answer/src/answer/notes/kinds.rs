//! The verdict and the cost of each kind of work, if the kinds have their own streams, and the pools that scale.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Bill, MetricKey, PoolUse};
use ceiling_experiment::run::queues::runs_of_group;
use ceiling_experiment::run::{RunResult, judged_estimate};
use ceiling_model::workload::ArrivalPlan;
use ceiling_search::judge::measured::Measured;
use ceiling_search::judge::{Judgement, KindVerdict, Sample, judge};

use crate::answer::{Note, Observed};

/// How one kind of work fares at a load.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct KindRow {
    /// Its name.
    pub name: String,
    /// How much of it arrives.
    pub load: KindLoad,
    /// Its verdict.
    pub verdict: KindVerdict,
    /// The 95th percentile of its latency or, for a batch, the time until its last job is done.
    pub time_s: Option<f64>,
    /// Its part of the bill.
    pub cost_per_day: Option<f64>,
    /// Its total cost instead, if it has a single burst.
    pub one_time_cost: Option<f64>,
}

/// How much of a kind of work arrives.
#[derive(Clone, Copy, Debug)]
pub enum KindLoad {
    /// The requests per second in its peak.
    Rate(f64),
    /// The jobs of a batch, and the seconds until the next.
    Batch(f64, Option<f64>),
}

impl KindRow {
    /// The row of each kind in the runs of a `sample`, which has this `judgement`. Empty unless the kinds have streams.
    pub fn all(sample: Sample<'_>, judgement: &Judgement) -> Vec<KindRow> {
        let (workload, bill) = (&sample.scenario.workload, mean_bill(sample.runs));
        let mean = |metric| judged_estimate(sample.runs, metric).map(|cost| cost.mean);
        let day_count = mean(MetricKey::TotalCost)
            .zip(mean(MetricKey::CostPerDay))
            .map(|(total, daily)| if daily > 0.0 { total / daily } else { 0.0 });
        let rates = Measured(sample.runs).kind_rates().iter().filter(|_| sample.scenario.has_streams());
        let rows = workload.kinds.0.iter().zip(rates).enumerate().map(|(index, (kind, rate))| {
            let (load, metric) = match workload.arrivals_of(index) {
                ArrivalPlan::Bursts(bursts) => (
                    KindLoad::Batch(rate.batch_count, bursts.every.map(SimDuration::as_s)),
                    MetricKey::TaskLatencyMax,
                ),
                _ => (KindLoad::Rate(rate.peak_hz()), MetricKey::TaskLatencyP95),
            };
            let is_lasting = day_count.is_none() && workload.only_burst_at(index).is_none();
            KindRow {
                name: kind.name.clone(),
                load,
                verdict: judgement.of_kind(sample, index),
                time_s: judged_estimate(&runs_of_group(sample.runs, index, metric), metric)
                    .map(|time| time.mean),
                cost_per_day: bill
                    .as_ref()
                    .filter(|_| is_lasting)
                    .and_then(|bill| bill.cost_per_day_of(index)),
                one_time_cost: bill.as_ref().filter(|_| !is_lasting).and_then(|bill| match day_count {
                    Some(count) => Some(count * bill.cost_per_day_of(index)?),
                    None => *bill.one_time_costs.get(index)?,
                }),
            }
        });
        rows.collect()
    }
}

/// The mean bill of the `runs`, if they have one.
pub fn mean_bill(runs: &[RunResult]) -> Option<Bill> {
    Bill::mean(runs.iter().filter_map(|run| run.judged().figures.bill()))
}

pub(super) fn notes(observed: &Observed<'_>) -> Vec<Note> {
    let Some(at) = observed.focus() else { return Vec::new() };
    let is_scaled = |pool: &PoolUse| pool.is_scaled && pool.wait_s_p95.is_some();
    let pools: Vec<PoolUse> =
        mean_bill(at.runs).into_iter().flat_map(|bill| bill.pools).filter(is_scaled).collect();
    let has_verdict = observed.scenario().pools().vary() && !pools.is_empty();
    let of_pools = has_verdict.then(|| Note::ScaledPools {
        pools,
        load: Some(at.load.clone()).filter(|_| !observed.is_stated(&at)),
    });
    let stated = observed
        .at_stated_load()
        .filter(|_| observed.scenario().has_streams() && !observed.asks_for_ceiling());
    let of_kinds = stated.map(|at| {
        let sample = observed.sample(&at);
        let own = observed.answer.judgement.clone().filter(|_| observed.stated.len() == 1);
        (KindRow::all(sample, &own.unwrap_or_else(|| judge(sample))), at.load)
    });
    let of_kinds =
        of_kinds.filter(|(rows, _)| !rows.is_empty()).map(|(rows, load)| Note::Kinds { load, rows });
    of_pools.into_iter().chain(of_kinds).collect()
}
