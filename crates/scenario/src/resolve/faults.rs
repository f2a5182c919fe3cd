//! Resolve faults: from what is written of failures to what fails, how and when.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Positive, Share, listed};
use ceiling_core::random::Distribution;
use ceiling_model::coordination::CoordinationVisitor;
use ceiling_model::swarm::{Coordination, FaultEffect, FaultLaw, FaultSchedule, FaultTarget};

use super::samplers::with_samplers;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::fault::FaultFile;
use crate::files::ScenarioFiles;
use crate::scenario::Topology;

/// The faults, checked.
pub(crate) fn faults(
    file: &ScenarioFile,
    topologies: &[Topology],
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Vec<FaultLaw> {
    let mut laws = Vec::new();
    for (index, fault) in file.fault.iter().enumerate() {
        let path = format!("fault[{index}]");
        let target = target(file, fault, topologies, &path, findings);
        let schedule = schedule(fault, &path, findings, files);
        let (Some(target), Some(schedule)) = (target, schedule) else { continue };
        let Some(effect) = effect(fault, &target, &path, findings, files) else { continue };
        check_timeout(file, &effect, &path, findings);
        laws.push(FaultLaw { target, effect, schedule });
    }
    laws
}

/// What is hit.
fn target(
    file: &ScenarioFile,
    fault: &FaultFile,
    topologies: &[Topology],
    path: &str,
    findings: &mut Findings,
) -> Option<FaultTarget> {
    let at = format!("{path}.of");
    if fault.share.is_some() && fault.of != "agents" {
        let mistake = Mistake::new(format!("a share of the agents is hit, and this is `{}`", fault.of));
        findings.report(
            mistake
                .at(format!("{path}.share"))
                .also(at, "what fails")
                .help("leave the share out, or write `of = \"agents\"`"),
        );
        return None;
    }
    let mut refuse = |message: String, help: String| {
        findings.report(Mistake::new(message).at(at.clone()).help(help));
        None
    };
    let smallest = file.agents.iter().map(|count| count.get()).min().unwrap_or(1);
    match fault.of.split_once(' ').unwrap_or((&fault.of, "")) {
        ("coordinator", "") => Some(FaultTarget::Coordinator(None)),
        ("agents", "") => Some(FaultTarget::Agents(fault.share.map_or(1.0, Share::get))),
        ("wire", "") => Some(FaultTarget::Wire),
        ("store", "") if topologies.iter().any(has_store) => Some(FaultTarget::Store),
        ("store", "") => refuse(
            "no topology has a store".to_owned(),
            "leave it out, or write `learning.shared_store = {}` in a topology".to_owned(),
        ),
        ("provider", "") if file.provider.is_some() => Some(FaultTarget::Provider),
        ("provider", "") => refuse(
            "the scenario has no provider".to_owned(),
            "add one:\n[provider]\nconcurrency = 64".to_owned(),
        ),
        ("agent", number) => match number.parse() {
            Ok(agent) if agent < smallest => Some(FaultTarget::Agent(agent)),
            Ok(_) => refuse(
                format!("a swarm of {smallest} has no agent {number}"),
                format!("they are numbered from 0 to {}", smallest - 1),
            ),
            Err(_) => refuse(
                format!("`{number}` is no agent's number"),
                "write `of = \"agent 0\"`, or `of = \"agents\"` for all".to_owned(),
            ),
        },
        ("gate", name) => {
            let gates = file.workload.workflow.iter().flat_map(|workflow| &workflow.gate);
            let names: Vec<&str> = gates.map(|gate| gate.name.as_str()).collect();
            let known = names.iter().position(|gate| *gate == name);
            let help =
                if names.is_empty() { "the workflow has none".to_owned() } else { remedy(name, &names) };
            match known {
                Some(place) => Some(FaultTarget::Gate(place as u32)),
                None => refuse(format!("there is no gate `{name}`"), help),
            }
        }
        _ => {
            let names = coordinator_names(topologies);
            if names.iter().any(|name| *name == fault.of || fault.of.starts_with(&format!("{name} "))) {
                return Some(FaultTarget::Coordinator(Some(fault.of.clone())));
            }
            let others = ["coordinator", "agents", "agent 0", "provider", "store", "wire"];
            let all: Vec<&str> = names.iter().copied().chain(others).collect();
            refuse(
                format!("nothing here is called `{}`", fault.of),
                format!("what can fail: {}", listed(&all, "and")),
            )
        }
    }
}

fn has_store(topology: &Topology) -> bool {
    struct StoreCount;
    impl ceiling_model::learning::LearningVisitor for StoreCount {
        type Outcome = usize;
        fn visit<L: ceiling_model::swarm::Learning + Clone>(self, plane: &L) -> usize {
            plane.stores(1).len()
        }
    }
    topology.learning.accept(StoreCount) > 0
}

/// What the coordinators of the topologies are called.
fn coordinator_names(topologies: &[Topology]) -> Vec<&'static str> {
    struct Names;
    impl CoordinationVisitor for Names {
        type Outcome = Vec<&'static str>;
        fn visit<C: Coordination + Clone>(self, plane: &C) -> Self::Outcome {
            plane.coordinators(1).iter().map(|shape| shape.name).collect()
        }
    }
    let mut names: Vec<&str> =
        topologies.iter().flat_map(|topology| topology.coordination.accept(Names)).collect();
    names.sort_unstable();
    names.dedup();
    names
}

/// When it begins and ends.
fn schedule(
    fault: &FaultFile,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<FaultSchedule> {
    let mut refuse = |key: &str, message: &str, help: &str| {
        let at = if key.is_empty() { path.to_owned() } else { format!("{path}.{key}") };
        findings.report(Mistake::new(message).at(at).help(help));
    };
    match (fault.at, fault.mtbf) {
        (None, None) => {
            refuse(
                "",
                "when does it fail?",
                "write `at = \"10 min\"`, or `mtbf = \"1 h\"` for the mean time between failures",
            );
            return None;
        }
        (Some(_), Some(_)) => {
            refuse("mtbf", "it fails at an instant, or again and again", "leave out `at` or `mtbf`");
            return None;
        }
        _ => (),
    }
    if fault.lasts.is_some() && fault.mttr.is_some() {
        refuse("mttr", "how long it lasts is said twice", "leave out `lasts` or `mttr`");
        return None;
    }
    if fault.mtbf.is_some_and(SimDuration::is_zero) {
        refuse(
            "mtbf",
            "failures would follow each other without end at one instant",
            "write a duration above zero, such as \"1 h\"",
        );
        return None;
    }
    if fault.mtbf.is_some() && fault.lasts.is_none() && fault.mttr.is_none() {
        refuse(
            "",
            "how long is it down each time?",
            "write `mttr = \"5 min\"` for the mean time to repair, or `lasts = \"5 min\"`",
        );
        return None;
    }
    let mean = |mean: SimDuration| Distribution::Exponential { mean };
    let lasts = fault.lasts.clone().or(fault.mttr.map(mean));
    with_samplers(path, findings, files, |samplers| {
        let lasts = lasts.as_ref().map(|lasts| samplers.make("lasts", lasts));
        match (fault.mtbf, lasts) {
            (Some(mtbf), Some(lasts)) => {
                Some(FaultSchedule::Repeated { between: samplers.make("mtbf", &mean(mtbf)), lasts })
            }
            (_, lasts) => Some(FaultSchedule::Once { at: fault.at.unwrap_or_default(), lasts }),
        }
    })
}

/// Who waits for a call that hangs has to stop at some time.
fn check_timeout(file: &ScenarioFile, effect: &FaultEffect, path: &str, findings: &mut Findings) {
    let has_timeout = file.provider.as_ref().is_some_and(|provider| provider.timeout.is_some());
    if matches!(effect, FaultEffect::HangingCalls(_)) && !has_timeout {
        let mistake =
            Mistake::new("who waits for a call that hangs waits for ever").at(format!("{path}.hangs"));
        findings.report(mistake.help("write `timeout = \"300 s\"` in `[provider]`"));
    }
}

/// What it does.
fn effect(
    fault: &FaultFile,
    target: &FaultTarget,
    path: &str,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<FaultEffect> {
    let is_agent = matches!(target, FaultTarget::Agent(_) | FaultTarget::Agents(_));
    // Each effect with its key, whether it is written, and whether it fits what is hit.
    let effects = [
        ("speed", fault.speed.is_some(), !matches!(target, FaultTarget::Wire | FaultTarget::Provider)),
        ("failures", fault.failures.is_some(), *target == FaultTarget::Provider),
        ("hangs", fault.hangs.is_some(), *target == FaultTarget::Provider),
        ("loss", fault.loss.is_some(), *target == FaultTarget::Wire),
        ("cut_off", fault.cut_off, is_agent),
        ("new_form", fault.new_form.is_some(), is_agent),
        ("keeps_work", fault.keeps_work, !matches!(target, FaultTarget::Wire | FaultTarget::Provider)),
    ];
    let written: Vec<_> = effects.iter().filter(|(_, is_written, _)| *is_written).collect();
    let mut refuse = |key: &str, message: String, help: String| {
        findings.report(Mistake::new(message).at(format!("{path}.{key}")).help(help));
        None
    };
    if let Some((key, ..)) = written.get(1) {
        return refuse(
            key,
            "one fault has one effect".to_owned(),
            format!("leave out `{}` or `{key}`, or write two faults", written[0].0),
        );
    }
    if let Some((key, ..)) = written.iter().find(|(_, _, fits)| !fits) {
        let fitting: Vec<&str> = effects.iter().filter(|(_, _, fits)| *fits).map(|(key, ..)| *key).collect();
        return refuse(
            key,
            format!("`{key}` does not fit what fails: `{}`", fault.of),
            format!("what fits: {}, or none of them for a crash", listed(&fitting, "or")),
        );
    }
    if *target == FaultTarget::Wire && fault.loss.is_none() {
        return refuse(
            "of",
            "a wire does not crash: it loses messages".to_owned(),
            "write `loss = \"30 %\"`".to_owned(),
        );
    }
    if fault.loss.is_some_and(|loss| loss.get() >= 1.0) {
        return refuse(
            "loss",
            "a wire that loses every message carries none".to_owned(),
            "write a probability below 1".to_owned(),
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
