//! Generates one-time and recurring faults for every target, with each effect that the target supports.

use proptest::prelude::*;

use super::values::duration;

/// A generated fault.
#[derive(Clone, Debug)]
pub struct Fault {
    /// The component that fails.
    pub target: FaultTarget,
    /// An index into the target's effects, modulo their number. The first is a crash for targets that can crash.
    pub effect: usize,
    /// When the fault occurs.
    pub schedule: Schedule,
}

/// A component that can fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FaultTarget {
    /// One agent.
    Agent(u32),
    /// This percentage of the agents.
    Agents(u32),
    /// The first coordinator, if the strategy has one.
    Coordinator,
    /// The network.
    Wire,
    /// The model provider.
    Provider,
    /// The staff of the human gate.
    Gate,
    /// The shared store of the learning strategy.
    Store,
}

/// When a fault occurs.
#[derive(Clone, Debug)]
pub enum Schedule {
    /// Once: the start as a percentage of the run, and the duration. `None` lasts until the end of the run.
    Once(u32, Option<String>),
    /// Repeatedly: the mean time between failures and the mean time to repair, in seconds.
    Repeated(u32, u32),
}

/// The properties of a scenario that determine which faults are valid.
#[derive(Clone, Copy, Debug)]
pub struct Surroundings {
    /// The run duration.
    pub duration_s: u32,
    /// The number of agents.
    pub agent_count: u32,
    /// Whether there is a provider.
    pub has_provider: bool,
    /// Whether there is a gate.
    pub has_gate: bool,
    /// Whether there is a store.
    pub has_store: bool,
}

impl Fault {
    /// Whether the scenario has the fault's target.
    pub fn fits(&self, surroundings: &Surroundings) -> bool {
        match self.target {
            FaultTarget::Provider => surroundings.has_provider,
            FaultTarget::Gate => surroundings.has_gate,
            FaultTarget::Store => surroundings.has_store,
            _ => true,
        }
    }

    /// Formats the fault as a TOML table.
    pub fn text(&self, surroundings: &Surroundings) -> String {
        let of = match self.target {
            FaultTarget::Agent(agent) => format!("\"agent {}\"", agent % surroundings.agent_count),
            FaultTarget::Agents(pct) => format!("\"agents\"\nshare = \"{pct} %\""),
            FaultTarget::Coordinator => "\"coordinator\"".to_owned(),
            FaultTarget::Wire => "\"wire\"".to_owned(),
            FaultTarget::Provider => "\"provider\"".to_owned(),
            FaultTarget::Gate => "\"gate people\"".to_owned(),
            FaultTarget::Store => "\"store\"".to_owned(),
        };
        let effects: &[&str] = match self.target {
            FaultTarget::Wire => &["loss = 0.4\n"],
            FaultTarget::Provider => &["", "keeps_work = true\n", "failures = \"60 %\"\n"],
            FaultTarget::Agent(_) | FaultTarget::Agents(_) => {
                &["", "keeps_work = true\n", "speed = 0.3\n", "cut_off = true\n", "new_form = \"200 ms\"\n"]
            }
            _ => &["", "keeps_work = true\n", "speed = 0.3\n"],
        };
        let schedule = match &self.schedule {
            Schedule::Once(at_pct, lasts) => {
                let at_s = f64::from(surroundings.duration_s * at_pct) / 100.0;
                let lasts = lasts.iter().map(|lasts| format!("lasts = {lasts}\n"));
                format!("at = \"{at_s} s\"\n{}", lasts.collect::<String>())
            }
            Schedule::Repeated(between_s, repair_s) => {
                format!("mtbf = \"{between_s} s\"\nmttr = \"{repair_s} s\"\n")
            }
        };
        format!("[[fault]]\nof = {of}\n{schedule}{}", effects[self.effect % effects.len()])
    }
}

fn target() -> impl Strategy<Value = FaultTarget> {
    prop_oneof![
        (0..40_u32).prop_map(FaultTarget::Agent),
        (1..101_u32).prop_map(FaultTarget::Agents),
        Just(FaultTarget::Coordinator),
        Just(FaultTarget::Wire),
        Just(FaultTarget::Provider),
        Just(FaultTarget::Gate),
        Just(FaultTarget::Store),
    ]
}

fn schedule() -> impl Strategy<Value = Schedule> {
    let lasts = prop::option::weighted(0.9, duration(5_000));
    prop_oneof![
        (0..100_u32, lasts).prop_map(|(at_pct, lasts)| Schedule::Once(at_pct, lasts)),
        (2..60_u32, 1..20_u32).prop_map(|(between_s, repair_s)| Schedule::Repeated(between_s, repair_s)),
    ]
}

prop_compose! {
    /// Generates a fault.
    pub fn fault()(target in target(), effect in 0..10_usize, schedule in schedule()) -> Fault {
        Fault { target, effect, schedule }
    }
}
