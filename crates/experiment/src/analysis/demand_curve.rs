//! The utilization of one resource as a function of the load.
//!
//! By the utilization law, utilization is the throughput times the demand per task (Denning and Buzen 1978). It is
//! proportional to the load only while that demand is constant. So a curve has two parts, which add up to a measured
//! utilization `u` at a reference load. At `f` times that load, the utilization is
//!
//! ```text
//! u × ((1 − fraction) × f + fraction × growth(f))
//! ```
//!
//! The demand per task rises with the load if `growth(f)` grows faster than `f`, and otherwise it falls.

/// A utilization hardly depends on the load if 1 % more load changes it by less than this many percent. The load at which
/// it reaches a level would then have more than ten times the relative error of the utilization.
const ELASTICITY_MIN: f64 = 0.1;

/// The utilization up to which batching keeps a server from filling in proportion. It is the default requirement, so that
/// the ceiling of such a server is the same fraction of its capacity as that of any other resource.
const BATCHED_RATIO: f64 = 0.8;

/// A higher utilization has no useful odds.
const ODDS_RATIO_MAX: f64 = 0.999;

/// This many doublings cover every load, and this many halvings of one doubling exhaust the 53 bits of an `f64`.
const STEP_COUNT: usize = 64;

/// The utilization of a resource at one load.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Reading {
    /// The load, in any unit. A curve keeps the unit of its readings.
    pub load: f64,
    /// The utilization at that load.
    pub utilization: f64,
}

impl Reading {
    /// The power of the load with which the utilization has grown since `other`.
    pub fn exponent_since(self, other: Reading) -> f64 {
        libm::log(self.utilization / other.utilization) / libm::log(self.load / other.load)
    }
}

/// How a part of a utilization grows with the multiple `f` of the reference load. Each is 1 at `f` = 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Growth {
    /// `f` to this power.
    Power(f64),
    /// `f × (1 + log₂ f)`: each task searches an index, which grows with the load.
    Logarithmic,
    /// `f`, except that the odds `g ÷ (1 − g)` of the result `g` are proportional to `f` below `BATCHED_RATIO`.
    Batched,
}

impl Growth {
    /// Heartbeats and polls cost the same at any load.
    pub const CONSTANT: Growth = Growth::Power(0.0);
    /// Each task visits something of which the load brings more, such as every connected agent.
    pub const QUADRATIC: Growth = Growth::Power(2.0);

    fn at(self, factor: f64) -> f64 {
        match self {
            Growth::Power(exponent) => libm::pow(factor, exponent),
            Growth::Logarithmic => factor * (1.0 + libm::log2(factor)),
            Growth::Batched if factor >= BATCHED_RATIO => factor,
            Growth::Batched => {
                let odds = odds(BATCHED_RATIO) * factor / BATCHED_RATIO;
                odds / (1.0 + odds)
            }
        }
    }

    /// The derivative at `f` = 1.
    fn slope(self) -> f64 {
        match self {
            Growth::Power(exponent) => exponent,
            Growth::Logarithmic => 1.0 + std::f64::consts::LOG2_E,
            Growth::Batched => 1.0,
        }
    }
}

/// The utilization that each load needs of one resource. It exceeds 1 beyond the resource's capacity.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct DemandCurve {
    reference: Reading,
    growth: Growth,
    /// The fraction of the reference's utilization that follows `growth`. The rest is proportional to the load.
    fraction: f64,
}

impl DemandCurve {
    /// A constant demand per task, which saturates the resource at the load `capacity`.
    pub fn with_capacity(capacity: f64) -> DemandCurve {
        DemandCurve::proportional(Reading { load: capacity, utilization: 1.0 })
    }

    /// The power of the load that has `utilization` at a lighter `load`, and saturates at `capacity`. It is at most
    /// the square.
    pub fn bent(capacity: f64, load: f64, utilization: f64) -> DemandCurve {
        let saturated = Reading { load: capacity, utilization: 1.0 };
        let exponent = saturated.exponent_since(Reading { load, utilization });
        let is_known = exponent.is_finite() && exponent > 0.0;
        DemandCurve::power(saturated, if is_known { exponent.min(2.0) } else { 1.0 })
    }

    /// A constant demand per task.
    pub fn proportional(reference: Reading) -> DemandCurve {
        DemandCurve::power(reference, 1.0)
    }

    /// A utilization that is proportional to a power of the load.
    pub fn power(reference: Reading, exponent: f64) -> DemandCurve {
        DemandCurve { reference, growth: Growth::Power(exponent), fraction: 1.0 }
    }

    /// The constant demand per task of all `readings` together. Returns `None` if the resource was idle.
    pub fn pooled(readings: &[Reading]) -> Option<DemandCurve> {
        let utilization: f64 = readings.iter().map(|one| one.utilization).sum();
        (utilization > 0.0).then(|| DemandCurve::with_capacity(total_load(readings) / utilization))
    }

    /// The curve of a fixed amount of work, where the "load" of the `readings` is a size that divides it. Each reading is
    /// weighted by that size. Returns `None` without readings.
    pub fn pooled_inverse(readings: &[Reading]) -> Option<DemandCurve> {
        let weight = total_load(readings);
        let work: f64 = readings.iter().map(|one| one.load * one.load * one.utilization).sum();
        (weight > 0.0).then(|| DemandCurve::power(Reading { load: work / weight, utilization: 1.0 }, -1.0))
    }

    /// The curve through two readings, of which one part follows `growth`.
    ///
    /// It is proportional if the demand per task has changed in the other direction than `growth` allows. A constant part is
    /// at most the whole.
    pub fn through(reference: Reading, other: Reading, growth: Growth) -> DemandCurve {
        let factor = other.load / reference.load;
        let fraction = (other.utilization / reference.utilization - factor) / (growth.at(factor) - factor);
        match growth {
            _ if fraction <= 0.0 || !fraction.is_finite() => DemandCurve::proportional(reference),
            Growth::CONSTANT => DemandCurve { reference, growth, fraction: fraction.min(1.0) },
            _ => DemandCurve { reference, growth, fraction },
        }
    }

    /// A server that is busy while it has any call, and serves more calls in larger batches. The odds of its utilization
    /// are proportional to the load, as `reading` measures them. From `BATCHED_RATIO` upward, the utilization itself is.
    pub fn batched(reading: Reading) -> DemandCurve {
        let odds_factor = odds(reading.utilization.min(ODDS_RATIO_MAX)) / odds(BATCHED_RATIO);
        let reference = Reading { load: reading.load / (BATCHED_RATIO * odds_factor), utilization: 1.0 };
        DemandCurve { reference, growth: Growth::Batched, fraction: 1.0 }
    }

    /// The curve with `factor` times the demand at every load.
    pub fn scaled(mut self, factor: f64) -> DemandCurve {
        self.reference.utilization *= factor;
        self
    }

    /// The fraction of the utilization at the reference load that is not proportional to the load.
    pub fn disproportional_fraction(&self) -> f64 {
        if self.growth == Growth::Power(1.0) { 0.0 } else { self.fraction }
    }

    /// The utilization that `load` needs.
    pub fn at(&self, load: f64) -> f64 {
        (self.reference.utilization * self.multiple_at(load / self.reference.load)).max(0.0)
    }

    /// The load at which the utilization is `level`. It is 0 if the utilization grows with the load, and exceeds `level` at
    /// any load. Returns `None` if no load gets there, or if the utilization hardly depends on the load.
    pub fn reaches(&self, level: f64) -> Option<f64> {
        let multiple = level / self.reference.utilization;
        if !multiple.is_finite() || self.elasticity().abs() < ELASTICITY_MIN {
            return None;
        }
        let factor = match self.growth {
            Growth::Power(exponent) if self.fraction == 1.0 => libm::pow(multiple, 1.0 / exponent),
            _ => self.factor_of(multiple)?,
        };
        Some(factor * self.reference.load)
    }

    /// The load at which rising `parts` together have the utilization `level`. Returns `None` if none of them gets there.
    pub fn sum_reaches(parts: &[DemandCurve], level: f64) -> Option<f64> {
        let mut beyond = parts.iter().filter_map(|part| part.reaches(level)).reduce(f64::min)?;
        let mut before = 0.0;
        for _ in 0..STEP_COUNT {
            let middle = f64::midpoint(before, beyond);
            if parts.iter().map(|part| part.at(middle)).sum::<f64>() >= level {
                beyond = middle;
            } else {
                before = middle;
            }
        }
        Some(beyond)
    }

    /// The utilization at `factor` times the reference load, as a multiple of that at the reference load.
    fn multiple_at(&self, factor: f64) -> f64 {
        let proportional = if self.fraction == 1.0 { 0.0 } else { (1.0 - self.fraction) * factor };
        proportional + self.fraction * self.growth.at(factor)
    }

    /// The derivative of [`DemandCurve::multiple_at`] at the reference load.
    fn elasticity(&self) -> f64 {
        1.0 - self.fraction + self.fraction * self.growth.slope()
    }

    /// The inverse of [`DemandCurve::multiple_at`].
    fn factor_of(&self, multiple: f64) -> Option<f64> {
        let needs_more = multiple > 1.0;
        let is_beyond = |factor: f64| (self.multiple_at(factor) >= multiple) == needs_more;

        // Double or halve the load, whichever leads toward the level, until it is passed.
        let is_rising = self.elasticity() > 0.0;
        let step = if needs_more == is_rising { 2.0 } else { 0.5 };
        let mut factors = std::iter::successors(Some(step), |factor| Some(factor * step)).take(STEP_COUNT);
        let Some(mut beyond) = factors.find(|factor| is_beyond(*factor)) else {
            return (is_rising && !needs_more).then_some(0.0);
        };

        // Bisect the last step.
        let mut before = beyond / step;
        for _ in 0..STEP_COUNT {
            let middle = f64::midpoint(before, beyond);
            if is_beyond(middle) {
                beyond = middle;
            } else {
                before = middle;
            }
        }
        Some(beyond)
    }
}

/// The sum of the loads of `readings`.
pub fn total_load(readings: &[Reading]) -> f64 {
    readings.iter().map(|one| one.load).sum()
}

fn odds(ratio: f64) -> f64 {
    ratio / (1.0 - ratio)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reading(law: impl Fn(f64) -> f64, load: f64) -> Reading {
        Reading { load, utilization: law(load) }
    }

    /// The curve through the readings of `law` at the loads 20 and 5.
    fn fitted(law: impl Fn(f64) -> f64, growth: Growth) -> DemandCurve {
        DemandCurve::through(reading(&law, 20.0), reading(&law, 5.0), growth)
    }

    #[track_caller]
    fn assert_near(actual: f64, expected: f64) {
        assert!((actual / expected - 1.0).abs() < 1e-9, "{actual} is not {expected}");
    }

    /// Checks both directions of `curve`, on both sides of its readings.
    #[track_caller]
    fn assert_follows(curve: DemandCurve, law: impl Fn(f64) -> f64) {
        for load in [2.0, 5.0, 19.0, 20.0, 21.0, 64.0, 3_000.0] {
            assert_near(curve.at(load), law(load));
            assert_near(curve.reaches(law(load)).expect("the law gets there"), load);
        }
    }

    #[test]
    fn a_constant_demand_saturates_at_the_service_rate() {
        let law = |hz: f64| hz * 0.04;
        assert_follows(DemandCurve::proportional(reading(law, 20.0)), law);
        assert_follows(DemandCurve::with_capacity(25.0), law);
    }

    #[test]
    fn heartbeats_add_a_constant() {
        let law = |hz: f64| 0.3 + hz * 0.01;
        let curve = fitted(law, Growth::CONSTANT);
        assert_follows(curve, law);
        assert_near(curve.disproportional_fraction(), 0.3 / 0.5);
        assert_eq!(curve.reaches(0.2), Some(0.0));
    }

    #[test]
    fn a_scan_of_all_agents_grows_with_their_square() {
        let law = |count: f64| count * (2e-3 + count * 1e-4);
        assert_follows(fitted(law, Growth::QUADRATIC), law);
        let only_scan = fitted(|count| count * count * 1e-4, Growth::QUADRATIC);
        assert_near(only_scan.reaches(1.0).expect("it grows"), 100.0);
    }

    #[test]
    fn parts_reach_a_level_together() {
        let parts = [
            fitted(|count| count * 2e-3, Growth::QUADRATIC),
            fitted(|count| count * count * 6e-5, Growth::QUADRATIC),
        ];
        assert_near(DemandCurve::sum_reaches(&parts, 0.8).expect("they grow"), 100.0);
    }

    #[test]
    fn the_search_of_an_index_grows_with_the_logarithm() {
        let law = |hz: f64| hz * (5e-3 + 1e-3 * libm::log2(hz));
        assert_follows(fitted(law, Growth::Logarithmic), law);
    }

    #[test]
    fn hits_that_rise_with_the_load_lower_the_demand() {
        let law = |hz: f64| 0.1 * hz.sqrt();
        let exponent = reading(law, 20.0).exponent_since(reading(law, 5.0));
        assert_follows(DemandCurve::power(reading(law, 20.0), exponent), law);
    }

    #[test]
    fn fixed_work_needs_less_of_each_agent_as_they_get_more() {
        let law = |count: f64| 12.0 / count;
        let readings = [14.0, 15.0, 30.0].map(|count| reading(law, count));
        assert_follows(DemandCurve::pooled_inverse(&readings).expect("it has readings"), law);
    }

    #[test]
    fn pooled_readings_give_the_total_busy_time_per_task() {
        let readings = [Reading { load: 10.0, utilization: 0.1 }, Reading { load: 30.0, utilization: 0.7 }];
        let curve = DemandCurve::pooled(&readings).expect("it has readings");
        assert_near(curve.at(1.0), 0.8 / 40.0);
        assert_eq!(DemandCurve::pooled(&[]), None);
    }

    #[test]
    fn a_batching_server_fills_by_its_odds_and_then_in_proportion() {
        let law = |hz: f64| if hz < 40.0 { hz / (10.0 + hz) } else { hz / 50.0 };
        assert_follows(DemandCurve::batched(reading(law, 20.0)), law);
    }

    #[test]
    fn a_scaled_demand_keeps_its_shape() {
        let law = |hz: f64| 0.3 + hz * 0.01;
        assert_follows(fitted(law, Growth::CONSTANT).scaled(2.0), |hz| 2.0 * law(hz));
    }

    #[test]
    fn a_change_in_the_other_direction_is_not_followed() {
        let rising = |hz: f64| hz * hz * 1e-3;
        assert_follows(fitted(rising, Growth::CONSTANT), |hz| hz * 0.02);
        let falling = |hz: f64| 0.2 + hz * 0.01;
        assert_follows(fitted(falling, Growth::QUADRATIC), |hz| hz * 0.02);
    }

    #[test]
    fn an_idle_or_constant_utilization_reaches_no_level() {
        assert_eq!(DemandCurve::proportional(reading(|_| 0.0, 20.0)).reaches(0.8), None);
        assert_eq!(fitted(|hz| 0.5 + hz * 1e-4, Growth::CONSTANT).reaches(0.8), None);
        let declining = fitted(|hz| 0.5 - hz * 1e-3, Growth::CONSTANT);
        assert_eq!(declining.reaches(0.8), None);
        assert_near(declining.at(1_000.0), 0.48);
    }
}
