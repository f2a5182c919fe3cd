//! The bill of a run: what each kind of work pays for each model and pool, and how the pools are used.

use serde::{Deserialize, Serialize};

use super::resource_id::ResourceId;

/// The days of a month of 730 hours.
pub const DAYS_PER_MONTH: f64 = 730.0 / 24.0;

/// The costs and the pools of a run, over whole cycles of its load.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Bill {
    /// What has a price. Empty if the cost is unknown.
    pub items: Vec<BillItem>,
    /// By kind of work: its total cost, if it has a single burst beside lasting work. It is then no part of the items.
    pub one_time_costs: Vec<Option<f64>>,
    /// The pools that vary or have a price. With streams, all pools that have a size.
    pub pools: Vec<PoolUse>,
    /// The length of a cycle of the load, if it has one.
    pub cycle_s: Option<f64>,
    /// By kind of work: the requests that end per second, in equal bins of that cycle.
    pub rates_hz: Vec<Vec<f32>>,
}

/// One line of a bill.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BillItem {
    /// The name of the model or the pool.
    pub name: String,
    /// The index of its pool, unless it has tokens.
    pub pool: Option<usize>,
    /// Its cost in a day, by kind of work. Work without kinds has one entry.
    pub costs_per_day: Vec<f64>,
}

/// The use of one pool.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PoolUse {
    /// Its name.
    pub name: String,
    /// Its resource.
    pub id: ResourceId,
    /// Whether an autoscaler or the demand sets its machines.
    pub is_scaled: bool,
    /// The mean number of machines that are paid.
    pub machine_count: f64,
    /// The fraction of their slots' time that work holds. `None` if no machine has run.
    pub busy_ratio: Option<f64>,
    /// The mean wait for a slot. `None` if no work has taken one.
    pub wait_s_mean: Option<f64>,
    /// The 95th percentile of that wait.
    pub wait_s_p95: Option<f64>,
    /// The mean machines in each bin of the cycle.
    pub machine_counts: Vec<f32>,
    /// The mean of the waits that begin in each bin.
    pub waits_s: Vec<f32>,
}

impl Bill {
    /// The cost of a day, if it is known.
    pub fn cost_per_day(&self) -> Option<f64> {
        self.items.iter().map(BillItem::cost_per_day).reduce(|sum, cost| sum + cost)
    }

    /// The cost of a day of the kind of work with this index.
    pub fn cost_per_day_of(&self, kind: usize) -> Option<f64> {
        self.items
            .iter()
            .filter_map(|item| item.costs_per_day.get(kind).copied())
            .reduce(|sum, cost| sum + cost)
    }

    /// The part of a day's cost that machines have.
    pub fn cost_of_machines(&self) -> f64 {
        self.items.iter().filter(|item| item.pool.is_some()).fold(0.0, |sum, item| sum + item.cost_per_day())
    }

    /// The line of the pool with this index.
    pub fn item_of(&self, pool: usize) -> Option<&BillItem> {
        self.items.iter().find(|item| item.pool == Some(pool))
    }

    /// The mean of the bills of a cell's runs. Those without the items of the first are left out.
    pub fn mean<'a>(bills: impl IntoIterator<Item = &'a Bill>) -> Option<Bill> {
        let mut all: Vec<&Bill> = bills.into_iter().collect();
        let first = *all.first()?;
        all.retain(|bill| (bill.items.len(), bill.pools.len()) == (first.items.len(), first.pools.len()));
        let of_kind = |item: usize, kind: usize| {
            mean(all.iter().map(|one| one.items[item].costs_per_day.get(kind).copied()))
        };
        let items = first.items.iter().enumerate().map(|(index, item)| BillItem {
            costs_per_day: (0..item.costs_per_day.len()).filter_map(|kind| of_kind(index, kind)).collect(),
            ..item.clone()
        });
        let pools = (0..first.pools.len())
            .map(|index| PoolUse::mean(&Vec::from_iter(all.iter().map(|one| &one.pools[index]))));
        let rates_hz = (0..first.rates_hz.len())
            .map(|kind| mean_bins(all.iter().filter_map(|one| one.rates_hz.get(kind))));
        Some(Bill {
            items: items.collect(),
            one_time_costs: (0..first.one_time_costs.len())
                .map(|kind| mean(all.iter().map(|one| *one.one_time_costs.get(kind)?)))
                .collect(),
            pools: pools.collect(),
            cycle_s: first.cycle_s,
            rates_hz: rates_hz.collect(),
        })
    }
}

impl BillItem {
    /// Its cost in a day, for all work.
    pub fn cost_per_day(&self) -> f64 {
        self.costs_per_day.iter().fold(0.0, |sum, cost| sum + cost)
    }
}

impl PoolUse {
    fn mean(runs: &[&PoolUse]) -> PoolUse {
        let of = |value: fn(&PoolUse) -> Option<f64>| mean(runs.iter().map(|one| value(one)));
        PoolUse {
            machine_count: of(|one| Some(one.machine_count)).unwrap_or(0.0),
            busy_ratio: of(|one| one.busy_ratio),
            wait_s_mean: of(|one| one.wait_s_mean),
            wait_s_p95: of(|one| one.wait_s_p95),
            machine_counts: mean_bins(runs.iter().map(|one| &one.machine_counts)),
            waits_s: mean_bins(runs.iter().map(|one| &one.waits_s)),
            ..runs[0].clone()
        }
    }
}

fn mean(values: impl Iterator<Item = Option<f64>>) -> Option<f64> {
    let (sum, count) = values.flatten().fold((0.0, 0.0), |(sum, count), value| (sum + value, count + 1.0));
    (count > 0.0).then(|| sum / count)
}

fn mean_bins<'a>(runs: impl Iterator<Item = &'a Vec<f32>>) -> Vec<f32> {
    let runs: Vec<&Vec<f32>> = runs.collect();
    let bin_count = runs.first().map_or(0, |bins| bins.len());
    let of_bin =
        |bin: usize| mean(runs.iter().map(|bins| Some((*bins.get(bin)?).into()))).unwrap_or(0.0) as f32;
    (0..bin_count).map(of_bin).collect()
}
