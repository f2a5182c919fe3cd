//! The closed form for a closed system, based on its bottleneck station.
//!
//! The model is M/M/c//N with any distribution of the time between visits, plus three corrections. Clients with agents
//! of different speeds have their arrival rates added. Non-exponential service times use the Pollaczek–Khinchine wait.
//! Background load reduces the core capacity available to tasks. If the scenario has epochs, the model is applied to
//! each epoch.

use ceiling_model::coordination::Bottleneck;
use ceiling_scenario::{Scenario, Topology};

use super::super::FiniteSource;
use super::client::{Cycle, Mix};
use super::slowdown::Slowdowns;
use super::stations::bottlenecks;
use super::{Approximation, Prediction, mean};

/// The closed form counts as accurate if the correction for non-exponential service times changes the throughput by at
/// most this fraction. The simulated value lies between the corrected and the uncorrected one.
const CORRECTION_RATIO_MAX: f64 = 0.015;
/// The exact product form is used for up to this many heterogeneous clients. With more, each is treated as an average
/// client.
const PRODUCT_FORM_MAX: u32 = 1_000;
/// Weights are rescaled when one exceeds this value, to avoid overflow.
const SCALE_AT: f64 = 1e250;
/// The iteration limit of the root finder, which typically needs about a dozen.
const STEP_COUNT_MAX: usize = 200;
/// The tolerance of the computed wait, as a fraction of the service time.
const PRECISION: f64 = 1e-10;

/// Returns the prediction for closed-loop clients that each have a dedicated agent.
pub(super) fn approximation(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    mix: Mix,
) -> Option<Approximation> {
    let bottlenecks = bottlenecks(scenario, topology, agent_count)?;
    let runs =
        bottlenecks.iter().map(|bottleneck| predict_run(scenario, topology, agent_count, mix, bottleneck));
    let runs = runs.collect::<Option<Vec<Approximation>>>()?;
    let mean_of =
        |value: &dyn Fn(&Prediction) -> f64| mean(runs.iter().map(|run| (value(&run.prediction), 1.0)));
    let latency_s = runs[0].prediction.task_latency_s;
    let prediction = Prediction {
        utilisation: mean_of(&|run| run.utilisation),
        throughput_hz: mean_of(&|run| run.throughput_hz),
        task_latency_s: latency_s.map(|first| mean_of(&|run| run.task_latency_s.unwrap_or(first))),
    };
    Some(Approximation { prediction, is_accurate: runs.iter().all(|run| run.is_accurate) })
}

/// Returns the prediction for a single run.
fn predict_run(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    mix: Mix,
    bottleneck: &Bottleneck,
) -> Option<Approximation> {
    let cycle = Cycle::of(scenario, topology, bottleneck, mix)?;
    // With several stations, the mix of agent classes at each one is unknown.
    if bottleneck.agent_counts.len() > 1 && !cycle.is_alike() {
        return None;
    }
    let slowdowns = Slowdowns::of(scenario, cycle.decide_s())?;
    let mut is_accurate = true;
    let groups = bottleneck.agent_counts.iter().copied().filter(|agents| *agents > 0);
    let solved_hz = groups.map(|agents| {
        let station = Station::of(bottleneck, agents)?;
        let solved_hz = |station: &Station| {
            slowdowns.throughput_hz(f64::from(agents), cycle.decide_s(), |slowdown| {
                station.throughput_hz(agents, &cycle.outside(slowdown))
            })
        };
        let found_hz = solved_hz(&station)?;
        if !station.is_exponential() {
            is_accurate &=
                (found_hz / solved_hz(&station.exponential())? - 1.0).abs() <= CORRECTION_RATIO_MAX;
        }
        Some(found_hz)
    });
    let solved_hz = solved_hz.collect::<Option<Vec<f64>>>()?;
    let busiest_hz = solved_hz.iter().copied().fold(0.0, f64::max);
    let throughput_hz: f64 = solved_hz.iter().sum();
    let largest = f64::from(bottleneck.agent_count_max());
    let busy_cores = busiest_hz * bottleneck.demand_s + largest * bottleneck.background_cores_per_agent;
    // Little's law: every client that is not thinking has a task in progress.
    let latency_s = f64::from(agent_count) / throughput_hz - cycle.think_s;
    let prediction = Prediction {
        utilisation: (busy_cores / f64::from(bottleneck.cores)).min(1.0),
        throughput_hz,
        task_latency_s: bottleneck.is_on_path.then_some(latency_s),
    };
    Some(Approximation { prediction, is_accurate })
}

/// A station that serves closed-loop clients.
struct Station {
    cores: u32,
    demand_s: f64,
    /// The service time, stretched because background load takes part of each core.
    slowed_s: f64,
    /// The ratio of the mean wait to the mean wait with exponential service times.
    wait_factor: f64,
    is_on_path: bool,
}

impl Station {
    /// Returns `None` if there is no closed form for the wait.
    fn of(bottleneck: &Bottleneck, agent_count: u32) -> Option<Station> {
        let Bottleneck { cores, demand_s, wait_factor, is_on_path, .. } = *bottleneck;
        let background = f64::from(agent_count) * bottleneck.background_cores_per_agent / f64::from(cores);
        let free_ratio = (1.0 - background).max(f64::MIN_POSITIVE);
        let station = Station {
            cores,
            demand_s,
            slowed_s: demand_s / free_ratio,
            // A job only waits for work that is ahead of it, not for background work that arrives during its service.
            wait_factor: wait_factor * free_ratio,
            is_on_path,
        };
        wait_factor.is_finite().then_some(station)
    }

    fn is_exponential(&self) -> bool {
        !self.is_on_path || (self.wait_factor - 1.0).abs() < 1e-9
    }

    /// Returns this station with exponential service times, stretched by the background load.
    fn exponential(&self) -> Station {
        Station { demand_s: self.slowed_s, wait_factor: 1.0, ..*self }
    }

    /// Returns the throughput in tasks per second. `outside` holds, for each class, its fraction of the clients and its
    /// time between visits.
    fn throughput_hz(&self, agent_count: u32, outside: &[(f64, f64)]) -> f64 {
        let agents = f64::from(agent_count);
        // The time between visits of an equivalent average client, given the duration of a visit.
        let elsewhere_s = |visit_s: f64| match outside {
            [(_, outside_s)] => *outside_s,
            _ => {
                1.0 / outside.iter().map(|(fraction, at_s)| fraction / (at_s + visit_s)).sum::<f64>()
                    - visit_s
            }
        };
        if !self.is_on_path {
            // The station is off the critical path, so it only limits the throughput once it saturates.
            return (agents / elsewhere_s(0.0)).min(f64::from(self.cores) / self.slowed_s);
        }
        let source = |think_s| FiniteSource { cores: self.cores, demand_s: self.slowed_s, think_s };
        if (outside.len() == 1 && self.is_exponential()) || self.demand_s <= 0.0 {
            return source(elsewhere_s(0.0)).solve(agent_count).throughput_hz;
        }
        if self.is_exponential() && agent_count <= PRODUCT_FORM_MAX {
            return self.product_form_hz(agent_count, outside);
        }
        // Solve an equivalent exponential station, whose think time absorbs the difference between its wait and the
        // real one.
        let equivalent = |wait_s: f64| {
            let visit_s = self.demand_s + self.wait_factor * wait_s;
            let think_s = elsewhere_s(visit_s) + visit_s - self.slowed_s - wait_s;
            source(think_s.max(1e-9 * self.demand_s)).solve(agent_count)
        };
        let excess_s =
            |wait_s| equivalent(wait_s).time_s.map_or(0.0, |time_s| time_s - self.slowed_s) - wait_s;
        let longest_s = agents * self.slowed_s / f64::from(self.cores);
        let wait_s = root_of_decreasing(excess_s, longest_s, PRECISION * self.demand_s);
        equivalent(wait_s).throughput_hz
    }
}

impl Station {
    /// Returns the exact throughput of heterogeneous clients (Baskett, Chandy, Muntz and Palacios 1975).
    ///
    /// The probability that n clients are at the station is proportional to eₙ(1/Z₁, …, 1/Z_N) n! Sⁿ ÷ Π min(i, c),
    /// where eₙ is the elementary symmetric polynomial. This takes O(N²) time.
    fn product_form_hz(&self, agent_count: u32, outside: &[(f64, f64)]) -> f64 {
        let cores = f64::from(self.cores);
        let mut weights = vec![1.0];
        let mut add = |rate_hz: f64| {
            weights.push(0.0);
            for index in (1..weights.len()).rev() {
                let present = index as f64;
                weights[index] += weights[index - 1] * rate_hz * self.demand_s * present / present.min(cores);
            }
            let largest = weights.iter().copied().fold(0.0, f64::max);
            if largest > SCALE_AT {
                weights.iter_mut().for_each(|weight| *weight /= largest);
            }
        };
        let whole = |fraction: f64| (fraction * f64::from(agent_count) + 1e-6) as u32;
        for (fraction, outside_s) in outside {
            (0..whole(*fraction)).for_each(|_| add(1.0 / outside_s));
        }
        // Clients left over after rounding the class sizes down get the mean rate.
        let mean_hz: f64 = outside.iter().map(|(fraction, outside_s)| fraction / outside_s).sum();
        let dealt: u32 = outside.iter().map(|(fraction, _)| whole(*fraction)).sum();
        (dealt..agent_count).for_each(|_| add(mean_hz));
        let busy = weights.iter().enumerate().map(|(present, weight)| cores.min(present as f64) * weight);
        busy.sum::<f64>() / weights.iter().sum::<f64>() / self.demand_s
    }
}

/// Finds the root in [0, `upper`] of a decreasing function that is non-negative at zero. Uses the Illinois variant of
/// regula falsi (Dowell and Jarratt 1971).
fn root_of_decreasing(of: impl Fn(f64) -> f64, upper: f64, precision: f64) -> f64 {
    let (mut low, mut high) = (0.0, upper);
    let (mut at_low, mut at_high) = (of(low), of(high));
    if at_low <= 0.0 || at_high >= 0.0 {
        return if at_low <= 0.0 { low } else { high };
    }
    let mut was_low = None;
    for _ in 0..STEP_COUNT_MAX {
        let between = (low * at_high - high * at_low) / (at_high - at_low);
        let found = of(between);
        if found.abs() <= precision || high - low <= precision {
            return between;
        }
        let is_low = found > 0.0;
        if is_low {
            (low, at_low) = (between, found);
        } else {
            (high, at_high) = (between, found);
        }
        if was_low == Some(is_low) {
            *(if is_low { &mut at_high } else { &mut at_low }) /= 2.0;
        }
        was_low = Some(is_low);
    }
    f64::midpoint(low, high)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn station(cores: u32, demand_s: f64) -> Station {
        Station { cores, demand_s, slowed_s: demand_s, wait_factor: 1.0, is_on_path: true }
    }

    #[test]
    fn identical_clients_match_the_finite_source_model() {
        for (cores, agent_count) in [(1, 4), (4, 200), (8, 900)] {
            let source = FiniteSource { cores, demand_s: 0.2, think_s: 4.0 }.solve(agent_count);
            let found_hz = station(cores, 0.2).product_form_hz(agent_count, &[(0.25, 4.0), (0.75, 4.0)]);
            assert!((found_hz / source.throughput_hz - 1.0).abs() < 1e-9, "{found_hz}: {source:?}");
        }
    }

    /// A wait factor slightly different from 1 forces the average-client approximation.
    #[test]
    fn the_average_client_approximation_matches_the_product_form() {
        for (cores, agent_count) in [(4, 60), (4, 122), (4, 400), (8, 1_000)] {
            let outside = [(0.5, 1.0), (0.5, 8.0)];
            let exact_hz = station(cores, 0.05).product_form_hz(agent_count, &outside);
            let nearly = Station { wait_factor: 1.0 + 1e-8, ..station(cores, 0.05) };
            let found_hz = nearly.throughput_hz(agent_count, &outside);
            assert!((found_hz / exact_hz - 1.0).abs() < 0.005, "{agent_count}: {found_hz} for {exact_hz}");
        }
    }

    /// One core, 27 clients, 6.078 s think time and 195 ms service time. The reference values come from an independent
    /// simulation.
    #[test]
    fn simulated_throughput_lies_between_the_corrected_and_exponential_forms() {
        for (cv, simulated_hz) in [(0.0, 4.113), (1.0, 4.006), (2.0, 3.830)] {
            let own = Station { wait_factor: (1.0 + cv * cv) / 2.0, ..station(1, 0.195) };
            let found_hz = own.throughput_hz(27, &[(1.0, 6.078)]);
            let exponential_hz = own.exponential().throughput_hz(27, &[(1.0, 6.078)]);
            let bounds = (found_hz.min(exponential_hz) * 0.999, found_hz.max(exponential_hz) * 1.001);
            assert!((bounds.0..bounds.1).contains(&simulated_hz), "cv {cv}: {bounds:?}");
        }
    }
}
