//! Resolve workflow: from roles and steps as written to a blueprint in which every step can come about.

use ceiling_core::quantities::{Positive, Rate};
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{
    Blueprint, Gate, Headcount, Message, Needs, Rework, Role, STEPS_MAX, Step, StepSet,
};
use ceiling_model::workload::{Reading, TaskLaw};

use super::gates::{gates, role_or_gate};
use super::held::{WrittenNeeds, held, needs};
use super::joins::check_joins;
use super::kinds::entries;
use super::multiplying::{Multiplied, multiplied};
use super::reading::reads;
use super::rework::unrolled;
use super::step_laws::{StepSources, laws, laws_beside};
use super::workload::OwnWork;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workflow::{RoleFile, StepFile, WorkflowFile};
use crate::file::workload::TaskFile;
use crate::files::ScenarioFiles;

pub(super) const STEP: &str = "workload.workflow.step";

/// What all workflows of a scenario have in common.
pub(super) struct Workflows {
    pub(super) blueprint: Blueprint,
    pub(super) gates: Vec<Gate>,
    /// The law of each step; empty where a workflow is a task alone.
    pub(crate) steps: Vec<TaskLaw>,
    /// The same for each kind of work; empty for one that has no time or tokens of its own.
    pub(super) steps_of_kinds: Vec<Vec<TaskLaw>>,
    /// What each step reads of others; empty where none reads anything.
    pub(crate) reads: Vec<Reading>,
    /// What each step needs beside its agent; of a task alone, one entry.
    pub(crate) needs: Vec<Needs>,
    /// Resources of which a workflow holds a unit as a whole.
    pub(crate) holds: Vec<u16>,
}

/// The roles, checked.
pub(crate) fn roles(file: &ScenarioFile, findings: &mut Findings) -> Vec<Role> {
    for (index, role) in file.role.iter().enumerate() {
        let path = format!("role[{index}]");
        if let Some(first) = file.role[..index].iter().position(|other| other.name == role.name) {
            let mistake = Mistake::new(format!("two roles are called `{}`", role.name));
            let mistake =
                mistake.at(format!("{path}.name")).also(format!("role[{first}].name"), "first here");
            findings.report(mistake.help("give each a name of its own"));
        }
        if role.count.is_some() == role.share.is_some() {
            let message = match role.count {
                Some(_) => "the size of the role is given twice",
                None => "the role has no size",
            };
            let help = "write `count = 1` for so many agents, or `share = 2` for a part of the others";
            findings.report(Mistake::new(message).at(path).help(help));
        }
    }
    let headcount = |role: &RoleFile| match (role.count, role.share) {
        (Some(count), _) => Headcount::Fixed(count.get()),
        (None, share) => Headcount::Share(share.map_or(1.0, Positive::get)),
    };
    let roles = file.role.iter().map(|role| Role { name: role.name.clone(), headcount: headcount(role) });
    let roles: Vec<Role> = roles.collect();
    check_sizes(file, &roles, findings);
    if roles.is_empty() { vec![Role::of_all()] } else { roles }
}

/// Every role has an agent at every size.
fn check_sizes(file: &ScenarioFile, roles: &[Role], findings: &mut Findings) {
    for (place, count) in file.agents.iter().enumerate() {
        let teams = Role::divide(roles, count.get());
        let asked: u64 = teams.iter().map(|team| u64::from(team.count)).sum();
        let fits = asked <= u64::from(count.get());
        let empty = teams.iter().position(|team| team.count == 0);
        let message = match empty {
            Some(role) => format!("among {count} agents there is none for role `{}`", roles[role].name),
            None if !fits => format!("the roles ask for more than {count} agents"),
            None => continue,
        };
        let mistake = Mistake::new(message).at(format!("agents[{place}]"));
        findings.report(
            mistake.also("role", "divided among these").help("take a larger swarm, or smaller roles"),
        );
    }
}

/// The steps of workflows; `None` if they make no sense.
pub(super) fn workflows(
    file: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Workflows> {
    let Some(workflow) = &file.workload.workflow else {
        check_idle_roles(file, findings);
        let TaskFile { holds, holds_for, updates, .. } = &file.workload.task;
        let written = WrittenNeeds { holds, holds_for, updates: updates.as_deref() };
        let needs = needs(file, written, "workload.task", findings, files);
        return Some(Workflows {
            needs: vec![needs],
            holds: Vec::new(),
            blueprint: Blueprint::of_a_task_alone(),
            gates: Vec::new(),
            steps: Vec::new(),
            steps_of_kinds: Vec::new(),
            reads: Vec::new(),
        });
    };
    check_surroundings(file, findings);
    let TaskFile { holds, holds_for, updates, .. } = &file.workload.task;
    if !holds.is_empty() || !holds_for.is_empty() || updates.is_some() {
        let mistake = Mistake::new("the work is that of steps, and each says for itself what it needs");
        findings.report(
            mistake.at("workload.task").help("write `holds`, `holds_for` and `updates` in the steps"),
        );
    }
    check_length(workflow, findings)?;
    let order = Order::of(workflow, findings)?;
    let gates = gates(file, workflow, findings);
    check_unused_roles(file, workflow, findings);
    let steps = order.steps(file, workflow, findings)?;
    let look_back_bytes = Message::length(workflow.look_back_bytes);
    let changes_hz = workflow.changes.map_or(0.0, Rate::as_hz);
    let blueprint = Blueprint {
        steps,
        look_back_bytes,
        deadline: workflow.deadline,
        changes_hz,
        ..Blueprint::of_a_task_alone()
    };
    let once = unrolled(blueprint, &order.places, workflow, findings)?;
    let Multiplied { blueprint, origins, widths } =
        multiplied(once, &order.places, workflow, findings, files)?;
    let place = |step: u16| format!("{STEP}[{}]", order.places[usize::from(origins[usize::from(step)])]);
    let name = |step: u16| workflow.step[order.places[usize::from(origins[usize::from(step)])]].name.as_str();
    let blueprint = Blueprint { entries: entries(file, &blueprint, name, findings), ..blueprint };
    check_joins(&blueprint, place, findings)?;
    let sources = StepSources { file_indices: &order.places, origins: &origins };
    let laws = laws(file, workflow, sources, findings, files);
    let steps_of_kinds = file.workload.kind.iter().map(|kind| {
        let own = OwnWork { solve: &kind.solve, input: &kind.input, output: &kind.output };
        match own.is_empty() {
            true => Vec::new(),
            false => laws_beside(file, workflow, own, sources, findings, files),
        }
    });
    let steps_of_kinds = steps_of_kinds.collect();
    let needs = order.places.iter().map(|place| {
        let StepFile { holds, holds_for, updates, .. } = &workflow.step[*place];
        let written = WrittenNeeds { holds, holds_for, updates: updates.as_deref() };
        needs(file, written, &format!("{STEP}[{place}]"), findings, files)
    });
    let needs: Vec<Needs> = needs.collect();
    let holds = held(file, &workflow.holds, "workload.workflow.holds", findings);
    // What is done again has the work of the first time, and holds the same.
    let reads = reads(&blueprint, &origins, &widths, |step| &workflow.step[order.places[usize::from(step)]]);
    let needs = origins.iter().map(|origin| needs[usize::from(*origin)].clone()).collect();
    Some(Workflows { blueprint, gates, steps: laws, steps_of_kinds, reads, needs, holds })
}

/// There is a step, and no more than a set of them can hold.
fn check_length(workflow: &WorkflowFile, findings: &mut Findings) -> Option<()> {
    if workflow.step.is_empty() {
        let help = "add one:\n[[workload.workflow.step]]\nname = \"draft\"";
        findings.report(Mistake::new("the workflow has no step").at("workload.workflow").help(help));
        return None;
    }
    if workflow.step.len() > STEPS_MAX {
        let message = format!("{} steps are too many", workflow.step.len());
        let help = format!("{STEPS_MAX} is the most that a workflow can have");
        findings.report(Mistake::new(message).at(STEP).help(help));
        return None;
    }
    Some(())
}

/// Without steps a role means nothing.
fn check_idle_roles(file: &ScenarioFile, findings: &mut Findings) {
    if !file.role.is_empty() {
        let mistake =
            Mistake::new("roles divide the agents among the steps of a workflow, and there is none");
        findings.report(mistake.at("role").help("write the steps as `[[workload.workflow.step]]`"));
    }
}

/// Agents of a role that no step names would never do anything.
fn check_unused_roles(file: &ScenarioFile, workflow: &WorkflowFile, findings: &mut Findings) {
    if file.role.len() <= 1 {
        return;
    }
    for (index, role) in file.role.iter().enumerate() {
        if !workflow.step.iter().any(|step| step.role.as_ref() == Some(&role.name)) {
            let mistake = Mistake::new(format!("no step is the work of role `{}`", role.name));
            let help = "leave the role out, or name it in a step: `role = \"…\"`";
            findings.report(mistake.at(format!("role[{index}].name")).help(help));
        }
    }
}

/// What does not go together with steps.
fn check_surroundings(file: &ScenarioFile, findings: &mut Findings) {
    if file.workload.problems.is_some_and(|problems| problems.specialisation.get() > 0.0) {
        let mistake = Mistake::new("a client's interests are not those of the agents that do its steps");
        let mistake = mistake.at("workload.problems.specialisation").also("workload.workflow", "the steps");
        findings.report(mistake.help("leave it out: all clients are alike then"));
    }
    if file.workload.correlation.round.is_some() {
        let mistake = Mistake::new("rounds are made of tasks, and not of steps");
        findings.report(mistake.at("workload.correlation.round").help("leave it out, or the workflow"));
    }
}

/// Steps in an order in which each comes behind those before it.
struct Order {
    /// Where each is in the file.
    places: Vec<usize>,
    /// By place in the file: the number it has in this order.
    numbers: Vec<u16>,
    /// By place in the file: the places of those before it.
    before: Vec<Vec<usize>>,
}

impl Order {
    fn of(workflow: &WorkflowFile, findings: &mut Findings) -> Option<Order> {
        let steps = &workflow.step;
        let names: Vec<&str> = steps.iter().map(|step| step.name.as_str()).collect();
        let mut is_sound = true;
        let mut before = vec![Vec::new(); steps.len()];
        for (place, step) in steps.iter().enumerate() {
            if let Some(first) = names[..place].iter().position(|name| *name == step.name) {
                is_sound = false;
                let mistake = Mistake::new(format!("two steps are called `{}`", step.name));
                let mistake = mistake.at(format!("{STEP}[{place}].name"));
                let mistake = mistake.also(format!("{STEP}[{first}].name"), "first here");
                findings.report(mistake.help("give each a name of its own"));
            }
            for (index, name) in step.after.iter().enumerate() {
                match names.iter().position(|known| known == name) {
                    Some(known) if !before[place].contains(&known) => before[place].push(known),
                    Some(_) => (),
                    None => {
                        is_sound = false;
                        let mistake = Mistake::new(format!("there is no step `{name}`"));
                        let mistake = mistake.at(format!("{STEP}[{place}].after[{index}]"));
                        findings.report(mistake.help(remedy(name, &names)));
                    }
                }
            }
        }
        if !is_sound {
            return None;
        }
        let mut order = Order { places: Vec::new(), numbers: vec![u16::MAX; steps.len()], before };
        while let Some(next) = order.next() {
            order.numbers[next] = order.places.len() as u16;
            order.places.push(next);
        }
        if let Some(stuck) = order.on_a_cycle() {
            let mistake = Mistake::new(format!("the steps before `{}` lead back to it", names[stuck]));
            let mistake = mistake.at(format!("{STEP}[{stuck}].after")).label("a cycle: it could never begin");
            findings
                .report(mistake.help("a workflow leads from its first steps to its last, and never back"));
            return None;
        }
        Some(order)
    }

    /// The first step in the file that is not in order yet, and all of those before it are.
    fn next(&self) -> Option<usize> {
        let is_in = |place: &usize| self.numbers[*place] != u16::MAX;
        (0..self.before.len()).find(|place| !is_in(place) && self.before[*place].iter().all(is_in))
    }

    /// A step on a cycle: from any step that is left, against the arrows, until one comes again.
    fn on_a_cycle(&self) -> Option<usize> {
        let is_left = |place: &usize| self.numbers[*place] == u16::MAX;
        let mut place = (0..self.numbers.len()).find(is_left)?;
        let mut is_passed = vec![false; self.numbers.len()];
        while !std::mem::replace(&mut is_passed[place], true) {
            place = *self.before[place].iter().find(|before| is_left(before))?;
        }
        Some(place)
    }

    /// The steps in this order.
    fn steps(
        &self,
        file: &ScenarioFile,
        workflow: &WorkflowFile,
        findings: &mut Findings,
    ) -> Option<Vec<Step>> {
        let mut steps = Vec::new();
        let mut is_sound = true;
        for place in &self.places {
            let step = &workflow.step[*place];
            let role = role_or_gate(file, workflow, *place, findings);
            let choices = self.choices(workflow, *place, findings);
            let quorum = self.quorum(&workflow.step, *place, findings);
            if step.look_back.is_some() && self.before[*place].is_empty() {
                is_sound = false;
                let mistake =
                    Mistake::new(format!("nothing comes before step `{}` to look back at", step.name));
                findings.report(mistake.at(format!("{STEP}[{place}].look_back")).help("leave it out"));
            }
            let (Some(role), Some(choices), Some(quorum)) = (role, choices, quorum) else {
                is_sound = false;
                continue;
            };
            let before = self.before[*place].iter().map(|before| self.numbers[*before]);
            let followers = (0..workflow.step.len()).filter(|other| self.before[*other].contains(place));
            let is_chosen = |other: &u16| choices.iter().any(|(choice, _)| choice == other);
            let followers = followers.map(|other| self.numbers[other]).filter(|other| !is_chosen(other));
            steps.push(Step {
                name: step.name.clone(),
                role,
                is_human: step.gate.is_some(),
                before: before.fold(StepSet::EMPTY, StepSet::with),
                quorum,
                look_back: step.look_back,
                context_bytes: Message::length(step.context_bytes.unwrap_or(workflow.context_bytes)),
                followers: followers.fold(StepSet::EMPTY, StepSet::with),
                choices,
                rework: Rework::default(),
            });
        }
        is_sound.then_some(steps)
    }

    /// The steps of which exactly one follows.
    fn choices(
        &self,
        workflow: &WorkflowFile,
        place: usize,
        findings: &mut Findings,
    ) -> Option<Vec<(u16, f64)>> {
        let step = &workflow.step[place];
        let mut choices = Vec::new();
        for (name, share) in &step.choose {
            let after: Vec<(usize, &StepFile)> = workflow
                .step
                .iter()
                .enumerate()
                .filter(|(other, _)| self.before[*other].contains(&place))
                .collect();
            let Some((other, _)) = after.iter().find(|(_, other)| other.name == *name) else {
                let names: Vec<&str> = after.iter().map(|(_, other)| other.name.as_str()).collect();
                let mistake = Mistake::new(format!("no step `{name}` comes after `{}`", step.name));
                findings
                    .report(mistake.at(format!("{STEP}[{place}].choose.{name}")).help(remedy(name, &names)));
                return None;
            };
            choices.push((self.numbers[*other], share.get()));
        }
        let total: f64 = choices.iter().map(|(_, share)| share).sum();
        if !choices.is_empty() && (total - 1.0).abs() > 1e-9 {
            let mistake = Mistake::new(format!("the shares add up to {:.4} %", total * 100.0));
            let mistake = mistake.at(format!("{STEP}[{place}].choose"));
            findings.report(mistake.help("exactly one of these steps follows: write shares of 100 % in all, and a `[[workload.kind]]` for work that ends here"));
            return None;
        }
        Some(choices)
    }

    /// How many of the steps before it have to be done; `None` if there are never so many.
    fn quorum(&self, steps: &[StepFile], place: usize, findings: &mut Findings) -> Option<Option<u32>> {
        let Some(quorum) = steps[place].quorum else { return Some(None) };
        // How many agents do a step may differ: then so many come together as there are.
        let parts = |before: &usize| match &steps[*before].count {
            Some(Distribution::Constant(count)) => count.get() as usize,
            Some(_) => usize::MAX,
            None => 1,
        };
        let count = self.before[place].iter().map(parts).fold(0, usize::saturating_add);
        if quorum.get() as usize > count {
            let message = format!("a quorum of {quorum} can never come together from {count} steps");
            let mistake = Mistake::new(message).at(format!("{STEP}[{place}].quorum"));
            let mistake = mistake.label("this join never fires");
            findings.report(mistake.help(match count {
                0 => "leave it out: nothing comes before this step".to_owned(),
                _ => format!("write at most {count}, or leave it out to wait for all"),
            }));
            return None;
        }
        Some(Some(quorum.get()))
    }
}
