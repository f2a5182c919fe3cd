//! Chooses the designs that no other beats by more than rounding and noise.

use ceiling_core::metrics::MetricKey;

use super::cpu_need::CpuNeed;
use super::design::Design;
use super::model_cost::CostDifference;

/// A month of 730 hours.
const MONTH_S: f64 = 730.0 * 3_600.0;

/// The CPU decides from one core on, plus this fraction of it, by which the runs may be off.
const CPU_ERROR_RATIO: f64 = 0.02;

/// Without a price of the cores, they decide only if the model costs are known to within this fraction.
const SAME_COST_RATIO: f64 = 0.01;

/// A lead is clear from this multiple of what decides.
pub(super) const CLEAR_FACTOR: f64 = 1.5;

/// The work and the prices for which designs are compared.
#[derive(Clone, Copy, Debug)]
pub struct Pricing {
    /// The price of a core for a month.
    pub core_price: Option<f64>,
    /// The most requests per second that any design completes. A design whose closed-loop clients wait longer would
    /// otherwise seem cheaper.
    request_hz: f64,
    has_model_prices: bool,
}

/// How much cheaper one design is than another.
#[derive(Clone, Copy, Debug)]
pub struct Lead {
    /// The saving as a multiple of the least that decides. It is negative if the other design is cheaper.
    pub(super) factor: f64,
    /// Whether a little other noise would let the model costs decide otherwise.
    is_fragile: bool,
    /// Whether it needs less CPU, by more than rounding and noise.
    pub saves_cpu: bool,
    /// Whether it pays its models less, by more than noise.
    pub saves_on_models: bool,
    /// The saving in a month. It needs a price of the cores.
    pub monthly_saving: Option<f64>,
    /// The noise in the difference of the model costs, as a fraction of them.
    pub model_noise_ratio: f64,
}

/// The cheapest designs.
#[derive(Clone, Debug)]
pub struct Choice {
    /// Their indices, the fastest first.
    pub cheapest: Vec<usize>,
    /// The index of the design that comes next, and the lead over it.
    pub next: Option<(usize, Lead)>,
    /// What they were compared for.
    pub pricing: Pricing,
}

impl Pricing {
    pub(super) fn of(designs: &[Design], core_price: Option<f64>) -> Pricing {
        let sized = || designs.iter().filter(|design| design.at_target.is_some());
        Pricing {
            core_price,
            request_hz: sized().filter_map(Design::mean_hz).fold(0.0, f64::max),
            has_model_prices: sized().all(|design| !design.model_costs.is_empty()),
        }
    }

    /// The requests per second for which every design pays its models, if they have prices.
    pub fn priced_hz(self) -> Option<f64> {
        Some(self.request_hz).filter(|hz| self.has_model_prices && *hz > 0.0)
    }

    /// What the whole cores and the models of a design cost in a month, if the cores have a price.
    pub(super) fn monthly_cost(self, design: &Design) -> Option<f64> {
        let request_count = MONTH_S * self.priced_hz().unwrap_or(0.0);
        Some(design.cores?.total() * self.core_price? + request_count * design.model_cost.unwrap_or(0.0))
    }

    /// The CPU that `design` needs for the common work.
    pub fn cpu(self, design: &Design) -> CpuNeed {
        let own_hz = design.mean_hz().filter(|hz| *hz > 0.0);
        design.cpu.scaled(own_hz.map_or(1.0, |hz| self.request_hz / hz))
    }

    /// Money decides. Without a price of the cores, that is the model cost, and then the CPU.
    pub fn lead(self, design: &Design, other: &Design) -> Lead {
        let [own, others] = [design, other].map(|one| self.cpu(one));
        let saved_cores = others.cores - own.cores;
        let error_cores =
            CPU_ERROR_RATIO * own.cores.min(others.cores) + own.error_cores + others.error_cores;
        let of_cpu = saved_cores / (1.0 + error_cores);
        let models =
            self.priced_hz().and_then(|_| CostDifference::of(design, other)).filter(|one| !one.is_none());
        let of_models = models.map_or(0.0, |one| one.saving / one.noise);
        let model_noise_ratio = models.map_or(0.0, CostDifference::noise_ratio);

        let request_count = MONTH_S * self.request_hz;
        let monthly_saving = self.core_price.filter(|price| *price > 0.0).map(|price| {
            let cores = if of_cpu.abs() > 1.0 { saved_cores } else { 0.0 };
            price * cores + request_count * models.map_or(0.0, |one| one.saving)
        });
        let factor = match (models, monthly_saving.zip(self.core_price)) {
            (None, _) => of_cpu,
            (Some(models), Some((saving, price))) => {
                let cpu_error = if of_cpu.abs() > 1.0 { price * error_cores } else { 0.0 };
                let factor = saving / (request_count * models.noise + cpu_error);
                // The sum is no clearer than the clearer of its parts.
                factor.signum() * factor.abs().min(of_models.abs().max(of_cpu.abs()))
            }
            (Some(_), None) if of_models.abs() > 1.0 || model_noise_ratio > SAME_COST_RATIO => of_models,
            (Some(_), None) => of_cpu,
        };
        let saves_on_models = of_models > 1.0;
        let is_near_limit =
            of_models < -1.0 / CLEAR_FACTOR || CLEAR_FACTOR * model_noise_ratio > SAME_COST_RATIO;
        let is_fragile = monthly_saving.is_none() && !saves_on_models && is_near_limit;
        Lead {
            factor,
            is_fragile,
            saves_cpu: of_cpu > 1.0,
            saves_on_models,
            monthly_saving,
            model_noise_ratio,
        }
    }
}

impl Choice {
    pub(super) fn among(designs: &[Design], pricing: Pricing) -> Choice {
        let candidates: Vec<usize> =
            (0..designs.len()).filter(|index| designs[*index].is_candidate()).collect();
        let lead = |one: usize, other: usize| pricing.lead(&designs[one], &designs[other]);
        let lag =
            |index: &usize| candidates.iter().map(|other| lead(*other, *index).factor).fold(0.0, f64::max);
        // Three designs can beat each other in a circle, by a little CPU and a little model cost.
        let lag_max = candidates.iter().map(lag).fold(f64::INFINITY, f64::min).max(1.0);
        let unbeaten: Vec<usize> = candidates.iter().copied().filter(|index| lag(index) <= lag_max).collect();
        // A design that only a loser beats still ties.
        let (mut cheapest, others): (Vec<usize>, Vec<usize>) = candidates.iter().partition(|index| {
            unbeaten.contains(index) || unbeaten.iter().all(|best| lead(*best, **index).factor <= 1.0)
        });
        let latency_s = |index: &usize| designs[*index].worst(MetricKey::TaskLatencyMean).unwrap_or(0.0);
        cheapest.sort_by(|one, other| latency_s(one).total_cmp(&latency_s(other)));
        let leads = others.into_iter().map(|index| (index, lead(cheapest[0], index)));
        let next = leads.min_by(|one, other| one.1.factor.total_cmp(&other.1.factor));
        Choice { cheapest, next, pricing }
    }

    /// Whether several designs tie, or the lead is small.
    pub fn is_close(&self) -> bool {
        self.cheapest.len() > 1
            || self.next.is_some_and(|(_, lead)| lead.factor < CLEAR_FACTOR || lead.is_fragile)
    }

    /// Whether all designs of another choice are among these.
    pub(super) fn includes(&self, other: &Choice) -> bool {
        other.cheapest.iter().all(|index| self.cheapest.contains(index))
    }
}
