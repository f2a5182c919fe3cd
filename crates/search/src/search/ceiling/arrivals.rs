//! A control variate for the random arrivals of a replicate.
//!
//! Utilization differs between replicates mostly because more workflows arrive in some windows than in others. The same
//! random gaps or think times, with one constant latency and without queues, give nearly the same surplus, and the mean of
//! that simple system is known. Dividing by the surplus removes this noise.

use std::ops::Range;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Sampler;
use ceiling_model::swarm::Workload;
use ceiling_model::workload::{ArrivalPlan, Generator, GeneratorConfig};
use ceiling_scenario::Scenario;
use ceiling_sim::replicate_seed;

use super::steadiness::has_constant_work;
use crate::search::what_if::WARM_UP_CYCLE_COUNT;

/// Whether the first think time spreads the clients as later ones do: it is memoryless, and no shorter than a latency.
fn starts_out_of_step(think: &Sampler, latency_s: f64) -> bool {
    is_exponential(think) && think.mean() >= latency_s
}

/// Whether workflows arrive without waves from the start of a run.
pub(super) fn are_memoryless(arrivals: &ArrivalPlan, latency_s: f64) -> bool {
    match arrivals {
        ArrivalPlan::Closed { think, .. } => starts_out_of_step(think, latency_s),
        ArrivalPlan::Open { gap, .. } => is_exponential(gap),
        ArrivalPlan::Bursts(_) | ArrivalPlan::Trace(_) | ArrivalPlan::Streams { .. } => false,
    }
}

fn is_exponential(times: &Sampler) -> bool {
    times.cv() == 1.0 && (times.quantile(0.5) / times.mean() - std::f64::consts::LN_2).abs() < 1e-9
}

/// The arrivals in the measurement window of a cell.
pub(super) struct WindowArrivals<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) agent_count: u32,
    pub(super) ramp: SimDuration,
    pub(super) window_s: Range<f64>,
    /// The latency that every workflow is taken to have. Its error only weakens the control.
    pub(super) latency_s: f64,
}

impl WindowArrivals<'_> {
    /// The work in the window of a replicate, relative to its mean. `None` if that mean is not known.
    pub(super) fn surplus(&self, replicate: u32) -> Option<f64> {
        let WindowArrivals { scenario, agent_count, ramp, ref window_s, latency_s } = *self;
        if !has_constant_work(scenario) || scenario.workload.sessions.is_some() || latency_s <= 0.0 {
            return None;
        }
        let (seed, arrivals) = (replicate_seed(scenario.seed, replicate), &scenario.workload.arrivals);
        let config = GeneratorConfig { seed, agent_count, ramp, ..GeneratorConfig::default() };
        let mut generator = Generator::new(&scenario.workload, config).ok()?;
        let within_s = |at_s: f64| ((at_s + latency_s).min(window_s.end) - at_s.max(window_s.start)).max(0.0);
        let (rate_hz, work_s): (f64, f64) = match arrivals {
            ArrivalPlan::Closed { think, .. }
                if starts_out_of_step(think, latency_s)
                    && window_s.start >= WARM_UP_CYCLE_COUNT * latency_s =>
            {
                let client_count = arrivals.client_count(agent_count) as u32;
                let of_client = |client: u32| {
                    let times_s = (0..).scan(-latency_s, |at_s, number| {
                        *at_s += latency_s + generator.closed_task(client, number).think.as_s();
                        (*at_s < window_s.end).then_some(*at_s)
                    });
                    times_s.map(within_s).sum::<f64>()
                };
                (f64::from(client_count) / (think.mean() + latency_s), (0..client_count).map(of_client).sum())
            }
            ArrivalPlan::Open { gap, rate } if is_exponential(gap) && window_s.start >= latency_s => {
                let times_s = std::iter::from_fn(|| Some(generator.next_arrival().ok()??.at.as_s()));
                (rate.hz(agent_count), times_s.take_while(|at_s| *at_s < window_s.end).map(within_s).sum())
            }
            _ => return None,
        };
        Some(work_s / (rate_hz * latency_s * (window_s.end - window_s.start)))
            .filter(|ratio| ratio.is_normal())
    }
}

#[cfg(test)]
mod tests {
    use ceiling_experiment::analysis::Estimate;

    use super::*;
    use crate::search::ceiling::fixtures::hubs;

    const THINK: &str = "workload.arrivals.closed.think={ exponential = { mean = '6 s' } }";

    fn surpluses(arrivals: &str, opens_s: f64) -> Option<Vec<f64>> {
        let scenario = &hubs(&[arrivals]);
        let arrivals = WindowArrivals {
            ramp: SimDuration::ZERO,
            scenario,
            agent_count: 500,
            window_s: opens_s..opens_s + 12.0,
            latency_s: 6.0,
        };
        (0..100).map(|replicate| arrivals.surplus(replicate)).collect()
    }

    #[test]
    fn the_mean_surplus_is_one() {
        for arrivals in [THINK, "workload.arrivals.poisson.rate='50 /s'"] {
            let surpluses = surpluses(arrivals, 18.0).expect("the mean is known");
            let Estimate { mean, half_width, .. } =
                Estimate::with_confidence(&surpluses, 0.999).expect("it has values");
            assert!(
                half_width.is_some_and(|half| (mean - 1.0).abs() < half && half < 0.015),
                "{arrivals}: {mean}"
            );
        }
    }

    #[test]
    fn clients_that_may_still_be_in_step_have_no_known_mean() {
        assert_eq!(surpluses(THINK, 12.0), None);
        for think in
            ["'6 s'", "{ exponential = { mean = '1 s' } }", "{ lognormal = { mean = '6 s', cv = 1 } }"]
        {
            assert_eq!(surpluses(&format!("workload.arrivals.closed.think={think}"), 18.0), None, "{think}");
        }
    }
}
