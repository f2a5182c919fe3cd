//! Connects the bodies to the steps that run them, and adds a step for each type of subagent and of turn.

use std::collections::BTreeSet;

use ceiling_core::kernel::SimDuration;
use ceiling_core::random::Distribution;
use ceiling_model::swarm::{
    Action, Bodies, Estimate, Models, Needs, Rework, STEPS_MAX, Step, StepSet, SubagentStep,
};
use ceiling_model::workload::{ArrivalPlan, Solve, TaskConfig, WorkloadPlan};

use super::Context;
use crate::file::ScenarioFile;
use crate::file::body::BodyFile;
use crate::resolve::workflow::STEP;

/// The largest mean number of actions of one step, including its subagents.
const ACTION_COUNT_MAX: f64 = 1e7;
/// The longest duration of a body that is assumed for the length of runs: 30 days.
const DURATION_S_MAX: f64 = 2_592_000.0;

/// Checks that the body of each step exists.
pub(super) fn check_named_bodies(context: &mut Context<'_>) -> Option<()> {
    let file = context.file;
    let names: Vec<&str> = file.body.iter().map(|body| body.name.as_str()).collect();
    let mut are_known = true;
    for (index, step) in file.workload.workflow.iter().flat_map(|workflow| &workflow.step).enumerate() {
        let Some(name) = step.body.as_ref().filter(|_| step.gate.is_none()) else { continue };
        let at = format!("{STEP}[{index}].body");
        if file.recording.is_some() {
            context.reject(
                at,
                "`body` has no effect: the recorded requests determine the work",
                "remove the key",
            );
            are_known = false;
        } else {
            are_known &= context.index_of("body", &names, name, &at).is_some();
        }
    }
    if !are_known {
        return None;
    }
    Some(())
}

/// Sets the body of each step. Each such step gets the estimated duration of its body, from which searches choose the
/// length of their runs. Returns `None` if an error prevents that.
pub(super) fn attach(
    context: &mut Context<'_>,
    bodies: &mut Bodies,
    models: &Models,
    plan: &mut WorkloadPlan,
    step_indices: &[usize],
) -> Option<()> {
    let file = context.file;
    let steps: Vec<Option<usize>> = match step_indices {
        [] => vec![None],
        indices => indices.iter().copied().map(Some).collect(),
    };
    let of_kind = |kind| steps.iter().map(|step| body_of(file, kind, *step)).collect();
    bodies.of_steps = (0..plan.kinds.0.len().max(1)).map(of_kind).collect();
    check_settings(context, bodies, &steps);
    check_use(context, bodies, models, plan)?;
    add_subagents(context, bodies, plan)?;
    let mut configs = Vec::new();
    for index in 0..bodies.list.len() as u16 {
        let mean =
            SimDuration::from_s(Estimate::of(bodies, models, index).duration_s.clamp(1e-6, DURATION_S_MAX));
        let solve = Solve::Drawn(context.sampler("body", "do", &Distribution::Exponential { mean }));
        configs.push(TaskConfig {
            solve,
            input_tokens: None,
            output_tokens: None,
            round: None,
            ..plan.task.clone()
        });
    }
    let replace = |own: &mut [TaskConfig], of_steps: &[Option<u16>]| {
        let with_body = own.iter_mut().zip(of_steps).filter_map(|(config, body)| Some((config, (*body)?)));
        with_body.for_each(|(config, body)| *config = configs[usize::from(body)].clone());
    };
    for (kind, of_steps) in plan.kinds.0.iter_mut().zip(&bodies.of_steps) {
        if kind.steps.is_empty() {
            kind.steps.clone_from(&plan.steps);
        }
        replace(
            if step_indices.is_empty() { std::slice::from_mut(&mut kind.task) } else { &mut kind.steps },
            of_steps,
        );
    }
    replace(
        if step_indices.is_empty() { std::slice::from_mut(&mut plan.task) } else { &mut plan.steps },
        &bodies.of_steps[0],
    );
    if let ArrivalPlan::Trace(trace) = &mut plan.arrivals {
        trace.has_work &= bodies.of_steps.iter().flatten().all(Option::is_none);
    }
    Some(())
}

/// The body that a kind of work runs in the step with this index in the file, or as its single task.
fn body_of(file: &ScenarioFile, kind: usize, step: Option<usize>) -> Option<u16> {
    let named = |name: &str| file.body.iter().position(|body| body.name == name);
    let steps = file.workload.workflow.as_ref().map_or(&[][..], |workflow| &workflow.step);
    let step = step.map(|index| &steps[index]);
    if step.is_some_and(|step| step.gate.is_some()) {
        return None;
    }
    let kinds = &file.workload.kind;
    let is_first_free = steps.len() <= 1 && kinds.iter().all(|kind| named(&kind.name) != Some(0));
    let own = step
        .and_then(|step| named(step.body.as_ref().unwrap_or(&step.name)))
        .or_else(|| named(&kinds.get(kind)?.name));
    own.or(is_first_free.then_some(0)).map(|index| index as u16)
}

/// Reports the settings that a body replaces.
fn check_settings(context: &mut Context<'_>, bodies: &Bodies, steps: &[Option<usize>]) {
    let has_body = |position: usize| bodies.of_steps.iter().all(|of_steps| of_steps[position].is_some());
    let mut replaced: Vec<(String, Option<u16>)> = Vec::new();
    let mut add = |path: &str, keys: &[&str], body: Option<u16>| {
        replaced.extend(keys.iter().map(|key| (format!("{path}.{key}"), body)));
    };
    for (position, step) in steps.iter().enumerate().filter(|(position, _)| has_body(*position)) {
        let body = bodies.of_steps[0][position];
        step.inspect(|index| add(&format!("{STEP}[{index}]"), &["solve", "input", "output", "reads"], body));
    }
    for (kind, all) in bodies.of_steps.iter().enumerate().filter(|(_, all)| all.iter().all(Option::is_some)) {
        add(&format!("workload.kind[{kind}]"), &["solve", "input", "output"], all.first().copied().flatten());
    }
    if (0..steps.len()).all(has_body) {
        let keys = [
            "task.solve",
            "tokens.input",
            "tokens.output",
            "tokens.history",
            "correlation.round",
            "correlation.workflow",
        ];
        add("workload", &keys, bodies.of_steps[0].first().copied().flatten());
    }
    replaced.sort_unstable();
    replaced.dedup();
    for (path, body) in replaced {
        if context.findings.is_written(&path) {
            let (cause, help) = match bodies.replay() {
                Some(_) => ("the recorded requests determine".to_owned(), "remove the key"),
                None => {
                    let name = &bodies.list[usize::from(body.unwrap_or(0))].name;
                    let help = "remove the key, and set the value in the body's actions";
                    (format!("the body `{name}` determines"), help)
                }
            };
            let message =
                format!("`{}` has no effect: {cause} the work", path.rsplit('.').next().unwrap_or(&path));
            context.reject(path, message, help);
        }
    }
}

/// Reports bodies that nothing runs, and steps that take no time or are too large. Returns `None` for the last.
fn check_use(context: &mut Context<'_>, bodies: &Bodies, models: &Models, plan: &WorkloadPlan) -> Option<()> {
    let mut used: Vec<u16> = bodies.of_steps.iter().flatten().flatten().copied().collect();
    used.sort_unstable();
    used.dedup();
    let mut is_bounded = true;
    let posted = |action: &Action| if let Action::Post(post) = action { Some(post.body) } else { None };
    let turns: BTreeSet<u16> = bodies.actions().filter_map(posted).collect();
    // An open arrival may only wake other agents. Anything else that takes no time could stop the clock.
    let only_wakes = |index: &u16| {
        !turns.contains(index)
            && !matches!(plan.arrivals, ArrivalPlan::Closed { .. })
            && bodies.list[usize::from(*index)].action.flattened().any(|action| posted(action).is_some())
    };
    for index in used.iter().chain(turns.iter().filter(|index| !used.contains(index))) {
        let (estimate, at) = (Estimate::of(bodies, models, *index), format!("body[{index}].name"));
        let name = &bodies.list[usize::from(*index)].name;
        if estimate.action_count > ACTION_COUNT_MAX {
            is_bounded = false;
            let message = format!("`{name}` and its subagents take more than 10 million actions on average");
            context.reject(
                at,
                message,
                "lower the `count`, `mean`, `max` or `max_depth` of its loops and spawns",
            );
        } else if estimate.duration_s < 1e-9 && !only_wakes(index) {
            context.reject(
                at,
                format!("`{name}` takes no time"),
                "give a call or a tool a duration above zero",
            );
        }
    }
    let mut visited_count = 0;
    while let Some(body) = used.get(visited_count) {
        visited_count += 1;
        for action in bodies.list[usize::from(*body)].action.flattened() {
            let started =
                if let Action::Spawn(_, spawn) = action { Some(spawn.body) } else { posted(action) };
            used.extend(started.filter(|body| !used.contains(body)));
        }
    }
    for (index, body) in (0..).zip(&bodies.list).filter(|(index, _)| !used.contains(index)) {
        let steps = context.file.workload.workflow.iter().flat_map(|workflow| &workflow.step);
        let other = steps.filter(|step| step.name == body.name).find_map(|step| step.body.as_ref());
        let help = match other {
            Some(other) => format!("the step of this name sets `body = \"{other}\"`; remove that key, or this body"),
            None => "name it in a step's `body`, give it the name of a step or a kind of work, start it with `spawn` or `post`, \
                     or remove it"
                .to_owned(),
        };
        context.reject(format!("body[{index}].name"), format!("nothing runs the body `{}`", body.name), help);
    }
    if !is_bounded {
        return None;
    }
    Some(())
}

/// Adds a step without predecessors for each body that is posted to, or spawned through the coordination strategy.
fn add_subagents(context: &mut Context<'_>, bodies: &mut Bodies, plan: &mut WorkloadPlan) -> Option<()> {
    let file = context.file;
    let roles: Vec<&str> = file.role.iter().map(|role| role.name.as_str()).collect();
    for (index, body) in file.body.iter().enumerate() {
        let path = format!("body[{index}]");
        let role =
            body.role.as_ref().map(|name| context.index_of("role", &roles, name, &format!("{path}.role")));
        if file.posts().any(|action| action.post.as_ref() == Some(&body.name)) {
            bodies.list[index].turn =
                Some(add_step(context, bodies, plan, index, role.flatten().unwrap_or(0))?);
        }
        let mut actions = file.body.iter().flat_map(BodyFile::all_actions);
        if !actions.any(|action| action.coordinated_spawn() == Some(&body.name)) {
            continue;
        }
        if role.is_none() && roles.len() > 1 {
            let help = format!("set `role = {:?}`, or another of the roles", roles[roles.len() - 1]);
            context.reject(format!("{path}.name"), format!("the subagent `{}` has no role", body.name), help);
        }
        bodies.list[index].subagent =
            Some(add_step(context, bodies, plan, index, role.flatten().unwrap_or(0))?);
    }
    if super::recording::has_subagents(bodies) {
        bodies.list[0].subagent = Some(add_step(context, bodies, plan, 0, 0)?);
    }
    Some(())
}

/// Adds the step in which an agent of `role` runs the body `index` as a subagent or a turn.
fn add_step(
    context: &mut Context<'_>,
    bodies: &mut Bodies,
    plan: &mut WorkloadPlan,
    index: usize,
    role: u16,
) -> Option<SubagentStep> {
    let graph = &mut plan.graph;
    if graph.steps.len() == STEPS_MAX {
        let help = format!("steps and types of subagent and turn together can be at most {STEPS_MAX}");
        context.reject(format!("body[{index}].name"), "the workflow has too many steps", help);
        return None;
    }
    if graph.entries.is_empty() {
        graph.entries = vec![graph.first(); bodies.of_steps.len()];
    }
    let step = graph.steps.len() as u16;
    let added = SubagentStep { step, entry: graph.entries.len() as u8 };
    bodies.of_steps.iter_mut().for_each(|of_steps| of_steps.push(Some(index as u16)));
    graph.entries.push(StepSet::EMPTY.with(step));
    graph.steps.push(subagent_step(&bodies.list[index].name, role));
    plan.held.needs.push(Needs::default());
    let of_kinds = plan.kinds.0.iter_mut().map(|kind| &mut kind.steps).filter(|steps| !steps.is_empty());
    of_kinds.chain([&mut plan.steps]).for_each(|steps| steps.push(plan.task.clone()));
    Some(added)
}

fn subagent_step(name: &str, role: u16) -> Step {
    Step {
        name: name.to_owned(),
        role,
        is_human: false,
        before: StepSet::EMPTY,
        quorum: None,
        look_back: None,
        context_bytes: 0,
        followers: StepSet::EMPTY,
        choices: Vec::new(),
        rework: Rework::default(),
    }
}
