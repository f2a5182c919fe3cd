//! Client: the cycle of a client with an agent of its own, without the time at the bottleneck, in seconds.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Bytes;
use ceiling_core::random::Sampler;
use ceiling_model::coordination::Bottleneck;
use ceiling_model::swarm::{AgentClass, Transport};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Scenario, Topology};

/// Up to this size the agents of each class are counted; beyond it their shares are used.
const DEALT_MAX: u32 = 10_000;

/// Points at which a quantile function is evaluated to integrate it.
const QUANTILES: u32 = 2_000;
/// The same for each of two quantile functions.
const QUANTILES_OF_TWO: u32 = 150;

/// How the agents of a swarm divide among the classes.
#[derive(Clone, Copy, Debug)]
pub(in crate::analysis) enum Mix {
    /// In whole numbers, as in a swarm of this size: one more agent changes the mix.
    Dealt(u32),
    /// In proportion to their shares, so that results change smoothly with the size.
    InProportion,
}

/// The cycles of a plane's clients, which differ only in the decision times of their agents.
#[derive(Clone, Debug)]
pub(super) struct Cycle {
    /// Mean time between a completion and the next release.
    pub(super) think_s: f64,
    /// From a completion until the next decision begins.
    before_s: f64,
    /// From the end of the decision until its result is at the bottleneck.
    result_s: f64,
    /// Any other time of a cycle.
    further_s: f64,
    /// Mean time of a decision, by class, with the share of its agents.
    decisions: Vec<Decision>,
}

/// How long the agents of a class take to decide.
#[derive(Clone, Copy, Debug)]
struct Decision {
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
        let costs = &scenario.costs;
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
            decisions: decisions(scenario, mix),
        })
    }

    /// The cycle of agents without coordination.
    pub(super) fn alone(scenario: &Scenario) -> Option<Cycle> {
        let ArrivalPlan::Closed { think, clients_per_agent: 1, agents_per_client: 1 } =
            &scenario.workload.arrivals
        else {
            return None;
        };
        let (think_s, result_s) = (think.mean(), scenario.costs.step_cpu.as_s());
        let decisions = decisions(scenario, Mix::InProportion);
        Some(Cycle { think_s, before_s: think_s, result_s, further_s: 0.0, decisions })
    }

    /// Whether all agents take equally long.
    pub(super) fn is_alike(&self) -> bool {
        self.decisions.len() == 1
    }

    /// The times between two visits to the bottleneck, each with its share of the clients, while decisions take
    /// `slowdown` times as long.
    pub(super) fn outside(&self, slowdown: f64) -> Vec<(f64, f64)> {
        let outside = |decision: &Decision| (decision.share, self.around_s(slowdown * decision.mean_s));
        self.decisions.iter().map(outside).collect()
    }

    /// The mean, over clients, of `of` a cycle ÷ the cycle's length, which is `visit_s` longer. `of` gets the time that
    /// the agent decides.
    pub(super) fn rate(&self, slowdown: f64, visit_s: f64, of: impl Fn(f64) -> f64) -> f64 {
        let rate = |decision: &Decision| {
            let decide_s = slowdown * decision.mean_s;
            decision.share * (of(decide_s) / (self.around_s(decide_s) + visit_s))
        };
        self.decisions.iter().map(rate).sum()
    }

    /// A cycle with a decision of so many seconds.
    fn around_s(&self, decide_s: f64) -> f64 {
        self.before_s + decide_s + self.result_s + self.further_s
    }

    /// Mean time of a decision, over the agents.
    pub(super) fn decide_s(&self) -> f64 {
        self.decisions.iter().map(|decision| decision.share * decision.mean_s).sum()
    }
}

/// The decision times of the agents by class; classes with the same time are one.
fn decisions(scenario: &Scenario, mix: Mix) -> Vec<Decision> {
    let solve_s = scenario.workload.solve_s_mean();
    let classes = &scenario.classes;
    let Some(first) = classes.first() else { return vec![Decision { share: 1.0, mean_s: solve_s }] };
    if classes.iter().all(|class| class.speed == first.speed) {
        return vec![Decision { share: 1.0, mean_s: solve_s / first.speed }];
    }
    let dealt = match mix {
        Mix::Dealt(agent_count) if agent_count <= DEALT_MAX => AgentClass::deal(classes, agent_count),
        _ => Vec::new(),
    };
    let total: f64 = classes.iter().map(|class| class.share).sum();
    let decision = |class: &AgentClass| {
        let count = dealt.iter().filter(|speed| **speed == class.speed).count();
        // Classes of one speed are counted together, and each is a part of them.
        let namesakes = classes.iter().filter(|other| other.speed == class.speed).count();
        let share = match dealt.len() {
            0 => class.share / total,
            agents => count as f64 / agents as f64 / namesakes as f64,
        };
        Decision { share, mean_s: solve_s / class.speed }
    };
    classes.iter().map(decision).filter(|decision| decision.share > 0.0).collect()
}

/// Mean time of a message on the wire.
fn wire_s(transport: &Transport, bytes: u32) -> f64 {
    let transfer = transport.bandwidth.map(|bandwidth| bandwidth.transfer(Bytes::new(bytes.into())));
    transport.latency.as_s() + transport.jitter.mean() + transfer.map_or(0.0, SimDuration::as_s)
}

/// The mean of the larger of a time and another that is `known_s` and a random part: that of the first, and by how much
/// the other exceeds it.
fn mean_of_larger(time: &Sampler, known_s: f64, random: &Sampler) -> f64 {
    if time.is_constant() && random.is_constant() {
        return time.mean().max(known_s + random.mean());
    }
    let count = if time.is_constant() || random.is_constant() { QUANTILES } else { QUANTILES_OF_TWO };
    let quantiles = |law: &Sampler| -> Vec<f64> {
        let count = if law.is_constant() { 1 } else { count };
        (0..count).map(|place| law.quantile((f64::from(place) + 0.5) / f64::from(count))).collect()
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
    fn the_mean_of_the_larger_is_no_larger_mean() {
        let exponential = |ms| {
            let law = Distribution::Exponential { mean: SimDuration::from_ms(ms) };
            law.sampler(&mut NoTables).expect("it makes sense")
        };
        let (think, jitter, none) = (exponential(300), exponential(100), exponential(0));
        // t + m e^(−t/m).
        let larger_s = mean_of_larger(&think, 0.3, &none);
        assert!((larger_s - 0.3 * (1.0 + libm::exp(-1.0))).abs() < 1e-4, "{larger_s}");
        // Of two exponential ones: the sum less the mean of the smaller.
        let larger_s = mean_of_larger(&think, 0.0, &jitter);
        assert!((larger_s - (0.3 + 0.1 - 0.075)).abs() < 1e-3, "{larger_s}");
    }
}
