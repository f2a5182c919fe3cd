//! Checks that each strategy saturates at the capacity that its closed form predicts.

use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::analysis::saturation;
use ceiling_model::swarm::Source;
use ceiling_scenario::Scenario;
use ceiling_sim::replicate_seed;
use ceiling_testing::{sized, two_forms};

use super::options::COORDINATION_OPTIONS;
use super::{Pair, loaded, pairs_without_problems};
use crate::sweep::{Sweep, load};

/// Returns the offered load on the bottleneck in each replicate, as a multiple of its capacity, or `None` if the
/// strategy reports no bottleneck.
///
/// N closed-loop clients saturate the bottleneck at N(D ÷ (Z + D) + b) = c, where D is the demand per task, Z the rest
/// of the cycle, b the background load per agent and c the number of cores.
fn loads_at(scenario: &Scenario, agent_count: u32) -> Option<Vec<f64>> {
    let plane = &scenario.topologies[0].coordination;
    let solve_s = scenario.workload.task.solve_s_mean();
    let source = Source::Closed { client_count: agent_count };
    let of_run = |replicate| {
        let seed = replicate_seed(scenario.seed, replicate);
        let bound = plane.bottleneck(&scenario.costs, source, agent_count, seed)?;
        let on_path_s = if bound.is_on_path { bound.demand_s } else { 0.0 };
        let costs = &scenario.costs;
        let at_inbox = costs.handling(costs.handle, bound.instruction_bytes)
            + costs.sending(costs.send, bound.result_bytes);
        let cycle_s = solve_s + at_inbox.as_s() + bound.further_s + on_path_s;
        let per_agent = bound.demand_s / cycle_s + bound.background_cores_per_agent;
        Some(f64::from(bound.agent_count_max()) * per_agent / f64::from(bound.cores))
    };
    (0..scenario.replicate_count).map(of_run).collect()
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

fn min(values: &[f64]) -> f64 {
    values.iter().copied().fold(f64::INFINITY, f64::min)
}

/// Returns the smallest agent count at which the load reaches `multiple` times the capacity. `aggregate` combines the
/// loads of the replicates. The search assumes that load grows with the agent count.
fn agent_count_at(scenario: &Scenario, multiple: f64, aggregate: fn(&[f64]) -> f64) -> Option<u32> {
    let is_enough = |agent_count: u32| Some(aggregate(&loads_at(scenario, agent_count)?) >= multiple);
    is_enough(1)?;
    let mut above = (0..17).map(|exponent| 1 << exponent).find(|size| is_enough(*size) == Some(true))?;
    let mut below = above / 2;
    while above - below > 1 {
        let middle = below.midpoint(above);
        *(if is_enough(middle)? { &mut above } else { &mut below }) = middle;
    }
    Some(above)
}

/// Returns the simulated utilization of the bottleneck at `multiple` times its capacity, combined over the replicates
/// by `aggregate`. Large swarms get shorter runs, because they produce enough samples sooner.
fn utilization_at(
    text: &str,
    overrides: &[&str],
    multiple: f64,
    aggregate: fn(&[f64]) -> f64,
) -> Option<f64> {
    let agent_count = agent_count_at(&loaded(text, overrides).scenario, multiple, aggregate)?;
    let size = format!("agents=[{agent_count}]");
    let length: &[&str] = if agent_count > 2_000 { &["duration=16 s", "warm_up=8 s"] } else { &[] };
    let sweep = Sweep::of_text(text, &[overrides, length, &[size.as_str()]].concat());
    Some(aggregate(&sweep.cells[0].values_of(MetricKey::HottestStation)))
}

/// The quick form omits the options of the strategies.
#[test]
fn every_strategy_saturates_at_its_predicted_capacity() {
    two_forms!();
    let low_overhead =
        ["topology.transport.latency=0 s", "agent.handle=50 us", "agent.send=50 us", "agent.step_cpu=0 s"];
    let mut tested_count = 0;
    for pair in pairs_without_problems() {
        let Pair { name, text, .. } = &pair;
        for settings in std::iter::once([].as_slice()).chain(COORDINATION_OPTIONS).take(sized(1, usize::MAX))
        {
            let settings = pair.coordination_overrides(settings);
            let overrides: Vec<&str> = settings.iter().map(String::as_str).chain(low_overhead).collect();
            let is_accepted = settings.is_empty() || load(text, &overrides).is_ok();
            // A bounded queue leaves its station idle while rejected messages wait to be resent.
            if !is_accepted || settings.iter().any(|setting| setting.contains("queue_capacity")) {
                continue;
            }
            // If agents are assigned to stations at random, each replicate has its own capacity.
            let below = utilization_at(text, &overrides, 0.7, mean);
            let (Some(below), Some(beyond)) = (below, utilization_at(text, &overrides, 1.3, min)) else {
                continue;
            };
            tested_count += 1;
            assert!(beyond > 0.98, "{name}, {settings:?}: utilization {beyond} at 1.3 × capacity");
            assert!(
                (0.6..0.75).contains(&below),
                "{name}, {settings:?}: utilization {below} at 0.7 × capacity"
            );
        }
    }
    assert!(tested_count >= 5, "too few strategies report a bottleneck");
}

/// `saturation` is the capacity that charts and tables show.
#[test]
fn the_reported_capacity_matches_the_bottleneck_of_the_strategy() {
    let low_overhead =
        ["topology.transport.latency=0 s", "agent.handle=0 s", "agent.step_cpu=0 s", "agent.send=0 s"];
    for Pair { name: pair, text, .. } in pairs_without_problems() {
        let scenario = loaded(&text, &low_overhead).scenario;
        let predicted = saturation(&scenario, &scenario.topologies[0]);
        let size = agent_count_at(&scenario, 1.0, mean);
        assert_eq!(predicted.map(|size| size.ceil() as u32), size, "{pair}: {predicted:?}");
    }
}

/// With open arrivals, capacity is a rate. Above that rate, the bottleneck is saturated and the run reports no steady
/// state.
#[test]
fn no_strategy_has_a_steady_state_above_its_maximum_rate() {
    two_forms!();
    for Pair { name: pair, text, .. } in pairs_without_problems() {
        let scenario = loaded(&text, &[]).scenario;
        let plane = &scenario.topologies[0].coordination;
        let seed = replicate_seed(scenario.seed, 0);
        let Some(bound) = plane.bottleneck(&scenario.costs, Source::Open, 2_000, seed) else { continue };
        let largest_ratio = f64::from(bound.agent_count_max()) / 2_000.0;
        let rate_hz = 1.3 * f64::from(bound.cores) / bound.demand_s / largest_ratio;
        let rate = format!("workload.arrivals.poisson.rate={rate_hz:.3} /s");
        let sweep = Sweep::of_text(
            &text,
            &[&rate, "agents=[2000]", "drain=10 s", sized("duration=40 s", "duration=120 s")],
        );
        let busy = sweep.mean("pair", 2_000, MetricKey::HottestStation);
        assert!(busy > 0.98, "{pair}: utilization {busy} at 1.3 × the maximum rate");
        assert_eq!(sweep.cells[0].status(), RunStatus::NoSteadyState, "{pair}");
    }
}
