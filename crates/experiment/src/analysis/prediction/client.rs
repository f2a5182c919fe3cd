//! Models the request cycle of a client with a dedicated agent, excluding the time at the bottleneck. Times are in
//! seconds.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::Sampler;
use ceiling_model::coordination::Bottleneck;
use ceiling_model::swarm::{AgentClass, Transport};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

/// Up to this agent count, the exact number of agents per class is used. Above it, the class weights are used.
const EXACT_MIX_AGENT_COUNT_MAX: u32 = 10_000;

/// The number of points used to integrate a quantile function.
const QUANTILES: u32 = 2_000;
/// The number of points per dimension used to integrate over two quantile functions.
const QUANTILES_2D: u32 = 150;

/// How agents are divided among the agent classes.
#[derive(Clone, Copy, Debug)]
pub(in crate::analysis) enum Mix {
    /// In whole numbers, as in a run with this many agents. Adding one agent changes the mix.
    Dealt(u32),
    /// In proportion to the class weights, so that results vary smoothly with the agent count.
    InProportion,
}

/// The request cycle of a plane's clients. Clients differ only in the processing time of their agents.
#[derive(Clone, Debug)]
pub(super) struct Cycle {
    /// The mean time between a completion and the next request.
    pub(super) think_s: f64,
    /// The time from a completion until the agent starts the next step.
    before_s: f64,
    /// The time from the end of a step until its result reaches the bottleneck.
    result_s: f64,
    /// All other time in a cycle.
    further_s: f64,
    /// The mean processing time of each agent class.
    class_times: Vec<ClassTime>,
}

/// The mean processing time of an agent class, and the fraction of the agents in that class.
#[derive(Clone, Copy, Debug)]
struct ClassTime {
    share: f64,
    mean_s: f64,
}

impl Cycle {
    /// The cycle of a closed client at a station, or of an agent of an open system, which has no think time.
    pub(super) fn of(
        scenario: &Scenario,
        topology: &Topology,
        bottleneck: &Bottleneck,
        mix: Mix,
    ) -> Option<Cycle> {
        let think = match &scenario.workload.arrivals {
            ArrivalPlan::Closed { think, clients_per_agent: 1, agents_per_client: 1 } => Some(think),
            ArrivalPlan::Closed { .. } => return None,
            _ => None,
        };
        let Bottleneck { result_bytes, instruction_bytes, is_instructed_ahead, further_s, .. } = *bottleneck;
        let wire_s = |bytes| wire_s(&topology.transport, bytes);
        let further_wire_s = bottleneck.further_bytes.iter().map(|bytes| wire_s(*bytes));
        let costs = &scenario.costs_of(topology);
        let handling_s = costs.handling(costs.handle, instruction_bytes).as_s();
        let sending = costs.sending(costs.send, result_bytes) + costs.step_cpu;
        let think_s = think.map_or(0.0, Sampler::mean);
        let before_s = match think {
            Some(think) if is_instructed_ahead => {
                let jitter = &topology.transport.jitter;
                let known_s = wire_s(instruction_bytes) - jitter.mean() + handling_s;
                mean_of_larger(think, known_s, jitter)
            }
            _ => think_s + (wire_s(instruction_bytes) + handling_s),
        };
        Some(Cycle {
            think_s,
            before_s,
            result_s: wire_s(result_bytes) + sending.as_s(),
            further_s: further_s + further_wire_s.sum::<f64>(),
            class_times: class_times(scenario, mix),
        })
    }

    /// Returns the cycle of agents without coordination.
    pub(super) fn alone(scenario: &Scenario, topology: &Topology) -> Option<Cycle> {
        let ArrivalPlan::Closed { think, clients_per_agent: 1, agents_per_client: 1 } =
            &scenario.workload.arrivals
        else {
            return None;
        };
        let (think_s, result_s) = (think.mean(), scenario.costs_of(topology).step_cpu.as_s());
        let class_times = class_times(scenario, Mix::InProportion);
        Some(Cycle { think_s, before_s: think_s, result_s, further_s: 0.0, class_times })
    }

    /// Returns `true` if all agents have the same mean processing time.
    pub(super) fn is_alike(&self) -> bool {
        self.class_times.len() == 1
    }

    /// Returns, for each class, its fraction of the clients and its time between visits to the bottleneck. Processing
    /// times are multiplied by `slowdown`.
    pub(super) fn outside(&self, slowdown: f64) -> Vec<(f64, f64)> {
        let outside =
            |class_time: &ClassTime| (class_time.share, self.around_s(slowdown * class_time.mean_s));
        self.class_times.iter().map(outside).collect()
    }

    /// Returns the mean per-client rate of a quantity. `of` maps an agent's processing time to the quantity per
    /// cycle, and `visit_s` is the time that each cycle spends at the bottleneck.
    pub(super) fn rate(&self, slowdown: f64, visit_s: f64, of: impl Fn(f64) -> f64) -> f64 {
        let rate = |class_time: &ClassTime| {
            let decide_s = slowdown * class_time.mean_s;
            class_time.share * (of(decide_s) / (self.around_s(decide_s) + visit_s))
        };
        self.class_times.iter().map(rate).sum()
    }

    /// Returns the cycle time outside the bottleneck for a processing time of `decide_s`.
    fn around_s(&self, decide_s: f64) -> f64 {
        self.before_s + decide_s + self.result_s + self.further_s
    }

    /// Returns the mean processing time over all agents.
    pub(super) fn decide_s(&self) -> f64 {
        self.class_times.iter().map(|class_time| class_time.share * class_time.mean_s).sum()
    }
}

/// Returns the mean processing time of each class, or a single entry if all classes have the same speed.
fn class_times(scenario: &Scenario, mix: Mix) -> Vec<ClassTime> {
    let solve_s = scenario.workload.solve_s_mean();
    let classes = &scenario.classes;
    let Some(first) = classes.first() else { return vec![ClassTime { share: 1.0, mean_s: solve_s }] };
    if classes.iter().all(|class| class.speed == first.speed) {
        return vec![ClassTime { share: 1.0, mean_s: solve_s / first.speed }];
    }
    let dealt = match mix {
        Mix::Dealt(agent_count) if agent_count <= EXACT_MIX_AGENT_COUNT_MAX => {
            AgentClass::deal(classes, agent_count)
        }
        _ => Vec::new(),
    };
    let total: f64 = classes.iter().map(|class| class.share).sum();
    let class_time = |class: &AgentClass| {
        let count = dealt.iter().filter(|speed| **speed == class.speed).count();
        // `count` covers all classes with this speed, so it is split evenly among them.
        let same_speed_count = classes.iter().filter(|other| other.speed == class.speed).count();
        let share = match dealt.len() {
            0 => class.share / total,
            agents => count as f64 / agents as f64 / same_speed_count as f64,
        };
        ClassTime { share, mean_s: solve_s / class.speed }
    };
    classes.iter().map(class_time).filter(|class_time| class_time.share > 0.0).collect()
}

/// Returns the mean network delay of a message.
fn wire_s(transport: &Transport, bytes: u32) -> f64 {
    let transfer = transport.bandwidth.map(|bandwidth| bandwidth.transfer(Bytes::new(bytes.into())));
    transport.latency.as_s() + transport.jitter.mean() + transfer.map_or(0.0, SimDuration::as_s)
}

/// Returns E[max(`time`, `known_s` + `random`)], computed as the mean of `time` plus the expected amount by which the
/// other term exceeds it.
fn mean_of_larger(time: &Sampler, known_s: f64, random: &Sampler) -> f64 {
    if time.is_constant() && random.is_constant() {
        return time.mean().max(known_s + random.mean());
    }
    let count = if time.is_constant() || random.is_constant() { QUANTILES } else { QUANTILES_2D };
    let quantiles = |distribution: &Sampler| -> Vec<f64> {
        let count = if distribution.is_constant() { 1 } else { count };
        (0..count).map(|index| distribution.quantile((f64::from(index) + 0.5) / f64::from(count))).collect()
    };
    let (times_s, randoms_s) = (quantiles(time), quantiles(random));
    let excess_s = |other_s: &f64| -> f64 {
        times_s.iter().map(|time_s| (known_s + other_s - time_s).max(0.0)).sum::<f64>() / times_s.len() as f64
    };
    time.mean() + randoms_s.iter().map(excess_s).sum::<f64>() / randoms_s.len() as f64
}

#[cfg(test)]
mod tests {
    use ceiling_core::random::{Distribution, NoTables};

    use super::*;

    #[test]
    fn the_mean_of_a_maximum_matches_closed_forms() {
        let exponential = |ms| {
            let distribution = Distribution::Exponential { mean: SimDuration::from_ms(ms) };
            distribution.sampler(&mut NoTables).expect("the distribution is valid")
        };
        let (think, jitter, none) = (exponential(300), exponential(100), exponential(0));
        // t + m e^(−t/m).
        let larger_s = mean_of_larger(&think, 0.3, &none);
        assert!((larger_s - 0.3 * (1.0 + libm::exp(-1.0))).abs() < 1e-4, "{larger_s}");
        // For two exponentials, the mean of the maximum is the sum of the means minus the mean of the minimum.
        let larger_s = mean_of_larger(&think, 0.0, &jitter);
        assert!((larger_s - (0.3 + 0.1 - 0.075)).abs() < 1e-3, "{larger_s}");
    }
}
