//! Closed: closed clients at the station that saturates first.
//!
//! M/M/c//N, with any distribution of the time between visits, and three corrections: clients whose agents differ
//! arrive at rates that add up; waits with demands that are not exponential are those of Pollaczek and Khinchine; and
//! background load leaves only the rest of each core to the tasks. With epochs, it is applied to each of them.

use ceiling_model::coordination::Bottleneck;
use ceiling_scenario::{Scenario, Topology};

use super::super::FiniteSource;
use super::client::{Cycle, Mix};
use super::slowdown::Slowdowns;
use super::stations::bottlenecks;
use super::{Approximation, Prediction, mean};

/// The largest relative change of the throughput by demands that are not exponential with which the closed form counts
/// as accurate: the simulation lies between the two.
const CORRECTION_RATIO_MAX: f64 = 0.015;
/// Up to this many different clients the exact product form is used; beyond it each counts as an average one.
const PRODUCT_FORM_MAX: u32 = 1_000;
/// Weights are kept from overflowing by scaling when one passes this.
const SCALE_AT: f64 = 1e250;
/// Steps of the search for a wait; it takes a dozen.
const STEP_COUNT_MAX: usize = 200;
/// A wait is known when it is within this share of a demand.
const PRECISION: f64 = 1e-10;

/// The closed form for closed clients with an agent each.
pub(super) fn approximation(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    mix: Mix,
) -> Option<Approximation> {
    let bottlenecks = bottlenecks(scenario, topology, agent_count)?;
    let runs = bottlenecks.iter().map(|bottleneck| of_run(scenario, topology, agent_count, mix, bottleneck));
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

/// The closed form of one run.
fn of_run(
    scenario: &Scenario,
    topology: &Topology,
    agent_count: u32,
    mix: Mix,
    bottleneck: &Bottleneck,
) -> Option<Approximation> {
    let cycle = Cycle::of(scenario, topology, bottleneck, mix)?;
    // The classes of the agents at each station are not known.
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
    // Little's law: every client that does not think has a task under way.
    let latency_s = f64::from(agent_count) / throughput_hz - cycle.think_s;
    let prediction = Prediction {
        utilisation: (busy_cores / f64::from(bottleneck.cores)).min(1.0),
        throughput_hz,
        task_latency_s: bottleneck.is_on_path.then_some(latency_s),
    };
    Some(Approximation { prediction, is_accurate })
}

/// A station with its closed clients.
struct Station {
    cores: u32,
    demand_s: f64,
    /// The same on what background load leaves of a core.
    slowed_s: f64,
    /// Its wait ÷ that with exponential demands.
    wait_factor: f64,
    is_on_path: bool,
}

impl Station {
    /// `None` if the waits have no closed form.
    fn of(bottleneck: &Bottleneck, agent_count: u32) -> Option<Station> {
        let Bottleneck { cores, demand_s, wait_factor, is_on_path, .. } = *bottleneck;
        let background = f64::from(agent_count) * bottleneck.background_cores_per_agent / f64::from(cores);
        let left = (1.0 - background).max(f64::MIN_POSITIVE);
        let station = Station {
            cores,
            demand_s,
            slowed_s: demand_s / left,
            // A job waits for what is before it, and not for what comes while it is served.
            wait_factor: wait_factor * left,
            is_on_path,
        };
        wait_factor.is_finite().then_some(station)
    }

    fn is_exponential(&self) -> bool {
        !self.is_on_path || (self.wait_factor - 1.0).abs() < 1e-9
    }

    /// The same with exponential demands, on what background load leaves of a core.
    fn exponential(&self) -> Station {
        Station { demand_s: self.slowed_s, wait_factor: 1.0, ..*self }
    }

    /// Tasks per second of clients with these times between visits, each with its share of the clients.
    fn throughput_hz(&self, agent_count: u32, outside: &[(f64, f64)]) -> f64 {
        let agents = f64::from(agent_count);
        // What one client that is like all of them together does elsewhere, if a visit takes so long.
        let elsewhere_s = |visit_s: f64| match outside {
            [(_, outside_s)] => *outside_s,
            _ => 1.0 / outside.iter().map(|(share, at_s)| share / (at_s + visit_s)).sum::<f64>() - visit_s,
        };
        if !self.is_on_path {
            // No task waits for it as long as it keeps up.
            return (agents / elsewhere_s(0.0)).min(f64::from(self.cores) / self.slowed_s);
        }
        let source = |think_s| FiniteSource { cores: self.cores, demand_s: self.slowed_s, think_s };
        if (outside.len() == 1 && self.is_exponential()) || self.demand_s <= 0.0 {
            return source(elsewhere_s(0.0)).solve(agent_count).throughput_hz;
        }
        if self.is_exponential() && agent_count <= PRODUCT_FORM_MAX {
            return self.product_form_hz(agent_count, outside);
        }
        // The exponential station with the same throughput: what its wait is longer or shorter, its clients think less
        // or more.
        let like_this = |wait_s: f64| {
            let visit_s = self.demand_s + self.wait_factor * wait_s;
            let think_s = elsewhere_s(visit_s) + visit_s - self.slowed_s - wait_s;
            source(think_s.max(1e-9 * self.demand_s)).solve(agent_count)
        };
        let excess_s =
            |wait_s| like_this(wait_s).time_s.map_or(0.0, |time_s| time_s - self.slowed_s) - wait_s;
        let longest_s = agents * self.slowed_s / f64::from(self.cores);
        let wait_s = falling_root(excess_s, longest_s, PRECISION * self.demand_s);
        like_this(wait_s).throughput_hz
    }
}

impl Station {
    /// The exact throughput of clients that are not alike (Baskett, Chandy, Muntz and Palacios 1975): n of them are at
    /// the station with a probability in proportion to eₙ(1/Z₁, …, 1/Z_N) n! Sⁿ ÷ Π min(i, c), where eₙ is the
    /// elementary symmetric polynomial. It takes the square of their number.
    fn product_form_hz(&self, agent_count: u32, outside: &[(f64, f64)]) -> f64 {
        let cores = f64::from(self.cores);
        let mut weights = vec![1.0];
        let mut add = |rate_hz: f64| {
            weights.push(0.0);
            for place in (1..weights.len()).rev() {
                let present = place as f64;
                weights[place] += weights[place - 1] * rate_hz * self.demand_s * present / present.min(cores);
            }
            let largest = weights.iter().copied().fold(0.0, f64::max);
            if largest > SCALE_AT {
                weights.iter_mut().for_each(|weight| *weight /= largest);
            }
        };
        let whole = |share: f64| (share * f64::from(agent_count) + 1e-6) as u32;
        for (share, outside_s) in outside {
            (0..whole(*share)).for_each(|_| add(1.0 / outside_s));
        }
        // Who is left over where shares make no whole clients is like the mean of all.
        let mean_hz: f64 = outside.iter().map(|(share, outside_s)| share / outside_s).sum();
        let dealt: u32 = outside.iter().map(|(share, _)| whole(*share)).sum();
        (dealt..agent_count).for_each(|_| add(mean_hz));
        let busy = weights.iter().enumerate().map(|(present, weight)| cores.min(present as f64) * weight);
        busy.sum::<f64>() / weights.iter().sum::<f64>() / self.demand_s
    }
}

/// Where a falling function that is no less than zero at zero crosses it, up to `upper`: regula falsi, halving the
/// value at an end that stays (Dowell and Jarratt 1971).
fn falling_root(of: impl Fn(f64) -> f64, upper: f64, precision: f64) -> f64 {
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
    fn clients_that_are_alike_are_a_finite_source() {
        for (cores, agent_count) in [(1, 4), (4, 200), (8, 900)] {
            let source = FiniteSource { cores, demand_s: 0.2, think_s: 4.0 }.solve(agent_count);
            let found_hz = station(cores, 0.2).product_form_hz(agent_count, &[(0.25, 4.0), (0.75, 4.0)]);
            assert!((found_hz / source.throughput_hz - 1.0).abs() < 1e-9, "{found_hz}: {source:?}");
        }
    }

    /// With a wait factor next to 1, clients that are not alike are taken for as many that are.
    #[test]
    fn many_clients_are_as_good_as_the_mean_of_them() {
        for (cores, agent_count) in [(4, 60), (4, 122), (4, 400), (8, 1_000)] {
            let outside = [(0.5, 1.0), (0.5, 8.0)];
            let exact_hz = station(cores, 0.05).product_form_hz(agent_count, &outside);
            let nearly = Station { wait_factor: 1.0 + 1e-8, ..station(cores, 0.05) };
            let found_hz = nearly.throughput_hz(agent_count, &outside);
            assert!((found_hz / exact_hz - 1.0).abs() < 0.005, "{agent_count}: {found_hz} for {exact_hz}");
        }
    }

    /// One core, 27 clients that think for 6.078 s, demands of 195 ms: simulated by other means.
    #[test]
    fn demands_that_are_not_exponential_are_between_two_theories() {
        for (cv, simulated_hz) in [(0.0, 4.113), (1.0, 4.006), (2.0, 3.830)] {
            let own = Station { wait_factor: (1.0 + cv * cv) / 2.0, ..station(1, 0.195) };
            let found_hz = own.throughput_hz(27, &[(1.0, 6.078)]);
            let exponential_hz = own.exponential().throughput_hz(27, &[(1.0, 6.078)]);
            let bounds = (found_hz.min(exponential_hz) * 0.999, found_hz.max(exponential_hz) * 1.001);
            assert!((bounds.0..bounds.1).contains(&simulated_hz), "cv {cv}: {bounds:?}");
        }
    }
}
