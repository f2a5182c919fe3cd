//! Finds the cheapest sizes of the pools with a price with which a load holds. Each may be raised or lowered.
//!
//! The listed prices guide the search, and the measured bill chooses among its trials that hold.

use ceiling_core::metrics::{BillItem, MetricKey};
use ceiling_experiment::run::ExperimentError;
use ceiling_scenario::{Loaded, Pool};
use ceiling_search::judge::{Flags, Raise};
use ceiling_search::search::what_if::{JudgedRuns, Size, cheapest_sizes};

use super::failing_load::FailingLoad;
use super::resized::{Resized, flags_of};
use crate::answer::mean_bill;
use crate::basis::dimension::Dimension;

/// The maximum of an autoscaler has this fraction of a machine's price in the search, because only running machines cost.
const MAXIMUM_PRICE_RATIO: f64 = 0.01;

/// The cost of the pools that scale is known to within this fraction. Among such trials, that with the fewest changes is taken.
const NOISE_RATIO: f64 = 0.02;

/// The `least` of an autoscaler is not lowered if all its machines cost less than this fraction of the bill.
const MINOR_RATIO: f64 = 0.01;

/// One number that a purchase chooses, in machines.
struct Choice {
    /// Its key, and its value in the scenario.
    path: String,
    written: f64,
    /// What the key counts for each machine.
    step: f64,
    size: Size,
    /// Whether it is the `least` of the choice before it.
    is_least: bool,
}

/// A trial that holds.
struct Offer {
    changes: Vec<Resized>,
    /// The measured cost of the machines in a day, and the part of that whose pools scale.
    cost: f64,
    scaled_cost: f64,
    listed_cost: f64,
}

/// The cheapest purchase, given the `raised` limits with which the `load` holds. Returns `None` if no size has a price.
pub(in crate::basis) fn cheapest(
    load: &FailingLoad<'_>,
    raised: &[Resized],
) -> Result<Option<(Flags, Vec<Raise>)>, ExperimentError> {
    let (Some(loaded), cell) = (load.variant.loaded(), load.variant.cell()) else { return Ok(None) };
    let variant = |changes: &[Resized]| load.variant.with_flags(&flags_of(loaded, cell, changes).0);
    let Some(holding) = load.run(&variant(raised))? else { return Ok(None) };
    let pools =
        loaded.scenario.pools().followed(&loaded.scenario.topologies[cell.topology], cell.agent_count);
    let mut choices: Vec<Choice> = Vec::new();
    for own in pools.iter().filter_map(|pool| Choice::of_pool(pool, load, loaded, raised, &holding)) {
        // The agents of all roles can have one size and one autoscaler.
        let new = own.into_iter().filter(|one| choices.iter().all(|known| known.path != one.path));
        choices.extend(new.collect::<Vec<_>>());
    }
    if choices.is_empty() {
        return Ok(None);
    }
    let mut offers = Vec::from_iter(Offer::of(raised.to_vec(), &holding, f64::INFINITY));
    let sizes: Vec<Size> = choices.iter().map(|choice| choice.size).collect();
    cheapest_sizes(&sizes, &mut |counts| {
        let changes = changes(&choices, counts, raised);
        let trial = load.trial(&variant(&changes))?;
        let listed_cost = sizes.iter().zip(counts).map(|(size, count)| size.price * count).sum();
        let done = trial.passes.then(|| load.run(&variant(&changes))).transpose()?.flatten();
        offers.extend(done.and_then(|done| Offer::of(changes, &done, listed_cost)));
        Ok::<_, ExperimentError>(trial)
    })?;
    let cost_max =
        offers.iter().map(|one| one.cost + NOISE_RATIO * one.scaled_cost).fold(f64::INFINITY, f64::min);
    let cheap = offers.into_iter().filter(|one| one.cost <= cost_max);
    let best = cheap.min_by(|one, other| {
        one.changes.len().cmp(&other.changes.len()).then(one.listed_cost.total_cmp(&other.listed_cost))
    });
    Ok(best.map(|offer| flags_of(loaded, cell, &offer.changes)))
}

/// The changes that give the `choices` these `counts`, with the `raised` limits that have no price.
fn changes(choices: &[Choice], counts: &[f64], raised: &[Resized]) -> Vec<Resized> {
    let of_choice = |(index, choice): (usize, &Choice)| {
        let count = if choice.is_least { counts[index].min(counts[index - 1]) } else { counts[index] };
        Resized { path: choice.path.clone(), from: choice.written, to: count * choice.step }
    };
    let unpriced = raised.iter().filter(|one| choices.iter().all(|choice| choice.path != one.path)).cloned();
    choices.iter().enumerate().map(of_choice).chain(unpriced).filter(|one| one.from != one.to).collect()
}

impl Choice {
    /// The size of a `pool` with a price, and its `least`. The `holding` runs have the `raised` limits.
    fn of_pool(
        pool: &Pool,
        load: &FailingLoad<'_>,
        loaded: &Loaded,
        raised: &[Resized],
        holding: &JudgedRuns,
    ) -> Option<Vec<Choice>> {
        let (cell, keys) = (load.variant.cell(), loaded.file.keys());
        // Units on demand cost the same at any size.
        let price = pool.config.price_per_hour.filter(|_| !pool.is_on_demand())?;
        let limits = holding.limits();
        let resource = limits
            .iter()
            .filter(|one| pool.provides(&one.id))
            .max_by(|one, other| one.utilization.total_cmp(&other.utilization))?;
        let own = Dimension::of(loaded, cell, resource)?;
        let (written, step) = (own.written?, keys.size_step(cell.topology, &own.key));
        let held = |path: &str, written: f64| {
            raised.iter().find(|one| one.path == path).map_or(written, |one| one.to)
        };
        let size = held(&own.key, written);
        let dimension = Dimension { written: Some(size), demand: size * resource.utilization, ..own };
        let [guess, ample] = [dimension.needed(), dimension.ample()].map(|slots| (slots / step).ceil());
        let least_path = keys.least_of(cell.topology, pool.of, &dimension.key);
        let own_price = if least_path.is_some() { MAXIMUM_PRICE_RATIO * price } else { price };
        // The least maximum of an autoscaler is known once it has been raised.
        let is_settled = least_path.is_some() && size > written;
        let [least, guess] = if is_settled { [size / step; 2] } else { [1.0, guess] };
        let of_size = Choice {
            path: dimension.key,
            written,
            step,
            size: Size { least, guess, ample, price: own_price },
            is_least: false,
        };
        let of_least = least_path.map(|path| {
            let written = keys.count(&path).map_or(0.0, f64::from);
            let guess = held(&path, written).min(ample);
            let is_minor = holding
                .mean(MetricKey::CostPerDay)
                .is_some_and(|cost| 24.0 * price * guess < MINOR_RATIO * cost);
            // A timetable that is scaled to zero would be lost.
            let least = if is_minor { guess } else { f64::from(keys.timetable(&path).is_some()) };
            let size = Size { least, guess, ample, price };
            Choice { path, written, step: 1.0, size, is_least: true }
        });
        Some([of_size].into_iter().chain(of_least).collect())
    }
}

impl Offer {
    fn of(changes: Vec<Resized>, done: &JudgedRuns, listed_cost: f64) -> Option<Offer> {
        let bill = mean_bill(&done.runs)?;
        let scaled =
            bill.items.iter().filter(|item| item.pool.is_some_and(|index| bill.pools[index].is_scaled));
        Some(Offer {
            changes,
            cost: bill.cost_of_machines(),
            scaled_cost: scaled.map(BillItem::cost_per_day).sum(),
            listed_cost,
        })
    }
}
