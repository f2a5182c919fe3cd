//! Validates the target, schedule and effect of each fault.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share, listed};
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{DATABASE, FaultConfig, FaultEffect, FaultSchedule, FaultTarget};

use super::samplers::with_samplers;
use crate::Topology;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::fault::FaultFile;
use crate::file::model::ModelFile;
use crate::files::ScenarioFiles;

/// The keys that name the target of a fault or a stall.
#[derive(Clone, Copy)]
pub(super) struct Named<'a> {
    pub(super) of: &'a str,
    pub(super) share: Option<Share>,
    pub(super) keeps_work: bool,
}

/// Validates the faults and returns the valid ones.
pub(crate) fn faults(
    file: &ScenarioFile,
    topologies: &[Topology],
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<FaultConfig> {
    let mut resolved = Vec::new();
    for (index, fault) in file.fault.iter().enumerate() {
        let path = format!("fault[{index}]");
        let named = Named { of: &fault.of, share: fault.share, keeps_work: fault.keeps_work };
        let target = target(file, named, topologies, &path, findings);
        let schedule = schedule(fault, &path, findings, files);
        let (Some(target), Some(schedule)) = (target, schedule) else { continue };
        let Some(effect) = effect(fault, &target, &path, findings, files) else { continue };
        check_timeout(file, &target, &effect, &path, findings);
        resolved.push(FaultConfig { target, effect, schedule, is_event: false });
    }
    resolved
}

/// Resolves `of = "model NAME"`. The error has no location.
fn model_target(file: &ScenarioFile, name: &str) -> Result<FaultTarget, Mistake> {
    match file.model.iter().find(|model| model.name == name) {
        Some(model) if model.shares_provider(file) => {
            Err(Mistake::new(format!("the model `{name}` is served by `[provider]`"))
                .help("use `of = \"provider\"`, or give the model a limit of its own"))
        }
        Some(_) => Ok(FaultTarget::Coordinator(Some(format!("model {name}")))),
        None => {
            let names: Vec<&str> = file.model.iter().map(|model| model.name.as_str()).collect();
            let help = if names.is_empty() {
                "add a `[[model]]`, or use `provider`".to_owned()
            } else {
                remedy(name, &names)
            };
            Err(Mistake::new(format!("there is no model `{name}`")).help(help))
        }
    }
}

/// Resolves `of = "gate NAME"`. The error has no location.
fn gate_target(file: &ScenarioFile, name: &str) -> Result<FaultTarget, Mistake> {
    let gates = file.workload.workflow.iter().flat_map(|workflow| &workflow.gate);
    let names: Vec<&str> = gates.map(|gate| gate.name.as_str()).collect();
    if let Some(index) = names.iter().position(|gate| *gate == name) {
        return Ok(FaultTarget::Gate(index as u32));
    }
    let help = if names.is_empty() {
        "add a [[workload.workflow.gate]], or remove the fault".to_owned()
    } else {
        remedy(name, &names)
    };
    Err(Mistake::new(format!("there is no gate `{name}`")).help(help))
}

/// Resolves `of = "resource NAME"`. The error has no location.
fn resource_target(file: &ScenarioFile, fault: Named<'_>, name: &str) -> Result<FaultTarget, Mistake> {
    let names: Vec<&str> = file.resource.iter().map(|resource| resource.name.as_str()).collect();
    if !names.contains(&name) {
        let help = if names.is_empty() { "add a `[[resource]]`".to_owned() } else { remedy(name, &names) };
        return Err(Mistake::new(format!("there is no resource `{name}`")).help(help));
    }
    match fault.keeps_work {
        true => Ok(FaultTarget::Coordinator(Some(fault.of.to_owned()))),
        false => Err(Mistake::new("a lock or a pool can only stall").help("set `keeps_work = true`")),
    }
}

/// Resolves `of = "database"` or `of = "database 2"`. The error has no location.
fn database_target(file: &ScenarioFile, name: &str) -> Result<FaultTarget, Mistake> {
    let host_count = file.hosts.and_then(|hosts| hosts.count);
    let databases = file.topology.iter().filter_map(|topology| topology.database);
    let counts = databases.map(|database| if database.per_host { host_count } else { database.count });
    let Some(count) = counts.map(|count| count.map_or(1, NonZeroU32::get)).min() else {
        let error = Mistake::new("no topology has a database with a limit");
        return Err(error.help("remove the fault, or add `database.cores = 4` to a topology"));
    };
    let name = match name.split_once(' ').map(|(_, number)| number.parse::<u32>()) {
        // A single instance has no number.
        None | Some(Ok(0)) => DATABASE.to_owned(),
        Some(Ok(number)) if number < count => format!("{DATABASE} {number}"),
        Some(_) => {
            let error = Mistake::new(format!("not every topology with a database has a `{name}`"));
            return Err(error.help(format!("use `database`, or a number below {count}")));
        }
    };
    Ok(FaultTarget::Coordinator(Some(name)))
}

/// The targets that an error suggests, besides the names of the coordinators.
const OTHER_TARGETS: [&str; 9] = [
    "coordinator",
    "agents",
    "agent 0",
    "provider",
    "model NAME",
    "resource NAME",
    "store",
    "database",
    "wire",
];

/// Resolves the `of` key of a fault.
pub(super) fn target(
    file: &ScenarioFile,
    fault: Named<'_>,
    topologies: &[Topology],
    path: &str,
    findings: &mut Findings,
) -> Option<FaultTarget> {
    let at = format!("{path}.of");
    if fault.share.is_some() && fault.of != "agents" {
        let error =
            Mistake::new(format!("`share` applies only to `agents`, but the target is `{}`", fault.of));
        findings.report(
            error
                .at(format!("{path}.share"))
                .also(at, "the target")
                .help("remove `share`, or set `of = \"agents\"`"),
        );
        return None;
    }
    let mut reject = |message: String, help: String| {
        findings.report(Mistake::new(message).at(at.clone()).help(help));
        None
    };
    let smallest = file.agents.iter().map(|count| count.get()).min().unwrap_or(1);
    match fault.of.split_once(' ').unwrap_or((fault.of, "")) {
        ("coordinator", "") => Some(FaultTarget::Coordinator(None)),
        ("agents", "") => Some(FaultTarget::Agents(fault.share.map_or(1.0, Share::get))),
        ("wire", "") => Some(FaultTarget::Wire),
        ("store", "") if topologies.iter().any(Topology::has_store) => Some(FaultTarget::Store),
        ("store", "") => reject(
            "no topology has a store".to_owned(),
            "remove the fault, or add `learning.shared_store = {}` to a topology".to_owned(),
        ),
        ("database", _) => {
            database_target(file, fault.of).map_err(|error| findings.report(error.at(at))).ok()
        }
        ("provider", "") if file.provider.is_some() || !file.model.is_empty() || !file.body.is_empty() => {
            Some(FaultTarget::Provider)
        }
        ("provider", "") => reject(
            "the scenario has no provider".to_owned(),
            "add one:\n[provider]\nconcurrency = 64".to_owned(),
        ),
        ("model", name) => model_target(file, name).map_err(|error| findings.report(error.at(at))).ok(),
        ("agent", number) => match number.parse() {
            Ok(agent) if agent < smallest => Some(FaultTarget::Agent(agent)),
            Ok(_) => reject(
                format!("agent {number} does not exist when the agent count is {smallest}"),
                format!("use an agent number from 0 to {}", smallest - 1),
            ),
            Err(_) => reject(
                format!("`{number}` is not an agent number"),
                "use `of = \"agent 0\"` for one agent, or `of = \"agents\"` for all".to_owned(),
            ),
        },
        ("resource", name) => {
            resource_target(file, fault, name).map_err(|error| findings.report(error.at(at))).ok()
        }
        ("gate", name) => gate_target(file, name).map_err(|error| findings.report(error.at(at))).ok(),
        _ => {
            let names = coordinator_names(topologies);
            if names.iter().any(|name| *name == fault.of || fault.of.starts_with(&format!("{name} "))) {
                return Some(FaultTarget::Coordinator(Some(fault.of.to_owned())));
            }
            let all: Vec<&str> = names.iter().copied().chain(OTHER_TARGETS).collect();
            reject(format!("unknown fault target `{}`", fault.of), format!("use {}", listed(&all, "or")))
        }
    }
}

/// Returns the names of the coordinators of all topologies, sorted and without duplicates.
fn coordinator_names(topologies: &[Topology]) -> Vec<&'static str> {
    let mut names: Vec<&str> = topologies.iter().flat_map(|topology| topology.coordinator_names(1)).collect();
    names.sort_unstable();
    names.dedup();
    names
}

/// Resolves when a fault starts and how long it lasts.
fn schedule(
    fault: &FaultFile,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<FaultSchedule> {
    let mut reject = |key: &str, message: &str, help: &str| {
        let at = if key.is_empty() { path.to_owned() } else { format!("{path}.{key}") };
        findings.report(Mistake::new(message).at(at).help(help));
    };
    match (fault.at, fault.mtbf) {
        (None, None) => {
            reject(
                "",
                "the fault has neither `at` nor `mtbf`",
                "set `at = \"10 min\"` for a one-time fault, or `mtbf = \"1 h\"` for a recurring one",
            );
            return None;
        }
        (Some(_), Some(_)) => {
            reject(
                "mtbf",
                "the fault has both `at` and `mtbf`",
                "keep `at` for a one-time fault, or `mtbf` for a recurring one",
            );
            return None;
        }
        _ => (),
    }
    if fault.duration.is_some() && fault.mttr.is_some() {
        reject("mttr", "the fault has both `duration` and `mttr`", "remove one of them");
        return None;
    }
    if fault.mtbf.is_some_and(SimDuration::is_zero) {
        reject("mtbf", "`mtbf` must be above zero", "use a duration such as \"1 h\"");
        return None;
    }
    if fault.mtbf.is_some() && fault.duration.is_none() && fault.mttr.is_none() {
        reject(
            "",
            "a recurring fault needs `mttr` or `duration`",
            "set the mean time to repair (`mttr = \"5 min\"`) or a fixed `duration = \"5 min\"`",
        );
        return None;
    }
    let mean = |mean: SimDuration| Distribution::Exponential { mean };
    let duration = fault.duration.clone().or(fault.mttr.map(mean));
    with_samplers(path, findings, files, |samplers| {
        let duration = duration.as_ref().map(|duration| samplers.make("duration", duration));
        match (fault.mtbf, duration) {
            (Some(mtbf), Some(duration)) => {
                Some(FaultSchedule::Repeated { between: samplers.make("mtbf", &mean(mtbf)), duration })
            }
            (_, duration) => Some(FaultSchedule::Once { at: fault.at.unwrap_or_default(), duration }),
        }
    })
}

/// Hanging calls require a timeout, or their callers would wait forever.
fn check_timeout(
    file: &ScenarioFile,
    target: &FaultTarget,
    effect: &FaultEffect,
    path: &str,
    findings: &mut Findings,
) {
    let mut models = file.model.iter().filter(|model| {
        !model.shares_provider(file) && target.covers_server(&format!("model {}", model.name))
    });
    let has_own = |model: &ModelFile| {
        model.timeout.is_some()
            || file.route.iter().any(|route| route.timeout.is_some() && route.models.contains(&model.name))
    };
    let provider_has_one =
        file.provider.as_ref().map_or(!file.model.is_empty(), |provider| provider.timeout.is_some());
    let has_timeout = models.all(has_own) && (provider_has_one || *target != FaultTarget::Provider);
    if matches!(effect, FaultEffect::HangingCalls(_)) && !has_timeout {
        let error = Mistake::new("`hangs` requires a timeout, or callers would wait forever")
            .at(format!("{path}.hangs"));
        findings.report(error.help("set `timeout = \"300 s\"` in `[provider]` or in the model"));
    }
}

/// Resolves the effect of a fault, which is a crash by default.
fn effect(
    fault: &FaultFile,
    target: &FaultTarget,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<FaultEffect> {
    let is_agent = matches!(target, FaultTarget::Agent(_) | FaultTarget::Agents(_));
    // Each entry holds the key, whether it is set, and whether it applies to the target.
    let effects = [
        ("speed", fault.speed.is_some(), *target != FaultTarget::Wire && !target.is_model()),
        ("failures", fault.failures.is_some(), target.is_model()),
        ("hangs", fault.hangs.is_some(), target.is_model()),
        ("loss", fault.loss.is_some(), *target == FaultTarget::Wire),
        ("cut_off", fault.cut_off, is_agent),
        ("new_form", fault.new_form.is_some(), is_agent),
        ("keeps_work", fault.keeps_work, *target != FaultTarget::Wire),
    ];
    let written: Vec<_> = effects.iter().filter(|(_, is_written, _)| *is_written).collect();
    let mut reject = |key: &str, message: String, help: String| {
        findings.report(Mistake::new(message).at(format!("{path}.{key}")).help(help));
        None
    };
    if let Some((key, ..)) = written.get(1) {
        return reject(
            key,
            "a fault can have only one effect".to_owned(),
            format!("remove `{}` or `{key}`, or split the fault in two", written[0].0),
        );
    }
    if let Some((key, ..)) = written.iter().find(|(_, _, applies)| !applies) {
        let applicable: Vec<&str> =
            effects.iter().filter(|(_, _, applies)| *applies).map(|(key, ..)| *key).collect();
        return reject(
            key,
            format!("`{key}` does not apply to the target `{}`", fault.of),
            format!("use {} instead", listed(&applicable, "or")),
        );
    }
    if *target == FaultTarget::Wire && fault.loss.is_none() {
        return reject(
            "of",
            "a fault of `wire` requires `loss`".to_owned(),
            "set the fraction of lost messages, such as `loss = \"30 %\"`".to_owned(),
        );
    }
    if fault.loss.is_some_and(|loss| loss.get() >= 1.0) {
        return reject(
            "loss",
            "`loss` must be below 100 %, or no message would ever arrive".to_owned(),
            "use a probability below 1".to_owned(),
        );
    }
    let new_form = fault
        .new_form
        .as_ref()
        .map(|time| with_samplers(path, findings, files, |samplers| samplers.make("new_form", time)));
    Some(match (fault.speed.map(Positive::get), fault.failures, fault.loss, new_form) {
        (Some(speed), ..) => FaultEffect::Slow(speed),
        (_, Some(failures), ..) => FaultEffect::FailingCalls(failures.get()),
        (_, _, Some(loss), _) => FaultEffect::Loss(loss.get()),
        (.., Some(time)) => FaultEffect::NewForm(time),
        _ if fault.cut_off => FaultEffect::Cut,
        _ if fault.hangs.is_some() => FaultEffect::HangingCalls(fault.hangs.map_or(0.0, Share::get)),
        _ => FaultEffect::Crash { keeps_work: fault.keeps_work },
    })
}
