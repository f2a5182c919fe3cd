//! Finds the cheapest way to meet the requirements by changing several keys together.

use ceiling_experiment::run::ExperimentError;
use ceiling_scenario::{Loaded, VariedKey};
use ceiling_search::search::what_if::{Budget, Effort, Part, Size, Trial, Variant, cheapest_sizes};

use super::Session;

/// The steps into which the range of a key is divided, unless it takes whole numbers.
const STEP_COUNT: f64 = 100.0;

/// The most knobs that are tried in both directions. Further ones are only raised.
const TWO_WAY_COUNT_MAX: usize = 4;

/// A key that may change, at a price.
#[derive(Clone, Debug)]
pub struct PricedKnob {
    /// The key.
    pub key: VariedKey,
    /// Its value in the scenario.
    pub current: f64,
    /// Its lowest and highest value.
    pub ends: (f64, f64),
    /// The cost of each unit of change.
    pub price: f64,
}

/// The values of a knob toward one end of its range.
#[derive(Clone, Copy)]
struct Direction {
    current: f64,
    end: f64,
    step: f64,
    step_count: f64,
}

impl Direction {
    /// The value after `count` steps. The first one leads into the range.
    fn value(self, count: f64) -> f64 {
        if count == 0.0 {
            self.current
        } else {
            ceiling_numbers::rounded(self.end - (self.step_count - count) * self.step, 12)
        }
    }
}

impl PricedKnob {
    /// The cost of changing it to `value`.
    pub fn cost_of(&self, value: f64) -> f64 {
        self.price * (value - self.current).abs()
    }

    /// Up, and then down.
    fn directions(&self) -> impl Iterator<Item = Direction> {
        let start = self.current.clamp(self.ends.0, self.ends.1);
        [self.ends.1, self.ends.0].into_iter().filter(move |end| *end != start).map(move |end| {
            let (step, count) = match self.key.is_whole {
                true => ((end - start).signum(), (end - start).abs().ceil()),
                false => ((end - start) / STEP_COUNT, STEP_COUNT),
            };
            Direction {
                current: self.current,
                end,
                step,
                step_count: count + f64::from(start != self.current),
            }
        })
    }
}

impl Session<'_> {
    /// The cheapest values of `knobs` with which a topology meets its requirements, if there are any.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn cheapest_combination(
        &self,
        loaded: &Loaded,
        topology: usize,
        knobs: &[PricedKnob],
    ) -> Result<Option<Vec<f64>>, ExperimentError> {
        let original = Variant::new(self.study, loaded, topology, &self.execution);
        let mut combinations: Vec<Vec<Direction>> = vec![Vec::new()];
        for (index, knob) in knobs.iter().enumerate() {
            let directions = knob.directions().take(if index < TWO_WAY_COUNT_MAX { 2 } else { 1 });
            let extended = directions.flat_map(|direction| {
                combinations.iter().map(move |known| [&known[..], &[direction]].concat())
            });
            combinations = extended.collect();
        }
        let mut found = Vec::new();
        for directions in combinations {
            found.extend(cheapest_along(&original, knobs, &directions)?);
        }
        let cost = |values: &[f64]| -> f64 {
            knobs.iter().zip(values).map(|(knob, value)| knob.cost_of(*value)).sum()
        };
        Ok(found.into_iter().min_by(|one, other| cost(one).total_cmp(&cost(other))))
    }
}

fn cheapest_along(
    original: &Variant<'_>,
    knobs: &[PricedKnob],
    directions: &[Direction],
) -> Result<Option<Vec<f64>>, ExperimentError> {
    let size = |(knob, direction): (&PricedKnob, &Direction)| Size {
        least: 0.0,
        guess: 0.0,
        ample: direction.step_count,
        price: knob.price * direction.step.abs(),
    };
    let sizes: Vec<Size> = knobs.iter().zip(directions).map(size).collect();
    let values = |steps: &[f64]| -> Vec<f64> {
        directions.iter().zip(steps).map(|(direction, count)| direction.value(*count)).collect()
    };
    let found = cheapest_sizes::<ExperimentError>(&sizes, &mut |steps| {
        let variant = knobs.iter().zip(values(steps)).fold(original.clone(), |variant, (knob, value)| {
            match VariedKey::is_size(&knob.key.key) {
                true => variant.with_agents(value as u32),
                false => variant.with([knob.key.assignment(value)]),
            }
        });
        let done =
            variant.run_until_clear(&Effort::of_replicates(0..1), Budget::INITIAL.of(Part::SizeTrial))?;
        Ok(done.map_or(Trial::FAILED, |done| Trial::of(&done.judgement)))
    })?;
    Ok(found.map(|steps| values(&steps)))
}
