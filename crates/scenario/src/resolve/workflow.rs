//! Validates the steps and builds the workflow graph.

use ceiling_core::quantities::Rate;
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{Gate, Message, Needs, Rework, STEPS_MAX, Step, StepSet, WorkflowGraph};
use ceiling_model::workload::{Reading, TaskConfig};

use super::fan_out::{Expanded, expand};
use super::gates::{gates, role_or_gate};
use super::joins::check_joins;
use super::kinds::entries;
use super::reads::reads;
use super::resources::{WrittenNeeds, held, needs};
use super::rework::unrolled;
use super::roles::{check_roles_without_workflow, check_unused_roles};
use super::step_configs::{StepSources, step_configs, step_configs_for_kind};
use super::workload::WorkOverrides;
use crate::document::suggest::remedy;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workflow::{StepFile, WorkflowFile};
use crate::file::workload::TaskFile;
use crate::files::ScenarioFiles;

pub(super) const STEP: &str = "workload.workflow.step";

/// The graph and the step settings that all workflows of a scenario share.
pub(super) struct Workflows {
    pub(super) graph: WorkflowGraph,
    pub(super) gates: Vec<Gate>,
    /// The task configuration of each step. It is empty if a workflow is a single task.
    pub(crate) steps: Vec<TaskConfig>,
    /// The step configurations for each kind of work. They are empty for a kind that sets no duration or tokens.
    pub(super) steps_of_kinds: Vec<Vec<TaskConfig>>,
    /// The outputs that each step reads. It is empty if no step reads any.
    pub(crate) reads: Vec<Reading>,
    /// The resources and the record that each step needs. A single task has one entry.
    pub(crate) needs: Vec<Needs>,
    /// The resources that the whole workflow holds, one unit each.
    pub(crate) holds: Vec<u16>,
    /// For each step, the index in the file of the step that it comes from.
    pub(super) file_indices: Vec<usize>,
}

/// Builds the workflow graph and its step settings. Returns `None` if the steps are invalid.
pub(super) fn workflows(
    file: &ScenarioFile,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Workflows> {
    let Some(workflow) = &file.workload.workflow else {
        check_roles_without_workflow(file, findings);
        let TaskFile { holds, holds_for, updates, .. } = &file.workload.task;
        let written = WrittenNeeds { holds, holds_for, updates: updates.as_deref() };
        let needs = needs(file, written, "workload.task", findings, files);
        return Some(Workflows {
            needs: vec![needs],
            holds: Vec::new(),
            file_indices: Vec::new(),
            graph: WorkflowGraph::of_a_task_alone(),
            gates: Vec::new(),
            steps: Vec::new(),
            steps_of_kinds: Vec::new(),
            reads: Vec::new(),
        });
    };
    check_incompatible_settings(file, findings);
    let TaskFile { holds, holds_for, updates, .. } = &file.workload.task;
    if !holds.is_empty() || !holds_for.is_empty() || updates.is_some() {
        let error = Mistake::new(
            "`holds`, `holds_for` and `updates` in `[workload.task]` do not apply to a workflow",
        );
        findings.report(error.at("workload.task").help("move these keys to the steps that need them"));
    }
    check_length(workflow, findings)?;
    let order = Order::of(workflow, findings)?;
    let gates = gates(file, workflow, findings);
    check_unused_roles(file, workflow, findings);
    let steps = order.steps(file, workflow, findings)?;
    let look_back_bytes = Message::length(workflow.look_back_bytes);
    let changes_hz = workflow.changes.map_or(0.0, Rate::as_hz);
    let graph = WorkflowGraph {
        steps,
        look_back_bytes,
        deadline: workflow.deadline,
        changes_hz,
        ..WorkflowGraph::of_a_task_alone()
    };
    let unrolling = unrolled(graph, &order.file_indices, workflow, findings)?;
    let Expanded { graph, origins, widths } =
        expand(unrolling, &order.file_indices, workflow, findings, files)?;
    let file_index =
        |step: u16| format!("{STEP}[{}]", order.file_indices[usize::from(origins[usize::from(step)])]);
    let name =
        |step: u16| workflow.step[order.file_indices[usize::from(origins[usize::from(step)])]].name.as_str();
    let graph = WorkflowGraph { entries: entries(file, &graph, name, findings), ..graph };
    check_joins(&graph, file_index, findings)?;
    let sources = StepSources { file_indices: &order.file_indices, origins: &origins };
    let configs = step_configs(file, workflow, sources, findings, files);
    let steps_of_kinds = file.workload.kind.iter().map(|kind| {
        let overrides = WorkOverrides { solve: &kind.solve, input: &kind.input, output: &kind.output };
        match overrides.is_empty() {
            true => Vec::new(),
            false => step_configs_for_kind(file, workflow, overrides, sources, findings, files),
        }
    });
    let steps_of_kinds = steps_of_kinds.collect();
    let needs = order.file_indices.iter().map(|file_index| {
        let StepFile { holds, holds_for, updates, .. } = &workflow.step[*file_index];
        let written = WrittenNeeds { holds, holds_for, updates: updates.as_deref() };
        needs(file, written, &format!("{STEP}[{file_index}]"), findings, files)
    });
    let needs: Vec<Needs> = needs.collect();
    let holds = held(file, &workflow.holds, "workload.workflow.holds", findings);
    // A copy of a step has the same reads and needs as the original.
    let reads =
        reads(&graph, &origins, &widths, |step| &workflow.step[order.file_indices[usize::from(step)]]);
    let needs = origins.iter().map(|origin| needs[usize::from(*origin)].clone()).collect();
    let file_indices = origins.iter().map(|origin| order.file_indices[usize::from(*origin)]).collect();
    Some(Workflows { graph, gates, steps: configs, steps_of_kinds, reads, needs, holds, file_indices })
}

/// Checks that the workflow has at least one step and at most [`STEPS_MAX`].
fn check_length(workflow: &WorkflowFile, findings: &mut Findings) -> Option<()> {
    if workflow.step.is_empty() {
        let help = "add one:\n[[workload.workflow.step]]\nname = \"draft\"";
        findings.report(Mistake::new("the workflow has no step").at("workload.workflow").help(help));
        return None;
    }
    if workflow.step.len() > STEPS_MAX {
        let message = format!("{} steps are too many", workflow.step.len());
        let help = format!("a workflow can have at most {STEPS_MAX} steps");
        findings.report(Mistake::new(message).at(STEP).help(help));
        return None;
    }
    Some(())
}

/// Reports settings that cannot be combined with a workflow.
fn check_incompatible_settings(file: &ScenarioFile, findings: &mut Findings) {
    if file.workload.problems.is_some_and(|problems| problems.specialisation.get() > 0.0) {
        let error = Mistake::new(
            "`specialisation` cannot be combined with a workflow, because its steps do not run on \
             the client's agent",
        );
        let error = error.at("workload.problems.specialisation").also("workload.workflow", "the workflow");
        findings.report(error.help("remove `specialisation`"));
    }
    if file.workload.correlation.round.is_some() {
        let error = Mistake::new("`round` correlates single tasks, so it cannot be combined with a workflow");
        findings.report(error.at("workload.correlation.round").help(
            "remove `round`, or use `workload.correlation.workflow` to correlate the steps of a workflow",
        ));
    }
}

/// A topological order of the steps.
struct Order {
    /// The index in the file of each step, in topological order.
    file_indices: Vec<usize>,
    /// The position of each step in the topological order, by index in the file.
    numbers: Vec<u16>,
    /// The file indices of each step's predecessors, by index in the file.
    before: Vec<Vec<usize>>,
}

impl Order {
    fn of(workflow: &WorkflowFile, findings: &mut Findings) -> Option<Order> {
        let steps = &workflow.step;
        let names: Vec<&str> = steps.iter().map(|step| step.name.as_str()).collect();
        let mut is_valid = true;
        let mut before = vec![Vec::new(); steps.len()];
        for (file_index, step) in steps.iter().enumerate() {
            if let Some(first) = names[..file_index].iter().position(|name| *name == step.name) {
                is_valid = false;
                let error = Mistake::new(format!("two steps are named `{}`", step.name));
                let error = error.at(format!("{STEP}[{file_index}].name"));
                let error = error.also(format!("{STEP}[{first}].name"), "first defined here");
                findings.report(error.help("give each step a unique name"));
            }
            for (index, name) in step.after.iter().enumerate() {
                match names.iter().position(|known| known == name) {
                    Some(known) if !before[file_index].contains(&known) => before[file_index].push(known),
                    Some(_) => (),
                    None => {
                        is_valid = false;
                        let error = Mistake::new(format!("there is no step `{name}`"));
                        let error = error.at(format!("{STEP}[{file_index}].after[{index}]"));
                        findings.report(error.help(remedy(name, &names)));
                    }
                }
            }
        }
        if !is_valid {
            return None;
        }
        let mut order = Order { file_indices: Vec::new(), numbers: vec![u16::MAX; steps.len()], before };
        while let Some(next) = order.next() {
            order.numbers[next] = order.file_indices.len() as u16;
            order.file_indices.push(next);
        }
        if let Some(stuck) = order.on_a_cycle() {
            let error = Mistake::new(format!("step `{}` depends on itself through `after`", names[stuck]));
            let error = error.at(format!("{STEP}[{stuck}].after")).label("this cycle can never start");
            findings
                .report(error.help("remove a dependency to break the cycle; to repeat steps, use `rework`"));
            return None;
        }
        Some(order)
    }

    /// Returns the first step in the file that is not yet ordered, but whose predecessors all are.
    fn next(&self) -> Option<usize> {
        let is_ordered = |file_index: &usize| self.numbers[*file_index] != u16::MAX;
        (0..self.before.len())
            .find(|file_index| !is_ordered(file_index) && self.before[*file_index].iter().all(is_ordered))
    }

    /// Returns a step on a cycle, if there is one. It follows the predecessors of an unordered step until one repeats.
    fn on_a_cycle(&self) -> Option<usize> {
        let is_unordered = |file_index: &usize| self.numbers[*file_index] == u16::MAX;
        let mut file_index = (0..self.numbers.len()).find(is_unordered)?;
        let mut is_visited = vec![false; self.numbers.len()];
        while !std::mem::replace(&mut is_visited[file_index], true) {
            file_index = *self.before[file_index].iter().find(|before| is_unordered(before))?;
        }
        Some(file_index)
    }

    /// Builds the steps in topological order.
    fn steps(
        &self,
        file: &ScenarioFile,
        workflow: &WorkflowFile,
        findings: &mut Findings,
    ) -> Option<Vec<Step>> {
        let mut steps = Vec::new();
        let mut is_valid = true;
        for file_index in &self.file_indices {
            let step = &workflow.step[*file_index];
            let role = role_or_gate(file, workflow, *file_index, findings);
            let choices = self.choices(workflow, *file_index, findings);
            let quorum = self.quorum(&workflow.step, *file_index, findings);
            if step.look_back.is_some() && self.before[*file_index].is_empty() {
                is_valid = false;
                let error = Mistake::new(format!(
                    "`look_back` has no effect: step `{}` has no predecessor",
                    step.name
                ));
                findings.report(
                    error
                        .at(format!("{STEP}[{file_index}].look_back"))
                        .help("remove `look_back`, or set `after`"),
                );
            }
            let (Some(role), Some(choices), Some(quorum)) = (role, choices, quorum) else {
                is_valid = false;
                continue;
            };
            let before = self.before[*file_index].iter().map(|before| self.numbers[*before]);
            let followers = (0..workflow.step.len()).filter(|other| self.before[*other].contains(file_index));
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
        is_valid.then_some(steps)
    }

    /// Resolves the `choose` table of a step to its successors and their probabilities.
    fn choices(
        &self,
        workflow: &WorkflowFile,
        file_index: usize,
        findings: &mut Findings,
    ) -> Option<Vec<(u16, f64)>> {
        let step = &workflow.step[file_index];
        let mut choices = Vec::new();
        for (name, share) in &step.choose {
            let after: Vec<(usize, &StepFile)> = workflow
                .step
                .iter()
                .enumerate()
                .filter(|(other, _)| self.before[*other].contains(&file_index))
                .collect();
            let Some((other, _)) = after.iter().find(|(_, other)| other.name == *name) else {
                let names: Vec<&str> = after.iter().map(|(_, other)| other.name.as_str()).collect();
                let error =
                    Mistake::new(format!("`{name}` is not a step that directly follows `{}`", step.name));
                findings.report(
                    error.at(format!("{STEP}[{file_index}].choose.{name}")).help(remedy(name, &names)),
                );
                return None;
            };
            choices.push((self.numbers[*other], share.get()));
        }
        let total: f64 = choices.iter().map(|(_, share)| share).sum();
        if !choices.is_empty() && (total - 1.0).abs() > 1e-9 {
            let error =
                Mistake::new(format!("the probabilities in `choose` add up to {:.4} %", total * 100.0));
            let error = error.at(format!("{STEP}[{file_index}].choose"));
            findings.report(error.help(
                "make them add up to 100 %, because exactly one of these steps runs; for work that ends \
                 here, add a `[[workload.kind]]`",
            ));
            return None;
        }
        Some(choices)
    }

    /// Resolves the quorum of a step. Returns `Some(None)` if it has none, and `None` if it can never be reached.
    fn quorum(&self, steps: &[StepFile], file_index: usize, findings: &mut Findings) -> Option<Option<u32>> {
        let Some(quorum) = steps[file_index].quorum else { return Some(None) };
        // A random `count` has no fixed maximum. At run time, the quorum is capped at the number of branches.
        let branch_count = |before: &usize| match &steps[*before].count {
            Some(Distribution::Constant(count)) => count.get() as usize,
            Some(_) => usize::MAX,
            None => 1,
        };
        let count = self.before[file_index].iter().map(branch_count).fold(0, usize::saturating_add);
        if quorum.get() as usize > count {
            let message = format!("the quorum ({quorum}) exceeds the number of preceding steps ({count})");
            let error = Mistake::new(message).at(format!("{STEP}[{file_index}].quorum"));
            let error = error.label("this step would never start");
            findings.report(error.help(match count {
                0 => "remove `quorum`: this step has no predecessor".to_owned(),
                _ => format!("use at most {count}, or remove `quorum` to wait for all of them"),
            }));
            return None;
        }
        Some(Some(quorum.get()))
    }
}
