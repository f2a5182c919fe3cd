//! Validates the machines of a pool: its timetable, its autoscaler and its price.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Number;
use ceiling_core::stations::{CapacityRule, Scaling, Timetable};
use ceiling_model::swarm::{Assignment, Headcount, PoolConfig};

use crate::Scenario;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::pools::scaled;

/// The largest price of a machine for an hour.
const PRICE_MAX: f64 = 1e9;
/// The most machines of a pool whose size changes.
const MACHINE_COUNT_MAX: u32 = 10_000_000;

/// The keys of one pool.
#[derive(Clone, Copy)]
pub(super) struct WrittenPool<'a> {
    /// The path of its table.
    pub(super) path: &'a str,
    /// The key of its size within that table, with the value if it has one.
    pub(super) size: (&'a str, Option<&'a Timetable>),
    /// The slots of a machine, if the size counts machines and not slots.
    pub(super) slot_count: Option<u32>,
    pub(super) scaling: Option<&'a Scaling>,
    pub(super) price_per_hour: Option<Number>,
    /// Whether work that finds no free slot queues, so that an autoscaler sees it.
    pub(super) has_queue: bool,
}

impl<'a> WrittenPool<'a> {
    /// A pool that has only a size, which counts slots.
    pub(super) fn sized(path: &'a str, key: &'a str, size: Option<&'a Timetable>) -> WrittenPool<'a> {
        WrittenPool {
            path,
            size: (key, size),
            slot_count: None,
            scaling: None,
            price_per_hour: None,
            has_queue: true,
        }
    }

    /// Validates the keys.
    pub(super) fn resolve(self, findings: &mut Findings) -> PoolConfig {
        let (key, size) = self.size;
        if self.price_per_hour.is_some_and(|price| price.get() > PRICE_MAX) {
            let error = Mistake::new("the price is too large").at(format!("{}.price_per_hour", self.path));
            findings.report(error.help(format!("use at most {PRICE_MAX:e} per hour")));
        }
        let pool = PoolConfig {
            rule: size.filter(|size| size.varies()).cloned().map(CapacityRule::Timetable),
            slot_count: self.slot_count.unwrap_or(1),
            price_per_hour: self.price_per_hour.map(Number::get),
        };
        let pool = self.scaling.map_or(pool.clone(), |scaling| scaled(&pool, scaling.clone()));
        let machine_count =
            size.map(|size| size.highest() / if self.slot_count.is_some() { 1 } else { pool.slot_count });
        if pool.rule.is_some() && machine_count > Some(MACHINE_COUNT_MAX) {
            let error = Mistake::new(format!(
                "a pool whose size changes can have at most {MACHINE_COUNT_MAX} machines"
            ));
            findings.report(error.at(format!("{}.{key}", self.path)).help(format!("lower `{key}`")));
        }
        let Some(scaling) = self.scaling else { return pool };
        check_scaling(scaling, &format!("{}.scaling", self.path), findings);
        self.check_size(scaling, pool.slot_count, machine_count, findings);
        let is_fixed = !scaling.least.varies() && Some(scaling.least.highest()) == machine_count;
        PoolConfig { rule: pool.rule.filter(|_| !is_fixed), ..pool }
    }

    /// Checks that the size suits the autoscaler, whose maximum it is.
    fn check_size(
        self,
        scaling: &Scaling,
        slot_count: u32,
        machine_count: Option<u32>,
        findings: &mut Findings,
    ) {
        let (key, size) = self.size;
        let (at, of_size) = (format!("{}.scaling", self.path), format!("{}.{key}", self.path));
        let least = scaling.least.highest();
        let watches_queue = scaling.oldest.is_some() || !scaling.counts_running;
        let keeps_spare = scaling.jobs_per_agent.is_some_and(|count| count.get() < 1.0);
        let error = match size.zip(machine_count) {
            None => Mistake::new(format!("`scaling` needs `{key}` as its maximum"))
                .at(at)
                .help(format!("set `{key}`")),
            Some((size, _)) if size.varies() => {
                Mistake::new(format!("`{key}` cannot be a timetable, because it is the maximum of `scaling`"))
                    .at(of_size)
                    .help("move the timetable to `scaling.least`")
            }
            Some((size, _)) if self.slot_count.is_none() && !size.highest().is_multiple_of(slot_count) => {
                not_a_multiple(size.highest(), slot_count)
                    .at(of_size)
                    .also(format!("{at}.slots"), "the slots of a machine")
            }
            Some((_, count)) if least > count => {
                Mistake::new(format!("`least` is {least} machines, but the pool has at most {count}"))
                    .at(format!("{at}.least"))
                    .also(of_size, "the maximum")
                    .help(format!("lower `least`, or raise `{key}`"))
            }
            Some(_) if self.slot_count.is_some() && watches_queue => Mistake::new(
                "calls wait inside the replicas of a `server`, so their autoscaler must count all of them",
            )
            .at(at)
            .help("remove `oldest` and `counts_running`, and aim with `jobs_per_agent`"),
            Some((_, count)) if !self.has_queue && least < count && (watches_queue || !keeps_spare) => {
                Mistake::new("no work queues at this pool, so its autoscaler would never add a machine")
                    .at(at)
                    .help(
                        "keep slots free with `jobs_per_agent = 0.7`, without `oldest` and `counts_running`",
                    )
            }
            Some(_) if least == 0 && !self.has_queue => {
                Mistake::new("no work queues at this pool, so it would never start a machine")
                    .at(format!("{at}.least"))
                    .help("set `least` to 1 or more")
            }
            Some(_) => return,
        };
        findings.report(error);
    }
}

/// Checks that the topologies can start and stop agents, if an autoscaler or the timetable of a role does that.
pub(super) fn check_agents(file: &ScenarioFile, scenario: &Scenario, findings: &mut Findings) {
    let timetable =
        file.role.iter().position(|role| role.count.as_ref().is_some_and(|count| count.timetable().varies()));
    let of_all = file.agent.scaling.as_ref().map(|_| "agent.scaling".to_owned());
    let of_all = of_all.or(timetable.map(|index| format!("role[{index}].count")));
    file.agent
        .scaling
        .iter()
        .for_each(|scaling| check_agent_scaling(scaling, "agent.scaling", scenario, findings));
    for (index, topology) in scenario.topologies.iter().enumerate() {
        let path = format!("topology[{index}]");
        let own = format!("{path}.coordination.{}.scaling", file.topology[index].coordination.name());
        topology.scaling.iter().for_each(|scaling| check_agent_scaling(scaling, &own, scenario, findings));
        if let Some(role) = timetable.filter(|_| topology.scaling.is_some() || file.agent.scaling.is_some()) {
            let error = Mistake::new("`count` cannot be a timetable, because it is the maximum of `scaling`");
            return findings.report(
                error.at(format!("role[{role}].count")).help("move the timetable to `scaling.least`"),
            );
        }
        let has_several_hubs = file.stated_cpu().hub_of(index).is_some()
            && topology.coordination.coordinator_count(scenario.agents.of_last_cell()) > 1;
        let (reason, help) = match () {
            () if topology.assignment != Assignment::AnyIdle => (
                "binds work to particular agents",
                "set `assignment = \"any_idle\"`, or use a strategy that supports it",
            ),
            () if has_several_hubs => {
                ("divides the agents among several hubs", "use a single hub, or a work queue")
            }
            () => continue,
        };
        if let Some(at) = &of_all {
            let error =
                Mistake::new(format!("agents cannot start and stop in `{}`, which {reason}", topology.name));
            findings.report(error.at(at.clone()).also(path, "this topology").help(help));
        }
    }
}

/// The pool of a role's agents, without a timetable of its own.
pub(super) fn of_agents(file: &ScenarioFile, findings: &mut Findings) -> PoolConfig {
    let written =
        WrittenPool { price_per_hour: file.agent.price_per_hour, ..WrittenPool::sized("agent", "", None) };
    let pool = written.resolve(findings);
    file.agent.scaling.clone().map_or(pool.clone(), |scaling| scaled(&pool, scaling))
}

/// A role with a `share` gets whatever agents are left, so its last machine may have fewer.
fn check_agent_scaling(scaling: &Scaling, path: &str, scenario: &Scenario, findings: &mut Findings) {
    check_scaling(scaling, path, findings);
    let slot_count = scaling.slots.map_or(1, std::num::NonZeroU32::get);
    let of_roles = scenario.roles.iter().enumerate().filter_map(|(index, role)| match role.headcount {
        Headcount::Fixed(count) => Some((format!("role[{index}].count"), count)),
        Headcount::Share(_) => None,
    });
    let of_all = scenario
        .agents
        .stated()
        .iter()
        .filter(|_| scenario.roles.len() == 1)
        .map(|count| ("agents".to_owned(), *count));
    if let Some((at, count)) = of_roles.chain(of_all).find(|(_, count)| !count.is_multiple_of(slot_count)) {
        findings.report(
            not_a_multiple(count, slot_count).at(at).also(format!("{path}.slots"), "the slots of a machine"),
        );
    }
}

fn check_scaling(scaling: &Scaling, path: &str, findings: &mut Findings) {
    let (key, message, help) = if scaling.every.is_zero() {
        let message = "the autoscaler's interval is zero, so simulated time would never advance";
        ("every", message, "use a duration greater than zero, such as \"15 s\"")
    } else if scaling.oldest.is_some_and(SimDuration::is_zero) {
        (
            "oldest",
            "no number of machines can meet a target age of zero",
            "use a duration greater than zero, such as \"1 min\"",
        )
    } else if scaling.oldest.is_some() && scaling.jobs_per_agent.is_some() {
        ("oldest", "`oldest` cannot be combined with `jobs_per_agent`", "remove one of the two keys")
    } else {
        return;
    };
    findings.report(Mistake::new(message).at(format!("{path}.{key}")).help(help));
}

fn not_a_multiple(size: u32, slot_count: u32) -> Mistake {
    let next = u64::from(size).next_multiple_of(slot_count.into());
    Mistake::new(format!("{size} slots are no whole number of machines with {slot_count} each"))
        .help(format!("use {next}"))
}
