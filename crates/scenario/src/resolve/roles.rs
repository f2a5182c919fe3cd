//! Validates the roles, which divide the agents among the steps of a workflow.

use ceiling_core::quantities::Positive;
use ceiling_core::stations::{CapacityRule, PoolSize};
use ceiling_model::swarm::{Headcount, PoolConfig, Role};

use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workflow::{RoleFile, WorkflowFile};

/// Validates the roles. A scenario without roles gets one role for all agents.
pub(crate) fn roles(file: &ScenarioFile, findings: &mut Findings) -> Vec<Role> {
    for (index, role) in file.role.iter().enumerate() {
        let path = format!("role[{index}]");
        if let Some(first) = file.role[..index].iter().position(|other| other.name == role.name) {
            let error = Mistake::new(format!("two roles are named `{}`", role.name));
            let error =
                error.at(format!("{path}.name")).also(format!("role[{first}].name"), "first defined here");
            findings.report(error.help("give each role a unique name"));
        }
        if role.count.is_some() == role.share.is_some() {
            let message = match role.count {
                Some(_) => "the role has both `count` and `share`",
                None => "the role has neither `count` nor `share`",
            };
            let help = "set either a fixed number of agents (`count = 1`) or a weight for dividing the remaining \
                 agents (`share = 2`)";
            findings.report(Mistake::new(message).at(path).help(help));
        }
    }
    let headcount = |role: &RoleFile| match (&role.count, role.share) {
        (Some(count), _) => Headcount::Fixed(count.get()),
        (None, share) => Headcount::Share(share.map_or(1.0, Positive::get)),
    };
    let pool = super::pools::of_agents(file, findings);
    let resolved = |role: &RoleFile| {
        let timetable = role.count.as_ref().map(PoolSize::timetable).filter(|counts| counts.varies());
        let rule = timetable.cloned().map(CapacityRule::Timetable).or(pool.rule.clone());
        Role {
            name: role.name.clone(),
            headcount: headcount(role),
            pool: PoolConfig { rule, ..pool.clone() },
        }
    };
    let roles: Vec<Role> = file.role.iter().map(resolved).collect();
    check_sizes(file, &roles, findings);
    if roles.is_empty() { vec![Role { pool, ..Role::of_all() }] } else { roles }
}

/// Checks that every role gets at least one agent at every agent count.
fn check_sizes(file: &ScenarioFile, roles: &[Role], findings: &mut Findings) {
    for (index, count) in file.agents.iter().enumerate() {
        let teams = Role::divide(roles, count.get());
        let needed: u64 = teams.iter().map(|team| u64::from(team.count)).sum();
        let fits = needed <= u64::from(count.get());
        let empty = teams.iter().position(|team| team.count == 0);
        let message = match empty {
            Some(role) => {
                format!("role `{}` gets no agent when the agent count is {count}", roles[role].name)
            }
            None if !fits => format!("the roles need more agents than the agent count of {count}"),
            None => continue,
        };
        let error = Mistake::new(message).at(format!("agents[{index}]"));
        findings
            .report(error.also("role", "the roles").help("raise the agent count, or make the roles smaller"));
    }
}

/// Reports roles in a scenario that has no workflow.
pub(super) fn check_roles_without_workflow(file: &ScenarioFile, findings: &mut Findings) {
    if !file.role.is_empty() {
        let error = Mistake::new("roles have no effect: the scenario has no workflow");
        findings.report(
            error.at("role").help("add steps with `[[workload.workflow.step]]`, or remove the roles"),
        );
    }
}

/// Reports each role that no step uses, because its agents would always be idle.
pub(super) fn check_unused_roles(file: &ScenarioFile, workflow: &WorkflowFile, findings: &mut Findings) {
    if file.role.len() <= 1 {
        return;
    }
    for (index, role) in file.role.iter().enumerate() {
        let named =
            workflow.step.iter().map(|step| &step.role).chain(file.body.iter().map(|body| &body.role));
        let named = named.chain(file.posts().map(|action| &action.to));
        if !named.flatten().any(|name| *name == role.name) {
            let error = Mistake::new(format!("no step uses the role `{}`", role.name));
            let help = "remove the role, or set `role = \"…\"` in a step";
            findings.report(error.at(format!("role[{index}].name")).help(help));
        }
    }
}
