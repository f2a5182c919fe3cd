//! Finds the cheapest whole sizes that pass a test together, such as the cores of a hub and of its database.
//!
//! The search assumes that a larger size does no harm. If one does, the result still has passed the test.

use std::collections::BTreeMap;

use super::bisection::{Bisection, Bracket};
use super::trial::Trial;

/// A size is found to within this fraction of itself.
const RESOLUTION_RATIO: f64 = 0.01;

/// A step of the joint search adds this fraction of a size.
const STEP_RATIO: f64 = 0.03;

/// After this many steps, all sizes grow by this fraction in each.
const STEP_COUNT_MAX: usize = 16;
const COARSE_STEP_RATIO: f64 = 0.1;

/// One of the whole numbers that a search chooses.
#[derive(Clone, Copy, Debug)]
pub struct Size {
    /// No smaller value is tried.
    pub least: f64,
    /// The value that is tried first.
    pub guess: f64,
    /// No larger value is tried.
    pub ample: f64,
    /// The cost of each unit. A size without one is lowered last.
    pub price: f64,
}

/// Returns the cheapest values of `sizes` that pass `test`, or `None` if not even the ample ones do.
///
/// # Errors
/// Fails if a test fails to run.
pub fn cheapest_sizes<E>(
    sizes: &[Size],
    test: &mut dyn FnMut(&[f64]) -> Result<Trial, E>,
) -> Result<Option<Vec<f64>>, E> {
    let mut search = Sizing { sizes, test, known: BTreeMap::new() };
    let mut values: Vec<f64> = sizes.iter().map(|size| size.guess).collect();
    if !search.trial(&values)?.passes {
        let ample: Vec<f64> = sizes.iter().map(|size| size.ample).collect();
        if !search.trial(&ample)?.passes {
            return Ok(None);
        }
        for (index, size) in sizes.iter().enumerate() {
            values[index] = if size.price > 0.0 { search.lowest(&ample, index)? } else { size.ample };
        }
        values = search.raised_together(values)?;
    }
    let mut order: Vec<usize> = (0..sizes.len()).collect();
    order.sort_by(|one, other| sizes[*other].price.total_cmp(&sizes[*one].price));
    for index in order {
        values[index] = search.lowest(&values, index)?;
    }
    Ok(Some(values))
}

struct Sizing<'a, E> {
    sizes: &'a [Size],
    test: &'a mut dyn FnMut(&[f64]) -> Result<Trial, E>,
    known: BTreeMap<Vec<u64>, Trial>,
}

impl<E> Sizing<'_, E> {
    /// The lowest value of one size with which the `passing` values still pass. Steps grow from its guess.
    fn lowest(&mut self, passing: &[f64], index: usize) -> Result<f64, E> {
        let size = self.sizes[index];
        let mut bracket = Bracket { passes: passing[index], fails: size.least - 1.0 };
        let resolution = (RESOLUTION_RATIO * size.guess).floor().max(1.0);
        let mut step = resolution;
        let mut value = size.guess.min(bracket.passes - step);
        while bracket.fails < value && value < bracket.passes {
            if self.trial(&replaced(passing, index, value))?.passes {
                bracket.passes = value;
                value -= step;
            } else {
                bracket.fails = value;
                value += step;
            }
            step *= 2.0;
        }
        let allowed = &|value: f64| Some((value / resolution).ceil() * resolution);
        let found = Bisection { allowed, ..Bisection::WHOLE_NUMBERS }
            .narrow(bracket, |value| Ok(Some(self.trial(&replaced(passing, index, value))?.passes)))?;
        Ok(found.passes)
    }

    /// Sizes that each suffice next to ample ones can fail together, because their waits add up. Takes the step that helps most
    /// for its cost (marginal allocation; Fox 1966), until they pass.
    fn raised_together(&mut self, mut values: Vec<f64>) -> Result<Vec<f64>, E> {
        for _ in 0..STEP_COUNT_MAX {
            let before = self.trial(&values)?;
            if before.passes {
                return Ok(values);
            }
            let mut best: Option<(f64, Vec<f64>)> = None;
            for (index, size) in
                self.sizes.iter().enumerate().filter(|(index, size)| values[*index] < size.ample)
            {
                let step = (STEP_RATIO * values[index]).ceil().clamp(1.0, size.ample - values[index]);
                let raised = replaced(&values, index, values[index] + step);
                let after = self.trial(&raised)?;
                let gain = (before.excess - after.excess.max(0.0)) / (step * size.price);
                if best.as_ref().is_none_or(|(best, _)| gain > *best) {
                    best = Some((gain, raised));
                }
            }
            let Some((_, raised)) = best else { break };
            values = raised;
        }
        // This ends at the latest with the ample sizes, which have passed.
        while !self.trial(&values)?.passes {
            for (value, size) in values.iter_mut().zip(self.sizes) {
                *value = (*value + (COARSE_STEP_RATIO * *value).ceil().max(1.0)).min(size.ample);
            }
        }
        Ok(values)
    }

    fn trial(&mut self, values: &[f64]) -> Result<Trial, E> {
        let key: Vec<u64> = values.iter().map(|value| value.to_bits()).collect();
        if let Some(trial) = self.known.get(&key) {
            return Ok(*trial);
        }
        let trial = (self.test)(values)?;
        self.known.insert(key, trial);
        Ok(trial)
    }
}

fn replaced(values: &[f64], index: usize, value: f64) -> Vec<f64> {
    let mut values = values.to_vec();
    values[index] = value;
    values
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use super::*;

    /// The wait in two M/M/1 queues in a row, whose rates are the sizes, must be at most `limit`.
    fn tandem(values: &[f64], limit: f64) -> Trial {
        let wait: f64 =
            values.iter().zip([6.5, 11.2]).map(|(rate, load)| 1.0 / (rate - load).max(1e-9)).sum();
        Trial { passes: wait <= limit, excess: wait / limit - 1.0 }
    }

    fn cheapest(limit: f64) -> Option<Vec<f64>> {
        let sizes = [Size { least: 1.0, guess: 8.0, ample: 30.0, price: 1.0 }; 2];
        let Ok(found) = cheapest_sizes(&sizes, &mut |values| Ok::<_, Infallible>(tandem(values, limit)));
        found
    }

    #[test]
    fn sizes_whose_waits_add_up_are_as_cheap_as_by_brute_force() {
        for limit in [0.2, 0.3, 0.5, 0.8, 1.3, 2.1, 5.0] {
            let all = (1..=30).flat_map(|one| (1..=30).map(move |other| [one, other].map(f64::from)));
            let costs = all.filter(|values| tandem(values, limit).passes).map(|[one, other]| one + other);
            let found = cheapest(limit).unwrap();
            assert!(tandem(&found, limit).passes);
            assert_eq!(Some(found[0] + found[1]), costs.reduce(f64::min), "{limit}");
        }
    }

    #[test]
    fn nothing_is_found_if_the_ample_sizes_fail() {
        assert_eq!(cheapest(0.01), None);
    }
}
