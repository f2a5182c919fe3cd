//! Validates the bodies, and checks that their recursion ends.

use std::collections::BTreeSet;
use std::num::NonZeroU32;

use ceiling_model::swarm::{Action, Bodies, Body, Compaction, LOCAL_CPU, Models};

use super::Context;
use super::actions::ActionBuilder;
use crate::file::body::{ActionFile, BodyFile};

/// Builds the bodies, which belong to no step yet. `models` is `None` if the models are invalid. Returns `Some(None)` if
/// the scenario has no bodies, and `None` if an error prevents them.
pub(super) fn bodies(context: &mut Context<'_>, models: Option<&Option<Models>>) -> Option<Option<Bodies>> {
    let files = &context.file.body;
    if files.is_empty() {
        return Some(None);
    }
    let names: Vec<&str> = files.iter().map(|body| body.name.as_str()).collect();
    context.check_names("body", &names)?;
    let tools = files.iter().flat_map(BodyFile::all_actions).filter_map(|action| action.tool.as_deref());
    let tools = Vec::from_iter(tools.collect::<BTreeSet<&str>>());
    let routes = models
        .and_then(Option::as_ref)
        .map(|models| models.routes.iter().map(|route| route.name.as_str()).collect());
    let quotas = models.and_then(Option::as_ref).map_or(&[][..], |models| &models.quotas);
    let mut builder =
        ActionBuilder { context, routes, quotas, bodies: &names, tools: &tools, timeouts: Vec::new() };
    let list: Vec<Option<Body>> =
        files.iter().enumerate().map(|(index, file)| body(&mut builder, index, file)).collect();
    let timeouts = builder.timeouts;
    check_recursion(context, &names)?;
    let tools = tools.iter().map(|name| format!("tool {name}")).chain([LOCAL_CPU.to_owned()]).collect();
    Some(Some(Bodies {
        list: list.into_iter().collect::<Option<_>>()?,
        tools,
        timeouts,
        of_steps: Vec::new(),
        inbox: Default::default(),
    }))
}

fn body(builder: &mut ActionBuilder<'_, '_>, index: usize, file: &BodyFile) -> Option<Body> {
    let path = format!("body[{index}]");
    let shared_prompt = file.shared_prompt.unwrap_or(0);
    if file.compact.is_some_and(|compact| compact.to.max(shared_prompt) >= compact.above.get()) {
        let help = "set `above` higher than `to` and `shared_prompt`";
        builder.context.reject(format!("{path}.compact"), "compaction would not shrink the context", help);
    }
    Some(Body {
        name: file.name.clone(),
        prompt: builder.context.optional(&path, "prompt", file.prompt.as_ref()),
        shared_prompt,
        continues_session: file.continues_session,
        has_prompt_per_agent: file.prompt_per_agent,
        compaction: file.compact.map(|compact| Compaction {
            above_tokens: compact.above.get(),
            remaining_tokens: compact.to,
            summary_tokens: compact.summary.map_or(0, NonZeroU32::get),
        }),
        subagent: None,
        turn: None,
        action: Action::Sequence(builder.list(&format!("{path}.do"), &file.actions, false)?),
    })
}

/// Reports a cycle of spawns in which none has a `max_depth`. Returns `None` if there is one.
fn check_recursion(context: &mut Context<'_>, names: &[&str]) -> Option<()> {
    let files = &context.file.body;
    let unbounded_target = |action: &ActionFile| {
        let name = action.spawn.as_deref().filter(|_| action.max_depth.is_none())?;
        names.iter().position(|known| *known == name)
    };
    let targets: Vec<BTreeSet<usize>> =
        files.iter().map(|body| body.all_actions().filter_map(unbounded_target).collect()).collect();
    let reaches = |from: usize, goal: usize| {
        let (mut seen, mut pending) = (BTreeSet::from([from]), vec![from]);
        while let Some(body) = pending.pop() {
            pending.extend(targets[body].iter().filter(|next| seen.insert(**next)));
        }
        seen.contains(&goal)
    };
    for (index, body) in files.iter().enumerate() {
        let Some(next) = targets[index].iter().find(|next| reaches(**next, index)) else { continue };
        let path = path_of(&format!("body[{index}].do"), &body.actions, &|action| {
            unbounded_target(action) == Some(*next)
        });
        let message = format!("the recursion of `{}` never ends: the spawn has no `max_depth`", body.name);
        context.reject(
            path.unwrap_or_default(),
            message,
            "limit the levels of subagents, such as `max_depth = 3`",
        );
        return None;
    }
    Some(())
}

/// The path of the first action that satisfies `is_wanted`, in the list at `path` or inside its actions.
pub(super) fn path_of(
    path: &str,
    actions: &[ActionFile],
    is_wanted: &dyn Fn(&ActionFile) -> bool,
) -> Option<String> {
    actions.iter().enumerate().find_map(|(index, action)| {
        let path = format!("{path}[{index}]");
        if is_wanted(action) {
            return Some(path);
        }
        let lists = [
            ("loop", &action.repeated),
            ("one_of", &action.one_of),
            ("parallel", &action.parallel),
            ("do", &action.sequence),
        ];
        lists.into_iter().find_map(|(key, list)| path_of(&format!("{path}.{key}"), list.as_ref()?, is_wanted))
    })
}
