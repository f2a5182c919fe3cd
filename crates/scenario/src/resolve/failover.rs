//! Validates how a topology handles failures: `takeover`, `grace`, and what its hub saves.

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use ceiling_model::LoopKind;
use ceiling_model::swarm::{FailoverConfig, Message};

use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::cpu::ResultFile;

/// The longest `takeover` or `grace`: ten years. More could pass the end of the simulated clock.
const TIME_MAX: SimDuration = SimDuration::from_ms(3_650 * 86_400_000);

pub(super) fn of_topology(
    file: &ScenarioFile,
    index: usize,
    has_coordinator: bool,
    findings: &mut Findings,
) -> FailoverConfig {
    let (topology, hub) = (&file.topology[index], file.stated_cpu().hub_of(index));
    let interval = hub.as_ref().and_then(|hub| hub.heartbeat_interval);
    let mut reject = |key: &str, message: &str, help: &str| {
        findings.report(Mistake::new(message).at(format!("topology[{index}].{key}")).help(help));
    };
    for (key, time) in [("takeover", topology.takeover), ("grace", topology.grace)] {
        if time > Some(TIME_MAX) {
            reject(key, &format!("`{key}` is above ten years"), "use a duration such as \"30 s\"");
        }
    }
    let timed = topology.takeover.zip(interval);
    if timed.is_some_and(|(takeover, interval)| takeover <= interval) {
        let message = "`takeover` is not above `heartbeat_interval`, so every agent would be dropped between its heartbeats";
        reject("takeover", message, "allow several heartbeats, such as three times `heartbeat_interval`");
    }
    if timed.is_some() && file.workload.kind.iter().any(|kind| kind.preempts) {
        reject(
            "takeover",
            "`takeover` with heartbeats cannot be combined with `preempts`",
            "remove one of them",
        );
    }
    if topology.grace.is_some() && topology.takeover.is_none() {
        reject(
            "grace",
            "`grace` has no effect: without `takeover`, no agent is dropped",
            "set `takeover`, or remove `grace`",
        );
    } else if topology.grace.is_some() && !has_coordinator {
        reject("grace", "`grace` has no effect: this topology has no coordinator", "remove `grace`");
    }
    FailoverConfig {
        takeover: topology.takeover,
        grace: topology.grace,
        has_heartbeats: timed.is_some(),
        has_connect_cost: hub
            .as_ref()
            .is_some_and(|hub| hub.connect != Distribution::Constant(SimDuration::ZERO)),
        has_lease: topology.coordination.effects().feedback.is_some_and(|own| own.kind == LoopKind::Leases),
        connection_bytes: hub.map_or(0, |hub| Message::length(hub.connection_bytes)),
        saves_work: saves_work(file, index),
    }
}

/// Whether each step is saved: as the preset with a database says, or else by a database of either durability.
fn saves_work(file: &ScenarioFile, index: usize) -> bool {
    let result = file
        .stated_cpu()
        .result_of(index)
        .filter(|result| result.database_cpu.is_some() && file.stated_cpu().uses_database(index));
    let preset = result.and_then(ResultFile::named_preset).filter(|preset| !preset.database_ms.is_empty());
    preset.map_or(file.topology[index].database.is_some(), |preset| preset.saves_steps)
}
