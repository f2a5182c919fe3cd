//! Validates human gates, and resolves the role or gate that runs each step.

use ceiling_model::swarm::Gate;
use ceiling_model::workload::{Solve, TaskConfig, TokenConfig};

use super::pools::WrittenPool;
use super::samplers::with_samplers;
use super::workflow::STEP;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workflow::{GateFile, StepFile, WorkflowFile};
use crate::files::ScenarioFiles;

const GATE: &str = "workload.workflow.gate";

/// Validates the gates.
pub(super) fn gates(file: &ScenarioFile, workflow: &WorkflowFile, findings: &mut Findings) -> Vec<Gate> {
    for (index, gate) in workflow.gate.iter().enumerate() {
        let name = &gate.name;
        let at = format!("{GATE}[{index}].name");
        if let Some(first) = workflow.gate[..index].iter().position(|other| other.name == *name) {
            let error = Mistake::new(format!("two gates are named `{name}`")).at(at);
            let error = error.also(format!("{GATE}[{first}].name"), "first defined here");
            findings.report(error.help("give each gate a unique name"));
        } else if !workflow.step.iter().any(|step| step.gate.as_ref() == Some(name)) {
            let error = Mistake::new(format!("no step uses the gate `{name}`")).at(at);
            findings.report(error.help(format!("remove the gate, or set `gate = \"{name}\"` in a step")));
        }
        let fits_counter = |staff: u32| {
            file.duration.is_none_or(|duration| u64::from(staff).checked_mul(duration.as_ns()).is_some())
        };
        if !fits_counter(gate.staff.get()) {
            let error =
                Mistake::new(format!("a staff of {} would overflow the busy time counter", gate.staff.get()));
            let help = "reduce `staff` or `duration`: their product can be at most 584 years";
            findings.report(error.at(format!("{GATE}[{index}].staff")).help(help));
        }
    }
    let resolved = |(index, gate): (usize, &GateFile)| {
        let pool = WrittenPool::sized(&format!("{GATE}[{index}]"), "staff", Some(gate.staff.timetable()))
            .resolve(findings);
        Gate { name: gate.name.clone(), staff: gate.staff.get(), pool }
    };
    workflow.gate.iter().enumerate().map(resolved).collect()
}

/// Returns the index of the role or gate that runs the step at `index`. Gates are numbered after all roles. Returns
/// `None` if the role or gate is missing or unknown.
pub(super) fn role_or_gate(
    file: &ScenarioFile,
    workflow: &WorkflowFile,
    index: usize,
    findings: &mut Findings,
) -> Option<u16> {
    let step = &workflow.step[index];
    let at = |key: &str| format!("{STEP}[{index}].{key}");
    let Some(gate) = &step.gate else { return role_of(file, step, index, findings) };
    let agent_keys = [
        ("role", step.role.is_some()),
        ("body", step.body.is_some()),
        ("solve", step.solve.is_some()),
        ("input", step.input.is_some()),
        ("output", step.output.is_some()),
    ];
    for (key, _) in agent_keys.into_iter().filter(|(_, is_given)| *is_given) {
        let error =
            Mistake::new(format!("step `{}` is handled by a gate, so it cannot set `{key}`", step.name))
                .at(at(key));
        findings.report(error.also(at("gate"), "the gate").help("remove one of them"));
    }
    let names: Vec<&str> = workflow.gate.iter().map(|gate| gate.name.as_str()).collect();
    let known = names.iter().position(|name| name == gate);
    if known.is_none() {
        let error = Mistake::new(format!("there is no gate `{gate}`")).at(at("gate"));
        findings.report(error.help(match names.as_slice() {
            [] => format!("add one:\n[[{GATE}]]\nname = \"{gate}\"\nstaff = 1\nservice = \"10 min\""),
            _ => remedy(gate, &names),
        }));
    }
    // A scenario without roles has one implicit role for all agents.
    known.map(|known| (file.role.len().max(1) + known) as u16)
}

fn role_of(file: &ScenarioFile, step: &StepFile, index: usize, findings: &mut Findings) -> Option<u16> {
    let names: Vec<&str> = file.role.iter().map(|role| role.name.as_str()).collect();
    let Some(role) = &step.role else {
        if names.len() <= 1 {
            return Some(0);
        }
        let error = Mistake::new(format!("step `{}` has no role, but the scenario has several", step.name))
            .at(format!("{STEP}[{index}]"));
        findings.report(error.help(format!("set its role, such as `role = \"{}\"`", names[0])));
        return None;
    };
    let known = names.iter().position(|name| name == role);
    if known.is_none() {
        let error = Mistake::new(format!("there is no role `{role}`")).at(format!("{STEP}[{index}].role"));
        findings.report(error.help(match names.as_slice() {
            [] => format!("add one:\n[[role]]\nname = \"{role}\"\nshare = 1"),
            _ => remedy(role, &names),
        }));
    }
    known.map(|known| known as u16)
}

/// Returns the task configuration for steps at the gate at `index`: a service time and no tokens.
pub(super) fn gate_config(
    gate: &GateFile,
    index: usize,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> TaskConfig {
    let path = format!("{GATE}[{index}]");
    let service = with_samplers(path, findings, files, |samplers| samplers.make("service", &gate.service));
    TaskConfig {
        solve: Solve::Drawn(service),
        input_tokens: None,
        output_tokens: None,
        token_times: TokenConfig { base_s: 0.0, per_output_s: 0.0, per_input_s: 0.0 },
        round: None,
    }
}
